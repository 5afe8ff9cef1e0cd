//! Reads the trace that etcd's raft logs when it is built with the tag `with_tla`, into a table with a row per node.
//!
//! State 0 is empty, and each event adds one state. Node ids are kept as text, because they have up to 64 bits.

use std::collections::VecDeque;

use super::event::{COMMIT, EtcdEvent, LENGTH, MEMBERS, Message, ROLE, Role, TERM, VOTE};
use super::invariants::Checker;
use super::table::{CellValue, Trace, TraceColumn, TraceEnvelope, TraceState};
use super::{NOT_A_TRACE, ROWS_MAX, TraceError, log_lines};
use crate::collections::SortedMap;

/// The title and help text of each column.
const COLUMNS: [(&str, &str); 6] = [
    ("Role", "○ follower, ◔ pre-candidate, ◑ candidate or ♛ leader."),
    ("Term", "The node’s current term."),
    ("Voted for", "The candidate that the node voted for in its current term."),
    ("Commit", "The highest index that the node knows to be committed."),
    ("Length", "The index of the last entry in the node’s log."),
    ("Members", "The voters in the node’s configuration; in a joint configuration, the new and the old ones."),
];

pub fn read(text: &str) -> Result<Trace, TraceError> {
    let columns = COLUMNS.map(|(title, help)| TraceColumn { title: title.to_owned(), help: help.to_owned() });
    let mut table = Trace::new("Trace of etcd’s raft".to_owned(), columns.into(), Vec::new());
    table.moments.push(TraceState { sentence: "Nothing has happened yet.".to_owned(), ..TraceState::default() });
    let (mut log, mut checker) = (Log::default(), Checker::default());
    let read = log_lines::read(text, &mut |text, json, line| {
        let mut row_of = |id: &str, at: usize| log.row_of(id, &mut table).map_err(|why| TraceError::at(text, at, why));
        let mut event = EtcdEvent::read(text, json, line, &mut row_of)?;
        event.follow(log.last.get(&event.node));
        log.add(&event, &mut table).map_err(|why| TraceError::at(text, json.at, why))?;
        checker.see(&event, &table);
        Ok(event.record(&table.rows))
    })?;
    if table.moments.len() == 1 {
        return Err(TraceError::at(text, 0, NOT_A_TRACE));
    }
    table.notices.extend(read.foreign);
    table.doubt = read.damaged;
    table.kept = read.kept;
    checker.finish(&mut table);
    Ok(table)
}

#[derive(Default)]
struct Log {
    /// The last event of each node.
    last: SortedMap<u16, EtcdEvent>,
    /// The row of each node id.
    nodes: SortedMap<String, u16>,
    /// The indices of the messages in flight, by all their logged fields.
    in_flight: SortedMap<String, VecDeque<usize>>,
}

impl Log {
    /// Appends the state after an event.
    fn add(&mut self, event: &EtcdEvent, table: &mut Trace) -> Result<(), String> {
        let was = self.last.insert(event.node, event.clone());
        table.add_state(TraceState {
            sentence: sentence(event, was.as_ref(), &table.rows),
            reasons: vec![format!("Line {}: {}.", event.line, event.name)],
            row: Some(event.node),
            mark: mark(event, was.as_ref()),
        })?;
        for (column, shown) in cells(event) {
            table.put(event.node.into(), column.into(), shown)?;
        }
        self.post(event, table);
        Ok(())
    }

    /// The row of a node, which is added when its id first appears.
    fn row_of(&mut self, id: &str, table: &mut Trace) -> Result<u16, String> {
        if let Some(row) = self.nodes.get(id) {
            return Ok(*row);
        }
        if table.rows.len() >= ROWS_MAX {
            return Err(format!("The log has more than {ROWS_MAX} nodes."));
        }
        let row = table.add_row(id.to_owned()) as u16;
        self.nodes.insert(id.to_owned(), row);
        Ok(row)
    }

    /// Records a sent message, or matches a received one with the oldest equal message in flight.
    fn post(&mut self, event: &EtcdEvent, table: &mut Trace) {
        let Some(message) = &event.message else { return };
        let now = table.moments.len() - 1;
        let Message { kind, term, from, to, entries, log_term, index, commit, is_refusal } = message;
        let key = format!("{kind} {term} {from} {to} {entries} {log_term} {index} {commit} {is_refusal}");
        if event.is_send() {
            let label = message.label();
            let envelope = TraceEnvelope { kind: kind.clone(), label, from: *from, to: *to, sent: now, arrived: None };
            self.in_flight.get_or_insert_with(key, VecDeque::new).push_back(table.envelopes.len());
            table.envelopes.push(envelope);
        } else if event.is_receive() {
            match self.in_flight.get_mut(&key).and_then(VecDeque::pop_front) {
                Some(envelope) => table.envelopes[envelope].arrived = Some(now),
                None => table.moments[now].reasons.push("It is a duplicate, or no earlier line sends it.".to_owned()),
            }
        }
    }
}

/// The node's cells after an event.
fn cells(event: &EtcdEvent) -> [(u16, CellValue); COLUMNS.len()] {
    let (role, tone) = match event.role {
        Role::Follower => ("○ follower", "follower"),
        Role::PreCandidate => ("◔ pre-candidate", "candidate"),
        Role::Candidate => ("◑ candidate", "candidate"),
        Role::Leader => ("♛ leader", "leader"),
    };
    let number = |number: u64| CellValue::word(number.to_string());
    let vote = if event.vote.is_empty() { "–" } else { &event.vote };
    let [new, old] = &event.members;
    let parts: Vec<&String> = new.iter().chain(old.iter().filter(|old| !new.contains(old))).collect();
    let mut members = new.join(" ");
    if !old.is_empty() {
        members = format!("{members} (before: {})", old.join(" "));
    }
    [
        (ROLE, CellValue { tone, ..CellValue::word(role) }),
        (TERM, number(event.term)),
        (VOTE, CellValue::word(vote)),
        (COMMIT, number(event.commit)),
        (LENGTH, number(event.length)),
        (
            MEMBERS,
            CellValue { parts: parts.iter().map(|part| part.as_str().into()).collect(), ..CellValue::word(members) },
        ),
    ]
}

/// What happened, in a sentence with the node as its subject.
fn sentence(event: &EtcdEvent, was: Option<&EtcdEvent>, rows: &[String]) -> String {
    let name = |row: u16| rows.get(usize::from(row)).map_or("?", |name| &**name);
    let EtcdEvent { term, commit, length, .. } = event;
    let what = match (&*event.name, &event.message) {
        ("InitState", _) if was.is_some() => "restarts".to_owned(),
        ("InitState", _) => "starts".to_owned(),
        _ if event.is_loading => "loads its configuration".to_owned(),
        ("BecomeFollower", _) if event.is_start => format!("has loaded its state, and is a follower in term {term}"),
        ("BecomeFollower", _) => format!("is a follower in term {term}"),
        ("BecomeCandidate", _) => format!("becomes a candidate in term {term}"),
        ("BecomeLeader", _) => format!("leads term {term}"),
        ("Commit", _) => format!("has commit index {commit}"),
        ("Replicate", _) => match was.filter(|was| was.length < *length) {
            Some(was) => format!("has appended entries {} to {length}", was.length + 1),
            None => "appends an entry".to_owned(),
        },
        ("ChangeConf", _) => "proposes a configuration change".to_owned(),
        ("ApplyConfChange", _) => "applies a configuration change".to_owned(),
        ("Ready", _) => "passes a Ready to its application".to_owned(),
        (_, Some(message)) if event.is_send() => format!("sends {} to {}", message.kind, name(message.to)),
        (_, Some(message)) => format!("receives {} from {}", message.kind, name(message.from)),
        (other, None) => format!("logs {other}"),
    };
    format!("Node {} {what}.", name(event.node))
}

fn mark(event: &EtcdEvent, was: Option<&EtcdEvent>) -> &'static str {
    let changed = |differs: fn(&EtcdEvent, &EtcdEvent) -> bool| was.is_some_and(|was| differs(was, event));
    if event.is_loading || event.is_start {
        if event.name == "InitState" && was.is_some() { "repair" } else { "" }
    } else if event.role == Role::Leader && was.is_none_or(|was| was.role != Role::Leader) {
        "leader"
    } else if changed(|was, now| was.members != now.members) {
        "membership"
    } else if changed(|was, now| was.commit < now.commit) {
        "commit"
    } else {
        ""
    }
}
