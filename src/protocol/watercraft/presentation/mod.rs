//! How the lab shows WaterCraft: tables, sentences, health and the words of scripts. No handler depends on this folder.

mod appearance;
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
    self, Appearance, Column, Domain, Evidence, Exhibit, FactForm, MessageStyle, NodeView, Obstacle, Pace,
    PeerDiscovery, Phrase, Proof, Receipt, Relation, RequestForm, RequestInfo, RoleInfo, RoundTrips, RuntimeTraits,
    SearchStart, Warning, Workload,
};
use crate::{Message, Note, Params, Request, Rules, State, Timer, WaterCraft, properties};

impl Exhibit for WaterCraft {
    const KEY: &'static str = "watercraft";
    const TITLE: &'static str = "WaterCraft";
    const SUMMARY: &'static str = "Nodes form a group. A fixed order determines the host, so no election is needed.";
    const WELCOME: &'static str = include_str!("welcome.txt");
    const PROOF: Proof = Proof { ask: "set k{n} 1 at {node}", shows: "register everyone has k{n}=1", nodes_min: 3 };
    const TOLERANCE: Option<view::Tolerance> = Some(workload::TOLERANCE);

    fn patience_ms(params: &Params) -> u64 {
        properties::settle_ms(params)
    }

    fn health(cluster: &node::ClusterView<'_, Self>, _: view::InFlight<'_>) -> Option<view::Assessment> {
        Some(health::assess(cluster))
    }

    fn hindrances(rules: &Rules, params: &Params, pace: Pace) -> Vec<String> {
        Self::warnings(rules, params, &pace.into()).into_iter().map(String::from).collect()
    }

    fn warnings(rules: &Rules, params: &Params, trips: &RoundTrips) -> Vec<Warning> {
        warnings::warnings(rules, params, trips)
    }

    fn roles() -> &'static [RoleInfo] {
        const { &[RoleInfo::unique("host"), RoleInfo::shared("member"), RoleInfo::shared("joining")] }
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

    fn is_timeout(timer: &Timer) -> bool {
        matches!(timer, Timer::Silent(_))
    }

    fn column_domain(id: &str) -> Domain {
        match id {
            "role" => Domain::Words(&["joining", "member", "host"]),
            "register" => Domain::Pairs,
            "size" => Domain::Number,
            "host" | "knows" | "silent" | "closed" | "deaf" | "dials" | "addresses" => Domain::Nodes,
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
        narration::narrate(note, None).sentence(me, roster)
    }

    fn narrate(note: &Note, state: Option<&State>, _: &Roster) -> Option<Phrase> {
        Some(narration::narrate(note, state).about(note_columns::of(note)))
    }

    fn note_kind(note: &Note) -> &'static str {
        note.into()
    }

    fn note_kinds() -> &'static [&'static str] {
        Note::VARIANTS
    }

    fn kind(message: &Message) -> &'static str {
        match message {
            Message::New => "WC_NEW",
            Message::Intro { .. } => "WC_INTRO",
            Message::Ping { .. } => "WC_PING",
            Message::Peers(_) => "WC_PEERS",
            Message::User(_) => "WC_USER",
            // A member asks its host to set or delete a key of the register.
            Message::Set { .. }
            | Message::Change(_)
            | Message::Propose(_)
            | Message::AskReceipt(_)
            | Message::Receipt(_) => "WC_SET",
            // A change that the host has applied, or the sender's complete register.
            Message::Register(_) => "WC_REGISTER",
            Message::Replaced(_) => "WC_REPLACED",
        }
    }

    fn label(message: &Message) -> String {
        let word = match message {
            Message::New => "hello",
            Message::Intro { .. } => "welcome",
            Message::Ping { .. } => "ping",
            Message::Peers(_) => "peers",
            Message::User(_) => "text",
            Message::Set { .. }
            | Message::Change(_)
            | Message::Propose(_)
            | Message::AskReceipt(_)
            | Message::Receipt(_) => "set",
            Message::Register(_) => "register",
            Message::Replaced(_) => "replaced",
        };
        word.to_owned()
    }

    fn kinds() -> &'static [&'static str] {
        &["WC_NEW", "WC_INTRO", "WC_PING", "WC_PEERS", "WC_USER", "WC_SET", "WC_REGISTER", "WC_REPLACED"]
    }

    fn describe(message: &Message, roster: &Roster) -> String {
        explain::describe(message, roster)
    }

    fn timer_word(timer: &Timer, roster: &Roster) -> String {
        match timer {
            Timer::Tick => "tick".to_owned(),
            Timer::Silent(peer) => format!("silent:{}", roster.name(*peer)),
        }
    }

    fn timer_title(timer: &Timer, roster: &Roster) -> String {
        match timer {
            Timer::Tick => "next round".to_owned(),
            Timer::Silent(peer) => format!("ping timeout for {}", roster.name(*peer)),
        }
    }

    fn read_request(words: &[&str], roster: &Roster) -> Result<Request, String> {
        script::read(words, roster)
    }

    fn runtime_traits(_: &Params) -> RuntimeTraits {
        RuntimeTraits {
            text_verbs: vec!["send", "set"],
            peers: Some(PeerDiscovery { column: "knows", verb: "dial" }),
            packet_format: Some(2),
            may_lose_store: true,
            numbers_requests: true,
            ..RuntimeTraits::default()
        }
    }

    fn obstacle(state: &State) -> Option<Obstacle> {
        let Some(host) = state.settled_host() else { return Some(Obstacle::Joining) };
        state.peer(host).is_some_and(|host| host.connection.is_none()).then_some(Obstacle::Leaderless)
    }

    fn keeps_request_ids(_: &State) -> bool {
        true
    }

    fn request_in_words(request: &Request, roster: &Roster) -> Option<String> {
        Some(narration::request_in_words(request, roster))
    }

    fn request_info(request: &Request, node: Option<&NodeView<'_, Self>>) -> Option<RequestInfo> {
        evidence::request_info(request, node.filter(|node| node.rules.has_versions()).map(|node| node.state))
    }

    fn evidence(receipt: &Receipt, node: &NodeView<'_, Self>, notes: &[&Note]) -> Evidence {
        evidence::evidence(receipt, node.state, notes)
    }

    fn write_request(request: &Request, roster: &Roster) -> String {
        script::write(request, roster)
    }
}
