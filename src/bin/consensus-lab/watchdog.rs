//! Ends the process if one call of a JavaScript plug-in never returns. The linked engine charges no fuel inside its
//! built-in functions, and cannot be interrupted there.

use std::collections::BTreeMap;
use std::time::Duration;
use std::{process, thread};

use consensus_lab_plugin::running_calls;

/// Counted in naps and not by the clock, so that a suspended process is not taken for a hung one.
const SECONDS_MAX: u32 = 20;

pub fn start() {
    thread::spawn(|| {
        let mut ages = BTreeMap::new();
        while ages.values().all(|seconds| *seconds < SECONDS_MAX) {
            thread::sleep(Duration::from_secs(1));
            ages = running_calls().into_iter().map(|call| (call, ages.get(&call).map_or(0, |age| age + 1))).collect();
        }
        eprintln!(
            "The plug-in is out of fuel: one call has run for {SECONDS_MAX} s. Look for an endless loop, or a huge array."
        );
        process::exit(2);
    });
}
