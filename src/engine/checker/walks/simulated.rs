//! Walks through the checker's interned states. They can begin anywhere and run any protocol, but each new step is a call
//! of the plug-in.

use consensus_lab_api::walker::Lack;

use super::super::strategy::Setup;
use super::{Differs, Engine, Proposal, Start};
use crate::check::RandomSearch;
use crate::erased::Erased;
use crate::system_model::FaultSet;

const SLICE_MOVES: u64 = 200;

pub(super) fn begin(_: &Setup<'_>, starts: &[Start]) -> Vec<Option<Box<dyn Engine>>> {
    let begin = |Start { point, config, is_ordered, .. }: &Start| -> Option<Box<dyn Engine>> {
        let (question, list) = point.question(config, *is_ordered).ok()?;
        let mut search = RandomSearch::new(point.timeline.here(), question, 1).ok()?;
        if !is_ordered {
            search.set_request_rows(list.rows);
        }
        Some(Box::new(Simulated(search)))
    };
    starts.iter().map(begin).collect()
}

struct Simulated(RandomSearch<Erased>);

impl Engine for Simulated {
    fn advance(&mut self, _: &[Lack]) -> Result<Option<Proposal>, Differs> {
        let witness = self.0.advance(SLICE_MOVES).map_err(|_| Differs)?;
        Ok(witness.and_then(|witness| Some(Proposal { property: witness.property?, actions: witness.lines })))
    }

    fn set_seed(&mut self, seed: u64) {
        self.0.set_seed(seed);
    }

    fn moves(&self) -> u64 {
        self.0.moves()
    }

    fn discoveries(&self) -> u64 {
        self.0.distinct_steps()
    }

    fn views(&self) -> u64 {
        self.0.distinct_views() as u64
    }

    fn tried(&self) -> FaultSet {
        self.0.tried()
    }
}
