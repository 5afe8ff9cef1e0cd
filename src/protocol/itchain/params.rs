//! it-chain's parameters: timeouts and intervals, the consensus engine, and the genesis configuration.

use serde::{Deserialize, Serialize};

use crate::node::{Delay, ParamError, ParamInfo, ParamSet, read_choice, read_time_ms, write_duration_ms};

/// The minimum and maximum of every duration parameter.
const TIME_MS: (u32, u32) = (10, 600_000);
/// Maximum length of the network name, in characters.
const NETWORK_CHARS_MAX: usize = 24;

/// How blocks are agreed on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Engine {
    /// No consensus: a node stores its own blocks without sending them to peers.
    Solo,
    /// Propose, Prevote, PreCommit.
    Pbft,
}

/// The parameter values.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Params {
    /// How long transactions wait in a pool.
    pub batch_ms: u32,
    /// The minimum election timeout. The maximum is twice this, minus 1 ms.
    pub election_ms: u32,
    /// Time after which an unfinished election ends.
    pub election_limit_ms: u32,
    /// How long a node waits for a block before it gives up on the leader.
    pub leader_timeout_ms: u32,
    /// How long a node waits for a block that it fetches.
    pub sync_ms: u32,
    /// Time between attempts to dial an unresponsive node.
    pub redial_ms: u32,
    /// Time between sending the peer table to neighbours.
    pub gossip_ms: u32,
    /// How long each node leads when leader rotation is on.
    pub rotation_ms: u32,
    /// How blocks are agreed on.
    pub engine: Engine,
    /// The network name from which the genesis block is built.
    pub network: String,
}

impl Default for Params {
    fn default() -> Self {
        Self {
            batch_ms: 1_000,
            election_ms: 150,
            election_limit_ms: 10_000,
            leader_timeout_ms: 3_000,
            sync_ms: 1_000,
            redial_ms: 5_000,
            gossip_ms: 5_000,
            rotation_ms: 30_000,
            engine: Engine::Pbft,
            network: "lab".to_owned(),
        }
    }
}

/// A duration parameter: its id, title, help text and field accessor.
type Time = (&'static str, &'static str, &'static str, fn(&mut Params) -> &mut u32);

const TIMES: [Time; 8] = [
    (
        "batch",
        "Batch interval",
        "How long transactions wait in a pool before they are sent to the leader or put into a block.",
        |params| &mut params.batch_ms,
    ),
    (
        "election",
        "Election timeout",
        "Minimum time before a node becomes a candidate. The maximum is twice as long.",
        |params| &mut params.election_ms,
    ),
    (
        "election_limit",
        "Election deadline",
        "Time after which an unfinished election ends without a leader.",
        |params| &mut params.election_limit_ms,
    ),
    ("patience", "Leader timeout", "How long a node waits for a block before it gives up on the leader.", |params| {
        &mut params.leader_timeout_ms
    }),
    ("sync", "Block request timeout", "How long a node waits for a block that it fetches from a peer.", |params| {
        &mut params.sync_ms
    }),
    ("redial", "Redial interval", "Time between attempts to dial an unresponsive node.", |params| {
        &mut params.redial_ms
    }),
    ("gossip", "Gossip interval", "Time between sending the peer table to neighbours.", |params| &mut params.gossip_ms),
    ("rotation", "Rotation interval", "How long each node leads when leader rotation is on.", |params| {
        &mut params.rotation_ms
    }),
];

const ENGINES: [(&str, Engine); 2] = [("pbft", Engine::Pbft), ("solo", Engine::Solo)];

impl Params {
    /// The range of the randomized election timeout.
    pub fn election(&self) -> Delay {
        Delay::between(self.election_ms, self.election_ms.saturating_mul(2).saturating_sub(1))
    }
}

impl ParamSet for Params {
    fn infos(&self) -> Vec<ParamInfo> {
        let mut own = self.clone();
        let mut infos: Vec<ParamInfo> = Vec::with_capacity(TIMES.len() + 2);
        for (id, title, help, time) in TIMES {
            let value = write_duration_ms((*time(&mut own)).into());
            infos.push(ParamInfo { id, title, help, unit: "ms", value, choices: &[] });
        }
        infos.push(ParamInfo {
            id: "engine",
            title: "Engine",
            help: "The consensus engine: PBFT voting, or none.",
            unit: "",
            value: ENGINES.iter().find(|(_, engine)| *engine == self.engine).map_or("", |(word, _)| word).to_owned(),
            choices: &[ENGINES[0].0, ENGINES[1].0],
        });
        infos.push(ParamInfo {
            id: "network",
            title: "Network",
            help: "The network's name in the genesis configuration. Nodes that start with different names have \
                   different chains.",
            unit: "",
            value: self.network.clone(),
            choices: &[],
        });
        infos
    }

    fn set(&mut self, id: &str, value: &str) -> Result<(), ParamError> {
        if let Some((id, _, _, time)) = TIMES.iter().find(|(known, ..)| *known == id) {
            *time(self) = read_time_ms(id, value, TIME_MS)?;
            return Ok(());
        }
        match id {
            "engine" => self.engine = read_choice("engine", value, &ENGINES)?,
            "network" => {
                let is_name = value.chars().all(char::is_alphanumeric) && !value.is_empty();
                if !is_name || value.chars().count() > NETWORK_CHARS_MAX {
                    return Err(ParamError::bad_value("network", value, "expected 1 to 24 letters and digits"));
                }
                self.network = value.to_owned();
            }
            _ => return Err(ParamError::Unknown(id.to_owned())),
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parameters_round_trip() {
        let mut params = Params::default();
        for info in Params::default().infos() {
            params.set(info.id, &info.value).expect(info.id);
        }
        assert_eq!(params, Params::default());
        params.set("network", "other").expect("it is a name");
        params.set("patience", "2.5s").expect("it is a time");
        assert_eq!((params.network.as_str(), params.leader_timeout_ms), ("other", 2_500));
    }

    #[test]
    fn a_bad_value_changes_nothing_and_says_what_is_expected() {
        let mut params = Params::default();
        for (id, value) in
            [("batch", "0"), ("batch", "-1s"), ("engine", "raft"), ("network", ""), ("network", "a b"), ("x", "1")]
        {
            assert!(params.set(id, value).is_err(), "{id}={value}");
        }
        assert_eq!(params, Params::default());
    }
}
