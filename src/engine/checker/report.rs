//! The result of a search with everything that it depends on, as data and as text. The command line and the page show
//! the same text.

use serde::Serialize;

use super::own_rules::describe_switches;
use super::searcher::Searcher;
use super::status::{Ending, SearchStatus};
use crate::check::Scope;
use crate::node::write_duration_ms;
use crate::scenario::Fix;
use crate::system_model::{FaultKind, FaultSet};
use crate::timed::{Tally, Verdict};

/// The singular and plural name of each budget, in the order of `Budget::ALL`.
const BUDGET_NAMES: [(&str, &str); 6] = [
    ("timeout", "timeouts"),
    ("crash", "crashes"),
    ("restart", "restarts"),
    ("request", "requests"),
    ("duplicate", "duplicates"),
    ("link change", "link changes"),
];

/// A result and everything that it depends on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "SearchReport"))]
#[non_exhaustive]
pub struct Report {
    /// The result in one or two sentences.
    pub summary: String,
    /// `held` within the bounds, `violated` or `undecided`.
    pub outcome: Verdict,
    /// The other fields as text, each as `Label: sentence`.
    pub details: Vec<String>,
    /// The state from which steps are counted.
    pub start: StartState,
    /// Every rule that the result has switched although the query has not, such as `-redial`.
    pub other_rules: Vec<String>,
    /// The parameters and network options that the counterexample needs, such as `spread=0s`.
    pub settings: Vec<String>,
    /// The exhaustive search, if the result rests on it.
    pub bounds: Option<Bounds>,
    /// The systematic fault injection, if the result rests on it.
    pub injection: Option<Injection>,
    /// The random timed runs, if the result rests on them.
    pub sampling: Option<Sampling>,
    /// Without a counterexample, the kinds of faults that no strategy has tried, by their words in scripts.
    pub untried: Vec<&'static str>,
    /// The index of the detail about a violation that also occurs with the rules restored.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", ts(optional))]
    pub unrelated_detail: Option<usize>,
    /// The random walks beyond the bounds, if the result rests on them.
    #[serde(skip)]
    pub wide_walks: Option<WideWalks>,
}

/// What the random walks beyond the bounds have covered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct WideWalks {
    /// On all lanes together.
    pub moves: u64,
    /// The size of the largest cluster.
    pub nodes_max: usize,
}

/// A strategy, the amount and the unit at which it has ended, and the flag that raises that limit.
pub(super) type Limit = (&'static str, u64, &'static str, &'static str);

/// The amounts of strategies with the same name are added up.
pub(super) fn describe_limits(mut limits: Vec<Limit>) -> Option<String> {
    limits.dedup_by(|(strategy, amount, unit, _), (earlier, sum, earlier_unit, _)| {
        let is_same = strategy == earlier && unit == earlier_unit;
        if is_same {
            *sum += *amount;
        }
        is_same
    });
    let one = |(strategy, amount, unit, flag): &Limit| format!("{strategy} at {} ({flag})", count(*amount, unit, unit));
    let all = limits.iter().map(one).collect::<Vec<_>>().join("; ");
    (!limits.is_empty()).then(|| format!("Limits reached: {all}. Those flags of “find” raise them."))
}

/// Where a search starts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct StartState {
    /// Its name for `--from`; empty if the protocol does not declare it.
    pub id: &'static str,
    /// A description; empty for the end of the user's script.
    pub title: &'static str,
    /// The script that leads to it.
    pub script: String,
}

/// What an exhaustive search covers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "SearchBounds"))]
#[non_exhaustive]
pub struct Bounds {
    /// The size of the cluster.
    pub nodes: usize,
    /// The most steps of each kind. Deliveries are not limited.
    pub budgets: Vec<(String, u8)>,
    /// The only requests that clients send.
    pub requests: Vec<String>,
    /// Whether they come once each and in this order. Otherwise they come in any order and may repeat.
    pub is_ordered: bool,
    /// The invariants that are checked.
    pub properties: Vec<&'static str>,
    /// The conditions to reach; empty in a search for a violation.
    pub reach: Vec<String>,
    /// For a plug-in, a sentence that says how states are told apart.
    #[serde(skip)]
    pub state_identity: Option<&'static str>,
    #[serde(skip)]
    pub(super) deliveries: &'static str,
    #[serde(skip)]
    pub(super) lost_disks_max: u8,
    /// The requests with `{n}` for their values, if those never repeat.
    #[serde(skip)]
    pub(super) request_forms: Vec<String>,
}

/// What systematic fault injection covers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "SearchInjection"))]
#[non_exhaustive]
pub struct Injection {
    /// For how long after the start faults are injected.
    pub window_ms: u64,
    /// The only requests that clients send, in any order.
    pub requests: Vec<String>,
    /// The properties that are checked.
    pub properties: Vec<&'static str>,
    /// The requests with `{n}` for their values, if those never repeat.
    #[serde(skip)]
    pub(super) request_forms: Vec<String>,
    /// Whether the protocol's model rules out some steps.
    #[serde(skip)]
    pub(super) is_restricted: bool,
}

/// What a report says besides the status of a search.
#[derive(Default)]
pub(super) struct Caveats<'a> {
    /// Why there was no exhaustive search.
    pub skipped: Option<&'a str>,
    /// Why a complete one proves nothing.
    pub vacuity: Option<String>,
    /// The goals that it has missed.
    pub missed: Vec<String>,
    /// Whether a search with the user's own rules has found nothing.
    pub is_fallback: bool,
    pub tried: FaultSet,
    pub excluded: FaultSet,
    /// Whether the counterexample is explained by rows that number all events of a timed run as steps.
    pub has_timed_rows: bool,
}

/// What random timed runs have covered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "SearchSampling"))]
#[non_exhaustive]
pub struct Sampling {
    /// How many runs were played.
    pub runs: u64,
    /// How they have ended.
    pub outcomes: Tally,
    /// How many runs are kept for later ones to continue, because the rule under test has an effect in them.
    pub start_states: usize,
    /// Whether the runs use other clusters than that of the start state too.
    pub varies_cluster: bool,
    /// The properties that a decided run has checked.
    pub properties: Vec<&'static str>,
}

impl Report {
    /// The report of an exhaustive search from the end of a script.
    pub fn of(searcher: &dyn Searcher, scope: Scope) -> Self {
        let caveats = Caveats {
            skipped: None,
            vacuity: searcher.vacuity(),
            missed: searcher.sample().missed,
            is_fallback: false,
            tried: searcher.tried(),
            excluded: searcher.excluded(),
            has_timed_rows: false,
        };
        let report = Self { bounds: searcher.bounds(), ..Self::default() };
        report.describe(&SearchStatus::of(searcher, scope), &Fix::default(), &caveats)
    }

    /// The summary and the details as one line.
    pub fn to_line(&self) -> String {
        format!("{} {}", self.summary, self.details.join(" "))
    }

    /// Fills in the text.
    pub(super) fn describe(mut self, known: &SearchStatus, fix: &Fix, caveats: &Caveats<'_>) -> Self {
        let is_reach = self.bounds.as_ref().is_some_and(|bounds| !bounds.reach.is_empty());
        let mut details = Vec::new();
        if !self.other_rules.is_empty() {
            let tried =
                if caveats.is_fallback { " A shorter search without those switches found nothing." } else { "" };
            details.push(format!("Other rules: the run also has {}.{tried}", self.other_rules.join(" ")));
        }
        details.push(self.start.describe(known.found.is_some()));
        if let Some(bounds) = &self.bounds {
            details.extend(bounds.describe());
            details.push(coverage(known, known.moves - self.wide_walks.map_or(0, |wide| wide.moves)));
        }
        if known.ending == Ending::None && caveats.vacuity.is_none() && !is_reach && !caveats.missed.is_empty() {
            details.push(format!("Not reached within the bounds: {}.", caveats.missed.join("; ")));
        }
        details.extend(caveats.skipped.map(|reason| format!("Exhaustive search: not run. {reason}")));
        details.extend(self.wide_walks.map(|WideWalks { moves, nodes_max }| {
            let moves = count(moves, "move", "moves");
            let nodes = count(nodes_max as u64, "node", "nodes");
            let shrunk = if known.found.is_some() { "; the counterexample was then shrunk" } else { "" };
            format!("Wide walks: {moves} with up to {nodes}{shrunk}.")
        }));
        details.extend(self.injection.iter().map(|injection| injection.describe(known)));
        details.extend(self.sampling.iter().map(|sampling| sampling.describe(known.found.is_some())));
        if known.found.is_none() && known.later_starts > 0 {
            let states = count(known.later_starts as u64, "more start state", "more start states");
            details.push(format!("Also tried: {states} of the protocol. Nothing is proved about those."));
        }
        if known.found.is_none() {
            details.extend(self.sampling.iter().flat_map(|sampling| sampling.outcomes.remedies()));
            let untried = FaultSet::ALL.without(caveats.tried.without(caveats.excluded));
            self.untried = untried.iter().map(FaultKind::word).collect();
            details.extend(describe_untried(untried, caveats.excluded));
        }
        let restored = if fix.len() == 1 { "the rule restored" } else { "the rules restored" };
        if known.found.as_ref().is_some_and(|found| !found.script.contains("broken, fixed "))
            && !(fix.is_empty() || is_reach)
        {
            details.push(format!(
                "Verdict: the script says “broken” without “fixed by”. With {restored} nothing is violated, but one of \
                 the steps cannot happen or the property is not checked, so the two runs cannot be compared."
            ));
        }
        if let Some(other) = &known.other {
            let property = other.property.unwrap_or_default();
            let length = steps(other.lines.len() as u64);
            let runs = count(known.others, "such run", "such runs");
            self.unrelated_detail = Some(details.len());
            details
                .push(format!("Unrelated violation: {property} fails after {length} even with {restored} ({runs})."));
        }
        self.summary = match &caveats.vacuity {
            Some(why) if matches!(known.ending, Ending::None | Ending::NothingToSee) => {
                format!("No counterexample found, but nothing is proved: {why}.")
            }
            _ => summary(known, is_reach, self.bounds.as_ref().map(|bounds| bounds.nodes), caveats.has_timed_rows),
        };
        if !self.other_rules.is_empty() && known.ending != Ending::Fault {
            // A property's id keeps its case.
            let result = if is_reach { self.summary.replacen('T', "t", 1) } else { self.summary };
            self.summary = format!("{}, {result}", describe_switches(&self.other_rules));
        }
        if !self.settings.is_empty() {
            self.summary +=
                &format!(" It needs {}, and does not fail with the default settings.", self.settings.join(" "));
        }
        self.outcome = match known.ending {
            _ if known.found.is_some() || known.others > 0 => Verdict::Violated,
            Ending::None if caveats.vacuity.is_none() => Verdict::Held,
            _ => Verdict::Undecided,
        };
        match known.ending {
            Ending::NoneUpTo if self.bounds.is_some() => {
                details.push("For a complete search: lower the bounds, or allow more time and memory.".to_owned());
            }
            Ending::NothingToSee if caveats.vacuity.is_none() => {
                details.push("For a proof: raise the bounds on timeouts or requests.".to_owned());
            }
            _ => {}
        }
        self.details = details;
        self
    }
}

impl StartState {
    fn describe(&self, is_found: bool) -> String {
        if self.title.is_empty() {
            return "Start state: the end of the given script.".to_owned();
        }
        let name =
            if self.id.is_empty() { self.title.to_owned() } else { format!("{} (“{}”)", self.title, self.id) };
        let lines = self.script.lines().filter(|line| !line.starts_with("protocol "));
        match lines.clone().filter(|line| line.starts_with("at ")).count() as u64 {
            actions if is_found && actions > 0 => {
                let actions = count(actions, "action", "actions");
                format!("Start state: {name}. The script reaches it with {actions}, which the steps do not include.")
            }
            _ => {
                let lines: Vec<String> =
                    lines.map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
                format!("Start state: {name}: {}.", lines.join("; "))
            }
        }
    }
}

impl Bounds {
    fn describe(&self) -> Vec<String> {
        let budgets = self.budgets.iter().zip(BUDGET_NAMES);
        let budgets: Vec<String> = budgets.map(|((_, most), (one, many))| count((*most).into(), one, many)).collect();
        let disks = match self.lost_disks_max {
            0 => String::new(),
            most => format!(" The crashes may lose {}.", count(most.into(), "disk", "disks")),
        };
        let mut lines = vec![format!(
            "Bounds: at most {}; {}.{disks} Time stands still, so no other timer fires.",
            budgets.join(", "),
            self.deliveries
        )];
        match (self.requests.as_slice(), self.is_ordered) {
            ([], _) => {}
            _ if !self.request_forms.is_empty() => {
                let forms = quoted(&self.request_forms, " or ");
                lines.push(format!("Requests: only {forms}, in any order and repeatedly, each time with a new {{n}}."));
            }
            ([request], _) => lines.push(format!("Requests: only “{request}”.")),
            (all, true) => lines.push(format!("Requests: only {}, in this order.", quoted(all, ", then "))),
            (all, false) => lines.push(format!("Requests: only {}, in any order and repeatedly.", quoted(all, " or "))),
        }
        lines.push(match self.reach.as_slice() {
            [] => format!("Invariants: {}.", self.properties.join(", ")),
            reach => format!("Condition: {}.", quoted(reach, " and ")),
        });
        lines.extend(self.state_identity.map(|sentence| format!("States: {sentence}")));
        lines
    }
}

impl Injection {
    fn describe(&self, known: &SearchStatus) -> String {
        let runs = count(known.runs, "timed run", "timed runs");
        let complete = match known.interventions as u64 {
            0 => String::new(),
            most => format!(", including all with up to {}", steps(most)),
        };
        let within = if self.is_restricted { ", unless the protocol excludes it" } else { "" };
        let requests = if self.request_forms.is_empty() { &self.requests } else { &self.request_forms };
        let requests = match requests.as_slice() {
            [] => String::new(),
            all => format!(", or the request {}", quoted(all, " or ")),
        };
        format!(
            "Fault injection: {runs}{complete}. A step comes in the first {} and is a crash, restart, leave, pause, \
             resume, two-way cut or heal, a dropped, delayed or duplicated message, an early timeout{requests}{within}. \
             It looks for violations of {}.",
            write_duration_ms(self.window_ms),
            self.properties.join(", ")
        )
    }
}

impl Sampling {
    fn describe(&self, is_found: bool) -> String {
        let runs = count(self.runs, "timed run", "timed runs");
        if is_found {
            return format!("Random search: {runs}; the counterexample was then shrunk.");
        }
        let clusters = if self.varies_cluster { " on generated clusters" } else { "" };
        let checked = match &self.properties[..] {
            [] => String::new(),
            all => format!(" Checked: {}.", all.join(", ")),
        };
        format!("Random search: {runs}{clusters}: {}.{checked}", self.outcomes.describe())
    }
}

impl SearchStatus {
    /// The result with its scope, requests and start state, as one line. A [`Report`] says more.
    pub fn summary(&self) -> String {
        let mut line = format!("{} Bounds: {}.", summary(self, false, None, false), self.scope);
        if !self.requests.is_empty() {
            line += &format!(" Requests: only {}.", quoted(&self.requests, ", "));
        }
        if !self.start_title.is_empty() {
            line += &format!(" Start state: {}.", self.start_title);
        }
        line
    }
}

/// Says which of the faults that were never tried the protocol excludes.
fn describe_untried(untried: FaultSet, excluded: FaultSet) -> Vec<String> {
    let list = |kinds: FaultSet| kinds.iter().map(FaultKind::plural).collect::<Vec<_>>().join(", ");
    let groups = [("Never tried", untried.without(excluded)), ("Excluded by the protocol", excluded)];
    let groups = groups.into_iter().filter(|(_, kinds)| *kinds != FaultSet::NONE);
    groups.map(|(label, kinds)| format!("{label}: {}.", list(kinds))).collect()
}

/// `nodes` is the size of the cluster that the exhaustive search had.
fn summary(known: &SearchStatus, is_reach: bool, nodes: Option<usize>, has_timed_rows: bool) -> String {
    let length = known.found.as_ref().map_or(0, |found| found.lines.len() as u64);
    let (what, noun) = match known.found.as_ref().and_then(|found| found.property) {
        Some(property) => (format!("{property} is violated"), "counterexample"),
        None => ("The condition is reached".to_owned(), "run"),
    };
    let extent = if has_timed_rows { count(length, "fault or request", "faults and requests") } else { steps(length) };
    let found = format!("{what} after {extent}.");
    let none = if is_reach { "No run reaches the condition" } else { "No invariant is violated" };
    match known.ending {
        Ending::Fewest if length == 0 => format!("{what} with no further fault or request."),
        Ending::Shortest => format!("{found} This is the shortest {noun} within the bounds."),
        Ending::Fewest if has_timed_rows => format!("{found} No counterexample from its start state has fewer."),
        Ending::Fewest => format!("{found} No counterexample from its start state has fewer injected steps."),
        Ending::Short => format!("{found} A shorter {noun} may exist."),
        Ending::None => match nodes {
            Some(nodes) => {
                format!("{none} within the bounds, on a cluster of {}.", count(nodes as u64, "node", "nodes"))
            }
            None => format!("{none} within the bounds."),
        },
        Ending::NothingToSee => {
            format!("{none} within the bounds, but they are too tight for the cluster to do any work.")
        }
        Ending::NoneUpTo if is_reach => "No run found. The search is incomplete, so one may exist.".to_owned(),
        Ending::NoneUpTo => "No counterexample found. The search is incomplete, so one may exist.".to_owned(),
        Ending::Fault => "Replay disagrees with the search. This is a bug in the checker: please report it.".to_owned(),
    }
}

/// How much of the bounds the exhaustive search has covered.
fn coverage(known: &SearchStatus, moves: u64) -> String {
    let covered = match (known.ending, known.proved_steps, known.proved_lines) {
        (Ending::None | Ending::NothingToSee, ..) => ", complete".to_owned(),
        (_, Some(most), _) => format!(", all schedules with up to {} other than deliveries", steps(most.into())),
        (.., 0) => String::new(),
        (.., most) => format!(", all schedules of up to {}", steps(most.into())),
    };
    let walks = match moves {
        0 => String::new(),
        moves => format!("; also {} of random walks", count(moves, "move", "moves")),
    };
    let memory = if known.is_full { " It reached its memory limit." } else { "" };
    format!("Exhaustive search: {}{covered}{walks}.{memory}", count(known.states, "state", "states"))
}

fn quoted(items: &[String], separator: &str) -> String {
    items.iter().map(|item| format!("“{item}”")).collect::<Vec<_>>().join(separator)
}

fn steps(number: u64) -> String {
    count(number, "step", "steps")
}

/// `1 crash`, `4,818 states`.
fn count(number: u64, one: &str, many: &str) -> String {
    let mut digits = number.to_string();
    for at in (1..digits.len().saturating_sub(2)).rev().step_by(3) {
        digits.insert(at, ',');
    }
    format!("{digits} {}", if number == 1 { one } else { many })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_grouped_by_thousands() {
        let texts = [0, 1, 999, 1_000, 123_456, 1_234_567].map(steps);
        assert_eq!(texts, ["0 steps", "1 step", "999 steps", "1,000 steps", "123,456 steps", "1,234,567 steps"]);
    }
}
