//! `find` and `check`: a search for the shortest schedule that breaks a property. A call comes in; what was found goes
//! out as a scenario, and what is proved of it as a line or as JSON.

use std::io::Write;
use std::path::PathBuf;

use consensus_lab::check::{Budget, Conclusion, Met};
use consensus_lab::lab::checker::{Asked, Ending, Hunt, Inquiry, Known, Searcher, scope, search};
use consensus_lab::node::read_duration_ms;
use consensus_lab::scenario::{CheckLines, Diagnostic, Shortest, read_asked};
use serde::Serialize;

use super::report::{JSON_VERSION, to_json, total_json};
use super::system::Interrupt;
use super::{CallError, Done, SEED};

/// So many states are looked at between two looks at whether somebody has had enough.
const SLICE: usize = 2_000;

/// What is searched for.
#[derive(Clone, Default)]
pub struct Find {
    pub asked: Asked,
    /// A script at whose end it begins.
    pub script: Option<PathBuf>,
    is_json: bool,
}

/// The scripts whose questions are searched.
#[derive(Default)]
pub struct Check {
    paths: Vec<PathBuf>,
    is_json: bool,
}

/// Reads the arguments behind `check`.
pub fn read_check(parser: &mut lexopt::Parser) -> Result<Check, CallError> {
    use lexopt::prelude::*;
    let mut check = Check::default();
    while let Some(arg) = parser.next()? {
        match arg {
            Long("json") => check.is_json = true,
            Value(path) => super::find_files(&PathBuf::from(path), &mut check.paths)?,
            other => return Err(other.unexpected().into()),
        }
    }
    if check.paths.is_empty() { Err(CallError::Usage("Expected the files to check.".to_owned())) } else { Ok(check) }
}

/// Reads the arguments behind `find`.
pub fn read_call(parser: &mut lexopt::Parser) -> Result<Find, CallError> {
    use lexopt::prelude::*;
    let mut find = Find::default();
    let asked = &mut find.asked;
    while let Some(arg) = parser.next()? {
        match arg {
            Long("protocol") => asked.protocol = parser.value()?.string()?,
            Long("transport") => {
                super::transport(&parser.value()?.string()?)?.word().clone_into(&mut asked.transport);
            }
            Long("off") => asked.off.extend(words(&parser.value()?.string()?)),
            Long("on") => asked.on.extend(words(&parser.value()?.string()?)),
            Long("property") => asked.properties.extend(words(&parser.value()?.string()?)),
            Long("from") => asked.opening = parser.value()?.string()?,
            Long("ask") => asked.requests.push(parser.value()?.string()?),
            Long("reach") => asked.reach.push(parser.value()?.string()?),
            Long("states") => asked.states = Some(parser.value()?.parse()?),
            Long("moves") => asked.moves = Some(parser.value()?.parse()?),
            Long("lines") => asked.lines = Some(parser.value()?.parse()?),
            Long("memory") => asked.megabytes = Some(parser.value()?.parse()?),
            Long("events") => asked.events = Some(parser.value()?.parse()?),
            Long("window") => {
                let word = parser.value()?.string()?;
                let bad = || CallError::Usage(format!("“{word}” is no length of time: write one like 2s."));
                asked.window_ms = Some(read_duration_ms(&word).ok_or_else(bad)?);
            }
            Long("json") => find.is_json = true,
            Long(word) => match Budget::find(word) {
                Some(budget) => asked.steps.push((budget.word().to_owned(), parser.value()?.parse()?)),
                None => return Err(arg.unexpected().into()),
            },
            Value(path) if find.script.is_none() => find.script = Some(path.into()),
            other => return Err(other.unexpected().into()),
        }
    }
    Ok(find)
}

fn words(list: &str) -> impl Iterator<Item = String> {
    list.split([',', ' ']).filter(|word| !word.is_empty()).map(str::to_owned)
}

/// Searches in both ways, and prints what was found: a scenario, or a JSON object.
pub fn find(mut find: Find, out: &mut dyn Write) -> Result<Done, CallError> {
    match &find.script {
        Some(path) => find.asked.script = super::read_file(path)?,
        None if find.asked.protocol.is_empty() => {
            return Err(CallError::Usage("Expected --protocol WORD or a script.".to_owned()));
        }
        None => {}
    }
    let stop = Interrupt::catch()?;
    let known = hunt(&find.asked, &stop)?;
    let words = words_of(&known);
    let found = known.found.as_ref();
    if find.is_json {
        let lines = found.map(|found| found.lines.iter().map(|line| line.words.as_str()).collect());
        let line = FindLine {
            version: JSON_VERSION,
            kind: "find",
            protocol: known.protocol,
            off: &find.asked.off,
            on: &find.asked.on,
            ending: known.ending,
            words: &words,
            scope: &known.scope,
            proved: known.proved_lines,
            states: known.states,
            generated: known.generated,
            runs: known.runs,
            moves: known.moves,
            opening: known.opening,
            others: known.others,
            other: known.other.as_ref().map(|other| other.script.as_str()),
            met: known.met,
            property: found.and_then(|found| found.property),
            lines,
            script: found.map(|found| found.script.as_str()),
        };
        writeln!(out, "{}", to_json(&line))?;
    } else {
        write!(out, "# {words}\n{}", found.map_or("", |found| found.script.as_str()))?;
    }
    Ok(if found.is_some() { Done::Passed } else { Done::Failed })
}

/// What comes of a hunt, or is known when somebody has had enough.
pub fn hunt(asked: &Asked, stop: &Interrupt) -> Result<Known, CallError> {
    let mut hunt = Hunt::new(asked).map_err(|diagnostic| CallError::Usage(diagnostic.to_string()))?;
    while !stop.is_requested() && !hunt.advance() {}
    Ok(hunt.known())
}

/// What is known, for people.
pub fn words_of(known: &Known) -> String {
    let Known { scope, states, proved_lines, runs, interventions, others, .. } = known;
    let lines = known.found.as_ref().map_or(0, |found| found.lines.len());
    let property = known.found.as_ref().and_then(|found| found.property);
    let length = if lines == 1 { "1 line".to_owned() } else { format!("{lines} lines") };
    let what = match property {
        Some(property) => format!("{property} breaks after {length}"),
        None => format!("It comes to that after {length}"),
    };
    let met = met_words(&known.met);
    let whatever = if *others > 0 { format!("; {others} break it whatever the rule") } else { String::new() };
    let disturbed = match (runs, interventions) {
        (0, _) => String::new(),
        (_, 0) => format!("; none in {runs} disturbed runs{whatever}"),
        _ => format!("; none in {runs} disturbed runs, all with up to {interventions} interventions{whatever}"),
    };
    let disturbed = match (known.moves, known.later_openings) {
        (0, _) => disturbed,
        (moves, 0) => format!("{disturbed}; none in {moves} random moves"),
        (moves, later) => format!("{disturbed}; none in {moves} random moves, also from {later} later openings"),
    };
    match known.ending {
        Ending::Shortest => format!("{what}: shortest within {scope} ({states} states)"),
        Ending::Fewest if lines == 0 => {
            format!("{} breaks by itself: fewest ({runs} runs{whatever})", property.unwrap_or_default())
        }
        Ending::Fewest => format!("{what}: fewest ({runs} runs{whatever})"),
        Ending::Short if known.found.iter().flat_map(|found| &found.lines).all(|line| line.before.is_none()) => {
            format!("{what}: short; none with up to {interventions} interventions ({runs} runs{whatever})")
        }
        Ending::Short => {
            format!("{what}: short; none with up to {proved_lines} lines within {scope} ({states} states)")
        }
        Ending::None => format!("none at all within {scope} ({states} states: {met}){disturbed}"),
        Ending::NoneUpTo => match known.proved_steps {
            Some(steps) => format!(
                "none with up to {steps} of {scope} and any deliveries ({states} states: {met}); \
                 beyond nothing is known{disturbed}"
            ),
            None => format!(
                "none up to {proved_lines} lines within {scope} ({states} states: {met}); \
                 beyond nothing is known{disturbed}"
            ),
        },
        Ending::NothingToSee => {
            format!("nothing to see within {scope}: nobody ever led or committed anything ({states} states){disturbed}")
        }
        Ending::Fault => {
            "The run does otherwise than the search did. This is a fault of the checker: please report it.".to_owned()
        }
    }
}

/// Searches as each script asks, and compares what is found with what it expects.
pub fn check_all(check: &Check, out: &mut dyn Write) -> Result<Done, CallError> {
    let texts = check.paths.iter().map(|path| super::read_file(path)).collect::<Result<Vec<String>, CallError>>()?;
    let (mut done, mut passed) = (Done::Passed, 0);
    for (path, text) in check.paths.iter().zip(&texts) {
        let checked = check_one(text)?;
        let (standing, words) = match &checked {
            Ok((true, words)) => (Done::Passed, words.clone()),
            Ok((false, words)) => (Done::Failed, words.clone()),
            Err(diagnostic) => (Done::Mistaken, diagnostic.to_string()),
        };
        done = done.max(standing);
        passed += usize::from(standing == Done::Passed);
        let (file, is_passed) = (path.display().to_string(), standing == Done::Passed);
        if check.is_json {
            let line = CheckLine { version: JSON_VERSION, kind: "check", file, passed: is_passed, words };
            writeln!(out, "{}", to_json(&line))?;
        } else {
            writeln!(out, "{}  {file}: {words}", if is_passed { "passed" } else { "FAILED" })?;
        }
        out.flush()?;
    }
    let failed = texts.len() - passed;
    if check.is_json {
        writeln!(out, "{}", total_json(passed, failed))?;
    } else {
        writeln!(out, "{passed} passed, {failed} failed")?;
    }
    Ok(done)
}

/// Whether a search finds what its script expects, and what it finds.
fn check_one(text: &str) -> Result<Result<(bool, String), Diagnostic>, CallError> {
    let steps = Budget::ALL.map(Budget::word);
    let prepared = read_asked(text, &steps).and_then(|(scenario, asked)| {
        let nothing = "The script asks nothing of a search: write a line like: check property ID timers 3";
        let asked = asked.ok_or_else(|| Diagnostic::plain(nothing))?;
        let scope = scope(&asked.steps)?;
        let CheckLines { properties, requests, reach, expected, .. } = asked;
        let inquiry = Inquiry { scope, properties, requests, reach, ..Inquiry::default() };
        Ok((search(&scenario, scenario.seed.unwrap_or(SEED), &inquiry)?, scope, expected))
    });
    let (mut search, scope, expected) = match prepared {
        Ok(prepared) => prepared,
        Err(diagnostic) => return Ok(Err(diagnostic)),
    };
    let conclusion = finish(&mut *search)?;
    let known = Known::of(&*search, scope);
    let (words, lines) = (words_of(&known), known.found.as_ref().map(|found| found.lines.len() as u32));
    Ok(Ok(match expected {
        Some(Shortest::Lines(expected)) if conclusion != Conclusion::Shortest || lines != Some(expected) => {
            (false, format!("expected shortest {expected}: {words}"))
        }
        Some(Shortest::None) if conclusion != Conclusion::None => (false, format!("expected none: {words}")),
        Some(_) => (true, words),
        None => (lines.is_none() && conclusion != Conclusion::Differs, words),
    }))
}

#[derive(Serialize)]
struct CheckLine {
    version: u32,
    kind: &'static str,
    file: String,
    passed: bool,
    words: String,
}

/// Goes on until it ends, or until somebody has had enough: then what is proved so far counts.
fn finish(search: &mut dyn Searcher) -> Result<Conclusion, CallError> {
    let stop = Interrupt::catch()?;
    loop {
        if let Some(conclusion) = search.advance(SLICE) {
            return Ok(conclusion);
        }
        if stop.is_requested() {
            return Ok(search.judge());
        }
    }
}

/// What the states had in them: where nobody led, it is no news that no leader did wrong.
fn met_words(met: &Met) -> String {
    let leaders = if met.leaders { "leaders" } else { "no leader" };
    let restarts = if met.restarts { ", restarts" } else { "" };
    format!("{leaders}, terms up to {}, {} committed{restarts}", met.term_max, met.committed_max)
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct FindLine<'f> {
    version: u32,
    kind: &'static str,
    protocol: &'static str,
    off: &'f [String],
    on: &'f [String],
    ending: Ending,
    words: &'f str,
    scope: &'f str,
    /// Up to so many lines nothing shorter breaks.
    proved: u32,
    states: u64,
    generated: u64,
    /// How many runs were disturbed.
    runs: u64,
    /// How many moves were made at random.
    moves: u64,
    opening: &'static str,
    /// How many schedules fail whatever the rule, and the script of the first.
    others: u64,
    other: Option<&'f str>,
    met: Met,
    property: Option<&'static str>,
    lines: Option<Vec<&'f str>>,
    script: Option<&'f str>,
}
