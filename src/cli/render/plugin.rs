//! Figures of plug-ins. The element carries its plug-in in a `data:` URL, so readers run the code that was checked, and
//! no site generator has to copy a file or leave source text intact.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use base64::prelude::{BASE64_STANDARD, Engine};
use consensus_lab_engine::scenario::Diagnostic;

use super::super::files::decode;
use super::super::system::cannot_read;
use super::source_maps::without_source_maps;
use super::{Context, Plugins};

const ADVICE: &str = "If it is a plug-in, give the block the option plugin=FILE.";

/// The protocols that the blocks of a document can name.
pub struct Protocols<'p> {
    pub plugins: &'p dyn Plugins,
    /// For blocks without `plugin=`.
    default: Context,
    /// Each file has a registry of its own, so a document can show several versions of one protocol.
    by_file: BTreeMap<PathBuf, Result<Context, String>>,
}

impl<'p> Protocols<'p> {
    pub fn new(cx: &Context, plugins: &'p dyn Plugins) -> Self {
        let mut default = cx.clone();
        // A program that cannot load plug-ins gives no advice about them.
        if !cx.registry.advice().is_empty() {
            default.registry = default.registry.with_advice(ADVICE);
        }
        Self { plugins, default, by_file: BTreeMap::new() }
    }

    /// The context of a block that names this plug-in, or none.
    pub fn context(&mut self, file: Option<PathBuf>) -> Result<&Context, Diagnostic> {
        let Some(file) = file else { return Ok(&self.default) };
        let built_in = &self.default.built_in;
        let loaded = self.by_file.entry(file).or_insert_with_key(|file| {
            let files = std::slice::from_ref(file);
            let registry = self.plugins.register(built_in, files)?.with_advice(ADVICE);
            Ok(Context::new(built_in).with_plugins(registry, files))
        });
        loaded.as_ref().map_err(|message| Diagnostic::plain(message.clone()))
    }
}

/// A plug-in's code as the value of the element's `plugin` attribute.
pub fn data_url(plugins: &dyn Plugins, file: &Path) -> Result<String, Diagnostic> {
    let code = plugins.bundle_of(file).map_or_else(|| fs::read(file), |bundle| Ok(bundle.into_bytes()));
    let code = code.map_err(|error| Diagnostic::plain(cannot_read(file, &error)))?;
    // A wasm module starts with a zero, and may be valid UTF-8 all the same.
    let source = decode(&code).ok().filter(|source| !source.starts_with('\0'));
    let code = source.map_or(code, |source| without_source_maps(&source).into_bytes());
    Ok(format!("data:application/octet-stream;base64,{}", BASE64_STANDARD.encode(code)))
}
