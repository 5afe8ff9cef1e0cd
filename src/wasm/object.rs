//! Conversions between Rust and JavaScript values, the clock, and the panic hook.

use std::panic;
use std::sync::Once;

use consensus_lab_engine::lab::{Diagnostic, Explainer};
use js_sys::{JSON, JsString, Object, Reflect};
use serde::{Deserialize, Serialize};
use wasm_bindgen::prelude::*;
use web_sys::console;

use crate::error::invalid_request;
pub use crate::error::{action_error, diagnostic, script_error};

/// Serializes a value to a plain JavaScript object. `None` and a number that is not finite become `null`.
///
/// It goes through JSON, so that a large card crosses the wasm boundary in one call and not in one for each field.
pub fn shown<T: Serialize>(value: &T) -> JsValue {
    let json = serde_json::to_string(value).expect("the keys of all maps for the page are strings");
    JSON::parse(&json).expect("serde_json writes valid JSON")
}

/// Deserializes a request from JavaScript.
///
/// # Errors
/// An error of the kind `input` if the value does not have the request's shape.
pub fn read_request<'de, T: Deserialize<'de>>(value: JsValue) -> Result<T, JsValue> {
    T::deserialize(serde_wasm_bindgen::Deserializer::from(value)).map_err(invalid_request)
}

/// Installs a hook that logs a panic to the console and throws it as an `Error` with its message. Otherwise the caller
/// sees only an “unreachable” trap, as when memory runs out. The core is unusable after either.
pub fn install_panic_hook() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        panic::set_hook(Box::new(|panic| {
            let text = panic.to_string();
            console::error_1(&text.as_str().into());
            wasm_bindgen::throw_str(&text);
        }));
    });
}

#[wasm_bindgen]
extern "C" {
    /// The clock of the page or worker.
    #[wasm_bindgen(thread_local_v2, js_name = performance)]
    static PERFORMANCE: web_sys::Performance;
}

pub fn now_ms() -> f64 {
    PERFORMANCE.with(web_sys::Performance::now)
}

/// Normalizes text to NFC, so that an accented letter is one character however it was typed.
pub fn composed(text: &str) -> String {
    if text.is_ascii() { text.to_owned() } else { JsString::from(text).normalize("NFC").into() }
}

pub fn whole(number: f64) -> u64 {
    // The cast saturates: NaN becomes 0, and values that are too large become `u64::MAX`.
    number as u64
}

pub fn position(number: f64) -> usize {
    usize::try_from(whole(number)).unwrap_or(usize::MAX)
}

/// An object with these fields.
pub fn object<const N: usize>(fields: [(&str, JsValue); N]) -> JsValue {
    let object = Object::new().into();
    for (name, value) in fields {
        set_field(&object, name, value);
    }
    object
}

/// Adds a field to a plain object.
pub fn set_field(object: &JsValue, name: &str, value: JsValue) {
    // Only a frozen object or a proxy can refuse.
    _ = Reflect::set(object, &name.into(), &value);
}

/// Lists the modules of a registry, each with its default script.
pub fn protocols_of(registry: &crate::Registry) -> js_sys::Array {
    let entries = registry.summaries().into_iter().map(|summary| {
        object([
            ("module", summary.module.key.into()),
            ("key", summary.module.protocol.into()),
            ("title", summary.title.into()),
            ("summary", summary.summary.into()),
            ("transport", summary.module.transport.word().into()),
            ("script", summary.script().into()),
        ])
    });
    entries.collect()
}

/// What the module for traces throws when it is given a script.
pub fn only_traces() -> JsValue {
    diagnostic(&Diagnostic::plain("This module reads traces, not scripts."))
}

/// Works on an explanation for about `slice_ms`: `undefined` until it is done, and `null` if none is in progress.
pub fn explained(work: &mut Option<Explainer>, slice_ms: f64) -> JsValue {
    const STEPS: usize = 16;
    let began_ms = now_ms();
    while let Some(explainer) = work {
        if let Some(explanation) = explainer.advance(STEPS) {
            *work = None;
            return shown(&explanation);
        }
        if now_ms() - began_ms >= slice_ms {
            return JsValue::UNDEFINED;
        }
    }
    JsValue::NULL
}
