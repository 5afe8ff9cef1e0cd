//! The log of etcd's raft, as its builds with the tag `with_tla` write it: lines of JSON come in, a table of the nodes
//! goes out, with their messages and what Raft says of them.
//!
//! Source: `state_trace.go` of go.etcd.io/raft. Each line is a state here, after one in which nothing has happened yet;
//! so the number of a state is that of its line, unless others stand between. Ids are texts: they have up to 64 bits.

use std::collections::VecDeque;

use super::event::{COMMIT, EtcdEvent, LENGTH, MEMBERS, Message, ROLE, Role, TERM, VOTE};
use super::json::{Json, Reader, Value};
use super::laws::Laws;
use super::table::{Shown, Trace, TraceColumn, TraceEnvelope, TraceState};
use super::{ROWS_MAX, TraceError};
use crate::collections::SortedMap;

/// The columns, in this order.
const COLUMNS: [(&str, &str); 6] = [
    ("Role", "○ follower, ◔ pre-candidate, ◑ candidate or ♛ leader."),
    ("Term", "The latest election of which the node knows."),
    ("Voted for", "Whom the node voted for in its term."),
    ("Commit", "The last index that the node knows to be committed."),
    ("Length", "The index of the last entry of its log."),
    ("Members", "Who votes by the node’s configuration; while members are replaced both the new and the old."),
];

/// Whether a text begins like this log: with a record in one line that has no variables.
pub fn is_log(text: &str) -> bool {
    let first = text.trim_start_matches('\u{feff}').lines().find(|line| !line.trim().is_empty());
    let mut reader = Reader::new(first.unwrap_or_default());
    let record = reader.value().and_then(|json| reader.end().map(|()| json));
    record.is_ok_and(|json| matches!(json.value, Value::Record(_)) && json.field("vars").is_none())
}

/// Reads a log.
pub fn read(text: &str) -> Result<Trace, TraceError> {
    let columns = COLUMNS.map(|(title, help)| TraceColumn { title: title.to_owned(), help: help.to_owned() });
    let about = "What the nodes of etcd’s raft have logged, line by line.".to_owned();
    let mut table = Trace::new("Trace of etcd’s raft".to_owned(), about, columns.into(), Vec::new());
    let begin = TraceState { sentence: "Nothing has happened yet.".to_owned(), ..TraceState::default() };
    table.moments.push(begin);
    let mut reader = Reader::new(text);
    let mut log = Log::default();
    let mut laws = Laws::default();
    while reader.peek().1.is_some() {
        let json = reader.value()?;
        let Some(event) = log.event(text, &json, &mut table)? else { continue };
        let mistake = |message| TraceError::at(text, json.at, message);
        let was = log.last.insert(event.node, event.clone());
        let moment = TraceState {
            sentence: sentence(&event, was.as_ref(), &table.rows),
            reasons: vec![format!("Line {}: {}.", event.line, event.name)],
            row: Some(event.node),
            mark: mark(&event, was.as_ref()),
        };
        table.add_moment(moment).map_err(mistake)?;
        for (column, shown) in cells(&event) {
            table.put(event.node.into(), column.into(), shown).map_err(mistake)?;
        }
        log.post(&event, &mut table);
        laws.see(&event, table.moments.len() - 1, &table.rows);
    }
    if table.moments.len() == 1 {
        let message = "This is neither ITF, which has “vars”, nor a log of etcd’s raft, which has an “event” a line.";
        return Err(TraceError::at(text, 0, message));
    }
    table.laws = laws.judged();
    for law in &table.laws {
        if let Some(breach) = &law.breach {
            table.moments[breach.moment].mark = "failure";
        }
    }
    Ok(table)
}

/// What is known while the log is read.
#[derive(Default)]
struct Log {
    /// The last event of each node.
    last: SortedMap<u16, EtcdEvent>,
    /// The rows of the nodes, by their ids.
    nodes: SortedMap<String, u16>,
    /// The messages that have not arrived, by all that their sender and their receiver say of them.
    under_way: SortedMap<String, VecDeque<usize>>,
    /// Up to where line breaks were counted, and how many there were.
    counted: (usize, u32),
}

impl Log {
    /// A line as an event; `None` for one that tells of something else.
    fn event(&mut self, text: &str, json: &Json<'_>, table: &mut Trace) -> Result<Option<EtcdEvent>, TraceError> {
        let (counted, breaks) = self.counted;
        let breaks = breaks + text[counted..json.at].matches('\n').count() as u32;
        self.counted = (json.at, breaks);
        if !matches!(json.value, Value::Record(_)) {
            return Err(TraceError::at(text, json.at, "Each line of this log is a record in braces."));
        }
        let Some(event) = json.field("event") else { return Ok(None) };
        let mut row_of = |id: &str, at: usize| self.row_of(id, table).map_err(|why| TraceError::at(text, at, why));
        EtcdEvent::read(text, event, breaks + 1, &mut row_of).map(Some)
    }

    /// The row of a node; a new one where it was never told of.
    fn row_of(&mut self, id: &str, table: &mut Trace) -> Result<u16, String> {
        if let Some(row) = self.nodes.get(id) {
            return Ok(*row);
        }
        if table.rows.len() >= ROWS_MAX {
            return Err(format!("The log tells of more than {ROWS_MAX} nodes."));
        }
        let row = table.add_row(id.to_owned()) as u16;
        self.nodes.insert(id.to_owned(), row);
        Ok(row)
    }

    /// Notes a message that is sent, and what becomes of one that arrives: the oldest that is the same.
    fn post(&mut self, event: &EtcdEvent, table: &mut Trace) {
        let Some(message) = &event.message else { return };
        let now = table.moments.len() - 1;
        let Message { kind, term, from, to, entries, log_term, index, commit, is_refusal } = message;
        let key = format!("{kind} {term} {from} {to} {entries} {log_term} {index} {commit} {is_refusal}");
        if event.name.starts_with("Send") {
            let words = message.words();
            let envelope = TraceEnvelope { kind: kind.clone(), words, from: *from, to: *to, sent: now, arrived: None };
            self.under_way.get_or_insert_with(key, VecDeque::new).push_back(table.envelopes.len());
            table.envelopes.push(envelope);
        } else if event.name.starts_with("Receive") {
            match self.under_way.get_mut(&key).and_then(VecDeque::pop_front) {
                Some(envelope) => table.envelopes[envelope].arrived = Some(now),
                None => table.moments[now].reasons.push("No line tells of its being sent.".to_owned()),
            }
        }
    }
}

/// What the cells of the node show after an event.
fn cells(event: &EtcdEvent) -> [(u16, Shown); COLUMNS.len()] {
    let (role, tone) = match event.role {
        Role::Follower => ("○ follower", "follower"),
        Role::PreCandidate => ("◔ pre-candidate", "candidate"),
        Role::Candidate => ("◑ candidate", "candidate"),
        Role::Leader => ("♛ leader", "leader"),
    };
    let number = |number: u64| Shown::word(number.to_string());
    let vote = if event.vote.is_empty() { "–" } else { &event.vote };
    let [new, old] = &event.members;
    let parts: Vec<&String> = new.iter().chain(old.iter().filter(|old| !new.contains(old))).collect();
    let mut members = new.join(" ");
    if !old.is_empty() {
        members = format!("{members} (before: {})", old.join(" "));
    }
    [
        (ROLE, Shown { tone, ..Shown::word(role) }),
        (TERM, number(event.term)),
        (VOTE, Shown::word(vote)),
        (COMMIT, number(event.commit)),
        (LENGTH, number(event.length)),
        (MEMBERS, Shown { parts: parts.iter().map(|part| part.as_str().into()).collect(), ..Shown::word(members) }),
    ]
}

/// What happened, in a sentence with the node as its subject.
fn sentence(event: &EtcdEvent, was: Option<&EtcdEvent>, rows: &[String]) -> String {
    let name = |row: u16| rows.get(usize::from(row)).map_or("?", |name| &**name);
    let EtcdEvent { term, commit, length, .. } = event;
    let what = match (&*event.name, &event.message) {
        ("InitState", _) => format!("starts in term {term}"),
        ("BecomeFollower", _) => format!("is a follower in term {term}"),
        ("BecomeCandidate", _) => format!("stands for election in term {term}"),
        ("BecomeLeader", _) => format!("leads term {term}"),
        ("Commit", _) => format!("knows the entries up to {commit} to be committed"),
        ("Replicate", _) => match was.filter(|was| was.length < *length) {
            Some(was) => format!("has appended the entries {} to {length}", was.length + 1),
            None => "is asked to append entries".to_owned(),
        },
        ("ChangeConf", _) => "proposes other members".to_owned(),
        ("ApplyConfChange", _) => "takes over a change of members".to_owned(),
        ("Ready", _) => "hands on what is to be stored and sent".to_owned(),
        (sends, Some(message)) if sends.starts_with("Send") => {
            format!("sends {} to {}", message.kind, name(message.to))
        }
        (_, Some(message)) => format!("gets {} from {}", message.kind, name(message.from)),
        (other, None) => format!("logs {}", other.chars().take(40).collect::<String>()),
    };
    format!("Node {} {what}.", name(event.node))
}

fn mark(event: &EtcdEvent, was: Option<&EtcdEvent>) -> &'static str {
    let changed = |differs: fn(&EtcdEvent, &EtcdEvent) -> bool| was.is_some_and(|was| differs(was, event));
    if event.role == Role::Leader && was.is_none_or(|was| was.role != Role::Leader) {
        "leader"
    } else if changed(|was, now| was.members != now.members) {
        "membership"
    } else if changed(|was, now| was.commit < now.commit) {
        "commit"
    } else {
        ""
    }
}
