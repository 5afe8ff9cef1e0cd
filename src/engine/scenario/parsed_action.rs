//! Action lines without a world: what comes in is a line and the names that there are, what goes out is the action that
//! it names. Everything is checked here that does not depend on what is under way or running.

use super::completion::List;
use super::diagnostic::{Diagnostic, choices, nearest, quoted};
use super::lexer::{Line, Reader, Word};
use super::vocabulary::Vocabulary;
use crate::collections::SortedSet;
use crate::network::{Options, Treatment, Who};
use crate::node::{NodeId, ParamBook, ParamCard, ParamError, Roster, RulePreset, read_duration_ms};
use crate::view::RequestForm;
use crate::world::{CLOCK_RANGE, COUNTED_MAX, Chaos, CrashCause, LOST_WRITES_MAX};

/// The longest time that a script can name, and the longest that a run lasts: a year.
pub const TIME_MS_MAX: u64 = 365 * 24 * 60 * 60 * 1_000;

/// Words that stand for nodes or follow them in `expect`; no node can have them for its name.
pub(super) const RESERVED: [&str; 10] = ["everyone", "nobody", "some", "any", "is", "has", "lacks", "starts", ">", "<"];

/// The verbs that every protocol has, each with what it does.
pub(super) const VERBS: [(&str, &str); 30] = [
    ("spawn", "Starts a new node"),
    ("leave", "Leaves without telling anyone"),
    ("crash", "Loses all but its disk"),
    ("restart", "Starts from its disk"),
    ("wipe", "Loses its disk, too"),
    ("pause", "Stands still and keeps its memory"),
    ("resume", "Goes on after a pause"),
    ("cut", "Cuts a link, or all of a node"),
    ("heal", "Mends what was cut"),
    ("partition", "Cuts the network into groups"),
    ("merge", "Makes all links whole"),
    ("drop", "Loses a message"),
    ("duplicate", "Delivers a message twice"),
    ("deliver", "Delivers a message now"),
    ("delay", "Holds a message back"),
    ("pass", "Ends what is done to every message of a kind"),
    ("force", "Ends a running timer now"),
    ("hold", "Stops a timer"),
    ("release", "Lets a held timer run on"),
    ("rule", "Switches a rule while the cluster runs"),
    ("param", "Changes a setting of the protocol"),
    ("network", "Changes the options of all links"),
    ("link", "Gives one link its own options"),
    ("clock", "Runs a node’s timers at another speed"),
    ("disk", "Makes disks slow, or quick again"),
    ("corrupt", "Damages what a node wrote last"),
    ("spare", "Takes back a planned crash"),
    ("flush", "Makes the oldest waiting writes safe"),
    ("chaos", "Draws faults from a seed for a time"),
    ("calm", "Ends the faults at random"),
];

/// What is done to one machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MachineVerb {
    Leave,
    Wipe,
    Pause,
    Resume,
    Flush,
    Spare,
}

/// What is done to one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EnvelopeVerb {
    Drop,
    Duplicate,
    Deliver,
    Delay { by_ms: u64 },
}

/// What is done to one timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TimerVerb {
    Force,
    Hold,
    Release,
}

/// What an action line wants.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ParsedAction<'a> {
    Spawn {
        name: Word<'a>,
        contact: Option<NodeId>,
    },
    Machine(MachineVerb, NodeId),
    Crash(NodeId, CrashCause),
    CrashAfter {
        node: NodeId,
        envelopes: u32,
    },
    /// A start of a machine that was there before.
    Restart {
        node: NodeId,
        contact: Option<NodeId>,
        is_truncated: bool,
    },
    Corrupt {
        node: NodeId,
        nth: u32,
    },
    Disk {
        node: Option<NodeId>,
        latency_ms: Option<u64>,
    },
    Clock {
        node: NodeId,
        speed: u32,
    },
    /// Each message of this kind that is sent from now on, or the n-th of them alone.
    Trap {
        what: Treatment,
        kind: Word<'a>,
        link: (Who, Who),
        nth: Option<u32>,
    },
    Untrap {
        kind: Word<'a>,
        link: (Who, Who),
    },
    Link {
        links: Vec<(NodeId, NodeId)>,
        settings: Vec<(String, String)>,
    },
    ParamAt {
        node: NodeId,
        setting: Option<(String, String)>,
    },
    Chaos {
        chaos: Box<Chaos>,
        seed: u64,
        for_ms: u64,
    },
    Calm,
    Cut(Vec<(NodeId, NodeId)>),
    Heal(Vec<(NodeId, NodeId)>),
    Partition(Vec<Vec<NodeId>>),
    Merge,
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
    Switch {
        rule: usize,
        on: bool,
    },
    Param {
        id: String,
        value: String,
    },
    Network {
        id: String,
        value: String,
    },
    Request {
        words: Vec<&'a str>,
        node: NodeId,
    },
}

/// What is known where a line is read.
#[derive(Clone, Copy)]
pub(super) struct Known<'k> {
    pub vocabulary: &'k Vocabulary,
    pub roster: &'k Roster,
}

impl<'k> Known<'k> {
    /// Reads an action to its end.
    pub fn parse_action<'a>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a>, Diagnostic> {
        let verb = words.peek().ok_or_else(|| Diagnostic::plain("Expected an action."))?;
        if !is_verb(verb.text) {
            return self.request(words);
        }
        words.word("an action")?;
        let machine = |words: &mut Reader<'_, 'a>, what| Ok(ParsedAction::Machine(what, self.node(words)?));
        let envelope = |words: &mut Reader<'_, 'a>, what| self.envelopes(words, what);
        let timer = |words: &mut Reader<'_, 'a>, what| self.timer(words, what);
        let parsed = match verb.text {
            "spawn" => self.spawn(words)?,
            "leave" => machine(words, MachineVerb::Leave)?,
            "crash" => self.crash(words)?,
            "restart" => self.restart(words)?,
            "wipe" => machine(words, MachineVerb::Wipe)?,
            "pause" => machine(words, MachineVerb::Pause)?,
            "resume" => machine(words, MachineVerb::Resume)?,
            "corrupt" => {
                let node = self.node(words)?;
                let nth = if words.take("nth") { number(words, 1, LOST_WRITES_MAX)? } else { 1 };
                ParsedAction::Corrupt { node, nth }
            }
            "flush" => machine(words, MachineVerb::Flush)?,
            "spare" => machine(words, MachineVerb::Spare)?,
            "disk" => self.disk(words)?,
            "clock" => ParsedAction::Clock { node: self.node(words)?, speed: speed(words)? },
            "cut" => ParsedAction::Cut(self.links(words)?),
            "heal" => ParsedAction::Heal(self.links(words)?),
            "link" => self.link(words)?,
            "partition" => self.partition(words)?,
            "merge" => ParsedAction::Merge,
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
            "chaos" => chaos(words)?,
            "calm" => ParsedAction::Calm,
            _ => {
                let (id, value) = network_setting(words)?;
                ParsedAction::Network { id, value }
            }
        };
        words.end()?;
        Ok(parsed)
    }

    /// What is told of a rule that stands where an action is wanted.
    fn rule_as_action(self, words: &Reader<'_, '_>, id: Word<'_>) -> Diagnostic {
        let is_on = self.vocabulary.rules.iter().any(|card| card.id == id.text && card.default);
        let to = if is_on { "off" } else { "on" };
        let line = format!("rule {} {to}", id.text);
        let message = format!("{} is a rule and no action.", quoted(id.text));
        let is_alone = words.rest().len() == 1;
        let nearest = if is_alone { line } else { format!("rule {}", id.text) };
        Diagnostic { nearest: Some(nearest), ..words.line.diagnose(Some(id), message) }
    }

    /// Reads the name of a node.
    pub fn node(self, words: &mut Reader<'_, '_>) -> Result<NodeId, Diagnostic> {
        let name = words.word("a node's name")?;
        self.node_called(words.line, name)
    }

    /// The node with this name.
    pub fn node_called(self, line: &Line<'_>, name: Word<'_>) -> Result<NodeId, Diagnostic> {
        self.roster.find(name.text).ok_or_else(|| {
            let names: Vec<&str> = self.roster.ids().map(|id| self.roster.name(id)).collect();
            let message = if names.is_empty() {
                format!("There is no node {}: there are no nodes yet.", quoted(name.text))
            } else {
                let nodes = choices(names.iter().copied());
                format!("There is no node {}: expected {nodes}.", quoted(name.text))
            };
            line.wrong(name, message, names)
        })
    }

    /// Reads the kind of a message.
    pub fn kind<'a>(self, words: &mut Reader<'_, 'a>) -> Result<Word<'a>, Diagnostic> {
        let kind = words.word("a kind of message")?;
        if self.vocabulary.all_kinds().any(|known| known == kind.text) {
            return Ok(kind);
        }
        let kinds = choices(self.vocabulary.all_kinds());
        let message = format!("There is no message {}: expected {kinds}.", quoted(kind.text));
        Err(words.line.wrong(kind, message, self.vocabulary.all_kinds()))
    }

    /// The rule with this id.
    pub fn rule(self, line: &Line<'_>, id: Word<'_>) -> Result<usize, Diagnostic> {
        let rules = self.vocabulary.rules;
        line.seek(id, List::Rules);
        rules.iter().position(|card| card.id == id.text).ok_or_else(|| {
            let ids = || self.vocabulary.rule_ids();
            line.wrong(id, format!("There is no rule {}: expected {}.", quoted(id.text), choices(ids())), ids())
        })
    }

    /// Reads the id of a preset of rules.
    pub fn preset(self, words: &mut Reader<'_, '_>) -> Result<&'static RulePreset, Diagnostic> {
        let line = words.line;
        let word = words.word("the name of a ladder")?;
        let presets = self.vocabulary.presets;
        line.seek(word, List::Ladders);
        presets.iter().find(|preset| preset.id == word.text).ok_or_else(|| {
            let ids = || self.vocabulary.preset_ids();
            let message = match presets {
                [] => "This protocol has no ladders: choose its rules with none, all, default, +rule and -rule."
                    .to_owned(),
                _ => format!("There is no ladder {}: expected {}.", quoted(word.text), choices(ids())),
            };
            line.wrong(word, message, ids())
        })
    }

    fn spawn<'a>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a>, Diagnostic> {
        let name = words.word("the new node's name")?;
        check_name(words.line, name)?;
        let contact = if words.peek().is_some() {
            words.must("through")?;
            Some(self.node(words)?)
        } else {
            None
        };
        Ok(ParsedAction::Spawn { name, contact })
    }

    /// Reads `b` for all its links, or pairs: `b - c` for both ways, `b -> c` for one.
    fn links(self, words: &mut Reader<'_, '_>) -> Result<Vec<(NodeId, NodeId)>, Diagnostic> {
        let one = self.node(words)?;
        if let Some(sign) = words.peek() {
            words.line.seek_words(sign, &["-", "->"]);
        }
        if is_end_of_links(words) {
            let others = self.roster.ids().filter(|other| *other != one);
            return Ok(others.flat_map(|other| [(one, other), (other, one)]).collect());
        }
        let mut links = self.pair(words, one)?;
        while !is_end_of_links(words) {
            let one = self.node(words)?;
            links.extend(self.pair(words, one)?);
        }
        Ok(links)
    }

    fn pair(self, words: &mut Reader<'_, '_>, one: NodeId) -> Result<Vec<(NodeId, NodeId)>, Diagnostic> {
        let sign = words.word("- or ->")?;
        if !["-", "->"].contains(&sign.text) {
            let message = format!("Expected - (both ways) or -> (one way) and not {}.", quoted(sign.text));
            return Err(words.line.diagnose(Some(sign), message));
        }
        let name = words.peek();
        let other = self.node(words)?;
        if one == other {
            return Err(words.line.diagnose(name, "A link needs two different nodes."));
        }
        Ok(if sign.text == "-" { vec![(one, other), (other, one)] } else { vec![(one, other)] })
    }

    fn partition<'a>(self, words: &mut Reader<'_, '_>) -> Result<ParsedAction<'a>, Diagnostic> {
        let mut groups = vec![Vec::new()];
        let mut seen = SortedSet::new();
        let first = words.peek();
        for word in words.all() {
            if word.text == "|" {
                groups.push(Vec::new());
                continue;
            }
            let node = self.node_called(words.line, word)?;
            if !seen.insert(node) {
                return Err(words.line.diagnose(Some(word), format!("{} stands in two groups.", word.text)));
            }
            groups.last_mut().expect("there is a first group").push(node);
        }
        if groups.iter().any(Vec::is_empty) {
            let message = "Expected groups of nodes with | between them, like: partition b c | d e";
            return Err(words.line.diagnose(first, message));
        }
        Ok(ParsedAction::Partition(groups))
    }

    /// Reads `b`, and what else is to be lost or when it happens.
    fn crash<'a>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a>, Diagnostic> {
        let node = self.node(words)?;
        if words.peek().is_none() {
            return Ok(ParsedAction::Crash(node, CrashCause::Ordered));
        }
        let line = words.line;
        let how = words.word("losing, tearing or after")?;
        match how.text {
            "losing" => {
                let count = number(words, 1, LOST_WRITES_MAX)?;
                let what = words.word("writes or flushes")?;
                let cause = match what.text {
                    "write" | "writes" => CrashCause::LosingWrites(count),
                    "flush" | "flushes" => CrashCause::LosingFlushes(count),
                    other => {
                        let message = format!("Expected writes or flushes and not {}.", quoted(other));
                        return Err(line.wrong(what, message, ["writes", "flushes", "write", "flush"]));
                    }
                };
                Ok(ParsedAction::Crash(node, cause))
            }
            "tearing" => {
                words.must("a")?;
                words.must("flush")?;
                Ok(ParsedAction::Crash(node, CrashCause::Tearing))
            }
            "after" => {
                let envelopes = number(words, 0, COUNTED_MAX)?;
                if !words.take("message") {
                    words.must("messages")?;
                }
                Ok(ParsedAction::CrashAfter { node, envelopes })
            }
            other => {
                let message = format!("Expected losing, tearing or after and not {}.", quoted(other));
                Err(line.wrong(how, message, ["losing", "tearing", "after"]))
            }
        }
    }

    /// Reads `b`, `b through c` or `b truncated`.
    fn restart<'a>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a>, Diagnostic> {
        let node = self.node(words)?;
        let is_truncated = words.take("truncated");
        let mut contact = None;
        if words.peek().is_some() {
            words.must("through")?;
            let name = words.peek();
            contact = Some(self.node(words)?);
            if contact == Some(node) {
                return Err(words.line.diagnose(name, "A node cannot join through itself."));
            }
        }
        Ok(ParsedAction::Restart { node, contact, is_truncated })
    }

    /// Reads `latency=50ms` or `default`, and `at b` where it is about one node.
    fn disk<'a>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a>, Diagnostic> {
        let line = words.line;
        let word = words.word("latency=TIME or default")?;
        let latency_ms = match word.text.split_once('=') {
            None if word.text == "default" => None,
            Some(("latency", value)) => {
                let bad = || {
                    let message = format!("{} is no time for a disk: write one up to 10min, like 50ms.", quoted(value));
                    line.diagnose(Some(word), message)
                };
                Some(read_duration_ms(value).filter(|ms| *ms <= crate::network::DELAY_MS_MAX).ok_or_else(bad)?)
            }
            _ => {
                let message = format!("Expected latency=TIME or default and not {}.", quoted(word.text));
                return Err(line.wrong(word, message, ["latency=50ms", "default"]));
            }
        };
        Ok(ParsedAction::Disk { node: self.at_node(words)?, latency_ms })
    }

    /// Reads `at b`, if anything is left.
    fn at_node(self, words: &mut Reader<'_, '_>) -> Result<Option<NodeId>, Diagnostic> {
        if words.peek().is_none() {
            return Ok(None);
        }
        words.must("at")?;
        self.node(words).map(Some)
    }

    fn param<'a>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a>, Diagnostic> {
        if words.take("default") {
            words.must("at")?;
            return Ok(ParsedAction::ParamAt { node: self.node(words)?, setting: None });
        }
        let (id, value) = self.param_setting(words)?;
        Ok(match self.at_node(words)? {
            Some(node) => ParsedAction::ParamAt { node, setting: Some((id, value)) },
            None => ParsedAction::Param { id, value },
        })
    }

    /// Reads `id=value` for a parameter.
    pub fn param_setting(self, words: &mut Reader<'_, '_>) -> Result<(String, String), Diagnostic> {
        words.seek(List::Params);
        setting(words, &self.vocabulary.params, self.vocabulary.try_param, "parameter")
    }

    fn link<'a>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a>, Diagnostic> {
        let links = self.links(words)?;
        let mut settings = Vec::new();
        if !words.take("default") {
            settings.push(network_setting(words)?);
            while words.peek().is_some() {
                settings.push(network_setting(words)?);
            }
        }
        Ok(ParsedAction::Link { links, settings })
    }

    /// Reads what is done to one message under way, or with `every` or `next` to messages that are sent from now on.
    fn envelopes<'a>(self, words: &mut Reader<'_, 'a>, what: EnvelopeVerb) -> Result<ParsedAction<'a>, Diagnostic> {
        let word = words.peek();
        let is_every = words.take("every");
        if !is_every && !words.take("next") {
            return self.envelope(words, what);
        }
        let kind = self.kind(words)?;
        let link = self.any_link(words)?;
        let what = match what {
            EnvelopeVerb::Drop => Treatment::Drop,
            EnvelopeVerb::Duplicate => Treatment::Duplicate,
            EnvelopeVerb::Delay { .. } => {
                words.must("by")?;
                Treatment::Delay { by_ms: time_ms(words, "a length of time, like 2s")? }
            }
            EnvelopeVerb::Deliver => {
                let message = "What is sent from now on can be dropped, duplicated or delayed, and not delivered.";
                return Err(words.line.diagnose(word, message));
            }
        };
        let nth = match (is_every, words.take("nth")) {
            (true, false) => None,
            (true, true) => {
                return Err(words.line.diagnose(word, "Each of them or the n-th: write next for that."));
            }
            (false, true) => Some(number(words, 1, COUNTED_MAX)?),
            (false, false) => Some(1),
        };
        Ok(ParsedAction::Trap { what, kind, link, nth })
    }

    fn pass<'a>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a>, Diagnostic> {
        words.must("every")?;
        let kind = self.kind(words)?;
        Ok(ParsedAction::Untrap { kind, link: self.any_link(words)? })
    }

    /// Reads `a -> b`, with `any` on either side.
    fn any_link(self, words: &mut Reader<'_, '_>) -> Result<(Who, Who), Diagnostic> {
        let end = |words: &mut Reader<'_, '_>| if words.take("any") { Ok(None) } else { self.node(words).map(Some) };
        let from = end(words)?;
        words.must("->")?;
        Ok((from, end(words)?))
    }

    fn envelope<'a>(self, words: &mut Reader<'_, 'a>, what: EnvelopeVerb) -> Result<ParsedAction<'a>, Diagnostic> {
        let kind = self.kind(words)?;
        let from = self.node(words)?;
        words.must("->")?;
        let to = self.node(words)?;
        let what = match what {
            EnvelopeVerb::Delay { .. } => {
                words.must("by")?;
                EnvelopeVerb::Delay { by_ms: time_ms(words, "a length of time, like 2s")? }
            }
            other => other,
        };
        let mut nth = 1;
        if words.peek().is_some() {
            words.must("nth")?;
            let word = words.word("a number")?;
            let number = word.text.parse().ok().filter(|number| *number >= 1);
            let bad = || words.line.diagnose(Some(word), format!("{} is no number from 1 on.", quoted(word.text)));
            nth = number.ok_or_else(bad)?;
        }
        Ok(ParsedAction::Envelope { what, kind, link: (from, to), nth })
    }

    fn timer<'a>(self, words: &mut Reader<'_, 'a>, what: TimerVerb) -> Result<ParsedAction<'a>, Diagnostic> {
        let timer = words.word("the word for a timer")?;
        words.must("at")?;
        Ok(ParsedAction::Timer { what, timer, node: self.node(words)? })
    }

    fn switch<'a>(self, words: &mut Reader<'_, '_>) -> Result<ParsedAction<'a>, Diagnostic> {
        let id = words.word("the id of a rule")?;
        let rule = self.rule(words.line, id)?;
        let to = words.word("on or off")?;
        match to.text {
            "on" => Ok(ParsedAction::Switch { rule, on: true }),
            "off" => Ok(ParsedAction::Switch { rule, on: false }),
            other => Err(words.line.wrong(to, format!("Expected on or off and not {}.", quoted(other)), ["on", "off"])),
        }
    }

    fn request<'a>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a>, Diagnostic> {
        let line = words.line;
        let verb = words.peek().ok_or_else(|| Diagnostic::plain("Expected an action."))?;
        let requests = self.vocabulary.requests.iter().map(|form| form.verb);
        if !requests.clone().any(|request| request == verb.text) {
            if self.vocabulary.rule_ids().any(|id| id == verb.text) {
                return Err(self.rule_as_action(words, verb));
            }
            line.seek(verb, List::Actions);
            let mut all: Vec<&str> = VERBS.iter().map(|(verb, _)| *verb).collect();
            // A verb has as many forms as it has blanks to fill; it is one word all the same.
            requests.for_each(|request| {
                if !all.contains(&request) {
                    all.push(request)
                }
            });
            let mut wrong = line.wrong(verb, format!("There is no action {}.", quoted(verb.text)), all.clone());
            // The list is long: one word that is near says more.
            if wrong.nearest.is_none() {
                wrong.message = format!("{} All actions: {}.", wrong.message, all.join(", "));
            }
            return Err(wrong);
        }
        let takes_to = |form: &&RequestForm| form.verb == verb.text && form.line.ends_with("to {at}");
        let takes_to = self.vocabulary.requests.iter().any(|form| takes_to(&form));
        let ending = if takes_to { "“to” or “at”" } else { "“at”" };
        let is_at = |word: &&Word<'_>| word.text == "at" || (takes_to && word.text == "to");
        let behind = |words: &mut Reader<'_, '_>, expected: &str| {
            words.all();
            words.word(expected).map(drop)
        };
        if words.rest().len() < 3 {
            behind(words, &format!("{ending} and a node's name"))?;
        }
        if let [.., before, last] = words.rest()
            && is_at(&last)
            && !is_at(&before)
        {
            behind(words, "a node's name")?;
        }
        let name = words.last("a node's name")?;
        let at = words.last(&format!("{ending} and a node's name"))?;
        if !is_at(&&at) || words.peek().is_none() {
            line.seek_words(name, if takes_to { &["to", "at"] } else { &["at"] });
            let message = format!("Expected {ending} and a node's name at the end of the line.");
            return Err(line.diagnose(Some(name), message));
        }
        let node = self.node_called(line, name)?;
        let said: Vec<&str> = words.all().iter().map(|word| word.text).collect();
        match (self.vocabulary.try_request)(&said, self.roster) {
            Ok(_) => Ok(ParsedAction::Request { words: said, node }),
            Err(message) => Err(line.diagnose(Some(verb), message)),
        }
    }
}

/// The verb that was probably meant.
pub(super) fn nearest_verb(word: &str) -> Option<String> {
    nearest(word, VERBS.iter().map(|(verb, _)| *verb))
}

/// Whether a word starts an action of every protocol.
pub(super) fn is_verb(word: &str) -> bool {
    VERBS.iter().any(|(verb, _)| *verb == word)
}

/// A node cannot be called like a word of the script.
pub(super) fn check_name(line: &Line<'_>, name: Word<'_>) -> Result<(), Diagnostic> {
    if !RESERVED.contains(&name.text) {
        return Ok(());
    }
    let message = format!("{} cannot be a node's name: it is a word of the script.", quoted(name.text));
    Err(line.diagnose(Some(name), message))
}

/// Whether no further link follows: settings do, or `default` as the last word, or nothing.
fn is_end_of_links(words: &Reader<'_, '_>) -> bool {
    match words.rest() {
        [] => true,
        [word] if word.text == "default" => true,
        [word, ..] => word.text.find('=').is_some_and(|at| at > 0),
    }
}

/// Reads a whole number between two others.
fn number(words: &mut Reader<'_, '_>, least: u32, most: u32) -> Result<u32, Diagnostic> {
    let word = words.word("a number")?;
    let read = word.text.parse().ok().filter(|number| (least..=most).contains(number));
    let message = || format!("{} is no whole number from {least} to {most}.", quoted(word.text));
    read.ok_or_else(|| words.line.diagnose(Some(word), message()))
}

/// Reads the speed of a clock: `110%`, `99.5%`.
fn speed(words: &mut Reader<'_, '_>) -> Result<u32, Diagnostic> {
    let word = words.word("a speed, like 110%")?;
    let speed = crate::network::read_percent(word.text, *CLOCK_RANGE.end()).filter(|speed| CLOCK_RANGE.contains(speed));
    let message = || format!("{} is no speed of a clock: write one from 10% to 1000%, like 110%.", quoted(word.text));
    speed.ok_or_else(|| words.line.diagnose(Some(word), message()))
}

/// Reads `seed=7 crash=4 every=500ms for 10s`.
fn chaos<'a>(words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a>, Diagnostic> {
    let line = words.line;
    let (mut seed, mut settings) = (None, Vec::new());
    while let Some(word) = words.peek().filter(|word| word.text != "for") {
        words.word("a setting")?;
        let all = || Chaos::words().into_iter().chain(["seed"]);
        line.seek(word, List::Faults);
        let Some((id, value)) = word.text.split_once('=') else {
            let message = format!("Expected id=value and not {}, with one of {}.", quoted(word.text), choices(all()));
            return Err(line.wrong(word, message, all().chain(["for"])));
        };
        let attempt = match id {
            "seed" => {
                let digits = value.bytes().all(|byte| byte.is_ascii_digit());
                seed = value.parse::<u64>().ok().filter(|_| digits);
                let bad = || ParamError::bad_value("seed", value, "write a whole number, like 7");
                seed.map(drop).ok_or_else(bad)
            }
            _ => Chaos::quiet().set(id, value),
        };
        match attempt {
            Ok(()) => settings.push((id, value)),
            Err(ParamError::Unknown(_)) => {
                let message = format!("There is no fault {}: expected {}.", quoted(id), choices(all()));
                return Err(line.wrong(word.part(0, id), message, all()));
            }
            Err(error) => return Err(line.diagnose(Some(word), error.to_string())),
        }
    }
    words.must("for")?;
    let for_ms = time_ms(words, "a length of time, like 10s")?;
    let is_weight = |(id, _): &(&str, &str)| !["seed", "every", "aim", "down", "by", "buggify"].contains(id);
    let mut chaos = if settings.iter().any(is_weight) { Chaos::quiet() } else { Chaos::default() };
    for (id, value) in settings.into_iter().filter(|(id, _)| *id != "seed") {
        chaos.set(id, value).map_err(|error| line.diagnose(None, error.to_string()))?;
    }
    Ok(ParsedAction::Chaos { chaos: Box::new(chaos), seed: seed.unwrap_or_default(), for_ms })
}

/// Reads a time or a length of time.
pub(super) fn time_ms(words: &mut Reader<'_, '_>, expected: &str) -> Result<u64, Diagnostic> {
    let word = words.word(expected)?;
    let diagnose = |message: String| words.line.diagnose(Some(word), message);
    if let Some(unit) = words.peek().filter(|next| ["ms", "s", "min"].contains(&next.text)) {
        let whole = format!("{}{}", word.text, unit.text);
        if read_duration_ms(word.text).is_some() && read_duration_ms(&whole).is_some() {
            let message = "A time is one word.".to_owned();
            return Err(Diagnostic { to: Some(unit.end()), nearest: Some(whole), ..diagnose(message) });
        }
    }
    if word.text.starts_with('-') {
        return Err(diagnose(format!("{} is negative: expected {expected}.", quoted(word.text))));
    }
    let time_ms = read_duration_ms(word.text)
        .ok_or_else(|| diagnose(format!("{} is no time: expected {expected}.", quoted(word.text))))?;
    if time_ms > TIME_MS_MAX {
        return Err(diagnose(format!("{} is too long: a run lasts at most a year.", quoted(word.text))));
    }
    words.line.warn_of_milliseconds(word);
    Ok(time_ms)
}

/// Reads `id=value` and tries it.
fn setting(
    words: &mut Reader<'_, '_>,
    cards: &[ParamCard],
    attempt: impl Fn(&str, &str) -> Result<(), ParamError>,
    what: &str,
) -> Result<(String, String), Diagnostic> {
    let line = words.line;
    let word = words.word(&format!("a {what}, like id=value"))?;
    let ids = || cards.iter().map(|card| card.id);
    let Some((id, value)) = word.text.split_once('=') else {
        let message = format!("Expected id=value and not {}, with one of {}.", quoted(word.text), choices(ids()));
        return Err(line.wrong(word, message, ids()));
    };
    match attempt(id, value) {
        Ok(()) => {
            if cards.iter().any(|card| card.id == id && card.unit == "ms") {
                line.warn_of_milliseconds(word.part(id.chars().count() + 1, value));
            }
            Ok((id.to_owned(), value.to_owned()))
        }
        Err(ParamError::Unknown(_)) => {
            let message = format!("There is no {what} {}: expected {}.", quoted(id), choices(ids()));
            Err(line.wrong(word.part(0, id), message, ids()))
        }
        Err(error) => {
            let choices = cards.iter().find(|card| card.id == id).map_or(&[][..], |card| card.choices);
            let value = word.part(id.chars().count() + 1, value);
            Err(line.wrong(value, error.to_string(), choices.iter().copied()))
        }
    }
}

/// Reads `id=value` for an option of the network.
pub(super) fn network_setting(words: &mut Reader<'_, '_>) -> Result<(String, String), Diagnostic> {
    words.seek(List::NetworkOptions);
    let attempt = |id: &str, value: &str| Options::default().set(id, value);
    setting(words, &Options::default().cards(), attempt, "network option")
}
