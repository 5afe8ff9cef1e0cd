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

use crate::node::Roster;
use crate::versions::majority;
use crate::view::{
    Describe, Description, Domain, Evidence, MessageFormat, MessageStyle, Narration, Narrator, NodeView, Obstacle,
    PeerDiscovery, Proof, RealTime, Receipt, RequestForm, RequestFormat, RequestInfo, RoleInfo, RuntimeTraits,
    TimerFormat,
};
use crate::{Message, Note, Params, Request, State, Timer, WaterCraft, properties};

impl Describe for WaterCraft {
    const DESCRIPTION: Description<Self> = Description {
        title: "WaterCraft",
        summary: "Nodes form a group. A fixed order determines the host, so no election is needed.",
        welcome: include_str!("welcome.txt"),
        proof: Proof { ask: "set k{n} 1 at {node}", shows: "register everyone has k{n}=1", nodes_min: 3 },
        tolerance: Some(workload::TOLERANCE),
        convergence_timeout_ms: properties::settle_ms,
        health: |cluster, _| Some(health::assess(cluster)),
        warnings: warnings::warnings,
        roles: &[RoleInfo::unique("host"), RoleInfo::shared("member"), RoleInfo::shared("joining")],
        columns: table::COLUMNS,
        detail_columns: table::DETAILS,
        appearance: appearance::appearance,
        column_domain,
        relations: table::RELATIONS,
        workload: workload::WORKLOAD,
        search_starts: table::SEARCH_STARTS,
        facts: table::FACTS,
        messages: &Messages,
        timers: &Timers,
        notes: &Notes,
        requests: &Requests,
        real_time: &Runtime,
        ..Description::new("watercraft")
    };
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

struct Messages;

impl MessageFormat<WaterCraft> for Messages {
    fn message_style(&self, message: &Message) -> MessageStyle {
        appearance::message_style(message)
    }

    fn kind(&self, message: &Message) -> &'static str {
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

    fn label(&self, message: &Message) -> String {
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

    fn kinds(&self) -> &'static [&'static str] {
        &["WC_NEW", "WC_INTRO", "WC_PING", "WC_PEERS", "WC_USER", "WC_SET", "WC_REGISTER", "WC_REPLACED"]
    }

    fn describe(&self, message: &Message, roster: &Roster) -> String {
        explain::describe(message, roster)
    }
}

struct Timers;

impl TimerFormat<WaterCraft> for Timers {
    fn is_timeout(&self, timer: &Timer) -> bool {
        matches!(timer, Timer::Silent(_))
    }

    fn timer_word(&self, timer: &Timer, roster: &Roster) -> String {
        match timer {
            Timer::Tick => "tick".to_owned(),
            Timer::Silent(peer) => format!("silent:{}", roster.name(*peer)),
        }
    }

    fn timer_title(&self, timer: &Timer, roster: &Roster) -> String {
        match timer {
            Timer::Tick => "next round".to_owned(),
            Timer::Silent(peer) => format!("ping timeout for {}", roster.name(*peer)),
        }
    }
}

struct Notes;

impl Narrator<WaterCraft> for Notes {
    fn narrate(&self, note: &Note, state: Option<&State>, _: &Roster) -> Narration {
        narration::narrate(note, state).about(note_columns::of(note)).into()
    }

    fn note_kind(&self, note: &Note) -> &'static str {
        note.into()
    }

    fn note_kinds(&self) -> &'static [&'static str] {
        Note::VARIANTS
    }
}

struct Requests;

impl RequestFormat<WaterCraft> for Requests {
    fn requests(&self) -> &'static [RequestForm] {
        table::REQUESTS
    }

    fn read_request(&self, words: &[&str], roster: &Roster) -> Result<Request, String> {
        script::read(words, roster)
    }

    fn request_in_words(&self, request: &Request, roster: &Roster) -> Option<String> {
        Some(narration::request_in_words(request, roster))
    }

    fn request_info(&self, request: &Request, node: Option<&NodeView<'_, WaterCraft>>) -> Option<RequestInfo> {
        evidence::request_info(request, node.filter(|node| node.rules.has_versions()).map(|node| node.state))
    }

    fn evidence(&self, receipt: &Receipt, node: &NodeView<'_, WaterCraft>, notes: &[&Note]) -> Evidence {
        evidence::evidence(receipt, node.state, notes)
    }

    fn write_request(&self, request: &Request, roster: &Roster) -> String {
        script::write(request, roster)
    }
}

struct Runtime;

impl RealTime<WaterCraft> for Runtime {
    fn runtime_traits(&self, _: &Params) -> RuntimeTraits {
        RuntimeTraits {
            text_verbs: vec!["send", "set"],
            peers: Some(PeerDiscovery { column: "knows", verb: "dial" }),
            numbers_requests: true,
            ..RuntimeTraits::default()
        }
    }

    fn obstacle(&self, state: &State) -> Option<Obstacle> {
        let host = state.settled_host().filter(|_| !majority::is_out_of_reach(state));
        let Some(host) = host else { return Some(Obstacle::Joining) };
        state.peer(host).is_some_and(|host| host.connection.is_none()).then_some(Obstacle::Leaderless)
    }

    fn keeps_request_ids(&self, _: &State) -> bool {
        true
    }
}
