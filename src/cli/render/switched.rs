//! A script with other rules: its text and the switches come in, a text that plays so by itself goes out.
//!
//! As with `run --rules`, the script's verdict does not count then: all that it expects has to come true.

use consensus_lab_engine::scenario::Diagnostic;

use super::Context;

/// The script with `rules` switched behind its own. Each of its lines keeps its number.
///
/// # Errors
/// A mistake in the script, or a rule that its protocol does not have.
pub fn script(cx: &Context, text: &str, rules: &str) -> Result<String, Diagnostic> {
    cx.read(text, None)?.switch_rules(rules).map_err(|wrong| Diagnostic { column: None, ..wrong })?;
    let mut has_rules = false;
    let mut out = String::new();
    for line in text.trim_start_matches('\u{feff}').lines() {
        let mut words = line.split_whitespace();
        out += &match (words.next(), words.next()) {
            (Some("rules"), _) => {
                has_rules = true;
                format!("{} {rules}", line.split('#').next().unwrap_or_default().trim_end())
            }
            (Some("expect"), Some("broken")) => {
                let (head, claim) = line.split_once("broken").unwrap_or_default();
                format!("{head}{}", claim.trim_start())
            }
            (Some("verdict"), _) => "verdict    holds".to_owned(),
            _ => line.to_owned(),
        };
        out.push('\n');
    }
    Ok(if has_rules { out } else { format!("{out}rules      {rules}\n") })
}
