//! What a writer's payloads become.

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

/// P-18.
#[test]
fn writers_at_once_come_one_after_the_other() {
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
fn a_line_of_writers_has_an_end() {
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

/// P-19.
#[test]
fn of_a_write_error_and_a_flush_error_the_first_is_kept() {
    let run = |rules: Rules, faults: &[Fault]| {
        let mut pair = Pair::open(rules, Params::default());
        faults.iter().for_each(|fault| pair.fail_next(DIALLER, *fault));
        pair.write_plain(DIALLER, b"lost");
        assert!(pair.life(DIALLER).ends_with("open errored closing closed"), "{}", pair.life(DIALLER));
        assert_eq!(pair.told(DIALLER), ["opened", "closed"]);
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
    let place = <Rules as crate::node::RuleBook>::find("check_at_writer").expect("there is such a rule");
    crate::node::RuleBook::switch(&mut rules, place, true);
    let mut pair = Pair::open(rules, Params::default());
    let refused = pair.write(DIALLER, &[0; 4_088], Purpose::Plain);
    assert_eq!(refused, Err(SocketError::PayloadTooBig { got: 4_088, accepted: 4_087 }));
    pair.write_plain(DIALLER, &[0; 4_087]);
    pair.run();
    assert_eq!((pair.sink(ACCEPTOR).len(), pair.socket(DIALLER).counters().packets_out), (1, 1));
    // No rule lets a payload pass the bound.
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
fn a_writer_goes_as_far_as_the_reader_says_and_what_was_granted_stays_granted() {
    let mut pair = Pair::open(Rules::default(), small());
    pair.ends[ACCEPTOR].sink_max = 0;
    pair.hand(DIALLER, Wire::Credit { upto: 500 });
    pair.hand(DIALLER, Wire::Credit { upto: 0 });
    pair.write_plain(DIALLER, &[0; 1_000]);
    assert_eq!(pair.socket(DIALLER).counters().bytes_out, 500);
    assert!(matches!(pair.ends[DIALLER].log.last(), Some(Output::Note(SocketNote::WriterWaits { .. }))));
    // A reader holds its peer to what it granted itself.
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

/// Which writers heard that the link took what they wrote (`true`), or that it will not, in order.
fn heard(pair: &Pair, end: usize) -> Vec<(u32, bool)> {
    let heard = |output: &Output| match output {
        Output::Taken { receipt } => Some((*receipt, true)),
        Output::NotTaken { receipt } => Some((*receipt, false)),
        _ => None,
    };
    pair.ends[end].log.iter().filter_map(heard).collect()
}

fn tell(pair: &mut Pair, receipt: u32, bytes: usize) {
    pair.write(DIALLER, &vec![b'x'; bytes], Purpose::Told { receipt }).expect("the socket is open");
}

#[test]
fn a_writer_hears_when_the_link_has_taken_its_last_byte_and_not_before() {
    let mut pair = Pair::open(Rules::default(), small());
    pair.ends[ACCEPTOR].sink_max = 0;
    let granted = pair.socket(DIALLER).counters().bytes_out + 30;
    pair.hand(DIALLER, Wire::Credit { upto: granted });
    // Of a window of 128 bytes the hello has taken its part; what follows comes with its header of nine.
    let before = heard(&pair, DIALLER).len();
    (1..=3).for_each(|receipt| tell(&mut pair, receipt, 10));
    let sent = pair.socket(DIALLER).counters().bytes_out;
    let mut upto = sent;
    while heard(&pair, DIALLER).len() < before + 3 {
        upto += 1;
        let had = heard(&pair, DIALLER);
        pair.hand(DIALLER, Wire::Credit { upto });
        let out = pair.socket(DIALLER).counters().bytes_out;
        for (receipt, _) in &heard(&pair, DIALLER)[had.len()..] {
            let end = sent.max(granted) + u64::from(*receipt) * 19;
            assert!(out <= end, "writer {receipt} hears at byte {out}");
        }
        assert!(upto < 1_000, "somebody never hears");
    }
    assert_eq!(heard(&pair, DIALLER), [(1, true), (2, true), (3, true)]);
    assert_eq!(pair.socket(DIALLER).queued_bytes(), 0, "the last byte is out when the last writer hears");
}

#[test]
fn who_is_let_go_or_dropped_hears_so_once() {
    // The first is taken, the second is under way, the third waits behind a full buffer.
    let waiting = |rules: Rules| {
        let mut pair = Pair::open(rules, small());
        pair.ends[ACCEPTOR].sink_max = 0;
        pair.run();
        tell(&mut pair, 1, 10);
        tell(&mut pair, 2, 300);
        tell(&mut pair, 3, 10);
        assert_eq!(heard(&pair, DIALLER), [(1, true)]);
        pair
    };
    let mut pair = waiting(Rules::default());
    pair.close(DIALLER, CloseCause::ByUser);
    assert_eq!(heard(&pair, DIALLER), [(1, true), (3, false)], "who has not begun is let go");
    pair.ends[ACCEPTOR].sink_max = 100;
    pair.run();
    pair.read(ACCEPTOR);
    pair.run();
    assert_eq!(heard(&pair, DIALLER), [(1, true), (3, false), (2, true)], "who has begun is sent to the end");
    let mut pair = waiting(Rules::default());
    pair.close(DIALLER, CloseCause::ByUser);
    pair.timer(DIALLER, SocketTimer::Flush);
    assert_eq!(heard(&pair, DIALLER), [(1, true), (3, false), (2, false)], "the peer takes nothing more");
    let mut pair = waiting(switched("flush_on_close", false));
    pair.close(DIALLER, CloseCause::ByUser);
    assert_eq!(heard(&pair, DIALLER), [(1, true), (3, false), (2, false)]);
}

#[test]
fn whom_a_broken_link_leaves_hears_so() {
    for fault in [Fault::Write, Fault::Flush] {
        let mut pair = Pair::open(Rules::default(), Params::default());
        pair.fail_next(DIALLER, fault);
        tell(&mut pair, 7, 10);
        assert_eq!(heard(&pair, DIALLER), [(7, false)], "{fault:?}");
    }
    let mut pair = Pair::open(Rules::default(), Params::default());
    pair.act(DIALLER, |socket, env, out| socket.write_raw(env, b"raw", Some(9), out)).expect("it is open");
    pair.act(DIALLER, |socket, env, out| socket.write_raw(env, b"", Some(10), out)).expect("it is open");
    assert_eq!(heard(&pair, DIALLER), [(9, true), (10, true)]);
}

/// What of the consensus' payloads an end says is lost when it closes.
fn lost(pair: &Pair) -> u32 {
    let lost = |output: &Output| if let Output::Lost(payloads) = output { *payloads } else { 0 };
    pair.ends[DIALLER].log.iter().map(lost).sum()
}

#[test]
fn only_payloads_of_the_consensus_that_have_not_wholly_gone_out_are_lost() {
    let write = |pair: &mut Pair, bytes: usize, is_domain: bool, purpose: Purpose| {
        let what = Outgoing { is_domain, purpose, ..Outgoing::default() };
        pair.act(DIALLER, |socket, env, out| socket.write(env, &vec![0; bytes], what, out))
            .expect("the socket is open");
    };
    let ask = Purpose::Request { within_ms: 400 };
    // What is written, and how many payloads are lost: a raw one, an answer that is asked for and a person's bytes are
    // none.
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
    // A payload whose last byte is in the buffer when the window is full is lost, too, and one whose last byte is out
    // is not.
    for (window, expected) in [(19, 0), (18, 1)] {
        let mut pair = Pair::open(switched("flush_on_close", false), Params::default());
        let sent = pair.socket(DIALLER).counters().bytes_out;
        pair.ends[DIALLER].socket.writing.granted = sent + window;
        write(&mut pair, 10, true, Purpose::Plain);
        pair.close(DIALLER, CloseCause::ByUser);
        assert_eq!(lost(&pair), expected, "{window}");
    }
}
