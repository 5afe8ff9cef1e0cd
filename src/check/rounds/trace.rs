//! A walk that remembers every message, so that any of them can arrive late, or once more.

use crate::expand::Enabled;
use crate::model::Model;
use crate::space::Space;
use crate::tables::{Effect, Id, Move, Tables};
use crate::walk::Walk;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Fate {
    InFlight,
    Delivered,
    Lost,
}

#[derive(Clone, Copy)]
pub struct Sent {
    pub id: Id,
    pub from: u16,
    pub to: u16,
    /// The length of the chain of messages that leads from its round's first step to it.
    pub hops: u8,
    pub fate: Fate,
}

/// What has happened since a message was sent.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Age {
    Current,
    /// Its receiver has begun another phase.
    Overtaken,
    SenderRestarted,
    ReceiverRestarted,
}

/// Each is the number of messages that had been sent when it last happened.
#[derive(Clone, Copy, Default)]
pub struct NodeTimes {
    pub stepped: usize,
    began_phase: usize,
    restarted: usize,
}

#[derive(Clone)]
pub struct Trace {
    pub walk: Walk,
    /// Oldest first.
    pub sent: Vec<Sent>,
    pub nodes: Vec<NodeTimes>,
    /// The messages before this index are held back.
    pub held_end: usize,
}

impl Trace {
    pub fn start<P: Model>(space: &mut Space<P>) -> Self {
        let walk = Walk { is_lazy: true, ..Walk::start(space) };
        let sent = space.state(&walk.row).messages().iter().map(|id| in_flight(&space.interner.tables, *id, 1));
        Self { sent: sent.collect(), walk, nodes: vec![NodeTimes::default(); space.nodes], held_end: 0 }
    }

    pub fn machine<P: Model>(&self, space: &Space<P>, node: u16) -> Id {
        space.state(&self.walk.row).machines()[usize::from(node)]
    }

    pub fn enabled(&self, node: u16, what: Move) -> Option<Enabled> {
        self.walk.enabled.iter().copied().find(|it| (it.node, it.what) == (node, what))
    }

    pub fn age(&self, index: usize) -> Age {
        let Sent { from, to, .. } = self.sent[index];
        let receiver = self.nodes[usize::from(to)];
        if index < receiver.restarted {
            Age::ReceiverRestarted
        } else if index < self.nodes[usize::from(from)].restarted {
            Age::SenderRestarted
        } else if index < receiver.began_phase {
            Age::Overtaken
        } else {
            Age::Current
        }
    }

    /// Makes a move if it is enabled, and completes its writes. What it sends has this many hops.
    pub fn take<P: Model>(&mut self, space: &mut Space<P>, node: u16, what: Move, hops: u8) -> bool {
        let Some(step) = self.enabled(node, what) else { return false };
        let effect = self.walk.effect(space, step);
        self.walk.take(space, step, self.walk.steps.len());
        let tables = &space.interner.tables;
        let times = &mut self.nodes[usize::from(node)];
        times.stepped = self.sent.len();
        if what == Move::Restart {
            times.restarted = self.sent.len();
        }
        if begins_phase(tables, what, &effect) {
            times.began_phase = self.sent.len();
        }
        self.sent.extend(tables.sent(&effect).iter().map(|id| in_flight(tables, *id, hops)));
        if tables.machines[effect.machine as usize].moves.has_pending_writes {
            self.take(space, node, Move::Flush, hops);
        }
        true
    }

    /// Delivers a message, or a copy if it has arrived before. Those before it on an ordered link arrive first, unless
    /// `loses_earlier` and they can be lost.
    pub fn deliver<P: Model>(&mut self, space: &mut Space<P>, index: usize, loses_earlier: bool) {
        let Sent { id, fate, .. } = self.sent[index];
        if fate == Fate::Delivered && !self.walk.keep_copy(space, id) {
            return;
        }
        let channel = space.interner.tables.messages[id as usize].channel;
        if channel != 0 {
            for earlier in 0..index {
                let info = space.interner.tables.messages[self.sent[earlier].id as usize];
                if self.sent[earlier].fate == Fate::InFlight && info.channel == channel {
                    self.settle(
                        space,
                        earlier,
                        if loses_earlier && info.may_drop { Fate::Lost } else { Fate::Delivered },
                    );
                }
            }
        }
        self.settle(space, index, Fate::Delivered);
    }

    fn settle<P: Model>(&mut self, space: &mut Space<P>, index: usize, fate: Fate) {
        let Sent { id, to, hops, .. } = self.sent[index];
        let what = if fate == Fate::Lost { Move::Drop(id) } else { Move::Deliver(id) };
        let hops = if index < self.held_end { 1 } else { hops.saturating_add(1) };
        if self.take(space, to, what, hops) {
            self.sent[index].fate = fate;
        }
    }
}

/// Whether a step sends something other than a response.
pub fn begins_phase(tables: &Tables, what: Move, effect: &Effect) -> bool {
    let sender = what.message().map(|id| tables.messages[id as usize].from);
    tables.sent(effect).iter().any(|id| Some(tables.messages[*id as usize].to) != sender)
}

fn in_flight(tables: &Tables, id: Id, hops: u8) -> Sent {
    let info = tables.messages[id as usize];
    Sent { id, from: info.from, to: info.to, hops, fate: Fate::InFlight }
}
