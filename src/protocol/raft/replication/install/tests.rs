//! Tests of snapshots: reordered and invalid chunks, and log compaction.

use super::*;
use crate::members::membership::Membership;
use crate::message::{AppendEntries, Request};
use crate::node::{Answer, Effect, Event};
use crate::storage::entry::{Command, Entry, KEY_BYTES_MAX};
use crate::tests::fixture::{Bench, answer as answer_of, notes, sent};

/// A chunk of a snapshot up to index 9 with the keys k0 to k3, from node 1 as leader of term 2.
fn piece(offset: u32, count: usize, done: bool) -> InstallSnapshot {
    let part = |key: usize| Part::Pair(format!("k{key}").into(), "1".into());
    InstallSnapshot {
        term: 2,
        last_included_index: 9,
        last_included_term: 2,
        digest: 7,
        membership: Membership::of((0..3).map(NodeId)),
        offset,
        parts: (0..4).map(part).skip(offset as usize).take(count).collect(),
        done,
        round: 1,
    }
}

fn follower() -> Bench {
    let mut bench = Bench::new(4, 3, &[]);
    let entries = (0..3).map(|_| Entry::new(1, Command::Noop, None)).collect();
    let append = AppendEntries { term: 2, prev_log_index: 0, prev_log_term: 0, entries, leader_commit: 2, round: 1 };
    bench.receive(1, Message::AppendEntries(append));
    bench
}

fn receive(bench: &mut Bench, piece: InstallSnapshot) -> Option<(u32, bool)> {
    sent(&bench.receive(1, Message::InstallSnapshot(Box::new(piece)))).into_iter().find_map(
        |(_, message)| match message {
            Message::InstallSnapshotResponse(response) => Some((response.received, response.done)),
            _ => None,
        },
    )
}

#[test]
fn duplicated_and_reordered_chunks_are_tolerated() {
    let mut bench = follower();
    assert_eq!(receive(&mut bench, piece(2, 2, true)), Some((0, false)), "the second chunk arrives first");
    assert_eq!(receive(&mut bench, piece(0, 2, false)), Some((2, false)));
    assert_eq!(receive(&mut bench, piece(0, 2, false)), Some((2, false)));
    assert_eq!(receive(&mut bench, piece(2, 2, true)), Some((4, true)));
    let state = &bench.state;
    assert_eq!((state.log.first_index(), state.log.last_index(), state.commit_index), (10, 9, 9));
    assert_eq!((state.store.applied_index(), state.store.pairs().count()), (9, 4));
    assert_eq!(receive(&mut bench, piece(2, 2, true)), Some((2, true)), "the snapshot is already installed");
}

#[test]
fn an_invalid_snapshot_only_leaves_a_note() {
    let mut bench = follower();
    let pairs = |count| vec![Part::Pair("k".into(), "1".into()); count].into();
    let bad = [
        InstallSnapshot { last_included_index: 0, ..piece(0, 4, true) },
        InstallSnapshot { last_included_index: u64::MAX, ..piece(0, 4, true) },
        InstallSnapshot { last_included_term: 3, ..piece(0, 4, true) },
        InstallSnapshot { membership: Membership::default(), ..piece(0, 4, true) },
        InstallSnapshot { membership: Membership::of([NodeId(9)]), ..piece(0, 4, true) },
        InstallSnapshot { offset: u32::MAX, ..piece(0, 4, true) },
        InstallSnapshot { parts: pairs(PARTS_MAX + 1), ..piece(0, 4, true) },
        InstallSnapshot { offset: 1, parts: pairs(PARTS_MAX), ..piece(0, 4, true) },
        InstallSnapshot {
            parts: [Part::Pair("k".repeat(KEY_BYTES_MAX + 1).into(), "1".into())].into(),
            ..piece(0, 4, true)
        },
    ];
    for message in bad {
        assert_eq!(bench.ignores(1, Message::InstallSnapshot(Box::new(message))), [Note::BadSnapshot(NodeId(1))]);
    }
}

#[test]
fn an_old_snapshot_and_an_old_leader_change_nothing() {
    let mut bench = follower();
    // No entry is applied, so the node does not take a snapshot of its own either.
    bench.ctx.params.compact = 1;
    let old = InstallSnapshot { last_included_index: 2, last_included_term: 1, ..piece(0, 1, false) };
    let note = Note::SnapshotIsOld { leader: NodeId(1), last: 2 };
    assert_eq!(bench.ignores(1, Message::InstallSnapshot(Box::new(old))), [note]);
    let stale = InstallSnapshot { term: 1, last_included_term: 1, ..piece(0, 4, true) };
    let note = Note::IgnoresLeader { leader: NodeId(2), term: 1, own: 2 };
    assert_eq!(bench.ignores(2, Message::InstallSnapshot(Box::new(stale))), [note]);
    receive(&mut bench, InstallSnapshot { last_included_index: 12, ..piece(0, 1, false) });
    assert_eq!(
        bench.ignores(1, Message::InstallSnapshot(Box::new(piece(0, 1, false)))),
        [Note::PieceIsLate(NodeId(1))]
    );
}

#[test]
fn a_follower_that_has_the_entries_keeps_them() {
    let mut bench = follower();
    let digest = bench.state.log.digest_at(3).expect("it has entry 3");
    let known = InstallSnapshot { last_included_index: 3, last_included_term: 1, digest, ..piece(0, 1, false) };
    assert_eq!(receive(&mut bench, known), Some((0, true)));
    assert_eq!((bench.state.log.first_index(), bench.state.commit_index), (1, 3));
}

#[test]
fn a_client_is_answered_when_a_snapshot_covers_its_entry() {
    let mut bench = Bench::leader(4, 3, &[]);
    assert_eq!(bench.ask("write x=1"), None);
    let effects = bench.receive(1, Message::InstallSnapshot(Box::new(piece(0, 4, true))));
    assert!(matches!(answer_of(&effects), Some(Answer::Unknown(_))));
    assert!(bench.state.pending.is_empty());
    assert!(notes(&effects).contains(&Note::InstallsSnapshot { leader: NodeId(1), last: 9 }));
}

#[test]
fn compaction_bounds_the_log_even_with_a_lagging_follower() {
    for (answering, max) in [(2, 101), (1, 401)] {
        let mut bench = Bench::leader(3, 3, &[]);
        for value in 0..1_000 {
            bench.ask(&format!("write {value}"));
            let last = bench.state.log.last_index();
            (1..=answering).for_each(|node| drop(bench.acknowledge(node, last)));
            let length = bench.state.log.len();
            assert!(length <= max, "{answering} followers answer and the log has {length} entries");
        }
        let last = bench.state.snapshot.as_ref().map(|snapshot| snapshot.last.index);
        assert!(last > Some(bench.state.log.base().index), "some entries are kept for lagging followers");
    }
}

#[test]
fn a_node_restarts_from_its_snapshot_and_log() {
    let mut bench = Bench::leader(3, 3, &[]);
    for value in 0..150 {
        bench.ask(&format!("write {value}"));
        bench.acknowledge(1, bench.state.log.last_index());
    }
    let again = State::new(&bench.ctx, &bench.disk);
    assert_eq!((&again.snapshot, again.membership()), (&bench.state.snapshot, bench.state.membership()));
    assert_eq!(again.log.first_index(), bench.state.log.first_index());
    assert_eq!(again.commit_index, again.snapshot.as_ref().map_or(0, |snapshot| snapshot.last.index));
}

#[test]
fn only_a_stale_leader_gets_a_rejection() {
    let mut bench = follower();
    let old = InstallSnapshot { term: 1, last_included_term: 1, ..piece(0, 4, true) };
    assert_eq!(receive(&mut bench, old), Some((0, false)));
    let mut leader = Bench::leader(4, 3, &[]);
    let own = InstallSnapshot { term: 1, last_included_term: 1, ..piece(0, 4, true) };
    assert_eq!(receive(&mut leader, own), None, "the receiver is the leader of this term");
}

#[test]
fn chunks_of_different_snapshots_or_terms_are_not_mixed() {
    let mut bench = follower();
    assert_eq!(receive(&mut bench, piece(0, 1, false)), Some((1, false)));
    let later = InstallSnapshot { last_included_index: 12, ..piece(0, 2, false) };
    assert_eq!(receive(&mut bench, later.clone()), Some((2, false)));
    let of_another = InstallSnapshot { term: 3, ..later };
    let parts = of_another.parts[..1].into();
    assert_eq!(receive(&mut bench, InstallSnapshot { parts, ..of_another }), Some((1, false)));
}

#[test]
fn taking_a_snapshot_reports_the_first_index_and_applies_nothing() {
    let mut bench = Bench::leader(3, 3, &[]);
    for line in ["write x=1", "write x=2", "write x=3"] {
        bench.ask(line);
    }
    bench.acknowledge(1, 4);
    let effects = bench.event(Event::Request(Request::Compact { up_to: Some(2) }));
    assert!(notes(&effects).contains(&Note::TakesSnapshot { last: 4, first: 3 }));
    assert_eq!(bench.state.log.first_index(), 3);
    assert!(!effects.iter().any(|effect| matches!(effect, Effect::Apply(_))));
    let again = bench.ask("compact up to 2");
    assert!(matches!(again, Some(Answer::Failed(_))), "nothing is left to compact: {again:?}");
}
