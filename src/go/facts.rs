//! What the student's code has written in a run, and at which lines, as `adapter/node/facts.go` reports it.
//!
//! A node is its index, and a number that the adapter does not know is -1. The facts of one frame are in no causal
//! order, so a state is always that at the end of a frame.

use serde::{Deserialize, Deserializer};

use crate::align;
use crate::play::node_name;
use crate::sources::Place;

/// A line and its callers, the innermost first. It is empty if the line is unknown.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Stack(pub Vec<Place>);

impl<'de> Deserialize<'de> for Stack {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Self(Vec::<String>::deserialize(deserializer)?.iter().map_while(|text| Place::parse(text)).collect()))
    }
}

#[derive(Debug, PartialEq, Deserialize)]
pub struct Entry {
    pub index: i64,
    pub term: i64,
    pub command: String,
}

/// A field that says how far a server or one of its peers has come.
#[derive(Clone, Copy, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Cursor {
    CommitIndex,
    LastApplied,
    MatchIndex,
    NextIndex,
}

#[derive(Debug, Deserialize)]
pub struct Move {
    pub cursor: Cursor,
    /// The student's name for it.
    pub name: String,
    pub peer: usize,
    pub from: i64,
    pub to: i64,
    /// 1 if this code counts its entries from 0.
    pub offset: i64,
}

impl Move {
    /// `to` as an index of the apply channel.
    pub fn index(&self) -> i64 {
        self.to + self.offset
    }
}

/// One of Raft's handlers has returned.
#[derive(Debug, Deserialize)]
pub struct Reply {
    pub peer: usize,
    /// The request's term, the index before its entries, and their number.
    pub term: i64,
    pub previous: i64,
    pub count: i64,
    /// The first of those entries.
    pub first_term: i64,
    pub first_command: String,
    /// Whether `previous` comes from the place of that entry in the sender's log, and not from the request.
    #[serde(skip)]
    pub is_inferred: bool,
    /// The last index of the request's snapshot.
    pub snapshot: i64,
    pub is_vote: bool,
    pub consents: bool,
    pub fields: String,
    pub written_at: Stack,
}

impl Reply {
    pub fn acknowledges(&self, entry: &Entry) -> bool {
        self.consents && !self.is_vote && self.previous >= 0 && self.previous + self.count >= entry.index
    }
}

/// One of the service's handlers has returned.
#[derive(Debug, Deserialize)]
pub struct Answer {
    pub clerk: usize,
    /// What Start has returned for `command`; 0 without such a call.
    pub index: i64,
    pub command: String,
    /// The last index that the service has received.
    pub applied: i64,
    /// Whether it does not send the clerk elsewhere.
    pub has_result: bool,
    pub fields: String,
    /// The return of a helper just before the handler's own.
    pub after: Stack,
    /// Where the service has last sent on a channel, outside its handlers.
    pub notified_at: Stack,
}

/// A clerk begins a request.
#[derive(Debug, Deserialize)]
pub struct Ask {
    pub key: String,
    /// Empty for a read.
    pub value: String,
}

/// What a goroutine does for the lab.
#[derive(Clone, Copy, Debug, PartialEq, Deserialize)]
pub enum Waiter {
    /// It has called Raft.
    Call,
    /// It has called StartKVServer.
    Start,
    Handler,
    Clerk,
    /// The student's code has started it.
    Own,
}

#[derive(Debug, Deserialize)]
pub struct Blocked {
    pub waiter: Waiter,
    /// As in "sends on a channel".
    pub reason: String,
    pub wants_lock: bool,
    /// Where that lock was last taken.
    pub locked_at: Stack,
}

#[derive(Debug, Deserialize)]
#[serde(tag = "is")]
pub enum Fact {
    /// Make has returned. The state that it has recovered follows.
    Start {
        has_log: bool,
    },
    Term {
        term: i64,
    },
    Vote {
        term: i64,
        candidate: i64,
    },
    Leads {
        term: i64,
        /// Whether its role has not been assigned since it has led in another term.
        has_kept_role: bool,
    },
    /// The log begins at `first`, and has lost what it had after `kept`. Its new entries follow.
    Log {
        first: i64,
        kept: i64,
        /// Whether its indices are more than a guess, and whether it may end before its slice does.
        is_aligned: bool,
        has_spare_slots: bool,
    },
    Entry(Entry),
    Commit {
        index: i64,
        is_in_handler: bool,
    },
    Move(Move),
    /// Whether the last save came after the last change of the log, and of the term and the vote.
    Save {
        has_log: bool,
        has_vote: bool,
    },
    /// A save has left the disk with a shortened log and without the `newest` snapshot, or has stored that.
    Disk {
        is_torn: bool,
        newest: i64,
    },
    Call,
    /// The first request of a term to a peer, of those that only a leader may send.
    Order {
        peer: usize,
        term: i64,
    },
    /// The first request for a vote in a term, with the term that it gives for the end of the log.
    Candidacy {
        term: i64,
        last_term: i64,
    },
    /// An entry of a request that the sender's own log does not have at that index.
    Sent(Entry),
    /// A request has a snapshot whose data does not end at its index.
    SentOtherData {
        index: i64,
    },
    /// Directly precedes its reply.
    Request {
        method: String,
        fields: String,
    },
    Reply(Reply),
    Apply {
        index: i64,
        command: String,
    },
    /// An index was applied in place of the next, which violates `check`.
    Misplaced {
        check: String,
        index: i64,
        next: i64,
    },
    /// A service that has come to `applied` gets a snapshot, whose data `fits` its index or not.
    Install {
        index: i64,
        applied: i64,
        fits: bool,
    },
    /// Such a service makes one.
    Snapshot {
        index: i64,
        applied: i64,
    },
    /// A snapshot has not brought back this map. The place is where it was made.
    Unrestored {
        name: String,
    },
    Ask(Ask),
    /// A handler has called Start.
    Submit {
        clerk: usize,
        index: i64,
    },
    /// An index has arrived before its handler has begun to wait. The place is where that was stalled.
    Overtaken {
        index: i64,
    },
    Store {
        key: String,
        item: String,
        index: i64,
        is_loaded: bool,
    },
    Answer(Answer),
    /// A clerk ends its request.
    Return {
        answer: String,
        calls: u64,
    },
    /// The node's goroutines follow. The place is where its service reads the apply channel.
    Stuck,
    Blocked(Blocked),
    /// Stands for facts that were too many or too long.
    Omitted,
}

/// A step of a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Moment {
    pub frame: u64,
    pub time_ms: u64,
    pub node: usize,
    /// The value of the adapter's parameter `cause_step` that marks it.
    pub id: u64,
}

#[derive(Debug, Deserialize)]
pub struct Event {
    #[serde(skip)]
    pub when: Moment,
    #[serde(flatten)]
    pub fact: Fact,
    pub at: Stack,
}

/// What a log has at an index.
#[derive(Clone, Copy)]
pub enum Slot<'a> {
    Empty,
    /// A snapshot covers it.
    Compacted,
    Filled(&'a Event, &'a Entry),
}

/// The facts of a run, in the order of its frames.
#[derive(Clone, Copy)]
pub struct History<'a> {
    pub events: &'a [Event],
    pub servers: usize,
}

/// Reads facts as a run has recorded them. Most runs pass, and are never read.
pub fn read(recorded: &[(Moment, String)]) -> Vec<Event> {
    let event = |(when, json): &(Moment, String)| match serde_json::from_str(json) {
        Ok(event) => Event { when: *when, ..event },
        Err(_) => Event { when: *when, fact: Fact::Omitted, at: Stack::default() },
    };
    let mut events: Vec<Event> = recorded.iter().map(event).collect();
    align::logs(&mut events);
    align::requests(&mut events);
    events
}

/// A command without the checksum that the adapter adds to those of a service.
pub fn label(command: &str) -> &str {
    command.split_once('#').map_or(command, |(label, _)| label)
}

/// The events of an iterator whose facts match a pattern, each with a value from it.
macro_rules! select {
    ($events:expr, $pattern:pat $(if $guard:expr)? => $value:expr) => {
        $events.filter_map(|event| match &event.fact {
            $pattern $(if $guard)? => Some((event, $value)),
            _ => None,
        })
    };
}
pub(crate) use select;

impl<'a> History<'a> {
    fn cut(self, frame: u64) -> (Self, Self) {
        let (before, rest) = self.events.split_at(self.events.partition_point(|it| it.when.frame < frame));
        (Self { events: before, ..self }, Self { events: rest, ..self })
    }

    /// The frames before that of an event.
    pub fn before(self, event: &Event) -> Self {
        self.cut(event.when.frame).0
    }

    /// The same with that frame.
    pub fn up_to(self, event: &Event) -> Self {
        self.cut(event.when.frame + 1).0
    }

    /// The frame of an event, and the later ones.
    pub fn since(self, event: &Event) -> Self {
        self.cut(event.when.frame).1
    }

    pub fn all(self) -> std::slice::Iter<'a, Event> {
        self.events.iter()
    }

    pub fn of(self, node: usize) -> impl DoubleEndedIterator<Item = &'a Event> {
        self.all().filter(move |event| event.when.node == node)
    }

    /// A node's events since its last start, the latest first.
    pub fn latest(self, node: usize) -> impl Iterator<Item = &'a Event> {
        self.of(node).rev().take_while(|event| !matches!(event.fact, Fact::Start { .. }))
    }

    pub fn name(self, node: usize) -> String {
        node_name(node, self.servers)
    }

    pub fn is_majority(self, count: usize) -> bool {
        count > self.servers / 2
    }

    pub fn term(self, node: usize) -> i64 {
        select!(self.latest(node), Fact::Term { term } => *term).next().map_or(-1, |(_, term)| term)
    }

    /// The first election of a term.
    pub fn election(self, of_term: i64) -> Option<&'a Event> {
        self.all().find(|event| matches!(event.fact, Fact::Leads { term, .. } if term == of_term))
    }

    /// Whether an event is part of a start.
    pub fn is_recovered(self, event: &Event) -> bool {
        self.since(event).up_to(event).all().any(|it| matches!(it.fact, Fact::Start { .. }))
    }

    /// Whether the adapter knows the entries of all logs and their indices.
    pub fn has_logs(self) -> bool {
        (0..self.servers).all(|node| {
            let is_known = self.of(node).rev().find_map(|event| match event.fact {
                Fact::Start { has_log } => Some(has_log),
                Fact::Log { is_aligned, has_spare_slots, .. } => Some(is_aligned && !has_spare_slots),
                _ => None,
            });
            is_known == Some(true)
        })
    }

    pub fn slot(self, node: usize, index: i64) -> Slot<'a> {
        for event in self.latest(node) {
            match &event.fact {
                Fact::Entry(entry) if entry.index == index => return Slot::Filled(event, entry),
                Fact::Log { first, .. } if index < *first => return Slot::Compacted,
                Fact::Log { kept, .. } if index > *kept => break,
                _ => {}
            }
        }
        Slot::Empty
    }

    /// Whether a node has an entry, or may have it in its snapshot.
    pub fn holds(self, node: usize, entry: &Entry) -> bool {
        match self.slot(node, entry.index) {
            Slot::Empty => false,
            Slot::Compacted => true,
            Slot::Filled(_, own) => own == entry,
        }
    }

    pub fn last_index(self, node: usize) -> Option<i64> {
        let mut ends =
            select!(self.latest(node), Fact::Entry(Entry { index, .. }) | Fact::Log { kept: index, .. } => *index);
        ends.next().map(|(_, index)| index)
    }

    /// `None` if the log has no entry after its snapshot.
    pub fn last_entry(self, node: usize) -> Option<&'a Entry> {
        match self.slot(node, self.last_index(node)?) {
            Slot::Filled(_, entry) => Some(entry),
            _ => None,
        }
    }

    /// The changes of one of a node's cursors since its last start, the latest first.
    pub fn moves(self, node: usize, cursor: Cursor, peer: usize) -> impl Iterator<Item = (&'a Event, &'a Move)> {
        select!(self.latest(node), Fact::Move(it) => it).filter(move |(_, it)| it.cursor == cursor && it.peer == peer)
    }
}
