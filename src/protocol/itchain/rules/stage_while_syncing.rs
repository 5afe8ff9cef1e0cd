//! Blocks agreed on meanwhile wait for those before them.

use crate::ledger::block::Height;
use crate::message::Propose;
use crate::node::RuleCard;
use crate::state::{Round, STAGED_MAX};

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "stage_while_syncing",
    title: "Blocks agreed on meanwhile wait for those before them",
    source: "it-chain, issues 866 and 867",
    breaks_without: "A block that is agreed on while a node fetches older ones is missing in its chain.",
    default: true,
};

impl Rules {
    /// Whether an agreed block of this height waits, while the chain needs `next` and so many wait already.
    pub fn stages(&self, height: Height, next: Height, staged: usize) -> bool {
        self.stage_while_syncing && staged < STAGED_MAX && height >= next
    }

    /// The round in which a node counts the votes for a proposal that it cannot judge yet. It takes the place of no
    /// other round than an earlier one of its kind.
    pub fn round_to_listen_to(&self, current: Option<&Round>, proposal: &Propose) -> Option<Round> {
        let is_free = current.is_none_or(|round| round.is_listening && round.id < proposal.id);
        (self.stage_while_syncing && is_free).then(|| {
            let round = Round::new(proposal.id, proposal.representatives.clone(), proposal.block.clone());
            Round { is_listening: true, ..round }
        })
    }
}
