//! Draws the figure of the documentation with the program `consensus-lab`.

use std::path::Path;
use std::process::Command;
use std::{env, fs};

fn main() {
    println!("cargo::rerun-if-changed=hosts.txt");
    // The npm package's command line in the nearest node_modules, or else the program on PATH.
    let here = env::current_dir().expect("cargo starts this in the crate's folder");
    let launcher = if cfg!(windows) { "consensus-lab.cmd" } else { "consensus-lab" };
    let mut installed = here.ancestors().map(|folder| folder.join("node_modules/.bin").join(launcher));
    let program = installed.find(|file| file.exists()).unwrap_or_else(|| "consensus-lab".into());
    let done = Command::new(program).args(["render", "--at", "end", "hosts.txt"]).output();
    let done = done.expect("consensus-lab is installed, with npm or cargo");
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    let folder = env::var_os("OUT_DIR").expect("cargo gives a folder");
    fs::write(Path::new(&folder).join("hosts.html"), done.stdout).expect("the folder can be written");
}
