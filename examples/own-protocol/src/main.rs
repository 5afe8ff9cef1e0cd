fn main() -> std::process::ExitCode {
    consensus_lab::cli::run(&own_protocol::registry())
}
