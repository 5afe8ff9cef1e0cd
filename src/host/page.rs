//! Offers to open a failure in the lab page, which the npm package serves to this machine only.

use std::env;
use std::io::{self, IsTerminal};

use crate::output::print_error;
use crate::process::{self, Program};
use crate::system::is_windows;

/// Without this option, npx would download whatever has the package's name.
const ARGUMENTS_OF_NPX: [&str; 2] = ["--no-install", "consensus-lab"];

/// PowerShell would take a plain `npx` for `npx.ps1`, which its default policy refuses to run.
fn npx() -> &'static str {
    if is_windows() { "npx.cmd" } else { "npx" }
}

/// The command as a user would type it. A module that the user trusts can import any file.
pub fn command(module: &str, script: &str, is_trusted: bool) -> String {
    let trust = if is_trusted { " --trust" } else { "" };
    let [module, script] = [module, script].map(|path| quoted(path, is_windows()));
    format!("{} {} serve --open --plugin {module} {script}{trust}", npx(), ARGUMENTS_OF_NPX.join(" "))
}

fn quoted(path: &str, is_windows: bool) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "/:._-".contains(c) || is_windows && c == '\\';
    if path.chars().all(is_plain) {
        path.to_owned()
    } else if is_windows {
        // cmd.exe knows no other quotes, and a path cannot contain these.
        format!("\"{path}\"")
    } else {
        format!("'{}'", path.replace('\'', r"'\''"))
    }
}

/// Asks the user, if there is one at a terminal.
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
pub fn open(module: &str, script: &str, is_trusted: bool) {
    // The npm package names its own launcher.
    let own = env::var("CONSENSUS_LAB_NODE").ok().zip(env::var("CONSENSUS_LAB_LAUNCHER").ok());
    let (name, mut args) = match &own {
        Some((node, launcher)) => (node.as_str(), vec![launcher.as_str()]),
        None => (npx(), ARGUMENTS_OF_NPX.to_vec()),
    };
    args.extend(["serve", "--open", "--plugin", module, script]);
    args.extend(is_trusted.then_some("--trust"));
    if let Err(why) = process::run(&Program { name, args: &args, env: &[], is_interactive: true }) {
        print_error(&format!(
            "The page is in the npm package, and {name} cannot be run: {why}. Install Node.js, or use `run --tables --plugin`."
        ));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_is_quoted_for_its_system() {
        assert_eq!(quoted(r"C:\Users\a b\run.txt", true), r#""C:\Users\a b\run.txt""#);
        assert_eq!(quoted(r"C:\run.txt", true), r"C:\run.txt");
        assert_eq!(quoted(r"/it's a\b", false), r"'/it'\''s a\b'");
    }
}
