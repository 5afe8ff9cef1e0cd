//! Checks the plain sentences in which the caption of a plug-in says what has changed. They have no statements, so they are
//! read back from its text.

use super::Interval;
use super::summary::{Difference, differences};
use crate::history::plain;
use crate::report::{Check, Report, Verdict};
use crate::text::{has_word, tokens};

/// A sentence such as “a and b set Term to 2”.
struct Claim<'a> {
    nodes: Vec<&'a str>,
    /// In the plural.
    verb: &'static str,
    rest: &'a str,
}

/// These name a column, which tells them from a plug-in's own words.
const OF_COLUMNS: [&str; 6] = ["set", "clear", "change", "add", "remove", "replace"];
const OF_ROLES: [&str; 3] = ["become", "now follow", "take"];

/// Whether the headline is such a sentence, and not an event.
pub fn are_headline(interval: &Interval) -> bool {
    interval.run.info().loaded.is_some() && interval.caption.statements.is_empty()
}

pub fn check(interval: &Interval, report: &mut Report) {
    if interval.run.info().loaded.is_none() {
        return;
    }
    let (caption, is_plain) = (interval.caption, are_headline(interval));
    let mut verify = |claim: &Claim| report.add(Check::CaptionCells, &interval.text, holds(interval, claim));
    // The last sentence of a text that has reached its limit is cut.
    let sentences = caption.text.trim_end_matches('.').split(". ").filter(|it| !it.ends_with('…'));
    let has_column = |claim: &Claim| interval.run.info().columns.iter().any(|it| names_column(claim, it.title));
    sentences.filter_map(|it| read(interval, it)).filter(|it| is_plain || has_column(it)).for_each(|it| verify(&it));
    if is_plain {
        let headline = read(interval, &caption.headline);
        headline.iter().for_each(verify);
        report.add(Check::CaptionWording, &interval.text, labelled(interval, headline.is_some()));
    }
}

fn labelled(interval: &Interval, is_claim: bool) -> Verdict {
    let (headline, label) = (&interval.caption.headline, &interval.caption.label);
    ensure!(is_claim, "its headline is neither an event nor a change");
    let mut words = tokens(label);
    if label.ends_with('…') {
        words.pop();
    }
    ensure!(words.iter().all(|word| has_word(headline, word)), "the label “{label}” is not from the headline");
    Ok(())
}

fn read<'a>(interval: &Interval, sentence: &'a str) -> Option<Claim<'a>> {
    let forms = OF_COLUMNS
        .into_iter()
        .chain(OF_ROLES)
        .flat_map(|verb| [(verb, format!(" {verb} ")), (verb, format!(" {verb}s "))]);
    let forms = forms.chain([" have no ", " has no "].map(|form| ("have no", form.to_owned())));
    let (verb, (subjects, rest)) =
        forms.filter_map(|(verb, form)| Some((verb, sentence.split_once(&form)?))).min_by_key(|it| it.1.0.len())?;
    let roster = interval.history.world(interval.until).roster();
    let nodes = items(subjects);
    nodes.iter().all(|name| roster.find(name).is_some()).then_some(Claim { nodes, verb, rest })
}

/// The items that a list names, without a count of others.
fn items(list: &str) -> Vec<&str> {
    list.split(", ").flat_map(|part| part.split(" and ")).filter(|item| !item.ends_with(" others")).collect()
}

fn names_column(Claim { verb, rest, .. }: &Claim, title: &str) -> bool {
    match *verb {
        "set" => rest.starts_with(&format!("{title} to ")),
        "clear" | "change" => *rest == title,
        "add" | "remove" | "replace" => rest.ends_with(&format!(" {title}")),
        _ => false,
    }
}

fn holds(interval: &Interval, claim: &Claim) -> Verdict {
    let differences = differences(interval);
    for node in &claim.nodes {
        let is_true = differences.iter().any(|it| it.row == *node && describes(claim, it));
        ensure!(is_true, "no cell of {node} bears out “{} {}”", claim.verb, claim.rest);
    }
    Ok(())
}

fn describes(claim: &Claim, Difference { row, column, was, now, .. }: &Difference) -> bool {
    let (rest, was, now) = (claim.rest, plain(was), plain(now));
    let count = |cell: &str, item: &str| cell.split(' ').filter(|it| *it == item).count();
    let has_more = |list: &str, one: &str, other: &str| items(list).iter().all(|it| count(one, it) > count(other, it));
    let before = |word: &str| rest.strip_suffix(&format!(" {word} {column}"));
    match claim.verb {
        "set" => rest == format!("{column} to {now}"),
        "clear" => rest == *column && now.is_empty(),
        "change" => rest == *column,
        "add" => before("to").is_some_and(|added| has_more(added, now, was)),
        "remove" => before("from").is_some_and(|removed| has_more(removed, was, now)),
        "replace" => before("in")
            .and_then(|both| both.split_once(" by "))
            .is_some_and(|(removed, added)| has_more(removed, was, now) && has_more(added, now, was)),
        "become" | "now follow" => rest == now,
        "take" => now == row,
        _ => now.is_empty(),
    }
}
