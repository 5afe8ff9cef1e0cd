//! `new --rust`: a crate with a working protocol and a copy of the SDK.

use std::fs;
use std::io::{self, Write};
use std::path::Path;

use consensus_lab_sdk::STARTER_SOURCES;

use super::system::cannot_write;
use super::whole_file::{self, Existing};
use super::{CallError, Status};

const SDK_MANIFEST: &str = concat!(
    "# A copy of the SDK of the Consensus Lab.\n[package]\nname = \"consensus-lab-sdk\"\nversion = \"",
    env!("CARGO_PKG_VERSION"),
    r#""
edition = "2024"
rust-version = "1.100"
license = "MIT OR Apache-2.0"

[lib]
path = "lib.rs"

[features]
starter = []

[dependencies]
serde = { version = "1", features = ["derive"] }
serde_json = { version = "1.0.151", features = ["raw_value"] }
"#
);

const MANIFEST: &str = r#"[package]
name = "plugin"
version = "0.1.0"
edition = "2024"
rust-version = "1.100"

[workspace]

[lib]
crate-type = ["cdylib"]

[dependencies]
consensus-lab-sdk = { path = "sdk" }
serde = { version = "1", features = ["derive"] }

[profile.release]
strip = true
"#;

/// Writes the crate into a folder with the protocol's name. That may only have what a failed attempt has left.
pub(crate) fn write(name: &str, out: &mut dyn Write) -> Result<Status, CallError> {
    let failed = |path: &Path, error| CallError::Usage(cannot_write(path, &error));
    let folder = Path::new(name);
    // The manifest is last, so a folder that has it is finished.
    let others = [("sdk/Cargo.toml", SDK_MANIFEST), (".gitignore", "/target\n"), ("Cargo.toml", MANIFEST)];
    let is_left = |entry: fs::DirEntry| {
        entry.file_name().to_str().is_some_and(|it| ["src", "sdk"].contains(&it) || it.starts_with('.'))
    };
    if !fs::read_dir(folder).into_iter().flatten().flatten().all(is_left) {
        return Err(failed(folder, io::Error::other("it exists, and has other files")));
    }
    for part in ["src", "sdk"] {
        fs::create_dir_all(folder.join(part)).map_err(|error| failed(folder, error))?;
    }
    for (file, text) in STARTER_SOURCES.into_iter().chain(others) {
        let file = folder.join(file);
        let text = text.replacen(r#""name": "mine""#, &format!(r#""name": "{name}""#), 1);
        if !fs::read_to_string(&file).is_ok_and(|old| old == text) {
            whole_file::write(&file, text.as_bytes(), Existing::Refuse).map_err(|error| failed(&file, error))?;
        }
    }
    writeln!(
        out,
        "Wrote {name}/src/lib.rs. Try:
  cd {name}
  rustup target add wasm32-unknown-unknown
  cargo build --release --target wasm32-unknown-unknown
  consensus-lab test target/wasm32-unknown-unknown/release/plugin.wasm --failures failures"
    )?;
    Ok(Status::Passed)
}
