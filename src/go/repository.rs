//! Rejects a folder that cannot have a solution, before the slow first build of the adapter.
//!
//! `adapter/prepare/layout.go` does the real search. Whatever is in doubt here is left to it.

use std::collections::VecDeque;
use std::fs;
use std::path::{Path, PathBuf};

use consensus_lab_host::system::{cannot_read, is_same_file, portable, shown};

const FOLDERS_MAX: usize = 20_000;
const PARENTS_MAX: usize = 64;
/// The top folder of a repository has one of these.
const MARKS: [&str; 3] = [".git", "labrpc", "src/labrpc"];

pub fn check(given: &Path) -> Result<(), String> {
    let folder = portable(given);
    let metadata = fs::symlink_metadata(&folder)
        .map_err(|error| cannot_read(given, &error) + " Name the folder of your lab repository.")?;
    if !metadata.is_dir() || may_have_solution(top_of(&folder)) {
        return Ok(());
    }
    let name = if given == Path::new(".") { "this folder".to_owned() } else { shown(given) };
    Err(format!(
        "No Raft lab was found in {name}. Expected a package such as src/raft or src/raft1 with \
         func Make(peers []*labrpc.ClientEnd, …). Run this in your lab repository, or name its folder."
    ))
}

/// The top of the repository around a folder, or else that folder. Under WASI, only `..` leads above the working directory.
fn top_of(start: &Path) -> PathBuf {
    let mut folder = start.to_owned();
    for _ in 0..PARENTS_MAX {
        let parent = folder.join("..");
        if is_same_file(&folder, &parent) {
            break;
        }
        if MARKS.iter().any(|mark| folder.join(mark).exists()) {
            return folder;
        }
        folder = parent;
    }
    start.to_owned()
}

fn may_have_solution(top: PathBuf) -> bool {
    let mut folders = VecDeque::from([top]);
    for _ in 0..FOLDERS_MAX {
        let Some(folder) = folders.pop_front() else { return false };
        for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
            let path = entry.path();
            if fs::symlink_metadata(&path).is_ok_and(|it| it.is_dir()) {
                folders.push_back(path);
            } else if may_declare_make(&path) {
                return true;
            }
        }
    }
    true
}

fn may_declare_make(file: &Path) -> bool {
    file.extension().is_some_and(|it| it == "go")
        && file.is_file()
        && fs::read(file).is_ok_and(|bytes| String::from_utf8_lossy(&bytes).contains("ClientEnd"))
}
