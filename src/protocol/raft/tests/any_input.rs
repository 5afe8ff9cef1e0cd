//! Property test: for any sequence of inputs under any rules, a node is deterministic, stays bounded and does not
//! panic, and neither does the observer. Generated numbers are either small or close to their limits.

use crate::numbers::INDEX_MAX;
use crate::state::PENDING_MAX;
use crate::storage::log::LOG_ENTRIES_MAX;
use crate::storage::store::{CLIENTS_MAX, KEYS_MAX};
use proptest::prelude::*;

use crate::node::{Answer, Disk, Effect, rules_of_bits, start, step};
use crate::tests::fixture::Bench;
use crate::*;

/// The number of members. One more node runs outside the configuration.
const MEMBERS: u16 = 3;
/// A generous bound on the effects of one step: a message to each node and an answer to each waiting client.
const EFFECTS_MAX: usize = 400;

#[derive(Clone, Debug)]
enum Input {
    Message(u16, Message),
    Timer(Timer),
    Request(Request),
    Crash,
    SetRules(u128),
}

fn number() -> BoxedStrategy<u64> {
    prop_oneof![
        12 => 0..6_u64,
        1 => prop::sample::select(vec![TERM_MAX - 1, TERM_MAX, TERM_MAX + 1, u64::MAX - 1, u64::MAX]),
    ]
    .boxed()
}

fn node() -> BoxedStrategy<NodeId> {
    prop_oneof![12 => 0..=MEMBERS, 1 => prop::sample::select(vec![9, u16::MAX])].prop_map(NodeId).boxed()
}

fn nodes() -> BoxedStrategy<Vec<NodeId>> {
    prop::collection::vec(node(), 0..4).boxed()
}

fn membership() -> BoxedStrategy<Membership> {
    (nodes(), nodes(), nodes(), nodes())
        .prop_map(|(voters, outgoing, learners, coming)| Membership {
            voters: voters.into_iter().collect(),
            outgoing: outgoing.into_iter().collect(),
            learners: learners.into_iter().collect(),
            coming: coming.into_iter().collect(),
        })
        .boxed()
}

fn word() -> BoxedStrategy<String> {
    prop_oneof![8 => "[xy]", 4 => "[0-9]{1,2}", 1 => Just(u64::MAX.to_string()), 1 => Just("x".repeat(41)), 1 => Just(String::new())].boxed()
}

fn command() -> BoxedStrategy<Command> {
    prop_oneof![
        4 => (prop::option::of(word()), word()).prop_map(|(key, value)| Command::write(key.as_deref(), &value)),
        3 => (word(), 0..3_u32).prop_map(|(key, by)| Command::Increase { key: key.as_str().into(), by }),
        1 => Just(Command::Noop),
        1 => membership().prop_map(|membership| Command::Change(Box::new(membership))),
    ]
    .boxed()
}

fn session() -> BoxedStrategy<Option<ClientSession>> {
    prop::option::of(
        (word(), number()).prop_map(|(client, serial)| ClientSession { client: client.as_str().into(), serial }),
    )
    .boxed()
}

fn entries() -> BoxedStrategy<Vec<Entry>> {
    let entry = (number(), command(), session());
    prop::collection::vec(entry.prop_map(|(term, command, session)| Entry::new(term, command, session)), 0..4).boxed()
}

fn request() -> BoxedStrategy<Request> {
    prop_oneof![
        6 => (command(), session()).prop_map(|(command, session)| Request::Write { command, session }),
        2 => word().prop_map(|key| Request::Read { key: key.as_str().into(), session: None }),
        2 => (word(), word(), word(), session()).prop_map(|(key, expected, value, session)| {
            Request::CompareAndSet { key: key.into(), expected: expected.into(), value: value.into(), session }
        }),
        1 => node().prop_map(|to| Request::Transfer { to }),
        1 => node().prop_map(|node| Request::Change(Change::Add(node))),
        1 => node().prop_map(|node| Request::Change(Change::Remove(node))),
        1 => node().prop_map(|node| Request::Change(Change::Learn(node))),
        1 => (nodes(), nodes())
            .prop_map(|(voters, learners)| Request::Change(Change::Replace { voters, learners })),
        1 => prop::option::of(any::<u64>()).prop_map(|up_to| Request::Compact { up_to }),
        1 => Just(Request::Change(Change::Settle)),
    ]
    .boxed()
}

fn message() -> BoxedStrategy<Message> {
    let vote = (number(), number(), number(), any::<bool>(), any::<bool>());
    let answer = (number(), any::<bool>(), any::<bool>());
    let append = (number(), number(), number(), entries(), number(), number());
    let appended = (number(), any::<bool>(), number(), number(), prop::option::of((number(), number())), number());
    let parts = prop::collection::vec((word(), word()), 0..3);
    let snapshot = ((number(), number(), number(), number()), membership(), 0..3_u32, parts, any::<bool>(), number());
    let installed = (number(), number(), prop_oneof![0..3_u32, Just(u32::MAX)], any::<bool>(), number());
    prop_oneof![
        3 => vote.prop_map(|(term, last_log_index, last_log_term, is_pre_vote, is_transfer)| {
            Message::RequestVote(RequestVote { term, last_log_index, last_log_term, is_pre_vote, is_transfer })
        }),
        4 => answer.prop_map(|(term, vote_granted, is_pre_vote)| {
            Message::RequestVoteResponse(RequestVoteResponse { term, vote_granted, is_pre_vote })
        }),
        5 => append.prop_map(|(term, prev_log_index, prev_log_term, entries, leader_commit, round)| {
            let entries = entries.into();
            Message::AppendEntries(AppendEntries { term, prev_log_index, prev_log_term, entries, leader_commit, round })
        }),
        5 => appended.prop_map(|(term, success, prev_log_index, match_index, conflict, round)| {
            Message::AppendEntriesResponse(AppendEntriesResponse {
                term,
                success,
                prev_log_index,
                match_index,
                conflict,
                round,
            })
        }),
        2 => snapshot.prop_map(|((term, index, last_included_term, digest), membership, offset, parts, done, round)| {
            let part = |(key, value): (String, String)| Part::Pair(key.as_str().into(), value.as_str().into());
            Message::InstallSnapshot(Box::new(InstallSnapshot {
                term,
                last_included_index: index,
                last_included_term,
                digest,
                membership,
                offset,
                parts: parts.into_iter().map(part).collect(),
                done,
                round,
            }))
        }),
        1 => installed.prop_map(|(term, last_included_index, received, done, round)| {
            let response = InstallSnapshotResponse { term, last_included_index, received, done, round };
            Message::InstallSnapshotResponse(response)
        }),
        1 => number().prop_map(|term| Message::TimeoutNow { term }),
        1 => (number(), request()).prop_map(|(ticket, request)| Message::ClientRequest { ticket, request }),
        1 => (number(), word()).prop_map(|(ticket, result)| {
            Message::ClientResponse { ticket, answer: Answer::Done(result) }
        }),
    ]
    .boxed()
}

fn input() -> BoxedStrategy<Input> {
    let timers =
        vec![Timer::Replicate, Timer::ElectionTimeout, Timer::Candidacy, Timer::Quorum, Timer::Sticky, Timer::Transfer];
    prop_oneof![
        12 => (node(), message()).prop_map(|(from, message)| Input::Message(from.0, message)),
        4 => prop::sample::select(timers).prop_map(Input::Timer),
        1 => number().prop_map(|round| Input::Timer(Timer::Lease(round))),
        1 => number().prop_map(|ticket| Input::Timer(if ticket == 0 { Timer::Pending } else { Timer::Forwarded(ticket) })),
        1 => number().prop_map(|index| Input::Timer(Timer::Saved(index))),
        4 => request().prop_map(Input::Request),
        1 => Just(Input::Crash),
        1 => any::<u128>().prop_map(Input::SetRules),
    ]
    .boxed()
}

/// Runs a step twice to check determinism, then applies its writes to the disk.
fn handle(bench: &mut Bench, event: &Event<Raft>) {
    let (state, out) = step(&bench.ctx, bench.state.clone(), event.clone());
    let again = step(&bench.ctx, bench.state.clone(), event.clone());
    assert!((&state, &out) == (&again.0, &again.1), "the step is not deterministic");
    assert!(out.iter().count() <= EFFECTS_MAX, "{} effects", out.iter().count());
    for effect in out.iter() {
        if let Effect::Save(write) = effect {
            bench.disk.apply(write.clone());
        }
        if let Effect::Note(note) = effect {
            assert!(
                !crate::presentation::narration::narrate(note, None, &bench.ctx.roster)
                    .sentence(bench.ctx.me, &bench.ctx.roster)
                    .is_empty()
            );
        }
    }
    bench.state = state;
}

fn assert_is_bounded(bench: &Bench, steps: usize) {
    let State { log, store, pending, reads, forwarded, .. } = &bench.state;
    assert!(log.len() <= 8 * steps, "{} entries after {steps} steps", log.len());
    assert!(log.last_index() <= INDEX_MAX + LOG_ENTRIES_MAX, "{}", log.last_index());
    assert!(pending.len() <= PENDING_MAX && reads.len() <= PENDING_MAX && forwarded.len() <= PENDING_MAX);
    assert!(store.pairs().count() <= KEYS_MAX && store.clients().count() <= CLIENTS_MAX);
    assert!(bench.state.current_term <= TERM_MAX);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 512, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn nothing_that_reaches_a_node_makes_it_panic_or_grow_without_bound(
        rules in prop::option::of(any::<u128>()),
        inputs in prop::collection::vec(input(), 1..60),
    ) {
        let mut bench = Bench::new(MEMBERS + 1, MEMBERS, &[]);
        if let Some(bits) = rules {
            bench.ctx.rules = rules_of_bits(bits);
        }
        let mut seen = Observer::default();
        for (place, input) in inputs.iter().enumerate() {
            match input {
                Input::Message(from, message) => {
                    let event = Event::Message { from: NodeId(*from), over: None, message: message.clone() };
                    handle(&mut bench, &event);
                }
                Input::Timer(timer) => handle(&mut bench, &Event::Timer(*timer)),
                Input::Request(request) => handle(&mut bench, &Event::Request(request.clone())),
                Input::Crash => bench.state = start(&bench.ctx, &bench.disk).0,
                Input::SetRules(bits) => bench.ctx.rules = rules_of_bits(*bits),
            }
            assert_is_bounded(&bench, place + 1);
            Raft::observe(&mut seen, Observation::State { node: bench.ctx.me, state: &bench.state });
        }
    }
}
