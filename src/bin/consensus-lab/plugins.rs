//! Plug-ins in the program: reads their files, chooses their engines, and keeps their failures.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::{env, fs};

use consensus_lab::Registry;
use consensus_lab::cli::Plugins;
#[cfg(not(any(target_os = "wasi", all(feature = "jit", any(target_arch = "x86_64", target_arch = "aarch64")))))]
use consensus_lab::plugin::Interpreter as Engine;
use consensus_lab::plugin::limits::MODULE_BYTES_MAX;
use consensus_lab::plugin::{Failure, Loader, Plugin, Runtime, SHIPPED, STARTER, register_deferred};

#[cfg(target_os = "wasi")]
use crate::hosted::Hosted as Engine;
#[cfg(all(feature = "jit", any(target_arch = "x86_64", target_arch = "aarch64")))]
use crate::tiered::Tiered as Engine;

/// Names the wasm build of QuickJS. The npm package sets it; without it the native program uses its linked engine.
const ENGINE_VARIABLE: &str = "CONSENSUS_LAB_QUICKJS";

fn loader(runtime: impl Runtime + 'static) -> Loader {
    let file = PathBuf::from(env::var_os(ENGINE_VARIABLE).unwrap_or_default());
    #[cfg(not(target_os = "wasi"))]
    if file.as_os_str().is_empty() {
        crate::watchdog::start();
        return Loader::with_linked_engine(runtime).with_wasi();
    }
    Loader::new(runtime, move || {
        fs::read(&file).map_err(|error| format!("the JavaScript engine {} cannot be read: {error}", file.display()))
    })
    .with_wasi()
}

/// Reads at most one byte more than the loader accepts.
fn read_code(path: &Path) -> io::Result<Vec<u8>> {
    let mut code = Vec::new();
    File::open(path)?.take(MODULE_BYTES_MAX as u64 + 1).read_to_end(&mut code)?;
    Ok(code)
}

type Loaded = Result<Arc<Plugin>, Failure>;

/// The plug-ins of this process.
#[derive(Clone, Default)]
pub struct Files {
    loader: Arc<OnceLock<Loader>>,
    /// Each with the name of its file.
    loaded: Arc<Mutex<Vec<(String, Loaded)>>>,
}

impl Files {
    fn load(&self, file: String, code: &[u8]) -> Loaded {
        let plugin = self.loader.get_or_init(|| loader(Engine)).load(code);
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

    fn failure_count(&self) -> usize {
        let loaded = self.loaded.lock().unwrap_or_else(PoisonError::into_inner);
        loaded.iter().flat_map(|(_, plugin)| plugin).map(|plugin| plugin.failure_count()).sum()
    }

    #[cfg(all(feature = "jit", any(target_arch = "x86_64", target_arch = "aarch64")))]
    fn expect_search(&self) {
        self.loader.get_or_init(|| loader(crate::jit::Compiler));
        crate::tiered::compile_loaded();
    }

    fn warnings(&self) -> Vec<String> {
        let mut all = Vec::new();
        for (file, plugin) in self.loaded.lock().unwrap_or_else(PoisonError::into_inner).iter() {
            all.extend(plugin.iter().flat_map(|it| it.warnings()).map(|text| format!("{file}: warning: {text}")));
        }
        all
    }

    fn starter(&self, name: &str) -> Option<String> {
        Some(STARTER.replacen("name: 'mine'", &format!("name: '{name}'"), 1))
    }
}
