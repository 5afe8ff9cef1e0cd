//! The command line: runs scenarios, searches for counterexamples and renders figures.
//!
//! Each subcommand is a module with a clap `Args` struct and an `execute` method. No command names a protocol: they
//! reach protocols only through the `Context`.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.

mod args;
mod bundler;
mod context;
mod counterexamples;
mod explanation;
mod files;
mod find;
mod go;
mod help;
mod linearizability;
mod lint;
mod output_file;
mod output_kind;
mod plugins;
mod render;
mod report;
mod rules;
mod run;
mod rust_starter;
mod saved_run;
mod search_options;
mod status;
mod supervisor;
mod swarm;
mod table_layout;
mod tables;
mod test;
mod trace;
mod wildcards;

use std::io::{self, IsTerminal, Write};
use std::path::PathBuf;
use std::process::ExitCode;

use clap::{CommandFactory, FromArgMatches, Parser};
use consensus_lab_api::registry::Registry;
use consensus_lab_engine::lab::VERSION;
use consensus_lab_host::{lanes, output, system, whole_file};

pub use bundler::bundle;
use consensus_lab_host::CallError;
use consensus_lab_host::args::DEFAULT_SEED as SEED;
use context::Context;
pub use files::decode;
use output_file::OutputFile;
use output_kind::OutputKind;
pub use plugins::Plugins;
use status::Status;

const NAME: &str = "consensus-lab";
/// What a shell reports for a program that SIGPIPE has ended.
const CLOSED_PIPE_STATUS: u8 = 141;

/// Shows a consensus protocol's nodes as tables over time, and finds the runs in which it fails.
#[derive(Parser)]
#[command(name = NAME, version = VERSION, propagate_version = true, args_override_self = true)]
#[command(after_help = "To begin: `consensus-lab serve --open` shows a running cluster.\n\
                        For a protocol of your own: `consensus-lab new` writes mine.js, and `consensus-lab test mine.js` tests it.\n\n\
                        Exit status: 0 all passed, 1 some failed, 2 wrong usage or an unreadable or invalid file.\n\
                        `find` exits with 0 if it finds a counterexample and with 1 if not.")]
enum Command {
    // The help has this order, within each of its two lists.
    /// Show a cluster, a script, a lesson or your program's frames in the browser (only in the npm package)
    Serve {
        /// The port; 0 takes any free port [default: 8080, or the next free port]
        #[arg(long, value_name = "N")]
        port: Option<u16>,
        /// A script, a lesson, frames or a trace, which the page opens at its first failure and follows as it changes
        file: Option<String>,
        /// The plug-in that it needs
        #[arg(long = "plugin", value_name = "FILE")]
        module: Option<String>,
        /// Open the page in the default browser
        #[arg(long)]
        open: bool,
        /// Let the plug-in import files outside the project
        #[arg(long = "trust")]
        is_trusted: bool,
    },
    Render(render::Render),
    Run(run::Run),
    New(plugins::New),
    Test(test::Test),
    Find(find::Find),
    Swarm(swarm::Swarm),
    Go(go::Go),
    Rules(rules::Rules),
    Lint(lint::Lint),
    Linearizability(linearizability::Linearizability),
    Trace(trace::Trace),
    Mdbook(render::Book),
    /// Copy the files that the labs of a built site load into that site (only in the npm package)
    Copy {
        /// The folder with the site's HTML pages
        site: String,
        /// Where the pages expect element.js and embed.css
        folder: String,
    },
    /// Write .br and .gz copies of a folder's scripts and modules (only in the npm package)
    Compress {
        /// The folder, with its subfolders
        folder: String,
    },
}

impl Command {
    /// The command, and the files of its plug-ins.
    fn from_process_args() -> Result<(Self, Vec<PathBuf>), clap::Error> {
        // `run --version` prints the same as `--version`.
        let mut command = Self::command().mut_subcommands(|command| plugins::with_option(command.display_name(NAME)));
        if cfg!(target_os = "wasi") {
            // There the first argument is the path of the wasm module.
            command = command.bin_name(NAME);
        }
        let matches = help::with_grouped_commands(command).try_get_matches()?;
        Ok((Self::from_arg_matches(&matches)?, plugins::files(&matches)))
    }

    fn expand_wildcards(&mut self) -> Result<(), CallError> {
        if let Self::Run(run::Run { paths, .. })
        | Self::Lint(lint::Lint { paths, .. })
        | Self::Linearizability(linearizability::Linearizability { paths, .. })
        | Self::Trace(trace::Trace { paths, .. })
        | Self::Find(find::Find { paths, is_check: true, .. })
        | Self::Swarm(swarm::Swarm { shards: paths, .. }) = self
        {
            *paths = wildcards::expand(paths)?;
        }
        Ok(())
    }

    /// The file that the `--output` of a search names.
    fn output_file(&self, plugin_files: &[PathBuf]) -> Result<Option<OutputFile>, CallError> {
        let (option, kind, inputs) = match self {
            Self::Find(command) => (&command.output, OutputKind::Search, command.paths.clone()),
            Self::Swarm(command) => {
                (&command.output, OutputKind::Runs, [command.file.as_slice(), &command.shards].concat())
            }
            _ => return Ok(None),
        };
        option.file().map(|path| OutputFile::claim(path, kind, &[&inputs, plugin_files].concat())).transpose()
    }

    /// Whether a clock can end the command's search. `go` is left out, because it refuses instead of warning.
    fn has_time_limit(&self) -> bool {
        match self {
            Self::Test(_) => true,
            Self::Find(command) => command.options.time_limit_ms.is_some(),
            Self::Swarm(command) => command.time_limit_ms.is_some(),
            _ => false,
        }
    }

    fn execute(self, cx: &Context, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
        match self {
            Self::Run(command) => command.execute(cx, plugins, out),
            Self::Test(command) => command.execute(cx, plugins, out),
            Self::Go(command) => go::execute(&command, cx, plugins, out),
            Self::Rules(command) => command.execute(cx, out),
            Self::Lint(command) => command.execute(cx, out),
            Self::Linearizability(command) => command.execute(out),
            Self::Trace(command) => command.execute(out),
            Self::Find(command) => command.execute(cx, plugins, out),
            Self::Render(command) => command.execute(cx, plugins, out),
            Self::Mdbook(command) => command.execute(cx, plugins, out),
            Self::Swarm(command) => command.execute(cx, plugins, out),
            Self::New(command) => command.execute(&cx.built_in, plugins, out),
            // The npm package's launcher handles these before this program starts.
            Self::Copy { site, folder } => Err(CallError::Usage(format!(
                "Only the npm package has this command: npx consensus-lab copy {site} {folder}"
            ))),
            Self::Compress { folder } => Err(CallError::Usage(format!(
                "Only the npm package has this command: npx consensus-lab compress {folder}"
            ))),
            Self::Serve { .. } => Err(CallError::Usage(
                "This program does not contain the lab page. The npm package does: npx consensus-lab serve".to_owned(),
            )),
        }
    }
}

/// Executes the command that the process's arguments name on the registry's protocols, and returns its exit status.
pub fn run(registry: &Registry) -> ExitCode {
    run_with_plugins(registry, &plugins::NoPlugins)
}

/// Like [`run`], with `--plugin` and `new`. If a plug-in fails, that is printed last and the exit status is 2.
pub fn run_with_plugins(registry: &Registry, plugins: &dyn Plugins) -> ExitCode {
    system::enter_working_directory();
    let (mut command, files) = Command::from_process_args().unwrap_or_else(|error| error.exit());
    let mut stdout = io::stdout().lock();
    // A document that is piped through `render --blocks` keeps every byte of its own text.
    let is_verbatim = matches!(command, Command::Render(_)) && !stdout.is_terminal();
    // It can run for hours, so it stops when its reader does.
    let is_long = matches!(command, Command::Swarm(_));
    let mut stdout: &mut dyn Write = if is_long { &mut stdout } else { &mut output::Finishing(stdout) };
    let out: &mut dyn Write = if is_verbatim { &mut stdout } else { &mut output::Escaping(stdout) };
    // These load their own plug-in, and report on that themselves.
    let has_own_plugin = matches!(command, Command::Go(_) | Command::Test(_));
    if let Command::Test(test::Test { trust, .. }) | Command::Find(find::Find { trust, .. }) = &command
        && trust.is_trusted
        && !plugins.trust()
    {
        output::print_error("Only the npm program has --trust. This one keeps the protocol in its sandbox.");
    }
    if is_long || matches!(command, Command::Test(_) | Command::Find(_)) {
        plugins.expect_search();
    }
    if command.has_time_limit() {
        plugins.expect_time_limit();
    }
    let done = plugins.register(registry, &files).map_err(CallError::Usage).and_then(|loaded| {
        command.expand_wildcards()?;
        let file = command.output_file(&files)?;
        let execute = |out: &mut dyn Write| {
            let done = command.execute(&Context::new(registry).with_plugins(loaded, &files), plugins, out);
            if has_own_plugin {
                return done;
            }
            for warning in &plugins.warnings() {
                output::print_error(warning);
            }
            plugins.failure().map_or(done, |failure| Err(CallError::Usage(failure)))
        };
        match file {
            Some(file) => file.redirect(out, execute),
            None => execute(out),
        }
    });
    match done {
        Ok(done) => done.into(),
        Err(CallError::Usage(message)) => {
            output::print_error(&message);
            Status::Invalid.into()
        }
        Err(CallError::Output(error)) if error.kind() == io::ErrorKind::BrokenPipe => {
            ExitCode::from(CLOSED_PIPE_STATUS)
        }
        Err(CallError::Output(error)) => {
            output::print_error(&format!("The output cannot be written: {}.", system::reason(&error)));
            Status::Invalid.into()
        }
    }
}
