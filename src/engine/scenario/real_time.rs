//! What a real-time cluster needs of a script, as data, so that the page interprets no line itself.
//! `www/lab/engine/orders.js` has the same shapes.

use serde::Serialize;

use super::act::{read_repeated, write_action};
use super::diagnostic::Diagnostic;
use super::plan::{At, Scenario};
use super::write_script::write_head;
use crate::model::Presentation;
use crate::network::Options;
use crate::node::{NodeId, ParamSet, write_duration_ms};
use crate::system_model::FaultKind;
use crate::timeline::Timeline;
use crate::world::{Action, Status, World};

/// How a script runs in real time.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Plan {
    /// The script without its end and assertions, and with the settings and nodes that the user has changed or added.
    story: String,
    /// What a recording of it begins with, except for the `network` line.
    head: String,
    /// The names that all nodes know from the start, in the order of their starts.
    members: Vec<String>,
    /// The nodes that the script starts, with their initial memberships if it has them in its `nodes` line.
    starts: Vec<Start>,
    /// Its actions in order. They include those starts.
    agenda: Vec<Item>,
    bus: Conditions,
    /// Whether the script has an end or assertions.
    has_end: bool,
}

#[derive(Debug, Serialize)]
struct Start {
    name: String,
    contact: Option<String>,
    configured: Option<Vec<String>>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Item {
    due_ms: f64,
    line: String,
    /// Whether it comes from the `nodes` line.
    is_start: bool,
}

/// The latency, jitter and loss of a real-time cluster's network.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Conditions {
    latency_ms: f64,
    jitter_ms: f64,
    loss: f64,
}

/// An action for a real-time cluster. A `line` is what its recording gets.
#[derive(Debug, Serialize)]
#[serde(tag = "kind", rename_all = "camelCase", rename_all_fields = "camelCase")]
#[expect(missing_docs, reason = "a variant without a comment is what its name says")]
pub enum Order {
    Spawn {
        node: String,
        contact: Option<String>,
        configured: Vec<String>,
    },
    Restart {
        node: String,
        contact: Option<String>,
    },
    Node {
        verb: &'static str,
        node: String,
    },
    Timer {
        verb: &'static str,
        node: String,
        timer: String,
    },
    Request {
        node: String,
        request: String,
    },
    /// A request to a node that is down or paused.
    Unheard {
        line: String,
    },
    Links {
        verb: &'static str,
        groups: Vec<Vec<String>>,
    },
    Network {
        conditions: Conditions,
    },
    Settings {
        rules: Vec<(&'static str, bool)>,
        params: Vec<(String, String)>,
        line: String,
    },
    Repeat {
        request: String,
        every_ms: f64,
        count: u32,
        line: String,
    },
    Cancel {
        only: Option<(f64, String)>,
        line: String,
    },
    /// Only the simulator has this action.
    Simulated {
        reason: &'static str,
    },
}

const NO_DUPLICATES: &str = "Only the simulator can duplicate or reorder messages.";

impl Conditions {
    /// A real connection takes as long as its packets do, so the options for dials do not apply.
    fn of(options: &Options) -> Option<Self> {
        (options.duplication == 0 && options.reordering == 0).then(|| Self {
            latency_ms: options.latency_ms as f64,
            jitter_ms: options.jitter_ms as f64,
            loss: f64::from(options.loss) / 1e6,
        })
    }
}

impl Scenario {
    /// The plan for the shown frame of a run of this script.
    pub(crate) fn real_time_plan<P: Presentation>(&self, timeline: &Timeline<P>) -> Result<Plan, Diagnostic> {
        let mut shown = self.clone();
        for frame in 1..=timeline.position().frame {
            let Some(entry) = timeline.entry(frame) else { continue };
            if entry.line.as_ref().is_some_and(|line| self.line_of(line, frame).is_none()) {
                shown.adopt(&entry.action);
            }
        }
        let agenda = self.agenda(timeline)?;
        let starts: Vec<Start> = agenda.iter().filter_map(|item| self.start_of(&item.line)).collect();
        let is_started = |name: &String| starts.iter().any(|start| start.name == *name);
        let founders = starts.iter().rposition(|start| start.configured.is_some()).map_or(1, |last| last + 1);
        let mut members: Vec<String> = starts.iter().take(founders).map(|start| start.name.clone()).collect();
        members.extend(self.networks.iter().flatten().filter(|name| !is_started(name)).cloned());

        let info = self.info()?;
        let mut story = write_head(&shown, info, &|name| self.waits(name));
        for Item { due_ms, line, .. } in agenda.iter().filter(|item| !item.is_start) {
            story += &format!("at {} {line}\n", write_duration_ms(*due_ms as u64));
        }
        let bus = Conditions::of(&shown.beginning::<P>(0)?.network).ok_or_else(|| Diagnostic::plain(NO_DUPLICATES))?;
        shown.networks = vec![members.clone()];
        shown.network.clear();
        let head = write_head(&shown, info, &|_| false);
        let has_end = self.run_ms.is_some() || !self.expectations.is_empty();
        Ok(Plan { story, head, members, starts, agenda, bus, has_end })
    }

    /// Makes a user's change of the settings, or new node, part of the header.
    fn adopt<P: Presentation>(&mut self, action: &Action<P>) {
        let set = |settings: &mut Vec<(String, String)>, id: &String, value: &String| {
            settings.retain(|(other, _)| other != id);
            settings.push((id.clone(), value.clone()));
        };
        match action {
            Action::Switch { rule, on } => self.switches.push((*rule, *on)),
            Action::Param { id, value } => set(&mut self.params, id, value),
            Action::Network { id, value } => set(&mut self.network, id, value),
            Action::Settings { settings } => settings.iter().for_each(|setting| self.adopt(setting)),
            Action::Spawn { name, .. } if self.spawn_line(name).is_none() && self.network_of(name).is_none() => {
                if let Some(network) = self.networks.last_mut() {
                    network.push(name.clone());
                }
            }
            _ => {}
        }
    }

    /// An action that is planned by frame gets the time that it has in this run.
    fn agenda<P: Presentation>(&self, timeline: &Timeline<P>) -> Result<Vec<Item>, Diagnostic> {
        let mut agenda: Vec<Item> = Vec::new();
        for planned in self.timed.iter().chain(&self.framed).filter(|_| !self.has_recording()) {
            let due_ms = match planned.at {
                At::Time(at_ms) => Some(at_ms),
                At::Frame(frame) => timeline.entry(frame).map(|entry| entry.at_ms),
            };
            let no_time = || Diagnostic::at_line(planned.line, "A real-time cluster needs a time in place of “frame”.");
            let due_ms = due_ms.ok_or_else(no_time)? as f64;
            let item = Item { due_ms, line: planned.text.to_string(), is_start: planned.line == self.nodes_line };
            agenda.insert(agenda.partition_point(|other| other.due_ms <= due_ms), item);
        }
        Ok(agenda)
    }

    fn start_of(&self, line: &str) -> Option<Start> {
        let mut words = line.strip_prefix("spawn ")?.split_whitespace();
        let name = words.next()?.to_owned();
        Some(Start { configured: self.network_of(&name).cloned(), contact: words.nth(1).map(str::to_owned), name })
    }

    /// The number of the line that starts a node.
    fn spawn_line(&self, name: &String) -> Option<u32> {
        let mut planned = self.timed.iter().chain(&self.framed);
        Some(planned.find(|it| self.start_of(&it.text).is_some_and(|start| start.name == *name))?.line)
    }

    /// Whether the `nodes` line has this name in parentheses.
    fn waits(&self, name: &String) -> bool {
        !self.has_recording() && self.network_of(name).is_some() && self.spawn_line(name) != Some(self.nodes_line)
    }

    /// Reads a line for the cluster that `world` follows. With `nth`, it is that turn of a repeated request.
    pub(crate) fn order<P: Presentation>(
        &self,
        world: &World<P>,
        line: &str,
        nth: Option<u32>,
    ) -> Result<Order, Diagnostic> {
        let action = match nth {
            Some(nth) => read_repeated(world, line, nth).map_err(Diagnostic::plain)?,
            None => self.read_line(world, line)?,
        };
        let order = order_of(world, &action);
        if !matches!(order, Order::Simulated { .. }) {
            world.check(&action).map_err(|error| Diagnostic::plain(error.to_string()))?;
        }
        // The nodes already know the first members by their positions.
        if let Action::Spawn { name, .. } = &action
            && let Some(next) = self.networks.iter().flatten().nth(world.roster().len()).filter(|next| *next != name)
        {
            return Err(Diagnostic::plain(format!("{next} has to start before {name}.")));
        }
        Ok(order)
    }
}

fn order_of<P: Presentation>(world: &World<P>, action: &Action<P>) -> Order {
    let roster = &**world.recorded_names();
    let name = |node: &NodeId| roster.name(*node).to_owned();
    let names = |nodes: &[NodeId]| nodes.iter().map(name).collect::<Vec<_>>();
    let pairs = |links: &[(NodeId, NodeId)]| links.iter().map(|(from, to)| names(&[*from, *to])).collect();
    // Only a slow disk has writes to flush.
    let kind = if matches!(action, Action::Flush { .. }) { Some(FaultKind::Disk) } else { action.fault_kind() };
    if let Some(reason) = kind.and_then(|kind| kind.info().simulator_only) {
        return Order::Simulated { reason };
    }
    let verb = kind.map_or("", FaultKind::word);
    let line = write_action(world, action);
    match action {
        Action::Spawn { name: node, contact, cluster } => {
            Order::Spawn { node: node.clone(), contact: contact.as_ref().map(name), configured: names(cluster) }
        }
        Action::Restart { node } => Order::Restart { node: name(node), contact: None },
        Action::Start { node, contact, .. } => Order::Restart { node: name(node), contact: contact.as_ref().map(name) },
        Action::Fire { node, timer } | Action::Hold { node, timer } | Action::Release { node, timer } => {
            Order::Timer { verb, node: name(node), timer: P::timer_word(timer, roster) }
        }
        Action::Request { node, request } if world.machine(*node).is_some_and(|it| it.status() == Status::Running) => {
            Order::Request { node: name(node), request: P::write_request(request, roster) }
        }
        Action::Request { .. } => Order::Unheard { line: format!("request {line}") },
        Action::Cut { links } | Action::Heal { links } => Order::Links { verb, groups: pairs(links) },
        Action::Partition { groups } => Order::Links { verb, groups: groups.iter().map(|it| names(it)).collect() },
        Action::Merge => Order::Links { verb, groups: Vec::new() },
        Action::Repeat { repeat } => {
            let request = repeat.text.to_string();
            Order::Repeat { request, every_ms: repeat.every_ms as f64, count: repeat.count(), line }
        }
        Action::Cancel { only } => {
            Order::Cancel { only: only.as_ref().map(|(every_ms, text)| (*every_ms as f64, text.to_string())), line }
        }
        Action::Settings { settings } => settings_order(world, settings, line),
        Action::Switch { .. } | Action::Param { .. } | Action::Network { .. } | Action::ParamAt { .. } => {
            settings_order(world, std::slice::from_ref(action), line)
        }
        _ => match action.subject() {
            Some(node) => Order::Node { verb, node: name(&node) },
            None => Order::Simulated { reason: "Only the simulator can pick out messages." },
        },
    }
}

fn settings_order<P: Presentation>(world: &World<P>, settings: &[Action<P>], line: String) -> Order {
    let mut rules = Vec::new();
    let mut params = Vec::new();
    let mut options = world.network().options.clone();
    for setting in settings {
        match setting {
            Action::Switch { rule, on } => rules.extend(P::info(world.rules()).rules.get(*rule).map(|it| (it.id, *on))),
            Action::Param { id, value } => params.push((id.clone(), value.clone())),
            Action::Network { id, .. } if id == "connect" || id == "dial-timeout" => {
                return Order::Simulated { reason: "Only the simulator can set how long a dial takes." };
            }
            // The caller reports an invalid value.
            Action::Network { id, value } => _ = options.set(id, value),
            _ => return Order::Simulated { reason: "Only the simulator can give a node its own parameters." },
        }
    }
    if !rules.is_empty() || !params.is_empty() {
        return Order::Settings { rules, params, line };
    }
    Conditions::of(&options)
        .map_or(Order::Simulated { reason: NO_DUPLICATES }, |conditions| Order::Network { conditions })
}
