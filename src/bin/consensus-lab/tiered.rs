//! The runtime for commands that play single runs. It interprets a module, which starts at once, and compiles it if a
//! WASI program turns out to have much work, or if a search follows after all.

use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};

use consensus_lab_plugin::{Compiled, Instance, Interpreter, Runtime};

use crate::jit::Compiler;

/// Interpreting this much fuel takes about as long as compiling one byte of a module on one core.
const FUEL_PER_BYTE: u64 = 20;
/// The compiler is not counted on to use more cores than this.
const CORES_MAX: usize = 6;

/// The modules that have been loaded since the last search began.
static LOADED: Mutex<Vec<Weak<Tiers>>> = Mutex::new(Vec::new());

/// Compiles them now, so that this takes none of a search's time.
pub fn compile_loaded() {
    let loaded = std::mem::take(&mut *LOADED.lock().unwrap_or_else(PoisonError::into_inner));
    for tiers in loaded.iter().filter_map(Weak::upgrade) {
        tiers.compile();
    }
}

pub struct Tiered;

impl Runtime for Tiered {
    fn compile(&self, module: &[u8]) -> Result<Arc<dyn Compiled>, String> {
        let interpreted = Interpreter.compile(module)?;
        let cores = std::thread::available_parallelism().map_or(1, usize::from).min(CORES_MAX);
        let fuel_max = FUEL_PER_BYTE * module.len() as u64 / cores as u64;
        let tiers = Arc::new(Tiers { interpreted, bytes: module.into(), fuel_max, compiled: OnceLock::new() });
        LOADED.lock().unwrap_or_else(PoisonError::into_inner).push(Arc::downgrade(&tiers));
        Ok(tiers)
    }
}

struct Tiers {
    interpreted: Arc<dyn Compiled>,
    bytes: Box<[u8]>,
    /// The module is compiled once it has used this much.
    fuel_max: u64,
    /// `None` if Wasmtime refuses the module, which is then still interpreted.
    compiled: OnceLock<Option<Arc<dyn Compiled>>>,
}

impl Tiers {
    fn compile(&self) -> Option<Arc<dyn Compiled>> {
        self.compiled.get_or_init(|| Compiler.compile(&self.bytes).ok()).clone()
    }
}

impl Compiled for Tiers {
    fn instantiate(&self) -> Result<Box<dyn Instance>, String> {
        self.interpreted.instantiate()
    }

    fn faster(&self, fuel: u64) -> Option<Arc<dyn Compiled>> {
        if fuel < self.fuel_max {
            return self.compiled.get()?.clone();
        }
        self.compile()
    }
}
