//! Checks an explanation: its lines, their remarks, what it says of other runs, its witnesses and its words.

mod belief;
mod counterfactual;
mod lines;
mod needs;
mod remarks;
mod rows;
mod stale_read;
mod steps;
mod tables;
mod witnesses;
mod wording;

use std::cell::RefCell;
use std::rc::Rc;

use consensus_lab_api::info::PropertyInfo;
use consensus_lab_engine::lab::chain_statement::{Line, StepFacts, Variation};
use consensus_lab_engine::lab::{ChainEvent, Explanation};
use consensus_lab_engine::scenario::{Claim, Expectation};

use crate::history::{Frame, History};
use crate::report::{Check, Report};
use crate::run::Run;
use crate::variation::{Failure, Replay, replay};

/// An explanation with its run.
struct Chain<'a> {
    run: &'a Run,
    history: &'a History,
    explanation: &'a Explanation,
    failure: Failure,
    /// The variations that have been played.
    replays: RefCell<Vec<(Variation, Rc<Replay>)>>,
}

pub fn check(run: &Run, explanation: &Explanation, report: &mut Report) {
    let failure = failure_of(run, explanation);
    report.add(Check::Failure, &explanation.headline, failure.clone().map(drop));
    let Ok(failure) = failure else { return };
    let chain = Chain { run, history: &run.history, explanation, failure, replays: RefCell::default() };
    lines::check(&chain, report);
    remarks::check(&chain, report);
    belief::check(&chain, report);
    counterfactual::check(&chain, report);
    needs::check(&chain, report);
    witnesses::check(&chain, report);
    stale_read::check(&chain, report);
    wording::check(&chain, report);
    tables::check(&chain, report);
    rows::check(&chain, report);

    // The short chain must be true, and must not mislead, without the lines that it leaves out.
    let mut short = explanation.clone();
    short.chain.clone_from(&explanation.short_chain);
    short.statements.lines.clone_from(&explanation.statements.short_lines);
    let short = Chain { explanation: &short, ..chain };
    lines::check(&short, report);
    remarks::check(&short, report);
    belief::check(&short, report);
    wording::check(&short, report);
}

/// What fails at the explanation's frame. If several assertions do, it is the one that the explanation quotes.
fn failure_of(run: &Run, explanation: &Explanation) -> Result<Failure, String> {
    let Explanation { frame, requirement, is_assertion, .. } = explanation;
    let info = run.info();
    if let Some(property) = (0..info.properties.len()).find(|index| run.history.becomes_violated(*frame, *index)) {
        ensure!(!is_assertion, "it blames only an assertion, but {} is violated", info.properties[property].id);
        return Ok(Failure::Property(property));
    }
    let failing = run.failing_at(*frame);
    let is_quoted = |(index, assertion): &&(usize, &Expectation)| match assertion.claim {
        _ if failing.len() == 1 => true,
        Claim::Property(property) if !assertion.is_negated => {
            let PropertyInfo { title, help, .. } = info.properties[property];
            requirement.contains(title) || requirement.contains(first_sentence(help))
        }
        _ => requirement.contains(&run.requirements[*index]),
    };
    let quoted = failing.iter().find(is_quoted);
    let Some((index, assertion)) = quoted else {
        return Err(format!("it quotes none of the {} assertions that fail at frame {frame}", failing.len()));
    };
    ensure!(
        *is_assertion || matches!(assertion.claim, Claim::Property(_)),
        "it blames an invariant, but only an assertion fails"
    );
    Ok(Failure::Assertion(*index))
}

fn first_sentence(text: &str) -> &str {
    text.split_once(". ").map_or(text, |(first, _)| first)
}

impl<'a> Chain<'a> {
    fn lines(&self) -> impl Iterator<Item = (&'a Line, &'a ChainEvent)> + use<'a> {
        self.explanation.statements.lines.iter().zip(&self.explanation.chain)
    }

    fn steps(&self) -> impl Iterator<Item = &'a StepFacts> + use<'a> {
        self.explanation.statements.lines.iter().flat_map(Line::steps)
    }

    fn has_line(&self, frame: usize) -> bool {
        self.steps().any(|step| step.frame == frame)
    }

    /// The frames after `since`, up to the failure.
    fn after(&self, since: usize) -> &'a [Frame] {
        self.history.between(since, self.explanation.frame)
    }

    /// The id of the property that is violated.
    fn property(&self) -> Option<&'static str> {
        match self.failure {
            Failure::Property(index) => Some(self.run.info().properties[index].id),
            Failure::Assertion(_) => None,
        }
    }

    fn replay(&self, variation: &Variation) -> Rc<Replay> {
        let mut replays = self.replays.borrow_mut();
        if let Some((_, known)) = replays.iter().find(|(known, _)| known == variation) {
            return Rc::clone(known);
        }
        let played = Rc::new(replay(self.run, variation, self.failure));
        replays.push((variation.clone(), Rc::clone(&played)));
        played
    }
}
