//! Who does not answer is dialled again.

use crate::collections::SortedSet;
use crate::ledger::disk::Durable;
use crate::node::{Delay, NodeId, RuleCard};
use crate::params::Params;

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "redial",
    title: "A node that does not answer is dialled again",
    source: "A fault of the first implementation",
    breaks_without: "A node that starts a moment before the one through which it joins stays alone.",
    default: true,
};

/// How often a node that does not answer is dialled at even times. Then its peer strikes it, and dials more seldom.
pub const REDIALS_OFTEN: u8 = 5;
/// From then on the time between two dials doubles, at most so often.
pub const REDIAL_DOUBLINGS_MAX: u8 = 2;

impl Rules {
    /// After how long a node is dialled again that did not answer so many times; `None` for never.
    pub fn redial_delay(&self, params: &Params, tries: u8) -> Option<Delay> {
        let doublings = tries.saturating_sub(REDIALS_OFTEN).min(REDIAL_DOUBLINGS_MAX);
        self.redial.then(|| Delay::exactly(params.redial_ms.saturating_mul(1 << doublings)))
    }

    /// After how long a peer is dialled again whose connection ended; `None` for never. Who had dialled does so first,
    /// so that the two do not dial each other.
    pub fn redial_delay_after_loss(&self, params: &Params, has_dialled: bool) -> Option<Delay> {
        self.redial.then(|| Delay::exactly(params.redial_ms.saturating_mul(if has_dialled { 1 } else { 2 })))
    }

    /// With whom a node that starts from this disk wants to be connected again.
    pub fn wanted_at_start(&self, disk: &Durable) -> SortedSet<NodeId> {
        if self.redial { disk.wanted.clone() } else { SortedSet::new() }
    }
}
