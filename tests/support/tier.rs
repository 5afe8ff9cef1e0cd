//! Tells a test whether to try every case, as xtask/test/tier.mjs does for JavaScript.

/// Outside a release job, an exhaustive test tries one of this many cases.
const SAMPLE_STEP: usize = 4;

/// Whether the tests run under `npm run test:release`.
pub fn is_full_tier() -> bool {
    std::env::var("CONSENSUS_LAB_TESTS").is_ok_and(|tier| tier == "all")
}

/// All cases under `npm run test:release`, and otherwise a sample.
pub fn sampled<T>(cases: Vec<T>) -> Vec<T> {
    cases.into_iter().step_by(if is_full_tier() { 1 } else { SAMPLE_STEP }).collect()
}
