//! What of a script makes no difference: a text comes in, the lines that nobody would miss go out.
//!
//! A run that ends well shows little if it would have ended as well without the fault that it is about. So the scenario
//! is played again and again, each time with one thing left out. A line that only sets the scene says so in its
//! comment:
//! `at 2s crash b  # setting`; one that expects what holds whatever happens: `expect property log_matching  # always`.

use std::collections::BTreeSet;

use super::diagnostic::Diagnostic;
use super::grammar::read_with;
use super::judge::Judge;
use super::lexer::without_comment;
use super::plan::Scenario;
use super::run::Run;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::registry::Registry;

/// How a comment begins that says of its line that it only sets the scene, or expects what holds whatever happens. In a
/// line of its own it speaks of all lines up to the next blank one.
const MARKS: [&str; 2] = ["setting", "always"];

/// The lines of a script that make no difference and do not say so.
///
/// - A planned action makes a difference if without it the scenario does not end as its verdict says.
/// - An expectation makes a difference if anything changes whether it is met: a planned action, a node or a rule that
///   is left
///   out, or a
///   rule of the verdict.
///
/// # Errors
/// As [`read_with`] and [`measure`](super::measure).
pub fn sift_with(registry: &Registry, script: &str, seed: u64) -> Result<Vec<Diagnostic>, Diagnostic> {
    let scenario = read_with(registry, script, None)?;
    let (seed, settings) = (scenario.seed.unwrap_or(seed), settings(script));
    let needless = needless(&scenario, seed, &settings)?;
    let lines = (1..).zip(script.lines()).filter(|(number, _)| needless.contains(number));
    let diagnose = |(number, line)| {
        let text = without_comment(line).split_whitespace().collect::<Vec<_>>().join(" ");
        Diagnostic::at_line(number, format!("Without “{text}” nothing is different."))
    };
    Ok(lines.map(diagnose).collect())
}

/// The lines of which their comments say that they make no difference.
fn settings(script: &str) -> BTreeSet<u32> {
    let (mut settings, mut is_part) = (BTreeSet::new(), false);
    for (number, line) in (1..).zip(script.lines()) {
        let text = without_comment(line);
        let comment = line[text.len()..].trim_start_matches('#').trim_start();
        let is_called_so = MARKS.iter().any(|mark| comment.starts_with(mark));
        is_part = !line.trim().is_empty() && (is_part || (is_called_so && text.trim().is_empty()));
        if is_part || is_called_so {
            settings.insert(number);
        }
    }
    settings
}

/// The numbers of the lines that make no difference.
fn needless(scenario: &Scenario, seed: u64, settings: &BTreeSet<u32>) -> Result<BTreeSet<u32>, Diagnostic> {
    let mut cast = Cast::of::<Erased>(scenario, seed, settings)?;
    for part in 0..cast.parts.len() {
        cast.leave_out_actions::<Erased>(part, seed, settings)?;
    }
    cast.leave_out_rules::<Erased>(scenario, seed)?;
    let unmoved = cast.unmoved.iter().filter_map(|place| scenario.expectations.get(*place));
    Ok(cast.needless.into_iter().chain(unmoved.map(|expected| expected.line)).collect())
}

/// Which expectations are met.
type Met = Vec<bool>;

/// How a part has to end.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ending {
    /// Just as it does.
    AsGiven,
    /// With all expectations met.
    Holds,
    /// With one that is not.
    Breaks,
}

/// A scenario as it is played to measure its verdict: as given, with the mending rules, and with all of them but one.
struct Part {
    scenario: Scenario,
    ending: Ending,
    met: Met,
}

impl Part {
    fn of<P: Presentation>(scenario: Scenario, ending: Ending, seed: u64) -> Result<Self, Diagnostic> {
        let mut run = Run::<P>::new(&scenario, seed)?;
        while run.go_on()? {}
        let met = run.end().met();
        Ok(Self { scenario, ending, met })
    }

    /// Whether the part ends as it has to with these expectations met.
    fn allows(&self, met: &Met) -> bool {
        match self.ending {
            Ending::AsGiven => *met == self.met,
            Ending::Holds => met.iter().all(|met| *met),
            Ending::Breaks => !met.iter().all(|met| *met),
        }
    }
}

/// All parts of a scenario, and what has made no difference so far.
struct Cast {
    parts: Vec<Part>,
    /// The lines of planned actions that nothing has missed yet.
    needless: BTreeSet<u32>,
    /// The places of expectations that have stood the same in every run.
    unmoved: BTreeSet<usize>,
}

impl Cast {
    fn of<P: Presentation>(scenario: &Scenario, seed: u64, settings: &BTreeSet<u32>) -> Result<Self, Diagnostic> {
        let mut parts = vec![Part::of::<P>(scenario.clone(), Ending::AsGiven, seed)?];
        if let Some(fix) = scenario.fix() {
            parts.push(Part::of::<P>(scenario.with_fix(fix), Ending::Holds, seed)?);
            for place in (0..fix.len()).filter(|_| fix.len() > 1) {
                parts.push(Part::of::<P>(scenario.with_fix(&fix.but(place)), Ending::Breaks, seed)?);
            }
        }
        let plan = scenario.timed.iter().chain(&scenario.framed).map(|planned| planned.line);
        let needless = plan.filter(|line| *line != scenario.nodes_line && !settings.contains(line)).collect();
        let places = scenario.expectations.iter().enumerate();
        let unmoved = places.filter(|(_, expected)| !settings.contains(&expected.line)).map(|(place, _)| place);
        let mut cast = Self { parts, needless, unmoved: unmoved.collect() };
        let all: Vec<Met> = cast.parts.iter().map(|part| part.met.clone()).collect();
        all.iter().for_each(|met| cast.see(met));
        Ok(cast)
    }

    /// Strikes the expectations that do not stand as in the scenario as given.
    fn see(&mut self, met: &Met) {
        let usual = &self.parts[0].met;
        self.unmoved.retain(|place| met[*place] == usual[*place]);
    }

    /// Plays a part without each of its planned actions, from that planned action on.
    fn leave_out_actions<P: Presentation>(
        &mut self,
        part: usize,
        seed: u64,
        settings: &BTreeSet<u32>,
    ) -> Result<(), Diagnostic> {
        let scenario = self.parts[part].scenario.clone();
        let mut run = Run::<P>::new(&scenario, seed)?;
        while let Some(line) = run.next_line()? {
            // What only sets the scene is not looked at, not even for what hangs on it: there may be hundreds of such
            // lines.
            let line = line.filter(|line| !settings.contains(line));
            if let Some(line) = line.filter(|line| self.needless.contains(line) || !self.unmoved.is_empty()) {
                let mut other = run.clone();
                other.leave_out();
                // What was to happen to it becomes impossible, and is left out too.
                while !self.has_seen_enough(part, line, other.judge()) && other.go_on_without()? {}
                let met = other.end().met();
                if !self.parts[part].allows(&met) {
                    self.needless.remove(&line);
                }
                self.see(&met);
            }
            run.go_on()?;
        }
        Ok(())
    }

    /// Whether the rest of a run without a planned action can show nothing new: it is known that the planned action
    /// makes a difference, and how each expectation stands that has not moved yet.
    fn has_seen_enough(&self, part: usize, line: u32, judge: &Judge) -> bool {
        let part = &self.parts[part];
        let is_other = |(place, met): (usize, &bool)| match part.ending {
            Ending::AsGiven | Ending::Holds => judge.decided(place).is_some_and(|other| other != *met),
            Ending::Breaks => false,
        };
        (!self.needless.contains(&line) || part.met.iter().enumerate().any(is_other))
            && self.unmoved.iter().all(|place| judge.decided(*place).is_some())
    }

    /// Plays the scenario without each of its rules, as long as there are expectations that nothing has changed.
    fn leave_out_rules<P: Presentation>(&mut self, scenario: &Scenario, seed: u64) -> Result<(), Diagnostic> {
        let rules = scenario.beginning::<P>(seed)?.rules;
        for rule in 0..P::rule_count(&rules) {
            if self.unmoved.is_empty() {
                break;
            }
            let mut other = scenario.clone();
            other.switches.push((rule, !P::is_on(&rules, rule)));
            let mut run = Run::<P>::new(&other, seed)?;
            while run.go_on_without()? {}
            self.see(&run.end().met());
        }
        Ok(())
    }
}
