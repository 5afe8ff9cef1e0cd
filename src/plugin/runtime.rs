//! What a host provides to run a plug-in: a wasm engine, and nothing else.
//!
//! The modules that a [`Runtime`] gets have no imports and enforce their own limits.

use std::sync::Arc;

/// A wasm engine. Errors are the engine's own messages.
pub trait Runtime: Send + Sync {
    /// Compiles a module.
    ///
    /// # Errors
    /// The engine rejects it.
    fn compile(&self, module: &[u8]) -> Result<Arc<dyn Compiled>, String>;
}

/// A compiled module.
pub trait Compiled: Send + Sync {
    /// Creates an instance, with an empty import object.
    ///
    /// # Errors
    /// Its initialisation traps, or it exports no `memory`.
    fn instantiate(&self) -> Result<Box<dyn Instance>, String>;

    /// The same module on a faster engine, if that is worth its start once all instances have used this much fuel. Only
    /// the instances of a WASI program can move there.
    fn faster(&self, _fuel: u64) -> Option<Arc<dyn Compiled>> {
        None
    }
}

/// An instance of a module. All parameters, results and globals are `i32`.
pub trait Instance: Send {
    /// Whether it exports a function with this name.
    fn has_function(&self, name: &str) -> bool;

    /// Calls an exported function. The result is 0 if it has none.
    ///
    /// # Errors
    /// There is no such function, or it traps.
    fn call(&mut self, name: &str, args: &[i32]) -> Result<i32, String>;

    /// The value of an exported global.
    fn global(&self, name: &str) -> i32;

    /// Sets an exported global.
    fn set_global(&mut self, name: &str, value: i32);

    /// The size of the memory, in bytes.
    fn memory_len(&self) -> usize;

    /// Copies bytes out of the memory. The caller has checked the range.
    fn read(&self, at: usize, bytes: &mut [u8]);

    /// Copies bytes into the memory. The caller has checked the range.
    fn write(&mut self, at: usize, bytes: &[u8]);
}
