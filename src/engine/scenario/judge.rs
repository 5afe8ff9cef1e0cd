//! Evaluates a script's expectations frame by frame.
//!
//! Evaluation is incremental: a claim about many nodes re-evaluates only the node that took the step.

use std::sync::Arc;

use super::act::envelope_kind;
use super::evaluation::{Evaluation, compares, shown};
use super::expectation::{Amount, Claim, Expectation, When};
use super::plan::Scenario;
use super::request_status::RequestStatus;
use crate::model::Presentation;
use crate::network::Envelope;
use crate::node::{Finding, NodeId, write_duration_ms};
use crate::schedule::earliest;
use crate::timeline::{Cursor, PropertyStatus};
use crate::view::{Content, Expected, Outcome};
use crate::world::{Action, Step, World};

/// Tracks which of a script's expectations hold during a run.
///
/// Call [`see`](Self::see) for every frame in order, and [`close`](Self::close) at the last one.
#[derive(Clone, Debug)]
pub struct Judge {
    expectations: Arc<[Expectation]>,
    run_ms: u64,
    cases: Vec<Case>,
}

/// The evaluation state of one expectation.
#[derive(Clone, Debug, Default)]
pub(super) struct Case {
    decision: Option<Decision>,
    /// The latest observation that can decide the expectation.
    latest: Option<Observation>,
    /// Whether the state at the `from` time has been checked.
    has_begun: bool,
    evaluation: Evaluation,
    heard: RequestStatus,
}

#[derive(Clone, Debug)]
struct Decision {
    is_met: bool,
    /// The decision was forced by the end of the run, and is revoked if the run continues.
    is_by_end: bool,
    look: Observation,
    /// Why it is decided so, as a sentence.
    message: String,
}

/// The value of a claim at one frame, with its explanation.
#[derive(Clone, Debug, Default)]
struct Observation {
    is_true: bool,
    frame: usize,
    observed: Observed,
}

/// What an expectation has found.
#[derive(Clone, Debug, Default)]
pub(crate) struct Observed {
    /// As a sentence.
    pub message: String,
    /// The number of messages or notes, if it counts any.
    pub count: u64,
    /// The status of the request, if it is about an answer.
    pub(super) request: RequestStatus,
}

impl Observation {
    fn new(is_true: bool, frame: usize, message: String) -> Self {
        Self { is_true, frame, observed: Observed { message, ..Observed::default() } }
    }
}

impl Judge {
    /// Creates a judge with all expectations undecided.
    pub fn new(scenario: &Scenario) -> Self {
        let cases = vec![Case::default(); scenario.expectations.len()];
        let run_ms = scenario.run_ms.unwrap_or(u64::MAX);
        Self { expectations: scenario.expectations.clone().into(), run_ms, cases }
    }

    /// Evaluates the undecided expectations at the cursor's frame.
    pub fn see<P: Presentation>(&mut self, here: &Cursor<P>) {
        if self.cases.is_empty() {
            return;
        }
        let next_ms = earliest(here.world()).map_or(u64::MAX, |event| event.due_ms);
        for (expectation, case) in self.expectations.iter().zip(&mut self.cases) {
            if case.decision.as_ref().is_some_and(|decision| decision.is_by_end) {
                case.decision = None;
            }
            if case.decision.is_none() {
                case.see(expectation, self.run_ms, here, next_ms);
            }
        }
    }

    /// Ends the run at the cursor's frame and decides all open expectations. Seeing another frame reopens them.
    pub fn close<P: Presentation>(&mut self, here: &Cursor<P>) {
        for (expectation, case) in self.expectations.iter().zip(&mut self.cases) {
            if case.decision.is_none() {
                case.close(expectation, self.run_ms, here);
            }
        }
    }

    /// Whether the expectation with this index is met; `None` if the rest of the run could still change that.
    pub(super) fn decided(&self, place: usize) -> Option<bool> {
        let decision = self.cases.get(place)?.decision.as_ref()?;
        (!decision.is_by_end).then_some(decision.is_met)
    }

    /// Whether each expectation is met. Undecided ones count as unmet.
    pub(super) fn met(&self) -> Vec<bool> {
        self.cases.iter().map(|case| case.decision.as_ref().is_some_and(|decision| decision.is_met)).collect()
    }

    /// Whether an expectation is known to fail at this frame.
    pub(crate) fn fails_at(&self, frame: usize) -> bool {
        self.cases.iter().filter_map(|case| case.decision.as_ref()).any(|it| !it.is_met && it.look.frame == frame)
    }

    /// What the expectation with this index has found, once it is decided.
    pub(crate) fn observed(&self, place: usize) -> Option<&Observed> {
        Some(&self.cases.get(place)?.decision.as_ref()?.look.observed)
    }

    /// The outcome so far.
    pub fn outcome(&self) -> Outcome {
        let decided = self.cases.iter().filter(|case| case.decision.is_some()).count();
        let broken = self.cases.iter().filter_map(|case| case.decision.as_ref()).filter(|decision| !decision.is_met);
        let first = broken.min_by_key(|decision| decision.look.frame);
        let (status, message) = match first {
            Some(decision) => ("broken", format!("❌ broken at frame {}", decision.look.frame)),
            None if self.cases.is_empty() => ("open", String::new()),
            None if decided == self.cases.len() => ("holds", "✅ holds".to_owned()),
            None => ("open", format!("… {decided} of {} checks done", self.cases.len())),
        };
        let expected = |(expectation, case): (&Expectation, &Case)| {
            let decision = case.decision.as_ref();
            Expected {
                line: expectation.line,
                text: expectation.text.clone(),
                status: decision.map_or("open", |decision| if decision.is_met { "holds" } else { "broken" }),
                words: decision.map(|decision| decision.message.clone()).unwrap_or_default(),
                frame: decision.map(|decision| decision.look.frame),
            }
        };
        Outcome {
            status,
            words: message,
            frame: first.map(|decision| decision.look.frame),
            expectations: self.expectations.iter().zip(&self.cases).map(expected).collect(),
        }
    }
}

impl Case {
    fn see<P: Presentation>(&mut self, expected: &Expectation, run_ms: u64, here: &Cursor<P>, next_ms: u64) {
        let now_ms = here.world().now_ms();
        match &expected.claim {
            Claim::Count { amount, .. } | Claim::Notes { amount, .. } => {
                return self.count(expected, *amount, run_ms, here);
            }
            Claim::Answer { request, node, .. } => self.heard.update(here, request, node),
            Claim::Cell { .. } | Claim::Property(_) => {}
        }
        match expected.when {
            When::End => self.see_moment(expected, run_ms, here, next_ms),
            When::At(at_ms) => self.see_moment(expected, at_ms, here, next_ms),
            When::By(by_ms) if now_ms > by_ms => self.decide(expected, false, false),
            When::By(by_ms) => {
                let look = self.look(expected, here, next_ms > by_ms);
                let is_met = look.is_true != expected.is_negated;
                self.latest = Some(look);
                if is_met {
                    self.decide(expected, false, true);
                }
            }
            When::During(from_ms, _) if now_ms <= from_ms => {
                if next_ms > from_ms {
                    self.latest = Some(self.look(expected, here, true));
                }
            }
            When::During(_, until_ms) => {
                if !self.begin(expected) {
                    return;
                }
                if now_ms > until_ms.unwrap_or(run_ms) {
                    return self.decide(expected, false, true);
                }
                let look = self.look(expected, here, false);
                let is_met = look.is_true != expected.is_negated;
                self.latest = Some(look);
                if !is_met {
                    self.decide(expected, false, false);
                }
            }
        }
    }

    /// Evaluates the state after all events at or before `at_ms`. That state is only final once a later event occurs,
    /// so it is sampled whenever no earlier event is pending.
    fn see_moment<P: Presentation>(&mut self, expected: &Expectation, at_ms: u64, here: &Cursor<P>, next_ms: u64) {
        if here.world().now_ms() > at_ms {
            let is_met = self.is_latest_met(expected);
            self.decide(expected, false, is_met);
        } else if next_ms > at_ms {
            self.latest = Some(self.look(expected, here, true));
        }
    }

    /// Checks the state at the `from` time, once. Returns whether the expectation is still undecided.
    fn begin(&mut self, expected: &Expectation) -> bool {
        if !self.has_begun {
            self.has_begun = true;
            if !self.is_latest_met(expected) {
                self.decide(expected, false, false);
            }
        }
        self.decision.is_none()
    }

    fn close<P: Presentation>(&mut self, expected: &Expectation, run_ms: u64, here: &Cursor<P>) {
        let now_ms = here.world().now_ms();
        if let Claim::Count { amount, .. } | Claim::Notes { amount, .. } = &expected.claim {
            let is_true = holds(*amount, self.evaluation.counted);
            self.latest = Some(counted(expected, self.evaluation.counted, is_true, here));
            return self.decide(expected, true, is_true != expected.is_negated);
        }
        let is_before = |ms: u64| now_ms <= ms;
        let (is_open, is_by) = match expected.when {
            When::End => (is_before(run_ms), false),
            When::At(at_ms) => (is_before(at_ms), false),
            When::By(by_ms) => (is_before(by_ms), true),
            // States after the first have already been checked frame by frame.
            When::During(from_ms, _) => (is_before(from_ms), false),
        };
        if is_open || self.latest.is_none() {
            self.latest = Some(self.look(expected, here, true));
        }
        let is_met = !is_by && self.is_latest_met(expected);
        self.decide(expected, true, is_met);
    }

    fn is_latest_met(&self, expected: &Expectation) -> bool {
        self.latest.as_ref().is_some_and(|look| look.is_true) != expected.is_negated
    }

    fn decide(&mut self, expected: &Expectation, is_by_end: bool, is_met: bool) {
        let mut look = self.latest.clone().unwrap_or_default();
        let found = &mut look.observed.message;
        if found.is_empty() {
            "Nothing had happened yet.".clone_into(found);
        }
        let message = match (expected.when, is_met) {
            (When::By(by_ms), false) => format!("Not met by {}: in the end {found}", write_duration_ms(by_ms)),
            (When::During(..), true) => "True at every frame.".to_owned(),
            _ => found.clone(),
        };
        self.decision = Some(Decision { is_met, is_by_end, look, message });
    }

    fn count<P: Presentation>(&mut self, expected: &Expectation, amount: Amount, run_ms: u64, here: &Cursor<P>) {
        let now_ms = here.world().now_ms();
        let (from_ms, until_ms) = match expected.when {
            When::During(from_ms, until_ms) => (from_ms, until_ms.unwrap_or(run_ms)),
            _ => (0, run_ms),
        };
        if now_ms > until_ms {
            let is_true = holds(amount, self.evaluation.counted);
            self.latest.get_or_insert_with(|| counted(expected, 0, is_true, here)).is_true = is_true;
            return self.decide(expected, false, is_true != expected.is_negated);
        }
        let Some(step) = here.step().filter(|_| now_ms >= from_ms) else { return };
        let more = count_in(&expected.claim, step, here.world());
        if more == 0 {
            return;
        }
        self.evaluation.counted += more;
        let is_true = holds(amount, self.evaluation.counted);
        self.latest = Some(counted(expected, self.evaluation.counted, is_true, here));
        if is_final(amount, self.evaluation.counted) {
            self.decide(expected, false, is_true != expected.is_negated);
        }
    }

    /// Whether a claim without a time is true at this frame.
    pub(super) fn is_true_now<P: Presentation>(&mut self, expected: &Expectation, here: &Cursor<P>) -> bool {
        match &expected.claim {
            Claim::Count { amount, .. } | Claim::Notes { amount, .. } => {
                let more = here.step().map_or(0, |step| count_in(&expected.claim, step, here.world()));
                self.evaluation.counted += more;
                return holds(*amount, self.evaluation.counted);
            }
            Claim::Answer { request, node, .. } => self.heard.update(here, request, node),
            Claim::Cell { column, who, relation, values } => {
                let shows = |content: &Content| compares(*relation, content, values);
                self.evaluation.update(here, (*column, who), &shows);
                return self.evaluation.verdict(who, here.world()).0;
            }
            Claim::Property(_) => {}
        }
        self.look(expected, here, false).is_true
    }

    /// What a claim without a time has found at the last frame that it has seen, as a sentence.
    pub(super) fn latest_finding<P: Presentation>(&mut self, expected: &Expectation, here: &Cursor<P>) -> String {
        match expected.claim {
            Claim::Count { .. } | Claim::Notes { .. } => format!("The count ends at {}.", self.evaluation.counted),
            _ => self.look(expected, here, true).observed.message,
        }
    }

    /// Evaluates the claim at this frame. `is_last` means that this may be the last relevant frame.
    fn look<P: Presentation>(&mut self, expected: &Expectation, here: &Cursor<P>, is_last: bool) -> Observation {
        let frame = here.position().frame;
        match &expected.claim {
            Claim::Property(place) => {
                // An invariant is looked at in every frame, and the text of a frame in which it holds is never shown.
                let holds = here.statuses().get(*place).is_some_and(|it| matches!(it.reported(), Finding::Holds));
                if holds && !is_last && !expected.is_negated && matches!(expected.when, When::During(..)) {
                    return Observation::new(true, frame, String::new());
                }
                let (is_true, message) = property(*place, here);
                // An unchecked property satisfies neither the claim nor its negation.
                let is_true = is_true.unwrap_or(expected.is_negated);
                Observation::new(is_true, frame, message)
            }
            Claim::Cell { column, who, relation, values } => {
                let shows = |content: &Content| compares(*relation, content, values);
                self.evaluation.update(here, (*column, who), &shows);
                let (is_true, example) = self.evaluation.verdict(who, here.world());
                let is_decisive = match expected.when {
                    When::End | When::At(_) => true,
                    When::By(_) => is_true != expected.is_negated,
                    When::During(..) => is_true == expected.is_negated,
                };
                // Skip formatting the explanation unless it can be shown.
                let is_read = is_last || is_decisive;
                let message = if is_read { shown(*column, example, here.world()) } else { String::new() };
                Observation::new(is_true, frame, message)
            }
            Claim::Answer { request, node, relation, values } => {
                let (is_true, message) = self.heard.verdict(request, node, *relation, values);
                // A request that was never made satisfies neither the claim nor its negation.
                let is_true = is_true.unwrap_or(expected.is_negated);
                Observation { is_true, frame, observed: Observed { message, count: 0, request: self.heard.clone() } }
            }
            // Counts are handled by `count`.
            Claim::Count { .. } | Claim::Notes { .. } => Observation::default(),
        }
    }
}

/// Whether a property holds; `None` where that was not checked.
fn property<P: Presentation>(place: usize, here: &Cursor<P>) -> (Option<bool>, String) {
    let title = P::properties(here.world().rules()).nth(place).map_or("?", |property| property.title);
    match here.statuses().get(place).map(PropertyStatus::reported) {
        Some(Finding::Broken { why, cells }) => {
            let subject = cells.first().map_or(NodeId(0), |(node, _)| *node);
            (Some(false), P::narrate(why, None, here.world().roster()).sentence(subject, here.world().roster()))
        }
        Some(Finding::Unchecked { why }) => {
            (None, P::narrate(why, None, here.world().roster()).sentence(NodeId(0), here.world().roster()))
        }
        Some(Finding::Holds) => (Some(true), format!("“{title}” holds.")),
        None => (Some(false), "There is no such property.".to_owned()),
    }
}

/// The messages that a step sent, including those that were lost immediately.
fn sent<'a, P: Presentation>(
    world: &'a World<P>,
    step: &'a Step<P>,
) -> impl Iterator<Item = &'a Envelope<P::Message>> + use<'a, P> {
    let is_copy = matches!(step.action, Action::Duplicate { .. });
    let posted = step.posted.iter().filter(move |_| !is_copy).filter_map(|id| world.network().envelope(*id));
    let lost = step.lost.iter().map(|(envelope, _)| envelope).filter(|envelope| envelope.sent_frame == step.frame);
    posted.chain(lost)
}

/// The number of messages or notes in a step that match the claim.
pub(super) fn count_in<P: Presentation>(claim: &Claim, step: &Step<P>, world: &World<P>) -> u64 {
    let roster = world.roster();
    let is_one = |wanted: &Option<String>, node| wanted.as_ref().is_none_or(|name| roster.name(node) == name);
    let count = match claim {
        Claim::Count { kind, from, to, .. } => {
            let is_meant = |envelope: &&Envelope<P::Message>| {
                envelope_kind::<P>(envelope) == kind && is_one(from, envelope.from) && is_one(to, envelope.to)
            };
            sent(world, step).filter(is_meant).count()
        }
        Claim::Notes { kind, node, .. } if step.node.is_some_and(|me| is_one(node, me)) => {
            step.notes.iter().filter(|note| P::note_kind(note) == *kind).count()
        }
        _ => 0,
    };
    count as u64
}

fn counted<P: Presentation>(expected: &Expectation, count: u64, is_true: bool, here: &Cursor<P>) -> Observation {
    let what = if matches!(expected.claim, Claim::Notes { .. }) { "noted" } else { "sent" };
    let observed = Observed { message: format!("{count} {what}."), count, ..Observed::default() };
    Observation { is_true, frame: here.position().frame, observed }
}

pub(super) fn holds(amount: Amount, sent: u64) -> bool {
    match amount {
        Amount::Exactly(number) => sent == number,
        Amount::AtLeast(number) => sent >= number,
        Amount::AtMost(number) => sent <= number,
    }
}

/// Whether further messages can no longer change the result.
fn is_final(amount: Amount, sent: u64) -> bool {
    match amount {
        Amount::Exactly(number) | Amount::AtMost(number) => sent > number,
        Amount::AtLeast(number) => sent >= number,
    }
}

#[cfg(test)]
mod tests;
