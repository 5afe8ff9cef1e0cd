//! Consensus protocols as pure step functions, and a deterministic simulator that tests them.
//!
//! # A node is a function
//!
//! [`node::step`] takes a node's state and one event, and returns the next state and a list of effects. It has no clock,
//! randomness or I/O: the caller delivers the messages, sets the timers and writes the disk.
//!
//! ```
//! use std::sync::Arc;
//!
//! use consensus_lab::node::{Context, Effect, Event, NodeId, Roster, start, step};
//! use consensus_lab::protocol::raft::{Message, Persistent, Raft, Timer};
//!
//! let roster = Arc::new(Roster::of_names(["a", "b", "c"])?);
//! let ctx = Context::<Raft>::new(NodeId(0), roster);
//! let (state, _) = start(&ctx, &Persistent::default());
//!
//! // At its election timeout, a asks the other two nodes for their votes.
//! let (_, effects) = step(&ctx, state, Event::Timer(Timer::ElectionTimeout));
//! let requests = effects.iter().filter(|effect| matches!(effect, Effect::Send { message: Message::RequestVote(_), .. }));
//! assert_eq!(requests.count(), 2);
//! # Ok::<(), consensus_lab::node::RosterError>(())
//! ```
//!
//! # A test is a script
//!
//! The simulator is such a caller. A script tells it which faults to inject and what to expect, and the protocol's
//! invariants are checked throughout. The same seed always gives the same run.
//!
//! ```
//! use consensus_lab::scenario::{measure, read};
//!
//! let scenario = read(
//!     "protocol  raft
//!      nodes     a b c
//!      at 1s     force no_leader at a
//!      at 2s     write x=1 to a
//!      at 3s     crash a
//!      run       30s
//!      expect    store b c is x=1
//!      verdict   holds",
//! )?;
//! let measured = measure(&scenario, 42)?;
//! assert!(measured.is_as_declared, "{}", measured.message);
//! # Ok::<(), consensus_lab::scenario::Diagnostic>(())
//! ```
//!
//! # Tasks
//!
//! | to | use |
//! |---|---|
//! | write a protocol | [`node::Protocol`]; [`rule_set!`] for its rules; [`collections`] for deterministic maps and sets |
//! | show it | [`view::Describe`] |
//! | let scripts name it | [`Registry`]; [`protocol::registry`] has the built-in ones; [`export_wasm!`] makes a module for the page |
//! | test with a script | [`scenario`], as above; [`lab::open`] to go through a run frame by frame |
//! | test with random runs | [`lab::swarm`] |
//! | check a history for linearizability | [`history`] |
//!
//! What this crate lists is the stable API. The crates `consensus-lab-*` that it is made of may change in any version.
//!
//! # Features
//!
//! | feature | adds |
//! |---|---|
//! | `raft`, `watercraft`, `itchain`, `pocket` | that protocol. By itself, it compiles neither the simulator nor the checker |
//! | `lab` | [`scenario`], [`lab`] and [`export_wasm!`] |
//! | `protocols` | `lab` and all protocols, also over sockets |
//! | `trace` | [`lab::open`] accepts traces too |
//! | `program` | `lab` and the command line |
//! | `jit` | Wasmtime, with which the command line compiles wasm plug-ins |
//! | `bindings` | the JavaScript classes `Core` and `Step`, in a build for the browser |
//!
//! `protocols`, `program` and `bindings` are on by default.

#![forbid(unsafe_code)]
#![warn(clippy::unwrap_used)]
#![cfg_attr(not(target_arch = "wasm32"), deny(missing_docs))]

#[cfg(feature = "lab")]
pub mod lab;
#[cfg(feature = "lab")]
pub mod scenario;

pub use consensus_lab_api::registry::Registry;
pub use consensus_lab_api::rule_set;

/// A protocol's behaviour: [`Protocol`](node::Protocol), and the pure functions [`start`](node::start) and
/// [`step`](node::step) that run one of its nodes.
pub mod node {
    pub use consensus_lab_api::node::{
        Answer, AnswerKind, Buggify, ClusterView, Connection, Context, Data, Delay, Disk, DiskRecord, Driver, Effect,
        Effects, Event, Finding, Groups, Importance, KeyFields, NodeId, Observation, ParamError, ParamInfo, ParamSet,
        Property, Protocol, Requirement, Roster, RosterError, RuleGroup, RuleInfo, RulePreset, RuleSet, Sometimes,
        fingerprint_of, read_choice, read_duration_ms, read_number, start, step, write_duration_ms,
    };
}

/// How a protocol is shown and scripted: its [`Description`](view::Description), and the types of that one's fields.
pub mod view {
    pub use consensus_lab_api::view::{
        Appearance, ByteSpan, CellKind, Column, ColumnStyle, Content, Describe, Description, Diagram, DiagramBlock,
        DiagramBody, DiagramPhase, Domain, Drawing, FactForm, KeyValueModel, MessageFormat, MessageShape, MessageStyle,
        Narration, Narrator, NodeView, Pace, Pair, Phrase, Proof, Relation, RequestForm, RequestFormat, RoleInfo,
        RoundTrips, RunView, SearchStart, SequenceEntry, Sheet, SheetColumn, SheetRow, SheetRows, TimerFormat, ToArg,
        Transit, TreeNode, Warning, Workload, count_of, list_of, say,
    };
}

/// The built-in protocols, and the registry of those that this build's features include.
pub mod protocol {
    #[cfg(feature = "itchain")]
    pub use consensus_lab_protocols::itchain;
    #[cfg(feature = "pocket")]
    pub use consensus_lab_protocols::pocket;
    #[cfg(feature = "raft")]
    pub use consensus_lab_protocols::raft;
    #[cfg(feature = "watercraft")]
    pub use consensus_lab_protocols::watercraft;
    pub use consensus_lab_protocols::{MODULES, Module, Transport, registry};
}

/// Maps and sets that iterate and hash in the same way on every platform.
pub mod collections {
    pub use consensus_lab_api::collections::{SortedMap, SortedSet};
}

/// Checks a history of operations for linearizability.
pub mod history {
    pub use consensus_lab_history::{
        Call, CasRegister, Checker, Event, FormError, History, Invocation, Judgement, Limits, Linearization, Model,
        Operation, Pending, Response, TextInvocation, TextResponse, TextStore, Transition, judge, judge_text,
        linearize,
    };
}

/// The command line, for the protocols of a registry.
#[cfg(feature = "program")]
pub mod cli {
    pub use consensus_lab_cli::run;
}

#[cfg(all(feature = "lab", target_arch = "wasm32", target_os = "unknown"))]
pub use consensus_lab_wasm::export_wasm;

/// Exports a registry's protocols from a wasm module. It expands to nothing on other targets.
#[cfg(all(feature = "lab", not(all(target_arch = "wasm32", target_os = "unknown"))))]
#[macro_export]
macro_rules! export_wasm {
    ($registry:path) => {};
}

/// What `wasm-pack build` exports: a core that runs scripts, and one node's step function.
#[cfg(all(feature = "bindings", target_arch = "wasm32", target_os = "unknown"))]
pub mod wasm {
    use consensus_lab_protocols::{registry, start_step};
    use consensus_lab_wasm::support::*;

    consensus_lab_wasm::export_core!(registry(), lab::open_with, true);
    consensus_lab_wasm::export_node!(registry());
    consensus_lab_wasm::export_step!(start_step);
}
