//! Support for protocols that are loaded at run time, such as plug-ins.
//!
//! One type stands for all of them. Its values carry the code, its static tables hold placeholders, and each
//! registration brings the real description. A wrapper such as the socket layer appends its own entries after the
//! placeholders, so the indices of a description reach them across a [`Gap`].

use std::any::Any;
use std::fmt::{self, Debug};
use std::panic::RefUnwindSafe;
use std::sync::Arc;

use crate::info::SometimesInfo;
use crate::inspector::Inspector;
use crate::node::{ParamError, Roster};
use crate::registry::Registration;
use crate::system_model::SystemModel;
use crate::view::{ColumnInfo, Row, plain};
use crate::walker::Walker;

/// A declaration without which some runs are failures. It is displayed as the line that a plug-in's author writes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Exception {
    /// No two requests have the same value.
    UniqueValues,
    /// A client sends a request again if it gets no answer.
    ClientsRetry,
    /// Only the first request can succeed.
    OneShot,
    /// A request with this verb may wait for ever.
    MayBlock(String),
    /// All nodes may keep refusing a request with this verb.
    MayRefuse(String),
}

impl fmt::Display for Exception {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UniqueValues => write!(f, "workload: {{ values: 'unique' }}"),
            Self::ClientsRetry => write!(f, "workload: {{ clientsRetry: true }}"),
            Self::OneShot => write!(f, "workload: {{ oneShot: true }}"),
            Self::MayBlock(verb) => write!(f, "workload: {{ mayBlock: ['{verb}'] }}"),
            Self::MayRefuse(verb) => write!(f, "workload: {{ mayRefuse: ['{verb}'] }}"),
        }
    }
}

/// The placeholders of a static table that a loaded protocol leaves unused.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Gap {
    /// The index of the first.
    pub start: usize,
    /// How many there are.
    pub len: usize,
}

impl Gap {
    /// The index in the static table of the entry with this index in the description.
    #[inline]
    pub fn slot(self, index: usize) -> usize {
        if index < self.start { index } else { index + self.len }
    }

    /// The inverse of [`slot`](Self::slot); `None` for an unused placeholder.
    #[inline]
    pub fn index(self, slot: usize) -> Option<usize> {
        if slot < self.start { Some(slot) } else { slot.checked_sub(self.len).filter(|index| *index >= self.start) }
    }
}

/// The gaps in a protocol's columns and properties.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Gaps {
    /// In [`Description::columns`](crate::view::Description::columns).
    pub columns: Gap,
    /// In [`Protocol::properties`](crate::node::Protocol::properties).
    pub properties: Gap,
}

/// The hidden parameter that gets the names of a script's first nodes, separated by spaces. A roster has only the nodes
/// that have started, and a loaded protocol addresses the others by name too. No script can write this id.
pub const FOUNDERS_PARAM: &str = "founding nodes";

/// The kind of the note with which a loaded protocol reports that its code has failed.
pub const FAILURE_NOTE_KIND: &str = "PluginFails";
/// The kind of a note that is debug output or a warning. Scripts cannot count it.
pub const LOG_NOTE_KIND: &str = "Log";

/// What a compiled protocol provides through `Default` and function pointers.
pub trait Loaded: Debug + Send + Sync + RefUnwindSafe {
    /// The default rules and parameters, as a pair of the registered protocol's types.
    fn defaults(&self) -> Box<dyn Any>;

    /// Checks a parameter's id and value.
    ///
    /// # Errors
    /// An unknown parameter or an invalid value.
    fn check_param(&self, id: &str, value: &str) -> Result<(), ParamError>;

    /// Checks the words of a request, and returns them in their canonical form.
    ///
    /// # Errors
    /// A message that says what was expected.
    fn check_request(&self, words: &[&str], roster: &Roster) -> Result<String, String>;

    /// About how many steps of a compiled protocol take as long as one of its own. Searches divide their default limits
    /// by it.
    fn step_cost(&self) -> u64;

    /// Whether different inputs can lead a node to the same state. If not, an exhaustive search does not get far.
    fn merges_states(&self) -> bool {
        true
    }

    /// Whether the nodes of the `nodes` line are its only members.
    fn has_fixed_members(&self) -> bool {
        false
    }

    /// Whether it is certain that no node ever has a timer with this word.
    fn lacks_timer(&self, _word: &str) -> bool {
        false
    }

    /// Whether its first request decides the outcome, so that only faults during that request test anything.
    fn is_one_shot(&self) -> bool {
        false
    }

    /// An estimate of the time that this thread has spent in its steps, in microseconds. It uses no clock, so a search
    /// that shares its time by it takes the same course on every machine.
    fn work_us(&self) -> u64 {
        0
    }

    /// Says whether this thread plays random runs now, and returns what was said before. Those are longer than an author
    /// may have planned for, so an observer that outgrows the limits there leaves its run unchecked instead of failed.
    fn set_sampling(&self, _is_sampling: bool) -> bool {
        false
    }

    /// Says whether this thread replays variations of a run now, and returns what was said before. Those never happened,
    /// so a call that fails in one is no failure of the protocol.
    fn set_hypothetical(&self, _is_hypothetical: bool) -> bool {
        false
    }

    /// Says what has changed in its table. As a method, that code is linked only into modules that load protocols.
    fn describe_changes(&self, rows: &[Row], columns: &[ColumnInfo]) -> plain::Changes {
        plain::changes(rows, columns)
    }

    /// A new inspector, if it has source code.
    fn inspector(&self) -> Option<Box<dyn Inspector>> {
        None
    }

    /// A new walker, if its code can take random walks by itself.
    fn walker(&self) -> Option<Box<dyn Walker>> {
        None
    }

    /// Says that its nodes serve a program from now on, which needs their answers and values whole.
    fn serve_program(&self) {}

    /// By how much a clock may be fast or slow, if its safety relies on timers that keep their order.
    fn drift_percent(&self) -> Option<u8> {
        None
    }

    /// What it assumes of faults, links, clocks and nodes.
    fn system_model(&self) -> &'static SystemModel {
        SystemModel::DEFAULT
    }

    /// A request as an operation of the sequential model that it declares.
    fn operation(&self, _request: &str) -> Option<Box<dyn ClientOperation>> {
        None
    }

    /// The id of the property that checks those operations.
    fn client_property(&self) -> Option<&'static str> {
        None
    }

    /// Whether that property compares the answer to this request with the model's.
    fn judges_answer(&self, _request: &str) -> bool {
        false
    }

    /// What a search has to reach.
    fn sometimes(&self) -> Vec<SometimesInfo> {
        Vec::new()
    }

    /// The smallest cluster in which it promises progress, if it declares one.
    fn progress_nodes_min(&self) -> Option<u8> {
        None
    }

    /// What it declares of its clients and requests, so that a search does not blame it.
    fn exceptions(&self) -> Vec<Exception> {
        Vec::new()
    }

    /// The verbs of its requests that its sequential model neither judges nor is told to ignore.
    fn unjudged_verbs(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// The requests of one run, with another value wherever the generated workload has repeated one.
    fn without_repeats(&self, requests: &[String]) -> Vec<String> {
        requests.to_vec()
    }

    /// The configurations that random runs try besides that of its workload.
    fn workload_variants(&self) -> Vec<WorkloadVariant> {
        Vec::new()
    }

    /// What the fingerprints of links cover in place of the text of a cell with these values, if that is only a way of
    /// writing them.
    fn stored_text(&self, _column: usize, _values: &[String]) -> Option<String> {
        None
    }

    /// A sentence for a search's report: when two states of a node count as the same.
    fn state_identity(&self) -> &'static str;
}

/// What `KeyValueModel::key_of`, `is_read` and `held_after` say about the request of a compiled protocol.
pub trait ClientOperation {
    /// The index of the property that checks these operations.
    fn property(&self) -> usize;
    /// The key that it accesses.
    fn key(&self) -> Arc<str>;
    /// Whether it never changes what its key holds.
    fn is_read(&self) -> bool;
    /// See [`KeyValueModel::held_after`](crate::view::KeyValueModel::held_after).
    fn held_after(&self, held: Option<&str>, answer: Option<&str>) -> Option<Option<Arc<str>>>;
}

/// A configuration of a protocol with a fault model of its own. The texts are templates, as in a workload.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WorkloadVariant {
    /// Replaces the workload's `params` line, unless it is empty.
    pub params: &'static str,
    /// Replaces the profile's `network` line, unless it is empty.
    pub network: &'static str,
    /// The only kinds of faults that it tolerates; `None` for those of the workload.
    pub faults: Option<Vec<&'static str>>,
}

/// A module that is loaded when it is first used.
pub trait Deferred: Send + Sync + RefUnwindSafe {
    /// Its registration; `None` if it cannot be loaded.
    fn load(&self) -> Option<&Registration>;
}
