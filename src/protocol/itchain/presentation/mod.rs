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

use crate::node::Roster;
use crate::view::{
    Describe, Description, Domain, Evidence, MessageFormat, MessageStyle, Narration, Narrator, NodeView, PeerDiscovery,
    Proof, RealTime, Receipt, RequestForm, RequestFormat, RequestInfo, RoleInfo, RuntimeTraits, TimerFormat,
};
use crate::{ItChain, Message, Note, Params, Request, State, Timer, properties};

impl Describe for ItChain {
    const DESCRIPTION: Description<Self> = Description {
        title: "it-chain",
        summary: "Peers find each other, agree on a leader, and turn transactions into blocks.",
        welcome: include_str!("welcome.txt"),
        proof: Proof { ask: "tx mint m{n} 1 to {node}", shows: "world everyone has m{n}=1", nodes_min: 4 },
        tolerance: Some(workload::TOLERANCE),
        convergence_timeout_ms: properties::settle_ms,
        health: |cluster, in_flight| Some(health::assess(cluster, in_flight)),
        warnings: warnings::warnings,
        roles: &[
            RoleInfo::unique("leader"),
            RoleInfo::shared("peer"),
            RoleInfo::shared("candidate"),
            RoleInfo::shared("ticking"),
            RoleInfo::shared("leaderless"),
        ],
        columns: table::COLUMNS,
        detail_columns: table::DETAILS,
        appearance: appearance::appearance,
        drawing: appearance::drawing,
        diagrams: diagrams::diagrams,
        column_domain,
        relations: table::RELATIONS,
        sheets: table::SHEETS,
        workload: workload::WORKLOAD,
        search_starts: table::SEARCH_STARTS,
        facts: table::FACTS,
        messages: &Messages,
        timers: &Timers,
        notes: &Notes,
        requests: &Requests,
        real_time: &Runtime,
        ..Description::new("itchain")
    };
}

fn column_domain(id: &str) -> Domain {
    match id {
        "role" => Domain::Words(&["leader", "candidate", "ticking", "peer", "leaderless"]),
        "stage" => Domain::Words(&["Idle", "Listens", "Propose", "Prevote", "PreCommit"]),
        "term" | "height" => Domain::Number,
        "leader" | "peers" | "members" | "votes" | "connected" | "dials" | "prevotes" | "precommits" => Domain::Nodes,
        "world" => Domain::Pairs,
        _ => Domain::Any,
    }
}

struct Messages;

impl MessageFormat<ItChain> for Messages {
    fn message_style(&self, message: &Message) -> MessageStyle {
        appearance::message_style(message)
    }

    fn kind(&self, message: &Message) -> &'static str {
        explain::kind(message)
    }

    fn label(&self, message: &Message) -> String {
        explain::label(message).to_owned()
    }

    fn kinds(&self) -> &'static [&'static str] {
        explain::KINDS
    }

    fn describe(&self, message: &Message, roster: &Roster) -> String {
        explain::describe(message, roster)
    }
}

struct Timers;

impl TimerFormat<ItChain> for Timers {
    fn is_timeout(&self, timer: &Timer) -> bool {
        matches!(timer, Timer::Election | Timer::View)
    }

    fn timer_word(&self, timer: &Timer, roster: &Roster) -> String {
        explain::timer(*timer, roster).0
    }

    fn timer_title(&self, timer: &Timer, roster: &Roster) -> String {
        explain::timer(*timer, roster).1
    }
}

struct Notes;

impl Narrator<ItChain> for Notes {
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

impl RequestFormat<ItChain> for Requests {
    fn requests(&self) -> &'static [RequestForm] {
        table::REQUESTS
    }

    fn read_request(&self, words: &[&str], roster: &Roster) -> Result<Request, String> {
        script::read(words, roster)
    }

    fn request_in_words(&self, request: &Request, roster: &Roster) -> Option<String> {
        Some(narration::request_in_words(request, roster))
    }

    fn request_info(&self, request: &Request, node: Option<&NodeView<'_, ItChain>>) -> Option<RequestInfo> {
        evidence::request_info(request, node)
    }

    fn evidence(&self, receipt: &Receipt, node: &NodeView<'_, ItChain>, _: &[&Note]) -> Evidence {
        evidence::evidence(receipt, node.state)
    }

    fn write_request(&self, request: &Request, roster: &Roster) -> String {
        script::write(request, roster)
    }
}

struct Runtime;

impl RealTime<ItChain> for Runtime {
    fn runtime_traits(&self, _: &Params) -> RuntimeTraits {
        let peers = Some(PeerDiscovery { column: "peers", verb: "join" });
        RuntimeTraits { peers, ..RuntimeTraits::default() }
    }

    fn keeps_request_ids(&self, _: &State) -> bool {
        true
    }
}
