//! What a node's log shows of a client's write, for the line of requests on a table.

use std::sync::Arc;

use super::script::format_command;
use crate::Raft;
use crate::message::Request;
use crate::numbers::Index;
use crate::state::{Role, State};
use crate::storage::entry::{Command, Entry};
use crate::view::{Evidence, NodeView, Receipt, RequestInfo};

/// How many entries are searched for the write that has won.
const SEARCHED_MAX: usize = 8;

/// The entry that a leader has appended for a write.
struct Appended {
    index: Index,
    entry: Entry,
}

/// Only a plain write to a leader gets a receipt. A forwarded one may be appended twice, and any other command may be
/// committed and yet have no effect.
pub fn request_info(request: &Request, state: Option<&State>) -> Option<RequestInfo> {
    let Request::Write { command, session } = request else { return None };
    let mut info = RequestInfo::new(format_command(command), "stored");
    if let Some(state) = state.filter(|state| state.role == Role::Leader && state.transfer.is_none())
        && let Some(entry) = state.log.get(state.log.last_index())
        && matches!((command, session), (Command::Write { .. }, None))
        && entry.command == *command
    {
        info.receipt = Some(Arc::new(Appended { index: state.log.last_index(), entry: entry.clone() }));
    }
    Some(info)
}

pub fn evidence(receipt: &Receipt, node: &NodeView<'_, Raft>) -> Evidence {
    let Some(Appended { index, entry }) = receipt.downcast_ref() else { return Evidence::Absent };
    let State { log, commit_index, store, .. } = node.state;
    // A snapshot does not say which entries it has replaced.
    if *index < log.first_index() {
        return Evidence::Held;
    }
    if log.get(*index) == Some(entry) {
        // A full store takes no new key.
        let has_key = matches!(&entry.command, Command::Write { key, .. }
            if store.value(key.as_deref().unwrap_or(Command::PLAIN_KEY)).is_some());
        return if index <= commit_index && has_key { Evidence::Applied } else { Evidence::Held };
    }
    if !node.rules.commits() && log.get(*index).is_some() {
        return Evidence::Displaced("another entry has taken its place".to_owned());
    }
    // Terms never decrease along a log, so a committed entry of a later term rules out all later indexes too.
    if index > commit_index && log.term_at(*commit_index) <= Some(entry.term) {
        return Evidence::Absent;
    }
    let is_winner = |(at, other): &(Index, &Entry)| at <= commit_index && other.command != Command::Noop;
    Evidence::Displaced(match log.iter_from(*index).take(SEARCHED_MAX).find(is_winner) {
        Some((_, winner)) => format!("the majority committed {} instead", format_command(&winner.command)),
        None => "the majority went on without it".to_owned(),
    })
}
