//! Answers: what came of a request goes out to whoever waits for it, here or through the node that was asked.

use crate::Raft;
use crate::message::Message;
use crate::node::{Answer, Effects};
use crate::state::{Origin, State};
use crate::storage::store::{CLIENTS_MAX, Outcome};

type Out = Effects<Raft>;

/// Answers a client, here or through the node that it asked.
pub fn reply(origin: Origin, answer: Answer, out: &mut Out) {
    match (origin, answer) {
        (Origin::Here(request), Answer::Done(result)) => out.done(request, result),
        (Origin::Here(request), Answer::Refused(why)) => out.refuse(request, why),
        (Origin::There { node, ticket }, answer) => out.send(node, Message::ClientResponse { ticket, answer }),
    }
}

/// Refuses a request.
pub fn refuse(origin: Origin, why: &str, out: &mut Out) {
    reply(origin, Answer::Refused(why.to_owned()), out);
}

/// An entry was applied: who waits for it learns what came of it. `None`: it was another entry, so what is waited for
/// is lost.
pub fn applied(origin: Origin, outcome: Option<Outcome>, out: &mut Out) {
    let lost = || Answer::Refused("another entry has taken its place".to_owned());
    reply(origin, outcome.map_or_else(lost, answer_of), out);
}

/// A snapshot has brought more than is applied here: what became of the entries that it covers is not known here.
pub fn jumped(state: &mut State, out: &mut Out) {
    let applied = state.store.applied_index();
    while let Some(index) = state.pending.first().map(|(index, _)| *index).filter(|index| *index <= applied) {
        if let Some(pending) = state.pending.remove(&index) {
            refuse(pending.origin, "it may be done or not: a snapshot covers its place", out);
        }
    }
}

/// A change is not carried on here: another takes its place, or the leader leads no more.
pub fn give_up_change(state: &mut State, why: &str, out: &mut Out) {
    if let Some(changing) = state.changing.take() {
        refuse(changing.origin, why, out);
    }
}

fn answer_of(outcome: Outcome) -> Answer {
    match outcome {
        Outcome::Holds { key, value } => Answer::Done([&*key, "=", &*value].concat()),
        Outcome::Nothing => Answer::Done("done".to_owned()),
        Outcome::Full => Answer::Refused("the store is full".to_owned()),
        Outcome::NoNumber { key } => Answer::Refused(format!("{key} holds no number that can grow")),
        Outcome::Overtaken => Answer::Refused("the client has sent a later command already".to_owned()),
        Outcome::NoSession => Answer::Refused("the client is not known: it begins with number 1".to_owned()),
        Outcome::Crowded => Answer::Refused(format!(
            "{CLIENTS_MAX} clients number their commands, and none may be forgotten: write without a number, or as one of them"
        )),
    }
}
