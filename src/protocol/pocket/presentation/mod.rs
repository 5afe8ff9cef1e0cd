//! How the lab shows the sockets: tables, sentences, health and the words of scripts. No handler depends on this folder.

mod appearance;
mod diagrams;
mod explain;
mod health;
pub mod narration;
mod note_columns;
mod script;
mod table;
mod warnings;
mod workload;

use std::sync::Arc;

use strum::VariantNames;

use crate::adapter::{self, null_sink, static_cache};
use crate::net::note::BroadcastNote;
use crate::node::{self, NodeId, Roster};
use crate::view::{
    self, Appearance, Column, Content, Diagram, Domain, Drawing, Evidence, Exhibit, FactForm, MessageShape,
    MessageStyle, NodeView, Obstacle, Pace, Phrase, Proof, Receipt, Relation, RequestForm, RequestInfo, RoleInfo,
    RoundTrips, RunView, RuntimeTraits, SearchStart, Sheet, TextLimit, Tolerance, Warning, Workload,
};
use crate::wire::Wire;
use crate::wire::decoded::{self, Decoded, decode};
use crate::wire::domain_message::{self, DomainMessage, Payload};
use crate::{NetNote, Note, NullSink, ParamsOf, Request, RulesOf, SocketNote, Socketed, State, Timer, net, socket};

impl<P: Exhibit> Exhibit for Socketed<P> {
    const KEY: &'static str = P::KEY;
    const TITLE: &'static str = P::TITLE;
    const SUMMARY: &'static str = P::SUMMARY;
    const WELCOME: &'static str = P::WELCOME;
    const PROOF: Proof = P::PROOF;
    const TOLERANCE: Option<Tolerance> = P::TOLERANCE;

    fn patience_ms(params: &ParamsOf<P>) -> u64 {
        P::patience_ms(&params.inner) + params.net.patience_ms()
    }

    fn gaps(params: &ParamsOf<P>) -> Option<consensus_lab_api::loaded::Gaps> {
        P::gaps(&params.inner)
    }

    fn health(cluster: &node::ClusterView<'_, Self>, in_flight: view::InFlight<'_>) -> Option<view::Assessment> {
        health::assess(cluster, in_flight)
    }

    fn hindrances(rules: &RulesOf<P>, params: &ParamsOf<P>, pace: Pace) -> Vec<String> {
        Self::warnings(rules, params, &pace.into()).into_iter().map(String::from).collect()
    }

    fn warnings(rules: &RulesOf<P>, params: &ParamsOf<P>, trips: &RoundTrips) -> Vec<Warning> {
        let own = warnings::warnings(&rules.net, &params.net, trips, P::KEY == NullSink::KEY);
        let mut trips = trips.clone();
        trips.dials_ms = warnings::dials_ms(&rules.net, &params.net, &trips);
        P::warnings(&rules.inner, &params.inner, &trips).into_iter().chain(own).collect()
    }

    fn roles() -> &'static [RoleInfo] {
        P::roles()
    }

    fn columns() -> &'static [Column<Self>] {
        table::columns::<P>()
    }

    fn detail_columns() -> &'static [&'static str] {
        table::detail_columns::<P>()
    }

    fn appearance() -> Appearance {
        appearance::appearance::<P>()
    }

    fn drawing(node: &NodeView<'_, Self>, column: &str) -> Option<Drawing> {
        appearance::drawing(node, column)
    }

    fn message_style(message: &Wire) -> MessageStyle {
        appearance::message_style::<P>(message)
    }

    fn is_timeout(timer: &Timer<P>) -> bool {
        match timer {
            Timer::Inner(timer) => P::is_timeout(timer),
            Timer::Net(timer) => {
                let is_reply_awaited = matches!(timer, net::NetTimer::Socket(_, socket::SocketTimer::Request(_)));
                P::KEY == NullSink::KEY && is_reply_awaited
            }
        }
    }

    fn diagrams(run: &RunView<'_, Self>) -> Vec<Diagram> {
        appearance::diagrams(run)
    }

    fn column_domain(id: &str) -> Domain {
        // If both layers have a column with this id, the consensus layer's takes precedence.
        let is_inner = P::columns().iter().any(|column| column.id == id);
        if is_inner { P::column_domain(id) } else { table::domain(id) }
    }

    fn relations() -> &'static [Relation<Self>] {
        table::relations::<P>()
    }

    fn sheets() -> &'static [Sheet<Self>] {
        table::sheets::<P>()
    }

    fn workload() -> Workload {
        P::workload()
    }

    fn requests() -> &'static [RequestForm] {
        table::requests::<P>()
    }

    fn openings() -> &'static [SearchStart] {
        static_cache::cached::<Self, _>("openings", || {
            // Manual `deliver` steps do not work over sockets, which need a handshake first and deliver in order.
            P::openings().iter().copied().filter(|opening| !opening.script.contains(" deliver ")).collect()
        })
    }

    fn facts() -> &'static [FactForm] {
        P::facts()
    }

    fn explain(note: &Note<P>, me: NodeId, roster: &Roster) -> String {
        match note {
            Note::Net(note) => narration::narrate(note, roster).sentence(me, roster),
            Note::Inner(note) => P::explain(note, me, roster),
            Note::NoMessage(from) => narration::no_message(*from).sentence(me, roster),
        }
    }

    fn narrate(note: &Note<P>, state: Option<&State<P>>, roster: &Roster) -> Option<Phrase> {
        match note {
            Note::Net(note) => {
                Some(narration::narrate_in(note, state.map(|state| &state.net), roster).about(note_columns::of(note)))
            }
            Note::Inner(note) => P::narrate(note, state.map(|state| &state.inner), roster),
            Note::NoMessage(from) => Some(narration::no_message(*from)),
        }
    }

    fn note_kind(note: &Note<P>) -> &'static str {
        match note {
            Note::Net(NetNote::Socket { note, .. }) => note.into(),
            Note::Net(NetNote::Broadcast(note)) => note.into(),
            Note::Net(note) => note.into(),
            Note::Inner(note) => P::note_kind(note),
            Note::NoMessage(_) => NO_MESSAGE,
        }
    }

    fn note_kinds() -> &'static [&'static str] {
        static_cache::cached::<Self, _>("notes", || {
            // Notes of sockets and broadcasts have kinds of their own.
            let own = NetNote::VARIANTS.iter().copied().filter(|kind| !["Socket", "Broadcast"].contains(kind));
            let others = [P::note_kinds(), SocketNote::VARIANTS, BroadcastNote::VARIANTS, &[NO_MESSAGE]].concat();
            own.chain(others).collect()
        })
    }

    fn kind(message: &Wire) -> &'static str {
        let decoded = decode(message);
        decoded::kind(&decoded).unwrap_or_else(|| carried::<P>(&decoded).map_or("BYTES", |message| P::kind(&message)))
    }

    fn label(message: &Wire) -> String {
        let decoded = decode(message);
        match carried::<P>(&decoded) {
            Some(inner) if Self::kind(message) == P::kind(&inner) => P::label(&inner),
            _ => decoded::label(message, &decoded).unwrap_or_else(|| Self::kind(message).to_ascii_lowercase()),
        }
    }

    fn kinds() -> &'static [&'static str] {
        static_cache::cached::<Self, _>("kinds", || [P::kinds(), &decoded::KINDS].concat())
    }

    fn describe(message: &Wire, roster: &Roster) -> String {
        let decoded = decode(message);
        let carried = carried::<P>(&decoded).map(|message| P::describe(&message, roster));
        explain::envelope(message, &decoded, carried, roster)
    }

    fn fields_json(message: &Wire) -> String {
        carried::<P>(&decode(message)).map(|message| P::fields_json(&message)).unwrap_or_default()
    }

    fn timer_word(timer: &Timer<P>, roster: &Roster) -> String {
        match timer {
            Timer::Net(timer) => explain::timer_word(*timer, roster),
            Timer::Inner(timer) => P::timer_word(timer, roster),
        }
    }

    fn timer_title(timer: &Timer<P>, roster: &Roster) -> String {
        match timer {
            Timer::Net(timer) => explain::timer_title(*timer, roster),
            Timer::Inner(timer) => P::timer_title(timer, roster),
        }
    }

    fn read_request(words: &[&str], roster: &Roster) -> Result<Request<P>, String> {
        let is_order = words.first().is_some_and(|verb| script::VERBS.contains(verb));
        if is_order {
            script::read(words, roster).map(Request::Net).map_err(|error| error.to_string())
        } else {
            P::read_request(words, roster).map(Request::Inner)
        }
    }

    fn outranks(later: &Note<P>, first: &Note<P>) -> bool {
        matches!((later, first), (Note::Inner(later), Note::Inner(first)) if P::outranks(later, first))
    }

    fn client_of(request: &Request<P>) -> Option<&str> {
        match request {
            Request::Net(_) => None,
            Request::Inner(request) => P::client_of(request),
        }
    }

    fn runtime_traits(params: &ParamsOf<P>) -> RuntimeTraits {
        let mut traits = P::runtime_traits(&params.inner);
        traits.text_verbs.extend(["send", "transmit", "ask", "broadcast"]);
        // The response to `ask` repeats its text, and only this much of it is kept.
        traits.text_limit = Some(TextLimit { verb: "ask", chars_max: net::SHOWN_CHARS_MAX });
        traits
    }

    fn obstacle(state: &State<P>) -> Option<Obstacle> {
        P::obstacle(&state.inner)
    }

    fn keeps_request_ids(state: &State<P>) -> bool {
        P::keeps_request_ids(&state.inner)
    }

    fn shorten_reply(request: &mut Request<P>, answer: &mut node::Answer) {
        if let Request::Inner(request) = request {
            P::shorten_reply(request, answer);
        }
    }

    fn disk_excess_bytes(disk: &<Self as node::Protocol>::Durable) -> usize {
        P::disk_excess_bytes(&disk.inner)
    }

    fn is_read(request: &Request<P>) -> bool {
        matches!(request, Request::Inner(request) if P::is_read(request))
    }

    fn is_failed_comparison(request: &Request<P>, why: &str) -> bool {
        matches!(request, Request::Inner(request) if P::is_failed_comparison(request, why))
    }

    fn takes_effect_once(request: &Request<P>) -> bool {
        matches!(request, Request::Inner(request) if P::takes_effect_once(request))
    }

    fn key_of(request: &Request<P>) -> Option<Arc<str>> {
        match request {
            Request::Net(_) => None,
            Request::Inner(request) => P::key_of(request),
        }
    }

    fn held_after(request: &Request<P>, held: Option<&str>, answer: Option<&str>) -> Option<Option<Arc<str>>> {
        match request {
            Request::Net(_) => None,
            Request::Inner(request) => P::held_after(request, held, answer),
        }
    }

    fn request_in_words(request: &Request<P>, roster: &Roster) -> Option<String> {
        match request {
            Request::Net(order) => narration::order_in_words(order, roster),
            Request::Inner(request) => P::request_in_words(request, roster),
        }
    }

    fn request_info(request: &Request<P>, node: Option<&NodeView<'_, Self>>) -> Option<RequestInfo> {
        match request {
            Request::Net(order) => narration::order_info(order),
            Request::Inner(request) => P::request_info(request, node.map(table::inner).as_ref()),
        }
    }

    fn evidence(receipt: &Receipt, node: &NodeView<'_, Self>, notes: &[&Self::Note]) -> Evidence {
        let inner = notes.iter().filter_map(|note| match note {
            adapter::socketed::Note::Inner(note) => Some(note),
            _ => None,
        });
        P::evidence(receipt, &table::inner(node), &inner.collect::<Vec<_>>())
    }

    fn write_request(request: &Request<P>, roster: &Roster) -> String {
        match request {
            Request::Net(order) => script::write(order, roster),
            Request::Inner(request) => P::write_request(request, roster),
        }
    }
}

/// The note kind for a payload that is not a valid consensus message.
const NO_MESSAGE: &str = "NoMessage";

/// The consensus message in a wire message, if it contains exactly one.
fn carried<P: Exhibit>(decoded: &Decoded) -> Option<P::Message> {
    match decoded {
        Decoded::Chunk { domain: Some(DomainMessage { payload: Payload::Consensus { bytes, .. }, .. }), .. } => {
            P::decode(bytes)
        }
        _ => None,
    }
}

impl Exhibit for NullSink {
    const KEY: &'static str = "pocket";
    const TITLE: &'static str = "Pocket-style sockets";
    const SUMMARY: &'static str = "A node’s transport layer: socket state machines, chunks, requests and broadcasts.";
    const WELCOME: &'static str = include_str!("welcome.txt");
    const PROOF: Proof =
        Proof { ask: "broadcast k{n} at {node}", shows: "broadcasts everyone has {node}#1", nodes_min: 3 };
    const TOLERANCE: Option<Tolerance> = Some(workload::TOLERANCE);

    fn patience_ms((): &()) -> u64 {
        0
    }

    fn columns() -> &'static [Column<Self>] {
        &[Column {
            id: "consensus",
            title: "Consensus",
            help: "Messages delivered to the consensus layer, newest last.",
            is_durable: false,
            cell: &|node: &NodeView<'_, Self>| {
                let texts = node.state.texts.iter().map(|(from, text)| format!("{}:{text}", node.name(*from)));
                let values: Vec<String> = texts.collect();
                let text = if values.is_empty() { "–".to_owned() } else { values.join(" · ") };
                Content { text, values, tone: "" }
            },
        }]
    }

    fn relations() -> &'static [Relation<Self>] {
        &[]
    }

    fn openings() -> &'static [SearchStart] {
        &[
            SearchStart {
                id: "talk",
                title: "a text on its way",
                script: "nodes b c d\nat 1s send hello to c at b\nrun 1s",
                asks: &[],
                steps: &[],
                window_ms: 2_000,
            },
            SearchStart {
                id: "broadcast",
                title: "a broadcast to nine nodes",
                script: "nodes a b c d e f g h i\nspacing 0ms\nat 1s broadcast news at a\nrun 1s",
                asks: &["broadcast more", "fail decode with b"],
                steps: &[],
                window_ms: 2_000,
            },
            SearchStart {
                id: "no-clean-up",
                title: "two nodes without the clean-up",
                script: "nodes b a\nspacing 0ms\nrules +redundancy -clean_up\nrun 0s",
                asks: &["broadcast more", "fail decode with b"],
                steps: &[],
                window_ms: 2_000,
            },
            SearchStart {
                id: "cut-off",
                title: "a node that is cut off from both neighbours",
                script: "nodes a b c d\nspacing 0ms\nrules +offer_missed\n\
                         at 100ms cut b - c\nat 100ms cut c - d\nrun 100ms",
                asks: &["broadcast more"],
                steps: &[],
                window_ms: 200,
            },
        ]
    }

    fn workload() -> Workload {
        workload::WORKLOAD
    }

    fn requests() -> &'static [RequestForm] {
        &[RequestForm {
            verb: "send",
            line: "send {text} to {node}",
            title: "Send",
            help: "The node’s consensus layer sends a message to another node.",
            example: "",
        }]
    }

    fn explain(note: &null_sink::TextNote, me: NodeId, roster: &Roster) -> String {
        narration::text_note(note).sentence(me, roster)
    }

    fn narrate(note: &null_sink::TextNote, _: Option<&null_sink::ReceivedText>, _: &Roster) -> Option<Phrase> {
        Some(narration::text_note(note).about(&["consensus"]))
    }

    fn note_kind(note: &null_sink::TextNote) -> &'static str {
        note.into()
    }

    fn note_kinds() -> &'static [&'static str] {
        null_sink::TextNote::VARIANTS
    }

    fn label(_: &domain_message::Text) -> String {
        "text".to_owned()
    }

    fn message_style(_: &domain_message::Text) -> MessageStyle {
        MessageStyle::new(MessageShape::Payload, None)
    }

    fn kind(_: &domain_message::Text) -> &'static str {
        // A text for the consensus layer.
        "TEXT"
    }

    fn kinds() -> &'static [&'static str] {
        &["TEXT"]
    }

    fn describe(domain_message::Text(text): &domain_message::Text, _: &Roster) -> String {
        text.clone()
    }

    fn timer_word((): &(), _: &Roster) -> String {
        String::new()
    }

    fn timer_title((): &(), _: &Roster) -> String {
        String::new()
    }

    fn keeps_request_ids(_: &Self::State) -> bool {
        true
    }

    fn read_request(words: &[&str], roster: &Roster) -> Result<null_sink::Send, String> {
        script::read_send(words, roster).map_err(|error| error.to_string())
    }

    fn request_in_words(null_sink::Send { to, text }: &null_sink::Send, roster: &Roster) -> Option<String> {
        Some(format!("send “{text}” to {}", roster.name(*to)))
    }

    fn request_info(send: &null_sink::Send, _: Option<&NodeView<'_, Self>>) -> Option<RequestInfo> {
        Some(narration::text_info(&send.text))
    }

    fn write_request(null_sink::Send { to, text }: &null_sink::Send, roster: &Roster) -> String {
        format!("send {text} to {}", roster.name(*to))
    }
}
