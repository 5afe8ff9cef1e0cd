//! The probabilities of one random walk. Each walk draws its own, because a step that is rare among many kinds is common
//! among a few (swarm testing, Groce et al. 2012).

use super::rng::Rng;
use super::scope::Budget;

/// What begins an episode.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Trigger {
    /// A message of an earlier episode.
    LateMessage,
    Step(Budget),
}

/// Each trigger with the weights that a walk may give it.
const TRIGGERS: [(Trigger, &[usize]); 6] = [
    (Trigger::LateMessage, &[0, 1, 2, 4]),
    (Trigger::Step(Budget::Timers), &[1, 1, 3, 6]),
    (Trigger::Step(Budget::Requests), &[1, 3, 6]),
    (Trigger::Step(Budget::Crashes), &[0, 0, 1, 3]),
    (Trigger::Step(Budget::Restarts), &[4]),
    (Trigger::Step(Budget::Links), &[0, 1]),
];

/// Probabilities are in percent.
#[derive(Default)]
pub(super) struct Style {
    /// Each repeated by its weight.
    pub triggers: Vec<Trigger>,
    /// Whether a node gets no request while it owes an answer. Queues hide what the answers would show.
    pub is_patient: bool,
    /// That an episode goes on until its messages are delivered, and that it cuts off no node.
    pub completes: u64,
    pub is_connected: u64,
    /// That it begins at the node that began the last one, or else cuts that node off.
    pub stays: u64,
    pub deposes: u64,
    /// That a copy of a message stays in flight.
    pub copies: u64,
    /// That a node which has just changed and sent messages gets a message of an earlier episode, or reboots.
    pub hears_old: u64,
    pub forgets: u64,
    /// That an episode ends with the reboot of a node that it reached, and with a local read at each node.
    pub reboots: u64,
    pub probes: u64,
}

impl Style {
    /// Within tight bounds, a fault that spoils an episode cannot be made up for, so there are fewer of them.
    pub fn draw(rng: &mut Rng, is_tight: bool) -> Self {
        let loose = |percent| if is_tight { 0 } else { percent };
        Self {
            triggers: weighted(rng, &TRIGGERS),
            is_patient: rng.chance(loose(60)),
            completes: rng.one_of(if is_tight { &[15] } else { &[15, 30, 50, 60] }),
            is_connected: rng.one_of(&[0, 30]),
            stays: if is_tight { rng.one_of(&[0, 40]) } else { 0 },
            deposes: rng.one_of(&[0, 90, 90]),
            copies: rng.one_of(&[0, 0, 0, 20]),
            hears_old: loose(rng.one_of(&[0, 50])),
            forgets: loose(rng.one_of(&[0, 0, 0, 0, 20, 80])),
            reboots: loose(rng.one_of(&[0, 0, 40])),
            probes: loose(rng.one_of(&[0, 100])),
        }
    }
}

fn weighted(rng: &mut Rng, triggers: &[(Trigger, &[usize])]) -> Vec<Trigger> {
    triggers.iter().flat_map(|(trigger, weights)| vec![*trigger; rng.one_of(weights)]).collect()
}
