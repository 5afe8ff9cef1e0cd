//! Writes the explanation of a failure as lines of text.

use consensus_lab_engine::lab::Explanation;

use super::output::one_line;
use super::{Context, SEED};

/// The explanation of a script's failure, if it has one.
pub fn of_script(cx: &Context, script: &str) -> Option<Explanation> {
    let scenario = cx.read(script, None).ok()?;
    Explanation::of(&scenario, scenario.seed.unwrap_or(SEED))
}

/// What prevents the failure, as sentences.
pub fn remedies(Explanation { rules, needs, .. }: &Explanation) -> Vec<String> {
    let rules = (!rules.is_empty()).then(|| format!("It is prevented by switching {}.", rules.join(" and ")));
    rules.into_iter().chain((!needs.is_empty()).then(|| format!("Faults needed: {needs}"))).collect()
}

/// The whole explanation, each line after `prefix`. `>` marks the turning point and `✗` the failure.
pub fn text(explanation: &Explanation, prefix: &str) -> String {
    let Explanation { headline, requirement, chain, .. } = explanation;
    let mut lines = vec![format!("{headline}."), requirement.clone(), "How it happened:".to_owned()];
    let width = chain.iter().map(|event| explanation.place(event).len()).max().unwrap_or(0);
    for (index, event) in chain.iter().enumerate() {
        let sign = match event.instead.is_empty() {
            _ if index + 1 == chain.len() => '✗',
            true => ' ',
            false => '>',
        };
        lines.push(format!("{sign} {:>width$}  {}", explanation.place(event), event.text));
        let notes = [&event.detail, &event.instead].into_iter().filter(|note| !note.is_empty());
        lines.extend(notes.map(|note| format!("  {:width$}    {note}", "")));
    }
    lines.extend(remedies(explanation));
    lines.iter().map(|line| format!("{prefix}{}\n", one_line(line))).collect()
}
