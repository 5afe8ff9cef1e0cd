//! Gives each seed of a plug-in a turn of the checker's random search. A generated script has long calm stretches, and
//! its messages seldom outlive an election, so by itself it misses most bugs that need a rare order of events.

use super::{Profile, Swarm, line, node_name};
use crate::info::PropertyKind;
use crate::lab::checker::{Query, Search};
use crate::lab::fault_kinds;
use crate::module::Transport;
use crate::registry::Registry;
use crate::scenario::read_with;

/// The limits of one seed's search.
const MOVES: u64 = 2_000;
const EVENTS: u64 = 100;

impl Swarm {
    /// A failing script from a short search, if that finds one. Only the default profile has such a search.
    #[doc(hidden)]
    pub fn searched_script(&self, registry: &Registry, seed: u64) -> Option<String> {
        let Self { info, workload, module, .. } = self;
        if info.loaded.is_none() || self.profile != Profile::MIXED || module.transport != Transport::Direct {
            return None;
        }
        let size = workload.nodes.map_or(info.proof.nodes_min, |(min, max)| info.proof.nodes_min.clamp(min, max));
        let names: Vec<String> = (0..size.into()).map(node_name).collect();
        let title = format!("{}, search with seed {seed}", module.words());
        let head =
            [("title", &*title), ("protocol", module.protocol), ("nodes", &names.join(" ")), ("rules", &self.rules)];
        let script = head.map(|(keyword, rest)| line(keyword, rest)).concat() + "spacing 0ms\nrun 0ms\n";
        let invariants = info.properties.iter().filter(|it| it.kind == PropertyKind::Safety).map(|it| it.id);
        let properties =
            invariants.filter(|id| !workload.excluded_properties.contains(id)).map(str::to_owned).collect();
        let query = Query { script, properties, moves: Some(MOVES), events: Some(EVENTS), ..Query::default() };
        let mut search = Search::with(registry, &query).ok()?;
        search.set_seed(seed);
        search.sample_only();
        while !search.advance() {}
        let found = search.known().found?;
        let (actions, _) = found.script.split_once("\nexpect ")?;
        Some(format!("{actions}\n{}", line("expect", &format!("from 0s property {}", found.property?))))
    }
}

/// A sentence on what a shrunk script needs of timers and clocks, if anything.
pub fn timing_note(registry: &Registry, script: &str) -> Option<String> {
    let actions = script.lines().filter_map(|text| Some(text.strip_prefix("at ")?.trim().split_once(' ')?.1.trim()));
    fault_kinds::timing_note(read_with(registry, script, None).ok()?.info().ok()?, &actions.collect::<Vec<_>>())
}
