//! The start state and the requests of searches and random runs, if a plug-in lists none. Requests are templates, in
//! which `{n}` is a value that no other request of the run has.
//!
//! Requests with one key and with values that all differ show best where replicas disagree. But they never conflict, and
//! never mix up two keys. So each form also has a *varied* template, which is drawn less often. It has a second key, a few
//! small numbers in place of `{n}`, and the words that other forms have in a blank of the same name. With
//! `values: 'unique'`, only its key varies.

use crate::description::{Description, Model, Request, Values};
use crate::system_model::nearest_size;

/// The bounds of a start state that sets none, if the protocol takes requests: two updates and a read.
pub const STEPS: &[(&str, u8)] = &[("timers", 3), ("crashes", 1), ("restarts", 1), ("requests", 3)];
/// What the prelude puts in the blanks of a request that has no example.
const PLACEHOLDER: &str = "x";
/// The key of a varied request, if the usual one is the placeholder.
const SECOND_KEY: &str = "y";
/// The weight of an action if there are varied ones, which have 1.
const PLAIN_WEIGHT: u32 = 2;

/// A fresh cluster of a declared size.
pub fn script(description: &Description) -> String {
    let names: Vec<String> = ('a'..).take(nearest_size(description, None).into()).map(String::from).collect();
    format!("nodes {}\nspacing 0ms\nrun 0ms", names.join(" "))
}

/// What a blank gets in a request that is not varied.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Filling<'a> {
    Node,
    /// A key, which stays the same so that requests meet.
    Key(&'a str),
    /// A word of the author's example that may be one of a fixed few, as in `vote yes`.
    Word(&'a str),
    /// A small number, which may be the value of an earlier request.
    Earlier,
    /// A new number. Only the last blank gets one.
    Fresh,
}

/// The name and the filling of each blank.
fn fillings<'a>(description: &Description, form: &'a Request) -> Vec<(&'a str, Filling<'a>)> {
    let example: Vec<&str> = form.example.0.split(' ').collect();
    let given = form.blanks(&example).unwrap_or_default();
    let names: Vec<&str> = form.blank_names().collect();
    let last = names.iter().rposition(|name| *name != "node");
    let is_store = description.linearizable.as_ref().is_some_and(|it| it.model == Model::Kv);
    let filling = |(index, name): (usize, &'a str)| {
        let given = given.get(index).map_or(PLACEHOLDER, |(_, word)| word);
        let is_key = ["key", "k"].contains(&name) || (is_store && index == 0);
        let is_free = given == PLACEHOLDER || given.parse::<u32>().is_ok() || name == "value";
        let filling = match name {
            "node" => Filling::Node,
            _ if is_key => Filling::Key(given),
            _ if !is_free => Filling::Word(given),
            _ if Some(index) == last => Filling::Fresh,
            _ => Filling::Earlier,
        };
        (name, filling)
    };
    names.into_iter().enumerate().map(filling).collect()
}

/// A form's line with a text in each blank.
fn filled(form: &Request, texts: impl IntoIterator<Item = String>) -> String {
    let mut line = String::new();
    let mut rest = form.line.0.as_str();
    for (name, text) in form.blank_names().zip(texts) {
        let Some((before, after)) = rest.split_once(&format!("{{{name}}}")) else { break };
        line += before;
        line += &text;
        rest = after;
    }
    line + rest
}

/// How the templates of a start state, or those of a workload, write what varies.
struct Syntax {
    node: &'static str,
    earlier: &'static str,
    repeated: &'static str,
    has_alternatives: bool,
}

const OF_START: Syntax = Syntax { node: "{node}", earlier: "1", repeated: "1", has_alternatives: false };
/// A request about a node is mostly about another one than its receiver.
const OF_WORKLOAD: Syntax =
    Syntax { node: "{{node}|{other}|{other}}", earlier: "{1..3}", repeated: "{1|1|2}", has_alternatives: true };

impl Syntax {
    fn text(&self, filling: Filling<'_>) -> String {
        match filling {
            Filling::Node => self.node,
            Filling::Key(word) | Filling::Word(word) => word,
            Filling::Earlier => self.earlier,
            Filling::Fresh => "{n}",
        }
        .to_owned()
    }

    fn template(&self, description: &Description, form: &Request) -> String {
        filled(form, fillings(description, form).into_iter().map(|(_, filling)| self.text(filling)))
    }

    /// `None` if no blank of the form can vary more than it does anyway.
    fn varied_template(&self, description: &Description, form: &Request) -> Option<String> {
        let text = |(name, filling)| {
            let own = match filling {
                Filling::Key(key) if self.has_alternatives => return format!("{{{key}|{0}|{0}}}", second_key(key)),
                Filling::Key(key) => return second_key(key),
                _ if description.workload.values == Values::Unique => return self.text(filling),
                Filling::Fresh => self.repeated.to_owned(),
                _ => self.text(filling),
            };
            let words = words_of(description, name);
            if !self.has_alternatives {
                return words.first().map_or(own, |word| (*word).to_owned());
            }
            let others = Vec::from_iter(words.into_iter().filter(|word| *word != own));
            if others.is_empty() { own } else { format!("{{{own}|{}}}", others.join("|")) }
        };
        let template = filled(form, fillings(description, form).into_iter().map(text));
        (template != self.template(description, form)).then_some(template)
    }
}

/// Another key of the same sort.
fn second_key(key: &str) -> String {
    match key.parse::<u32>() {
        Ok(number) => (u64::from(number) + 1).to_string(),
        Err(_) if key == PLACEHOLDER => SECOND_KEY.to_owned(),
        Err(_) => format!("{key}2"),
    }
}

/// The words that the forms have in blanks with this name, unless a template would misread them.
fn words_of<'a>(description: &'a Description, name: &str) -> Vec<&'a str> {
    let mut words = Vec::new();
    for (other, filling) in forms(description).flat_map(|form| fillings(description, form)) {
        if let Filling::Word(word) = filling
            && other == name
            && !word.contains(['{', '|', '}', ';'])
            && !words.contains(&word)
        {
            words.push(word);
        }
    }
    words
}

/// The forms that may be sent. One without an example is left out, unless it says otherwise.
fn forms(description: &Description) -> impl Iterator<Item = &Request> {
    description.requests.iter().filter(|form| is_sent(form))
}

fn is_sent(form: &Request) -> bool {
    form.sent || !form.example.0.is_empty()
}

/// The requests of a start state. A form with a value is listed twice, for the searches that use a list once.
pub fn requests(description: &Description) -> Vec<String> {
    let mut requests = Vec::new();
    for form in forms(description) {
        let request = OF_START.template(description, form);
        if request.contains("{n}") {
            requests.push(request.clone());
        }
        requests.push(request);
    }
    requests.extend(forms(description).filter_map(|form| OF_START.varied_template(description, form)));
    requests
}

/// The actions of a workload, each with its weight. The varied ones come last.
pub fn actions(description: &Description) -> Vec<(u32, String)> {
    let varied = Vec::from_iter(forms(description).filter_map(|form| OF_WORKLOAD.varied_template(description, form)));
    let weight = if varied.is_empty() { 1 } else { PLAIN_WEIGHT };
    let plain = forms(description).map(|form| (weight, OF_WORKLOAD.template(description, form) + " at {node}"));
    let proof = Some(&description.proof.request.0).filter(|request| !request.is_empty());
    let varied = varied.into_iter().map(|template| (1, template + " at {node}"));
    plain.chain(proof.map(|request| (weight, request.clone()))).chain(varied).collect()
}

/// Whether a search may send a request in which the lab has repeated a value.
fn has_repeats(description: &Description) -> bool {
    let Description { workload, starts, .. } = description;
    let has_own_starts = !starts.is_empty() && starts.iter().all(|start| !start.requests.is_empty());
    workload.values == Values::Repeated && (workload.actions.is_empty() || !has_own_starts)
}

/// The requests of one run as they could be without repeats. A value that is there for the first time stays.
pub fn without_repeats(description: &Description, requests: &[String]) -> Vec<String> {
    if !has_repeats(description) {
        return requests.to_vec();
    }
    let numbers = requests.iter().flat_map(|request| request.split(|it: char| !it.is_ascii_digit()));
    let mut last_number = numbers.filter_map(|number| number.parse::<u32>().ok()).max().map_or(0, u64::from);
    let mut used = Vec::new();
    let mut changed = Vec::new();
    for request in requests {
        let words = Vec::from_iter(request.split(' '));
        let form = description.form_of(&words).map(|(index, blanks)| (&description.requests[index], blanks));
        let Some((form, blanks)) = form.filter(|(form, _)| is_sent(form)) else {
            changed.push(request.clone());
            continue;
        };
        let mut texts = Vec::new();
        for ((name, value), (_, filling)) in blanks.into_iter().zip(fillings(description, form)) {
            let is_borrowed = words_of(description, name).contains(&value);
            let text = match filling {
                Filling::Word(own) if is_borrowed => own.to_owned(),
                Filling::Earlier if is_borrowed => OF_START.earlier.to_owned(),
                Filling::Fresh if is_borrowed || used.iter().any(|it| it == value) => {
                    last_number += 1;
                    last_number.to_string()
                }
                _ => value.to_owned(),
            };
            if filling == Filling::Fresh {
                used.push(text.clone());
            }
            texts.push(text);
        }
        changed.push(filled(form, texts));
    }
    changed
}
