//! The input of an untimed search: its properties or goal, its scope and its limits.

use std::fmt;
use std::rc::Rc;

use super::scope::Scope;
use crate::model::Model;
use crate::node::{Protocol, Requirement};
use crate::world::{Step, World};

/// The default memory limit of a search, in bytes.
pub const BYTES_MAX: usize = 512 << 20;

/// A condition that the search tries to reach.
///
/// History that no state shows, such as the number of messages sent, is kept in counters. They are part of each state,
/// so they should saturate once larger values make no difference.
pub trait Goal<P: Model>: fmt::Debug {
    /// The counters in the start state.
    fn counters(&self) -> Vec<u64>;

    /// The step's contribution to each counter; 0 leaves a counter unchanged. The world holds the messages that the
    /// step sent.
    fn measure(&self, step: &Step<P>, world: &World<P>) -> Vec<u64>;

    /// Adds the result of [`measure`](Self::measure) to the counters.
    fn count(&self, counters: &mut [u64], measured: &[u64]);

    /// Whether the condition holds in a world without messages in flight. `is_broken` checks one of the question's
    /// properties.
    fn is_reached(&self, world: &World<P>, counters: &[u64], is_broken: &dyn Fn(&str) -> bool) -> bool;
}

/// What to search for, and within which limits.
#[derive(Clone, Debug)]
pub struct Question<P: Model> {
    /// How many steps of each kind a schedule may have.
    pub scope: Scope,
    /// The ids of the invariants to check, or of those that the goal refers to.
    pub properties: Vec<&'static str>,
    /// A condition to reach instead of a violation.
    pub goal: Option<Rc<dyn Goal<P>>>,
    /// The requests of clients, which a schedule sends in this order.
    pub requests: Vec<P::Request>,
    /// If set, every schedule starts with the [enabled action](super::enabled_actions) at this index.
    pub first: Option<usize>,
    /// The maximum length of a schedule.
    pub lines_max: u32,
    /// The most budgeted steps in a schedule, of all kinds together.
    pub steps_max: u32,
    /// The memory limit, in bytes.
    pub bytes_max: usize,
}

impl<P: Protocol> Default for Question<P> {
    /// All invariants, with deliveries as the only steps.
    fn default() -> Self {
        let always = P::properties().iter().filter(|property| matches!(property.demand, Requirement::Always));
        Self::new(always.map(|property| property.id).collect())
    }
}

impl<P: Model> Question<P> {
    /// A question about the invariants with these ids, with deliveries as the only steps.
    pub fn new(properties: Vec<&'static str>) -> Self {
        Self {
            scope: Scope::default(),
            properties,
            goal: None,
            first: None,
            requests: Vec::new(),
            lines_max: u32::MAX,
            steps_max: u32::MAX,
            bytes_max: BYTES_MAX,
        }
    }
}
