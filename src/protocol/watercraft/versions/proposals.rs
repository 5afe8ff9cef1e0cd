//! The host's side of updates.
//!
//! After a change of its peers, a host decides nothing until each has answered a ping with the same peer list and
//! register. By then its predecessor has stopped deciding, and it has all decisions that have reached any of them.

use serde::{Deserialize, Serialize};

use super::history::{Change, ChangeId};
use super::replication;
use crate::WaterCraft;
use crate::collections::SortedSet;
use crate::message::RegisterReport;
use crate::node::{Context, Effects, NodeId};
use crate::note::Note;
use crate::state::{Role, State};
use crate::users::held::Held;

/// Further proposals are dropped, and their writers repeat them.
const WAITING_MAX: usize = 256;

/// A change with the conditions under which a host applies it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Proposal {
    /// The serial of its writer before the update's first proposal.
    pub after: u64,
    /// The values of the key from which it was computed.
    pub seen: Vec<ChangeId>,
    pub change: Change,
}

impl Proposal {
    /// Whether a node can have made it: it follows the serial `after`, and replaces all that it has seen, or only reads.
    pub(crate) fn is_valid(&self) -> bool {
        let Self { after, seen, change } = self;
        let has_valid_ids = change.is_valid() && seen.iter().all(ChangeId::is_valid);
        has_valid_ids && change.id.serial > *after && (change.replaces.is_empty() || change.replaces == *seen)
    }

    pub fn has_seen(&self, register: &Held) -> bool {
        register.values_of(&self.change.key).iter().map(|value| &value.id).eq(&self.seen)
    }

    /// The proposal of the same update that a copy includes.
    pub fn applied_in(&self, register: &Held) -> Option<ChangeId> {
        let writer = &self.change.id.writer;
        let serial = register.serial_of(writer);
        (serial > self.after).then(|| ChangeId { writer: writer.clone(), serial })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Waiting {
    from: NodeId,
    proposal: Proposal,
    age: u32,
}

/// The proposals that a node cannot decide yet, and the peers that agree with it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Proposals {
    waiting: Vec<Waiting>,
    followers: SortedSet<NodeId>,
    /// The fingerprint of the peers and connections for which `followers` holds.
    members: u64,
}

impl Proposals {
    pub fn add(&mut self, from: NodeId, proposal: Proposal) {
        if self.waiting.len() < WAITING_MAX {
            self.waiting.push(Waiting { from, proposal, age: 0 });
        }
    }

    pub fn expire(&mut self, timeout_ticks: u32) {
        self.waiting.retain_mut(|waiting| {
            waiting.age += 1;
            waiting.age <= timeout_ticks
        });
    }
}

/// Notes a peer's reply to a ping of this host.
pub fn hear_ping(state: &mut State, from: NodeId, listed: u64, register: RegisterReport) {
    if state.client.updates.is_used && listed == state.listed_digest() && register.is_in_sync() {
        state.client.updates.proposals.followers.insert(from);
    }
}

/// Decides the waiting proposals if this node may. Returns whether it may.
pub fn decide_all(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) -> bool {
    let is_host = state.role(ctx.me) == Role::Host;
    let members = state.members();
    let peer_count = state.peers_len();
    let proposals = &mut state.client.updates.proposals;
    if !is_host || proposals.members != members {
        proposals.members = members;
        proposals.followers.clear();
    }
    if !is_host || proposals.followers.len() < peer_count {
        return false;
    }
    for Waiting { from, proposal, .. } in std::mem::take(&mut proposals.waiting) {
        decide(state, from, &proposal, out);
    }
    true
}

/// Applies and broadcasts a proposal if its conditions hold.
pub fn decide(state: &mut State, by: NodeId, proposal: &Proposal, out: &mut Effects<WaterCraft>) {
    let Proposal { after, change, .. } = proposal;
    if state.register.serial_of(&change.id.writer) != *after {
        out.note(Note::SkipsChange(by));
    } else if !proposal.has_seen(&state.register) {
        out.note(Note::SkipsStaleUpdate(by));
    } else if replication::is_too_full_for(state, change) {
        out.note(Note::RegisterIsFull(by));
    } else {
        replication::publish(state, by, change, out);
    }
}
