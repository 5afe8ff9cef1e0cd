//! The [`Runtime`] of the WASI build: Node's WebAssembly, through the imports of `src/npm/plugin-imports.js`.

use std::sync::Arc;

use consensus_lab_plugin::{Compiled, Instance, Runtime};

/// The longest message of the host that is kept, in bytes.
const ERROR_BYTES_MAX: usize = 500;

// The host keeps modules and instances in a table. It returns a negative index after an error, and touches only the
// bytes that a call names.
#[allow(unsafe_code, reason = "declares the imports, which are safe to call")]
#[link(wasm_import_module = "consensus_lab_plugins")]
unsafe extern "C" {
    safe fn compile(bytes: *const u8, len: usize) -> i32;
    safe fn instantiate(module: i32) -> i32;
    safe fn release(index: i32);
    safe fn last_error(bytes: *mut u8, len: usize) -> usize;
    safe fn has_function(instance: i32, name: *const u8, len: usize) -> i32;
    safe fn call(instance: i32, name: *const u8, len: usize, args: *const i32, count: usize, result: &mut i32) -> i32;
    safe fn get_global(instance: i32, name: *const u8, len: usize) -> i32;
    safe fn set_global(instance: i32, name: *const u8, len: usize, value: i32);
    safe fn memory_len(instance: i32) -> usize;
    safe fn read_memory(instance: i32, at: usize, bytes: *mut u8, len: usize);
    safe fn write_memory(instance: i32, at: usize, bytes: *const u8, len: usize);
}

fn checked(outcome: i32) -> Result<i32, String> {
    if outcome >= 0 {
        return Ok(outcome);
    }
    let mut bytes = [0; ERROR_BYTES_MAX];
    let len = last_error(bytes.as_mut_ptr(), bytes.len());
    Err(String::from_utf8_lossy(&bytes[..len]).into_owned())
}

/// Runs plug-ins in the host's wasm engine.
pub struct Hosted;

/// A module or an instance in the host's table.
struct Handle(i32);

impl Drop for Handle {
    fn drop(&mut self) {
        release(self.0);
    }
}

impl Runtime for Hosted {
    fn compile(&self, module: &[u8]) -> Result<Arc<dyn Compiled>, String> {
        Ok(Arc::new(Handle(checked(compile(module.as_ptr(), module.len()))?)))
    }
}

impl Compiled for Handle {
    fn instantiate(&self) -> Result<Box<dyn Instance>, String> {
        Ok(Box::new(Self(checked(instantiate(self.0))?)))
    }
}

impl Instance for Handle {
    fn has_function(&self, name: &str) -> bool {
        has_function(self.0, name.as_ptr(), name.len()) != 0
    }

    fn call(&mut self, name: &str, args: &[i32]) -> Result<i32, String> {
        let mut result = 0;
        checked(call(self.0, name.as_ptr(), name.len(), args.as_ptr(), args.len(), &mut result))?;
        Ok(result)
    }

    fn global(&self, name: &str) -> i32 {
        get_global(self.0, name.as_ptr(), name.len())
    }

    fn set_global(&mut self, name: &str, value: i32) {
        set_global(self.0, name.as_ptr(), name.len(), value);
    }

    fn memory_len(&self) -> usize {
        memory_len(self.0)
    }

    fn read(&self, at: usize, bytes: &mut [u8]) {
        read_memory(self.0, at, bytes.as_mut_ptr(), bytes.len());
    }

    fn write(&mut self, at: usize, bytes: &[u8]) {
        write_memory(self.0, at, bytes.as_ptr(), bytes.len());
    }
}
