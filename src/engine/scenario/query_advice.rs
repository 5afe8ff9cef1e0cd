//! Says what is probably wrong with a term of a query, and what to write in its place.
//!
//! Every protocol's wasm module has this, so it is limited to errors that would put a table at a wrong step. Advice
//! with `is_warning` is certain. Any other is only a guess, for a query that has failed already.

use super::diagnostic::{Diagnostic, choices, nearest_word, quoted, shown_text};
use super::each::spaced;
use super::evaluation::cell;
use super::expectation::{Claim, RELATIONS, Who};
use super::plan::Scenario;
use super::tables::MARKS;
use super::watch::Watch;
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::node::Roster;
use crate::timeline::{Position, Timeline};
use crate::view::{Domain, list_of};

/// How many of the values that a column has held are listed, from the last one back.
const HELD_MAX: usize = 6;

fn names(roster: &Roster) -> Vec<&str> {
    roster.ids().map(|node| roster.name(node)).collect()
}

/// A warning that `word` is not one of `right`. `start` is the message up to the word.
fn unknown(start: &str, word: &str, right: &[&str]) -> Diagnostic {
    let message = format!("{start} {}: expected {}.", quoted(word), choices(right.iter().copied()));
    Diagnostic { nearest: nearest_word(word, right), is_warning: true, ..Diagnostic::plain(message) }
}

/// The error for `>=` or `<=` in a condition that [`spaced`] has taken apart.
pub(crate) fn inclusive_bound(condition: &str) -> Option<Diagnostic> {
    let is_lower = condition.contains("> =");
    let (sign, word) = if is_lower { ('>', "least") } else { ('<', "most") };
    let (subject, number) = condition.split_once(&format!("{sign} ="))?;
    let number: u64 = number.trim().parse().ok()?;
    let bound = if subject.trim_start_matches("not ").starts_with("count ") {
        format!("is at {word} {number}")
    } else {
        format!("{sign} {}", if is_lower { number.checked_sub(1) } else { number.checked_add(1) }?)
    };
    Some(Diagnostic::plain(format!("There is no “{sign}=”. Write: {subject}{bound}")))
}

impl Scenario {
    /// The script's action that `text` is probably a misspelling of.
    pub(crate) fn nearest_action(&self, text: &str) -> Option<String> {
        let actions = self.action_lines();
        nearest_word(text, &actions.iter().map(|words| &**words).collect::<Vec<_>>())
    }

    /// Advice on a term that is read as words, since it is neither an action nor a condition.
    pub(crate) fn advice_on_words(&self, info: &ProtocolInfo, cast: &Roster, text: &str) -> Option<Diagnostic> {
        let spaced = spaced(text);
        let words: Vec<&str> = spaced.split_whitespace().collect();
        let columns: Vec<&str> = info.columns.iter().map(|column| column.id).collect();
        let compares = RELATIONS.iter().any(|(relation, _)| words.contains(relation));
        let is_subject = |word| ["everyone", "nobody", "some", ">", "<"].contains(&word) || cast.find(word).is_some();
        match words[..] {
            [] | ["not", ..] => None,
            ["mark", word] => (!MARKS.contains(&word)).then(|| unknown("There is no mark", word, &MARKS)),
            ["at", ..] => Some(Diagnostic::plain("A time stands alone, like: when at 4.5s")),
            [first, second, ..] if compares && is_subject(second) => {
                let advice = unknown("There is no column", first, &columns);
                Some(Diagnostic { is_warning: advice.nearest.is_some(), ..advice })
            }
            [first, ..] => {
                let known = [&names(cast)[..], info.kinds, &columns, &["mark", "property", "count", "answer"]].concat();
                let nearest = self.nearest_action(text).or_else(|| nearest_word(first, &known))?;
                Some(Diagnostic { nearest: Some(nearest), ..Diagnostic::default() })
            }
        }
    }
}

impl Watch {
    /// Advice on a condition whose value is `not …`, or is misspelled.
    pub(crate) fn advice(&self, info: &ProtocolInfo, cast: &Roster) -> Option<Diagnostic> {
        let (id, domain, values) = match &self.expected.claim {
            Claim::Cell { column, values, .. } => {
                let id = info.columns.get(*column)?.id;
                (id, (info.column_domain)(id), values)
            }
            Claim::Answer { values, .. } => ("", Domain::Any, values),
            _ => return None,
        };
        if values.len() > 1 && values[0] == "not" {
            let (subject, rest) = self.expected.text.trim_start_matches("not ").split_once(" not ")?;
            let subject = match subject.split_once(" everyone ") {
                Some((column, relation)) => format!("{column} nobody {relation}"),
                None => format!("not {}", subject.replace(" some ", " everyone ")),
            };
            let advice = Diagnostic::plain(format!("“not” is compared as a value here. Write: {subject} {rest}"));
            return Some(Diagnostic { is_warning: domain != Domain::Any, ..advice });
        }
        let right = match domain {
            Domain::Words(words) => words.to_vec(),
            Domain::Nodes => names(cast),
            _ => return None,
        };
        // `is` also accepts a cell as it is displayed, with its signs.
        let is_misspelled = |value: &&String| value.chars().all(is_in_word) && nearest_word(value, &right).is_some();
        Some(unknown(&format!("The column {id} never shows"), values.iter().find(is_misspelled)?, &right))
    }

    /// What the condition has found after frame `since`, as a sentence. It must have seen every frame of the timeline.
    pub(crate) fn findings(&mut self, info: &ProtocolInfo, timeline: &Timeline<Erased>, since: usize) -> String {
        let end = timeline.position();
        let first = end.frame.min(since + 1);
        let (Claim::Cell { column, who, .. }, Ok(mut cursor)) =
            (&self.expected.claim, timeline.cursor(Position { frame: first, ..end }))
        else {
            return self.case.latest_finding(&self.expected, timeline.here());
        };
        let named = if let Who::Nodes(names) = who { &names[..] } else { &[] };
        let mut held: Vec<String> = Vec::new();
        let mut lately = "";
        for frame in first..=end.frame {
            timeline.move_cursor(&mut cursor, frame);
            let world = cursor.world();
            let only = cursor.step().filter(|step| frame > first && !step.is_from_outside()).map(|step| step.node);
            for node in world.roster().ids().filter(|node| only.is_none_or(|only| only == Some(*node))) {
                let is_meant = named.is_empty() || named.iter().any(|name| name == world.roster().name(node));
                let Some(content) = cell(world, node, *column).filter(|_| is_meant) else { continue };
                let value = if content.values.is_empty() {
                    "nothing".to_owned()
                } else {
                    shown_text(&content.values.join(" "))
                };
                if !held.contains(&value) {
                    held.push(value);
                }
                if held.len() > HELD_MAX {
                    held.remove(0);
                    lately = " last";
                }
            }
        }
        let place = if named.is_empty() { "the nodes".to_owned() } else { list_of(named) };
        if held.is_empty() {
            return format!("Nothing was running at {place}.");
        }
        format!("At {place}, the column {}{lately} held {}.", info.columns[*column].id, list_of(&held))
    }
}

/// Whether a character can be part of a word or of a name such as `etcd-1`.
pub(crate) fn is_in_word(sign: char) -> bool {
    sign.is_alphanumeric() || matches!(sign, '-' | '_')
}
