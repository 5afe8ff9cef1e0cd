//! A history as a script: a branch comes in, a text that plays it again frame by frame goes out.

use std::fmt::Write;

use super::expectation::{Expectation, TO_BREAK};
use super::lexer as text;
use super::parsed_action::{Known, ParsedAction};
use super::plan::{At, Scenario, Verdict};
use super::script_cursor::ScriptCursor;
use super::switches::is_on;
use super::vocabulary::Vocabulary;
use crate::collections::{SortedSet, sort_by_key};
use crate::model::Presentation;
use crate::module::Transport;
use crate::node::{Roster, RuleCard, write_duration_ms};
use crate::timeline::{Line, Position, Timeline};

/// The branch on which the history stands, as a script that plays it again.
///
/// What was done at a time of its own is written with that time. What was done where something else had just happened
/// is written with its frame. A node of the `nodes` line that did not start at its place there stands in parentheses,
/// so that all are configured as they were. A branch on which more was done than the script says has no verdict: it was
/// declared of another run. `plan` says where the branch stands in its script: what was left out stays out.
pub fn write_script<P: Presentation>(
    scenario: &Scenario,
    seed: u64,
    timeline: &Timeline<P>,
    plan: &ScriptCursor,
) -> String {
    let mut timeline = timeline.clone();
    timeline.seek(usize::MAX);
    let told = told(scenario, &timeline, plan);
    let mut script = String::new();
    let mut line = |head: &str, rest: &str| {
        // Writing to a string cannot fail.
        let _ = writeln!(script, "{head:<10} {rest}");
    };
    line("title", &scenario.title);
    line("protocol", scenario.module.protocol);
    if scenario.module.transport != Transport::default() {
        line("transport", scenario.module.transport.word());
    }
    if !scenario.networks.is_empty() {
        let name = |name: &String| match told.starting.contains(name) {
            true => name.clone(),
            false => format!("({name})"),
        };
        let network = |names: &Vec<String>| names.iter().map(name).collect::<Vec<_>>().join(" ");
        line("nodes", &scenario.networks.iter().map(network).collect::<Vec<_>>().join(" | "));
        line("spacing", &write_duration_ms(scenario.spacing_ms));
    }
    if !scenario.params.is_empty() {
        line("params", &settings(&scenario.params));
    }
    let info = P::info(timeline.world().rules());
    if let Some(rules) = rules(info.rules, info.own_len, &scenario.switches) {
        line("rules", &rules);
    }
    if !scenario.network.is_empty() {
        line("network", &settings(&scenario.network));
    }
    line("seed", &seed.to_string());
    for (at, words) in &told.plan {
        match at {
            At::Time(ms) => line(&format!("at {}", write_duration_ms(*ms)), words),
            At::Frame(frame) => line(&format!("at frame {frame}"), words),
        }
    }
    if let Some(run_ms) = scenario.run_ms {
        line("run", &write_duration_ms(run_ms.max(told.last_ms)));
    }
    for expected in &told.expectations {
        // The mark belongs to the verdict.
        let is_marked = expected.is_to_break && told.is_as_written;
        line("expect", &if is_marked { format!("{TO_BREAK} {}", expected.text) } else { expected.text.clone() });
    }
    match scenario.verdict.as_ref().filter(|_| told.is_as_written) {
        Some(Verdict::Broken(fix)) if !fix.is_empty() => line("verdict", &format!("broken, fixed {}", fix.words())),
        Some(verdict) => line("verdict", verdict.declared_word()),
        None => {}
    }
    script
}

/// What was done on a branch.
struct Transcript {
    /// The nodes that the `nodes` line starts at their places.
    starting: SortedSet<String>,
    plan: Vec<(At, String)>,
    expectations: Vec<Expectation>,
    last_ms: u64,
    /// Whether nothing was done but what the script says.
    is_as_written: bool,
}

/// A line that was carried out on a branch, or one of the script that comes next.
struct Carried {
    frame: usize,
    at_ms: u64,
    /// Nothing had happened by itself at this time before it, so it comes again at this time.
    is_first_then: bool,
    /// Its time is that of the frame before, so it comes again at its frame.
    is_prompt: bool,
    /// It starts a node at its place in the `nodes` line.
    is_start: bool,
    /// The script itself has it for this frame.
    is_framed: bool,
    line: Line,
}

fn told<P: Presentation>(scenario: &Scenario, timeline: &Timeline<P>, plan: &ScriptCursor) -> Transcript {
    let Position { branch, frame: last } = timeline.position();
    let mut carried: Vec<Carried> = Vec::new();
    let (mut before_ms, mut event_ms) = (0, None);
    let mut carry = |frame, at_ms: u64, before_ms: u64, event_ms: Option<u64>, line: &Line| {
        let planned = line.planned.and_then(|place| scenario.timed.get(place));
        carried.push(Carried {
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
    for frame in 1..=last {
        let Some(entry) = timeline.entry(frame) else { continue };
        match &entry.line {
            Some(line) => carry(frame, entry.at_ms, before_ms, event_ms, line),
            None => event_ms = Some(entry.at_ms),
        }
        before_ms = entry.at_ms;
    }
    // What the script still has to do comes where the run would do it next.
    let mut names = Names::of(scenario, timeline);
    let mut framed = Vec::new();
    let mut frame = last;
    for planned in plan.left(scenario, timeline).filter(|planned| names.allow_planned(&planned.words)) {
        if let At::Frame(_) = planned.at {
            framed.push((planned.at, planned.words.to_string()));
            continue;
        }
        frame += 1;
        while scenario.framed.iter().any(|other| branch == 0 && other.frame() == frame) {
            frame += 1;
        }
        let at_ms = planned.time_ms().max(before_ms);
        let place = scenario.timed.iter().position(|other| std::ptr::eq(other, planned));
        carry(frame, at_ms, before_ms, event_ms, &Line { words: planned.words.clone(), planned: place });
        before_ms = at_ms;
    }
    let (starting, placed) = placed(scenario, &carried);
    let is_to_come = |(at, _): &(At, String)| matches!(at, At::Frame(frame) if *frame > last);
    let (to_come, mut plan): (Vec<_>, Vec<_>) = placed.into_iter().partition(is_to_come);
    framed.extend(to_come);
    sort_by_key(&mut framed, |(at, _)| match at {
        At::Frame(frame) => *frame,
        At::Time(_) => 0,
    });
    plan.extend(framed);
    let has_lines_of_its_own = carried.iter().any(|one| one.line.planned.is_none() && !one.is_framed);
    let expectations = scenario.expectations.iter().filter(|expected| names.allow_expectation(&expected.text));
    Transcript {
        starting,
        plan,
        expectations: expectations.cloned().collect(),
        last_ms: if has_lines_of_its_own { timeline.branch().end_ms() } else { 0 },
        is_as_written: branch == 0 && !has_lines_of_its_own,
    }
}

/// When each line is to be written for, so that it comes again just where it came; and the nodes that need no line.
///
/// A line with a time comes before all that happens by itself then, behind the lines above it, and the `nodes` line
/// stands above all others. A line with a frame comes at the time of the frame before.
fn placed(scenario: &Scenario, carried: &[Carried]) -> (SortedSet<String>, Vec<(At, String)>) {
    let (mut starting, mut plan) = (SortedSet::new(), Vec::new());
    // The time of the last line that is written with one.
    let mut written_ms = None;
    for (place, one) in carried.iter().enumerate() {
        let start = one.line.words.split(' ').nth(1).filter(|_| one.is_start && one.is_first_then);
        if let Some(name) = start.filter(|_| written_ms != Some(one.at_ms)) {
            starting.insert(name.to_owned());
            continue;
        }
        let later = carried[place + 1..].iter().take_while(|later| later.at_ms == one.at_ms);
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

/// The nodes that there ever are on a branch, and those of the `nodes` line. A line of the script that is still to come
/// may speak of a node that a strike has kept from starting.
struct Names {
    vocabulary: Vocabulary,
    roster: Roster,
    /// Those of the `nodes` line that have not started.
    waiting: SortedSet<String>,
}

impl Names {
    fn of<P: Presentation>(scenario: &Scenario, timeline: &Timeline<P>) -> Self {
        let mut roster = Roster::clone(timeline.world().roster());
        let names = scenario.networks.iter().flatten();
        let waiting = names.filter(|name| roster.add(name).is_ok()).cloned().collect();
        Self { vocabulary: Vocabulary::of(&P::info(timeline.world().rules())), roster, waiting }
    }

    /// Whether a planned action can be read. The node that it starts is there from then on.
    fn allow_planned(&mut self, words: &str) -> bool {
        let Some(line) = text::Line::cut(None, words) else { return false };
        let known = Known { vocabulary: &self.vocabulary, roster: &self.roster };
        match known.parse_action(&mut line.reader()) {
            Ok(ParsedAction::Spawn { name, .. }) => {
                self.waiting.remove(name.text) || self.roster.add(name.text).is_ok()
            }
            parsed => parsed.is_ok(),
        }
    }

    fn allow_expectation(&self, words: &str) -> bool {
        let Some(line) = text::Line::cut(None, words) else { return false };
        let known = Known { vocabulary: &self.vocabulary, roster: &self.roster };
        known.expectation(&mut line.reader()).is_ok()
    }
}

/// Whether the script itself has this line for a frame.
fn is_framed(scenario: &Scenario, frame: usize, line: &Line) -> bool {
    scenario.framed.iter().any(|planned| planned.frame() == frame && planned.words == line.words)
}

fn settings(settings: &[(String, String)]) -> String {
    settings.iter().map(|(id, value)| format!("{id}={value}")).collect::<Vec<_>>().join(" ")
}

/// The rules as they begin: what differs from the protocol's own, or from none of them at all if that is shorter.
fn rules(cards: &[RuleCard], own_len: usize, switches: &[(usize, bool)]) -> Option<String> {
    let mut words = Vec::new();
    let mut words_from_none = vec!["none".to_owned()];
    for (place, card) in cards.iter().enumerate() {
        let is_on = is_on(card, place, switches);
        let word = || format!("{}{}", if is_on { "+" } else { "-" }, card.id);
        if is_on != card.default {
            words.push(word());
        }
        // `none` leaves the rules behind the protocol's own as their cards say.
        if is_on != (place >= own_len && card.default) {
            words_from_none.push(word());
        }
    }
    let shorter = if words.len() <= words_from_none.len() { words } else { words_from_none };
    (!shorter.is_empty()).then(|| shorter.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    const CARDS: &[RuleCard] =
        &[card("a", true), card("b", true), card("c", true), card("d", false), card("under", true), card("odd", false)];

    const fn card(id: &'static str, default: bool) -> RuleCard {
        RuleCard { id, title: "", source: "", breaks_without: "", default }
    }

    /// What is written where just these rules are on.
    fn written(on: &[&str]) -> Option<String> {
        let switches: Vec<_> = (0..).zip(CARDS.iter().map(|card| on.contains(&card.id))).collect();
        // Four rules are the protocol's own, and two belong to the transport.
        rules(CARDS, 4, &switches)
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
