//! `harms`: each rule of a protocol is switched off and searched for its harm. A call comes in; a table of all rules
//! and a scenario for each harm go out as files.
//!
//! Where a search finds nothing, a scenario that was written by hand shows what the rule is for, and what breaks in it
//! says why the search does not see that. The page reads the tables too.

use std::fmt::Write as _;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use consensus_lab_api::module::{Module, Transport};
use consensus_lab_api::view::Rule;
use consensus_lab_engine::lab::checker::{Asked, Ending};
use consensus_lab_engine::scenario::{Scenario, measure};

use super::files::{find_files, read_file};
use super::find::hunt;
use super::search_options::SearchOptions;
use super::system::{Interrupt, cannot_write};
use super::{CallError, Context, Done, SEED};

/// Where the scenarios are that were written by hand, seen from the top of the repository.
const SCENARIOS: &str = "tests/scenarios";

/// So many states are looked at for each rule, unless it is said otherwise.
const STATES_MAX: u64 = 150_000;
/// So many times as many where a schedule is found and not proved shortest.
const PROOF_FACTOR: u64 = 10;
/// So many random moves, and events of disturbed runs, from each opening.
const MOVES_MAX: u64 = 100_000;
const EVENTS_MAX: u64 = 200_000;

/// Search for a counterexample without each rule that is on by default
///
/// Writes a table, FOLDER/PROTOCOL.md, and a scenario for each counterexample, FOLDER/PROTOCOL/RULE.txt. Where none is
/// found, the table cites a scenario from tests/scenarios/PROTOCOL. The default limits are --states 150000
/// --moves 100000 --events 200000.
#[derive(clap::Args)]
pub struct Harms {
    /// Where to write the files
    folder: PathBuf,
    /// Accepted because `find` takes it; has no effect.
    #[arg(long = "json", hide = true)]
    _is_json: bool,
    #[command(flatten)]
    options: SearchOptions,
}

impl Harms {
    fn asked(&self) -> Asked {
        let mut asked = self.options.asked();
        asked.states.get_or_insert(STATES_MAX);
        asked.moves.get_or_insert(MOVES_MAX);
        asked.events.get_or_insert(EVENTS_MAX);
        asked
    }

    pub fn execute(&self, cx: &Context, out: &mut dyn Write) -> Result<Done, CallError> {
        let stop = Interrupt::catch()?;
        for module in cx.select(self.options.protocol.as_deref(), Some(Transport::Direct))? {
            let by_hand = scenarios_of(cx, module)?;
            let (mut found, mut others) = (String::new(), String::new());
            for card in cx.setup(module)?.rules.iter().filter(|card| card.default) {
                let (row, is_found) = match harm_of(cx, self, module, card, &stop)? {
                    Some(row) => (row, true),
                    None => (reason_of(module, card, &by_hand), false),
                };
                if stop.is_requested() {
                    // A partial table would suggest that the remaining rules have no counterexample.
                    return Ok(Done::Failed);
                }
                writeln!(out, "{}: {row}", module.protocol)?;
                out.flush()?;
                let _ = writeln!(if is_found { &mut found } else { &mut others }, "{row}");
            }
            let table = table(module, &self.asked(), &found, &others);
            write_file(&self.folder.join(format!("{}.md", module.protocol)), &table)?;
        }
        Ok(Done::Passed)
    }
}

fn table(module: &Module, asked: &Asked, found: &str, others: &str) -> String {
    let [states, moves, events] = [asked.states, asked.moves, asked.events].map(Option::unwrap_or_default);
    format!(
        "# What breaks without each rule: {protocol}\n\n\
         Written by `consensus-lab harms --protocol {protocol} --states {states} --moves {moves} --events {events} \
         docs/harms`, and read by the page.\n\n\
         ## Found by the checker\n\n\
         Each scenario breaks after so many lines, and its lines do no harm with the rule on. “Shortest” and \
         “fewest” are proved within the scope that is named.\n\n\
         | rule | what it says | what breaks without it | lines | how sure | it begins with |\n\
         |---|---|---|---|---|---|\n{found}\n\
         ## Not found\n\n\
         The search has ended without a find, which is no proof that nothing breaks. A scenario that was written by \
         hand shows what the rule is for.\n\n\
         | rule | what it says | why nothing is found |\n|---|---|---|\n{others}",
        protocol = module.protocol
    )
}

/// The row of a rule whose harm is found. The first place at which something breaks counts.
fn harm_of(
    cx: &Context,
    harms: &Harms,
    module: &Module,
    card: &Rule,
    stop: &Interrupt,
) -> Result<Option<String>, CallError> {
    let (id, title, protocol) = (card.id, card.title, module.protocol);
    let asked = Asked { protocol: protocol.to_owned(), off: vec![id.to_owned()], ..harms.asked() };
    let mut known = hunt(cx, &asked, stop)?;
    if known.found.is_some() && known.ending == Ending::Short {
        // A proof is worth more states than a search that may find nothing.
        let longer =
            hunt(cx, &Asked { states: asked.states.map(|states| states.saturating_mul(PROOF_FACTOR)), ..asked }, stop)?;
        known = if longer.found.is_some() { longer } else { known };
    }
    let Some(found) = &known.found else { return Ok(None) };
    let name = format!("{protocol}/{id}.txt");
    write_file(&harms.folder.join(&name), &found.script)?;
    let (property, lines, words) = (found.property.unwrap_or_default(), found.lines.len(), known.summary());
    let proof = words.split_once(": ").map_or(words.as_str(), |(_, proof)| proof);
    Ok(Some(format!("| [`{id}`]({name}) | {title} | `{property}` | {lines} | {proof} | {} |", known.opening)))
}

/// A scenario that was written by hand and is mended by one rule.
struct ByHand {
    name: String,
    rule: String,
    text: String,
    scenario: Scenario,
}

/// All of a protocol, those about a property first, and the shortest of them.
fn scenarios_of(cx: &Context, module: &Module) -> Result<Vec<ByHand>, CallError> {
    let folder = Path::new(SCENARIOS).join(module.protocol);
    let mut files = Vec::new();
    if folder.exists() {
        find_files(&folder, &mut files)?;
    } else {
        eprintln!("warning: there is no folder {}, so the table cites no hand-written scenarios", folder.display());
    }
    let mut all = Vec::new();
    for path in files {
        let text = read_file(&path)?;
        let Ok(scenario) = cx.read(&text, None) else { continue };
        let Some([rule]) = scenario.fix().filter(|fix| fix.without.is_empty()).map(|fix| fix.by.as_slice()) else {
            continue;
        };
        let name = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        all.push(ByHand { name, rule: rule.clone(), text, scenario });
    }
    all.sort_by_key(|by_hand| (!by_hand.text.contains(" property "), by_hand.text.len()));
    Ok(all)
}

/// The row of a rule whose harm was not found: where it shows, and what breaks there.
fn reason_of(module: &Module, card: &Rule, by_hand: &[ByHand]) -> String {
    let about = |by_hand: &&ByHand| by_hand.rule == card.id;
    let shown = by_hand.iter().filter(about).find_map(|by_hand| {
        let measured = measure(&by_hand.scenario, by_hand.scenario.seed.unwrap_or(SEED)).ok()?;
        let broken = measured.given.expectations.iter().filter(|expected| expected.standing == "broken");
        let broken = broken.min_by_key(|expected| !expected.text.contains("property "))?;
        measured.is_as_declared.then(|| (by_hand, broken.text.clone()))
    });
    let (id, title) = (card.id, card.title);
    let Some((by_hand, broken)) = shown else {
        return format!("| `{id}` | {title} | no single scenario shows it: {} |", card.breaks_without);
    };
    let reason = match broken.split_once("property ") {
        Some((_, property)) => format!("`{property}` breaks, but further away than the search goes"),
        None => format!("it shows in what nodes do: `{broken}` does not come true"),
    };
    format!("| [`{id}`](../../{SCENARIOS}/{}/{}.txt) | {title} | {reason} |", module.protocol, by_hand.name)
}

fn write_file(path: &PathBuf, text: &str) -> Result<(), CallError> {
    let unwritable = |error: io::Error| CallError::Usage(cannot_write(path, &error));
    path.parent().map_or(Ok(()), fs::create_dir_all).map_err(unwritable)?;
    fs::write(path, text).map_err(unwritable)
}
