//! The scenario files, for the tests that play all of them.

use std::fs;
use std::path::{Path, PathBuf};

/// All scenario files as (path from tests/scenarios, text), in the order of their paths.
pub fn scripts() -> Vec<(String, String)> {
    let top = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/scenarios");
    let mut folders = vec![top.clone()];
    let mut files: Vec<PathBuf> = Vec::new();
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(&folder).expect("tests/scenarios can be read") {
            let path = entry.expect("its entries can be read").path();
            if path.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|ending| ending == "txt") {
                files.push(path);
            }
        }
    }
    files.sort();
    let name = |file: &Path| {
        let inside = file.strip_prefix(&top).expect("the file is under tests/scenarios");
        inside.components().map(|part| part.as_os_str().to_string_lossy()).collect::<Vec<_>>().join("/")
    };
    let read = |file: &Path| fs::read_to_string(file).expect("the scenario is UTF-8");
    files.iter().map(|file| (name(file), read(file))).collect()
}

/// Maps the items in parallel, one thread per processor, and preserves their order.
pub fn in_parallel<T: Sync, R: Send>(items: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let threads_count = std::thread::available_parallelism().map_or(1, usize::from);
    let mut results: Vec<(usize, R)> = std::thread::scope(|scope| {
        let work = &work;
        let part = |first: usize| {
            let numbered = items.iter().enumerate().skip(first).step_by(threads_count);
            numbered.map(|(place, item)| (place, work(item))).collect::<Vec<_>>()
        };
        let threads: Vec<_> = (0..threads_count).map(|first| scope.spawn(move || part(first))).collect();
        threads.into_iter().flat_map(|thread| thread.join().expect("the worker thread does not panic")).collect()
    });
    results.sort_by_key(|(place, _)| *place);
    results.into_iter().map(|(_, result)| result).collect()
}
