//! Decides when the faults and requests of a timed run happen: a few single ones, many in epochs, or the one outage
//! of a sweep.
//!
//! Single faults hardly ever keep several related messages in flight while the cluster moves on, as a congested link or
//! a retransmitting proxy does. So each epoch has its own partition and a few requests, and some of its messages, or
//! copies of them, arrive only when a later partition heals.
//!
//! Single faults come right after messages and state changes as well as at random times, and requests come singly and
//! in bursts. A run in epochs has two to five of them, and each draws:
//!
//! - its length: 2 to 20 message delays, or one to two of the longest timeout, which earlier runs may have revealed;
//! - a fault that lasts until its end: none, an isolated node, a partition, a link cut in one or both directions, or a
//!   crash, unless the workload excludes it;
//! - one early timeout, or none;
//! - 2 to 16 requests of the workload, at random times;
//! - its late messages: none, a quarter or all of those sent in it, either the messages themselves or copies;
//! - when they arrive: when its own fault is healed or, more often, that of the next epoch; in order or shuffled.
//!
//! Faults and requests prefer the node with the most messages in the previous epoch, which is usually the leader.

use super::faults::Faults;
use crate::network::{EnvelopeId, SimRng};
use crate::node::NodeId;
use crate::timed::Runner;
use crate::timed::fault_kinds::{FILTER, HEAL, REQUEST, TIMEOUT};
use crate::timed::template::{chance, pick};

use crate::world::Action;

const SINGLE_FAULTS_MAX: u64 = 8;
/// The most requests in a burst or an epoch, and the most epochs in a run.
const REQUESTS_MAX: u64 = 16;
const EPOCHS_MAX: u64 = 5;
/// The longest short epoch, in message delays. A long one lasts for one to two of the longest timeout.
const SHORT_HOPS_MAX: u64 = 20;

#[derive(Default)]
struct Epoch {
    /// The share of its messages that are late, and whether they also arrive on time.
    late_percent: u32,
    is_copy: bool,
    /// The earliest and the latest arrival. If they are equal, the messages keep their order.
    arrival_ms: (u64, u64),
    /// The sender and the receiver of each of its messages.
    traffic: Vec<NodeId>,
}

pub struct Scheduler {
    pub faults: Faults,
    pub rng: SimRng,
    epoch: Epoch,
    /// The newest message for which it is decided whether it is late.
    newest: Option<EnvelopeId>,
}

impl Scheduler {
    pub fn new(faults: Faults, seed: u64) -> Self {
        Self { faults, rng: SimRng::new(seed), epoch: Epoch::default(), newest: None }
    }

    /// Injects a few faults of a few kinds: one that is rare among all kinds is common among a few (swarm testing, Groce
    /// et al. 2012). Most fresh runs settle first. Early runs have no filters, which make counterexamples hard to read.
    pub fn play_single_faults(&mut self, runner: &mut Runner<'_>, is_fresh: bool, is_early: bool, must_heal: bool) {
        let rng = &mut self.rng;
        if chance(rng, if is_fresh { 75 } else { 25 }) {
            let until_ms = runner.next_line_ms() + runner.timeout_ms / 2;
            while runner.is_unsettled() && runner.step(until_ms) {}
            runner.run_until(runner.next_line_ms() + rng.between(0, 1_500));
        }
        let kinds = self.faults.allowed.iter().filter(|kind| kind.single > 0 && (!is_early || kind.lines != FILTER));
        let kinds = kinds.filter(|kind| chance(rng, if kind.lines == REQUEST { 75 } else { 30 }));
        let kinds: Vec<&str> = kinds.flat_map(|kind| vec![kind.lines; kind.single]).collect();
        let count = rng.between(1, SINGLE_FAULTS_MAX);
        let mut faults: Vec<&str> = (0..count).filter_map(|_| pick(rng, &kinds).copied()).collect();
        faults.extend((must_heal || chance(rng, 50)).then_some(HEAL));
        // A stalled cluster may show only once something is asked of it.
        faults.extend(chance(rng, 50).then_some(REQUEST));
        for fault in faults {
            let at_ms = self.wait(runner, fault.contains("{message"));
            let count = if fault == REQUEST && chance(&mut self.rng, 15) { REQUESTS_MAX } else { 1 };
            for _ in 0..count {
                self.inject(runner, at_ms, fault);
            }
        }
        self.epoch = Epoch::default();
        self.newest = None;
    }

    /// Lets the run go on for a random time, or number of events or of state changes. Returns the time for the fault.
    fn wait(&mut self, runner: &mut Runner<'_>, needs_message: bool) -> u64 {
        let rng = &mut self.rng;
        let longest_ms = runner.timeout_ms / 2;
        let (mut events, mut changes, wait_ms) = match rng.between(0, 9) {
            0 | 1 => (0, 0, 0),
            2 | 3 => (rng.between(1, 8), 0, 0),
            4 => (rng.between(1, 40), 0, 0),
            5 | 6 => (0, rng.between(1, 3), 0),
            7 => (0, 0, rng.between(1, 2_000)),
            8 => (0, 0, rng.between(0, longest_ms / 3)),
            _ => (0, 0, rng.between(0, longest_ms)),
        };
        let earliest_ms = runner.next_line_ms() + wait_ms;
        runner.run_until(earliest_ms - 1);
        while (events + changes > 0 || (needs_message && runner.world().network().envelopes_len() == 0))
            && runner.step(earliest_ms + longest_ms)
        {
            let has_changed = runner.run.step().is_some_and(|step| step.key_fields.0 != step.key_fields.1);
            events = events.saturating_sub(1);
            changes = changes.saturating_sub(has_changed.into());
        }
        runner.next_line_ms().max(earliest_ms)
    }

    /// Injects a fault while the messages of a request at `asked_ms` are in flight. Returns its time.
    pub fn interrupt(&mut self, runner: &mut Runner<'_>, asked_ms: u64, fault: &str) -> u64 {
        let at_ms = asked_ms + self.rng.between(0, 2 * runner.world().network().options.latency_ms);
        self.inject(runner, at_ms, fault);
        at_ms
    }

    /// At the end all faults are healed and all late messages have arrived.
    pub fn play_epochs(&mut self, runner: &mut Runner<'_>) {
        let world = runner.world();
        let start_ms = runner.next_line_ms();
        let rng = &mut self.rng;
        let hop_ms = world.network().options.latency_ms.max(1);
        let seen_ms = self.faults.timer_ms_max;
        let timer_ms = world.timers().map(|(due_ms, ..)| due_ms.saturating_sub(start_ms)).max().unwrap_or(0);
        let timer_ms = if seen_ms > 2 * timer_ms { rng.between(timer_ms, seen_ms) } else { timer_ms };
        let long_ms = timer_ms.min(runner.timeout_ms / 2).max(SHORT_HOPS_MAX * hop_ms);
        let mut bounds = vec![start_ms + long_ms];
        for last in 0..rng.between(2, EPOCHS_MAX) as usize {
            let length_ms =
                if chance(rng, 50) { (2 * hop_ms, SHORT_HOPS_MAX * hop_ms) } else { (long_ms, 2 * long_ms) };
            bounds.push(bounds[last] + rng.between(length_ms.0, length_ms.1));
        }
        // Late messages arrive within one message delay of a heal, and so before those that the heal lets through.
        for (index, start_ms) in bounds.iter().enumerate() {
            self.inject(runner, *start_ms, HEAL);
            self.epoch.late_percent = 0;
            self.run_before(runner, start_ms + hop_ms);
            if let [end_ms, later @ ..] = &bounds[index + 1..] {
                let arrival_ms = match later.first() {
                    Some(later_ms) if chance(&mut self.rng, 75) => *later_ms,
                    _ => *end_ms,
                };
                let spread_ms = if chance(&mut self.rng, 50) { 0 } else { hop_ms - 1 };
                self.play_epoch(runner, start_ms + hop_ms, *end_ms, (arrival_ms, arrival_ms + spread_ms));
            }
        }
        self.epoch = Epoch::default();
        self.newest = None;
        self.faults.busiest = None;
    }

    fn play_epoch(&mut self, runner: &mut Runner<'_>, start_ms: u64, end_ms: u64, arrival_ms: (u64, u64)) {
        let rng = &mut self.rng;
        let kinds = &self.faults.allowed;
        let traffic = &self.epoch.traffic;
        let allows = |word| kinds.iter().any(|kind| kind.word == word);
        self.faults.busiest =
            runner.world().roster().ids().max_by_key(|node| traffic.iter().filter(|it| *it == node).count());
        let late_percent = match pick(rng, &[0, 25, 100, 100]) {
            Some(percent) if allows("delay") => *percent,
            _ => 0,
        };
        let is_copy = allows("duplicate") && chance(rng, 50);
        self.epoch = Epoch { late_percent, is_copy, arrival_ms, traffic: Vec::new() };
        let lasting: Vec<&str> = kinds.iter().flat_map(|kind| vec![kind.lines; kind.lasting]).collect();
        let mut plan = Vec::from_iter(pick(rng, &lasting).map(|fault| (start_ms, *fault)));
        if allows("force") && chance(rng, 50) {
            plan.push((start_ms, TIMEOUT));
        }
        plan.extend((0..rng.between(2, REQUESTS_MAX)).map(|_| (rng.between(start_ms, end_ms - 1), REQUEST)));
        plan.sort_by_key(|(at_ms, _)| *at_ms);
        for (at_ms, fault) in plan {
            self.inject(runner, at_ms, fault);
        }
    }

    fn inject(&mut self, runner: &mut Runner<'_>, at_ms: u64, fault: &str) {
        self.run_before(runner, at_ms);
        self.faults.inject(fault, at_ms, runner, &mut self.rng);
    }

    /// Plays the events before a time, and decides for each message as soon as it is sent whether it is late.
    fn run_before(&mut self, runner: &mut Runner<'_>, end_ms: u64) {
        let Self { rng, epoch, newest, .. } = self;
        while let Some(at_ms) = Some(runner.next_line_ms()).filter(|at_ms| *at_ms <= end_ms) {
            runner.run_until(at_ms - 1);
            let sent = runner.world().network().envelopes().filter(|it| Some(it.id) > *newest);
            for (envelope, due_ms, ends) in Vec::from_iter(sent.map(|it| (it.id, it.due_ms, [it.from, it.to]))) {
                epoch.traffic.extend(ends);
                let by_ms = rng.between(epoch.arrival_ms.0, epoch.arrival_ms.1).saturating_sub(due_ms);
                let is_late = by_ms > 0 && chance(rng, epoch.late_percent);
                if !is_late {
                    continue;
                }
                let copy = epoch.is_copy.then_some(Action::Duplicate { envelope });
                for action in copy.into_iter().chain([Action::Delay { envelope, by_ms }]) {
                    runner.apply(at_ms, action);
                }
            }
            *newest = runner.world().network().envelopes().map(|it| it.id).max().max(*newest);
            if !runner.step(end_ms - 1) {
                return;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{play, read_with};
    use crate::timed::{FaultPolicy, Line, runner::Deadlines};
    use crate::world::Status;

    /// An impossible line is skipped, so a misspelt row would inject nothing.
    #[test]
    fn each_kind_of_fault_has_only_possible_lines_for_some_seed() {
        let script = "protocol raft\nnodes a b c d\nat 1s crash d\nat 1s pause c\nat 1s force no_leader at a\nrun 1s";
        let scenario = read_with(&crate::testing::registry(), script, None).unwrap();
        let (policy, events) = (FaultPolicy::new(scenario.info().unwrap()), 0.into());
        let start = (&scenario, &policy, play(&scenario, 1).unwrap().timeline.here().clone());
        let mut faults = Faults::new(scenario.info().unwrap(), &[], true);
        for kind in faults.allowed.clone() {
            let is_whole = |seed| {
                let mut runner = Runner::new(start.clone(), Vec::new(), Deadlines::Never, &events);
                let lines = faults.lines(kind.lines, &runner, &mut SimRng::new(seed));
                lines.iter().for_each(|words| runner.take(1_001, words.clone()));
                runner.lines.len() == lines.len() && lines.len() >= kind.lines.split("; ").count().min(3)
            };
            assert!((0..100).any(is_whole), "{}", kind.lines);
        }
    }

    #[test]
    fn copies_outlast_a_partition_and_every_run_ends_healed() {
        let scenario = read_with(&crate::testing::registry(), "protocol raft\nnodes a b c\nrun 1s", None).unwrap();
        let (policy, events) = (FaultPolicy::new(scenario.info().unwrap()), 0.into());
        let start = (&scenario, &policy, play(&scenario, 1).unwrap().timeline.here().clone());
        let mut outlasting = std::collections::BTreeSet::new();
        for seed in 0..30 {
            let mut runner = Runner::new(start.clone(), Vec::new(), Deadlines::Never, &events);
            Scheduler::new(Faults::new(scenario.info().unwrap(), &[], false), seed).play_epochs(&mut runner);
            let (world, network) = (runner.world(), runner.world().network());
            assert!(network.cuts().next().is_none(), "seed {seed}");
            assert!(world.machines().all(|(_, machine)| machine.status() == Status::Running), "seed {seed}");
            assert!(network.envelopes().all(|it| it.due_ms <= world.now_ms() + 2 * network.options.latency_ms));

            // A copy that is in flight from before a cut until after it.
            let mut replay = Runner::new(start.clone(), Vec::new(), Deadlines::Never, &events);
            let mut copied_ms = Vec::new();
            for Line { at_ms, words, .. } in &runner.lines {
                replay.take(*at_ms, words.clone());
                let network = replay.world().network();
                if words.starts_with("duplicate") {
                    copied_ms.push(*at_ms);
                } else if words == "merge" {
                    let cut_ms = replay.lines.iter().rfind(|it| it.words.starts_with("cut")).map_or(0, |it| it.at_ms);
                    let is_old = |sent_ms: u64| sent_ms < cut_ms && copied_ms.contains(&(sent_ms + 1));
                    outlasting.extend(network.envelopes().filter(|it| is_old(it.sent_ms)).map(|it| (seed, it.id)));
                }
            }
        }
        assert!(outlasting.len() > 10, "{outlasting:?}");
    }
}
