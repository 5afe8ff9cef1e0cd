//! Checks what a caption says beside its events: absent nodes, lost messages, and the cells that changed.

use consensus_lab::node::{Importance, NodeId};
use consensus_lab_api::erased::Erased;
use consensus_lab_api::model::Model;
use consensus_lab_engine::lab::caption_statement::{Absence, Change, Statement};
use consensus_lab_engine::lab::frame::contents;
use consensus_lab_sim::world::Status;

use super::facts::is_external;
use super::{Interval, has_frame};
use crate::history::plain;
use crate::report::{Check, Report, Verdict};

pub fn check(interval: &Interval, report: &mut Report) {
    for statement in &interval.caption.statements {
        let (check, verdict) = match *statement {
            Statement::Event(_) => continue,
            Statement::Lost(ref nodes) => (Check::CaptionLost, lost(interval, nodes)),
            Statement::Absent { ref nodes, ref peers, why } => {
                (Check::CaptionSummary, absent(interval, nodes, peers, why))
            }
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

fn lost(interval: &Interval, nodes: &[NodeId]) -> Verdict {
    let headline = interval.headline()?;
    for node in nodes {
        let mut lost = interval.frames().iter().flat_map(|frame| &frame.step.lost);
        ensure!(
            lost.any(|(it, _)| it.to == *node && has_frame(headline, it.sent_frame as usize)),
            "{node:?} misses none"
        );
    }
    Ok(())
}

fn absent(interval: &Interval, nodes: &[NodeId], peers: &[NodeId], why: Absence) -> Verdict {
    let first = interval.events().next().ok_or("it has no event")?;
    ensure!(!nodes.is_empty() && !peers.is_empty(), "it names nobody");
    for (node, peer) in nodes.iter().flat_map(|node| peers.iter().map(move |peer| (*node, *peer))) {
        let is_true = first.facts.iter().filter(|fact| fact.node == Some(node)).any(|fact| {
            let world = interval.history.world(fact.frame);
            world.machine(peer).is_some_and(|machine| match why {
                Absence::Down => machine.state().is_none(),
                Absence::Paused => machine.status() == Status::Paused,
                Absence::CutOff => !world.network().is_up(peer, node),
            })
        });
        ensure!(is_true, "{node:?} can hear {peer:?}");
    }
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
pub struct Difference {
    pub row: String,
    pub column: &'static str,
    pub was: String,
    pub now: String,
    /// Whether [`Statement::MoreChanged`] counts it.
    is_counted: bool,
}

pub fn differences(interval: &Interval) -> Vec<Difference> {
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
    let is_described = |difference: &Difference| {
        interval.caption.statements.iter().any(|statement| match statement {
            Statement::Changed(change) => change.column == difference.column && change.rows.contains(&difference.row),
            _ => false,
        })
    };
    let found = differences(interval).iter().filter(|it| it.is_counted && !is_described(it)).count();
    ensure!(found == count, "{found} other cells differ");
    Ok(())
}
