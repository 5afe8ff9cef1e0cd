//! Records the calls to a plug-in that a closure makes, whether their answers were memoised or not.

use std::cell::RefCell;
use std::sync::Arc;

use crate::values::Inputs;

pub enum Call {
    /// A step of a state that is a value, as its request.
    Step(String),
    /// A step of the memory kind, as the last of its node's inputs.
    MemoryStep(Inputs),
    /// An event for the observer, and the history before it. A state is whole here, and not what `watch` makes of it.
    Observation { history: Option<Arc<str>>, event: String },
    /// The request to check a property, and the whole states of the running nodes.
    Check { request: String, states: String },
    /// The request for the cells of a node.
    Show(String),
}

thread_local! {
    /// `None` outside [`made_by`].
    static CALLS: RefCell<Option<Vec<Call>>> = const { RefCell::new(None) };
}

/// `call` runs only within [`made_by`].
#[inline]
pub fn record(call: impl FnOnce() -> Call) {
    CALLS.with_borrow_mut(|calls| {
        if let Some(calls) = calls {
            calls.push(call());
        }
    });
}

pub fn made_by(run: &mut dyn FnMut()) -> Vec<Call> {
    CALLS.set(Some(Vec::new()));
    run();
    CALLS.take().unwrap_or_default()
}
