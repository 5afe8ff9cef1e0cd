//! Drives the session of `test` with a clock, further threads and a progress line.

use std::time::Instant;

use consensus_lab_check::{Reduction, Tuning};
use consensus_lab_engine::lab::checker::Query;
use consensus_lab_engine::scenario::Diagnostic;
use consensus_lab_engine::session::{Conclusion, Session, StallWarning};
use consensus_lab_host::lanes;
use consensus_lab_host::progress::{Progress, ms_since};

use super::Test;
use crate::Context;
use crate::find::with_lanes;

/// Searches until the first failure. A stall that is no failure goes to `warn` as soon as it is found.
pub fn run(
    test: &Test,
    cx: &Context,
    protocol: &str,
    warn: &mut dyn FnMut(&StallWarning),
) -> Result<Conclusion, Diagnostic> {
    let query = Query { protocol: protocol.to_owned(), ..Query::default() };
    let mut session = Session::test(&cx.registry, &query, test.seed, test.time_limit_ms)?;
    let start_lane = || Session::find(&cx.registry, &query, test.seed, Some(u64::MAX));
    let tuning = Tuning::new(test.threads.map_or_else(lanes::available, Into::into), Reduction::Full);
    with_lanes(&mut session, tuning, &start_lane, |session, merge_lanes| {
        let began = Instant::now();
        let mut progress = Progress::begin();
        let mut shown = None;
        loop {
            merge_lanes(&mut session.preset.search);
            let is_over = session.advance(&|| ms_since(began));
            progress.show(|| session.preset.effort());
            if let Some(warning) = session.preset.search.warning().filter(|it| shown.as_ref() != Some(*it)) {
                progress.end();
                warn(warning);
                shown = Some(warning.clone());
            }
            if is_over != Ok(false) {
                progress.end();
                return is_over;
            }
        }
    })?;
    let conclusion = session.conclusion();
    // Freeing each of the search's values would only delay the report.
    std::mem::forget(session);
    Ok(conclusion)
}
