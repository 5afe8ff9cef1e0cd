//! The messages that a table's picture draws for its caption.

use super::super::messages::{Styled, styled};
use super::Origin;
use super::clause::Clause;
use super::collect::Found;
use crate::erased::{Erased, Value};
use crate::network::{Cause, Envelope, Payload};
use crate::node::Importance;
use crate::world::{Machine, World};

/// More arrows would hide the nodes of a small picture.
const MESSAGES_MAX: usize = 6;

type Loss = (Envelope<Value>, Cause);

/// The lost messages of the headline's steps, one for each receiver, if most are lost. They say why an attempt fails.
pub(super) fn lost<'a>(found: &'a Found, lead: &Clause) -> Vec<&'a Loss> {
    let mut lost: Vec<&Loss> = Vec::new();
    if is_attempt(found, lead) {
        for loss in found.steps.iter().flat_map(|it| &it.step.lost) {
            let is_own = lead.event.facts.iter().any(|fact| fact.frame as u64 == loss.0.sent_frame);
            if is_own && lost.iter().all(|(other, _)| other.to != loss.0.to) {
                lost.push(loss);
            }
        }
    }
    let sent = lead.event.facts.iter().filter_map(|fact| found.step(fact.frame)).flat_map(|it| &it.sent);
    let mut reached: Vec<_> = sent.map(|envelope| envelope.to).collect();
    reached.retain(|node| lost.iter().all(|(envelope, _)| envelope.to != *node));
    if reached.len() >= lost.len() {
        lost.clear();
    }
    lost
}

/// Whether the headline is what one node does of its own accord or for a client, and not in reaction to a message.
fn is_attempt(found: &Found, lead: &Clause) -> bool {
    let item = &found.items[lead.members[0]];
    lead.event.subjects.len() <= 1
        && item.topic.is_none()
        && item.origin != Origin::Failure
        && item.absent.is_empty()
        && found.step(item.fact.frame).is_some_and(|it| it.step.envelope.is_none())
}

/// The messages of the causes, or else those that the headline sends. Two nodes have at most one between them.
pub(super) fn messages(
    found: &Found,
    lead: &Clause,
    causes: &[Envelope<Value>],
    lost: &[&Loss],
    world: &World<Erased>,
) -> Vec<Styled> {
    let mut all: Vec<(&Envelope<Value>, Option<Cause>)> = Vec::new();
    for (envelope, cause) in lost {
        all.push((envelope, Some(*cause)));
    }
    let item = &found.items[lead.members[0]];
    if let Some(own) = found.step(item.fact.frame) {
        if is_attempt(found, lead) && item.importance > Importance::Trivial {
            let can_arrive = |it: &&Envelope<Value>| {
                world.network().is_up(it.from, it.to) && world.machine(it.to).and_then(Machine::state).is_some()
            };
            all.extend(own.sent.iter().filter(can_arrive).map(|envelope| (envelope, None)));
        } else if item.origin == Origin::Input && own.step.node.is_some() {
            all.extend(own.step.envelope.iter().map(|envelope| (envelope, None)));
        }
    }
    all.extend(causes.iter().map(|envelope| (envelope, None)));
    let (mut pairs, mut drawn) = (Vec::new(), Vec::new());
    for (envelope, cause) in all {
        let pair = (envelope.from.min(envelope.to), envelope.from.max(envelope.to));
        // A refusal stands for a timeout of the dialler, so nobody has sent it.
        if drawn.len() == MESSAGES_MAX || matches!(envelope.content, Payload::Refuse) || pairs.contains(&pair) {
            continue;
        }
        pairs.push(pair);
        let (mut info, style) = styled::<Erased>(envelope, world.roster());
        info.due_ms = None;
        if let Some(cause) = cause {
            info.fate = "lost";
            info.cause = cause.to_string();
        }
        drawn.push((info, style));
    }
    drawn
}
