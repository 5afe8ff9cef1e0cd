//! Writes the rows of a failure that no rule prevents as text for the terminal.

use consensus_lab_api::inspector::LINE_KINDS;
use consensus_lab_api::view::list_of;
use consensus_lab_engine::lab::Explanation;
use consensus_lab_engine::lab::failure_step::{FailureStep, Field, InputKind, StepChange, StepMessage, StepsKind};

use super::abridged::{changed_parts, shortened};

/// A step as text.
pub struct Row {
    /// Its number as on the page, and its time unless time stands still.
    pub place: String,
    /// The node and its input.
    pub heading: String,
    /// What it does, and on which lines.
    pub details: Vec<String>,
    /// Whether it causes the failure.
    pub is_failing: bool,
    /// Whether it drops the work that the cluster then waits for.
    pub drops_work: bool,
}

/// The steps that are printed in place of the chain. If a rule prevents the failure, the chain is printed and this is empty.
pub fn shown(explanation: &Explanation) -> &[FailureStep] {
    if explanation.rules.is_empty() { &explanation.steps } else { &[] }
}

pub fn of(explanation: &Explanation) -> Vec<Row> {
    let row = |step: &FailureStep| Row {
        place: explanation.place_of_step(step),
        heading: heading(step, explanation.start_frame),
        details: details(step),
        is_failing: step.frame == explanation.frame && explanation.steps_kind != StepsKind::Liveness,
        drops_work: explanation.dropped_frame == Some(step.frame),
    };
    shown(explanation).iter().map(row).collect()
}

fn heading(step: &FailureStep, start_frame: usize) -> String {
    let input = &step.input;
    if matches!(input.kind, InputKind::Fault | InputKind::Other) {
        return input.text.clone();
    }
    let fields: Vec<String> = input.fields.iter().map(Field::to_string).collect();
    let mut heading = format!("{}: {}{}", step.node, input.text, in_parentheses(&fields.join(", ")));
    if let Some(frame) = input.sent_frame.filter(|frame| *frame > start_frame) {
        heading += &format!(", sent in step {}", frame - start_frame);
    }
    if step.repeats > 0 {
        heading += &format!(" (repeats {} times)", step.repeats);
    }
    heading
}

fn in_parentheses(text: &str) -> String {
    if text.is_empty() { String::new() } else { format!(" ({})", shortened(text)) }
}

fn details(step: &FailureStep) -> Vec<String> {
    let change = |it: &StepChange| {
        let [before, after] = changed_parts(&it.before, &it.after);
        format!("{}: {before} → {after}{}", it.title, if it.is_violating { " ✗" } else { "" })
    };
    let message = |it: &StepMessage| format!("Sends {}{} to {}", it.kind, in_parentheses(&it.text), list_of(&it.to));
    let mut details = vec![Vec::from_iter(step.changes.iter().map(change)).join(" · ")];
    details.extend(step.messages.iter().map(message));
    details.extend(step.replies.iter().map(|reply| format!("Answers {}", shortened(reply))));
    details.push(step.notes.join(" "));
    details.push(source_lines(step));
    details.retain(|detail| !detail.is_empty());
    details
}

/// "Lines: handler 25 · write 27 · save 28 · send 29". Calls are left to the page and the JSON, unless the step
/// throws. In a bundle, a line has its file in front whenever that changes.
fn source_lines(step: &FailureStep) -> String {
    let throws = step.source.iter().any(|it| it.kind == "throw");
    let mut parts = Vec::new();
    let mut last_file = None;
    for kind in LINE_KINDS.into_iter().filter(|kind| throws || *kind != "call") {
        let mut lines = Vec::new();
        for it in step.source.iter().filter(|it| it.kind == kind) {
            match it.file.as_ref().filter(|file| last_file != Some(*file)) {
                Some(file) => lines.push(format!("{file}:{}", it.line)),
                None => lines.push(it.line.to_string()),
            }
            last_file = it.file.as_ref();
        }
        if !lines.is_empty() {
            parts.push(format!("{kind} {}", lines.join(", ")));
        }
    }
    if parts.is_empty() { String::new() } else { format!("Lines: {}", parts.join(" · ")) }
}
