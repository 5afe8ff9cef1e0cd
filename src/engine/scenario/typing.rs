//! What helps while a script is typed: a text comes in; all that is wrong with it goes out, or what may stand at a
//! place.
//!
//! Both come from the reader itself, so that an editor knows no word that the reader does not.

use super::MISTAKES_MAX;
use super::completion::{CARET, Completion, List};
use super::diagnostic::{Diagnostic, Mistakes};
use super::grammar::{Draft, HEADS, OTHERS};
use super::lexer::{Line, without_comment};
use super::lint::lint;
use super::parsed_action::{Known, VERBS};
use super::plan::Scenario;
use super::switches::{is_on, read_switches};
use super::vocabulary::Vocabulary;
use crate::collections::sort_by_key;
use crate::module::Transport;
use crate::network::Options;
use crate::node::{ParamBook, ParamCard, Roster};
use crate::registry::Registry;
use crate::world::Chaos;

/// So many words are offered at one place, where there are more.
const OFFERS_MAX: usize = 100;

/// All that is wrong with a script, and what it probably does not mean, in the order of its lines. `over`: the
/// transport that it is to be read with, whatever it says.
pub fn diagnose_with(registry: &Registry, text: &str, over: Option<Transport>) -> Vec<Diagnostic> {
    let mut mistakes = Mistakes::up_to(MISTAKES_MAX);
    if let Some(draft) = Draft::cut(text, &mut mistakes) {
        let scenario = draft.read(registry, over, &|module| registry.info(module).map(Vocabulary::of), &mut mistakes);
        let lints = scenario.map(|scenario| lint(&draft, &scenario)).unwrap_or_default();
        draft.lines().flat_map(Line::take_warnings).chain(lints).for_each(|warning| mistakes.push(warning));
    }
    sort_by_key(&mut mistakes.found, |diagnostic| (diagnostic.line, diagnostic.column));
    mistakes.found
}

/// What may stand at a character of a line, both from 1, in place of the word that ends there. Each is one that the
/// reader takes.
pub fn complete_with(registry: &Registry, text: &str, line: u32, column: u32) -> Vec<Completion> {
    let Some(place) = Caret::of(text, line, column) else { return Vec::new() };
    let asked = place.text_with(CARET);
    let mut unheard = Mistakes::up_to(usize::MAX);
    let Some(draft) = Draft::cut(&asked, &mut unheard) else { return Vec::new() };
    let mut offers: Vec<Completion> = Vec::new();
    if place.before.trim().is_empty() {
        let is_there = |head: &str| draft.lines().any(|line| line.words[0].text == head);
        let heads = HEADS.iter().filter(|(head, _)| !is_there(head)).chain(&OTHERS);
        heads.for_each(|(head, help)| offer(&mut offers, head, help, head));
    } else {
        let scenario = draft.read(registry, None, &|module| fetch_any(registry, module), &mut unheard);
        let sought = draft.lines().find(|one| one.number == Some(line)).map(Line::take_sought).unwrap_or_default();
        if let (Some(list), Some(scenario)) = (sought.list, scenario) {
            offer_list(&mut offers, list, &scenario, place.before);
        }
        sought.words.iter().for_each(|word| offer(&mut offers, word, "", word));
    }
    // Each costs a reading of the whole script: those that cannot be meant are not tried, nor are hundreds.
    if offers.len() > OFFERS_MAX {
        let typed = place.typed.to_ascii_lowercase();
        let fits = |text: &String| text.to_ascii_lowercase().contains(&typed);
        offers.retain(|offer| fits(&offer.word) || fits(&offer.insert) || fits(&offer.help));
        offers.truncate(OFFERS_MAX);
    }
    // What is wrong without the word is not its fault.
    let before = place.mistakes_with(registry, "");
    let mut kept: Vec<Completion> = Vec::new();
    for offer in offers {
        // Most words of a list are sought without it, too, and say nothing of themselves then.
        let is_known =
            |kept: &Completion| kept.insert == offer.insert || (offer.help.is_empty() && kept.word == offer.word);
        // Something may be missing behind the word.
        let end = place.before.chars().count() + offer.insert.chars().count() + 1;
        let is_wrong = |mistake: &Diagnostic| {
            let is_here = mistake.column.is_some_and(|column| usize::try_from(column).is_ok_and(|column| column < end));
            is_here && !before.contains(mistake)
        };
        if !kept.iter().any(is_known) && !place.mistakes_with(registry, &offer.insert).iter().any(is_wrong) {
            kept.push(offer);
        }
    }
    kept
}

fn offer(offers: &mut Vec<Completion>, word: &str, help: &str, insert: &str) {
    offers.push(Completion { word: word.to_owned(), help: help.to_owned(), insert: insert.to_owned() });
}

/// Offers the words of a list. `before`: what stands in the line before the caret.
fn offer_list(offers: &mut Vec<Completion>, list: List, scenario: &Scenario, before: &str) {
    let Some(vocabulary) = fetch_any(scenario.registry(), scenario.module.key) else { return };
    match list {
        List::Actions => {
            // A request is offered with words that one may try.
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
        List::NetworkOptions => offer_settings(offers, &Options::default().cards()),
        List::Params => offer_settings(offers, &vocabulary.params),
        List::Rules => vocabulary.rules.iter().for_each(|card| offer(offers, card.id, card.title, card.id)),
        List::Switches => {
            let known = Known { vocabulary: &vocabulary, roster: &Roster::default() };
            let switched = Line::cut(None, before).and_then(|line| {
                let mut words = line.reader();
                words.take("rules");
                read_switches(known, &mut words).ok()
            });
            // Each has the sign that changes something.
            for (place, card) in (0..).zip(vocabulary.rules) {
                let sign = if is_on(card, place, switched.as_deref().unwrap_or_default()) { '-' } else { '+' };
                offer(offers, card.id, card.title, &format!("{sign}{}", card.id));
            }
        }
    }
}

/// Offers settings with their values, or with each that they can have.
fn offer_settings(offers: &mut Vec<Completion>, cards: &[ParamCard]) {
    for card in cards {
        let own = [card.value.as_str()];
        let values = if card.choices.is_empty() { &own[..] } else { card.choices };
        values.iter().for_each(|value| offer(offers, card.id, card.help, &format!("{}={value}", card.id)));
    }
}

/// The words of a module, or of the first one where this build does not have it.
fn fetch_any(registry: &Registry, module: &str) -> Option<Vocabulary> {
    registry.info(module).or_else(|| registry.info(registry.keys().next()?)).map(Vocabulary::of)
}

/// A place in a script, and of the script what a reader must know there.
struct Caret<'a> {
    line: u32,
    /// What stands in the line before the word.
    before: &'a str,
    /// What of the word is there already.
    typed: &'a str,
    /// The lines above and below.
    around: [String; 2],
}

impl<'a> Caret<'a> {
    /// `None` for one that is not there, or in a comment.
    fn of(text: &'a str, line: u32, column: u32) -> Option<Self> {
        let nth = |number: u32| usize::try_from(number).ok()?.checked_sub(1);
        // Behind the last line's end one more can be typed.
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
            // What is done and expected elsewhere changes nothing here, but for nodes that start later and that
            // something is expected at all.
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

    /// The script with a word at this place, and nothing behind it in the line.
    fn text_with(&self, word: &str) -> String {
        let [above, below] = &self.around;
        format!("{above}{}{word}\n{below}", self.before)
    }

    /// What is wrong with the line that has a word here.
    fn mistakes_with(&self, registry: &Registry, word: &str) -> Vec<Diagnostic> {
        let text = self.text_with(word);
        let mut mistakes = Mistakes::up_to(usize::MAX);
        if let Some(draft) = Draft::cut(&text, &mut mistakes) {
            draft.read(registry, None, &|module| fetch_any(registry, module), &mut mistakes);
        }
        mistakes.found.retain(|mistake| mistake.line == Some(self.line));
        mistakes.found
    }
}
