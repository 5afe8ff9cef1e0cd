//! Ties the English of an explanation to its statements: their nodes, counts and times are in the text, and the text
//! has no count or section without a statement.

use consensus_lab::node::NodeId;
use consensus_lab_api::erased::Erased;
use consensus_lab_api::model::Presentation;
use consensus_lab_api::view::{Tense, Voice};
use consensus_lab_engine::lab::ChainEvent;
use consensus_lab_engine::lab::chain_statement::{Act, Difference, Line, Remark, StepFacts, Subject};

use super::Chain;
use crate::report::{Check, Report, Verdict};
use crate::text::{clock, has_count, has_no_placeholder, has_time, has_word, names_all, repeat_counts};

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
        report.add(Check::Wording, &text, detail(chain, line, event));
        report.add(Check::Span, &text, label(chain, event));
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
            Act::Receives { from, .. } => names(chain, text, [*from])?,
            Act::Sends { kind, to } => {
                ensure!(has_word(text, kind), "the text does not name the message {kind}");
                names(chain, text, to.iter().copied())?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// The details of a line with several steps say which of them they belong to.
fn detail(chain: &Chain, line: &Line, event: &ChainEvent) -> Verdict {
    let steps = line.steps();
    if steps.len() < 2 || event.detail.is_empty() {
        return Ok(());
    }
    let (place, _) = event.detail.split_once(": ").unwrap_or_default();
    names(chain, place, steps.iter().filter_map(|step| step.node))
}

/// The label in a line's margin gives its first and last time, or else step.
fn label(chain: &Chain, event: &ChainEvent) -> Verdict {
    let label = chain.explanation.place(event);
    let ends = if chain.explanation.time_ms == 0.0 {
        [event.frame, event.last_frame].map(|frame| frame.to_string())
    } else {
        [event.time_ms, event.last_time_ms].map(|ms| clock(ms as u64).replace(" s", ""))
    };
    let span = label.trim_start_matches("steps ").trim_start_matches("step ").trim_end_matches(" s");
    ensure!(span.split_once('–').unwrap_or((span, span)) == (&ends[0], &ends[1]), "its label is “{label}”");
    Ok(())
}

/// A note that does not happen is quoted, word for word.
fn quotes_omitted(chain: &Chain, frame: usize, omits: &[Act], text: &str) -> Verdict {
    let frame = chain.history.frame(frame)?;
    for act in omits {
        let Act::Note { index, .. } = act else { continue };
        let roster = frame.world.roster();
        let state = frame.step.node.and_then(|node| frame.world.machine(node)?.state());
        let voice = Voice { subjects: frame.step.node.as_slice(), tense: Tense::Present, roster };
        let is_quoted = |state| {
            let words = match Erased::narrate(&frame.step.notes[*index], state, roster).phrase() {
                Some(phrase) => phrase.fill(phrase.parts()[0], voice),
                None => frame.sentences()[*index].trim_end_matches('.').to_owned(),
            };
            text.contains(&format!("“{words}” does not happen"))
        };
        ensure!(
            is_quoted(state) || is_quoted(None) || text.contains("…” does not happen"),
            "it does not quote {act:?}"
        );
    }
    Ok(())
}

fn subject(chain: &Chain, line: &Line, event: &ChainEvent) -> Verdict {
    let text = &event.text;
    ensure!(!text.is_empty(), "the line has no text");
    let is_end = matches!(line.subject, Subject::Deadline { is_end: true, .. });
    ensure!(text.contains("The run ends") == is_end, "the text and the statement disagree on the end of the run");
    let has_instead = line.remarks.iter().any(|remark| matches!(remark, Remark::Instead { .. }));
    let is_assertion = matches!(line.subject, Subject::EarlierAssertion { .. });
    ensure!(is_assertion || event.instead.is_empty() != has_instead, "`instead` and its statement disagree");
    match &line.subject {
        Subject::Steps(steps) => names_steps(chain, text, steps),
        Subject::EarlierAssertion { .. } | Subject::Deadline { .. } => Ok(()),
    }
}

/// Each number of times in the text is that of a statement, of equal notes in one step, or is part of a note.
fn counts(chain: &Chain, line: &Line, event: &ChainEvent) -> Verdict {
    let steps = line.steps();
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
    let time = |frame: usize, at_ms: u64| {
        let (steps, direction) = match frame {
            _ if at_ms != event.time_ms as u64 => return has_time(text, at_ms),
            _ if frame < event.frame => (event.frame - frame, "earlier"),
            _ if frame > event.last_frame => (frame - event.last_frame, "later"),
            _ => return Ok(()),
        };
        has_count(text, steps, &format!("step{} {direction}", if steps == 1 { "" } else { "s" }))
    };
    match remark {
        Remark::SentEarlier { from, sent_frame, sent_ms, .. } => {
            names(chain, text, [*from]).and(time(*sent_frame, *sent_ms))
        }
        Remark::Lost { to, .. } => names(chain, text, to.iter().copied()),
        Remark::Ends { end_frame, end_ms, .. } => time(*end_frame, *end_ms),
        Remark::Repeats { count, last_frame, last_ms, .. } => {
            has_count(text, *count, "more").and(time(*last_frame, *last_ms))
        }
        Remark::NeverArrive { kind, from, to, count, first_frame, first_ms, .. } => {
            if *count == 1 {
                ensure!(text.contains(&format!("The {kind} from")), "the text does not tell of one {kind}");
            } else {
                has_count(text, *count, kind)?;
            }
            names(chain, text, [*from, *to]).and(time(*first_frame, *first_ms))
        }
        Remark::Awaited { step, .. } => names(chain, text, step.node).and(has_time(text, step.at_ms)),
        Remark::Instead { frame, difference: Difference::Otherwise { omits, .. }, .. } => {
            quotes_omitted(chain, *frame, omits, &event.instead)
        }
        Remark::Warning(warning) => {
            ensure!(text.contains(warning), "the text lacks the warning");
            Ok(())
        }
        Remark::Forced | Remark::Instead { .. } => Ok(()),
    }
}
