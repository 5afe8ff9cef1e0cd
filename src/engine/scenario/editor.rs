//! Editor support: diagnostics and completions for a script.
//!
//! Both are produced by the parser itself, so the editor cannot disagree with it.

use super::DIAGNOSTICS_MAX;
use super::completion::{CARET, Completion, List};
use super::diagnostic::{Diagnostic, Errors};
use super::grammar::{Draft, HEADS, OTHERS, read_with};
use super::lesson::PROMPT_LINES;
use super::lexer::{Line, without_comment};
use super::lint::lint;
use super::parsed_action::{Known, VERBS};
use super::plan::Scenario;
use super::switches::{is_on, read_switches};
use super::tables::TABLE_LINES;
use super::vocabulary::Vocabulary;
use crate::collections::sort_by_key;
use crate::module::Transport;
use crate::network::Options;
use crate::node::{ParamInfo, ParamSet, Roster};
use crate::registry::Registry;
use crate::world::Chaos;

/// The maximum number of completions at one position.
const OFFERS_MAX: usize = 100;

/// All errors and warnings for a script, in line order. `over` overrides the script's transport.
pub fn diagnose_with(registry: &Registry, text: &str, over: Option<Transport>) -> Vec<Diagnostic> {
    let mut errors = Errors::up_to(DIAGNOSTICS_MAX);
    if let Some(draft) = Draft::cut(text, &mut errors) {
        let scenario = draft.read(registry, over, &|module| registry.info(module).map(Vocabulary::of), &mut errors);
        let lints = scenario.map(|scenario| lint(text, &draft, &scenario)).unwrap_or_default();
        draft.lines().flat_map(Line::take_findings).chain(lints).for_each(|finding| errors.push(finding));
    }
    sort_by_key(&mut errors.found, |diagnostic| (diagnostic.line, diagnostic.column));
    errors.found
}

/// Parses a script that a person has written. Unlike [`read_with`], which stored data needs, it refuses lines that
/// cannot mean what they say, such as a time without a unit or a value that its column never shows.
///
/// # Errors
/// The first error, with its line and column.
pub fn read_checked(registry: &Registry, text: &str, over: Option<Transport>) -> Result<Scenario, Diagnostic> {
    let scenario = read_with(registry, text, over)?;
    diagnose_with(registry, text, over).into_iter().find(|found| !found.is_warning).map_or(Ok(scenario), Err)
}

/// Completions for the word that ends at the 1-based `line` and `column`. Only those that parse are returned.
pub fn complete_with(registry: &Registry, text: &str, line: u32, column: u32) -> Vec<Completion> {
    let Some(place) = Caret::of(text, line, column) else { return Vec::new() };
    let asked = place.text_with(CARET);
    let mut ignored = Errors::up_to(usize::MAX);
    let Some(draft) = Draft::cut(&asked, &mut ignored) else { return Vec::new() };
    let mut offers: Vec<Completion> = Vec::new();
    if place.before.trim().is_empty() {
        let is_there = |head: &str| draft.lines().any(|line| line.words[0].text == head);
        let heads = HEADS.iter().filter(|(head, _)| !is_there(head)).chain(&OTHERS).chain(&TABLE_LINES);
        heads.chain(&PROMPT_LINES).for_each(|(head, help)| offer(&mut offers, head, help, head));
    } else {
        let scenario = draft.read(registry, None, &|module| fetch_any(registry, module), &mut ignored);
        let candidates =
            draft.lines().find(|one| one.number == Some(line)).map(Line::take_candidates).unwrap_or_default();
        if let (Some(list), Some(scenario)) = (candidates.list, scenario) {
            offer_list(&mut offers, list, &scenario, place.before);
        }
        candidates.words.iter().for_each(|word| offer(&mut offers, word, "", word));
    }
    // Validating a candidate reparses the script, so filter and cap long lists first.
    if offers.len() > OFFERS_MAX {
        let typed = place.typed.to_ascii_lowercase();
        let fits = |text: &String| text.to_ascii_lowercase().contains(&typed);
        offers.retain(|offer| fits(&offer.word) || fits(&offer.insert) || fits(&offer.help));
        offers.truncate(OFFERS_MAX);
    }
    // Errors that exist without the candidate do not count against it.
    let before = place.errors_with(registry, "");
    let mut kept: Vec<Completion> = Vec::new();
    for offer in offers {
        // Most items of a list are also recorded as plain words, without help. Drop those duplicates.
        let is_known =
            |kept: &Completion| kept.insert == offer.insert || (offer.help.is_empty() && kept.word == offer.word);
        // Errors after the candidate are fine: the line may be incomplete.
        let end = place.before.chars().count() + offer.insert.chars().count() + 1;
        let is_wrong = |error: &Diagnostic| {
            let is_here = error.column.is_some_and(|column| usize::try_from(column).is_ok_and(|column| column < end));
            is_here && !before.contains(error)
        };
        if !kept.iter().any(is_known) && !place.errors_with(registry, &offer.insert).iter().any(is_wrong) {
            kept.push(offer);
        }
    }
    kept
}

fn offer(offers: &mut Vec<Completion>, word: &str, help: &str, insert: &str) {
    offers.push(Completion { word: word.to_owned(), help: help.to_owned(), insert: insert.to_owned() });
}

/// Adds the completions of a category. `before` is the text of the line before the caret.
fn offer_list(offers: &mut Vec<Completion>, list: List, scenario: &Scenario, before: &str) {
    let Some(vocabulary) = fetch_any(scenario.registry(), scenario.module.key) else { return };
    match list {
        List::Actions => {
            // Requests are completed with example arguments.
            let node = scenario.networks.iter().flatten().next();
            for form in vocabulary.requests {
                match node.filter(|_| !form.example.is_empty()) {
                    Some(node) => offer(offers, form.verb, form.help, &format!("{} at {node}", form.example)),
                    None => offer(offers, form.verb, form.help, form.verb),
                }
            }
            VERBS.iter().for_each(|(verb, help)| offer(offers, verb, help, verb));
        }
        List::Columns => {
            let columns = vocabulary.columns.iter().zip(&vocabulary.column_helps);
            columns.for_each(|(id, help)| offer(offers, id, help, id));
        }
        List::Faults => {
            for id in Chaos::words().into_iter().chain(["seed"]) {
                let value = match id {
                    "every" | "by" => "500ms",
                    "aim" | "buggify" => "25%",
                    _ => "1",
                };
                offer(offers, id, "", &format!("{id}={value}"));
            }
        }
        List::Ladders => vocabulary.presets.iter().for_each(|preset| offer(offers, preset.id, preset.title, preset.id)),
        List::NetworkOptions => offer_settings(offers, &Options::default().infos()),
        List::Params => offer_settings(offers, &vocabulary.params),
        List::Rules => vocabulary.rules.iter().for_each(|info| offer(offers, info.id, info.title, info.id)),
        List::Switches => {
            let known = Known { vocabulary: &vocabulary, roster: &Roster::default() };
            let switched = Line::cut(None, before).and_then(|line| {
                let mut words = line.reader();
                words.take("rules");
                read_switches(known, &mut words).ok()
            });
            // Offer each rule with the sign that toggles it.
            for (place, info) in (0..).zip(vocabulary.rules) {
                let sign = if is_on(info, place, switched.as_deref().unwrap_or_default()) { '-' } else { '+' };
                offer(offers, info.id, info.title, &format!("{sign}{}", info.id));
            }
        }
    }
}

/// Adds each setting with its default value, or once per choice if it is an enumeration.
fn offer_settings(offers: &mut Vec<Completion>, params: &[ParamInfo]) {
    for info in params {
        let own = [info.value.as_str()];
        let values = if info.choices.is_empty() { &own[..] } else { info.choices };
        values.iter().for_each(|value| offer(offers, info.id, info.help, &format!("{}={value}", info.id)));
    }
}

/// A module's vocabulary, falling back to the first module if this build lacks it.
fn fetch_any(registry: &Registry, module: &str) -> Option<Vocabulary> {
    registry.info(module).or_else(|| registry.info(registry.keys().next()?)).map(Vocabulary::of)
}

/// A completion position, with the parts of the script that are needed to parse it.
struct Caret<'a> {
    line: u32,
    /// The text of the line before the current word.
    before: &'a str,
    /// The part of the word that is already typed.
    typed: &'a str,
    /// The lines above and below.
    around: [String; 2],
}

impl<'a> Caret<'a> {
    /// Returns `None` if the position is out of range or in a comment.
    fn of(text: &'a str, line: u32, column: u32) -> Option<Self> {
        let nth = |number: u32| usize::try_from(number).ok()?.checked_sub(1);
        // The caret can be on a new line after the last one.
        let here = text.lines().chain([""]).nth(nth(line)?)?;
        let end = here.char_indices().nth(nth(column)?).map_or(here.len(), |(at, _)| at);
        let typed = &here[..end];
        if without_comment(typed).len() < typed.len() {
            return None;
        }
        let mut around = [String::new(), String::new()];
        let mut has_expectation = false;
        for (number, text) in (1..).zip(text.lines()).filter(|(number, _)| *number != line) {
            let first = text.split_whitespace().next();
            // Other actions and expectations are irrelevant here, except for spawns and for whether there is any
            // expectation.
            let is_wanted = match first {
                Some("at") => text.contains("spawn"),
                Some("expect") => !std::mem::replace(&mut has_expectation, true),
                _ => true,
            };
            let part = &mut around[usize::from(number > line)];
            part.push_str(if is_wanted { text } else { "" });
            part.push('\n');
        }
        let before = typed.trim_end_matches(|c: char| !c.is_whitespace());
        Some(Self { line, before, typed: &typed[before.len()..], around })
    }

    /// The script with `word` at this position and the rest of the line removed.
    fn text_with(&self, word: &str) -> String {
        let [above, below] = &self.around;
        format!("{above}{}{word}\n{below}", self.before)
    }

    /// The errors on this line when `word` is inserted.
    fn errors_with(&self, registry: &Registry, word: &str) -> Vec<Diagnostic> {
        let text = self.text_with(word);
        let mut errors = Errors::up_to(usize::MAX);
        if let Some(draft) = Draft::cut(&text, &mut errors) {
            draft.read(registry, None, &|module| fetch_any(registry, module), &mut errors);
        }
        errors.found.retain(|error| error.line == Some(self.line));
        errors.found
    }
}
