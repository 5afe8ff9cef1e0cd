//! What the lab needs to know of a protocol besides its behaviour, as one constant.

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

macro_rules! fields {
    ({ $($constant:ident = $field:ident: $type:ty;)* } { $($list:ident: $item:ty;)* }) => {
        /// The fields of a protocol's [`Description`], one by one. The lab reads them through this trait, because a wasm
        /// module that names the whole constant links the code of every field.
        pub trait Fields: Describe {
            $(
                #[doc = concat!("[`Description::", stringify!($field), "`].")]
                const $constant: $type = Self::DESCRIPTION.$field;
            )*
            $(
                #[doc = concat!("[`Description::", stringify!($list), "`], or its [computed](Description::computed) form.")]
                fn $list() -> &'static [$item] {
                    match const { Self::DESCRIPTION.computed } {
                        Some(computed) => computed.$list(),
                        None => const { Self::DESCRIPTION.$list },
                    }
                }
            )*
        }
    };
}

fields! {
    {
        KEY = key: &'static str;
        TITLE = title: &'static str;
        SUMMARY = summary: &'static str;
        WELCOME = welcome: &'static str;
        COLUMN_DOMAIN = column_domain: fn(&str) -> Domain;
        ROLES = roles: &'static [RoleInfo];
        APPEARANCE = appearance: fn() -> Appearance;
        DRAWING = drawing: fn(&NodeView<'_, Self>, &str) -> Option<Drawing>;
        DIAGRAMS = diagrams: fn(&RunView<'_, Self>) -> Vec<Diagram>;
        MESSAGES = messages: &'static dyn MessageFormat<Self>;
        TIMERS = timers: &'static dyn TimerFormat<Self>;
        NOTES = notes: &'static dyn Narrator<Self>;
        REQUESTS = requests: &'static dyn RequestFormat<Self>;
        KEY_VALUE_MODEL = key_value_model: &'static dyn KeyValueModel<Self>;
        REAL_TIME = real_time: &'static dyn RealTime<Self>;
        CONVERGENCE_TIMEOUT_MS = convergence_timeout_ms: fn(&Self::Params) -> u64;
        WARNINGS = warnings: fn(&Self::Rules, &Self::Params, &RoundTrips) -> Vec<Warning>;
        HEALTH = health: fn(&ClusterView<'_, Self>, InFlight<'_>) -> Option<Assessment>;
        TOLERANCE = tolerance: Option<Tolerance>;
        PROOF = proof: Proof;
        WORKLOAD = workload: Workload;
        FACTS = facts: &'static [FactForm];
    }
    {
        columns: Column<Self>;
        detail_columns: &'static str;
        relations: Relation<Self>;
        sheets: Sheet<Self>;
        search_starts: SearchStart;
    }
}

impl<P: Describe> Fields for P {}
