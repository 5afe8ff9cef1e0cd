//! The values that calls throw on bad input: a diagnostic with a `kind`, so that no caller has to read its message.

use consensus_lab_engine::lab::Diagnostic;
use consensus_lab_engine::scenario::syntax::unknown_protocol_at;
use js_sys::Array;
use wasm_bindgen::prelude::*;

use crate::Registry;
use crate::object::{set_field, shown};

/// An error of the kind `input`: an argument that is neither a script nor an action.
pub fn diagnostic(error: &Diagnostic) -> JsValue {
    with_fields(error, &[("kind", "input".into())])
}

/// An error of the kind `input`, for a request that cannot be deserialized.
pub fn invalid_request(error: serde_wasm_bindgen::Error) -> JsValue {
    let text = error.to_string();
    diagnostic(&Diagnostic::plain(format!("Invalid request: {}.", text.trim_start_matches("Error: "))))
}

/// An error of the kind `action`.
pub fn action_error(error: &Diagnostic) -> JsValue {
    with_fields(error, &[("kind", "action".into())])
}

/// An error of the kind `script`, or else `unknown-protocol`, with the name that was `found` and those `expected`.
pub fn script_error(registry: &Registry, script: &str, error: &Diagnostic) -> JsValue {
    let Some(found) = unknown_protocol_at(registry, script, error) else {
        return with_fields(error, &[("kind", "script".into())]);
    };
    let expected: Array = registry.keys().map(JsValue::from_str).collect();
    with_fields(error, &[("kind", "unknown-protocol".into()), ("found", found.into()), ("expected", expected.into())])
}

fn with_fields(error: &Diagnostic, fields: &[(&str, JsValue)]) -> JsValue {
    let object = shown(error);
    for (name, value) in fields {
        set_field(&object, name, value.clone());
    }
    object
}
