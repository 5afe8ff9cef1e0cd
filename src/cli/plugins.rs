//! The option `--plugin` and the command `new`. The program that embeds the command line supplies the loader.

use std::io::Write;
use std::path::{Path, PathBuf};

use clap::{Arg, ArgAction, ArgMatches};
use consensus_lab_api::registry::Registry;

use super::system::cannot_write;
use super::whole_file::{self, Existing};
use super::{CallError, Status};

const OPTION: &str = "plugin";
/// The commands that run no protocol, or bring their own.
const WITHOUT_PLUGINS: [&str; 7] = ["test", "go", "linearizability", "trace", "new", "serve", "help"];

/// Loads protocols at run time. Errors are sentences for the user.
pub trait Plugins {
    /// The registry with the plug-ins in these files appended in order, and then those that are shipped.
    ///
    /// # Errors
    /// A file cannot be read or loaded.
    fn register(&self, registry: &Registry, files: &[PathBuf]) -> Result<Registry, String>;

    /// The first failure of a plug-in so far.
    fn failure(&self) -> Option<String>;

    /// Called before the run that is printed is played, so that `failure` is that run's and not the search's first.
    fn prefer_next_failure(&self) {}

    /// The number of failures so far, which tells `run` in which of its files a plug-in fails.
    fn failure_count(&self) -> usize {
        self.failure().iter().count()
    }

    /// Called once the command is known to take enough steps to pay for compiling a plug-in. After `register`, it
    /// affects only WASI programs.
    fn expect_search(&self) {}

    /// Called before `register` if a clock ends the search. A program that [interprets](Self::interprets_wasm) its
    /// plug-in then covers less, and has to say so.
    fn expect_time_limit(&self) {}

    /// Whether even a search runs wasm modules on an interpreter, which is much slower than compiled code.
    fn interprets_wasm(&self) -> bool {
        false
    }

    /// Called before `register` if the user lets random walks leave the sandbox. Returns whether this program can do that.
    fn trust(&self) -> bool {
        false
    }

    /// The likely errors that the plug-ins have shown so far.
    fn warnings(&self) -> Vec<String> {
        Vec::new()
    }

    /// The code that was registered in the place of a file, if that had to be bundled.
    fn bundle_of(&self, _file: &Path) -> Option<String> {
        None
    }

    /// The source of a working protocol in JavaScript, with this name.
    fn starter(&self, name: &str) -> Option<String>;
}

/// For a program that has only compiled protocols.
pub(crate) struct NoPlugins;

const UNSUPPORTED: &str = "This program cannot load plug-ins.";

impl Plugins for NoPlugins {
    fn register(&self, registry: &Registry, files: &[PathBuf]) -> Result<Registry, String> {
        if files.is_empty() { Ok(registry.clone()) } else { Err(UNSUPPORTED.to_owned()) }
    }

    fn failure(&self) -> Option<String> {
        None
    }

    fn starter(&self, _: &str) -> Option<String> {
        None
    }
}

/// Adds `--plugin` to a command that runs protocols.
pub(crate) fn with_option(command: clap::Command) -> clap::Command {
    if WITHOUT_PLUGINS.contains(&command.get_name()) {
        return command;
    }
    let option = Arg::new(OPTION).long(OPTION).value_name("FILE").action(ArgAction::Append);
    let help = "Load a protocol from a JavaScript or wasm file; may be repeated";
    command.arg(option.value_parser(clap::value_parser!(PathBuf)).help(help))
}

/// The option of `test` and `find`.
#[derive(clap::Args)]
pub(crate) struct TrustOption {
    /// Run a JavaScript protocol's random walks in Node.js itself, which is much faster, and let it import any file.
    /// Its code then has all your rights, as under any test runner, so use this only for your own. Only the npm program can do that
    #[arg(long = "trust")]
    pub is_trusted: bool,
}

/// The files that `--plugin` names.
pub(crate) fn files(matches: &ArgMatches) -> Vec<PathBuf> {
    let files = matches.subcommand().and_then(|(_, matches)| matches.try_get_many(OPTION).ok().flatten());
    files.into_iter().flatten().cloned().collect()
}

/// Write a small working protocol in JavaScript or Rust, to start your own from
#[derive(clap::Args)]
pub(crate) struct New {
    /// The protocol's name; the file is NAME.js
    #[arg(default_value = "mine", value_parser = name)]
    name: String,
    /// Write a Rust crate in the folder NAME instead, which builds to a wasm module
    #[arg(long)]
    rust: bool,
}

fn name(word: &str) -> Result<String, &'static str> {
    let name = word.strip_suffix(".js").unwrap_or(word);
    let is_word = name.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | '-'));
    let is_valid = is_word && (1..=40).contains(&name.len());
    is_valid.then(|| name.to_owned()).ok_or("expected 1 to 40 ASCII letters, digits, “-” or “_”")
}

impl New {
    pub fn execute(
        &self,
        built_in: &Registry,
        plugins: &dyn Plugins,
        out: &mut dyn Write,
    ) -> Result<Status, CallError> {
        let name = &self.name;
        if built_in.modules().any(|module| module.key.eq_ignore_ascii_case(name)) {
            return Err(CallError::Usage(format!(
                "“{name}” is a built-in protocol. Choose another name, such as my_{name}."
            )));
        }
        if self.rust {
            return super::rust_starter::write(&self.name, out);
        }
        let file = format!("{}.js", self.name);
        let source = plugins.starter(name).ok_or_else(|| CallError::Usage(UNSUPPORTED.to_owned()))?;
        let written = whole_file::write(Path::new(&file), source.as_bytes(), Existing::Refuse);
        written.map_err(|error| CallError::Usage(cannot_write(Path::new(&file), &error)))?;
        writeln!(out, "Wrote {file}. Test it now, and after each edit: consensus-lab test {file}")?;
        writeln!(
            out,
            "With npx, --trust searches much faster. It runs the file outside the sandbox, with your rights."
        )?;
        Ok(Status::Passed)
    }
}
