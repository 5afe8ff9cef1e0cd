//! WaterCraft's parameters: the tick interval (STEP), the ping timeout and the host policy.

use serde::{Deserialize, Serialize};

use crate::node::{
    Delay, NodeId, ParamError, ParamInfo, ParamSet, Roster, read_choice, read_time_ms, write_duration_ms,
};

/// Minimum and maximum STEP, in milliseconds.
const STEP_MS: (u32, u32) = (10, 60_000);

const TENTHS: &str = "write tenths of STEP, a whole number from 11 to 1000";

/// How a node ranks itself and its peers to choose the host. The choice is local; there is no vote.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum HostPolicy {
    /// The smallest name.
    #[default]
    Smallest,
    /// The node that was started first.
    Oldest,
    /// The largest name.
    Largest,
    /// The current host stays while it is known. Its successor is the node with the smallest name.
    KeepFirst,
}

impl HostPolicy {
    const ALL: [(&'static str, Self); 4] = [
        ("smallest", Self::Smallest),
        ("oldest", Self::Oldest),
        ("largest", Self::Largest),
        ("keep-first", Self::KeepFirst),
    ];

    /// Whether `one` outranks `other` as host.
    pub fn prefers(self, roster: &Roster, one: NodeId, other: NodeId) -> bool {
        let place = |node| (roster.rank(node), node);
        match self {
            Self::Smallest | Self::KeepFirst => place(one) < place(other),
            Self::Oldest => one < other,
            Self::Largest => place(one) > place(other),
        }
    }
}

/// WaterCraft's parameters.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Params {
    /// STEP: the tick interval, in milliseconds.
    pub step_ms: u32,
    /// The ping timeout, in tenths of a STEP.
    pub ping_timeout_tenths: u32,
    /// Which peer becomes host.
    pub host: HostPolicy,
}

impl Default for Params {
    fn default() -> Self {
        Self { step_ms: 1_000, ping_timeout_tenths: 25, host: HostPolicy::Smallest }
    }
}

impl Params {
    /// The tick interval.
    pub fn step(&self) -> Delay {
        Delay::exactly(self.step_ms)
    }

    /// The ping timeout.
    pub fn ping_timeout(&self) -> Delay {
        Delay::exactly(self.step_ms.saturating_mul(self.ping_timeout_tenths) / 10)
    }
}

impl ParamSet for Params {
    fn infos(&self) -> Vec<ParamInfo> {
        let policy = HostPolicy::ALL.iter().find(|(_, policy)| *policy == self.host);
        vec![
            ParamInfo {
                id: "step",
                title: "STEP",
                help: "A node’s tick interval. The host pings once per STEP.",
                unit: "ms",
                value: write_duration_ms(self.step_ms.into()),
                choices: &[],
            },
            ParamInfo {
                id: "patience",
                title: "Ping timeout",
                help: "How long a node may be silent, in tenths of a STEP: 25 means 2.5 STEPs.",
                unit: "",
                value: self.ping_timeout_tenths.to_string(),
                choices: &[],
            },
            ParamInfo {
                id: "host",
                title: "Host",
                help: "How a node chooses its host among the nodes that it knows, including itself.",
                unit: "",
                value: policy.map_or("smallest", |(word, _)| word).to_owned(),
                choices: &["smallest", "oldest", "largest", "keep-first"],
            },
        ]
    }

    fn set(&mut self, id: &str, value: &str) -> Result<(), ParamError> {
        match id {
            "step" => self.step_ms = read_time_ms("step", value, STEP_MS)?,
            "patience" => {
                let tenths = value.parse().ok().filter(|tenths| (11..=1_000).contains(tenths));
                self.ping_timeout_tenths = tenths.ok_or_else(|| ParamError::bad_value("patience", value, TENTHS))?;
            }
            "host" => self.host = read_choice("host", value, &HostPolicy::ALL)?,
            _ => return Err(ParamError::Unknown(id.to_owned())),
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bad_value_changes_nothing_and_says_what_is_expected() {
        let mut params = Params::default();
        for (id, value) in [("step", "0"), ("step", "-1"), ("patience", "10"), ("host", "me"), ("stride", "1")] {
            assert!(params.set(id, value).is_err(), "{id}={value}");
        }
        assert_eq!(params, Params::default());
        let error = params.set("host", "me").expect_err("the policy is invalid");
        assert_eq!(
            error.to_string(),
            "Invalid value “me” for host: expected one of smallest, oldest, largest, keep-first."
        );
    }

    #[test]
    fn every_displayed_value_and_choice_can_be_set() {
        let mut params = Params::default();
        for info in params.infos() {
            for value in info.choices.iter().copied().chain([&*info.value]) {
                params.set(info.id, value).expect("a displayed value can be parsed");
            }
        }
        assert_eq!(params, Params::default());
    }
}
