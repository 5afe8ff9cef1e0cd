//! The Rust files that no target of the workspace declares. This module is never compiled: it leads `cargo fmt` to them.

#[path = "../../benches/checker/src/main.rs"]
mod benches_checker_main;
#[path = "../../examples/documents/rustdoc/build.rs"]
mod examples_documents_rustdoc_build;
#[path = "../../examples/documents/rustdoc/src/lib.rs"]
mod examples_documents_rustdoc_lib;
#[path = "../../examples/omnipaxos/src/lib.rs"]
mod examples_omnipaxos_lib;
#[path = "../../examples/own-protocol/src/vote_once.rs"]
mod examples_own_protocol_vote_once;
#[path = "../../examples/raft-rs/src/lib.rs"]
mod examples_raft_rs_lib;
#[path = "../../fuzz/fuzz_targets/events.rs"]
mod fuzz_events;
#[path = "../../fuzz/fuzz_targets/script.rs"]
mod fuzz_script;
#[path = "../../fuzz/fuzz_targets/socket.rs"]
mod fuzz_socket;
#[path = "../../fuzz/fuzz_targets/step.rs"]
mod fuzz_step;
#[path = "../../fuzz/fuzz_targets/trace.rs"]
mod fuzz_trace;
#[path = "../../tests/data/wasi/poller.rs"]
mod tests_go_poller;
#[path = "../../tests/data/wasi/waiter.rs"]
mod tests_go_waiter;
