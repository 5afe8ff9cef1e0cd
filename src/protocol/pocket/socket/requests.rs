//! The requests of one end that wait for an answer.

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;
use crate::error::SocketError;

use super::output::Output;
use super::types::{Pending, SocketTimer};

/// The most requests of a socket that wait for an answer at a time.
pub const REQUESTS_MAX: usize = 256;

/// The requests of one end. Nonces are counted from 1; 0 stands for none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Requests {
    pub(super) last: u32,
    /// What waits for an answer; `true`: its time is up.
    pub(super) pending: SortedMap<u32, bool>,
}

impl Requests {
    /// The nonce of a new request.
    pub(super) fn begin(&mut self) -> Result<u32, SocketError> {
        if self.pending.len() >= REQUESTS_MAX {
            return Err(SocketError::TooManyRequests);
        }
        loop {
            self.last = self.last.wrapping_add(1);
            if self.last != 0 && !self.pending.contains_key(&self.last) {
                self.pending.insert(self.last, false);
                return Ok(self.last);
            }
        }
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = Pending> + '_ {
        self.pending.iter().map(|(nonce, is_timed_out)| Pending { nonce: *nonce, is_timed_out: *is_timed_out })
    }

    /// The socket closes: nobody will be answered.
    pub(super) fn abandon(&mut self, out: &mut Vec<Output>) {
        for Pending { nonce, is_timed_out } in self.iter() {
            if !is_timed_out {
                out.extend([Output::CancelTimer(SocketTimer::Request(nonce)), Output::Abandoned { nonce }]);
            }
        }
        self.pending = SortedMap::new();
    }
}
