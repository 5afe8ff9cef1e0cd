//! A state as a row of ids, and its fingerprint.
//!
//! The fingerprint is a sum over the parts of the state, so that of a successor takes a few additions, and a
//! successor's row is written only if it is new.

use super::hash::{mix, pair};
use super::scope::Scope;
use super::tables::{Effect, Id, Tables};

// The header of a row. The machines follow it, and then the messages: datagrams sorted by id, and those of each channel
// in the order in which they were sent.
const LINKS: usize = 0;
const OBSERVER: usize = 1;
const USED: usize = 2;
const MESSAGE_COUNT: usize = 3;
/// Two words: the sum of the fingerprints of machines and messages.
const SUM: usize = 4;
const HEADER: usize = 6;

#[derive(Clone, Copy)]
pub(super) struct State<'r> {
    row: &'r [Id],
    nodes: usize,
}

impl<'r> State<'r> {
    /// Splits off the first of some consecutive rows.
    #[inline]
    pub fn split(rows: &'r [Id], nodes: usize) -> Option<(Self, &'r [Id])> {
        let (row, rest) = rows.split_at(HEADER + nodes + *rows.get(MESSAGE_COUNT)? as usize);
        Some((Self { row, nodes }, rest))
    }

    #[inline]
    pub fn links(self) -> Id {
        self.row[LINKS]
    }

    #[inline]
    pub fn observer(self) -> Id {
        self.row[OBSERVER]
    }

    /// How much of each budget has been used.
    #[inline]
    pub fn used(self) -> Scope {
        Scope::from_bits(self.row[USED])
    }

    #[inline]
    pub fn machines(self) -> &'r [Id] {
        &self.row[HEADER..HEADER + self.nodes]
    }

    #[inline]
    pub fn messages(self) -> &'r [Id] {
        &self.row[HEADER + self.nodes..]
    }

    #[inline]
    fn sum(self) -> u64 {
        pair(self.row[SUM], self.row[SUM + 1])
    }
}

/// The fingerprints of a state without its messages and budgets, which no property or goal can see.
#[derive(Clone, Copy)]
pub(super) struct Cluster {
    pub whole: u64,
    /// Only of what the invariants see of each machine.
    pub observed: u64,
}

/// A move in a state, with its outcome.
#[derive(Clone, Copy)]
pub(super) struct Transition {
    pub effect: Id,
    /// The observer afterwards.
    pub observer: Id,
    /// The index of the message that the move removes, among those of the state; [`NO_MESSAGE`] if there is none.
    pub taken: u32,
}

pub(super) const NO_MESSAGE: u32 = u32::MAX;

impl Tables {
    pub fn fingerprint(&self, state: State<'_>) -> u64 {
        state.sum().wrapping_add(self.header_fingerprint(state.links(), state.observer(), state.used()))
    }

    #[inline]
    pub fn fingerprint_after(&self, state: State<'_>, transition: Transition) -> u64 {
        let effect = &self.effects[transition.effect as usize];
        let header = self.header_fingerprint(effect.links, transition.observer, state.used().plus(effect.budget));
        self.sum_after(state, effect, transition.taken).wrapping_add(header)
    }

    /// The fingerprint of the successor with its nodes permuted. `transition.observer` has to be permuted already.
    pub fn permuted_fingerprint_after(&self, state: State<'_>, transition: Transition, permutation: usize) -> u64 {
        let symmetry = self.symmetry.as_ref().expect("only symmetry reduction permutes");
        let effect = &self.effects[transition.effect as usize];
        let mut sum = self.header_fingerprint(effect.links, transition.observer, state.used().plus(effect.budget));
        for (node, machine) in state.machines().iter().enumerate() {
            let machine = if node == effect.node.into() { effect.machine } else { *machine };
            sum = sum.wrapping_add(self.machines[symmetry.machine(machine, permutation) as usize].fingerprint);
        }
        let image = |message: Id| self.messages[symmetry.message(message, permutation) as usize].fingerprint;
        for messages in [state.messages(), self.sent(effect)] {
            for message in messages {
                sum = sum.wrapping_add(image(*message));
            }
        }
        state.messages().get(transition.taken as usize).map_or(sum, |taken| sum.wrapping_sub(image(*taken)))
    }

    #[inline]
    pub fn cluster(&self, state: State<'_>) -> Cluster {
        let header = self.header_fingerprint(state.links(), state.observer(), Scope::default());
        let mut cluster = Cluster { whole: header, observed: header };
        for machine in state.machines() {
            let machine = &self.machines[*machine as usize];
            cluster.whole = cluster.whole.wrapping_add(machine.fingerprint);
            cluster.observed = cluster.observed.wrapping_add(machine.observed);
        }
        cluster
    }

    /// [`Cluster::whole`] of a successor.
    #[inline]
    pub fn cluster_fingerprint_after(&self, state: State<'_>, transition: Transition) -> u64 {
        let effect = &self.effects[transition.effect as usize];
        self.sum_of_machines(state.machines())
            .wrapping_sub(self.machines[state.machines()[usize::from(effect.node)] as usize].fingerprint)
            .wrapping_add(self.machines[effect.machine as usize].fingerprint)
            .wrapping_add(self.header_fingerprint(effect.links, transition.observer, Scope::default()))
    }

    /// The row of the state with these parts. `messages` are in the order in which they were sent.
    pub fn row(&self, (links, observer, used): (Id, Id, Scope), machines: &[Id], messages: &[Id]) -> Vec<Id> {
        let mut row = [&[links, observer, used.bits(), messages.len() as Id, 0, 0], machines].concat();
        let mut sum = self.sum_of_machines(machines);
        for (index, message) in messages.iter().enumerate() {
            let ahead = self.count_in_channel(&messages[..index], self.messages[*message as usize].channel);
            sum = sum.wrapping_add(self.message_fingerprint(*message, ahead));
            self.insert_message(&mut row, HEADER + machines.len(), *message);
        }
        row[SUM] = (sum >> 32) as Id;
        row[SUM + 1] = sum as Id;
        row
    }

    /// Appends the row of the successor to `rows`.
    pub fn write_after(&self, state: State<'_>, transition: Transition, rows: &mut Vec<Id>) {
        let start = rows.len();
        let effect = &self.effects[transition.effect as usize];
        let first_message = start + HEADER + state.nodes;
        rows.extend_from_slice(state.row);
        if transition.taken != NO_MESSAGE {
            rows.remove(first_message + transition.taken as usize);
        }
        for message in self.sent(effect) {
            self.insert_message(rows, first_message, *message);
        }
        let used = state.used().plus(effect.budget);
        let sum = self.sum_after(state, effect, transition.taken);
        let count = (rows.len() - first_message) as Id;
        let header = [effect.links, transition.observer, used.bits(), count, (sum >> 32) as Id, sum as Id];
        rows[start..start + HEADER].copy_from_slice(&header);
        rows[start + HEADER + usize::from(effect.node)] = effect.machine;
    }

    /// Permutes the machines and messages of the last row of `rows`, which starts at `start`.
    pub fn permute(&self, rows: &mut Vec<Id>, start: usize, nodes: usize, permutation: usize) {
        let symmetry = self.symmetry.as_ref().expect("only symmetry reduction permutes");
        let first_message = start + HEADER + nodes;
        let end = rows.len();
        // The new machines and messages are built after the row, and then replace the old ones.
        rows.resize(end + nodes, 0);
        for node in 0..nodes {
            rows[end + symmetry.node(node, permutation)] = symmetry.machine(rows[start + HEADER + node], permutation);
        }
        let mut sum = self.sum_of_machines(&rows[end..]);
        for index in first_message..end {
            let message = symmetry.message(rows[index], permutation);
            sum = sum.wrapping_add(self.messages[message as usize].fingerprint);
            self.insert_message(rows, end + nodes, message);
        }
        rows.copy_within(end.., start + HEADER);
        rows.truncate(end);
        rows[start + SUM] = (sum >> 32) as Id;
        rows[start + SUM + 1] = sum as Id;
    }

    #[inline]
    fn header_fingerprint(&self, links: Id, observer: Id, used: Scope) -> u64 {
        mix(self.links[links as usize].fingerprint ^ pair(observer, used.bits()))
    }

    #[inline]
    fn sum_of_machines(&self, machines: &[Id]) -> u64 {
        let mut sum = 0_u64;
        for machine in machines {
            sum = sum.wrapping_add(self.machines[*machine as usize].fingerprint);
        }
        sum
    }

    #[inline]
    fn sum_after(&self, state: State<'_>, effect: &Effect, taken: u32) -> u64 {
        let sum = state.sum().wrapping_add(effect.delta);
        if effect.uses_channels { sum.wrapping_add(self.queueing_delta(state, effect, taken as usize)) } else { sum }
    }

    /// The correction to [`Effect::delta`] for the positions of messages in their channels.
    fn queueing_delta(&self, state: State<'_>, effect: &Effect, taken: usize) -> u64 {
        let messages = state.messages();
        let mut delta = 0_u64;
        let mut reposition = |message: Id, from: usize, to: usize| {
            delta = delta.wrapping_sub(self.message_fingerprint(message, from));
            delta = delta.wrapping_add(self.message_fingerprint(message, to));
        };
        let channel_of = |message: Id| self.messages[message as usize].channel;
        let taken_channel = messages.get(taken).map(|message| channel_of(*message)).filter(|channel| *channel != 0);
        if let Some(channel) = taken_channel {
            let behind = messages[taken + 1..].iter().take_while(|message| channel_of(**message) == channel);
            behind.enumerate().for_each(|(position, message)| reposition(*message, position + 1, position));
        }
        for (index, message) in self.sent(effect).iter().enumerate() {
            let channel = channel_of(*message);
            let ahead =
                self.count_in_channel(messages, channel) + self.count_in_channel(&self.sent(effect)[..index], channel);
            reposition(*message, 0, ahead - usize::from(taken_channel == Some(channel)));
        }
        delta
    }

    /// 0 for datagrams, which do not queue.
    fn count_in_channel(&self, messages: &[Id], channel: Id) -> usize {
        messages.iter().filter(|message| channel != 0 && self.messages[**message as usize].channel == channel).count()
    }

    /// What a message adds to the fingerprint when `ahead` messages precede it in its channel.
    fn message_fingerprint(&self, message: Id, ahead: usize) -> u64 {
        let fingerprint = self.messages[message as usize].fingerprint;
        if ahead == 0 { fingerprint } else { mix(fingerprint.wrapping_add(ahead as u64)) }
    }

    /// Inserts a message among those in `rows[first..]`, after all that do not sort later.
    #[inline]
    fn insert_message(&self, rows: &mut Vec<Id>, first: usize, message: Id) {
        let key = self.sort_key(message);
        let mut index = rows.len();
        rows.push(message);
        while index > first && self.sort_key(rows[index - 1]) > key {
            rows[index] = rows[index - 1];
            index -= 1;
        }
        rows[index] = message;
    }

    /// Equal for equal datagrams, and for all messages of one channel.
    #[inline]
    pub fn sort_key(&self, message: Id) -> u64 {
        let channel = self.messages[message as usize].channel;
        pair(channel, if channel == 0 { message } else { 0 })
    }
}
