//! Random variations of a predefined scenario. They show that its outcome does not depend on exact timing.

use super::{Profile, play::read};
use crate::erased::Erased;
use crate::network::SimRng;
use crate::registry::Registry;
use crate::scenario::{Diagnostic, is_table_line};
use crate::timed::FaultPolicy;
use crate::timed::schedule::{first_word, line};
use crate::timed::template::{chance, pick};
use crate::world::World;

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
    let scenario = read(registry, script)?;
    let policy = FaultPolicy::new(scenario.info()?);
    let rng = &mut SimRng::new(seed);
    let latency_ms = World::<Erased>::new(scenario.beginning(seed)?).network().options.latency_ms;
    let jitter_ms = (latency_ms * pick(rng, &JITTERS).expect("the list is not empty")).div_ceil(100);
    let mut added = line("seed", &seed.to_string())
        + &line("at 0ms     network", &policy.network(&format!("jitter={jitter_ms}ms")));
    let end_ms = scenario.end_ms().clamp(1, FAULTS_END_MS);
    let start_ms = rng.between(0, end_ms - 1);
    let duration_ms = rng.between(1, end_ms - start_ms);
    if let Some(chaos) = LIGHT.chaos_line(rng, &[], &policy, duration_ms).filter(|_| chance(rng, 50)) {
        added += &line(&format!("at {start_ms}ms"), &chaos);
    }

    let own_rules = script.lines().map(first_word).find(|(keyword, _)| *keyword == "rules").unwrap_or_default().1;
    added.insert_str(0, &line("rules", &format!("{} {rules}", own_rules.split('#').next().unwrap_or_default())));
    let mut varied = String::new();
    for text in script.lines() {
        let (keyword, rest) = first_word(text);
        if ["at", "run", "expect"].contains(&keyword) {
            varied += &std::mem::take(&mut added);
        }
        match keyword {
            "seed" | "verdict" | "rules" => {}
            _ if is_table_line(keyword) => {}
            "expect" => varied += &line(keyword, rest.trim_start_matches("broken ")),
            _ => varied.extend([text.trim(), "\n"]),
        }
    }
    Ok(varied + &added)
}
