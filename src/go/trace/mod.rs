//! Traces a failure back to the line that has written what it is about.
//!
//! Each module starts from one kind of disputed thing, such as a vote or an entry, and follows the [facts](crate::facts)
//! about that thing alone. Hints play no part.
//!
//! A line is established only if the facts show that it has broken a rule. A line at which a check has merely failed, or
//! whose input the adapter could not check, is where the failure shows. A trace may also have steps and no line.

mod answers;
mod disks;
mod entries;
mod order;
mod panics;
mod progress;
mod receipts;
mod senders;
#[cfg(test)]
mod tests;
mod votes;
mod waits;

use crate::facts::{self, Event, Fact, History, Moment, Stack, select};
use crate::play::{COMPACTED, LINEARIZABLE, Record};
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
    /// The line that the report names, with its callers.
    pub line: Stack,
    /// Whether that line has demonstrably broken a rule. Otherwise the failure only shows there.
    pub is_established: bool,
    /// The first is usually the one that has run that line.
    pub steps: Vec<Step>,
    /// The other goroutines of a server that is stuck.
    pub blocked: Vec<Step>,
    /// Whether the line sends a request or a reply, which the lines above it have put together.
    pub is_message: bool,
}

impl Trace {
    /// That of a run that has failed.
    pub fn of(record: &Record, sources: &Sources) -> Self {
        let violation = record.violation.as_ref().expect("the run has failed");
        let mut events = facts::read(&record.facts);
        for event in &mut events {
            senders::skip_wrapper(event, sources);
        }
        let history = History { events: &events, servers: record.servers };
        // Such a violation has the stack of the panic, or the call of Snapshot.
        // After a colon comes the student's own message.
        let named = || Stack(sources.places_in(violation.text.split(": ").next().unwrap_or_default()));
        let end = Moment { frame: record.frames, time_ms: record.end_ms, node: record.last_node, id: 0 };
        let trace = match violation.property {
            "no_panic" => Some(panics::panic(history, sources, end, named())),
            // The service may be right to call Snapshot as it does, and Raft wrong to keep its log.
            COMPACTED if record.has_snapshot => last_snapshot(history),
            "no_service_panic" | COMPACTED => Some(Self { line: named(), ..Self::default() }),
            _ if history.all().any(|event| matches!(event.fact, Fact::Omitted)) => None,
            "one_leader" => votes::two_leaders(history),
            "same_commands" | "nothing_lost" => entries::two_commands(history),
            "applied_in_order" | "snapshots_agree" => {
                order::misplaced(history, violation.property).or_else(|| disks::torn_restart(history, end.node))
            }
            "no_deadlock" => waits::of_call(history, sources),
            // Raft and the service wait for each other, and either could give way.
            "no_mutual_wait" => waits::of_call(history, sources).map(|trace| trace.established_if(false)),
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

    fn to_message(event: &Event, text: String) -> Self {
        Self { is_message: true, ..Self::to(event, text) }
    }

    fn to_line(event: &Event, line: &Stack, text: impl Into<String>) -> Self {
        Self { line: line.clone(), is_established: !line.0.is_empty(), ..Self::default() }.with_code(event, line, text)
    }

    /// Names the line of an event as the place where the failure shows.
    fn shows_at(event: &Event, text: impl Into<String>) -> Self {
        Self::to(event, text).established_if(false)
    }

    /// Without the evidence, the line is only where the failure shows.
    fn established_if(self, has_evidence: bool) -> Self {
        Self { is_established: self.is_established && has_evidence, ..self }
    }

    /// Gives way to `cause`, if there is one. This trace's steps then only follow from that.
    fn unless(self, cause: Option<Self>) -> Self {
        let Some(mut cause) = cause else { return self };
        cause.steps.extend(self.steps.into_iter().map(|step| Step { has_code: false, ..step }));
        cause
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
    fn with_code(self, event: &Event, at: &Stack, text: impl Into<String>) -> Self {
        self.with_step(event.when, at, text)
    }

    fn with_step(mut self, when: Moment, at: &Stack, text: impl Into<String>) -> Self {
        self.steps.push(Step { when, text: text.into(), at: at.clone(), has_code: true });
        self
    }
}

fn last_snapshot(history: History<'_>) -> Option<Trace> {
    let (event, index) = select!(history.all(), Fact::Snapshot { index, .. } => index).next_back()?;
    Some(Trace::near(event, format!("makes the run’s last call of Snapshot, for index {index}")))
}
