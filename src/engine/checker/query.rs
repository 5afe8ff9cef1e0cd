//! A user's query to the checker, and its translation into start states with a configuration each.

use serde::Deserialize;

use super::config::SearchConfig;
use super::own_rules::other_rules;
use super::requests::{FRESH, NODE};
use crate::check::{BYTES_MAX, Budget, Scope};
use crate::erased::Erased;
use crate::model::Model;
use crate::module::{Module, Transport};
use crate::node::Roster;
use crate::registry::Registry;
use crate::scenario::{Diagnostic, Fix, Scenario, TIME_MS_MAX, read_with};
use crate::view::SearchStart;

/// The seed for a script that sets none.
const SEED: u64 = 1;
/// The scope if neither the query nor the start state gives one.
const DEFAULT_STEPS: &[(&str, u8)] = &[("timers", 3), ("crashes", 1), ("restarts", 1), ("requests", 1)];
/// The start state at the end of the user's script.
const USER_SCRIPT: SearchStart = SearchStart { id: "", title: "", script: "", asks: &[], steps: &[], window_ms: 2_000 };

/// A query to the checker. Empty fields mean the defaults.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "SearchQuery"))]
pub struct Query {
    /// The protocol's name; empty if the script names it.
    pub protocol: String,
    /// The transport's name; empty for the default.
    pub transport: String,
    /// A script at whose end the search starts. If empty, it starts at one of the protocol's start states.
    pub script: String,
    /// Starts at this moment of the script instead of at its end.
    pub moment: Option<FrameTime>,
    /// The id of a start state, `first`, or `any`, which tries all of them in turn when rules are switched. Empty means
    /// `any` with the default scope and `first` with another.
    pub start_state: String,
    /// The ids of rules that are switched off.
    pub off: Vec<String>,
    /// The ids of rules that are switched on.
    pub on: Vec<String>,
    /// How the user's other rules differ from the defaults, such as `-pre_vote`. These switches are not under test.
    /// A start state's own switches override them, and a script has none of them.
    pub own_rules: Vec<String>,
    /// The ids of the properties to check; empty for all.
    pub properties: Vec<String>,
    /// Conditions to reach at the same time, written as after `expect`; empty in a search for a violation.
    pub reach: Vec<String>,
    /// Facts for the knowledge table in addition to the protocol's own, written as after `expect`.
    pub facts: Vec<String>,
    /// The requests that clients send, in this order, without the target node; empty for the start state's, in any
    /// order.
    pub requests: Vec<String>,
    /// The most steps of each kind other than deliveries, by budget name; empty for the default scope.
    pub steps: Vec<(String, u8)>,
    /// The maximum length of a schedule.
    pub lines: Option<u32>,
    /// The memory limit for states, in MiB.
    pub megabytes: Option<u32>,
    /// The most states to visit.
    pub states: Option<u64>,
    /// The most moves of random walks, per start state.
    pub moves: Option<u64>,
    /// The most events of timed runs with injected faults, per start state.
    pub events: Option<u64>,
    /// For how long faults are injected, in milliseconds.
    pub window_ms: Option<u64>,
}

/// A moment of a run: a frame and its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct FrameTime {
    /// The frame's number.
    pub frame: usize,
    /// Its time, in milliseconds.
    pub time_ms: u64,
}

/// A start state and the configuration of its searches.
#[derive(Clone)]
pub(super) struct Start {
    pub id: &'static str,
    pub title: &'static str,
    pub scenario: Scenario,
    pub seed: u64,
    pub config: SearchConfig,
    /// For how long faults are injected, in milliseconds.
    pub window_ms: u64,
    pub relevance: Relevance,
}

/// What a start state has to do with the rules under test, judging by the rules that its script switches on by name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Relevance {
    /// It names one of them.
    Specific,
    /// It names no rule.
    General,
    /// It names only other rules.
    Remote,
}

impl Query {
    /// The first start state, and any further ones.
    pub(super) fn starts(&self, registry: &Registry) -> Result<(Start, Vec<Start>), Diagnostic> {
        if !self.script.trim().is_empty() {
            let scenario = read_with(registry, &self.script, None)?;
            let moment =
                self.moment.map(|FrameTime { frame, time_ms }| scenario.up_to(frame, time_ms.min(TIME_MS_MAX)));
            return Ok((self.start(moment.unwrap_or(scenario), &USER_SCRIPT)?, Vec::new()));
        }
        let module = self.module(registry)?;
        // Some protocols reject a `transport` line.
        let is_default = module.transport == Transport::default();
        let transport = if is_default { String::new() } else { format!("transport {}\n", module.transport.word()) };
        let mut fitting = Vec::new();
        let mut others = Vec::new();
        let all = registry.info(module.key).map_or(&[][..], |info| info.search_starts);
        for declared in
            all.iter().filter(|declared| ["", "first", "any", declared.id].contains(&self.start_state.as_str()))
        {
            let mut scenario =
                read_with(registry, &format!("protocol {}\n{transport}{}\n", module.protocol, declared.script), None)?;
            if !self.own_rules.is_empty() {
                let declared_rules = other_rules(&Self::default(), &scenario);
                scenario.switch_rules(&[self.own_rules.clone(), declared_rules].concat().join(" "))?;
            }
            // Switching a rule off shows nothing if it is already off.
            let fits = self.off.iter().all(|rule| is_on(&scenario, rule));
            if fits { &mut fitting } else { &mut others }.push(self.start(scenario, declared)?);
        }
        let mut fitting = fitting.into_iter();
        let first = fitting.next().or(others.into_iter().next()).ok_or_else(|| {
            let ids: Vec<&str> = all.iter().map(|declared| declared.id).collect();
            Diagnostic::plain(match ids.is_empty() {
                true => {
                    "The protocol declares no start states (`Description::search_starts`): give a script.".to_owned()
                }
                false => format!("There is no such start state: expected a script or {}.", ids.join(", ")),
            })
        })?;
        // Other settings may have another fault model, which only a comparison with the fix can allow for.
        let settings = |start: &Start| {
            start.scenario.beginning::<Erased>(0).ok().map(|it| (it.rules, Erased::param_infos(&it.params)))
        };
        let is_plugin = first.scenario.info()?.loaded.is_some();
        let is_fair =
            |start: &Start| !first.config.fix.is_empty() || (is_plugin && settings(start) == settings(&first));
        let later = fitting.filter(|start| self.reach.is_empty() && self.is_start_free() && is_fair(start)).collect();
        Ok((first, later))
    }

    /// Whether it asks for any violation, with no bounds of the user's.
    pub(super) fn is_unbounded(&self) -> bool {
        self.reach.is_empty() && self.steps.is_empty() && self.lines.is_none()
    }

    /// Whether the search may choose its start state.
    pub(super) fn is_start_free(&self) -> bool {
        self.script.trim().is_empty()
            && (self.start_state == "any" || (self.start_state.is_empty() && self.steps.is_empty()))
    }

    /// `off` and `on` as in a script's `rules` line.
    pub(super) fn switches_under_test(&self) -> String {
        let switches = self.off.iter().map(|id| format!("-{id}")).chain(self.on.iter().map(|id| format!("+{id}")));
        Vec::from_iter(switches).join(" ")
    }

    fn start(&self, mut scenario: Scenario, declared: &SearchStart) -> Result<Start, Diagnostic> {
        if let Some(id) = self.off.iter().find(|id| self.on.contains(id)) {
            return Err(Diagnostic::plain(format!("The rule “{id}” cannot be both off and on.")));
        }
        if !self.off.is_empty() {
            scenario.title = format!("Without {}", self.off.join(", "));
        }
        scenario.switch_rules(&self.switches_under_test())?;
        let default_steps = if declared.steps.is_empty() { DEFAULT_STEPS } else { declared.steps };
        // A user's script borrows the requests of the protocol's first start state, which may name other nodes.
        let info = scenario.info()?;
        let roster = scenario.cast(&Roster::default());
        let source = if *declared == USER_SCRIPT { info.search_starts.first() } else { None };
        let any_node = roster.ids().next().map_or("", |node| roster.name(node));
        let is_valid = |words: &&&str| {
            let words = words.replace(NODE, any_node).replace(FRESH, "1");
            info.check_request(&words.split(' ').collect::<Vec<_>>(), &roster).is_ok()
        };
        let asks = source.unwrap_or(declared).asks.iter().filter(|words| source.is_none() || is_valid(words));
        let asks = asks.map(|words| (*words).to_owned());
        let config = SearchConfig {
            frame: self.moment.map(|moment| moment.frame),
            first: None,
            scope: if self.steps.is_empty() { scope(default_steps) } else { scope(&self.steps) }?,
            properties: self.properties.clone(),
            requests: if self.requests.is_empty() { asks.collect() } else { self.requests.clone() },
            reach: self.reach.clone(),
            lines_max: self.lines.unwrap_or(u32::MAX),
            bytes_max: self.megabytes.map_or(BYTES_MAX, |megabytes| (megabytes as usize).saturating_mul(1 << 20)),
            fix: Fix { by: self.off.clone(), without: self.on.clone() },
        };
        let window_ms = self.window_ms.unwrap_or(declared.window_ms).min(TIME_MS_MAX);
        let seed = scenario.seed.unwrap_or(SEED);
        let relevance = self.relevance(declared);
        Ok(Start { id: declared.id, title: declared.title, seed, scenario, config, window_ms, relevance })
    }

    fn relevance(&self, declared: &SearchStart) -> Relevance {
        let words = declared.script.lines().filter_map(|line| line.strip_prefix("rules ")).flat_map(|it| it.split(' '));
        let named: Vec<&str> = words.filter_map(|word| word.strip_prefix('+')).collect();
        if named.is_empty() {
            Relevance::General
        } else if self.off.iter().any(|rule| named.contains(&rule.as_str())) {
            Relevance::Specific
        } else {
            Relevance::Remote
        }
    }

    pub(crate) fn module(&self, registry: &Registry) -> Result<&'static Module, Diagnostic> {
        let transport = match self.transport.as_str() {
            "" => Transport::default(),
            word => {
                Transport::find(word).ok_or_else(|| Diagnostic::plain(format!("There is no transport “{word}”.")))?
            }
        };
        let is_meant = |module: &&Module| module.protocol == self.protocol && module.transport == transport;
        registry.modules().find(is_meant).ok_or_else(|| crate::scenario::unknown_protocol(registry, &self.protocol))
    }
}

/// The scope with these numbers of steps, by budget name.
///
/// # Errors
/// An unknown budget, or too many steps.
pub fn scope(steps: &[(impl AsRef<str>, u8)]) -> Result<Scope, Diagnostic> {
    steps.iter().try_fold(Scope::default(), |scope, (word, steps)| {
        let word = word.as_ref();
        let all = || Budget::ALL.map(Budget::word).join(", ");
        let unknown = || Diagnostic::plain(format!("There is no kind of step “{word}”: expected {}.", all()));
        let budget = Budget::find(word).ok_or_else(unknown)?;
        scope.with(budget, *steps).map_err(|error| Diagnostic::plain(error.to_string()))
    })
}

/// Whether a rule is on when a scenario starts.
fn is_on(scenario: &Scenario, rule: &str) -> bool {
    let index = scenario.info().ok().and_then(|info| info.find_rule(rule));
    index.is_some_and(|index| scenario.beginning::<Erased>(0).is_ok_and(|start| Erased::is_on(&start.rules, index)))
}
