//! The built-in protocols together with the shipped plug-ins, for the tests that play every script. Its functions stand
//! in for those of `consensus_lab` with the same names.

use std::sync::{LazyLock, OnceLock};

use consensus_lab::Registry;
use consensus_lab::lab::{Lab, open_with};
use consensus_lab::protocol::{self, Transport};
use consensus_lab::scenario::{Diagnostic, Scenario, read_with};
use consensus_lab_plugin::{Interpreter, Loader, SHIPPED, register_deferred};

/// Each plug-in is loaded once.
pub fn registry() -> &'static Registry {
    static LOADER: LazyLock<Loader> = LazyLock::new(|| Loader::with_linked_engine(Interpreter));
    static ALL: LazyLock<Registry> = LazyLock::new(|| {
        SHIPPED.iter().fold(protocol::registry().clone(), |registry, (name, source)| {
            let plugin = OnceLock::new();
            let load = move || LOADER.load(source.as_bytes()).unwrap_or_else(|failure| panic!("{name}.js: {failure}"));
            register_deferred(registry, name, move || Some(plugin.get_or_init(load).clone()))
        })
    });
    &ALL
}

pub fn read(script: &str) -> Result<Scenario, Diagnostic> {
    read_with(registry(), script, None)
}

pub fn read_over(script: &str, transport: Transport) -> Result<Scenario, Diagnostic> {
    read_with(registry(), script, Some(transport))
}

pub fn open(script: &str, seed: Option<&str>, is_remote: bool) -> Result<Box<dyn Lab>, Diagnostic> {
    open_with(registry(), script, seed, is_remote)
}
