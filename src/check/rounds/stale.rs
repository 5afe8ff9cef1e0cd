//! Chooses a message of an earlier round to deliver, by looking at what it would do.

use super::RoundSearch;
use super::leads::Lead;
use super::round::Path;
use super::trace::{Age, Fate, Sent, Trace, begins_phase};
use crate::expand::Enabled;
use crate::model::Presentation;
use crate::node::fingerprint_of;
use crate::state::NO_MESSAGE;
use crate::system_model::{FaultKind, FaultSet};
use crate::tables::{Effect, Move};
use crate::world::Status;

/// The most messages that are compared.
const CANDIDATES: usize = 12;
/// How suspicious a stale message is if its receiver responds, counts it silently, or ends a phase because of it. A late
/// request is served by correct protocols too.
const RESPONDING_WEIGHT: u64 = 1;
const SILENT_WEIGHT: u64 = 2;
const DECISIVE_WEIGHT: u64 = 6;
/// Handlers are meant to be idempotent, so a copy with an effect is this many times as suspicious.
const COPY_FACTOR: u64 = 3;
/// A late request tends to tell a waiting node what it has missed, so most are not delivered to one.
const SKIPPED_REQUESTS_PERCENT: u64 = 70;

impl<P: Presentation> RoundSearch<P> {
    /// Delivers a stale message that has an effect, to this node or to any. Returns its receiver.
    pub(super) fn deliver_stale(&mut self, path: &mut Path, receiver: Option<u16>) -> Option<u16> {
        let trace = &path.trace;
        let is_candidate = |index: &usize| {
            let Sent { to, fate, .. } = trace.sent[*index];
            // A current message would only undo the interruption of the node's round.
            let is_stale = fate == Fate::Delivered || trace.age(*index) != Age::Current;
            self.can_arrive(trace, *index) && receiver.is_none_or(|node| node == to && is_stale)
        };
        let mut candidates = Vec::from_iter((0..trace.held_end).filter(is_candidate));
        let mut chosen = None;
        let mut total = 0;
        for _ in 0..candidates.len().min(CANDIDATES) {
            let index = candidates.swap_remove(self.rng.below(candidates.len() as u64) as usize);
            let Some(lead) = self.lead_of(trace, index) else { continue };
            let weight = lead.weight.max(1);
            total += weight;
            if self.rng.below(total) < weight {
                chosen = Some((index, lead));
            }
        }
        let (index, lead) = chosen?;
        if receiver.is_some() && lead.weight == RESPONDING_WEIGHT && self.rng.chance(SKIPPED_REQUESTS_PERCENT) {
            return None;
        }
        path.trace.deliver(&mut self.space, index, true);
        path.note(lead);
        Some(path.trace.sent[index].to)
    }

    fn can_arrive(&self, trace: &Trace, index: usize) -> bool {
        let Sent { id, to, fate, .. } = trace.sent[index];
        let tables = &self.space.interner.tables;
        let info = tables.messages[id as usize];
        let is_available = match fate {
            Fate::InFlight => info.channel == 0 || info.may_drop || trace.enabled(to, Move::Deliver(id)).is_some(),
            Fate::Delivered => info.channel == 0 && info.may_duplicate,
            Fate::Lost => false,
        };
        is_available && tables.machines[trace.machine(&self.space, to) as usize].moves.status == Status::Running
    }

    /// The lead that a message would give if it arrived now; `None` if it cannot, or would change nothing.
    pub(super) fn lead_of(&mut self, trace: &Trace, index: usize) -> Option<Lead> {
        if !self.can_arrive(trace, index) {
            return None;
        }
        let Sent { id, to, fate, .. } = trace.sent[index];
        let is_copy = fate == Fate::Delivered;
        if is_copy {
            self.space.interner.tried.add(FaultSet::of(&[FaultKind::Duplicate]));
        }
        let age = trace.age(index);
        let kind = fingerprint_of(&(self.space.interner.payload(id).map(P::kind), age, is_copy));
        let step = Enabled { node: to, what: Move::Deliver(id), taken: NO_MESSAGE };
        let before = trace.machine(&self.space, to);
        let has_effect = |effect: &Effect| effect.machine != before || effect.has_answer;
        let effect = self.try_step(trace, step, kind, has_effect)?;
        if age == Age::Current && !is_copy {
            return Some(Lead::default());
        }
        let tables = &self.space.interner.tables;
        let weight = if effect.has_answer || begins_phase(tables, step.what, &effect) {
            DECISIVE_WEIGHT
        } else if tables.sent(&effect).is_empty() {
            SILENT_WEIGHT
        } else {
            RESPONDING_WEIGHT
        };
        Some(Lead {
            kind: fingerprint_of(&(kind, weight)),
            weight: if is_copy { COPY_FACTOR * weight } else { weight },
        })
    }
}
