//! The layout of the program's `--help`. Clap has headings for options, but only one for all commands.

use clap::Command;

/// The commands that are listed apart, after the everyday ones.
const RARELY_NEEDED: [&str; 6] = ["lint", "linearizability", "trace", "mdbook", "copy", "compress"];

/// Lists the program's commands under two headings, each in the order of their declaration.
pub(crate) fn with_grouped_commands(program: Command) -> Command {
    let (rare, everyday): (Vec<_>, Vec<_>) =
        program.get_subcommands().partition(|command| RARELY_NEEDED.contains(&command.get_name()));
    let template = format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\nCommands:\n{}\n\nRarely needed commands:\n{}\n\n\
         Options:\n{{options}}{{after-help}}",
        list(&everyday),
        list(&rare),
    );
    program.help_template(template)
}

fn list(commands: &[&Command]) -> String {
    let width = commands.iter().map(|command| command.get_name().len()).max().unwrap_or_default();
    let line = |command: &&Command| {
        let about = command.get_about().map(ToString::to_string).unwrap_or_default();
        format!("  {:width$}  {about}", command.get_name())
    };
    commands.iter().map(line).collect::<Vec<_>>().join("\n")
}
