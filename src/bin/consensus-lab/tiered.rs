//! The runtime for commands that play single runs. It interprets a module, which starts at once, and compiles it if a
//! WASI program turns out to have much work, or if a search follows after all.

use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};

use consensus_lab::plugin::{Compiled, Instance, Interpreter, Runtime};

use crate::jit::Compiler;

/// A module is compiled once it has used this much fuel for each of its bytes. Interpreting that much takes about as long
/// as compiling the module on a few cores.
const FUEL_PER_BYTE: u64 = 3;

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
        let tiers = Arc::new(Tiers { interpreted, bytes: module.into(), compiled: OnceLock::new() });
        LOADED.lock().unwrap_or_else(PoisonError::into_inner).push(Arc::downgrade(&tiers));
        Ok(tiers)
    }
}

struct Tiers {
    interpreted: Arc<dyn Compiled>,
    bytes: Box<[u8]>,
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
        if fuel < FUEL_PER_BYTE * self.bytes.len() as u64 {
            return self.compiled.get()?.clone();
        }
        self.compile()
    }
}
