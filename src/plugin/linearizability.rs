//! The invariant that `linearizable` declares: reads a plug-in's requests as operations on a sequential object, and
//! feeds them and their answers to the lab's linearizability checker.

use std::sync::Arc;

use consensus_lab_api::collections::SortedMap;
use consensus_lab_api::loaded::ClientOperation;
use consensus_lab_api::node::{Answer, AnswerKind, fingerprint_of};
use consensus_lab_history::{Checker, Limits, Transition};
use serde::{Deserialize, Serialize};

use crate::description::{Description, Linearizable, Model, Property, Text};
use crate::failure::Failure;
use crate::protocol::request_json;
use crate::values::Code;
use crate::wire::Applied;

/// What a read may answer before the first write, unless `initial` is declared.
const UNWRITTEN: [&str; 6] = ["", "null", "undefined", "nil", "none", "nothing"];
/// With more unanswered requests on one key, the history is no longer checked.
const PENDING_MAX: usize = 128;
/// No read is given up, because its late answer would be taken for that of an equal read.
const LIMITS: Limits = Limits { outputs_max: usize::MAX, ..Limits::ONLINE };

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Verb {
    Read,
    Write,
    Cas,
    /// Any other request to a custom model.
    Update,
}

impl Linearizable {
    pub fn property(&self) -> Property {
        Property {
            id: self.id.clone().unwrap_or_else(|| "linearizable".to_owned()),
            title: Text("Linearizability".to_owned()),
            help: Text(
                "Each request appears to take effect at one moment between its start and its answer.".to_owned(),
            ),
            within_ms: None,
        }
    }

    fn verb(&self, word: &str) -> Option<Verb> {
        let is = |own: &Option<String>, usual: &[&str]| own.as_ref().map_or(usual.contains(&word), |own| own == word);
        match self.model {
            Model::Custom => Some(if is(&self.read, &[]) { Verb::Read } else { Verb::Update }),
            _ if is(&self.read, &["read", "get"]) => Some(Verb::Read),
            _ if is(&self.write, &["write", "put", "set"]) => Some(Verb::Write),
            _ => is(&self.cas, &["cas"]).then_some(Verb::Cas),
        }
    }
}

/// Fails unless the requests fit the declared model, because the check would otherwise hold by seeing nothing.
pub fn check_declaration(description: &Description) -> Result<(), Failure> {
    let Some(declared) = &description.linearizable else { return Ok(()) };
    let invalid = |message: String| Err(Failure::invalid(format!("linearizable: {message}")));
    let mut named = [&declared.read, &declared.write, &declared.cas].into_iter().flatten();
    if let Some(word) = named.find(|word| description.requests.iter().all(|form| form.verb() != *word)) {
        return invalid(format!("there is no request “{word}”"));
    }
    if declared.model == Model::Custom {
        return Ok(());
    }
    let key = if declared.model == Model::Kv { " {key}" } else { "" };
    for (verb, option, blanks) in
        [(Verb::Read, "read", ""), (Verb::Write, "write", " {value}"), (Verb::Cas, "cas", " {old} {new}")]
    {
        let expected = format!("{option}{key}{blanks}");
        let mut forms = description.requests.iter().filter(|form| declared.verb(form.verb()) == Some(verb)).peekable();
        if forms.peek().is_none() && verb != Verb::Cas {
            return invalid(format!("expected a request like “{expected}”; the option “{option}” names another verb"));
        }
        if let Some(form) = forms.find(|form| form.blank_names().count() != expected.matches('{').count()) {
            return invalid(format!("“{}” does not fit the model, which expects “{expected}”", form.line.0));
        }
    }
    Ok(())
}

/// A request to the sequential object.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Operation {
    code: Code,
    request: Arc<str>,
    verb: Verb,
    key: Arc<str>,
    /// The words in the blanks after the key.
    values: Arc<[Arc<str>]>,
}

/// The answer that an operation must get.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Expected {
    Any,
    Unwritten,
    Text(Arc<str>),
}

impl Expected {
    fn accepts(&self, answer: &str) -> bool {
        match self {
            Self::Any => true,
            Self::Unwritten => UNWRITTEN.contains(&answer),
            Self::Text(text) => **text == *answer,
        }
    }
}

impl Operation {
    /// `None` for a request that the model knows nothing of.
    pub fn read(code: &Code, request: &str) -> Option<Self> {
        let declared = code.description().linearizable.as_ref()?;
        let words: Vec<&str> = request.split(' ').collect();
        let (_, blanks) = code.description().form_of(&words)?;
        let mut values = blanks.iter().map(|(_, word)| Arc::from(*word));
        let key = if declared.model == Model::Kv { values.next()? } else { Arc::default() };
        Some(Self {
            code: code.clone(),
            request: request.into(),
            verb: declared.verb(words[0])?,
            key,
            values: values.collect(),
        })
    }

    /// A model that fails explains no answer, and its failure is reported like that of a step.
    fn ask_model(&self, state: Option<&str>) -> Option<(Option<Arc<str>>, Expected)> {
        let plugin = self.code.0.as_ref()?;
        let applied = plugin.ask::<Applied>(fingerprint_of(&("apply", state, &self.request)), || {
            let event = request_json(plugin.description, &self.request).expect("an operation has a form");
            let state = state.map(|state| format!(r#","state":{state}"#)).unwrap_or_default();
            format!(r#"{{"op":"apply","event":{event}{state}}}"#)
        });
        let applied = applied.map_err(|it| plugin.fail(it, &format!("the model applies “{}”", self.request))).ok()?;
        let expected = applied.answer.as_ref().map_or(Expected::Any, |text| Expected::Text(text.0.as_str().into()));
        Some((Some(Arc::clone(&applied.state.0)), expected))
    }
}

impl Transition for Operation {
    /// A register's value or a custom model's JSON; `None` at first.
    type State = Option<Arc<str>>;
    type Output = Expected;
    type Trail = ();

    fn apply(&self, state: &Self::State) -> Option<(Self::State, Expected)> {
        let declared = self.code.description().linearizable.as_ref()?;
        let initial = || Some(declared.initial.as_ref()?.0.as_str().into());
        let held = || state.clone().or_else(initial).map_or(Expected::Unwritten, Expected::Text);
        match (self.verb, &*self.values) {
            _ if declared.model == Model::Custom => self.ask_model(state.as_deref()),
            (Verb::Read, _) => Some((state.clone(), held())),
            (Verb::Cas, [old, _]) if !held().accepts(old) => None,
            (_, values) => Some((values.last().cloned(), Expected::Any)),
        }
    }

    fn is_read(&self) -> bool {
        self.verb == Verb::Read
    }
}

impl ClientOperation for Operation {
    fn key(&self) -> Arc<str> {
        Arc::clone(&self.key)
    }

    fn is_read(&self) -> bool {
        self.verb == Verb::Read
    }

    fn held_after(&self, held: Option<&str>, answer: Option<&str>) -> Option<Option<Arc<str>>> {
        let (state, expected) = self.apply(&held.map(Arc::from))?;
        answer.is_none_or(|answer| expected.accepts(answer)).then_some(state)
    }
}

/// The first answer for which the checker has found no order.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Misfit {
    pub node: u16,
    /// What follows the node's name in a sentence.
    pub text: String,
    /// Otherwise the checker has reached a limit, and there may be an order.
    pub is_proved: bool,
}

/// What the observer keeps of the requests and answers so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ClientHistory {
    /// By key. A caller is the number of the node that was asked.
    checkers: SortedMap<Arc<str>, Arc<Checker<Operation, u16>>>,
    pub misfit: Option<Misfit>,
}

impl ClientHistory {
    pub fn invoke(&mut self, code: &Code, node: u16, request: &str) {
        let Some(operation) = Operation::read(code, request).filter(|_| self.misfit.is_none()) else { return };
        let key = operation.key();
        let mut checker = self.checkers.remove(&key).map(Arc::unwrap_or_clone).unwrap_or_default();
        if checker.pending().len() >= PENDING_MAX {
            let text = format!("is asked “{request}” while too many requests are unanswered to check");
            *self = Self { checkers: SortedMap::new(), misfit: Some(Misfit { node, text, is_proved: false }) };
            return;
        }
        // Ids are reused, so that a search sees equal histories as equal.
        checker.invoke(checker.pending().last().map_or(0, |it| it.id + 1), operation, node);
        self.checkers.insert(key, Arc::new(checker));
    }

    pub fn answer(&mut self, code: &Code, node: u16, request: &str, answer: &Answer) {
        let Some(operation) = Operation::read(code, request) else { return };
        let Some(checker) = self.checkers.get_mut(&operation.key).map(Arc::make_mut) else { return };
        let equal = checker.pending().iter().filter(|it| it.caller == node && it.operation == operation);
        let ids: Vec<u64> = equal.map(|it| it.id).collect();
        let Some(&newest) = ids.last() else { return };
        match answer.kind() {
            AnswerKind::Done => drop(checker.respond(&ids, &|expected| expected.accepts(answer.text()), &LIMITS)),
            AnswerKind::Failed if operation.verb != Verb::Read => checker.fail(&ids, &LIMITS),
            _ => checker.abandon(newest, &LIMITS),
        }
        if checker.witness().is_none() {
            let is_proved = checker.is_exhaustive();
            let text = match answer.kind() {
                _ if !is_proved => format!("answers “{request}” among too many concurrent requests to check"),
                AnswerKind::Done => {
                    format!("answers “{request}” with “{}”, which fits no order of the requests", answer.text())
                }
                _ => format!("says that “{request}” has failed, but another answer shows its effect"),
            };
            *self = Self { checkers: SortedMap::new(), misfit: Some(Misfit { node, text, is_proved }) };
        }
    }

    /// The requests that a node has not answered may take effect at any later time, or never.
    pub fn stop(&mut self, node: u16) {
        for (_, checker) in self.checkers.iter_mut() {
            while let Some(id) = checker.pending().iter().find(|it| it.caller == node).map(|it| it.id) {
                Arc::make_mut(checker).abandon(id, &LIMITS);
            }
        }
    }
}
