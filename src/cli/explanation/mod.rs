//! Writes the explanation of a failure as lines of text.

mod abridged;
mod code;
pub mod rows;

use consensus_lab_api::erased::Erased;
use consensus_lab_engine::lab::failure_step::StepsKind;
use consensus_lab_engine::lab::{ChainEvent, Explanation};
use consensus_lab_engine::scenario::provenance::counted_steps;
use consensus_lab_engine::scenario::{Scenario, play_up_to};

use super::output::{one_line, wrapped};
use super::system::terminal_width;
use super::{Context, SEED};

/// The explanation of a script's failure, if it has one.
pub fn of_script(cx: &Context, script: &str) -> Option<Explanation> {
    let scenario = cx.read(script, None).ok()?;
    let seed = scenario.seed.unwrap_or(SEED);
    of_scenario(&scenario, seed, start_frame(script, &scenario, seed))
}

/// The same for a script that has been read.
pub fn of_scenario(scenario: &Scenario, seed: u64, start_frame: usize) -> Option<Explanation> {
    let mut explanation = Explanation::of(scenario, seed)?;
    explanation.start_frame = start_frame;
    Some(explanation)
}

/// The last frame of a counterexample's start state, and 0 for any other run. The page counts its steps from there.
pub fn start_frame(script: &str, scenario: &Scenario, seed: u64) -> usize {
    let Some(first) = counted_steps(script).map(|steps| steps.line) else { return 0 };
    let Ok((timeline, _)) = play_up_to::<Erased>(scenario, seed, usize::MAX) else { return 0 };
    let line_of = |frame| scenario.line_of(timeline.entry(frame)?.line.as_ref()?, frame);
    (1..=timeline.branch().last()).take_while(|frame| line_of(*frame) < Some(first)).count()
}

/// "frame 8", or "step 5 (frame 8)" where the page has another number for it.
pub fn frame_label(frame: usize, start_frame: usize) -> String {
    if start_frame > 0 && frame > start_frame {
        format!("step {} (frame {frame})", frame - start_frame)
    } else {
        format!("frame {frame}")
    }
}

/// A verdict in which the frame of the failure has its [label](frame_label).
pub fn with_step(verdict: &str, frame: Option<usize>, start_frame: usize) -> String {
    let Some(frame) = frame else { return verdict.to_owned() };
    match verdict.split_once(&format!("at frame {frame}")) {
        Some((before, after)) if !after.starts_with(char::is_numeric) => {
            format!("{before}at {}{after}", frame_label(frame, start_frame))
        }
        _ => verdict.to_owned(),
    }
}

/// What prevents the failure, as sentences.
pub fn remedies(Explanation { rules, settings_summary, needs, .. }: &Explanation) -> Vec<String> {
    let rules = (!rules.is_empty()).then(|| format!("It is prevented by switching {}.", rules.join(" and ")));
    let settings = (!settings_summary.is_empty()).then(|| settings_summary.clone());
    let faults = (!needs.is_empty()).then(|| format!("Faults needed: {needs}"));
    [rules, settings, faults].into_iter().flatten().collect()
}

/// The lines of a chain that its explanation's rows do not replace. A deadline is no step, so it keeps its line.
fn lines_after_rows<'c>(explanation: &Explanation, chain: &'c [ChainEvent]) -> &'c [ChainEvent] {
    match explanation.steps_kind {
        _ if rows::shown(explanation).is_empty() => chain,
        StepsKind::Liveness => &chain[chain.len().saturating_sub(1)..],
        StepsKind::Needed | StepsKind::Unreduced => &[],
    }
}

/// The whole explanation, each line after `prefix`. `>` marks the turning point and `✗` the failure. In a terminal,
/// the lines wrap.
pub fn text(explanation: &Explanation, prefix: &str) -> String {
    text_within(explanation, prefix, terminal_width().unwrap_or(usize::MAX))
}

fn text_within(explanation: &Explanation, prefix: &str, columns: usize) -> String {
    let Explanation { headline, requirement, is_assertion, .. } = explanation;
    let rows = rows::of(explanation);
    let chain = lines_after_rows(explanation, &explanation.chain);
    let mut text = String::new();
    let mut write = |margin: &str, line: &str| {
        let indent = " ".repeat(margin.chars().count());
        text += &wrapped(&one_line(line), &format!("{prefix}{margin}"), &format!("{prefix}{indent}"), columns);
    };
    let places = chain.iter().map(|event| explanation.place(event)).chain(rows.iter().map(|row| row.place.clone()));
    let width = places.map(|place| place.chars().count()).max().unwrap_or(0);
    let margin = |sign: char, event| format!("{sign} {:>width$}  ", explanation.place(event));

    write("", &format!("{headline}."));
    if !is_assertion && !explanation.is_requirement_implied {
        write("", requirement);
    }
    if !rows.is_empty() {
        write("", &explanation.steps_summary);
        // The heading of a timed counterexample counts only the lines of its script.
        if explanation.start_frame == 0 && explanation.time_ms > 0.0 {
            write("", &format!("The run has {} steps, and those shown keep their numbers.", explanation.frame));
        }
    }
    write("", "How it happened:");
    for row in &rows {
        let sign = match row.is_failing {
            true => '✗',
            false if row.drops_work => '>',
            false => ' ',
        };
        write(&format!("{sign} {:>width$}  ", row.place), &row.heading);
        for detail in &row.details {
            write(&" ".repeat(width + 6), detail);
        }
    }
    for (index, event) in chain.iter().enumerate() {
        let sign = match event.instead.is_empty() {
            _ if index + 1 == chain.len() => '✗',
            true => ' ',
            false => '>',
        };
        write(&margin(sign, event), &event.text);
        if !event.instead.is_empty() {
            write(&" ".repeat(width + 6), &event.instead);
        }
    }
    for remedy in remedies(explanation) {
        write("", &remedy);
    }

    let detailed: Vec<_> = chain.iter().filter(|event| !event.detail.is_empty()).collect();
    if *is_assertion || !detailed.is_empty() {
        write("", "Details:");
    }
    if *is_assertion {
        write("  ", requirement);
    }
    for event in detailed {
        write(&margin(' ', event), &event.detail);
    }
    for line in code::of_decisive_step(explanation) {
        text += &format!("{prefix}{}\n", line.trim_end());
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_lines_wrap_below_their_margin_and_lose_no_word() {
        let mut explanation = Explanation::default();
        explanation.headline = "a and b both lead in the same term".to_owned();
        explanation.requirement = "At most one leader is elected in a term.".to_owned();
        let narrow = text_within(&explanation, "# ", 24);
        assert!(narrow.lines().all(|line| line.starts_with("# ") && line.len() <= 24), "{narrow}");
        let words = |text: &str| text.replace("# ", "").split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(words(&narrow), words(&text_within(&explanation, "# ", usize::MAX)));
    }
}
