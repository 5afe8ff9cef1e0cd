//! One machine: a node's state, its disk, its timers and its clock.

use std::collections::VecDeque;
use std::sync::{Arc, OnceLock};

use super::disk::{Flush, Journal};
use crate::collections::SortedMap;
use crate::model::Model;
use crate::node::{KeyFields, LocalClock, NodeId, ParamError, fingerprint_of};

/// The nominal clock rate, in parts per million.
pub const CLOCK_NOMINAL: u32 = 1_000_000;
/// The valid clock rates: from a tenth to ten times the nominal rate.
pub const CLOCK_RANGE: std::ops::RangeInclusive<u32> = 100_000..=10_000_000;

/// The lifecycle state of a machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Status {
    /// It is processing events.
    Running,
    /// It keeps its state but processes no events.
    Paused,
    /// Only its disk is left.
    Crashed,
    /// It has left the cluster, along with its disk, but can be restarted.
    Left,
}

/// The simulated host of one node.
#[derive(Clone, Debug)]
pub struct Machine<P: Model> {
    pub(super) status: Status,
    pub(super) state: Option<P::State>,
    /// The key fields of `state`, if there is one. A protocol may have to hash much of its state to compute them.
    pub(super) key_fields: KeyFields,
    pub(super) disk: P::Durable,
    pub(super) journal: Journal<P::Durable, P::Write>,
    /// How often the disk was replaced or lost durable writes.
    pub(super) disk_generation: u32,
    pub(super) cluster: Arc<[NodeId]>,
    pub(super) contact: Option<NodeId>,
    pub(super) timers: SortedMap<P::Timer, TimerState>,
    /// The pending writes, oldest first.
    pub(super) flushes: VecDeque<Flush<P>>,
    /// If the disk is corrupt, its contents before the corrupt write.
    pub(super) intact: Option<P::Durable>,
    /// The message count of a pending [`CrashAfter`](super::Action::CrashAfter).
    pub(super) crash_after: Option<u32>,
    pub(super) own: Overrides,
    pub(super) local_clock: LocalClock,
    pub(super) hash: OnceLock<u64>,
}

/// Per-node overrides of parameters, clock rate and disk latency.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Overrides {
    /// Protocol parameters, as ids and values in script syntax.
    pub params: Vec<(String, String)>,
    /// The clock rate, in parts per million.
    pub clock: u32,
    /// The time until a write is durable; `None` uses the default.
    pub disk_ms: Option<u64>,
}

impl Default for Overrides {
    fn default() -> Self {
        Self { params: Vec::new(), clock: CLOCK_NOMINAL, disk_ms: None }
    }
}

impl Overrides {
    /// Applies the overrides to the cluster's parameters.
    pub(super) fn params<P: Model>(&self, all: &P::Params) -> P::Params {
        let mut params = all.clone();
        for (id, value) in &self.params {
            // Each override was validated when it was set. If it now conflicts, the cluster's value wins.
            _ = P::set_param(&mut params, id, value);
        }
        params
    }

    /// Overrides one parameter, or removes all overrides.
    pub(super) fn set_param(&mut self, setting: Option<(String, String)>) {
        let Some((id, value)) = setting else { return self.params.clear() };
        match self.params.iter_mut().find(|(own, _)| *own == id) {
            Some(own) => own.1 = value,
            None => self.params.push((id, value)),
        }
    }

    /// Checks that this override is compatible with the existing ones.
    pub(super) fn check_param<P: Model>(
        &self,
        all: &P::Params,
        (id, value): &(String, String),
    ) -> Result<(), ParamError> {
        P::set_param(&mut self.params::<P>(all), id, value)
    }

    /// Converts a duration on this machine's clock to virtual time.
    pub(super) fn on_clock(&self, duration_ms: u64) -> u64 {
        rescaled(duration_ms, CLOCK_NOMINAL, self.clock)
    }
}

/// Rescales a remaining duration for a change of clock rate.
fn rescaled(duration_ms: u64, from: u32, to: u32) -> u64 {
    if from == to {
        return duration_ms;
    }
    let rescaled_ms = u128::from(duration_ms) * u128::from(from) / u128::from(to.max(1));
    u64::try_from(rescaled_ms).unwrap_or(u64::MAX)
}

/// The state of a timer that has been set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimerState {
    /// When it fires, in virtual milliseconds.
    pub due_ms: u64,
    /// Its total duration.
    pub total_ms: u64,
    pub(super) number: u64,
    /// The remaining time, if it is held.
    pub held_ms: Option<u64>,
    /// The remaining time, if it is idle under the current rules.
    pub(super) idle_ms: Option<u64>,
    /// How often it was extended because its node stayed quiet.
    pub(super) extensions: u32,
}

impl TimerState {
    /// Whether it is neither held nor idle, and so runs while its machine does.
    pub fn runs(&self) -> bool {
        self.held_ms.is_none() && self.idle_ms.is_none()
    }

    /// Whether it is idle under the current rules.
    pub fn rests(&self) -> bool {
        self.idle_ms.is_some()
    }
}

impl TimerState {
    /// Adjusts the remaining time for a change of clock rate.
    pub(super) fn rescale(&mut self, now_ms: u64, from: u32, to: u32) {
        let left_ms = self.due_ms.saturating_sub(now_ms);
        if self.due_ms > now_ms {
            self.due_ms = now_ms.saturating_add(rescaled(left_ms, from, to));
        }
        self.total_ms = rescaled(self.total_ms, from, to);
        for left_ms in [&mut self.held_ms, &mut self.idle_ms].into_iter().flatten() {
            *left_ms = rescaled(*left_ms, from, to);
        }
    }
}

impl<P: Model> Machine<P> {
    /// Creates a machine with an empty disk.
    pub(super) fn new(rules: &P::Rules, cluster: Arc<[NodeId]>, contact: Option<NodeId>) -> Self {
        Self {
            status: Status::Running,
            state: None,
            key_fields: KeyFields::default(),
            disk: P::new_disk(rules),
            journal: Journal::new(P::new_disk(rules), P::write),
            disk_generation: 0,
            cluster,
            contact,
            timers: SortedMap::new(),
            flushes: VecDeque::new(),
            intact: None,
            crash_after: None,
            own: Overrides::default(),
            local_clock: LocalClock::EXACT,
            hash: OnceLock::new(),
        }
    }

    /// The lifecycle state.
    pub fn status(&self) -> Status {
        self.status
    }

    /// The node's volatile state, unless it is down.
    pub fn state(&self) -> Option<&P::State> {
        self.state.as_ref()
    }

    /// The node's durable state.
    pub fn disk(&self) -> &P::Durable {
        &self.disk
    }

    /// How often the disk was replaced or lost durable writes.
    pub fn disk_generation(&self) -> u32 {
        self.disk_generation
    }

    /// Whether the disk is corrupt, which a checksum will detect at the next start.
    pub fn is_damaged(&self) -> bool {
        self.intact.is_some()
    }

    /// The pending writes and the effects that wait for them, oldest first.
    pub fn flushes(&self) -> impl Iterator<Item = &Flush<P>> {
        self.flushes.iter()
    }

    /// How many of the latest durable writes a fault could lose.
    pub fn writes_len(&self) -> u32 {
        self.journal.len()
    }

    /// The number of messages after which a pending mid-step crash happens, if there is one.
    pub fn crash_after(&self) -> Option<u32> {
        self.crash_after
    }

    /// The per-node overrides.
    pub fn own(&self) -> &Overrides {
        &self.own
    }

    /// The member through which the node joins.
    pub fn contact(&self) -> Option<NodeId> {
        self.contact
    }

    /// All of its timers: running, held and idle.
    pub fn timers(&self) -> impl Iterator<Item = (P::Timer, TimerState)> {
        self.timers.iter().map(|(timer, timer_state)| (timer.clone(), *timer_state))
    }

    /// A fingerprint of the state, disk and timers, excluding times. It is cached until the machine changes.
    pub fn fingerprint(&self) -> u64 {
        *self.hash.get_or_init(|| {
            let timers: Vec<(&P::Timer, bool)> =
                self.timers.iter().map(|(timer, timer_state)| (timer, timer_state.held_ms.is_some())).collect();
            let hash = fingerprint_of(&(self.status, &self.state, &self.disk, timers));
            // Disk faults are hashed only if there are any, which keeps recorded fingerprints valid.
            if self.flushes.is_empty() && self.intact.is_none() && self.crash_after.is_none() {
                return hash;
            }
            let flushes: Vec<_> = self.flushes.iter().map(|flush| (&flush.writes, &flush.effects)).collect();
            fingerprint_of(&(hash, flushes, &self.intact, self.crash_after))
        })
    }

    /// Makes the writes of one step durable.
    pub(super) fn write(&mut self, writes: Vec<P::Write>) {
        for (place, write) in writes.into_iter().enumerate() {
            self.journal.write(&mut self.disk, write, place == 0);
        }
    }

    /// Rolls back the last `writes` durable writes.
    pub(super) fn lose(&mut self, writes: u32) {
        if let Some(before) = self.journal.before(writes) {
            self.disk = before;
            self.journal.forget(writes);
            self.disk_generation += u32::from(writes > 0);
        }
    }

    /// Keeps only the first half of one step's writes: the oldest pending step's, or else the last durable one's.
    pub(super) fn tear(&mut self) {
        // The flush stays queued, because the crash uses it to remove the world's schedule entry.
        if let Some(flush) = self.flushes.front() {
            let half = flush.writes.len() / 2;
            self.write(flush.writes.iter().take(half).cloned().collect());
        } else if let Some(writes) = self.journal.writes_of(1) {
            self.lose(writes - writes / 2);
        }
    }

    /// Replaces the disk.
    pub(super) fn replace_disk(&mut self, disk: P::Durable) {
        self.journal = Journal::new(disk.clone(), P::write);
        self.disk = disk;
        self.disk_generation += 1;
        self.intact = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rescaled_duration_is_exact_or_saturates() {
        assert_eq!(rescaled(u64::MAX / 3, 6, 4), u64::MAX / 2);
        assert_eq!(rescaled(u64::MAX, 7, 3), u64::MAX);
    }

    #[test]
    fn the_last_override_of_a_parameter_wins() {
        let mut own = Overrides::default();
        let mut set = |id: &str, value: &str| own.set_param(Some((id.to_owned(), value.to_owned())));
        set("wait", "1s");
        set("size", "5");
        set("wait", "2s");
        let params = [("wait", "2s"), ("size", "5")].map(|(id, value)| (id.to_owned(), value.to_owned()));
        assert_eq!(own.params, params);
        own.set_param(None);
        assert_eq!(own, Overrides::default());
    }
}
