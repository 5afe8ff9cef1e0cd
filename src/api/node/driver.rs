//! A driver for nodes without the lab: an instant bus. Messages arrive in the order in which they were sent, a
//! connection stands as soon as it is dialled, no time passes, and no timer ends but those that the caller ends.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::collections::SortedMap;

use super::{
    Answer, Buggify, Connection, Context, Disk, Effect, Effects, Event, NodeId, Protocol, Roster, RosterError, start,
};

/// Nodes with their disks, and what is under way between them.
///
/// The documentation of the Raft crate has an example.
pub struct Driver<P: Protocol> {
    nodes: Vec<Node<P>>,
    under_way: VecDeque<(NodeId, Event<P>)>,
    dials: SortedMap<(NodeId, NodeId), u16>,
    /// What the latest step asks for; the room for it stays.
    effects: Effects<P>,
    answers: Vec<(NodeId, P::Request, Answer)>,
    applied: Vec<(NodeId, P::Applied)>,
}

struct Node<P: Protocol> {
    ctx: Context<P>,
    state: P::State,
    disk: P::Durable,
}

impl<P: Protocol> Driver<P> {
    /// Nodes with these names, all of them members, which begin with empty disks.
    ///
    /// # Errors
    /// A name that is none, or that stands there twice; more nodes than a cluster can have.
    pub fn new<'a>(
        names: impl IntoIterator<Item = &'a str>,
        rules: &P::Rules,
        params: &P::Params,
    ) -> Result<Self, RosterError> {
        let disks = names.into_iter().map(|name| (name, P::Durable::default()));
        Self::with_disks(disks, rules, params)
    }

    /// The same with a disk for each node: one that is begun by hand, or that is left of a crash.
    ///
    /// # Errors
    /// As [`new`](Self::new).
    pub fn with_disks<'a>(
        nodes: impl IntoIterator<Item = (&'a str, P::Durable)>,
        rules: &P::Rules,
        params: &P::Params,
    ) -> Result<Self, RosterError> {
        let (names, disks): (Vec<&str>, Vec<P::Durable>) = nodes.into_iter().unzip();
        let roster = Arc::new(Roster::of_names(names)?);
        let cluster: Arc<[NodeId]> = roster.ids().collect();
        let mut made = Self {
            nodes: Vec::with_capacity(disks.len()),
            under_way: VecDeque::new(),
            dials: SortedMap::new(),
            effects: Effects::new(),
            answers: Vec::new(),
            applied: Vec::new(),
        };
        for (me, disk) in cluster.iter().copied().zip(disks) {
            let ctx = Context {
                me,
                roster: Arc::clone(&roster),
                cluster: Arc::clone(&cluster),
                contact: None,
                rules: rules.clone(),
                params: params.clone(),
                is_disk_slow: false,
                disk_generation: 0,
                buggify: Buggify::default(),
            };
            let (state, effects) = start(&ctx, &disk);
            made.nodes.push(Node { ctx, state, disk });
            made.effects = effects;
            made.carry_out(me);
        }
        made.deliver_all();
        Ok(made)
    }

    /// The states of all nodes, by their numbers.
    pub fn states(&self) -> impl Iterator<Item = &P::State> {
        self.nodes.iter().map(|node| &node.state)
    }

    /// The disks of all nodes, by their numbers.
    pub fn disks(&self) -> impl Iterator<Item = &P::Durable> {
        self.nodes.iter().map(|node| &node.disk)
    }

    /// Lets something reach a node: the end of a timer, a request, a message from elsewhere. Nothing happens for a node
    /// that there is not.
    pub fn handle(&mut self, me: NodeId, event: Event<P>) {
        let Some(node) = self.nodes.get_mut(me.index()) else { return };
        P::on_event(&node.ctx, &mut node.state, event, &mut self.effects);
        self.carry_out(me);
    }

    /// Delivers what comes next. `false` if nothing is under way.
    pub fn deliver(&mut self) -> bool {
        let next = self.under_way.pop_front();
        let is_there = next.is_some();
        next.into_iter().for_each(|(to, event)| self.handle(to, event));
        is_there
    }

    /// Delivers until nothing is under way.
    pub fn deliver_all(&mut self) {
        while self.deliver() {}
    }

    /// The answers since this was asked last, with the nodes that gave them and the requests to which they belong.
    pub fn take_answers(&mut self) -> Vec<(NodeId, P::Request, Answer)> {
        std::mem::take(&mut self.answers)
    }

    /// What was decided since this was asked last, with the nodes that say so, each in its order.
    pub fn take_applied(&mut self) -> Vec<(NodeId, P::Applied)> {
        std::mem::take(&mut self.applied)
    }

    fn carry_out(&mut self, me: NodeId) {
        for effect in self.effects.drain() {
            match effect {
                Effect::Send { to, over, message } => {
                    self.under_way.push_back((to, Event::Message { from: me, over, message }));
                }
                Effect::Connect { to } => {
                    let attempt = self.dials.get_or_insert_with((me, to), || 0);
                    let over = Connection { dialler: me, attempt: *attempt };
                    *attempt = attempt.wrapping_add(1);
                    self.under_way.push_back((to, Event::Connected { peer: me, over }));
                    self.under_way.push_back((me, Event::Connected { peer: to, over }));
                }
                Effect::Disconnect { peer, over } => {
                    self.under_way.push_back((peer, Event::Disconnected { peer: me, over }));
                }
                Effect::Save(write) => self.nodes[me.index()].disk.apply(write),
                Effect::Reply { request, answer } => self.answers.push((me, request, answer)),
                Effect::Apply(decided) => self.applied.push((me, decided)),
                Effect::SetTimer { .. } | Effect::CancelTimer(_) | Effect::Note(_) => {}
            }
        }
    }
}
