//! How the lab shows the sockets: tables, sentences, health and the words of scripts. No handler depends on this folder.

mod appearance;
mod diagrams;
mod explain;
mod health;
pub mod narration;
mod note_columns;
mod null_sink;
mod script;
mod table;
mod warnings;
mod workload;

use std::sync::Arc;

use strum::VariantNames;

use crate::adapter::{self, static_cache};
use crate::net::note::BroadcastNote;
use crate::node::{self, Roster};
use crate::view::{
    Column, ComputedLists, Describe, Description, Domain, Evidence, Fields, KeyValueModel, MessageFormat, MessageStyle,
    Narration, Narrator, NodeView, Obstacle, RealTime, Receipt, Relation, RequestForm, RequestFormat, RequestInfo,
    RoundTrips, RuntimeTraits, SearchStart, Sheet, TextLimit, TimerFormat, Warning,
};
use crate::wire::Wire;
use crate::wire::decoded::{self, Decoded, decode};
use crate::wire::domain_message::{DomainMessage, Payload};
use crate::{NetNote, Note, NullSink, ParamsOf, Request, RulesOf, SocketNote, Socketed, State, Timer, net, socket};

impl<P: Describe> Describe for Socketed<P> {
    const DESCRIPTION: Description<Self> = Description {
        title: P::TITLE,
        summary: P::SUMMARY,
        welcome: P::WELCOME,
        proof: P::PROOF,
        tolerance: P::TOLERANCE,
        convergence_timeout_ms: |params| P::CONVERGENCE_TIMEOUT_MS(&params.inner) + params.net.recovery_ms(),
        health: health::assess,
        warnings: warnings::<P>,
        roles: P::ROLES,
        appearance: appearance::appearance::<P>,
        drawing: appearance::drawing,
        diagrams: appearance::diagrams,
        column_domain: column_domain::<P>,
        workload: P::WORKLOAD,
        facts: P::FACTS,
        messages: &Messages,
        timers: &Timers,
        notes: &Notes,
        requests: &Requests,
        key_value_model: &KeyValues,
        real_time: &Runtime,
        computed: Some(&Lists),
        ..Description::new(P::KEY)
    };
}

fn warnings<P: Describe>(rules: &RulesOf<P>, params: &ParamsOf<P>, trips: &RoundTrips) -> Vec<Warning> {
    let own = warnings::warnings(&rules.net, &params.net, trips, P::KEY == NullSink::KEY);
    let mut trips = trips.clone();
    trips.dials_ms = warnings::dials_ms(&rules.net, &params.net, &trips);
    P::WARNINGS(&rules.inner, &params.inner, &trips).into_iter().chain(own).collect()
}

fn column_domain<P: Describe>(id: &str) -> Domain {
    // If both layers have a column with this id, the consensus layer's takes precedence.
    let is_inner = P::columns().iter().any(|column| column.id == id);
    if is_inner { P::COLUMN_DOMAIN(id) } else { table::domain(id) }
}

struct Lists;

impl<P: Describe> ComputedLists<Socketed<P>> for Lists {
    fn columns(&self) -> &'static [Column<Socketed<P>>] {
        table::columns::<P>()
    }

    fn detail_columns(&self) -> &'static [&'static str] {
        table::detail_columns::<P>()
    }

    fn relations(&self) -> &'static [Relation<Socketed<P>>] {
        table::relations::<P>()
    }

    fn sheets(&self) -> &'static [Sheet<Socketed<P>>] {
        table::sheets::<P>()
    }

    fn search_starts(&self) -> &'static [SearchStart] {
        static_cache::cached::<Socketed<P>, _>("search starts", || {
            // Manual `deliver` steps do not work over sockets, which need a handshake first and deliver in order.
            P::search_starts().iter().copied().filter(|start| !start.script.contains(" deliver ")).collect()
        })
    }
}

struct Messages;

impl<P: Describe> MessageFormat<Socketed<P>> for Messages {
    fn message_style(&self, message: &Wire) -> MessageStyle {
        appearance::message_style::<P>(message)
    }

    fn kind(&self, message: &Wire) -> &'static str {
        kind::<P>(message)
    }

    fn label(&self, message: &Wire) -> String {
        let decoded = decode(message);
        match carried::<P>(&decoded) {
            Some(inner) if kind::<P>(message) == P::MESSAGES.kind(&inner) => P::MESSAGES.label(&inner),
            _ => decoded::label(message, &decoded).unwrap_or_else(|| kind::<P>(message).to_ascii_lowercase()),
        }
    }

    fn kinds(&self) -> &'static [&'static str] {
        static_cache::cached::<Socketed<P>, _>("kinds", || [P::MESSAGES.kinds(), &decoded::KINDS].concat())
    }

    fn describe(&self, message: &Wire, roster: &Roster) -> String {
        let decoded = decode(message);
        let carried = carried::<P>(&decoded).map(|message| P::MESSAGES.describe(&message, roster));
        explain::envelope(message, &decoded, carried, roster)
    }

    fn fields_json(&self, message: &Wire) -> String {
        carried::<P>(&decode(message)).map(|message| P::MESSAGES.fields_json(&message)).unwrap_or_default()
    }
}

struct Timers;

impl<P: Describe> TimerFormat<Socketed<P>> for Timers {
    fn is_timeout(&self, timer: &Timer<P>) -> bool {
        match timer {
            Timer::Inner(timer) => P::TIMERS.is_timeout(timer),
            Timer::Net(timer) => {
                let is_reply_awaited = matches!(timer, net::NetTimer::Socket(_, socket::SocketTimer::Request(_)));
                P::KEY == NullSink::KEY && is_reply_awaited
            }
        }
    }

    fn timer_word(&self, timer: &Timer<P>, roster: &Roster) -> String {
        match timer {
            Timer::Net(timer) => explain::timer_word(*timer, roster),
            Timer::Inner(timer) => P::TIMERS.timer_word(timer, roster),
        }
    }

    fn timer_title(&self, timer: &Timer<P>, roster: &Roster) -> String {
        match timer {
            Timer::Net(timer) => explain::timer_title(*timer, roster),
            Timer::Inner(timer) => P::TIMERS.timer_title(timer, roster),
        }
    }
}

struct Notes;

impl<P: Describe> Narrator<Socketed<P>> for Notes {
    fn narrate(&self, note: &Note<P>, state: Option<&State<P>>, roster: &Roster) -> Narration {
        match note {
            Note::Net(note) => {
                narration::narrate_in(note, state.map(|state| &state.net), roster).about(note_columns::of(note)).into()
            }
            Note::Inner(note) => P::NOTES.narrate(note, state.map(|state| &state.inner), roster),
            Note::NoMessage(from) => narration::no_message(*from).into(),
        }
    }

    fn note_kind(&self, note: &Note<P>) -> &'static str {
        match note {
            Note::Net(NetNote::Socket { note, .. }) => note.into(),
            Note::Net(NetNote::Broadcast(note)) => note.into(),
            Note::Net(note) => note.into(),
            Note::Inner(note) => P::NOTES.note_kind(note),
            Note::NoMessage(_) => NO_MESSAGE,
        }
    }

    fn note_kinds(&self) -> &'static [&'static str] {
        static_cache::cached::<Socketed<P>, _>("notes", || {
            // Notes of sockets and broadcasts have kinds of their own.
            let own = NetNote::VARIANTS.iter().copied().filter(|kind| !["Socket", "Broadcast"].contains(kind));
            let others = [P::NOTES.note_kinds(), SocketNote::VARIANTS, BroadcastNote::VARIANTS, &[NO_MESSAGE]].concat();
            own.chain(others).collect()
        })
    }

    fn outranks(&self, later: &Note<P>, first: &Note<P>) -> bool {
        matches!((later, first), (Note::Inner(later), Note::Inner(first)) if P::NOTES.outranks(later, first))
    }
}

struct Requests;

impl<P: Describe> RequestFormat<Socketed<P>> for Requests {
    fn requests(&self) -> &'static [RequestForm] {
        table::requests::<P>()
    }

    fn read_request(&self, words: &[&str], roster: &Roster) -> Result<Request<P>, String> {
        let is_order = words.first().is_some_and(|verb| script::VERBS.contains(verb));
        if is_order {
            script::read(words, roster).map(Request::Net).map_err(|error| error.to_string())
        } else {
            P::REQUESTS.read_request(words, roster).map(Request::Inner)
        }
    }

    fn read_text(&self, text: &str, roster: &Roster) -> Result<Request<P>, String> {
        let words = Vec::from_iter(text.split_whitespace());
        if words.first().is_some_and(|verb| script::VERBS.contains(verb)) {
            RequestFormat::<Socketed<P>>::read_request(self, &words, roster)
        } else {
            P::REQUESTS.read_text(text, roster).map(Request::Inner)
        }
    }

    fn request_in_words(&self, request: &Request<P>, roster: &Roster) -> Option<String> {
        match request {
            Request::Net(order) => narration::order_in_words(order, roster),
            Request::Inner(request) => P::REQUESTS.request_in_words(request, roster),
        }
    }

    fn request_info(&self, request: &Request<P>, node: Option<&NodeView<'_, Socketed<P>>>) -> Option<RequestInfo> {
        match request {
            Request::Net(order) => narration::order_info(order),
            Request::Inner(request) => P::REQUESTS.request_info(request, node.map(table::inner).as_ref()),
        }
    }

    fn evidence(&self, receipt: &Receipt, node: &NodeView<'_, Socketed<P>>, notes: &[&Note<P>]) -> Evidence {
        let inner = notes.iter().filter_map(|note| match note {
            adapter::socketed::Note::Inner(note) => Some(note),
            _ => None,
        });
        P::REQUESTS.evidence(receipt, &table::inner(node), &inner.collect::<Vec<_>>())
    }

    fn write_request(&self, request: &Request<P>, roster: &Roster) -> String {
        match request {
            Request::Net(order) => script::write(order, roster),
            Request::Inner(request) => P::REQUESTS.write_request(request, roster),
        }
    }
}

struct KeyValues;

impl<P: Describe> KeyValueModel<Socketed<P>> for KeyValues {
    fn client_of<'a>(&self, request: &'a Request<P>) -> Option<&'a str> {
        match request {
            Request::Net(_) => None,
            Request::Inner(request) => P::KEY_VALUE_MODEL.client_of(request),
        }
    }

    fn is_read(&self, request: &Request<P>) -> bool {
        matches!(request, Request::Inner(request) if P::KEY_VALUE_MODEL.is_read(request))
    }

    fn is_failed_comparison(&self, request: &Request<P>, why: &str) -> bool {
        matches!(request, Request::Inner(request) if P::KEY_VALUE_MODEL.is_failed_comparison(request, why))
    }

    fn takes_effect_once(&self, request: &Request<P>) -> bool {
        matches!(request, Request::Inner(request) if P::KEY_VALUE_MODEL.takes_effect_once(request))
    }

    fn key_of(&self, request: &Request<P>) -> Option<Arc<str>> {
        match request {
            Request::Net(_) => None,
            Request::Inner(request) => P::KEY_VALUE_MODEL.key_of(request),
        }
    }

    fn held_after(&self, request: &Request<P>, held: Option<&str>, answer: Option<&str>) -> Option<Option<Arc<str>>> {
        match request {
            Request::Net(_) => None,
            Request::Inner(request) => P::KEY_VALUE_MODEL.held_after(request, held, answer),
        }
    }
}

struct Runtime;

impl<P: Describe> RealTime<Socketed<P>> for Runtime {
    fn runtime_traits(&self, params: &ParamsOf<P>) -> RuntimeTraits {
        let mut traits = P::REAL_TIME.runtime_traits(&params.inner);
        traits.text_verbs.extend(["send", "transmit", "ask", "broadcast"]);
        // The response to `ask` repeats its text, and only this much of it is kept.
        traits.text_limit = Some(TextLimit { verb: "ask", chars_max: net::SHOWN_CHARS_MAX });
        traits
    }

    fn obstacle(&self, state: &State<P>) -> Option<Obstacle> {
        P::REAL_TIME.obstacle(&state.inner)
    }

    fn keeps_request_ids(&self, state: &State<P>) -> bool {
        P::REAL_TIME.keeps_request_ids(&state.inner)
    }

    fn shorten_reply(&self, request: &mut Request<P>, answer: &mut node::Answer) {
        if let Request::Inner(request) = request {
            P::REAL_TIME.shorten_reply(request, answer);
        }
    }

    fn disk_excess_bytes(&self, disk: &adapter::socketed::Durable<P>) -> usize {
        P::REAL_TIME.disk_excess_bytes(&disk.inner)
    }
}

/// The note kind for a payload that is not a valid consensus message.
const NO_MESSAGE: &str = "NoMessage";

fn kind<P: Describe>(message: &Wire) -> &'static str {
    let decoded = decode(message);
    decoded::kind(&decoded)
        .unwrap_or_else(|| carried::<P>(&decoded).map_or("BYTES", |message| P::MESSAGES.kind(&message)))
}

/// The consensus message in a wire message, if it contains exactly one.
fn carried<P: Describe>(decoded: &Decoded) -> Option<P::Message> {
    match decoded {
        Decoded::Chunk { domain: Some(DomainMessage { payload: Payload::Consensus { bytes, .. }, .. }), .. } => {
            P::decode(bytes)
        }
        _ => None,
    }
}
