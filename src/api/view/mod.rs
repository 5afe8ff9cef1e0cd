//! Presentation: a protocol's [`Description`], which says how it is displayed and scripted, and the plain data
//! types (frames, tables, rows, cells) that the page and the terminal render. That data is ready to display: texts are
//! formatted and node ids are resolved to names.

mod appearance;
pub mod conventions;
mod description;
mod diagram;
mod domain;
mod formats;
mod frame;
mod health;
mod phrase;
pub mod plain;
mod request;
mod role;
mod runtime;
mod sheet;
mod tolerance;
mod verbs;
mod warning;
mod workload;

use serde::Serialize;

use crate::model::Model;
use crate::node::{NodeId, Protocol, Roster};

pub use appearance::{
    Appearance, CellKind, ColumnStyle, Drawing, MessageShape, MessageStyle, RowDrawings, SequenceEntry,
};
pub use description::{ComputedLists, Describe, Description, Fields};
pub use diagram::{ByteSpan, Diagram, DiagramBlock, DiagramBody, DiagramPhase, RunView, Transit, TreeNode};
pub use domain::Domain;
pub use formats::{KeyValueModel, MessageFormat, Narration, Narrator, RequestFormat, TimerFormat};
pub use frame::{
    ActiveFault, BranchInfo, Cell, Change, Choice, ClientCall, ColumnInfo, CutLink, EnvelopeInfo, Expected, Frame,
    Grid, GridNode, GridPair, ItemInfo, KeyMoment, LabStatus, ListedNode, ListedRow, Listing, Mark, MomentCell,
    Outcome, Param, Preset, PropertyResult, ProtocolLabel, Reason, Row, Rule, Setup, SheetInfo, StoryLine, Timer,
    VerdictInfo,
};
pub use health::{Assessment, HealthStatus, InFlight, Scheduled};
pub use phrase::Missed;
pub use phrase::{Arg, Phrase, ToArg, Voice, count_of, list_of, say};
pub use request::{Evidence, Receipt, RequestInfo};
pub use role::RoleInfo;
pub use runtime::{Obstacle, PeerDiscovery, RealTime, RuntimeTraits, TextLimit};
pub use sheet::{Sheet, SheetColumn, SheetRow, SheetRows};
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
