//! Which faults a search may inject. Every driver asks here, so none reports a failure with a fault that another would
//! leave out. A driver draws first and filters then, so an exclusion changes no other draw.

use super::fault_kinds::{HEAL, Kind, SPAWN};
use crate::check::{Budget, Scope};
use crate::info::ProtocolInfo;
use crate::model::Model;
use crate::network::SimRng;
use crate::system_model::{FaultKind, FaultSet, SystemModel};
use crate::world::{Action, World};

/// What follows from a protocol's system model, its workload and, if there is one, the variant of a run.
#[derive(Clone)]
pub struct FaultPolicy {
    model: &'static SystemModel,
    /// The faults that never happen.
    excluded: FaultSet,
    /// The faults about which the workload promises nothing. A comparison with the fix can still judge them.
    pub unpromised: Vec<&'static str>,
    /// A variant's list of faults, which replaces the workload's exclusions.
    only: Option<Vec<&'static str>>,
    drift_percent: Option<u8>,
    /// The smallest and the largest cluster of a plug-in. The sizes of a compiled protocol bind no search.
    pub sizes: Option<(u8, u8)>,
    /// Those of them in which it has to make progress.
    pub live_sizes: Option<(u8, u8)>,
}

impl FaultPolicy {
    pub fn new(info: &ProtocolInfo) -> Self {
        let sizes = info.workload.nodes.filter(|_| info.loaded.is_some());
        let live_min = info.loaded.as_ref().and_then(|loaded| loaded.progress_nodes_min()).unwrap_or(0);
        Self {
            model: info.system_model(),
            excluded: info.system_model().excluded,
            unpromised: info.workload.excluded_faults.to_vec(),
            only: None,
            drift_percent: info.loaded.as_ref().and_then(|loaded| loaded.drift_percent()),
            sizes,
            live_sizes: sizes.map(|(min, max)| (live_min.clamp(min, max), max)),
        }
    }

    /// The policy of a variant, which may list the only faults that it tolerates.
    pub fn of_variant(info: &ProtocolInfo, faults: Option<&[&'static str]>) -> Self {
        let Some(faults) = faults else { return Self::new(info) };
        // Clocks drift as the timing assumption says, whatever the variant lists.
        let mut listed = FaultSet::of(&[FaultKind::Clock]).without(info.system_model().excluded);
        for word in faults {
            listed.add(FaultSet::of(FaultKind::find(word).as_slice()));
            // Only these two can happen without their side effects.
            if !["crash", "cut"].contains(word) {
                listed.add(side_effects(word));
            }
        }
        let excluded = FaultSet::ALL.without(listed);
        Self { excluded, unpromised: Vec::new(), only: Some(faults.to_vec()), ..Self::new(info) }
    }

    pub fn allows<P: Model>(&self, world: &World<P>, action: &Action<P>) -> bool {
        world.tolerates_without(self.excluded, action)
    }

    /// Whether the faults with this word can happen at all.
    pub fn is_in_model(&self, word: &str) -> bool {
        match FaultKind::find(word) {
            _ if self.only.as_ref().is_some_and(|only| word != "request" && !only.contains(&word)) => false,
            Some(FaultKind::Wipe) => self.model.lost_disks_max > 0,
            Some(FaultKind::Pause | FaultKind::Clock) if self.drift_percent.is_some() => false,
            kind => kind.is_none_or(|kind| !self.excluded.contains(kind)),
        }
    }

    /// Whether the protocol claims to tolerate them.
    pub fn allows_word(&self, word: &str) -> bool {
        !word.is_empty() && self.is_in_model(word) && !self.unpromised.contains(&word)
    }

    /// The same for a word of a `chaos` line.
    pub fn allows_in_chaos(&self, word: &str) -> bool {
        self.allows_word(word) && !self.excluded.overlaps(side_effects(word))
    }

    /// A run that is compared with the fix may have more kinds of faults, but none outside a declared model.
    pub fn allows_kind(&self, kind: &Kind, has_fix: bool) -> bool {
        let is_possible = self.is_in_model(kind.word) && (kind.lines != SPAWN || self.sizes.is_none());
        // A crash within a step adds little where messages can be lost, so only a variant that lists it gets it.
        let is_needed = kind.word != "halfway" || self.only.is_some();
        let is_repair = kind.lines == HEAL && self.only.is_some();
        is_needed && (self.allows_word(kind.word) || is_repair || (has_fix && is_possible))
    }

    /// The options of a `network` line, without those that bring about an excluded fault.
    pub fn network(&self, options: &str) -> String {
        let is_allowed = |option: &&str| match option.split('=').next() {
            Some("loss") => !self.excluded.contains(FaultKind::Drop),
            Some("duplication") => !self.excluded.contains(FaultKind::Duplicate),
            Some("reordering") if self.model.has_ordered_links => false,
            // With jitter, a message overtakes an older one on another link.
            Some("reordering" | "jitter") => !self.excluded.contains(FaultKind::Delay),
            _ => true,
        };
        options.split(' ').filter(is_allowed).collect::<Vec<_>>().join(" ")
    }

    /// The bounds of an untimed search, without the kinds of steps that are excluded.
    pub fn scope(&self, mut scope: Scope) -> Scope {
        let kinds = [
            (Budget::Timers, FaultKind::Force),
            (Budget::Crashes, if self.model.lost_disks_max > 0 { FaultKind::Wipe } else { FaultKind::Crash }),
            (Budget::Restarts, FaultKind::Restart),
            (Budget::Duplicates, FaultKind::Duplicate),
            (Budget::Links, FaultKind::Cut),
        ];
        for (budget, _) in kinds.into_iter().filter(|(_, kind)| self.excluded.contains(*kind)) {
            scope = scope.with(budget, 0).expect("no scope is too small");
        }
        scope
    }

    /// Whether only runs in which time passes can show much of the protocol.
    pub fn needs_time(&self) -> bool {
        self.model.has_timing || self.excluded.overlaps(FaultSet::of(&[FaultKind::Force, FaultKind::Delay]))
    }

    /// Actions that make each clock as fast or as slow as the timing assumption allows.
    pub fn drifting_clocks(&self, nodes: &[String], rng: &mut SimRng) -> Vec<String> {
        let drift = u64::from(self.drift_percent.unwrap_or(0));
        let drifting = nodes.iter().filter(|_| drift > 0 && !self.excluded.contains(FaultKind::Clock));
        drifting.map(|node| format!("clock {node} {}%", 100 - drift + 2 * drift * rng.between(0, 1))).collect()
    }
}

/// The other faults that a word of a `chaos` line brings about.
fn side_effects(word: &str) -> FaultSet {
    FaultKind::of_word(word).map_or(FaultSet::NONE, |kind| kind.info().side_effects)
}
