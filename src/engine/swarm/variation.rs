//! Random variations of a predefined scenario. They show that its outcome does not depend on exact timing.

use super::play::open;
use super::shrink::{is_body, joined};
use super::{Profile, line};
use crate::lab::Diagnostic;
use crate::network::SimRng;
use crate::node::read_duration_ms;
use crate::registry::Registry;
use crate::timed::template::{chance, pick};

/// The faults that half of the variations get.
const LIGHT: Profile = Profile {
    faults: "drop duplicate delay force cut heal pause resume crash restart",
    faults_percent: 40,
    pace: "every={500ms|2s|5s} down=1",
    ..Profile::MIXED
};
/// The jitter of a variation, in percent of the latency.
const JITTERS: [u64; 4] = [0, 5, 20, 50];
/// The faults end by this time.
const FAULTS_END_MS: u64 = 10_000;

/// The scenario with another seed, some jitter and, for half of the seeds, a few faults. `rules` are switched after
/// the scenario's own. The verdict is dropped, so every expectation counts.
///
/// # Errors
/// The scenario is invalid or has no `run` line.
pub fn vary(registry: &Registry, script: &str, rules: &str, seed: u64) -> Result<String, Diagnostic> {
    let (mut lab, end_ms) = open(registry, script)?;
    let rng = &mut SimRng::new(seed);
    let latency = lab.frame(None).network.into_iter().find(|option| option.id == "latency");
    let latency_ms = latency.and_then(|option| read_duration_ms(&option.value)).unwrap_or_default();
    let jitter_ms = (latency_ms * pick(rng, &JITTERS).expect("the list is not empty")).div_ceil(100);
    let mut added = line("seed", &seed.to_string()) + &line("at 0ms", &format!("network jitter={jitter_ms}ms"));
    let end_ms = end_ms.clamp(1, FAULTS_END_MS);
    let start_ms = rng.between(0, end_ms - 1);
    let duration_ms = rng.between(1, end_ms - start_ms);
    if let Some(chaos) = LIGHT.chaos_line(rng, &[], &|_| true, duration_ms).filter(|_| chance(rng, 50)) {
        added += &line(&format!("at {start_ms}ms"), &chaos);
    }

    let (mut own_rules, mut lines) = ("", Vec::new());
    for text in script.lines().map(str::trim) {
        match text.split_once(char::is_whitespace).map(|(keyword, rest)| (keyword, rest.trim())) {
            Some(("seed" | "verdict", _)) => {}
            Some(("rules", rest)) => own_rules = rest.split('#').next().unwrap_or_default(),
            Some(("expect", rest)) => lines.push(format!("expect     {}", rest.trim_start_matches("broken ").trim())),
            _ => lines.push(text.to_owned()),
        }
    }
    let (head, body) = lines.split_at(lines.iter().take_while(|text| !is_body(text)).count());
    let text = |lines: &[String]| joined(lines.iter().map(String::as_str));
    Ok(text(head) + &line("rules", &format!("{own_rules} {rules}")) + &added + &text(body))
}
