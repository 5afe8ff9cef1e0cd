//! States as rows of numbers: the parts that stand in each, and how an effect leads from one to the next.

use super::intern::{Effect, Id, Parts, mix};
use super::scope::Scope;
use crate::model::Model;
use crate::timeline::Cursor;

// Where things stand in a row. Behind them come the machines, and then the messages: datagrams by their numbers, those
// of each direction of a connection in the order in which they were sent.
const LINKS: usize = 0;
const SEEN: usize = 1;
const USED: usize = 2;
const MESSAGES: usize = 3;
const PRINT: usize = 4;
const HEAD: usize = 6;

/// One state of a level.
#[derive(Clone, Copy)]
pub(super) struct State<'r> {
    row: &'r [Id],
    nodes: usize,
}

impl<'r> State<'r> {
    /// The first state of some rows, and the rows behind it.
    pub fn first(rows: &'r [Id], nodes: usize) -> Option<(Self, &'r [Id])> {
        let len = HEAD + nodes + *rows.get(MESSAGES)? as usize;
        let (row, rest) = rows.split_at(len);
        Some((Self { row, nodes }, rest))
    }

    pub fn links(self) -> Id {
        self.row[LINKS]
    }

    pub fn seen(self) -> Id {
        self.row[SEEN]
    }

    pub fn used(self) -> Scope {
        Scope::of_bits(self.row[USED])
    }

    pub fn print(self) -> u64 {
        u64::from(self.row[PRINT]) | u64::from(self.row[PRINT + 1]) << 32
    }

    pub fn machines(self) -> &'r [Id] {
        &self.row[HEAD..HEAD + self.nodes]
    }

    pub fn messages(self) -> &'r [Id] {
        &self.row[HEAD + self.nodes..]
    }
}

/// What differs in the state after an effect.
#[derive(Clone, Copy)]
pub(super) struct Change<'e, P: Model> {
    pub effect: &'e Effect<P>,
    pub slot: usize,
    /// The message that the move was about, by its place in the row.
    pub taken: Option<usize>,
    pub seen: Id,
    pub used: Scope,
}

/// The fingerprint of a state from its parts alone: a sum, so that what changes can be exchanged in it.
fn print_of<P: Model>(parts: &Parts<P>, (links, seen, used): (Id, Id, Scope), machines: &[Id], messages: &[Id]) -> u64 {
    let of_machines = machines.iter().map(|id| parts.units[*id as usize].print);
    let mut print = of_machines.fold(print_of_rest(parts, links, seen, used), u64::wrapping_add);
    for (at, id) in messages.iter().enumerate() {
        let channel = parts.interned[*id as usize].channel;
        let before = messages[..at].iter().filter(|other| parts.interned[**other as usize].channel == channel).count();
        print = print.wrapping_add(message_print(parts, *id, before));
    }
    print
}

/// The fingerprint of all that a property or a goal can look at in a state: neither messages nor the scope.
pub(super) fn cluster_print<P: Model>(parts: &Parts<P>, state: State<'_>) -> u64 {
    print_of(parts, (state.links(), state.seen(), Scope::default()), state.machines(), &[])
}

fn print_of_rest<P: Model>(parts: &Parts<P>, links: Id, seen: Id, used: Scope) -> u64 {
    let used = mix(u64::from(used.bits()) ^ 0x5eed_0000_0000_0000);
    parts.links_print(links).wrapping_add(parts.seen_print(seen)).wrapping_add(used)
}

/// What a message adds to the fingerprint. Of those that keep their order the place in it counts.
fn message_print<P: Model>(parts: &Parts<P>, id: Id, before: usize) -> u64 {
    let interned = &parts.interned[id as usize];
    if interned.channel == 0 || before == 0 {
        return interned.print;
    }
    mix(interned.print.wrapping_add(before as u64))
}

/// The fingerprint of the state after a change.
pub(super) fn print_after<P: Model>(parts: &Parts<P>, state: State<'_>, change: Change<'_, P>) -> u64 {
    let Change { effect, slot, taken, seen, used } = change;
    let was = print_of_rest(parts, state.links(), state.seen(), state.used());
    let is = print_of_rest(parts, effect.links, seen, used);
    let machine_was = parts.units[state.machines()[slot] as usize].print;
    let machine_is = parts.units[effect.machine as usize].print;
    let print = state.print().wrapping_sub(was).wrapping_add(is).wrapping_sub(machine_was).wrapping_add(machine_is);
    if parts.has_channels() {
        return print.wrapping_add(change_of_channels(parts, state, taken, &effect.posted));
    }
    let taken = taken.map_or(0, |at| parts.interned[state.messages()[at] as usize].print);
    let posted = effect.posted.iter().map(|id| parts.interned[*id as usize].print);
    posted.fold(print.wrapping_sub(taken), u64::wrapping_add)
}

/// What messages that go and come change in the fingerprint, where some keep their order.
fn change_of_channels<P: Model>(parts: &Parts<P>, state: State<'_>, taken: Option<usize>, posted: &[Id]) -> u64 {
    let messages = state.messages();
    let channel_of = |id: Id| parts.interned[id as usize].channel;
    let mut change = 0_u64;
    let taken_channel = taken.map(|at| channel_of(messages[at]));
    if let Some((at, channel)) = taken.zip(taken_channel) {
        change = change.wrapping_sub(message_print(parts, messages[at], 0));
        // Those behind it move up.
        let behind = messages[at + 1..].iter().take_while(|id| channel != 0 && channel_of(**id) == channel);
        for (place, id) in behind.enumerate() {
            change = change.wrapping_sub(message_print(parts, *id, place + 1));
            change = change.wrapping_add(message_print(parts, *id, place));
        }
    }
    for (at, id) in posted.iter().enumerate() {
        let channel = channel_of(*id);
        let in_flight = messages.iter().filter(|other| channel_of(**other) == channel).count();
        let gone = usize::from(taken_channel == Some(channel));
        let just_before = posted[..at].iter().filter(|other| channel_of(**other) == channel).count();
        change = change.wrapping_add(message_print(parts, *id, in_flight - gone + just_before));
    }
    change
}

/// The row of the state in which a run stands, once so much of the scope is used.
pub(super) fn take_apart<P: Model>(parts: &mut Parts<P>, run: &Cursor<P>, used: Scope, counters: &[u64]) -> Vec<Id> {
    let world = run.world();
    let machines: Vec<Id> = world.roster().ids().map(|node| parts.unit(world, node)).collect();
    let messages: Vec<Id> =
        world.clone().take_envelopes().into_iter().map(|envelope| parts.interned(envelope)).collect();
    let links = parts.link(world.hollow());
    let seen = parts.memory(run.seen().clone(), counters);
    write(parts, (links, seen, used), &machines, messages)
}

/// The row of a state, from its parts alone.
fn write<P: Model>(
    parts: &Parts<P>,
    (links, seen, used): (Id, Id, Scope),
    machines: &[Id],
    mut messages: Vec<Id>,
) -> Vec<Id> {
    // Stable: what goes over one connection keeps its order.
    messages.sort_by_key(|id| order_of(parts, *id));
    let print = print_of(parts, (links, seen, used), machines, &messages);
    let head = [links, seen, used.bits(), messages.len() as Id, print as Id, (print >> 32) as Id];
    [&head[..], machines, &messages].concat()
}

/// Writes the row of the state after a change.
pub(super) fn write_after<P: Model>(
    parts: &Parts<P>,
    state: State<'_>,
    change: Change<'_, P>,
    print: u64,
    rows: &mut Vec<Id>,
) {
    let Change { effect, slot, taken, seen, used } = change;
    let (start, messages) = (rows.len(), state.messages());
    let len = messages.len() - usize::from(taken.is_some()) + effect.posted.len();
    rows.extend([effect.links, seen, used.bits(), len as Id, print as Id, (print >> 32) as Id]);
    rows.extend(state.machines());
    rows[start + HEAD + slot] = effect.machine;
    let first = rows.len();
    match taken {
        Some(at) => {
            rows.extend(&messages[..at]);
            rows.extend(&messages[at + 1..]);
        }
        None => rows.extend(messages),
    }
    for id in &effect.posted {
        let order = order_of(parts, *id);
        let behind = rows[first..].iter().rev().take_while(|other| order_of(parts, **other) > order).count();
        rows.insert(rows.len() - behind, *id);
    }
}

/// By what messages are ordered in a row.
fn order_of<P: Model>(parts: &Parts<P>, id: Id) -> (Id, Id) {
    let channel = parts.interned[id as usize].channel;
    (channel, if channel == 0 { id } else { 0 })
}
