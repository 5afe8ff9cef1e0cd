//! Drives the session of `test` with a clock, further threads and a progress line.

use std::time::Instant;

use consensus_lab_check::{Reduction, Tuning};
use consensus_lab_engine::lab::checker::Query;
use consensus_lab_engine::scenario::Diagnostic;
use consensus_lab_engine::session::{self, Conclusion, Session};
use consensus_lab_host::lanes;
use consensus_lab_host::progress::{Progress, ms_since};

use super::Test;
use crate::Context;
use crate::find::with_lanes;

/// Searches until the first failure.
pub fn run(test: &Test, cx: &Context, protocol: &str) -> Result<Conclusion, Diagnostic> {
    let query = Query { protocol: protocol.to_owned(), ..Query::default() };
    let mut session = Session::test(&cx.registry, &query, test.seed, test.time_limit_ms)?;
    let start_lane = || Session::find(&cx.registry, &query, test.seed, Some(u64::MAX));
    let tuning = Tuning::new(test.threads.map_or_else(lanes::available, Into::into), Reduction::Full);
    let began = Instant::now();
    let mut progress = Progress::begin();
    let mut advance = |session: &mut Session<session::Test>| {
        let is_over = session.advance(&|| ms_since(began));
        if is_over == Ok(false) {
            progress.show(|| session.preset.effort());
        }
        is_over
    };
    // A stall without faults is shown before any lane starts. Under WASI each lane gets here too.
    let is_lane = lanes::assignment::<bool>().is_some();
    let mut is_over = Ok(false);
    while is_over == Ok(false) && !is_lane && session.preset.has_calm_runs() {
        is_over = advance(&mut session);
    }
    if is_over == Ok(false) {
        with_lanes(&mut session, tuning, &start_lane, |session, merge_lanes| {
            while is_over == Ok(false) {
                merge_lanes(&mut session.preset.search);
                is_over = advance(session);
            }
        });
    }
    progress.end();
    is_over?;
    let conclusion = session.conclusion();
    // Freeing each of the search's values would only delay the report.
    std::mem::forget(session);
    Ok(conclusion)
}
