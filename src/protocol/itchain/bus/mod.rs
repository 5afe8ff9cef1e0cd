//! The event bus inside a node. Components communicate only by publishing topics, which are delivered to their
//! subscribers in order, within the same step.

pub mod dispatch;
pub mod topic;

use crate::node::{Connection, Delay, Effects, NodeId};

use super::ItChain;
use super::ledger::disk::Write;
use super::ledger::network::Greeting;
use super::message::{Message, Timer};
use super::note::Note;
use super::rules::Rules;
use topic::{Component, Topic, TopicName};

/// Maximum number of topics published in one step. Further topics are dropped, with a note.
pub const TOPICS_MAX: usize = 4_096;

/// A component's handle for publishing topics and emitting effects.
pub struct Bus<'a> {
    out: &'a mut Effects<ItChain>,
    queue: Vec<Topic>,
    next: usize,
    /// Whether a topic was dropped because the queue was full.
    is_full: bool,
    /// Each dispatched topic with its subscribers and its count.
    trace: Vec<(TopicName, &'static [Component], u32)>,
}

impl<'a> Bus<'a> {
    /// Creates an empty bus that emits effects to `out`.
    pub fn new(out: &'a mut Effects<ItChain>) -> Self {
        Self { out, queue: Vec::new(), next: 0, is_full: false, trace: Vec::new() }
    }

    /// Queues a topic for its subscribers.
    pub fn publish(&mut self, topic: Topic) {
        if self.queue.len() < TOPICS_MAX {
            self.queue.push(topic);
        } else {
            self.is_full = true;
        }
    }

    /// Sends a message through the gateway.
    pub fn deliver(&mut self, to: NodeId, message: Message) {
        self.publish(Topic::MessageDeliver { to, message });
    }

    /// Sends the same message to several nodes through the gateway.
    pub fn deliver_all(&mut self, to: &[NodeId], message: &Message) {
        to.iter().for_each(|node| self.deliver(*node, message.clone()));
    }

    /// Persists a write, unless the rule that makes it durable is off.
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

    /// Sends a greeting. It bypasses the gateway, which holds messages back until a connection is trusted.
    pub fn greet(&mut self, peer: NodeId, over: Connection, greeting: Greeting) {
        self.out.send_over(peer, over, Message::Founders(Box::new(greeting)));
    }

    /// Starts or restarts a timer.
    pub fn set_timer(&mut self, timer: Timer, after: Delay) {
        self.out.set_timer(timer, after);
    }

    /// Cancels a timer.
    pub fn cancel_timer(&mut self, timer: Timer) {
        self.out.cancel_timer(timer);
    }

    /// Emits a note.
    pub fn note(&mut self, note: Note) {
        self.out.note(note);
    }

    /// The step's other effects: connections, sends, writes and replies.
    pub fn out(&mut self) -> &mut Effects<ItChain> {
        self.out
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::fixture::{Bench, notes};

    #[test]
    fn overflowing_the_queue_emits_a_note() {
        for (published, expected) in [(TOPICS_MAX, vec![]), (TOPICS_MAX + 1, vec![Note::BusIsFull])] {
            let mut bench = Bench::new(1, &[]);
            let mut out = Effects::new();
            let mut bus = Bus::new(&mut out);
            // This topic has no subscribers.
            (0..published).for_each(|_| bus.publish(Topic::PeerCreated(NodeId(0))));
            bus.run(&bench.ctx, &mut bench.state);
            assert_eq!(notes(&out.into_iter().collect::<Vec<_>>()), expected, "{published}");
        }
    }
}
