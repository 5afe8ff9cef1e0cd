//! Presentation: the [`Exhibit`] trait, which defines how a protocol is displayed and scripted, and the plain data
//! types (frames, tables, rows, cells) that the page and the terminal render. That data is ready to display: texts are
//! formatted and node ids are resolved to names.

mod appearance;
mod diagram;
mod domain;
mod frame;
mod health;
mod phrase;
mod request;
mod role;
mod runtime;
mod sheet;
mod tolerance;
mod verbs;
mod warning;
mod workload;

use std::any::Any;
use std::fmt::Debug;
use std::sync::Arc;

use serde::Serialize;

use crate::model::Model;
use crate::node::{ClusterView, NodeId, Protocol, Roster};

pub use appearance::{
    Appearance, CellKind, ColumnStyle, Drawing, MessageShape, MessageStyle, RowDrawings, SequenceEntry,
};
pub use diagram::{ByteSpan, Diagram, DiagramBlock, DiagramBody, DiagramPhase, RunView, Transit, TreeNode};
pub use domain::Domain;
pub use frame::{
    ActiveFault, BranchInfo, Card, Cell, Change, Choice, ClientCall, ColumnInfo, CutLink, EnvelopeInfo, Expected,
    Frame, Grid, GridNode, GridPair, ItemInfo, KeyMoment, LabStatus, ListedNode, ListedRow, Listing, Mark, MomentCell,
    Outcome, Param, Preset, PropertyStanding, Reason, Row, Rule, Setup, SheetInfo, StoryLine, Timer, VerdictInfo,
};
#[doc(hidden)]
pub use health::{Assessment, HealthStatus, InFlight, Scheduled};
#[doc(hidden)]
pub use phrase::Missed;
pub use phrase::{Arg, Phrase, ToArg, Voice, count_of, list_of, say};
#[doc(hidden)]
pub use request::{Evidence, Receipt, RequestInfo};
pub use role::RoleInfo;
#[doc(hidden)]
pub use runtime::{Obstacle, PeerDiscovery, Recovery, RuntimeTraits, TextLimit};
pub use sheet::{Sheet, SheetColumn, SheetRow, SheetRows};
#[doc(hidden)]
pub use tolerance::{Churn, Down, Members, Reconfiguration, Tolerance};
pub use verbs::Tense;
pub use warning::{RoundTrips, Warning};
pub use workload::Workload;

/// A read-only view of one running node, from which a protocol computes its cells.
pub struct NodeView<'a, P: Model> {
    /// The node that is shown.
    pub me: NodeId,
    /// Its volatile state.
    pub state: &'a P::State,
    /// Its durable state.
    pub disk: &'a P::Durable,
    /// The names of all nodes.
    pub roster: &'a Roster,
    /// The current rules.
    pub rules: &'a P::Rules,
    /// The parameters.
    pub params: &'a P::Params,
}

impl<P: Model> NodeView<'_, P> {
    /// The name of a node.
    pub fn name(&self, node: NodeId) -> String {
        self.roster.name(node).to_owned()
    }

    /// The sorted names of these nodes.
    pub fn names(&self, nodes: impl IntoIterator<Item = NodeId>) -> Vec<String> {
        self.roster.sorted_names(nodes)
    }

    /// A cell with the name of a node, if there is one.
    pub fn named(&self, node: Option<NodeId>) -> Content {
        node.map_or_else(Content::none, |node| Content::word(self.name(node)))
    }

    /// A cell with the sorted names of these nodes.
    pub fn listed(&self, nodes: impl IntoIterator<Item = NodeId>) -> Content {
        Content::list(self.names(nodes), NOTHING)
    }
}

/// The placeholder for an empty cell.
const NOTHING: &str = "–";

/// The content of a cell.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Content {
    /// The displayed text.
    pub text: String,
    /// The individual values (names, numbers or words), used by `expect` and for comparisons.
    pub values: Vec<String>,
    /// The colour of a role or status. The text must convey the same information.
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

    /// A space-separated list. `none` is shown if the list is empty.
    pub fn list(values: Vec<String>, none: &str) -> Self {
        let text = if values.is_empty() { none.to_owned() } else { values.join(" ") };
        Self { text, values, tone: "" }
    }

    /// A number.
    pub fn number(number: u64) -> Self {
        Self::word(number.to_string())
    }

    /// A cell with separate display text and values. An empty text is shown as a dash.
    pub fn text(text: String, values: Vec<String>) -> Self {
        Self { text: if text.is_empty() { NOTHING.to_owned() } else { text }, values, tone: "" }
    }

    /// An empty cell.
    pub fn none() -> Self {
        Self::text(String::new(), Vec::new())
    }

    /// Sets the tone to `"bad"` if the cell has any values.
    #[must_use]
    pub fn bad_if_any(self) -> Self {
        if self.values.is_empty() { self } else { self.toned("bad") }
    }

    /// Sets the tone.
    #[must_use]
    pub fn toned(mut self, tone: &'static str) -> Self {
        self.tone = tone;
        self
    }
}

/// A column of the State table.
pub struct Column<P: Protocol> {
    /// The identifier used in a script's `expect`.
    pub id: &'static str,
    /// Its heading.
    pub title: &'static str,
    /// A one-sentence description.
    pub help: &'static str,
    /// Whether the value survives a crash.
    pub is_durable: bool,
    /// Computes a node's cell. It is a closure so that a wrapping protocol can delegate to an inner column.
    pub cell: &'static (dyn Fn(&NodeView<'_, P>) -> Content + Sync),
}

/// A node × node grid that shows each node's view of every other node.
pub struct Relation<P: Protocol> {
    /// The identifier used in scripts and links.
    pub id: &'static str,
    /// The display name.
    pub title: &'static str,
    /// What a marked pair means, in a sentence.
    pub help: &'static str,
    /// Computes the cell for a node's view of another node.
    pub pair: &'static (dyn Fn(&NodeView<'_, P>, NodeId) -> Pair + Sync),
}

/// One cell of a node × node grid.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Pair {
    /// Whether the relation holds.
    pub holds: bool,
    /// The cell's text, a few characters at most; empty if the relation does not hold.
    pub mark: String,
    /// A description for screen readers and tooltips: "b accepts c as host".
    pub words: String,
    /// As in [`Content::tone`].
    #[cfg_attr(feature = "typescript", ts(type = "Content['tone']"))]
    pub tone: &'static str,
}

impl Pair {
    /// A cell in which the relation holds.
    pub fn marked(mark: impl Into<String>, words: String, tone: &'static str) -> Self {
        Self { holds: true, mark: mark.into(), words, tone }
    }

    /// A cell in which the relation does not hold.
    pub fn unmarked(words: impl Into<String>) -> Self {
        Self { words: words.into(), ..Self::default() }
    }
}

/// The syntax of a request that a user can send to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct RequestForm {
    /// The script text before the first placeholder: `"send"`.
    pub verb: &'static str,
    /// The whole line, with placeholders in braces: `"send {text} to {node}"`. `{node}` takes a node's name. The target
    /// node follows as `at {at}`; if the line itself contains `to {at}`, scripts may use either form.
    pub line: &'static str,
    /// The button label.
    pub title: &'static str,
    /// The help text.
    pub help: &'static str,
    /// An example request, without the target node; may be empty.
    pub example: &'static str,
}

/// A start state for the model checker, defined as the final state of a script.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SearchStart {
    /// The identifier used on the command line: `"start"`, `"leader"`.
    pub id: &'static str,
    /// A noun phrase that completes “It begins with”: `"a fresh cluster"`.
    pub title: &'static str,
    /// The script, without its `protocol` line.
    pub script: &'static str,
    /// The client requests that the search issues in order, in script syntax without the target node. If empty, the
    /// protocol's example is used.
    pub asks: &'static [&'static str],
    /// The search bounds: the maximum number of steps of each kind, by keyword. If empty, the defaults apply.
    pub steps: &'static [(&'static str, u8)],
    /// How long faults are injected in a timed search, in milliseconds; 0 for none.
    pub window_ms: u64,
}

/// A template for a fact that a node may or may not know. In both texts, `{value}` is replaced by a value that some
/// node shows in the column (the highest, for numbers), and `{below}` by that value minus one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FactForm {
    /// The id of the column.
    pub column: &'static str,
    /// A clause that completes “knows that”: `"entry {value} is committed"`.
    pub title: &'static str,
    /// The fact as an `expect` condition: `"commit some > {below}"`.
    pub condition: &'static str,
}

/// An end-to-end check that a cluster works: a request to one node, whose result all nodes must eventually show. Both
/// are in script syntax, where `{n}` is replaced by a number and `{node}` by the target node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Proof {
    /// The request: `"write k{n}=1 to {node}"`.
    pub ask: &'static str,
    /// The expected result: `"store everyone has k{n}=1"`.
    pub shows: &'static str,
    /// The smallest cluster that can reach agreement and tolerate a fault.
    pub nodes_min: u8,
}

/// The latency and size of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pace {
    /// The minimum round-trip time, in milliseconds.
    pub answer_ms: u64,
    /// The number of nodes.
    pub nodes: usize,
}

/// How a protocol is shown and scripted.
///
/// Only [`KEY`](Self::KEY) is required. The defaults print states, messages, timers and notes with `Debug`, and accept
/// no requests.
pub trait Exhibit: Protocol {
    /// The protocol's identifier in scripts: `"watercraft"`.
    const KEY: &'static str;
    /// The protocol's name.
    const TITLE: &'static str = Self::KEY;
    /// A one-sentence description.
    const SUMMARY: &'static str = "";
    /// The default script, without its `protocol` line.
    const WELCOME: &'static str = "title      A live cluster\nnodes      a b c\n";
    /// A request and its visible result, for sweeps. With empty texts a sweep checks only the properties.
    const PROOF: Proof = Proof { ask: "", shows: "", nodes_min: 3 };
    /// What it promises to recover from.
    #[doc(hidden)]
    const TOLERANCE: Option<Tolerance> = None;

    /// Maximum time to converge after the last fault, in milliseconds.
    fn patience_ms(_params: &Self::Params) -> u64 {
        10_000
    }

    /// One warning for each timeout that is too short for this latency. For warnings that depend on disks or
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

    /// Whether the cluster can serve requests; always `None` if the protocol does not say. It is asked whenever the
    /// properties are checked, and after each key note.
    #[doc(hidden)]
    fn health(_cluster: &ClusterView<'_, Self>, _in_flight: InFlight<'_>) -> Option<Assessment> {
        None
    }

    /// The values of the column `role` that an action can name as its target.
    fn roles() -> &'static [RoleInfo] {
        &[]
    }

    /// The columns of the State table, in order.
    fn columns() -> &'static [Column<Self>] {
        &[Column {
            id: "state",
            title: "State",
            help: "The node's state.",
            is_durable: false,
            cell: &|node| Content::word(format!("{:?}", node.state)),
        }]
    }
    /// The ids of the columns that are hidden by default, such as derived or rarely needed values.
    fn detail_columns() -> &'static [&'static str] {
        &[]
    }

    /// How a page draws the columns and connections. By default it guesses from their ids: `role`, `term`, `leader`
    /// and `voted_for` get their kinds, and the relation `connection` becomes the links of the picture.
    fn appearance() -> Appearance {
        Appearance::new(&[])
    }

    /// The data of a node's cell in a column of the kind tally, sequence or bytes; `None` for an empty cell.
    fn drawing(_node: &NodeView<'_, Self>, _column: &str) -> Option<Drawing> {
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

    /// The diagrams of a frame. Called only if [`Appearance::has_diagrams`] is set.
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
    /// Additional per-node tables with one row per item, for data that does not fit the State table.
    fn sheets() -> &'static [Sheet<Self>] {
        &[]
    }

    /// The requests that a user can send to a node.
    fn requests() -> &'static [RequestForm] {
        &[]
    }

    /// The start states of a search that is given no script, the earliest first. By default, three fresh nodes.
    fn openings() -> &'static [SearchStart] {
        &[SearchStart {
            id: "start",
            title: "a fresh cluster",
            script: "nodes a b c\nspacing 0ms\nrun 0ms",
            asks: &[],
            steps: &[],
            window_ms: 2_000,
        }]
    }

    /// The requests and expectations of random runs.
    fn workload() -> Workload {
        Workload::DEFAULT
    }

    /// The facts that the knowledge analysis offers to check.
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
    /// node's state after the step, if available. Without a phrase, captions quote [`explain`](Self::explain).
    fn narrate(_note: &Self::Note, _state: Option<&Self::State>, _roster: &Roster) -> Option<Phrase> {
        None
    }

    /// The kind of a note, by which scripts can match it regardless of its wording: `"BecomesLeader"`.
    fn note_kind(_note: &Self::Note) -> &'static str {
        "Note"
    }

    /// All values that [`note_kind`](Self::note_kind) can return.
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

    /// All values that [`kind`](Self::kind) can return.
    fn kinds() -> &'static [&'static str] {
        &["MESSAGE"]
    }

    /// A message's contents, apart from its kind; may be empty. It may also be long, such as an annotated byte dump:
    /// captions use only the beginning, and the message list shows all of it.
    fn describe(message: &Self::Message, _roster: &Roster) -> String {
        debug_text(message)
    }

    /// A plug-in's message as compact JSON, from which an explanation quotes fields. Empty if they mean nothing to a reader.
    #[doc(hidden)]
    fn fields_json(_message: &Self::Message) -> String {
        String::new()
    }

    /// A timer's identifier in scripts: `"tick"`, `"silent:c"`. It must not contain spaces.
    fn timer_word(timer: &Self::Timer, _roster: &Roster) -> String {
        let text = format!("{timer:?}").to_ascii_lowercase();
        let parts = text.split(|sign: char| !sign.is_alphanumeric() && sign != '_').filter(|part| !part.is_empty());
        let word = parts.collect::<Vec<_>>().join(":");
        if word.is_empty() { "timer".to_owned() } else { word }
    }

    /// A timer's display name: "next round in", "waits for c".
    fn timer_title(timer: &Self::Timer, roster: &Roster) -> String {
        Self::timer_word(timer, roster)
    }

    /// Parses a request from the tokens of a script line, without the trailing `at <node>`.
    ///
    /// # Errors
    /// A message that says what was expected.
    fn read_request(_words: &[&str], _roster: &Roster) -> Result<Self::Request, String> {
        Err(format!("{} accepts no requests.", Self::TITLE))
    }

    /// Whether a later note of a step should replace the first one as the frame's headline. It is consulted
    /// only for notes without an [`importance`](Protocol::importance).
    fn outranks(_later: &Self::Note, _first: &Self::Note) -> bool {
        false
    }

    /// The name of the client that sent a request, if the request includes it.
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

    /// Whether retries of a request, to any node, are deduplicated and count as one operation.
    fn takes_effect_once(_request: &Self::Request) -> bool {
        false
    }

    /// The key that a request accesses, if it should be checked for linearizability.
    fn key_of(_request: &Self::Request) -> Option<Arc<str>> {
        None
    }

    /// The sequential specification for the linearizability check: the key's value after `request`, given its previous
    /// value `held` and the `answer` (`None` while pending). Returns `None` if that answer is impossible.
    fn held_after(_request: &Self::Request, _held: Option<&str>, _answer: Option<&str>) -> Option<Option<Arc<str>>> {
        None
    }

    /// What a client asks a node to do, as the words after "to". Without them, a caption quotes the request.
    #[doc(hidden)]
    fn request_in_words(_request: &Self::Request, _roster: &Roster) -> Option<String> {
        None
    }

    /// How a table shows a request. `node` is its receiver after the step, unless that is down or has refused it.
    #[doc(hidden)]
    fn request_info(_request: &Self::Request, _node: Option<&NodeView<'_, Self>>) -> Option<RequestInfo> {
        None
    }

    /// What a node shows of the request with this receipt, after a step with these notes. It is asked after each step
    /// that changes the node's key fields or has more than a routine note.
    #[doc(hidden)]
    fn evidence(_receipt: &Receipt, _node: &NodeView<'_, Self>, _notes: &[&Self::Note]) -> Evidence {
        Evidence::Absent
    }

    /// Formats a request in script syntax. The inverse of [`read_request`](Self::read_request).
    fn write_request(request: &Self::Request, _roster: &Roster) -> String {
        debug_text(request)
    }

    /// What the real-time runtime has to know about the protocol.
    #[doc(hidden)]
    fn runtime_traits(_params: &Self::Params) -> RuntimeTraits {
        RuntimeTraits::default()
    }

    /// Why a node cannot serve requests yet. The real-time runtime repeats a refused one once that has passed.
    #[doc(hidden)]
    fn obstacle(_state: &Self::State) -> Option<Obstacle> {
        None
    }

    /// Whether a node returns [request ids](crate::node::RequestId) with its replies. If not, equal requests take turns.
    #[doc(hidden)]
    fn keeps_request_ids(_state: &Self::State) -> bool {
        false
    }

    /// Shortens the reply of a real-time node to what the simulator keeps of it, so that their checksums agree.
    #[doc(hidden)]
    fn shorten_reply(_request: &mut Self::Request, _answer: &mut crate::node::Answer) {}

    /// By how many bytes a disk exceeds the protocol's limit.
    #[doc(hidden)]
    fn disk_excess_bytes(_disk: &Self::Durable) -> usize {
        0
    }

    /// The unused columns and properties of a protocol that is [loaded at run time](crate::loaded).
    #[doc(hidden)]
    fn gaps(_params: &Self::Params) -> Option<crate::loaded::Gaps> {
        None
    }
}

/// A value as `Debug` prints it, except that a string has no quotes.
fn debug_text(value: &(impl Debug + 'static)) -> String {
    (value as &dyn Any).downcast_ref::<String>().cloned().unwrap_or_else(|| format!("{value:?}"))
}
