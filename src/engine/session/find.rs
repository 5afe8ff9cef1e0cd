//! The preset of `find`: the checker alone. It holds only if that proves the invariants within the bounds.

use super::{Batch, Clock, Findings, Preset, Session};
use crate::checker::{Query, Search};
use crate::registry::Registry;
use crate::scenario::Diagnostic;

/// The preset of the command `find`.
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Find {
    pub search: Search,
}

impl Session<Find> {
    /// The caller keeps to the time limit, which replaces the default limits.
    pub fn find(registry: &Registry, query: &Query, seed: u64, time_limit_ms: Option<u64>) -> Result<Self, Diagnostic> {
        let mut search = Search::with(registry, query)?;
        search.set_seed(seed);
        if time_limit_ms.is_some() {
            search.use_all_time();
        }
        Ok(Self::of(Find { search }))
    }
}

impl Preset for Find {
    fn advance(&mut self, _: &mut Batch, _: Clock<'_>) -> Result<bool, Diagnostic> {
        Ok(self.search.advance())
    }

    fn findings(&self, _: &Batch) -> Findings {
        Findings::of_report(self.search.report(), self.search.known().found.as_ref())
    }
}

impl AsMut<Search> for Find {
    fn as_mut(&mut self) -> &mut Search {
        &mut self.search
    }
}
