//! A run as one object that a page or a terminal can hold. The functions that read a script use the
//! [built-in protocols](crate::protocol::registry); each has a form that ends in `_with` and takes a registry.

pub use consensus_lab_engine::lab::*;

use crate::protocol::registry;
pub use crate::scenario::complete;

/// [`open_with`] the built-in protocols. Traces need the feature `trace`.
pub fn open(script: &str, seed: Option<&str>, is_remote: bool) -> Result<Box<dyn Lab>, Diagnostic> {
    let open = if const { cfg!(feature = "trace") } { open_with } else { open_script };
    open(registry(), script, seed, is_remote)
}

/// [`diagnose_with`] the built-in protocols.
pub fn diagnose(script: &str) -> Vec<Diagnostic> {
    diagnose_with(registry(), script)
}

/// [`Registry::open_host`](crate::Registry::open_host) for a built-in module.
pub fn open_host(key: &str) -> Result<Box<dyn Host>, RemoteError> {
    registry().open_host(key)
}

/// The metadata that lets a later version replay and verify links and saved runs.
pub mod stored {
    pub use consensus_lab_engine::lab::stored::*;

    pub use crate::scenario::{restore_script, settings_of};
}

/// Exports a run in the Informal Trace Format.
pub mod itf {
    pub use consensus_lab_engine::lab::itf::*;

    /// [`to_itf_with`] the built-in protocols.
    pub fn to_itf(script: &str, seed: u64, frames: Option<usize>) -> Result<String, super::Diagnostic> {
        to_itf_with(super::registry(), script, seed, frames)
    }
}

/// The checker without type parameters: a search for a counterexample, the alternatives at a frame, or what nodes know.
pub mod checker {
    use consensus_lab_engine::lab::checker as engine;
    pub use consensus_lab_engine::lab::checker::*;

    use super::{Diagnostic, registry};
    use crate::Registry;
    use crate::view::SearchStart;

    /// [`search_knowledge_with`] the built-in protocols.
    pub fn search_knowledge(query: &Query) -> Result<Box<dyn KnowledgeSearch>, Diagnostic> {
        search_knowledge_with(registry(), query)
    }

    /// The start states that a built-in module offers to searches.
    pub fn openings(module: &str) -> &'static [SearchStart] {
        registry().info(module).map_or(&[], |info| info.search_starts)
    }

    /// Gives one of the engine's searches a constructor without a registry.
    macro_rules! search {
        ($(#[$doc:meta])* $name:ident -> $known:ident) => {
            $(#[$doc])*
            pub struct $name(engine::$name);

            impl $name {
                /// Starts the search in a built-in protocol.
                pub fn new(query: &Query) -> Result<Self, Diagnostic> {
                    Self::with(registry(), query)
                }

                /// Starts the search in a protocol of this registry.
                pub fn with(registry: &Registry, query: &Query) -> Result<Self, Diagnostic> {
                    engine::$name::with(registry, query).map(Self)
                }

                /// Works for a fraction of a second. Returns `true` once the search is over.
                pub fn advance(&mut self) -> bool {
                    self.0.advance()
                }

                /// The results so far.
                pub fn known(&self) -> $known {
                    self.0.known()
                }
            }
        };
    }

    search! {
        /// The search for a shortest counterexample, or for a run that reaches a condition.
        Search -> SearchStatus
    }

    impl Search {
        /// See [`engine::Search::replayable`].
        pub fn replayable(registry: &Registry, query: &Query) -> Result<Self, Diagnostic> {
            engine::Search::replayable(registry, query).map(Self)
        }

        /// See [`engine::Search::tune`].
        pub fn tune(&mut self, tuning: crate::check::Tuning) {
            self.0.tune(tuning);
        }

        /// The result so far, with everything that it depends on.
        pub fn report(&self) -> Report {
            self.0.report()
        }
    }

    search! {
        /// Everything that can happen next at a frame, and for each step whether a failure can still follow.
        Alternatives -> AlternativeList
    }
}
