//! What a seed of the churn test draws: the founders, their network and the moves.

use consensus_lab_api::view::Churn;

use super::ChurnPace;
use crate::network::SimRng;
use crate::swarm::Swarm;
use crate::timed::plan::{self, Move};
use crate::timed::template::{chance, expand, pick};
use crate::timed::workload::{node_names, size_values};
use crate::timed::{FaultPolicy, Header};

/// The numbers of founders. Wild runs also have clusters of which each half could work alone.
const CALM_SIZES: &[usize] = &[1, 1, 1, 2, 3, 4, 4, 5];
const WILD_SIZES: &[usize] = &[1, 1, 1, 1, 2, 3, 4, 4, 5, 8, 8, 9];
const SECOND_SIZES: &[usize] = &[1, 1, 2, 4];
/// The share of runs with a second network.
const SECOND_PERCENT: u32 = 25;
/// The probability that a run uses each optional kind of move (swarm testing).
const KIND_PERCENT: u32 = 60;
const MOVES: (u64, u64) = (4, 16);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    Join,
    Leave,
    /// A peer joins, and leaves again.
    Visit,
    /// Peers join until the oldest can be spared, and it leaves.
    Replace,
    Request,
    /// The second network connects to the first.
    Meet,
    RestartAll,
    Crash,
    Partition,
    /// Heals the network, and restarts the crashed nodes.
    Repair,
}

pub type Plan = plan::Plan<Act, Setup>;

#[derive(Clone)]
pub struct Setup {
    pub churn: Churn,
    pub pace: ChurnPace,
    /// Whether it has the workload's parameters and requests, besides the proof's request.
    pub has_workload: bool,
}

impl Plan {
    /// The founders of a second network, if there is one.
    pub fn second(&self) -> Option<&[String]> {
        self.header.networks.get(1).map(Vec::as_slice)
    }

    pub fn draw(swarm: &Swarm, churn: Churn, pace: ChurnPace, seed: u64) -> Self {
        let rng = &mut SimRng::new(seed.rotate_left(8) ^ pace as u64);
        let is_wild = pace == ChurnPace::Wild;
        let size = *pick(rng, if is_wild { WILD_SIZES } else { CALM_SIZES }).expect("the list is not empty");
        let is_large = !CALM_SIZES.contains(&size);
        let has_second = chance(rng, SECOND_PERCENT) && churn.meet.is_some() && !is_large;
        let second_size = if has_second { *pick(rng, SECOND_SIZES).expect("the list is not empty") } else { 0 };
        let mut founders = node_names(size + second_size);
        let second = founders.split_off(size);

        // A fixed pace is a promise about the default timeouts. A workload that needs lines to recover has faults of its
        // own, which the census would not know.
        let has_workload = is_wild && swarm.workload.recovery.is_empty();
        let params = if has_workload { swarm.workload.params } else { "" };
        let title = format!("{}, {}, seed {seed}", swarm.module.words(), pace.name());
        let mut header = Header {
            params: expand(params, &size_values(size), rng),
            rules: swarm.rules.clone(),
            network: expand("latency={1..30}ms {|jitter={1..20}ms}", &[], rng),
            ..Header::new(title, &swarm.module, &founders, seed)
        };
        header.networks.extend(has_second.then_some(second));

        let mut acts = [Act::Join, Act::Leave].repeat(3);
        let mut optional: Vec<&[Act]> =
            vec![&[Act::Visit; 3], &[Act::Replace; 3], &[Act::Request; 4], &[Act::RestartAll]];
        if is_wild {
            optional.push(&[Act::Crash, Act::Crash, Act::Crash, Act::Repair, Act::Repair]);
            optional.push(&[Act::Partition, Act::Partition, Act::Partition, Act::Repair, Act::Repair]);
        }
        acts.extend(optional.into_iter().filter(|_| chance(rng, KIND_PERCENT)).flatten());
        let count = rng.between(MOVES.0, MOVES.1);
        let mut drawn = Vec::from_iter((0..count).filter_map(|_| pick(rng, &acts).copied()));
        if has_second {
            drawn.insert(rng.between(0, count) as usize, Act::Meet);
        }
        // A large cluster is costly, so it is split before departures have made it a small one.
        if is_large {
            drawn[0] = Act::Partition;
        }
        let moves = drawn.into_iter().map(|act| Move::draw(act, rng)).collect();
        Self { header, policy: FaultPolicy::new(&swarm.info), moves, setup: Setup { churn, pace, has_workload } }
    }
}
