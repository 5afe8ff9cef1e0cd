//! Quotes the code that a step of a JavaScript plug-in has run.

use consensus_lab_engine::lab::Explanation;
use consensus_lab_engine::lab::chain_statement::Remark;
use consensus_lab_engine::lab::failure_step::{FailureStep, SourceLine, StepsKind};

use crate::output::one_line;

/// Up to this many lines between two that did something are quoted too. They have the conditions.
const GAP_LINES_MAX: u32 = 4;
const CODE_CHARS_MAX: usize = 140;

/// The code of the turning point, of the step that drops the work, or else of the failing step, under a heading; empty if it is not known.
pub fn of_decisive_step(explanation: &Explanation) -> Vec<String> {
    let decisive = turning_point(explanation).or_else(|| dropping(explanation)).or_else(|| last_handler(explanation));
    let Some((step, which)) = decisive else { return Vec::new() };
    let mut traced = Vec::from_iter(&step.source);
    traced.sort_by_key(|it| (it.file != step.source[0].file, &it.file, it.line));
    let mut lines = Vec::from_iter(traced.chunk_by(|one, other| one.file == other.file).flat_map(quote));
    if !lines.is_empty() {
        lines.insert(0, format!("The code of {which} ({}), with > where it acts:", explanation.place_of_step(step)));
    }
    lines
}

fn turning_point(explanation: &Explanation) -> Option<(&FailureStep, String)> {
    let mut remarks = explanation.statements.lines.iter().flat_map(|line| &line.remarks);
    let frame = remarks.find_map(|remark| match remark {
        Remark::Instead { frame, .. } => Some(*frame),
        _ => None,
    })?;
    let step = explanation.steps.iter().find(|step| step.frame == frame && !step.source.is_empty())?;
    Some((step, "the mistake".to_owned()))
}

fn dropping(explanation: &Explanation) -> Option<(&FailureStep, String)> {
    let is_it = |step: &&FailureStep| Some(step.frame) == explanation.dropped_frame && !step.source.is_empty();
    Some((explanation.steps.iter().find(is_it)?, "the step that drops the work".to_owned()))
}

/// A fault or a deadline runs no code, so this is the last step that does. After a stall, the node that is stuck comes
/// first.
fn last_handler(explanation: &Explanation) -> Option<(&FailureStep, String)> {
    let is_stall = explanation.steps_kind == StepsKind::Liveness;
    let marked = explanation.steps.iter().rfind(|step| step.changes.iter().any(|change| change.is_violating));
    let stuck = marked.map(|step| &step.node).or(explanation.nodes.first());
    let traced = explanation.steps.iter().filter(|step| !step.source.is_empty());
    let step = traced.max_by_key(|step| is_stall && stuck == Some(&step.node))?;
    let is_failing = step.frame == explanation.frame && !is_stall;
    Some((step, if is_failing { "the failing step".to_owned() } else { format!("the last handler at {}", step.node) }))
}

/// `traced` are lines of one file, in ascending order.
fn quote(traced: &[&SourceLine]) -> Vec<String> {
    let texts = Vec::from_iter(traced[0].code.text.lines());
    let mut lines = Vec::new();
    let mut previous = None;
    for same in traced.chunk_by(|one, other| one.line == other.line) {
        let line = same[0].line;
        if !(1..=texts.len()).contains(&(line as usize)) {
            continue;
        }
        let numbered = |sign: char, line: u32| format!("  {sign} {line:>4} | {}", shown(texts[line as usize - 1]));
        match previous.replace(line) {
            None => lines.extend(same[0].file.iter().map(|file| format!("  {file}"))),
            Some(previous) if line - previous > GAP_LINES_MAX + 1 || same[0].kind == "handler" => {
                lines.push("       …".to_owned())
            }
            Some(previous) => lines.extend((previous + 1..line).map(|between| numbered(' ', between))),
        }
        lines.push(numbered('>', line));
    }
    lines
}

/// A bounded line without control characters, which keeps its indentation.
fn shown(code: &str) -> String {
    let code = code.replace('\t', "  ");
    let mut chars = code.chars();
    let mut start = String::from_iter(chars.by_ref().take(CODE_CHARS_MAX));
    start.extend(chars.next().map(|_| '…'));
    " ".repeat(start.chars().take_while(|sign| *sign == ' ').count()) + &one_line(start.trim())
}
