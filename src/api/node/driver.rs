//! A minimal driver that runs nodes without the simulator. Messages arrive in FIFO order, connections open instantly,
//! no time passes, and a timer fires only when the caller fires it.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::collections::SortedMap;

use super::{
    Answer, Buggify, Connection, Context, Disk, Effect, Effects, Event, NodeId, Protocol, Roster, RosterError, start,
};

/// A cluster of nodes with their disks and the messages in flight.
///
/// The documentation of the Raft crate has an example.
pub struct Driver<P: Protocol> {
    nodes: Vec<Node<P>>,
    in_flight: VecDeque<(NodeId, Event<P>)>,
    dials: SortedMap<(NodeId, NodeId), u16>,
    /// The effects of the latest step. The buffer is reused.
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
    /// Starts a cluster of nodes with these names and empty disks.
    ///
    /// # Errors
    /// A name is invalid or duplicated, or there are too many nodes.
    pub fn new<'a>(
        names: impl IntoIterator<Item = &'a str>,
        rules: &P::Rules,
        params: &P::Params,
    ) -> Result<Self, RosterError> {
        let disks = names.into_iter().map(|name| (name, P::Durable::default()));
        Self::with_disks(disks, rules, params)
    }

    /// Like [`new`](Self::new), but with an initial disk for each node, such as one left by a crash.
    ///
    /// # Errors
    /// The same as for [`new`](Self::new).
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
            in_flight: VecDeque::new(),
            dials: SortedMap::new(),
            effects: Effects::new(),
            answers: Vec::new(),
            applied: Vec::new(),
        };
        for (me, disk) in cluster.iter().copied().zip(disks) {
            let ctx = Context {
                clock: None,
                local_clock: super::LocalClock::EXACT,
                request_id: super::RequestId::NONE,
                may_send_ids: false,
                is_real_time: false,
                founder_count: 0,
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

    /// The states of all nodes, in id order.
    pub fn states(&self) -> impl Iterator<Item = &P::State> {
        self.nodes.iter().map(|node| &node.state)
    }

    /// The disks of all nodes, in id order.
    pub fn disks(&self) -> impl Iterator<Item = &P::Durable> {
        self.nodes.iter().map(|node| &node.disk)
    }

    /// Passes an event to a node: a timer, a request or an external message. Does nothing if the node does not exist.
    pub fn handle(&mut self, me: NodeId, event: Event<P>) {
        let Some(node) = self.nodes.get_mut(me.index()) else { return };
        P::on_event(&node.ctx, &mut node.state, event, &mut self.effects);
        self.carry_out(me);
    }

    /// Delivers the next queued event. Returns `false` if the queue is empty.
    pub fn deliver(&mut self) -> bool {
        let Some((to, event)) = self.in_flight.pop_front() else { return false };
        self.handle(to, event);
        true
    }

    /// Delivers events until the queue is empty.
    pub fn deliver_all(&mut self) {
        while self.deliver() {}
    }

    /// Takes the answers given since the last call, each with its node and request.
    pub fn take_answers(&mut self) -> Vec<(NodeId, P::Request, Answer)> {
        std::mem::take(&mut self.answers)
    }

    /// Takes the values applied since the last call, in order, each with its node.
    pub fn take_applied(&mut self) -> Vec<(NodeId, P::Applied)> {
        std::mem::take(&mut self.applied)
    }

    fn carry_out(&mut self, me: NodeId) {
        let is_ignored =
            |effect: &Effect<P>| matches!(effect, Effect::SetTimer { .. } | Effect::CancelTimer(_) | Effect::Note(_));
        // Most effects are ignored, and an effect is large, so only the others are moved out.
        for effect in self.effects.0.iter_mut().filter(|effect| !is_ignored(effect)) {
            match std::mem::replace(effect, Effect::Connect { to: me }) {
                Effect::Send { to, over, message } => {
                    self.in_flight.push_back((to, Event::Message { from: me, over, message }));
                }
                Effect::Connect { to } => {
                    let attempt = self.dials.get_or_insert_with((me, to), || 0);
                    let over = Connection { dialler: me, attempt: *attempt };
                    *attempt = attempt.wrapping_add(1);
                    self.in_flight.push_back((to, Event::Connected { peer: me, over }));
                    self.in_flight.push_back((me, Event::Connected { peer: to, over }));
                }
                Effect::Disconnect { peer, over } => {
                    self.in_flight.push_back((peer, Event::Disconnected { peer: me, over }));
                }
                Effect::Save(write) => self.nodes[me.index()].disk.apply(write),
                Effect::Reply { request, answer, .. } => self.answers.push((me, request, answer)),
                Effect::Apply(decided) => self.applied.push((me, decided)),
                Effect::SetTimer { .. } | Effect::CancelTimer(_) | Effect::Note(_) => {}
            }
        }
        self.effects.0.clear();
    }
}
