//! The built-in protocols, for this crate's unit tests.

use consensus_lab_itchain::ItChain;
use consensus_lab_raft::Raft;
use consensus_lab_sockets::Socketed;
use consensus_lab_watercraft::WaterCraft;

use crate::lab::{Lab, open_with};
use crate::module::{Module, Transport};
use crate::registry::{Registration, Registry};
use crate::scenario::{
    CheckLines, Diagnostic, RestoredScript, Scenario, read_asked_with, read_with, restore_script_with, settings_with,
};

pub fn registry() -> Registry {
    const fn over_sockets(key: &'static str, protocol: &'static str) -> Module {
        Module { key, protocol, transport: Transport::Sockets }
    }
    let all = [
        consensus_lab_watercraft::registration(),
        consensus_lab_raft::registration(),
        consensus_lab_itchain::registration(),
        consensus_lab_sockets::registration(),
        Registration::vocabulary::<Socketed<WaterCraft>>(const { &over_sockets("watercraft-sockets", "watercraft") }),
        Registration::local::<Socketed<Raft>>(const { &over_sockets("raft-sockets", "raft") }),
        Registration::vocabulary::<Socketed<ItChain>>(const { &over_sockets("itchain-sockets", "itchain") }),
    ];
    all.into_iter().fold(Registry::new(), Registry::with_registration)
}

pub fn read(text: &str) -> Result<Scenario, Diagnostic> {
    read_with(&registry(), text, None)
}

pub fn open(script: &str, seed: Option<&str>, is_remote: bool) -> Result<Box<dyn Lab>, Diagnostic> {
    open_with(&registry(), script, seed, is_remote)
}

pub fn read_asked(text: &str, steps: &[&str]) -> Result<(Scenario, Option<CheckLines>), Diagnostic> {
    read_asked_with(&registry(), text, steps)
}

pub fn settings_of(script: &str) -> Result<String, Diagnostic> {
    settings_with(&registry(), script)
}

pub fn restore_script(script: &str, settings: Option<&str>) -> Result<RestoredScript, Diagnostic> {
    restore_script_with(&registry(), script, settings, None)
}
