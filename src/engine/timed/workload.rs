//! The nodes of a random run, its requests, and their receivers if nodes play different parts.

use super::RequestLine;
use super::template::{chance, expand, pick};
use crate::info::ProtocolInfo;
use crate::network::SimRng;
use crate::system_model::{FaultKind, Part};
use crate::view::Workload;

/// The share of the drawn requests whose `{key}` is not the usual one.
const SECOND_KEY_PERCENT: u32 = 25;

/// Those of a cluster's nodes whose part is accepted; all of them if the protocol has no parts.
pub fn playing<'a, N>(info: &ProtocolInfo, names: &'a [N], accepts: impl Fn(&Part) -> bool) -> Vec<&'a N> {
    let is_accepted = |position| info.system_model().part_at(position, names.len()).is_none_or(&accepts);
    names.iter().enumerate().filter(|(position, _)| is_accepted(*position)).map(|(_, name)| name).collect()
}

/// The nodes that take a request.
pub fn receivers<'a, N>(info: &ProtocolInfo, names: &'a [N], request: &str) -> Vec<&'a N> {
    playing(info, names, |part| part.takes(request))
}

/// The nodes that may stay down. The promise of a protocol with parts is about the part without a count, such as its servers.
pub fn crashable<'a, N>(info: &ProtocolInfo, names: &'a [N]) -> Vec<&'a N> {
    playing(info, names, |part| part.count.is_none() && !part.excluded.contains(FaultKind::Crash))
}

/// How many of those the protocol has promised to do without, whatever has happened before.
pub fn down_max(info: &ProtocolInfo, crashable: usize) -> usize {
    info.tolerance.as_ref().filter(|it| !it.counts_restarted).map_or(0, |tolerance| tolerance.down.of(crashable))
}

/// The nodes to which a kind of fault can happen.
pub fn victims<'a, N>(info: &ProtocolInfo, names: &'a [N], kind: FaultKind) -> Vec<&'a N> {
    playing(info, names, |part| !part.excluded.contains(kind))
}

/// A line of a workload. If it is a request to a node that does not take it, it goes to one that does.
pub fn redirected<N: AsRef<str>>(info: &ProtocolInfo, names: &[N], line: &str, rng: &mut SimRng) -> String {
    let receivers = receivers(info, names, line);
    if let Some((request, target)) = line.rsplit_once(' ')
        && names.iter().any(|name| name.as_ref() == target)
        && receivers.iter().all(|name| name.as_ref() != target)
        && let Some(receiver) = pick(rng, &receivers)
    {
        return format!("{request} {}", receiver.as_ref());
    }
    line.to_owned()
}

/// What clients do, repeated by weight. Without a workload they send the examples of the requests, and the proof's.
pub fn actions_of(workload: &Workload, info: &ProtocolInfo) -> Vec<String> {
    let mut actions: Vec<String> = workload.actions.iter().flat_map(|it| vec![it.1.into(); it.0 as usize]).collect();
    if workload.actions.is_empty() {
        let examples = info.requests.iter().map(|form| form.example).filter(|example| !example.is_empty());
        actions.extend(examples.map(|example| format!("{example} at {{node}}")));
        actions.extend(Some(info.proof.ask.to_owned()).filter(|ask| !ask.is_empty()));
    }
    actions
}

/// The values for a request of a new client. `number` makes them distinct.
pub fn request_values(number: impl std::fmt::Display) -> Vec<(&'static str, String)> {
    vec![("key", "x".into()), ("n", number.to_string()), ("client", format!("c{number}")), ("serial", "1".into())]
}

/// One request of a protocol's workload. `number` makes its values distinct.
pub fn draw_request(
    info: &ProtocolInfo,
    names: &[String],
    number: impl std::fmt::Display,
    rng: &mut SimRng,
) -> Option<RequestLine> {
    let mut values = [request_values(number), draw_nodes(rng, names)].concat();
    if chance(rng, SECOND_KEY_PERCENT) {
        values.insert(0, ("key", "y".into()));
    }
    let is_request = |step: &String| info.requests.iter().any(|form| step.split(' ').next() == Some(form.verb));
    let lines: Vec<String> = actions_of(&info.workload, info).iter().map(|it| expand(it, &values, rng)).collect();
    let steps = lines.iter().filter_map(|line| line.split("; ").map(str::to_owned).find(is_request));
    let step = pick(rng, &steps.collect::<Vec<_>>())?.clone();
    Some(RequestLine::read(&redirected(info, names, &step, rng)))
}

/// The nodes for a template's `{node}`, `{other}` and `{nodes}`.
pub struct DrawnNodes {
    pub node: String,
    /// `None` if there is only one node.
    pub other: Option<String>,
    /// Some nodes, with `node` and without `other`.
    pub side: Vec<String>,
}

impl DrawnNodes {
    pub fn draw(rng: &mut SimRng, names: &[String]) -> Self {
        let node = pick(rng, names).expect("a cluster has a node");
        let others: Vec<&String> = names.iter().filter(|name| *name != node).collect();
        let other = pick(rng, &others).copied();
        let side = names.iter().filter(|name| *name == node || (Some(*name) != other && chance(rng, 70)));
        Self { side: side.cloned().collect(), node: node.clone(), other: other.cloned() }
    }

    /// Makes a node the `{node}`. The one that was drawn takes its place.
    pub fn aim_at(&mut self, target: &str) {
        let drawn = std::mem::replace(&mut self.node, target.to_owned());
        for name in self.other.iter_mut().chain(&mut self.side) {
            if *name == drawn {
                target.clone_into(name);
            } else if name == target {
                name.clone_from(&drawn);
            }
        }
    }

    pub fn values(&self) -> Vec<(&'static str, String)> {
        let mut values = vec![("node", self.node.clone()), ("nodes", self.side.join(" "))];
        values.extend(self.other.clone().map(|other| ("other", other)));
        values
    }
}

/// The values of random [`DrawnNodes`].
pub fn draw_nodes(rng: &mut SimRng, names: &[String]) -> Vec<(&'static str, String)> {
    DrawnNodes::draw(rng, names).values()
}

/// `a` to `z`, then `n26` and so on.
pub fn node_names(count: usize) -> Vec<String> {
    (0..count).map(|index| ('a'..='z').nth(index).map_or_else(|| format!("n{index}"), String::from)).collect()
}

/// The values of `{size}` and `{minority}`.
pub fn size_values(size: usize) -> [(&'static str, String); 2] {
    [("size", size.to_string()), ("minority", ((size - 1) / 2).to_string())]
}

/// The verb of the proof's request if the workload has it too, and otherwise nothing.
pub fn progress_verb(info: &ProtocolInfo) -> &'static str {
    let verb = info.proof.ask.split(' ').next().unwrap_or_default();
    let is_sent = |action: &String| action.split([' ', '{', '|', '}']).any(|word| word == verb);
    if actions_of(&info.workload, info).iter().any(is_sent) { verb } else { "" }
}
