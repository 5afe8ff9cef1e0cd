//! Rendering hints for Raft: column styles, the log and votes as structured data, and message shapes.

use crate::collections::SortedSet;
use crate::node::NodeId;
use crate::view::{Appearance, CellKind, ColumnStyle, Drawing, MessageShape, MessageStyle, NodeView, SequenceEntry};

use super::script::format_command;
use super::table::ENTRIES_SHOWN;
use crate::Raft;
use crate::message::Message;
use crate::storage::entry::{Command, Entry};

const COLUMNS: &[ColumnStyle] = &[
    ColumnStyle::new("role", CellKind::Role).rank(1).chars(9),
    ColumnStyle::new("term", CellKind::Term).rank(4),
    ColumnStyle::new("voted_for", CellKind::Node).rank(6),
    ColumnStyle::new("votes", CellKind::Tally).rank(5),
    ColumnStyle::new("log", CellKind::Sequence).rank(2),
    ColumnStyle::new("commit", CellKind::Text).rank(7).chars(3),
    ColumnStyle::new("store", CellKind::Text).chars(12),
    ColumnStyle::new("leader", CellKind::Node),
];

pub fn appearance() -> Appearance {
    let mut appearance = Appearance::new(COLUMNS);
    appearance.timeout_title = "Election timeout";
    appearance.table_columns = vec!["role", "log", "term"];
    appearance
}

pub fn drawing(node: &NodeView<'_, Raft>, column: &str) -> Option<Drawing> {
    match column {
        "log" => Some(log(node)),
        "votes" => votes(node),
        _ => None,
    }
}

/// The label of an entry in the table and in the picture.
pub fn entry_label(entry: &Entry) -> String {
    if entry.command == Command::Noop { "no-op".to_owned() } else { format_command(&entry.command) }
}

fn log(node: &NodeView<'_, Raft>) -> Drawing {
    let log = &node.state.log;
    let first = (log.last_index() + 1).saturating_sub(ENTRIES_SHOWN).max(log.first_index());
    let has_terms = node.rules.entry_term(1) != 0;
    let entries = log.iter_from(first).map(|(index, entry)| SequenceEntry {
        label: entry_label(entry),
        term: has_terms.then_some(entry.term),
        is_committed: index <= node.state.commit_index,
    });
    Drawing::Sequence { first, compacted: log.base().index, entries: entries.collect() }
}

fn votes(node: &NodeView<'_, Raft>) -> Option<Drawing> {
    let (votes, members) = (&node.state.votes, node.state.membership());
    if votes.is_empty() {
        return None;
    }
    let names = |answer: bool| {
        node.names(
            votes.iter().filter(|(voter, yes)| **yes == answer && members.votes(**voter)).map(|(voter, _)| *voter),
        )
    };
    let missing = |group: &SortedSet<NodeId>| {
        let granted = group.iter().filter(|voter| votes.get(*voter) == Some(&true)).count();
        (group.len() / 2 + 1).saturating_sub(granted)
    };
    let granted = names(true);
    // A joint configuration needs a majority of both groups (§6), so its quorum depends on who has voted.
    let quorum = match members.is_joint() {
        true => granted.len() + missing(&members.voters).max(missing(&members.outgoing)),
        false => members.voters.len() / 2 + 1,
    };
    let voters = members.all().into_iter().filter(|member| members.votes(*member)).count();
    Some(Drawing::Tally { granted, refused: names(false), voters, quorum })
}

pub fn message_style(message: &Message) -> MessageStyle {
    use MessageShape::{Heartbeat, Payload, Reply, Request};
    let (shape, term) = match message {
        Message::RequestVote(request) => (Request, request.term),
        Message::RequestVoteResponse(response) => (Reply, response.term),
        Message::AppendEntries(append) => (if append.entries.is_empty() { Heartbeat } else { Payload }, append.term),
        Message::AppendEntriesResponse(response) => {
            let answers_heartbeat = response.success && response.match_index == response.prev_log_index;
            (if answers_heartbeat { Heartbeat } else { Reply }, response.term)
        }
        Message::InstallSnapshot(snapshot) => (Payload, snapshot.term),
        Message::InstallSnapshotResponse(response) => (Reply, response.term),
        Message::TimeoutNow { term } => (Request, *term),
        Message::ClientRequest { .. } => return MessageStyle::new(Request, None),
        Message::ClientResponse { .. } => return MessageStyle::new(Reply, None),
    };
    MessageStyle::new(shape, Some(term))
}
