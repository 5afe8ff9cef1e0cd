//! Checks a recorded history by replaying it into the [`Monitor`]. That keeps one order and not all, so it decides
//! histories with many concurrent writes, on which [`linearize`](crate::linearize) gives up.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use consensus_lab_api::node::fingerprint_of;
use serde::{Deserialize, Serialize};

use crate::collections::SortedSet;
use crate::model::{CasRegister, Invocation, Model, Response, TextInvocation, TextResponse, TextStore};
use crate::monitor::{Effect, Ending, Fit, Monitor, Need, Sequential};
use crate::recorded::{Judgement, Linearization, Operation};

/// An operation of either model, with the result of a read.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Access {
    Read(Arc<str>),
    Write(Arc<str>),
    Cas(Arc<str>, Arc<str>),
    Append(Arc<str>),
}

/// A history file's operations have not failed, and its reads have results.
impl Access {
    pub fn of_register(operation: &Operation<CasRegister>) -> Self {
        let text = |value: i64| Arc::from(value.to_string());
        match (operation.asked, operation.returned) {
            (Invocation::Write(value), _) => Self::Write(text(value)),
            (Invocation::Cas(from, to), _) => Self::Cas(text(from), text(to)),
            (Invocation::Read, Some((Response::Value(Some(value)), _))) => Self::Read(text(value)),
            (Invocation::Read, _) => unreachable!("a read without a result is left out"),
        }
    }

    pub fn of_store(operation: &Operation<TextStore>) -> Self {
        match (&operation.asked, &operation.returned) {
            (TextInvocation::Put(text), _) => Self::Write(Arc::clone(text)),
            (TextInvocation::Append(text), _) => Self::Append(Arc::clone(text)),
            (TextInvocation::Get, Some((TextResponse::Text(text), _))) => Self::Read(Arc::clone(text)),
            (TextInvocation::Get, _) => unreachable!("a read without a result is left out"),
        }
    }
}

/// An access with its index in the history. Comparisons ignore the index, so that the search can exchange equal calls.
#[derive(Clone, Debug, Eq, Serialize, Deserialize)]
struct Numbered {
    access: Access,
    index: usize,
}

impl PartialEq for Numbered {
    fn eq(&self, other: &Self) -> bool {
        self.access == other.access
    }
}

impl Hash for Numbered {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.access.hash(hasher);
    }
}

impl Sequential for Numbered {
    type State = Arc<str>;
    type Response = ();

    fn step(&self, state: &Arc<str>, _: Option<&()>) -> Option<Arc<str>> {
        match &self.access {
            Access::Read(value) => (value == state).then(|| Arc::clone(state)),
            Access::Write(value) => Some(Arc::clone(value)),
            Access::Cas(from, to) => (from == state).then(|| Arc::clone(to)),
            Access::Append(text) => Some([&**state, &**text].concat().into()),
        }
    }

    fn summary(&self, _: Option<&()>) -> (Need, Effect) {
        match &self.access {
            Access::Read(value) => (Need::Label(self.label(value)), Effect::Nothing),
            Access::Write(value) => (Need::Nothing, Effect::Sets(self.label(value))),
            Access::Cas(from, to) => (Need::Label(self.label(from)), Effect::Sets(self.label(to))),
            Access::Append(_) => (Need::Nothing, Effect::Unknown),
        }
    }

    fn label(&self, state: &Arc<str>) -> u64 {
        fingerprint_of(state)
    }
}

/// The verdict, with an order of the responses before any violation. `None` if the monitor gives up.
pub fn decide<M: Model>(operations: &[Operation<M>], access: fn(&Operation<M>) -> Access) -> Option<Linearization> {
    let mut events = SortedSet::new();
    for (index, operation) in operations.iter().enumerate() {
        events.insert((operation.called, index, false));
        events.insert((operation.returned.as_ref().map_or(operation.called, |(_, position)| *position), index, true));
    }
    let mut monitor = Monitor::<Numbered, usize>::default();
    let mut order = Vec::new();
    let mut judgement = Judgement::Linearizable;
    for &(position, index, is_end) in events.iter() {
        let numbered = Numbered { access: access(&operations[index]), index };
        if !is_end {
            monitor.invoke(index, numbered);
            continue;
        }
        let ending = if operations[index].returned.is_some() { Ending::Done(()) } else { Ending::Unknown };
        match monitor.end_into(index, &numbered, ending, &mut |forgotten| order.push(forgotten.index)) {
            Fit::Fits => {}
            Fit::Undecided => return None,
            Fit::Violated => {
                judgement = Judgement::Broken(position);
                break;
            }
        }
    }
    order.extend(monitor.order().map(|numbered| numbered.index));
    Some(Linearization { judgement, order })
}
