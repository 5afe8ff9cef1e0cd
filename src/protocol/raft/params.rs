//! Raft's timeouts and size limits. The defaults follow raft-conference and are slow enough to watch.

use serde::{Deserialize, Serialize};

use crate::node::{ParamError, ParamInfo, ParamSet, read_choice, read_number, read_time_ms, write_duration_ms};

use super::message::ENTRIES_MAX;

/// Minimum and maximum of a duration parameter.
const TIME_MS: (u32, u32) = (1, 600_000);
/// Upper bound of the snapshot threshold.
const COMPACT_MAX: u32 = 1_000_000;
/// Upper bound of the pipeline window.
const WINDOW_MAX: u32 = 256;

/// Raft's parameters. Durations are in milliseconds.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Params {
    /// Time between a leader’s heartbeats.
    pub heartbeat_ms: u32,
    /// Minimum time that a follower waits for a leader.
    pub no_leader_ms: u32,
    /// Minimum time that a candidate waits for votes.
    pub election_ms: u32,
    /// Maximum random addition to `no_leader_ms` and `election_ms`.
    pub spread_ms: u32,
    /// Without randomized timeouts, added to both timeouts once for each step of the node's 1-based position.
    pub stagger_ms: u32,
    /// Maximum number of entries in one message.
    pub batch: u32,
    /// Maximum number of messages with entries in flight to one follower.
    pub window: u32,
    /// Number of applied entries in the log that triggers a snapshot.
    pub compact: u32,
    /// Maximum number of snapshot parts in one message.
    pub chunk: u32,
    /// Whether the leader stays in a joint configuration until it receives a `settle` request (§6).
    pub settles_by_hand: bool,
}

impl Default for Params {
    fn default() -> Self {
        Self {
            heartbeat_ms: 3_000,
            no_leader_ms: 4_000,
            election_ms: 500,
            spread_ms: 5_000,
            stagger_ms: 4_000,
            batch: 64,
            window: 16,
            compact: 100,
            chunk: 8,
            settles_by_hand: false,
        }
    }
}

impl Params {
    /// Maximum time to converge after the last fault, in milliseconds. It allows for one election timeout, three split
    /// votes, and two heartbeats to propagate the commit index.
    pub fn convergence_timeout_ms(&self) -> u64 {
        let wait = |least_ms: u32| u64::from(least_ms) + u64::from(self.spread_ms);
        wait(self.no_leader_ms) + 3 * wait(self.election_ms) + 2 * u64::from(self.heartbeat_ms)
    }
}

/// The values of the `settles` parameter: whether a joint configuration is left automatically or on request.
const SETTLES: [(&str, bool); 2] = [("leader", false), ("hand", true)];

/// A numeric parameter: its description (without the value), its field and its bounds.
struct Entry {
    info: ParamInfo,
    field: fn(&mut Params) -> &mut u32,
    bounds: (u32, u32),
}

fn entries() -> [Entry; 9] {
    let entry = |id, title, help, unit, field, bounds| Entry {
        info: ParamInfo { id, title, help, unit, value: String::new(), choices: &[] },
        field,
        bounds,
    };
    let time = |id, title, help, field: fn(&mut Params) -> &mut u32, least| {
        entry(id, title, help, "ms", field, (least, TIME_MS.1))
    };
    let number =
        |id, title, help, field: fn(&mut Params) -> &mut u32, most| entry(id, title, help, "", field, (1, most));
    [
        time(
            "heartbeat",
            "Heartbeat interval",
            "Time between a leader’s heartbeats.",
            |params| &mut params.heartbeat_ms,
            TIME_MS.0,
        ),
        time(
            "no_leader",
            "Election timeout",
            "Minimum time that a follower waits for a leader.",
            |params| &mut params.no_leader_ms,
            TIME_MS.0,
        ),
        time(
            "election",
            "Candidate timeout",
            "Minimum time that a candidate waits for votes.",
            |params| &mut params.election_ms,
            TIME_MS.0,
        ),
        time("spread", "Spread", "Maximum random addition to both timeouts.", |params| &mut params.spread_ms, 0),
        time(
            "stagger",
            "Stagger",
            "Without randomized timeouts: added to both timeouts, multiplied by the node’s position (from 1).",
            |params| &mut params.stagger_ms,
            0,
        ),
        number(
            "batch",
            "Batch size",
            "Maximum number of entries in one message.",
            |params| &mut params.batch,
            u32::try_from(ENTRIES_MAX).unwrap_or(u32::MAX),
        ),
        number(
            "window",
            "Pipeline window",
            "Maximum number of messages with entries in flight to one follower.",
            |params| &mut params.window,
            WINDOW_MAX,
        ),
        number(
            "compact",
            "Snapshot threshold",
            "Number of applied entries in the log that triggers a snapshot.",
            |params| &mut params.compact,
            COMPACT_MAX,
        ),
        number(
            "chunk",
            "Snapshot chunk size",
            "Maximum number of snapshot parts in one message.",
            |params| &mut params.chunk,
            1_000,
        ),
    ]
}

impl ParamSet for Params {
    fn infos(&self) -> Vec<ParamInfo> {
        let mut params = self.clone();
        let info = |entry: Entry| {
            let value = *(entry.field)(&mut params);
            let value = if entry.info.unit == "ms" { write_duration_ms(value.into()) } else { value.to_string() };
            ParamInfo { value, ..entry.info }
        };
        let settles = ParamInfo {
            id: "settles",
            title: "Leaving joint consensus",
            help: "Whether the leader leaves the joint configuration automatically or waits for a “settle” request.",
            unit: "",
            value: SETTLES
                .iter()
                .find(|(_, by_hand)| *by_hand == self.settles_by_hand)
                .map_or("", |(word, _)| word)
                .into(),
            choices: &[SETTLES[0].0, SETTLES[1].0],
        };
        entries().into_iter().map(info).chain([settles]).collect()
    }

    fn set(&mut self, id: &str, value: &str) -> Result<(), ParamError> {
        if id == "settles" {
            self.settles_by_hand = read_choice("settles", value, &SETTLES)?;
            return Ok(());
        }
        let entry = entries().into_iter().find(|entry| entry.info.id == id);
        let Entry { info, field, bounds } = entry.ok_or_else(|| ParamError::Unknown(id.to_owned()))?;
        let read = if info.unit == "ms" { read_time_ms } else { read_number };
        *field(self) = read(info.id, value, bounds)?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_displayed_value_round_trips() {
        let mut params = Params::default();
        for info in params.infos() {
            params.set(info.id, &info.value).expect("a displayed value can be parsed");
        }
        assert_eq!(params, Params::default());
    }

    #[test]
    fn a_bad_value_changes_nothing_and_says_what_is_expected() {
        let mut params = Params::default();
        for (id, value) in [("heartbeat", "0"), ("spread", "-1"), ("batch", "0"), ("window", "1000"), ("settles", "1")]
        {
            assert!(params.set(id, value).is_err(), "{id}={value}");
        }
        assert_eq!(params, Params::default());
        let error = params.set("batch", "0").expect_err("nothing would ever be sent");
        assert_eq!(error.to_string(), "Invalid value “0” for batch: expected a whole number from 1 to 4096.");
    }
}
