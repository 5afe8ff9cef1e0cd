//! Turns the bytes of a file into a [`Plugin`], and chooses the engine that runs it.

use std::sync::{Arc, OnceLock};

use consensus_lab_api::node::fingerprint_of;

use crate::failure::{Failure, FailureKind};
use crate::guest::Program;
use crate::limits::{MODULE_BYTES_MAX, SOURCE_BYTES_MAX};
use crate::meter::{Plain, meter};
use crate::plugin::Plugin;
use crate::runtime::{Compiled, Runtime};
use crate::source_map::{self, ReadMap, SourceMap};
use crate::text::plain;
use crate::walks::TrustedEngine;

/// The npm package whose `quickjs.wasm` is the JavaScript engine.
pub const QUICKJS_PACKAGE: &str = "quickjs-wasi@3.7.1";
/// Another build could compute other results, so it is refused.
const QUICKJS_FINGERPRINT: u64 = 0x5930_6c69_2216_898a;
const NOT_CODE: &str = "expected wasm, or JavaScript in UTF-8";

type ReadEngine = Box<dyn Fn() -> Result<Vec<u8>, String> + Send + Sync>;

/// Loads plug-ins. It prepares the JavaScript engine once, when the first one needs it.
pub struct Loader {
    runtime: Box<dyn Runtime>,
    /// `None` if JavaScript runs in the linked engine.
    read_engine: Option<ReadEngine>,
    engine: OnceLock<Result<Arc<dyn Compiled>, Failure>>,
    trusted: Option<TrustedEngine>,
}

impl Loader {
    /// `read_engine` returns the file `quickjs.wasm` of [`QUICKJS_PACKAGE`], or says why it cannot.
    pub fn new(
        runtime: impl Runtime + 'static,
        read_engine: impl Fn() -> Result<Vec<u8>, String> + Send + Sync + 'static,
    ) -> Self {
        Self::bare(Box::new(runtime), Some(Box::new(read_engine)))
    }

    fn bare(runtime: Box<dyn Runtime>, read_engine: Option<ReadEngine>) -> Self {
        Self { runtime, read_engine, engine: OnceLock::new(), trusted: None }
    }

    /// A loader that needs no file: it runs JavaScript in the QuickJS that is linked into this crate.
    #[cfg(not(target_arch = "wasm32"))]
    pub fn with_linked_engine(runtime: impl Runtime + 'static) -> Self {
        Self::bare(Box::new(runtime), None)
    }

    /// A loader for a host that has compiled the [`metered_engine`] itself, to share it between threads.
    pub fn with_engine(runtime: impl Runtime + 'static, engine: Arc<dyn Compiled>) -> Self {
        let read_engine: ReadEngine = Box::new(|| unreachable!("the engine is set"));
        Self { engine: OnceLock::from(Ok(engine)), ..Self::bare(Box::new(runtime), Some(read_engine)) }
    }

    /// Lets random walks run JavaScript outside the sandbox. Only the user can decide that.
    #[must_use]
    pub fn with_trusted_engine(self, engine: TrustedEngine) -> Self {
        Self { trusted: Some(engine), ..self }
    }

    /// Loads a wasm module, or the source of a JavaScript module in UTF-8.
    ///
    /// # Errors
    /// The code is too large or invalid, fails while it starts, or has an invalid description.
    pub fn load(&self, code: &[u8]) -> Result<Arc<Plugin>, Failure> {
        self.load_with(code, None)
    }

    /// Like [`load`](Self::load). If the code names a source map, failures and explanations have the lines of that.
    pub fn load_mapped(&self, code: &[u8], read: ReadMap<'_>) -> Result<Arc<Plugin>, Failure> {
        let source = str::from_utf8(code).ok().filter(|source| !source.starts_with('\0'));
        let Some((code, address)) = source.and_then(source_map::split) else { return self.load(code) };
        match SourceMap::read(address, read) {
            Ok(map) => self.load_with(code.as_bytes(), Some(Arc::new(map))),
            Err(why) => self.load(code.as_bytes()).inspect(|plugin| {
                plugin
                    .warn(plain(&format!("lines are those of the bundle, since its source map cannot be used: {why}")));
            }),
        }
    }

    fn load_with(&self, code: &[u8], map: Option<Arc<SourceMap>>) -> Result<Arc<Plugin>, Failure> {
        let is_wasm = code.starts_with(b"\0asm");
        let bytes_max = if is_wasm { MODULE_BYTES_MAX } else { SOURCE_BYTES_MAX };
        if code.len() > bytes_max {
            return Err(Failure::invalid(format!("the plug-in is larger than {} KiB", bytes_max >> 10)));
        }
        let wasi = if is_wasm { crate::wasi::load(self, code)? } else { None };
        let program = if let Some(program) = wasi {
            program
        } else if is_wasm {
            let (module, linkage) = meter(code, &Plain)?;
            Program { module: Some(self.compile(&module)?), linkage: Arc::new(linkage), ..Program::default() }
        } else {
            let source = str::from_utf8(code).map_err(|_| Failure::invalid(NOT_CODE))?;
            let compiled = |read| self.engine.get_or_init(|| self.compile_engine(read)).clone();
            let module = self.read_engine.as_ref().map(compiled).transpose()?;
            Program {
                module,
                source: Some(source.into()),
                map: map.clone(),
                trusted: self.trusted,
                ..Program::default()
            }
        };
        let source = if is_wasm { "" } else { str::from_utf8(code).unwrap_or_default() };
        Plugin::new(fingerprint_of(code), program).map_err(|failure| Failure { map, ..with_advice(failure, source) })
    }

    pub(crate) fn compile(&self, module: &[u8]) -> Result<Arc<dyn Compiled>, Failure> {
        self.runtime.compile(module).map_err(|error| Failure::invalid(format!("invalid wasm module: {error}")))
    }

    fn compile_engine(&self, read: &ReadEngine) -> Result<Arc<dyn Compiled>, Failure> {
        let engine = read().map_err(|error| Failure::new(FailureKind::Engine, error))?;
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
    meter(engine, &Plain).map(|(module, _)| module)
}

/// Adds what to do if a source has failed to load because it is TypeScript or has imports.
fn with_advice(failure: Failure, source: &str) -> Failure {
    const TYPED_STARTS: [&str; 6] =
        ["interface ", "type ", "enum ", "export interface ", "export type ", "import type "];
    const TYPED_PARTS: [&str; 10] = [
        ": string",
        ": number",
        ": boolean",
        ": any",
        ": void",
        ": Context",
        ": State",
        ": Protocol",
        " satisfies ",
        " as const",
    ];
    let lines = || source.lines().map(str::trim_start).zip(1..).filter(|(line, _)| !line.starts_with(['/', '*']));
    let is_typed = |line: &str| {
        TYPED_STARTS.iter().any(|start| line.starts_with(start)) || TYPED_PARTS.iter().any(|part| line.contains(part))
    };
    let import = lines().find(|(line, _)| line.starts_with("import ") || line.starts_with("import{"));
    let has_imports = failure.message.starts_with("ReferenceError: could not load module");
    let is_syntax = failure.message.starts_with("SyntaxError");
    let (cause, line) = if has_imports {
        ("a plug-in cannot import here. Test it".to_owned(), import.map(|(_, line)| line))
    } else if is_syntax && lines().any(|(line, _)| is_typed(line)) {
        (format!("{}. If this is TypeScript, test it as a .ts file", failure.message), failure.line)
    } else {
        return failure;
    };
    let message = format!(
        "{cause} with “npx consensus-lab”, or bundle it first: \
         npx esbuild FILE --bundle --format=esm --sourcemap=inline --outfile=plugin.js"
    );
    Failure { line, has_imports, ..Failure::new(failure.kind, message) }
}
