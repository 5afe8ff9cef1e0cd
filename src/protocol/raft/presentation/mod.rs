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
use crate::node::{self, NodeId, Roster};
use crate::view::{
    self, Appearance, Column, Domain, Drawing, Evidence, Exhibit, FactForm, MessageStyle, NodeView, Obstacle, Pace,
    Phrase, Proof, Receipt, Relation, RequestForm, RequestInfo, RoleInfo, RoundTrips, RuntimeTraits, SearchStart,
    Warning, Workload,
};
use crate::{Message, Note, Params, Raft, Request, RequestVote, RequestVoteResponse, Rules, State, Timer, properties};

impl Exhibit for Raft {
    const KEY: &'static str = "raft";
    const TITLE: &'static str = "Raft";
    const SUMMARY: &'static str =
        "A majority elects a leader, and every node applies the log entries that a majority has stored.";
    const WELCOME: &'static str = include_str!("welcome.txt");
    const PROOF: Proof = Proof { ask: "write k{n}=1 to {node}", shows: "store everyone has k{n}=1", nodes_min: 3 };
    const TOLERANCE: Option<view::Tolerance> = Some(workload::TOLERANCE);

    fn patience_ms(params: &Params) -> u64 {
        params.convergence_timeout_ms()
    }

    fn health(cluster: &node::ClusterView<'_, Self>, in_flight: view::InFlight<'_>) -> Option<view::Assessment> {
        Some(health::assess(cluster, in_flight))
    }

    fn hindrances(rules: &Rules, params: &Params, pace: Pace) -> Vec<String> {
        Self::warnings(rules, params, &pace.into()).into_iter().map(String::from).collect()
    }

    fn warnings(rules: &Rules, params: &Params, trips: &RoundTrips) -> Vec<Warning> {
        warnings::warnings(rules, params, trips)
    }

    fn roles() -> &'static [RoleInfo] {
        const {
            &[
                RoleInfo::unique("leader"),
                RoleInfo::shared("follower"),
                RoleInfo::shared("candidate"),
                RoleInfo::shared("pre-candidate"),
            ]
        }
    }

    fn columns() -> &'static [Column<Self>] {
        table::COLUMNS
    }

    fn detail_columns() -> &'static [&'static str] {
        table::DETAILS
    }

    fn appearance() -> Appearance {
        appearance::appearance()
    }

    fn message_style(message: &Message) -> MessageStyle {
        appearance::message_style(message)
    }

    fn drawing(node: &NodeView<'_, Self>, column: &str) -> Option<Drawing> {
        appearance::drawing(node, column)
    }

    fn is_timeout(timer: &Timer) -> bool {
        matches!(timer, Timer::ElectionTimeout | Timer::Candidacy)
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

    fn relations() -> &'static [Relation<Self>] {
        table::RELATIONS
    }

    fn workload() -> Workload {
        workload::WORKLOAD
    }

    fn requests() -> &'static [RequestForm] {
        table::REQUESTS
    }

    fn openings() -> &'static [SearchStart] {
        table::OPENINGS
    }

    fn facts() -> &'static [FactForm] {
        table::FACTS
    }

    fn explain(note: &Note, me: NodeId, roster: &Roster) -> String {
        explain::explain(note, me, roster)
    }

    fn narrate(note: &Note, state: Option<&State>, roster: &Roster) -> Option<Phrase> {
        Some(narration::narrate(note, state, roster).about(note_columns::of(note)))
    }

    fn note_kind(note: &Note) -> &'static str {
        note.into()
    }

    fn note_kinds() -> &'static [&'static str] {
        Note::VARIANTS
    }

    fn kind(message: &Message) -> &'static str {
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

    fn label(message: &Message) -> String {
        explain::label(message)
    }

    fn kinds() -> &'static [&'static str] {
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

    fn describe(message: &Message, roster: &Roster) -> String {
        explain::describe(message, roster)
    }

    fn timer_word(timer: &Timer, _: &Roster) -> String {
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

    fn timer_title(timer: &Timer, _: &Roster) -> String {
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

    fn read_request(words: &[&str], roster: &Roster) -> Result<Request, String> {
        script::read(words, roster)
    }

    fn client_of(request: &Request) -> Option<&str> {
        match request {
            Request::Write { session, .. } | Request::Read { session, .. } | Request::CompareAndSet { session, .. } => {
                Some(&session.as_ref()?.client)
            }
            Request::Transfer { .. } | Request::Change(_) | Request::Compact { .. } => None,
        }
    }

    fn runtime_traits(_: &Params) -> RuntimeTraits {
        RuntimeTraits {
            reads: &["read"],
            forward_timer: Some("answer:"),
            numbers_requests: true,
            ..RuntimeTraits::default()
        }
    }

    fn obstacle(state: &State) -> Option<Obstacle> {
        state.leader.is_none().then_some(Obstacle::Leaderless)
    }

    fn keeps_request_ids(_: &State) -> bool {
        true
    }

    fn is_read(request: &Request) -> bool {
        matches!(request, Request::Read { .. })
    }

    fn is_failed_comparison(request: &Request, why: &str) -> bool {
        is_mismatch(request, why)
    }

    fn takes_effect_once(request: &Request) -> bool {
        matches!(request, Request::Write { session: Some(_), .. } | Request::CompareAndSet { session: Some(_), .. })
    }

    fn key_of(request: &Request) -> Option<Arc<str>> {
        properties::key_of(request)
    }

    fn held_after(request: &Request, held: Option<&str>, answer: Option<&str>) -> Option<Option<Arc<str>>> {
        properties::held_after(request, held, answer)
    }

    fn request_in_words(request: &Request, roster: &Roster) -> Option<String> {
        Some(narration::request_in_words(request, roster))
    }

    fn request_info(request: &Request, node: Option<&NodeView<'_, Self>>) -> Option<RequestInfo> {
        evidence::request_info(request, node.map(|node| node.state))
    }

    fn evidence(receipt: &Receipt, node: &NodeView<'_, Self>, _: &[&Note]) -> Evidence {
        evidence::evidence(receipt, node)
    }

    fn write_request(request: &Request, roster: &Roster) -> String {
        script::write(request, roster)
    }
}
