//! `find --each-rule`: switches off each rule of a protocol in turn and searches for a counterexample. Writes a script
//! for each one found, and a table of all rules, in Markdown for people and in JSON for programs such as the page.
//!
//! For a rule without a counterexample, the table states the rule's purpose and measures its effect in a scenario that
//! the rule fixes. If that script violates a property, the table notes that the search missed a counterexample.

use std::fs;
use std::io::Write;
use std::path::{self, Component, Path, PathBuf};

use consensus_lab_api::module::{Module, Transport};
use consensus_lab_api::node::write_duration_ms;
use consensus_lab_api::view::Rule;
use consensus_lab_api::view::count_of;
use consensus_lab_engine::lab::Explanation;
use consensus_lab_engine::lab::checker::{Ending, Query, Report, RuleEffect, Search, SearchStatus, rule_effect};
use consensus_lab_engine::scenario::{Scenario, measure};
use serde_json::{Map, Value, json};

use super::files::{find_files, read_file};
use super::output_file::OutputFile;
use super::output_kind::{OutputKind, TABLE_SIGNATURE};
use super::search_options::SearchOptions;
use super::supervisor::{Stop, Supervisor};
use super::system::{cannot_write, portable, shown};
use super::{CallError, Context, SEED, Status};

/// The default limits for each rule.
const STATES_MAX: u64 = 150_000;
const MOVES_MAX: u64 = 100_000;
const EVENTS_MAX: u64 = 200_000;
/// If a counterexample is not proved shortest, the search is repeated with the state limit multiplied by this factor.
const PROOF_FACTOR: u64 = 10;

const HEADING: &str = "A table of all rules";

#[derive(clap::Args)]
pub struct EachRule {
    /// Switch off each default rule in turn, and write FOLDER/PROTOCOL.md, its .json, and FOLDER/PROTOCOL/RULE.txt. The
    /// limits apply to each rule [default: --states 150000 --moves 100000 --events 200000]
    #[arg(long = "each-rule", value_name = "FOLDER", help_heading = HEADING)]
    #[arg(conflicts_with_all = ["paths", "is_check", "is_json", "output", "seed", "is_trusted", "off"])]
    folder: Option<PathBuf>,
    /// A folder of scripts. For a rule without a counterexample, the table measures one that the rule fixes
    #[arg(long, value_name = "FOLDER", requires = "folder", help_heading = HEADING)]
    scenarios: Option<PathBuf>,
    /// Search only for these rules (separated by commas), and keep the other rows of the existing table
    #[arg(long, value_name = "RULES", value_delimiter = ',', requires_all = ["folder", "protocol"], help_heading = HEADING)]
    only: Vec<String>,
    /// Try up to this many seeds of the random search, until a counterexample is as short as in the existing table
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u64).range(1..))]
    #[arg(requires = "folder", help_heading = HEADING)]
    seeds: u64,
}

impl EachRule {
    /// The searches that these options ask for, if any.
    pub fn with<'a>(&'a self, options: &'a SearchOptions) -> Option<Counterexamples<'a>> {
        let Self { folder, scenarios, only, seeds } = self;
        Some(Counterexamples {
            folder: folder.as_ref()?,
            scenarios: scenarios.as_deref(),
            only,
            seeds: *seeds,
            options,
        })
    }
}

pub struct Counterexamples<'a> {
    folder: &'a Path,
    scenarios: Option<&'a Path>,
    only: &'a [String],
    seeds: u64,
    options: &'a SearchOptions,
}

/// What is known about one rule.
struct Row {
    markdown: String,
    data: Value,
}

struct Searched {
    known: SearchStatus,
    report: Report,
    seed: u64,
}

/// Less is better: a counterexample that needs no changed setting comes before a shorter one that does.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
struct Rank {
    needs_settings: bool,
    steps: usize,
}

impl Searched {
    /// The rank of its counterexample; the worst if it has none.
    fn rank(&self) -> Rank {
        match &self.known.found {
            Some(found) => Rank { needs_settings: !self.report.settings.is_empty(), steps: found.lines.len() },
            None => Rank { needs_settings: true, steps: usize::MAX },
        }
    }
}

impl Counterexamples<'_> {
    pub fn execute(&self, cx: &Context, out: &mut dyn Write) -> Result<Status, CallError> {
        let supervisor = Supervisor::new(self.options.time_limit_ms)?;
        let scenarios = self.read_scenarios(cx)?;
        for module in cx.select(self.options.protocol.as_deref(), Some(Transport::Direct))? {
            let rules: Vec<Rule> = cx.setup(module)?.rules.into_iter().filter(|rule| rule.default).collect();
            if let Some(id) = self.only.iter().find(|id| rules.iter().all(|rule| rule.id != *id)) {
                return Err(CallError::Usage(format!("{} has no rule “{id}” that is on by default.", module.protocol)));
            }
            let path = self.folder.join(format!("{}.md", module.protocol));
            let old = if self.only.is_empty() { read_file(&path).unwrap_or_default() } else { read_file(&path)? };
            let data_path = path.with_extension("json");
            let table_file = claim(&path, OutputKind::RuleTable)?;
            let data_file = claim(&data_path, OutputKind::RuleData)?;
            let mut data = read_data(&data_path);
            data.retain(|id, _| rules.iter().any(|rule| rule.id == id));
            let mut rows = Vec::new();
            for rule in &rules {
                let is_its_row = |row: &&str| row.starts_with('|') && row.split('`').nth(1) == Some(rule.id);
                let old_row = old.lines().find(is_its_row);
                let is_wanted = self.only.is_empty() || self.only.iter().any(|id| id == rule.id);
                if !is_wanted && let Some(row) = old_row {
                    rows.push(row.to_owned());
                    continue;
                }
                // After a signal no table is written: it would suggest that the other rules have no counterexample.
                let name = format!("{}/{}.txt", module.protocol, rule.id);
                let listed =
                    old_row.and_then(steps_of).and_then(|steps| rank_of(cx, &self.folder.join(&name), rule, steps));
                let Some(searched) = self.search_seeds(cx, module, rule, listed, &supervisor)? else {
                    return Ok(Status::Failed);
                };
                if let Some(row) = old_row.filter(|_| listed.is_some_and(|listed| listed < searched.rank())) {
                    writeln!(out, "{name} is kept: it still fails, and this search has found nothing as short.")?;
                    rows.push(row.to_owned());
                    continue;
                }
                let row = match &searched.known.found {
                    Some(found) => {
                        let report = &searched.report;
                        let comments = [&report.summary].into_iter().chain(&report.details);
                        let comments: String = comments.map(|text| format!("# {text}\n")).collect();
                        claim(&self.folder.join(&name), OutputKind::Search)?.write(&(comments + &found.script))?;
                        found_row(rule, &name, &searched)
                    }
                    None => self.purpose_row(module, rule, &scenarios),
                };
                writeln!(out, "{}: {}", module.protocol, row.markdown)?;
                out.flush()?;
                rows.push(row.markdown);
                data.insert(rule.id.to_owned(), row.data);
            }
            table_file.write(&table(module.protocol, &rows))?;
            let lines: Vec<String> = data.iter().map(|(id, row)| format!("{}: {row}", json!(id))).collect();
            data_file.write(&format!("{{\n{}\n}}\n", lines.join(",\n")))?;
        }
        Ok(Status::Passed)
    }

    /// The best result of as many seeds as it takes to match the `listed` rank. `None` if interrupted by a signal.
    fn search_seeds(
        &self,
        cx: &Context,
        module: &Module,
        rule: &Rule,
        listed: Option<Rank>,
        supervisor: &Supervisor,
    ) -> Result<Option<Searched>, CallError> {
        let Some(mut best) = self.search(cx, module, rule, SEED, supervisor)? else { return Ok(None) };
        for seed in SEED + 1..=self.seeds {
            if listed.is_none_or(|listed| best.rank() <= listed) {
                break;
            }
            let Some(next) = self.search(cx, module, rule, seed, supervisor)? else { return Ok(None) };
            if next.rank() < best.rank() {
                best = next;
            }
        }
        Ok(Some(best))
    }

    /// Searches with one rule switched off. Returns `None` if interrupted by a signal.
    fn search(
        &self,
        cx: &Context,
        module: &Module,
        rule: &Rule,
        seed: u64,
        supervisor: &Supervisor,
    ) -> Result<Option<Searched>, CallError> {
        let mut config =
            Query { protocol: module.protocol.to_owned(), off: vec![rule.id.to_owned()], ..self.options.config() };
        let states = *config.states.get_or_insert(STATES_MAX);
        config.moves.get_or_insert(MOVES_MAX);
        config.events.get_or_insert(EVENTS_MAX);
        let mut best = None;
        for states in [states, states.saturating_mul(PROOF_FACTOR)] {
            config.states = Some(states);
            let mut search =
                Search::replayable(&cx.registry, &config).map_err(|error| CallError::Usage(error.to_string()))?;
            search.tune(self.options.tuning.get());
            search.set_seed(seed);
            // The systematic strategies give the same result with every seed.
            if seed != SEED {
                search.sample_only();
            }
            let stopped = supervisor.finish_search(rule.id, &mut search, Search::advance);
            if stopped == Some(Stop::Signal) {
                return Ok(None);
            }
            let known = search.known();
            let report = search.report();
            let needs_proof = known.ending == Ending::Short && report.bounds.is_some() && known.states >= states;
            if best.is_none() || known.found.is_some() {
                best = Some(Searched { known, report, seed });
            }
            if !needs_proof || stopped.is_some() {
                break;
            }
        }
        Ok(best)
    }

    /// The scenarios whose verdict names a fix, shortest first.
    fn read_scenarios(&self, cx: &Context) -> Result<Vec<(PathBuf, Scenario)>, CallError> {
        let mut files = Vec::new();
        if let Some(folder) = self.scenarios {
            find_files(folder, &mut files)?;
        }
        let mut texts =
            files.into_iter().map(|path| Ok((read_file(&path)?, path))).collect::<Result<Vec<_>, CallError>>()?;
        texts.retain(|(text, _)| text.contains("fixed by"));
        texts.sort_by_key(|(text, _)| text.len());
        let read = |(text, path): (String, PathBuf)| match cx.read(&text, None) {
            Ok(scenario) => Ok((path, scenario)),
            Err(error) => Err(CallError::Usage(format!("{}: {error}", shown(&path)))),
        };
        texts.into_iter().map(read).collect()
    }

    /// The row of a rule without a counterexample.
    fn purpose_row(&self, module: &Module, rule: &Rule, scenarios: &[(PathBuf, Scenario)]) -> Row {
        let fixed = scenarios.iter().filter(|(_, scenario)| {
            scenario.module.protocol == module.protocol
                && scenario.fix().is_some_and(|fix| fix.by == [rule.id] && fix.without.is_empty())
        });
        let effects = fixed.filter_map(|(path, it)| Some((path, rule_effect(it, it.seed.unwrap_or(SEED))?)));
        let id = rule.id;
        let title = rule.title;
        let purpose = cell(rule.breaks_without);
        // Prefer a scenario that violates a property, so that a missed counterexample is always reported.
        let Some((path, effect)) = effects.min_by_key(|(_, effect)| effect.violated.is_none()) else {
            let data = json!({ "reason": rule.breaks_without, "measured": "Not measured." });
            return Row { markdown: format!("| `{id}` | {title} | {purpose} | Not measured. |"), data };
        };
        let file = link(self.folder, path);
        let measured = describe(&effect);
        let mut data = json!({ "file": file, "reason": rule.breaks_without, "measured": measured });
        if let Some(property) = effect.violated {
            data["missed"] = json!(property);
        } else if effect.messages[0] != effect.messages[1] {
            data["messages"] = json!(effect.messages);
        }
        Row { markdown: format!("| [`{id}`]({file}) | {title} | {purpose} | {} |", cell(&measured)), data }
    }
}

/// The rows of an earlier call, by rule.
fn read_data(path: &Path) -> Map<String, Value> {
    read_file(path).ok().and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default()
}

/// The rank of a listed script, if it still fails without the rule and holds with it.
fn rank_of(cx: &Context, path: &Path, rule: &Rule, steps: usize) -> Option<Rank> {
    let scenario = cx.read(&read_file(path).ok()?, None).ok()?;
    let seed = scenario.seed.unwrap_or(SEED);
    let still_fails = scenario.fix().is_some_and(|fix| fix.by == [rule.id])
        && measure(&scenario, seed).is_ok_and(|measured| measured.is_as_declared);
    let needs_settings = || Explanation::of(&scenario, seed).is_some_and(|it| !it.settings.is_empty());
    still_fails.then(|| Rank { needs_settings: needs_settings(), steps })
}

/// The length of the counterexample in a row, if it has one.
fn steps_of(row: &str) -> Option<usize> {
    let [_rule, _title, _violated, steps, _result, _start] = Vec::from_iter(row.split(" | "))[..] else { return None };
    steps.parse().ok()
}

fn table(protocol: &str, rows: &[String]) -> String {
    let section = |is_found: bool| -> String {
        let rows = rows.iter().filter(|row| steps_of(row).is_some() == is_found);
        rows.map(|row| format!("{row}\n")).collect()
    };
    let mut text = format!(
        "# What fails without each rule: {protocol}\n\n\
         {TABLE_SIGNATURE}\n\n\
         ## Rules with a counterexample\n\n\
         Each script violates the property without the rule and holds with it. Steps are counted from the start state. \
         “Shortest” and “fewest” are proved for the bounds, requests and properties that the script's comments list.\n\n\
         | rule | title | violated | steps | result | start state |\n\
         |---|---|---|---|---|---|\n{}",
        section(true)
    );
    let others = section(false);
    if !others.is_empty() {
        text += "\n## Rules without a counterexample\n\n\
         The search found none, which does not prove that none exists. The last column compares the linked script without the rule and \
         with it. If that script violates a property, the rule is marked as missed by the search.\n\n\
         | rule | title | without it | measured |\n|---|---|---|---|\n";
    }
    text + &others
}

fn found_row(rule: &Rule, file: &str, Searched { known, report, seed }: &Searched) -> Row {
    let found = known.found.as_ref();
    let (property, steps) = found.map_or(("", 0), |found| (found.property.unwrap_or_default(), found.lines.len()));
    let (count, unit, effort) = match (&report.bounds, &report.sampling) {
        (Some(_), _) => (known.states, "state", count_of(known.states, "state")),
        // Their number is luck, and changes with every change to the workload.
        (None, Some(sampling)) => (sampling.runs, "random run", "random runs".to_owned()),
        (None, None) => (known.runs, "run", count_of(known.runs, "run")),
    };
    let effort = if *seed == SEED { effort } else { format!("{effort} with seed {seed}") };
    let (ending, result) = match known.ending {
        Ending::Shortest => ("shortest", format!("shortest within {} ({effort})", known.scope)),
        Ending::Fewest => ("fewest", format!("fewest ({effort})")),
        _ => ("short", format!("not proved shortest ({effort})")),
    };
    let mut start = report.start.title.to_owned();
    let rules = report.start.script.lines().find_map(|line| line.strip_prefix("rules ")).unwrap_or_default().trim();
    if report.start.id.is_empty() && rules.contains(' ') {
        start += &format!(" with `{rules}`");
    }
    if !report.settings.is_empty() {
        start += &format!("; it needs `{}`", report.settings.join(" "));
    }
    let mut data = json!({
        "file": file, "property": property, "steps": steps, "ending": ending, "result": result,
        "effort": count, "unit": unit, "seed": seed,
    });
    let needs = [&report.other_rules[..], &report.settings].concat();
    if !needs.is_empty() {
        data["needs"] = json!(needs);
    }
    let markdown =
        format!("| [`{}`]({file}) | {} | `{property}` | {steps} | {result} | {start} |", rule.id, rule.title);
    Row { markdown, data }
}

fn describe(effect: &RuleEffect) -> String {
    if let Some(property) = effect.violated {
        return format!("**Missed by the search:** the script violates `{property}`.");
    }
    let observed = effect.observed.each_ref().map(|text| text.trim_end_matches('.'));
    let difference = match effect.met_at_ms.map(|ms| ms.map(write_duration_ms)) {
        [Some(late), Some(early)] if late != early => format!("met at {late} instead of {early}"),
        _ if observed[1].starts_with("True at every") || observed[0] == observed[1] => observed[0].to_owned(),
        _ => format!("{} (with the rule: {})", observed[0], observed[1]),
    };
    let messages = match effect.messages {
        [without, with] if without == with => String::new(),
        [without, with] => format!(" The run sends {without} messages instead of {with}."),
    };
    format!("`{}` fails: {difference}.{messages}", effect.expectation)
}

/// Escapes text for a cell of a Markdown table.
fn cell(text: &str) -> String {
    text.replace('|', "\\|").replace('\n', " ")
}

/// The relative link from a file in `folder` to `target`.
fn link(folder: &Path, target: &Path) -> String {
    let names = |path: &Path| {
        let mut names = Vec::new();
        for component in path::absolute(portable(path)).unwrap_or_else(|_| path.to_owned()).components() {
            match component {
                Component::Normal(name) => names.push(name.to_string_lossy().replace(' ', "%20")),
                Component::ParentDir => drop(names.pop()),
                _ => {}
            }
        }
        names
    };
    let from = names(folder);
    let to = names(target);
    let shared = from.iter().zip(&to).take_while(|(one, other)| one == other).count();
    "../".repeat(from.len() - shared) + &to[shared..].join("/")
}

/// Creates the folders above the file that are missing.
fn claim(path: &Path, kind: OutputKind) -> Result<OutputFile, CallError> {
    if let Some(folder) = portable(path).parent() {
        fs::create_dir_all(folder).map_err(|error| CallError::Usage(cannot_write(path, &error)))?;
    }
    OutputFile::claim(path, kind, &[])
}
