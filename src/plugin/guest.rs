//! Running code: a request goes in as JSON, and an answer comes out. A wasm plug-in exports that call itself; for
//! JavaScript, QuickJS runs the prelude and the author's module.

use std::sync::{Arc, OnceLock};

use consensus_lab_api::node::fingerprint_of;

use crate::failure::{Failure, FailureKind};
use crate::limits::{ANSWER_BYTES_MAX, FUEL_MAX, MEMORY_BYTES_MAX, MODULE_BYTES_MAX, SOURCE_BYTES_MAX};
use crate::meter::{self, Linkage, meter};
use crate::plugin::Plugin;
use crate::runtime::{Compiled, Instance, Runtime};
use crate::wire;

/// The npm package whose `quickjs.wasm` is the JavaScript engine.
pub const QUICKJS_PACKAGE: &str = "quickjs-wasi@3.7.1";
/// Another build could compute other results, so it is refused.
const QUICKJS_FINGERPRINT: u64 = 0x5930_6c69_2216_898a;
const PRELUDE: &str = include_str!("prelude.js");
const SNAPSHOT_ROOM_BYTES: i32 = 256 << 10;
const EVAL_MODULE: i32 = 1;
const PROMISE_FULFILLED: i32 = 1;
const NOT_CODE: &str = "expected wasm, or JavaScript in UTF-8";

type ReadEngine = Box<dyn Fn() -> Result<Vec<u8>, String> + Send + Sync>;

/// Loads plug-ins. It prepares the JavaScript engine once, when the first one needs it.
pub struct Loader {
    runtime: Box<dyn Runtime>,
    read_engine: ReadEngine,
    engine: OnceLock<Result<Arc<dyn Compiled>, Failure>>,
}

impl Loader {
    /// `read_engine` returns the file `quickjs.wasm` of [`QUICKJS_PACKAGE`], or says why it cannot.
    pub fn new(
        runtime: impl Runtime + 'static,
        read_engine: impl Fn() -> Result<Vec<u8>, String> + Send + Sync + 'static,
    ) -> Self {
        Self { runtime: Box::new(runtime), read_engine: Box::new(read_engine), engine: OnceLock::new() }
    }

    /// A loader for a host that has compiled the [`metered_engine`] itself, to share it between threads.
    pub fn with_engine(runtime: impl Runtime + 'static, engine: Arc<dyn Compiled>) -> Self {
        Self { engine: OnceLock::from(Ok(engine)), ..Self::new(runtime, || unreachable!("the engine is set")) }
    }

    /// Loads a wasm module, or the source of a JavaScript module in UTF-8, or in UTF-16 with a byte order mark.
    ///
    /// # Errors
    /// The code is too large or invalid, fails while it starts, or has an invalid description.
    pub fn load(&self, code: &[u8]) -> Result<Arc<Plugin>, Failure> {
        let is_wasm = code.starts_with(b"\0asm");
        let recoded = from_utf16(code)?;
        let code = recoded.as_ref().map_or(code, String::as_bytes);
        let bytes_max = if is_wasm { MODULE_BYTES_MAX } else { SOURCE_BYTES_MAX };
        if code.len() > bytes_max {
            return Err(Failure::invalid(format!("the plug-in is larger than {} KiB", bytes_max >> 10)));
        }
        let program = if is_wasm {
            let (module, linkage) = meter(code)?;
            Program { module: self.compile(&module)?, source: None, linkage: Arc::new(linkage) }
        } else {
            let source = str::from_utf8(code).map_err(|_| Failure::invalid(NOT_CODE))?;
            let module = self.engine.get_or_init(|| self.compile_engine()).clone()?;
            Program { module, source: Some(source.into()), linkage: Arc::default() }
        };
        Plugin::new(fingerprint_of(code), program)
    }

    fn compile(&self, module: &[u8]) -> Result<Arc<dyn Compiled>, Failure> {
        self.runtime.compile(module).map_err(|error| Failure::invalid(format!("invalid wasm module: {error}")))
    }

    fn compile_engine(&self) -> Result<Arc<dyn Compiled>, Failure> {
        let engine = (self.read_engine)().map_err(|error| Failure::new(FailureKind::Engine, error))?;
        self.compile(&metered_engine(&engine)?)
    }
}

/// The file `quickjs.wasm` of [`QUICKJS_PACKAGE`], rewritten to enforce the limits.
///
/// # Errors
/// It is another file.
pub fn metered_engine(engine: &[u8]) -> Result<Vec<u8>, Failure> {
    if fingerprint_of(engine) != QUICKJS_FINGERPRINT {
        let message = format!("the JavaScript engine is not that of {QUICKJS_PACKAGE}");
        return Err(Failure::new(FailureKind::Engine, message));
    }
    meter(engine).map(|(module, _)| module)
}

/// The text of a file that starts with the byte order mark of UTF-16.
fn from_utf16(code: &[u8]) -> Result<Option<String>, Failure> {
    let (unit, rest): (fn([u8; 2]) -> u16, _) = match code {
        [0xff, 0xfe, rest @ ..] => (u16::from_le_bytes, rest),
        [0xfe, 0xff, rest @ ..] => (u16::from_be_bytes, rest),
        _ => return Ok(None),
    };
    let (units, odd) = rest.as_chunks();
    let text = char::decode_utf16(units.iter().copied().map(unit)).collect::<Result<String, _>>().ok();
    text.filter(|text| odd.is_empty() && !text.contains('\0')).map(Some).ok_or_else(|| Failure::invalid(NOT_CODE))
}

/// What a guest is started from.
pub struct Program {
    module: Arc<dyn Compiled>,
    source: Option<Box<str>>,
    linkage: Arc<Linkage>,
}

impl Program {
    pub fn is_script(&self) -> bool {
        self.source.is_some()
    }
}

/// A running program. After a call has returned an error, it must be dropped.
pub struct Guest {
    instance: Box<dyn Instance>,
    /// For JavaScript: the handles of the prelude's function and of `undefined`.
    script: Option<(i32, i32)>,
    linkage: Arc<Linkage>,
}

impl Guest {
    pub fn start(program: &Program) -> Result<Self, Failure> {
        let instance = program.module.instantiate();
        let instance = instance.map_err(|error| Failure::invalid(format!("the wasm module cannot start: {error}")))?;
        let mut guest = Self { instance, script: None, linkage: Arc::clone(&program.linkage) };
        if guest.instance.has_function("_initialize") {
            guest.invoke("_initialize", &[])?;
        }
        if let Some(source) = &program.source {
            guest.load_script(source)?;
        } else if let Some(name) = ["lab_alloc", "lab_call"].iter().find(|name| !guest.instance.has_function(name)) {
            return Err(Failure::invalid(format!("the wasm module does not export {name}")));
        }
        Ok(guest)
    }

    /// Answers a request, with a full tank of fuel.
    pub fn call(&mut self, request: &str) -> Result<String, Failure> {
        self.instance.set_global(meter::FUEL, FUEL_MAX);
        if self.script.is_some() {
            return self.call_script(request, None);
        }
        let at = self.put("lab_alloc", request.as_bytes())?;
        let answer = self.invoke("lab_call", &[at, request.len() as i32])?;
        self.sized_text(answer)
    }

    /// Whether it is a command, whose set-up the lab does not run.
    pub fn has_only_start(&self) -> bool {
        self.instance.has_function("_start") && !self.instance.has_function("_initialize")
    }

    /// A copy of the memory; the module keeps the copy of its globals. JavaScript's heap first gets room for some calls,
    /// because a memory cannot shrink again.
    pub fn snapshot(&mut self) -> Result<Vec<u8>, Failure> {
        if self.script.is_some() {
            let room = self.invoke("wasm_malloc", &[SNAPSHOT_ROOM_BYTES])?;
            self.invoke("wasm_free", &[room])?;
        }
        self.invoke(meter::SAVE_GLOBALS, &[])?;
        let mut memory = vec![0; self.instance.memory_len()];
        self.instance.read(0, &mut memory);
        Ok(memory)
    }

    /// Goes back to the last snapshot. Returns `false` if the memory has grown since, or a table may have changed.
    pub fn restore(&mut self, snapshot: &[u8]) -> bool {
        let fits = snapshot.len() == self.instance.memory_len() && !self.linkage.has_other_state;
        if fits {
            self.instance.write(0, snapshot);
        }
        fits && self.invoke(meter::RESTORE_GLOBALS, &[]).is_ok()
    }

    fn invoke(&mut self, name: &str, args: &[i32]) -> Result<i32, Failure> {
        self.instance.set_global(meter::DEPTH, 0);
        self.instance.call(name, args).map_err(|_| self.explain_trap())
    }

    /// The engine's own message is left out, because it differs between hosts.
    fn explain_trap(&mut self) -> Failure {
        let (kind, message) = match self.instance.global(meter::REASON) {
            _ if self.instance.global(meter::FUEL) < 0 => {
                (FailureKind::Fuel, "out of fuel: an endless loop, or too much work for one call".to_owned())
            }
            meter::OUT_OF_STACK => (FailureKind::Stack, "stack overflow: calls are nested too deeply".to_owned()),
            meter::OUT_OF_MEMORY => {
                (FailureKind::Memory, format!("out of memory: the limit is {} MiB", MEMORY_BYTES_MAX >> 20))
            }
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

    fn check_range(&self, at: i32, len: usize) -> Result<usize, Failure> {
        let at = at as u32 as usize;
        let is_inside = at.checked_add(len).is_some_and(|end| end <= self.instance.memory_len());
        if is_inside { Ok(at) } else { Err(Failure::malformed("a pointer is outside the memory")) }
    }

    /// Copies bytes into a buffer that the function `allocate` provides.
    fn put(&mut self, allocate: &str, bytes: &[u8]) -> Result<i32, Failure> {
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
    fn sized_text(&self, at: i32) -> Result<String, Failure> {
        self.text(at.wrapping_add(4), self.length(at)?)
    }

    fn text(&self, at: i32, len: usize) -> Result<String, Failure> {
        if len > ANSWER_BYTES_MAX {
            let message = format!("oversized answer: {len} bytes, and the limit is {ANSWER_BYTES_MAX}");
            return Err(Failure::new(FailureKind::Oversized, message));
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

    fn load_script(&mut self, source: &str) -> Result<(), Failure> {
        self.invoke("qjs_init", &[])?;
        self.script = Some((self.eval(PRELUDE, "prelude", 0)?, self.invoke("qjs_get_undefined", &[])?));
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
            return Err(Failure::new(FailureKind::Exception, "threw a value that cannot be shown"));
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
