//! What has become of each client request, at any frame of a branch.
//!
//! An answer does not say everything: a node may crash before it answers, answer before the request has any effect, or
//! confirm a value that is undone later. So a protocol can give a request a receipt, and say what each node's state shows
//! of it. Each step is seen once and only changes are kept, so a frame's requests are a look-up.

use serde::{Deserialize, Serialize};

use super::actions::request_text;
use super::clients::addressee;
use super::words::beginning;
use crate::model::Presentation;
use crate::node::{Answer, AnswerKind, Importance, NodeId, Roster};
use crate::scenario::showing;
use crate::view::{Evidence, RequestInfo, list_of};
use crate::world::{Action, Step, World};

/// The maximum number of requests that a table lists.
const LISTED_MAX: usize = 4;
/// The maximum number of requests that are followed at once. Finished ones make room first, and then the oldest.
const FOLLOWED_MAX: usize = 128;
/// A label is cut to this length, and a longer answer is only in the full text.
const WORD_CHARS_MAX: usize = 16;
const ANSWER_CHARS_MAX: usize = 120;

/// What has become of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum RequestState {
    /// Its node is working on it.
    Waiting,
    /// It has taken effect.
    Done,
    /// It has a result.
    Answered,
    /// It was turned down, it was accepted but had no effect, or its node was down.
    Refused,
    /// It was accepted, but something else has taken effect in its place.
    Lost,
    /// It may have taken effect, may do so later, or may never.
    Unknown,
}

/// A request on a table.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ShownRequest {
    /// A few characters: `x=1`, `read x`.
    pub label: String,
    /// What has become of it.
    pub state: RequestState,
    /// That in a word or two: `stored`, `at B`, or the result.
    pub word: String,
    /// The whole request and its outcome, as a sentence.
    pub text: String,
    /// Whether its state has changed since the previous table.
    pub is_changed: bool,
}

/// The requests of a table.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct ShownRequests {
    /// Those that have changed or are waiting, and then the latest as room allows; in the order in which they were sent.
    pub listed: Vec<ShownRequest>,
    /// How many others have been sent by then.
    pub omitted: usize,
}

/// What a node shows of a request from a frame on.
#[derive(Clone)]
struct Sighting {
    frame: usize,
    node: NodeId,
    evidence: Evidence,
}

/// A request's state from a frame on.
#[derive(Clone)]
struct Outcome {
    frame: usize,
    state: RequestState,
    /// The answer, or why the request is lost. It may be empty.
    detail: String,
}

#[derive(Clone)]
struct Call {
    frame: usize,
    node: NodeId,
    /// In script syntax, by which answers are matched.
    words: String,
    info: RequestInfo,
    /// The frame from which its node no longer owes an answer.
    closed_frame: Option<usize>,
    /// `None` while it is open, and if its node went down.
    answer: Option<Answer>,
    /// The frame from which it is no longer followed.
    dropped_frame: Option<usize>,
    sightings: Vec<Sighting>,
    outcomes: Vec<Outcome>,
}

/// The requests of one branch.
#[derive(Default)]
pub(super) struct RequestLog {
    calls: Vec<Call>,
    /// The indices of the calls whose state can still change, oldest first.
    followed: Vec<usize>,
}

impl RequestLog {
    /// What was known at `frame`.
    pub fn up_to(&self, frame: usize) -> Self {
        let mut log = Self { calls: self.sent_by(frame).to_vec(), followed: Vec::new() };
        for (index, call) in log.calls.iter_mut().enumerate() {
            call.sightings.retain(|it| it.frame <= frame);
            call.outcomes.retain(|it| it.frame <= frame);
            if call.closed_frame.take_if(|closed| *closed > frame).is_some() {
                call.answer = None;
            }
            call.dropped_frame.take_if(|dropped| *dropped > frame);
            if call.dropped_frame.is_none() {
                log.followed.push(index);
            }
        }
        log
    }

    fn sent_by(&self, frame: usize) -> &[Call] {
        &self.calls[..self.calls.partition_point(|call| call.frame <= frame)]
    }

    /// Sees the next step, and the world after it. Returns whether a request is lost in it.
    pub fn see<P: Presentation>(&mut self, step: &Step<P>, world: &World<P>) -> bool {
        let frame = step.frame as usize;
        if let Action::Request { node, request } = &step.action {
            self.add(step, world, *node, request);
        }
        let is_notable = |note| P::importance(note) >= Some(Importance::Detail);
        if self.followed.is_empty() || !(step.needs_check() || step.notes.iter().any(is_notable)) {
            return false;
        }
        for (request, answer) in &step.replies {
            let words = P::write_request(request, world.roster());
            let is_meant = |index: &usize| {
                let call = &self.calls[*index];
                call.closed_frame.is_none() && step.node == Some(call.node) && call.words == words
            };
            if let Some(place) = addressee(&self.followed, step, answer, is_meant) {
                let call = &mut self.calls[self.followed[place]];
                call.closed_frame = Some(frame);
                call.answer = Some(answer.clone());
            }
        }
        let is_up = |node| world.machine(node).is_some_and(|machine| machine.state().is_some());
        let view = step.node.and_then(|node| showing(world, node));
        let notes: Vec<&P::Note> = step.notes.iter().collect();
        let mut has_loss = false;
        for index in &self.followed {
            let call = &mut self.calls[*index];
            if call.closed_frame.is_none() && !is_up(call.node) {
                call.closed_frame = Some(frame);
            }
            let mut has_news = call.frame == frame || call.closed_frame == Some(frame) || step.is_from_outside();
            if let Some((receipt, view)) = call.info.receipt.as_ref().zip(view.as_ref()) {
                let evidence = P::evidence(receipt, view, &notes);
                let known = call.sightings.iter().rfind(|it| it.node == view.me);
                if evidence != *known.map_or(&Evidence::Absent, |it| &it.evidence) {
                    call.sightings.push(Sighting { frame, node: view.me, evidence });
                    has_news = true;
                }
            }
            if has_news {
                call.judge(frame, world.roster().len(), &is_up);
                has_loss |= call.loss(frame - 1, frame).is_some();
            }
        }
        self.followed.retain(|index| self.calls[*index].dropped_frame.is_none());
        has_loss
    }

    fn add<P: Presentation>(&mut self, step: &Step<P>, world: &World<P>, node: NodeId, request: &P::Request) {
        let frame = step.frame as usize;
        if self.followed.len() == FOLLOWED_MAX {
            let finished = self.followed.iter().position(|index| self.calls[*index].state() != RequestState::Waiting);
            let call = &mut self.calls[self.followed.remove(finished.unwrap_or(0))];
            call.dropped_frame = Some(frame);
            if finished.is_none() {
                call.record(frame, RequestState::Unknown, "too many requests are open to follow it");
            }
        }
        let is_refused = step.replies.iter().any(|(asked, it)| asked == request && it.kind() == AnswerKind::Failed);
        let view = step.node.filter(|_| !is_refused).and_then(|node| showing(world, node));
        let info = P::request_info(request, view.as_ref());
        self.followed.push(self.calls.len());
        self.calls.push(Call {
            frame,
            node,
            words: P::write_request(request, world.roster()),
            info: info.unwrap_or_else(|| RequestInfo::new(request_text::<P>(request, world.roster()), "")),
            closed_frame: step.node.is_none().then_some(frame),
            answer: step.node.is_none().then(|| Answer::failed("the node is not running")),
            dropped_frame: None,
            sightings: Vec::new(),
            outcomes: Vec::new(),
        });
        if step.node.is_none()
            && let Some(index) = self.followed.pop()
        {
            self.calls[index].judge(frame, 0, &|_| false);
        }
    }

    /// The requests of the table at `frame`, whose predecessor is at `since`. `None` if the branch has none at all.
    pub fn shown(&self, since: usize, frame: usize, roster: &Roster) -> Option<ShownRequests> {
        let calls = self.sent_by(frame);
        let mut is_listed = vec![false; calls.len()];
        let mut room = LISTED_MAX;
        for least in (0..=2).rev() {
            for (call, is_listed) in calls.iter().zip(&mut is_listed).rev() {
                if room > 0 && !*is_listed && call.urgency(since, frame) >= least {
                    *is_listed = true;
                    room -= 1;
                }
            }
        }
        let chosen = calls.iter().zip(is_listed).filter(|(_, is_listed)| *is_listed);
        let listed: Vec<ShownRequest> = chosen.filter_map(|(call, _)| call.shown(since, frame, roster)).collect();
        (!self.calls.is_empty()).then(|| ShownRequests { omitted: calls.len() - listed.len(), listed })
    }

    /// Whether a request that was shown as done is lost after frame `since` and by `frame`.
    pub fn loses_acknowledged(&self, since: usize, frame: usize) -> bool {
        let was_done = |call: &Call| call.outcomes.iter().any(|it| it.state == RequestState::Done && it.frame <= frame);
        self.sent_by(frame).iter().any(|call| call.loss(since, frame).is_some() && was_done(call))
    }

    /// Says which requests are lost after frame `since` and by `frame`, and why the first one is.
    pub fn losses(&self, since: usize, frame: usize) -> Option<String> {
        let mut lost = self.sent_by(frame).iter().filter_map(|call| Some((call, call.loss(since, frame)?)));
        let (first, why) = lost.next()?;
        let others: Vec<String> = lost.map(|(call, _)| call.info.label.clone()).collect();
        let rest = match others.len() {
            0 => String::new(),
            1 => format!(" So is {}.", others[0]),
            _ => format!(" So are {}.", list_of(&others)),
        };
        Some(format!("{} is lost: {why}.{rest}", first.info.label))
    }
}

impl Call {
    fn state(&self) -> RequestState {
        self.outcomes.last().map_or(RequestState::Waiting, |outcome| outcome.state)
    }

    fn outcome_at(&self, frame: usize) -> Option<&Outcome> {
        self.outcomes.iter().rfind(|outcome| outcome.frame <= frame)
    }

    /// Why it is lost, if that happens after frame `since` and by `frame`.
    fn loss(&self, since: usize, frame: usize) -> Option<&str> {
        self.outcome_at(frame).filter(|it| it.state == RequestState::Lost && it.frame > since).map(|it| &*it.detail)
    }

    /// 2 if it has changed since the previous table, 1 if it is waiting, and otherwise 0.
    fn urgency(&self, since: usize, frame: usize) -> u8 {
        match self.outcome_at(frame) {
            Some(outcome) if outcome.frame > since => 2,
            outcome => u8::from(outcome.is_some_and(|it| it.state == RequestState::Waiting)),
        }
    }

    fn record(&mut self, frame: usize, state: RequestState, detail: &str) {
        if self.outcomes.last().is_none_or(|last| last.state != state) {
            let detail = beginning(detail.trim_end_matches('.'), ANSWER_CHARS_MAX);
            self.outcomes.push(Outcome { frame, state, detail });
        }
    }

    /// Decides its state from its answer and from what each of `nodes` nodes has last shown.
    fn judge(&mut self, frame: usize, nodes: usize, is_up: &dyn Fn(NodeId) -> bool) {
        let tally = Tally::of(&self.sightings, nodes, is_up);
        let kind = self.answer.as_ref().map(Answer::kind);
        let answer = self.answer.as_ref().map_or("", Answer::text).to_owned();
        let is_confirmed = kind == Some(AnswerKind::Done) && !self.info.is_answered_early;
        let has_trace = tally.is_held || tally.applied > 0;
        let (state, detail) = match (kind, &tally.displaced) {
            _ if self.state() == RequestState::Lost && !tally.is_in_effect => (RequestState::Lost, ""),
            (Some(AnswerKind::Failed), Some(why)) => (RequestState::Lost, why.as_str()),
            (Some(AnswerKind::Failed), None) => (RequestState::Refused, answer.as_str()),
            _ if tally.failure.is_some() => (RequestState::Refused, tally.failure.as_deref().unwrap_or_default()),
            _ if tally.is_settled || tally.is_in_effect => (RequestState::Done, ""),
            // A node that still has it, even on the disk of a crashed one, may bring it back.
            (_, Some(why)) if !tally.is_held => (RequestState::Lost, why.as_str()),
            _ if self.closed_frame.is_none() => (RequestState::Waiting, ""),
            _ if !has_trace && !self.sightings.is_empty() => (RequestState::Unknown, "no node has it any more"),
            _ if is_confirmed && self.info.success.is_empty() => (RequestState::Answered, answer.as_str()),
            _ if is_confirmed || (self.state() == RequestState::Done && tally.displaced.is_none()) => {
                (RequestState::Done, "")
            }
            (Some(AnswerKind::Done), _) if is_up(self.node) => (RequestState::Waiting, ""),
            (Some(AnswerKind::Unknown), _) => (RequestState::Unknown, answer.as_str()),
            _ => (RequestState::Unknown, "its node went down"),
        };
        self.record(frame, state, detail);
        let is_decided = self.info.receipt.is_none() || tally.applied == nodes || kind == Some(AnswerKind::Failed);
        if tally.is_settled || (self.closed_frame.is_some() && is_decided) {
            self.dropped_frame = Some(frame);
        }
    }

    fn shown(&self, since: usize, frame: usize, roster: &Roster) -> Option<ShownRequest> {
        let Outcome { frame: changed_frame, state, detail } = self.outcome_at(frame)?;
        let node = roster.name(self.node);
        let outcome = match state {
            RequestState::Waiting => "waiting",
            RequestState::Done => self.info.success,
            RequestState::Answered => "answered",
            RequestState::Refused if self.sightings.iter().any(|it| matches!(it.evidence, Evidence::Failed(_))) => {
                "no effect"
            }
            RequestState::Refused => "refused",
            RequestState::Lost => "lost",
            RequestState::Unknown => "unknown",
        };
        let word = match state {
            RequestState::Waiting => format!("at {node}"),
            // A refusal changes no cell, so nothing else on its table says whose it is.
            RequestState::Refused if *changed_frame > since => format!("{outcome} at {node}"),
            RequestState::Answered if (1..=WORD_CHARS_MAX).contains(&detail.chars().count()) => detail.clone(),
            _ => outcome.to_owned(),
        };
        let mut text = format!("“{}” at {node}: {outcome}", beginning(&self.words, ANSWER_CHARS_MAX));
        if !detail.is_empty() {
            text = format!("{text} ({detail})");
        }
        let label = beginning(&self.info.label, WORD_CHARS_MAX);
        Some(ShownRequest { label, state: *state, word, text: text + ".", is_changed: *changed_frame > since })
    }
}

/// What the nodes have last shown of a request.
#[derive(Default)]
struct Tally {
    is_settled: bool,
    is_held: bool,
    /// How many have applied it, and whether one of those is up.
    applied: usize,
    is_in_effect: bool,
    /// The latest reason that a node gives for its loss.
    displaced: Option<String>,
    /// Why it has had no effect, although it was carried out.
    failure: Option<String>,
}

impl Tally {
    fn of(sightings: &[Sighting], nodes: usize, is_up: &dyn Fn(NodeId) -> bool) -> Self {
        let mut tally = Self::default();
        let mut is_counted = vec![false; nodes];
        for Sighting { node, evidence, .. } in sightings.iter().rev() {
            if std::mem::replace(&mut is_counted[node.index()], true) {
                continue;
            }
            match evidence {
                Evidence::Absent => {}
                Evidence::Held => tally.is_held = true,
                Evidence::Settled => tally.is_settled = true,
                Evidence::Failed(why) => {
                    tally.is_settled = true;
                    tally.failure = Some(why.clone());
                }
                Evidence::Applied => {
                    tally.applied += 1;
                    tally.is_in_effect |= is_up(*node);
                }
                Evidence::Displaced(why) => _ = tally.displaced.get_or_insert_with(|| why.clone()),
            }
        }
        tally
    }
}
