//! Running code: a request goes in as JSON, and an answer comes out. A wasm plug-in exports that call itself; for
//! JavaScript, QuickJS runs the prelude and the author's module.

use std::sync::Arc;

use crate::failure::{Failure, FailureKind};
use crate::limits::{ANSWER_BYTES_MAX, FUEL_MAX, LOAD_FUEL_PER_BYTE, SOURCE_BYTES_MAX};
use crate::meter::{self, Linkage};
use crate::runtime::{Compiled, Instance};
use crate::source_map::SourceMap;
use crate::walks::TrustedEngine;
use crate::wasi::Host;
use crate::wire;

pub const PRELUDE: &str = concat!(include_str!("event-loop.js"), include_str!("prelude.js"));
const SNAPSHOT_ROOM_BYTES: i32 = 256 << 10;
const EVAL_MODULE: i32 = 1;
const PROMISE_FULFILLED: i32 = 1;
/// When a promise is rejected, QuickJS calls its third import, `host_promise_rejection`.
const CALLED_REJECTION_IMPORT: i32 = meter::CALLED_IMPORT + 2;

/// What a guest is started from.
#[derive(Clone, Default)]
pub struct Program {
    /// `None` for JavaScript in the linked engine.
    pub module: Option<Arc<dyn Compiled>>,
    pub source: Option<Box<str>>,
    pub map: Option<Arc<SourceMap>>,
    /// JavaScript that runs before the prelude; empty except in an inspector, a rehearsal or a walker.
    pub extension: &'static str,
    /// Where random walks run instead of in the sandbox.
    pub trusted: Option<TrustedEngine>,
    pub linkage: Arc<Linkage>,
    /// The host of a WASI program, which has its module.
    pub wasi: Option<Arc<dyn Host>>,
}

impl Program {
    pub fn start(&self) -> Result<Box<dyn Guest>, Failure> {
        if let Some(host) = &self.wasi {
            return host.guest();
        }
        match (&self.module, &self.source) {
            (Some(module), _) => Ok(Box::new(WasmGuest::start(&**module, self)?)),
            #[cfg(not(target_arch = "wasm32"))]
            (None, Some(source)) => Ok(Box::new(crate::native_script::NativeScript::start(source, self.extension)?)),
            _ => unreachable!("the loader gives any other program a module"),
        }
    }
}

/// A running program. After a call has returned an error, it must be dropped.
pub trait Guest: Send {
    /// Answers a request, with this share of the usual fuel.
    fn call(&mut self, request: &str, fuel_percent: u32) -> Result<String, Failure>;

    /// Whether it is a command, whose set-up the lab does not run.
    fn has_only_start(&self) -> bool {
        false
    }

    /// Whether JavaScript has queued the callback of a promise.
    fn has_pending_job(&mut self) -> bool {
        false
    }

    /// A copy of its memory; `None` if its engine cannot make one.
    fn snapshot(&mut self) -> Result<Option<Vec<u8>>, Failure> {
        Ok(None)
    }

    /// Goes back to the last snapshot, if that is possible.
    fn restore(&mut self, _snapshot: &[u8]) -> bool {
        false
    }
}

pub struct WasmGuest {
    pub instance: Box<dyn Instance>,
    /// For JavaScript: the handles of the prelude's function and of `undefined`.
    script: Option<(i32, i32)>,
    linkage: Arc<Linkage>,
}

impl Guest for WasmGuest {
    fn call(&mut self, request: &str, fuel_percent: u32) -> Result<String, Failure> {
        self.instance.set_global(meter::FUEL, FUEL_MAX / 100 * fuel_percent as i32);
        if self.script.is_some() {
            return self.call_script(request, None);
        }
        let at = self.put("lab_alloc", request.as_bytes())?;
        let answer = self.invoke("lab_call", &[at, request.len() as i32])?;
        self.sized_text(answer)
    }

    fn has_only_start(&self) -> bool {
        self.instance.has_function("_start") && !self.instance.has_function("_initialize")
    }

    fn has_pending_job(&mut self) -> bool {
        self.script.is_some() && self.invoke("qjs_is_job_pending", &[]).is_ok_and(|is_pending| is_pending != 0)
    }

    /// The module keeps the copy of its globals. JavaScript's heap first gets room for some calls,
    /// because a memory cannot shrink again.
    fn snapshot(&mut self) -> Result<Option<Vec<u8>>, Failure> {
        if self.script.is_some() {
            let room = self.invoke("wasm_malloc", &[SNAPSHOT_ROOM_BYTES])?;
            self.invoke("wasm_free", &[room])?;
        }
        self.invoke(meter::SAVE_GLOBALS, &[])?;
        let mut memory = vec![0; self.instance.memory_len()];
        self.instance.read(0, &mut memory);
        Ok(Some(memory))
    }

    /// Fails if the memory has grown since, or a table may have changed.
    fn restore(&mut self, snapshot: &[u8]) -> bool {
        let fits = snapshot.len() == self.instance.memory_len() && !self.linkage.has_other_state;
        if fits {
            self.instance.write(0, snapshot);
        }
        fits && self.invoke(meter::RESTORE_GLOBALS, &[]).is_ok()
    }
}

impl WasmGuest {
    /// An instance in which nothing has run.
    pub fn new(module: &dyn Compiled, linkage: &Arc<Linkage>) -> Result<Self, Failure> {
        let instance = module.instantiate();
        let instance = instance.map_err(|error| Failure::invalid(format!("the wasm module cannot start: {error}")))?;
        Ok(Self { instance, script: None, linkage: Arc::clone(linkage) })
    }

    fn start(module: &dyn Compiled, program: &Program) -> Result<Self, Failure> {
        let mut guest = Self::new(module, &program.linkage)?;
        if guest.instance.has_function("_initialize") {
            guest.invoke("_initialize", &[])?;
        }
        if let Some(source) = &program.source {
            guest.load_script(source, program.extension)?;
            guest.invoke("qjs_set_promise_rejection_handler", &[1])?;
        } else if let Some(name) = ["lab_alloc", "lab_call"].iter().find(|name| !guest.instance.has_function(name)) {
            return Err(Failure::invalid(format!("the wasm module does not export {name}")));
        }
        Ok(guest)
    }

    pub fn invoke(&mut self, name: &str, args: &[i32]) -> Result<i32, Failure> {
        self.instance.set_global(meter::DEPTH, 0);
        self.instance.call(name, args).map_err(|_| self.explain_trap())
    }

    /// The engine's own message is left out, because it differs between hosts.
    fn explain_trap(&mut self) -> Failure {
        let (kind, message) = match self.instance.global(meter::REASON) {
            _ if self.instance.global(meter::FUEL) < 0 => return Failure::out_of_fuel(),
            meter::OUT_OF_STACK => return Failure::out_of_stack(),
            meter::OUT_OF_MEMORY => return Failure::out_of_memory(),
            CALLED_REJECTION_IMPORT if self.script.is_some() => return Failure::rejected_promise(),
            reason @ meter::CALLED_IMPORT.. => {
                let name = self.linkage.imports.get((reason - meter::CALLED_IMPORT) as usize);
                let import = name.map_or_else(|| "an import".to_owned(), |name| format!("the import “{name}”"));
                (FailureKind::Exception, format!("called {import}: a plug-in has none"))
            }
            _ => {
                self.instance.set_global(meter::DEPTH, 0);
                let panic = self.instance.call("lab_panic", &[]).ok().and_then(|at| self.sized_text(at).ok());
                let panic = panic.filter(|text| !text.is_empty());
                (FailureKind::Exception, panic.unwrap_or_else(|| "the wasm module trapped".to_owned()))
            }
        };
        Failure::new(kind, message)
    }

    pub fn check_range(&self, at: i32, len: usize) -> Result<usize, Failure> {
        let at = at as u32 as usize;
        let is_inside = at.checked_add(len).is_some_and(|end| end <= self.instance.memory_len());
        if is_inside { Ok(at) } else { Err(Failure::malformed("a pointer is outside the memory")) }
    }

    /// Copies bytes into a buffer that the function `allocate` provides.
    pub fn put(&mut self, allocate: &str, bytes: &[u8]) -> Result<i32, Failure> {
        let at = self.invoke(allocate, &[bytes.len() as i32])?;
        let start = self.check_range(at, bytes.len())?;
        self.instance.write(start, bytes);
        Ok(at)
    }

    fn length(&self, at: i32) -> Result<usize, Failure> {
        let mut len = [0; 4];
        self.instance.read(self.check_range(at, 4)?, &mut len);
        Ok(u32::from_le_bytes(len) as usize)
    }

    /// A text that follows its length.
    pub fn sized_text(&self, at: i32) -> Result<String, Failure> {
        self.text(at.wrapping_add(4), self.length(at)?)
    }

    fn text(&self, at: i32, len: usize) -> Result<String, Failure> {
        if len > ANSWER_BYTES_MAX {
            return Err(Failure::oversized(len));
        }
        let mut bytes = vec![0; len];
        self.instance.read(self.check_range(at, len)?, &mut bytes);
        String::from_utf8(bytes).map_err(|_| Failure::malformed("it is not UTF-8"))
    }

    fn eval(&mut self, code: &str, file: &str, flags: i32) -> Result<i32, Failure> {
        let at = self.put("wasm_malloc", format!("{code}\0{file}\0").as_bytes())?;
        let len = code.len() as i32;
        self.invoke("qjs_eval", &[at, len, at + len + 1, flags])
    }

    fn load_script(&mut self, source: &str, extension: &str) -> Result<(), Failure> {
        self.invoke("qjs_init", &[])?;
        if !extension.is_empty() {
            self.eval(extension, "extension", 0)?;
        }
        self.script = Some((self.eval(PRELUDE, "prelude", 0)?, self.invoke("qjs_get_undefined", &[])?));
        let for_source = LOAD_FUEL_PER_BYTE * source.len().min(SOURCE_BYTES_MAX) as i32;
        self.instance.set_global(meter::FUEL, FUEL_MAX + for_source);
        let promise = self.eval(source, "plugin", EVAL_MODULE)?;
        let (is_loaded, value) = if self.invoke("qjs_is_exception", &[promise])? == 0 {
            while self.invoke("qjs_is_job_pending", &[])? != 0 {
                self.invoke("qjs_execute_pending_job", &[])?;
            }
            let state = self.invoke("qjs_promise_state", &[promise])?;
            (state == PROMISE_FULFILLED, self.invoke("qjs_promise_result", &[promise])?)
        } else {
            (false, self.invoke("qjs_get_exception", &[])?)
        };
        let request = if is_loaded { r#"{"op":"load"}"# } else { r#"{"op":"throw"}"# };
        wire::parse::<wire::Loaded>(&self.call_script(request, Some(value))?).map(drop)
    }

    fn call_script(&mut self, request: &str, value: Option<i32>) -> Result<String, Failure> {
        let (function, undefined) = self.script.expect("the guest runs JavaScript");
        // One buffer holds the two arguments and then the text. Its start is reused for the answer's length.
        let buffer = self.put("wasm_malloc", &[&[0; 8], request.as_bytes(), &[0]].concat())?;
        let text = self.invoke("qjs_new_string", &[buffer + 8, request.len() as i32])?;
        let args = [text.to_le_bytes(), value.unwrap_or(undefined).to_le_bytes()];
        self.instance.write(buffer as usize, args.as_flattened());
        let result = self.invoke("qjs_call", &[function, undefined, 2, buffer])?;
        if self.invoke("qjs_is_string", &[result])? == 0 {
            return Err(Failure::unshowable());
        }
        let bytes = self.invoke("qjs_get_string_len", &[result, buffer])?;
        let answer = self.text(bytes, self.length(buffer)?)?;
        for (free, at) in
            [("qjs_free_cstring", bytes), ("qjs_free_value", result), ("qjs_free_value", text), ("wasm_free", buffer)]
        {
            self.invoke(free, &[at])?;
        }
        Ok(answer)
    }
}
