//! Explains a failure: what is wrong, and the chain of events that led to it.
//!
//! Facts come first and words last:
//!
//! 1. `record` replays the run up to the `failure`.
//! 2. Variations of it (`rerun`) establish what prevents the failure (`remedy`, `settings`) and where the run goes wrong
//!    (`turning`, `contrast`). `witness` finds the steps that make the property fail. What a bounded replay cannot establish is left
//!    out.
//! 3. `rows` finds the steps of the failure: those that are `needed` in a `subrun`, or the last ones of a cluster that is
//!    `stuck`, with the one that has `dropped` its work. `source` adds their lines of code.
//! 4. `select` abridges those steps to a chain, and `lines` groups them.
//! 5. `chain` turns them into the typed claims of `statement`, with `acts`, `remarks` and `liveness`.
//! 6. `outline` picks the lines of the short chain and the steps that get a table, and `scope` their rows and columns.
//! 7. `wording`, `phrases` and `contrast_text` write the English of the lines, and `tables` that of the captions.
//!
//! Nothing here knows a protocol, and all work is bounded in steps, so the result is the same in the page and natively.

mod acts;
mod chain;
mod contrast;
mod contrast_text;
mod dropped;
mod failure;
mod fields;
mod lines;
mod liveness;
mod needed;
mod outline;
mod phrases;
mod record;
mod remarks;
mod remedy;
mod rerun;
mod rows;
mod scope;
mod select;
mod settings;
mod source;
pub mod statement;
pub mod step;
mod stuck;
mod subrun;
mod tables;
mod taken;
mod turning;
mod witness;
mod wording;

use std::cell::Cell;
use std::future::poll_fn;
use std::pin::Pin;
use std::rc::Rc;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use serde::Serialize;

use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::lab::caption::clock;
use crate::lab::key_frames::KeyFrames;
use crate::lab::simulated::Open;
use crate::lab::{Limits, Progress};
use crate::scenario::Scenario;
use crate::timeline::Timeline;
use chain::Findings;
use failure::Failure;
use outline::Outline;
use rerun::Reruns;
use rows::Rows;
use statement::Statements;
use step::{ColumnRead, FailureStep, StepsKind};
pub use tables::FailureTable;
use witness::Witnesses;
use wording::Writer;

/// What is wrong at a frame, and how it happened.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Explanation {
    /// The frame of the failure.
    pub frame: usize,
    /// When it is established, in milliseconds. A deadline, or the end of the run, can be later than its frame.
    pub time_ms: f64,
    /// Whether only an assertion of the script fails there, and no invariant.
    pub is_assertion: bool,
    /// What is wrong with the cluster, without a full stop.
    pub headline: String,
    /// What should be so, after the invariant's own sentence if that is not the headline.
    pub requirement: String,
    /// The events that led to the failure, in the order of time: eight at most. The last is the failure.
    pub chain: Vec<ChainEvent>,
    /// About five of those events, in fewer words: the turning point, the witnesses and the faults that they need.
    pub short_chain: Vec<ChainEvent>,
    /// The set-up, the turning point and the failure, which is last. A very short run has fewer than three. A rival that
    /// has lost its role by the failure gets the table of the set-up.
    pub tables: Vec<FailureTable>,
    /// The faults that the failure needs, as sentences. Empty if that is not known.
    pub needs: String,
    /// The ids of the rules that prevent the failure when they are switched.
    pub rules: Vec<&'static str>,
    /// The parameters and network options that it needs as well, such as `spread=0s`.
    pub settings: Vec<String>,
    /// The same in sentences. Empty if there are none.
    pub settings_summary: String,
    /// The names of the nodes that the chain is about, the most important first.
    pub nodes: Vec<String>,
    /// The ids of the columns that it is about, the most important first.
    pub columns: Vec<&'static str>,
    /// The frames of all steps that the failure needs, of its events, and of the steps that sent their messages.
    pub frames: Vec<usize>,
    /// The steps that the failure needs, in order. The chain is drawn from them.
    pub steps: Vec<FailureStep>,
    /// How those steps were chosen.
    pub steps_kind: StepsKind,
    /// What the property reads and what the steps are, in sentences. Empty if there are no steps.
    pub steps_summary: String,
    /// The columns that the property reads, as far as they are known.
    pub reads: Vec<ColumnRead>,
    /// The requests without which the property would not fail, if an answer is among its witnesses.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", ts(optional))]
    pub requests: Option<Vec<RequestWitness>>,
    /// Whether the requirement only names the property, which the headline does too.
    #[serde(skip)]
    pub is_requirement_implied: bool,
    /// The frame of the step at which a stuck plug-in has dropped its work, if a rerun has established one.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", ts(optional))]
    pub dropped_frame: Option<usize>,
    /// What its sentences claim.
    #[serde(skip)]
    pub statements: Statements,
    /// The last frame of a counterexample's start state, after which [`place`](Self::place) counts steps; otherwise 0.
    #[serde(skip)]
    pub start_frame: usize,
}

/// One line of an [`Explanation`].
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ChainEvent {
    /// The frame at which it happens, or begins.
    pub frame: usize,
    /// Its time, in milliseconds.
    pub time_ms: f64,
    /// The frame of its last step. It is `frame` unless the line covers several steps.
    pub last_frame: usize,
    /// The time of its last step, in milliseconds.
    pub last_time_ms: f64,
    /// What happens, in sentences.
    pub text: String,
    /// The message that caused it and the cells that it changed, as they are. It may be empty.
    pub detail: String,
    /// What would have happened instead in a run that holds. Empty except at the turning point.
    pub instead: String,
}

/// A request, or its answer, that a failure needs.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct RequestWitness {
    /// The frame of the answer, or else of the request.
    pub frame: usize,
    /// The node that was asked.
    pub node: String,
    /// The request in script syntax, without the node.
    pub words: String,
}

impl ChainEvent {
    fn at(frame: usize, at_ms: u64, text: String) -> Self {
        let time_ms = at_ms as f64;
        Self {
            frame,
            time_ms,
            last_frame: frame,
            last_time_ms: time_ms,
            text,
            detail: String::new(),
            instead: String::new(),
        }
    }
}

impl Explanation {
    /// Plays a scenario to its end, and explains its main failure if it has one.
    pub fn of(scenario: &Scenario, seed: u64) -> Option<Self> {
        Explainer::of_main_failure(scenario, seed)?.advance(usize::MAX)
    }

    /// The place of a row: its number as on the page, and its time unless time stands still.
    pub fn place_of_step(&self, step: &FailureStep) -> String {
        let number = match step.frame.saturating_sub(self.start_frame) {
            0 => "before".to_owned(),
            number => format!("step {number}"),
        };
        if self.time_ms == 0.0 { number } else { format!("{number}, {}", clock(step.time_ms as u64)) }
    }

    /// The place of an event, as on the page: its time, or its step where time stands still. That of several steps is a
    /// span.
    pub fn place(&self, event: &ChainEvent) -> String {
        if self.start_frame > 0 || self.chain.iter().all(|other| other.last_time_ms == 0.0) {
            return match [event.frame, event.last_frame].map(|frame| frame.saturating_sub(self.start_frame)) {
                [_, 0] => "before".to_owned(),
                [0, last] => format!("up to step {last}"),
                [first, last] if first == last => format!("step {first}"),
                [first, last] => format!("steps {first}–{last}"),
            };
        }
        let (first, last) = (clock(event.time_ms as u64), clock(event.last_time_ms as u64));
        if first == last { first } else { format!("{}–{last}", first.trim_end_matches(" s")) }
    }
}

/// The `settings` of a scenario's explanation, without the work for the rest of it. `None` if it has no failure.
pub(crate) fn needed_settings(scenario: &Scenario, seed: u64) -> Option<Vec<String>> {
    if settings::changed(scenario).is_empty() {
        return Some(Vec::new());
    }
    let mut explainer = Explainer::of_main_failure(scenario, seed)?;
    let (scenario, timeline, failure) = explainer.input.take()?;
    let fuel = explainer.fuel.clone();
    explainer.work = Some(Box::pin(async move {
        let past = record::replay(&scenario, &timeline, &failure, &fuel).await;
        let needed = settings::needed(Reruns::new(&scenario, &timeline, &failure, &past, &fuel)).await;
        Explanation { settings: needed.words(), ..Explanation::default() }
    }));
    Some(explainer.advance(usize::MAX)?.settings)
}

/// An explanation in progress. It has its own copy of the run, which may go on meanwhile.
pub struct Explainer {
    summary: Explanation,
    /// The work is created by `advance`, so that a module that never calls it does not link the chain's code.
    input: Option<(Scenario, Timeline<Erased>, Failure)>,
    /// The frames to write rows for, instead of explaining a failure.
    frames: Option<Vec<usize>>,
    work: Option<Pin<Box<dyn Future<Output = Explanation>>>>,
    fuel: Fuel,
    info: Arc<ProtocolInfo>,
}

impl Explainer {
    /// Plays a scenario to its end, and prepares to explain its main failure.
    fn of_main_failure(scenario: &Scenario, seed: u64) -> Option<Self> {
        let (scenario, limits) = (scenario.clone(), Limits { until_ms: scenario.end_ms(), events_max: usize::MAX });
        let mut lab =
            Open { scenario, text: String::new(), seed, seed_was_drawn: false, is_remote: false }.open().ok()?;
        while lab.run(limits) == Ok(Progress::Behind) {}
        lab.explainer(lab.main_failure()?)
    }

    /// Prepares to explain the latest failure at or before `frame`, or else the main one. `None` if nothing fails.
    pub(super) fn begin(scenario: &Scenario, keys: KeyFrames<'_>, frame: usize) -> Option<Self> {
        Some(Self::new(scenario, keys.timeline, Failure::find(scenario, keys, frame)?, None))
    }

    /// Prepares to write only the rows of these frames, which are sorted. `None` if the run does not reach the last.
    pub(super) fn of_frames(scenario: &Scenario, timeline: &Timeline<Erased>, frames: Vec<usize>) -> Option<Self> {
        Some(Self::new(scenario, timeline, Failure::none_at(timeline, *frames.last()?)?, Some(frames)))
    }

    fn new(scenario: &Scenario, timeline: &Timeline<Erased>, failure: Failure, frames: Option<Vec<usize>>) -> Self {
        let info = Arc::clone(&failure.info);
        let summary = failure.summary();
        let input = Some((scenario.clone(), timeline.clone(), failure));
        Self { summary, input, frames, work: None, fuel: Fuel::default(), info }
    }

    /// What is wrong, without the chain. It needs no simulation.
    pub fn summary(&self) -> &Explanation {
        &self.summary
    }

    /// The same for serialization. A module that computes no chain then needs no code to write one.
    pub fn summary_to_serialize(&self) -> impl Serialize {
        #[derive(Default, Serialize)]
        #[serde(rename_all = "camelCase")]
        struct Summary<'a> {
            frame: usize,
            time_ms: f64,
            is_assertion: bool,
            headline: &'a str,
            requirement: &'a str,
            needs: &'a str,
            chain: Vec<String>,
            short_chain: Vec<String>,
            tables: Vec<String>,
            rules: Vec<String>,
            settings: Vec<String>,
            settings_summary: &'a str,
            nodes: Vec<String>,
            columns: Vec<String>,
            frames: Vec<String>,
            steps: Vec<String>,
            steps_kind: &'a str,
            steps_summary: &'a str,
            reads: Vec<String>,
        }
        let Explanation { frame, time_ms, is_assertion, ref headline, ref requirement, .. } = self.summary;
        Summary { frame, time_ms, is_assertion, headline, requirement, steps_kind: "needed", ..Summary::default() }
    }

    /// Simulates at most `steps_max` steps. Returns the result once, when it is complete.
    pub fn advance(&mut self, steps_max: usize) -> Option<Explanation> {
        if let Some((scenario, timeline, failure)) = self.input.take() {
            self.work = Some(match self.frames.take() {
                Some(frames) => Box::pin(write_rows(scenario, timeline, failure, frames, self.fuel.clone())),
                None => Box::pin(explain(scenario, timeline, failure, self.fuel.clone())),
            });
        }
        self.fuel.0.set(steps_max);
        let work = self.work.as_mut()?;
        let set_hypothetical = |is_on| self.info.loaded.as_ref().is_some_and(|it| it.set_hypothetical(is_on));
        let was_hypothetical = set_hypothetical(true);
        let polled = work.as_mut().poll(&mut Context::from_waker(Waker::noop()));
        set_hypothetical(was_hypothetical);
        let Poll::Ready(done) = polled else { return None };
        self.work = None;
        Some(done)
    }
}

/// The number of steps that may be simulated before the work has to pause.
#[derive(Clone, Default)]
struct Fuel(Rc<Cell<usize>>);

impl Fuel {
    fn spend(&self) -> impl Future<Output = ()> {
        poll_fn(|_| {
            let Some(left) = self.0.get().checked_sub(1) else { return Poll::Pending };
            self.0.set(left);
            Poll::Ready(())
        })
    }
}

async fn write_rows(
    scenario: Scenario,
    timeline: Timeline<Erased>,
    end: Failure,
    frames: Vec<usize>,
    fuel: Fuel,
) -> Explanation {
    let past = record::replay(&scenario, &timeline, &end, &fuel).await;
    let mut steps = rows::at(&frames, &timeline, &past, &end, &fuel).await;
    source::annotate(&mut steps, &timeline, &past, &end, &fuel).await;
    Explanation { steps, frames, ..end.summary() }
}

async fn explain(scenario: Scenario, timeline: Timeline<Erased>, mut failure: Failure, fuel: Fuel) -> Explanation {
    let past = record::replay(&scenario, &timeline, &failure, &fuel).await;
    let Witnesses { steps: witnesses, requests } = witness::find(&past, &failure, &fuel).await;
    let mut reruns = Reruns::new(&scenario, &timeline, &failure, &past, &fuel);
    let fix = remedy::find_fix(&mut reruns).await;
    let mut turn = None;
    if let Some(fix) = &fix {
        let reruns = Reruns::new(&scenario, &timeline, &failure, &past, &fuel);
        turn = turning::find(reruns, &timeline, fix, &witnesses).await;
    }
    let faults = remedy::find_faults(&mut reruns).await;
    let needed = settings::needed(Reruns::new(&scenario, &timeline, &failure, &past, &fuel)).await;
    let mut other_run = None;
    if turn.is_none()
        && failure.deadline_ms.is_some()
        && let Some(variation) = fix.clone().or_else(|| Some(reruns.without(vec![*faults.needed.last()?])))
    {
        other_run = reruns.good_run(variation).await;
    }
    let needs = faults.needs(&reruns);
    let turn_index = turn.as_ref().map(|turn| turn.index);
    let repeated = failure.deadline_ms.and_then(|_| liveness::repeated(&past, &failure, turn_index));
    let left_behind = failure.deadline_ms.and_then(|_| liveness::left_behind(&past.records));
    let mut dropped = None;
    if fix.is_none() {
        dropped = dropped::find(&|| Reruns::new(&scenario, &timeline, &failure, &past, &fuel), &faults).await;
    }
    let findings = Findings { turn, other_run, witnesses, repeated, left_behind, faults, dropped };
    let mut rows = Rows::default();
    // The steps of a WASI program cannot be reduced. If it gives hints, they say more than rows would.
    let steps: Vec<usize> = if failure.is_of_program() && failure.info.note_kinds.contains(&select::HINT_KIND) {
        past.records.iter().map(|record| record.frame).collect()
    } else {
        rows = rows::find(&scenario, &timeline, &past, &failure, &findings, &fuel).await;
        rows.steps.iter().map(|step| step.frame).collect()
    };
    let reads = source::annotate(&mut rows.steps, &timeline, &past, &failure, &fuel).await;
    let (lines, precedence) = chain::lines(&past, &failure, &findings, &steps);
    let former_roles = outline::former_roles(&failure, &findings.witnesses, &past.records);
    let outline = Outline::new(&lines, &precedence, &former_roles, &past.records);
    let story = scope::Story::new(&past.records, &findings, &lines, &outline);
    let nodes = story.nodes(&failure);
    let columns = story.columns(&failure, &reads, &rows);
    let frames = story.frames(&failure, &rows);
    let statements =
        Statements { short_lines: outline.short_lines(&lines, &past.records), lines, fix, needs, pinned: Vec::new() };
    if let Some(good) = findings.good_run().filter(|good| good.roster.len() > failure.names.len()) {
        failure.names = Arc::clone(&good.roster);
    }
    let good = findings.good_run().map_or(&[][..], |good| &good.records);
    let writer = Writer { failure: &failure, records: &past.records, good, has_causes: true };
    let tables = tables::write(writer, &statements.lines, &outline);
    let nodes = nodes.into_iter().map(|node| failure.names.name(node).to_owned()).collect();
    let mut explanation = Explanation { tables, nodes, columns, frames, requests, ..writer.explanation(statements) };
    explanation.settings = needed.words();
    explanation.settings_summary = needed.describe();
    rows.add_to(&mut explanation, reads, &failure);
    explanation
}
