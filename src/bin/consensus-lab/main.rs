//! The `consensus-lab` program.

#[path = "lib.rs"]
mod cli;

fn main() -> std::process::ExitCode {
    cli::run()
}
