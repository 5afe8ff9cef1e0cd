//! What a seed of the recovery test draws: the cluster, its network and the faults, within the protocol's fault model.

use crate::erased::Erased;
use crate::network::SimRng;
use crate::registry::Registry;
use crate::scenario::{Diagnostic, read_with};
use crate::swarm::Swarm;
use crate::timed::plan::{self, Move};
use crate::timed::sizes::{UNDECLARED_NODES_MAX, USUAL_NODES_MAX, draw_size};
use crate::timed::template::{chance, expand, pick};
use crate::timed::workload::{crashable, node_names, size_values};
use crate::timed::{FaultPolicy, Header};

const NODES_MIN: u8 = 3;
/// A run draws its latency from 1 ms up to one of these.
const LATENCIES_MS_MAX: [u64; 3] = [20, 200, 2_000];
const MOVES_MAX: u64 = 10;

/// What a move does to its target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    Request,
    Crash,
    /// Restarts a crashed node.
    Restart,
    /// A template in which `{node}` is the target, `{nodes}` its side of a partition and `{rest}` the other side.
    Links(&'static str),
}

/// Each act with its weight and the word by which a workload excludes it.
const ACTS: [(usize, &str, Act); 9] = [
    (4, "request", Act::Request),
    (4, "crash", Act::Crash),
    (3, "restart", Act::Restart),
    (3, "partition", Act::Links("partition {nodes} | {rest}")),
    (1, "partition", Act::Links("isolate {node}")),
    (2, "cut", Act::Links("cut {node} - {other}")),
    (1, "cut", Act::Links("cut {node} -> {other}")),
    (1, "cut", Act::Links("cut {other} -> {node}")),
    (1, "merge", Act::Links("merge")),
];

pub type Plan = plan::Plan<Act, Setup>;

#[derive(Clone)]
pub struct Setup {
    /// The seed of the choices which are not moves.
    pub choices_seed: u64,
    /// The nodes that may crash.
    pub crashable: Vec<String>,
    /// How many nodes stay down for good.
    pub down: usize,
    /// How many different nodes may crash.
    pub crashing_max: usize,
    /// Whether its latency excuses a stall even without a warning.
    pub is_excused: bool,
}

impl Plan {
    pub fn draw(swarm: &Swarm, seed: u64) -> Self {
        let Swarm { workload, info, module, .. } = swarm;
        let (tolerance, variant) = (swarm.tolerance(), swarm.variant_of(seed));
        let rng = &mut SimRng::new(seed);
        let mut policy = FaultPolicy::of_variant(info, variant.faults.as_deref());
        policy.unpromised.retain(|word| !tolerance.further_faults.contains(word));
        let largest = if info.tolerance.is_some() { USUAL_NODES_MAX } else { UNDECLARED_NODES_MAX };
        let (min, max) = workload.nodes.unwrap_or((NODES_MIN, largest));
        let min =
            min.max(policy.live_sizes.map_or(NODES_MIN.max(info.proof.nodes_min), |(min, _)| min.max(2))).min(max);
        let size = draw_size(rng, min, max);
        let names = node_names(size);

        let latency_ms_max = *pick(rng, &LATENCIES_MS_MAX).expect("the list is not empty");
        let latency = format!("latency={{1..{latency_ms_max}}}ms");
        // The fault model of a variant includes its network.
        let has_own_network = variant.faults.is_some() && !variant.network.is_empty();
        let network = if has_own_network { variant.network } else { &latency };
        let params = if variant.params.is_empty() { workload.params } else { variant.params };
        let sizes = size_values(size);
        let title = format!("{}, recovery, seed {seed}", module.words());
        let header = Header {
            params: expand(params, &sizes, rng),
            rules: swarm.rules.clone(),
            network: expand(network, &sizes, rng),
            ..Header::new(title, module, &names, seed)
        };

        let tolerated = ACTS.iter().filter(|(_, word, _)| policy.allows_word(word));
        let acts: Vec<Act> = tolerated.flat_map(|(weight, _, act)| vec![*act; *weight]).collect();
        let mut moves = Vec::new();
        for _ in 0..rng.between(0, MOVES_MAX) {
            let act = *pick(rng, &acts).expect("requests are always possible");
            moves.push(Move::draw(act, rng));
        }

        let crashable: Vec<String> = crashable(info, &names).into_iter().cloned().collect();
        let down_max = if policy.allows_word("crash") { tolerance.down.of(crashable.len()) } else { 0 };
        // A cluster with spare nodes has more ways to disagree, so some runs leave fewer down.
        let down = if chance(rng, 75) { down_max } else { rng.between(0, down_max as u64) as usize };
        let crashing_max = match (policy.allows_word("restart"), tolerance.counts_restarted) {
            (false, _) => down,
            (true, true) => down_max,
            (true, false) => size,
        };
        let choices_seed = rng.between(0, u32::MAX.into());
        // Where the first request decides everything, a later fault tests nothing.
        let is_fault = |act: &Act| ![Act::Request, Act::Restart, Act::Links("merge")].contains(act);
        if swarm.is_one_shot()
            && !moves.first().is_some_and(|first| is_fault(&first.act))
            && let Some(act) = pick(rng, &Vec::from_iter(acts.into_iter().filter(is_fault)))
        {
            moves.insert(0, Move { act: *act, seed: !choices_seed });
        }
        Self { header, policy, moves, setup: Setup { choices_seed, crashable, down, crashing_max, is_excused: false } }
    }

    pub fn latency_ms(&self, registry: &Registry) -> Result<u64, Diagnostic> {
        Ok(read_with(registry, &self.header.to_string(), None)?.beginning::<Erased>(0)?.network.latency_ms)
    }
}
