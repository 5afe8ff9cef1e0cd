//! The description of the sockets as a protocol of their own, whose consensus layer only collects texts.

use strum::VariantNames;

use super::{narration, script, workload};
use crate::NullSink;
use crate::adapter::null_sink;
use crate::node::Roster;
use crate::view::{
    Column, Content, Describe, Description, MessageFormat, MessageShape, MessageStyle, Narration, Narrator, NodeView,
    Proof, RealTime, RequestForm, RequestFormat, RequestInfo, SearchStart, TimerFormat,
};
use crate::wire::domain_message;

impl Describe for NullSink {
    const DESCRIPTION: Description<Self> = Description {
        title: "Pocket-style sockets",
        summary: "A node’s transport layer: socket state machines, chunks, requests and broadcasts.",
        welcome: include_str!("welcome.txt"),
        proof: Proof { ask: "broadcast k{n} at {node}", shows: "broadcasts everyone has {node}#1", nodes_min: 3 },
        tolerance: Some(workload::TOLERANCE),
        convergence_timeout_ms: |()| 0,
        columns: &[Column {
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
        }],
        search_starts: &[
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
            SearchStart {
                id: "eight",
                title: "a broadcast to eight nodes, of which the tree misses two",
                script: "nodes a b c d e f g h\nspacing 0ms\nrules +clean_up\nat 100ms broadcast news at a\nrun 100ms",
                asks: &["broadcast more"],
                steps: &[],
                window_ms: 200,
            },
            SearchStart {
                id: "outage",
                title: "a broadcast by a node that was cut off",
                script: "nodes a b c\nspacing 0ms\nrules +offer_again\n\
                         at 1s cut a\nat 2s broadcast news at a\nat 5s heal a\nrun 5s",
                asks: &["broadcast more"],
                steps: &[],
                window_ms: 200,
            },
            SearchStart {
                id: "credit",
                title: "a writer whose credit is lost",
                script: "nodes a b\nspacing 0ms\nrules +probe_silence\n\
                         at 0ms drop next CREDIT b -> a\nat 100ms broadcast news at a\nrun 100ms",
                asks: &["broadcast more"],
                steps: &[],
                window_ms: 200,
            },
            SearchStart {
                id: "garbled",
                title: "a broadcast whose chunk cannot be decoded",
                script: "nodes a b\nspacing 0ms\nrules +keep_open -clean_up\n\
                         at 100ms fail decode with a at b\nat 1s broadcast news at a\n\
                         at 1300ms broadcast more at a\nrun 1300ms",
                asks: &["broadcast more"],
                steps: &[],
                window_ms: 200,
            },
            SearchStart {
                id: "subtree",
                title: "a broadcast along a tree whose inner node is down",
                script: "nodes a b c d\nspacing 0ms\nrules +resend_unacked -redundancy -clean_up\n\
                         at 50ms crash c\nat 100ms broadcast news at a\nrun 100ms",
                asks: &["broadcast more"],
                steps: &[],
                window_ms: 200,
            },
        ],
        workload: workload::WORKLOAD,
        messages: &Messages,
        timers: &Timers,
        notes: &Notes,
        requests: &Requests,
        real_time: &Runtime,
        ..Description::new("pocket")
    };
}

struct Messages;

impl MessageFormat<NullSink> for Messages {
    fn label(&self, _: &domain_message::Text) -> String {
        "text".to_owned()
    }

    fn message_style(&self, _: &domain_message::Text) -> MessageStyle {
        MessageStyle::new(MessageShape::Payload, None)
    }

    fn kind(&self, _: &domain_message::Text) -> &'static str {
        // A text for the consensus layer.
        "TEXT"
    }

    fn kinds(&self) -> &'static [&'static str] {
        &["TEXT"]
    }

    fn describe(&self, domain_message::Text(text): &domain_message::Text, _: &Roster) -> String {
        text.clone()
    }
}

struct Timers;

impl TimerFormat<NullSink> for Timers {
    fn timer_word(&self, (): &(), _: &Roster) -> String {
        String::new()
    }

    fn timer_title(&self, (): &(), _: &Roster) -> String {
        String::new()
    }
}

struct Notes;

impl Narrator<NullSink> for Notes {
    fn narrate(&self, note: &null_sink::TextNote, _: Option<&null_sink::ReceivedText>, _: &Roster) -> Narration {
        narration::text_note(note).about(&["consensus"]).into()
    }

    fn note_kind(&self, note: &null_sink::TextNote) -> &'static str {
        note.into()
    }

    fn note_kinds(&self) -> &'static [&'static str] {
        null_sink::TextNote::VARIANTS
    }
}

struct Requests;

impl RequestFormat<NullSink> for Requests {
    fn requests(&self) -> &'static [RequestForm] {
        &[RequestForm {
            verb: "send",
            line: "send {text} to {node}",
            title: "Send",
            help: "The node’s consensus layer sends a message to another node.",
            example: "",
        }]
    }

    fn read_request(&self, words: &[&str], roster: &Roster) -> Result<null_sink::Send, String> {
        script::read_send(words, roster).map_err(|error| error.to_string())
    }

    fn request_in_words(&self, null_sink::Send { to, text }: &null_sink::Send, roster: &Roster) -> Option<String> {
        Some(format!("send “{text}” to {}", roster.name(*to)))
    }

    fn request_info(&self, send: &null_sink::Send, _: Option<&NodeView<'_, NullSink>>) -> Option<RequestInfo> {
        Some(narration::text_info(&send.text))
    }

    fn write_request(&self, null_sink::Send { to, text }: &null_sink::Send, roster: &Roster) -> String {
        format!("send {text} to {}", roster.name(*to))
    }
}

struct Runtime;

impl RealTime<NullSink> for Runtime {
    fn keeps_request_ids(&self, _: &null_sink::ReceivedText) -> bool {
        true
    }
}
