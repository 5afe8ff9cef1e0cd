//! Write a wasm plug-in for the Consensus Lab in Rust.
//!
//! Implement [`Plugin`] and one of [`ValueState`] and [`MemoryState`] for your node, call [`export!`], and build a
//! `cdylib` for `wasm32-unknown-unknown`. `consensus-lab new --rust` writes such a crate.
//!
//! A step must depend only on the node and its event: no globals, and no iteration over a `HashMap` with the standard
//! hasher. A panic stops the node, and the lab reports its message with the step that caused it.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

mod cell;
mod context;
#[doc(hidden)]
pub mod exports;

use serde::Serialize;
use serde::de::DeserializeOwned;
pub use serde_json::{Value, json};

pub use cell::{Cell, Entry, Tone};
pub use context::{Context, Fields, Json, Label, Settings, Status};

/// A node of a protocol, and the properties of a cluster of them.
pub trait Plugin: Sized + 'static {
    /// The part of a node that properties see. Their answers are remembered, so less makes a search faster.
    type Watched: Serialize + DeserializeOwned;
    /// What [`observe`](Self::observe) remembers across steps and crashes; `()` for nothing.
    type History: Serialize + DeserializeOwned + Default;

    /// The protocol's name, messages, timers, requests, columns and so on: the description of the wasm interface,
    /// without `interface`, `state` and `observes`.
    fn describe() -> Value;

    /// Starts or restarts a node. `disk` has what it saved.
    fn start(ctx: &mut Context, disk: &Fields) -> Self;

    /// Handles an event.
    fn step(&mut self, ctx: &mut Context, event: Event);

    /// The part that properties see. A change of it makes a key frame.
    fn watch(&self) -> Self::Watched;

    /// Records what happens at a node. Seeing the same state again must change nothing.
    fn observe(_history: &mut Self::History, _node: &str, _observation: Observation<Self::Watched>) {}

    /// Checks the property with this id.
    ///
    /// # Errors
    /// It is violated.
    fn judge(property: &str, cluster: &Cluster<Self>) -> Result<(), Violation>;

    /// Whether the cluster is in a state that a property lists under `sometimes`, such as `"some node leads"`. A search
    /// that never gets there is undecided.
    fn sometimes(_condition: &str, _cluster: &Cluster<Self>) -> bool {
        false
    }
}

/// A node that the lab keeps as JSON. Nodes with equal JSON are equal to the checker, so no field may be skipped.
pub trait ValueState: Plugin + Serialize + DeserializeOwned {
    /// One cell for each column of the description.
    fn show(&self, settings: &Settings) -> Vec<Cell>;
}

/// A node that stays in the module's memory, and need not be `Clone` or serializable. The lab goes back to a state by
/// replaying the node's inputs.
pub trait MemoryState: Plugin {
    /// What the lab keeps of each state, to show it later.
    type View: Serialize + DeserializeOwned;

    /// Called after every step.
    fn view(&self) -> Self::View;

    /// One cell for each column of the description.
    fn show(view: Self::View, settings: &Settings) -> Vec<Cell>;
}

/// What happens to a node.
#[derive(Clone, Copy, Debug)]
pub enum Event<'a> {
    /// A message arrives.
    Message {
        /// The sender's name.
        from: &'a str,
        /// The id of one of the description's `messages`.
        kind: &'a str,
        /// What was given to [`Context::send`].
        body: Json<'a>,
    },
    /// The timer with this id fires. If it was set with a key, as in `lease:b`, the id includes that.
    Timer(&'a str),
    /// A client sends a request.
    Request {
        /// Its first word.
        verb: &'a str,
        /// The word in each blank of its line.
        args: &'a Fields<'a>,
        /// All its words, for [`Context::reply`].
        request: &'a str,
    },
}

/// What an outside observer sees of a node.
#[derive(Clone, Debug)]
pub enum Observation<Watched> {
    /// It has started or taken a step.
    State(Watched),
    /// It has received this request.
    Request(String),
    /// It has answered a request.
    Reply {
        /// The request's words.
        request: String,
        /// Whether it took effect.
        status: Status,
        /// The answer.
        text: String,
    },
    /// It has crashed or left.
    Stop,
}

/// What a property is checked against.
pub struct Cluster<'a, P: Plugin> {
    /// The running nodes, by name.
    pub running: Vec<(String, P::Watched)>,
    /// The sets of nodes that reach each other. Only a liveness property gets them.
    pub groups: Vec<Vec<String>>,
    /// What the observer has recorded.
    pub history: P::History,
    /// The nodes, rules and parameters.
    pub settings: Settings<'a>,
}

impl<P: Plugin> Cluster<'_, P> {
    /// Each pair of running nodes, once.
    pub fn pairs(&self) -> impl Iterator<Item = [&(String, P::Watched); 2]> {
        let nodes = self.running.iter().enumerate();
        nodes.flat_map(|(index, first)| self.running[index + 1..].iter().map(move |second| [first, second]))
    }
}

/// Why a property does not hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    why: String,
    nodes: Vec<String>,
    column: Option<&'static str>,
}

impl Violation {
    /// `why` is a sentence for the reader.
    pub fn new(why: impl Into<String>) -> Self {
        Self { why: why.into(), nodes: Vec::new(), column: None }
    }

    /// Marks the cells of these nodes in a column.
    #[must_use]
    pub fn at(self, column: &'static str, nodes: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Self { column: Some(column), nodes: nodes.into_iter().map(Into::into).collect(), ..self }
    }
}

/// Exports a node type as the module's protocol: `export!(value Node)` for a [`ValueState`], and `export!(memory Node)`
/// for a [`MemoryState`].
#[macro_export]
macro_rules! export {
    (value $node:ty) => {
        $crate::export!(@functions $crate::exports::Values<$node>);
    };
    (memory $node:ty) => {
        $crate::export!(@functions $crate::exports::Slots<$node>);
    };
    (@functions $store:ty) => {
        const _: () = {
            ::std::thread_local!(static STORE: ::std::cell::RefCell<$store> = ::std::default::Default::default());

            #[unsafe(no_mangle)]
            extern "C" fn _initialize() {
                $crate::exports::initialize();
            }

            #[unsafe(no_mangle)]
            extern "C" fn lab_alloc(len: usize) -> *mut u8 {
                $crate::exports::alloc(len)
            }

            #[unsafe(no_mangle)]
            extern "C" fn lab_call(_at: *const u8, _len: usize) -> *const u8 {
                STORE.with_borrow_mut($crate::exports::call)
            }

            #[unsafe(no_mangle)]
            extern "C" fn lab_panic() -> *const u8 {
                $crate::exports::panic_message()
            }
        };
    };
}

/// The path and text of each source file of a starter crate. It gets a copy of the SDK, so that it builds whichever
/// way the lab was installed.
#[cfg(feature = "starter")]
pub const STARTER_SOURCES: [(&str, &str); 5] = [
    ("src/lib.rs", include_str!("starter.rs")),
    ("sdk/lib.rs", include_str!("lib.rs")),
    ("sdk/cell.rs", include_str!("cell.rs")),
    ("sdk/context.rs", include_str!("context.rs")),
    ("sdk/exports.rs", include_str!("exports.rs")),
];
