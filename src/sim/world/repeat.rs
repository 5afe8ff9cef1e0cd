//! Client workloads: requests that the world sends periodically.
//!
//! They are part of the world, like random faults, so checkpoints, branches and replays carry them. Each request is an
//! [`Action::InjectNext`] in the schedule, and gets its target only when it is due.

use std::sync::Arc;

use super::{Action, World};
use crate::model::Model;

/// Maximum number of concurrent workloads.
pub const REPEATS_MAX: usize = 8;
/// Maximum number of requests in one workload.
pub const REPETITIONS_MAX: u32 = 10_000;

/// Turns the text of a workload into its n-th request, counted from 1, or says why there is none.
pub type ReadRepeated<P> = fn(&World<P>, &str, u32) -> Result<Action<P>, String>;

/// A request that is sent periodically, for the first time one period after the start.
#[derive(Clone, Debug)]
pub struct Repeat<P: Model> {
    /// The request and its target, in script syntax.
    pub text: Arc<str>,
    /// The period, at least 1.
    pub every_ms: u64,
    /// When the workload ends, counted from its start. It ends after [`REPETITIONS_MAX`] requests in any case.
    pub for_ms: Option<u64>,
    /// The parser of `text`. The world itself knows neither scripts nor roles.
    pub read: ReadRepeated<P>,
}

impl<P: Model> PartialEq for Repeat<P> {
    fn eq(&self, other: &Self) -> bool {
        self.is(other.every_ms, &other.text) && self.for_ms == other.for_ms
    }
}

impl<P: Model> Eq for Repeat<P> {}

impl<P: Model> Repeat<P> {
    /// How many requests it sends.
    pub fn count(&self) -> u32 {
        let count = self.for_ms.and_then(|for_ms| for_ms.checked_div(self.every_ms)).unwrap_or(u64::MAX);
        u32::try_from(count).unwrap_or(u32::MAX).min(REPETITIONS_MAX)
    }

    fn is(&self, every_ms: u64, text: &str) -> bool {
        self.every_ms == every_ms && *self.text == *text
    }

    /// Whether an [`Action::Cancel`] with this filter stops it.
    pub(super) fn matches(&self, only: Option<&(u64, Arc<str>)>) -> bool {
        only.is_none_or(|(every_ms, text)| self.is(*every_ms, text))
    }
}

/// A workload in progress.
#[derive(Clone, Debug)]
pub(super) struct Repeating<P: Model> {
    pub repeat: Repeat<P>,
    pub sent: u32,
    /// The due time and sequence number of the next request.
    pub due: (u64, u64),
}

impl<P: Model> World<P> {
    /// The workloads in progress, the oldest first.
    pub fn repeats(&self) -> impl Iterator<Item = &Repeat<P>> {
        self.repeats.iter().map(|repeating| &repeating.repeat)
    }

    pub(super) fn start_repeat(&mut self, repeat: Repeat<P>) {
        let due = (self.now_ms.saturating_add(repeat.every_ms), self.network.number());
        self.repeats.push(Repeating { repeat, sent: 0, due });
    }

    /// Passes over the requests that are due by this time. A real-time cluster's recording has them already.
    pub(super) fn skip_due_requests(&mut self, at_ms: u64) {
        self.repeats.retain_mut(|Repeating { repeat, sent, due }| {
            while due.0 <= at_ms && *sent < repeat.count() {
                *sent += 1;
                due.0 = due.0.saturating_add(repeat.every_ms);
            }
            *sent < repeat.count()
        });
    }

    /// The index of the workload that the next [`Action::InjectNext`] belongs to; `None` if a random fault comes first.
    pub(super) fn due_repeat(&self) -> Option<usize> {
        let next = self.next_fault()?;
        self.repeats.iter().position(|repeating| repeating.due == next)
    }

    /// The next request of a workload, or [`Action::Skip`] if it cannot be sent now.
    pub(super) fn next_request(&self, index: usize) -> Action<P> {
        let Repeating { repeat, sent, .. } = &self.repeats[index];
        let checked = |action| self.check(&action).map(|()| action).map_err(|error| error.to_string());
        let request = (repeat.read)(self, &repeat.text, sent + 1).and_then(checked);
        request.unwrap_or_else(|why| Action::Skip { text: Arc::clone(&repeat.text), why })
    }

    /// Takes the next request of a workload, and schedules the one after it.
    pub(super) fn take_request(&mut self, index: usize) -> Action<P> {
        let action = self.next_request(index);
        let repeating = &mut self.repeats[index];
        repeating.sent += 1;
        repeating.due = (repeating.due.0.saturating_add(repeating.repeat.every_ms), self.network.number());
        if repeating.sent >= repeating.repeat.count() {
            self.repeats.remove(index);
        }
        action
    }
}
