//! What a page or a terminal shows: frames, tables, rows, cells. Plain data, no behaviour; and [`Exhibit`], how a
//! protocol shows itself. Everything here is made for reading: texts are finished, nodes have their names.

mod appearance;
mod compat;
mod diagram;
mod domain;
mod frame;
mod phrase;
mod role;
mod sheet;
mod verbs;
mod warning;
mod workload;

use std::any::Any;
use std::fmt::Debug;
use std::sync::Arc;

use serde::Serialize;

use crate::model::Model;
use crate::node::{NodeId, Protocol, Roster};

pub use appearance::{
    Appearance, CellKind, ColumnStyle, Drawing, MessageShape, MessageStyle, RowDrawings, SequenceEntry,
};
pub use diagram::{ByteSpan, Diagram, DiagramBlock, DiagramBody, DiagramPhase, RunView, Transit, TreeNode};
pub use domain::Domain;
pub use frame::{
    BranchCard, Card, Card3, Cell, Change, Choice, ClientCall, ColumnCard, CutLink, EnvelopeCard, Expected, Frame,
    Grid, GridNode, GridPair, KeyMoment, LabStatus, ListedNode, ListedRow, Listing, Mark, MomentCell, Outcome, Param,
    Preset, PropertyStanding, Reason, Row, Rule, Setup, SheetCard, StandingFault, StoryLine, Timer, VerdictCard,
};
pub use phrase::{Arg, Phrase, ToArg, Voice, count_of, list_of, say};
pub use role::RoleInfo;
pub use sheet::{Sheet, SheetColumn, SheetRow, SheetRows};
pub use verbs::Tense;
pub use warning::{RoundTrips, Warning};
pub use workload::Workload;

#[doc(hidden)]
pub use compat::*;

/// What a protocol's own columns may look at when they show one running node.
pub struct Showing<'a, P: Model> {
    /// The node that is shown.
    pub me: NodeId,
    /// What it knows.
    pub state: &'a P::State,
    /// What is on its disk.
    pub disk: &'a P::Durable,
    /// The names of all nodes.
    pub roster: &'a Roster,
    /// The rules that are on.
    pub rules: &'a P::Rules,
    /// The parameters.
    pub params: &'a P::Params,
}

impl<P: Model> Showing<'_, P> {
    /// The name of a node.
    pub fn name(&self, node: NodeId) -> String {
        self.roster.name(node).to_owned()
    }

    /// The names of nodes, in their order.
    pub fn names(&self, nodes: impl IntoIterator<Item = NodeId>) -> Vec<String> {
        self.roster.sorted_names(nodes)
    }

    /// A cell with the name of a node, if there is one.
    pub fn named(&self, node: Option<NodeId>) -> Content {
        node.map_or_else(Content::none, |node| Content::word(self.name(node)))
    }

    /// A cell with the names of nodes, in their order.
    pub fn listed(&self, nodes: impl IntoIterator<Item = NodeId>) -> Content {
        Content::list(self.names(nodes), NOTHING)
    }
}

/// What stands in a cell where there is nothing to show.
const NOTHING: &str = "–";

/// What a cell shows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Content {
    /// What one reads.
    pub text: String,
    /// The same as single values, for `expect` and for comparing: names, numbers, words.
    pub values: Vec<String>,
    /// Colour of a role or standing. Never the only sign: the text says it too.
    #[cfg_attr(
        feature = "typescript",
        ts(type = "'' | 'leader' | 'follower' | 'candidate' | 'joining' | 'good' | 'bad'")
    )]
    pub tone: &'static str,
}

impl Content {
    /// One word or number.
    pub fn word(word: impl Into<String>) -> Self {
        let text = word.into();
        Self { values: vec![text.clone()], text, tone: "" }
    }

    /// Several values, shown with spaces between; `none` is what stands for an empty list.
    pub fn list(values: Vec<String>, none: &str) -> Self {
        let text = if values.is_empty() { none.to_owned() } else { values.join(" ") };
        Self { text, values, tone: "" }
    }

    /// A number.
    pub fn number(number: u64) -> Self {
        Self::word(number.to_string())
    }

    /// What one reads, and the single values in it. An empty text shows as nothing.
    pub fn text(text: String, values: Vec<String>) -> Self {
        Self { text: if text.is_empty() { NOTHING.to_owned() } else { text }, values, tone: "" }
    }

    /// Nothing to show.
    pub fn none() -> Self {
        Self::text(String::new(), Vec::new())
    }

    /// The same in the colour of what is bad, unless there is nothing in it.
    #[must_use]
    pub fn bad_if_any(self) -> Self {
        if self.values.is_empty() { self } else { self.toned("bad") }
    }

    /// The same in the colour of a role.
    #[must_use]
    pub fn toned(mut self, tone: &'static str) -> Self {
        self.tone = tone;
        self
    }
}

/// A column of the State table.
pub struct Column<P: Protocol> {
    /// The word for it in a script's `expect`.
    pub id: &'static str,
    /// Its heading.
    pub title: &'static str,
    /// What it shows, in a sentence.
    pub help: &'static str,
    /// Whether a crash leaves it.
    pub is_durable: bool,
    /// What the node shows; a function that may know which column of another table it stands for.
    pub cell: &'static (dyn Fn(&Showing<'_, P>) -> Content + Sync),
}

/// A node × node grid: what one node holds of another.
pub struct Relation<P: Protocol> {
    /// The word for it in scripts and links.
    pub id: &'static str,
    /// Its name.
    pub title: &'static str,
    /// What a marked pair means, in a sentence.
    pub help: &'static str,
    /// What the node holds of the other.
    pub pair: &'static (dyn Fn(&Showing<'_, P>, NodeId) -> Pair + Sync),
}

/// One cell of a node × node grid.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Pair {
    /// Whether the relation holds.
    pub holds: bool,
    /// What stands in the cell, one or a few characters; empty where the relation does not hold.
    pub mark: String,
    /// The same in words, for a screen reader and a tooltip: "b accepts c as host".
    pub words: String,
    /// As in [`Content::tone`].
    #[cfg_attr(feature = "typescript", ts(type = "Content['tone']"))]
    pub tone: &'static str,
}

impl Pair {
    /// The relation holds.
    pub fn marked(mark: impl Into<String>, words: String, tone: &'static str) -> Self {
        Self { holds: true, mark: mark.into(), words, tone }
    }

    /// The relation does not hold.
    pub fn unmarked(words: impl Into<String>) -> Self {
        Self { words: words.into(), ..Self::default() }
    }
}

/// A request that a person can make of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct RequestForm {
    /// The words of a script up to the first blank: `"send"`.
    pub verb: &'static str,
    /// The whole line with blanks in braces: `"send {text} to {node}"`. A blank called `node` takes a node's name. The
    /// node that is asked stands behind it, as `at {at}`; a line that says `to {at}` itself may be written either way.
    pub line: &'static str,
    /// The words on the button.
    pub title: &'static str,
    /// What it asks for.
    pub help: &'static str,
    /// The words of a first one to try, without the node that is asked; empty where there is none to offer.
    pub example: &'static str,
}

/// A place at which a search for failures begins: where a script ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Opening {
    /// The word for it in a terminal: `"start"`, `"leader"`.
    pub id: &'static str,
    /// What follows “It begins with”: `"a fresh cluster"`.
    pub title: &'static str,
    /// The script, without its `protocol` line.
    pub script: &'static str,
    /// What clients ask in the search, one after the other, in the words of a script without the node that is asked;
    /// none for what the protocol offers to try first.
    pub asks: &'static [&'static str],
    /// How many steps of each kind a schedule has from there, by the word for it; none for the usual.
    pub steps: &'static [(&'static str, u8)],
    /// For how long a run from there is disturbed, where the clock runs; 0: not at all.
    pub window_ms: u64,
}

/// A kind of fact that a node may know or not. In both texts `{value}` stands for what some node shows in the column,
/// of numbers the highest, and `{below}` for one less.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FactForm {
    /// The id of the column.
    pub column: &'static str,
    /// What follows “knows that”: `"entry {value} is committed"`.
    pub title: &'static str,
    /// The same in the words behind `expect`: `"commit some > {below}"`.
    pub condition: &'static str,
}

/// How one finds out from outside that a cluster works: something is asked of a node, and later all nodes show it. Both
/// as a script has them; `{n}` stands for a number, `{node}` for the node that is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Proof {
    /// What is asked: `"write k{n}=1 to {node}"`.
    pub ask: &'static str,
    /// What is expected then: `"store everyone has k{n}=1"`.
    pub shows: &'static str,
    /// With fewer nodes nothing can be agreed on, or nothing may go wrong.
    pub nodes_min: u8,
}

/// How quick the network is that a cluster has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pace {
    /// How long an answer takes at least, there and back, in milliseconds.
    pub answer_ms: u64,
    /// How many nodes there are.
    pub nodes: usize,
}

/// How a protocol is shown and scripted.
///
/// Only [`KEY`](Self::KEY) is required. The defaults print states, messages, timers and notes with `Debug`, and accept
/// no requests.
pub trait Exhibit: Protocol {
    /// The word for it in a script: `"watercraft"`.
    const KEY: &'static str;
    /// The protocol's name.
    const TITLE: &'static str = Self::KEY;
    /// What it is, in a sentence.
    const SUMMARY: &'static str = "";
    /// What a run shows where no script says otherwise, without `protocol` line.
    const WELCOME: &'static str = "title      A live cluster\nnodes      a b c\n";
    /// A request and its visible result, for sweeps. With empty texts a sweep checks only the properties.
    const PROOF: Proof = Proof { ask: "", shows: "", nodes_min: 3 };

    /// How long its nodes may take to agree again once nothing befalls them any more, in milliseconds.
    fn patience_ms(_params: &Self::Params) -> u64 {
        10_000
    }

    /// Timeouts that are too short for a network of this pace, a sentence each. For warnings that depend on disks or
    /// single links, implement [`warnings`](Self::warnings) instead.
    fn hindrances(_rules: &Self::Rules, _params: &Self::Params, _pace: Pace) -> Vec<String> {
        Vec::new()
    }

    /// What keeps one node from making progress, given its own parameters, links and disk. By default, the
    /// [`hindrances`](Self::hindrances) at the pace of its fastest majority.
    fn warnings(rules: &Self::Rules, params: &Self::Params, trips: &RoundTrips) -> Vec<Warning> {
        if trips.nodes() < 2 {
            return Vec::new();
        }
        Self::hindrances(rules, params, trips.quorum(trips.nodes() / 2 + 1)).into_iter().map(Warning::Quorum).collect()
    }

    /// The values of the column `role` that an action can name as its target.
    fn roles() -> &'static [RoleInfo] {
        &[]
    }

    /// The columns of the table, in their order.
    fn columns() -> &'static [Column<Self>] {
        &[Column {
            id: "state",
            title: "State",
            help: "The node's state.",
            is_durable: false,
            cell: &|node| Content::word(format!("{:?}", node.state)),
        }]
    }
    /// The ids of columns that a page leaves out until somebody wants them: what follows from others, or is seldom
    /// looked at.
    fn detail_columns() -> &'static [&'static str] {
        &[]
    }

    /// How a page draws the columns and connections. By default it guesses from their ids: `role`, `term`, `leader`
    /// and `voted_for` get their kinds, and the relation `connection` becomes the links of the picture.
    fn appearance() -> Appearance {
        Appearance::new(&[])
    }

    /// The data of a node's cell in a column of the kind tally, sequence or bytes; `None` for an empty cell.
    fn drawing(_node: &Showing<'_, Self>, _column: &str) -> Option<Drawing> {
        None
    }

    /// How a message is drawn in the picture.
    fn message_style(_message: &Self::Message) -> MessageStyle {
        MessageStyle::default()
    }

    /// Whether a timer is a timeout that a reader should watch, like an election timeout, rather than a routine tick.
    /// A node's first timeout is drawn in the table and as a ring around the node.
    fn is_timeout(_timer: &Self::Timer) -> bool {
        true
    }

    /// The diagrams of a frame. They are asked for only if [`Appearance::has_diagrams`] is set.
    fn diagrams(_run: &RunView<'_, Self>) -> Vec<Diagram> {
        Vec::new()
    }

    /// What the column with this id can show, so that a misspelled value in a script gets a warning.
    fn column_domain(_id: &str) -> Domain {
        Domain::Any
    }

    /// The relations between nodes that can be shown as a grid.
    fn relations() -> &'static [Relation<Self>] {
        &[]
    }
    /// Further tables of each node, a row a thing that it has; none for a protocol whose State table tells all.
    fn sheets() -> &'static [Sheet<Self>] {
        &[]
    }

    /// What a person can ask of a node.
    fn requests() -> &'static [RequestForm] {
        &[]
    }

    /// The start states of a search that is given no script, the earliest first. By default, three fresh nodes.
    fn openings() -> &'static [Opening] {
        &[Opening {
            id: "start",
            title: "a fresh cluster",
            script: "nodes a b c\nspacing 0ms\nrun 0ms",
            asks: &[],
            steps: &[],
            window_ms: 2_000,
        }]
    }

    /// What random runs ask of it and expect of it.
    fn workload() -> Workload {
        Workload::DEFAULT
    }

    /// What is worth asking whether a node knows it.
    fn facts() -> &'static [FactForm] {
        &[]
    }

    /// A note as a sentence with the node as its subject.
    fn explain(note: &Self::Note, me: NodeId, roster: &Roster) -> String {
        match Self::narrate(note, None, roster) {
            Some(phrase) => phrase.sentence(me, roster),
            None => format!("{}: {}", roster.name(me), debug_text(note)),
        }
    }

    /// A note as a [phrase](say), which captions can merge across nodes and put into the past tense. `state` is the
    /// node's state after the step, where it is at hand. Without a phrase, captions quote [`explain`](Self::explain).
    fn narrate(_note: &Self::Note, _state: Option<&Self::State>, _roster: &Roster) -> Option<Phrase> {
        None
    }

    /// The kind of a note, for a script that says what happened without its words: `"BecomesLeader"`.
    fn note_kind(_note: &Self::Note) -> &'static str {
        "Note"
    }

    /// All kinds of notes that there are.
    fn note_kinds() -> &'static [&'static str] {
        &["Note"]
    }

    /// The kind of a message: one word, the same in tables and scripts: `"WC_PING"`.
    fn kind(_message: &Self::Message) -> &'static str {
        "MESSAGE"
    }

    /// A word or two for a message's arrow in the picture: `"vote?"`, `"entries 2–3"`.
    fn label(message: &Self::Message) -> String {
        Self::kind(message).to_owned()
    }

    /// All kinds that there are.
    fn kinds() -> &'static [&'static str] {
        &["MESSAGE"]
    }

    /// What a message says beyond its kind; empty if nothing. It may be long, the bytes of a chunk with the names of
    /// its fields say: a sentence takes its beginning, and the list of messages unfolds it.
    fn describe(message: &Self::Message, _roster: &Roster) -> String {
        debug_text(message)
    }

    /// The word for a timer in scripts: `"tick"`, `"silent:c"`. No spaces.
    fn timer_word(timer: &Self::Timer, _roster: &Roster) -> String {
        let text = format!("{timer:?}").to_ascii_lowercase();
        let parts = text.split(|sign: char| !sign.is_alphanumeric() && sign != '_').filter(|part| !part.is_empty());
        let word = parts.collect::<Vec<_>>().join(":");
        if word.is_empty() { "timer".to_owned() } else { word }
    }

    /// The words for a timer on a page: "next round in", "waits for c".
    fn timer_title(timer: &Self::Timer, roster: &Roster) -> String {
        Self::timer_word(timer, roster)
    }

    /// Reads a request of a script: the words of the line without the trailing `at <node>`.
    ///
    /// # Errors
    /// A sentence that says what was expected.
    fn read_request(_words: &[&str], _roster: &Roster) -> Result<Self::Request, String> {
        Err(format!("{} accepts no requests.", Self::TITLE))
    }

    /// Whether a later note of a step says more than its first one, and so is the frame's sentence. It is consulted
    /// only for notes without an [`importance`](Protocol::importance).
    fn outranks(_later: &Self::Note, _first: &Self::Note) -> bool {
        false
    }

    /// The name of the client that a request is from, where it names one.
    fn client_of(_request: &Self::Request) -> Option<&str> {
        None
    }

    /// Whether a request never changes what its key holds. Without it, the Clients view may fail to find an order for a
    /// dozen or more concurrent reads.
    fn is_read(_request: &Self::Request) -> bool {
        false
    }

    /// Whether a refusal depends on what the key held, like that of a compare-and-set. The Clients view then orders it
    /// as a read, and passes `why` to [`held_after`](Self::held_after) as the answer.
    fn is_failed_comparison(_request: &Self::Request, _why: &str) -> bool {
        false
    }

    /// Whether a request that is sent again, to whichever node, is still one operation.
    fn takes_effect_once(_request: &Self::Request) -> bool {
        false
    }

    /// The key of a store that a request is about, where one order has to explain what clients are answered.
    fn key_of(_request: &Self::Request) -> Option<Arc<str>> {
        None
    }

    /// What the key holds after a request that finds it so, with this answer or still without one; `None` where no such
    /// answer can come of it.
    fn held_after(_request: &Self::Request, _held: Option<&str>, _answer: Option<&str>) -> Option<Option<Arc<str>>> {
        None
    }

    /// A request as a script writes it, so that `read_request` gives the same again.
    fn write_request(request: &Self::Request, _roster: &Roster) -> String {
        debug_text(request)
    }
}

/// A value as `Debug` prints it, except that a string has no quotes.
fn debug_text(value: &(impl Debug + 'static)) -> String {
    (value as &dyn Any).downcast_ref::<String>().cloned().unwrap_or_else(|| format!("{value:?}"))
}
