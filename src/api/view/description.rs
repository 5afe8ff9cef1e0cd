//! What the lab needs to know of a protocol besides its behaviour, as one constant.
//!
//! Because it is a constant, a wasm module links only the fields that it reads.

use super::formats::Plain;
use super::{
    Appearance, Assessment, Column, Content, Diagram, Domain, Drawing, FactForm, InFlight, KeyValueModel,
    MessageFormat, Narrator, NodeView, Proof, RealTime, Relation, RequestFormat, RoleInfo, RoundTrips, RunView,
    SearchStart, Sheet, TimerFormat, Tolerance, Warning, Workload,
};
use crate::node::{ClusterView, Protocol};

/// A protocol that the lab can show, and that scripts can name.
pub trait Describe: Protocol {
    /// Write it as `Description { columns: …, ..Description::new("key") }`, with only the fields that differ.
    const DESCRIPTION: Description<Self>;
}

/// How a protocol is shown and scripted. [`Description::new`] has the defaults.
pub struct Description<P: Protocol> {
    /// The protocol's identifier in scripts: `"watercraft"`.
    pub key: &'static str,
    /// The protocol's name. By default, its key.
    pub title: &'static str,
    /// A one-sentence description.
    pub summary: &'static str,
    /// The default script, without its `protocol` line.
    pub welcome: &'static str,

    /// The columns of a table, in order. By default, one with the whole state.
    pub columns: &'static [Column<P>],
    /// The ids of the columns that are hidden by default, such as derived or rarely needed values.
    pub detail_columns: &'static [&'static str],
    /// What the column with this id can show, so that a misspelled value in a script is noticed.
    pub column_domain: fn(&str) -> Domain,
    /// The values of the column `role` that an action can name as its target.
    pub roles: &'static [RoleInfo],
    /// The relations between nodes that can be shown as a grid.
    pub relations: &'static [Relation<P>],
    /// Additional per-node tables with one row per item, for data that does not fit into a cell.
    pub sheets: &'static [Sheet<P>],
    /// How a page draws the columns and connections. By default it guesses from their ids: `role`, `term`, `leader`
    /// and `voted_for` get their kinds, and the relation `connection` becomes the links of the picture.
    pub appearance: fn() -> Appearance,
    /// The data of a node's cell in a column of the kind tally, sequence or bytes; `None` for an empty cell.
    pub drawing: fn(&NodeView<'_, P>, &str) -> Option<Drawing>,
    /// The diagrams of a frame. Called only if [`Appearance::has_diagrams`] is set.
    pub diagrams: fn(&RunView<'_, P>) -> Vec<Diagram>,

    /// Names and draws the messages.
    pub messages: &'static dyn MessageFormat<P>,
    /// Names the timers.
    pub timers: &'static dyn TimerFormat<P>,
    /// Puts the notes into words.
    pub notes: &'static dyn Narrator<P>,
    /// Reads and prints the requests. By default, there are none.
    pub requests: &'static dyn RequestFormat<P>,
    /// What the requests do to keys. By default, they are not checked for linearizability.
    pub key_value_model: &'static dyn KeyValueModel<P>,
    /// What the real-time runtime has to know.
    pub real_time: &'static dyn RealTime<P>,

    /// Maximum time to converge after the last fault, in milliseconds. By default, ten seconds.
    pub convergence_timeout_ms: fn(&P::Params) -> u64,
    /// What keeps one node from making progress, given its own parameters, links and disk.
    pub warnings: fn(&P::Rules, &P::Params, &RoundTrips) -> Vec<Warning>,
    /// Whether the cluster can serve requests; always `None` if the protocol does not say. It is asked whenever the
    /// properties are checked, and after each key note.
    pub health: fn(&ClusterView<'_, P>, InFlight<'_>) -> Option<Assessment>,
    /// What the protocol promises to recover from.
    pub tolerance: Option<Tolerance>,
    /// A request and its visible result, for sweeps. With empty texts a sweep checks only the properties.
    pub proof: Proof,
    /// The requests and expectations of random runs.
    pub workload: Workload,
    /// The start states of a search that is given no script, the earliest first. By default, three fresh nodes.
    pub search_starts: &'static [SearchStart],
    /// The facts that the knowledge analysis offers to check.
    pub facts: &'static [FactForm],

    /// For a protocol that wraps another one, or is loaded at run time. Its lists then replace the fields of their names.
    pub computed: Option<&'static dyn ComputedLists<P>>,
}

/// The lists of a [`Description`] that cannot be constants. Each method is the field of its name.
#[expect(missing_docs, reason = "`Description` documents them")]
pub trait ComputedLists<P: Protocol> {
    fn columns(&self) -> &'static [Column<P>];
    fn detail_columns(&self) -> &'static [&'static str];
    fn relations(&self) -> &'static [Relation<P>];
    fn sheets(&self) -> &'static [Sheet<P>];
    fn search_starts(&self) -> &'static [SearchStart];
}

impl<P: Describe> Description<P> {
    /// The defaults, for a protocol with this key.
    pub const fn new(key: &'static str) -> Self {
        Self {
            key,
            title: key,
            summary: "",
            welcome: "title      A live cluster\nnodes      a b c\n",
            columns: &[Column {
                id: "state",
                title: "State",
                help: "The node's state.",
                is_durable: false,
                cell: &|node| Content::word(format!("{:?}", node.state)),
            }],
            detail_columns: &[],
            column_domain: |_| Domain::Any,
            roles: &[],
            relations: &[],
            sheets: &[],
            appearance: || Appearance::new(&[]),
            drawing: |_, _| None,
            diagrams: |_| Vec::new(),
            messages: &Plain,
            timers: &Plain,
            notes: &Plain,
            requests: &Plain,
            key_value_model: &Plain,
            real_time: &Plain,
            convergence_timeout_ms: |_| 10_000,
            warnings: |_, _, _| Vec::new(),
            health: |_, _| None,
            tolerance: None,
            proof: Proof { ask: "", shows: "", nodes_min: 3 },
            workload: Workload::DEFAULT,
            search_starts: &[SearchStart {
                id: "start",
                title: "a fresh cluster",
                script: "nodes a b c\nspacing 0ms\nrun 0ms",
                asks: &[],
                steps: &[],
                window_ms: 2_000,
            }],
            facts: &[],
            computed: None,
        }
    }
}

/// The lists of a protocol, whether they are constants or computed.
pub mod lists {
    use super::{Column, Describe, Relation, SearchStart, Sheet};

    macro_rules! lists {
        ($($name:ident: $item:ty;)*) => {$(
            #[doc = concat!("[`Description::", stringify!($name), "`](super::Description::", stringify!($name), ") of `P`.")]
            pub fn $name<P: Describe>() -> &'static [$item] {
                match P::DESCRIPTION.computed {
                    Some(computed) => computed.$name(),
                    None => P::DESCRIPTION.$name,
                }
            }
        )*};
    }

    lists! {
        columns: Column<P>;
        detail_columns: &'static str;
        relations: Relation<P>;
        sheets: Sheet<P>;
        search_starts: SearchStart;
    }
}
