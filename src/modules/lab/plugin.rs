//! Bindings that load a plug-in. An instance of the module holds one, so all that it used is freed with the instance.
//!
//! `www/runtime/plugin-runtime.js` is the other side: it runs the plug-in's own module in the host's WebAssembly.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use consensus_lab_plugin::{Compiled, Failure, Instance, Loader, Plugin, Runtime, SHIPPED, STARTER, metered_engine};
use consensus_lab_wasm::Registry;
use consensus_lab_wasm::support::*;

#[wasm_bindgen]
extern "C" {
    /// The host's wasm engine.
    #[derive(Clone)]
    #[wasm_bindgen(typescript_type = "object")]
    pub type HostRuntime;
    #[wasm_bindgen(method, catch)]
    fn compile(this: &HostRuntime, module: &[u8]) -> Result<JsValue, JsValue>;
    #[wasm_bindgen(method, catch)]
    fn instantiate(this: &HostRuntime, module: &JsValue) -> Result<HostInstance, JsValue>;

    type HostInstance;
    /// The index of an exported function or global, or -1.
    #[wasm_bindgen(method)]
    fn find(this: &HostInstance, name: &str) -> i32;
    #[wasm_bindgen(method, catch)]
    fn call(this: &HostInstance, function: i32, a: i32, b: i32, c: i32, d: i32) -> Result<i32, JsValue>;
    #[wasm_bindgen(method)]
    fn get(this: &HostInstance, global: i32) -> i32;
    #[wasm_bindgen(method)]
    fn set(this: &HostInstance, global: i32, value: i32);
    #[wasm_bindgen(method)]
    fn size(this: &HostInstance) -> usize;
    #[wasm_bindgen(method)]
    fn read(this: &HostInstance, at: usize, bytes: &mut [u8]);
    #[wasm_bindgen(method)]
    fn write(this: &HostInstance, at: usize, bytes: &[u8]);
}

fn message_of(thrown: JsValue) -> String {
    let error = thrown.dyn_into::<js_sys::Error>();
    error.map_or_else(|_| "unknown error".to_owned(), |error| error.message().into())
}

struct Browser(HostRuntime);

impl Runtime for Browser {
    fn compile(&self, module: &[u8]) -> Result<Arc<dyn Compiled>, String> {
        Ok(Arc::new(Module(self.0.clone(), self.0.compile(module).map_err(message_of)?)))
    }
}

struct Module(HostRuntime, JsValue);

impl Compiled for Module {
    fn instantiate(&self) -> Result<Box<dyn Instance>, String> {
        let host = self.0.instantiate(&self.1).map_err(message_of)?;
        Ok(Box::new(Running { host, exports: RefCell::default() }))
    }
}

struct Running {
    host: HostInstance,
    /// Passing a string to JavaScript costs more than most of the calls.
    exports: RefCell<BTreeMap<String, i32>>,
}

impl Running {
    fn export(&self, name: &str) -> i32 {
        let mut exports = self.exports.borrow_mut();
        let known = exports.get(name).copied();
        known.unwrap_or_else(|| *exports.entry(name.to_owned()).or_insert(self.host.find(name)))
    }
}

impl Instance for Running {
    fn has_function(&self, name: &str) -> bool {
        self.export(name) >= 0
    }

    fn call(&mut self, name: &str, args: &[i32]) -> Result<i32, String> {
        assert!(args.len() <= 4, "{name} has more arguments than the host passes");
        let [a, b, c, d] = std::array::from_fn(|index| args.get(index).copied().unwrap_or(0));
        self.host.call(self.export(name), a, b, c, d).map_err(message_of)
    }

    fn global(&self, name: &str) -> i32 {
        self.host.get(self.export(name))
    }

    fn set_global(&mut self, name: &str, value: i32) {
        self.host.set(self.export(name), value);
    }

    fn memory_len(&self) -> usize {
        self.host.size()
    }

    fn read(&self, at: usize, bytes: &mut [u8]) {
        self.host.read(at, bytes);
    }

    fn write(&mut self, at: usize, bytes: &[u8]) {
        self.host.write(at, bytes);
    }
}

static LOADED: OnceLock<(Arc<Plugin>, Registry)> = OnceLock::new();

/// The plug-in over each of its transports, once it is loaded.
pub fn registry() -> Option<&'static Registry> {
    LOADED.get().map(|(_, registry)| registry)
}

/// `{message, line}`, where the message includes the line and the step.
fn thrown(failure: &Failure) -> JsValue {
    let line = failure.line.map_or(JsValue::NULL, Into::into);
    object([("message", failure.to_string().into()), ("line", line)])
}

/// Checks `quickjs.wasm`, and returns the module to compile for `loadPlugin`.
#[wasm_bindgen(js_name = meterEngine)]
pub fn meter_engine(engine: &[u8]) -> Result<Vec<u8>, JsValue> {
    install_panic_hook();
    metered_engine(engine).map_err(|failure| thrown(&failure))
}

/// Loads the instance's plug-in, and returns its name. A wasm plug-in needs no `engine`.
#[wasm_bindgen(js_name = loadPlugin)]
pub fn load_plugin(runtime: HostRuntime, engine: JsValue, code: &[u8]) -> Result<String, JsValue> {
    install_panic_hook();
    let loader = Loader::with_engine(Browser(runtime.clone()), Arc::new(Module(runtime, engine)));
    let read_map = |_: &str| Err("the page reads only an inline one".to_owned());
    let loaded = loader.load_mapped(code, &read_map);
    let plugin = loaded.map_err(|failure| thrown(&failure))?;
    let registry = plugin.register(Registry::new()).map_err(|failure| thrown(&failure))?;
    let name = plugin.name().to_owned();
    LOADED.set((plugin, registry)).map_err(|_| "This instance has a plug-in already.")?;
    Ok(name)
}

/// The plug-in's first failure as `{message, line}`, or `null`.
#[wasm_bindgen(js_name = pluginFailure)]
pub fn plugin_failure() -> JsValue {
    LOADED.get().and_then(|(plugin, _)| plugin.failure()).map_or(JsValue::NULL, |failure| thrown(&failure))
}

/// The likely errors that the plug-in's calls have shown so far.
#[wasm_bindgen(js_name = pluginWarnings)]
pub fn plugin_warnings() -> Vec<String> {
    LOADED.get().map(|(plugin, _)| plugin.warnings()).unwrap_or_default()
}

/// As JSON: whether the members are fixed, and the parts of a cluster with these nodes.
#[wasm_bindgen(js_name = pluginMembers)]
pub fn plugin_members(nodes: Vec<String>) -> String {
    LOADED.get().map_or_else(|| "{}".to_owned(), |(plugin, _)| plugin.members_json(&nodes))
}

/// The names of the protocols that are shipped as plug-ins.
#[wasm_bindgen(js_name = shippedNames)]
pub fn shipped_names() -> Vec<String> {
    SHIPPED.iter().map(|(name, _)| (*name).to_owned()).collect()
}

/// The source of a shipped plug-in.
#[wasm_bindgen(js_name = shippedSource)]
pub fn shipped_source(name: &str) -> Option<String> {
    SHIPPED.iter().find(|(shipped, _)| *shipped == name).map(|(_, source)| (*source).to_owned())
}

/// The source of a small working protocol.
#[wasm_bindgen(js_name = starterSource)]
pub fn starter_source() -> String {
    STARTER.to_owned()
}
