//! The sentence of a report that says what a counterexample does to timers and clocks.
//!
//! Where time stands still, every timer fires early, so that alone says nothing. And a protocol that declares `timing`
//! gets a weaker search, which can hide its bug. So that is suggested only if replays show that the failure needs a timer
//! to overtake one that is older and no longer, as when a lease is granted again before its holder has given it up.

use super::repeats_note::repeats_note;
use crate::erased::Erased;
use crate::info::{PropertyKind, ProtocolInfo};
use crate::model::Presentation;
use crate::registry::Registry;
use crate::scenario::{Scenario, play_up_to, read_with};
use crate::timed::Schedule;
use crate::timeline::Cursor;
use crate::world::Action;

/// The actions that take a timer out of step with real time, each with what it does.
const UNTIMELY: [(&str, &str); 4] = [
    ("force", "a timer that fires early"),
    ("hold", "a timer that is held back"),
    ("pause", "a paused clock"),
    ("clock", "a clock that drifts"),
];
/// Timers whose ranges overlap may expire in either order, so the order has to be the same with this many seeds.
const SEEDS: u64 = 16;

/// A sentence on what these steps of a shrunk script need of timers and clocks, if anything.
pub fn of_steps(registry: &Registry, info: &ProtocolInfo, script: &str, steps: &[&str]) -> Option<String> {
    let first = |(word, what): &(&str, &str)| {
        steps.iter().find(|step| step.split(' ').next() == Some(word)).map(|step| format!("{what} (“{step}”)"))
    };
    let needs: Vec<String> = UNTIMELY.iter().filter_map(first).collect();
    needs.first()?;
    let advice = match (&info.loaded, info.system_model().has_timing) {
        (None, _) => String::new(),
        (_, false) => advice(registry, script).unwrap_or_default(),
        _ => " That is within the declared timing assumption.".to_owned(),
    };
    Some(format!("Timing: the counterexample uses {}.{advice}", needs.join(" and ")))
}

/// What a shrunk script needs of timers, clocks and values, in a sentence each.
pub fn assumption_notes(registry: &Registry, script: &str) -> Vec<String> {
    timing_note(registry, script).into_iter().chain(repeats_note(registry, script)).collect()
}

fn timing_note(registry: &Registry, script: &str) -> Option<String> {
    let lines = Schedule::read(script).lines;
    let steps = Vec::from_iter(lines.iter().map(|line| &*line.words));
    of_steps(registry, read_with(registry, script, None).ok()?.info().ok()?, script, &steps)
}

fn advice(registry: &Registry, script: &str) -> Option<String> {
    let schedule = Schedule::read(script);
    let scenario = read_with(registry, &format!("{}run 0ms", schedule.header), None).ok()?;
    let plugin = scenario.info().ok()?.loaded.as_ref()?;
    let needed = |seed| {
        replay(&scenario, &schedule, seed, false).filter(|it| it.is_violated)?;
        replay(&scenario, &schedule, seed, true).filter(|it| !it.is_violated)?.overtaken
    };
    let was_hypothetical = plugin.set_hypothetical(true);
    let overtaken: Option<Vec<String>> = (1..=SEEDS).map(needed).collect();
    plugin.set_hypothetical(was_hypothetical);
    Some(format!(
        " It holds if the older timer “{}” fires first. If the protocol relies on that order by design, as a lease does, \
         declare that with “timing”.",
        overtaken?.first()?
    ))
}

struct Replay {
    is_violated: bool,
    /// The first timer that was fired to keep the order.
    overtaken: Option<String>,
}

/// If `keeps_order`, each forced timer waits for those that it would overtake. `None` if a line is
/// impossible, because such a run may hold only for having taken another course.
fn replay(scenario: &Scenario, schedule: &Schedule, seed: u64, keeps_order: bool) -> Option<Replay> {
    let mut run: Cursor<Erased> = play_up_to(scenario, seed, usize::MAX).ok()?.0.here().clone();
    let mut overtaken = None;
    for line in &schedule.lines {
        while line.at_ms > 0 && run.advance(line.at_ms - 1) {}
        let action = scenario.read_line(run.world(), &line.words).ok()?;
        if keeps_order && let Action::Fire { node, timer } = &action {
            let mut timers = Vec::from_iter(run.world().timers());
            let (due_ms, number, ..) = *timers.iter().find(|it| it.2 == *node && it.3 == *timer)?;
            timers.retain(|it| it.0 <= due_ms && it.1 < number && it.3 != *timer);
            for (_, _, node, timer) in timers {
                let roster = run.world().roster();
                overtaken.get_or_insert(format!("{} at {}", Erased::timer_word(&timer, roster), roster.name(node)));
                fire_unheard(&mut run, line.at_ms, Action::Fire { node, timer })?;
            }
        }
        run.take(line.at_ms, action).ok()?;
    }
    let is_violated =
        |run: &Cursor<Erased>| run.properties().any(|(it, status)| it.kind == PropertyKind::Safety && status.is_broken);
    while !is_violated(&run) && run.advance(schedule.end_ms?) {}
    Some(Replay { is_violated: is_violated(&run), overtaken })
}

/// Fires a timer and drops its messages, because `timing` promises nothing about when those arrive.
fn fire_unheard(run: &mut Cursor<Erased>, at_ms: u64, fire: Action<Erased>) -> Option<()> {
    let newest = run.world().network().envelopes().map(|it| it.id).max();
    run.take(at_ms, fire).ok()?;
    let sent = Vec::from_iter(run.world().network().envelopes().map(|it| it.id).filter(|id| Some(*id) > newest));
    sent.into_iter().try_for_each(|envelope| run.take(at_ms, Action::Drop { envelope }).ok())
}
