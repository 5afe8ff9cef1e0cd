//! Groups chosen steps into lines. Steps share a line only if no other line, fault or repair lies between them.

use super::record::{Kind, Record};
use crate::world::Action;

/// Steps with the same effect at several nodes within this time share a line.
pub(super) const BURST_MS: u64 = 250;
/// A crash and its restart share a line if they are no further apart.
const REBOOT_MS: u64 = 1_000;
/// A line with more faults and repairs than this cannot be read.
const OUTSIDE_MAX: usize = 6;

/// The indices of the records that share a line, in order.
pub(super) type Group = Vec<usize>;

/// `chosen` are sorted indices of records. `extra_line_after` is the frame after which a line stands that is no step.
pub(super) fn group(records: &[Record], chosen: &[usize], extra_line_after: Option<usize>) -> Vec<Group> {
    let follows_extra_line = |index: usize| extra_line_after.is_some_and(|frame| records[index].frame > frame);
    let mut groups: Vec<Group> = Vec::new();
    for &index in chosen {
        let is_on_same_side = |group: &Group| follows_extra_line(group[0]) == follows_extra_line(index);
        match groups.last_mut() {
            Some(group) if is_on_same_side(group) && continues(records, group, index) => group.push(index),
            _ => groups.push(vec![index]),
        }
    }
    groups
}

fn continues(records: &[Record], group: &[usize], index: usize) -> bool {
    let previous = group[group.len() - 1];
    let (first, next) = (&records[group[0]], &records[index]);
    let mut members = group.iter().map(|index| &records[*index]);
    let is_alike = if first.is_outside() {
        let is_at_once = index == previous + 1 && next.step.at_ms == records[previous].step.at_ms;
        next.is_outside() && group.len() < OUTSIDE_MAX && (is_at_once || members.any(|it| is_reboot(it, next)))
    } else {
        next.step.at_ms - first.step.at_ms <= BURST_MS
            && has_same_effect(first, next)
            && members.all(|member| member.step.node != next.step.node)
    };
    is_alike && !records[previous + 1..index].iter().any(|other| other.is_outside() || other.step.is_cut_short)
}

fn is_reboot(down: &Record, up: &Record) -> bool {
    matches!(down.step.action, Action::Crash { .. } | Action::Wipe { .. })
        && up.kind == Kind::Repair
        && up.node() == down.node()
        && up.step.at_ms - down.step.at_ms <= REBOOT_MS
}

/// Whether two steps do the same, at whichever nodes: they have equal notes, or else equal inputs and messages.
pub(super) fn has_same_effect(one: &Record, other: &Record) -> bool {
    let is_plain = |it: &Record| it.kind == Kind::Step && it.step.replies.is_empty() && !it.step.is_cut_short;
    let is_same_message = || one.received().is_some() && one.received() == other.received() && one.sent == other.sent;
    is_plain(one)
        && is_plain(other)
        && is_same_round(one, other)
        && one.notes().eq(other.notes())
        && (one.notes().next().is_some()
            || (one.step.notes == other.step.notes && is_same_message() && one.changes == other.changes))
}

/// Two votes for one candidate may have equal notes in different elections. Without terms, the messages tell them apart.
fn is_same_round(one: &Record, other: &Record) -> bool {
    let messages = one.step.envelope.as_ref().zip(other.step.envelope.as_ref());
    one.term() == other.term() && (one.term() > 0 || messages.is_none_or(|(own, its)| own.content == its.content))
}
