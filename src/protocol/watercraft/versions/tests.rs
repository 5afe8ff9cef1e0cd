//! Tests of copies without a network. `tests/native/recovery.rs` has whole runs.

use super::history::{Change, ChangeId, WRITERS_MAX};
use super::wire::{self, Update};
use crate::message::Register;
use crate::users::held::Held;

fn change(held: &mut Held, writer: &str, key: &str, value: Option<&str>) -> Change {
    let id = ChangeId { writer: writer.into(), serial: held.serial_of(writer) + 1 };
    let change =
        Change { id, replaces: ChangeId::default(), round: 1, key: key.into(), value: value.map(str::to_owned) };
    held.apply(&change);
    change
}

fn merged(one: &Held, other: &Held) -> String {
    let both = one.merged(other);
    assert_eq!(both, other.merged(one));
    assert_eq!(both, both.merged(one).merged(other));
    wire::describe(&wire::write_whole(&both))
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
fn a_change_that_an_old_host_applies_late_stays_deleted() {
    let (mut old, mut new) = (Held::default(), Held::default());
    let set = change(&mut new, "c.1", "x", Some("1"));
    change(&mut new, "b.1", "x", None);
    assert!(old.is_ready_for(&set) && !new.is_ready_for(&set));
    old.apply(&set);
    assert_eq!(merged(&old, &new), "");
}

#[test]
fn of_two_hosts_that_apply_the_same_changes_the_later_one_decides_their_order() {
    let (mut old, mut new) = (Held::default(), Held::default());
    let kept = change(&mut old, "e.1", "x", Some("kept"));
    let deleted = change(&mut old, "c.1", "x", Some("deleted"));
    new.apply(&Change { round: 2, ..deleted });
    change(&mut new, "b.1", "x", None);
    new.apply(&Change { round: 2, ..kept });
    assert_eq!(merged(&old, &new), "x=kept");
}

#[test]
fn a_deleted_value_does_not_return_by_winning_a_conflict_elsewhere() {
    let (mut winner, mut loser) = (Held::default(), Held::default());
    change(&mut winner, "a.1", "x", Some("deleted"));
    change(&mut loser, "b.1", "x", Some("kept"));
    let elsewhere = winner.merged(&loser);
    change(&mut winner, "a.1", "x", None);
    assert_eq!(merged(&elsewhere, &winner.merged(&loser)), "x=kept");
}

#[test]
fn deletions_leave_nothing_behind_and_old_writers_are_forgotten() {
    let mut held = Held::default();
    change(&mut held, "a.1", "kept", Some("1"));
    change(&mut held, "a.1", "gone", Some("1"));
    let away = held.clone();
    change(&mut held, "b.1", "gone", None);
    for number in 0..10_000 {
        change(&mut held, "b.1", &number.to_string(), Some("1"));
        change(&mut held, "b.1", &number.to_string(), None);
    }
    assert_eq!((held.history.versions.len(), held.history.writers.len()), (1, 2));
    for number in 0..WRITERS_MAX + 10 {
        change(&mut held, &format!("c.{number}"), "x", None);
    }
    assert_eq!(held.history.writers.len(), WRITERS_MAX + 1);
    assert_eq!(merged(&held, &away), "kept=1");
}

#[test]
fn any_text_survives_the_wire_and_malformed_texts_are_rejected() {
    let mut held = Held::default();
    for text in ["", " ", "-", "= a  b\n", "copy 1"] {
        for value in [None, Some(text)] {
            let made = change(&mut held, "a.1", text, value);
            assert!(
                matches!(wire::read(&wire::write_applied(7, &made)), Some(Update::Change { base: 7, change }) if change == made)
            );
            assert!(matches!(wire::read(&wire::write_whole(&held)), Some(Update::Whole(read)) if read == held));
        }
    }
    for head in ["", "copy", "copy 0", "copy 0 a.1 1", "copy 18446744073709551615 a.1 1 1 1", "change 1"] {
        let texts = Register::from([(String::new(), head.to_owned()), ("=x".to_owned(), "a.1 1 1 1 v".to_owned())]);
        assert!(wire::read(&texts).is_none(), "{head}");
    }
}
