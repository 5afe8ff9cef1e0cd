//! Ties the English of an explanation to its statements: their nodes, counts and times are in the text, and the text
//! has no count or section without a statement.

use consensus_lab::lab::ChainEvent;
use consensus_lab::lab::chain_statement::{Act, Field, Line, Remark, StepFacts, Subject};
use consensus_lab::node::NodeId;

use super::{Chain, steps_of};
use crate::report::{Check, Report, Verdict};
use crate::text::{has_count, has_no_placeholder, has_time, has_word, names_all, repeat_counts};

pub fn check(chain: &Chain, report: &mut Report) {
    let explanation = chain.explanation;
    report.add(Check::Wording, &explanation.headline, sections(chain));
    let summary = format!("{}. {} {}", explanation.headline, explanation.requirement, explanation.needs);
    report.add(Check::Placeholders, &summary, has_no_placeholder(&summary));
    for (line, event) in chain.lines() {
        let text = format!("{} {} {}", event.text, event.instead, event.detail);
        // The details quote cells and messages as they are.
        let sentences = format!("{} {}", event.text, event.instead);
        report.add(Check::Placeholders, &sentences, has_no_placeholder(&sentences));
        report.add(Check::Wording, &text, subject(chain, line, event).and_then(|()| counts(chain, line, event)));
        report.add(Check::Wording, &text, detail(line, event));
        for one in &line.remarks {
            report.add(Check::Wording, &text, remark(chain, one, event, &text));
        }
    }
}

fn sections(chain: &Chain) -> Verdict {
    let explanation = chain.explanation;
    let statements = &explanation.statements;
    ensure!(explanation.needs.is_empty() == statements.needs.is_none(), "`needs` and its statement disagree");
    ensure!(explanation.rules.is_empty() == statements.fix.is_none(), "`rules` and their statement disagree");
    ensure!(!explanation.headline.is_empty(), "it has no headline");
    Ok(())
}

fn names(chain: &Chain, text: &str, nodes: impl IntoIterator<Item = NodeId>) -> Verdict {
    let roster = chain.history.world(usize::MAX).roster();
    // A variation may start a node that the failing run does not have.
    let known = nodes.into_iter().filter(|node| node.index() < roster.len());
    names_all(text, &known.map(|node| roster.name(node)).collect::<Vec<_>>())
}

fn names_steps(chain: &Chain, text: &str, steps: &[StepFacts]) -> Verdict {
    names(chain, text, steps.iter().filter_map(|step| step.node))?;
    for act in steps.iter().flat_map(|step| &step.acts) {
        match act {
            Act::Receives { from, fields, .. } => {
                names(chain, text, [*from])?;
                gives_fields(text, fields)?;
            }
            Act::Sends { kind, to, fields } => {
                ensure!(has_word(text, kind), "the text does not name the message {kind}");
                names(chain, text, to.iter().copied())?;
                gives_fields(text, fields)?;
            }
            Act::ChangesEntry { column, key, was, now } => {
                gives_cell(chain, text, *column, [key, &was.replace(':', ","), &now.replace(':', ",")])?;
            }
            Act::Keeps { column, text: kept } => gives_cell(chain, text, *column, [kept])?,
            _ => {}
        }
    }
    Ok(())
}

fn gives_fields(text: &str, fields: &[Field]) -> Verdict {
    for Field { name, value } in fields {
        let words = if value.is_empty() { format!("no {name}") } else { format!("{name} {value}") };
        ensure!(has_word(text, &words), "the text does not say “{words}”");
    }
    Ok(())
}

fn gives_cell<'a>(chain: &Chain, text: &str, column: usize, values: impl IntoIterator<Item = &'a String>) -> Verdict {
    let title = chain.run.info().columns[column].title;
    ensure!(has_word(text, title), "the text does not name the column {title}");
    for value in values {
        ensure!(text.contains(value), "the text does not give the value {value}");
    }
    Ok(())
}

/// The details of a line with several steps say which of them they belong to.
fn detail(line: &Line, event: &ChainEvent) -> Verdict {
    let steps = steps_of(line);
    let own = steps.iter().find(|step| step.node.is_some()).filter(|_| steps.len() > 1 && !event.detail.is_empty());
    let (place, _) = event.detail.split_once(": ").unwrap_or_default();
    ensure!(own.is_none_or(|step| has_word(place, &step.frame.to_string())), "the details do not give their frame");
    Ok(())
}

fn subject(chain: &Chain, line: &Line, event: &ChainEvent) -> Verdict {
    let text = &event.text;
    ensure!(!text.is_empty(), "the line has no text");
    let is_end = matches!(line.subject, Subject::Deadline { is_end: true, .. });
    ensure!(text.contains("The run ends") == is_end, "the text and the statement disagree on the end of the run");
    let has_instead = matches!(line.subject, Subject::Missing { .. })
        || line.remarks.iter().any(|remark| matches!(remark, Remark::Instead { .. }));
    let is_assertion = matches!(line.subject, Subject::EarlierAssertion { .. });
    ensure!(is_assertion || event.instead.is_empty() != has_instead, "`instead` and its statement disagree");
    match &line.subject {
        Subject::Steps(steps) => names_steps(chain, text, steps),
        Subject::Missing { step, .. } => names(chain, text, step.node),
        Subject::EarlierAssertion { .. } | Subject::Deadline { .. } => Ok(()),
    }
}

/// Each number of times in the text is that of a statement, of equal notes in one step, or is part of a note.
fn counts(chain: &Chain, line: &Line, event: &ChainEvent) -> Verdict {
    let steps = steps_of(line);
    let mut stated = vec![steps.len()];
    for step in steps {
        stated.push(steps.iter().filter(|other| other.node == step.node).count());
        let sentences = chain.history.frame(step.frame)?.sentences();
        stated.extend(repeat_counts(&sentences.join(" ")));
        for act in &step.acts {
            if let Act::Note { index, .. } = act {
                stated.push(sentences.iter().filter(|it| Some(*it) == sentences.get(*index)).count());
            }
        }
    }
    for remark in &line.remarks {
        if let Remark::Repeats { count, .. } | Remark::NeverArrive { count, .. } = remark {
            stated.push(*count);
        }
    }
    if !matches!(line.subject, Subject::Steps(_)) {
        // Such a line quotes what an assertion requires and has found.
        stated.extend(repeat_counts(&format!("{} {}", chain.explanation.headline, chain.explanation.requirement)));
    }
    for count in repeat_counts(&event.text) {
        ensure!(stated.contains(&count), "no statement has the count {count}");
    }
    Ok(())
}

fn remark(chain: &Chain, remark: &Remark, event: &ChainEvent, text: &str) -> Verdict {
    // Where time stands still, a time would say nothing.
    let time = |at_ms: u64| if at_ms == event.time_ms as u64 { Ok(()) } else { has_time(text, at_ms) };
    let count = |count: usize| {
        ensure!(has_count(text, count), "the text does not give the count {count}");
        Ok(())
    };
    match remark {
        Remark::SentEarlier { from, sent_ms, .. } => names(chain, text, [*from]).and(time(*sent_ms)),
        Remark::Lost { to, .. } => names(chain, text, to.iter().copied()),
        Remark::Ends { end_ms, .. } => time(*end_ms),
        Remark::Repeats { count: more, last_ms, .. } => count(*more).and(time(*last_ms)),
        Remark::NeverArrive { from, to, count: lost, first_ms, .. } => {
            names(chain, text, [*from, *to]).and(count(*lost)).and(time(*first_ms))
        }
        Remark::Awaited { step, .. } => names(chain, text, step.node).and(time(step.at_ms)),
        Remark::Cells { column, groups, .. } => {
            gives_cell(chain, text, *column, groups.iter().map(|(value, _)| value))?;
            groups.iter().try_for_each(|(_, nodes)| names(chain, text, nodes.iter().copied()))
        }
        Remark::Warning(warning) => {
            ensure!(text.contains(warning), "the text lacks the warning");
            Ok(())
        }
        Remark::Forced | Remark::Instead { .. } => Ok(()),
    }
}
