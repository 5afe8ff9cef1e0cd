//! Expands `*` and `?` in a command's list of files, because the shells of Windows leave that to the program.
//!
//! The crate `glob` takes a pattern apart as a `Path`, which under WASI knows neither backslashes nor network paths.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use wildmatch::WildMatch;

use super::CallError;
use super::files::FILES_MAX;
use super::system::{cannot_read, is_windows};

const WILDCARDS: [char; 2] = ['*', '?'];
/// The start of a long path on Windows. Its `?` is no wildcard.
const VERBATIM_PREFIX: &str = r"\\?\";

/// Replaces each pattern by its matches, sorted by name. A path that exists is no pattern.
pub fn expand(paths: &[PathBuf]) -> Result<Vec<PathBuf>, CallError> {
    let mut expanded = Vec::new();
    for path in paths {
        match path.to_str() {
            Some(pattern) if pattern.contains(WILDCARDS) && !path.exists() => expanded.extend(matches(pattern)?),
            _ => expanded.push(path.clone()),
        }
    }
    Ok(expanded)
}

fn matches(pattern: &str) -> Result<Vec<PathBuf>, CallError> {
    let separators: &[char] = if is_windows() { &['/', '\\'] } else { &['/'] };
    let (prefix, rest) = pattern.strip_prefix(VERBATIM_PREFIX).map_or(("", pattern), |rest| (VERBATIM_PREFIX, rest));
    // Paths are extended as text, so that they keep the separators that the user typed.
    let mut paths = vec![PathBuf::from(prefix)];
    for part in rest.split_inclusive(separators) {
        let (name, separator) = part.split_at(part.trim_end_matches(separators).len());
        let mut longer = Vec::new();
        for folder in &paths {
            for name in names_in(folder, name)? {
                let mut path = folder.clone();
                path.as_mut_os_string().extend([name.as_os_str(), separator.as_ref()]);
                longer.push(path);
            }
            if longer.len() > FILES_MAX {
                return Err(CallError::Usage(format!("More than {FILES_MAX} files match {pattern}.")));
            }
        }
        paths = longer;
    }
    // A file that is there but cannot be read stays, so that the command reports it.
    paths.retain(|path| !fs::symlink_metadata(path).is_err_and(|error| is_absent(error.kind())));
    if paths.is_empty() {
        return Err(CallError::Usage(format!("No file matches {pattern}.")));
    }
    Ok(paths)
}

/// The names that one part of a pattern stands for. As in a Unix shell, a wildcard does not match a leading dot.
fn names_in(folder: &Path, part: &str) -> Result<Vec<PathBuf>, CallError> {
    if !part.contains(WILDCARDS) {
        return Ok(vec![part.into()]);
    }
    let folder = if folder.as_os_str().is_empty() { Path::new(".") } else { folder };
    let listed = fs::read_dir(folder).and_then(|entries| entries.map(|entry| Ok(entry?.file_name().into())).collect());
    let mut names: Vec<PathBuf> = match listed {
        Ok(names) => names,
        Err(error) if is_absent(error.kind()) => Vec::new(),
        Err(error) => return Err(CallError::Usage(cannot_read(folder, &error))),
    };
    let matcher = if is_windows() { WildMatch::new_case_insensitive(part) } else { WildMatch::new(part) };
    names.retain(|name| {
        let name = name.to_string_lossy();
        matcher.matches(&name) && (part.starts_with('.') || !name.starts_with('.'))
    });
    names.sort();
    Ok(names)
}

fn is_absent(kind: ErrorKind) -> bool {
    matches!(kind, ErrorKind::NotFound | ErrorKind::NotADirectory)
}
