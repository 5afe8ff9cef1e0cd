//! Display-ready data for the page and the terminal. A test generates the TypeScript declarations from these types and
//! their doc comments. Times are in virtual milliseconds, and frames are numbered from 0.

use serde::Serialize;

use super::{Pair, RequestForm};

/// The static description of a run, fixed when the lab opens.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Setup {
    /// The version of the core.
    pub version: &'static str,
    /// The scenario's title, or else the protocol's.
    pub title: String,
    /// The protocol.
    pub protocol: ProtocolLabel,
    /// The transport's keyword.
    pub transport: &'static str,
    /// The key of the module for this protocol and transport. Workers use it to create their nodes.
    pub module: &'static str,
    /// The seed, as a decimal string.
    pub seed: String,
    /// Whether the seed was generated because none was given.
    pub seed_was_drawn: bool,
    /// The scenario as given.
    pub script: String,
    /// The time at which the scenario's `run` ends; `None` if it is unbounded.
    pub end_ms: Option<f64>,
    /// The scenario's declared verdict.
    pub verdict: Option<VerdictInfo>,
    /// The rules, in display order.
    pub rules: Vec<Rule>,
    /// The rule presets, selected with `rules ladder ID` in a script.
    pub presets: Vec<Preset>,
    /// The columns of the table.
    pub columns: Vec<ColumnInfo>,
    /// The relations between nodes that can be shown as a grid.
    pub relations: Vec<ItemInfo>,
    /// Additional per-node tables, if any.
    pub sheets: Vec<SheetInfo>,
    /// The requests that a user can send to a node.
    pub requests: Vec<RequestForm>,
    /// The properties that are checked.
    pub properties: Vec<ItemInfo>,
    /// The protocol's message kinds.
    pub kinds: Vec<&'static str>,
}

/// The name and summary of a protocol.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct ProtocolLabel {
    /// The identifier used in scripts.
    pub key: &'static str,
    /// The display name.
    pub title: &'static str,
    /// A one-sentence description.
    pub summary: &'static str,
}

/// The identifier, title and help text of a relation, property or column.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct ItemInfo {
    /// The identifier used in scripts and links.
    pub id: &'static str,
    /// The display name.
    pub title: &'static str,
    /// The help text.
    pub help: &'static str,
}

/// A column of the table.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct ColumnInfo {
    /// The identifier used in scripts.
    pub id: &'static str,
    /// Its heading.
    pub title: &'static str,
    /// The help text.
    pub help: &'static str,
    /// Whether the value survives a crash.
    pub is_durable: bool,
    /// Whether the column is hidden by default.
    pub is_detail: bool,
}

/// An additional per-node table, with one row per item.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct SheetInfo {
    /// The identifier used in links.
    pub id: &'static str,
    /// The display name.
    pub title: &'static str,
    /// The help text.
    pub help: &'static str,
    /// Whether the contents survive a crash.
    pub is_durable: bool,
    /// The columns. The first holds the row headings.
    pub columns: Vec<ItemInfo>,
}

/// A rule that can be switched.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "RuleInfo"))]
#[serde(rename_all = "camelCase")]
pub struct Rule {
    /// The identifier used in scripts.
    pub id: &'static str,
    /// A short statement of the rule.
    pub title: &'static str,
    /// The rule's source, such as a section of a paper.
    pub source: &'static str,
    /// What goes wrong without it.
    pub breaks_without: &'static str,
    /// Whether the rule is on by default.
    pub default: bool,
    /// The title of its group; empty if the rules are not grouped.
    pub group: &'static str,
}

/// A named selection of rules.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Preset {
    /// The identifier used in scripts.
    pub id: &'static str,
    /// The display name.
    pub title: &'static str,
    /// The enabled rules, as indices into `Setup::rules`.
    pub rules: Vec<usize>,
}

/// A parameter of the protocol or an option of the network, with its value at the shown frame. A page changes it with
/// the line `param ID=VALUE` or `network ID=VALUE`.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Param {
    /// The identifier used in scripts.
    pub id: &'static str,
    /// The display name.
    pub title: &'static str,
    /// The help text.
    pub help: &'static str,
    /// The unit of its value; may be empty.
    pub unit: &'static str,
    /// The value in script syntax.
    pub value: String,
    /// The allowed values of an enumeration; otherwise empty.
    pub choices: Vec<&'static str>,
}

/// The verdict that a scenario declares.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct VerdictInfo {
    /// `"holds"` or `"broken"`.
    #[cfg_attr(feature = "typescript", ts(type = "'holds' | 'broken'"))]
    pub declared: &'static str,
    /// The rules that fix the failure when switched on.
    pub fixed_by: Vec<String>,
    /// The rules that fix the failure when switched off.
    pub fixed_without: Vec<String>,
}

/// The current position and status of a lab.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "Status"))]
#[serde(rename_all = "camelCase")]
pub struct LabStatus {
    /// The branch that is shown.
    pub branch: usize,
    /// The frame that is shown.
    pub frame: usize,
    /// The last frame of this branch.
    pub frames: usize,
    /// The time of the shown frame.
    pub time_ms: f64,
    /// The time of this branch's last frame.
    pub end_ms: f64,
    /// Whether the run is quiescent at its last frame: no events are pending.
    pub is_quiet: bool,
    /// How many marks this branch has so far.
    pub marks: usize,
    /// How many key frames this branch has so far.
    pub keys: usize,
    /// All branches, in id order.
    pub branches: Vec<BranchInfo>,
    /// The outcome of this branch so far.
    pub outcome: Outcome,
    /// One-time notices from the engine, such as a worker failure or a fallback; newest last.
    pub notices: Vec<String>,
}

/// A branch.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "Branch"))]
#[serde(rename_all = "camelCase")]
pub struct BranchInfo {
    /// Its number, from 0.
    pub id: usize,
    /// Its name.
    pub name: String,
    /// The branch that it forked from; `None` for the root.
    pub parent: Option<usize>,
    /// The last frame that it shares with its parent.
    pub fork: usize,
    /// The number of its last frame.
    pub frames: usize,
    /// The time of its last frame, in milliseconds.
    pub end_ms: f64,
    /// The results of its expectations.
    pub outcome: Outcome,
    /// Manual actions that were skipped because they became impossible, as pairs of line and reason.
    pub skipped: Vec<(String, String)>,
}

/// The outcome of a run so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Outcome {
    /// The status. `"open"` means that the scenario has not ended and nothing has failed yet.
    #[cfg_attr(feature = "typescript", ts(type = "'open' | 'holds' | 'broken'"))]
    pub status: &'static str,
    /// A summary: `"❌ broken at frame 37"`, `"✅ holds"`, `"… 3 of 5 expectations checked"`.
    pub words: String,
    /// The frame of the first failure.
    pub frame: Option<usize>,
    /// The expectations, in script order.
    pub expectations: Vec<Expected>,
}

/// An expectation and its result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Expected {
    /// Its line in the script, from 1.
    pub line: u32,
    /// The text of the line.
    pub text: String,
    /// `"holds"`, `"broken"`, or `"open"` if it is not decided yet.
    #[cfg_attr(feature = "typescript", ts(type = "'open' | 'holds' | 'broken'"))]
    pub status: &'static str,
    /// A one-sentence description of the result.
    pub words: String,
    /// The frame that decided it.
    pub frame: Option<usize>,
}

/// A snapshot of the cluster after one action.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Frame {
    /// The number of its branch.
    pub branch: usize,
    /// Its number in the branch.
    pub frame: usize,
    /// The frame that `was` and `changed` compare with.
    pub since: usize,
    /// The virtual time, in milliseconds.
    pub time_ms: f64,
    /// Whether this is a key frame.
    pub is_key: bool,
    /// 16 hex digits; the same in every browser, in workers, in the page and natively.
    pub fingerprint: String,
    /// The action that produced this frame, in script syntax; empty for frame 0.
    pub line: String,
    /// Whether the action came from a user or the script rather than from the scheduler.
    pub is_by_hand: bool,
    /// What occurred since the previous frame.
    pub sentence: String,
    /// The explanations, most important first.
    pub reasons: Vec<Reason>,
    /// The kind of its timeline mark; empty if it has none.
    #[cfg_attr(feature = "typescript", ts(type = "Mark['kind'] | ''"))]
    pub mark: &'static str,
    /// How many cells changed since `since`.
    pub changed: usize,
    /// One row per node.
    pub rows: Vec<Row>,
    /// The status of each property, in the order of `Setup.properties`.
    pub properties: Vec<PropertyResult>,
    /// Whether each rule is on, in the order of `Setup.rules`.
    pub rules: Vec<bool>,
    /// The current parameters.
    pub params: Vec<Param>,
    /// The current network options.
    pub network: Vec<Param>,
    /// The cut links, one entry per direction.
    pub cuts: Vec<CutLink>,
    /// The active faults, other than cut links and nodes that are down.
    pub active_faults: Vec<ActiveFault>,
    /// The number of messages in flight.
    pub in_flight: usize,
}

/// A fault that stays active until it is undone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct ActiveFault {
    /// The script line that injects it, or else a description.
    pub words: String,
    /// The script line that undoes it; empty if there is none.
    pub undo: String,
    /// The affected node; empty for a network fault.
    pub node: String,
}

impl PartialEq for Param {
    fn eq(&self, other: &Self) -> bool {
        (self.id, &self.value) == (other.id, &other.value)
    }
}

/// Why something happened.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Reason {
    /// A sentence.
    pub text: String,
    /// The frame that the explanation refers to.
    pub frame: Option<usize>,
}

/// A node’s row in the table.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Row {
    /// The node's number.
    pub node: u16,
    /// Its name.
    pub name: String,
    /// The node's status.
    #[cfg_attr(feature = "typescript", ts(type = "'running' | 'paused' | 'crashed' | 'left'"))]
    pub status: &'static str,
    /// The previous status: empty if unchanged, `"absent"` if the node is new.
    #[cfg_attr(feature = "typescript", ts(type = "'' | 'absent' | Row['status']"))]
    pub status_was: &'static str,
    /// Whether this node took the step that produced this frame.
    pub acted: bool,
    /// The cells, in the order of `Setup.columns`. Their texts are empty if the node is not running.
    pub cells: Vec<Cell>,
    /// The running timers.
    pub timers: Vec<Timer>,
}

/// A cell of the table.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Cell {
    /// The text of the cell.
    pub text: String,
    /// The parts of a list; empty for anything else.
    pub values: Vec<String>,
    /// How the cell is coloured; empty for no colour.
    #[cfg_attr(feature = "typescript", ts(type = "Content['tone']"))]
    pub tone: &'static str,
    /// The previous text, if it was different.
    pub was: Option<String>,
    /// Whether the cell changed.
    pub is_changed: bool,
    /// Whether the cell is evidence of a property violation at this frame.
    pub is_failed: bool,
}

/// A running timer of a node.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Timer {
    /// Its name in a script: `force WORD at NODE`, `hold WORD at NODE`, `release WORD at NODE`.
    pub word: String,
    /// The display name.
    pub title: String,
    /// The remaining time, in milliseconds.
    pub left_ms: f64,
    /// The total duration, in milliseconds.
    pub total_ms: f64,
    /// Whether a user has suspended it.
    pub is_held: bool,
}

/// The status of a property.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct PropertyResult {
    /// The identifier used in scripts.
    pub id: &'static str,
    /// `"open"`: it does not hold, but its timeout has not expired. `"unchecked"`: it could not be checked.
    #[cfg_attr(feature = "typescript", ts(type = "'holds' | 'open' | 'broken' | 'unchecked'"))]
    pub status: &'static str,
    /// A one-sentence description of the result.
    pub words: String,
    /// The frame since which it has had this status.
    pub frame: Option<usize>,
}

/// A link that is cut, one way.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct CutLink {
    /// The name of the sender.
    pub from: String,
    /// The name of the receiver.
    pub to: String,
}

/// A notable frame, marked on the timeline.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Mark {
    /// The frame.
    pub frame: usize,
    /// Its time, in milliseconds.
    pub time_ms: f64,
    /// The kind of event.
    #[cfg_attr(
        feature = "typescript",
        ts(
            type = "'leader' | 'membership' | 'commit' | 'news' | 'fault' | 'repair' | 'action' | 'failure' | 'recovered'"
        )
    )]
    pub kind: &'static str,
    /// What happened, in a few words.
    pub words: String,
    /// The script line that caused it, from 1, if any.
    pub script_line: Option<u32>,
}

/// A node × node grid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Grid {
    /// The relation's id.
    pub relation: &'static str,
    /// The frame that it shows.
    pub frame: usize,
    /// The nodes, in the order of rows and columns.
    pub nodes: Vec<GridNode>,
    /// `pairs[i][j]` is node i's view of node j.
    pub pairs: Vec<Vec<GridPair>>,
}

/// A row or column heading of a grid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct GridNode {
    /// The node's number.
    pub node: u16,
    /// Its name.
    pub name: String,
    /// The node's status.
    #[cfg_attr(feature = "typescript", ts(type = "Row['status']"))]
    pub status: &'static str,
}

/// A cell of a grid, with its change since the earlier frame.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "Pair"))]
#[serde(rename_all = "camelCase")]
pub struct GridPair {
    /// The cell's content.
    #[serde(flatten)]
    pub pair: Pair,
    /// The previous value, if it was different.
    pub was: Option<String>,
    /// Whether the cell changed.
    pub is_changed: bool,
}

/// The contents of a sheet at one frame.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Listing {
    /// The sheet's id.
    pub sheet: &'static str,
    /// The frame that it shows.
    pub frame: usize,
    /// The frame that it is compared with.
    pub since: usize,
    /// The number of added, removed and changed rows.
    pub changed: usize,
    /// All nodes, or only the requested one.
    pub nodes: Vec<ListedNode>,
}

/// A node and its rows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct ListedNode {
    /// The node's number.
    pub node: u16,
    /// Its name.
    pub name: String,
    /// The node's status.
    #[cfg_attr(feature = "typescript", ts(type = "Row['status']"))]
    pub status: &'static str,
    /// The rows. Removed rows keep their former positions.
    pub rows: Vec<ListedRow>,
    /// The number of omitted rows. All nodes of a listing share one row limit.
    pub more: usize,
}

/// A row of a sheet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct ListedRow {
    /// Identifies the row within its node, and is stable across frames.
    pub key: String,
    /// `"new"`, `"changed"`, `"gone"`, or empty.
    #[cfg_attr(feature = "typescript", ts(type = "'' | 'new' | 'gone'"))]
    pub turn: &'static str,
    /// In the order of the sheet's columns.
    pub cells: Vec<Cell>,
}

/// The narration of one frame.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct StoryLine {
    /// The frame.
    pub frame: usize,
    /// Its time, in milliseconds.
    pub time_ms: f64,
    /// The node that took the step, if one did.
    pub node: Option<u16>,
    /// What happened.
    pub sentence: String,
    /// The explanations.
    pub reasons: Vec<Reason>,
    /// The kind of its mark; empty without one.
    #[cfg_attr(feature = "typescript", ts(type = "Mark['kind'] | ''"))]
    pub mark: &'static str,
}

/// One row of "Over time": a key frame and what it changed.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "Moment"))]
#[serde(rename_all = "camelCase")]
pub struct KeyMoment {
    /// The frame.
    pub frame: usize,
    /// Its time, in milliseconds.
    pub time_ms: f64,
    /// What happened.
    pub sentence: String,
    /// The kind of its mark; empty without one.
    #[cfg_attr(feature = "typescript", ts(type = "Mark['kind'] | ''"))]
    pub mark: &'static str,
    /// The changes, per node.
    pub cells: Vec<MomentCell>,
}

/// What changed in a node’s row.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct MomentCell {
    /// The node's number.
    pub node: u16,
    /// What changed in its row.
    pub changes: Vec<Change>,
    /// `"crashed"`, `"left"`, `"started"`, if that changed; else empty.
    pub status: &'static str,
}

/// A cell that changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Change {
    /// The column's id.
    pub column: &'static str,
    /// The previous text.
    pub was: String,
    /// The current text.
    pub now: String,
    /// Whether the cell is evidence of a property violation.
    pub is_failed: bool,
}

/// A message and its fate as known at the shown frame.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "Message"))]
#[serde(rename_all = "camelCase")]
pub struct EnvelopeInfo {
    /// The message's id. Ids increase in sending order.
    pub id: f64,
    /// The message kind, such as `"WC_PING"`. Connection events are `"connect"`, `"accept"`, `"refuse"` and `"close"`.
    pub kind: String,
    /// A word or two for its arrow: `"vote?"`.
    pub label: String,
    /// A description of its contents.
    pub words: String,
    /// The name of the sender.
    pub from: String,
    /// The name of the receiver.
    pub to: String,
    /// The frame in which it was sent.
    pub sent_frame: usize,
    /// When it was sent, in milliseconds.
    pub sent_ms: f64,
    /// The scheduled arrival time, if it is in flight.
    pub due_ms: Option<f64>,
    /// The delivery status. `"waiting"` means that the receiver is paused.
    #[cfg_attr(feature = "typescript", ts(type = "'in flight' | 'delivered' | 'lost' | 'waiting'"))]
    pub fate: &'static str,
    /// The frame in which it arrived or was lost.
    pub fate_frame: Option<usize>,
    /// Why it was lost, if it was.
    pub cause: String,
    /// How a script names it, `"WC_PING b -> c"`: `drop NAME`, `delay NAME by 2s`, `duplicate NAME`, `deliver NAME`.
    pub name: String,
}

/// A client request and its result.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct ClientCall {
    /// The node that received the request.
    pub node: String,
    /// The client that sent it, if the request names one.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", ts(optional))]
    pub client: Option<String>,
    /// The request in script syntax, without the node.
    pub words: String,
    /// The frame of the request.
    pub asked_frame: usize,
    /// Its time, in milliseconds.
    pub asked_ms: f64,
    /// The frame of the answer; `None` while it is pending.
    pub answered_frame: Option<usize>,
    /// Its time, in milliseconds.
    pub answered_ms: Option<f64>,
    /// The answer; empty while it is pending.
    pub answer: String,
    /// `"open"`: no answer yet. `"refused"`: definitely not done. `"unknown"`: answered, but it may or may not take
    /// effect. `"unheard"`: the node was down.
    #[cfg_attr(feature = "typescript", ts(type = "'open' | 'done' | 'refused' | 'unknown' | 'unheard'"))]
    pub status: &'static str,
    /// Its position in the longest valid linearization, from 1.
    pub place: Option<usize>,
    /// Whether its answer is consistent with that linearization.
    pub fits: bool,
}

impl Default for ClientCall {
    fn default() -> Self {
        Self {
            node: String::new(),
            client: None,
            words: String::new(),
            asked_frame: 0,
            asked_ms: 0.0,
            answered_frame: None,
            answered_ms: None,
            answer: String::new(),
            status: "open",
            place: None,
            fits: true,
        }
    }
}

/// Something that can happen next.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Choice {
    /// The script line that triggers it immediately.
    pub line: String,
    /// A description of the event.
    pub title: String,
    /// The name of the node at which it would happen.
    pub node: String,
    /// When it is due, in milliseconds.
    pub due_ms: f64,
    /// Whether the scheduler would pick it next.
    pub is_next: bool,
}
