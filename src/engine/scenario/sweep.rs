//! Generates liveness trials for any protocol from a module, a fault profile and a seed. Each script degrades the
//! network, heals it, waits for the protocol's convergence timeout, and then expects the nodes to agree and make
//! progress.

use std::fmt::Write;

use super::coverage::Coverage;
use super::plan::Scenario;
use super::run::{Measured, measure};
use super::{Diagnostic, read_with};
use crate::info::{PropertyKind, ProtocolInfo};
use crate::lab::swarm::draw_request;
use crate::module::{Module, Transport};
use crate::network::SimRng;
use crate::node::write_duration_ms;
use crate::registry::Registry;

const NAMES: [&str; 5] = ["a", "b", "c", "d", "e"];
/// The range of start times for link cuts, in tenths of a second. The cluster has formed by then.
const BEGINS: (u64, u64) = (200, 250);
/// The delay between the convergence check and the next request.
const PAUSE_MS: u64 = 1_000;
const LOSSY_MS: u64 = 100_000;
const LINK_CUT_MS: u64 = 30_000;
const ALL_CUT_MS: u64 = 120_000;
/// The range of one-way latencies.
const LATENCY_MS: (u64, u64) = (5, 900);

/// The network fault profile of a trial.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NetworkFault {
    /// 5 % of all messages are lost for 100 s, then none.
    Loss,
    /// One link is cut for 30 s.
    LinkCut,
    /// All links are cut for 120 s.
    AllCut,
    /// All messages have the same latency, drawn once per trial from 5 to 900 ms.
    Latency,
}

impl NetworkFault {
    /// All profiles.
    pub const ALL: [NetworkFault; 4] =
        [NetworkFault::Loss, NetworkFault::LinkCut, NetworkFault::AllCut, NetworkFault::Latency];

    /// The profile's name on the command line.
    pub const fn word(self) -> &'static str {
        match self {
            NetworkFault::Loss => "loss",
            NetworkFault::LinkCut => "link-cut",
            NetworkFault::AllCut => "all-cut",
            NetworkFault::Latency => "latency",
        }
    }

    /// Looks up a profile by name.
    pub fn find(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|weather| weather.word() == word)
    }

    const fn title(self) -> &'static str {
        match self {
            NetworkFault::Loss => "after 5 % loss for 100 s",
            NetworkFault::LinkCut => "after one link was cut for 30 s",
            NetworkFault::AllCut => "after all links were cut for 120 s",
            NetworkFault::Latency => "on a slow network",
        }
    }
}

/// One run of a sweep.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Trial {
    /// The protocol and its transport.
    pub module: &'static Module,
    /// The fault profile.
    pub weather: NetworkFault,
    /// Seeds both the simulation and the script generator.
    pub seed: u64,
}

impl Trial {
    /// Generates the trial's script; `None` if the registry lacks the module.
    pub fn script_with(&self, registry: &Registry) -> Option<String> {
        registry.info(self.module.key).map(|info| write(self, info))
    }

    /// Runs the trial and checks its verdict.
    ///
    /// # Errors
    /// As [`measure`].
    pub fn measure_with(&self, registry: &Registry) -> Result<Measured, Diagnostic> {
        let script = self.script_with(registry).ok_or_else(|| Diagnostic::absent_from(registry, self.module))?;
        let scenario: Scenario = read_with(registry, &script, None)?;
        measure(&scenario, self.seed)
    }

    /// What the trial's run puts to the test.
    #[doc(hidden)]
    pub fn coverage_with(&self, registry: &Registry) -> Coverage {
        let scenario = self.script_with(registry).and_then(|script| read_with(registry, &script, None).ok());
        let is_slow = self.weather == NetworkFault::Latency;
        scenario.map(|scenario| Coverage::of(&scenario, self.seed, is_slow)).unwrap_or_default()
    }
}

fn write(&Trial { module, weather, seed }: &Trial, info: &ProtocolInfo) -> String {
    let mut rng = SimRng::new(seed);
    let names = &NAMES
        [..usize::try_from(rng.between(info.proof.nodes_min.max(2).into(), NAMES.len() as u64)).unwrap_or(NAMES.len())];
    let mut drawn = names.to_vec();
    for place in 1..drawn.len() {
        drawn.swap(place, usize::try_from(rng.between(0, place as u64)).unwrap_or(place));
    }
    let begins_ms = 100 * rng.between(BEGINS.0, BEGINS.1);
    let singletons = names.join(" | ");
    let link = format!("{} - {}", drawn[0], drawn[1]);
    let latency_ms = rng.between(LATENCY_MS.0, LATENCY_MS.1);
    let (head, planned) = match weather {
        NetworkFault::Loss => ("loss=5%".to_owned(), vec![(LOSSY_MS, "network loss=0%".to_owned())]),
        NetworkFault::LinkCut => {
            (String::new(), vec![(begins_ms, format!("cut {link}")), (begins_ms + LINK_CUT_MS, format!("heal {link}"))])
        }
        NetworkFault::AllCut => (
            String::new(),
            vec![(begins_ms, format!("partition {singletons}")), (begins_ms + ALL_CUT_MS, "merge".to_owned())],
        ),
        NetworkFault::Latency => (format!("latency={latency_ms}ms"), Vec::new()),
    };
    let healed_ms = planned.last().map_or(0, |(at_ms, _)| *at_ms);
    let patience_ms = info.patience_ms;
    let agreed_ms = healed_ms + patience_ms;
    let last_ms = agreed_ms + PAUSE_MS;
    // A later request might still be in flight at the convergence check.
    let calm_ms = healed_ms.max(patience_ms / 2);
    // One request before the faults, one during them, and one after the cluster has converged.
    let asks = [begins_ms / 2, begins_ms.midpoint(healed_ms.max(begins_ms)), last_ms];
    let fill = |text: &str, number: usize| {
        text.replace("{n}", &number.to_string()).replace("{node}", drawn[number % drawn.len()])
    };
    // If the first request may decide everything, half of the trials leave it to the faults.
    let is_one_shot = info.proof.ask.is_empty() || info.loaded.as_ref().is_some_and(|loaded| loaded.is_one_shot());
    let skipped = usize::from(is_one_shot && !seed.is_multiple_of(2) && healed_ms > 0);
    let mut planned = planned;
    for (number, at_ms) in asks.into_iter().enumerate().skip(skipped) {
        let ask = match info.proof.ask {
            "" => draw_request(info, &drawn, number, &mut rng),
            ask => Some(fill(ask, number)),
        };
        let Some(ask) = ask.filter(|_| at_ms <= calm_ms || at_ms == last_ms) else { continue };
        let is_proof = at_ms == last_ms && !info.proof.ask.is_empty();
        // During the faults no node may have the role. A repeated request is then skipped, where a line would fail.
        let may_lack_target = !is_proof && !ask.rsplit(' ').next().is_some_and(|target| names.contains(&target));
        planned.push((at_ms, if may_lack_target { format!("every 1ms {ask} for 1ms") } else { ask }));
    }
    planned.sort_by_key(|(at_ms, _)| *at_ms);

    let mut script = String::new();
    // Writing to a string cannot fail.
    let mut line = |head: &str, rest: &str| _ = writeln!(script, "{head:<10} {rest}");
    line("title", &format!("{} agrees {}", module.words(), weather.title()));
    line("protocol", module.protocol);
    if module.transport != Transport::default() {
        line("transport", module.transport.word());
    }
    line("nodes", &names.join(" "));
    if !head.is_empty() {
        line("network", &head);
    }
    line("seed", &seed.to_string());
    for (at_ms, words) in planned {
        line(&format!("at {}", write_duration_ms(at_ms)), &words);
    }
    line("run", &write_duration_ms(last_ms + patience_ms));
    for property in &info.properties {
        let id = property.id;
        match property.kind {
            PropertyKind::Safety => line("expect", &format!("from 0s property {id}")),
            PropertyKind::Liveness | PropertyKind::Availability => {
                line("expect", &format!("at {} property {id}", write_duration_ms(agreed_ms)));
                line("expect", &format!("property {id}"));
            }
        }
    }
    if !info.proof.shows.is_empty() {
        line("expect", &fill(info.proof.shows, 2));
    }
    line("verdict", "holds");
    script
}
