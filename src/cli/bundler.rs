//! Turns a plug-in in TypeScript, or one with imports, into one JavaScript module. `src/npm/bundle.js` does the work.

use std::env;
use std::path::Path;

use consensus_lab_host::process::{self, Program};

/// The module with an inline source map, or why there is none. `None` unless the npm package has started this program.
/// Its imports have to be within the project and its packages, unless the user trusts it.
pub fn bundle(file: &Path, is_trusted: bool) -> Option<Result<String, String>> {
    let node = env::var("CONSENSUS_LAB_NODE").ok()?;
    let launcher = env::var("CONSENSUS_LAB_LAUNCHER").ok()?;
    let file = file.to_string_lossy();
    let mut args = vec![&*launcher, "--print-bundle", &file];
    args.extend(is_trusted.then_some("--trust"));
    Some(process::run(&Program { name: &node, args: &args, env: &[], is_interactive: false }))
}
