//! The message queue inside a node. Components speak to each other through topics alone: one publishes, those that
//! listen consume, one after the other, all within one step.

pub mod dispatch;
pub mod topic;

use crate::node::{Effects, NodeId};

use super::ItChain;
use super::ledger::disk::Write;
use super::message::Message;
use super::note::Note;
use super::rules::Rules;
use topic::{Component, Topic, TopicName};

/// The most topics that one step publishes. Beyond it they are lost, and a note says so.
pub const TOPICS_MAX: usize = 4_096;

/// What a component has at hand: what it may ask for, and the queue into which it publishes.
pub struct Bus<'a> {
    out: &'a mut Effects<ItChain>,
    queue: Vec<Topic>,
    next: usize,
    /// Whether a topic found no room.
    is_full: bool,
    /// What was consumed by whom, and how often.
    trace: Vec<(TopicName, &'static [Component], u32)>,
}

impl<'a> Bus<'a> {
    /// An empty queue.
    pub fn new(out: &'a mut Effects<ItChain>) -> Self {
        Self { out, queue: Vec::new(), next: 0, is_full: false, trace: Vec::new() }
    }

    /// Publishes a topic. Those who listen consume it when it is their turn.
    pub fn publish(&mut self, topic: Topic) {
        if self.queue.len() < TOPICS_MAX {
            self.queue.push(topic);
        } else {
            self.is_full = true;
        }
    }

    /// Has the gateway send a message.
    pub fn deliver(&mut self, to: NodeId, message: Message) {
        self.publish(Topic::MessageDeliver { to, message });
    }

    /// Has the gateway send the same to many.
    pub fn deliver_all(&mut self, to: &[NodeId], message: &Message) {
        to.iter().for_each(|node| self.deliver(*node, message.clone()));
    }

    /// Writes to the disk what the rules want to survive a crash.
    pub fn save(&mut self, rules: &Rules, write: Write) {
        let is_kept = match write {
            Write::Pool(_) | Write::NoPool(_) => rules.keeps_pool(),
            Write::Promise(_) | Write::Ballot(_) => rules.keeps_promises(),
            _ => true,
        };
        if is_kept {
            self.out.save(write);
        }
    }

    /// Leaves a note.
    pub fn note(&mut self, note: Note) {
        self.out.note(note);
    }

    /// What leaves the node: sends, timers, writes, answers.
    pub fn out(&mut self) -> &mut Effects<ItChain> {
        self.out
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::fixture::{Bench, notes};

    #[test]
    fn the_bus_is_full_once_a_topic_finds_no_room() {
        for (published, expected) in [(TOPICS_MAX, vec![]), (TOPICS_MAX + 1, vec![Note::BusIsFull])] {
            let mut bench = Bench::new(1, &[]);
            let mut out = Effects::new();
            let mut bus = Bus::new(&mut out);
            // Nobody listens to it.
            (0..published).for_each(|_| bus.publish(Topic::PeerCreated(NodeId(0))));
            bus.run(&bench.ctx, &mut bench.state);
            assert_eq!(notes(&out.into_iter().collect::<Vec<_>>()), expected, "{published}");
        }
    }
}
