//! What `swarm` draws its runs from: a protocol under a fault profile, or a scenario that it varies.

use std::path::Path;
use std::sync::Arc;

use consensus_lab_api::loaded::Loaded;
use consensus_lab_api::module::Module;
use consensus_lab_engine::lab::swarm::{self, ChurnPace, Judged, Profile, Swarm};
use consensus_lab_engine::scenario::{Diagnostic, NetworkFault, Trial};

use super::faults::Faults;
use crate::files::read_start_script;
use crate::system::portable;
use crate::{CallError, Context};

enum Generator {
    Variations { script: String, rules: String },
    Random(Box<Swarm>),
    Recovery(Box<Swarm>),
    Churn(Box<Swarm>, ChurnPace),
    Network(&'static Module, NetworkFault),
}

/// It has one run for each seed.
pub struct Source {
    /// Such as `raft-mixed`. Its saved failures are named after it.
    pub name: String,
    /// `None` for a scenario.
    pub module: Option<&'static Module>,
    /// The word of its fault profile; empty for a scenario.
    pub faults: &'static str,
    pub plugin: Option<Arc<dyn Loaded>>,
    generator: Generator,
}

pub fn invalid(diagnostic: Diagnostic) -> CallError {
    CallError::Usage(diagnostic.message)
}

impl Source {
    pub fn of_scenario(cx: &Context, file: &Path, rules: &str) -> Result<Self, CallError> {
        let generator = Generator::Variations { script: read_start_script(cx, file)?, rules: rules.to_owned() };
        let name = portable(file).file_stem().unwrap_or_default().to_string_lossy().into_owned();
        Ok(Self { name, module: None, faults: "", plugin: None, generator })
    }

    /// One source, or several for [`Faults::Fixed`].
    pub fn of_module(
        cx: &Context,
        module: &'static Module,
        faults: Faults,
        rules: &str,
    ) -> Result<Vec<Self>, CallError> {
        let info = cx.registry.info(module.key).expect("a selected module is registered");
        let refuse = |why: &str| CallError::Usage(format!("{}: {why}", info.key));
        swarm::check_workload(info).map_err(|why| refuse(&why.message))?;
        if faults.is_fixed() && info.properties.is_empty() && info.proof.shows.is_empty() {
            return Err(refuse("It declares no properties, so with fixed faults nothing was checked."));
        }
        let swarm = |profile| {
            let mut swarm = Swarm::new(&cx.registry, module, profile).map_err(invalid)?;
            rules.clone_into(&mut swarm.rules);
            Ok::<_, CallError>(Box::new(swarm))
        };
        let generator = match faults {
            Faults::Random(profile) => Generator::Random(swarm(profile)?),
            Faults::Recovery => Generator::Recovery(swarm(Profile::MIXED)?),
            Faults::Churn(pace) => Generator::Churn(swarm(Profile::MIXED)?, pace),
            Faults::Network(fault) => Generator::Network(module, fault),
            Faults::Fixed => {
                let recovery = info.tolerance.map(|_| Faults::Recovery);
                let mut sources = Vec::new();
                for faults in NetworkFault::ALL.map(Faults::Network).into_iter().chain(recovery) {
                    sources.extend(Self::of_module(cx, module, faults, rules)?);
                }
                return Ok(sources);
            }
        };
        let name = format!("{}-{}", module.key, faults.word());
        Ok(vec![Self { name, module: Some(module), faults: faults.word(), plugin: info.loaded.clone(), generator }])
    }

    /// It is not if its protocol has no such test.
    pub fn is_playable(&self) -> bool {
        !matches!(&self.generator, Generator::Churn(swarm, _) if !swarm.has_churn())
    }

    /// The variant of the workload that a seed has, from 1; otherwise 0.
    pub fn variant(&self, seed: u64) -> usize {
        match &self.generator {
            Generator::Random(swarm) | Generator::Recovery(swarm) => swarm.variant_number(seed),
            _ => 0,
        }
    }

    pub fn script(&self, cx: &Context, seed: u64) -> Result<String, Diagnostic> {
        match &self.generator {
            Generator::Variations { script, rules } => swarm::vary(&cx.registry, script, rules, seed),
            Generator::Random(swarm) => Ok(swarm.script(seed)),
            Generator::Recovery(swarm) => Ok(swarm.recovery(&cx.registry, seed, false)?.script),
            Generator::Churn(swarm, pace) => Ok(swarm.churn(&cx.registry, *pace, seed, false)?.script),
            &Generator::Network(module, fault) => {
                Ok(Trial { module, fault, seed }.script_with(&cx.registry).expect("a selected module is registered"))
            }
        }
    }

    pub fn play(&self, cx: &Context, seed: u64, should_shrink: bool) -> Result<Judged, Diagnostic> {
        if let Some(plugin) = &self.plugin {
            plugin.set_sampling(true);
        }
        match &self.generator {
            Generator::Random(swarm) => swarm.judge_with_churn(&cx.registry, seed, should_shrink),
            Generator::Recovery(swarm) => swarm.recovery(&cx.registry, seed, should_shrink),
            Generator::Churn(swarm, pace) => swarm.churn(&cx.registry, *pace, seed, should_shrink),
            // Its script has one fault and its repair, and needs both.
            &Generator::Network(module, fault) => Ok(Trial { module, fault, seed }.judge_with(&cx.registry)),
            Generator::Variations { .. } => {
                let judged = swarm::judge_script(&cx.registry, &self.script(cx, seed)?)?;
                Ok(if should_shrink { judged.shrunk(&cx.registry) } else { judged })
            }
        }
    }
}
