//! The built-in protocols, and the registry of those that this build's features include.
//!
//! Each protocol over sockets is compiled here, once for the command line, the tests and the wasm modules.

use std::sync::LazyLock;

pub use consensus_lab_api::module::{Module, Transport};
use consensus_lab_api::registry::{Registration, Registry};

/// Raft: leader election, log replication, changes of membership, snapshots and reads.
#[cfg(feature = "raft")]
pub mod raft {
    pub use consensus_lab_raft::{
        AppendEntries, AppendEntriesResponse, Applied, Change, ClientSession, Command, Entry, Index, InstallSnapshot,
        InstallSnapshotResponse, Membership, Message, Note, Params, Persistent, Raft, Request, RequestVote,
        RequestVoteResponse, Role, Rules, State, Switches, Term, Timer, Write,
    };
}

/// WaterCraft: peers form a group, whose host follows from a fixed order.
#[cfg(feature = "watercraft")]
pub mod watercraft {
    pub use consensus_lab_watercraft::{
        Durable, HostPolicy, Message, Note, Params, Request, Role, Rules, State, Switches, Timer, WaterCraft, Write,
    };
}

/// it-chain: peers agree on a leader, and turn transactions into blocks.
#[cfg(feature = "itchain")]
pub mod itchain {
    pub use consensus_lab_itchain::{
        Block, Call, Durable, Engine, ItChain, Message, Note, Params, Request, Rules, State, Switches, Timer,
        Transaction, Write,
    };
}

/// Pocket-style sockets: a transport layer, by itself or beneath another protocol.
#[cfg(feature = "pocket")]
pub mod pocket {
    pub use consensus_lab_sockets::{Order, Params, ParamsOf, Pocket, Request, Rules, RulesOf, Socketed, Switches};
}

/// Each line is a module: its key; the features that it needs; its protocol and transport; its type; and, if the
/// protocol's crate has compiled the type-erased adapter already, the function that returns it.
macro_rules! modules {
    ($($key:literal [$($feature:literal),+]: $protocol:literal $transport:ident $type:ty $(, $compiled:path)?;)*) => {
        /// All built-in modules, whether or not this build includes them.
        pub const MODULES: &[Module] =
            &[$(Module { key: $key, protocol: $protocol, transport: Transport::$transport },)*];

        fn registration(module: &'static Module) -> Registration {
            match module.key {
                $(#[cfg(all($(feature = $feature),+))] $key => modules!(@whole module, $type $(, $compiled)?),)*
                _ => Registration::absent(module),
            }
        }

        /// Starts one node of a module, for the JavaScript class `Step`.
        ///
        /// # Errors
        /// This build lacks the module, or the configuration is invalid.
        #[cfg(all(feature = "step", target_arch = "wasm32", target_os = "unknown"))]
        pub fn start_step(module: &str, config: &str) -> Result<consensus_lab_wasm::step::Stepped, String> {
            match module {
                $(#[cfg(all($(feature = $feature),+))] $key => consensus_lab_wasm::step::start::<$type>(config, None),)*
                _ => Err(format!("This module does not have “{module}”.")),
            }
        }

        /// Rules, including those of the socket layer, are sent to workers as a bit set.
        #[test]
        fn every_rule_set_fits_the_worker_encoding() {
            $(#[cfg(all($(feature = $feature),+))] {
                use consensus_lab_api::node::{Protocol, RULES_MAX, RuleSet};
                type Rules = <$type as Protocol>::Rules;
                let (own, all) = (Rules::own_len(), Rules::infos().len());
                assert!(own <= all && all <= RULES_MAX, "{}: {own} of {all}", $key);
                assert_eq!(own < all, Transport::$transport == Transport::Sockets, "{}: {own} of {all}", $key);
            })*
        }
    };
    (@whole $module:ident, $type:ty, $compiled:path) => { $compiled() };
    (@whole $module:ident, $type:ty) => { Registration::new::<$type>($module) };
}

modules! {
    "watercraft" ["watercraft"]: "watercraft" Direct watercraft::WaterCraft, consensus_lab_watercraft::registration;
    "raft" ["raft"]: "raft" Direct raft::Raft, consensus_lab_raft::registration;
    "itchain" ["itchain"]: "itchain" Direct itchain::ItChain, consensus_lab_itchain::registration;
    "pocket" ["pocket"]: "pocket" Direct pocket::Pocket, consensus_lab_sockets::registration;
    "watercraft-sockets" ["watercraft", "pocket"]: "watercraft" Sockets pocket::Socketed<watercraft::WaterCraft>;
    "raft-sockets" ["raft", "pocket"]: "raft" Sockets pocket::Socketed<raft::Raft>;
    "itchain-sockets" ["itchain", "pocket"]: "itchain" Sockets pocket::Socketed<itchain::ItChain>;
}

/// The built-in protocols. Clone it and call [`Registry::with`] to add your own.
pub fn registry() -> &'static Registry {
    static BUILT_IN: LazyLock<Registry> =
        LazyLock::new(|| MODULES.iter().map(registration).fold(Registry::new(), Registry::with_registration));
    &BUILT_IN
}

#[cfg(test)]
mod tests {
    use consensus_lab_api::module::ProtocolSummary;

    use super::*;

    #[test]
    fn a_page_opens_with_a_script_that_names_protocol_and_transport() {
        const DIRECT: Module = Module { key: "raft", protocol: "raft", transport: Transport::Direct };
        const OVER: Module = Module { key: "raft-sockets", transport: Transport::Sockets, ..DIRECT };
        let script = |module| ProtocolSummary { module, title: "", summary: "", welcome: "nodes b c\n" }.script();
        assert_eq!(script(&DIRECT), "protocol   raft\nnodes b c\n");
        assert_eq!(script(&OVER), "protocol   raft\ntransport  sockets\nnodes b c\n");
    }

    #[test]
    fn a_transport_is_found_by_its_word() {
        assert_eq!(Transport::ALL.map(|transport| Transport::find(transport.word())), Transport::ALL.map(Some));
        assert_eq!(Transport::find("Sockets"), None);
    }
}
