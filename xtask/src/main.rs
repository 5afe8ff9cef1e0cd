//! The build steps written in Rust: generating a module's JavaScript glue with wasm-bindgen, and compressing with Zopfli.
//!
//! The wasm-bindgen CLI must have exactly the version of the wasm-bindgen crate. Linking it as a library pins both in
//! one `Cargo.lock` and leaves nothing to install. The other tasks (serving, bundling, driving browsers) are the `.mjs`
//! files in `xtask/`.

#[cfg(false)]
mod formatted;

use std::env;
use std::error::Error;
use std::ffi::OsString;
use std::fs::File;
use std::io::BufWriter;
use std::num::NonZero;
use std::process::ExitCode;

use wasm_bindgen_cli_support::Bindgen;

const HELP: &str = "\
usage: cargo xtask bindgen FILE.wasm FOLDER     writes FOLDER/core.js, core_bg.wasm and their types
       cargo xtask gzip FILE FILE.gz            compresses slowly, and better than zlib
";

fn main() -> ExitCode {
    let words: Vec<OsString> = env::args_os().skip(1).collect();
    let outcome = match words.as_slice() {
        [step, file, folder] if step == "bindgen" => bindgen(file, folder),
        [step, file, packed] if step == "gzip" => gzip(file, packed),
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

fn gzip(file: &OsString, packed: &OsString) -> Result<(), Box<dyn Error>> {
    // One iteration has most of the gain.
    let options = zopfli::Options { iteration_count: NonZero::<u64>::MIN, ..Default::default() };
    let mut output = BufWriter::new(File::create(packed)?);
    zopfli::compress(options, zopfli::Format::Gzip, File::open(file)?, &mut output)?;
    output.into_inner()?;
    Ok(())
}
