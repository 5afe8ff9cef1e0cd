//! Tests of the write routine.

use super::super::{CloseCause, Fault, Outgoing, Output, Purpose, SocketState, SocketTimer, WRITERS_MAX, WriteRoutine};
use super::fixture::{ACCEPTOR, DIALLER, Pair, switched};
use crate::error::{Class, SocketError, StreamError};
use crate::params::Params;
use crate::rules::Rules;
use crate::socket::note::SocketNote;
use crate::wire::Wire;
use crate::wire::chunk_reader::PAYLOAD_BYTES_MAX;

fn small() -> Params {
    Params { buffer_bytes: 32, write_buffer_bytes: 48, window_bytes: 128, ..Params::default() }
}

#[test]
fn concurrent_writes_do_not_interleave() {
    let mut pair = Pair::open(Rules::default(), small());
    let payloads = [0, 1, 2].map(|writer: u8| [b'a' + writer; 100]);
    payloads.iter().for_each(|payload| pair.write_plain(DIALLER, payload));
    payloads.iter().for_each(|payload| pair.write_plain(DIALLER, &payload[..7]));
    assert!(pair.socket(DIALLER).waiting_writers() > 3);
    pair.run();
    let expected = payloads.iter().map(|payload| &payload[..]).chain(payloads.iter().map(|payload| &payload[..7]));
    assert!(pair.ends[ACCEPTOR].sink.iter().map(|packet| &packet.body[..]).eq(expected));
    assert_eq!((pair.socket(DIALLER).queued_bytes(), pair.socket(DIALLER).waiting_writers()), (0, 0));
}

#[test]
fn writer_queue_is_bounded() {
    let mut pair = Pair::open(Rules::default(), small());
    pair.ends[ACCEPTOR].sink_max = 0;
    pair.write_plain(DIALLER, &[0; 1_000]);
    (1..WRITERS_MAX).for_each(|_| pair.write_plain(DIALLER, b"x"));
    let full = pair.write(DIALLER, b"y", Purpose::Request { within_ms: 400 });
    assert_eq!(full, Err(SocketError::TooManyWriters));
    assert!(SocketError::TooManyWriters.class() == Class::Operation && pair.states() == [SocketState::Open; 2]);
    assert_eq!(pair.socket(DIALLER).pending().count(), 0, "a request that was refused does not wait");
    pair.ends[ACCEPTOR].sink_max = 100;
    pair.run();
    assert_eq!(pair.sink(ACCEPTOR).len(), WRITERS_MAX);
}

#[test]
fn of_a_write_error_and_a_flush_error_the_first_is_kept() {
    let run = |rules: Rules, faults: &[Fault]| {
        let mut pair = Pair::open(rules, Params::default());
        faults.iter().for_each(|fault| pair.fail_next(DIALLER, *fault));
        pair.write_plain(DIALLER, b"lost");
        assert!(pair.life(DIALLER).ends_with("open errored closing closed"), "{}", pair.life(DIALLER));
        assert_eq!(pair.events(DIALLER), ["opened", "closed"]);
        assert_eq!(pair.socket(DIALLER).write_routine(), WriteRoutine::Stopped);
        assert!(!pair.ends[DIALLER].sent.iter().any(|wire| matches!(wire, Wire::Bytes { .. } | Wire::End { .. })));
        pair.socket(DIALLER).first_error()
    };
    let [write, flush] = [StreamError::Write, StreamError::Flush].map(|broken| Some(SocketError::from(broken)));
    assert_eq!(run(Rules::default(), &[Fault::Write]), write);
    assert_eq!(run(Rules::default(), &[Fault::Flush]), flush);
    assert_eq!(run(Rules::default(), &[Fault::Flush, Fault::Write]), write);
    assert_eq!(run(switched("keep_first_error", false), &[Fault::Write, Fault::Flush]), flush);
}

#[test]
fn the_writer_refuses_what_no_reader_accepts() {
    let mut rules = switched("split_payloads", false);
    let place = <Rules as crate::node::RuleSet>::find("check_at_writer").expect("there is such a rule");
    crate::node::RuleSet::switch(&mut rules, place, true);
    let mut pair = Pair::open(rules, Params::default());
    let refused = pair.write(DIALLER, &[0; 4_088], Purpose::Plain);
    assert_eq!(refused, Err(SocketError::PayloadTooBig { got: 4_088, accepted: 4_087 }));
    pair.write_plain(DIALLER, &[0; 4_087]);
    pair.run();
    assert_eq!((pair.sink(ACCEPTOR).len(), pair.socket(DIALLER).counters().packets_out), (1, 1));
    // The payload limit applies under any rules.
    let mut pair = Pair::open(Rules::default(), Params::default());
    let too_big = vec![0; PAYLOAD_BYTES_MAX as usize + 1];
    assert!(matches!(pair.write(DIALLER, &too_big, Purpose::Plain), Err(SocketError::PayloadTooBig { .. })));
    pair.write_plain(DIALLER, &too_big[1..]);
    pair.run();
    assert!(pair.ends[ACCEPTOR].sink.iter().map(|packet| packet.body.len()).eq([PAYLOAD_BYTES_MAX as usize]));
}

#[test]
fn nothing_is_written_to_a_socket_that_is_not_open_or_has_ended_its_stream() {
    let mut pair = Pair::new(Rules::default(), Params::default());
    let refused = pair.write(DIALLER, b"x", Purpose::Plain);
    assert_eq!(refused, Err(SocketError::NotOpen(SocketState::Opening)));
    let mut pair = Pair::open(Rules::default(), Params::default());
    pair.act(DIALLER, |socket, env, out| socket.end_stream(env, out));
    assert_eq!(pair.write(DIALLER, b"x", Purpose::Plain), Err(SocketError::StreamEnded));
    pair.run();
    assert_eq!(pair.write(ACCEPTOR, b"x", Purpose::Plain), Err(SocketError::NotOpen(SocketState::Closed)));
}

#[test]
fn writer_respects_credit_and_credit_never_shrinks() {
    let mut pair = Pair::open(Rules::default(), small());
    pair.ends[ACCEPTOR].sink_max = 0;
    pair.hand(DIALLER, Wire::Credit { upto: 500 });
    pair.hand(DIALLER, Wire::Credit { upto: 0 });
    pair.write_plain(DIALLER, &[0; 1_000]);
    assert_eq!(pair.socket(DIALLER).counters().bytes_out, 500);
    assert!(matches!(pair.ends[DIALLER].log.last(), Some(Output::Note(SocketNote::WriterWaits { .. }))));
    // The reader enforces the credit that it actually granted.
    pair.run();
    assert_eq!(pair.socket(ACCEPTOR).first_error(), Some(StreamError::Overrun.into()));
}

#[test]
fn each_end_has_its_own_window() {
    let mut pair = Pair::new(Rules::default(), Params::default());
    let [_, acceptor] = Pair::new(Rules::default(), small()).ends;
    pair.ends[ACCEPTOR] = acceptor;
    pair.link();
    pair.run();
    pair.ends[ACCEPTOR].sink_max = 0;
    pair.write_plain(DIALLER, &[0; 1_000]);
    pair.write_plain(ACCEPTOR, &[0; 1_000]);
    assert_eq!([DIALLER, ACCEPTOR].map(|end| pair.socket(end).counters().bytes_out), [98 + 128, 98 + 1_009]);
    pair.run();
    pair.ends[ACCEPTOR].sink_max = 1;
    pair.read(ACCEPTOR);
    pair.run();
    assert_eq!([DIALLER, ACCEPTOR].map(|end| pair.ends[end].sink.len()), [1, 1]);
    assert_eq!([DIALLER, ACCEPTOR].map(|end| pair.socket(end).first_error()), [None, None]);
}

/// The completed writes in order, each with its receipt and whether the link accepted it.
fn completions(pair: &Pair, end: usize) -> Vec<(u32, bool)> {
    let completions = |output: &Output| match output {
        Output::Taken { receipt } => Some((*receipt, true)),
        Output::NotTaken { receipt } => Some((*receipt, false)),
        _ => None,
    };
    pair.ends[end].log.iter().filter_map(completions).collect()
}

fn write_tracked(pair: &mut Pair, receipt: u32, bytes: usize) {
    pair.write(DIALLER, &vec![b'x'; bytes], Purpose::Receipted { receipt }).expect("the socket is open");
}

#[test]
fn write_completes_when_its_last_byte_is_sent() {
    let mut pair = Pair::open(Rules::default(), small());
    pair.ends[ACCEPTOR].sink_max = 0;
    let granted = pair.socket(DIALLER).counters().bytes_out + 30;
    pair.hand(DIALLER, Wire::Credit { upto: granted });
    // The hello has used part of the 128-byte window, and each payload adds a nine-byte header.
    let before = completions(&pair, DIALLER).len();
    (1..=3).for_each(|receipt| write_tracked(&mut pair, receipt, 10));
    let sent = pair.socket(DIALLER).counters().bytes_out;
    let mut upto = sent;
    while completions(&pair, DIALLER).len() < before + 3 {
        upto += 1;
        let had = completions(&pair, DIALLER);
        pair.hand(DIALLER, Wire::Credit { upto });
        let out = pair.socket(DIALLER).counters().bytes_out;
        for (receipt, _) in &completions(&pair, DIALLER)[had.len()..] {
            let end = sent.max(granted) + u64::from(*receipt) * 19;
            assert!(out <= end, "write {receipt} completes at byte {out}");
        }
        assert!(upto < 1_000, "a write never completes");
    }
    assert_eq!(completions(&pair, DIALLER), [(1, true), (2, true), (3, true)]);
    assert_eq!(pair.socket(DIALLER).queued_bytes(), 0, "the queue is empty when the last write completes");
}

#[test]
fn released_or_dropped_write_is_reported_once() {
    // The first write is sent, the second is in progress, and the third is blocked on a full buffer.
    let waiting = |rules: Rules| {
        let mut pair = Pair::open(rules, small());
        pair.ends[ACCEPTOR].sink_max = 0;
        pair.run();
        write_tracked(&mut pair, 1, 10);
        write_tracked(&mut pair, 2, 300);
        write_tracked(&mut pair, 3, 10);
        assert_eq!(completions(&pair, DIALLER), [(1, true)]);
        pair
    };
    let mut pair = waiting(Rules::default());
    pair.close(DIALLER, CloseCause::ByUser);
    assert_eq!(completions(&pair, DIALLER), [(1, true), (3, false)], "a writer that has not started is released");
    pair.ends[ACCEPTOR].sink_max = 100;
    pair.run();
    pair.read(ACCEPTOR);
    pair.run();
    assert_eq!(completions(&pair, DIALLER), [(1, true), (3, false), (2, true)], "a writer that has started finishes");
    let mut pair = waiting(Rules::default());
    pair.close(DIALLER, CloseCause::ByUser);
    pair.timer(DIALLER, SocketTimer::Flush);
    assert_eq!(completions(&pair, DIALLER), [(1, true), (3, false), (2, false)], "the peer takes nothing more");
    let mut pair = waiting(switched("flush_on_close", false));
    pair.close(DIALLER, CloseCause::ByUser);
    assert_eq!(completions(&pair, DIALLER), [(1, true), (3, false), (2, false)]);
}

#[test]
fn link_failure_fails_the_write() {
    for fault in [Fault::Write, Fault::Flush] {
        let mut pair = Pair::open(Rules::default(), Params::default());
        pair.fail_next(DIALLER, fault);
        write_tracked(&mut pair, 7, 10);
        assert_eq!(completions(&pair, DIALLER), [(7, false)], "{fault:?}");
    }
    let mut pair = Pair::open(Rules::default(), Params::default());
    pair.act(DIALLER, |socket, env, out| socket.write_raw(env, b"raw", Some(9), out)).expect("it is open");
    pair.act(DIALLER, |socket, env, out| socket.write_raw(env, b"", Some(10), out)).expect("it is open");
    assert_eq!(completions(&pair, DIALLER), [(9, true), (10, true)]);
}

/// The number of consensus payloads that the dialler reported as lost on closing.
fn lost(pair: &Pair) -> u32 {
    let lost = |output: &Output| if let Output::Lost(payloads) = output { *payloads } else { 0 };
    pair.ends[DIALLER].log.iter().map(lost).sum()
}

#[test]
fn only_unsent_consensus_payloads_count_as_lost() {
    let write = |pair: &mut Pair, bytes: usize, is_domain: bool, purpose: Purpose| {
        let what = Outgoing { is_domain, purpose, ..Outgoing::default() };
        pair.act(DIALLER, |socket, env, out| socket.write(env, &vec![0; bytes], what, out))
            .expect("the socket is open");
    };
    let ask = Purpose::Request { within_ms: 400 };
    // Each case is a list of writes and the expected loss count. Raw payloads and requests do not count.
    type Payload = (usize, bool, Purpose);
    let cases: [(&[Payload], u32); 6] = [
        (&[(300, true, Purpose::Plain)], 1),
        (&[(300, false, Purpose::Plain)], 0),
        (&[(300, true, ask)], 0),
        (&[(1, true, Purpose::Plain), (300, true, Purpose::Plain)], 1),
        (&[(300, true, Purpose::Plain), (1, true, Purpose::Plain), (1, false, Purpose::Plain)], 2),
        (&[(300, false, Purpose::Plain), (1, true, ask), (1, true, Purpose::Plain)], 1),
    ];
    for (writes, expected) in cases {
        let mut pair = Pair::open(switched("flush_on_close", false), small());
        pair.ends[ACCEPTOR].sink_max = 0;
        pair.run();
        writes.iter().for_each(|(bytes, is_domain, purpose)| write(&mut pair, *bytes, *is_domain, *purpose));
        pair.close(DIALLER, CloseCause::ByUser);
        assert_eq!(lost(&pair), expected, "{writes:?}");
    }
    // A payload is lost if its last byte is still buffered when the window is full, but not if that byte was sent.
    for (window, expected) in [(19, 0), (18, 1)] {
        let mut pair = Pair::open(switched("flush_on_close", false), Params::default());
        let sent = pair.socket(DIALLER).counters().bytes_out;
        pair.ends[DIALLER].socket.writing.granted = sent + window;
        write(&mut pair, 10, true, Purpose::Plain);
        pair.close(DIALLER, CloseCause::ByUser);
        assert_eq!(lost(&pair), expected, "{window}");
    }
}
