//! Turns what a program has answered and printed into a step.

use std::sync::Arc;

use consensus_lab_api::node::fingerprint_of;
use serde::Deserialize;

use super::claims::Claim;
use super::process::with_output;
use crate::description::{Text, WAKE_TIMER};
use crate::failure::{Failure, FailureKind};
use crate::plugin::Plugin;
use crate::text::plain;
use crate::wire::{self, Effect, Json, quoted};

const OUTPUT_LINES_MAX: usize = 50;

/// The result of one call.
pub struct Reaction {
    pub answer: Result<Option<String>, Failure>,
    pub output: String,
}

impl Reaction {
    pub fn is_quiet(&self) -> bool {
        matches!(self.answer, Ok(None)) && self.output.is_empty()
    }

    pub fn bytes(&self) -> usize {
        self.output.len() + self.answer.iter().flatten().map(String::len).sum::<usize>()
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Answer {
    state: Json,
    watched: Option<Json>,
    effects: Vec<Effect>,
    #[serde(default)]
    claims: Vec<Claim>,
}

/// The answer to `exit`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Exited {
    #[serde(default)]
    claims: Vec<Claim>,
    output: Option<String>,
}

#[derive(Default)]
pub struct Step {
    /// On the node's clock.
    pub at_ms: u64,
    /// The state and its watched part, unless they are unchanged.
    pub view: Option<(Arc<str>, Arc<str>)>,
    pub effects: Vec<Effect>,
    pub claims: Vec<Claim>,
    pub has_exited: bool,
}

impl Step {
    pub fn read(plugin: &Plugin, reactions: Vec<Reaction>, at_ms: u64, wake_ms: u64) -> Result<Self, Failure> {
        let mut step = Self { at_ms, ..Self::default() };
        for Reaction { answer, mut output } in reactions {
            match answer {
                Ok(None) => {}
                Ok(Some(answer)) => step.add(plugin, wire::parse(&answer)?),
                Err(failure) if failure.kind == FailureKind::Exception => {
                    let request = format!(r#"{{"op":"exit","output":{}}}"#, quoted(&output));
                    let exited = plugin.ask::<Exited>(fingerprint_of(&request), || request)?;
                    if exited.claims.is_empty() {
                        return Err(with_output(failure, &output));
                    }
                    step.claims.extend_from_slice(&exited.claims);
                    let text = Text("exits".to_owned());
                    let importance = Some(wire::Importance::Major);
                    step.effects.push(Effect::Note { text, kind: None, importance, column: None });
                    step.has_exited = true;
                    output = exited.output.clone().unwrap_or(output);
                }
                Err(failure) => return Err(failure),
            }
            let mut lines = output.lines().filter(|line| !line.trim().is_empty());
            step.effects.extend(lines.by_ref().take(OUTPUT_LINES_MAX).map(|line| Effect::Log(Text(uncoloured(line)))));
            let more = lines.count();
            step.effects.extend((more > 0).then(|| Effect::Log(Text(format!("… and {more} more lines")))));
        }
        let id = WAKE_TIMER.to_owned();
        let ms = (wake_ms - at_ms) as u32;
        step.effects.push(if step.has_exited {
            Effect::CancelTimer { id }
        } else {
            Effect::SetTimer { id, min_ms: ms, max_ms: ms }
        });
        Ok(step)
    }

    fn add(&mut self, plugin: &Plugin, Answer { state, watched, effects, claims }: Answer) {
        for effect in &effects {
            if let Effect::Warn(text) = effect {
                plugin.warn(text.0.clone());
            }
        }
        self.view = Some((Arc::clone(&state.0), watched.unwrap_or(state).0));
        self.effects.extend(effects);
        self.claims.extend(claims);
    }
}

/// A plain line without the terminal's colour codes.
fn uncoloured(line: &str) -> String {
    let mut parts = line.split("\x1b[");
    let first = parts.next().unwrap_or_default().to_owned();
    plain(&parts.fold(first, |text, part| {
        text + part.trim_start_matches(|c: char| c.is_ascii_digit() || c == ';').strip_prefix('m').unwrap_or(part)
    }))
}
