//! The sequential object that `linearizable` declares, and a plug-in's requests as operations on it.

use std::sync::Arc;

use consensus_lab_api::loaded::ClientOperation;
use consensus_lab_api::node::fingerprint_of;
use consensus_lab_history::monitor::{Effect, Need, Sequential};
use serde::{Deserialize, Serialize};

use crate::description::{Description, Linearizable, Model, Property, Request, Text};
use crate::failure::Failure;
use crate::protocol::request_json;
use crate::values::Code;
use crate::wire::{ARRAY, Applied, joined, quoted};

/// What a read may answer before the first write, unless `initial` is declared.
const UNWRITTEN: [&str; 6] = ["", "null", "undefined", "nil", "none", "nothing"];

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Verb {
    Read,
    Write,
    Cas,
    /// Any other request to a custom model.
    Update,
    Delete,
    Append,
}

impl Linearizable {
    pub fn property(&self) -> Property {
        Property {
            claimed: false,
            id: self.id.clone().unwrap_or_else(|| "linearizable".to_owned()),
            title: Text("Linearizability".to_owned()),
            help: Text(
                "Each request appears to take effect at one moment between its start and its answer.".to_owned(),
            ),
            within_ms: None,
            computes_deadline: false,
            sometimes: Vec::new(),
        }
    }

    /// `None` for a request that the model does not know.
    fn verb(&self, form: &Request) -> Option<Verb> {
        let word = form.verb();
        let is = |own: &Option<String>, usual: &[&str]| own.as_ref().map_or(usual.contains(&word), |own| own == word);
        // Unless an option names them, these verbs may mean something else, as in `remove {node}`.
        let is_like = |own: &Option<String>, usual: &[&str], values: usize| {
            let has_blanks = form.blank_names().count() == values + usize::from(self.model == Model::Kv);
            is(own, usual) && (own.is_some() || (has_blanks && form.blank_names().all(|name| name != "node")))
        };
        match self.model {
            _ if self.ignores(word) => None,
            Model::Custom => Some(if is(&self.read, &[]) { Verb::Read } else { Verb::Update }),
            _ if is(&self.read, &["read", "get"]) => Some(Verb::Read),
            _ if is(&self.write, &["write", "put", "set"]) => Some(Verb::Write),
            _ if is(&self.cas, &["cas"]) => Some(Verb::Cas),
            _ if is_like(&self.delete, &["delete", "del", "remove"], 0) => Some(Verb::Delete),
            _ => is_like(&self.append, &["append"], 1).then_some(Verb::Append),
        }
    }

    /// Whether the author says that requests with this verb neither change nor show the object.
    pub fn ignores(&self, verb: &str) -> bool {
        self.ignore.iter().any(|ignored| ignored == verb)
    }
}

/// The verbs that the declared model neither knows nor ignores.
pub fn unjudged_verbs(description: &Description) -> Vec<&str> {
    let Some(declared) = &description.linearizable else { return Vec::new() };
    let is_unjudged = |form: &&Request| declared.verb(form).is_none() && !declared.ignores(form.verb());
    description.requests.iter().filter(is_unjudged).map(Request::verb).collect()
}

/// Fails unless the requests fit the declared model, because the check would otherwise hold by seeing nothing.
pub fn check_declaration(description: &Description) -> Result<(), Failure> {
    let Some(declared) = &description.linearizable else { return Ok(()) };
    let invalid = |message: String| Err(Failure::invalid(format!("linearizable: {message}")));
    let named = [&declared.read, &declared.write, &declared.cas, &declared.delete, &declared.append];
    if let Some(word) = named.into_iter().flatten().chain(&declared.ignore).find(|word| !description.has_verb(word)) {
        return invalid(format!("there is no request “{word}”"));
    }
    if declared.model == Model::Custom {
        return Ok(());
    }
    let key = if declared.model == Model::Kv { " {key}" } else { "" };
    for (verb, option, blanks) in [
        (Verb::Read, "read", ""),
        (Verb::Write, "write", " {value}"),
        (Verb::Cas, "cas", " {old} {new}"),
        (Verb::Delete, "delete", ""),
        (Verb::Append, "append", " {value}"),
    ] {
        let expected = format!("{option}{key}{blanks}");
        let mut forms = description.requests.iter().filter(|form| declared.verb(form) == Some(verb)).peekable();
        if forms.peek().is_none() && matches!(verb, Verb::Read | Verb::Write) {
            return invalid(format!("expected a request like “{expected}”; the option “{option}” names another verb"));
        }
        if let Some(form) = forms.find(|form| form.blank_names().count() != expected.matches('{').count()) {
            return invalid(format!("“{}” does not fit the model, which expects “{expected}”", form.line.0));
        }
    }
    Ok(())
}

/// The key that a request outside the model names, as `increment {key}` does: in a blank called like a key of the store.
pub fn named_key(description: &Description, request: &str) -> Option<Arc<str>> {
    let declared = description.linearizable.as_ref().filter(|it| it.model == Model::Kv)?;
    let modelled = || description.requests.iter().filter(|form| declared.verb(form).is_some());
    let is_key = |name: &str| modelled().any(|form| form.blank_names().next() == Some(name));
    let words: Vec<&str> = request.split(' ').collect();
    let (_, blanks) = description.form_of(&words).filter(|_| !declared.ignores(words[0]))?;
    blanks.iter().find(|(name, _)| is_key(name)).map(|(_, word)| Arc::from(*word))
}

/// The declared model as `walks/clients.js` needs it; `null` for none.
pub fn model_json(description: &Description) -> String {
    let Some(declared) = &description.linearizable else { return "null".to_owned() };
    let unwritten = declared.initial.as_ref().map_or(UNWRITTEN.to_vec(), |initial| vec![&initial.0]);
    let id = quoted(&declared.property().id);
    format!(r#"{{"id":{id},"unwritten":{}}}"#, joined(ARRAY, unwritten.into_iter().map(quoted)))
}

/// The same for a request.
pub fn operation_json(code: &Code, request: &str) -> String {
    let (verb, key, values) = match Operation::read(code, request) {
        Some(Operation { verb, key, values, .. }) => (format!("{verb:?}").to_lowercase(), Some(key), values),
        None => ("other".to_owned(), named_key(code.description(), request), Arc::default()),
    };
    let key = key.map_or_else(|| "null".to_owned(), |key| quoted(&key));
    format!(r#"{{"verb":"{verb}","key":{key},"values":{}}}"#, joined(ARRAY, values.iter().map(|value| quoted(value))))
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
pub enum Expected {
    Any,
    Unwritten,
    Text(Arc<str>),
}

impl Expected {
    pub fn accepts(&self, answer: &str) -> bool {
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
        let (form, blanks) = code.description().form_of(&words)?;
        let mut values = blanks.iter().map(|(_, word)| Arc::from(*word));
        let key = if declared.model == Model::Kv { values.next()? } else { Arc::default() };
        Some(Self {
            code: code.clone(),
            request: request.into(),
            verb: declared.verb(&code.description().requests[form])?,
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

    fn apply(&self, state: &Option<Arc<str>>) -> Option<(Option<Arc<str>>, Expected)> {
        let declared = self.code.description().linearizable.as_ref()?;
        let initial = || Some(declared.initial.as_ref()?.0.as_str().into());
        let held = || state.clone().or_else(initial).map_or(Expected::Unwritten, Expected::Text);
        match (self.verb, &*self.values) {
            _ if declared.model == Model::Custom => self.ask_model(state.as_deref()),
            (Verb::Read, _) => Some((state.clone(), held())),
            (Verb::Cas, [old, _]) if !held().accepts(old) => None,
            (Verb::Append, [value]) => {
                let old = state.clone().or_else(initial).filter(|old| !UNWRITTEN.contains(&&**old));
                Some((Some([old.as_deref().unwrap_or_default(), value].concat().into()), Expected::Any))
            }
            // A deletion has no value, and leaves the state as it was at first.
            _ => Some((self.values.last().cloned(), Expected::Any)),
        }
    }
}

impl Sequential for Operation {
    /// A register's value or a custom model's JSON; `None` at first.
    type State = Option<Arc<str>>;
    type Response = Arc<str>;

    fn step(&self, state: &Self::State, response: Option<&Arc<str>>) -> Option<Self::State> {
        let (after, expected) = self.apply(state)?;
        response.is_none_or(|text| expected.accepts(text)).then(|| if self.is_read() { state.clone() } else { after })
    }

    fn summary(&self, response: Option<&Arc<str>>) -> (Need, Effect) {
        let is_register = self.code.description().linearizable.as_ref().is_some_and(|it| it.model != Model::Custom);
        match (self.verb, &*self.values, response) {
            (Verb::Read, _, Some(value)) if is_register => (Need::Label(label_of(value)), Effect::Nothing),
            (Verb::Read, ..) => (Need::Unknown, Effect::Nothing),
            (Verb::Write, [value], _) => (Need::Nothing, Effect::Sets(label_of(value))),
            (Verb::Delete, ..) => (Need::Nothing, Effect::Sets(self.label(&None))),
            (Verb::Append, ..) => (Need::Nothing, Effect::Unknown),
            (Verb::Cas, [old, new], _) => (Need::Label(label_of(old)), Effect::Sets(label_of(new))),
            _ => (Need::Unknown, Effect::Unknown),
        }
    }

    fn label(&self, state: &Self::State) -> u64 {
        let initial = || Some(self.code.description().linearizable.as_ref()?.initial.as_ref()?.0.as_str());
        label_of(state.as_deref().or_else(initial).unwrap_or_default())
    }
}

fn label_of(value: &str) -> u64 {
    if UNWRITTEN.contains(&value) { 0 } else { fingerprint_of(&value) }
}

impl ClientOperation for Operation {
    fn property(&self) -> usize {
        self.code.description().properties.len() - 1
    }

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
