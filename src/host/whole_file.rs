//! The one way in which a command writes a file: beside it, and then under its name. A full disk or a signal therefore
//! leaves the earlier file or none. Under WASI, which has no permissions, `src/npm/whole-file.js` does the same.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use crate::system::portable;

/// Linux follows no more symbolic links either.
const LINKS_MAX: usize = 40;

/// What becomes of a file that exists.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Existing {
    /// It keeps its permissions, and a symbolic link to it stays.
    Replace,
    /// The write fails with [`io::ErrorKind::AlreadyExists`].
    Refuse,
}

/// Replaces a file, and creates the folders above it that are missing.
pub fn write_with_folders(path: &Path, contents: impl AsRef<[u8]>) -> io::Result<()> {
    if let Some(folder) = portable(path).parent() {
        fs::create_dir_all(folder)?;
    }
    write(path, contents.as_ref(), Existing::Replace)
}

/// Whether a path leads to a device, a pipe or an open descriptor such as `/dev/stdout`. [`write()`] appends to those.
pub fn is_stream(path: &Path) -> bool {
    let is_descriptor = |link: PathBuf| {
        ["/dev/stdout", "/dev/stderr", "/dev/fd"].iter().any(|it| link.starts_with(it))
            || (link.starts_with("/proc") && link.parent().is_some_and(|folder| folder.ends_with("fd")))
    };
    fs::metadata(path).is_ok_and(|found| !found.is_file() && !found.is_dir()) || links(path).any(is_descriptor)
}

/// A path, and then each that a symbolic link leads to. The last need not exist.
fn links(path: &Path) -> impl Iterator<Item = PathBuf> {
    let follow = |link: &PathBuf| Some(link.parent()?.join(fs::read_link(link).ok()?));
    std::iter::successors(Some(path.to_owned()), follow).take(LINKS_MAX)
}

/// Writes a file whole, or not at all.
#[cfg(not(target_arch = "wasm32"))]
pub fn write(path: &Path, bytes: &[u8], existing: Existing) -> io::Result<()> {
    use std::hash::{BuildHasher, RandomState};
    use std::io::{ErrorKind, Write};

    if existing == Existing::Refuse && fs::symlink_metadata(path).is_ok() {
        return Err(io::Error::new(ErrorKind::AlreadyExists, "File exists"));
    }
    if is_stream(path) {
        return fs::File::options().append(true).open(path)?.write_all(bytes);
    }
    let old = match fs::metadata(path) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
        found => found.ok(),
    };
    let target = links(path).last().expect("the path itself is the first");
    let temporary = target.with_file_name(format!(".consensus-lab-{:016x}.tmp", RandomState::new().hash_one(0)));
    let file = fs::File::create_new(&temporary)?;
    let written = fill(file, bytes, old).and_then(|()| match existing {
        Existing::Replace => fs::rename(&temporary, &target),
        // Unlike a rename, a link fails if another process has taken the name. Some file systems have no links.
        Existing::Refuse => fs::hard_link(&temporary, &target).or_else(|error| match error.kind() {
            ErrorKind::AlreadyExists => Err(error),
            _ => fs::rename(&temporary, &target),
        }),
    });
    _ = fs::remove_file(&temporary);
    written
}

#[cfg(not(target_arch = "wasm32"))]
fn fill(mut file: fs::File, bytes: &[u8], old: Option<fs::Metadata>) -> io::Result<()> {
    if let Some(old) = old {
        // Only root can keep another user's ownership, and some file systems have neither owners nor permissions.
        #[cfg(unix)]
        {
            use std::os::unix::fs::{MetadataExt, fchown};
            _ = fchown(&file, Some(old.uid()), Some(old.gid())).or_else(|_| fchown(&file, None, Some(old.gid())));
        }
        _ = file.set_permissions(old.permissions());
    }
    io::Write::write_all(&mut file, bytes)?;
    // A network drive may report a full disk only here.
    file.sync_all()
}

#[cfg(target_arch = "wasm32")]
#[link(wasm_import_module = "consensus_lab")]
#[expect(unsafe_code, reason = "importing a function needs the keyword; it is safe to call")]
unsafe extern "C" {
    /// Returns WASI's error number.
    safe fn write_whole(path: *const u8, path_len: usize, bytes: *const u8, bytes_len: usize, is_new: i32) -> i32;
}

/// Writes a file whole, or not at all.
#[cfg(target_arch = "wasm32")]
pub fn write(path: &Path, bytes: &[u8], existing: Existing) -> io::Result<()> {
    let path = path.as_os_str().as_encoded_bytes();
    match write_whole(path.as_ptr(), path.len(), bytes.as_ptr(), bytes.len(), (existing == Existing::Refuse).into()) {
        0 => Ok(()),
        number => Err(io::Error::from_raw_os_error(number)),
    }
}
