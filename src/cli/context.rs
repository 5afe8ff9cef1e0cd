//! The protocols that this program knows. Every call that looks a protocol up by name goes through [`Context`].

use consensus_lab_api::module::{Module, ProtocolSummary, Transport};
use consensus_lab_api::registry::Registry;
use consensus_lab_api::view::Setup;
use consensus_lab_engine::lab::stored::{self, RestoredScript};
use consensus_lab_engine::lab::{self, Lab, itf};
use consensus_lab_engine::scenario::{self, CheckLines, Diagnostic, Scenario, nearest_word};

use super::{CallError, SEED};

/// The registered protocols, passed to every command.
pub struct Context {
    pub registry: Registry,
    cards: Vec<ProtocolSummary>,
}

impl Context {
    pub fn new(registry: &Registry) -> Self {
        Self { registry: registry.clone(), cards: registry.cards() }
    }

    /// Every protocol over every transport.
    pub fn modules(&self) -> impl Iterator<Item = &'static Module> {
        self.cards.iter().map(|card| card.module)
    }

    /// The modules that match the options `--protocol` and `--transport`.
    pub fn select(
        &self,
        protocol: Option<&str>,
        transport: Option<Transport>,
    ) -> Result<Vec<&'static Module>, CallError> {
        // A deferred protocol is selected only by its name.
        let named = self.registry.modules().filter(|module| Some(module.protocol) == protocol);
        let named: Vec<_> = named.filter(|module| self.registry.info(module.key).is_some()).collect();
        if let Some(name) = protocol.filter(|_| named.is_empty()) {
            let names: Vec<&str> = self.registry.keys().filter(|key| *key != name).collect();
            let message = format!("There is no protocol “{name}”: expected {}.", names.join(", "));
            let error = Diagnostic { nearest: nearest_word(name, &names), ..Diagnostic::plain(message) };
            return Err(CallError::Usage(error.to_string()));
        }
        let modules = if protocol.is_some() { named } else { self.modules().collect() };
        Ok(modules.into_iter().filter(|module| transport.is_none_or(|it| it == module.transport)).collect())
    }

    /// The summary and the rules of one of [`modules`](Self::modules).
    pub fn setup(&self, module: &Module) -> Result<Setup, CallError> {
        let card = self.registry.card(module.key).expect("the module comes from this context");
        let lab = self.open(&card.script(), Some(&SEED.to_string()));
        lab.map(|lab| lab.setup()).map_err(|error| CallError::Usage(error.to_string()))
    }

    /// Parses a script; `transport` overrides the script's own.
    pub fn read(&self, script: &str, transport: Option<Transport>) -> Result<Scenario, Diagnostic> {
        scenario::read_with(&self.registry, script, transport)
    }

    pub fn read_asked(&self, script: &str, budgets: &[&str]) -> Result<(Scenario, Option<CheckLines>), Diagnostic> {
        scenario::read_asked_with(&self.registry, script, budgets)
    }

    pub fn diagnose(&self, script: &str, transport: Option<Transport>) -> Vec<Diagnostic> {
        scenario::diagnose_with(&self.registry, script, transport)
    }

    pub fn lint(&self, script: &str) -> Result<Vec<Diagnostic>, Diagnostic> {
        scenario::sift_with(&self.registry, script, SEED)
    }

    pub fn open(&self, script: &str, seed: Option<&str>) -> Result<Box<dyn Lab>, Diagnostic> {
        lab::open_with(&self.registry, script, seed, false)
    }

    pub fn restore_script(&self, script: &str, settings: Option<&str>) -> Result<RestoredScript, Diagnostic> {
        stored::restore_script_with(&self.registry, script, settings)
    }

    /// Exports a script's run. `seed` overrides the script's own.
    pub fn to_itf(&self, script: &str, seed: Option<u64>) -> Result<String, Diagnostic> {
        let scenario = self.read(script, None)?;
        let seed = seed.or(scenario.seed).unwrap_or(SEED);
        itf::scenario_to_itf(scenario, script, seed, None)
    }
}
