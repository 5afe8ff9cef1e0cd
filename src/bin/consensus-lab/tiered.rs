//! The runtime for commands that play single runs. It interprets a module, which starts at once, and compiles it if a
//! WASI program turns out to have much work.

use std::sync::{Arc, OnceLock};

use consensus_lab::plugin::{Compiled, Instance, Interpreter, Runtime};

use crate::jit::Compiler;

/// A module is compiled once it has used this much fuel for each of its bytes. Interpreting that much takes about as long
/// as compiling the module on a few cores.
const FUEL_PER_BYTE: u64 = 3;

pub struct Tiered;

impl Runtime for Tiered {
    fn compile(&self, module: &[u8]) -> Result<Arc<dyn Compiled>, String> {
        let interpreted = Interpreter.compile(module)?;
        Ok(Arc::new(Tiers { interpreted, bytes: module.into(), compiled: OnceLock::new() }))
    }
}

struct Tiers {
    interpreted: Arc<dyn Compiled>,
    bytes: Box<[u8]>,
    /// `None` if Wasmtime refuses the module, which is then still interpreted.
    compiled: OnceLock<Option<Arc<dyn Compiled>>>,
}

impl Compiled for Tiers {
    fn instantiate(&self) -> Result<Box<dyn Instance>, String> {
        self.interpreted.instantiate()
    }

    fn faster(&self, fuel: u64) -> Option<Arc<dyn Compiled>> {
        if fuel < FUEL_PER_BYTE * self.bytes.len() as u64 {
            return None;
        }
        self.compiled.get_or_init(|| Compiler.compile(&self.bytes).ok()).clone()
    }
}
