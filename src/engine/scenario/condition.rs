//! An expectation as a search needs it: the words behind `expect` come in; whether it is so in a state goes out. What
//! it has to know of the way there is one number, its counter.

use super::diagnostic::Diagnostic;
use super::evaluation::{cell, compares, is_meant};
use super::expectation::{Amount, Claim, Expectation, When, Who};
use super::heard::Heard;
use super::judge::{count_in, holds};
use super::lexer::Line;
use super::lint::impossible_value;
use super::parsed_action::Known;
use super::vocabulary::Vocabulary;
use crate::model::Presentation;
use crate::node::NodeId;
use crate::world::{Step, World};

/// The counter of a claim about an answer, which is 0 until somebody asks.
const OTHER_ANSWER: u64 = 1;
const CLAIMED_ANSWER: u64 = 2;

/// Something that a script may expect, without a time.
#[derive(Clone, Debug)]
pub struct Condition(Expectation);

impl Condition {
    /// Reads the words that may stand behind `expect`.
    ///
    /// # Errors
    /// What no script may expect, and a time.
    pub fn read<P: Presentation>(world: &World<P>, words: &str) -> Result<Self, Diagnostic> {
        let nothing = || Diagnostic::plain("Something is missing: expected what nodes show, like: role a is leader");
        let line = Line::cut(None, words).ok_or_else(nothing)?;
        let info = P::info(world.rules());
        let vocabulary = Vocabulary::of(&info);
        let expected = Known { vocabulary: &vocabulary, roster: world.roster() }.expectation(&mut line.reader())?;
        if expected.when != When::End {
            return Err(line.diagnose(None, "A search looks at one frame at a time: leave the time out."));
        }
        // A search would prove that a misspelled goal is unreachable.
        impossible_value(&info, world.roster(), &line, &expected).map_or(Ok(Self(expected)), Err)
    }

    /// What it claims.
    pub fn claim(&self) -> &Claim {
        &self.0.claim
    }

    /// What a step means for its counter; 0 leaves it alone.
    pub fn measure<P: Presentation>(&self, step: &Step<P>, world: &World<P>) -> u64 {
        let Claim::Answer { request, node, relation, values } = self.claim() else {
            return count_in(self.claim(), step, world);
        };
        let mut heard = Heard::default();
        heard.see(step, world.roster(), request, node);
        let (is_claimed, _) = heard.verdict(request, node, *relation, values);
        is_claimed.map_or(0, |is_claimed| if is_claimed { CLAIMED_ANSWER } else { OTHER_ANSWER })
    }

    /// Its counter after a step. It stops where more makes no difference.
    pub fn count(&self, counter: u64, measured: u64) -> u64 {
        match self.claim() {
            Claim::Count { amount, .. } | Claim::Notes { amount, .. } => {
                let (Amount::Exactly(number) | Amount::AtLeast(number) | Amount::AtMost(number)) = amount;
                (counter + measured).min(number.saturating_add(1))
            }
            _ if measured == 0 => counter,
            _ => measured,
        }
    }

    /// Whether it is so in a world. `is_broken` is asked about a property by its id.
    pub fn holds<P: Presentation>(&self, world: &World<P>, counter: u64, is_broken: &dyn Fn(&str) -> bool) -> bool {
        let is_true = match self.claim() {
            Claim::Cell { column, who, relation, values } => is_so_of(who, world, &|node| {
                cell(world, node, *column).map(|content| compares(*relation, &content, values))
            }),
            Claim::Property(place) => {
                P::properties(world.rules()).nth(*place).is_some_and(|property| !is_broken(property.id))
            }
            Claim::Count { amount, .. } | Claim::Notes { amount, .. } => holds(*amount, counter),
            // What was never asked meets no expectation, the negated one neither.
            Claim::Answer { .. } if counter == 0 => return false,
            Claim::Answer { .. } => counter == CLAIMED_ANSWER,
        };
        is_true != self.0.is_negated
    }
}

/// Whether those who are meant show something. A node that does not run shows `None`.
fn is_so_of<P: Presentation>(who: &Who, world: &World<P>, shows: &dyn Fn(NodeId) -> Option<bool>) -> bool {
    let meant = world.roster().ids().filter(|node| is_meant(who, world, *node));
    let mut running = meant.filter_map(shows).peekable();
    match who {
        Who::Everyone(_) => running.peek().is_some() && running.all(|shows| shows),
        Who::Nobody(_) => !running.any(|shows| shows),
        Who::Some(_) => running.any(|shows| shows),
        Who::Nodes(names) => names.iter().all(|name| world.roster().find(name).and_then(shows) == Some(true)),
    }
}
