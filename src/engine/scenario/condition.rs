//! Expectations as state predicates for the model checker. All that a condition needs from the path to a state is
//! summarized in one counter.

use super::diagnostic::Diagnostic;
use super::evaluation::{cell, compares, is_meant};
use super::expectation::{Amount, Claim, Expectation, When, Who};
use super::judge::{count_in, holds};
use super::lexer::Line;
use super::lint::impossible_value;
use super::parsed_action::Known;
use super::request_status::RequestStatus;
use super::vocabulary::Vocabulary;
use crate::model::Presentation;
use crate::node::NodeId;
use crate::world::{Step, World};

/// Counter values for a claim about an answer. The counter is 0 until the request is made.
const OTHER_ANSWER: u64 = 1;
const CLAIMED_ANSWER: u64 = 2;

/// An expectation without a time clause.
#[derive(Clone, Debug)]
pub struct Condition(Expectation);

impl Condition {
    /// Parses a condition in `expect` syntax.
    ///
    /// # Errors
    /// The text is not a valid expectation, or has a time clause.
    pub fn read<P: Presentation>(world: &World<P>, text: &str) -> Result<Self, Diagnostic> {
        let nothing = || Diagnostic::plain("The condition is empty: expected one like: role a is leader");
        let line = Line::cut(None, text).ok_or_else(nothing)?;
        let info = P::info(world.rules());
        let vocabulary = Vocabulary::of(&info);
        let expected = Known { vocabulary: &vocabulary, roster: world.roster() }.expectation(&mut line.reader())?;
        if expected.when != When::End {
            return Err(line.diagnose(None, "A search goal is checked in every state: remove the time clause."));
        }
        // A search would prove that a misspelled goal is unreachable.
        impossible_value(&info, world.roster(), &line, &expected).map_or(Ok(Self(expected)), Err)
    }

    /// The condition's claim.
    pub fn claim(&self) -> &Claim {
        &self.0.claim
    }

    pub(crate) fn is_negated(&self) -> bool {
        self.0.is_negated
    }

    /// A step's contribution to the counter; 0 leaves it unchanged.
    pub fn measure<P: Presentation>(&self, step: &Step<P>, world: &World<P>) -> u64 {
        let Claim::Answer { request, node, relation, values } = self.claim() else {
            return count_in(self.claim(), step, world);
        };
        let mut heard = RequestStatus::default();
        heard.see(step, world.roster(), request, node);
        let (is_claimed, _) = heard.verdict(request, node, *relation, values);
        is_claimed.map_or(0, |is_claimed| if is_claimed { CLAIMED_ANSWER } else { OTHER_ANSWER })
    }

    /// The counter after a step. Saturates once higher values cannot change the result.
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

    /// Evaluates the condition in `world`. `is_broken` reports whether the property with a given id is violated.
    pub fn holds<P: Presentation>(&self, world: &World<P>, counter: u64, is_broken: &dyn Fn(&str) -> bool) -> bool {
        let is_true = match self.claim() {
            Claim::Cell { column, who, relation, values } => holds_for(who, world, &|node| {
                cell(world, node, *column).map(|content| compares(*relation, &content, values))
            }),
            Claim::Property(place) => {
                P::properties(world.rules()).nth(*place).is_some_and(|property| !is_broken(property.id))
            }
            Claim::Count { amount, .. } | Claim::Notes { amount, .. } => holds(*amount, counter),
            // A request that was never made satisfies neither the claim nor its negation.
            Claim::Answer { .. } if counter == 0 => return false,
            Claim::Answer { .. } => counter == CLAIMED_ANSWER,
        };
        is_true != self.0.is_negated
    }
}

/// Evaluates a quantifier over nodes. `shows` returns `None` for a node that is down.
fn holds_for<P: Presentation>(who: &Who, world: &World<P>, shows: &dyn Fn(NodeId) -> Option<bool>) -> bool {
    let meant = world.roster().ids().filter(|node| is_meant(who, world, *node));
    let mut running = meant.filter_map(shows).peekable();
    match who {
        Who::Everyone(_) => running.peek().is_some() && running.all(|shows| shows),
        Who::Nobody(_) => !running.any(|shows| shows),
        Who::Some(_) => running.any(|shows| shows),
        Who::Nodes(names) => names.iter().all(|name| world.roster().find(name).and_then(shows) == Some(true)),
    }
}
