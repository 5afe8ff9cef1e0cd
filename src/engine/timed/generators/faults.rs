//! Fills in the template of a fault or a request, looking at the cluster as it is at that moment.

use crate::collections::SortedSet;
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::model::{Model, Presentation};
use crate::network::SimRng;
use crate::node::{NodeId, write_duration_ms};
use crate::scenario::{envelope_kind, write_envelope};
use crate::timed::fault_kinds::{COMMAND, KINDS, Kind, REQUEST};
use crate::timed::template::{chance, expand, pick};
use crate::timed::workload::{actions_of, redirected, request_values};
use crate::timed::{FaultPolicy, Runner};
use crate::world::Status;

/// The faults and requests that runs of one protocol may have.
#[derive(Default)]
pub struct Faults {
    pub allowed: Vec<Kind>,
    pub requests: Vec<String>,
    commands: Vec<String>,
    has_fix: bool,
    /// Whether the run has a fault that only a comparison with the fix can judge.
    pub is_unpromised: bool,
    /// The index of the node that the last step was about. Steps that interact usually share a node.
    focus: usize,
    /// The node with the most messages in the last epoch. It stands in for the leader if no node says that it is one.
    pub busiest: Option<NodeId>,
    /// The longest wait for a timer that was seen at a fault. A lease, for one, has no timer until it is requested.
    pub timer_ms_max: u64,
}

impl Faults {
    /// If `query` has requests, no others are sent.
    pub fn new(info: &ProtocolInfo, query: &[String], has_fix: bool) -> Self {
        let at_node = |request: &str| format!("{} at {{node}}", request.replace("{node}", "{other}"));
        let mut faults = Self { has_fix, ..Self::default() };
        faults.keep_to(&FaultPolicy::new(info));
        if !query.is_empty() {
            return Self { requests: query.iter().map(|request| at_node(request)).collect(), ..faults };
        }
        let forms = info.requests.iter().filter(|form| !form.line.replace("{node}", "").contains('{'));
        let mut commands: Vec<String> = forms.map(|form| at_node(form.line)).collect();
        for declared in info.search_starts {
            let nodes = declared.script.lines().find_map(|line| line.strip_prefix("nodes ")).unwrap_or_default();
            let general = |word| if nodes.split(' ').any(|node| node == word) { "{other}" } else { word };
            for request in declared.asks {
                let command = at_node(&request.split(' ').map(general).collect::<Vec<_>>().join(" "));
                commands.extend((!commands.contains(&command)).then_some(command));
            }
        }
        Self { requests: actions_of(&info.workload, info), commands, ..faults }
    }

    pub fn keep_to(&mut self, policy: &FaultPolicy) {
        self.allowed = KINDS.iter().copied().filter(|kind| policy.allows_kind(kind, self.has_fix)).collect();
    }

    /// Updates [`timer_ms_max`](Self::timer_ms_max).
    pub fn note_timers(&mut self, runner: &Runner<'_>) {
        let world = runner.world();
        let waits = world.timers().map(|(due_ms, ..)| due_ms.saturating_sub(world.now_ms()));
        self.timer_ms_max = waits.fold(self.timer_ms_max, u64::max);
    }

    /// Injects one fault, once everything before its time has happened.
    pub fn inject(&mut self, fault: &str, at_ms: u64, runner: &mut Runner<'_>, rng: &mut SimRng) {
        self.is_unpromised |=
            self.allowed.iter().any(|kind| kind.lines == fault && !runner.policy.allows_kind(kind, false));
        for words in self.lines(fault, runner, rng) {
            runner.take(at_ms, words);
        }
    }

    /// The lines of one fault.
    pub fn lines(&mut self, fault: &str, runner: &Runner<'_>, rng: &mut SimRng) -> Vec<String> {
        let world = runner.world();
        let roster = runner.world().roster();
        self.note_timers(runner);
        let leader_of = |node| Erased::key_fields(world.machine(node)?.state()?).leader;
        let leaders: Vec<NodeId> = roster.ids().filter(|node| leader_of(*node) == Some(*node)).collect();
        let all = Vec::from_iter(roster.ids());
        let is_request = [REQUEST, COMMAND].contains(&fault);
        let preferred = match rng.between(0, 9) {
            0..=3 => pick(rng, &leaders).or(self.busiest.as_ref()),
            4..=6 if !is_request => all.get(self.focus),
            _ => None,
        };
        let Some(&node) = preferred.or_else(|| pick(rng, &all)) else { return Vec::new() };
        let others: Vec<NodeId> = roster.ids().filter(|other| *other != node).collect();
        let focus = all.get(self.focus).filter(|focus| **focus != node && chance(rng, 40));
        let other = *focus.or_else(|| pick(rng, &others)).unwrap_or(&node);
        self.focus = node.index();
        let request = pick(rng, if fault == COMMAND { &self.commands } else { &self.requests });
        let template = if is_request { request.cloned().unwrap_or_default() } else { fault.to_owned() };
        // A request that names a second node is sometimes also sent the other way, or for all other nodes.
        let pairs = match (self.has_fix && is_request && template.contains("{other}")).then(|| rng.between(0, 3)) {
            Some(0) => vec![(node, other), (other, node)],
            Some(1) => others.iter().map(|other| (node, *other)).collect(),
            _ => vec![(node, other)],
        };
        let info = Erased::info(world.rules());
        let cluster: Vec<&str> = roster.ids().map(|node| roster.name(node)).collect();
        // A plug-in's values are consecutive, so that a request which names an earlier one, such as a CAS, may succeed.
        let first_value = if info.loaded.is_some() { runner.fresh_value } else { runner.lines.len() as u64 + 1 };
        let mut lines = Vec::new();
        for (node, other) in pairs {
            let mut values = request_values(first_value + lines.len() as u64);
            let names = [("node", node), ("nodes", node), ("other", other)];
            values.extend(names.map(|(placeholder, node)| (placeholder, roster.name(node).to_owned())));
            for step in expand(&template, &values, rng).split("; ") {
                match step.split_once('{').and_then(|(before, rest)| Some((before, rest.split_once('}')?))) {
                    Some((before, (target, after))) if !is_request => {
                        let targets = self.targets(target, node, runner, rng).unwrap_or_default();
                        lines.extend(targets.iter().map(|target| format!("{before}{target}{after}")));
                    }
                    _ => lines.push(redirected(&info, &cluster, step, rng)),
                }
            }
        }
        lines
    }

    /// The values of a target in [`Kind::lines`].
    fn targets(&mut self, target: &str, node: NodeId, runner: &Runner<'_>, rng: &mut SimRng) -> Option<Vec<String>> {
        let world = runner.world();
        let roster = runner.world().roster();
        let name = |node| roster.name(node).to_owned();
        let having = |status| world.machines().filter(|(_, it)| it.status() == status).map(|it| name(it.0)).collect();
        let others = roster.ids().filter(|other| *other != node).map(name);
        // Some protocols rank nodes by name, so a newcomer is first or last.
        let new = ["a", "z", "y"].into_iter().find(|new| roster.find(new).is_none());
        Some(match target {
            "crashed" => having(Status::Crashed),
            "paused" => having(Status::Paused),
            "most" => roster.ids().filter(|_| chance(rng, 70)).map(name).collect(),
            "inbound" => vec![others.map(|other| format!("{other} -> {}", name(node))).collect::<Vec<_>>().join(" ")],
            "each" => vec![roster.ids().map(name).collect::<Vec<_>>().join(" | ")],
            "sides" => {
                let (near, far): (Vec<String>, _) = others.partition(|_| chance(rng, 40));
                vec![[vec![name(node)], near, vec!["|".to_owned()], far].concat().join(" ")]
            }
            "new" => {
                self.focus = roster.len();
                vec![new?.to_owned()]
            }
            "admit" => {
                let about_a_node: Vec<&String> = self.commands.iter().filter(|it| it.contains("{other}")).collect();
                vec![pick(rng, &about_a_node)?.replace("{node}", &name(node)).replace("{other}", new?)]
            }
            "timer" => {
                let timers = Vec::from_iter(world.timers().filter(|it| !Erased::is_measured(world.rules(), &it.3)));
                let (_, _, node, timer) = pick(rng, &timers)?;
                self.focus = node.index();
                vec![format!("{} at {}", Erased::timer_word(timer, roster), name(*node))]
            }
            _ => messages(target, runner, rng)?,
        })
    }
}

/// Picks a kind of message first and then one in flight, so that frequent kinds do not crowd out rare ones.
fn messages(target: &str, runner: &Runner<'_>, rng: &mut SimRng) -> Option<Vec<String>> {
    let world = runner.world();
    let kinds: SortedSet<_> = world.network().envelopes().map(envelope_kind::<Erased>).collect();
    let kind = **pick(rng, &Vec::from_iter(kinds.iter()))?;
    let all: Vec<_> = world.network().envelopes().filter(|it| envelope_kind::<Erased>(it) == kind).collect();
    let one = pick(rng, &all)?;
    let words = |envelope| write_envelope(world, envelope);
    let from = world.roster().name(one.from);
    let to = world.roster().name(one.to);
    let most_ms = if chance(rng, 50) { 200 } else { runner.timeout_ms / 4 };
    let delay = write_duration_ms(rng.between(1, most_ms / 50 + 1) * 50);
    Some(match target {
        "message" => vec![words(one)],
        "messages" => all.iter().rev().filter(|_| chance(rng, 70)).map(|it| words(it)).collect(),
        "message-by" => vec![format!("{kind} {from} -> {to} by {delay}")],
        "message-filter" => vec![expand(&format!("{kind} {{{from}|any}} -> {{{to}|any}}"), &[], rng)],
        _ => unreachable!("the table of faults has no placeholder {target}"),
    })
}
