//! Ties the English of a caption to its statements: each clause is in the text, in its order and with its nodes, count
//! and time, and the text has no count without a statement.

use consensus_lab::lab::caption_statement::{Event, Frequency, Statement, Time};
use consensus_lab::view::{Arg, Tense, Voice};

use super::Interval;
use crate::report::{Check, Report, Verdict};
use crate::text::{clock, has_count, has_no_placeholder, has_word, names_all, repeat_counts, tokens};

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
    report.add(Check::CaptionTime, &interval.text, times(interval));
    report.add(Check::CaptionWording, &interval.text, label(interval));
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

/// Finds a clause in a text. It may leave out the words that it begins with if the clause before it has them too:
/// "reached a quorum of Prevotes and PreCommits".
fn find(interval: &Interval, event: &Event, text: &str) -> Option<usize> {
    // A plug-in's words are never put into another tense.
    let tenses = [Tense::Present].into_iter().chain(interval.run.info().loaded.is_none().then_some(Tense::Past));
    let places = tenses.filter_map(|tense| {
        let own = predicate(interval, event, tense);
        text.find(&own).or_else(|| {
            let before = interval.events().take_while(|other| *other != event).last()?;
            let before = predicate(interval, before, tense);
            let shared = own.split(' ').zip(before.split(' ')).take_while(|(own, theirs)| own == theirs).count();
            text.find(own.splitn(shared + 1, ' ').last()?)
        })
    });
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

/// The text gives the times of the events in their order. Once it has gone back to before the headline, it does not go
/// on from the headline without a time.
fn times(interval: &Interval) -> Verdict {
    let text = interval.caption.text.to_lowercase();
    let mut rest = text.as_str();
    for event in interval.events() {
        let words = match event.time {
            Time::Span { from_ms, to_ms } if clock(from_ms) == clock(to_ms) => format!("at {}, ", clock(to_ms)),
            Time::Span { from_ms, to_ms } => format!("from {} to {}, ", clock(from_ms), clock(to_ms)),
            Time::By(to_ms) => format!("by {}, ", clock(to_ms)),
            Time::JustBefore => "just before, ".to_owned(),
            Time::Unstated | Time::UntilHeadline => continue,
        };
        rest = &rest[rest.find(&words).ok_or_else(|| format!("“{words}” is not at its place in the text"))?..];
    }
    if let Some(next) = interval.events().skip(1).skip_while(|event| !event.is_headline).nth(1) {
        let is_relative = [". then", ". in the same step"].iter().any(|words| text.contains(words));
        ensure!(
            next.time != Time::Unstated && !is_relative,
            "what follows the headline seems to follow an earlier event"
        );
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
        Statement::Event(event) | Statement::Routine(event) => clause(interval, event, text)?,
        Statement::Lost { count, is_lower_bound, .. } => {
            has_count(text, *count, "message")?;
            ensure!(!is_lower_bound || text.to_lowercase().contains("at least"), "the text gives a bound as exact");
        }
        Statement::MoreChanged(count) => has_count(text, *count, "other cell")?,
        Statement::Changed(change) => {
            names_all(text, &change.rows.iter().map(String::as_str).collect::<Vec<_>>())?;
            for quoted in change.was.iter().chain(&change.now) {
                ensure!(text.contains(quoted), "the text does not quote “{quoted}”");
            }
        }
        Statement::StillFollow { nodes, .. } => {
            names_all(text, &nodes.iter().map(|node| interval.history.name(*node)).collect::<Vec<_>>())?;
        }
        Statement::Omitted { .. } | Statement::OnlyRoutine => {}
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
    for event in interval.clauses() {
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
