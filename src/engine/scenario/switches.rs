//! Parses lists of rule switches into rule indices and values.

use crate::node::RuleInfo;

use super::completion::List;
use super::diagnostic::{Diagnostic, nearest, quoted, retyped};
use super::lexer::Reader;
use super::parsed_action::Known;

/// The valid items of a rule list, for error messages.
const SWITCHES: &str = "none, all, default, ladder NAME, +rule or -rule";

/// Reads `none +a -b` or `ladder A5 +a`: rules in the order in which they are switched.
pub(super) fn read_switches(known: Known<'_>, words: &mut Reader<'_, '_>) -> Result<Vec<(usize, bool)>, Diagnostic> {
    words.clone().word(SWITCHES)?;
    let (line, own) = (words.line, known.vocabulary.own_rules());
    let mut switches = Vec::new();
    while words.peek().is_some() {
        let word = words.word(SWITCHES)?;
        line.seek(word, List::Switches);
        let mut all = |rules: &[RuleInfo], is_on: &dyn Fn(&RuleInfo) -> bool| {
            switches.extend((0..).zip(rules.iter().map(is_on)));
        };
        match (word.text, word.text.strip_prefix('+'), word.text.strip_prefix('-')) {
            ("none", ..) => all(own, &|_| false),
            ("all", ..) => all(own, &|_| true),
            ("default", ..) => all(known.vocabulary.rules, &|info| info.default),
            ("ladder", ..) => {
                let preset = known.preset(words)?;
                all(own, &|info| preset.rules.contains(&info.id));
            }
            (_, Some(id), _) | (_, _, Some(id)) => {
                let (place, on) = (known.rule(line, word.part(1, id))?, word.text.starts_with('+'));
                if is_on(&known.vocabulary.rules[place], place, &switches) == on {
                    let message = format!("This changes nothing: {id} is {} already.", if on { "on" } else { "off" });
                    line.warn(word, message, None);
                }
                switches.push((place, on));
            }
            (other, ..) => {
                let message = format!("Expected {SWITCHES}, found {}.", quoted(other));
                let is_rule = known.vocabulary.rule_ids().any(|id| id == other);
                let is_preset = known.vocabulary.preset_ids().any(|id| id == other);
                let nearest = match (is_rule, is_preset) {
                    (true, _) => Some(format!("+{other}")),
                    (_, true) => Some(format!("ladder {other}")),
                    _ => retyped(other).or_else(|| nearest(other, ["none", "all", "default", "ladder"])),
                };
                return Err(Diagnostic { nearest, ..line.diagnose(Some(word), message) });
            }
        }
    }
    Ok(switches)
}

/// Whether a rule is on after these switches are applied.
pub(super) fn is_on(info: &RuleInfo, place: usize, switches: &[(usize, bool)]) -> bool {
    switches.iter().rev().find(|(other, _)| *other == place).map_or(info.default, |(_, on)| *on)
}
