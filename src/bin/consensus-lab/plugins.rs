//! Plug-ins in the program: reads their files, finds the JavaScript engine, and keeps their failures.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::{env, fs};

use consensus_lab::Registry;
use consensus_lab::cli::Plugins;
#[cfg(not(target_os = "wasi"))]
use consensus_lab::plugin::Interpreter as Engine;
use consensus_lab::plugin::limits::MODULE_BYTES_MAX;
use consensus_lab::plugin::{Failure, Loader, Plugin, QUICKJS_PACKAGE, SHIPPED, STARTER, register_deferred};

#[cfg(target_os = "wasi")]
use crate::hosted::Hosted as Engine;

const ENGINE_VARIABLE: &str = "CONSENSUS_LAB_QUICKJS";
const ENGINE_FILE: &str = "node_modules/quickjs-wasi/quickjs.wasm";

/// Reads the engine from where the variable says, or from npm's folder above the working directory or the program.
fn read_engine() -> Result<Vec<u8>, String> {
    let places = [env::current_dir(), env::current_exe()];
    let mut files = places.iter().flatten().flat_map(|place| place.ancestors()).map(|folder| folder.join(ENGINE_FILE));
    let file = env::var_os(ENGINE_VARIABLE).map(PathBuf::from).or_else(|| files.find(|file| file.is_file()));
    let file = file.ok_or_else(|| {
        format!(
            "the JavaScript engine is missing: run “npm install {QUICKJS_PACKAGE}” in this folder or one above it, \
             or set {ENGINE_VARIABLE} to that package's quickjs.wasm"
        )
    })?;
    fs::read(&file).map_err(|error| format!("the JavaScript engine {} cannot be read: {error}", file.display()))
}

/// Reads at most one byte more than the loader accepts.
fn read_code(path: &Path) -> io::Result<Vec<u8>> {
    let mut code = Vec::new();
    File::open(path)?.take(MODULE_BYTES_MAX as u64 + 1).read_to_end(&mut code)?;
    Ok(code)
}

type Loaded = Result<Arc<Plugin>, Failure>;

/// The plug-ins of this process.
#[derive(Clone)]
pub struct Files {
    loader: Arc<Loader>,
    /// Each with the name of its file.
    loaded: Arc<Mutex<Vec<(String, Loaded)>>>,
}

impl Files {
    pub fn new() -> Self {
        Self { loader: Arc::new(Loader::new(Engine, read_engine)), loaded: Arc::default() }
    }

    fn load(&self, file: String, code: &[u8]) -> Loaded {
        let plugin = self.loader.load(code);
        self.loaded.lock().unwrap_or_else(PoisonError::into_inner).push((file, plugin.clone()));
        plugin
    }
}

impl Plugins for Files {
    fn register(&self, registry: &Registry, files: &[PathBuf]) -> Result<Registry, String> {
        let mut registry = registry.clone().with_advice("If it is a plug-in, add --plugin FILE.");
        for path in files {
            let file = path.display();
            let code = read_code(path).map_err(|error| format!("{file} cannot be read: {error}."))?;
            let registered = self.load(file.to_string(), &code).and_then(|plugin| plugin.register(registry));
            registry = registered.map_err(|failure| format!("{file}: {failure}"))?;
        }
        // A file takes the place of the shipped protocol with its name, so that an edited copy runs the same scripts.
        for (name, source) in SHIPPED {
            if registry.keys().all(|key| key != *name) {
                let files = self.clone();
                let load = move || files.load(format!("{name}.js"), source.as_bytes()).ok();
                registry = register_deferred(registry, name, load);
            }
        }
        Ok(registry)
    }

    fn failure(&self) -> Option<String> {
        self.loaded.lock().unwrap_or_else(PoisonError::into_inner).iter().find_map(|(file, plugin)| {
            let failure = plugin.as_ref().map_or_else(|failure| Some(failure.clone()), |plugin| plugin.failure())?;
            Some(format!("{file}: {failure}"))
        })
    }

    fn starter(&self, name: &str) -> Option<String> {
        Some(STARTER.replacen("name: 'mine'", &format!("name: '{name}'"), 1))
    }
}
