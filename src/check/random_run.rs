//! Long runs with faults and requests at random: a cluster, a course and a seed come in; what broke goes out, with the
//! interventions that led there, and on request with as few of them as are found.
//!
//! In the end all faults are mended and the nodes are left alone, so what must hold only then is judged, too.

use super::intervention_search::Intervention;
use super::shrink::fewest;
use crate::node::{Answer, NodeId, Property, Protocol};
use crate::timeline::Cursor;
use crate::world::{Action, Chaos, Faults, Machine, Status, World, mending};

/// How often a run is played to see which of its interventions are needed.
const TRIES_MAX: usize = 300;

/// Those who ask the nodes for something.
pub trait Crowd<P: Protocol> {
    /// When somebody asks next, in milliseconds of the run's time.
    fn next_ms(&self) -> u64;
    /// What is asked then; `None` where nobody can be asked.
    fn next(&mut self, world: &World<P>) -> Option<Action<P>>;
    /// An answer comes.
    fn hear(&mut self, _now_ms: u64, _request: &P::Request, _answer: &Answer) {}
    /// What is wrong with the answers so far, and with what was not answered in the end.
    fn diagnostic(&self, _world: &World<P>, _is_end: bool) -> Option<String> {
        None
    }
}

/// What befalls a cluster, for how long, and what is demanded of it.
pub struct RandomRun<'r, P: Protocol> {
    /// Where it begins.
    pub start: Cursor<P>,
    /// Which faults come, and how often.
    pub chaos: Chaos,
    /// No fault comes before this time.
    pub calm_ms: u64,
    /// At this frame all faults are mended.
    pub frames: u64,
    /// What is done then besides.
    pub repairs: Vec<Action<P>>,
    /// How long the nodes are left alone after that.
    pub settles_ms: u64,
    /// Whether a property must hold all the time (`false`), or in the end (`true`).
    pub must_hold: &'r dyn Fn(&Property<P>, bool) -> bool,
    /// In what the nodes do not agree in the end.
    pub disagreement: &'r dyn Fn(&World<P>) -> Option<String>,
}

/// What went wrong in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Violation {
    /// The property at this place of the protocol's list is broken.
    Property(usize),
    /// The crowd got wrong answers, or the nodes do not agree in the end.
    Agreement(String),
}

/// What came of a run.
pub struct RunReport<P: Protocol> {
    /// Where it ended.
    pub end: Cursor<P>,
    /// What went wrong first.
    pub violation: Option<Violation>,
    /// The faults and requests.
    pub plan: Vec<Intervention<P>>,
    /// What mended the faults in the end; empty if something broke before.
    pub repairs: Vec<Intervention<P>>,
}

/// Where the interventions come from.
enum Hand<'h, P: Protocol> {
    Random(Box<Faults>),
    Given(&'h [Intervention<P>]),
}

impl<P: Protocol> RandomRun<'_, P> {
    /// Plays it with the faults of a seed.
    pub fn play(&self, seed: u64, crowd: &mut dyn Crowd<P>) -> RunReport<P> {
        self.play_by(Hand::Random(Box::new(Faults::new(self.chaos, seed))), crowd, None)
    }

    /// Leaves interventions out as long as the same goes wrong. `crowd` makes one that has heard nothing yet.
    pub fn shrink<C: Crowd<P>>(
        &self,
        plan: Vec<Intervention<P>>,
        violation: &Violation,
        crowd: impl Fn() -> C,
    ) -> RunReport<P> {
        let again = |plan: &[Intervention<P>]| self.play_by(Hand::Given(plan), &mut crowd(), Some(violation));
        again(&fewest(plan, TRIES_MAX, |plan| again(plan).violation.is_some()))
    }

    fn play_by(&self, mut hand: Hand<'_, P>, crowd: &mut dyn Crowd<P>, wanted: Option<&Violation>) -> RunReport<P> {
        let (mut run, mut plan, mut repairs, mut violation) = (self.start.clone(), Vec::new(), Vec::new(), None);
        // It ends even where nothing that is drawn can be done.
        let mut misses = 0;
        while violation.is_none() && run.world().frame().max(misses) < self.frames {
            let at_ms = match &hand {
                Hand::Random(faults) => faults.next_ms().max(self.calm_ms).min(crowd.next_ms()),
                Hand::Given(given) => given.first().map_or(u64::MAX, |next| next.at_ms),
            };
            if at_ms < u64::MAX && run.next_ms().is_none_or(|event_ms| at_ms <= event_ms) {
                let action = match &mut hand {
                    Hand::Random(_) if crowd.next_ms() == at_ms => crowd.next(run.world()),
                    Hand::Random(faults) => faults.next(run.world()),
                    Hand::Given(given) => given.split_off_first().map(|next| next.action.clone()),
                };
                let Some(action) = action.filter(|action| run.take(at_ms, action.clone()).is_ok()) else {
                    misses += 1;
                    continue;
                };
                plan.push(Intervention { at_ms, action });
            } else if !run.go_on(u64::MAX) {
                break;
            }
            misses = 0;
            hear(&run, crowd);
            violation = self.judge(&run, crowd, wanted, false);
        }
        if violation.is_none() {
            repairs = self.mend(&mut run, crowd);
            let end_ms = run.world().now_ms() + self.settles_ms;
            while violation.is_none() && run.go_on(end_ms) {
                hear(&run, crowd);
                violation = self.judge(&run, crowd, wanted, false);
            }
        }
        RunReport { violation: violation.or_else(|| self.judge(&run, crowd, wanted, true)), end: run, plan, repairs }
    }

    /// What is wrong at a frame. `wanted`: only its like counts.
    fn judge(
        &self,
        run: &Cursor<P>,
        crowd: &dyn Crowd<P>,
        wanted: Option<&Violation>,
        is_end: bool,
    ) -> Option<Violation> {
        let properties = run.standings().iter().zip(P::properties()).enumerate();
        let broken = properties
            .filter(|(_, (standing, property))| standing.is_broken && (self.must_hold)(property, is_end))
            .map(|(place, _)| Violation::Property(place))
            .find(|broken| wanted.is_none_or(|wanted| wanted == broken));
        if broken.is_some() || matches!(wanted, Some(Violation::Property(_))) {
            return broken;
        }
        let disagreement = || is_end.then(|| (self.disagreement)(run.world())).flatten();
        crowd.diagnostic(run.world(), is_end).or_else(disagreement).map(Violation::Agreement)
    }

    /// All nodes run again, all links are whole, and no message is lost.
    fn mend(&self, run: &mut Cursor<P>, crowd: &mut dyn Crowd<P>) -> Vec<Intervention<P>> {
        let mend = |(node, machine): (NodeId, &Machine<P>)| match machine.status() {
            Status::Paused => Some(Action::Resume { node }),
            Status::Crashed if !machine.is_damaged() => Some(Action::Restart { node }),
            Status::Crashed | Status::Running | Status::Left => None,
        };
        let network = |(id, value): (&str, &str)| Action::Network { id: id.to_owned(), value: value.to_owned() };
        let mut repairs: Vec<Action<P>> = run.world().machines().filter_map(mend).collect();
        repairs.push(Action::Merge);
        repairs.extend([("loss", "0%"), ("jitter", "5ms")].map(network));
        let mut repairs = repairs.into_iter().chain(self.repairs.iter().cloned());
        let (at_ms, mut done) = (run.world().now_ms(), Vec::new());
        while let Some(action) = repairs.next().or_else(|| mending(run.world())) {
            run.take(at_ms, action.clone()).expect("what is broken can be mended");
            hear(run, crowd);
            done.push(Intervention { at_ms, action });
        }
        done
    }
}

/// The crowd hears what the last step answered.
fn hear<P: Protocol>(run: &Cursor<P>, crowd: &mut dyn Crowd<P>) {
    for (request, answer) in run.step().into_iter().flat_map(|step| &step.replies) {
        crowd.hear(run.world().now_ms(), request, answer);
    }
}
