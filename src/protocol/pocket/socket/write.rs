//! The write routine: sends payloads as stream fragments, up to the peer's credit, and flushes the queue on close.

use crate::error::{SocketError, StreamError};
use crate::node::Buggify;
use crate::socket::note::SocketNote;
use crate::wire::chunk_reader::PAYLOAD_BYTES_MAX;
use crate::wire::{Header, Wire};

use super::chunk_writer::Writer;
use super::{CloseCause, Env, Fault, Outgoing, Output, Purpose, Routine, Socket, SocketState, SocketTimer};

/// Maximum number of payloads per socket that are waiting for buffer space.
pub const WRITERS_MAX: usize = 16;

impl Socket {
    /// Writes a payload, queueing it if the buffer is full. Returns the nonce for a request, and otherwise 0.
    ///
    /// # Errors
    /// Fails if the socket is not open, the stream was ended, the peer hung up, the payload is too big, or too many
    /// writers or requests are pending. A later link error fails the socket and is not returned here.
    pub fn write(
        &mut self,
        env: &Env<'_>,
        payload: &[u8],
        what: Outgoing,
        out: &mut Vec<Output>,
    ) -> Result<u32, SocketError> {
        self.check_writable(payload)?;
        let (got, accepted) = (payload.len() as u32, env.params.body_max());
        if env.rules.refuses_to_write(got, accepted) {
            return Err(SocketError::PayloadTooBig { got, accepted });
        }
        let (nonce, is_response) = match what.purpose {
            Purpose::Plain | Purpose::Receipted { .. } => (0, false),
            Purpose::Request { within_ms } => (self.ask(within_ms, env, out)?, false),
            Purpose::Response { nonce } => (nonce, nonce != 0 && env.rules.marks_answers()),
        };
        let Outgoing { is_error, is_domain, encoding, .. } = what;
        let header = Header { encoding, is_error, is_domain, is_response, nonce, ..Header::default() };
        self.counters.packets_out += 1;
        self.enqueue(Some(header), payload, receipt_of(what), env, out);
        Ok(if is_request(what) { nonce } else { 0 })
    }

    /// Writes raw bytes, bypassing the codec, as a hostile peer would. Completion is reported with `receipt`, if given.
    ///
    /// # Errors
    /// The same as for [`write`](Self::write), except those specific to requests and chunk size.
    pub fn write_raw(
        &mut self,
        env: &Env<'_>,
        bytes: &[u8],
        receipt: Option<u32>,
        out: &mut Vec<Output>,
    ) -> Result<(), SocketError> {
        self.check_writable(bytes)?;
        if bytes.is_empty() {
            out.extend(receipt.map(|receipt| Output::Taken { receipt }));
        } else {
            self.enqueue(None, bytes, receipt, env, out);
        }
        Ok(())
    }

    /// Ends the outgoing stream once the queue is drained.
    pub fn end_stream(&mut self, env: &Env<'_>, out: &mut Vec<Output>) {
        if self.state() == SocketState::Open && !self.writing.is_ending {
            self.writing.is_ending = true;
            out.push(Output::Note(SocketNote::EndsStream));
            self.send(env, out);
        }
    }

    fn check_writable(&self, payload: &[u8]) -> Result<(), SocketError> {
        if self.state() != SocketState::Open {
            return Err(SocketError::NotOpen(self.state()));
        }
        if self.writing.is_ending {
            return Err(SocketError::StreamEnded);
        }
        if self.link.is_none() {
            return Err(SocketError::PeerHangUp { inside: false });
        }
        if payload.len() > PAYLOAD_BYTES_MAX as usize {
            let got = u32::try_from(payload.len()).unwrap_or(u32::MAX);
            return Err(SocketError::PayloadTooBig { got, accepted: PAYLOAD_BYTES_MAX });
        }
        if self.writing.writers.len() >= WRITERS_MAX {
            return Err(SocketError::TooManyWriters);
        }
        Ok(())
    }

    fn enqueue(
        &mut self,
        header: Option<Header>,
        payload: &[u8],
        receipt: Option<u32>,
        env: &Env<'_>,
        out: &mut Vec<Output>,
    ) {
        let nonce = header.map_or(0, |header| header.nonce);
        let bytes = payload.len() as u32;
        self.writing.writers.push_back(Writer::new(header, payload, receipt));
        out.push(Output::Note(SocketNote::Writes { nonce, bytes }));
        self.send(env, out);
        if let Some(writer) = self.writing.writers.back() {
            out.push(Output::Note(SocketNote::WriterWaits { nonce, bytes: writer.left() }));
        }
    }

    /// Sends the hello before the write routine starts. The initial credit always covers it.
    pub(super) fn send_first(&mut self, bytes: &[u8], out: &mut Vec<Output>) {
        self.writing.buffer.extend(bytes);
        let piece = self.writing.next_piece(Buggify::default());
        self.counters.bytes_out = self.writing.sent;
        out.extend(piece.map(|(piece, _)| Output::Send(piece)));
    }

    /// Sends queued data, up to the peer's credit.
    fn send(&mut self, env: &Env<'_>, out: &mut Vec<Output>) {
        if self.link.is_none() {
            return;
        }
        loop {
            self.writing.fill(env);
            let Some((piece, receipts)) = self.writing.next_piece(env.buggify) else { break };
            if self.trigger_link_faults(env, out) {
                out.extend(receipts.into_iter().map(|receipt| Output::NotTaken { receipt }));
                return;
            }
            self.counters.bytes_out = self.writing.sent;
            out.push(Output::Send(piece));
            out.extend(receipts.into_iter().map(|receipt| Output::Taken { receipt }));
        }
        if self.writing.is_ending && !self.writing.has_ended && self.writing.is_drained() {
            self.writing.has_ended = true;
            out.push(Output::Send(Wire::End { at: self.writing.sent }));
            if self.state() == SocketState::Open {
                out.push(Output::SetTimer(SocketTimer::Flush, env.params.flush_ms));
            }
        }
    }

    /// Triggers injected link faults, write before flush. Returns whether any fired.
    fn trigger_link_faults(&mut self, env: &Env<'_>, out: &mut Vec<Output>) -> bool {
        let faults = [(Fault::Write, StreamError::Write), (Fault::Flush, StreamError::Flush)];
        let errors = faults.into_iter().filter(|(fault, _)| self.faults.remove(fault)).map(|(_, error)| error);
        let errors: Vec<StreamError> = errors.collect();
        let Some((last, before)) = errors.split_last() else { return false };
        before.iter().for_each(|error| self.store((*error).into(), env, out));
        if self.state() == SocketState::Open {
            self.fail((*last).into(), env, out);
        } else {
            self.store((*last).into(), env, out);
            self.finish_closing(env, out);
        }
        true
    }

    /// Handles credit from the peer. Credit never shrinks, so a lower limit is ignored.
    pub(super) fn take_credit(&mut self, upto: u64, env: &Env<'_>, out: &mut Vec<Output>) {
        self.reset_idle_timer(env, out);
        if upto <= self.writing.granted {
            return;
        }
        self.writing.granted = upto;
        if self.has_routines {
            self.send(env, out);
        }
        if self.state() == SocketState::Closing
            && env.rules.finishes_closing(self.writing.is_drained(), self.writing.is_flushing)
        {
            self.finish_closing(env, out);
        }
    }

    /// Starts closing the write side: sends what the credit allows, then waits to flush the rest or drops it.
    pub(super) fn close_writing(&mut self, cause: CloseCause, env: &Env<'_>, out: &mut Vec<Output>) {
        let waiting = self.writing.waiting();
        if env.rules.sticks_in_closing(waiting) {
            let writers = u32::try_from(waiting).unwrap_or(u32::MAX);
            out.push(Output::Note(SocketNote::CloseIsStuck { writers }));
            return;
        }
        // Writers that have started may finish, so that a payload is sent whole or not at all.
        let released = self.writing.release();
        if released.payloads > 0 {
            out.push(Output::Note(SocketNote::ReleasesWriters(u32::try_from(released.payloads).unwrap_or(u32::MAX))));
            out.push(Output::Lost(u32::try_from(released.of_consensus).unwrap_or(u32::MAX)));
        }
        out.extend(released.receipts.into_iter().map(|receipt| Output::NotTaken { receipt }));
        if self.has_routines && self.link.is_some() && env.rules.flushes(cause) {
            let bytes = u32::try_from(self.writing.queued_bytes()).unwrap_or(u32::MAX);
            if bytes > 0 {
                out.push(Output::Note(SocketNote::Flushes { bytes }));
            }
            self.writing.is_ending = true;
            self.send(env, out);
            if self.state() == SocketState::Closing && !self.writing.is_drained() {
                self.writing.is_flushing = true;
                out.push(Output::SetTimer(SocketTimer::Flush, env.params.flush_ms));
                return;
            }
        }
        self.finish_closing(env, out);
    }

    /// Drops unsent data, ends the stream and closes the link.
    pub(super) fn finish_closing(&mut self, env: &Env<'_>, out: &mut Vec<Output>) {
        if self.state() != SocketState::Closing || env.rules.sticks_in_closing(self.writing.waiting()) {
            return;
        }
        if std::mem::take(&mut self.writing.is_flushing) {
            out.push(Output::CancelTimer(SocketTimer::Flush));
        }
        let dropped = self.writing.drop_all();
        if dropped.bytes > 0 {
            out.push(Output::Note(SocketNote::DropsQueued { bytes: u32::try_from(dropped.bytes).unwrap_or(u32::MAX) }));
            out.push(Output::Lost(u32::try_from(dropped.of_consensus).unwrap_or(u32::MAX)));
        }
        out.extend(dropped.receipts.into_iter().map(|receipt| Output::NotTaken { receipt }));
        let is_whole = self.link.is_some() && self.cause.is_some_and(CloseCause::leaves_link_whole);
        if self.has_routines && is_whole && !self.writing.has_ended {
            self.writing.has_ended = true;
            out.push(Output::Send(Wire::End { at: self.writing.sent }));
        }
        if self.has_routines {
            out.push(Output::Note(SocketNote::RoutineStops(Routine::Write)));
        }
        self.ends(out);
    }
}

fn receipt_of(what: Outgoing) -> Option<u32> {
    if let Purpose::Receipted { receipt } = what.purpose { Some(receipt) } else { None }
}

fn is_request(what: Outgoing) -> bool {
    matches!(what.purpose, Purpose::Request { .. })
}
