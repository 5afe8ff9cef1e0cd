//! Runs a scenario from your own test: the script states the expectations, and the lab checks them.
//!
//! ```sh
//! cargo run --example scenario_in_a_test
//! ```

use consensus_lab::scenario::{Diagnostic, measure, read};

const SCRIPT: &str = "
    protocol  raft
    nodes     a b c
    at 10s    write x=1 to a
    at 15s    crash a
    run       60s
    expect    store b c is x=1
    verdict   holds
";

fn main() -> Result<(), Diagnostic> {
    let measured = measure(&read(SCRIPT)?, 1)?;
    assert!(measured.is_as_declared, "{}", measured.message);
    println!("{}", measured.message);
    Ok(())
}
