//! Scripts inside links and saved runs, which a later version has to play as the version that wrote them did.
//!
//! A script names only the settings that differ from the defaults, and defaults change. So a link or a saved run also
//! records [all settings](settings_with), and [`restore_script_with`] writes those that this build would choose
//! differently into the script. The result is an ordinary script: it can be shown, edited and shared again.
//!
//! The parser knows only the current language. Whatever else stored data may say is translated here: `old_words` has the
//! renamed words, `old_answers` the reworded answers, and `origin` marks the scripts that a search wrote.

mod old_answers;
mod old_words;
mod origin;
mod settings;
#[cfg(test)]
mod tests;

use serde::Serialize;

use super::diagnostic::{Diagnostic, quoted};
use super::expectation::BROKEN_MARK;
use super::grammar::read_with;
use super::lexer::{without_bom, without_comment};
use super::plan::Scenario;
use super::vocabulary::Vocabulary;
use super::{DIAGNOSTICS_MAX, TEXT_BYTES_MAX};
use crate::module::Module;
use crate::registry::Registry;
pub use old_words::restore_action;
pub(super) use old_words::{current_column, current_timer};
use settings::{Settings, rule_word};

/// Stands for the settings of a saved run of format 1 whose actions are called `deeds`. They are played without
/// the rules that the section `deeds` of the defaults lists.
pub const DEEDS: &str = "deeds";

/// Rules that name what a protocol did without a switch, so a run that does not list one had it on.
const FORMERLY_FIXED_RULES: [(&str, &str); 1] = [("vr", "durable_view")];

/// The rules that the defaults of format 1 lack, each with the first format of recordings that had it. Those that only the
/// latest format has are not listed.
const RECORDED_RULES: [(u32, &str, &str); 8] = [
    (1, "raft", "reuse_read_id"),
    (1, "watercraft", "leave_silent_contact"),
    (1, "watercraft", "await_first_ping"),
    (1, "watercraft", "merge_registers"),
    (1, "itchain", "check_leader"),
    (1, "itchain", "count_absent"),
    (2, "watercraft", "version_values"),
    (2, "itchain", "agreed_members"),
];

/// The most actions on a per-peer timer that are translated in one script. Each costs a run.
const PER_PEER_ACTIONS_MAX: usize = 50;

/// A stored script, prepared for this build.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct RestoredScript {
    /// The script to play. It is the stored text, unchanged, unless this build would read or play that differently.
    pub script: String,
    /// What could not be restored, a sentence each.
    pub warnings: Vec<String>,
}

/// Every rule and parameter with which a script starts, in the form that [`restore_script_with`] takes.
///
/// # Errors
/// The script is invalid.
pub fn settings_with(registry: &Registry, script: &str) -> Result<String, Diagnostic> {
    Ok(Settings::of(&read_with(registry, script, None)?)?.to_string())
}

/// Prepares the script of a link or a saved run. `settings` is what [`settings_with`] returned when it was stored, or
/// `None` for format 1, which implies fixed defaults. See also [`DEEDS`]. `seed` is that of a
/// saved run.
///
/// A rule that the settings do not list is newer than they are, and is switched off. An `expect` or `verdict` line
/// that this build rejects is commented out with a warning, since it has no effect on the run.
///
/// # Errors
/// The settings are malformed, or a line that does affect the run is invalid.
pub fn restore_script_with(
    registry: &Registry,
    script: &str,
    settings: Option<&str>,
    seed: Option<u64>,
) -> Result<RestoredScript, Diagnostic> {
    let mut restored = RestoredScript { script: translate_lines(script), warnings: Vec::new() };
    let scenario = restored.read_leniently(registry)?;
    let current = Settings::of(&scenario)?;
    let mut recorded = match settings {
        Some(DEEDS) => {
            let later = Settings::format_1(&[DEEDS]).rules;
            let mut settings = format_1_settings(&scenario, &current);
            settings.rules.retain(|(id, _)| lookup(&later, id).is_none());
            settings
        }
        Some(text) => Settings::parse(text)?,
        None => format_1_settings(&scenario, &current),
    };
    for (protocol, rule) in FORMERLY_FIXED_RULES {
        let is_known = lookup(&current.rules, rule).is_some();
        if protocol == scenario.module.protocol && is_known && lookup(&recorded.rules, rule).is_none() {
            recorded.rules.push((rule.to_owned(), true));
        }
    }
    restored.pin(&current, &recorded);
    restored.read_leniently(registry)?;
    restored.script = with_origin(translate_by_playing(registry, restored.script, seed));
    Ok(restored)
}

/// Prepares a script that was stored without its settings, as that of an ITF export is.
pub fn restore_words(registry: &Registry, script: &str) -> String {
    let script = translate_lines(script);
    // Only a valid script is known to be small enough to take apart.
    if read_with(registry, &script, None).is_err() {
        return script;
    }
    with_origin(translate_by_playing(registry, script, None))
}

/// Prepares the saved failure of a plug-in. Its lines keep their numbers, since messages refer to the user's file.
pub fn restore_failure(script: &str) -> String {
    // The parser refuses a longer script, and taking one apart could exhaust the memory.
    if script.len() > TEXT_BYTES_MAX {
        return script.to_owned();
    }
    match origin::missing_mark(script) {
        Some(mark) => format!("{}\n{mark}", script.trim_end()),
        None => script.to_owned(),
    }
}

/// Whether the lab has written the script itself, as a saved failure or a recording.
pub fn is_stored(script: &str) -> bool {
    super::is_recording(script) || super::provenance::is_found(&restore_failure(script))
}

fn translate_lines(script: &str) -> String {
    let protocol = protocol_of(script);
    let mut translated = String::new();
    for (index, line) in script.split('\n').enumerate() {
        if index > 0 {
            translated.push('\n');
        }
        translated += &old_words::translate_line(protocol, line);
    }
    translated
}

fn translate_by_playing(registry: &Registry, mut script: String, seed: Option<u64>) -> String {
    for _ in 0..PER_PEER_ACTIONS_MAX {
        let Some(translated) = old_words::with_next_peer_named(registry, &script, seed) else { break };
        script = translated;
    }
    old_answers::with_partial_texts(registry, &script, seed).unwrap_or(script)
}

/// The mark goes into the leading comment, which the script of a branch keeps.
fn with_origin(script: String) -> String {
    match origin::missing_mark(&script) {
        Some(mark) => mark + &script,
        None => script,
    }
}

/// The positions of the built-in rules that are newer than an earlier format of recordings. The script of a recording
/// may leave rules at their defaults, and has no other record of its settings.
pub(super) fn rules_after_recording(format: u32, module: &Module, vocabulary: &Vocabulary) -> Vec<usize> {
    let oldest = Settings::format_1(&[module.protocol, module.transport.word()]).rules;
    let is_recorded = |id: &str| {
        lookup(&oldest, id).is_some()
            || RECORDED_RULES.iter().any(|&(since, key, rule)| since <= format && (key, rule) == (module.protocol, id))
    };
    // Of any other protocol, only the transport's rules are known.
    let is_built_in = !Settings::format_1(&[module.protocol]).rules.is_empty();
    let first = if is_built_in { 0 } else { vocabulary.own_len };
    (first..vocabulary.rules.len()).filter(|&rule| !is_recorded(vocabulary.rules[rule].id)).collect()
}

/// The defaults of format 1, overridden by what the script itself sets.
fn format_1_settings(scenario: &Scenario, current: &Settings) -> Settings {
    let mut settings = Settings::format_1(&[scenario.module.protocol, scenario.module.transport.word()]);
    for (id, is_on) in scenario.switches.iter().filter_map(|(index, _)| current.rules.get(*index)) {
        if let Some(rule) = settings.rules.iter_mut().find(|(known, _)| known == id) {
            rule.1 = *is_on;
        }
    }
    settings.params.retain(|(id, _)| lookup(&scenario.params, id).is_none());
    settings.network.retain(|(id, _)| lookup(&scenario.network, id).is_none());
    settings
}

impl RestoredScript {
    fn read_leniently(&mut self, registry: &Registry) -> Result<Scenario, Diagnostic> {
        for _ in 0..DIAGNOSTICS_MAX {
            let error = match read_with(registry, &self.script, None) {
                Ok(scenario) => return Ok(scenario),
                Err(error) => error,
            };
            let index = error.line.and_then(|line| (line as usize).checked_sub(1));
            let line = index.and_then(|index| self.script.split('\n').nth(index)).unwrap_or_default();
            if !matches!(head_of(line), "expect" | "verdict") {
                return Err(error);
            }
            self.warnings.push(format!("The line {} is ignored. {}", quoted(line.trim()), error.message));
            // The verdict and its marks were declared for all expectations together.
            self.rewrite(&mut |other, line| match head_of(line) {
                head if head == "verdict" || Some(other) == index => format!("# {line}"),
                "expect" if line.split_whitespace().nth(1) == Some(BROKEN_MARK) => line.replacen(BROKEN_MARK, "", 1),
                _ => line.to_owned(),
            });
        }
        read_with(registry, &self.script, None)
    }

    /// Writes into the script each recorded setting that differs from the current one.
    fn pin(&mut self, current: &Settings, recorded: &Settings) {
        for (id, is_on) in &current.rules {
            let was_on = lookup(&recorded.rules, id) == Some(&true);
            if *is_on != was_on {
                self.append("rules", &rule_word(id, was_on));
            }
        }
        let rules_on = recorded.rules.iter().filter(|(_, is_on)| *is_on).map(|(id, _)| id.as_str());
        let mut unknown: Vec<&str> = rules_on.filter(|id| lookup(&current.rules, id).is_none()).collect();
        for (head, now, then) in
            [("params", &current.params, &recorded.params), ("network", &current.network, &recorded.network)]
        {
            for (id, value) in then {
                match lookup(now, id) {
                    Some(now) if now == value => {}
                    Some(_) => self.append(head, &format!("{id}={value}")),
                    None => unknown.push(id),
                }
            }
        }
        let has_spacing = self.script.split('\n').any(|line| head_of(line) == "spacing");
        if let Some(spacing) = recorded.spacing.as_ref().filter(|_| !has_spacing && recorded.spacing != current.spacing)
        {
            self.append("spacing", spacing);
        }
        if !unknown.is_empty() {
            let ids = quoted(&unknown.join(", "));
            self.warnings.push(format!("The run was made with settings that this version does not have: {ids}."));
        }
    }

    /// Appends a word to the line with this head, or adds that line at the end. Line numbers stay as they are.
    fn append(&mut self, head: &str, word: &str) {
        if self.script.split('\n').all(|line| head_of(line) != head) {
            self.script = format!("{}\n{head:<10} {word}\n", self.script.trim_end());
            return;
        }
        self.rewrite(&mut |_, line| {
            let (code, rest) = line.split_at(without_comment(line).trim_end().len());
            if head_of(line) == head { format!("{code} {word}{rest}") } else { line.to_owned() }
        });
    }

    fn rewrite(&mut self, change: &mut dyn FnMut(usize, &str) -> String) {
        let lines: Vec<String> = self.script.split('\n').enumerate().map(|(index, line)| change(index, line)).collect();
        self.script = lines.join("\n");
    }
}

fn protocol_of(script: &str) -> &str {
    let line = script.lines().find(|line| head_of(line) == "protocol");
    line.and_then(|line| line.split_whitespace().nth(1)).unwrap_or_default()
}

/// The first word of a line.
fn head_of(line: &str) -> &str {
    without_bom(line).split_whitespace().next().unwrap_or_default()
}

fn lookup<'a, T>(pairs: &'a [(String, T)], id: &str) -> Option<&'a T> {
    pairs.iter().find(|(key, _)| key == id).map(|(_, value)| value)
}
