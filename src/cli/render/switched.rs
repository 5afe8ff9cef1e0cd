//! Rewrites a script for `render --rules`, so that the script embedded in the figure replays with the same rules.
//!
//! As with `run --rules`, the script's verdict is then ignored and all its expectations must hold. Its tables
//! describe another run, and are left out. But if a `without` line has just these rules, the figure is that broken
//! story, and may fail.

use consensus_lab_api::erased::Erased;
use consensus_lab_engine::scenario::{
    Diagnostic, Scenario, is_table_line, measure, measure_fully, play, without_impossible_actions,
};

use super::Context;

/// Returns the script with `rules` appended to its own rule switches. Lines that those make impossible become
/// comments, and line numbers are preserved. `seed` applies if the script has none.
///
/// # Errors
/// The script is invalid, or its protocol has no such rule.
pub fn script(cx: &Context, text: &str, rules: &str, seed: u64) -> Result<String, Diagnostic> {
    let given = cx.read(text, None)?;
    let seed = given.seed.unwrap_or(seed);
    let mut switched = given.clone();
    let without = switched.switch_story(rules).map_err(|wrong| Diagnostic { column: None, ..wrong })?;
    let (possible, mut impossible) = without_impossible_actions(&switched, seed)?;
    // A line that is impossible as the script is written stays, and is reported as its error.
    if !impossible.is_empty() && play::<Erased>(&given, seed).is_err() {
        impossible.clear();
    }
    let mut verdict = "verdict    holds".to_owned();
    let is_judged = !given.expectations.is_empty() || given.verdict.is_some();
    let invariants =
        if without.is_empty() || !is_judged { String::new() } else { violated_invariants(&possible, seed) };
    if !without.is_empty() && (!invariants.is_empty() || is_broken(&possible, seed)) {
        verdict = "verdict    broken".to_owned();
        if !is_broken(&given, seed) {
            verdict += &format!(", fixed by {}", without.join(", "));
        }
    }
    let (mut has_rules, mut has_verdict) = (false, false);
    let mut out = String::new();
    for (number, line) in (1..).zip(text.lines()) {
        let mut words = line.split_whitespace();
        out += &match (words.next(), words.next()) {
            (Some("at"), _) if impossible.iter().any(|why| why.line == Some(number)) => format!("# skipped: {line}"),
            (Some("rules"), _) => {
                has_rules = true;
                format!("{} {rules}", line.split('#').next().unwrap_or_default().trim_end())
            }
            (Some("expect"), Some("broken")) => {
                let (head, claim) = line.split_once("broken").unwrap_or_default();
                format!("{head}{}", claim.trim_start())
            }
            (Some(keyword), _) if is_table_line(keyword) && without.is_empty() => String::new(),
            (Some("verdict"), _) => {
                has_verdict = true;
                verdict.clone()
            }
            _ => line.to_owned(),
        };
        out.push('\n');
    }
    if !has_verdict && !without.is_empty() && !given.expectations.is_empty() {
        out.extend([&verdict, "\n"]);
    }
    out += &invariants;
    Ok(if has_rules { out } else { format!("{out}rules      {rules}\n") })
}

/// An `expect` line for each invariant that a run violates although it meets the script's own expectations.
fn violated_invariants(scenario: &Scenario, seed: u64) -> String {
    let Ok((measured, remarks)) = measure_fully(scenario, seed) else { return String::new() };
    let undeclared = remarks.violated.iter().filter(|it| it.is_safety && !it.is_declared(scenario));
    let lines = undeclared.map(|it| format!("expect     from 0s property {}\n", it.property));
    if measured.given.status == "broken" { String::new() } else { lines.collect() }
}

fn is_broken(scenario: &Scenario, seed: u64) -> bool {
    measure(scenario, seed).is_ok_and(|measured| measured.given.status == "broken")
}
