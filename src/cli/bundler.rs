//! Turns a plug-in in TypeScript, or one with imports, into one JavaScript module. `pkg/bin/bundle.js` does the work.

use std::env;
use std::path::Path;

use consensus_lab_host::process::{self, Program};

/// The module with an inline source map, or why there is none. `None` unless the npm package has started this program.
pub fn bundle(file: &Path) -> Option<Result<String, String>> {
    let node = env::var("CONSENSUS_LAB_NODE").ok()?;
    let launcher = env::var("CONSENSUS_LAB_LAUNCHER").ok()?;
    let args = [&*launcher, "--print-bundle", &file.to_string_lossy()];
    Some(process::run(&Program { name: &node, args: &args, env: &[], is_interactive: false }))
}
