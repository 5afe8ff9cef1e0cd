//! Runs parts of a command on other cores. A lane is a thread; under WASI, which has none, it is another instance of the
//! program that `src/npm/lanes.js` starts with the same arguments. So lanes share nothing, and only send texts.

use std::num::NonZeroUsize;

/// The work of the lane with a number from 1. It sends with the second argument, and ends once that returns `false`.
pub type Work<'a> = &'a (dyn Fn(usize, &dyn Fn(String) -> bool) + Sync);

/// A lane's next text. With `true` it waits, and gives `None` only if the lane has ended.
pub type Receive<'a> = &'a dyn Fn(usize, bool) -> Option<String>;

/// Each lane has its own copy of a plug-in and its own caches.
pub const LANES_MAX: usize = 32;

/// The number of CPUs.
pub fn available() -> usize {
    if cfg!(target_os = "wasi")
        && let Ok(text) = std::env::var("CONSENSUS_LAB_CPUS")
        && let Ok(count) = text.parse::<NonZeroUsize>()
    {
        return count.get();
    }
    std::thread::available_parallelism().map_or(1, NonZeroUsize::get)
}

/// Leaves a value for the instances that [`run`] starts from now on, so that they need not repeat the work before it.
/// Threads need none.
#[cfg(not(target_os = "wasi"))]
pub fn assign(_: &impl serde::Serialize) {}

#[cfg(target_os = "wasi")]
pub fn assign(value: &impl serde::Serialize) {
    if !is_other_instance() {
        let text = crate::to_json(value);
        send_text(text.as_ptr(), text.len());
    }
}

/// That value, if this is such an instance. It then has only to reach [`run`].
#[cfg(not(target_os = "wasi"))]
pub fn assignment<T: serde::de::DeserializeOwned>() -> Option<T> {
    None
}

#[cfg(target_os = "wasi")]
pub fn assignment<T: serde::de::DeserializeOwned>() -> Option<T> {
    if is_other_instance() { serde_json::from_str(&receive(0, false)?).ok() } else { None }
}

#[cfg(target_os = "wasi")]
fn is_other_instance() -> bool {
    std::env::var_os("CONSENSUS_LAB_IS_LANE").is_some()
}

/// Calls `main` while the lanes from 1 up to but not including `count` do their work.
#[cfg(not(target_os = "wasi"))]
pub fn run<T>(count: usize, work: Work<'_>, main: impl FnOnce(Receive<'_>) -> T) -> T {
    /// That of a main thread.
    const STACK_BYTES: usize = 8 << 20;
    const QUEUE_LEN: usize = 256;
    std::thread::scope(|scope| {
        let start = |lane| {
            let (sender, receiver) = std::sync::mpsc::sync_channel(QUEUE_LEN);
            let thread = std::thread::Builder::new().stack_size(STACK_BYTES);
            // A lane that cannot start is one that has ended.
            _ = thread.spawn_scoped(scope, move || work(lane, &|text| sender.send(text).is_ok()));
            receiver
        };
        let lanes: Vec<_> = (1..count).map(start).collect();
        main(&|lane, waits| if waits { lanes[lane - 1].recv().ok() } else { lanes[lane - 1].try_recv().ok() })
    })
}

#[cfg(target_os = "wasi")]
#[link(wasm_import_module = "consensus_lab_lanes")]
#[expect(unsafe_code, reason = "importing a function needs the keyword; the host keeps within the given buffers")]
unsafe extern "C" {
    /// Returns the caller's own lane, and if that is 0, ends the others and starts new ones.
    safe fn start_lanes(count: usize) -> usize;
    safe fn send_text(text: *const u8, len: usize);
    /// Returns the length of the text, or -1 if there is none.
    safe fn receive_text(lane: usize, waits: bool) -> isize;
    safe fn copy_text(buffer: *mut u8, len: usize);
}

#[cfg(target_os = "wasi")]
pub fn run<T>(count: usize, work: Work<'_>, main: impl FnOnce(Receive<'_>) -> T) -> T {
    let lane = start_lanes(count);
    if lane > 0 {
        // The host ends the lanes.
        work(lane, &|text| {
            send_text(text.as_ptr(), text.len());
            true
        });
        std::process::exit(0);
    }
    let result = main(&receive);
    start_lanes(1);
    result
}

#[cfg(target_os = "wasi")]
fn receive(lane: usize, waits: bool) -> Option<String> {
    let mut text = vec![0; receive_text(lane, waits).try_into().ok()?];
    copy_text(text.as_mut_ptr(), text.len());
    String::from_utf8(text).ok()
}
