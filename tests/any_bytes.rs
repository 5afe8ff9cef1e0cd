//! Whatever a few bytes come to, at a node of any protocol or at a socket: nothing panics, no step takes more memory
//! than its bounds allow, and none goes on for ever.
//!
//! What the fuzz targets do is done with the bytes that are kept in `fuzz/corpus`, and with some by chance.
//! `CONSENSUS_LAB_SEED=7` draws others, and `CONSENSUS_LAB_INPUTS=10000` more of them. `node xtask/main.mjs fuzz` searches
//! on from what is kept.
#![cfg(all(feature = "trace", not(target_arch = "wasm32")))]

#[path = "../fuzz/src/lib.rs"]
mod targets;

use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;
use std::fs;
use std::panic::catch_unwind;
use std::path::Path;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::Duration;

/// The most bytes that are held at a time, whatever a node was told: a page has a few hundred times as much.
const HELD_BYTES_MAX: usize = 32 << 20;
/// One input takes a few milliseconds; one that takes so long would hang the page.
const PATIENCE: Duration = Duration::from_secs(100);
/// How many inputs by chance where nothing is said, and how many bytes each has at most.
const BY_CHANCE: usize = 500;
const BYTES_MAX: usize = 400;

thread_local! {
    static HELD: Cell<usize> = const { Cell::new(0) };
    static MOST_HELD: Cell<usize> = const { Cell::new(0) };
}

/// Counts what each thread holds. What is far too much it refuses, so that the machine goes on.
struct Counting;

#[global_allocator]
static COUNTING: Counting = Counting;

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

/// The bytes that are kept for a target, by the names of their files.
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

/// Bytes by chance, the same for the same seed.
fn by_chance() -> impl Iterator<Item = (String, Vec<u8>)> {
    let seed = std::env::var("CONSENSUS_LAB_SEED").map_or(0, |seed| seed.parse().expect("a seed is a number"));
    let mut state: u64 = seed;
    let mut next = move || {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 33) as usize
    };
    let count = std::env::var("CONSENSUS_LAB_INPUTS").map_or(BY_CHANCE, |count| count.parse().expect("a number"));
    (0..count).map(move |number| {
        let count = 1 + next() % BYTES_MAX;
        (format!("input {number} of seed {seed}"), (0..count).map(|_| next() as u8).collect())
    })
}

/// Plays one input in a thread that may not answer.
fn play((name, target): Target, what: &str, bytes: &[u8]) -> Result<(), String> {
    let (done, wait) = channel();
    let given = bytes.to_vec();
    thread::spawn(move || {
        let before = HELD.get();
        MOST_HELD.set(before);
        let outcome = catch_unwind(|| target(&given));
        _ = done.send((outcome.is_ok(), MOST_HELD.get().saturating_sub(before)));
    });
    let why = match wait.recv_timeout(PATIENCE) {
        Ok((true, held)) if held <= HELD_BYTES_MAX => return Ok(()),
        Ok((true, held)) => format!("{held} bytes were held at a time"),
        Ok((false, _)) => "it panicked".to_owned(),
        Err(RecvTimeoutError::Timeout) => format!("it took over {} s", PATIENCE.as_secs()),
        Err(RecvTimeoutError::Disconnected) => "its thread ended".to_owned(),
    };
    Err(format!("{name}, {what}: {why}\n{bytes:?}"))
}

#[test]
fn what_is_kept_and_what_comes_by_chance_stays_within_bounds() {
    // Each target has a thread, so that many inputs take as long as those of the slowest.
    thread::scope(|scope| {
        for target in TARGETS {
            scope.spawn(move || {
                let kept = kept(target.0);
                assert!(!kept.is_empty(), "nothing is kept for {}", target.0);
                let mut count = 0;
                for (what, bytes) in kept.into_iter().chain(by_chance()) {
                    play(target, &what, &bytes).unwrap_or_else(|why| panic!("{why}"));
                    count += 1;
                }
                println!("inputs {} {count}", target.0);
            });
        }
    });
}
