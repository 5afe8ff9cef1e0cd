//! A script that was read: what the run begins with, what is done in it, and what is expected of it.

use std::sync::Arc;

use super::act::read_choosing;
use super::diagnostic::Diagnostic;
use super::expectation::Expectation;
use super::lexer::Line;
use super::parsed_action::{Known, TIME_MS_MAX};
use super::roles::Choice;
use super::switches::read_switches;
use super::vocabulary::Vocabulary;
use crate::collections::SortedMap;
use crate::info::ProtocolInfo;
use crate::model::Presentation;
use crate::module::Module;
use crate::network::Options;
use crate::node::{NodeId, ParamBook, Roster};
use crate::registry::Registry;
use crate::timeline;
use crate::world::{Action, Beginning, World};

/// How long a run without an end goes on after its last planned action, where nobody watches it.
const RUN_ON_MS: u64 = 10_000;

/// A script that was read. Everything in it is checked but what depends on the run: whether a timer is running, say.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scenario {
    /// Its title; empty without one.
    pub title: String,
    /// Its protocol, and what that runs over.
    pub module: &'static Module,
    /// The seed, if the script names one.
    pub seed: Option<u64>,
    /// When it ends.
    pub run_ms: Option<u64>,
    /// What is expected, in the order of the lines.
    pub expectations: Vec<Expectation>,
    /// How it is declared to end.
    pub verdict: Option<Verdict>,
    pub(super) registry: Registry,
    pub(super) networks: Vec<Vec<String>>,
    /// The line of the `nodes`; their planned actions have it too.
    pub(super) nodes_line: u32,
    pub(super) spacing_ms: u64,
    /// Rules by their place in the protocol's book, switched in this order.
    pub(super) switches: Vec<(usize, bool)>,
    pub(super) params: Vec<(String, String)>,
    pub(super) network: Vec<(String, String)>,
    pub(super) timed: Vec<PlannedAction>,
    pub(super) framed: Vec<PlannedAction>,
}

/// What a script says of its own outcome.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// All expectations are met.
    Holds,
    /// Just the marked expectations are not met, or some if none is marked; all are once these rules are switched.
    Broken(Fix),
}

/// The rules that a verdict names as the fix of a broken run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fix {
    /// Rules that are switched on.
    pub by: Vec<String>,
    /// Rules that are switched off.
    pub without: Vec<String>,
}

impl Fix {
    /// Its rules, each with what it is switched to.
    pub fn switches(&self) -> impl Iterator<Item = (&str, bool)> {
        let on = self.by.iter().map(|id| (id.as_str(), true));
        on.chain(self.without.iter().map(|id| (id.as_str(), false)))
    }

    /// How many rules it switches.
    pub fn len(&self) -> usize {
        self.by.len() + self.without.len()
    }

    /// Whether it names no rule.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The same without the rule at this place of its [`switches`](Self::switches).
    pub fn but(&self, place: usize) -> Self {
        let mut fewer = self.clone();
        match place.checked_sub(self.by.len()) {
            None => drop(fewer.by.remove(place)),
            Some(place) => drop(fewer.without.remove(place)),
        }
        fewer
    }

    /// As a verdict has it behind the word `fixed`: `by a b without c`.
    pub fn words(&self) -> String {
        let part = |head: &str, ids: &[String]| (!ids.is_empty()).then(|| format!("{head} {}", ids.join(" ")));
        [part("by", &self.by), part("without", &self.without)].into_iter().flatten().collect::<Vec<_>>().join(" ")
    }

    /// For people: `a on, b off`.
    pub(super) fn standing(&self) -> String {
        let word = |(id, on): (&str, bool)| format!("{id} {}", if on { "on" } else { "off" });
        self.switches().map(word).collect::<Vec<_>>().join(", ")
    }
}

impl Verdict {
    /// `"holds"` or `"broken"`.
    pub fn declared_word(&self) -> &'static str {
        match self {
            Verdict::Holds => "holds",
            Verdict::Broken(_) => "broken",
        }
    }

    /// The rules that mend it, if it names any.
    pub fn fix(&self) -> Option<&Fix> {
        match self {
            Verdict::Broken(fix) if !fix.is_empty() => Some(fix),
            Verdict::Holds | Verdict::Broken(_) => None,
        }
    }
}

/// Something that a script does at a time or at a frame.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannedAction {
    /// When it is done.
    pub at: At,
    /// Its line in the script.
    pub line: u32,
    /// The action line.
    pub words: Arc<str>,
}

/// When a planned action is done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum At {
    /// Before any event that falls due at this time or later.
    Time(u64),
    /// As what leads to this frame.
    Frame(usize),
}

impl Scenario {
    /// The registry that the script was read with.
    pub fn registry(&self) -> &Registry {
        &self.registry
    }

    /// The description of the scenario's protocol.
    ///
    /// # Errors
    /// [`module`](Self::module) was replaced by one that the registry does not have.
    pub fn info(&self) -> Result<&ProtocolInfo, Diagnostic> {
        self.registry.info(self.module.key).ok_or_else(|| self.absent())
    }

    pub(crate) fn absent(&self) -> Diagnostic {
        Diagnostic::absent_from(&self.registry, self.module)
    }

    /// How a world of it begins.
    ///
    /// # Errors
    /// A protocol that has other rules or parameters than the one it was read with.
    pub fn beginning<P: Presentation>(&self, seed: u64) -> Result<Beginning<P>, Diagnostic> {
        let (rules, params) = P::defaults(&self.registry, self.module.key).ok_or_else(|| self.absent())?;
        let mut beginning = Beginning { seed, rules, params, network: Options::default() };
        for &(rule, on) in &self.switches {
            P::switch(&mut beginning.rules, rule, on);
        }
        for (id, value) in &self.params {
            P::set_param(&mut beginning.params, id, value).map_err(|error| Diagnostic::plain(error.to_string()))?;
        }
        for (id, value) in &self.network {
            beginning.network.set(id, value).map_err(|error| Diagnostic::plain(error.to_string()))?;
        }
        Ok(beginning)
    }

    /// Switches rules on top of those of the script: `none +a`, `-b`.
    ///
    /// # Errors
    /// A rule that the protocol does not have; nothing is switched then.
    pub fn switch_rules(&mut self, words: &str) -> Result<(), Diagnostic> {
        let Some(line) = Line::cut(None, words) else { return Ok(()) };
        let vocabulary = Vocabulary::of(self.info()?);
        let known = Known { vocabulary: &vocabulary, roster: &Roster::default() };
        let switches = read_switches(known, &mut line.reader())?;
        self.switches.extend(switches);
        Ok(())
    }

    /// The line of the script that planned an action, which led to a frame; `None` for what a person has done.
    pub fn line_of(&self, done: &timeline::Line, frame: usize) -> Option<u32> {
        let is_it = |planned: &&PlannedAction| planned.frame() == frame && planned.words == done.words;
        let planned = match done.planned {
            Some(place) => self.timed.get(place),
            None => self.framed.iter().find(is_it),
        };
        planned.map(|planned| planned.line)
    }

    /// What its verdict says mends it; `None` if it names no rule.
    pub fn fix(&self) -> Option<&Fix> {
        self.verdict.as_ref().and_then(Verdict::fix)
    }

    /// The same script with the rules of a fix switched.
    #[must_use]
    pub fn with_fix(&self, fix: &Fix) -> Self {
        let find = |id| self.info().ok()?.find_rule(id);
        let mut fixed = self.clone();
        fixed.switches.extend(fix.switches().filter_map(|(id, on)| Some((find(id)?, on))));
        fixed
    }

    /// The same run up to a moment: its frame, and all that is due by its time. Nothing is expected of it.
    #[must_use]
    pub fn up_to(&self, frame: usize, time_ms: u64) -> Self {
        let mut cut = self.clone();
        cut.timed.retain(|planned| planned.time_ms() <= time_ms);
        cut.framed.retain(|planned| planned.frame() <= frame);
        (cut.run_ms, cut.verdict) = (Some(time_ms), None);
        cut.expectations.clear();
        cut
    }

    /// The lines of the expectations that are marked as those that break.
    pub(super) fn marked_lines(&self) -> Vec<u32> {
        self.expectations.iter().filter(|expected| expected.is_to_break).map(|expected| expected.line).collect()
    }

    /// The end of its run; without a `run` line a while after its last planned action.
    pub fn end_ms(&self) -> u64 {
        self.run_ms.unwrap_or_else(|| self.last_planned_ms().saturating_add(RUN_ON_MS).min(TIME_MS_MAX))
    }

    /// Reads an action line as [`read_line`](super::read_line) does; a node of the script's own `nodes` line is
    /// configured with its network, whether the others have started or not.
    ///
    /// # Errors
    /// As `read_line`.
    pub fn read_line<P: Presentation>(&self, world: &World<P>, line: &str) -> Result<Action<P>, Diagnostic> {
        let starts_later = |name: &str| self.cast(world.roster()).find(name).is_some();
        let mut action = read_choosing(world, line, Choice::First, &starts_later)?;
        if let Action::Spawn { name, cluster, .. } = &mut action
            && let Some(network) = self.networks.iter().find(|network| network.contains(name))
        {
            *cluster = numbers(network, name, world.roster());
        }
        Ok(action)
    }

    /// All nodes that there are or will be by the script.
    pub fn cast(&self, roster: &Roster) -> Roster {
        let mut cast = roster.clone();
        let planned = self.timed.iter().chain(&self.framed);
        let spawned = planned.filter_map(|planned| planned.words.strip_prefix("spawn ")?.split(' ').next());
        let networks = self.networks.iter().flatten().map(String::as_str);
        let names: Vec<&str> = networks.chain(spawned).collect();
        for name in names.into_iter().filter(|name| roster.find(name).is_none()) {
            // Two lines may start the same node, one after the other.
            let _ = cast.add(name);
        }
        cast
    }

    /// The time of its last planned action that has a time.
    pub fn last_planned_ms(&self) -> u64 {
        self.timed.iter().map(PlannedAction::time_ms).max().unwrap_or_default()
    }
}

impl PlannedAction {
    /// Its time; 0 for one that is done at a frame.
    pub(super) fn time_ms(&self) -> u64 {
        match self.at {
            At::Time(ms) => ms,
            At::Frame(_) => 0,
        }
    }

    /// Its frame; 0 for one that is done at a time.
    pub(super) fn frame(&self) -> usize {
        match self.at {
            At::Time(_) => 0,
            At::Frame(frame) => frame,
        }
    }
}

/// The numbers of a network's nodes when one of them is about to start; those that have not started come after it.
fn numbers(network: &[String], starting: &str, roster: &Roster) -> Vec<NodeId> {
    let known: SortedMap<&str, NodeId> = roster.ids().map(|id| (roster.name(id), id)).collect();
    let mut later = roster.len() + 1..;
    let number = |name: &String| {
        if let Some(node) = known.get(name.as_str()) {
            return Some(*node);
        }
        let place = if name == starting { Some(roster.len()) } else { later.next() };
        u16::try_from(place?).ok().map(NodeId)
    };
    network.iter().filter_map(number).collect()
}
