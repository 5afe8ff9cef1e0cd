//! The random driver: it turns a seed into a script, plays the script, and shrinks it if it fails.
//!
//! A [`Workload`] describes the clients, a [`Profile`] the network and the machines, and the faults themselves are
//! drawn by the script's `chaos` line. The same seed gives the same script on every platform.

mod churn;
mod crashes;
mod play;
mod profile;
mod reconfiguration;
mod recovery;
mod searched;
mod shrink;
mod trial;
mod variation;

use consensus_lab_api::loaded::WorkloadVariant;

use crate::info::{PropertyInfo, PropertyKind, ProtocolInfo};
use crate::module::{Module, Transport};
use crate::network::SimRng;
use crate::registry::Registry;
use crate::scenario::Diagnostic;
use crate::system_model::FaultKind;
use crate::timed::sizes::draw_size;
use crate::timed::workload::{actions_of, draw_nodes, node_names, receivers, redirected, size_values, victims};
use crate::timed::{FaultPolicy, Header, Line, Schedule, settle::READY_MS};
use crate::view::Workload;

pub use crate::checker::timing_note::assumption_notes;
pub use crate::timed::script::Violation;
use crate::timed::template::{chance, expand, pick};
pub use crate::timed::workload_check::check_workload;
pub use crate::timed::{
    Outcome, Reason, Tally,
    coverage::Evidence,
    reach::{Gap, Reach, Sample},
    script::Judged,
};
pub use churn::ChurnPace;
pub use play::judge_script;
pub use play::{Report, run};
pub use profile::Profile;
pub use shrink::{shrink, shrink_by};
pub use variation::vary;

/// The longest time between two steps of an action.
const STEP_MS_MAX: u64 = 200;
/// A protocol may register a client on its first request, so that one is retried. In case all tries are lost, a client
/// is replaced after a while.
const FIRST_REQUEST_TRIES: usize = 4;
const REQUESTS_PER_CLIENT: u64 = 30;
/// The probability that a run loses each of the disks that it may.
const LOST_DISK_PERCENT: u32 = 60;
/// One seed in this many is a burst.
const BURST_PERIOD: u64 = 4;
/// If the first request decides everything, it comes at most this long before the faults: a few message delays.
const HEAD_START_MS_MAX: u64 = 60;

/// A client that numbers its requests and issues them one at a time.
#[derive(Default)]
struct Client {
    serial: u64,
    busy_until_ms: u64,
}

/// A generator of scripts for one protocol over one transport.
#[derive(Clone, Debug)]
pub struct Swarm {
    /// The network and the faults.
    pub profile: Profile,
    /// The protocol's own workload, unless the caller changes it.
    pub workload: Workload,
    /// Rule switches for every script, such as `-vote_once`. They do not change what a seed draws.
    pub rules: String,
    /// Further lines for every script, such as `at 1s clock a 150%`.
    pub lines: Vec<String>,
    module: Module,
    info: ProtocolInfo,
}

impl Swarm {
    /// A generator with the protocol's own workload and rules.
    ///
    /// # Errors
    /// The registry does not have the module.
    pub fn new(registry: &Registry, module: &'static Module, profile: Profile) -> Result<Self, Diagnostic> {
        let info = registry.info(module.key).ok_or_else(|| Diagnostic::absent_from(registry, module))?.clone();
        let workload = info.workload;
        Ok(Self { profile, workload, rules: String::new(), lines: Vec::new(), module: *module, info })
    }

    /// Generates the script for a seed: faults and requests, then recovery and time to converge. It checks the
    /// invariants at every frame, the other properties after convergence, and finally the protocol's progress check
    /// (its proof).
    pub fn script(&self, seed: u64) -> String {
        self.draw(seed).1
    }

    /// The script, after its header as data.
    fn draw(&self, seed: u64) -> (Header, String) {
        let Self { workload, info, .. } = self;
        let (profile, is_burst) = self.profile_of(seed);
        let (profile, variant) = (&profile, self.variant_of(seed));
        let rng = &mut SimRng::new(seed);
        let (min, max) = workload.nodes.unwrap_or((info.proof.nodes_min, info.proof.nodes_min.max(5)));
        let size = draw_size(rng, min.max(1), max);
        let names = node_names(size + usize::from(workload.spares));
        let sizes = size_values(size);
        let end_ms = profile.start_ms + rng.between(profile.duration_ms.0, profile.duration_ms.1);
        let spacing_ms = rng.between(0, 100.min(READY_MS / names.len() as u64));

        let begin_ms = if is_burst { profile.start_ms } else { READY_MS };
        let times =
            (0..rng.between(profile.actions.0, profile.actions.1)).map(|_| rng.between(begin_ms, end_ms)).collect();
        let mut plan = self.client_actions(rng, &names, times, end_ms);
        let spawn = |name| Line::new(spacing_ms * size as u64, format!("spawn {name} through {}", names[0]));
        plan.splice(0..0, names[size..].iter().map(spawn));
        let policy =
            &FaultPolicy::of_variant(info, variant.faults.as_deref().filter(|_| !profile.is_beyond_fault_model));
        plan.extend(policy.drifting_clocks(&names, rng).into_iter().map(|action| Line::new(READY_MS, action)));
        let chaos_ms = self.lead_in(seed, profile, &names, policy, end_ms, &mut plan);
        if let Some(chaos) = profile.chaos_line(rng, &sizes, policy, end_ms - chaos_ms) {
            plan.push(Line::new(chaos_ms, chaos));
        }
        plan.extend(self.lost_disks(rng, policy, &names, profile.start_ms, end_ms));
        plan.extend(self.membership_changes(seed, names.len(), end_ms));
        let mut rules = Vec::new();
        for rule in workload.optional_rules {
            let (is_off, is_switched, at_ms) = (chance(rng, 25), chance(rng, 20), rng.between(READY_MS, end_ms));
            if self.rules.split_whitespace().all(|word| word.trim_start_matches(['+', '-']) != *rule) {
                rules.extend(is_off.then(|| format!("-{rule}")));
                plan.extend(
                    is_switched.then(|| Line::new(at_ms, format!("rule {rule} {}", if is_off { "on" } else { "off" }))),
                );
            }
        }
        rules.push(self.rules.clone());
        let (settled_ms, proof) = self.recover(rng, &names, end_ms, &mut plan);
        plan.sort_by_key(|line| line.at_ms);

        let or = |own: &'static str, usual| if own.is_empty() { usual } else { own };
        // A variant's own network is part of what it declares.
        let network = |options: String| {
            if variant.network.is_empty() { policy.network(&options) } else { options }
        };
        let title = format!("{}, profile {}, seed {seed}", self.module.words(), profile.name);
        let header = Header {
            spacing_ms: Some(spacing_ms),
            params: expand(or(variant.params, workload.params), &sizes, rng),
            rules: rules.join(" "),
            network: network(expand(or(variant.network, profile.network), &sizes, rng)),
            more: self.lines.clone(),
            ..Header::new(title, &self.module, &names[..size], seed)
        };
        // The proof's request could repair what a property is about, so the properties are checked before it.
        let (run_ms, when) = match proof {
            Some(_) => (settled_ms + (settled_ms - end_ms) / 2, format!("at {}ms ", settled_ms - 1)),
            None => (settled_ms, String::new()),
        };
        let expectations = self.expectations(&when).chain(proof).collect();
        let schedule = Schedule {
            header: header.to_string(),
            lines: plan,
            end_ms: Some(run_ms),
            expectations,
            verdict: String::new(),
        };
        (header, schedule.to_string())
    }

    fn has_proof(&self) -> bool {
        !self.profile.is_beyond_fault_model && self.workload.ends_with_proof && !self.info.proof.shows.is_empty()
    }

    fn is_one_shot(&self) -> bool {
        self.info.loaded.as_ref().is_some_and(|loaded| loaded.is_one_shot())
    }

    /// The profile of a seed, and whether it is a burst. Faults at a slow pace seldom fall into the few milliseconds
    /// that a request takes, so some runs are short and dense: all of them if only the first request matters.
    fn profile_of(&self, seed: u64) -> (Profile, bool) {
        let burst = self.profile.burst().filter(|_| self.is_one_shot() || seed % BURST_PERIOD == BURST_PERIOD - 1);
        (burst.unwrap_or(self.profile), burst.is_some())
    }

    /// Plans what has to come before the `chaos` line, lest its faults stop the protocol before it has done any work.
    /// Returns the time of that line.
    fn lead_in(
        &self,
        seed: u64,
        profile: &Profile,
        names: &[String],
        policy: &FaultPolicy,
        end_ms: u64,
        plan: &mut Vec<Line>,
    ) -> u64 {
        // Where each run draws its own faults, enough runs are mild.
        if profile.faults_percent < 100 {
            return profile.start_ms;
        }
        let rng = &mut SimRng::new(seed.rotate_left(32));
        if self.is_one_shot() {
            plan.extend(self.client_actions(rng, names, vec![profile.start_ms], end_ms));
            return end_ms.min(profile.start_ms + rng.between(1, HEAD_START_MS_MAX));
        }
        let has_restarts = profile.faults.contains("crash") && policy.allows_in_chaos("crash");
        let Some(tolerance) = self.info.tolerance.filter(|it| it.counts_restarted && has_restarts) else {
            return profile.start_ms;
        };
        let middle_ms = profile.start_ms.midpoint(end_ms);
        let victims: Vec<String> = victims(&self.info, names, FaultKind::Crash).into_iter().cloned().collect();
        let count = tolerance.down.of(victims.len());
        plan.extend(crashes::of_few_nodes(rng, &victims, count, (profile.start_ms, middle_ms)));
        middle_ms
    }

    /// The variant of the workload that a seed uses, counted from 1. The workload itself takes its turn as 0.
    pub fn variant_number(&self, seed: u64) -> usize {
        let count = self.info.loaded.as_ref().map_or(0, |loaded| loaded.workload_variants().len());
        // Another RNG than the script's keeps the choice independent of the bursts.
        SimRng::new(!seed).between(0, count as u64) as usize
    }

    fn variant_of(&self, seed: u64) -> WorkloadVariant {
        let mut all = vec![WorkloadVariant::default()];
        all.extend(self.info.loaded.iter().flat_map(|loaded| loaded.workload_variants()));
        all.swap_remove(self.variant_number(seed))
    }

    /// An action of the workload at each of these times.
    fn client_actions(&self, rng: &mut SimRng, names: &[String], mut times: Vec<u64>, end_ms: u64) -> Vec<Line> {
        let actions = actions_of(&self.workload, &self.info);
        times.sort_unstable();
        let (mut plan, mut clients) = (Vec::new(), Vec::<Client>::new());
        for (n, mut at_ms) in (1..).zip(times) {
            let Some(action) = pick(rng, &actions) else { break };
            let is_idle = |client: &Client| client.busy_until_ms <= at_ms && client.serial < REQUESTS_PER_CLIENT;
            let index = clients.iter().position(is_idle).unwrap_or_else(|| {
                clients.push(Client::default());
                clients.len() - 1
            });
            let (client, is_numbered) = (&mut clients[index], action.contains("{serial}"));
            client.serial += u64::from(is_numbered);
            let mut values = vec![
                ("key", expand("{x|y}", &[], rng)),
                ("n", n.to_string()),
                ("client", format!("c{index}")),
                ("serial", client.serial.to_string()),
            ];
            for _ in 0..if is_numbered && client.serial == 1 { FIRST_REQUEST_TRIES } else { 1 } {
                values.splice(4.., draw_nodes(rng, names));
                for step in expand(action, &values, rng).split("; ").filter(|step| !step.contains("{other}")) {
                    plan.push(Line::new(at_ms, redirected(&self.info, names, step, rng)));
                    at_ms = end_ms.min(at_ms + rng.between(1, STEP_MS_MAX));
                }
            }
            if is_numbered {
                client.busy_until_ms = at_ms;
            }
        }
        plan
    }

    /// Up to as many lost disks as the protocol asks for, each with a restart.
    fn lost_disks(
        &self,
        rng: &mut SimRng,
        policy: &FaultPolicy,
        names: &[String],
        start_ms: u64,
        end_ms: u64,
    ) -> Vec<Line> {
        let victims = victims(&self.info, names, FaultKind::Wipe);
        let mut plan = Vec::new();
        for _ in 0..self.info.system_model().lost_disks_max {
            if let Some(node) =
                pick(rng, &victims).filter(|_| chance(rng, LOST_DISK_PERCENT) && policy.allows_word("wipe"))
            {
                let at_ms = rng.between(start_ms, end_ms);
                plan.push(Line::new(at_ms, format!("wipe {node}")));
                if policy.allows_word("restart") {
                    plan.push(Line::pinned(end_ms.min(at_ms + rng.between(1, STEP_MS_MAX)), format!("restart {node}")));
                }
            }
        }
        plan
    }

    /// Schedules the recovery after the last fault. Returns the convergence deadline and the proof's expectation.
    fn recover(&self, rng: &mut SimRng, names: &[String], end_ms: u64, plan: &mut Vec<Line>) -> (u64, Option<String>) {
        let mut lines = vec!["network loss=0%".to_owned()];
        if self.module.transport != Transport::Direct {
            // A socket closes when its segments are reordered, so no cluster converges while reordering continues.
            lines.push("network reordering=0%".to_owned());
        }
        for template in self.workload.recovery {
            let nodes = if template.contains("{node}") { names } else { &names[..1] };
            lines.extend(nodes.iter().map(|node| expand(template, &[("node", node.clone())], rng)));
        }
        plan.extend(lines.into_iter().map(|text| Line::pinned(end_ms + 1, text)));

        let receivers = receivers(&self.info, names, self.info.proof.ask);
        let node = *pick(rng, &receivers).expect("some part takes each request, and has a node");
        let settle_ms = self.workload.settle_ms.unwrap_or(2 * self.info.convergence_timeout_ms).max(READY_MS);
        let settled_ms = end_ms + settle_ms;
        if self.profile.is_beyond_fault_model && chance(rng, 50) {
            plan.push(Line::new(end_ms + 1, format!("wipe {node}")));
            plan.push(Line::pinned(end_ms + 200, format!("restart {node}")));
        }
        if !self.has_proof() {
            return (settled_ms, None);
        }
        let proof = self.info.tolerance.and_then(|it| it.proof).unwrap_or(self.info.proof);
        let others = Vec::from_iter(names.iter().filter(|name| *name != node).cloned()).join(" ");
        // A single node has nobody to show it to.
        if others.is_empty() && proof.shows.contains("{others}") {
            return (settled_ms, None);
        }
        let values = [("others", others), ("node", node.clone()), ("n", "0".to_owned())];
        let ask = expand(proof.ask, &values, rng);
        plan.extend((!ask.is_empty()).then(|| Line::pinned(settled_ms, ask)));
        (settled_ms, Some(expand(proof.shows, &values, rng)))
    }

    fn expectations(&self, when: &str) -> impl Iterator<Item = String> {
        let is_promised = move |id: &&str| match self.profile.is_beyond_fault_model {
            true => self.workload.robust_properties.contains(id),
            false => !self.workload.excluded_properties.contains(id),
        };
        let promised = self.info.properties.iter().filter(move |property| is_promised(&property.id));
        promised.map(move |PropertyInfo { id, kind, .. }| match kind {
            PropertyKind::Safety => format!("from 0s property {id}"),
            _ => format!("{when}property {id}"),
        })
    }
}
