//! Per-socket sizes and timeouts. The network module's limits are in `limits`.

use serde::{Deserialize, Serialize};

use crate::node::{ParamError, ParamInfo, ParamSet, read_number, read_time_ms, write_duration_ms};

use super::limits::Limits;
use super::rules::OFFER_DOUBLINGS_MAX;
use super::wire::HEADER_BYTES;

/// The parameter values.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Params {
    /// Maximum size of a chunk, including its header.
    pub buffer_bytes: u32,
    /// Maximum number of unread bytes that a peer may send. Fixed for a socket when it opens.
    pub window_bytes: u32,
    /// Maximum number of encoded bytes queued for the link. Fixed for a socket when it opens.
    pub write_buffer_bytes: u32,
    /// How long a request waits for its response.
    pub request_ms: u32,
    /// Time limit for dialling a socket, and separately for authenticating it.
    pub handshake_ms: u32,
    /// How long a closing socket tries to flush its queue.
    pub flush_ms: u32,
    /// How long a socket stays open without receiving anything; 0 disables the timeout.
    pub idle_ms: u32,
    /// The network module's limits.
    pub limits: Limits,
}

impl Default for Params {
    fn default() -> Self {
        Self {
            buffer_bytes: 4_096,
            window_bytes: 65_536,
            write_buffer_bytes: 65_536,
            request_ms: 400,
            handshake_ms: 1_000,
            flush_ms: 1_000,
            idle_ms: 0,
            limits: Limits::default(),
        }
    }
}

impl Params {
    /// Maximum size of a chunk's body, in bytes.
    pub fn body_max(&self) -> u32 {
        self.buffer_bytes.saturating_sub(HEADER_BYTES)
    }

    /// Maximum time to recover after the last fault: to detect a dead peer, redial, complete the handshake and offer
    /// missed broadcasts again.
    pub fn recovery_ms(&self) -> u64 {
        let offer_ms = u64::from(self.limits.clean_up_ms) << OFFER_DOUBLINGS_MAX;
        u64::from(self.limits.silence_ms) + 2 * u64::from(self.handshake_ms) + offer_ms
    }
}

/// The unit of a numeric parameter.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Unit {
    Bytes,
    Ms,
}

struct Number {
    id: &'static str,
    title: &'static str,
    help: &'static str,
    unit: Unit,
    least: u32,
    most: u32,
    place: fn(&mut Params) -> &mut u32,
}

/// The maximum of `buffer_size`: the largest possible chunk, including its header.
pub const BUFFER_BYTES_MAX: u32 = 1 << 20;
const BYTES_MAX: u32 = 1 << 24;
const TIME_MAX_MS: u32 = 600_000;

const NUMBERS: [Number; 7] = [
    Number {
        id: "buffer_size",
        title: "Buffer size",
        help: "Maximum size of a chunk in bytes, including its nine-byte header.",
        unit: Unit::Bytes,
        least: 16,
        most: BUFFER_BYTES_MAX,
        place: |params| &mut params.buffer_bytes,
    },
    Number {
        id: "receive_window",
        title: "Receive window",
        help: "Maximum number of unread bytes that a peer may send. It is announced and fixed when a socket opens.",
        unit: Unit::Bytes,
        least: 128,
        most: BYTES_MAX,
        place: |params| &mut params.window_bytes,
    },
    Number {
        id: "write_buffer",
        title: "Write buffer",
        help: "Maximum number of encoded bytes queued for sending before writers block. It is fixed when a socket \
               opens.",
        unit: Unit::Bytes,
        least: 16,
        most: BYTES_MAX,
        place: |params| &mut params.write_buffer_bytes,
    },
    Number {
        id: "request_timeout",
        title: "Request timeout",
        help: "How long a request waits for its response.",
        unit: Unit::Ms,
        least: 1,
        most: TIME_MAX_MS,
        place: |params| &mut params.request_ms,
    },
    Number {
        id: "handshake_timeout",
        title: "Handshake timeout",
        help: "Time limit for dialling a socket, and separately for authenticating it.",
        unit: Unit::Ms,
        least: 1,
        most: TIME_MAX_MS,
        place: |params| &mut params.handshake_ms,
    },
    Number {
        id: "flush_timeout",
        title: "Flush timeout",
        help: "How long a closing socket tries to flush its queue.",
        unit: Unit::Ms,
        least: 1,
        most: TIME_MAX_MS,
        place: |params| &mut params.flush_ms,
    },
    Number {
        id: "idle_timeout",
        title: "Idle timeout",
        help: "How long a socket stays open after the last byte that it received. 0 disables the timeout.",
        unit: Unit::Ms,
        least: 0,
        most: TIME_MAX_MS,
        place: |params| &mut params.idle_ms,
    },
];

impl Unit {
    fn word(self) -> &'static str {
        match self {
            Self::Bytes => "bytes",
            Self::Ms => "ms",
        }
    }

    /// Parses a value and checks it against inclusive bounds.
    fn read(self, id: &'static str, value: &str, bounds: (u32, u32)) -> Result<u32, ParamError> {
        match self {
            Self::Bytes => read_number(id, value, bounds),
            Self::Ms => read_time_ms(id, value, bounds),
        }
    }

    fn write(self, value: u32) -> String {
        match self {
            Self::Bytes => value.to_string(),
            Self::Ms => write_duration_ms(value.into()),
        }
    }
}

impl ParamSet for Params {
    fn infos(&self) -> Vec<ParamInfo> {
        let mut own = self.clone();
        let info = |&Number { id, title, help, unit, place, .. }: &Number| {
            let value = unit.write(*place(&mut own));
            ParamInfo { id, title, help, unit: unit.word(), value, choices: &[] }
        };
        NUMBERS.iter().map(info).chain(self.limits.infos()).collect()
    }

    fn set(&mut self, id: &str, value: &str) -> Result<(), ParamError> {
        let Some(number) = NUMBERS.iter().find(|number| number.id == id) else { return self.limits.set(id, value) };
        let Number { id, unit, least, most, place, .. } = *number;
        *place(self) = unit.read(id, value, (least, most))?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parameters_round_trip() {
        let mut params = Params { buffer_bytes: 16, idle_ms: 2_500, ..Params::default() };
        for info in Params::default().infos() {
            params.set(info.id, &info.value).expect(info.id);
        }
        assert_eq!(params, Params::default());
        assert_eq!((params.body_max(), params.request_ms), (4_087, 400), "as the first implementation has them");
    }

    #[test]
    fn a_bad_value_changes_nothing_and_says_what_is_expected() {
        let mut params = Params::default();
        for (id, value) in [("buffer_size", "15"), ("receive_window", "-1"), ("request_timeout", "0"), ("idle", "1s")] {
            assert!(params.set(id, value).is_err(), "{id}={value}");
        }
        let error = params.set("handshake_timeout", "1h").expect_err("an hour is too long");
        assert!(error.to_string().contains("from 1ms to 600s"), "{error}");
        assert_eq!(params, Params::default());
    }
}
