//! Runs a scenario to completion in this process, and compares its outcome with the declared verdict.

use super::diagnostic::Diagnostic;
use super::expectation::BROKEN_MARK;
use super::judge::Judge;
use super::plan::{At, Fix, PlannedAction, Scenario, Verdict};
use super::script_cursor::{Next, ScriptCursor};
use super::violations::{Unmet, Violated, undeclared, unmet, violations};
use crate::erased::Erased;
use crate::model::Presentation;
use crate::timeline::{Cursor, Timeline};
use crate::view::{Expected, Outcome};
use crate::world::Step;

/// A finished run.
#[derive(Clone, Debug)]
pub struct Played<P: Presentation> {
    /// The timeline, positioned at the last frame.
    pub timeline: Timeline<P>,
    /// The results of the expectations.
    pub outcome: Outcome,
    /// The number of external actions, such as faults, joins and rule changes.
    pub interventions: usize,
}

/// Plays a scenario to its end.
///
/// # Errors
/// A planned action is impossible, its frame is never reached, or the history is full.
pub fn play<P: Presentation>(scenario: &Scenario, seed: u64) -> Result<Played<P>, Diagnostic> {
    play_judged(scenario, seed).map(|(played, _)| played)
}

/// The same, with the judge that has decided the outcome.
pub(crate) fn play_judged<P: Presentation>(scenario: &Scenario, seed: u64) -> Result<(Played<P>, Judge), Diagnostic> {
    let mut run = Run::new(scenario, seed)?;
    while run.advance()? {}
    if let Some((_, error)) = run.unreached().next() {
        return Err(error);
    }
    let outcome = run.end().outcome();
    Ok((Played { timeline: run.timeline, outcome, interventions: run.interventions }, run.judge))
}

/// The scenario without the planned actions that are impossible in its run, and why each of them is. It is for a script
/// whose rules were switched: a rule may prevent the very message that a line delivers.
///
/// # Errors
/// The history is full.
pub fn without_impossible_actions(scenario: &Scenario, seed: u64) -> Result<(Scenario, Vec<Diagnostic>), Diagnostic> {
    let mut run = Run::<Erased>::new(scenario, seed)?;
    let mut impossible = Vec::new();
    loop {
        if let Err(error) = run.next() {
            impossible.extend(run.plan.offered(scenario).map(|planned| (planned, error)));
            run.plan.skip();
        } else if !run.advance()? {
            break;
        }
    }
    impossible.extend(run.unreached());
    let is_possible = |planned: &&PlannedAction| impossible.iter().all(|(other, _)| !std::ptr::eq(*other, *planned));
    let possible = |plan: &[PlannedAction]| plan.iter().filter(is_possible).cloned().collect();
    let (timed, framed) = (possible(&scenario.timed), possible(&scenario.framed));
    let rest = Scenario { timed, framed, run_ms: Some(scenario.end_ms()), ..scenario.clone() };
    Ok((rest, impossible.into_iter().map(|(_, error)| error).collect()))
}

/// Plays a scenario up to `frame`, or to its end if that comes first, skipping impossible actions. Returns the timeline
/// and the scenario without its remaining lines.
///
/// # Errors
/// The scenario is for another protocol, or the history is full.
pub fn play_up_to<P: Presentation>(
    scenario: &Scenario,
    seed: u64,
    frame: usize,
) -> Result<(Timeline<P>, Scenario), Diagnostic> {
    let mut run = Run::<P>::new(scenario, seed)?;
    while run.timeline.position().frame < frame && run.advance_skipping()? {}
    let mut done = scenario.up_to(run.timeline.position().frame, run.timeline.world().now_ms());
    done.timed.truncate(run.timeline.planned_done());
    Ok((run.timeline, done))
}

/// A run in progress.
#[derive(Clone)]
pub(crate) struct Run<'s, P: Presentation> {
    scenario: &'s Scenario,
    timeline: Timeline<P>,
    judge: Judge,
    plan: ScriptCursor,
    interventions: usize,
    /// Why the first planned action that was skipped is impossible.
    first_skipped: Option<Diagnostic>,
}

impl<'s, P: Presentation> Run<'s, P> {
    /// Creates a run at frame 0.
    pub fn new(scenario: &'s Scenario, seed: u64) -> Result<Self, Diagnostic> {
        let timeline = Timeline::new(scenario.beginning::<P>(seed)?);
        let (judge, plan) = (Judge::new(scenario), ScriptCursor::default());
        Ok(Self { scenario, timeline, judge, plan, interventions: 0, first_skipped: None })
    }

    /// What comes next; `None` if the run is over.
    fn next(&mut self) -> Result<Option<Next<P>>, Diagnostic> {
        let next = self.plan.next(self.scenario, &self.timeline)?;
        let is_within = next.at_ms().is_some_and(|at_ms| at_ms <= self.scenario.end_ms());
        Ok(is_within.then_some(next))
    }

    /// The actions whose frame lies beyond the end of the run, each with its error.
    fn unreached(&self) -> impl Iterator<Item = (&'s PlannedAction, Diagnostic)> {
        let last = self.timeline.position().frame;
        self.plan.left(self.scenario, &self.timeline).filter_map(move |planned| {
            let At::Frame(frame) = planned.at else { return None };
            let message = format!("Frame {frame} was never reached: the run ended at frame {last}.");
            Some((planned, Diagnostic::at_line(planned.line, message)))
        })
    }

    /// Advances one frame. Returns `false` if the run is over.
    pub fn advance(&mut self) -> Result<bool, Diagnostic> {
        let next = self.next()?;
        self.take(next)
    }

    fn take(&mut self, next: Option<Next<P>>) -> Result<bool, Diagnostic> {
        let pushed = match next {
            Some(Next::PlannedAction { at_ms, action, line }) => self.timeline.push(at_ms, action, Some(line)),
            Some(Next::Event(event)) => self.timeline.push(event.due_ms, event.action, None),
            Some(Next::End) | None => return Ok(false),
        };
        pushed.map_err(|error| Diagnostic::plain(error.to_string()))?;
        let here = self.timeline.here();
        self.interventions += usize::from(here.step().is_some_and(Step::is_from_outside));
        self.judge.see(here);
        Ok(true)
    }

    /// Advances one frame, skipping planned actions that have become impossible.
    pub fn advance_skipping(&mut self) -> Result<bool, Diagnostic> {
        let next = self.next_possible();
        self.take(next)
    }

    /// The time of the frame that [`advance_skipping`](Self::advance_skipping) would add; `None` if the run is over.
    pub fn next_ms(&mut self) -> Option<u64> {
        self.next_possible()?.at_ms()
    }

    fn next_possible(&mut self) -> Option<Next<P>> {
        loop {
            match self.next() {
                Ok(next) => return next,
                Err(error) => {
                    self.first_skipped.get_or_insert(error);
                    self.plan.skip();
                }
            }
        }
    }

    /// Why the first action that [`advance_skipping`](Self::advance_skipping) has skipped is impossible.
    pub fn first_skipped(&self) -> Option<&Diagnostic> {
        self.first_skipped.as_ref()
    }

    /// The line of the next action: `Some(None)` if it is not a planned one, and `None` if the run is over.
    pub fn next_line(&mut self) -> Result<Option<Option<u32>>, Diagnostic> {
        Ok(self.next()?.map(|_| self.plan.offered(self.scenario).map(|planned| planned.line)))
    }

    /// Skips the next planned action.
    pub fn skip_next(&mut self) {
        self.plan.skip();
    }

    /// The latest frame.
    pub fn here(&self) -> &Cursor<P> {
        self.timeline.here()
    }

    /// The frames so far.
    pub fn timeline(&self) -> &Timeline<P> {
        &self.timeline
    }

    /// The state of the expectations so far.
    pub fn judge(&self) -> &Judge {
        &self.judge
    }

    /// Ends the run and decides all open expectations.
    pub fn end(&mut self) -> &Judge {
        self.judge.close(self.timeline.here());
        &self.judge
    }
}

impl Run<'_, Erased> {
    /// The expectations that have failed so far.
    pub fn failures(&self) -> Vec<Unmet> {
        unmet(self.scenario, &self.timeline, &self.judge.outcome())
    }
}

/// A scenario's outcome, compared with its verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Measured {
    /// Whether the outcome is the declared one. A script without a verdict claims that it holds.
    pub is_as_declared: bool,
    /// A human-readable summary.
    pub message: String,
    /// The outcome of the script as written.
    pub given: Outcome,
    /// The outcome with the fix applied, if the run is broken and the verdict names a fix.
    pub with_fix: Option<Outcome>,
    /// The last frame of the run as written.
    pub frames: usize,
    /// The number of external actions in that run.
    pub interventions: usize,
}

/// Plays a scenario to its end and compares the outcome with its verdict. If the verdict names a fix, the run has to
/// hold with all of its rules, and is also played without each of them to find those that are not needed. Actions that
/// those rules make impossible are skipped.
///
/// A run that is to hold must not violate any invariant either, unless the script expects `not property` of that one.
///
/// # Errors
/// As [`play`].
pub fn measure(scenario: &Scenario, seed: u64) -> Result<Measured, Diagnostic> {
    measure_fully(scenario, seed).map(|(measured, _)| measured)
}

/// As [`measure`], but an action that the fix makes impossible is an error. A generated script has to replay as written.
pub(crate) fn measure_strictly(scenario: &Scenario, seed: u64) -> Result<Measured, Diagnostic> {
    let (measured, mut remarks) = measure_fully(scenario, seed)?;
    remarks.skipped_with_fix.pop().map_or(Ok(measured), Err)
}

/// What the runs of a scenario show besides its verdict.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Remarks {
    /// The properties that the run as written violates, whether the script asserts them or not.
    pub violated: Vec<Violated>,
    /// Those that the run with the fix violates.
    pub violated_with_fix: Vec<Violated>,
    /// Why each action was skipped in that run.
    pub skipped_with_fix: Vec<Diagnostic>,
    /// Whether the run as written, or else the one with the fix, fails its expectations only because a property could not be checked.
    pub is_undecided: bool,
}

/// As [`measure`], with the remarks.
///
/// # Errors
/// As [`play`].
pub fn measure_fully(scenario: &Scenario, seed: u64) -> Result<(Measured, Remarks), Diagnostic> {
    let Played { timeline, outcome: given, interventions } = play::<Erased>(scenario, seed)?;
    let frames = timeline.position().frame;
    let mut remarks = Remarks { violated: violations(&timeline), ..Remarks::default() };
    let is_undecided = |timeline: &Timeline<Erased>, outcome: &Outcome| {
        let unmet = unmet(scenario, timeline, outcome);
        !unmet.is_empty() && unmet.iter().all(|it| it.is_unchecked)
    };
    remarks.is_undecided = is_undecided(&timeline, &given);
    drop(timeline);
    let fix = scenario.fix().filter(|_| given.status == "broken" && !remarks.is_undecided);
    let mut with_fix = None;
    if let Some(fix) = fix {
        let (played, skipped) = played_with(scenario, fix, seed)?;
        remarks.violated_with_fix = violations(&played.timeline);
        remarks.skipped_with_fix = skipped;
        remarks.is_undecided = is_undecided(&played.timeline, &played.outcome);
        with_fix = Some(played.outcome);
    }
    let broken = |why: String| (false, why);
    let (is_as_declared, message) = match (&scenario.verdict, fix.zip(with_fix.as_ref())) {
        (_, fixed) if remarks.is_undecided => {
            let (with, outcome) =
                fixed.map_or((String::new(), &given), |(fix, it)| (format!(" with {}", fix.describe()), it));
            broken(format!("undecided{with}: {} Remove that cause, or expect it at another time.", why(outcome)))
        }
        (Some(Verdict::Broken(_)), _) if given.status != "broken" => broken("declared broken, but it holds".to_owned()),
        (Some(Verdict::Broken(_)), fixed) => match (mark_mismatch(scenario, &given), fixed) {
            (Some(why), _) => broken(why),
            (None, None) => (true, "❌ broken, as declared".to_owned()),
            (None, Some((fix, with_fix))) if with_fix.status == "broken" => {
                broken(format!("broken with {}, too: {}", fix.describe(), why(with_fix)))
            }
            (None, Some((fix, _))) => {
                let skipped = skipped_text(&remarks.skipped_with_fix);
                let message = format!("❌ broken, as declared; ✅ with {}{skipped}", fix.describe());
                // Stored scripts without marks and `without` were never required to name a minimal fix.
                let must_be_minimal = !scenario.marked_lines().is_empty() || !fix.without.is_empty();
                match redundant_rule(scenario, fix, seed)? {
                    Some(why) if must_be_minimal => broken(why),
                    Some(why) => (true, format!("{message} ({why})")),
                    None => (true, message),
                }
            }
        },
        (_, _) if given.status == "broken" => broken(format!("declared to hold, but broken: {}", why(&given))),
        (Some(Verdict::Holds), _) => (true, "✅ holds".to_owned()),
        (None, _) if given.expectations.is_empty() => (true, "ran to completion".to_owned()),
        (None, _) => (true, "✅ holds (without a verdict)".to_owned()),
    };
    let violation = match fix {
        Some(fix) => undeclared_with_fix(scenario, &remarks).map(|why| format!("with {}, {why}", fix.describe())),
        None if given.status == "broken" => None,
        None => undeclared(scenario, &remarks.violated, ""),
    };
    let (is_as_declared, message) = violation.filter(|_| is_as_declared).map_or((is_as_declared, message), broken);
    Ok((Measured { is_as_declared, message, given, with_fix, frames, interventions }, remarks))
}

/// A script that marks the expectations that fail has to mark this one too, if only the run with the fix meets it.
fn undeclared_with_fix(scenario: &Scenario, remarks: &Remarks) -> Option<String> {
    let is_in_both = |fixed: &Violated| remarks.violated.iter().any(|given| given.index == fixed.index);
    let first = remarks.violated_with_fix.iter().find(|it| it.is_safety && !it.is_declared(scenario))?;
    let needs_mark = !scenario.marked_lines().is_empty() && !is_in_both(first);
    undeclared(scenario, &remarks.violated_with_fix, if needs_mark { "broken " } else { "" })
}

/// Plays the scenario with a fix applied, and says why each action that the fix makes impossible was skipped.
fn played_with(scenario: &Scenario, fix: &Fix, seed: u64) -> Result<(Played<Erased>, Vec<Diagnostic>), Diagnostic> {
    let with = |diagnostic: Diagnostic| Diagnostic {
        message: format!("With {}: {}", fix.describe(), diagnostic.message),
        ..diagnostic
    };
    let fixed = scenario.with_fix(fix);
    if let Ok(played) = play(&fixed, seed) {
        return Ok((played, Vec::new()));
    }
    let (possible, skipped) = without_impossible_actions(&fixed, seed).map_err(with)?;
    Ok((play(&possible, seed).map_err(with)?, skipped))
}

/// What follows the fix in the summary if it has made actions impossible.
fn skipped_text(skipped: &[Diagnostic]) -> String {
    let lines: Vec<String> = skipped.iter().filter_map(|why| Some(why.line?.to_string())).collect();
    match &lines[..] {
        [] => String::new(),
        [line] => format!(", where line {line} is impossible and skipped"),
        _ => format!(", where lines {} are impossible and skipped", lines.join(", ")),
    }
}

/// Describes the first mismatch between failed and marked expectations; `None` if they agree or none is marked.
fn mark_mismatch(scenario: &Scenario, given: &Outcome) -> Option<String> {
    let marked = scenario.marked_lines();
    let is_other = |expected: &&Expected| (expected.status == "broken") != marked.contains(&expected.line);
    let first = given.expectations.iter().find(is_other).filter(|_| !marked.is_empty())?;
    let place = format!("line {}, “{}”", first.line, first.text);
    let message = &first.words;
    Some(match first.status {
        "broken" => {
            format!("{place}, fails but is not marked: {message} Write “expect {BROKEN_MARK}” if that is intended.")
        }
        _ => format!("{place}, is marked as broken, but it is met: {message}"),
    })
}

/// Describes the first rule of the fix that the run does not need in order to hold.
fn redundant_rule(scenario: &Scenario, fix: &Fix, seed: u64) -> Result<Option<String>, Diagnostic> {
    // Without its only rule it is the run as given, which is broken.
    for (place, (id, _)) in fix.switches().enumerate().filter(|_| fix.len() > 1) {
        let fewer = fix.but(place);
        if played_with(scenario, &fewer, seed)?.0.outcome.status != "broken" {
            let message = format!("{id} is not needed: the run holds with {} alone", fewer.describe());
            return Ok(Some(message));
        }
    }
    Ok(None)
}

/// Describes the expectation that failed first.
fn why(outcome: &Outcome) -> String {
    let broken = outcome.expectations.iter().filter(|expected| expected.status == "broken");
    let Some(first) = broken.min_by_key(|expected| expected.frame) else { return outcome.words.clone() };
    let frame = first.frame.unwrap_or_default();
    format!("line {}, “{}”, at frame {frame}. {}", first.line, first.text, first.words)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::read;

    /// Measures a scenario in which two nodes dial each other simultaneously. It holds with all rules on.
    fn measured(lines: &str) -> String {
        let script = format!("protocol watercraft\nnodes b c d\nspacing 0ms\nat 4s leave b\nrun 15s\n{lines}");
        let scenario = read(&script).expect("the script is valid");
        let measured = measure(&scenario, 42).expect("the scenario runs");
        format!("{} {}", measured.is_as_declared, measured.message)
    }

    const BROKEN: &str = "rules -settle_crossed_dials -redial -found_alone\nexpect broken host c d is c\n";

    #[test]
    fn only_marked_expectations_may_fail() {
        let verdict = "verdict broken, fixed by settle_crossed_dials";
        let fixed = "true ❌ broken, as declared; ✅ with settle_crossed_dials on";
        assert_eq!(measured(&format!("{BROKEN}expect at 3s host c d is b\n{verdict}")), fixed);
        assert_eq!(
            measured(&format!("{BROKEN}expect at 3s host c d is b\nverdict broken")),
            "true ❌ broken, as declared"
        );
        let other = measured(&format!("{BROKEN}expect at 3s host c d is c\n{verdict}"));
        assert!(other.starts_with("false line 8, “at 3s host c d is c”, fails but is not marked: "), "{other}");
        let met = measured(&format!("{BROKEN}expect broken at 3s host c d is b\n{verdict}"));
        assert!(met.starts_with("false line 8, “at 3s host c d is b”, is marked as broken, but it is met: "), "{met}");
    }

    #[test]
    fn a_wrong_verdict_names_the_first_failure() {
        let message = measured("expect at 14s host c d is b\nexpect at 3s host c d is c\nverdict holds");
        assert!(message.starts_with("false declared to hold, but broken: line 7, “at 3s host c d is c”"), "{message}");
    }

    #[test]
    fn a_fix_must_be_minimal() {
        assert_eq!(
            measured(&format!("{BROKEN}verdict broken, fixed by settle_crossed_dials redial")),
            "false settle_crossed_dials is not needed: the run holds with redial on alone"
        );
        assert_eq!(
            measured(&format!("{BROKEN}verdict broken, fixed by settle_crossed_dials without compare_lists")),
            "false compare_lists is not needed: the run holds with settle_crossed_dials on alone"
        );
    }
}
