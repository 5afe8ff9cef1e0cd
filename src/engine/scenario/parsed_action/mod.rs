//! Parses action lines given only the known names. Validates everything that does not depend on the state of the world,
//! such as in-flight messages and running timers.

mod machines;
mod names;
mod network;
mod requests;
mod values;

use super::diagnostic::{Diagnostic, nearest, quoted};
use super::lexer::{Reader, Word};
use super::vocabulary::Vocabulary;
use crate::model::Model;
use crate::network::{NodeFilter, Treatment};
use crate::node::{NodeId, Roster};
use crate::world::{Action, LOST_WRITES_MAX};
use values::{chaos, number, speed};

pub(super) use names::check_name;
pub(super) use values::{network_setting, settings, time_ms};

/// The maximum time in a script, and the maximum length of a run: one year.
pub const TIME_MS_MAX: u64 = 365 * 24 * 60 * 60 * 1_000;

/// Quantifiers and operators of `expect`, which cannot be used as node names.
pub(super) const RESERVED: [&str; 10] = ["everyone", "nobody", "some", "any", "is", "has", "lacks", "starts", ">", "<"];

/// The verbs common to all protocols, with their help texts.
pub(super) const VERBS: [(&str, &str); 33] = [
    ("spawn", "Starts a new node"),
    ("leave", "Removes a node without notifying the others"),
    ("crash", "Crashes a node; only its disk survives"),
    ("restart", "Restarts a node from its disk"),
    ("wipe", "Erases a node’s disk as well as its memory"),
    ("pause", "Suspends a node, which keeps its memory"),
    ("resume", "Resumes a paused node"),
    ("cut", "Cuts a link, or all links of a node"),
    ("isolate", "Cuts all links of a node"),
    ("heal", "Restores cut links"),
    ("partition", "Partitions the network into groups"),
    ("merge", "Restores all links"),
    ("drop", "Drops a message"),
    ("duplicate", "Delivers a message twice"),
    ("deliver", "Delivers a message now"),
    ("delay", "Holds a message back"),
    ("pass", "Stops intercepting messages of a kind"),
    ("force", "Fires a running timer now"),
    ("hold", "Suspends a timer"),
    ("release", "Resumes a suspended timer"),
    ("rule", "Switches rules while the cluster runs"),
    ("param", "Changes settings of the protocol"),
    ("network", "Changes the options of all links"),
    ("link", "Gives one link its own options"),
    ("clock", "Runs a node’s timers at another speed"),
    ("disk", "Changes disk latency"),
    ("corrupt", "Corrupts a node’s last write"),
    ("spare", "Cancels a planned crash"),
    ("flush", "Flushes the oldest pending writes to disk"),
    ("chaos", "Injects seeded random faults for a time"),
    ("calm", "Stops the random faults"),
    ("every", "Sends a request periodically"),
    ("cancel", "Stops requests that are sent periodically"),
];

static VERB_WORDS: [&str; VERBS.len()] = super::lexer::words_of(VERBS);

/// The placeholder for a request's 1-based sequence number in a workload.
pub(super) const COUNTER: &str = "{n}";

/// An action on one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EnvelopeVerb {
    Drop,
    Duplicate,
    Deliver,
    Delay { by_ms: u64 },
}

/// An action on one timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TimerVerb {
    Force,
    Hold,
    Release,
}

/// An action line, parsed but not yet resolved against a world.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ParsedAction<'a, P: Model> {
    /// An action that the line alone determines.
    Complete(Action<P>),
    Spawn {
        name: Word<'a>,
        contact: Option<NodeId>,
    },
    /// Intercepts all future messages of this kind, or only the n-th.
    Trap {
        what: Treatment,
        kind: Word<'a>,
        link: (NodeFilter, NodeFilter),
        nth: Option<u32>,
    },
    Untrap {
        kind: Word<'a>,
        link: (NodeFilter, NodeFilter),
    },
    /// Without settings, it removes the node's overrides.
    ParamsAt(NodeId, Vec<(String, String)>),
    /// The n-th message of this kind on this link, from 1.
    Envelope {
        what: EnvelopeVerb,
        kind: Word<'a>,
        link: (NodeId, NodeId),
        nth: usize,
    },
    Timer {
        what: TimerVerb,
        timer: Word<'a>,
        node: NodeId,
    },
    Switches(Vec<(usize, bool)>),
    Params(Vec<(String, String)>),
    Network(Vec<(String, String)>),
    Request {
        words: Vec<&'a str>,
        node: NodeId,
    },
    /// A request with its target, as text: both are read again for each repetition.
    Repeat {
        text: String,
        every_ms: u64,
        for_ms: Option<u64>,
    },
    /// The period and text of the workload to stop; `None` for all.
    Cancel(Option<(u64, String)>),
}

/// The parsing context: the protocol's vocabulary and the node names.
#[derive(Clone, Copy)]
pub(super) struct Known<'k> {
    pub vocabulary: &'k Vocabulary,
    pub roster: &'k Roster,
}

impl<'k> Known<'k> {
    /// Parses an action, which must extend to the end of the line.
    pub fn parse_action<'a, P: Model>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a, P>, Diagnostic> {
        let verb = words.peek().ok_or_else(|| Diagnostic::plain("Expected an action."))?;
        // Only `cancel every` is a common action, so any other error after `cancel` is that of the request.
        let is_other_cancel = verb.text == "cancel" && words.rest().get(1).is_none_or(|next| next.text != "every");
        if !is_verb(verb.text) || (is_other_cancel && self.is_request(verb.text)) {
            return self.request(words, false);
        }
        let mut as_request = words.clone();
        let roles = words.line.roles.borrow().len();
        match self.common_action(verb, words) {
            // A protocol's request may have the verb of an action, as the `release` of a lock does.
            Err(error) if self.is_request(verb.text) => {
                words.line.roles.borrow_mut().truncate(roles);
                let request = self.request(&mut as_request, false).map_err(|_| error)?;
                *words = as_request;
                Ok(request)
            }
            parsed => parsed,
        }
    }

    /// Parses one of the actions that all protocols have.
    fn common_action<'a, P: Model>(
        self,
        verb: Word<'a>,
        words: &mut Reader<'_, 'a>,
    ) -> Result<ParsedAction<'a, P>, Diagnostic> {
        words.word("an action")?;
        let envelope = |words: &mut Reader<'_, 'a>, what| self.envelopes(words, what);
        let timer = |words: &mut Reader<'_, 'a>, what| self.timer(words, what);
        let parsed = match verb.text {
            "spawn" => self.spawn(words)?,
            "drop" => envelope(words, EnvelopeVerb::Drop)?,
            "duplicate" => envelope(words, EnvelopeVerb::Duplicate)?,
            "deliver" => envelope(words, EnvelopeVerb::Deliver)?,
            "delay" => envelope(words, EnvelopeVerb::Delay { by_ms: 0 })?,
            "pass" => self.pass(words)?,
            "force" => timer(words, TimerVerb::Force)?,
            "hold" => timer(words, TimerVerb::Hold)?,
            "release" => timer(words, TimerVerb::Release)?,
            "rule" => self.switch(words)?,
            "param" => self.param(words)?,
            "every" => self.repeat(words)?,
            "cancel" => self.cancel(words)?,
            "network" => ParsedAction::Network(settings(words, network_setting)?),
            verb => ParsedAction::Complete(self.complete_action(verb, words)?),
        };
        words.end()?;
        Ok(parsed)
    }

    /// Parses the rest of an action that needs no world to resolve it.
    fn complete_action<P: Model>(self, verb: &str, words: &mut Reader<'_, '_>) -> Result<Action<P>, Diagnostic> {
        Ok(match verb {
            "leave" => Action::Leave { node: self.node(words)? },
            "crash" => self.crash(words)?,
            "restart" => self.restart(words)?,
            "wipe" => Action::Wipe { node: self.node(words)? },
            "pause" => Action::Pause { node: self.node(words)? },
            "resume" => Action::Resume { node: self.node(words)? },
            "corrupt" => {
                let node = self.node(words)?;
                let nth = if words.take("nth") { number(words, 1, LOST_WRITES_MAX)? } else { 1 };
                Action::Corrupt { node, nth }
            }
            "flush" => Action::Flush { node: self.node(words)? },
            "spare" => Action::Spare { node: self.node(words)? },
            "disk" => self.disk(words)?,
            "clock" => Action::Clock { node: self.node(words)?, speed: speed(words)? },
            "cut" => Action::Cut { links: self.links(words)? },
            "isolate" => Action::Cut { links: self.links_of(self.node(words)?) },
            "heal" => Action::Heal { links: self.links(words)? },
            "link" => self.link(words)?,
            "partition" => self.partition(words)?,
            "merge" => Action::Merge,
            "chaos" => chaos(words)?,
            "calm" => Action::Calm,
            _ => unreachable!("every verb has its syntax"),
        })
    }

    /// The error for a rule id used in place of an action.
    fn rule_as_action(self, words: &Reader<'_, '_>, id: Word<'_>) -> Diagnostic {
        let is_on = self.vocabulary.rules.iter().any(|info| info.id == id.text && info.default);
        let to = if is_on { "off" } else { "on" };
        let line = format!("rule {} {to}", id.text);
        let message = format!("{} is a rule, not an action.", quoted(id.text));
        let is_alone = words.rest().len() == 1;
        let nearest = if is_alone { line } else { format!("rule {}", id.text) };
        Diagnostic { nearest: Some(nearest), ..words.line.diagnose(Some(id), message) }
    }
}

/// The verb closest to a misspelled word.
pub(super) fn nearest_verb(word: &str) -> Option<String> {
    nearest(word, VERB_WORDS.iter().copied())
}

/// Whether a word is one of the verbs common to all protocols.
pub(crate) fn is_verb(word: &str) -> bool {
    VERB_WORDS.contains(&word)
}
