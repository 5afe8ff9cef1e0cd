//! Finds what the checks of a JavaScript plug-in need in order to mean anything, by watching them at work. In that
//! language, reading a misspelled field is no error, and leaves a check that is always true.
//!
//! `rehearsal.js` does the watching, in a guest of its own. It runs before a search, because all threads and shards must
//! have the same goals. Its findings are only suspects: any run of the search that shows the field or value clears one.
//!
//! No suspect comes from the source's text. The text only excuses one, where no run can tell a misspelling from a field
//! or a value that takes a fault or a bug.

use serde::Deserialize;

use crate::guest::Program;
use crate::inspector::comparisons;
use crate::inspector::tokens::{Kind, Token, tokens};
use crate::plugin::Plugin;
use crate::wire::{self, ARRAY, joined, quoted};
use crate::{defaults, system_model};

const EXTENSION: &str = include_str!("rehearsal.js");
/// More than `rehearsal.js` needs to use up its budget.
const RESUMPTIONS_MAX: usize = 100;

/// What has to occur in the states that a check sees.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Need {
    /// It reads a field that no state has had.
    Field(String),
    /// It reads a field that `watch` has always left out.
    Watched(String),
    /// It lets only one node have this value, which says nothing unless one does.
    Value { field: String, json: String },
}

/// Each need with the id of its property. Code that fails has none: the search reports that itself.
pub fn needs(plugin: &Plugin) -> Vec<(&'static str, Need)> {
    let program = plugin.program();
    let description = plugin.description;
    let has_checks = description.properties.len() > usize::from(description.linearizable.is_some());
    let Some(source) = program.source.as_deref().filter(|_| has_checks) else { return Vec::new() };
    let tokens = tokens(source).unwrap_or_default();
    // The copy is slower, and may have been misread.
    let found = rehearse(plugin, &comparisons::observed(source, &tokens)).or_else(|| rehearse(plugin, source));
    let unless_excused = |(id, need): (String, Need)| {
        let property = description.properties.iter().find(|it| it.id == id)?;
        let is_excused = match &need {
            Need::Field(field) => may_be_optional(&tokens, field),
            Need::Watched(_) => false,
            // If the author has chosen the goals, only a likely misspelling is added.
            Need::Value { json, .. } => !property.sometimes.is_empty() && !is_written_once(&tokens, json),
        };
        (!is_excused).then_some((property.id.as_str(), need))
    };
    found.unwrap_or_default().into_iter().filter_map(unless_excused).collect()
}

fn rehearse(plugin: &Plugin, source: &str) -> Option<Vec<(String, Need)>> {
    let description = plugin.description;
    let own = description.starts.iter().flat_map(|start| &start.requests).map(|request| request.0.clone());
    let requests = own.chain(defaults::requests(description)).zip(1..).filter_map(|(template, number)| {
        let words = template.replace("{n}", &u32::to_string(&number)).replace("{node}", "b");
        crate::protocol::request_json(description, &words)
    });
    let size = system_model::nearest_size(description, None);
    let first = format!(r#"rehearse {{"size":{size},"requests":{}}}"#, joined(ARRAY, requests));
    let program = Program { source: Some(source.into()), extension: EXTENSION, ..Program::clone(&plugin.program()) };
    let mut guest = program.start().ok()?;
    for request in std::iter::once(first.as_str()).chain(["resume"; RESUMPTIONS_MAX]) {
        if let Some(needs) = wire::parse(&guest.call(request, 100).ok()?).ok()? {
            return Some(needs);
        }
    }
    None
}

fn string_of<'s>(token: &Token<'s>) -> Option<&'s str> {
    token.text.strip_prefix(['\'', '"', '`'])?.strip_suffix(['\'', '"', '`'])
}

fn is_written_once(tokens: &[Token<'_>], json: &str) -> bool {
    tokens.iter().filter_map(string_of).filter(|text| quoted(text) == json).count() == 1
}

/// No run can tell a misspelling from a flag that only a bug would set, or from a key that a table lacks. So a missing
/// field is excused if its name is computed, or is given a value anywhere.
fn may_be_optional(tokens: &[Token<'_>], field: &str) -> bool {
    let gets_value = |at: usize| {
        let signs = tokens[at + 1..].iter().take(3).take_while(|token| token.kind == Kind::Punctuation);
        let signs = String::from_iter(signs.map(|token| token.text));
        let is_key = signs.starts_with(':') && at > 0 && ["{", ","].contains(&tokens[at - 1].text);
        let is_assigned = ["=", "+=", "-=", "|=", "||=", "??=", "++"].iter().any(|sign| signs.starts_with(sign));
        is_key || (is_assigned && !signs.starts_with("==") && !signs.starts_with("=>"))
    };
    let uses = Vec::from_iter((0..tokens.len()).filter(|at| tokens[*at].text == field));
    uses.is_empty() || uses.into_iter().any(gets_value) || tokens.iter().any(|token| string_of(token) == Some(field))
}
