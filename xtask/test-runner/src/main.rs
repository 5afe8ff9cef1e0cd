//! A thin wrapper around wasm-bindgen's test runner. `.cargo/config.toml` sets it as the WebAssembly target's runner.
//! A copy with the name `wasm-bindgen` is that program instead, so that the tests can give both to wasm-pack.

use std::env;
use std::process::ExitCode;

use wasm_bindgen_cli::{wasm_bindgen, wasm_bindgen_test_runner};

fn main() -> ExitCode {
    let is_bindgen = env::current_exe().is_ok_and(|path| path.file_stem().is_some_and(|name| name == "wasm-bindgen"));
    let outcome = if is_bindgen {
        wasm_bindgen::run_cli_with_args(env::args_os())
    } else {
        wasm_bindgen_test_runner::run_cli_with_args(env::args_os())
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:?}");
            ExitCode::FAILURE
        }
    }
}
