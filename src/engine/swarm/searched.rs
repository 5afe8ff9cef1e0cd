//! Gives each seed a turn of the checker's random search. A generated script has long calm stretches, and
//! its messages seldom outlive an election, so by itself it misses most bugs that need a rare order of events.

use super::{Profile, Swarm};
use crate::checker::{Query, Search};
use crate::info::PropertyKind;
use crate::module::Transport;
use crate::registry::Registry;
use crate::timed::{Schedule, schedule::head, workload::node_names};

/// The limits of one seed's search.
const MOVES: u64 = 2_000;
/// A plug-in that walks in place makes this many in the same time.
const IN_PLACE_MOVES: u64 = 5_000;
const EVENTS: u64 = 500;
const PLUGIN_EVENTS: u64 = 100;

impl Swarm {
    /// A failing script from a short search, if that finds one. Only the default profile has such a search.
    pub fn searched_script(&self, registry: &Registry, seed: u64) -> Option<String> {
        let Self { info, workload, module, .. } = self;
        if self.profile != Profile::MIXED || module.transport != Transport::Direct {
            return None;
        }
        let size = workload.nodes.map_or(info.proof.nodes_min, |(min, max)| info.proof.nodes_min.clamp(min, max));
        let names = node_names(size.into());
        let title = format!("{}, search with seed {seed}", module.words());
        let start = [("nodes", &*names.join(" ")), ("rules", &self.rules), ("spacing", "0ms"), ("run", "0ms")];
        let script = head(&title, module, &start);
        let invariants = info.properties.iter().filter(|it| it.kind == PropertyKind::Safety).map(|it| it.id);
        let properties =
            invariants.filter(|id| !workload.excluded_properties.contains(id)).map(str::to_owned).collect();
        let events = Some(if info.loaded.is_some() { PLUGIN_EVENTS } else { EVENTS });
        let is_in_place = info.loaded.as_ref().is_some_and(|plugin| plugin.walker().is_some());
        let moves = Some(if is_in_place { IN_PLACE_MOVES } else { MOVES });
        let query = Query { script, properties, moves, events, ..Query::default() };
        let mut search = Search::with(registry, &query).ok()?;
        search.set_seed(seed);
        search.sample_only();
        while !search.advance() {}
        let found = search.known().found?;
        let mut schedule = Schedule::read(&found.script);
        schedule.expectations = vec![format!("from 0s property {}", found.property?)];
        Some(Schedule { verdict: String::new(), ..schedule }.to_string())
    }
}
