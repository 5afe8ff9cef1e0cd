//! Generates liveness trials for any protocol from a module, a fault profile and a seed. Each script degrades the
//! network, heals it, waits for the protocol's convergence timeout, and then expects the nodes to agree and make
//! progress.

use super::coverage::Coverage;
use super::plan::Scenario;
use super::run::{Measured, measure};
use super::{Diagnostic, read_with};
use crate::info::{PropertyKind, ProtocolInfo};
use crate::lab::swarm::{draw_request, head, line};
use crate::module::Module;
use crate::network::SimRng;
use crate::node::write_duration_ms;
use crate::registry::Registry;

const NAMES: [&str; 5] = ["a", "b", "c", "d", "e"];
/// The range of start times for link cuts, in tenths of a second. The cluster has formed by then.
const BEGINS: (u64, u64) = (200, 250);
/// The delay between the convergence check and the next request.
const PAUSE_MS: u64 = 1_000;
/// The range of one-way latencies.
const LATENCY_MS: (u64, u64) = (5, 900);

/// For each [`NetworkFault`]: its name, its title, the network, the fault, and the repair with the time until then.
const PROFILES: [(&str, &str, &str, &str, &str, u64); 4] = [
    ("loss", "after 5 % loss for 100 s", "loss=5%", "", "network loss=0%", 100_000),
    ("link-cut", "after one link was cut for 30 s", "", "cut {link}", "heal {link}", 30_000),
    ("all-cut", "after all links were cut for 120 s", "", "partition {each}", "merge", 120_000),
    ("latency", "on a slow network", "latency={latency}ms", "", "", 0),
];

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
    pub const ALL: [Self; 4] = [Self::Loss, Self::LinkCut, Self::AllCut, Self::Latency];

    /// The profile's name on the command line.
    pub const fn word(self) -> &'static str {
        PROFILES[self as usize].0
    }

    /// Looks up a profile by name.
    pub fn find(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|weather| weather.word() == word)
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
    let size = rng.between(info.proof.nodes_min.max(2).into(), NAMES.len() as u64) as usize;
    let names = &NAMES[..size.min(NAMES.len())];
    let mut drawn = names.to_vec();
    for place in 1..drawn.len() {
        drawn.swap(place, usize::try_from(rng.between(0, place as u64)).unwrap_or(place));
    }
    let begins_ms = 100 * rng.between(BEGINS.0, BEGINS.1);
    let (_, title, network, fault, repair, for_ms) = PROFILES[weather as usize];
    let network = network.replace("{latency}", &rng.between(LATENCY_MS.0, LATENCY_MS.1).to_string());
    let aimed = |text: &str| text.replace("{link}", &drawn[..2].join(" - ")).replace("{each}", &names.join(" | "));
    let healed_ms = if fault.is_empty() { for_ms } else { begins_ms + for_ms };
    let mut planned = vec![(begins_ms, aimed(fault)), (healed_ms, aimed(repair))];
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

    let start = [("nodes", &*names.join(" ")), ("network", &network), ("seed", &seed.to_string())];
    let mut script = head(&format!("{} agrees {title}", module.words()), module, &start);
    script.extend(planned.iter().map(|(at_ms, words)| line(&format!("at {}", write_duration_ms(*at_ms)), words)));
    script += &line("run", &write_duration_ms(last_ms + patience_ms));
    let agreed = format!("at {}", write_duration_ms(agreed_ms));
    for property in &info.properties {
        let times: &[&str] = if property.kind == PropertyKind::Safety { &["from 0s"] } else { &[&agreed, ""] };
        script.extend(times.iter().map(|when| line("expect", &format!("{when} property {}", property.id))));
    }
    script + &line("expect", &fill(info.proof.shows, 2)) + &line("verdict", "holds")
}
