//! Exports a run in the Informal Trace Format (Apalache's ADR-015), with one state per frame.
//!
//! Each column of the State table is a variable: a map from nodes to the value that `expect` compares, which is a
//! number, a string or a list of strings. Nodes with an empty cell are omitted. `status` holds the nodes' statuses,
//! `messages` the messages in flight, and `action` the step that led to the state. `#meta.lab` holds the version,
//! script and seed needed to replay the run.

use super::frame::{Contents, contents};
use super::session::{Limits, Progress, Session};
use super::words::{envelope_text, explain};
use super::{Diagnostic, VERSION};
use crate::erased::Erased;
use crate::model::Presentation;
use crate::registry::Registry;
use crate::scenario::{self, Scenario, envelope_kind};
use crate::timeline::Timeline;
use crate::world::World;

/// The maximum number of frames in an export.
pub const FRAMES_MAX: usize = 100_000;

/// The variables that follow those of the columns.
const RUN_VARIABLES: [&str; 3] = ["status", "messages", "action"];

/// Plays a script and writes its run. `seed` is used if the script has none. The run ends after `frames` frames, or
/// else where the script ends.
///
/// # Errors
/// The script is invalid, its protocol is not in this build, or the run is too long.
pub fn to_itf_with(registry: &Registry, script: &str, seed: u64, frames: Option<usize>) -> Result<String, Diagnostic> {
    let scenario = scenario::read_with(registry, script, None)?;
    let seed = scenario.seed.unwrap_or(seed);
    scenario_to_itf(scenario, script, seed, frames)
}

/// As [`to_itf_with`], for the `scenario` that was read from `script`. `seed` overrides the script's own.
///
/// # Errors
/// The run cannot start or is too long.
pub fn scenario_to_itf(
    scenario: Scenario,
    script: &str,
    seed: u64,
    frames: Option<usize>,
) -> Result<String, Diagnostic> {
    let until_ms = if frames.is_some() { u64::MAX } else { scenario.end_ms() };
    let title = scenario.title.clone();
    let beginning = scenario.beginning::<Erased>(seed)?;
    let info = Erased::info(&beginning.rules);
    let mut session = Session::new(scenario, Timeline::new(beginning), None);
    let wanted = frames.unwrap_or(FRAMES_MAX + 1);
    loop {
        let events_max = wanted.saturating_sub(session.timeline.branch().last());
        let progress = session.run(Limits { until_ms, events_max })?;
        if events_max == 0 || !matches!(progress, Progress::Events | Progress::Behind) {
            break;
        }
    }
    let mut timeline = session.timeline;
    if timeline.branch().last() > FRAMES_MAX {
        return Err(Diagnostic::plain(format!("The run has more than {FRAMES_MAX} frames.")));
    }
    let head = record(&[
        ("format", text("ITF")),
        ("format-description", text("https://apalache-mc.org/docs/adr/015adr-trace.html")),
        ("source", text(&title)),
        ("description", text(&format!("Recorded by the Consensus Lab {VERSION}"))),
        ("seed", text(&seed.to_string())),
        ("lab", record(&[("version", text(VERSION)), ("script", text(script)), ("seed", text(&seed.to_string()))])),
    ]);
    let kinds = kinds(&mut timeline);
    let names = variable_names(info.columns.iter().map(|column| column.id));
    let variables: Vec<String> = names.iter().map(String::as_str).chain(RUN_VARIABLES).map(text).collect();
    let last = timeline.branch().last();
    let states: Vec<String> = (0..=last).map(|frame| state(&mut timeline, frame, &names, &kinds)).collect();
    Ok(format!("{{\"#meta\":{head},\n\"vars\":[{}],\n\"states\":[\n{}\n]}}\n", variables.join(","), states.join(",\n")))
}

/// A distinct name for each column. A protocol and its transport may both have a column `errors`: the second one
/// becomes `errors_2`.
fn variable_names<'a>(ids: impl Iterator<Item = &'a str>) -> Vec<String> {
    let mut names: Vec<String> = Vec::new();
    for id in ids {
        let (mut name, mut number) = (id.to_owned(), 1);
        while names.contains(&name) || RUN_VARIABLES.contains(&name.as_str()) {
            number += 1;
            name = format!("{id}_{number}");
        }
        names.push(name);
    }
    names
}

/// The narrowest type that fits a column's cells over the whole run. An ITF variable has a single type.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Number,
    Word,
    List,
}

fn kinds<P: Presentation>(timeline: &mut Timeline<P>) -> Vec<Kind> {
    let mut kinds = vec![Kind::Number; P::info(timeline.world().rules()).columns.len()];
    for frame in 0..=timeline.branch().last() {
        timeline.seek(frame);
        for (_, cells) in contents(timeline.world()).values() {
            for (kind, cell) in kinds.iter_mut().zip(cells).filter(|(_, cell)| !cell.text.is_empty()) {
                *kind = (*kind).max(match &cell.values[..] {
                    [value] if value.parse::<u64>().is_ok_and(|number| number.to_string() == *value) => Kind::Number,
                    [_] => Kind::Word,
                    _ => Kind::List,
                });
            }
        }
    }
    kinds
}

fn state<P: Presentation>(timeline: &mut Timeline<P>, frame: usize, names: &[String], kinds: &[Kind]) -> String {
    timeline.seek(frame);
    let world = timeline.world();
    let now = contents(world);
    let action = timeline.step().map(|step| explain(step, world).0).unwrap_or_default();
    let time = [("index", frame.to_string()), ("timeMs", world.now_ms().to_string())];
    let mut fields = vec![("#meta", record(&time))];
    for (place, (name, kind)) in names.iter().zip(kinds).enumerate() {
        let value = |values: &[String]| match (kind, values) {
            (Kind::Number, [number]) => record(&[("#bigint", text(number))]),
            (Kind::Word, [word]) => text(word),
            _ => listed(values.iter().map(|value| text(value))),
        };
        let cells = now.iter().filter_map(|(node, (_, cells))| Some((node, cells.get(place)?)));
        let shown = cells.filter(|(_, cell)| !cell.text.is_empty());
        let pairs = shown.map(|(node, cell)| listed([text(world.roster().name(*node)), value(&cell.values)]));
        fields.push((name.as_str(), record(&[("#map", listed(pairs))])));
    }
    fields.push(("status", record(&[("#map", listed(statuses(world, &now)))])));
    fields.push(("messages", record(&[("#set", listed(messages(world)))])));
    fields.push(("action", text(&action)));
    record(&fields)
}

fn statuses<P: Presentation>(world: &World<P>, now: &Contents) -> Vec<String> {
    now.iter().map(|(node, (status, _))| listed([text(world.roster().name(*node)), text(status)])).collect()
}

fn messages<P: Presentation>(world: &World<P>) -> Vec<String> {
    let roster = world.roster();
    let message = |envelope: &crate::network::Envelope<P::Message>| {
        record(&[
            ("id", record(&[("#bigint", text(&envelope.id.0.to_string()))])),
            ("kind", text(envelope_kind::<P>(envelope))),
            // Not “from” and “to”: Python clients turn these keys into attributes, and `from` is a keyword.
            ("sender", text(roster.name(envelope.from))),
            ("receiver", text(roster.name(envelope.to))),
            ("words", text(&envelope_text::<P>(envelope, roster))),
        ])
    };
    world.network().envelopes().map(message).collect()
}

// ---- JSON ----

fn record(fields: &[(&str, String)]) -> String {
    let fields: Vec<String> = fields.iter().map(|(name, value)| format!("{}:{value}", text(name))).collect();
    format!("{{{}}}", fields.join(","))
}

fn listed(items: impl IntoIterator<Item = String>) -> String {
    format!("[{}]", items.into_iter().collect::<Vec<_>>().join(","))
}

fn text(text: &str) -> String {
    let mut quoted = String::with_capacity(text.len() + 2);
    quoted.push('"');
    for sign in text.chars() {
        match sign {
            '"' | '\\' => quoted.extend(['\\', sign]),
            control if control < ' ' => quoted.push_str(&format!("\\u{:04x}", u32::from(control))),
            other => quoted.push(other),
        }
    }
    quoted.push('"');
    quoted
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::registry;
    use crate::trace;

    const SCRIPT: &str = "title Two \"lines\"\nprotocol raft\nnodes a b c\nspacing 0ms\nseed 1\nnetwork latency=10ms\n\
        at 100ms force no_leader at a\nat 2s write x=1 to a\nat 3s crash a\nrun 4s\n";

    #[test]
    fn an_export_round_trips() {
        let text = to_itf_with(&registry(), SCRIPT, 1, None).expect("it can be played");
        let trace = trace::read(&text).expect("it is a trace");
        assert_eq!(trace.rows, ["a", "b", "c", "world"]);
        let last = trace.moments.len() - 1;
        let cell = |row: usize, title: &str| {
            let column = trace.columns.iter().position(|column| column.title == title).expect("the column exists");
            trace.cell(last, row, column).map(|shown| shown.text.to_string()).unwrap_or_default()
        };
        assert_eq!([cell(0, "status"), cell(1, "status")], ["crashed", "running"]);
        assert_eq!([cell(0, "term"), cell(1, "voted_for")], ["1", "a"]);
        assert!(trace.moments.iter().any(|moment| moment.sentence.contains("becomes leader")));
    }

    #[test]
    fn exports_the_requested_number_of_frames() {
        let states =
            |frames| to_itf_with(&registry(), SCRIPT, 1, Some(frames)).map(|text| text.matches("\"index\"").count());
        assert_eq!([states(0), states(7)], [Ok(1), Ok(8)]);
        assert!(to_itf_with(&registry(), "protocol raft\nnodes", 1, None).is_err_and(|error| error.line == Some(2)));
    }
}
