//! Checks what a caption says of its whole interval: lost messages, what it omits, and the cells that changed.

use consensus_lab::erased::Erased;
use consensus_lab::lab::caption_statement::{Change, Source, Statement, Time};
use consensus_lab::lab::frame::contents;
use consensus_lab::model::Model;
use consensus_lab::network::Cause;
use consensus_lab::node::{Importance, NodeId};
use consensus_lab::world::Action;

use super::facts::is_external;
use super::{Interval, last_frame};
use crate::faults::{is_fault, is_repair};
use crate::history::{Frame, plain};
use crate::report::{Check, Report, Verdict};

pub fn check(interval: &Interval, report: &mut Report) {
    for statement in &interval.caption.statements {
        let (check, verdict) = match *statement {
            Statement::Event(_) | Statement::Routine(_) => continue,
            Statement::Lost { count, is_lower_bound, cause, time } => {
                (Check::CaptionLost, lost(interval, count, is_lower_bound, cause, time))
            }
            Statement::Omitted { has_faults } => (Check::CaptionSummary, omitted(interval, has_faults)),
            Statement::OnlyRoutine => (Check::CaptionSummary, only_routine(interval)),
            Statement::StillFollow { ref nodes, leader } => {
                (Check::CaptionCells, still_follow(interval, nodes, leader))
            }
            Statement::Changed(ref change) => (Check::CaptionCells, changed(interval, change)),
            Statement::MoreChanged(count) => (Check::CaptionCells, more_changed(interval, count)),
        };
        report.add(check, &interval.text, verdict.map_err(|why| format!("{why}: {statement:?}")));
    }
}

fn lost(interval: &Interval, count: usize, is_lower_bound: bool, cause: Option<Cause>, time: Time) -> Verdict {
    let until = match time {
        Time::Unstated => interval.until,
        Time::UntilHeadline => last_frame(interval.headline()?),
        _ => return Err("losses have no such time".to_owned()),
    };
    let (mut all, mut fitting) = (0, 0);
    for frame in interval.frames() {
        for (_, own) in frame.step.lost.iter().filter(|(_, cause)| *cause != Cause::ByHand) {
            all += 1;
            fitting += usize::from(frame.number <= until && cause.is_none_or(|cause| cause == *own));
        }
    }
    let is_true = if is_lower_bound { fitting >= count } else { all == count && fitting == count };
    ensure!(is_true && count > 0, "{all} are lost, {fitting} of them with this cause and time");
    Ok(())
}

fn omitted(interval: &Interval, has_faults: bool) -> Verdict {
    let is_told = |frame: &Frame, source: Source| {
        interval.clauses().flat_map(|event| &event.facts).any(|it| it.frame == frame.number && it.source == source)
    };
    let hides_fault = |frame: &Frame| {
        ((is_fault(frame) || is_repair(frame)) && !is_told(frame, Source::Action))
            || (frame.step.is_cut_short && !is_told(frame, Source::CutShort))
    };
    let hides_note = |frame: &Frame| {
        frame.step.notes.iter().enumerate().any(|(index, note)| {
            let is_key_note = frame.step.main_note() == Some(index) && is_told(frame, Source::KeyNote);
            // A note without an importance is as important as the change that it tells.
            let changes_key_fields = frame.step.key_fields.0 != frame.step.key_fields.1;
            let is_key = Erased::importance(note).map_or(changes_key_fields, |it| it >= Importance::Key);
            is_key && !is_key_note && !is_told(frame, Source::Note(index))
        })
    };
    let hides_verdict = |frame: &Frame| {
        (0..frame.properties.len()).any(|index| {
            let is_violated = interval.history.is_violated(frame.number, index);
            let source = if is_violated { Source::Violation(index) } else { Source::Recovery(index) };
            is_violated != interval.history.is_violated(frame.number - 1, index) && !is_told(frame, source)
        })
    };
    let hides_action = |frame: &Frame| {
        let is_skipped_request = matches!(frame.step.action, Action::Skip { .. });
        (is_external(interval.run, frame) || is_skipped_request) && !is_told(frame, Source::Action)
    };
    let frames = interval.frames();
    ensure!(
        frames.iter().any(hides_fault)
            || (!has_faults && frames.iter().any(|it| hides_action(it) || hides_note(it) || hides_verdict(it))),
        "nothing like that is omitted"
    );
    Ok(())
}

/// Reads the cells, whereas the caption is made from the key fields.
fn still_follow(interval: &Interval, nodes: &[NodeId], leader: NodeId) -> Verdict {
    let column = interval.run.info().columns.iter().position(|it| ["leader", "host"].contains(&it.id));
    let column = column.ok_or("no column shows the leader")?;
    for (node, (status, cells)) in &contents(interval.history.world(interval.until)) {
        let is_up = ["running", "paused"].contains(status);
        let follows = is_up && cells[column].values == [interval.history.name(leader)];
        ensure!(*node != leader || !is_up, "the leader is up");
        ensure!(follows == nodes.contains(node), "{node:?} follows {}", cells[column].text);
    }
    Ok(())
}

fn only_routine(interval: &Interval) -> Verdict {
    for frame in interval.frames() {
        ensure!(!is_external(interval.run, frame), "frame {} has {:?}", frame.number, frame.step.action);
        let is_routine = |note| Erased::importance(note).is_some_and(|it| it <= Importance::Routine);
        ensure!(frame.step.notes.iter().all(is_routine), "frame {} has {:?}", frame.number, frame.sentences());
    }
    Ok(())
}

/// A cell whose text differs between the two tables.
struct Difference {
    row: String,
    column: &'static str,
    was: String,
    now: String,
    /// Whether [`Statement::MoreChanged`] counts it.
    is_counted: bool,
}

fn differences(interval: &Interval) -> Vec<Difference> {
    let before = contents(interval.history.world(interval.since));
    let mut all = Vec::new();
    for (node, (status, cells)) in contents(interval.history.world(interval.until)).iter() {
        let earlier = before.get(node);
        for (index, (column, cell)) in interval.run.info().columns.iter().zip(cells).enumerate() {
            let was = earlier.map(|(_, cells)| cells[index].text.clone()).unwrap_or_default();
            if was != cell.text {
                let row = interval.history.name(*node).to_owned();
                let is_counted = !column.is_detail && earlier.is_some_and(|(earlier, _)| earlier == status);
                all.push(Difference { row, column: column.title, was, now: cell.text.clone(), is_counted });
            }
        }
    }
    all
}

fn changed(interval: &Interval, change: &Change) -> Verdict {
    let differences = differences(interval);
    let is_quoted = |quoted: &Option<String>, text: &str| quoted.as_ref().is_none_or(|it| plain(it) == plain(text));
    ensure!(!change.rows.is_empty(), "it names no row");
    for row in &change.rows {
        let found = differences.iter().find(|it| it.row == *row && it.column == change.column);
        let Difference { was, now, .. } = found.ok_or_else(|| format!("the cell of {row} does not change"))?;
        ensure!(is_quoted(&change.was, was) && is_quoted(&change.now, now), "{row} has “{was}”, then “{now}”");
    }
    Ok(())
}

fn more_changed(interval: &Interval, count: usize) -> Verdict {
    let is_told = |difference: &Difference| {
        interval.caption.statements.iter().any(|statement| match statement {
            Statement::Changed(change) => change.column == difference.column && change.rows.contains(&difference.row),
            _ => false,
        })
    };
    let found = differences(interval).iter().filter(|it| it.is_counted && !is_told(it)).count();
    ensure!(found == count, "{found} other cells differ");
    Ok(())
}
