//! Tests of copies and of the observer, without a network. `tests/engine/register.rs` has whole runs.

use super::client::Boot;
use super::history::Repeated::LaterAttempt;
use super::history::{Change, ChangeId, WRITERS_MAX, ids_of};
use super::undone::{Changes, RECORDS_MAX};
use crate::message::{Register, Request, Update, WholeCopy};
use crate::node::{Answer, Connection, NodeId, fingerprint_of};
use crate::presentation::explain::describe_entries;
use crate::users::held::Held;
use crate::versions::texts as stored;

/// The change that a writer with this copy would send.
fn prepare(held: &Held, writer: &str, key: &str, value: Option<&str>) -> Change {
    let id = ChangeId { writer: writer.into(), serial: held.serial_of(&writer.into()) + 1 };
    Change { id, replaces: ids_of(held.values_of(key)), attempt: 1, key: key.into(), value: value.map(Into::into) }
}

fn change(held: &mut Held, writer: &str, key: &str, value: Option<&str>) -> Change {
    let change = prepare(held, writer, key, value);
    held.apply(&change);
    change
}

fn merged(one: &Held, other: &Held) -> String {
    let both = one.merged(other, LaterAttempt);
    assert_eq!(both, other.merged(one, LaterAttempt));
    assert_eq!(both, both.merged(one, LaterAttempt).merged(other, LaterAttempt));
    describe_entries(&both.entries)
}

#[test]
fn a_conflict_goes_to_the_higher_version_then_to_the_smaller_name_and_a_set_beats_a_deletion() {
    let mut left = Held::default();
    change(&mut left, "a.1", "z", Some("old"));
    let mut right = left.clone();
    for (key, value) in [("x", Some("a")), ("y", Some("a")), ("z", None)] {
        change(&mut left, "a.1", key, value);
    }
    for key in ["x", "x", "y", "z"] {
        change(&mut right, "b.1", key, Some("b"));
    }
    assert_eq!(merged(&left, &right), "x=b y=a z=b");
}

#[test]
fn of_two_hosts_that_apply_the_same_changes_the_later_one_decides_their_order() {
    for value in [Some("earlier"), None] {
        let (mut old, mut new) = (Held::default(), Held::default());
        let earlier = prepare(&old, "c.1", "x", value);
        let later = change(&mut old, "e.1", "x", Some("later"));
        old.apply(&earlier);
        new.apply(&Change { attempt: 2, ..earlier });
        new.apply(&Change { attempt: 2, ..later });
        assert_eq!(merged(&old, &new), "x=later");
    }
}

/// Three hosts apply any change at any time at which they are ready for it, and merge at random.
#[test]
fn merges_in_any_order_agree_and_keep_exactly_the_values_that_no_set_has_replaced() {
    let mut random = 1_u64;
    let mut below = |limit: usize| {
        random = fingerprint_of(&random);
        (random % limit as u64) as usize
    };
    for _ in 0..300 {
        let mut copies: [Held; 3] = Default::default();
        let mut changes: Vec<Change> = Vec::new();
        for step in 0..30 {
            let (one, other) = (below(3), below(3));
            if changes.is_empty() || below(3) == 0 {
                changes.push(prepare(&copies[other], &format!("w.{step}"), "x", Some("v")));
            }
            let change = Change { attempt: step, ..changes[below(changes.len())].clone() };
            if copies[one].is_ready_for(&change) {
                copies[one].apply(&change);
            } else if below(3) == 0 {
                copies[one] = copies[one].merged(&copies[other], LaterAttempt);
            }
        }
        let [a, b, c] = &copies;
        let all = a.merged(b, LaterAttempt).merged(c, LaterAttempt);
        assert_eq!(all, c.merged(b, LaterAttempt).merged(a, LaterAttempt));
        changes.retain(|change| all.includes(&change.id));
        for Change { id, .. } in &changes {
            let is_replaced = changes.iter().any(|later| later.replaces.contains(id));
            assert_eq!(ids_of(all.values_of("x")).contains(id), !is_replaced);
        }
    }
}

#[test]
fn deletions_leave_nothing_behind_and_old_writers_are_forgotten() {
    let mut held = Held::default();
    change(&mut held, "a.1", "old", Some("1"));
    let away = held.clone();
    for number in 0..10_000 {
        change(&mut held, "b.1", &number.to_string(), Some("1"));
        change(&mut held, "b.1", &number.to_string(), None);
    }
    assert_eq!((held.history.values.len(), held.history.writers.len()), (1, 2));
    for number in 0..WRITERS_MAX + 10 {
        change(&mut held, &format!("c.{number}"), "x", None);
    }
    assert_eq!(held.history.writers.len(), WRITERS_MAX + 1);
    // The deletion is recent, however old the value's writer is.
    change(&mut held, "d.1", "old", None);
    change(&mut held, "d.2", "new", Some("1"));
    assert_eq!(merged(&held, &away), "new=1");
}

#[test]
fn any_text_survives_the_wire_and_malformed_texts_are_rejected() {
    let mut held = Held::default();
    for text in ["", " ", "-", "= é  b\n", "copy 1"] {
        let unaware = prepare(&held, "b.1", text, Some(text));
        for value in [Some(text), None, Some(text)] {
            let made = change(&mut held, "a.1", text, value);
            let update = Update::Applied { base: 7, missed: made.replaces.clone(), change: made };
            assert_eq!(stored::read_update(stored::write_update(&update)), update);
        }
        held.apply(&unaware);
        assert_eq!(stored::read_copy(stored::write_copy(&WholeCopy::of(&held))), WholeCopy::Versioned(held.clone()));
    }
    let read = |head: &str, text: &str| {
        let texts = Register::from([("".into(), head.into()), ("=x".into(), text.into())]);
        let Update::Whole(copy) = stored::read_update(texts.into()) else { panic!("{head} is no change") };
        copy.with_versions()
    };
    assert!(read("copy a.1 1 1", "a.1 1 1 1 2 é").is_some());
    for head in ["", "copy", "copy a.1 1", "copy a.1 0 1", "copy a.1 1 18446744073709551615", "change 1"] {
        assert_eq!(read(head, "a.1 1 1 1 2 é"), None, "{head}");
    }
    for text in ["a.1 1 1 1 1 é", "a.1 1 1 1 3 é", "b.1 1 1 1 2 é"] {
        assert_eq!(read("copy a.1 1 1", text), None, "{text}");
    }
}

/// One node has these values of a key confirmed, and another shows those. `-` is a deletion.
fn judge(confirmed: &str, shown: &str) -> &'static str {
    let copy = |value: char| {
        let mut held = Held::default();
        if value != '-' {
            held.set("x".into(), value.into());
        }
        held
    };
    let mut changes = Changes::default();
    let mut before = '-';
    for value in confirmed.chars() {
        let request = match value {
            '-' => Request::Delete { key: "x".into() },
            _ => Request::Set { key: "x".into(), value: value.into() },
        };
        changes.ask(NodeId(0), &request, Some(&copy(before)));
        changes.answer(NodeId(0), &request, &Answer::Done(String::new()));
        before = value;
    }
    for (before, after) in shown.chars().zip(shown.chars().skip(1)) {
        if changes.compare(NodeId(1), &mut Register::clone(&copy(before).entries), &copy(after).entries).is_some() {
            return "lost";
        }
    }
    if changes.undone.is_some() { "undone" } else { "holds" }
}

#[test]
fn the_observer_sees_an_older_set_or_deletion_win_at_any_node() {
    assert_eq!(judge("12-3", "-12-3"), "holds");
    assert_eq!(judge("121", "121"), "holds");
    assert_eq!(judge("123", "31"), "undone");
    assert_eq!(judge("1-", "1-1"), "undone");
    assert_eq!(judge("1-2", "2-"), "lost");
}

#[test]
fn the_observer_knows_when_its_records_are_incomplete() {
    let mut changes = Changes::default();
    for number in 0..=RECORDS_MAX {
        assert!(!changes.is_incomplete);
        changes.ask(NodeId(0), &Request::Delete { key: number.to_string() }, None);
    }
    assert!(changes.is_incomplete);
}

/// A writer's id hashes its request and its `Boot`. Stores hold these ids, and they break ties.
#[test]
fn the_hashes_in_the_ids_of_writers_keep_their_values() {
    let (key, value, node) = (String::from("k"), String::from("v"), NodeId(1));
    // As an array with two further requests, which have the numbers 5 and 7.
    let requests = (
        5_usize,
        Request::Set { key: key.clone(), value: value.clone() },
        Request::Delete { key: key.clone() },
        (5_isize, 1_u64, key.clone(), Some(value.clone())),
        Request::Append { key: key.clone(), word: value },
        (7_isize, 1_u64, key, None::<String>),
    );
    let boots = [Boot::First, Boot::Restarted, Boot::Numbered(node, Connection { dialler: node, attempt: 2 })];
    assert_eq!(fingerprint_of(&(requests, boots)), 15_721_037_895_114_501_386);
}
