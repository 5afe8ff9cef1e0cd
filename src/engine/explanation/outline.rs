//! Picks from the chain what a reader sees first: the lines of the short chain, and those that get a table. It goes by
//! the order in which [`select`](super::select) has chosen the steps.
//!
//! The short chain prefers, in this order: the failure, the turning point, the witnesses, the set-up and the needed
//! faults. It leaves out causes and minor notes, except at the turning point.

use std::ops::Range;

use super::acts::importance_of;
use super::failure::Failure;
use super::record::{Kind, Record, index_of, record_at};
use super::remarks::ends_of_fault;
use super::select::Precedence;
use super::statement::{Act, Difference, Line, Remark, StepFacts, Subject};
use crate::collections::sort_by_key;
use crate::node::NodeId;

/// The number of lines that a short chain has at most, and up to which the other steps fill it.
const LINES_MAX: usize = 6;
const LINES_MIN: usize = 4;
/// The number of tables before the failure's own.
pub(super) const EARLIER_TABLES: usize = 2;

/// Indices of lines, in the order of time.
pub(super) struct Outline {
    /// The turning point. It is known only if a rule prevents the failure.
    pub turning_point: Option<usize>,
    /// The lines after which there is a table, apart from the failure's.
    pub tables: Vec<usize>,
    /// The lines of the short chain.
    pub short: Vec<usize>,
}

pub(super) fn is_turning_point(line: &Line) -> bool {
    line.remarks.iter().any(|it| matches!(it, Remark::Instead { .. }))
}

/// The frame that shows the state after a line.
pub(super) fn frame_after(line: &Line, records: &[Record]) -> usize {
    match &line.subject {
        Subject::Steps(steps) => steps[steps.len() - 1].frame,
        Subject::EarlierAssertion { frame, .. } => *frame,
        Subject::Deadline { .. } => records[records.len() - 1].frame,
    }
}

/// The step that a line is mainly about: the one that goes wrong, or else its last.
pub(super) fn main_step(line: &Line) -> Option<&StepFacts> {
    let goes_wrong = |step: &&StepFacts| {
        line.remarks.iter().any(|it| matches!(it, Remark::Instead { frame, .. } if *frame == step.frame))
    };
    line.steps().iter().find(goes_wrong).or(line.steps().last())
}

fn is_of_node(line: &Line) -> bool {
    main_step(line).is_some_and(|step| step.node.is_some())
}

/// The frames in which a rival has had the role that it got in a witness, if it has lost that by the failure.
pub(super) fn former_roles(failure: &Failure, witnesses: &[usize], records: &[Record]) -> Vec<Range<usize>> {
    let former_role = |cell: (NodeId, usize)| {
        let gained = *witnesses.iter().rfind(|index| records[**index].writes(cell))?;
        let ends_it = |it: &&Record| it.writes(cell) || (it.node() == Some(cell.0) && it.stops_node());
        Some(records[gained].frame..records[gained + 1..].iter().find(ends_it)?.frame)
    };
    failure.rivals().into_iter().filter_map(former_role).collect()
}

impl Outline {
    pub fn new(lines: &[Line], precedence: &Precedence, former_roles: &[Range<usize>], records: &[Record]) -> Self {
        let line_of = |frame: &usize| lines.iter().position(|line| line.steps().iter().any(|it| it.frame == *frame));
        let established: Vec<usize> = precedence.established.iter().filter_map(line_of).collect();
        let others: Vec<usize> = precedence.others.iter().filter_map(line_of).collect();
        let last = lines.len() - 1;
        let turning_point = lines.iter().position(is_turning_point);
        let assertion = lines.iter().position(|line| matches!(line.subject, Subject::EarlierAssertion { .. }));
        let usual = tables(lines, turning_point.or(assertion), &established, records);
        let tables = with_former_roles(usual, lines, former_roles, records);

        let mut short = vec![last];
        let mut add = |indices: &[usize], lines_max: usize| {
            for index in indices {
                if short.len() < lines_max
                    && let Err(place) = short.binary_search(index)
                {
                    short.insert(place, *index);
                }
            }
        };
        add(turning_point.or(assertion).as_slice(), LINES_MAX);
        let (of_nodes, faults): (Vec<usize>, Vec<usize>) = established.iter().partition(|it| is_of_node(&lines[**it]));
        add(&of_nodes, LINES_MAX);
        // Without a turning point, the first of the other steps matters more than a table does.
        add(if turning_point.is_some() { &tables } else { &others[..others.len().min(1)] }, LINES_MAX);
        add(&faults, LINES_MAX);
        add(&others, LINES_MIN + usize::from(turning_point.is_none()));
        Self { turning_point, tables, short }
    }

    /// A line without its circumstances, and with only the main act of each step.
    pub fn shortened(&self, lines: &[Line], index: usize, records: &[Record]) -> Line {
        let line = &lines[index];
        let mut short = line.clone();
        short.remarks.retain(|it| !is_circumstance(it) && !matches!(it, Remark::Lost { .. }));
        // This remark refers to all that the step does.
        if is_turning_point(line) || line.remarks.iter().any(|it| matches!(it, Remark::Repeats { .. })) {
            return short;
        }
        let Subject::Steps(steps) = &mut short.subject else { return short };
        for step in steps {
            let record = record_at(records, step.frame);
            let main = main_act(line, step, record);
            let is_kept = |act: &Act| match act {
                Act::Action | Act::GetsRequest | Act::Answers { .. } | Act::IsCutShort => true,
                // Without a turning point, the bug may be in any note.
                Act::Note { .. } => self.turning_point.is_none() || *act == main,
                _ => false,
            };
            if matches!(main, Act::Note { .. } | Act::Answers { .. }) {
                step.acts.retain(is_kept);
            } else if record.kind == Kind::Repair {
                step.acts.retain(|act| !matches!(act, Act::Note { .. }));
            }
        }
        short
    }

    /// The statements of the short chain. A fault whose repair has lost its line says itself when it ends.
    pub fn short_lines(&self, lines: &[Line], records: &[Record]) -> Vec<Line> {
        let indices = |line: &Line| Vec::from_iter(line.steps().iter().filter_map(|it| index_of(records, it.frame)));
        let mut short: Vec<Line> = self.short.iter().map(|index| self.shortened(lines, *index, records)).collect();
        let listed: Vec<usize> = short.iter().flat_map(indices).collect();
        for line in &mut short {
            line.remarks.retain(|remark| !matches!(remark, Remark::Ends { .. }));
            if let Subject::Steps(steps) = &mut line.subject {
                for step in steps.iter_mut().filter(|step| step.acts.iter().any(|act| matches!(act, Act::Note { .. })))
                {
                    step.acts.retain(|act| *act != Act::GetsRequest);
                }
            }
            for index in indices(line) {
                line.remarks.extend(ends_of_fault(records, index, &listed));
            }
        }
        short
    }
}

/// The lines that get a table before the failure's. A turning point has one, after its set-up. If it is not known, or
/// shares the failure's table, the last step that is known to matter takes its place.
fn tables(lines: &[Line], turn: Option<usize>, established: &[usize], records: &[Record]) -> Vec<usize> {
    let frame = |index: usize| frame_after(&lines[index], records);
    let last = lines.len() - 1;
    // The steps of nodes change cells, so they make better tables than faults of the network.
    let before = |next: usize| {
        let all: Vec<usize> = (0..next).filter(|index| frame(*index) < frame(next)).collect();
        let of_nodes: Vec<usize> = all.iter().copied().filter(|index| is_of_node(&lines[*index])).collect();
        if of_nodes.is_empty() { all } else { of_nodes }
    };
    let candidates = before(last);
    if let Some(turn) = turn.filter(|turn| frame(*turn) < frame(last)) {
        // Nothing sets the stage for the first step of a run.
        let sequels = || candidates.iter().copied().filter(|index| frame(turn) <= 1 && frame(*index) > frame(turn));
        // The first round of an exchange that repeats is easier to read than the last.
        let repeats = |index: &usize| lines[*index].remarks.iter().any(|it| matches!(it, Remark::Repeats { .. }));
        let sequel = sequels().find(repeats).or(sequels().next_back());
        return set_up(lines, turn, records).into_iter().chain([turn]).chain(sequel).collect();
    }
    let known = candidates.iter().rfind(|index| established.contains(index));
    let Some(&step) = known.or(candidates.last()) else { return Vec::new() };
    set_up(lines, step, records).into_iter().chain([step]).collect()
}

/// The tables, changed so that one of them shows each former role. Only the turning point's is more important.
fn with_former_roles(tables: Vec<usize>, lines: &[Line], roles: &[Range<usize>], records: &[Record]) -> Vec<usize> {
    let mut chosen = Vec::from_iter(tables.iter().copied().filter(|index| is_turning_point(&lines[*index])));
    for frames in roles {
        let shows_it = |index: &usize| frames.contains(&frame_after(&lines[*index], records));
        if !chosen.iter().any(shows_it) {
            chosen.extend(tables.iter().copied().chain(0..lines.len() - 1).find(shows_it));
        }
    }
    for index in tables.into_iter().rev() {
        if !chosen.contains(&index) {
            chosen.push(index);
        }
    }
    chosen.truncate(EARLIER_TABLES);
    sort_by_key(&mut chosen, |index| *index);
    chosen
}

/// The line that sets the stage for the one with the index `next`. That is the last to write a cell that `next`
/// overwrites, or else the last step at which its node is up, so that the table has the node's earlier state.
fn set_up(lines: &[Line], next: usize, records: &[Record]) -> Option<usize> {
    let frame = |index: usize| frame_after(&lines[index], records);
    let steps = |index: usize| lines[index].steps().iter().map(|step| record_at(records, step.frame));
    let earlier = || (0..next).rev().filter(|index| frame(*index) < frame(next));
    let Some(node) = main_step(&lines[next]).and_then(|step| step.node) else { return earlier().next() };
    let own = steps(next).filter(|record| record.step.node == Some(node));
    let cells: Vec<_> = own.flat_map(Record::changes).map(|change| (node, change.column)).collect();
    let is_writer = |index: &usize| steps(*index).any(|record| cells.iter().any(|cell| record.writes(*cell)));
    let shows_node = |index: &usize| is_of_node(&lines[*index]) && !is_down(node, frame(*index), records);
    earlier().find(is_writer).or_else(|| earlier().find(shows_node)).or_else(|| earlier().next())
}

fn is_down(node: NodeId, frame: usize, records: &[Record]) -> bool {
    records.iter().rfind(|record| record.frame <= frame && record.node() == Some(node)).is_some_and(Record::stops_node)
}

/// Whether a remark says what a table shows anyway, or is no part of the failing run's story.
pub(super) fn is_circumstance(remark: &Remark) -> bool {
    matches!(remark, Remark::Forced | Remark::Awaited { .. })
}

/// The act that best stands for a step: a fault itself, what a rule would prevent, or else the most important note.
pub(super) fn main_act(line: &Line, step: &StepFacts, record: &Record) -> Act {
    let is_prevented = |act: &&Act| {
        line.remarks.iter().any(|remark| {
            matches!(remark, Remark::Instead { difference: Difference::Otherwise { omits, .. }, .. } if omits.contains(act))
        })
    };
    let importance = |act: &&Act| match act {
        Act::Note { index, .. } => Some(importance_of(&record.step.notes[*index])),
        _ => None,
    };
    let acts = || step.acts.iter();
    let main = acts()
        .find(|_| record.is_outside())
        .or_else(|| acts().find(is_prevented))
        .or_else(|| acts().rev().filter(|act| importance(act).is_some()).max_by_key(importance))
        .or_else(|| acts().find(|act| matches!(act, Act::Answers { .. })));
    main.unwrap_or(&step.acts[0]).clone()
}
