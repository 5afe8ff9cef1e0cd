//! The wall between the page and what helps while a script is typed. It is a module of its own, with the words of all
//! protocols: who only watches runs never loads it.
//!
//! What comes in: a script, and a place in it. What goes out: the shapes of `www/engine/messages.js`.

/// Exports `diagnose` and `complete`.
#[doc(hidden)]
#[macro_export]
macro_rules! export_editor {
    ($registry:expr) => {
        /// All that is wrong with a script, in which each letter with its accent is one character.
        #[wasm_bindgen(wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn diagnose(script: &str) -> Result<JsValue, JsValue> {
            tell_of_panics();
            shown(&lab::diagnose_with($registry, script))
        }

        /// What may stand at a character of a script's line, both from 1.
        #[wasm_bindgen(wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn complete(script: &str, line: u32, column: u32) -> Result<JsValue, JsValue> {
            tell_of_panics();
            shown(&lab::complete_with($registry, script, line, column))
        }
    };
}
