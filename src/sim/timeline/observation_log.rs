//! Records what an observer receives, so that it can be replayed with parts left out.

use crate::model::Model;
use crate::node::{Answer, NodeId, Observation};

/// An [`Observation`] that owns its values.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "`Observation` documents the variants")]
pub enum LoggedObservation<P: Model> {
    Asked { node: NodeId, request: P::Request },
    State { node: NodeId, state: P::State },
    Answered { node: NodeId, request: P::Request, answer: Answer },
    Ended { node: NodeId },
}

impl<P: Model> LoggedObservation<P> {
    /// Passes it to an observer.
    pub fn replay(&self, seen: &mut P::Observer) {
        let observation = match self {
            Self::Asked { node, request } => Observation::Asked { node: *node, request },
            Self::State { node, state } => Observation::State { node: *node, state },
            Self::Answered { node, request, answer } => Observation::Answered { node: *node, request, answer },
            Self::Ended { node } => Observation::Ended { node: *node },
        };
        P::observe(seen, observation);
    }
}

/// Passes an event to the observer, and adds it to the log if there is one.
#[inline]
pub(super) fn report<P: Model>(
    seen: &mut P::Observer,
    log: &mut Option<Vec<LoggedObservation<P>>>,
    observation: Observation<'_, P>,
) {
    if let Some(log) = log {
        log.push(match observation {
            Observation::Asked { node, request } => LoggedObservation::Asked { node, request: request.clone() },
            Observation::State { node, state } => LoggedObservation::State { node, state: state.clone() },
            Observation::Answered { node, request, answer } => {
                LoggedObservation::Answered { node, request: request.clone(), answer: answer.clone() }
            }
            Observation::Ended { node } => LoggedObservation::Ended { node },
        });
    }
    P::observe(seen, observation);
}
