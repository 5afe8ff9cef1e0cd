//! The runtime for searches of wasm plug-ins: Wasmtime, which compiles them to machine code.

use std::cell::RefCell;
use std::sync::Arc;

use consensus_lab_plugin::limits::MEMORY_BYTES_MAX;
use consensus_lab_plugin::{Compiled, Instance, Runtime};
use wasmtime::{Config, Engine, Memory, Module, Store, Trap, Val};

/// The module's own limit on its stack is reached first.
const STACK_BYTES_MAX: usize = 1 << 20;
/// Room for the largest memory, which is that of a WASI program.
const SMALL_RESERVATION_BYTES: u64 = 2 * MEMORY_BYTES_MAX;
const SMALL_GUARD_BYTES: u64 = 64 << 10;

pub struct Compiler;

/// Whether the process has a limit on its address space, as after `ulimit -v`. Only Linux says so.
fn is_address_space_limited() -> bool {
    let limits = std::fs::read_to_string("/proc/self/limits").unwrap_or_default();
    let limit = limits.lines().find_map(|line| line.strip_prefix("Max address space"));
    limit.is_some_and(|values| !values.trim_start().starts_with("unlimited"))
}

/// Why an instance could not be created. Unless the module trapped, the system has refused its memory.
fn instantiation_error(error: &wasmtime::Error) -> String {
    if error.is::<Trap>() {
        return error.to_string();
    }
    format!(
        "the system refused the lab memory, which is no fault of the code. Raise ulimit -v, or lower --threads ({error:#})"
    )
}

impl Runtime for Compiler {
    fn compile(&self, module: &[u8]) -> Result<Arc<dyn Compiled>, String> {
        let mut config = Config::new();
        config.cranelift_nan_canonicalization(true).wasm_backtrace_max_frames(None).max_wasm_stack(STACK_BYTES_MAX);
        // By default each instance reserves over 4 GiB of addresses, which saves it the bounds checks.
        if is_address_space_limited() {
            config.memory_reservation(SMALL_RESERVATION_BYTES).memory_reservation_for_growth(SMALL_RESERVATION_BYTES);
            config.memory_guard_size(SMALL_GUARD_BYTES);
        }
        let module = Engine::new(&config).and_then(|engine| Module::new(&engine, module));
        Ok(Arc::new(Code(module.map_err(|error| format!("{error:#}"))?)))
    }
}

struct Code(Module);

impl Compiled for Code {
    fn instantiate(&self) -> Result<Box<dyn Instance>, String> {
        let mut store = Store::new(self.0.engine(), ());
        let instance =
            wasmtime::Instance::new(&mut store, &self.0, &[]).map_err(|error| instantiation_error(&error))?;
        let memory = instance.get_memory(&mut store, "memory").ok_or("the module exports no memory")?;
        Ok(Box::new(Running { store: RefCell::new(store), instance, memory }))
    }
}

struct Running {
    store: RefCell<Store<()>>,
    instance: wasmtime::Instance,
    memory: Memory,
}

impl Instance for Running {
    fn has_function(&self, name: &str) -> bool {
        self.instance.get_func(&mut *self.store.borrow_mut(), name).is_some()
    }

    fn call(&mut self, name: &str, args: &[i32]) -> Result<i32, String> {
        let store = self.store.get_mut();
        let function = self.instance.get_func(&mut *store, name).ok_or_else(|| format!("no function {name}"))?;
        let args: Vec<Val> = args.iter().copied().map(Val::I32).collect();
        let mut results = vec![Val::I32(0); function.ty(&*store).results().len()];
        function.call(store, &args, &mut results).map_err(|error| error.to_string())?;
        Ok(results.first().and_then(Val::i32).unwrap_or(0))
    }

    fn global(&self, name: &str) -> i32 {
        let store = &mut *self.store.borrow_mut();
        self.instance.get_global(&mut *store, name).and_then(|global| global.get(store).i32()).unwrap_or(0)
    }

    fn set_global(&mut self, name: &str, value: i32) {
        let global = self.instance.get_global(self.store.get_mut(), name).expect("the meter exports its globals");
        global.set(self.store.get_mut(), Val::I32(value)).expect("the meter's globals are mutable integers");
    }

    fn memory_len(&self) -> usize {
        self.memory.data_size(&*self.store.borrow())
    }

    fn read(&self, at: usize, bytes: &mut [u8]) {
        self.memory.read(&*self.store.borrow(), at, bytes).expect("the caller has checked the range");
    }

    fn write(&mut self, at: usize, bytes: &[u8]) {
        self.memory.write(self.store.get_mut(), at, bytes).expect("the caller has checked the range");
    }
}
