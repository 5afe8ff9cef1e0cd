//! Exports a branch as a script that reproduces it frame by frame.

use std::fmt::Write;

use super::expectation::{BROKEN_MARK, Expectation};
use super::lexer as text;
use super::parsed_action::{Known, ParsedAction};
use super::plan::{At, Scenario, Verdict};
use super::recording::{self, FOLLOW_LINE};
use super::script_cursor::ScriptCursor;
use super::switches::is_on;
use super::vocabulary::Vocabulary;
use crate::collections::{SortedSet, sort_by_key};
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::model::Presentation;
use crate::module::Transport;
use crate::node::{Roster, RuleInfo, write_duration_ms};
use crate::timeline::{Line, Position, Timeline};
use crate::world::Action;

/// Writes a script that replays the timeline's current branch.
///
/// An action is scheduled by time, or by frame if it followed another event at the same time. A node of the `nodes`
/// line that did not start in its slot is put in parentheses, so that all nodes keep their configuration. If the branch
/// has actions that the script lacks, the verdict and the tables are dropped, since they describe a different run.
/// `plan` is the branch's position in its script: skipped actions are omitted.
pub fn write_script<P: Presentation>(
    scenario: &Scenario,
    seed: u64,
    timeline: &Timeline<P>,
    plan: &ScriptCursor,
) -> String {
    let mut timeline = timeline.clone();
    timeline.seek(usize::MAX);
    let transcript = transcript(scenario, &timeline, plan);
    let info = P::info(timeline.world().rules());
    let mut script = write_head(scenario, &info, &|name| !transcript.starting.contains(name));
    let mut line = |head: &str, rest: &str| write_line(&mut script, head, rest);
    line("seed", &seed.to_string());
    for (at, words) in &transcript.plan {
        match at {
            At::Time(ms) => line(&format!("at {}", write_duration_ms(*ms)), words),
            At::Frame(frame) => line(&format!("at frame {frame}"), words),
        }
    }
    if let Some(run_ms) = scenario.run_ms {
        line("run", &write_duration_ms(run_ms.max(transcript.last_ms)));
    }
    for expected in &transcript.expectations {
        // The mark belongs to the verdict.
        let is_marked = expected.is_to_break && transcript.is_as_written;
        let claim = if is_marked { format!("{BROKEN_MARK} {}", expected.text) } else { expected.text.clone() };
        let sentence = scenario.sentence_of(expected).map(|sentence| format!(" else \"{sentence}\""));
        line("expect", &(claim + &sentence.unwrap_or_default()));
    }
    match scenario.verdict.as_ref().filter(|_| transcript.is_as_written) {
        Some(Verdict::Broken(fix)) if !fix.is_empty() => line("verdict", &format!("broken, fixed {}", fix.words())),
        Some(verdict) => line("verdict", verdict.declared_word()),
        None => {}
    }
    for table in scenario.tables.iter().filter(|_| transcript.is_as_written) {
        script.push('\n');
        script.push_str(&table.source);
    }
    if let Some(recording) = scenario.recording.as_ref().filter(|_| !transcript.starting.is_empty()) {
        let left = timeline.world().following().filter(|following| following.has_left);
        recording::write(&mut script, recording, left.map_or(usize::MAX, |following| following.taken));
    }
    script
}

/// The lines from `title` to `network`. A node for which `waits` is true gets parentheses.
pub(super) fn write_head(scenario: &Scenario, info: &ProtocolInfo, waits: &dyn Fn(&String) -> bool) -> String {
    let mut script = String::new();
    let mut line = |head: &str, rest: &str| write_line(&mut script, head, rest);
    line("title", &scenario.title);
    line("protocol", scenario.module.protocol);
    if scenario.module.transport != Transport::default() {
        line("transport", scenario.module.transport.word());
    }
    if !scenario.networks.is_empty() {
        let name = |name: &String| if waits(name) { format!("({name})") } else { name.clone() };
        let network = |names: &Vec<String>| names.iter().map(name).collect::<Vec<_>>().join(" ");
        line("nodes", &scenario.networks.iter().map(network).collect::<Vec<_>>().join(" | "));
        line("spacing", &write_duration_ms(scenario.spacing_ms));
    }
    if !scenario.params.is_empty() {
        line("params", &settings(&scenario.params));
    }
    if let Some(rules) = rules(info.rules, info.own_len, &scenario.switches) {
        line("rules", &rules);
    }
    if !scenario.network.is_empty() {
        line("network", &settings(&scenario.network));
    }
    script
}

fn write_line(script: &mut String, head: &str, rest: &str) {
    // Writing to a string cannot fail.
    let _ = writeln!(script, "{head:<10} {rest}");
}

/// The actions and expectations to export for a branch.
struct Transcript {
    /// The nodes that the `nodes` line starts in their slots.
    starting: SortedSet<String>,
    plan: Vec<(At, String)>,
    expectations: Vec<Expectation>,
    last_ms: u64,
    /// Whether the branch has only the script's own actions.
    is_as_written: bool,
}

/// An action that ran on the branch, or one that the script still has pending.
struct Executed {
    frame: usize,
    at_ms: u64,
    /// No event preceded it at the same time, so scheduling it by time reproduces it.
    is_first_then: bool,
    /// It has the same time as the previous frame, so scheduling it by frame reproduces it.
    is_prompt: bool,
    /// It starts a node in its slot of the `nodes` line.
    is_start: bool,
    /// The original script schedules it at this frame.
    is_framed: bool,
    line: Line,
}

fn transcript<P: Presentation>(scenario: &Scenario, timeline: &Timeline<P>, plan: &ScriptCursor) -> Transcript {
    let Position { branch, frame: last } = timeline.position();
    let mut executed: Vec<Executed> = Vec::new();
    let (mut before_ms, mut event_ms) = (0, None);
    let mut carry = |frame, at_ms: u64, before_ms: u64, event_ms: Option<u64>, line: &Line| {
        let planned = line.planned.and_then(|place| scenario.timed.get(place));
        executed.push(Executed {
            frame,
            at_ms,
            is_first_then: event_ms != Some(at_ms),
            is_prompt: before_ms == at_ms,
            is_start: planned
                .is_some_and(|planned| planned.line == scenario.nodes_line && planned.at == At::Time(at_ms)),
            is_framed: planned.is_none() && is_framed(scenario, frame, line),
            line: line.clone(),
        });
    };
    let mut last_recorded = 0;
    for frame in 1..=last {
        let Some(entry) = timeline.entry(frame) else { continue };
        match &entry.line {
            Some(_) if frame <= last_recorded => {}
            Some(line) => carry(frame, entry.at_ms, before_ms, event_ms, line),
            None => event_ms = Some(entry.at_ms),
        }
        if let (Action::Follow { .. }, Some(following)) = (&entry.action, timeline.world().following()) {
            last_recorded = frame + following.taken;
        }
        before_ms = entry.at_ms;
    }
    // Append the script's pending actions where the run would execute them.
    let mut names = Names::of(scenario, timeline);
    let mut framed = Vec::new();
    let mut frame = last;
    for planned in plan.left(scenario, timeline).filter(|planned| names.allow_planned(&planned.text)) {
        if let At::Frame(_) = planned.at {
            framed.push((planned.at, planned.text.to_string()));
            continue;
        }
        frame += 1;
        while scenario.framed.iter().any(|other| branch == 0 && other.frame() == frame) {
            frame += 1;
        }
        let at_ms = planned.time_ms().max(before_ms);
        let place = scenario.timed.iter().position(|other| std::ptr::eq(other, planned));
        carry(frame, at_ms, before_ms, event_ms, &Line { words: planned.text.clone(), planned: place });
        before_ms = at_ms;
    }
    let (starting, placed) = placed(scenario, &executed);
    let is_to_come = |(at, _): &(At, String)| matches!(at, At::Frame(frame) if *frame > last);
    let (to_come, mut plan): (Vec<_>, Vec<_>) = placed.into_iter().partition(is_to_come);
    framed.extend(to_come);
    sort_by_key(&mut framed, |(at, _)| match at {
        At::Frame(frame) => *frame,
        At::Time(_) => 0,
    });
    plan.extend(framed);
    let has_lines_of_its_own = executed.iter().any(|one| one.line.planned.is_none() && !one.is_framed);
    let expectations = scenario.expectations.iter().filter(|expected| names.allow_expectation(&expected.text));
    Transcript {
        starting,
        plan,
        expectations: expectations.cloned().collect(),
        last_ms: if has_lines_of_its_own { timeline.branch().end_ms() } else { 0 },
        is_as_written: branch == 0 && !has_lines_of_its_own,
    }
}

/// Schedules each action so that it replays at its original position. Also returns the nodes that need no `spawn` line.
///
/// A timed line runs before all events at that time and after the lines above it, and the `nodes` line comes first. A
/// line scheduled by frame runs at the time of the previous frame.
fn placed(scenario: &Scenario, executed: &[Executed]) -> (SortedSet<String>, Vec<(At, String)>) {
    let (mut starting, mut plan) = (SortedSet::new(), Vec::new());
    // The time of the last line scheduled by time.
    let mut written_ms = None;
    for (place, one) in executed.iter().enumerate() {
        if *one.line.words == *FOLLOW_LINE && scenario.has_recording() {
            for name in scenario.networks.iter().flatten() {
                starting.insert(name.clone());
            }
            continue;
        }
        let start = one.line.words.split(' ').nth(1).filter(|_| one.is_start && one.is_first_then);
        if let Some(name) = start.filter(|_| written_ms != Some(one.at_ms)) {
            starting.insert(name.to_owned());
            continue;
        }
        let later = executed[place + 1..].iter().take_while(|later| later.at_ms == one.at_ms);
        let is_above_a_start = start.is_none() && { later }.any(|later| later.is_start && later.is_first_then);
        let at = if one.is_prompt && (one.is_framed || !one.is_first_then || is_above_a_start) {
            At::Frame(one.frame)
        } else {
            written_ms = Some(one.at_ms);
            At::Time(one.at_ms)
        };
        plan.push((at, one.line.words.to_string()));
    }
    debug_assert!(starting.iter().all(|name| scenario.networks.iter().flatten().any(|other| other == name)));
    (starting, plan)
}

/// The nodes that exist on a branch, plus those of the `nodes` line. Needed because a pending line may name a node
/// whose spawn was removed from this branch.
struct Names {
    vocabulary: Vocabulary,
    roster: Roster,
    /// Nodes of the `nodes` line that have not started.
    waiting: SortedSet<String>,
}

impl Names {
    fn of<P: Presentation>(scenario: &Scenario, timeline: &Timeline<P>) -> Self {
        let mut roster = Roster::clone(timeline.world().roster());
        let names = scenario.networks.iter().flatten();
        let waiting = names.filter(|name| roster.add(name).is_ok()).cloned().collect();
        Self { vocabulary: Vocabulary::of(&P::info(timeline.world().rules())), roster, waiting }
    }

    /// Whether a planned action parses. If it is a spawn, its node is added to the known names.
    fn allow_planned(&mut self, words: &str) -> bool {
        let Some(line) = text::Line::cut(None, words) else { return false };
        let known = Known { vocabulary: &self.vocabulary, roster: &self.roster };
        match known.parse_action::<Erased>(&mut line.reader()) {
            Ok(ParsedAction::Spawn { name, .. }) => {
                self.waiting.remove(name.text) || self.roster.add(name.text).is_ok()
            }
            parsed => parsed.is_ok() || words == FOLLOW_LINE,
        }
    }

    fn allow_expectation(&self, words: &str) -> bool {
        let Some(mut line) = text::Line::cut(None, words) else { return false };
        // Its script has accepted it already.
        line.may_compare_else = true;
        let known = Known { vocabulary: &self.vocabulary, roster: &self.roster };
        known.expectation(&mut line.reader()).is_ok()
    }
}

/// Whether the original script schedules this line at `frame`.
fn is_framed(scenario: &Scenario, frame: usize, line: &Line) -> bool {
    scenario.framed.iter().any(|planned| planned.frame() == frame && planned.text == line.words)
}

fn settings(settings: &[(String, String)]) -> String {
    settings.iter().map(|(id, value)| format!("{id}={value}")).collect::<Vec<_>>().join(" ")
}

/// The initial rules, relative to the defaults or to `none`, whichever is shorter.
fn rules(infos: &[RuleInfo], own_len: usize, switches: &[(usize, bool)]) -> Option<String> {
    let mut words = Vec::new();
    let mut words_from_none = vec!["none".to_owned()];
    for (place, info) in infos.iter().enumerate() {
        let is_on = is_on(info, place, switches);
        let word = || format!("{}{}", if is_on { "+" } else { "-" }, info.id);
        if is_on != info.default {
            words.push(word());
        }
        // `none` leaves the transport's rules at their defaults.
        if is_on != (place >= own_len && info.default) {
            words_from_none.push(word());
        }
    }
    let shorter = if words.len() <= words_from_none.len() { words } else { words_from_none };
    (!shorter.is_empty()).then(|| shorter.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    const RULES: &[RuleInfo] =
        &[info("a", true), info("b", true), info("c", true), info("d", false), info("under", true), info("odd", false)];

    const fn info(id: &'static str, default: bool) -> RuleInfo {
        RuleInfo { id, title: "", source: "", breaks_without: "", default }
    }

    /// The `rules` line when exactly these rules are on.
    fn written(on: &[&str]) -> Option<String> {
        let switches: Vec<_> = (0..).zip(RULES.iter().map(|info| on.contains(&info.id))).collect();
        // Four rules are the protocol's own, and two belong to the transport.
        rules(RULES, 4, &switches)
    }

    #[test]
    fn the_rules_are_written_in_the_shortest_way_and_none_leaves_those_of_the_transport() {
        assert_eq!(written(&["a", "b", "c", "under"]), None);
        assert_eq!(written(&["a", "b", "c"]).as_deref(), Some("-under"));
        assert_eq!(written(&["under"]).as_deref(), Some("none"));
        assert_eq!(written(&["d", "under"]).as_deref(), Some("none +d"));
        assert_eq!(written(&["odd"]).as_deref(), Some("none -under +odd"));
        assert_eq!(written(&[]).as_deref(), Some("none -under"));
    }
}
