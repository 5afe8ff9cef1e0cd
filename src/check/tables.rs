//! Everything that the search knows about a protocol, as plain numbers.
//!
//! The [`Interner`](super::intern::Interner) calls the protocol and records the results here. The tables hold no
//! protocol value, so the hot loop is compiled once for all protocols, and other threads can read them. They only grow.

use super::hash::{FingerprintMap, FingerprintSet, mix, pair};
use super::scope::Budget;
use super::symmetry::Symmetry;
use crate::node::NodeId;
use crate::world::Status;

/// The index of an interned value among those of its kind.
pub(super) type Id = u32;

/// Something that can happen to a machine or to its links.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Move {
    Deliver(Id),
    Duplicate(Id),
    /// Loses the first message of an ordered link. Any other datagram is lost by never being delivered.
    Drop(Id),
    /// The machine's oldest pending writes become durable.
    Flush,
    /// Fires the timer with this index among the machine's timers.
    Fire(Id),
    Crash,
    /// A crash that loses the disk.
    Wipe,
    Restart,
    /// Sends the request with this index in the question's list.
    Request(Id),
    /// Cuts both directions between the machine and this node.
    Cut(NodeId),
    Heal(NodeId),
}

impl Move {
    /// The budget that it counts against.
    #[inline]
    pub fn budget(self) -> Option<Budget> {
        match self {
            Move::Deliver(_) | Move::Drop(_) | Move::Flush => None,
            Move::Duplicate(_) => Some(Budget::Duplicates),
            Move::Fire(_) => Some(Budget::Timers),
            Move::Crash | Move::Wipe => Some(Budget::Crashes),
            Move::Restart => Some(Budget::Restarts),
            Move::Request(_) => Some(Budget::Requests),
            Move::Cut(_) | Move::Heal(_) => Some(Budget::Links),
        }
    }

    /// The message that it is about.
    pub fn message(self) -> Option<Id> {
        match self {
            Move::Deliver(message) | Move::Duplicate(message) | Move::Drop(message) => Some(message),
            _ => None,
        }
    }

    /// Whether it stops its node.
    pub fn is_crash(self) -> bool {
        matches!(self, Move::Crash | Move::Wipe)
    }

    /// A number that identifies it, given fewer than 2^28 distinct messages.
    #[inline]
    fn code(self) -> u32 {
        match self {
            Move::Deliver(message) => message << 4,
            Move::Duplicate(message) => message << 4 | 1,
            Move::Flush => 2,
            Move::Fire(timer) => timer << 4 | 3,
            Move::Crash => 4,
            Move::Restart => 5,
            Move::Request(request) => request << 4 | 6,
            Move::Cut(peer) => u32::from(peer.0) << 4 | 7,
            Move::Heal(peer) => u32::from(peer.0) << 4 | 8,
            Move::Drop(message) => message << 4 | 9,
            Move::Wipe => 10,
        }
    }
}

/// A move with everything that its outcome depends on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Cause {
    pub links: Id,
    pub machine: Id,
    pub what: Move,
}

/// The outcome of a [`Cause`].
#[derive(Clone, Copy)]
pub(super) struct Effect {
    /// The change in the sum of a state's fingerprints, unless `uses_channels`.
    pub delta: u64,
    pub links: Id,
    pub machine: Id,
    /// The start and end of the messages that it sends, in [`Tables::sent`]. The message that the move was about is
    /// removed.
    pub sent: (u32, u32),
    /// What the observer sees of it, if anything.
    pub observation: Option<Id>,
    /// The index of the machine's node.
    pub node: u16,
    pub budget: Option<Budget>,
    /// Whether the simulator checks the properties after such a step.
    pub is_checked: bool,
    /// Whether the machine and the links stay the same, and nothing is sent or answered.
    pub is_idle: bool,
    /// Whether it would be idle but for answers that are all refusals.
    pub is_futile: bool,
    pub has_answer: bool,
    /// Whether it receives or sends over a connection.
    pub uses_channels: bool,
}

#[derive(Clone, Copy)]
pub(super) struct MachineInfo {
    pub fingerprint: u64,
    /// A fingerprint of what the observer and the invariants see of it; by default, of all.
    pub observed: u64,
    pub moves: MachineMoves,
}

/// What decides the moves that a machine can make.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct MachineMoves {
    pub status: Status,
    /// The number of timers that may fire.
    pub timers: Id,
    pub has_pending_writes: bool,
    pub may_crash: bool,
    pub may_restart: bool,
    pub may_lose_disk: bool,
    /// How many disks it has lost.
    pub lost_disks: u8,
    /// A bit for each of the first forms of requests that are not sent to it.
    pub refused_forms: u64,
}

impl MachineMoves {
    #[inline]
    pub fn takes(self, form: Id) -> bool {
        self.refused_forms.checked_shr(form).is_none_or(|bits| bits & 1 == 0)
    }
}

#[derive(Clone, Copy)]
pub(super) struct MessageInfo {
    pub fingerprint: u64,
    /// The messages among which it keeps its order, such as those in one direction of one connection; 0 if it keeps
    /// none.
    pub channel: Id,
    pub may_duplicate: bool,
    pub may_drop: bool,
    /// The index of the receiver.
    pub to: u16,
}

#[derive(Clone)]
pub(super) struct LinksInfo {
    pub fingerprint: u64,
    /// The possible cuts and heals, each with the index of the lower node.
    pub moves: Box<[(u16, Move)]>,
}

#[derive(Clone, Default)]
pub(super) struct Tables {
    pub machines: Vec<MachineInfo>,
    pub messages: Vec<MessageInfo>,
    pub links: Vec<LinksInfo>,
    pub effects: Vec<Effect>,
    /// The messages that the effects send.
    pub sent: Vec<Id>,
    /// By [`effect_key`](Self::effect_key).
    pub effect_ids: FingerprintMap<Id>,
    /// The observer after an observation, by [`observer_key`].
    pub observers_after: FingerprintMap<Id>,
    /// The clusters that are known not to be what the search looks for, by both their fingerprints. Most states differ
    /// only in their messages.
    pub checked: FingerprintSet,
    /// `None` without symmetry reduction, also once the protocol has turned out not to be symmetric.
    pub symmetry: Option<Symmetry>,
}

impl Tables {
    #[inline]
    pub fn effect_key(&self, Cause { links, machine, what }: Cause) -> u64 {
        mix(self.links[links as usize].fingerprint ^ pair(machine, what.code()))
    }

    /// The messages that an effect sends, in order.
    #[inline]
    pub fn sent(&self, effect: &Effect) -> &[Id] {
        &self.sent[effect.sent.0 as usize..effect.sent.1 as usize]
    }
}

#[inline]
pub(super) fn observer_key(observer: Id, observation: Id) -> u64 {
    mix(!pair(observer, observation))
}
