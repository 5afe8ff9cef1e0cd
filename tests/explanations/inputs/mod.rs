//! The runs that are audited. Each test has minimums, so that it cannot pass by seeing nothing.

mod files;
mod lessons;
mod planted;
mod random;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use consensus_lab::Registry;
use consensus_lab_plugin::{Interpreter, Loader};

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// The files with this extension in a folder and below it, in the order of their paths.
fn files_in(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display())) {
        let path = entry.expect("the folder can be read").path();
        if path.is_dir() {
            files.extend(files_in(&path, extension));
        } else if path.extension().is_some_and(|own| own == extension) {
            files.push(path);
        }
    }
    files.sort();
    files
}

fn name_of(path: &Path) -> String {
    path.strip_prefix(root()).unwrap_or(path).display().to_string()
}

fn text_of(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// A registry with one plug-in, which is JavaScript or a wasm module.
pub fn registry_of(code: &[u8]) -> Registry {
    static LOADER: LazyLock<Loader> = LazyLock::new(|| Loader::with_linked_engine(Interpreter));
    let registered = LOADER.load(code).and_then(|plugin| plugin.register(Registry::new()));
    registered.unwrap_or_else(|failure| panic!("{failure}"))
}
