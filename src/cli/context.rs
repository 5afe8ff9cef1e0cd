//! The protocols that this program knows. Every call that looks a protocol up by name goes through [`Context`].

use std::path::{Path, PathBuf};

use consensus_lab_api::module::{Module, Transport};
use consensus_lab_api::registry::Registry;
use consensus_lab_api::view::Setup;
use consensus_lab_engine::lab::{self, Lab, itf};
use consensus_lab_engine::scenario::{self, CheckLines, Diagnostic, Scenario};

use super::{CallError, SEED};

/// The registered protocols, passed to every command.
#[derive(Clone)]
pub struct Context {
    pub registry: Registry,
    /// The registry without any plug-in.
    pub built_in: Registry,
    /// The files of the user's plug-ins, in the registry's order.
    pub plugin_files: Vec<PathBuf>,
}

impl Context {
    pub fn new(registry: &Registry) -> Self {
        Self { registry: registry.clone(), built_in: registry.clone(), plugin_files: Vec::new() }
    }

    /// `registry` is what [`Plugins::register`](super::Plugins::register) has returned for `files`.
    pub fn with_plugins(self, registry: Registry, files: &[PathBuf]) -> Self {
        Self { registry, plugin_files: files.to_vec(), ..self }
    }

    /// The file that a protocol was loaded from, unless it is built in or shipped.
    pub fn plugin_file(&self, protocol: &str) -> Option<&Path> {
        let index = self.registry.keys().skip(self.built_in.keys().count()).position(|key| key == protocol)?;
        self.plugin_files.get(index).map(PathBuf::as_path)
    }

    /// The modules that match the options `--protocol` and `--transport`.
    pub fn select(
        &self,
        protocol: Option<&str>,
        transport: Option<Transport>,
    ) -> Result<Vec<&'static Module>, CallError> {
        let is_wanted = |module: &&Module| protocol.is_none_or(|name| name == module.protocol);
        // This loads the shipped plug-ins. One that cannot be loaded ends the command with an error, after the others.
        let modules = self.registry.modules().filter(is_wanted).filter(|it| self.registry.info(it.key).is_some());
        let modules: Vec<_> = modules.collect();
        if let Some(name) = protocol
            && modules.is_empty()
        {
            return Err(CallError::Usage(scenario::unknown_protocol(&self.registry, name).to_string()));
        }
        let over = |module: &&Module| transport.is_none_or(|it| it == module.transport);
        match (modules.into_iter().filter(over).collect::<Vec<_>>(), protocol, transport) {
            (none, Some(name), Some(over)) if none.is_empty() => {
                Err(CallError::Usage(format!("{name} does not run with the transport {}.", over.word())))
            }
            (modules, ..) => Ok(modules),
        }
    }

    /// The summary and the rules of a [selected](Self::select) module.
    pub fn setup(&self, module: &Module) -> Result<Setup, CallError> {
        let summary = self.registry.summary(module.key).expect("the module comes from this context");
        let lab = self.open(&summary.script(), Some(&SEED.to_string()));
        lab.map(|lab| lab.setup()).map_err(|error| CallError::Usage(error.to_string()))
    }

    /// Parses a script; `transport` overrides the script's own.
    pub fn read(&self, script: &str, transport: Option<Transport>) -> Result<Scenario, Diagnostic> {
        scenario::read_with(&self.registry, script, transport)
    }

    pub fn read_asked(&self, script: &str, budgets: &[&str]) -> Result<(Scenario, Option<CheckLines>), Diagnostic> {
        scenario::read_asked_with(&self.registry, script, budgets)
    }

    /// The errors and warnings that need no run.
    pub fn diagnose(&self, script: &str, transport: Option<Transport>) -> Vec<Diagnostic> {
        scenario::diagnose_with(&self.registry, script, transport)
    }

    /// Refuses the script of a search or an export if a line cannot mean what it says. The caller reports any other error.
    pub fn check_lines(&self, script: &str) -> Result<(), Diagnostic> {
        if scenario::is_stored(script) || self.read(script, None).is_err() {
            return Ok(());
        }
        scenario::read_checked(&self.registry, script, None).map(drop)
    }

    pub fn lint(&self, script: &str) -> Result<Vec<Diagnostic>, Diagnostic> {
        let mut redundant = scenario::redundant_lines_with(&self.registry, script, SEED)?;
        let scenario = self.read(script, None)?;
        lab::spare_lines_of_tables(&scenario, script, scenario.seed.unwrap_or(SEED), &mut redundant);
        Ok(redundant)
    }

    /// The errors and warnings about a script that can be parsed, also those that need its run, in line order. `seed`
    /// applies if the script has none.
    pub fn findings(&self, script: &str, seed: u64) -> Vec<Diagnostic> {
        let mut found = self.findings_as_written(script, seed);
        if scenario::is_stored(script) {
            as_notices(&mut found);
        }
        found
    }

    /// As [`findings`](Self::findings), with no regard for where the script comes from.
    pub fn findings_as_written(&self, script: &str, seed: u64) -> Vec<Diagnostic> {
        let Ok(scenario) = self.read(script, None) else { return Vec::new() };
        let mut found = self.diagnose(script, None);
        add_findings_of_run(&scenario, script, scenario.seed.unwrap_or(seed), &mut found);
        found
    }

    pub fn open(&self, script: &str, seed: Option<&str>) -> Result<Box<dyn Lab>, Diagnostic> {
        lab::open_with(&self.registry, script, seed, false)
    }

    /// Exports a script's run. `seed` overrides the script's own.
    pub fn to_itf(&self, script: &str, seed: Option<u64>) -> Result<String, Diagnostic> {
        let scenario = self.read(script, None)?;
        let seed = seed.or(scenario.seed).unwrap_or(SEED);
        itf::scenario_to_itf(scenario, script, seed, None)
    }
}

/// Adds the lines that the run shows not to mean what they say, and sorts all by line.
pub fn add_findings_of_run(scenario: &Scenario, script: &str, seed: u64, found: &mut Vec<Diagnostic>) {
    let mut unmatched = scenario::unmatched_values(scenario, script, seed);
    unmatched.retain(|error| found.iter().all(|other| other.line != error.line));
    found.append(&mut unmatched);
    found.append(&mut lab::misplaced_tables(scenario, seed));
    found.sort_by_key(|finding| finding.line);
}

/// Stored data still opens, so what would be an error in a script is a warning there.
pub fn as_notices(found: &mut [Diagnostic]) {
    for finding in found {
        finding.is_warning = true;
    }
}
