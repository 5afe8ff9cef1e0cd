//! The invariant that `linearizable` adds: feeds requests and answers to the lab's linearizability checker.

use std::sync::Arc;

use consensus_lab_api::collections::{SortedMap, SortedSet};
use consensus_lab_api::loaded::ClientOperation;
use consensus_lab_api::node::{Answer, AnswerKind};
use consensus_lab_api::view::list_of;
use consensus_lab_history::monitor::{Ending, Fit, Monitor};
use serde::{Deserialize, Serialize};

use crate::linearizability::{Operation, named_key};
use crate::values::Code;

/// The first answer for which the checker has found no order.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Misfit {
    pub node: u16,
    /// What follows the node's name in a sentence.
    pub text: String,
    /// Otherwise the checker has reached a limit or the model lacks a request, and there may be an order.
    pub is_proved: bool,
}

/// What the observer keeps of the requests and answers so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ClientHistory {
    /// A caller is the number of the node that was asked.
    keys: SortedMap<Arc<str>, Arc<Monitor<Operation, u16>>>,
    /// The verbs of the requests that the model does not know, each with the key that it named, if any.
    ignored: SortedSet<(Arc<str>, Option<Arc<str>>)>,
    pub misfit: Option<Misfit>,
}

impl ClientHistory {
    pub fn invoke(&mut self, code: &Code, node: u16, request: &str) {
        if self.misfit.as_ref().is_some_and(|it| it.is_proved) {
            return;
        }
        let Some(operation) = Operation::read(code, request) else {
            let verb = request.split(' ').next().unwrap_or_default();
            if code.description().linearizable.as_ref().is_some_and(|declared| !declared.ignores(verb)) {
                self.ignored.insert((verb.into(), named_key(code.description(), request)));
            }
            return;
        };
        Arc::make_mut(self.keys.get_or_insert_with(operation.key(), Arc::default)).invoke(node, operation);
    }

    pub fn answer(&mut self, code: &Code, node: u16, request: &str, answer: &Answer) {
        let Some(operation) = Operation::read(code, request) else { return };
        let Some(monitor) = self.keys.get_mut(&operation.key()).map(Arc::make_mut) else { return };
        let kind = answer.kind();
        let text = answer.text();
        let ending = match kind {
            AnswerKind::Done => Ending::Done(text.into()),
            AnswerKind::Failed => Ending::Failed,
            AnswerKind::Unknown => Ending::Unknown,
        };
        let is_proved = match monitor.end(node, &operation, ending) {
            Fit::Fits => return,
            Fit::Violated => true,
            Fit::Undecided => false,
        };
        let mut text = match kind {
            _ if !is_proved => format!("answers “{request}” among too many concurrent requests to check"),
            AnswerKind::Done => format!("answers “{request}” with “{text}”, which fits no order of the requests"),
            _ => format!("says that “{request}” has failed, but another answer shows its effect"),
        };
        // A request that names this key has probably changed it. Of one without a key, only the author can tell.
        let suspects = || self.ignored.iter().filter(|(_, key)| key.as_ref().is_none_or(|key| *key == operation.key()));
        let verbs: Vec<String> = suspects().map(|(verb, _)| format!("“{verb}”")).collect();
        if is_proved && !verbs.is_empty() {
            text += &format!(" (the model does not know {})", list_of(&verbs));
        }
        let is_proved = is_proved && suspects().all(|(_, key)| key.is_none());
        self.report(node, text, is_proved);
    }

    /// The requests that a node has not answered may take effect at any later time, or never.
    pub fn stop(&mut self, node: u16) {
        for monitor in self.keys.values_mut().filter(|monitor| monitor.awaits(&node)) {
            Arc::make_mut(monitor).stop(&node);
        }
    }

    fn report(&mut self, node: u16, text: String, is_proved: bool) {
        if self.misfit.as_ref().is_none_or(|first| is_proved && !first.is_proved) {
            self.misfit = Some(Misfit { node, text, is_proved });
        }
    }
}
