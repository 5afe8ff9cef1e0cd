//! Computes a node's input without applying the action, so that a worker can take the step first.

use super::{Action, Machine, World, event_of};
use crate::model::Model;
use crate::node::{Context, Event, NodeId, Roster};
use std::sync::Arc;

impl<P: Model> World<P> {
    /// The node and event that an action at `at_ms` would produce, if any.
    pub fn preview(&self, at_ms: u64, action: &Action<P>) -> Option<(NodeId, Event<P>)> {
        match action {
            Action::Deliver { envelope } => {
                let envelope = self.network.envelope(*envelope)?;
                let arrival = self.network.arrival(envelope, self.is_running(envelope.to));
                Some((envelope.to, event_of(arrival)?))
            }
            Action::Fire { node, timer } if !self.is_too_early(*node, timer, at_ms.max(self.now_ms)) => {
                Some((*node, Event::Timer(timer.clone())))
            }
            Action::Request { node, request } if self.is_running(*node) => {
                Some((*node, Event::Request(request.clone())))
            }
            _ => None,
        }
    }

    /// The action that [`Action::InjectNext`] would resolve to at `at_ms`; `None` if the fault finds no target.
    pub fn preview_fault(&self, at_ms: u64) -> Option<Action<P>> {
        if let Some(index) = self.due_repeat() {
            return Some(self.next_request(index));
        }
        let drawn = self.injector.clone()?.next(self, at_ms.max(self.now_ms))?;
        self.check(&drawn).is_ok().then_some(drawn)
    }

    /// The context and disk of the node that an action would start, if any.
    pub fn preview_start(&self, action: &Action<P>) -> Option<(Context<P>, P::Durable)> {
        self.check(action).ok()?;
        let (node, contact) = match action {
            Action::Spawn { name, contact, cluster } => {
                let mut roster = Roster::clone(&self.roster);
                let node = roster.add(name).ok()?;
                let machine = Machine::new(&self.rules, cluster.as_slice().into(), *contact);
                return Some((self.context_on(&machine, node, &Arc::new(roster)), machine.disk));
            }
            Action::Restart { node } => (*node, None),
            Action::Start { node, contact, .. } => (*node, *contact),
            _ => return None,
        };
        let machine = self.machine(node)?;
        let disk = machine.intact.as_ref().unwrap_or(&machine.disk).clone();
        let mut ctx = self.context(node)?;
        ctx.contact = contact;
        ctx.disk_generation += u32::from(machine.intact.is_some());
        Some((ctx, disk))
    }
}
