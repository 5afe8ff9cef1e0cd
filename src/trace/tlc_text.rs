//! The counterexample in what TLC prints, also with `-tool`. Lines outside its states are skipped.
//!
//! ```text
//! Error: Invariant OneLeader is violated.
//! State 1: <Initial predicate>
//! /\ term = (n1 :> 0 @@ n2 :> 0)
//!
//! State 2: <Elect(n1) line 9, col 5 to line 11, col 20 of module Vote>
//! /\ term = (n1 :> 1 @@ n2 :> 0)
//!
//! Back to state 1: <Reset line 13, col 5 to line 14, col 9 of module Vote>
//! ```

use super::document::{Document, IndexedState, Status};
use super::tlc::recorded_by_tlc;
use super::{STATES_MAX, TraceError};

const INITIAL_VIOLATION: &str = " is violated by the initial state:";

/// Whether some line starts a state. `isTrace` in the page has the same rule.
pub fn has_states(text: &str) -> bool {
    text.lines().any(|line| matches!(Heading::read(line), Some(Heading::State(..) | Heading::OnlyState)))
}

enum Heading<'t> {
    /// Its number from 1, and what stands between the angle brackets.
    State(usize, &'t str),
    /// The initial state violates an invariant, and has no heading of its own.
    OnlyState,
    /// The behaviour goes on with the state of this number.
    Back(usize),
    Stuttering,
}

impl<'t> Heading<'t> {
    fn read(line: &'t str) -> Option<Self> {
        let line = line.trim_matches([' ', '\t', '\r', '\n', '\u{feff}']);
        if line.trim_start_matches("Error: ").starts_with("Invariant ") && line.ends_with(INITIAL_VIOLATION) {
            return Some(Self::OnlyState);
        }
        let numbered = line.trim_start_matches("State ").split_once(": ");
        let numbered = numbered.and_then(|(number, rest)| Some((number.parse().ok()?, rest)));
        let rest = numbered.map_or(line, |(_, rest)| rest);
        if let Some(target) = rest.strip_prefix("Back to state") {
            // With `-tool`, the target is the number at the start of the line.
            let own = target.trim_start().split(|c: char| !c.is_ascii_digit()).next()?.parse().ok();
            return own.or(numbered.map(|(number, _)| number)).map(Self::Back);
        }
        match numbered? {
            (_, "Stuttering") => Some(Self::Stuttering),
            (number, rest) => Some(Self::State(number, rest.strip_prefix('<')?.strip_suffix('>')?)),
        }
    }
}

/// Indexes the first behaviour in the text.
pub fn read(text: &str) -> Result<Document, TraceError> {
    let mut document = Document { status: Status::Violation, is_tla: true, ..recorded_by_tlc() };
    let (mut next, mut error) = (0, None);
    for line in text.split_inclusive('\n') {
        let at = next;
        next += line.len();
        let count = document.states.len();
        error = error.or(line.trim().strip_prefix("Error: ").filter(|_| count == 0));
        match Heading::read(line) {
            None => {}
            Some(Heading::State(1, _) | Heading::OnlyState) if count > 0 => document.others += 1,
            Some(_) if document.others > 0 => {}
            Some(_) if count >= STATES_MAX => {
                return Err(TraceError::at(text, at, format!("The trace has more than {STATES_MAX} states.")));
            }
            Some(Heading::OnlyState) => document.states.push(IndexedState { at: next, ..IndexedState::default() }),
            Some(Heading::State(number, _)) if number != count + 1 => {
                return Err(TraceError::at(text, at, format!("Expected state {} here, not {number}.", count + 1)));
            }
            Some(Heading::State(number, label)) => {
                if let Some((_, module)) = label.rsplit_once(" of module ").filter(|_| document.source.is_empty()) {
                    document.source = module.to_owned();
                }
                let action = label.rsplit_once(" line ").map_or(label, |(before, _)| before);
                let action = action.rsplit_once(" line ").map_or(action, |(name, _)| name);
                let action = (number > 1).then(|| action.to_owned());
                document.states.push(IndexedState { at: next, action, parameters: Vec::new() });
            }
            Some(Heading::Back(number)) if (1..=count).contains(&number) => document.loops_to = Some(number - 1),
            Some(Heading::Back(number)) => {
                return Err(TraceError::at(text, at, format!("There is no state {number}.")));
            }
            Some(Heading::Stuttering) => document.loops_to = count.checked_sub(1),
        }
    }
    if let Some(error) = error.filter(|error| !error.starts_with("The behavior")) {
        document.notices.push(format!("TLC reports: {}.", error.trim_end_matches([':', '.'])));
        if !error.contains("violated") {
            document.status = Status::Failed;
        }
    }
    Ok(document)
}
