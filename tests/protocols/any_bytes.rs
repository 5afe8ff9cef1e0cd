//! Arbitrary bytes sent to a node of any protocol or to a socket cause no panic, no excessive allocation and no hang.
//!
//! Runs the fuzz targets on the corpus in `fuzz/corpus` and on random inputs. `CONSENSUS_LAB_SEED=7` picks other
//! inputs, and `CONSENSUS_LAB_INPUTS=10000` more of them. `node xtask/main.mjs fuzz` extends the corpus.
#![cfg(not(target_arch = "wasm32"))]

#[path = "../../fuzz/src/lib.rs"]
mod targets;

use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;
use std::fs;
use std::panic::catch_unwind;
use std::path::Path;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::Duration;

/// Peak allocation limit for any input, in bytes. A page has a few hundred times as much.
const HELD_BYTES_MAX: usize = 32 << 20;
/// Timeout per input. A normal one takes a few milliseconds; one that takes this long would hang the page.
const TIMEOUT: Duration = Duration::from_secs(100);
/// The default number of random inputs, and their maximum length in bytes.
const RANDOM_INPUTS: usize = 500;
const BYTES_MAX: usize = 400;

thread_local! {
    static HELD: Cell<usize> = const { Cell::new(0) };
    static MOST_HELD: Cell<usize> = const { Cell::new(0) };
}

/// Tracks each thread's allocations, and refuses huge ones to protect the machine.
struct Counting;

#[global_allocator]
static COUNTING: Counting = Counting;

#[allow(unsafe_code, reason = "an allocator cannot be written without it")]
unsafe impl GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        let held = HELD.get() + layout.size();
        HELD.set(held);
        MOST_HELD.set(MOST_HELD.get().max(held));
        if layout.size() > 8 * HELD_BYTES_MAX {
            return std::ptr::null_mut();
        }
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        HELD.set(HELD.get().saturating_sub(layout.size()));
        unsafe { System.dealloc(pointer, layout) }
    }
}

type Target = (&'static str, fn(&[u8]));

const TARGETS: [Target; 5] = [
    ("step", targets::step::bytes),
    ("events", targets::step::events),
    ("socket", targets::socket::bytes),
    ("trace", targets::trace::bytes),
    ("script", targets::script::bytes),
];

/// A target's corpus, by file name.
fn kept(target: &str) -> Vec<(String, Vec<u8>)> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("fuzz/corpus").join(target);
    let files = fs::read_dir(&folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut kept: Vec<(String, Vec<u8>)> = files
        .map(|file| file.expect("the folder can be read").path())
        .map(|path| (path.display().to_string(), fs::read(&path).expect("the file can be read")))
        .collect();
    kept.sort();
    kept
}

/// Seeded random bytes.
fn random_inputs() -> impl Iterator<Item = (String, Vec<u8>)> {
    let seed = std::env::var("CONSENSUS_LAB_SEED").map_or(0, |seed| seed.parse().expect("a seed is a number"));
    let mut state: u64 = seed;
    let mut next = move || {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 33) as usize
    };
    let count = std::env::var("CONSENSUS_LAB_INPUTS").map_or(RANDOM_INPUTS, |count| count.parse().expect("a number"));
    (0..count).map(move |number| {
        let count = 1 + next() % BYTES_MAX;
        (format!("input {number} of seed {seed}"), (0..count).map(|_| next() as u8).collect())
    })
}

/// Runs one input in a separate thread, since it may hang.
fn play((name, target): Target, what: &str, bytes: &[u8]) -> Result<(), String> {
    let (done, wait) = channel();
    let given = bytes.to_vec();
    thread::spawn(move || {
        let before = HELD.get();
        MOST_HELD.set(before);
        let outcome = catch_unwind(|| target(&given));
        _ = done.send((outcome.is_ok(), MOST_HELD.get().saturating_sub(before)));
    });
    let why = match wait.recv_timeout(TIMEOUT) {
        Ok((true, held)) if held <= HELD_BYTES_MAX => return Ok(()),
        Ok((true, held)) => format!("{held} bytes were held at a time"),
        Ok((false, _)) => "it panicked".to_owned(),
        Err(RecvTimeoutError::Timeout) => format!("it took over {} s", TIMEOUT.as_secs()),
        Err(RecvTimeoutError::Disconnected) => "its thread ended".to_owned(),
    };
    Err(format!("{name}, {what}: {why}\n{bytes:?}"))
}

#[test]
#[ignore = "slow: plays many inputs"]
fn corpus_and_random_inputs_stay_within_bounds() {
    // One thread per target, so that the total time is that of the slowest target.
    thread::scope(|scope| {
        for target in TARGETS {
            scope.spawn(move || {
                let kept = kept(target.0);
                assert!(!kept.is_empty(), "the corpus of {} is empty", target.0);
                let mut count = 0;
                for (what, bytes) in kept.into_iter().chain(random_inputs()) {
                    play(target, &what, &bytes).unwrap_or_else(|why| panic!("{why}"));
                    count += 1;
                }
                println!("inputs {} {count}", target.0);
            });
        }
    });
}
