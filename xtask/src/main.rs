//! The build step that is written in Rust: generating a module's JavaScript glue with wasm-bindgen.
//!
//! The wasm-bindgen CLI must have exactly the version of the wasm-bindgen crate. Linking it as a library pins both in
//! one `Cargo.lock` and leaves nothing to install. The other tasks (serving, bundling, driving browsers) are the `.mjs`
//! files in `xtask/`.

#[cfg(false)]
mod formatted;

use std::env;
use std::error::Error;
use std::ffi::OsString;
use std::process::ExitCode;

use wasm_bindgen_cli_support::Bindgen;

const HELP: &str = "\
usage: cargo xtask bindgen FILE.wasm FOLDER     writes FOLDER/core.js, core_bg.wasm and their types
";

fn main() -> ExitCode {
    let words: Vec<OsString> = env::args_os().skip(1).collect();
    let outcome = match words.as_slice() {
        [step, file, folder] if step == "bindgen" => bindgen(file, folder),
        _ => {
            eprint!("{HELP}");
            return ExitCode::FAILURE;
        }
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:?}");
            ExitCode::FAILURE
        }
    }
}

fn bindgen(file: &OsString, folder: &OsString) -> Result<(), Box<dyn Error>> {
    Bindgen::new()
        .web(true)?
        .typescript(true)
        .input_path(file)
        // Modules of different protocols then have the same glue.
        .out_name("core")
        // Lets a page reset a core that has run out of memory.
        .reset_state_function(true)
        // Function names are a third of the module's size, and only debuggers use them.
        .remove_name_section(true)
        .remove_producers_section(true)
        .generate(folder)?;
    Ok(())
}
