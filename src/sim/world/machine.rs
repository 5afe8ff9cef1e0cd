//! One machine: a node's state, its disk, its timers and its clock.

use std::collections::VecDeque;
use std::sync::{Arc, OnceLock};

use super::disk::{Flush, Journal};
use crate::collections::SortedMap;
use crate::model::Model;
use crate::node::{NodeId, ParamError, fingerprint_of};

/// The speed of a clock that is right, in parts of a million.
pub const CLOCK_RIGHT: u32 = 1_000_000;
/// The slowest and the fastest clock: a tenth and ten times of that.
pub const CLOCK_RANGE: std::ops::RangeInclusive<u32> = 100_000..=10_000_000;

/// How a machine stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Status {
    /// It takes part.
    Running,
    /// It stands still and keeps its memory.
    Paused,
    /// Only its disk is left.
    Crashed,
    /// It has gone, and its disk with it, until somebody starts it again.
    Left,
}

/// A machine that runs, or ran, a node.
#[derive(Clone, Debug)]
pub struct Machine<P: Model> {
    pub(super) status: Status,
    pub(super) state: Option<P::State>,
    pub(super) disk: P::Durable,
    pub(super) journal: Journal<P::Durable, P::Write>,
    /// How often the disk was replaced or lost safe writes.
    pub(super) disk_generation: u32,
    pub(super) cluster: Arc<[NodeId]>,
    pub(super) contact: Option<NodeId>,
    pub(super) alarms: SortedMap<P::Timer, Alarm>,
    /// Writes that are not safe yet, the oldest first.
    pub(super) flushes: VecDeque<Flush<P>>,
    /// What is left of a damaged disk: all before the damage.
    pub(super) sound: Option<P::Durable>,
    /// The machine crashes after so many messages of the first step that sends as many, or any.
    pub(super) crash_after: Option<u32>,
    pub(super) own: Own,
    pub(super) print: OnceLock<u64>,
}

/// What a machine has of its own where others have what all have.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Own {
    /// Parameters of the protocol: ids and values, as a script writes them.
    pub params: Vec<(String, String)>,
    /// How fast its clock runs, in parts of a million.
    pub clock: u32,
    /// How long its disk takes to make a write safe.
    pub disk_ms: Option<u64>,
}

impl Default for Own {
    fn default() -> Self {
        Self { params: Vec::new(), clock: CLOCK_RIGHT, disk_ms: None }
    }
}

impl Own {
    /// The parameters of this machine in a cluster with these.
    pub(super) fn params<P: Model>(&self, all: &P::Params) -> P::Params {
        let mut params = all.clone();
        for (id, value) in &self.params {
            // Each was tried when it was set. Where two cannot stand together any more, the cluster's value stands.
            _ = P::set_param(&mut params, id, value);
        }
        params
    }

    /// Sets one parameter of its own, or takes all of them away.
    pub(super) fn set_param(&mut self, setting: Option<(String, String)>) {
        let Some((id, value)) = setting else { return self.params.clear() };
        match self.params.iter_mut().find(|(own, _)| *own == id) {
            Some(own) => own.1 = value,
            None => self.params.push((id, value)),
        }
    }

    /// Whether it could have this parameter beside those that it has.
    pub(super) fn check_param<P: Model>(
        &self,
        all: &P::Params,
        (id, value): &(String, String),
    ) -> Result<(), ParamError> {
        P::set_param(&mut self.params::<P>(all), id, value)
    }

    /// How long something takes by this machine's clock that takes so long by a right one.
    pub(super) fn on_clock(&self, duration_ms: u64) -> u64 {
        rescaled(duration_ms, CLOCK_RIGHT, self.clock)
    }
}

/// A time that was to pass on a clock of one speed, on a clock of another.
fn rescaled(duration_ms: u64, from: u32, to: u32) -> u64 {
    if from == to {
        return duration_ms;
    }
    let scaled = u128::from(duration_ms) * u128::from(from) / u128::from(to.max(1));
    u64::try_from(scaled).unwrap_or(u64::MAX)
}

/// A timer that was set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Alarm {
    /// When it ends, in milliseconds of the run's time.
    pub due_ms: u64,
    /// From the moment it was set until it is due.
    pub total_ms: u64,
    pub(super) number: u64,
    /// How long it had left when it was held.
    pub held_ms: Option<u64>,
    /// How long it had left when the rules left it nothing to do.
    pub(super) rests_ms: Option<u64>,
}

impl Alarm {
    /// Whether it runs as long as its machine does: nobody holds it, and it has something to do.
    pub fn runs(&self) -> bool {
        self.held_ms.is_none() && self.rests_ms.is_none()
    }

    /// Whether the rules leave it nothing to do.
    pub fn rests(&self) -> bool {
        self.rests_ms.is_some()
    }
}

impl Alarm {
    /// What is left of it passes at another speed from now on.
    pub(super) fn rescale(&mut self, now_ms: u64, from: u32, to: u32) {
        let left_ms = self.due_ms.saturating_sub(now_ms);
        if self.due_ms > now_ms {
            self.due_ms = now_ms.saturating_add(rescaled(left_ms, from, to));
        }
        self.total_ms = rescaled(self.total_ms, from, to);
        for left_ms in [&mut self.held_ms, &mut self.rests_ms].into_iter().flatten() {
            *left_ms = rescaled(*left_ms, from, to);
        }
    }
}

impl<P: Model> Machine<P> {
    /// A machine that starts for the first time.
    pub(super) fn new(rules: &P::Rules, cluster: Arc<[NodeId]>, contact: Option<NodeId>) -> Self {
        Self {
            status: Status::Running,
            state: None,
            disk: P::new_disk(rules),
            journal: Journal::new(P::new_disk(rules), P::write),
            disk_generation: 0,
            cluster,
            contact,
            alarms: SortedMap::new(),
            flushes: VecDeque::new(),
            sound: None,
            crash_after: None,
            own: Own::default(),
            print: OnceLock::new(),
        }
    }

    /// How it stands.
    pub fn status(&self) -> Status {
        self.status
    }

    /// What its node knows, if it has a state.
    pub fn state(&self) -> Option<&P::State> {
        self.state.as_ref()
    }

    /// What a crash would leave.
    pub fn disk(&self) -> &P::Durable {
        &self.disk
    }

    /// Whether a checksum will find its disk damaged at the next start.
    pub fn is_damaged(&self) -> bool {
        self.sound.is_some()
    }

    /// The writes that are not safe yet, the oldest first, with what waits for them.
    pub fn flushes(&self) -> impl Iterator<Item = &Flush<P>> {
        self.flushes.iter()
    }

    /// How many of the last safe writes could still be lost.
    pub fn writes_len(&self) -> u32 {
        self.journal.len()
    }

    /// The message of a step after which it crashes, if it is to.
    pub fn crash_after(&self) -> Option<u32> {
        self.crash_after
    }

    /// What it has of its own where others have what all have.
    pub fn own(&self) -> &Own {
        &self.own
    }

    /// The member through which its node was told to join.
    pub fn contact(&self) -> Option<NodeId> {
        self.contact
    }

    /// Its timers: running, held, and those that have nothing to do as the rules stand.
    pub fn alarms(&self) -> impl Iterator<Item = (P::Timer, Alarm)> {
        self.alarms.iter().map(|(timer, alarm)| (timer.clone(), *alarm))
    }

    /// A fingerprint of state, disk and running timers; without times. Found once a change.
    pub fn fingerprint(&self) -> u64 {
        *self.print.get_or_init(|| {
            let alarms: Vec<(&P::Timer, bool)> =
                self.alarms.iter().map(|(timer, alarm)| (timer, alarm.held_ms.is_some())).collect();
            let print = fingerprint_of(&(self.status, &self.state, &self.disk, alarms));
            // A machine whose disk is whole and quick has the print that it always had.
            if self.flushes.is_empty() && self.sound.is_none() && self.crash_after.is_none() {
                return print;
            }
            let flushes: Vec<_> = self.flushes.iter().map(|flush| (&flush.writes, &flush.effects)).collect();
            fingerprint_of(&(print, flushes, &self.sound, self.crash_after))
        })
    }

    /// Writes of one step are safe from now on.
    pub(super) fn write(&mut self, writes: Vec<P::Write>) {
        for (place, write) in writes.into_iter().enumerate() {
            self.journal.write(&mut self.disk, write, place == 0);
        }
    }

    /// So many of the last safe writes were not safe after all.
    pub(super) fn lose(&mut self, writes: u32) {
        if let Some(before) = self.journal.before(writes) {
            self.disk = before;
            self.journal.forget(writes);
            self.disk_generation += u32::from(writes > 0);
        }
    }

    /// Of the writes of one step only the first half is safe: of those that are not safe yet, or else of the last.
    pub(super) fn tear(&mut self) {
        // The flush itself stays: the world still knows when it is due, and ends it with the others.
        if let Some(flush) = self.flushes.front() {
            let half = flush.writes.len() / 2;
            self.write(flush.writes.iter().take(half).cloned().collect());
        } else if let Some(writes) = self.journal.writes_of(1) {
            self.lose(writes - writes / 2);
        }
    }

    /// Puts another disk into the machine.
    pub(super) fn replace_disk(&mut self, disk: P::Durable) {
        self.journal = Journal::new(disk.clone(), P::write);
        self.disk = disk;
        self.disk_generation += 1;
        self.sound = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_machine_has_each_parameter_of_its_own_once_as_it_was_set_last() {
        let mut own = Own::default();
        let mut set = |id: &str, value: &str| own.set_param(Some((id.to_owned(), value.to_owned())));
        set("wait", "1s");
        set("size", "5");
        set("wait", "2s");
        let params = [("wait", "2s"), ("size", "5")].map(|(id, value)| (id.to_owned(), value.to_owned()));
        assert_eq!(own.params, params);
        own.set_param(None);
        assert_eq!(own, Own::default());
    }
}
