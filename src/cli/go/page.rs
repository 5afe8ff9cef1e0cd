//! Offers to open a failure in the lab page, which the npm package serves to this machine only.

use std::env;
use std::io::{self, IsTerminal};

use super::report::Finding;
use crate::output::print_error;
use crate::process::{self, Program};

/// The command as a user would type it.
pub fn command(module: &str, script: &str) -> String {
    let quoted = |path: &str| match path.chars().all(|c| c.is_alphanumeric() || "/\\:._-".contains(c)) {
        true => path.to_owned(),
        false => format!("'{}'", path.replace('\'', r"'\''")),
    };
    format!("npx consensus-lab serve --open --plugin {} {}", quoted(module), quoted(script))
}

pub fn is_wanted() -> bool {
    if !(io::stdin().is_terminal() && io::stdout().is_terminal()) {
        return false;
    }
    print_error("\nOpen it in the lab page now? [Y/n]");
    let mut answer = String::new();
    io::stdin().read_line(&mut answer).is_ok_and(|len| len > 0)
        && ["", "y", "yes"].contains(&&*answer.trim().to_lowercase())
}

/// Returns when the user stops the server.
pub fn open(finding: &Finding) {
    // The npm package names its own launcher.
    let own = env::var("CONSENSUS_LAB_NODE").ok().zip(env::var("CONSENSUS_LAB_LAUNCHER").ok());
    let (name, launcher) =
        own.unwrap_or_else(|| (if cfg!(windows) { "npx.cmd" } else { "npx" }.to_owned(), crate::NAME.to_owned()));
    let args = &[&launcher, "serve", "--open", "--plugin", &finding.module_file, &finding.script_file];
    if let Err(why) = process::run(&Program { name: &name, args, env: &[], is_interactive: true }) {
        print_error(&format!(
            "The page is in the npm package, and {name} cannot be run: {why}. Install Node.js, or use `run --tables --plugin`."
        ));
    }
}
