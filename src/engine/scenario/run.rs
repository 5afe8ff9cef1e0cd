//! A whole run, here and now, and whether its outcome is the declared one.
//!
//! What comes in: a scenario and a seed. What goes out: its history with what became of the expectations, or its
//! measure.

use super::diagnostic::Diagnostic;
use super::expectation::TO_BREAK;
use super::judge::Judge;
use super::plan::{At, Fix, Scenario, Verdict};
use super::script_cursor::{Next, ScriptCursor};
use crate::erased::Erased;
use crate::model::Presentation;
use crate::timeline::Timeline;
use crate::view::{Expected, Outcome};
use crate::world::Step;

/// A run that has ended.
#[derive(Clone, Debug)]
pub struct Played<P: Presentation> {
    /// It stands at the last frame.
    pub timeline: Timeline<P>,
    /// What became of the expectations.
    pub outcome: Outcome,
    /// How often something happened that was no doing of the cluster's own: a fault, a join, a switched rule.
    pub disturbances: usize,
}

/// Plays a scenario to its end.
///
/// # Errors
/// A planned action that cannot be done, a frame that never comes, or a history that is full.
pub fn play<P: Presentation>(scenario: &Scenario, seed: u64) -> Result<Played<P>, Diagnostic> {
    let mut run = Run::new(scenario, seed)?;
    while run.go_on()? {}
    for planned in run.plan.left(scenario, &run.timeline) {
        if let At::Frame(frame) = planned.at {
            let last = run.timeline.position().frame;
            let message = format!("Frame {frame} never came: the run ended at frame {last}.");
            return Err(Diagnostic::at_line(planned.line, message));
        }
    }
    let outcome = run.end().outcome();
    Ok(Played { timeline: run.timeline, outcome, disturbances: run.disturbances })
}

/// Plays a scenario up to a frame, or to its end if that comes first. A line that cannot happen is left out. Beside the
/// history comes the scenario without the lines that were still to come.
///
/// # Errors
/// A scenario of another protocol, or a history that is full.
pub fn play_up_to<P: Presentation>(
    scenario: &Scenario,
    seed: u64,
    frame: usize,
) -> Result<(Timeline<P>, Scenario), Diagnostic> {
    let mut run = Run::<P>::new(scenario, seed)?;
    while run.timeline.position().frame < frame && run.go_on_without()? {}
    let mut done = scenario.up_to(run.timeline.position().frame, run.timeline.world().now_ms());
    done.timed.truncate(run.timeline.planned_done());
    Ok((run.timeline, done))
}

/// A run on its way.
#[derive(Clone)]
pub(super) struct Run<'s, P: Presentation> {
    scenario: &'s Scenario,
    timeline: Timeline<P>,
    judge: Judge,
    plan: ScriptCursor,
    disturbances: usize,
}

impl<'s, P: Presentation> Run<'s, P> {
    /// Nothing has happened yet.
    pub fn new(scenario: &'s Scenario, seed: u64) -> Result<Self, Diagnostic> {
        let timeline = Timeline::new(scenario.beginning::<P>(seed)?);
        Ok(Self { scenario, timeline, judge: Judge::new(scenario), plan: ScriptCursor::default(), disturbances: 0 })
    }

    /// What comes next; `None` if the run is over.
    fn next(&mut self) -> Result<Option<Next<P>>, Diagnostic> {
        let next = self.plan.next(self.scenario, &self.timeline)?;
        let is_within = next.at_ms().is_some_and(|at_ms| at_ms <= self.scenario.end_ms());
        Ok(Some(next).filter(|_| is_within))
    }

    /// Makes the next frame, if there is one.
    pub fn go_on(&mut self) -> Result<bool, Diagnostic> {
        let pushed = match self.next()? {
            Some(Next::PlannedAction { at_ms, action, line }) => self.timeline.push(at_ms, action, Some(line)),
            Some(Next::Event(event)) => self.timeline.push(event.due_ms, event.action, None),
            Some(Next::End) | None => return Ok(false),
        };
        pushed.map_err(|error| Diagnostic::plain(error.to_string()))?;
        let here = self.timeline.here();
        self.disturbances += usize::from(here.step().is_some_and(Step::is_from_outside));
        self.judge.see(here);
        Ok(true)
    }

    /// The same for a run in which something is missing: a planned action that has become impossible by that is left
    /// out.
    pub fn go_on_without(&mut self) -> Result<bool, Diagnostic> {
        while self.next().is_err() {
            self.plan.skip();
        }
        self.go_on()
    }

    /// The line of the planned action that comes next, if one does; `None` if the run is over.
    pub fn next_line(&mut self) -> Result<Option<Option<u32>>, Diagnostic> {
        Ok(self.next()?.map(|_| self.plan.offered_line(self.scenario)))
    }

    /// The planned action that comes next is not done.
    pub fn leave_out(&mut self) {
        self.plan.skip();
    }

    /// What became of its expectations so far.
    pub fn judge(&self) -> &Judge {
        &self.judge
    }

    /// The run is over: what became of its expectations.
    pub fn end(&mut self) -> &Judge {
        self.judge.close(self.timeline.here());
        &self.judge
    }
}

/// The outcome of a scenario, measured.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Measured {
    /// Whether the outcome is the declared one. A script without a verdict claims that it holds.
    pub is_as_declared: bool,
    /// The same for people.
    pub words: String,
    /// As the script is.
    pub given: Outcome,
    /// With the rules switched that mend it, where it is declared broken and names some.
    pub mended: Option<Outcome>,
    /// The last frame of the run as the script is.
    pub frames: usize,
    /// How many of its frames were no doing of the cluster's own.
    pub disturbances: usize,
}

/// Plays a scenario to its end and compares the outcome with its verdict. If the verdict names a fix, the run has to
/// hold with all of its rules, and is also played without each of them to find those that are not needed.
///
/// # Errors
/// As [`play`].
pub fn measure(scenario: &Scenario, seed: u64) -> Result<Measured, Diagnostic> {
    measure_as::<Erased>(scenario, seed)
}

pub(super) fn measure_as<P: Presentation>(scenario: &Scenario, seed: u64) -> Result<Measured, Diagnostic> {
    let played = play::<P>(scenario, seed)?;
    let frames = played.timeline.position().frame;
    let disturbances = played.disturbances;
    let given = played.outcome;
    let fix = scenario.fix().filter(|_| given.standing == "broken");
    let mended = fix.map(|fix| played_with::<P>(scenario, fix, seed)).transpose()?;
    let broken = |why: String| (false, why);
    let (is_as_declared, words) = match (&scenario.verdict, fix.zip(mended.as_ref())) {
        (Some(Verdict::Broken(_)), _) if given.standing != "broken" => {
            broken("declared broken, but it holds".to_owned())
        }
        (Some(Verdict::Broken(_)), fixed) => match (other_than_marked(scenario, &given), fixed) {
            (Some(why), _) => broken(why),
            (None, None) => (true, "❌ broken, as declared".to_owned()),
            (None, Some((fix, mended))) if mended.standing == "broken" => {
                broken(format!("broken with {}, too: {}", fix.standing(), why(mended)))
            }
            (None, Some((fix, _))) => {
                let words = format!("❌ broken, as declared; ✅ with {}", fix.standing());
                // Released scripts without marks and `without` were never required to name a minimal fix.
                let must_be_minimal = !scenario.marked_lines().is_empty() || !fix.without.is_empty();
                match one_too_many::<P>(scenario, fix, seed)? {
                    Some(why) if must_be_minimal => broken(why),
                    Some(why) => (true, format!("{words} ({why})")),
                    None => (true, words),
                }
            }
        },
        (_, _) if given.standing == "broken" => broken(format!("declared to hold, but broken: {}", why(&given))),
        (Some(Verdict::Holds), _) => (true, "✅ holds".to_owned()),
        (None, _) if given.expectations.is_empty() => (true, "ran to its end".to_owned()),
        (None, _) => (true, "✅ holds (without a verdict)".to_owned()),
    };
    Ok(Measured { is_as_declared, words, given, mended, frames, disturbances })
}

/// Plays it with rules switched; a planned action may be impossible only then.
fn played_with<P: Presentation>(scenario: &Scenario, fix: &Fix, seed: u64) -> Result<Outcome, Diagnostic> {
    let with = |diagnostic: Diagnostic| Diagnostic {
        message: format!("With {}: {}", fix.standing(), diagnostic.message),
        ..diagnostic
    };
    Ok(play::<P>(&scenario.with_fix(fix), seed).map_err(with)?.outcome)
}

/// Why what breaks is not what is marked; `None` if it is, or nothing is.
fn other_than_marked(scenario: &Scenario, given: &Outcome) -> Option<String> {
    let marked = scenario.marked_lines();
    let is_other = |expected: &&Expected| (expected.standing == "broken") != marked.contains(&expected.line);
    let first = given.expectations.iter().find(is_other).filter(|_| !marked.is_empty())?;
    let place = format!("line {}, “{}”", first.line, first.text);
    let words = &first.words;
    Some(match first.standing {
        "broken" => format!("{place}, breaks and is not marked: {words} Write “expect {TO_BREAK}” if it is to."),
        _ => format!("{place}, is marked as what breaks, but it is met: {words}"),
    })
}

/// Which of the mending rules is not needed, in words: the run holds without it.
fn one_too_many<P: Presentation>(scenario: &Scenario, fix: &Fix, seed: u64) -> Result<Option<String>, Diagnostic> {
    // Without its only rule it is the run as given, which is broken.
    for (place, (id, _)) in fix.switches().enumerate().filter(|_| fix.len() > 1) {
        let fewer = fix.but(place);
        if played_with::<P>(scenario, &fewer, seed)?.standing != "broken" {
            let message = format!("{id} is one too many: it holds with {} alone", fewer.standing());
            return Ok(Some(message));
        }
    }
    Ok(None)
}

/// The first expectation that is not met, in words.
fn why(outcome: &Outcome) -> String {
    let broken = outcome.expectations.iter().filter(|expected| expected.standing == "broken");
    let Some(first) = broken.min_by_key(|expected| expected.frame) else { return outcome.words.clone() };
    let frame = first.frame.unwrap_or_default();
    format!("line {}, “{}”, at frame {frame}. {}", first.line, first.text, first.words)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::read;

    /// What a story of two that dial each other at the same moment comes to; with all rules it holds.
    fn measured(lines: &str) -> String {
        let script = format!("protocol watercraft\nnodes b c d\nspacing 0ms\nat 4s leave b\nrun 15s\n{lines}");
        let scenario = read(&script).expect("it reads");
        let measured = measure(&scenario, 42).expect("it plays");
        format!("{} {}", measured.is_as_declared, measured.words)
    }

    const BROKEN: &str = "rules -settle_crossed_dials -redial -found_alone\nexpect broken host c d is c\n";

    #[test]
    fn a_verdict_names_what_breaks_and_the_rest_holds() {
        let verdict = "verdict broken, fixed by settle_crossed_dials";
        let fixed = "true ❌ broken, as declared; ✅ with settle_crossed_dials on";
        assert_eq!(measured(&format!("{BROKEN}expect at 3s host c d is b\n{verdict}")), fixed);
        assert_eq!(
            measured(&format!("{BROKEN}expect at 3s host c d is b\nverdict broken")),
            "true ❌ broken, as declared"
        );
        let other = measured(&format!("{BROKEN}expect at 3s host c d is c\n{verdict}"));
        assert!(other.starts_with("false line 8, “at 3s host c d is c”, breaks and is not marked: "), "{other}");
        let met = measured(&format!("{BROKEN}expect broken at 3s host c d is b\n{verdict}"));
        assert!(
            met.starts_with("false line 8, “at 3s host c d is b”, is marked as what breaks, but it is met: "),
            "{met}"
        );
    }

    #[test]
    fn a_verdict_that_is_not_so_names_what_broke_first() {
        let words = measured("expect at 14s host c d is b\nexpect at 3s host c d is c\nverdict holds");
        assert!(words.starts_with("false declared to hold, but broken: line 7, “at 3s host c d is c”"), "{words}");
    }

    #[test]
    fn no_rule_of_a_fix_is_one_too_many() {
        assert_eq!(
            measured(&format!("{BROKEN}verdict broken, fixed by settle_crossed_dials redial")),
            "false settle_crossed_dials is one too many: it holds with redial on alone"
        );
        assert_eq!(
            measured(&format!("{BROKEN}verdict broken, fixed by settle_crossed_dials without compare_lists")),
            "false compare_lists is one too many: it holds with settle_crossed_dials on alone"
        );
    }
}
