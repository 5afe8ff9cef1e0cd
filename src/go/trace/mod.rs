//! Traces a failure back to the line that has written what it is about.
//!
//! Each module starts from one kind of disputed thing, such as a vote or an entry, and follows the [facts](crate::facts)
//! about that thing alone. Hints play no part. Where the facts do not single out a line, the trace has steps and no line.

mod answers;
mod entries;
mod order;
mod panics;
mod progress;
#[cfg(test)]
mod tests;
mod votes;
mod waits;

use crate::facts::{self, Event, Fact, History, Moment, Stack, Waiter};
use crate::play::{LINEARIZABLE, Record};
use crate::sources::{Place, Sources};

pub struct Step {
    pub when: Moment,
    /// What follows the node's name, without the place.
    pub text: String,
    pub at: Stack,
    /// Whether the report shows its code.
    pub has_code: bool,
}

#[derive(Default)]
pub struct Trace {
    /// The line that is established, with its callers.
    pub line: Stack,
    /// The first is the one that the failure is traced to.
    pub steps: Vec<Step>,
}

impl Trace {
    /// That of a run that has failed.
    pub fn of(record: &Record, sources: &Sources) -> Self {
        let violation = record.violation.as_ref().expect("the run has failed");
        let events = facts::read(&record.facts);
        let history = History { events: &events, servers: record.servers };
        // Such a violation has the stack of the panic, or the call of Snapshot.
        let named = || Stack(sources.places_in(&violation.text));
        let trace = match violation.property {
            "no_panic" => Some(panics::panic(history, sources, record.last_node, named())),
            "no_service_panic" | "compacted" => Some(Self { line: named(), steps: Vec::new() }),
            _ if history.all().any(|event| matches!(event.fact, Fact::Omitted)) => None,
            "one_leader" => votes::two_leaders(history),
            "same_commands" | "nothing_lost" => entries::two_commands(history),
            "applied_in_order" | "snapshots_agree" => order::misplaced(history, violation.property),
            "no_deadlock" | "no_mutual_wait" => waits::of_waiter(history, sources, Waiter::Call),
            "service_runs" => waits::of_service(history, sources),
            "progress" => progress::stall(history, record.end_ms),
            "answered" => waits::of_request(history, sources),
            LINEARIZABLE => answers::wrong_answer(history),
            _ => None,
        };
        trace.unwrap_or_default()
    }

    pub fn place(&self) -> Option<&Place> {
        self.line.0.first()
    }

    /// Establishes the line of an event, if that is known.
    fn to(event: &Event, text: impl Into<String>) -> Self {
        Self::to_line(event, &event.at, text)
    }

    fn to_line(event: &Event, line: &Stack, text: impl Into<String>) -> Self {
        Self { line: line.clone(), steps: Vec::new() }.with_code(event, line, text)
    }

    /// Has a step, and no line.
    fn near(event: &Event, text: impl Into<String>) -> Self {
        Self::default().with(event, text)
    }

    /// Adds a step that connects the line to the failure.
    fn with(mut self, event: &Event, text: impl Into<String>) -> Self {
        self.steps.push(Step { when: event.when, text: text.into(), at: event.at.clone(), has_code: false });
        self
    }

    /// Adds a step whose line has written the same thing.
    fn with_code(mut self, event: &Event, at: &Stack, text: impl Into<String>) -> Self {
        self.steps.push(Step { when: event.when, text: text.into(), at: at.clone(), has_code: true });
        self
    }
}
