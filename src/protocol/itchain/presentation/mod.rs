//! How the lab shows it-chain: tables, sentences, health and the words of scripts. No handler depends on this folder.

mod appearance;
mod diagrams;
mod evidence;
pub mod explain;
mod health;
pub mod narration;
mod note_columns;
pub mod script;
mod table;
mod warnings;
mod workload;

use strum::VariantNames;

use crate::node::{self, NodeId, Roster};
use crate::view::{
    self, Appearance, Column, Diagram, Domain, Drawing, Evidence, Exhibit, FactForm, MessageStyle, NodeView, Pace,
    PeerDiscovery, Phrase, Proof, Receipt, Relation, RequestForm, RequestInfo, RoleInfo, RoundTrips, RunView,
    RuntimeTraits, SearchStart, Sheet, Warning, Workload,
};
use crate::{ItChain, Message, Note, Params, Request, Rules, State, Timer, properties};

impl Exhibit for ItChain {
    const KEY: &'static str = "itchain";
    const TITLE: &'static str = "it-chain";
    const SUMMARY: &'static str = "Peers find each other, agree on a leader, and turn transactions into blocks.";
    const WELCOME: &'static str = include_str!("welcome.txt");
    const PROOF: Proof = Proof { ask: "tx mint m{n} 1 to {node}", shows: "world everyone has m{n}=1", nodes_min: 4 };
    const TOLERANCE: Option<view::Tolerance> = Some(workload::TOLERANCE);

    fn patience_ms(params: &Params) -> u64 {
        properties::settle_ms(params)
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
                RoleInfo::shared("peer"),
                RoleInfo::shared("candidate"),
                RoleInfo::shared("ticking"),
                RoleInfo::shared("leaderless"),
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
        matches!(timer, Timer::Election | Timer::View)
    }

    fn diagrams(run: &RunView<'_, Self>) -> Vec<Diagram> {
        diagrams::diagrams(run)
    }

    fn column_domain(id: &str) -> Domain {
        match id {
            "role" => Domain::Words(&["leader", "candidate", "ticking", "peer", "leaderless"]),
            "stage" => Domain::Words(&["Idle", "Listens", "Propose", "Prevote", "PreCommit"]),
            "term" | "height" => Domain::Number,
            "leader" | "peers" | "members" | "votes" | "connected" | "dials" | "prevotes" | "precommits" => {
                Domain::Nodes
            }
            "world" => Domain::Pairs,
            _ => Domain::Any,
        }
    }

    fn relations() -> &'static [Relation<Self>] {
        table::RELATIONS
    }

    fn sheets() -> &'static [Sheet<Self>] {
        table::SHEETS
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
        explain::kind(message)
    }

    fn label(message: &Message) -> String {
        explain::label(message).to_owned()
    }

    fn kinds() -> &'static [&'static str] {
        explain::KINDS
    }

    fn describe(message: &Message, roster: &Roster) -> String {
        explain::describe(message, roster)
    }

    fn timer_word(timer: &Timer, roster: &Roster) -> String {
        explain::timer((*timer).into(), roster).0
    }

    fn timer_title(timer: &Timer, roster: &Roster) -> String {
        explain::timer((*timer).into(), roster).1
    }

    fn read_request(words: &[&str], roster: &Roster) -> Result<Request, String> {
        script::read(words, roster)
    }

    fn runtime_traits(_: &Params) -> RuntimeTraits {
        let peers = Some(PeerDiscovery { column: "peers", verb: "join" });
        RuntimeTraits { peers, packet_format: Some(2), ..RuntimeTraits::default() }
    }

    /// It answers every request in the step that receives it.
    fn keeps_request_ids(_: &State) -> bool {
        true
    }

    fn request_in_words(request: &Request, roster: &Roster) -> Option<String> {
        Some(narration::request_in_words(request, roster))
    }

    fn request_info(request: &Request, node: Option<&NodeView<'_, Self>>) -> Option<RequestInfo> {
        evidence::request_info(request, node)
    }

    fn evidence(receipt: &Receipt, node: &NodeView<'_, Self>, _: &[&Note]) -> Evidence {
        evidence::evidence(receipt, node.state)
    }

    fn write_request(request: &Request, roster: &Roster) -> String {
        script::write(request, roster)
    }
}
