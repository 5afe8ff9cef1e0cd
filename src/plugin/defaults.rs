//! The requests that searches and random runs send if a plug-in lists none. Two writes of one value cannot disagree, so
//! the blanks get distinct values.

use crate::description::{Description, Model, Request};

/// The bounds of a start state that sets none, if the protocol takes requests: two updates and a read.
pub const STEPS: &[(&str, u8)] = &[("timers", 3), ("crashes", 1), ("restarts", 1), ("requests", 3)];
/// What the prelude puts in the blanks of a request that has no example.
const PLACEHOLDER: &str = "x";

/// A request whose last blank is `last`, and whose other blanks are `earlier`. A key stays the same, so that requests
/// meet. So does a word of the author's example that may be one of a fixed few, as in `vote yes`.
fn fill(description: &Description, form: &Request, earlier: &str, last: &str) -> String {
    let example: Vec<&str> = form.example.0.split(' ').collect();
    let given = form.blanks(&example).unwrap_or_default();
    let count = form.blank_names().count();
    let is_store = description.linearizable.as_ref().is_some_and(|it| it.model == Model::Kv);
    form.blank_names().enumerate().fold(form.line.0.clone(), |line, (index, name)| {
        let given = given.get(index).map_or(PLACEHOLDER, |(_, word)| word);
        let is_key = ["key", "k"].contains(&name) || (is_store && index == 0);
        let is_free = given == PLACEHOLDER || given.parse::<u32>().is_ok() || name == "value";
        let value = if index + 1 == count { last } else { earlier };
        let word = if is_free && !is_key && name != "node" { value } else { given };
        line.replacen(&format!("{{{name}}}"), word, 1)
    })
}

/// The forms that may be sent. An empty example opts out, and is the default for a request about a node.
fn forms(description: &Description) -> impl Iterator<Item = &Request> {
    description.requests.iter().filter(|form| !form.example.0.is_empty())
}

/// The requests of a start state: each form with two values.
pub fn requests(description: &Description) -> Vec<String> {
    let both = |form| ["1", "2"].map(|last| fill(description, form, "1", last));
    let mut requests: Vec<String> = forms(description).flat_map(both).collect();
    requests.dedup();
    requests
}

/// The actions of a workload: each form with a new value every time.
pub fn actions(description: &Description) -> Vec<String> {
    forms(description).map(|form| fill(description, form, "{1..3}", "{n}") + " at {node}").collect()
}
