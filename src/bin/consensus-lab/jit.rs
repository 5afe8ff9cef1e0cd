//! The runtime for searches of wasm plug-ins: Wasmtime, which compiles them to machine code.

use std::cell::RefCell;
use std::sync::Arc;

use consensus_lab::plugin::{Compiled, Instance, Runtime};
use wasmtime::{Config, Engine, Memory, Module, Store, Val};

/// The module's own limit on its stack is reached first.
const STACK_BYTES_MAX: usize = 1 << 20;

pub struct Compiler;

impl Runtime for Compiler {
    fn compile(&self, module: &[u8]) -> Result<Arc<dyn Compiled>, String> {
        let mut config = Config::new();
        config.cranelift_nan_canonicalization(true).wasm_backtrace(false).max_wasm_stack(STACK_BYTES_MAX);
        let module = Engine::new(&config).and_then(|engine| Module::new(&engine, module));
        Ok(Arc::new(Code(module.map_err(|error| format!("{error:#}"))?)))
    }
}

struct Code(Module);

impl Compiled for Code {
    fn instantiate(&self) -> Result<Box<dyn Instance>, String> {
        let mut store = Store::new(self.0.engine(), ());
        let instance = wasmtime::Instance::new(&mut store, &self.0, &[]).map_err(|error| error.to_string())?;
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
