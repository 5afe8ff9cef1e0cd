//! Generated clusters: their size, network, parameters, and the rules that differ from the defaults.

use std::ops::RangeInclusive;
use std::rc::Rc;

use super::super::config::SearchConfig;
use super::super::start_point::StartPoint;
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::lab::swarm::template::{chance, expand, pick};
use crate::module::{Module, Transport};
use crate::network::SimRng;
use crate::node::{read_duration_ms, write_duration_ms};
use crate::scenario::{Fix, read_with};

const NAMES: [&str; 8] = ["a", "b", "c", "d", "e", "f", "g", "h"];
/// The largest generated cluster. It leaves one name out, so that a newcomer can have the smallest.
const NODES_MAX: u8 = NAMES.len() as u8 - 1;

#[derive(Clone, Default, PartialEq, Eq)]
pub struct Cluster {
    nodes: usize,
    skips_first_name: bool,
    /// How many of the nodes form a second network.
    apart: usize,
    spacing_ms: u64,
    network: &'static str,
    params: String,
    /// The indices of the rules that differ from their defaults, apart from those of the fix.
    pub switched: Vec<usize>,
    /// Whether those rules are a step of one of the protocol's ladders.
    pub is_ladder: bool,
    pub seed: u64,
}

impl Cluster {
    /// The smallest cluster in which the protocol works.
    pub fn plain(info: &ProtocolInfo) -> Self {
        Self::of_size(info.proof.nodes_min.clamp(2, NODES_MAX).into())
    }

    pub fn of_size(nodes: usize) -> Self {
        Self { nodes, seed: 1, ..Self::default() }
    }

    /// The sizes that the protocol's workload declares as supported.
    pub fn sizes(info: &ProtocolInfo) -> RangeInclusive<usize> {
        let (least, most) = info.workload.nodes.unwrap_or((0, 5));
        let least = least.max(info.proof.nodes_min).clamp(1, NODES_MAX);
        least.into()..=most.clamp(least, NODES_MAX).into()
    }

    /// A cluster that the protocol's workload declares as supported.
    pub fn supported(info: &ProtocolInfo, rng: &mut SimRng) -> Self {
        let (least, most) = (*Self::sizes(info).start() as u64, *Self::sizes(info).end() as u64);
        let nodes = rng.between(least, most).min(rng.between(least, most)) as usize;
        let sizes = [("size", nodes.to_string()), ("minority", ((nodes - 1) / 2).to_string())];
        Self {
            nodes,
            spacing_ms: if chance(rng, 50) { 0 } else { 100 },
            network: if chance(rng, 20) { "jitter=15ms" } else { "" },
            params: if chance(rng, 20) { expand(info.workload.params, &sizes, rng) } else { String::new() },
            seed: rng.between(1, 99),
            ..Self::default()
        }
    }

    /// Any cluster, including tiny, slow and oddly configured ones. Only a comparison with the fix can judge those.
    pub fn any(info: &ProtocolInfo, may_split: bool, rng: &mut SimRng) -> Self {
        let mut cluster = Self { skips_first_name: chance(rng, 25), ..Self::supported(info, rng) };
        if chance(rng, 15) {
            cluster.nodes = rng.between(1, 3) as usize;
        }
        if may_split && chance(rng, 25) {
            cluster.apart = rng.between(0, cluster.nodes as u64 / 2).max(1).min(cluster.nodes as u64 - 1) as usize;
        }
        if chance(rng, 10) {
            cluster.network = if chance(rng, 50) { "latency=150ms" } else { "latency=400ms" };
        }
        if let Some(param) = pick(rng, &info.params).filter(|_| chance(rng, 25)) {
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

    /// Two plain clusters that do not know each other.
    pub fn twins(info: &ProtocolInfo) -> Self {
        let apart = Self::plain(info).nodes.min(NAMES.len() / 2);
        Self { nodes: 2 * apart, apart, ..Self::plain(info) }
    }

    /// The same cluster with other rules switched.
    pub fn with_switched(&self, switched: Vec<usize>) -> Self {
        Self { switched, is_ladder: false, ..self.clone() }
    }

    /// The clusters that are simpler in one respect.
    pub fn simpler(&self, info: &ProtocolInfo) -> Vec<Self> {
        let this = || self.clone();
        let mut all = vec![
            Self { network: "", ..this() },
            Self { params: String::new(), ..this() },
            Self { apart: 0, ..this() },
            Self { spacing_ms: 0, ..this() },
            Self { seed: 1, ..this() },
        ];
        if self.nodes > Self::plain(info).nodes.max(self.apart + 1) {
            all.push(Self { nodes: self.nodes - 1, ..this() });
        }
        all.retain(|simpler| simpler != self);
        all
    }

    /// `-rule` or `+rule` for each of [`switched`](Self::switched).
    pub fn switches(&self, info: &ProtocolInfo) -> Vec<String> {
        let rules = self.switched.iter().map(|index| &info.rules[*index]);
        rules.map(|rule| format!("{}{}", if rule.default { '-' } else { '+' }, rule.id)).collect()
    }

    /// Starts it with the protocol and the fix of another start state; `None` if it cannot be played.
    pub fn start(&self, like: &StartPoint<Erased>) -> Option<Rc<StartPoint<Erased>>> {
        let StartPoint { scenario: given, fix, .. } = like;
        let mut scenario =
            read_with(given.registry(), &self.script(given.module, given.info().ok()?, fix), None).ok()?;
        scenario.title.clone_from(&given.title);
        let config = SearchConfig { fix: fix.clone(), ..SearchConfig::default() };
        let mut point = StartPoint::new(&scenario, self.seed, &config).ok()?;
        point.must_replay_with_fix = like.must_replay_with_fix;
        Some(Rc::new(point))
    }

    /// The script that starts all nodes, without the fix.
    fn script(&self, module: &Module, info: &ProtocolInfo, fix: &Fix) -> String {
        let names = &NAMES[usize::from(self.skips_first_name)..][..self.nodes];
        let (first, second) = names.split_at(self.nodes - self.apart);
        let nodes =
            if second.is_empty() { first.join(" ") } else { format!("{} | {}", first.join(" "), second.join(" ")) };
        let mut rules = self.switches(info);
        rules.extend(fix.switches().map(|(id, is_on)| format!("{}{id}", if is_on { '-' } else { '+' })));
        let lines = [
            ("protocol", module.protocol),
            ("transport", if module.transport == Transport::default() { "" } else { module.transport.word() }),
            ("nodes", &nodes),
            ("spacing", &write_duration_ms(self.spacing_ms)),
            ("params", self.params.trim()),
            ("rules", &rules.join(" ")),
            ("network", self.network),
            ("run", &write_duration_ms(self.spacing_ms * (self.nodes as u64 - 1))),
        ];
        lines.iter().filter(|(_, rest)| !rest.is_empty()).flat_map(|(word, rest)| [*word, " ", *rest, "\n"]).collect()
    }
}
