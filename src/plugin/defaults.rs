//! The start state and the requests of searches and random runs, if a plug-in lists none. Requests are templates, in
//! which `{n}` is a value that no other request of the run has.

use crate::description::{Description, Model, Request};
use crate::system_model::nearest_size;

/// The bounds of a start state that sets none, if the protocol takes requests: two updates and a read.
pub const STEPS: &[(&str, u8)] = &[("timers", 3), ("crashes", 1), ("restarts", 1), ("requests", 3)];
/// What the prelude puts in the blanks of a request that has no example.
const PLACEHOLDER: &str = "x";

/// A fresh cluster of a declared size.
pub fn script(description: &Description) -> String {
    let names: Vec<String> = ('a'..).take(nearest_size(description, None).into()).map(String::from).collect();
    format!("nodes {}\nspacing 0ms\nrun 0ms", names.join(" "))
}

/// A request with a new value in its last blank, `earlier` in the others, and `node` for a node. A key stays the same,
/// so that requests meet. So does a word of the author's example that may be one of a fixed few, as in `vote yes`.
fn fill(description: &Description, form: &Request, earlier: &str, node: &str) -> String {
    let example: Vec<&str> = form.example.0.split(' ').collect();
    let given = form.blanks(&example).unwrap_or_default();
    let names: Vec<&str> = form.blank_names().collect();
    let last = names.iter().rposition(|name| *name != "node");
    let is_store = description.linearizable.as_ref().is_some_and(|it| it.model == Model::Kv);
    let mut filled = String::new();
    let mut rest = form.line.0.as_str();
    for (index, name) in names.into_iter().enumerate() {
        let given = given.get(index).map_or(PLACEHOLDER, |(_, word)| word);
        let is_key = ["key", "k"].contains(&name) || (is_store && index == 0);
        let is_free = given == PLACEHOLDER || given.parse::<u32>().is_ok() || name == "value";
        let Some((before, after)) = rest.split_once(&format!("{{{name}}}")) else { break };
        filled += before;
        filled += match name {
            "node" => node,
            _ if is_key || !is_free => given,
            _ if Some(index) == last => "{n}",
            _ => earlier,
        };
        rest = after;
    }
    filled + rest
}

/// The forms that may be sent. One without an example is left out, unless it says otherwise.
fn forms(description: &Description) -> impl Iterator<Item = &Request> {
    description.requests.iter().filter(|form| form.sent || !form.example.0.is_empty())
}

/// The requests of a start state. A form with a value is listed twice, for the searches that use a list once.
pub fn requests(description: &Description) -> Vec<String> {
    let mut requests = Vec::new();
    for form in forms(description) {
        let request = fill(description, form, "1", "{node}");
        if request.contains("{n}") {
            requests.push(request.clone());
        }
        requests.push(request);
    }
    requests
}

/// The actions of a workload. A request about a node is mostly about another one than its receiver.
pub fn actions(description: &Description) -> Vec<String> {
    forms(description)
        .map(|form| fill(description, form, "{1..3}", "{{node}|{other}|{other}}") + " at {node}")
        .collect()
}
