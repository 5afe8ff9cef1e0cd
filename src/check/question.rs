//! What is asked of a search over events.

use std::fmt;
use std::rc::Rc;

use super::scope::Scope;
use crate::model::Model;
use crate::node::{Demand, Protocol};
use crate::world::{Step, World};

/// The most bytes that a search takes unless somebody says otherwise.
pub const BYTES_MAX: usize = 512 << 20;

/// What must be so in the run that is searched for.
///
/// What no state shows, like how many messages were sent, it keeps in counters. They are a part of each state, so they
/// should stop where more makes no difference.
pub trait Goal<P: Model>: fmt::Debug {
    /// The counters where the search begins.
    fn counters(&self) -> Vec<u64>;

    /// What a step means for each counter; 0 leaves it alone. The world has the messages that the step has sent.
    fn measure(&self, step: &Step<P>, world: &World<P>) -> Vec<u64>;

    /// Takes in what was measured of a step.
    fn count(&self, counters: &mut [u64], measured: &[u64]);

    /// Whether it is so in a world, which has no messages in flight. `is_broken` knows the properties of the question.
    fn is_reached(&self, world: &World<P>, counters: &[u64], is_broken: &dyn Fn(&str) -> bool) -> bool;
}

/// What is searched for, and how far.
#[derive(Clone, Debug)]
pub struct Question<P: Model> {
    /// What may happen.
    pub scope: Scope,
    /// The ids of the properties of which none may break, or those that the goal asks about.
    pub properties: Vec<&'static str>,
    /// What the run must come to, where no failure is searched for.
    pub goal: Option<Rc<dyn Goal<P>>>,
    /// What clients ask: the first request of a schedule is the first of these, and so on.
    pub requests: Vec<P::Request>,
    /// Every schedule begins with this one of the [first lines](super::first_lines).
    pub first: Option<usize>,
    /// The most lines of a schedule.
    pub lines_max: u32,
    /// The most steps of the scope that a schedule has, of all kinds together.
    pub steps_max: u32,
    /// The most bytes that states take.
    pub bytes_max: usize,
}

impl<P: Protocol> Default for Question<P> {
    /// Every property that must always hold, in a scope of deliveries alone.
    fn default() -> Self {
        let always = P::properties().iter().filter(|property| matches!(property.demand, Demand::Always));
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
