//! A parsed script: its initial configuration, scheduled actions and expectations.

use std::sync::Arc;

use consensus_lab_api::loaded::FOUNDERS_PARAM;

use super::act::read_choosing;
use super::diagnostic::Diagnostic;
use super::expectation::Expectation;
use super::lexer::Line;
use super::parsed_action::{Known, TIME_MS_MAX};
use super::roles::Choice;
use super::switches::read_switches;
use super::tables::PlannedTable;
use super::vocabulary::Vocabulary;
use crate::collections::SortedMap;
use crate::info::ProtocolInfo;
use crate::model::Presentation;
use crate::module::Module;
use crate::network::Options;
use crate::node::{NodeId, ParamSet, Roster};
use crate::registry::Registry;
use crate::timeline;
use crate::world::{Action, RecordedInput, Recording, World, WorldConfig};

/// How long a headless run without a `run` line continues after its last planned action.
const RUN_ON_MS: u64 = 10_000;

/// A parsed script. It is fully validated, except for what depends on the run, such as whether a timer is running.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scenario {
    /// Its title; empty without one.
    pub title: String,
    /// Its protocol and transport.
    pub module: &'static Module,
    /// The seed, if the script names one.
    pub seed: Option<u64>,
    /// The end time, if the script has a `run` line.
    pub run_ms: Option<u64>,
    /// The expectations, in line order.
    pub expectations: Vec<Expectation>,
    /// The declared outcome.
    pub verdict: Option<Verdict>,
    pub(super) registry: Registry,
    /// What is wrong if an expectation fails, by its line.
    pub(super) sentences: Vec<(u32, String)>,
    /// The tables that it writes. They describe one run, so a copy that plays differently has none.
    pub(crate) tables: Vec<PlannedTable>,
    pub(super) networks: Vec<Vec<String>>,
    /// The number of the `nodes` line, which is also the line of the spawns that it implies.
    pub(crate) nodes_line: u32,
    pub(super) spacing_ms: u64,
    /// Rule indices with their new values, applied in this order.
    pub(super) switches: Vec<(usize, bool)>,
    pub(super) params: Vec<(String, String)>,
    pub(super) network: Vec<(String, String)>,
    pub(super) timed: Vec<PlannedAction>,
    pub(super) framed: Vec<PlannedAction>,
    pub(super) recording: Option<Arc<Recording>>,
    /// When the recording ends, as far as it is in the script.
    pub(super) recorded_ms: u64,
}

/// The outcome that a script declares.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// All expectations are met.
    Holds,
    /// Exactly the marked expectations fail, or at least one if none is marked. All are met once the fix is applied.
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
    /// The id and new value of each rule.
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

    /// A copy without the rule at this index of [`switches`](Self::switches).
    pub fn but(&self, place: usize) -> Self {
        let mut fewer = self.clone();
        match place.checked_sub(self.by.len()) {
            None => drop(fewer.by.remove(place)),
            Some(place) => drop(fewer.without.remove(place)),
        }
        fewer
    }

    /// Formats the fix in script syntax, as after `fixed`: `by a b without c`.
    pub fn words(&self) -> String {
        let part = |head: &str, ids: &[String]| (!ids.is_empty()).then(|| format!("{head} {}", ids.join(" ")));
        [part("by", &self.by), part("without", &self.without)].into_iter().flatten().collect::<Vec<_>>().join(" ")
    }

    /// Formats the fix for messages: `a on, b off`.
    pub(super) fn describe(&self) -> String {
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

    /// The fix, if the verdict names one.
    pub fn fix(&self) -> Option<&Fix> {
        match self {
            Verdict::Broken(fix) if !fix.is_empty() => Some(fix),
            Verdict::Holds | Verdict::Broken(_) => None,
        }
    }
}

/// An action that a script schedules at a time or a frame.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannedAction {
    /// When it runs.
    pub at: At,
    /// Its line in the script.
    pub line: u32,
    /// The action line.
    pub text: Arc<str>,
}

/// When a planned action runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum At {
    /// Before any event that is due at this time or later.
    Time(u64),
    /// As the action that produces this frame.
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

    /// The initial configuration of a world for this scenario.
    ///
    /// # Errors
    /// `P` has different rules or parameters than the protocol that the script was parsed with.
    pub fn beginning<P: Presentation>(&self, seed: u64) -> Result<WorldConfig<P>, Diagnostic> {
        let (rules, params) = P::defaults(&self.registry, self.module.key).ok_or_else(|| self.absent())?;
        let mut beginning = WorldConfig { seed, rules, params, network: Options::default() };
        for &(rule, on) in &self.switches {
            P::switch(&mut beginning.rules, rule, on);
        }
        if self.info().is_ok_and(|info| info.loaded.is_some()) {
            let set = P::set_param(&mut beginning.params, FOUNDERS_PARAM, &self.networks.concat().join(" "));
            set.map_err(|error| Diagnostic::plain(error.to_string()))?;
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
    /// A rule is unknown. The scenario is then left unchanged.
    pub fn switch_rules(&mut self, words: &str) -> Result<(), Diagnostic> {
        let Some(line) = Line::cut(None, words) else { return Ok(()) };
        let vocabulary = Vocabulary::of(self.info()?);
        let known = Known { vocabulary: &vocabulary, roster: &Roster::default() };
        let switches = read_switches(known, &mut line.reader())?;
        self.switches.extend(switches);
        self.tables.clear();
        Ok(())
    }

    /// The script line that planned the action at `frame`; `None` for an interactive action.
    pub fn line_of(&self, done: &timeline::Line, frame: usize) -> Option<u32> {
        let is_it = |planned: &&PlannedAction| planned.frame() == frame && planned.text == done.words;
        let planned = match done.planned {
            Some(place) => self.timed.get(place),
            None => self.framed.iter().find(is_it),
        };
        planned.map(|planned| planned.line)
    }

    /// The lines of its actions, including those of its recording.
    pub(crate) fn action_lines(&self) -> Vec<Arc<str>> {
        let mut lines: Vec<_> =
            self.timed.iter().chain(&self.framed).map(|planned| Arc::clone(&planned.text)).collect();
        for record in self.recording.iter().flat_map(|recording| recording.records()) {
            if let RecordedInput::Line { words, .. } = &record.input {
                lines.push(Arc::clone(words));
            }
        }
        lines
    }

    /// Whether another action of the script follows `done`, which led to `frame`, before anything else can happen.
    pub(crate) fn continues_at_once(&self, done: &timeline::Line, frame: usize, now_ms: u64) -> bool {
        done.planned.and_then(|place| self.timed.get(place + 1)).is_some_and(|next| next.time_ms() <= now_ms)
            || self.framed.binary_search_by_key(&(frame + 1), PlannedAction::frame).is_ok()
    }

    /// The network of the `nodes` line that has this name.
    pub(crate) fn network_of(&self, name: &String) -> Option<&Vec<String>> {
        self.networks.iter().find(|network| network.contains(name))
    }

    /// Whether some nodes of the `nodes` line have yet to start.
    pub(crate) fn is_starting(&self, roster: &Roster) -> bool {
        roster.len() < self.networks.iter().map(Vec::len).sum()
    }

    /// A time by which the `nodes` line has started all that it starts by itself.
    pub(crate) fn started_ms(&self) -> u64 {
        self.spacing_ms.saturating_mul(self.networks.iter().flatten().count() as u64)
    }

    /// The fix that the verdict names, if any.
    pub fn fix(&self) -> Option<&Fix> {
        self.verdict.as_ref().and_then(Verdict::fix)
    }

    /// The same script with the rules of a fix switched.
    #[must_use]
    pub fn with_fix(&self, fix: &Fix) -> Self {
        let find = |id| self.info().ok()?.find_rule(id);
        let mut fixed = self.clone();
        fixed.switches.extend(fix.switches().filter_map(|(id, on)| Some((find(id)?, on))));
        fixed.tables.clear();
        fixed
    }

    /// A copy truncated to the given frame and time, without expectations or a verdict.
    #[must_use]
    pub fn up_to(&self, frame: usize, time_ms: u64) -> Self {
        let mut cut = self.clone();
        cut.timed.retain(|planned| planned.time_ms() <= time_ms);
        cut.framed.retain(|planned| planned.frame() <= frame);
        (cut.run_ms, cut.verdict) = (Some(time_ms), None);
        cut.expectations.clear();
        cut.tables.clear();
        cut
    }

    /// The line numbers of the expectations marked `broken`.
    pub(super) fn marked_lines(&self) -> Vec<u32> {
        self.expectations.iter().filter(|expected| expected.is_to_break).map(|expected| expected.line).collect()
    }

    /// The end time of the run. Without a `run` line, this is ten seconds after the last planned action, or the
    /// end of a recording that no action follows.
    pub fn end_ms(&self) -> u64 {
        if self.has_recording() && self.timed.len() + self.framed.len() == 1 {
            return self.run_ms.unwrap_or(self.recorded_ms);
        }
        self.run_ms.unwrap_or_else(|| self.last_planned_ms().saturating_add(RUN_ON_MS).min(TIME_MS_MAX))
    }

    /// Reads an action line as [`read_line`](super::read_line) does; a node of the script's own `nodes` line is
    /// configured with its network, whether the others have started or not.
    ///
    /// # Errors
    /// As `read_line`.
    pub fn read_line<P: Presentation>(&self, world: &World<P>, line: &str) -> Result<Action<P>, Diagnostic> {
        if let Some(action) = self.read_recorded(world, line) {
            return Ok(action);
        }
        let starts_later = |name: &str| self.cast(world.roster()).find(name).is_some();
        let mut action = read_choosing(world, line, Choice::First, &starts_later)?;
        if let Action::Spawn { name, cluster, .. } = &mut action
            && let Some(network) = self.networks.iter().find(|network| network.contains(name))
        {
            *cluster = numbers(network, name, world.roster());
        }
        Ok(action)
    }

    /// `roster`, extended with all nodes that the script starts.
    pub fn cast(&self, roster: &Roster) -> Roster {
        let mut cast = roster.clone();
        let planned = self.timed.iter().chain(&self.framed);
        let spawned = planned.filter_map(|planned| planned.text.strip_prefix("spawn ")?.split(' ').next());
        let networks = self.networks.iter().flatten().map(String::as_str);
        let recorded = self.recording.as_ref().map(|recording| recording.cast().clone()).unwrap_or_default();
        let names: Vec<&str> = networks.chain(recorded.ids().map(|node| recorded.name(node))).chain(spawned).collect();
        for name in names.into_iter().filter(|name| roster.find(name).is_none()) {
            // Two lines may start the same node, one after the other.
            let _ = cast.add(name);
        }
        cast
    }

    /// The time of the last action that is scheduled by time.
    pub fn last_planned_ms(&self) -> u64 {
        self.timed.iter().map(PlannedAction::time_ms).fold(self.recorded_ms, u64::max)
    }
}

impl PlannedAction {
    /// The scheduled time; 0 for an action scheduled by frame.
    pub(super) fn time_ms(&self) -> u64 {
        match self.at {
            At::Time(ms) => ms,
            At::Frame(_) => 0,
        }
    }

    /// The scheduled frame; 0 for an action scheduled by time.
    pub(super) fn frame(&self) -> usize {
        match self.at {
            At::Time(_) => 0,
            At::Frame(frame) => frame,
        }
    }
}

/// The ids of a network's nodes when `starting` is about to start. Nodes that have not started get the ids after it.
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
