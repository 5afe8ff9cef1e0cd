//! Client requests. The leader handles them; any other node forwards them to the leader and relays its answer.

use std::sync::Arc;

use crate::Raft;
use crate::elections::transfer;
use crate::members::changes;
use crate::message::Timer;
use crate::message::{Change, Message, Request};
use crate::node::{Answer, Context, Delay, Effects, NodeId};
use crate::note::Note;
use crate::replication::commit::propose;
use crate::replication::send::broadcast;
use crate::replication::snapshot;
use crate::state::{Origin, PENDING_MAX, Role, State};
use crate::storage::disk::Write;
use crate::storage::entry::{ClientSession, Command, Entry, WORD_CHARS_MAX};
use crate::storage::log::LOG_ENTRIES_MAX;
use crate::storage::store::KEYS_MAX;

use super::answers::{refuse, reply};
use super::limits::{Limits, check};
use super::reads;

type Ctx = Context<Raft>;
type Out = Effects<Raft>;

/// Handles a client request, received directly or forwarded by another node.
pub fn handle_request(ctx: &Ctx, state: &mut State, origin: Origin, request: Request, out: &mut Out) {
    if let Err(why) = check(&request, Limits::of(ctx)) {
        out.note(Note::BadRequest);
        return reply(origin, Answer::failed(why), out);
    }
    let term = ctx.rules.entry_term(state.current_term);
    match (state.role, request) {
        (_, Request::Compact { up_to }) => snapshot::take(ctx, state, origin, up_to, out),
        (Role::Leader, Request::Write { command, session }) => {
            let entry = Entry::new(term, command, ctx.rules.logged(session));
            write(ctx, state, origin, entry, out);
        }
        (Role::Leader, Request::CompareAndSet { key, expected, value, session }) => {
            // Without a session, a duplicate of a forwarded request would report a mismatch that the original caused.
            let session = session.or_else(|| match origin {
                Origin::There { node, ticket } => Some(ClientSession::of_forwarder(node, ticket)),
                Origin::Here(_) => None,
            });
            let entry = Entry::new(term, Command::CompareAndSet { key, expected, value }, ctx.rules.logged(session));
            write(ctx, state, origin, entry, out);
        }
        (Role::Leader, Request::Read { key, .. }) => read(ctx, state, origin, key, out),
        (Role::Leader, Request::Transfer { to }) => transfer(ctx, state, origin, to, out),
        (Role::Leader, Request::Change(change)) => change_members(ctx, state, origin, change, out),
        (_, request) => forward(ctx, state, origin, request, out),
    }
}

fn write(ctx: &Ctx, state: &mut State, origin: Origin, entry: Entry, out: &mut Out) {
    if !ctx.rules.stores_writes() {
        out.note(Note::WriteVanishes);
        return refuse(origin, "the leader keeps no log", out);
    }
    if let Some(to) = state.transfer {
        out.note(Note::WaitsForTransfer(to));
        return refuse(origin, "a leadership transfer is in progress", out);
    }
    if state.log.len() as u64 >= LOG_ENTRIES_MAX || state.pending.len() >= PENDING_MAX {
        return refuse(origin, "the log is full, or too many requests are pending", out);
    }
    if ctx.is_real_time {
        extend_store(ctx, state, &entry, out);
    }
    propose(ctx, state, Some(origin), entry, out);
}

/// Proposes [`Command::Extend`] ahead of the first entry that may depend on it.
fn extend_store(ctx: &Ctx, state: &mut State, next: &Entry, out: &mut Out) {
    let applied = state.store.applied_index();
    let may_be_full =
        state.store.key_count() as u64 + state.log.last_index().saturating_sub(applied) >= KEYS_MAX as u64;
    let is_needed = may_be_full || next.session.is_some() || next.command.bytes() > 3 * WORD_CHARS_MAX;
    let is_proposed = || state.log.iter_from(applied + 1).any(|(_, entry)| entry.command == Command::Extend);
    if is_needed && !state.store.is_extended() && !is_proposed() {
        propose(ctx, state, None, Entry::new(next.term, Command::Extend, None), out);
    }
}

fn read(ctx: &Ctx, state: &mut State, origin: Origin, key: Arc<str>, out: &mut Out) {
    if reads::begin(ctx, state, key, origin, out) {
        broadcast(ctx, state, out);
        reads::answer_confirmed(ctx, state, out);
    }
}

fn transfer(ctx: &Ctx, state: &mut State, origin: Origin, to: NodeId, out: &mut Out) {
    if !ctx.rules.transfers() {
        out.note(Note::DoesNotHandOver(to));
        return refuse(origin, "leadership transfer is turned off", out);
    }
    if to == ctx.me || !state.membership().votes(to) {
        return refuse(origin, "the target must be another voting member", out);
    }
    transfer::begin(ctx, state, origin, to, out);
}

fn change_members(ctx: &Ctx, state: &mut State, origin: Origin, change: Change, out: &mut Out) {
    if let Some((client, entry)) = changes::begin(ctx, state, origin, change, out) {
        propose(ctx, state, client, entry, out);
    }
}

/// Forwards a request to the leader, unless it has been forwarded already.
fn forward(ctx: &Ctx, state: &mut State, origin: Origin, request: Request, out: &mut Out) {
    let leader = state.leader.filter(|leader| *leader != ctx.me);
    match (leader, origin) {
        (Some(leader), Origin::Here(client)) if ctx.rules.forwards() => {
            if let Some(oldest) = state.forwarded.first().map(|(ticket, _)| *ticket)
                && state.forwarded.len() >= PENDING_MAX
            {
                out.cancel_timer(Timer::Forwarded(oldest));
                abandon_forwarded(state, oldest, out);
            }
            state.tickets += 1;
            let ticket = state.tickets;
            out.save(Write::Tickets(ticket));
            state.forwarded.insert(ticket, client);
            out.note(Note::HandsOn(leader));
            out.send(leader, Message::ClientRequest { ticket, request });
            out.set_timer(Timer::Forwarded(ticket), Delay::exactly(ctx.params.no_leader_ms));
        }
        (leader, origin) => {
            out.note(Note::DropsRequest { leader });
            let why = "this node is not the leader";
            if matches!(request, Request::Read { .. }) {
                reply(origin, Answer::failed(why), out);
            } else {
                refuse(origin, why, out);
            }
        }
    }
}

/// A forwarded request has timed out, so its outcome is unknown. A client with a session can safely retry.
pub fn handle_forward_timeout(state: &mut State, ticket: u64, out: &mut Out) {
    if state.forwarded.contains_key(&ticket) {
        out.note(Note::GetsNoAnswer);
        abandon_forwarded(state, ticket, out);
    }
}

fn abandon_forwarded(state: &mut State, ticket: u64, out: &mut Out) {
    if let Some(client) = state.forwarded.remove(&ticket) {
        reply(Origin::Here(client), Answer::unknown("the leader did not answer in time"), out);
    }
}

/// Relays the answer to a forwarded request.
pub fn handle_client_response(state: &mut State, from: NodeId, ticket: u64, answer: Answer, out: &mut Out) {
    match state.forwarded.remove(&ticket) {
        Some(client) => {
            out.cancel_timer(Timer::Forwarded(ticket));
            out.note(Note::BringsAnswer { leader: from });
            reply(Origin::Here(client), answer, out);
        }
        None => out.note(Note::AnswerIsLate(from)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Rules;
    use crate::elections::election::become_leader;
    use crate::elections::roles::become_follower;
    use crate::message::Timer;
    use crate::node::{AnswerKind, Event, RuleSet};
    use crate::storage::store::CLIENTS_MAX;
    use crate::tests::fixture::{Bench, answer, heartbeat, sent};

    #[test]
    fn a_response_from_before_a_crash_does_not_match_a_later_request() {
        let mut bench = Bench::new(3, 3, &[]);
        let forward = |bench: &mut Bench, value: &str| {
            let request = Request::Write { command: Command::write(Some("x"), value), session: None };
            let effects = bench.event(Event::Request(request));
            let tickets = sent(&effects).into_iter().find_map(|(_, message)| match message {
                Message::ClientRequest { ticket, .. } => Some(ticket),
                _ => None,
            });
            tickets.expect("the request is forwarded to the leader")
        };
        bench.receive(1, heartbeat(1));
        let before = forward(&mut bench, "1");
        bench.state = State::new(&bench.ctx, &bench.disk);
        bench.receive(1, heartbeat(1));
        let after = forward(&mut bench, "2");
        let late = Message::ClientResponse { ticket: before, answer: Answer::Done("x=1".to_owned()) };
        assert_eq!(answer(&bench.receive(1, late)), None);
        let own = Answer::Done("x=2".to_owned());
        let message = Message::ClientResponse { ticket: after, answer: own.clone() };
        assert_eq!(answer(&bench.receive(1, message)), Some(own));
    }

    #[test]
    fn a_forwarded_request_times_out_if_the_leader_is_gone() {
        let mut bench = Bench::new(3, 3, &[]);
        bench.state.leader = Some(crate::node::NodeId(1));
        assert_eq!(bench.ask("write x=1"), None);
        let answered = |effects: &[crate::node::Effect<Raft>]| matches!(answer(effects), Some(Answer::Unknown(_)));
        assert!(answered(&bench.event(Event::Timer(Timer::Forwarded(1)))));
        assert!(bench.state.forwarded.is_empty());
        assert!(!answered(&bench.event(Event::Timer(Timer::Forwarded(1)))), "the client is answered only once");
        let late = Message::ClientResponse { ticket: 1, answer: Answer::Done("x=1".to_owned()) };
        assert_eq!(answer(&bench.receive(1, late)), None);
        for _ in 0..PENDING_MAX {
            assert_eq!(bench.ask("read x"), None);
        }
        assert!(matches!(bench.ask("read x"), Some(Answer::Unknown(_))), "the oldest request is evicted");
        assert_eq!(bench.state.forwarded.len(), PENDING_MAX);
    }

    #[test]
    fn toggling_client_sessions_mid_replication_keeps_the_stores_equal() {
        let (mut leader, mut follower) = (Bench::leader(3, 3, &[]), Bench::new(3, 3, &[]));
        follower.ctx.me = crate::node::NodeId(1);
        follower.state.current_term = 1;
        for _ in 0..2 {
            leader.ask("write x+=1 as alice#1");
        }
        let last = leader.state.log.last_index();
        leader.acknowledge(1, last);
        follower.ctx.rules.switch(Rules::find("client_sessions").expect("the rule exists"), false);
        let message = crate::AppendEntries {
            term: 1,
            prev_log_index: 0,
            prev_log_term: 0,
            entries: leader.state.log.from(1, usize::MAX),
            leader_commit: last,
            round: 1,
        };
        follower.receive(0, Message::AppendEntries(message));
        assert_eq!(follower.state.store, leader.state.store);
        assert_eq!(leader.state.store.value("x").map(|value| &**value), Some("1"));
    }

    #[test]
    fn a_client_over_the_limit_is_refused_and_existing_sessions_survive() {
        let mut alone = Bench::leader(1, 1, &[]);
        for number in 0..CLIENTS_MAX {
            let answer = alone.ask(&format!("write x+=1 as c{number}#1"));
            assert!(matches!(answer, Some(Answer::Done(_))), "{answer:?}");
        }
        let refused = alone.ask("write x+=1 as late#1");
        assert!(
            matches!(&refused, Some(Answer::Failed(why)) if why.contains("without a serial number")),
            "{refused:?}"
        );
        alone.ask("write x+=1 as c0#1");
        assert_eq!(alone.state.store.value("x").map(|value| &**value), Some("64"), "no command is applied twice");
    }

    #[test]
    fn a_pending_write_is_answered_when_its_entry_is_overwritten() {
        let mut bench = Bench::leader(3, 3, &["no_op"]);
        assert_eq!(bench.ask("write x=1"), None);
        let mut out = Effects::new();
        become_follower(&bench.ctx, &mut bench.state, None, &mut out);
        let behind = bench.state.log.last_index() - 1;
        bench.state.truncate(&bench.ctx, behind, &mut out);
        become_leader(&bench.ctx, &mut bench.state, &mut out);
        let request = Request::Write { command: Command::write(Some("y"), "2"), session: None };
        let effects = bench.event(Event::Request(request));
        assert!(matches!(answer(&effects), Some(Answer::Unknown(_))));
    }

    #[test]
    fn a_leader_refuses_writes_at_the_pending_limit() {
        let mut bench = Bench::leader(3, 3, &[]);
        for _ in 0..PENDING_MAX {
            assert_eq!(bench.ask("write x=1"), None);
        }
        let last = bench.state.log.last_index();
        assert!(matches!(bench.ask("write x=1"), Some(Answer::Failed(_))));
        assert_eq!(bench.state.log.last_index(), last);
    }

    /// The answer that a step sends to a forwarding node.
    fn relayed(effects: &[crate::node::Effect<Raft>]) -> Option<Answer> {
        sent(effects).into_iter().find_map(|(_, message)| match message {
            Message::ClientResponse { answer, .. } => Some(answer.clone()),
            _ => None,
        })
    }

    fn forwarded(bench: &Bench, ticket: u64, line: &str) -> Message {
        let request =
            crate::presentation::script::read(&line.split(' ').collect::<Vec<_>>(), &bench.ctx.roster).expect(line);
        Message::ClientRequest { ticket, request }
    }

    #[test]
    fn a_forwarded_update_is_never_definitely_rejected() {
        let mut leader = Bench::leader(3, 3, &[]);
        leader.ask("transfer to n1");
        for mut bench in [Bench::new(3, 3, &[]), leader] {
            for line in ["write x=1", "write x=1 as c#1", "cas x 1 2", "remove n2", "transfer to n0"] {
                assert_eq!(bench.ask(line).map(|it| it.kind()), Some(AnswerKind::Failed), "{line}");
                let answer = relayed(&bench.receive(2, forwarded(&bench, 1, line)));
                assert_eq!(answer.map(|it| it.kind()), Some(AnswerKind::Unknown), "{line}");
            }
        }
        let mut follower = Bench::new(3, 3, &[]);
        let answer = relayed(&follower.receive(2, forwarded(&follower, 1, "read x")));
        assert_eq!(answer.map(|it| it.kind()), Some(AnswerKind::Failed), "a read has no effect");
    }

    #[test]
    fn copies_of_a_forwarded_comparison_get_the_same_answer() {
        let mut bench = Bench::leader(3, 1, &[]);
        let mut ask = |ticket, line| relayed(&bench.receive(2, forwarded(&bench, ticket, line))).expect(line);
        for _ in 0..2 {
            assert_eq!(ask(7, "cas x nothing 1"), Answer::Done("x=1".to_owned()));
        }
        assert_eq!(ask(8, "cas x 2 3"), Answer::Failed("x is not 2".to_owned()));
        assert_eq!(ask(9, "write x=2"), Answer::Done("x=2".to_owned()));
        assert_eq!(ask(8, "cas x 2 3"), Answer::Failed("x is not 2".to_owned()));
        assert_eq!(ask(7, "cas x nothing 1").kind(), AnswerKind::Unknown, "its result is forgotten");
    }

    #[test]
    fn a_deposed_leader_waits_for_the_outcome_and_then_gives_up() {
        let mut bench = Bench::leader(4, 3, &[]);
        assert_eq!((bench.ask("write x=1"), bench.ask("add n3")), (None, None));
        let effects = bench.receive(1, heartbeat(2));
        assert_eq!(answer(&effects).map(|it| it.kind()), Some(AnswerKind::Unknown), "the change may be completed");
        assert_eq!(bench.state.pending.len(), 1);
        assert!(
            effects
                .iter()
                .any(|it| matches!(it, crate::node::Effect::SetTimer { timer, .. } if *timer == Timer::Pending))
        );
        let effects = bench.event(Event::Timer(Timer::Pending));
        assert_eq!(answer(&effects), Some(Answer::unknown("the leader stepped down")));
        assert!(bench.state.pending.is_empty());
    }

    #[test]
    fn leadership_is_transferred_only_to_another_voter() {
        let mut bench = Bench::leader(4, 3, &[]);
        for line in ["transfer to n0", "transfer to n3"] {
            assert!(matches!(bench.ask(line), Some(Answer::Failed(_))), "{line}");
        }
        assert!(matches!(bench.ask("transfer to n1"), Some(Answer::Done(_))));
    }
}
