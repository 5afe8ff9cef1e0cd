//! Checks what chains and captions claim against the runs that they describe.
//!
//! The generators publish their claims as plain data (`lab::chain_statement`, `lab::caption_statement`). This program
//! plays each run again and checks every claim with its own code. It calls the simulator and the protocols, and nothing
//! of the generators, so an error would have to be made twice to pass.
//!
//! It checks the times, order, counts and values of steps; that the reported faults and repairs are consistent with
//! them; that the named rules and faults do prevent the failure; that the witnesses are complete; and that the text has
//! the nodes, counts and times of its statements. Other tests falsify true claims, and expect the audit to notice.
//!
//! It cannot see an error in the code that it shares with the generators: the simulator, the protocols, the reading and
//! judging of scripts, and the text of cells and messages. It trusts a protocol's notes, does not parse English, and
//! does not judge whether a chain shows the cause. A claim about another run holds only as far as that run was played.
//! Recorded traces have no statements.
//!
//! `CONSENSUS_LAB_TESTS=all` adds seeds and captions, `CONSENSUS_LAB_AUDIT_SEEDS=100..120` tries other random failures,
//! and `CONSENSUS_LAB_AUDIT_RUN=fig-8` selects one run.
#![cfg(not(target_arch = "wasm32"))]

/// Returns the reason as an error unless the condition holds.
macro_rules! ensure {
    ($condition:expr, $($reason:tt)+) => {
        let holds: bool = $condition;
        if !holds {
            return Err(format!($($reason)+));
        }
    };
}

#[path = "../support/runs.rs"]
mod runs;
#[allow(dead_code, reason = "tests/engine uses the rest")]
#[path = "../support/shipped.rs"]
mod shipped;

mod caption;
mod chain;
mod faults;
mod history;
mod inputs;
mod report;
mod run;
mod sample;
mod tampering;
mod text;
mod variation;

/// The same allocator as in the program.
#[cfg(feature = "program")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
