//! The `consensus-lab` program.

fn main() -> std::process::ExitCode {
    consensus_lab::cli::run(consensus_lab::protocol::registry())
}
