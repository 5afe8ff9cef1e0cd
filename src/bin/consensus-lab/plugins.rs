//! Plug-ins in the program: reads their files, chooses their engines, and keeps their failures.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::{env, fs};

use consensus_lab::Registry;
use consensus_lab_cli::{Plugins, bundle, decode};
#[cfg(not(any(target_os = "wasi", all(feature = "jit", any(target_arch = "x86_64", target_arch = "aarch64")))))]
use consensus_lab_plugin::Interpreter as Engine;
use consensus_lab_plugin::limits::MODULE_BYTES_MAX;
use consensus_lab_plugin::{Failure, Loader, Plugin, Runtime, SHIPPED, STARTER, register_deferred};

#[cfg(target_os = "wasi")]
use crate::hosted::Hosted as Engine;
#[cfg(all(feature = "jit", any(target_arch = "x86_64", target_arch = "aarch64")))]
use crate::tiered::Tiered as Engine;

/// Names the wasm build of QuickJS. The npm package sets it; without it the native program uses its linked engine.
const ENGINE_VARIABLE: &str = "CONSENSUS_LAB_QUICKJS";

const INTERPRETER_WARNING: &str = "warning: this program interprets wasm, so the search covers much less within its time \
    limit. For full speed, use npx consensus-lab, or install it again with cargo install --features jit.";

/// Empty if the variable is not set.
fn engine_file() -> PathBuf {
    PathBuf::from(env::var_os(ENGINE_VARIABLE).unwrap_or_default())
}

/// Whether a plug-in is a wasm module, or JavaScript for the wasm build of QuickJS.
fn runs_as_wasm(code: &[u8]) -> bool {
    code.starts_with(b"\0asm") || !engine_file().as_os_str().is_empty()
}

fn loader(runtime: impl Runtime + 'static) -> Loader {
    let file = engine_file();
    #[cfg(not(target_os = "wasi"))]
    if file.as_os_str().is_empty() {
        crate::watchdog::start();
        return Loader::with_linked_engine(runtime);
    }
    Loader::new(runtime, move || {
        fs::read(&file).map_err(|error| format!("the JavaScript engine {} cannot be read: {error}", file.display()))
    })
}

/// Reads at most one byte more than the loader accepts.
fn read_code(path: &Path) -> io::Result<Vec<u8>> {
    let mut code = Vec::new();
    File::open(path)?.take(MODULE_BYTES_MAX as u64 + 1).read_to_end(&mut code)?;
    Ok(code)
}

/// Reads the source map that a plug-in names. A stranger's code may name anything, so it has to be a plain `.map` file.
fn read_map(plugin: &Path, address: &str) -> Result<Vec<u8>, String> {
    let path = plugin.with_file_name(address);
    if address.contains(['/', '\\']) || !address.ends_with(".map") || !path.is_file() {
        return Err(format!("there is no map {address} beside it"));
    }
    read_code(&path).map_err(|error| error.to_string())
}

/// A failure after the name of its file, unless its place in a source map already starts with that.
fn described(file: &str, failure: &Failure) -> String {
    let (start, text) = (format!("{file}:"), failure.to_string());
    if text.starts_with(&start) { text } else { format!("{start} {text}") }
}

type Loaded = Result<Arc<Plugin>, Failure>;

/// The plug-ins of this process.
#[derive(Clone, Default)]
pub struct Files {
    loader: Arc<OnceLock<Loader>>,
    /// Each with the name of its file.
    loaded: Arc<Mutex<Vec<(String, Loaded)>>>,
    /// The code of the files that had to be bundled, without its source map.
    bundles: Arc<Mutex<BTreeMap<PathBuf, String>>>,
    is_trusted: Arc<AtomicBool>,
    /// Whether the next plug-in that runs as wasm gets [`INTERPRETER_WARNING`].
    is_warning_due: Arc<AtomicBool>,
}

impl Files {
    fn load(&self, path: &Path, code: &[u8]) -> Loaded {
        let plugin = self.loader.get_or_init(|| loader(Engine)).load_mapped(code, &|address| read_map(path, address));
        if plugin.is_ok() && runs_as_wasm(code) && self.is_warning_due.swap(false, Ordering::Relaxed) {
            // It comes before the search, so that the user need not wait for the time limit to learn of it.
            _ = writeln!(io::stderr(), "{INTERPRETER_WARNING}");
        }
        plugin
    }

    fn keep(&self, file: String, plugin: Loaded) -> Loaded {
        self.loaded.lock().unwrap_or_else(PoisonError::into_inner).push((file, plugin.clone()));
        plugin
    }

    /// Fails if the file cannot be read, or needs bundling and that fails.
    fn load_file(&self, path: &Path) -> Result<Loaded, String> {
        let code = read_code(path).map_err(|error| format!("{} cannot be read: {error}.", path.display()))?;
        // The loader takes UTF-8. A wasm module is no text, and the loader says what is wrong with any other file.
        let code = decode(&code).map_or(code, String::into_bytes);
        let plain = self.load(path, &code);
        // TypeScript that loads may still be misread: to JavaScript, `f<T>(x)` is two comparisons.
        let is_typed = path.extension().is_some_and(|it| ["ts", "mts", "cts"].iter().any(|typed| it == *typed));
        let needs_bundling = is_typed || plain.as_ref().is_err_and(|failure| failure.has_imports);
        match needs_bundling.then(|| bundle(path, self.is_trusted.load(Ordering::Relaxed))).flatten() {
            Some(Ok(bundled)) => {
                let (code, _map) = bundled.trim_end().rsplit_once('\n').unwrap_or_default();
                self.bundles.lock().unwrap_or_else(PoisonError::into_inner).insert(path.to_owned(), code.to_owned());
                Ok(self.load(path, bundled.as_bytes()))
            }
            Some(Err(why)) if plain.is_err() => Err(why),
            _ => Ok(plain),
        }
    }
}

impl Plugins for Files {
    fn register(&self, registry: &Registry, files: &[PathBuf]) -> Result<Registry, String> {
        let mut registry = registry.clone().with_advice("If it is a plug-in, add --plugin FILE.");
        for path in files {
            let file = path.display().to_string();
            let registered =
                self.keep(file.clone(), self.load_file(path)?).and_then(|plugin| plugin.register(registry));
            registry = registered.map_err(|failure| described(&file, &failure))?;
        }
        // A file takes the place of the shipped protocol with its name, so that an edited copy runs the same scripts.
        for (name, source) in SHIPPED {
            if registry.keys().all(|key| key != *name) {
                let files = self.clone();
                let load =
                    move || files.keep(format!("{name}.js"), files.load(Path::new(name), source.as_bytes())).ok();
                registry = register_deferred(registry, name, load);
            }
        }
        Ok(registry)
    }

    fn failure(&self) -> Option<String> {
        self.loaded.lock().unwrap_or_else(PoisonError::into_inner).iter().find_map(|(file, plugin)| {
            let failure = plugin.as_ref().map_or_else(|failure| Some(failure.clone()), |plugin| plugin.failure())?;
            Some(described(file, &failure))
        })
    }

    fn prefer_next_failure(&self) {
        let loaded = self.loaded.lock().unwrap_or_else(PoisonError::into_inner);
        loaded.iter().flat_map(|(_, plugin)| plugin).for_each(|plugin| plugin.prefer_next_failure());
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

    fn expect_time_limit(&self) {
        self.is_warning_due.store(self.interprets_wasm(), Ordering::Relaxed);
    }

    fn interprets_wasm(&self) -> bool {
        cfg!(not(any(target_os = "wasi", all(feature = "jit", any(target_arch = "x86_64", target_arch = "aarch64")))))
    }

    fn trust(&self) -> bool {
        self.is_trusted.store(true, Ordering::Relaxed);
        #[cfg(target_os = "wasi")]
        self.loader.get_or_init(|| loader(Engine).with_trusted_engine(crate::trusted::call));
        cfg!(target_os = "wasi")
    }

    fn warnings(&self) -> Vec<String> {
        let mut all = Vec::new();
        for (file, plugin) in self.loaded.lock().unwrap_or_else(PoisonError::into_inner).iter() {
            all.extend(plugin.iter().flat_map(|it| it.warnings()).map(|text| format!("{file}: warning: {text}")));
        }
        all
    }

    fn bundle_of(&self, file: &Path) -> Option<String> {
        self.bundles.lock().unwrap_or_else(PoisonError::into_inner).get(file).cloned()
    }

    fn starter(&self, name: &str) -> Option<String> {
        Some(STARTER.replacen("name: 'mine'", &format!("name: '{name}'"), 1))
    }
}
