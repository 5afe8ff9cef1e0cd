//! Generates liveness trials for any protocol from a module, a fault profile and a seed. Each script degrades the
//! network, heals it, waits for the protocol's convergence timeout, and then expects the nodes to agree and make
//! progress.

use super::{faults::Faults, scheduler::Scheduler};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::module::Module;
use crate::network::Options;
use crate::network::SimRng;
use crate::node::write_duration_ms;
use crate::registry::Registry;
use crate::scenario::{Diagnostic, Measured, measure, play, read_with};
use crate::timed::fault_kinds::{BLACKOUT, CUT};
use crate::timed::schedule::line;
use crate::timed::script::{Judged, Violation, coverage, judge};
use crate::timed::sizes::{USUAL_NODES_MAX, draw_size};
use crate::timed::workload::{draw_request, node_names, receivers};
use crate::timed::{
    FaultPolicy, Header, Line, Outcome, Runner, coverage::UNJUDGED_HISTORY, runner::Deadlines, template::expand,
};

const NODES_MAX: u8 = 5;
/// The earliest time at which links are cut. The cluster has formed by then.
const BEGINS_MS_MIN: u64 = 20_000;
const BEGINS_MS_MAX: u64 = 25_000;
/// The delay between the convergence check and the next request.
const PAUSE_MS: u64 = 1_000;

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
        ["loss", "link-cut", "all-cut", "latency"][self as usize]
    }

    /// Looks up a profile by name.
    pub fn find(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|fault| fault.word() == word)
    }
}

/// How a script brings a [`NetworkFault`] about, and how it ends it.
struct Profile {
    /// Follows “… agrees” in the script's title.
    title: &'static str,
    /// A template for the network's options at the start.
    network: &'static str,
    /// A template for the fault that interrupts a request.
    fault: Option<&'static str>,
    /// The action that heals the network.
    repair: &'static str,
    /// How long the network is degraded; 0 if it is never healed.
    for_ms: u64,
}

impl Profile {
    fn of(fault: NetworkFault) -> Self {
        match fault {
            NetworkFault::Loss => Self {
                title: "after 5 % loss for 100 s",
                network: "loss=5%",
                fault: None,
                repair: "network loss=0%",
                for_ms: 100_000,
            },
            NetworkFault::LinkCut => Self {
                title: "after one link was cut for 30 s",
                network: "",
                fault: Some(CUT),
                repair: "merge",
                for_ms: 30_000,
            },
            NetworkFault::AllCut => Self {
                title: "after all links were cut for 120 s",
                network: "",
                fault: Some(BLACKOUT),
                repair: "merge",
                for_ms: 120_000,
            },
            NetworkFault::Latency => {
                Self { title: "on a slow network", network: "latency={5..900}ms", fault: None, repair: "", for_ms: 0 }
            }
        }
    }
}

/// One run of a sweep.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Trial {
    /// The protocol and its transport.
    pub module: &'static Module,
    /// The fault profile.
    pub fault: NetworkFault,
    /// Seeds both the simulation and the script generator.
    pub seed: u64,
}

impl Trial {
    /// Generates the trial's script; `None` if the registry lacks the module.
    pub fn script_with(&self, registry: &Registry) -> Option<String> {
        write(self, registry).map(|(header, body)| format!("{header}{body}"))
    }

    /// Runs the trial and checks its verdict.
    ///
    /// # Errors
    /// As [`measure`].
    pub fn measure_with(&self, registry: &Registry) -> Result<Measured, Diagnostic> {
        let script = self.script_with(registry).ok_or_else(|| Diagnostic::absent_from(registry, self.module))?;
        measure(&read_with(registry, &script, None)?, self.seed)
    }

    /// Runs the trial. A script that cannot be played is a failure.
    pub fn judge_with(&self, registry: &Registry) -> Judged {
        let (header, body) = write(self, registry).unzip();
        let body = body.unwrap_or_default();
        let script = header.as_ref().map(|header| format!("{header}{body}")).unwrap_or_default();
        let judged = read_with(registry, &script, None).and_then(|scenario| {
            let header = header.ok_or_else(|| Diagnostic::absent_from(registry, self.module))?;
            let proof = scenario.info()?.proof;
            let mut coverage = coverage(&scenario, proof.ask)?;
            // With a proof, it sends no other request.
            if !proof.shows.is_empty() {
                coverage.clear(&UNJUDGED_HISTORY);
            }
            let mut judged = judge(&script, &scenario, &mut coverage, false)?;
            let slow_ms = scenario.beginning::<Erased>(0)?.network.latency_ms;
            let usual_ms = Options::default().latency_ms;
            let info = scenario.info()?;
            let is_invariant =
                |id: &str| info.properties.iter().any(|it| it.id == id && it.kind == PropertyKind::Safety);
            if slow_ms > usual_ms && judged.violated().is_some_and(|id| !is_invariant(id)) {
                let fast = format!("{}{body}", header.with_latency(usual_ms));
                let fast = judge(&fast, &read_with(registry, &fast, None)?, &mut coverage.clone(), true)?;
                if fast.outcome.violation().is_none() {
                    judged.blame_latency(slow_ms);
                }
            }
            judged.controlled(&header, &scenario, coverage)
        });
        judged.unwrap_or_else(|error| {
            let violation = Violation { expected: "a valid script".to_owned(), message: error.to_string(), time_ms: 0 };
            Judged::new(script, Outcome::Violated(violation), 0)
        })
    }
}

/// The header and the rest of its script. One that cannot be read or started has only its requests, so that playing it gives the error.
fn write(&Trial { module, fault: network_fault, seed }: &Trial, registry: &Registry) -> Option<(Header, String)> {
    let info = registry.info(module.key)?;
    let Profile { title, network, fault, repair, for_ms } = Profile::of(network_fault);
    let rng = &mut SimRng::new(seed);
    let proof = info.proof;
    let policy = FaultPolicy::new(info);
    let (min, max) = policy.live_sizes.unwrap_or((proof.nodes_min, NODES_MAX));
    // A single node has no link to degrade.
    let names = &node_names(draw_size(rng, min.max(2), max).min(max.into()));
    let network = policy.network(&expand(network, &[], rng));
    // All nodes have to start within the first second.
    let spacing_ms = (names.len() > USUAL_NODES_MAX.into()).then_some(50);
    let header = Header {
        spacing_ms,
        network,
        ..Header::new(format!("{} agrees {title}", module.words()), module, names, seed)
    };
    let begins_ms = rng.between(BEGINS_MS_MIN, BEGINS_MS_MAX);
    let first = rng.between(1, names.len() as u64) as usize;
    let receivers = receivers(info, names, proof.ask);
    let fill = |text: &str, n: usize| {
        text.replace("{n}", &n.to_string()).replace("{node}", receivers[(first + n) % receivers.len()])
    };
    let [before, interrupted, during, after] = [0, 1, 2, 3].map(|number| match proof.ask {
        "" => draw_request(info, names, number, rng).map(|line| line.to_string()).unwrap_or_default(),
        ask => fill(ask, number),
    });
    // The runner would skip a request that it cannot read, as it skips one for a role that no node has.
    let requests = [&before, &interrupted, &during].map(|request| line("at 1s", request)).concat();
    let formed = read_with(registry, &format!("{header}{requests}"), None).and_then(|_| {
        let scenario = read_with(registry, &format!("{header}run 1s"), None)?;
        Ok((play(&scenario, seed)?.timeline.here().clone(), scenario))
    });
    let Ok((start, scenario)) = formed else { return Some((header, requests)) };
    let events = 0.into();
    let mut runner = Runner::new((&scenario, &policy, start), Vec::new(), Deadlines::Never, &events);
    runner.limit_events(crate::timeline::FRAMES_MAX as u64);
    // If the first request may decide everything, half of the trials leave it to the faults.
    let is_one_shot = proof.ask.is_empty() || info.loaded.as_ref().is_some_and(|loaded| loaded.is_one_shot());
    let skipped = usize::from(is_one_shot && !seed.is_multiple_of(2) && for_ms > 0);
    for (at_ms, request) in [(begins_ms / 2, before), (begins_ms, interrupted)].into_iter().skip(skipped) {
        // A late request might still be in flight at the convergence check.
        if for_ms > 0 || at_ms <= info.convergence_timeout_ms / 2 {
            runner.take(at_ms, request);
        }
    }
    let mut scheduler = Scheduler::new(Faults::default(), !seed);
    let healed_ms = for_ms + fault.map_or(0, |fault| scheduler.interrupt(&mut runner, begins_ms, fault));
    if for_ms > 0 {
        runner.take(begins_ms.midpoint(healed_ms), during);
    }
    let agreed_ms = healed_ms + info.convergence_timeout_ms;
    // A workload's request may name a role that no node has. A repeated one is then skipped, where a line would fail.
    let after = if proof.ask.is_empty() && !after.is_empty() { format!("every 1ms {after} for 1ms") } else { after };
    let at = |ms| format!("at {}", write_duration_ms(ms));
    runner.lines.extend([Line::new(healed_ms, repair), Line::new(agreed_ms + PAUSE_MS, after)]);
    let mut script = String::from_iter(runner.lines.iter().map(|it| line(&at(it.at_ms), &it.words)));
    script += &line("run", &write_duration_ms(agreed_ms + PAUSE_MS + info.convergence_timeout_ms));
    for property in &info.properties {
        let times: &[&str] = if property.kind == PropertyKind::Safety { &["from 0s"] } else { &[&at(agreed_ms), ""] };
        script.extend(times.iter().map(|when| line("expect", &format!("{when} property {}", property.id))));
    }
    Some((header, script + &line("expect", &fill(proof.shows, 3)) + &line("verdict", "holds")))
}
