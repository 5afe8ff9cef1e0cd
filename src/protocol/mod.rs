//! The built-in protocols, and the registry of those that this build's features include.

use std::sync::LazyLock;

pub use consensus_lab_api::module::{Module, Transport};
use consensus_lab_api::registry::Registration;

use crate::Registry;

/// Raft: leader election, log replication, changes of membership, snapshots and reads.
#[cfg(any(feature = "raft", feature = "raft-sockets"))]
pub mod raft {
    pub use consensus_lab_raft::{
        AppendEntries, AppendEntriesResponse, Applied, Change, ClientSession, Command, Entry, Index, InstallSnapshot,
        InstallSnapshotResponse, Membership, Message, Note, Params, Persistent, Raft, Request, RequestVote,
        RequestVoteResponse, Role, Rules, State, Switches, Term, Timer, Write,
    };
}

/// WaterCraft: peers form a group, whose host follows from a fixed order.
#[cfg(any(feature = "watercraft", feature = "watercraft-sockets"))]
pub mod watercraft {
    pub use consensus_lab_watercraft::{
        Durable, HostPolicy, Message, Note, Params, Request, Role, Rules, State, Switches, Timer, WaterCraft, Write,
    };
}

/// it-chain: peers agree on a leader, and turn transactions into blocks.
#[cfg(any(feature = "itchain", feature = "itchain-sockets"))]
pub mod itchain {
    pub use consensus_lab_itchain::{
        Block, Call, Durable, Engine, ItChain, Message, Note, Params, Request, Rules, State, Switches, Timer,
        Transaction, Write,
    };
}

/// Pocket-style sockets: a transport layer, by itself or beneath another protocol.
#[cfg(feature = "sockets")]
pub mod pocket {
    pub use consensus_lab_sockets::{Order, Params, ParamsOf, Pocket, Request, Rules, RulesOf, Socketed, Switches};
}

/// Code that needs the type of a built-in protocol which is known only by its key. See [`visit`].
#[cfg(any(test, all(feature = "step", target_os = "unknown")))]
pub(crate) trait Visitor {
    /// The result.
    type Out;
    /// Runs with the protocol that the key names.
    fn visit<P: crate::view::Describe>(self) -> Self::Out;
}

/// Each line is a module: its key, which is also its feature; its protocol and transport; its type; and, if the
/// protocol's crate has compiled the type-erased adapter already, the function that returns it.
macro_rules! modules {
    ($($key:literal: $protocol:literal $transport:ident $type:ty $(, $compiled:path)?;)*) => {
        /// All built-in modules, whether or not this build includes them.
        pub const MODULES: &[Module] =
            &[$(Module { key: $key, protocol: $protocol, transport: Transport::$transport },)*];

        /// Calls a visitor with the type of a built-in module; `None` if this build does not include the module.
        #[cfg(any(test, all(feature = "step", target_os = "unknown")))]
        pub(crate) fn visit<V: Visitor>(module: &str, visitor: V) -> Option<V::Out> {
            match module {
                $(#[cfg(feature = $key)] $key => Some(visitor.visit::<$type>()),)*
                _ => {
                    drop(visitor);
                    None
                }
            }
        }

        fn registration(module: &'static Module) -> Registration {
            // A wasm module links only what it uses.
            match module.key {
                $(
                    #[cfg(feature = $key)]
                    $key if const { cfg!(all(target_os = "unknown", any(feature = "check", feature = "explainer"))) } =>
                        Registration::local::<$type>(module),
                    #[cfg(feature = $key)]
                    $key if const { cfg!(all(target_os = "unknown", feature = "editor")) } =>
                        Registration::vocabulary::<$type>(module),
                    #[cfg(feature = $key)]
                    $key if const { cfg!(target_os = "unknown") } => Registration::without_searches::<$type>(module),
                    #[cfg(feature = $key)]
                    $key => modules!(@whole module, $type $(, $compiled)?),
                )*
                _ => Registration::absent(module),
            }
        }
    };
    (@whole $module:ident, $type:ty, $compiled:path) => { $compiled() };
    (@whole $module:ident, $type:ty) => { Registration::new::<$type>($module) };
}

modules! {
    "watercraft": "watercraft" Direct watercraft::WaterCraft, consensus_lab_watercraft::registration;
    "raft": "raft" Direct raft::Raft, consensus_lab_raft::registration;
    "itchain": "itchain" Direct itchain::ItChain, consensus_lab_itchain::registration;
    "pocket": "pocket" Direct pocket::Pocket, consensus_lab_sockets::registration;
    "watercraft-sockets": "watercraft" Sockets pocket::Socketed<watercraft::WaterCraft>;
    "raft-sockets": "raft" Sockets pocket::Socketed<raft::Raft>;
    "itchain-sockets": "itchain" Sockets pocket::Socketed<itchain::ItChain>;
}

/// The built-in protocols. Clone it and call [`Registry::with`] to add your own.
pub fn registry() -> &'static Registry {
    static BUILT_IN: LazyLock<Registry> =
        LazyLock::new(|| MODULES.iter().map(registration).fold(Registry::new(), Registry::with_registration));
    &BUILT_IN
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{measure, read};
    use consensus_lab_api::module::ProtocolSummary;
    use consensus_lab_api::node::{RULES_MAX, RuleSet};

    struct Key;

    impl Visitor for Key {
        type Out = &'static str;
        fn visit<P: crate::view::Describe>(self) -> Self::Out {
            P::DESCRIPTION.key
        }
    }

    #[test]
    fn every_module_is_found_by_its_key_and_has_its_protocol() {
        assert_eq!(registry().summaries().iter().map(|summary| *summary.module).collect::<Vec<_>>(), MODULES);
        for module in MODULES {
            assert_eq!(visit(module.key, Key), Some(module.protocol), "{}", module.key);
        }
        assert_eq!(visit("", Key), None);
    }

    /// Rules, including those of the socket layer, are sent to workers as a bit set.
    #[test]
    fn every_rule_set_fits_the_worker_encoding() {
        struct Rules;
        impl Visitor for Rules {
            type Out = (usize, usize);
            fn visit<P: crate::view::Describe>(self) -> Self::Out {
                (P::Rules::own_len(), P::Rules::infos().len())
            }
        }
        for module in MODULES {
            let (own, all) = visit(module.key, Rules).expect("all are in this build");
            assert!(own <= all && all <= RULES_MAX, "{}: {own} of {all}", module.key);
            assert_eq!(own < all, module.transport == Transport::Sockets, "{}: {own} of {all}", module.key);
        }
    }

    #[test]
    fn a_page_opens_with_a_script_that_names_protocol_and_transport() {
        const DIRECT: Module = Module { key: "raft", protocol: "raft", transport: Transport::Direct };
        const OVER: Module = Module { key: "raft-sockets", transport: Transport::Sockets, ..DIRECT };
        let script = |module| ProtocolSummary { module, title: "", summary: "", welcome: "nodes b c\n" }.script();
        assert_eq!(script(&DIRECT), "protocol   raft\nnodes b c\n");
        assert_eq!(script(&OVER), "protocol   raft\ntransport  sockets\nnodes b c\n");
    }

    /// The build makes a module for each feature that `protocols` names, and the page opens with the first.
    #[test]
    fn the_features_are_the_modules_in_their_order() {
        let manifest = include_str!("../../Cargo.toml");
        let features = manifest.lines().find_map(|line| line.strip_prefix("protocols = "));
        let keys: Vec<_> = std::iter::once("lab").chain(MODULES.iter().map(|module| module.key)).collect();
        assert_eq!(features, Some(&*format!("{keys:?}")), "the line `protocols` of [features] in Cargo.toml");
    }

    #[test]
    fn every_default_script_meets_its_verdict() {
        for summary in registry().summaries() {
            let scenario = read(&summary.script()).expect("the script is valid");
            let measured = measure(&scenario, scenario.seed.unwrap_or_default()).expect("the script runs");
            assert!(measured.is_as_declared, "{measured:#?}");
        }
    }

    #[test]
    fn a_transport_is_found_by_its_word() {
        assert_eq!(Transport::ALL.map(|transport| Transport::find(transport.word())), Transport::ALL.map(Some));
        assert_eq!(Transport::find("Sockets"), None);
    }
}
