//! What a run of the progress test draws from its number: the cluster, the request that it is about, and the faults.

use consensus_lab_api::loaded::{Exception, WorkloadVariant};

use crate::info::ProtocolInfo;
use crate::module::Module;
use crate::network::SimRng;
use crate::timed::client::{Ask, Phase, declares};
use crate::timed::fault_kinds::{HEAL, KINDS, Kind, REQUEST};
use crate::timed::plan::{self, Move};
use crate::timed::player::Played;
use crate::timed::sizes::UNDECLARED_NODES_MAX;
use crate::timed::template::{chance, expand, pick};
use crate::timed::workload::{node_names, size_values};
use crate::timed::{FaultPolicy, Header};

const MOVES_MAX: u64 = 4;
/// The share of runs that are about the first kind of request, which is the proof's if there is one.
const FIRST_ASK_PERCENT: u32 = 60;
/// The share of runs whose faults begin while the cluster is still forming.
const COLD_PERCENT: u32 = 25;
/// One run in this many only loses messages.
const LOSSY_PERIOD: u64 = 4;

/// The workload itself, and its variants.
pub fn variants(info: &ProtocolInfo) -> Vec<WorkloadVariant> {
    let declared = info.loaded.iter().flat_map(|plugin| plugin.workload_variants());
    [WorkloadVariant::default()].into_iter().chain(declared).collect()
}

/// Each move is a fault with the requests around it.
pub type Plan = plan::Plan<Kind, Setup>;

/// The part of a run that is given as lines. The cluster is then healed, and the client has one phase.
#[derive(Clone)]
pub struct Resumed {
    pub lines: Vec<Played>,
    /// The earliest time of the healing.
    pub healed_ms: u64,
    pub phase: Phase,
    /// Whether the client only waits for the answers to the requests among the lines.
    pub is_passive: bool,
    /// Whether each node is known to serve the request.
    pub is_symmetric: bool,
    /// Whether the healing restarts no node. It is then enough that one node serves the request, as in the recovery test.
    pub keeps_down: bool,
    /// The only node that the client asks, if it does not ask all.
    pub only: Option<String>,
}

#[derive(Clone)]
pub struct Setup {
    /// The smallest cluster to which a stall with the plan's settings may be shrunk.
    pub nodes_min: usize,
    pub ask: Ask,
    /// Whether the faults come before the first success.
    pub is_cold: bool,
    /// Whether it loses messages after each request, in place of any moves.
    pub is_lossy: bool,
    /// Whether the client sends no other kind of request.
    pub is_alone: bool,
    /// The phase that is known to stall. The client does not insist there, which gives a shorter script.
    pub brief_phase: Option<usize>,
    /// Takes the place of the moves and of all phases.
    pub resumed: Option<Resumed>,
}

/// The sizes of the clusters that have to make progress.
pub fn live_sizes(info: &ProtocolInfo, policy: &FaultPolicy) -> (u8, u8) {
    let usual = info.proof.nodes_min;
    policy.live_sizes.unwrap_or((usual, usual.max(UNDECLARED_NODES_MAX)))
}

/// A protocol that declares no size may also be tried with two nodes.
fn smallest_size(info: &ProtocolInfo, policy: &FaultPolicy) -> usize {
    let has_minimum = info.loaded.as_ref().is_some_and(|plugin| plugin.progress_nodes_min().is_some());
    let is_declared = has_minimum || policy.live_sizes.is_some() || !info.system_model().parts.is_empty();
    if is_declared { live_sizes(info, policy).0.into() } else { 2 }
}

impl Setup {
    fn plain(ask: &Ask, nodes_min: usize) -> Self {
        let ask = ask.clone();
        Self { nodes_min, ask, is_cold: false, is_lossy: false, is_alone: false, brief_phase: None, resumed: None }
    }
}

impl Plan {
    pub fn draw(info: &ProtocolInfo, module: &Module, asks: &[Ask], number: u64) -> Self {
        let rng = &mut SimRng::new(number);
        let variants = variants(info);
        let is_calm = number < (asks.len() * variants.len()) as u64;
        let turn = if is_calm { number } else { rng.between(0, u32::MAX.into()) } as usize;
        let variant = &variants[turn / asks.len() % variants.len()];
        let ask = if !is_calm && chance(rng, FIRST_ASK_PERCENT) { &asks[0] } else { &asks[turn % asks.len()] };
        let policy = FaultPolicy::of_variant(info, variant.faults.as_deref());

        let (min, max) = live_sizes(info, &policy);
        let more = if is_calm || chance(rng, 50) { 0 } else { rng.between(1, 2) as u8 };
        let names = node_names((info.proof.nodes_min.max(3) + more).clamp(min, max).into());
        let sizes = size_values(names.len());
        let params = if variant.params.is_empty() { info.workload.params } else { variant.params };
        // The fault model of a variant includes its network.
        let network = if variant.faults.is_some() { variant.network } else { "" };
        let is_sized = sizes.iter().any(|(name, _)| params.contains(&format!("{{{name}}}")));
        let nodes_min = if is_sized { names.len() } else { smallest_size(info, &policy) };
        let params = expand(params, &sizes, rng);
        let network = expand(network, &sizes, rng);

        // A crash that waits for the node's next messages could come after the healing.
        let kinds = KINDS.iter().filter(|it| ![REQUEST, HEAL].contains(&it.lines) && it.word != "halfway");
        let kinds = kinds.filter(|it| policy.allows_in_chaos(it.word));
        let faults = Vec::from_iter(kinds.flat_map(|it| vec![*it; it.single.max(1)]));
        let is_lossy = !is_calm && number.is_multiple_of(LOSSY_PERIOD) && policy.allows_word("drop");
        let is_lossy = is_lossy && !declares(info, &Exception::ClientsRetry);
        let mut moves = Vec::new();
        for _ in 0..if is_calm || is_lossy { 0 } else { rng.between(0, MOVES_MAX) } {
            let seed = rng.between(0, u32::MAX.into());
            moves.extend(pick(rng, &faults).map(|kind| Move { act: *kind, seed }));
        }
        let title = format!("{}, progress, run {number}", module.words());
        let header = Header { params, network, ..Header::new(title, module, &names, number % u64::from(u32::MAX) + 1) };
        let setup = Setup { is_cold: chance(rng, COLD_PERCENT), is_lossy, ..Setup::plain(ask, nodes_min) };
        Self { header, policy, moves, setup }
    }

    /// A run without faults, with the default settings.
    pub fn plain(info: &ProtocolInfo, module: &Module, ask: &Ask, nodes: usize) -> Self {
        let policy = FaultPolicy::new(info);
        let header = Header::new(format!("{}, progress", module.words()), module, &node_names(nodes), 1);
        let setup = Setup::plain(ask, smallest_size(info, &policy));
        Self { header, policy, moves: Vec::new(), setup }
    }

    pub fn keeps_down(&self) -> bool {
        self.setup.resumed.as_ref().is_some_and(|resumed| resumed.keeps_down)
    }

    pub fn resuming(&self, resumed: Resumed) -> Self {
        let setup = Setup { is_lossy: false, brief_phase: None, resumed: Some(resumed), ..self.setup.clone() };
        Self { header: self.header.clone(), policy: self.policy.clone(), moves: Vec::new(), setup }
    }

    /// The same plan with one node less, in each way. Later nodes move up, since a protocol knows them by their places.
    pub fn smaller(&self) -> Vec<Self> {
        let count = self.names().len();
        let removable = if self.setup.resumed.is_some() { 0..count } else { count - 1..count };
        removable
            .rev()
            .filter(|_| count > self.setup.nodes_min.max(1))
            .filter_map(|index| self.without_node(index))
            .collect()
    }

    /// `None` if the client asks only that node.
    fn without_node(&self, index: usize) -> Option<Self> {
        let renamed = |word: &str| match self.names().iter().position(|name| name == word) {
            Some(place) if place == index => None,
            Some(place) if place > index => Some(self.names()[place - 1].clone()),
            _ => Some(word.to_owned()),
        };
        let size = self.names().len() - 1;
        let mut plan = self.clone();
        plan.header.networks = vec![node_names(size)];
        plan.policy.live_sizes = Some((size as u8, size as u8));
        if let Some(resumed) = &mut plan.setup.resumed {
            if let Some(only) = &mut resumed.only {
                *only = renamed(only)?;
            }
            resumed.lines.retain_mut(|Played { line, .. }| {
                let words: Option<Vec<String>> = line.words.split(' ').map(renamed).collect();
                words.map(|words| line.words = words.join(" ")).is_some()
            });
        }
        Some(plan)
    }
}
