//! Long timed runs with random faults and requests. A failing run is reported with its interventions, and can be
//! shrunk.
//!
//! At the end all faults are healed and the cluster is left alone, so that convergence is checked too.

use super::injection::Intervention;
use super::shrink::shrink;
use crate::node::{Answer, Property, Protocol};
use crate::timeline::Cursor;
use crate::world::{Action, Chaos, Faults, Status, World, next_repair};

/// The most replays for shrinking a run.
const TRIES_MAX: usize = 300;

/// The clients of a run: they send requests and check the answers.
pub trait Clients<P: Protocol> {
    /// The virtual time of the next request, in milliseconds.
    fn next_ms(&self) -> u64;
    /// The next request; `None` if no node can take one.
    fn next(&mut self, world: &World<P>) -> Option<Action<P>>;
    /// Receives an answer.
    fn hear(&mut self, _now_ms: u64, _request: &P::Request, _answer: &Answer) {}
    /// What is wrong with the answers so far, or, if `is_end`, with the requests that remain unanswered.
    fn diagnostic(&self, _world: &World<P>, _is_end: bool) -> Option<String> {
        None
    }
}

/// The configuration of a random run: its faults, its length and what is checked.
pub struct RandomRun<'r, P: Protocol> {
    /// The start state.
    pub start: Cursor<P>,
    /// The kinds of faults and their rates.
    pub chaos: Chaos,
    /// No fault happens before this time.
    pub calm_ms: u64,
    /// The frame at which all faults are healed.
    pub frames: u64,
    /// Further actions to take at that frame.
    pub repairs: Vec<Action<P>>,
    /// How long the cluster is left alone after that.
    pub converge_ms: u64,
    /// Whether a property must hold. The second argument is `true` at the end of the run, and `false` before.
    pub must_hold: &'r dyn Fn(&Property<P>, bool) -> bool,
    /// Describes what the nodes disagree about at the end, if anything.
    pub disagreement: &'r dyn Fn(&World<P>) -> Option<String>,
}

/// What went wrong in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Violation {
    /// The property with this index is violated.
    Property(usize),
    /// The clients got wrong answers, or the nodes disagree at the end.
    Agreement(String),
}

/// The result of a run.
pub struct RunReport<P: Protocol> {
    /// The last frame.
    pub end: Cursor<P>,
    /// The first violation.
    pub violation: Option<Violation>,
    /// The faults and requests.
    pub plan: Vec<Intervention<P>>,
    /// The actions that healed the faults at the end; empty if the run failed before that.
    pub repairs: Vec<Intervention<P>>,
}

impl<P: Protocol> RandomRun<'_, P> {
    /// Plays the run with the faults that a seed gives.
    pub fn play(&self, seed: u64, clients: &mut dyn Clients<P>) -> RunReport<P> {
        self.play_from(Some(Faults::new(self.chaos, seed)), &[], clients, None)
    }

    /// Removes interventions as long as the same violation occurs. `clients` creates fresh clients for each replay.
    pub fn shrink<C: Clients<P>>(
        &self,
        plan: Vec<Intervention<P>>,
        violation: &Violation,
        clients: impl Fn() -> C,
    ) -> RunReport<P> {
        let rerun = |plan: &[Intervention<P>]| self.play_from(None, plan, &mut clients(), Some(violation));
        rerun(&shrink(plan, TRIES_MAX, |plan| rerun(plan).violation.is_some()))
    }

    /// The interventions are drawn if there is a generator, and are otherwise the given ones.
    fn play_from(
        &self,
        mut faults: Option<Faults>,
        mut given: &[Intervention<P>],
        clients: &mut dyn Clients<P>,
        wanted: Option<&Violation>,
    ) -> RunReport<P> {
        let mut run = self.start.clone();
        let mut plan = Vec::new();
        let mut repairs = Vec::new();
        let mut violation = None;
        // Ensures that the run ends even if none of the drawn actions is possible.
        let mut misses = 0;
        while violation.is_none() && run.world().frame().max(misses) < self.frames {
            let at_ms = match &faults {
                Some(faults) => faults.next_ms().max(self.calm_ms).min(clients.next_ms()),
                None => given.first().map_or(u64::MAX, |next| next.at_ms),
            };
            if at_ms < u64::MAX && run.next_ms().is_none_or(|event_ms| at_ms <= event_ms) {
                let action = match &mut faults {
                    Some(_) if clients.next_ms() == at_ms => clients.next(run.world()),
                    Some(faults) => faults.next(run.world()),
                    None => given.split_off_first().map(|next| next.action.clone()),
                };
                let Some(action) = action.filter(|action| run.take(at_ms, action.clone()).is_ok()) else {
                    misses += 1;
                    continue;
                };
                plan.push(Intervention { at_ms, action });
            } else if !run.advance(u64::MAX) {
                break;
            }
            misses = 0;
            deliver_replies(&run, clients);
            violation = self.check(&run, clients, wanted, false);
        }
        if violation.is_none() {
            repairs = self.heal(&mut run, clients);
            let end_ms = run.world().now_ms() + self.converge_ms;
            while violation.is_none() && run.advance(end_ms) {
                deliver_replies(&run, clients);
                violation = self.check(&run, clients, wanted, false);
            }
        }
        RunReport { violation: violation.or_else(|| self.check(&run, clients, wanted, true)), end: run, plan, repairs }
    }

    /// The violation at a frame. If `wanted` is set, only one of the same kind counts.
    fn check(
        &self,
        run: &Cursor<P>,
        clients: &dyn Clients<P>,
        wanted: Option<&Violation>,
        is_end: bool,
    ) -> Option<Violation> {
        for (index, (status, property)) in run.statuses().iter().zip(P::properties()).enumerate() {
            if status.is_broken && (self.must_hold)(property, is_end) {
                let violation = Violation::Property(index);
                if wanted.is_none_or(|wanted| *wanted == violation) {
                    return Some(violation);
                }
            }
        }
        if matches!(wanted, Some(Violation::Property(_))) {
            return None;
        }
        let disagreement = || if is_end { (self.disagreement)(run.world()) } else { None };
        clients.diagnostic(run.world(), is_end).or_else(disagreement).map(Violation::Agreement)
    }

    /// Restarts and resumes all nodes, heals all links and turns message loss off.
    fn heal(&self, run: &mut Cursor<P>, clients: &mut dyn Clients<P>) -> Vec<Intervention<P>> {
        let mut repairs: Vec<Action<P>> = Vec::new();
        for (node, machine) in run.world().machines() {
            match machine.status() {
                Status::Paused => repairs.push(Action::Resume { node }),
                Status::Crashed if !machine.is_damaged() => repairs.push(Action::Restart { node }),
                Status::Crashed | Status::Running | Status::Left => {}
            }
        }
        repairs.push(Action::Merge);
        repairs.push(Action::Network { id: "loss".to_owned(), value: "0%".to_owned() });
        repairs.push(Action::Network { id: "jitter".to_owned(), value: "5ms".to_owned() });
        let mut repairs = repairs.into_iter().chain(self.repairs.iter().cloned());
        let at_ms = run.world().now_ms();
        let mut done = Vec::new();
        while let Some(action) = repairs.next().or_else(|| next_repair(run.world())) {
            run.take(at_ms, action.clone()).expect("every fault can be healed");
            deliver_replies(run, clients);
            done.push(Intervention { at_ms, action });
        }
        done
    }
}

/// Passes the answers of the last step to the clients.
fn deliver_replies<P: Protocol>(run: &Cursor<P>, clients: &mut dyn Clients<P>) {
    for (request, answer) in run.step().into_iter().flat_map(|step| &step.replies) {
        clients.hear(run.world().now_ms(), request, answer);
    }
}
