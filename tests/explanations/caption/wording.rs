//! Ties the English of a caption to its statements: each clause is in the text, in its order and with its nodes and
//! count, and the text has no count without a statement.

use consensus_lab_api::view::{Arg, Tense, Voice};
use consensus_lab_engine::lab::caption_statement::{Event, Frequency, Statement};

use super::Interval;
use crate::report::{Check, Report, Verdict};
use crate::text::{has_count, has_no_placeholder, has_word, names_all, repeat_counts, tokens};

pub fn check(interval: &Interval, report: &mut Report) {
    let paragraph = interval.caption.paragraph();
    let all = format!("{paragraph} {}", interval.caption.label);
    report.add(Check::Placeholders, &interval.text, has_no_placeholder(&all));
    report.add(Check::CaptionWording, &interval.text, counts(interval, &paragraph));
    // A text that has reached its limit is cut, and lacks its last statements.
    if interval.caption.headline.ends_with('…') || paragraph.ends_with('…') {
        return;
    }
    report.add(Check::CaptionWording, &interval.text, order(interval));
    if !super::cells::are_headline(interval) {
        report.add(Check::CaptionWording, &interval.text, label(interval));
    }
    for one in &interval.caption.statements {
        report.add(Check::CaptionWording, &interval.text, statement(interval, one, &paragraph));
    }
}

/// The words of a clause, without the subjects at its start, in lower case.
fn predicate(interval: &Interval, event: &Event, tense: Tense) -> String {
    let roster = interval.history.world(interval.until).roster();
    let template = event.phrase.parts()[0].trim_start_matches('@');
    // What follows may read "each other" or "all nodes" in place of a list.
    let end = template.find(|mark| (mark == '$' && event.is_mutual) || (mark == '@' && event.is_all_nodes));
    let voice = Voice { subjects: &event.subjects, tense, roster };
    event.phrase.fill(&template[..end.unwrap_or(template.len())], voice).trim().to_lowercase()
}

/// Finds a clause in a text.
fn find(interval: &Interval, event: &Event, text: &str) -> Option<usize> {
    // A plug-in's words are never put into another tense.
    let tenses = [Tense::Present].into_iter().chain(interval.run.info().loaded.is_none().then_some(Tense::Past));
    let places = tenses.filter_map(|tense| text.find(&predicate(interval, event, tense)));
    // A later clause may have the same words in the other tense.
    places.min()
}

fn order(interval: &Interval) -> Verdict {
    let text = interval.caption.text.to_lowercase();
    let mut rest = text.as_str();
    for event in interval.events().filter(|event| !event.is_headline) {
        let found = find(interval, event, rest);
        let lacks = || format!("“{}” is not at its place in the text", predicate(interval, event, Tense::Past));
        rest = &rest[found.ok_or_else(lacks)?..];
    }
    Ok(())
}

/// The nodes and numbers of the timeline's label are the headline's.
fn label(interval: &Interval) -> Verdict {
    let (headline, label) = (interval.headline()?, &interval.caption.label);
    let roster = interval.history.world(interval.until).roster();
    let voice = Voice { subjects: &headline.subjects, tense: Tense::Present, roster };
    let phrase = &headline.phrase;
    let known = phrase.fill(&format!("@ {} $0 $1 $2 $3 $4", phrase.parts()[0]), voice);
    let has_nodes = |count: usize| {
        headline.subjects.len() == count
            || phrase.args.iter().any(|arg| matches!(arg, Arg::Nodes(nodes) if nodes.len() == count))
    };
    let mut words = tokens(label);
    if label.ends_with('…') {
        words.pop();
    }
    for word in words {
        let is_true = match word.parse() {
            Ok(count) => has_word(&known, word) || has_nodes(count),
            Err(_) => roster.find(word).is_none() || has_word(&known.to_lowercase(), &word.to_lowercase()),
        };
        ensure!(is_true, "the label “{label}” has {word}, and the headline does not");
    }
    Ok(())
}

fn statement(interval: &Interval, statement: &Statement, text: &str) -> Verdict {
    match statement {
        Statement::Event(event) => clause(interval, event, text)?,
        Statement::MoreChanged(count) => has_count(text, *count, "other cell")?,
        Statement::Changed(change) => {
            names_all(text, &change.rows.iter().map(String::as_str).collect::<Vec<_>>())?;
            for quoted in change.was.iter().chain(&change.now) {
                ensure!(text.contains(quoted), "the text does not quote “{quoted}”");
            }
        }
        Statement::StillFollow { nodes, .. } | Statement::Absent { peers: nodes, .. } | Statement::Lost(nodes) => {
            names_all(text, &nodes.iter().map(|node| interval.history.name(*node)).collect::<Vec<_>>())?;
        }
        Statement::OnlyRoutine => {}
    }
    Ok(())
}

fn clause(interval: &Interval, event: &Event, text: &str) -> Verdict {
    let place = if event.is_headline { &interval.caption.headline } else { &interval.caption.text };
    let is_there = find(interval, event, &place.to_lowercase()).is_some();
    ensure!(is_there, "the text lacks “{}”", predicate(interval, event, Tense::Past));
    if event.phrase.parts()[0].contains('@') && !(event.is_all_nodes && text.to_lowercase().contains("all nodes")) {
        names_all(text, &event.subjects.iter().map(|node| interval.history.name(*node)).collect::<Vec<_>>())?;
    }
    match event.frequency {
        Frequency::Unstated | Frequency::Times(1) => {}
        Frequency::Repeatedly => {
            ensure!(has_word(text, "repeatedly"), "the text does not say that it repeats");
        }
        Frequency::Times(count) => {
            ensure!(repeat_counts(text).contains(&count), "the text does not give the count {count}");
        }
    }
    ensure!(text.contains(event.violates), "the text does not name {}", event.violates);
    Ok(())
}

/// Each number of times in the text is that of a statement, or is part of a phrase.
fn counts(interval: &Interval, text: &str) -> Verdict {
    let roster = interval.history.world(interval.until).roster();
    let mut stated = Vec::new();
    for event in interval.events() {
        if let Frequency::Times(count) = event.frequency {
            stated.push(count);
        }
        let voice = Voice { subjects: &event.subjects, tense: Tense::Past, roster };
        stated.extend(repeat_counts(&event.phrase.fill(event.phrase.template, voice)));
    }
    for count in repeat_counts(text) {
        ensure!(stated.contains(&count), "no statement has the count {count}");
    }
    Ok(())
}
