//! Runs the user's Go: writes the adapter's source into the cache, and has it build the student's module.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{env, fs};

use consensus_lab_api::node::fingerprint_of;
use serde::{Deserialize, Serialize};

use crate::Go;
use crate::scope::Part;
use consensus_lab_host::process::{self, Program};
use consensus_lab_host::system::cannot_write;
use consensus_lab_host::whole_file::write_with_folders;

/// Windows needs the extension, and no other system minds it.
const TOOL: &str = "prepare.exe";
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
    "node": "applied" "blocked" "callers" "clerk" "codec" "describe" "effects" "exchange" "facts" "fields" "generated"
        "hints" "hooks" "host" "judge" "kvserver" "late" "liveness" "locks" "log" "model" "operation" "origin" "persister"
        "requests" "retries" "rpc" "service" "solution" "stacks" "step" "store" "story" "table" "tap" "values"
        "writes";
    "prepare": "build" "connect" "course" "follow" "instrument" "layout" "main" "module" "persister" "replies"
        "service" "solution" "source" "survey";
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
];

/// What `adapter/prepare` reports.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Built {
    error: Option<String>,
    pub package: String,
    /// The solution's folder in the cache.
    pub work: PathBuf,
    /// A fingerprint of the adapter and of Go's version.
    pub adapter: String,
    /// Why each part that seems unimplemented does.
    pub missing: BTreeMap<Part, String>,
    pub unsupported: Unsupported,
    pub notes: Vec<String>,
    /// The properties that the module leaves out.
    pub checks_off: Vec<String>,
    /// Whether the repository has the key/value lab, in any state.
    pub has_service: bool,
    /// Whether that year's tester fails a server that applies an index again, in its tests of snapshots.
    pub rejects_repeats: bool,
    /// Whether the package has tests, but not TestCount or, for the service, TestSpeed.
    pub lacks_pace_test: bool,
    /// `None` unless this is the build of a service.
    pub service: Option<Service>,
}

/// For each thing that the adapter cannot follow in this code, why.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Unsupported {
    pub persistence: Option<String>,
    pub interleavings: Option<String>,
    pub snapshot_indices: Option<String>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Service {
    /// Whether its Put takes a version. It then has no Append.
    pub has_versions: bool,
    /// The names of its handlers.
    pub methods: Vec<String>,
    /// The package variables that it counts in, each with its place.
    pub shared_variables: Vec<String>,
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

/// The adapter, compiled with the user's Go.
pub struct Toolchain {
    store: PathBuf,
    adapter: PathBuf,
    fingerprint: String,
    go_root: String,
}

impl Toolchain {
    /// `on_first_use` is called before the slow first build, and can prevent it.
    pub fn set_up(on_first_use: impl FnOnce() -> Result<(), String>) -> Result<Self, String> {
        let version = version()?;
        let settings = run("go", &["env", "GOROOT", "GOHOSTOS", "GOHOSTARCH"], &[])?;
        let [go_root, system, architecture] = settings.lines().collect::<Vec<_>>()[..] else {
            return Err(format!("`go env` prints “{}”, which is not what was asked. {GET_GO}", settings.trim()));
        };
        let store = cache()?;
        let fingerprint = format!("{:016x}", fingerprint_of(&(ADAPTER, version)));
        let adapter = store.join(format!("adapter-{fingerprint}"));
        for (name, text) in ADAPTER {
            let file = adapter.join(name);
            if fs::read_to_string(&file).ok().as_deref() != Some(text) {
                write_with_folders(&file, text)
                    .map_err(|error| cannot_write(&file, &error) + " Set CONSENSUS_LAB_CACHE to another folder.")?;
            }
        }
        if !adapter.join(TOOL).is_file() {
            on_first_use()?;
            // An empty variable would not override `go env -w`.
            let target = [("GOOS", system), ("GOARCH", architecture)];
            let built =
                run("go", &["build", "-C", &adapter.to_string_lossy(), "-trimpath", "-o", TOOL, "./prepare"], &target);
            built.map_err(|why| format!("Go cannot build the lab's adapter: {why}. {GET_GO}"))?;
        }
        Ok(Self { store, adapter, fingerprint, go_root: go_root.to_owned() })
    }

    /// Builds the student's Raft alone, or the key/value service on it.
    pub fn build(&self, options: &Go, is_service: bool) -> Result<Built, String> {
        let map = |pairs: &[(String, String)]| pairs.iter().cloned().collect::<BTreeMap<_, _>>();
        let job = serde_json::json!({
            "folder": options.folder.to_string_lossy(),
            "adapter": self.adapter.to_string_lossy(),
            "store": self.store.to_string_lossy(),
            "fields": map(&options.fields),
            "env": map(&options.env),
            "checksOff": options.checks_off,
            "isService": is_service,
        });
        let answer = run(&self.adapter.join(TOOL).to_string_lossy(), &[&job.to_string()], &[("GOROOT", &self.go_root)]);
        let built = answer.and_then(|text| serde_json::from_str::<Built>(&text).map_err(|error| error.to_string()));
        let mut built = built.map_err(|why| format!("The build has not finished: {why}."))?;
        built.checks_off.clone_from(&options.checks_off);
        built.adapter.clone_from(&self.fingerprint);
        built.error.take().map_or(Ok(built), Err)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_program_has_every_file_of_the_adapter() {
        for folder in ["node", "prepare"] {
            let files = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("adapter").join(folder)).unwrap();
            for name in files.map(|file| format!("{folder}/{}", file.unwrap().file_name().display())) {
                assert_ne!(ADAPTER.iter().any(|(known, _)| *known == name), name.ends_with("_test.go"), "{name}");
            }
        }
    }
}
