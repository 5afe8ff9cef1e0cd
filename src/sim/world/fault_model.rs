//! Says which kinds of faults an action is, and whether the protocol's model allows it. Searches keep to that, but a
//! script may inject any fault.

use super::{Action, World};
use crate::model::Model;
use crate::node::NodeId;
use crate::system_model::{FaultKind, FaultSet, Part, SystemModel};

impl<P: Model> World<P> {
    /// What the protocol assumes of faults, links, clocks and nodes.
    pub fn system_model(&self) -> &'static SystemModel {
        P::system_model(&self.rules)
    }

    /// The part that a node plays, if the protocol has parts.
    pub fn part_of(&self, node: NodeId) -> Option<&'static Part> {
        if self.system_model().parts.is_empty() {
            return None;
        }
        P::part_of(&self.params, self.roster.name(node))
    }

    /// Whether this kind of fault can happen to a node.
    pub fn may_suffer(&self, node: NodeId, kind: FaultKind) -> bool {
        !self.system_model().excluded.contains(kind) && self.part_of(node).is_none_or(|it| !it.excluded.contains(kind))
    }

    /// Whether clients send this request to a node.
    pub fn takes(&self, node: NodeId, request: &P::Request) -> bool {
        self.part_of(node).is_none_or(|part| P::is_for_part(request, &self.roster, part))
    }

    /// The kinds of faults that an action is, if it is taken by hand.
    pub fn faults_of(&self, action: &Action<P>) -> FaultSet {
        let kind = match action {
            Action::Cut { links } if self.is_split_by(links) => {
                return FaultSet::of(&[FaultKind::Cut, FaultKind::Partition]);
            }
            // Healing some links of a partition leaves the others cut.
            Action::Heal { links } if self.network.cuts().any(|cut| !links.contains(&cut)) => Some(FaultKind::Cut),
            Action::Trap { trap } => Some(trap.what.fault_kind()),
            // A message that overtakes an older one makes that one late.
            Action::Deliver { envelope } if self.network.envelopes().next().is_some_and(|it| it.id < *envelope) => {
                Some(FaultKind::Delay)
            }
            _ => action.fault_kind(),
        };
        kind.map_or(FaultSet::NONE, |kind| kind.info().counts_as)
    }

    /// Whether a search may take this action.
    pub fn tolerates(&self, action: &Action<P>) -> bool {
        self.tolerates_without(self.system_model().excluded, action)
    }

    /// The same with other exclusions than the model's.
    pub fn tolerates_without(&self, excluded: FaultSet, action: &Action<P>) -> bool {
        let model = self.system_model();
        let is_too_many = || {
            let lost: u32 = self.machines.iter().map(|machine| machine.disk_generation).sum();
            lost >= model.lost_disks_max.into()
        };
        match action {
            Action::Request { node, request } => self.takes(*node, request),
            Action::Wipe { .. } if is_too_many() => false,
            _ if self.spares(action) => false,
            _ => excluded == FaultSet::NONE || !excluded.overlaps(self.faults_of(action)),
        }
    }

    /// Whether the action is a fault at a node whose part excludes it.
    pub(super) fn spares(&self, action: &Action<P>) -> bool {
        let Some(part) = action.subject().and_then(|node| self.part_of(node)) else { return false };
        match action {
            // A clock at another rate makes the node's timers early or late.
            Action::Clock { .. } if !self.system_model().has_timing => part.excluded.contains(FaultKind::Force),
            _ => part.excluded.overlaps(self.faults_of(action)),
        }
    }

    /// Whether some nodes have no path of two-way links between them once these links are cut too.
    fn is_split_by(&self, links: &[(NodeId, NodeId)]) -> bool {
        let is_up = |from, to| self.network.is_up(from, to) && !links.contains(&(from, to));
        let mut others: Vec<NodeId> = self.roster.ids().collect();
        let mut reached = Vec::from_iter(others.pop());
        while let Some(node) = reached.pop() {
            reached.extend(others.extract_if(.., |other| is_up(node, *other) && is_up(*other, node)));
        }
        !others.is_empty()
    }
}
