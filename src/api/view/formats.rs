//! The optional traits of a [`Description`](super::Description), each for one kind of a protocol's values. By default, a value
//! is printed with `Debug`.
//!
//! Implement one for a unit struct, and name that struct in the description.

use std::any::Any;
use std::fmt::Debug;
use std::sync::Arc;

use super::{Describe, Evidence, Fields, MessageStyle, NodeView, Phrase, Receipt, RequestForm, RequestInfo};
use crate::node::{NodeId, Protocol, Roster};

/// Names and draws a protocol's messages.
pub trait MessageFormat<P: Protocol> {
    /// The kind of a message: one word, the same in tables and scripts: `"WC_PING"`.
    fn kind(&self, _message: &P::Message) -> &'static str {
        "MESSAGE"
    }

    /// All values that [`kind`](Self::kind) can return.
    fn kinds(&self) -> &'static [&'static str] {
        &["MESSAGE"]
    }

    /// A word or two for a message's arrow in the picture: `"vote?"`, `"entries 2–3"`.
    fn label(&self, message: &P::Message) -> String {
        self.kind(message).to_owned()
    }

    /// A message's contents, apart from its kind; may be empty. It may also be long, such as an annotated byte dump:
    /// captions use only the beginning, and the message list shows all of it.
    fn describe(&self, message: &P::Message, _roster: &Roster) -> String {
        debug_text(message)
    }

    /// How a message is drawn in the picture.
    fn message_style(&self, _message: &P::Message) -> MessageStyle {
        MessageStyle::default()
    }

    /// A plug-in's message as compact JSON, from which an explanation quotes fields. Empty if they mean nothing to a reader.
    fn fields_json(&self, _message: &P::Message) -> String {
        String::new()
    }
}

/// Names a protocol's timers.
pub trait TimerFormat<P: Protocol> {
    /// A timer's identifier in scripts: `"tick"`, `"silent:c"`. It must not contain spaces.
    fn timer_word(&self, timer: &P::Timer, _roster: &Roster) -> String {
        let text = format!("{timer:?}").to_ascii_lowercase();
        let parts = text.split(|sign: char| !sign.is_alphanumeric() && sign != '_').filter(|part| !part.is_empty());
        let word = parts.collect::<Vec<_>>().join(":");
        if word.is_empty() { "timer".to_owned() } else { word }
    }

    /// A timer's display name: "next round in", "waits for c".
    fn timer_title(&self, timer: &P::Timer, roster: &Roster) -> String {
        self.timer_word(timer, roster)
    }

    /// Whether a timer is a timeout that a reader should watch, like an election timeout, rather than a routine tick.
    /// A node's first timeout is drawn in the table and as a ring around the node.
    fn is_timeout(&self, _timer: &P::Timer) -> bool {
        true
    }
}

/// Puts a protocol's notes into words, from which the lab writes its captions.
pub trait Narrator<P: Protocol> {
    /// What a note says. `state` is the node's state after the step, if that is available.
    fn narrate(&self, note: &P::Note, _state: Option<&P::State>, _roster: &Roster) -> Narration {
        Narration::OfNode(format!(": {}", debug_text(note)))
    }

    /// The kind of a note, by which scripts can match it regardless of its wording: `"BecomesLeader"`.
    fn note_kind(&self, _note: &P::Note) -> &'static str {
        "Note"
    }

    /// All values that [`note_kind`](Self::note_kind) can return.
    fn note_kinds(&self) -> &'static [&'static str] {
        &["Note"]
    }

    /// Whether a later note of a step should replace the first one as the frame's headline. It is consulted
    /// only for notes without an [`importance`](Protocol::importance).
    fn outranks(&self, _later: &P::Note, _first: &P::Note) -> bool {
        false
    }
}

/// A note in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Narration {
    /// A [phrase](super::say), which captions can merge across nodes and put into the past tense.
    Phrase(Phrase),
    /// The rest of a sentence that begins with the node's name, such as `" gives up."`. Captions quote it.
    OfNode(String),
    /// A whole sentence. Captions quote it.
    Sentence(String),
}

impl Narration {
    /// The sentence, for a note of the node `me`.
    pub fn sentence(self, me: NodeId, roster: &Roster) -> String {
        match self {
            Self::Phrase(phrase) => phrase.sentence(me, roster),
            Self::OfNode(rest) => [roster.name(me), &rest].concat(),
            Self::Sentence(sentence) => sentence,
        }
    }

    /// The phrase, if it is one.
    pub fn phrase(self) -> Option<Phrase> {
        match self {
            Self::Phrase(phrase) => Some(phrase),
            Self::OfNode(_) | Self::Sentence(_) => None,
        }
    }
}

impl From<Phrase> for Narration {
    fn from(phrase: Phrase) -> Self {
        Self::Phrase(phrase)
    }
}

/// Reads and prints a protocol's requests, and follows them in the tables.
pub trait RequestFormat<P: Protocol> {
    /// The requests that a user can send to a node.
    fn requests(&self) -> &'static [RequestForm];

    /// Parses a request from the tokens of a script line, without the trailing `at <node>`.
    ///
    /// # Errors
    /// A message that says what was expected.
    fn read_request(&self, words: &[&str], roster: &Roster) -> Result<P::Request, String>;

    /// Parses a request that a program sends to a real-time node. Its spaces may be data.
    ///
    /// # Errors
    /// A message that says what was expected.
    fn read_text(&self, text: &str, roster: &Roster) -> Result<P::Request, String> {
        self.read_request(&Vec::from_iter(text.split_whitespace()), roster)
    }

    /// Formats a request in script syntax. The inverse of [`read_request`](Self::read_request).
    fn write_request(&self, request: &P::Request, _roster: &Roster) -> String {
        debug_text(request)
    }

    /// What a client asks a node to do, as the words after "to". Without them, a caption quotes the request.
    fn request_in_words(&self, _request: &P::Request, _roster: &Roster) -> Option<String> {
        None
    }

    /// How a table shows a request. `node` is its receiver after the step, unless that is down or has refused it.
    fn request_info(&self, _request: &P::Request, _node: Option<&NodeView<'_, P>>) -> Option<RequestInfo> {
        None
    }

    /// What a node shows of the request with this receipt, after a step with these notes. It is asked after each step
    /// that changes the node's key fields or has more than a routine note.
    fn evidence(&self, _receipt: &Receipt, _node: &NodeView<'_, P>, _notes: &[&P::Note]) -> Evidence {
        Evidence::Absent
    }
}

/// What requests do to the keys of a store, so that the lab can check their history for linearizability.
pub trait KeyValueModel<P: Protocol> {
    /// The key that a request accesses, if it should be checked for linearizability.
    fn key_of(&self, _request: &P::Request) -> Option<Arc<str>> {
        None
    }

    /// The sequential specification for the linearizability check: the key's value after `request`, given its previous
    /// value `held` and the `answer` (`None` while pending). Returns `None` if that answer is impossible.
    fn held_after(
        &self,
        _request: &P::Request,
        _held: Option<&str>,
        _answer: Option<&str>,
    ) -> Option<Option<Arc<str>>> {
        None
    }

    /// Whether a request never changes what its key holds. Without it, the Clients view may fail to find an order for a
    /// dozen or more concurrent reads.
    fn is_read(&self, _request: &P::Request) -> bool {
        false
    }

    /// Whether a refusal depends on what the key held, like that of a compare-and-set. The Clients view then orders it
    /// as a read, and passes `why` to [`held_after`](Self::held_after) as the answer.
    fn is_failed_comparison(&self, _request: &P::Request, _why: &str) -> bool {
        false
    }

    /// The name of the client that sent a request, if the request includes it.
    fn client_of<'a>(&self, _request: &'a P::Request) -> Option<&'a str> {
        None
    }

    /// Whether retries of a request, to any node, are deduplicated and count as one operation.
    fn takes_effect_once(&self, _request: &P::Request) -> bool {
        false
    }
}

/// The default of each trait.
pub(super) struct Plain;

impl<P: Protocol> MessageFormat<P> for Plain {}
impl<P: Protocol> TimerFormat<P> for Plain {}
impl<P: Protocol> Narrator<P> for Plain {}
impl<P: Protocol> KeyValueModel<P> for Plain {}
impl<P: Protocol> super::RealTime<P> for Plain {}

impl<P: Describe> RequestFormat<P> for Plain {
    fn requests(&self) -> &'static [RequestForm] {
        &[]
    }

    fn read_request(&self, _: &[&str], _: &Roster) -> Result<P::Request, String> {
        Err(format!("{} accepts no requests.", P::TITLE))
    }
}

/// A value as `Debug` prints it, except that a string has no quotes.
fn debug_text(value: &(impl Debug + 'static)) -> String {
    (value as &dyn Any).downcast_ref::<String>().cloned().unwrap_or_else(|| format!("{value:?}"))
}
