//! Step-level tests of a node over sockets: commands are bounded, and every write reports its outcome.

use std::cell::OnceCell;
use std::sync::Arc;

use super::adapter::null_sink::Send;
use super::net::{KEPT_MAX, NetTimer, WAITING_MAX, WRITES_MAX};
use super::request::{FILL_BYTES_MAX, PACKETS_MAX, RAW_BYTES_MAX};
use super::socket::{SocketId, SocketTimer};
use super::wire::Wire;
use super::wire::domain_message::{BroadcastId, DomainMessage, Payload};
use super::wire::handshake::{self, hello};
use super::*;
use crate::node::{Answer, ClusterView, Connection, Context, Effect, Event, Finding, NodeId, Protocol, start, step};
use crate::wire::domain_message::TEXT_CHARS_MAX;
use consensus_lab_testing::bench::{answer, roster, rules_without, timers};

const PEER: NodeId = NodeId(1);
const OVER: Connection = Connection { dialler: NodeId(0), attempt: 0 };

/// A harness that drives one node of a two-node cluster.
struct Bench {
    ctx: Context<Pocket>,
    state: State<NullSink>,
}

impl Bench {
    fn new(off: &[&str]) -> Self {
        let ctx = Context::from_settings(
            NodeId(0),
            Arc::from([]),
            Arc::new(roster(2)),
            rules_without(off),
            ParamsOf::default(),
        );
        let state = start(&ctx, &<Pocket as Protocol>::Durable::default()).0;
        Self { ctx, state }
    }

    /// A node with an open socket to the other node.
    fn open(off: &[&str]) -> Self {
        let mut bench = Self::new(off);
        bench.order(Order::Open { to: Some(PEER), kind: request::WantedKind::Outbound });
        bench.event(Event::Connected { peer: PEER, over: OVER });
        let bytes = hello(PEER, &bench.ctx.roster, OVER);
        bench.wire(Wire::Bytes { at: 0, bytes: bytes.as_slice().into() });
        bench
    }

    fn event(&mut self, event: Event<Pocket>) -> Vec<Effect<Pocket>> {
        let (state, effects) = step(&self.ctx, self.state.clone(), event);
        self.state = state;
        assert!(self.state.net.is_within_bounds());
        effects.into_iter().collect()
    }

    fn wire(&mut self, wire: Wire) -> Vec<Effect<Pocket>> {
        self.event(Event::Message { from: PEER, over: Some(OVER), message: wire })
    }

    fn order(&mut self, order: Order) -> Vec<Effect<Pocket>> {
        self.event(Event::Request(Request::Net(order)))
    }
}

/// The ids of the properties that a node with an open socket violates after an edit of its network module.
pub(crate) fn violated_after(edit: impl FnOnce(&mut net::Net)) -> Vec<&'static str> {
    let Bench { ctx, mut state } = Bench::open(&[]);
    edit(&mut state.net);
    let cluster = ClusterView {
        running: vec![(ctx.me, &state)],
        reaches: &|_, _| true,
        seen: &Observer::default(),
        roster: &ctx.roster,
        rules: &ctx.rules,
        params: &ctx.params,
        since: None,
        groups: OnceCell::new(),
    };
    let violated = Pocket::properties().iter().filter(|it| matches!((it.check)(&cluster), Finding::Broken { .. }));
    violated.map(|property| property.id).collect()
}

fn refused(sentence: &str) -> Option<Answer> {
    Some(Answer::Failed(sentence.to_owned()))
}

fn done(words: &str) -> Option<Answer> {
    Some(Answer::Done(words.to_owned()))
}

#[test]
fn oversized_command_is_refused_even_without_the_parser() {
    let long = || "x".repeat(TEXT_CHARS_MAX + 1);
    let orders = [
        Order::Fill { to: PEER, bytes: FILL_BYTES_MAX + 1 },
        Order::Fill { to: PEER, bytes: u32::MAX },
        Order::Flood { to: PEER, count: PACKETS_MAX + 1 },
        Order::Flood { to: PEER, count: u32::MAX },
        Order::Raw { to: PEER, bytes: vec![0; RAW_BYTES_MAX + 1] },
        Order::Transmit { to: PEER, text: long() },
        Order::Ask { to: PEER, text: long() },
        Order::Broadcast { text: long() },
    ];
    for order in orders {
        let mut bench = Bench::open(&[]);
        let before = bench.state.net.sockets().map(|pooled| pooled.socket.clone()).collect::<Vec<_>>();
        let effects = bench.order(order.clone());
        assert_eq!(answer(&effects), refused("The request exceeds the size limit."));
        assert!(before.iter().eq(bench.state.net.sockets().map(|pooled| &pooled.socket)), "nothing is written");
    }
    let mut bench = Bench::open(&[]);
    let effects = bench.event(Event::Request(Request::Inner(Send { to: PEER, text: long() })));
    assert_eq!(answer(&effects), refused("The text is too long."));
}

#[test]
fn the_largest_orders_are_carried_out() {
    let text = || "x".repeat(TEXT_CHARS_MAX);
    for order in [
        Order::Fill { to: PEER, bytes: FILL_BYTES_MAX },
        Order::Flood { to: PEER, count: PACKETS_MAX },
        Order::Raw { to: PEER, bytes: vec![0; RAW_BYTES_MAX] },
        Order::Transmit { to: PEER, text: text() },
    ] {
        let mut bench = Bench::open(&[]);
        bench.wire(Wire::Credit { upto: 1 << 24 });
        let sent = bench.order(order.clone()).iter().filter(|effect| matches!(effect, Effect::Send { .. })).count();
        assert!(sent > 0, "{order:?}");
    }
}

#[test]
fn a_write_is_answered_when_the_link_has_taken_it() {
    let mut bench = Bench::open(&[]);
    assert_eq!(answer(&bench.order(Order::Fill { to: PEER, bytes: 10 })), None, "the peer has granted nothing yet");
    assert_eq!(answer(&bench.order(Order::Raw { to: PEER, bytes: vec![1, 2, 3] })), None);
    assert_eq!(answer(&bench.order(Order::Flood { to: PEER, count: 3 })), None);
    let effects = bench.wire(Wire::Credit { upto: 65_536 });
    let said: Vec<String> = effects
        .iter()
        .filter_map(|effect| match effect {
            Effect::Reply { answer: Answer::Done(said), .. } => Some(said.clone()),
            _ => None,
        })
        .collect();
    assert_eq!(said, ["wrote 10", "wrote 3", "wrote 3"]);
    assert_eq!(answer(&bench.order(Order::Transmit { to: PEER, text: "hi".to_owned() })), done("wrote 2"));
    assert_eq!(answer(&bench.order(Order::Flood { to: PEER, count: 0 })), done("wrote 0"));
    assert_eq!(answer(&bench.order(Order::Raw { to: PEER, bytes: Vec::new() })), done("wrote 0"));
}

#[test]
fn failed_write_is_answered_with_an_error() {
    let fill = || Order::Fill { to: PEER, bytes: 10 };
    // The write waits for a socket that never opens.
    let mut bench = Bench::new(&[]);
    assert_eq!(answer(&bench.order(fill())), None);
    let gone = Connection { dialler: NodeId(0), attempt: u16::MAX };
    let effects = bench.event(Event::Disconnected { peer: PEER, over: gone });
    assert_eq!(answer(&effects), refused("There is no socket with this node."));
    // The write waits for credit, and the socket is closed explicitly or loses its link.
    let not_taken = || refused("The socket closed before the data was sent.");
    let mut bench = Bench::open(&["flush_on_close"]);
    bench.order(fill());
    let effects = bench.order(Order::HangUp { to: PEER });
    assert_eq!(answer(&effects), not_taken());
    for order in [fill(), Order::Raw { to: PEER, bytes: vec![1] }, Order::Flood { to: PEER, count: 2 }] {
        let mut bench = Bench::open(&[]);
        bench.order(order);
        assert_eq!(answer(&bench.event(Event::Disconnected { peer: PEER, over: OVER })), not_taken());
    }
    // There is no socket at all.
    let mut bench = Bench::new(&[]);
    assert_eq!(
        answer(&bench.order(Order::Raw { to: PEER, bytes: vec![1] })),
        refused("There is no socket with this node.")
    );
    assert_eq!(
        answer(&bench.order(Order::Fill { to: NodeId(0), bytes: 1 })),
        refused("A node has no socket with itself.")
    );
}

#[test]
fn raw_write_starts_the_keepalive_timer() {
    let starts = |off: &[&str]| {
        let mut bench = Bench::open(off);
        let effects = bench.order(Order::Raw { to: PEER, bytes: vec![1, 2, 3] });
        timers(&effects).iter().any(|(timer, _)| matches!(timer, Timer::Net(NetTimer::Probe(_))))
    };
    assert_eq!((starts(&[]), starts(&["probe_silence"])), (true, false));
}

#[test]
fn orders_that_wait_have_a_bound() {
    let mut bench = Bench::open(&[]);
    let mut answers = Vec::new();
    for _ in 0..WRITES_MAX + WAITING_MAX {
        answers.extend(answer(&bench.order(Order::Fill { to: PEER, bytes: 1 })));
    }
    assert!(answers.len() >= KEPT_MAX && answers.iter().all(|answer| matches!(answer, Answer::Failed(_))));
}

#[test]
fn handshake_timeout_backs_off_and_recovers() {
    let wait = |effects: &[Effect<Pocket>]| {
        timers(effects).into_iter().rev().find_map(|(timer, ms)| match timer {
            Timer::Net(NetTimer::Socket(_, SocketTimer::Opening)) => ms,
            _ => None,
        })
    };
    let mut bench = Bench::new(&[]);
    let mut waits = Vec::new();
    for id in 1..=6 {
        let attempt = u16::try_from(id).expect("it is small");
        waits.extend(wait(&bench.order(Order::Open { to: Some(PEER), kind: request::WantedKind::Outbound })));
        let over = Connection { dialler: NodeId(0), attempt };
        waits.extend(wait(&bench.event(Event::Connected { peer: PEER, over })));
        if id < 6 {
            bench.event(Event::Timer(Timer::Net(NetTimer::Socket(SocketId(id), SocketTimer::Opening))));
            continue;
        }
        let bytes = hello(PEER, &bench.ctx.roster, over);
        let message = Wire::Bytes { at: 0, bytes: bytes.as_slice().into() };
        bench.event(Event::Message { from: PEER, over: Some(over), message });
    }
    assert_eq!(waits, [1, 1, 2, 2, 4, 4, 8, 8, 16, 16, 16, 16].map(|seconds| seconds * 1_000));
    bench.order(Order::HangUp { to: PEER });
    let again = bench.order(Order::Open { to: Some(PEER), kind: request::WantedKind::Outbound });
    assert_eq!(wait(&again), Some(16_000), "a dialler cannot tell whether the acceptor had enough time");
    let over = Connection { dialler: PEER, attempt: 0 };
    bench.event(Event::Connected { peer: PEER, over });
    let message = Wire::Bytes { at: 0, bytes: hello(PEER, &bench.ctx.roster, over).as_slice().into() };
    bench.event(Event::Message { from: PEER, over: Some(over), message });
    bench.order(Order::HangUp { to: PEER });
    let again = bench.order(Order::Open { to: Some(PEER), kind: request::WantedKind::Outbound });
    assert_eq!(wait(&again), Some(8_000), "sixteen seconds sufficed: eight may do, too");
}

/// Extreme numbers in a message cause neither a long step nor unbounded state.
#[test]
fn extreme_numbers_in_messages_keep_steps_bounded() {
    let id = BroadcastId { source: NodeId(u16::MAX), start: u32::MAX, number: u32::MAX };
    let domain = |level, payload| {
        let domain = DomainMessage { level, ..DomainMessage::direct(PEER, NodeId(0), payload).about(id) };
        let body = domain.to_bytes();
        let length = u32::try_from(body.len()).expect("it is short");
        let header = wire::Header { length, is_domain: true, nonce: u32::MAX, ..wire::Header::default() };
        [header.encode().as_slice(), &body].concat()
    };
    let huge_chunk = wire::Header { length: u32::MAX, nonce: u32::MAX, ..wire::Header::default() };
    let bytes = [
        domain(u8::MAX, Payload::Text("x".to_owned())),
        domain(u8::MAX, Payload::Text("x".repeat(TEXT_CHARS_MAX + 1))),
        domain(u8::MAX, Payload::Offer),
        domain(u8::MAX, Payload::Want),
        huge_chunk.encode().to_vec(),
    ];
    let at = u64::try_from(handshake::HELLO_WIRE_BYTES).expect("it is short");
    for bytes in bytes {
        let mut bench = Bench::open(&[]);
        bench.wire(Wire::Bytes { at, bytes: bytes.as_slice().into() });
    }
    for at in [u64::MAX, u64::MAX - 1, 1 << 40] {
        for wire in [Wire::Bytes { at, bytes: [1].into() }, Wire::End { at }, Wire::Credit { upto: at }] {
            Bench::open(&[]).wire(wire);
        }
        for wire in [Wire::Probe { at }, Wire::Alive { upto: at }] {
            Bench::open(&[]).wire(wire);
        }
        let mut bench = Bench::open(&[]);
        bench.wire(Wire::Credit { upto: at });
        assert_eq!(answer(&bench.order(Order::Fill { to: PEER, bytes: 100 })), done("wrote 100"));
    }
    for timer in [NetTimer::Retire(SocketId(9)), NetTimer::Probe(SocketId(9)), NetTimer::CleanUp(id)] {
        Bench::open(&[]).event(Event::Timer(Timer::Net(timer)));
    }
    Bench::open(&[]).event(Event::Timer(Timer::Net(NetTimer::Answer(SocketId(1), u32::MAX))));
}
