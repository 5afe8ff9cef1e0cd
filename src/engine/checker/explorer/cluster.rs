//! Generated clusters: their size, network, parameters, and the rules that differ from the defaults.

use std::ops::{Range, RangeInclusive};
use std::rc::Rc;

use consensus_lab_api::loaded::WorkloadVariant;

use super::super::start_point::StartPoint;
use crate::info::ProtocolInfo;
use crate::network::SimRng;
use crate::node::{read_duration_ms, write_duration_ms};
use crate::scenario::Fix;
use crate::timed::FaultPolicy;
use crate::timed::schedule::{head, line};
use crate::timed::sizes::{USUAL_NODES_MAX, large_size};
use crate::timed::template::{chance, expand, pick};
use crate::timed::workload::{node_names, size_values};

/// One cluster in this many is large, if such sizes are declared. Each takes the events of about ten others.
const LARGE_PERIOD: u64 = 64;
/// The share of the clusters that are smaller than usual, if such sizes are declared.
const SMALL_PERCENT: u32 = 15;

#[derive(Clone, Default, PartialEq, Eq)]
pub struct Cluster {
    pub nodes: usize,
    pub skips_first_name: bool,
    pub spacing_ms: u64,
    pub network: String,
    /// The variant of the workload that its network and parameters come from.
    pub variant: Option<WorkloadVariant>,
    pub params: String,
    /// The indices of the rules that differ from their defaults, apart from those of the fix.
    pub switched: Vec<usize>,
    pub seed: u64,
}

impl Cluster {
    /// The smallest cluster in which the protocol works.
    pub fn plain(info: &ProtocolInfo) -> Self {
        let declared_max = info.workload.nodes.map_or(USUAL_NODES_MAX, |(_, most)| most.max(1));
        Self::of_size(info.proof.nodes_min.max(2).min(declared_max).into())
    }

    pub fn of_size(nodes: usize) -> Self {
        Self { nodes, seed: 1, ..Self::default() }
    }

    /// The declared sizes, from the smallest that tolerates a fault, without the large ones.
    pub fn sizes(info: &ProtocolInfo) -> RangeInclusive<usize> {
        let (least, most) = info.workload.nodes.unwrap_or((0, 5));
        let least = least.max(info.proof.nodes_min).max(1);
        least.into()..=most.min(USUAL_NODES_MAX).max(least).into()
    }

    /// The declared sizes below those. Few faults can be tolerated there, so they get fewer runs.
    pub fn small_sizes(info: &ProtocolInfo) -> Range<usize> {
        let usual = *Self::sizes(info).start();
        FaultPolicy::new(info).sizes.map_or(usual, |(min, _)| min.max(1).into())..usual
    }

    /// A cluster that the protocol's workload declares as supported.
    pub fn supported(info: &ProtocolInfo, rng: &mut SimRng) -> Self {
        let least = *Self::sizes(info).start() as u64;
        let most = *Self::sizes(info).end() as u64;
        let usual = rng.between(least, most).min(rng.between(least, most)) as usize;
        let small = pick(rng, &Vec::from_iter(Self::small_sizes(info))).copied();
        let large = info.workload.nodes.and_then(|(min, max)| large_size(rng, min, max, LARGE_PERIOD));
        let nodes = small.filter(|_| chance(rng, SMALL_PERCENT)).or(large).unwrap_or(usual);
        let sizes = size_values(nodes);
        Self {
            nodes,
            spacing_ms: if chance(rng, 50) { 0 } else { 100 },
            network: FaultPolicy::new(info).network(if chance(rng, 20) { "jitter=15ms" } else { "" }),
            params: if chance(rng, 40) { expand(info.workload.params, &sizes, rng) } else { String::new() },
            seed: rng.between(1, 99),
            ..Self::default()
        }
    }

    pub fn of_variant(info: &ProtocolInfo, variant: &WorkloadVariant, rng: &mut SimRng) -> Self {
        let cluster = Self::supported(info, rng);
        let [network, params] =
            [variant.network, variant.params].map(|it| expand(it, &size_values(cluster.nodes), rng));
        Self { network, params, spacing_ms: 0, variant: Some(variant.clone()), ..cluster }
    }

    /// Any cluster, including tiny, slow and oddly configured ones. Only a comparison with the fix can judge those.
    pub fn any(info: &ProtocolInfo, policy: &FaultPolicy, rng: &mut SimRng) -> Self {
        let mut cluster = Self { skips_first_name: chance(rng, 25), ..Self::supported(info, rng) };
        if chance(rng, 15) && policy.sizes.is_none() {
            cluster.nodes = rng.between(1, 3) as usize;
        }
        if chance(rng, 10) && policy.is_in_model("delay") {
            cluster.network = if chance(rng, 50) { "latency=150ms" } else { "latency=400ms" }.to_owned();
        }
        if let Some(param) = pick(rng, &info.params)
            && chance(rng, 25)
        {
            let value = match read_duration_ms(&param.value) {
                Some(ms) => pick(rng, &[0, ms / 4, ms * 4]).map(|ms| write_duration_ms(*ms)),
                None => pick(rng, param.choices).map(|choice| (*choice).to_owned()),
            };
            if let Some(value) = value.filter(|value| info.check_param(param.id, value).is_ok()) {
                cluster.params = format!("{}={value}", param.id);
            }
        }
        cluster
    }

    /// Switches a random set of other rules, above all those in the group of the fix.
    pub fn switch_other_rules(&mut self, info: &ProtocolInfo, fix: &Fix, rng: &mut SimRng) {
        let fixed: Vec<usize> = fix.switches().filter_map(|(id, _)| info.find_rule(id)).collect();
        let percent = rng.between(5, 35) as u32;
        let is_switched = |index: &usize| {
            let is_related = fixed.iter().any(|rule| (info.group_of)(*rule) == (info.group_of)(*index));
            chance(rng, if info.rules[*index].default { percent << u32::from(is_related) } else { percent / 4 })
        };
        self.switched = (0..info.own_len).filter(|index| !fixed.contains(index)).filter(is_switched).collect();
    }

    /// The clusters that are simpler in one respect.
    pub fn simpler(&self, info: &ProtocolInfo) -> Vec<Self> {
        let all = [
            Self { network: String::new(), ..self.clone() },
            Self { params: String::new(), ..self.clone() },
            Self { spacing_ms: 0, ..self.clone() },
            Self { seed: 1, ..self.clone() },
            Self { nodes: self.nodes - usize::from(self.nodes > Self::plain(info).nodes), ..self.clone() },
        ];
        let keeps_variant =
            |it: &Self| self.variant.is_none() || (&it.network, &it.params) == (&self.network, &self.params);
        all.into_iter().filter(|simpler| simpler != self && keeps_variant(simpler)).collect()
    }

    /// `-rule` or `+rule` for each of [`switched`](Self::switched).
    fn switches(&self, info: &ProtocolInfo) -> Vec<String> {
        let rules = self.switched.iter().map(|index| &info.rules[*index]);
        rules.map(|rule| format!("{}{}", if rule.default { '-' } else { '+' }, rule.id)).collect()
    }

    /// Starts it with the protocol and the fix of another start state; `None` if it cannot be played.
    pub fn start(&self, like: &StartPoint) -> Option<Rc<StartPoint>> {
        let info = like.scenario.info().ok()?;
        let point = like.at_end_of(&self.script(like, info), Some(self.seed))?;
        let policy = FaultPolicy::of_variant(info, self.variant.as_ref().and_then(|variant| variant.faults.as_deref()));
        Some(Rc::new(StartPoint { policy, ..point }))
    }

    /// The script that starts all nodes, without the fix.
    fn script(&self, like: &StartPoint, info: &ProtocolInfo) -> String {
        let nodes = node_names(self.nodes + 1)[usize::from(self.skips_first_name)..][..self.nodes].join(" ");
        let mut rules = [like.own_rules.clone(), self.switches(info)].concat();
        rules.extend(like.fix.switches().map(|(id, is_on)| format!("{}{id}", if is_on { '-' } else { '+' })));
        let [spacing, run] = [1, self.nodes as u64 - 1].map(|count| write_duration_ms(count * self.spacing_ms));
        let start = [("nodes", &*nodes), ("spacing", &spacing), ("params", &self.params), ("rules", &rules.join(" "))];
        head("", like.scenario.module, &start) + &line("network", &self.network) + &line("run", &run)
    }
}
