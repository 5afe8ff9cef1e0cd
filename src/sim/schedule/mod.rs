//! The scheduler: lists a world's pending events in the order in which they are due.

use crate::model::Model;
use crate::world::{Action, World};

pub use crate::world::{Chaos, Faults, Weights, next_repair};

/// A pending event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Upcoming<P: Model> {
    /// When it is due, in virtual milliseconds.
    pub due_ms: u64,
    /// [`Action::Deliver`], [`Action::Fire`], [`Action::Flush`] or [`Action::InjectNext`].
    pub action: Action<P>,
}

/// The next event. Ties in time are broken by sequence number, so the order is deterministic.
pub fn earliest<P: Model>(world: &World<P>) -> Option<Upcoming<P>> {
    world.first_event().map(|(due_ms, action)| Upcoming { due_ms, action })
}

/// All pending events in order, except held timers and the events of paused nodes.
pub fn upcoming<P: Model>(world: &World<P>) -> impl Iterator<Item = Upcoming<P>> {
    let mut envelopes = world.network().due().peekable();
    let mut timers = world.timers().peekable();
    let mut flushes = world.flushes().peekable();
    let mut fault = world.next_fault();
    std::iter::from_fn(move || {
        let envelope = envelopes.peek().map(|(due_ms, id)| (*due_ms, id.0));
        let timer_state = timers.peek().map(|(due_ms, number, ..)| (*due_ms, *number));
        let flush = flushes.peek().map(|(due_ms, number, _)| (*due_ms, *number));
        let first = [envelope, timer_state, flush, fault].into_iter().flatten().min();
        if first.is_none() {
            None
        } else if first == envelope {
            envelopes.next().map(|(due_ms, envelope)| Upcoming { due_ms, action: Action::Deliver { envelope } })
        } else if first == timer_state {
            timers.next().map(|(due_ms, _, node, timer)| Upcoming { due_ms, action: Action::Fire { node, timer } })
        } else if first == flush {
            flushes.next().map(|(due_ms, _, node)| Upcoming { due_ms, action: Action::Flush { node } })
        } else {
            fault.take().map(|(due_ms, _)| Upcoming { due_ms, action: Action::InjectNext })
        }
    })
}
