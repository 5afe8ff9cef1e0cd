//! Runs the user's Go: writes the adapter's source into the cache, and has it build the student's module.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{env, fs};

use consensus_lab_api::node::fingerprint_of;
use serde::{Deserialize, Serialize};

use super::plan::Part;
use crate::process::{self, Program};
use crate::system::cannot_write;

const MINOR_MIN: u32 = 24;
const GET_GO: &str = "Install Go 1.24 or newer from https://go.dev/dl/, and make sure that `go version` runs it.";

macro_rules! adapter {
    ($($folder:literal: $($file:literal)*;)*) => {
        &[
            ("go.mod", include_str!("adapter/go.mod")),
            $($((concat!($folder, "/", $file, ".go"), include_str!(concat!("adapter/", $folder, "/", $file, ".go"))),)*)*
        ]
    };
}

const ADAPTER: &[(&str, &str)] = adapter! {
    "node": "codec" "describe" "effects" "fields" "hints" "hooks" "liveness" "log" "rpc" "service" "solution" "stacks"
        "step" "story" "table" "values";
    "prepare": "build" "course" "instrument" "layout" "main" "module" "solution" "source";
};

/// Go downloads nothing, and the user's settings for other builds do not apply.
const ENVIRONMENT: &[(&str, &str)] = &[
    ("GOPROXY", "off"),
    ("GONOPROXY", "none"),
    ("GOSUMDB", "off"),
    ("GOTOOLCHAIN", "local"),
    ("GOWORK", "off"),
    ("GO111MODULE", "on"),
    ("GOFLAGS", "-buildvcs=false"),
    ("CGO_ENABLED", "0"),
    ("GOOS", ""),
    ("GOARCH", ""),
];

/// What `adapter/prepare` reports.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Built {
    error: Option<String>,
    pub package: String,
    /// The solution's folder in the cache.
    pub work: PathBuf,
    /// Why each part that seems unimplemented does.
    pub missing: BTreeMap<Part, String>,
    pub notes: Vec<String>,
}

impl Built {
    pub fn module(&self) -> PathBuf {
        self.work.join("node.wasm")
    }
}

fn cache() -> Result<PathBuf, String> {
    let places = [
        ("CONSENSUS_LAB_CACHE", "go"),
        ("XDG_CACHE_HOME", "consensus-lab/go"),
        ("LOCALAPPDATA", "consensus-lab/go"),
        ("HOME", ".cache/consensus-lab/go"),
    ];
    let place = |(variable, rest)| Some(Path::new(&env::var_os(variable).filter(|it| !it.is_empty())?).join(rest));
    places
        .into_iter()
        .find_map(place)
        .ok_or_else(|| "There is no home folder. Set CONSENSUS_LAB_CACHE to a folder for the lab's files.".to_owned())
}

fn run(name: &str, args: &[&str], more: &[(&str, &str)]) -> Result<String, String> {
    process::run(&Program { name, args, env: &[ENVIRONMENT, more].concat(), is_interactive: false })
}

/// The output of `go version`, if that is new enough.
fn version() -> Result<String, String> {
    let text = run("go", &["version"], &[]).map_err(|why| format!("Go cannot be run: {why}. {GET_GO}"))?;
    let minor =
        text.split_once("go1.").and_then(|(_, rest)| rest.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok());
    match minor {
        Some(MINOR_MIN..) => Ok(text),
        Some(minor) => {
            Err(format!("Go 1.{minor} is too old to build a wasm library. {GET_GO} Your go.mod can stay as it is."))
        }
        None => Err(format!("`go version` prints “{}”, which is no known version. {GET_GO}", text.trim())),
    }
}

/// `pairs` are the options `--field` and `--env`. `on_first_use` is called before the slow first build.
pub fn build(
    folder: &Path,
    [fields, env]: [&[(String, String)]; 2],
    on_first_use: impl FnOnce(),
) -> Result<Built, String> {
    let version = version()?;
    let store = cache()?;
    let adapter = store.join(format!("adapter-{:016x}", fingerprint_of(&(ADAPTER, version))));
    for (name, text) in ADAPTER {
        let file = adapter.join(name);
        if fs::read_to_string(&file).ok().as_deref() != Some(text) {
            let written = fs::create_dir_all(file.parent().unwrap_or(&adapter)).and_then(|()| fs::write(&file, text));
            written.map_err(|error| cannot_write(&file, &error) + " Set CONSENSUS_LAB_CACHE to another folder.")?;
        }
    }
    // Windows needs the extension, and no other system minds it.
    let tool = adapter.join("prepare.exe");
    let adapter = adapter.to_string_lossy();
    if !tool.is_file() {
        on_first_use();
        let built = run("go", &["build", "-C", &adapter, "-trimpath", "-o", "prepare.exe", "./prepare"], &[]);
        built.map_err(|why| format!("Go cannot build the lab's adapter: {why}. {GET_GO}"))?;
    }
    let map = |pairs: &[(String, String)]| pairs.iter().cloned().collect::<BTreeMap<_, _>>();
    let folder = folder.to_string_lossy();
    let store = store.to_string_lossy();
    let job = serde_json::json!({ "folder": folder, "adapter": adapter, "store": store, "fields": map(fields), "env": map(env) });
    let root = run("go", &["env", "GOROOT"], &[])?;
    let answer = run(&tool.to_string_lossy(), &[&job.to_string()], &[("GOROOT", root.trim())]);
    let built = answer.and_then(|text| serde_json::from_str::<Built>(&text).map_err(|error| error.to_string()));
    let mut built = built.map_err(|why| format!("The build has not finished: {why}."))?;
    built.error.take().map_or(Ok(built), Err)
}
