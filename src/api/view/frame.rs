//! The finished shapes that cross to a page or a terminal. A test writes them down for TypeScript, with their
//! sentences. Times are virtual milliseconds, frames are counted from 0.

use serde::Serialize;

use super::{Pair, RequestForm};

/// What is fixed when a lab opens.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Setup {
    /// Of the core: a link from another version is refused.
    pub version: &'static str,
    /// The scenario's title; the protocol's where it has none.
    pub title: String,
    /// The protocol.
    pub protocol: Card,
    /// The word for what carries its messages.
    pub transport: &'static str,
    /// The key of the module that has this protocol over this transport: what a node elsewhere is made with.
    pub module: &'static str,
    /// Decimal digits.
    pub seed: String,
    /// No seed was given, so one was drawn.
    pub seed_was_drawn: bool,
    /// The scenario as given.
    pub script: String,
    /// Where the scenario's `run` ends; none: it has no end.
    pub end_ms: Option<f64>,
    /// How the scenario is declared to end.
    pub verdict: Option<VerdictCard>,
    /// The rules, in the order of their cards.
    pub rules: Vec<Rule>,
    /// Named choices of rules: `rules ladder ID` in a script.
    pub presets: Vec<Preset>,
    /// The columns of the table.
    pub columns: Vec<ColumnCard>,
    /// The relations between nodes that can be shown as a grid.
    pub relations: Vec<Card3>,
    /// Further tables of each node; may be none.
    pub sheets: Vec<SheetCard>,
    /// What a person can ask of a node.
    pub requests: Vec<RequestForm>,
    /// What is watched.
    pub properties: Vec<Card3>,
    /// The kinds of message that the protocol has.
    pub kinds: Vec<&'static str>,
}

/// A protocol, as one chooses it.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Card {
    /// The word for it in scripts.
    pub key: &'static str,
    /// Its name.
    pub title: &'static str,
    /// What it is, in a sentence.
    pub summary: &'static str,
}

/// Something with a word, a title and a sentence.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Card3 {
    /// The word for it in scripts and links.
    pub id: &'static str,
    /// Its name.
    pub title: &'static str,
    /// What it means.
    pub help: &'static str,
}

/// A column of the table.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct ColumnCard {
    /// The word for it in scripts.
    pub id: &'static str,
    /// Its heading.
    pub title: &'static str,
    /// What it means.
    pub help: &'static str,
    /// A crash leaves it.
    pub is_durable: bool,
    /// Left out until somebody wants it.
    pub is_detail: bool,
}

/// A further table of each node, a row a thing that the node has.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct SheetCard {
    /// The word for it in links.
    pub id: &'static str,
    /// Its name.
    pub title: &'static str,
    /// What it lists.
    pub help: &'static str,
    /// A crash leaves it.
    pub is_durable: bool,
    /// A row's first cell is its heading.
    pub columns: Vec<Card3>,
}

/// A rule that can be switched.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "RuleCard"))]
#[serde(rename_all = "camelCase")]
pub struct Rule {
    /// The word for it in scripts.
    pub id: &'static str,
    /// Its name, as a sentence.
    pub title: &'static str,
    /// Where it comes from.
    pub source: &'static str,
    /// What goes wrong without it.
    pub breaks_without: &'static str,
    /// Whether it is on where a script says nothing.
    pub default: bool,
    /// The title of the group that it belongs to; empty where there are none.
    pub group: &'static str,
}

/// A named choice of rules, by their places in `Setup.rules`.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Preset {
    /// The word for it in scripts.
    pub id: &'static str,
    /// Its name.
    pub title: &'static str,
    /// The rules that are on, by their places in `Setup::rules`.
    pub rules: Vec<usize>,
}

/// A parameter of the protocol or an option of the network, with its value at the shown frame. A page changes it with
/// the line `param ID=VALUE` or `network ID=VALUE`.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Param {
    /// The word for it in scripts.
    pub id: &'static str,
    /// Its name.
    pub title: &'static str,
    /// What it does.
    pub help: &'static str,
    /// The unit of its value; empty without one.
    pub unit: &'static str,
    /// Its value, as a script writes it.
    pub value: String,
    /// The values that it can have, where they are few.
    pub choices: Vec<&'static str>,
}

/// How a scenario is declared to end.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct VerdictCard {
    /// `"holds"` or `"broken"`.
    #[cfg_attr(feature = "typescript", ts(type = "'holds' | 'broken'"))]
    pub declared: &'static str,
    /// The rules that mend it once they are on.
    pub fixed_by: Vec<String>,
    /// The rules that mend it once they are off.
    pub fixed_without: Vec<String>,
}

/// Where a lab stands.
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
    /// Of the shown frame.
    pub time_ms: f64,
    /// Of the last frame of this branch.
    pub end_ms: f64,
    /// At the last frame: nothing can happen by itself any more.
    pub is_quiet: bool,
    /// How many marks this branch has so far.
    pub marks: usize,
    /// How many key frames this branch has so far.
    pub keys: usize,
    /// All branches, by their numbers.
    pub branches: Vec<BranchCard>,
    /// Of this branch so far.
    pub outcome: Outcome,
    /// What the engine has to say once: a worker that died, a fallback; newest last.
    pub notices: Vec<String>,
}

/// A branch.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "Branch"))]
#[serde(rename_all = "camelCase")]
pub struct BranchCard {
    /// Its number, from 0.
    pub id: usize,
    /// Its name.
    pub name: String,
    /// The branch that it has left; `None` for the run itself.
    pub parent: Option<usize>,
    /// The last frame that it shares with its parent.
    pub fork: usize,
    /// The number of its last frame.
    pub frames: usize,
    /// The time of its last frame, in milliseconds.
    pub end_ms: f64,
    /// What became of its expectations.
    pub outcome: Outcome,
    /// Actions by hand that were left out because they have become impossible: the line and why.
    pub skipped: Vec<(String, String)>,
}

/// How a run did so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Outcome {
    /// `"open"`: the scenario's end is not reached and nothing is broken yet.
    #[cfg_attr(feature = "typescript", ts(type = "'open' | 'holds' | 'broken'"))]
    pub standing: &'static str,
    /// `"❌ broken at frame 37"`, `"✅ holds"`, `"… 3 of 5 expectations checked"`.
    pub words: String,
    /// Where it broke first.
    pub frame: Option<usize>,
    /// The expectations, in the order of the lines.
    pub expectations: Vec<Expected>,
}

/// An expectation and what became of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Expected {
    /// Its line in the script, from 1.
    pub line: u32,
    /// The line.
    pub text: String,
    /// `"met"`, `"failed"` or `"open"`.
    #[cfg_attr(feature = "typescript", ts(type = "'open' | 'holds' | 'broken'"))]
    pub standing: &'static str,
    /// What was found, in a sentence.
    pub words: String,
    /// The frame that decided it.
    pub frame: Option<usize>,
}

/// One picture of one moment.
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
    /// Milliseconds of the run's time.
    pub time_ms: f64,
    /// Whether something changed that matters.
    pub is_key: bool,
    /// 16 hex digits; the same in every browser, in workers, in the page and natively.
    pub fingerprint: String,
    /// What was done or occurred, as a script writes it; empty for frame 0.
    pub line: String,
    /// The action came from a person or the script, not from the run itself.
    pub is_by_hand: bool,
    /// What occurred since the previous frame.
    pub sentence: String,
    /// Why, most important first.
    pub reasons: Vec<Reason>,
    /// Empty where it is worth none.
    #[cfg_attr(feature = "typescript", ts(type = "Mark['kind'] | ''"))]
    pub mark: &'static str,
    /// How many cells changed since `since`.
    pub changed: usize,
    /// A row a node.
    pub rows: Vec<Row>,
    /// In the order of `Setup.properties`.
    pub properties: Vec<PropertyStanding>,
    /// In the order of `Setup.rules`.
    pub rules: Vec<bool>,
    /// The parameters, as they are now.
    pub params: Vec<Param>,
    /// The settings of the network, as they are now.
    pub network: Vec<Param>,
    /// Links that are cut, one way each.
    pub cuts: Vec<CutLink>,
    /// The faults that stand, besides links that are cut and machines that are down.
    pub standing: Vec<StandingFault>,
    /// How many messages are under way.
    pub in_flight: usize,
}

/// A fault that stands until somebody takes it back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct StandingFault {
    /// The line of a script that sets it, or else a sentence.
    pub words: String,
    /// The line that takes it back; empty where none does.
    pub undo: String,
    /// The node that it is about; empty for the network.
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
    /// Where to go to see it.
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
    /// Whether the node takes part.
    #[cfg_attr(feature = "typescript", ts(type = "'running' | 'paused' | 'crashed' | 'left'"))]
    pub status: &'static str,
    /// Empty if unchanged; `"absent"`: not there before.
    #[cfg_attr(feature = "typescript", ts(type = "'' | 'absent' | Row['status']"))]
    pub status_was: &'static str,
    /// This node took the step that led to this frame.
    pub acted: bool,
    /// In the order of `Setup.columns`; empty texts for a node that does not run.
    pub cells: Vec<Cell>,
    /// The timers that run.
    pub timers: Vec<Timer>,
}

/// A cell of the table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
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
    /// What stood here before, where that was something else.
    pub was: Option<String>,
    /// Whether something else stood here before.
    pub is_changed: bool,
    /// It proves that a property is broken at this frame.
    pub is_failed: bool,
}

/// What runs down at a node.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Timer {
    /// Its name in a script: `force WORD at NODE`, `hold WORD at NODE`, `release WORD at NODE`.
    pub word: String,
    /// What happens when it ends.
    pub title: String,
    /// What is left of it, in milliseconds.
    pub left_ms: f64,
    /// How long it runs in all, in milliseconds.
    pub total_ms: f64,
    /// Whether a person holds it.
    pub is_held: bool,
}

/// A property and whether it is true.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "Standing"))]
pub struct PropertyStanding {
    /// The word for it in scripts.
    pub id: &'static str,
    /// `"open"`: does not hold just now but still has time. `"unchecked"`: nobody looked, and why.
    #[cfg_attr(feature = "typescript", ts(type = "'holds' | 'open' | 'broken' | 'unchecked'"))]
    pub standing: &'static str,
    /// What was found, in a sentence.
    pub words: String,
    /// Since when it is so.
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

/// A moment worth a mark on the timeline.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Mark {
    /// The frame.
    pub frame: usize,
    /// Its time, in milliseconds.
    pub time_ms: f64,
    /// What makes it a mark.
    #[cfg_attr(
        feature = "typescript",
        ts(
            type = "'leader' | 'membership' | 'commit' | 'news' | 'fault' | 'repair' | 'action' | 'failure' | 'recovered'"
        )
    )]
    pub kind: &'static str,
    /// What happened, in a few words.
    pub words: String,
    /// The line of the script that asked for it, from 1; `None` where none did.
    pub script_line: Option<u32>,
}

/// A node × node grid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Grid {
    /// The word for the relation.
    pub relation: &'static str,
    /// The frame that it shows.
    pub frame: usize,
    /// The nodes, in the order of rows and columns.
    pub nodes: Vec<GridNode>,
    /// `pairs[i][j]`: what node i holds of node j.
    pub pairs: Vec<Vec<GridPair>>,
}

/// A node at the edge of a grid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct GridNode {
    /// The node's number.
    pub node: u16,
    /// Its name.
    pub name: String,
    /// Whether the node takes part.
    #[cfg_attr(feature = "typescript", ts(type = "Row['status']"))]
    pub status: &'static str,
}

/// What one node has to do with another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "Pair"))]
#[serde(rename_all = "camelCase")]
pub struct GridPair {
    /// What the one has to do with the other.
    #[serde(flatten)]
    pub pair: Pair,
    /// What it was before, where that was something else.
    pub was: Option<String>,
    /// Whether it was something else before.
    pub is_changed: bool,
}

/// A sheet of the nodes at a frame.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Listing {
    /// The word for the sheet.
    pub sheet: &'static str,
    /// The frame that it shows.
    pub frame: usize,
    /// The frame that it is compared with.
    pub since: usize,
    /// How many rows are new, gone or have a cell that changed.
    pub changed: usize,
    /// All that are there, or the one that was asked for.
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
    /// Whether the node takes part.
    #[cfg_attr(feature = "typescript", ts(type = "Row['status']"))]
    pub status: &'static str,
    /// Those that are gone stand where they stood.
    pub rows: Vec<ListedRow>,
    /// How many rows more there are; the nodes of a listing share the room.
    pub more: usize,
}

/// A row of a sheet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct ListedRow {
    /// No other row of this node has it, and it is the same from frame to frame.
    pub key: String,
    /// `"new"`, `"changed"`, `"gone"`, or empty.
    #[cfg_attr(feature = "typescript", ts(type = "'' | 'new' | 'gone'"))]
    pub turn: &'static str,
    /// In the order of the sheet's columns.
    pub cells: Vec<Cell>,
}

/// What one frame has to say.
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
    /// Why.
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
    /// What changed, by nodes.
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
    /// The word for the column.
    pub column: &'static str,
    /// What stood there before.
    pub was: String,
    /// What stands there now.
    pub now: String,
    /// Whether a property is broken by it.
    pub is_failed: bool,
}

/// A message and its fate as known at the shown frame.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "Message"))]
#[serde(rename_all = "camelCase")]
pub struct EnvelopeCard {
    /// Its number; a larger one is younger.
    pub id: f64,
    /// `"WC_PING"`; `"connect"`, `"accept"`, `"refuse"`, `"close"` for what connections do.
    pub kind: String,
    /// A word or two for its arrow: `"vote?"`.
    pub label: String,
    /// What it says.
    pub words: String,
    /// The name of the sender.
    pub from: String,
    /// The name of the receiver.
    pub to: String,
    /// The frame in which it was sent.
    pub sent_frame: usize,
    /// When it was sent, in milliseconds.
    pub sent_ms: f64,
    /// For one that is under way.
    pub due_ms: Option<f64>,
    /// `"waiting"`: its receiver is paused.
    #[cfg_attr(feature = "typescript", ts(type = "'in flight' | 'delivered' | 'lost' | 'waiting'"))]
    pub fate: &'static str,
    /// The frame in which it arrived or was lost.
    pub fate_frame: Option<usize>,
    /// Of the loss, in words.
    pub cause: String,
    /// How a script names it, `"WC_PING b -> c"`: `drop NAME`, `delay NAME by 2s`, `duplicate NAME`, `deliver NAME`.
    pub name: String,
}

/// What a client asked, and what came of it.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct ClientCall {
    /// The node that was asked.
    pub node: String,
    /// The client that asked, where the request names one.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", ts(optional))]
    pub client: Option<String>,
    /// As a script writes it, without the node.
    pub words: String,
    /// The frame of the question.
    pub asked_frame: usize,
    /// Its time, in milliseconds.
    pub asked_ms: f64,
    /// The frame of the answer; `None` as long as there is none.
    pub answered_frame: Option<usize>,
    /// Its time, in milliseconds.
    pub answered_ms: Option<f64>,
    /// The answer; empty as long as there is none.
    pub answer: String,
    /// `"open"`: no answer yet. `"refused"`: definitely not done. `"unknown"`: answered, but it may or may not take
    /// effect. `"unheard"`: the node was down.
    #[cfg_attr(feature = "typescript", ts(type = "'open' | 'done' | 'refused' | 'unknown' | 'unheard'"))]
    pub standing: &'static str,
    /// Its place in the longest order that explains the answers, from 1 on.
    pub place: Option<usize>,
    /// Whether that order has room for its answer.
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
            standing: "open",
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
    /// Makes it happen now.
    pub line: String,
    /// What would happen, in words.
    pub title: String,
    /// The name of the node at which it would happen.
    pub node: String,
    /// When it falls due, in milliseconds.
    pub due_ms: f64,
    /// Whether it comes next by itself.
    pub is_next: bool,
}
