//! Plays the driver's scripts with the protocol's own types, for checks of state that no script can express.

use consensus_lab::node::{Finding, NodeId, Protocol};
use consensus_lab::scenario::read_with;
use consensus_lab::view::Describe;
use consensus_lab_engine::lab::swarm::{Swarm, Violation, shrink_by};
use consensus_lab_engine::scenario::{Judge, Next, ScriptCursor};
use consensus_lab_sim::timeline::{Cursor, Timeline};
use consensus_lab_sim::world::{Action, World};

use super::REGISTRY;

/// Checks of one run, in addition to the script's expectations. A check returns its violation.
pub trait Inspector<P: Protocol>: Clone {
    /// Whether a line of the script is carried out.
    fn allows(&mut self, _world: &World<P>, _action: &Action<P>) -> bool {
        true
    }

    fn check_frame(&mut self, _here: &Cursor<P>) -> Option<String> {
        None
    }

    fn check_end(&mut self, world: &World<P>) -> Option<String>;
}

impl<P: Protocol, F: Fn(&World<P>) -> Option<String> + Clone> Inspector<P> for F {
    fn check_end(&mut self, world: &World<P>) -> Option<String> {
        self(world)
    }
}

/// A run that has ended.
pub struct Run<P: Protocol, I> {
    pub world: World<P>,
    pub inspector: I,
    /// A property gave up checking.
    pub is_undecided: bool,
    pub violation: Option<Violation>,
}

/// The nodes that are up, with their states.
pub fn states<P: Protocol>(world: &World<P>) -> impl Iterator<Item = (NodeId, &P::State)> {
    world.machines().filter_map(|(node, machine)| Some((node, machine.state()?)))
}

/// Plays seed after seed until there were `events` events, or as many as `CONSENSUS_LAB_EVENTS` says. Nothing may be
/// violated. Returns what `measure` makes of each run.
#[track_caller]
pub fn inspect<P: Describe, I: Inspector<P>, T>(
    swarm: &Swarm,
    events: u64,
    inspector: &I,
    measure: impl Fn(&Run<P, I>) -> T,
) -> Vec<T> {
    let events = std::env::var("CONSENSUS_LAB_EVENTS").map_or(events, |it| it.parse().expect("the value is a number"));
    let (mut played, mut measured) = (0, Vec::new());
    while played < events {
        let script = swarm.script(measured.len() as u64);
        let run = play(&script, inspector.clone())
            .unwrap_or_else(|| panic!("{:?}\n{script}", read_with(&REGISTRY, &script, None).err()));
        assert!(
            run.violation.is_none(),
            "\n{}",
            shrink_by(&REGISTRY, &script, &|it| play(it, inspector.clone())?.violation)
        );
        played += run.world.frame();
        measured.push(measure(&run));
    }
    measured
}

/// `None` if the script is invalid.
pub fn play<P: Describe, I: Inspector<P>>(script: &str, mut inspector: I) -> Option<Run<P, I>> {
    let scenario = read_with(&REGISTRY, script, None).ok()?;
    let mut timeline = Timeline::<P>::new(scenario.beginning(scenario.seed?).ok()?);
    let (mut plan, mut judge) = (ScriptCursor::default(), Judge::new(&scenario));
    let (mut undecided, mut wrong) = (vec![false; P::properties().len()], None);
    while wrong.is_none() {
        let (at_ms, action, line) = match plan.next(&scenario, &timeline) {
            Ok(next) if next.at_ms().is_none_or(|at_ms| at_ms > scenario.end_ms()) => break,
            Ok(Next::Event(event)) => (event.due_ms, event.action, None),
            Ok(Next::PlannedAction { at_ms, action, line }) if inspector.allows(timeline.world(), &action) => {
                (at_ms, action, Some(line))
            }
            _ => {
                plan.skip();
                continue;
            }
        };
        timeline.push(at_ms, action, line).expect("the history limit is not reached");
        judge.see(timeline.here());
        for (is_undecided, status) in undecided.iter_mut().zip(timeline.statuses()) {
            *is_undecided |= matches!(status.finding, Finding::Unchecked { .. });
        }
        wrong = inspector.check_frame(timeline.here()).map(|message| ("the test's invariant", message));
    }
    let world = timeline.world().clone();
    if wrong.is_none() {
        judge.close(timeline.here());
        wrong = inspector.check_end(&world).map(|message| ("convergence", message));
    }
    let is_undecided = |text: &str| P::properties().iter().zip(&undecided).any(|(it, is)| *is && text.ends_with(it.id));
    let broken = judge.outcome().expectations.into_iter().filter(|it| it.status == "broken" && !is_undecided(&it.text));
    let violation = match broken.min_by_key(|expected| expected.frame) {
        Some(first) => {
            let time_ms = timeline.entry(first.frame?)?.at_ms;
            Some(Violation { expected: first.text, message: first.words, time_ms })
        }
        None => wrong.map(|(what, message)| Violation { expected: what.to_owned(), message, time_ms: world.now_ms() }),
    };
    Some(Run { world, inspector, is_undecided: undecided.contains(&true), violation })
}
