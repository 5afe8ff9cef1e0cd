//! How the lab shows Raft: tables, sentences, health and the words of scripts. No handler depends on this folder.

mod appearance;
mod evidence;
pub mod explain;
mod health;
pub mod narration;
mod note_columns;
pub mod script;
pub mod table;
mod warnings;
mod workload;

use std::sync::Arc;

use strum::VariantNames;

use crate::clients::response::is_mismatch;
use crate::node::Roster;
use crate::view::{
    Describe, Description, Domain, Evidence, KeyValueModel, MessageFormat, MessageStyle, Narration, Narrator, NodeView,
    Obstacle, Proof, RealTime, Receipt, RequestForm, RequestFormat, RequestInfo, RoleInfo, RuntimeTraits, TimerFormat,
};
use crate::{Message, Note, Params, Raft, Request, RequestVote, RequestVoteResponse, State, Timer, properties};

impl Describe for Raft {
    const DESCRIPTION: Description<Self> = Description {
        title: "Raft",
        summary: "A majority elects a leader, and every node applies the log entries that a majority has stored.",
        welcome: include_str!("welcome.txt"),
        proof: Proof { ask: "write k{n}=1 to {node}", shows: "store everyone has k{n}=1", nodes_min: 3 },
        tolerance: Some(workload::TOLERANCE),
        convergence_timeout_ms: |params| params.convergence_timeout_ms(),
        health: |cluster, in_flight| Some(health::assess(cluster, in_flight)),
        warnings: warnings::warnings,
        roles: &[
            RoleInfo::unique("leader"),
            RoleInfo::shared("follower"),
            RoleInfo::shared("candidate"),
            RoleInfo::shared("pre-candidate"),
        ],
        columns: table::COLUMNS,
        detail_columns: table::DETAILS,
        appearance: appearance::appearance,
        drawing: appearance::drawing,
        column_domain,
        relations: table::RELATIONS,
        workload: workload::WORKLOAD,
        search_starts: table::SEARCH_STARTS,
        facts: table::FACTS,
        messages: &Messages,
        timers: &Timers,
        notes: &Notes,
        requests: &Requests,
        key_value_model: &KeyValues,
        real_time: &Runtime,
        ..Description::new("raft")
    };
}

fn column_domain(id: &str) -> Domain {
    match id {
        "role" => Domain::Words(&["follower", "pre-candidate", "candidate", "leader"]),
        "term" | "commit" | "length" | "applied" | "snapshot" => Domain::Number,
        "leader" | "voted_for" | "votes" | "members" => Domain::Nodes,
        "next" | "match" | "carried" => Domain::PerNode(&[]),
        "store" => Domain::Pairs,
        _ => Domain::Any,
    }
}

struct Messages;

impl MessageFormat<Raft> for Messages {
    fn message_style(&self, message: &Message) -> MessageStyle {
        appearance::message_style(message)
    }

    fn kind(&self, message: &Message) -> &'static str {
        match message {
            // A node asks whether it would be elected, without starting a new term.
            Message::RequestVote(RequestVote { is_pre_vote: true, .. }) => "PreVote",
            // A voter says whether it would grant its vote.
            Message::RequestVoteResponse(RequestVoteResponse { is_pre_vote: true, .. }) => "PreVoteResponse",
            Message::RequestVote(_) => "RequestVote",
            Message::RequestVoteResponse(_) => "RequestVoteResponse",
            Message::AppendEntries(_) => "AppendEntries",
            Message::AppendEntriesResponse(_) => "AppendEntriesResponse",
            Message::InstallSnapshot(_) => "InstallSnapshot",
            Message::InstallSnapshotResponse(_) => "InstallSnapshotResponse",
            Message::TimeoutNow { .. } => "TimeoutNow",
            Message::ClientRequest { .. } => "ClientRequest",
            Message::ClientResponse { .. } => "ClientResponse",
        }
    }

    fn label(&self, message: &Message) -> String {
        explain::label(message)
    }

    fn kinds(&self) -> &'static [&'static str] {
        &[
            "PreVote",
            "PreVoteResponse",
            "RequestVote",
            "RequestVoteResponse",
            "AppendEntries",
            "AppendEntriesResponse",
            "InstallSnapshot",
            "InstallSnapshotResponse",
            "TimeoutNow",
            "ClientRequest",
            "ClientResponse",
        ]
    }

    fn describe(&self, message: &Message, roster: &Roster) -> String {
        explain::describe(message, roster)
    }
}

struct Timers;

impl TimerFormat<Raft> for Timers {
    fn is_timeout(&self, timer: &Timer) -> bool {
        matches!(timer, Timer::ElectionTimeout | Timer::Candidacy)
    }

    fn timer_word(&self, timer: &Timer, _: &Roster) -> String {
        match timer {
            Timer::Replicate => "replicate".to_owned(),
            Timer::ElectionTimeout => "no_leader".to_owned(),
            Timer::Candidacy => "election".to_owned(),
            Timer::Quorum => "quorum".to_owned(),
            Timer::Sticky => "sticky".to_owned(),
            Timer::Lease(round) => format!("lease:{round}"),
            Timer::Transfer => "transfer".to_owned(),
            Timer::Pending => "answer:pending".to_owned(),
            Timer::Forwarded(ticket) => format!("answer:{ticket}"),
            Timer::Saved(index) => format!("saved:{index}"),
        }
    }

    fn timer_title(&self, timer: &Timer, _: &Roster) -> String {
        match timer {
            Timer::Replicate => "next heartbeat".to_owned(),
            Timer::ElectionTimeout | Timer::Candidacy => "election timeout".to_owned(),
            Timer::Quorum => "quorum check".to_owned(),
            Timer::Sticky => "leader stickiness".to_owned(),
            Timer::Lease(round) => format!("lease of round {round}"),
            Timer::Transfer => "transfer timeout".to_owned(),
            Timer::Pending => "timeout of pending writes".to_owned(),
            Timer::Forwarded(ticket) => format!("timeout of request {ticket}"),
            Timer::Saved(index) => format!("disk write of entry {index}"),
        }
    }
}

struct Notes;

impl Narrator<Raft> for Notes {
    fn narrate(&self, note: &Note, state: Option<&State>, roster: &Roster) -> Narration {
        narration::narrate(note, state, roster).about(note_columns::of(note)).into()
    }

    fn note_kind(&self, note: &Note) -> &'static str {
        note.into()
    }

    fn note_kinds(&self) -> &'static [&'static str] {
        Note::VARIANTS
    }
}

struct Requests;

impl RequestFormat<Raft> for Requests {
    fn requests(&self) -> &'static [RequestForm] {
        table::REQUESTS
    }

    fn read_request(&self, words: &[&str], roster: &Roster) -> Result<Request, String> {
        script::read(words, roster)
    }

    fn read_text(&self, text: &str, roster: &Roster) -> Result<Request, String> {
        script::read_text(text, roster)
    }

    fn request_in_words(&self, request: &Request, roster: &Roster) -> Option<String> {
        Some(narration::request_in_words(request, roster))
    }

    fn request_info(&self, request: &Request, node: Option<&NodeView<'_, Raft>>) -> Option<RequestInfo> {
        evidence::request_info(request, node.map(|node| node.state))
    }

    fn evidence(&self, receipt: &Receipt, node: &NodeView<'_, Raft>, _: &[&Note]) -> Evidence {
        evidence::evidence(receipt, node)
    }

    fn write_request(&self, request: &Request, roster: &Roster) -> String {
        script::write(request, roster)
    }
}

struct KeyValues;

impl KeyValueModel<Raft> for KeyValues {
    fn client_of<'a>(&self, request: &'a Request) -> Option<&'a str> {
        match request {
            Request::Write { session, .. } | Request::Read { session, .. } | Request::CompareAndSet { session, .. } => {
                Some(&session.as_ref()?.client)
            }
            Request::Transfer { .. } | Request::Change(_) | Request::Compact { .. } => None,
        }
    }

    fn is_read(&self, request: &Request) -> bool {
        matches!(request, Request::Read { .. })
    }

    fn is_failed_comparison(&self, request: &Request, why: &str) -> bool {
        is_mismatch(request, why)
    }

    fn takes_effect_once(&self, request: &Request) -> bool {
        matches!(request, Request::Write { session: Some(_), .. } | Request::CompareAndSet { session: Some(_), .. })
    }

    fn key_of(&self, request: &Request) -> Option<Arc<str>> {
        properties::key_of(request)
    }

    fn held_after(&self, request: &Request, held: Option<&str>, answer: Option<&str>) -> Option<Option<Arc<str>>> {
        properties::held_after(request, held, answer)
    }
}

struct Runtime;

impl RealTime<Raft> for Runtime {
    fn runtime_traits(&self, _: &Params) -> RuntimeTraits {
        RuntimeTraits {
            reads: &["read"],
            raw_verbs: &["write", "cas", "delete", "read"],
            members_column: Some("members"),
            forward_timer: Some("answer:"),
            numbers_requests: true,
            ..RuntimeTraits::default()
        }
    }

    fn obstacle(&self, state: &State) -> Option<Obstacle> {
        state.leader.is_none().then_some(Obstacle::Leaderless)
    }

    fn keeps_request_ids(&self, _: &State) -> bool {
        true
    }
}
