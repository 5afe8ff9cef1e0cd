//! Checks what the tables of a lesson claim: their `claim` lines, their answers, and that a goal's solution reaches it.
//!
//! A claim is a search query that has to be true at its table. With `earlier`, `never`, `later` or `end` before it, it is
//! about the steps up to the table, those after it, or the last one.

use super::query::{Query, RELATIONS};
use super::written::written_tables;
use crate::erased::Erased;
use crate::registry::Registry;
use crate::scenario::lesson::{Answer, Goal, LessonRun, Prompt, read_lesson};
use crate::scenario::{Diagnostic, Edit, Run, Scenario, edit_script, measure_fully, nearest_word, read_with};

/// Checks the run with this index, counted through all parts of a lesson. `seed` is used if its script has none.
///
/// # Errors
/// The first of its [`false_claims`], or what is wrong with the lesson or the run's script.
pub fn check_lesson_run(registry: &Registry, lesson: &str, index: usize, seed: u64) -> Result<(), Diagnostic> {
    let lesson = read_lesson(lesson)?;
    let run = lesson.parts.iter().flatten().nth(index).ok_or_else(|| Diagnostic::plain("There is no such run."))?;
    let scenario = read_with(registry, &run.script, None)?;
    false_claims(run, &scenario, scenario.seed.unwrap_or(seed))?.into_iter().next().map_or(Ok(()), Err)
}

/// The false claims of a run, and the answers that it contradicts. `scenario` is what its script parses to.
///
/// # Errors
/// As [`written_tables`].
pub fn false_claims(run: &LessonRun, scenario: &Scenario, seed: u64) -> Result<Vec<Diagnostic>, Diagnostic> {
    let mut found = false_claim_lines(run, scenario, seed)?;
    for (prompt, table) in run.prompts.iter().zip(written_tables(scenario, seed)?) {
        for answer in prompt.answers.iter().filter(|answer| !answer.conditions.is_empty()) {
            match is_true(answer, run, scenario, seed, table.frame) {
                Ok(is_true) if is_true == answer.is_right => {}
                Ok(_) => {
                    let (kind, verdict) = if answer.is_right { ("right", "false") } else { ("wrong", "true") };
                    let message = format!("The {kind} answer “{}” is {verdict} in this run.", answer.label);
                    found.push(Diagnostic::at_line(answer.line, message));
                }
                Err(error) => found.push(in_line(error, answer.line)),
            }
        }
        if let Prompt { goal: Some(goal), .. } = prompt {
            let checked = check_goal(goal, run, scenario, seed, table.frame);
            found.extend(checked.err().map(|error| in_line(error, goal.line)));
        }
    }
    found.sort_by_key(|error| error.line);
    Ok(found)
}

fn false_claim_lines(run: &LessonRun, scenario: &Scenario, seed: u64) -> Result<Vec<Diagnostic>, Diagnostic> {
    let mut found = Vec::new();
    for (prompt, table) in run.prompts.iter().zip(written_tables(scenario, seed)?) {
        for (line, claim) in &prompt.claims {
            match holds(claim, scenario, seed, table.frame) {
                Ok(true) => {}
                Ok(false) => found.push(Diagnostic::at_line(*line, format!("The claim “{claim}” is false."))),
                Err(error) => found.push(in_line(error, *line)),
            }
        }
    }
    Ok(found)
}

fn in_line(error: Diagnostic, line: u32) -> Diagnostic {
    Diagnostic { line: Some(line), column: None, to: None, ..error }
}

/// An answer that names rules is true if a replay with those bears out all claims, and violates no invariant.
fn is_true(answer: &Answer, run: &LessonRun, scenario: &Scenario, seed: u64, frame: usize) -> Result<bool, Diagnostic> {
    if let Some(switches) = answer.conditions.strip_prefix("rules ") {
        let rules = run.story_rules.as_ref().ok_or_else(|| Diagnostic::plain("Only a replay can ask for rules."))?;
        let edit = Edit::Line { keyword: "rules".to_owned(), argument: format!("{rules} {switches}") };
        let other = read_with(scenario.registry(), &edit_script(&run.script, &edit), None)?;
        let is_safe = measure_fully(&other, seed).is_ok_and(|(_, it)| it.violated.iter().all(|it| !it.is_safety));
        return Ok(is_safe && false_claim_lines(run, &other, seed).is_ok_and(|found| found.is_empty()));
    }
    // Every condition is read, so that a misspelled one cannot pass for a false one.
    let mut claims = answer.conditions.split(';').map(str::trim).filter(|claim| !claim.is_empty());
    claims.try_fold(true, |all, claim| Ok(holds(claim, scenario, seed, frame)? && all))
}

/// A goal has to be met with its solution, and not without.
fn check_goal(goal: &Goal, run: &LessonRun, scenario: &Scenario, seed: u64, frame: usize) -> Result<(), Diagnostic> {
    let is_met = |scenario: &Scenario| -> Result<bool, Diagnostic> {
        let steps = steps_of(&goal.condition, scenario, seed, usize::MAX)?;
        let after = steps.get(frame.saturating_sub(usize::from(goal.for_ms > 0.0))..).unwrap_or_default();
        let mut since_ms = None;
        Ok(after.iter().enumerate().any(|(index, step)| {
            since_ms = step.is_true.then(|| since_ms.unwrap_or(step.time_ms));
            let until_ms = after.get(index + 1).map_or(scenario.end_ms(), |next| next.time_ms);
            since_ms.is_some_and(|since_ms| until_ms.saturating_sub(since_ms) as f64 >= goal.for_ms)
        }))
    };
    if is_met(scenario)? {
        return Err(Diagnostic::plain("This goal is met without any action."));
    }
    check_allowed(goal)?;
    let solved = read_with(scenario.registry(), &format!("{}{}\n", run.script, goal.solution.join("\n")), None)?;
    match goal.solution.is_empty() || is_met(&solved)? {
        true => Ok(()),
        false => Err(Diagnostic::plain("The solution does not meet this goal before the run ends.")),
    }
}

/// A reader has to be allowed to do what the solution does.
fn check_allowed(goal: &Goal) -> Result<(), Diagnostic> {
    let verbs = Vec::from_iter(goal.solution.iter().filter_map(|line| line.split(' ').nth(2)));
    for verb in verbs.iter().filter(|verb| **verb != "deliver" && !goal.allowed.is_empty()) {
        let allowed = goal.allowed.iter().find(|(own, _)| own == verb).map_or(0, |(_, times)| *times as usize);
        let needed = verbs.iter().filter(|other| *other == verb).count();
        if needed > allowed {
            return Err(Diagnostic::plain(format!("The solution needs “allow {verb} {needed}”.")));
        }
    }
    Ok(())
}

/// A term that is no condition searches the text, so one with a misspelled column would just be false.
fn check_columns(query: &str, scenario: &Scenario) -> Result<(), Diagnostic> {
    let columns = Vec::from_iter(scenario.info()?.columns.iter().map(|column| column.id));
    for term in query.split(" or ").flat_map(|clause| clause.split(" and ")) {
        let words = Vec::from_iter(term.strip_prefix("not ").unwrap_or(term).split_whitespace());
        if let [first, _, rest @ ..] = &words[..]
            && rest.iter().any(|word| RELATIONS.contains(word))
            && !columns.contains(first)
            && !matches!(*first, "answer" | "count")
            && let Some(column) = nearest_word(first, &columns)
        {
            return Err(Diagnostic::plain(format!("There is no column “{first}”. Did you mean “{column}”?")));
        }
    }
    Ok(())
}

fn holds(claim: &str, scenario: &Scenario, seed: u64, frame: usize) -> Result<bool, Diagnostic> {
    let (time, query) = match claim.split_once(' ') {
        Some((time @ ("earlier" | "never" | "later" | "end"), query)) => (time, query),
        _ => ("", claim),
    };
    let last = if matches!(time, "later" | "end") { usize::MAX } else { frame };
    let steps = steps_of(query, scenario, seed, last)?;
    let (before, after) = steps.split_at(frame.min(steps.len()));
    let has_hit = |steps: &[Step]| steps.iter().any(|step| step.is_hit);
    Ok(match time {
        "earlier" => has_hit(before),
        "never" => !has_hit(before),
        "later" => has_hit(after),
        "end" => steps.last().is_some_and(|step| step.is_true),
        _ => before.last().is_some_and(|step| step.is_true),
    })
}

/// A query at one frame. A search finds the hits.
struct Step {
    time_ms: u64,
    is_true: bool,
    is_hit: bool,
}

/// Plays the script, and evaluates a query at each frame from the first up to `last`.
fn steps_of(query: &str, scenario: &Scenario, seed: u64, last: usize) -> Result<Vec<Step>, Diagnostic> {
    check_columns(query, scenario)?;
    let mut run = Run::<Erased>::new(scenario, seed)?;
    let mut query = Query::read(scenario, run.timeline(), query)?;
    let mut steps = Vec::new();
    while steps.len() < last && run.advance_skipping()? {
        let here = run.here();
        let key = run.timeline().branch().keys().last().filter(|key| key.frame == here.position().frame);
        let is_hit = query.see(here, key);
        steps.push(Step { time_ms: here.world().now_ms(), is_true: query.is_true(), is_hit });
    }
    Ok(steps)
}
