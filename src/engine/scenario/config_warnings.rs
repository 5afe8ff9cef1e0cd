//! Configuration warnings: settings with which a cluster cannot make progress.
//!
//! The protocol judges each node by its own parameters and by its round trips, which include per-link options and
//! per-node disks. Crashes and cut links are not considered: they are the faults that a run is about.

use super::plan::Scenario;
use super::run::play_up_to;
use super::vocabulary::Vocabulary;
use crate::collections::SortedSet;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::network::Options;
use crate::node::{NodeId, Roster};
use crate::view::{RoundTrips, Warning};
use crate::world::{Overrides, Status, World};

/// A share of 100%, in parts per million.
const ALWAYS: u32 = 1_000_000;

/// The verbs of the actions that can change a warning.
const SETTING_VERBS: [&str; 8] = ["network", "link", "disk", "param", "rule", "spawn", "leave", "restart"];

/// One sentence for each reason why the cluster cannot make progress with its current settings.
pub fn config_warnings<P: Presentation>(world: &World<P>) -> Vec<String> {
    warnings(world, world.roster().len())
}

/// As [`config_warnings`], for a cluster of `count` nodes. Those that have not started yet have the common settings.
pub(crate) fn warnings<P: Presentation>(world: &World<P>, count: usize) -> Vec<String> {
    warnings_among(world, count, |_| true)
}

/// Whether a warning explains why the request of the protocol's proof does not succeed.
pub(crate) fn excuses_stall(world: &World<Erased>) -> bool {
    !warnings_among(world, world.roster().len(), |it| !matches!(it, Warning::OtherRequests(_))).is_empty()
}

fn warnings_among<P: Presentation>(world: &World<P>, count: usize, is_meant: fn(&Warning) -> bool) -> Vec<String> {
    let has_left = |node: &NodeId| world.machine(*node).is_some_and(|machine| machine.status() == Status::Left);
    let nodes: Vec<NodeId> = (0..u16::MAX).take(count).map(NodeId).filter(|node| !has_left(node)).collect();
    let own_links: SortedSet<NodeId> = world.network().own_options().flat_map(|((from, to), _)| [from, to]).collect();
    let is_ordinary = |node: &NodeId| {
        !own_links.contains(node) && world.machine(*node).is_none_or(|machine| *machine.own() == Overrides::default())
    };
    // Nodes without overrides are interchangeable, so checking one of them is enough.
    let ordinary = nodes.iter().copied().find(is_ordinary);
    let mut of_quorum: Option<Vec<String>> = None;
    let mut of_link = Vec::new();
    for me in ordinary.into_iter().chain(nodes.iter().copied().filter(|node| !is_ordinary(node))) {
        let peers: Vec<NodeId> = nodes.iter().copied().filter(|node| *node != me).collect();
        let times: Vec<(u64, u64)> = peers.iter().map(|peer| round_trip_ms(world, me, *peer)).collect();
        let params = world.context(me).map_or_else(|| world.params().clone(), |ctx| ctx.params);
        let slowest = peers.iter().zip(&times).max_by_key(|(_, (network_ms, _))| *network_ms);
        let place = match slowest.filter(|(peer, _)| Some(me) != ordinary && world.machine(**peer).is_some()) {
            Some((peer, _)) => format!("Between {} and {}: ", world.roster().name(me), world.roster().name(*peer)),
            None => String::new(),
        };
        let (mut quorum, mut link) = (Vec::new(), Vec::new());
        let mut trips = RoundTrips::new(&times);
        trips.departed = count.saturating_sub(nodes.len());
        let connects_ms = peers.iter().map(|peer| world.network().options_on((me, *peer)).connect_ms);
        trips.connect_ms = connects_ms.max().unwrap_or(0);
        for warning in P::warnings(world.rules(), &params, &trips).into_iter().filter(is_meant) {
            match warning {
                Warning::Link(text) | Warning::OtherRequests(text) => link.push(format!("{place}{text}")),
                other => quorum.push(other.into()),
            }
        }
        // The node with the fewest warnings determines whether the cluster can make progress.
        if of_quorum.as_ref().is_none_or(|best| quorum.len() < best.len()) {
            of_quorum = Some(quorum);
        }
        if of_link.is_empty() {
            of_link = link;
        }
    }
    of_quorum.into_iter().flatten().chain(of_link).collect()
}

/// The round trip between two nodes in the network, and the time that both their disks take to flush.
fn round_trip_ms<P: Presentation>(world: &World<P>, one: NodeId, other: NodeId) -> (u64, u64) {
    let one_way_ms = |link| match world.network().options_on(link) {
        Options { loss: ALWAYS.., .. } => u64::MAX,
        Options { latency_ms, .. } => latency_ms,
    };
    let disk_ms = |node| world.machine(node).and_then(|machine| machine.own().disk_ms).unwrap_or(world.disk_ms());
    (one_way_ms((one, other)).saturating_add(one_way_ms((other, one))), disk_ms(one) + disk_ms(other))
}

impl Scenario {
    /// Configuration warnings for the initial settings or, if there are none, for the final ones. Settings that a later
    /// line reverts are temporary faults, and get no warning.
    pub fn config_warnings(&self) -> Vec<String> {
        let Ok(beginning) = self.beginning::<Erased>(0) else { return Vec::new() };
        let world = World::new(beginning);
        let first = warnings(&world, self.cast(&Roster::default()).len());
        if !first.is_empty() {
            return first;
        }
        let last = self.with_last_settings(world).map(|world| config_warnings(&world)).unwrap_or_default();
        last.into_iter().map(|text| format!("With the last settings: {text}")).collect()
    }

    /// A world with the settings of the end of the run. The run is played only if they depend on it.
    fn with_last_settings(&self, mut world: World<Erased>) -> Option<World<Erased>> {
        let is_setting = |line: &str| line.split(' ').next().is_some_and(|verb| SETTING_VERBS.contains(&verb));
        let (vocabulary, cast) = (Vocabulary::of(self.info().ok()?), self.cast(&Roster::default()));
        let is_role = |word: &str| vocabulary.may_be_role(word) && !word.contains('=') && cast.find(word).is_none();
        let has_role = |line: &str| line.split(' ').skip(1).filter(|word| *word != "through").any(is_role);
        let settings = || self.timed.iter().map(|planned| &*planned.text).filter(|line| is_setting(line));
        if settings().any(has_role) || self.framed.iter().any(|planned| is_setting(&planned.text)) {
            let (timeline, _) = play_up_to::<Erased>(self, self.seed.unwrap_or(1), usize::MAX).ok()?;
            return Some(timeline.world().clone());
        }
        for line in settings() {
            // The run itself reports a line that fails. Here a restart fails too, as crashes are left out.
            if let Ok(action) = self.read_line(&world, line) {
                let _ = world.apply(0, action);
            }
        }
        Some(world)
    }
}
