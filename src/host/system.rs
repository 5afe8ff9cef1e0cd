//! What differs between the native program and the WASI build that the npm package runs: Ctrl-C, the working
//! directory, paths, the terminal's size and the text of file errors. `src/npm/wasi.js` is the host of the WASI build.

use std::io::{self, ErrorKind, IsTerminal};
use std::path::{Path, PathBuf};
#[cfg(not(target_arch = "wasm32"))]
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// Ctrl-C or SIGTERM, caught so that a search can report what it has proved before it ends.
pub struct Interrupt {
    #[cfg(not(target_arch = "wasm32"))]
    flag: Arc<AtomicBool>,
    #[cfg(not(target_arch = "wasm32"))]
    is_released: Arc<AtomicBool>,
}

#[cfg(not(target_arch = "wasm32"))]
impl Interrupt {
    /// From now on both signals set a flag instead of ending the process.
    pub fn catch() -> io::Result<Self> {
        let flag = Arc::default();
        let is_released = Arc::default();
        for signal in [signal_hook::consts::SIGINT, signal_hook::consts::SIGTERM] {
            signal_hook::flag::register_conditional_default(signal, Arc::clone(&is_released))?;
            signal_hook::flag::register(signal, Arc::clone(&flag))?;
        }
        Ok(Self { flag, is_released })
    }

    /// From now on they end the process again.
    pub fn release(&self) {
        self.is_released.store(true, Ordering::Relaxed);
    }

    /// Whether one of them has arrived.
    pub fn is_requested(&self) -> bool {
        self.flag.load(Ordering::Relaxed)
    }
}

// What WASI lacks, such as signals, the host provides.
#[cfg(target_arch = "wasm32")]
#[link(wasm_import_module = "consensus_lab")]
#[expect(unsafe_code, reason = "importing a function needs the keyword; all are safe to call")]
unsafe extern "C" {
    safe fn catch_interrupt();
    safe fn release_interrupt();
    safe fn is_interrupted() -> i32;
    safe fn same_file(one: *const u8, one_len: usize, other: *const u8, other_len: usize) -> i32;
}

#[cfg(target_arch = "wasm32")]
impl Interrupt {
    /// From now on both signals set a flag instead of ending the process.
    pub fn catch() -> io::Result<Self> {
        catch_interrupt();
        Ok(Self {})
    }

    /// From now on they end the process again.
    pub fn release(&self) {
        release_interrupt();
    }

    /// Whether one of them has arrived.
    pub fn is_requested(&self) -> bool {
        is_interrupted() != 0
    }
}

/// A WASI program starts in `/`, where the host cannot tell `a` from `/a`. This moves it to the virtual directory
/// that the host maps to its own working directory. A native process is already there.
pub fn enter_working_directory() {
    if cfg!(target_os = "wasi") {
        std::env::set_current_dir("/<cwd>").expect("the npm package's host provides this directory");
    }
}

/// A path that can be taken apart. WASI knows only `/` as a separator, and a host on Windows says that it has another.
pub fn portable(path: &Path) -> PathBuf {
    with_slashes(path, cfg!(target_os = "wasi") && is_windows())
}

/// Whether the user's system is Windows, also under WASI.
pub fn is_windows() -> bool {
    cfg!(windows)
        || cfg!(target_os = "wasi") && std::env::var_os("CONSENSUS_LAB_SEPARATOR").is_some_and(|it| it == "\\")
}

fn with_slashes(path: &Path, has_backslashes: bool) -> PathBuf {
    let Some(text) = path.to_str().filter(|_| has_backslashes) else { return path.to_owned() };
    // WASI's C library would shorten `//server/share` to `/server/share`.
    let (network, rest) = text.split_at(if text.starts_with(r"\\") { 2 } else { 0 });
    [network, &rest.replace('\\', "/")].concat().into()
}

/// A path as it is printed. On Windows, one that has both kinds of separators gets backslashes only.
pub fn shown(path: &Path) -> String {
    let text = path.to_string_lossy();
    // WASI adds a slash even to a folder that ends in a backslash.
    if is_windows() && text.contains('\\') { text.replace(r"\/", "/").replace('/', r"\") } else { text.into_owned() }
}

/// Whether two paths lead to the same existing file.
#[cfg(not(target_arch = "wasm32"))]
pub fn is_same_file(one: &Path, other: &Path) -> bool {
    same_file::is_same_file(one, other).unwrap_or(false)
}

/// Whether two paths lead to the same existing file. Stable Rust has no inode numbers under WASI, so the host decides.
#[cfg(target_arch = "wasm32")]
pub fn is_same_file(one: &Path, other: &Path) -> bool {
    let [one, other] = [one, other].map(|path| path.as_os_str().as_encoded_bytes());
    same_file(one.as_ptr(), one.len(), other.as_ptr(), other.len()) != 0
}

static IS_TERMINAL_IGNORED: AtomicBool = AtomicBool::new(false);

/// From now on, output is laid out as for a pipe, because it goes to a file.
pub fn ignore_terminal() {
    IS_TERMINAL_IGNORED.store(true, Ordering::Relaxed);
}

fn is_terminal() -> bool {
    io::stdout().is_terminal() && !IS_TERMINAL_IGNORED.load(Ordering::Relaxed)
}

/// The width of the standard output in characters, if it is a terminal. `COLUMNS` overrides it.
pub fn terminal_width() -> Option<usize> {
    const USUAL: usize = 80;
    #[cfg(not(target_arch = "wasm32"))]
    let measured = terminal_size::terminal_size().map(|(width, _)| usize::from(width.0));
    // The WASI host sets the variable.
    #[cfg(target_arch = "wasm32")]
    let measured = None;
    let named = std::env::var("COLUMNS").ok().and_then(|columns| columns.parse().ok()).filter(|width| *width > 0);
    is_terminal().then(|| named.or(measured).unwrap_or(USUAL))
}

/// Whether the standard output gets colours: it is a terminal, and `NO_COLOR` is unset or empty (no-color.org).
pub fn has_colour() -> bool {
    let is_off = std::env::var_os("NO_COLOR").is_some_and(|it| !it.is_empty());
    is_terminal() && !is_off && std::env::var_os("TERM").is_none_or(|it| it != "dumb")
}

/// The file that this program was loaded from. The WASI host passes it as the first argument.
pub fn program_path() -> io::Result<PathBuf> {
    if cfg!(target_os = "wasi") {
        std::env::args_os().next().map(PathBuf::from).ok_or_else(|| ErrorKind::NotFound.into())
    } else {
        std::env::current_exe()
    }
}

/// The message for a file that cannot be read.
pub fn cannot_read(path: &Path, error: &io::Error) -> String {
    format!("{} cannot be read: {}.", shown(path), reason(error))
}

/// The message for a file that cannot be written.
pub fn cannot_write(path: &Path, error: &io::Error) -> String {
    format!("{} cannot be written: {}.", shown(path), reason(error))
}

/// The error's text without its number, which differs between systems.
pub fn reason(error: &io::Error) -> String {
    let text = error.to_string();
    text.split(" (os error ").next().unwrap_or(&text).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backslash_separates_folders_only_on_windows() {
        let folder = |has_backslashes| with_slashes(Path::new(r"docs\part\ch.md"), has_backslashes);
        assert_eq!(folder(true).parent(), Some(Path::new("docs/part")));
        assert_eq!(folder(false), Path::new(r"docs\part\ch.md"));
    }

    #[test]
    fn a_network_path_keeps_its_prefix() {
        assert_eq!(with_slashes(Path::new(r"\\server\share\a"), true).as_os_str(), r"\\server/share/a");
    }
}
