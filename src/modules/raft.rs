//! A core for Raft alone, which the home screen opens with. It leaves the chain of a failure to the module `lab`.

#![cfg(all(target_arch = "wasm32", target_os = "unknown"))]

use std::sync::LazyLock;

use consensus_lab_api::registry::{Registration, Registry};
use consensus_lab_wasm::support::*;

/// The other protocols are listed as absent, so that an error can name them.
static REGISTRY: LazyLock<Registry> = LazyLock::new(|| {
    let absent = consensus_lab_protocols::MODULES.iter().map(Registration::absent);
    absent.fold(Registry::new(), Registry::with_registration).with_registration(consensus_lab_raft::registration())
});

consensus_lab_wasm::export_core!(&REGISTRY, lab::open_script, true, false);
consensus_lab_wasm::export_node!(&REGISTRY);
