//! Bindings for the script editor: diagnostics and completion, with the types of `www/lab/engine/messages.js`.

/// Exports `diagnose` and `complete`.
#[doc(hidden)]
#[macro_export]
macro_rules! export_editor {
    ($registry:expr) => {
        /// All errors and warnings for a script, which must be NFC-normalized.
        #[wasm_bindgen(wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn diagnose(script: &str) -> Result<JsValue, JsValue> {
            install_panic_hook();
            let registry = $registry;
            let errors = lab::diagnose_with(registry, script);
            Ok(errors.iter().map(|error| script_error(registry, script, error)).collect::<Array>().into())
        }

        /// The completions at the 1-based `line` and `column`.
        #[wasm_bindgen(wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn complete(script: &str, line: u32, column: u32) -> JsValue {
            install_panic_hook();
            shown(&lab::complete_with($registry, script, line, column))
        }
    };
}
