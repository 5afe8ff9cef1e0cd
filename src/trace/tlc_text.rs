//! The counterexample in what TLC prints, also with `-tool`. Lines outside its states are skipped, unless they
//! look like a part of one: a state that went missing would put the violation on the wrong one.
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

use super::document::{Document, Format, IndexedState, Status};
use super::tla::read_state;
use super::tlc::{EXCERPT_STARTS, FIRST_NUMBER, recorded_by_tlc};
use super::{STATES_MAX, TraceError};

const INITIAL_VIOLATION: &str = " is violated by the initial state:";
/// With `-tool`, each message is between two lines that start with this.
const TOOL_MARK: &str = "@!@!@";
/// How many lines a wrapped heading may have.
const HEADING_LINES_MAX: usize = 20;
/// An error of TLC is quoted up to this length, in characters. It may go on with a whole stack trace.
const ERROR_CHARS_MAX: usize = 300;

/// Whether some line starts a state. `isTrace` in the page has the same rule.
pub fn has_states(text: &str) -> bool {
    text.lines().any(|line| matches!(Heading::read(line), Some(Heading::State(_) | Heading::OnlyState)))
}

/// What a logger has put before this line, if the rest is unmistakably TLC's.
pub fn log_prefix(line: &str) -> Option<&str> {
    let heading = |start| line.find(start).filter(|at| has_states(&line[*at..]));
    let at = line.find(TOOL_MARK).or_else(|| heading("State ")).or_else(|| heading("Error: "))?;
    Some(trimmed(&line[..at])).filter(|prefix| !prefix.contains('"'))
}

enum Heading {
    /// With its number, from 1.
    State(usize),
    /// The initial state violates an invariant, and has no heading of its own.
    OnlyState,
    /// The behaviour goes on with the state of this number.
    Back(Option<usize>),
    Stuttering,
}

impl Heading {
    fn read(line: &str) -> Option<Self> {
        let line = trimmed(line);
        let error = line.trim_start_matches("Error: ");
        if (error.starts_with("Invariant ") || error.starts_with("Property ")) && line.ends_with(INITIAL_VIOLATION) {
            return Some(Self::OnlyState);
        }
        let numbered = line.trim_start_matches("State ").split_once(": ");
        let numbered = numbered.and_then(|(number, rest)| Some((number.parse().ok()?, rest.trim_start())));
        let rest = numbered.map_or(line, |(_, rest)| rest);
        if let Some(target) = rest.strip_prefix("Back to state") {
            // With `-tool`, the target is the number at the start of the line.
            let own = target.trim_start().split(|c: char| !c.is_ascii_digit()).next()?.parse().ok();
            return Some(Self::Back(own.or(numbered.map(|(number, _)| number))));
        }
        let (number, rest) = numbered?;
        if rest.starts_with("Stuttering") {
            Some(Self::Stuttering)
        } else {
            rest.starts_with('<').then_some(Self::State(number))
        }
    }
}

fn trimmed(line: &str) -> &str {
    line.trim_matches([' ', '\t', '\r', '\n'])
}

/// The line at a byte offset, with its line break.
fn line_at(text: &str, at: usize) -> &str {
    text[at..].split_inclusive('\n').next().unwrap_or_default()
}

/// The variable of a line like `/\ x = 1` or `x = 1`.
fn assigned(line: &str) -> Option<&str> {
    let name = trimmed(line).trim_start_matches("/\\").split_once('=')?.0.trim();
    (!name.is_empty() && is_word(name)).then_some(name)
}

fn is_word(text: &str) -> bool {
    text.chars().all(|c| c.is_alphanumeric() || c == '_')
}

/// Indexes the first behaviour in the text.
pub fn read(text: &str) -> Result<Document, TraceError> {
    let document =
        Document { status: Status::Violation, first_number: FIRST_NUMBER, ..recorded_by_tlc(Format::TlcText) };
    let mut reader = Reader { text, next: 0, document, variables: Vec::new(), is_over: false };
    while reader.next < text.len() {
        reader.read_line()?;
    }
    let mut document = reader.document;
    let start = document.states.first().map_or(0, |state| state.at);
    let cause = |error: String| (title_of(&error), error.trim_end_matches([':', '.']).to_owned());
    document.cause = last_error(&text[..start]).map(cause);
    Ok(document)
}

struct Reader<'t> {
    text: &'t str,
    /// The offset of the next line.
    next: usize,
    document: Document,
    /// The variables of the first state.
    variables: Vec<String>,
    /// Whether TLC has gone on to another error, which may print variables too.
    is_over: bool,
}

impl Reader<'_> {
    /// The number that the next state must have.
    fn next_number(&self) -> usize {
        self.document.first_number + self.document.states.len()
    }

    fn read_line(&mut self) -> Result<(), TraceError> {
        let (text, at) = (self.text, self.next);
        let line = line_at(text, at);
        self.next += line.len();
        let count = self.document.states.len();
        let refuse = |message: String| Err(TraceError::at(text, at, message));
        let heading = Heading::read(line);
        if let Some(Heading::State(number)) = heading
            && count == 0
            && EXCERPT_STARTS.contains(&number)
        {
            self.document.first_number = number;
        }
        let next = self.next_number();
        let is_unlabelled = count > 0 && !self.is_over && trimmed(line) == format!("State {next}:");
        match heading.or(is_unlabelled.then_some(Heading::State(next))) {
            Some(Heading::State(1) | Heading::OnlyState) if count > 0 => self.document.others += 1,
            _ if self.document.others > 0 => {}
            None if count == 0 || self.is_over => {}
            None if error_start(line).is_some() => self.is_over = true,
            None if self.is_part_of_state(line) => {
                let heading = format!("State {next}: <Action>");
                return refuse(format!("This line belongs to no state. Expected a heading like “{heading}”."));
            }
            None => {}
            Some(Heading::State(_)) if count >= STATES_MAX => {
                return refuse(format!("The trace has more than {STATES_MAX} states."));
            }
            Some(Heading::OnlyState) => self.add_state(self.next, None)?,
            Some(Heading::State(number)) if number != next => {
                return refuse(format!("Expected state {next} here, not {number}."));
            }
            Some(Heading::State(number)) => {
                let Some(body) = body_start(text, at) else {
                    return refuse(format!(
                        "Expected the variables of state {number} after this. Is the text cut off?"
                    ));
                };
                let heading = text[at..body].split_whitespace().collect::<Vec<_>>().join(" ");
                if let Some((_, rest)) = heading.split_once(" of module ").filter(|_| self.document.source.is_empty()) {
                    self.document.source = rest.split('>').next().unwrap_or_default().replace(' ', "");
                }
                self.add_state(body, action_of(&heading).filter(|_| number > 1))?;
            }
            Some(_) if count == 0 => {}
            Some(Heading::Back(Some(number))) if (FIRST_NUMBER..next).contains(&number) => {
                self.document.loops_to = Some(number);
                self.document.loop_action = action_of(trimmed(line));
            }
            Some(Heading::Back(Some(number))) => return refuse(format!("There is no state {number}.")),
            Some(Heading::Back(None)) => return refuse("Expected the number of a state in this line.".to_owned()),
            Some(Heading::Stuttering) => {
                self.document.loops_to = Some(next - 1);
                self.document.ends_stuttering = true;
            }
        }
        Ok(())
    }

    /// Adds the state whose variables start at this offset, and moves to the line after them.
    fn add_state(&mut self, at: usize, action: Option<String>) -> Result<(), TraceError> {
        let (state, end) = read_state(self.text, at)?;
        if self.document.states.is_empty() {
            self.variables = state.iter().map(|(name, _)| name.to_string()).collect();
        }
        self.document.states.push(IndexedState { at, action, parameters: Vec::new() });
        self.next = end + line_at(self.text, end).len();
        let following = trimmed(line_at(self.text, self.next));
        if !following.is_empty() && is_word(following) {
            let message =
                "This looks like the rest of the value before it. Join the two lines, or leave one empty between them.";
            return Err(TraceError::at(self.text, self.next, message));
        }
        // With `-difftrace` a state has only the variables that changed, but then TLC's summary follows.
        self.document.is_cut_off = state.len() < self.variables.len() && self.text[end..].trim_start().is_empty();
        Ok(())
    }

    /// Whether a line between states has the heading of the next one, or a variable.
    fn is_part_of_state(&self, line: &str) -> bool {
        let is_variable = |name: &str| self.variables.iter().any(|variable| variable == name);
        let unprefixed = line.find("/\\").map_or(line, |at| &line[at..]);
        assigned(unprefixed).is_some_and(is_variable)
            || line.to_ascii_lowercase().contains(&format!("state {}:", self.next_number()))
    }
}

/// Where the variables start after the heading at this offset, which may be wrapped or annotated.
fn body_start(text: &str, heading: usize) -> Option<usize> {
    let mut at = heading;
    for line in text[heading..].split_inclusive('\n').take(HEADING_LINES_MAX) {
        if at > heading && (Heading::read(line).is_some() || line.contains(TOOL_MARK)) {
            return None;
        }
        if assigned(line).is_some() {
            return Some(at);
        }
        // A paragraph that was filled again has its first variable in the heading's line.
        if let Some(offset) = line.find("/\\") {
            return Some(at + offset);
        }
        at += line.len();
    }
    None
}

/// The action in a heading like `State 2: <Elect(n1) line 9, col 5 to line 11, col 20 of module Vote>`.
fn action_of(heading: &str) -> Option<String> {
    let label = heading.split_once('<')?.1;
    let label = label.rsplit_once('>').map_or(label, |(label, _)| label);
    let is_position = |at: &usize| label[at + " line ".len()..].starts_with(|c: char| c.is_ascii_digit());
    let end = label.match_indices(" line ").map(|(at, _)| at).find(is_position);
    Some(label[..end.unwrap_or(label.len())].to_owned())
}

/// The start of an error's text, if one begins in this line. With `-tool` it is in the next line.
fn error_start(line: &str) -> Option<&str> {
    let line = trimmed(line);
    let severity = line.strip_prefix(TOOL_MARK).and_then(|rest| rest.strip_prefix("STARTMSG ")?.split_once(':'));
    if severity.is_some_and(|(_, rest)| rest.starts_with("1 ")) { Some("") } else { line.strip_prefix("Error: ") }
}

/// The last error in the text before a behaviour, except for the one that only announces it.
fn last_error(text: &str) -> Option<String> {
    let mut last = None;
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        let Some(start) = error_start(line).or(trimmed(line).ends_with(INITIAL_VIOLATION).then_some(line)) else {
            continue;
        };
        let mut words: Vec<&str> = start.split_whitespace().collect();
        let goes_on = |line: &&str| {
            let is_other = line.contains(TOOL_MARK) || error_start(line).is_some();
            !trimmed(line).is_empty() && !is_other && !matches!(Heading::read(line), Some(Heading::State(_)))
        };
        while let Some(line) = lines.next_if(goes_on) {
            words.extend(line.split_whitespace());
        }
        let mut error = words.join(" ");
        if let Some((end, _)) = error.char_indices().nth(ERROR_CHARS_MAX) {
            error.replace_range(end.., "…");
        }
        if !error.is_empty() && !error.starts_with("The behavior") && !error.starts_with("The following behavior") {
            last = Some(error);
        }
    }
    last
}

/// The kind of property that an error of TLC is about.
fn title_of(error: &str) -> &'static str {
    if error.starts_with("Deadlock") {
        "Deadlock freedom"
    } else if error.contains("first argument of Assert") {
        "Assertion"
    } else if !error.contains(" violated") {
        "Error-free evaluation"
    } else if error.starts_with("Invariant ") {
        "Invariant"
    } else {
        "Property"
    }
}
