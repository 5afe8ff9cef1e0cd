//! Finds redundant lines in a script.
//!
//! A passing scenario proves little if it would also pass without the fault that it is about. So the scenario is
//! replayed repeatedly, each time with one element removed. A comment exempts a setup line (`at 2s crash b  # setting`)
//! or an expectation that always holds (`expect property log_matching  # always`).

use std::collections::BTreeSet;

use super::diagnostic::Diagnostic;
use super::grammar::read_with;
use super::judge::Judge;
use super::lexer::without_comment;
use super::plan::Scenario;
use super::run::{Run, without_impossible_actions};
use crate::erased::Erased;
use crate::model::Presentation;
use crate::registry::Registry;

/// Comment prefixes that exempt a line. On a line of its own, such a comment exempts all lines up to the next blank
/// one.
const MARKS: [&str; 2] = ["setting", "always"];

/// Reports the lines of a script that have no effect and are not exempted.
///
/// - A planned action has an effect if the scenario no longer matches its verdict without it.
/// - An expectation has an effect if its result changes when a planned action is removed, a rule is toggled or the
///   verdict's fix is applied.
///
/// # Errors
/// As [`read_with`] and [`measure`](super::measure).
pub fn redundant_lines_with(registry: &Registry, script: &str, seed: u64) -> Result<Vec<Diagnostic>, Diagnostic> {
    let scenario = read_with(registry, script, None)?;
    let (seed, settings) = (scenario.seed.unwrap_or(seed), exempted_lines(script));
    let redundant = redundant(&scenario, seed, &settings)?;
    let lines = (1..).zip(script.lines()).filter(|(number, _)| redundant.contains(number));
    let diagnose = |(number, line)| {
        let text = without_comment(line).split_whitespace().collect::<Vec<_>>().join(" ");
        Diagnostic::at_line(number, format!("Without “{text}” the outcome is the same."))
    };
    Ok(lines.map(diagnose).collect())
}

/// The numbers of the exempted lines.
pub(super) fn exempted_lines(script: &str) -> Vec<u32> {
    let (mut settings, mut is_in_block) = (Vec::new(), false);
    for (number, line) in (1..).zip(script.lines()) {
        let text = without_comment(line);
        let comment = line[text.len()..].trim_start_matches('#').trim_start();
        let is_marked = MARKS.iter().any(|mark| comment.starts_with(mark));
        is_in_block = !line.trim().is_empty() && (is_in_block || (is_marked && text.trim().is_empty()));
        if is_in_block || is_marked {
            settings.push(number);
        }
    }
    settings
}

/// The numbers of the lines that make no difference.
fn redundant(scenario: &Scenario, seed: u64, settings: &[u32]) -> Result<BTreeSet<u32>, Diagnostic> {
    let mut analysis = Analysis::of::<Erased>(scenario, seed, settings)?;
    for variant in 0..analysis.variants.len() {
        analysis.leave_out_actions::<Erased>(variant, seed, settings)?;
    }
    analysis.leave_out_rules::<Erased>(scenario, seed)?;
    let unchanged = analysis.unchanged.iter().filter_map(|place| scenario.expectations.get(*place));
    Ok(analysis.redundant.into_iter().chain(unchanged.map(|expected| expected.line)).collect())
}

/// Which expectations are met.
type Met = Vec<bool>;

/// The outcome that a variant must have.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ending {
    /// The same expectations are met as in the original run.
    AsGiven,
    /// All expectations are met.
    Holds,
    /// At least one expectation fails.
    Breaks,
}

/// One of the runs that check a verdict: as written, with the fix, or with the fix minus one rule.
struct Variant {
    scenario: Scenario,
    ending: Ending,
    met: Met,
}

impl Variant {
    fn of<P: Presentation>(scenario: Scenario, ending: Ending, seed: u64) -> Result<Self, Diagnostic> {
        let mut run = Run::<P>::new(&scenario, seed)?;
        while run.advance()? {}
        let met = run.end().met();
        Ok(Self { scenario, ending, met })
    }

    /// Whether these results are the outcome that this variant requires.
    fn allows(&self, met: &Met) -> bool {
        match self.ending {
            Ending::AsGiven => *met == self.met,
            Ending::Holds => met.iter().all(|met| *met),
            Ending::Breaks => !met.iter().all(|met| *met),
        }
    }
}

/// All variants of a scenario, and the lines that have had no effect so far.
struct Analysis {
    variants: Vec<Variant>,
    /// The lines of planned actions whose removal has not changed any outcome yet.
    redundant: BTreeSet<u32>,
    /// The indices of expectations that have had the same result in every run.
    unchanged: BTreeSet<usize>,
}

impl Analysis {
    fn of<P: Presentation>(scenario: &Scenario, seed: u64, settings: &[u32]) -> Result<Self, Diagnostic> {
        let mut variants = vec![Variant::of::<P>(scenario.clone(), Ending::AsGiven, seed)?];
        if let Some(fix) = scenario.fix() {
            let with = |fix| without_impossible_actions(&scenario.with_fix(&fix), seed).map(|(possible, _)| possible);
            variants.push(Variant::of::<P>(with(fix.clone())?, Ending::Holds, seed)?);
            for place in (0..fix.len()).filter(|_| fix.len() > 1) {
                variants.push(Variant::of::<P>(with(fix.but(place))?, Ending::Breaks, seed)?);
            }
        }
        let plan = scenario.timed.iter().chain(&scenario.framed).map(|planned| planned.line);
        let redundant = plan.filter(|line| *line != scenario.nodes_line && !settings.contains(line)).collect();
        let places = scenario.expectations.iter().enumerate();
        let unchanged = places.filter(|(_, expected)| !settings.contains(&expected.line)).map(|(place, _)| place);
        let mut analysis = Self { variants, redundant, unchanged: unchanged.collect() };
        let all: Vec<Met> = analysis.variants.iter().map(|variant| variant.met.clone()).collect();
        all.iter().for_each(|met| analysis.see(met));
        Ok(analysis)
    }

    /// Removes from `unchanged` the expectations whose result differs from the original run.
    fn see(&mut self, met: &Met) {
        let usual = &self.variants[0].met;
        self.unchanged.retain(|place| met[*place] == usual[*place]);
    }

    /// Replays a variant once per planned action, forking at that action and skipping it.
    fn leave_out_actions<P: Presentation>(
        &mut self,
        variant: usize,
        seed: u64,
        settings: &[u32],
    ) -> Result<(), Diagnostic> {
        let scenario = self.variants[variant].scenario.clone();
        let mut run = Run::<P>::new(&scenario, seed)?;
        while let Some(line) = run.next_line()? {
            // Exempted lines are never removed, not even to test expectations, because there may be hundreds.
            let line = line.filter(|line| !settings.contains(line));
            if let Some(line) = line.filter(|line| self.redundant.contains(line) || !self.unchanged.is_empty()) {
                let mut other = run.clone();
                other.skip_next();
                // Later actions that depend on it become impossible and are skipped too.
                while !self.has_seen_enough(variant, line, other.judge()) && other.advance_skipping()? {}
                let met = other.end().met();
                if !self.variants[variant].allows(&met) {
                    self.redundant.remove(&line);
                }
                self.see(&met);
            }
            run.advance()?;
        }
        Ok(())
    }

    /// Whether a replay can stop early: the action is known to have an effect, and all expectations in `unchanged` are
    /// decided.
    fn has_seen_enough(&self, variant: usize, line: u32, judge: &Judge) -> bool {
        let variant = &self.variants[variant];
        let is_other = |(place, met): (usize, &bool)| match variant.ending {
            Ending::AsGiven | Ending::Holds => judge.decided(place).is_some_and(|other| other != *met),
            Ending::Breaks => false,
        };
        (!self.redundant.contains(&line) || variant.met.iter().enumerate().any(is_other))
            && self.unchanged.iter().all(|place| judge.decided(*place).is_some())
    }

    /// Replays the scenario with each rule toggled, until every expectation has changed at least once.
    fn leave_out_rules<P: Presentation>(&mut self, scenario: &Scenario, seed: u64) -> Result<(), Diagnostic> {
        let rules = scenario.beginning::<P>(seed)?.rules;
        for rule in 0..P::rule_count(&rules) {
            if self.unchanged.is_empty() {
                break;
            }
            let mut other = scenario.clone();
            other.switches.push((rule, !P::is_on(&rules, rule)));
            let mut run = Run::<P>::new(&other, seed)?;
            while run.advance_skipping()? {}
            self.see(&run.end().met());
        }
        Ok(())
    }
}
