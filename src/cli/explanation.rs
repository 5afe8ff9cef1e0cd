//! Writes the explanation of a failure as lines of text.

use consensus_lab_engine::lab::Explanation;

use super::output::{one_line, wrapped};
use super::system::terminal_width;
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

/// The whole explanation, each line after `prefix`. `>` marks the turning point and `✗` the failure. In a terminal,
/// the lines wrap.
pub fn text(explanation: &Explanation, prefix: &str) -> String {
    text_within(explanation, prefix, terminal_width().unwrap_or(usize::MAX))
}

fn text_within(explanation: &Explanation, prefix: &str, columns: usize) -> String {
    let Explanation { headline, requirement, chain, is_assertion, .. } = explanation;
    let mut text = String::new();
    let mut write = |margin: &str, line: &str| {
        let indent = " ".repeat(margin.chars().count());
        text += &wrapped(&one_line(line), &format!("{prefix}{margin}"), &format!("{prefix}{indent}"), columns);
    };
    let width = chain.iter().map(|event| explanation.place(event).chars().count()).max().unwrap_or(0);
    let margin = |sign: char, event| format!("{sign} {:>width$}  ", explanation.place(event));

    write("", &format!("{headline}."));
    if !is_assertion {
        write("", requirement);
    }
    write("", "How it happened:");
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
