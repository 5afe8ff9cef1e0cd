//! Random runs in epochs. Each epoch has its own partition and a few requests, and some of its messages, or copies of
//! them, arrive only when a later partition heals.
//!
//! Single faults at random times hardly ever keep several related messages in flight while the cluster moves on. A
//! congested link or a retransmitting proxy does just that, and a safe protocol has to tolerate it.

use super::faults::Faults;
use super::player::Player;
use crate::lab::fault_kinds::Fault;
use crate::lab::swarm::template::{chance, pick};
use crate::network::{EnvelopeId, SimRng};
use crate::scenario::write_action;
use crate::world::Action;

/// The epochs of a run, after the one in which the cluster starts.
const EPOCHS: (u64, u64) = (2, 5);
/// The requests in an epoch.
const REQUESTS: (u64, u64) = (2, 16);
/// The length of a short epoch, in message delays. A long one lasts for one to two of the longest timeout.
const SHORT_HOPS: (u64, u64) = (2, 20);
/// The fault that lasts for an epoch is drawn from these.
const LASTING: [Option<Fault>; 8] = {
    use Fault::{Crash, Cut, CutOneWay, Isolate, Partition};
    [None, None, Some(Isolate), Some(Isolate), Some(Partition), Some(Cut), Some(CutOneWay), Some(Crash)]
};
/// The share of an epoch's messages that are late is drawn from these.
const LATE_PERCENTS: [u32; 4] = [0, 25, 100, 100];
/// How often they outlast the next epoch too.
const OUTLAST_PERCENT: u32 = 75;

/// Which messages of an epoch are late.
#[derive(Default)]
struct Late {
    percent: u32,
    /// Whether the message also arrives on time.
    is_copy: bool,
    /// The earliest and the latest arrival. If they are equal, the messages keep their order.
    arrival_ms: (u64, u64),
}

struct Run<'r, 'p> {
    player: &'r mut Player<'p>,
    faults: &'r mut Faults,
    rng: &'r mut SimRng,
    late: Late,
    /// The newest message for which it is decided whether it is late.
    newest: Option<EnvelopeId>,
    /// For each node, the messages that it has sent or been sent in this epoch.
    traffic: Vec<u32>,
}

/// Plays the epochs of one run. At the end all faults are healed and all late messages have arrived.
pub fn play(player: &mut Player<'_>, faults: &mut Faults, rng: &mut SimRng) {
    let (world, start_ms) = (player.world(), player.next_line_ms());
    let hop_ms = world.network().options.latency_ms.max(1);
    let timer_ms = world.timers().map(|(due_ms, ..)| due_ms.saturating_sub(start_ms)).max().unwrap_or(0);
    let timer_ms =
        if faults.timer_ms_max > 2 * timer_ms { rng.between(timer_ms, faults.timer_ms_max) } else { timer_ms };
    let timeout_ms = timer_ms.min(player.timeout_ms / 2).max(SHORT_HOPS.1 * hop_ms);
    let mut bounds = vec![start_ms + timeout_ms];
    for _ in 0..rng.between(EPOCHS.0, EPOCHS.1) {
        let (least_ms, most_ms) =
            if chance(rng, 50) { (SHORT_HOPS.0 * hop_ms, SHORT_HOPS.1 * hop_ms) } else { (timeout_ms, 2 * timeout_ms) };
        bounds.push(bounds[bounds.len() - 1] + rng.between(least_ms, most_ms));
    }
    let traffic = vec![0; world.roster().len()];
    let mut run = Run { player, faults, rng, late: Late::default(), newest: None, traffic };
    // Late messages arrive within one message delay of a heal, and so before those that the heal lets through.
    for (index, start_ms) in bounds.iter().enumerate() {
        run.inject(*start_ms, Fault::Heal);
        run.run_before(start_ms + hop_ms);
        if let [end_ms, later @ ..] = &bounds[index + 1..] {
            let arrival_ms = *later.first().filter(|_| chance(run.rng, OUTLAST_PERCENT)).unwrap_or(end_ms);
            run.late = run.draw_late(arrival_ms, hop_ms);
            run.epoch(start_ms + hop_ms, *end_ms);
            run.late = Late::default();
        }
    }
    faults.busiest = None;
}

impl Run<'_, '_> {
    fn draw_late(&mut self, arrival_ms: u64, hop_ms: u64) -> Late {
        let percent = *pick(self.rng, &LATE_PERCENTS).expect("the list is not empty");
        Late {
            percent: if self.faults.allows(Fault::Delay) { percent } else { 0 },
            is_copy: self.faults.allows(Fault::Duplicate) && chance(self.rng, 50),
            arrival_ms: (arrival_ms, arrival_ms + if chance(self.rng, 50) { 0 } else { hop_ms - 1 }),
        }
    }

    fn epoch(&mut self, start_ms: u64, end_ms: u64) {
        self.faults.busiest = self.player.world().roster().ids().max_by_key(|node| self.traffic.get(node.index()));
        self.traffic.fill(0);
        let lasting = pick(self.rng, &LASTING).copied().flatten().filter(|fault| self.faults.allows(*fault));
        for fault in lasting.into_iter().chain(chance(self.rng, 50).then_some(Fault::Timeout)) {
            self.inject(start_ms, fault);
        }
        let count = self.rng.between(REQUESTS.0, REQUESTS.1);
        let mut times: Vec<u64> = (0..count).map(|_| self.rng.between(start_ms, end_ms - 1)).collect();
        times.sort_unstable();
        for at_ms in times {
            self.inject(at_ms, Fault::Request);
        }
        self.run_before(end_ms);
    }

    fn inject(&mut self, at_ms: u64, fault: Fault) {
        self.run_before(at_ms);
        for words in self.faults.lines(fault, self.player, self.rng) {
            self.player.take((at_ms, words));
        }
    }

    /// Plays the events before a time, and decides for each message as soon as it is sent whether it is late.
    fn run_before(&mut self, end_ms: u64) {
        loop {
            let at_ms = self.player.next_line_ms();
            if at_ms > end_ms {
                return;
            }
            self.player.run_until(at_ms - 1);
            let envelopes = self.player.world().network().envelopes();
            let sent: Vec<_> =
                envelopes.filter(|it| Some(it.id) > self.newest).map(|it| (it.id, [it.from, it.to])).collect();
            for (envelope, ends) in sent {
                for node in ends {
                    self.traffic.get_mut(node.index()).into_iter().for_each(|count| *count += 1);
                }
                if chance(self.rng, self.late.percent) {
                    self.hold(at_ms, envelope);
                }
            }
            self.newest = self.newest.max(self.player.world().network().envelopes().map(|it| it.id).max());
            if !self.player.step(end_ms - 1) {
                return;
            }
        }
    }

    fn hold(&mut self, at_ms: u64, envelope: EnvelopeId) {
        let Some(due_ms) = self.player.world().network().envelope(envelope).map(|it| it.due_ms) else { return };
        let by_ms = self.rng.between(self.late.arrival_ms.0, self.late.arrival_ms.1).saturating_sub(due_ms);
        let copy = self.late.is_copy.then_some(Action::Duplicate { envelope });
        for action in copy.into_iter().chain([Action::Delay { envelope, by_ms }]).filter(|_| by_ms > 0) {
            let words = write_action(self.player.world(), &action);
            self.player.take((at_ms, words));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::super::{SearchConfig, start_point::StartPoint};
    use super::*;
    use crate::scenario::read_with;
    use crate::world::Status;

    #[test]
    fn copies_outlast_a_partition_and_every_run_ends_healed() {
        let scenario = read_with(&crate::testing::registry(), "protocol raft\nnodes a b c\nrun 1s", None).unwrap();
        let point = StartPoint::new(&scenario, 1, &SearchConfig::default()).unwrap();
        let mut outlasting = 0;
        for seed in 0..10 {
            let mut player = Player::new(&point, point.timeline.here(), &[]);
            play(&mut player, &mut Faults::new(scenario.info().unwrap(), &[], false), &mut SimRng::new(seed));
            let (world, network) = (player.world(), player.world().network());
            assert!(network.cuts().next().is_none(), "seed {seed}");
            assert!(world.machines().all(|(_, machine)| machine.status() == Status::Running), "seed {seed}");
            assert!(network.envelopes().all(|it| it.due_ms <= world.now_ms() + 2 * network.options.latency_ms));

            // A copy that is in flight from before a cut until after it.
            let mut replay = Player::new(&point, point.timeline.here(), &[]);
            let mut copied_ms = Vec::new();
            for (at_ms, words) in &player.lines {
                replay.take((*at_ms, words.clone()));
                let network = replay.world().network();
                if words.starts_with("duplicate") {
                    copied_ms.push(*at_ms);
                } else if words == "merge" {
                    let cut_ms = replay.lines.iter().rfind(|(_, words)| words.starts_with("cut")).map_or(0, |it| it.0);
                    let is_old = |sent_ms: u64| sent_ms < cut_ms && copied_ms.contains(&(sent_ms + 1));
                    outlasting += network.envelopes().filter(|it| is_old(it.sent_ms)).count();
                }
            }
        }
        assert!(outlasting > 10, "{outlasting}");
    }
}
