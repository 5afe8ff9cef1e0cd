//! Draws the steps of a random run as script lines, looking at the cluster as it is when each step is taken.

use super::player::Player;
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::lab::fault_kinds::{self, Fault};
use crate::lab::swarm::template::{chance, expand, pick};
use crate::model::{Model, Presentation};
use crate::network::SimRng;
use crate::node::{NodeId, write_duration_ms};
use crate::scenario::{envelope_kind, write_envelope};
use crate::world::{Status, World};

/// The faults and requests that runs of one protocol may have.
pub struct Faults {
    allowed: Vec<(Fault, usize)>,
    /// Templates in the syntax of a workload, repeated by weight.
    requests: Vec<String>,
    commands: Vec<String>,
    has_fix: bool,
    /// The node that the last step was about. Steps that interact usually share a node.
    focus: NodeId,
    /// Stands in for the leader if no node says that it is one, as in a plug-in.
    pub busiest: Option<NodeId>,
    /// The longest wait for a timer that was seen at a fault. A lease, for one, has no timer until it is requested.
    pub timer_ms_max: u64,
}

impl Faults {
    /// If `query` has requests, no others are sent.
    pub fn new(info: &ProtocolInfo, query: &[String], has_fix: bool) -> Self {
        let at_node = |request: &str| format!("{request} at {{node}}");
        let weighted =
            info.workload.actions.iter().flat_map(|(weight, action)| (0..*weight).map(|_| action.to_string()));
        let mut requests: Vec<String> = weighted.collect();
        if requests.is_empty() {
            requests.extend(info.requests.iter().filter(|it| !it.example.is_empty()).map(|it| at_node(it.example)));
        }
        let forms = info.requests.iter().filter(|form| !form.line.replace("{node}", "").contains('{'));
        let mut commands: Vec<String> = forms.map(|form| at_node(&form.line.replace("{node}", "{other}"))).collect();
        for opening in info.openings {
            let nodes = opening.script.lines().find_map(|line| line.strip_prefix("nodes ")).unwrap_or_default();
            let general = |word| if nodes.split(' ').any(|node| node == word) { "{other}" } else { word };
            for request in opening.asks {
                let command = at_node(&request.split(' ').map(general).collect::<Vec<_>>().join(" "));
                if !commands.contains(&command) {
                    commands.push(command);
                }
            }
        }
        if !query.is_empty() {
            (requests, commands) = (query.iter().map(|request| at_node(request)).collect(), Vec::new());
        }
        let allowed = fault_kinds::weighted(info, has_fix);
        Self { allowed, requests, commands, has_fix, focus: NodeId(0), busiest: None, timer_ms_max: 0 }
    }

    pub fn allows(&self, fault: Fault) -> bool {
        self.allowed.iter().any(|(allowed, _)| *allowed == fault)
    }

    /// A random subset of the faults, each repeated by its weight. A fault that is rare among all kinds is common among
    /// a few (swarm testing, Groce et al. 2012). Early runs have no filters, which make counterexamples hard to read.
    pub fn subset(&self, is_early: bool, rng: &mut SimRng) -> Vec<Fault> {
        let percent = |fault| match fault {
            Fault::Request => 75,
            Fault::Filter if is_early => 0,
            _ => 30,
        };
        let chosen = self.allowed.iter().filter(|(fault, _)| chance(rng, percent(*fault)));
        chosen.flat_map(|(fault, weight)| std::iter::repeat_n(*fault, *weight)).collect()
    }

    /// The lines of one fault, all for the present moment. There are none if it does not apply.
    pub fn lines(&mut self, fault: Fault, player: &Player<'_>, rng: &mut SimRng) -> Vec<String> {
        let world = player.world();
        let waits = world.timers().map(|(due_ms, ..)| due_ms.saturating_sub(world.now_ms()));
        self.timer_ms_max = waits.fold(self.timer_ms_max, u64::max);
        let all: Vec<NodeId> = world.roster().ids().collect();
        let leaders: Vec<NodeId> = all.iter().copied().filter(|node| leads(world, *node)).collect();
        let is_request = matches!(fault, Fault::Request | Fault::Command);
        let preferred = match rng.between(0, 9) {
            0..=3 => pick(rng, &leaders).or(self.busiest.as_ref()),
            4..=6 if !is_request => all.get(self.focus.index()),
            _ => None,
        };
        let Some(&node) = preferred.or_else(|| pick(rng, &all)) else { return Vec::new() };
        let name = |node: NodeId| world.roster().name(node);
        let others: Vec<&str> = all.iter().filter(|other| **other != node).map(|other| name(*other)).collect();
        let focus = all.get(self.focus.index()).filter(|focus| **focus != node && chance(rng, 40));
        let other = focus.map(|focus| name(*focus)).or_else(|| pick(rng, &others).copied()).unwrap_or(name(node));
        self.focus = node;
        let node = name(node);
        let line = match fault {
            Fault::Request | Fault::Command => return self.request(fault, (node, other, &others), player, rng),
            Fault::Heal => return heal(world),
            Fault::CrashMany => {
                return all.iter().filter(|_| chance(rng, 70)).map(|node| format!("crash {}", name(*node))).collect();
            }
            Fault::Drop | Fault::DropMany | Fault::Delay | Fault::Duplicate | Fault::Filter => {
                return message_fault(fault, player, rng);
            }
            Fault::Crash => format!("crash {node}"),
            Fault::Pause => format!("pause {node}"),
            Fault::Leave => format!("leave {node}"),
            Fault::Spawn => {
                // Some protocols rank nodes by name, so the newcomer is first or last.
                let Some(new) = ["a", "z", "y"].into_iter().find(|new| world.roster().find(new).is_none()) else {
                    return Vec::new();
                };
                self.focus = NodeId(all.len() as u16);
                let mut lines = vec![format!("spawn {new} through {node}")];
                lines.extend(chance(rng, 25).then(|| format!("crash {new}")));
                // Some protocols admit a newcomer only on request.
                let about_a_node: Vec<&String> = self.commands.iter().filter(|it| it.contains("{other}")).collect();
                let command = pick(rng, &about_a_node).filter(|_| chance(rng, 60));
                lines.extend(command.map(|command| command.replace("{node}", node).replace("{other}", new)));
                return lines;
            }
            Fault::Cut => format!("cut {node} - {other}"),
            Fault::CutOneWay if chance(rng, 50) => format!("cut {node} -> {other}"),
            Fault::CutOneWay => format!("cut {other} -> {node}"),
            Fault::Isolate => format!("cut {node}"),
            Fault::Deafen => others.iter().fold("cut".to_owned(), |line, other| format!("{line} {other} -> {node}")),
            Fault::Partition => {
                let (near, far): (Vec<&str>, Vec<&str>) = others.iter().partition(|_| chance(rng, 40));
                format!("partition {} | {}", [&[node], &near[..]].concat().join(" "), far.join(" "))
            }
            Fault::Timeout => {
                let timers = world.timers().filter(|(.., timer)| !Erased::is_measured(world.rules(), timer));
                let timers: Vec<_> = timers.collect();
                let Some((_, _, node, timer)) = pick(rng, &timers) else { return Vec::new() };
                self.focus = *node;
                format!("force {} at {}", Erased::timer_word(timer, world.roster()), name(*node))
            }
        };
        vec![line]
    }

    /// A request. One that names a second node is sometimes also sent the other way, or for all other nodes.
    fn request(
        &self,
        fault: Fault,
        (node, other, others): (&str, &str, &[&str]),
        player: &Player<'_>,
        rng: &mut SimRng,
    ) -> Vec<String> {
        let templates = if fault == Fault::Request { &self.requests } else { &self.commands };
        let Some(template) = pick(rng, templates) else { return Vec::new() };
        let mut pairs = vec![(node, other)];
        match rng.between(0, 3) {
            _ if !(self.has_fix && template.contains("{other}")) => {}
            0 => pairs.push((other, node)),
            1 => pairs = others.iter().map(|other| (node, *other)).collect(),
            _ => {}
        }
        let mut lines = Vec::new();
        for (node, other) in pairs {
            let number = player.lines.len() + lines.len() + 1;
            let values = [
                ("node", node.to_owned()),
                ("other", other.to_owned()),
                ("nodes", node.to_owned()),
                ("key", "x".to_owned()),
                ("n", number.to_string()),
                ("client", format!("c{number}")),
                ("serial", "1".to_owned()),
            ];
            lines.extend(expand(template, &values, rng).split("; ").map(str::to_owned));
        }
        lines
    }
}

/// Picks a kind of message first and then one in flight, so that frequent kinds do not crowd out rare ones.
fn message_fault(fault: Fault, player: &Player<'_>, rng: &mut SimRng) -> Vec<String> {
    let world = player.world();
    let mut kinds = Vec::new();
    for kind in world.network().envelopes().map(envelope_kind::<Erased>) {
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    let Some(&kind) = pick(rng, &kinds) else { return Vec::new() };
    let envelopes: Vec<_> = world.network().envelopes().filter(|it| envelope_kind::<Erased>(it) == kind).collect();
    let envelope = pick(rng, &envelopes).expect("the kind is that of a message in flight");
    let (from, to) = (world.roster().name(envelope.from), world.roster().name(envelope.to));
    vec![match fault {
        Fault::DropMany => {
            let dropped = envelopes.iter().rev().filter(|_| chance(rng, 70));
            return dropped.map(|envelope| format!("drop {}", write_envelope(world, envelope))).collect();
        }
        Fault::Delay => {
            let most_ms = if chance(rng, 50) { 200 } else { player.timeout_ms / 4 };
            format!("delay {kind} {from} -> {to} by {}", write_duration_ms(rng.between(1, most_ms / 50 + 1) * 50))
        }
        Fault::Duplicate => format!("duplicate {kind} {from} -> {to}"),
        Fault::Filter => expand(&format!("drop every {kind} {{{from}|any}} -> {{{to}|any}}"), &[], rng),
        _ => format!("drop {}", write_envelope(world, envelope)),
    }]
}

fn heal(world: &World<Erased>) -> Vec<String> {
    let revive = world.machines().filter_map(|(node, machine)| match machine.status() {
        Status::Crashed => Some(format!("restart {}", world.roster().name(node))),
        Status::Paused => Some(format!("resume {}", world.roster().name(node))),
        Status::Running | Status::Left => None,
    });
    world.network().cuts().next().map(|_| "merge".to_owned()).into_iter().chain(revive).collect()
}

fn leads(world: &World<Erased>, node: NodeId) -> bool {
    let state = world.machine(node).and_then(|machine| machine.state());
    state.is_some_and(|state| Erased::key_fields(state).leader == Some(node))
}
