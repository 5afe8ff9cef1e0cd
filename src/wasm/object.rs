//! Conversions between Rust and JavaScript values, the clock, and the panic hook.

use consensus_lab_engine::lab::Explainer;
use std::panic;
use std::sync::Once;

use consensus_lab_engine::lab::{Diagnostic, Unit, WorkerCommand};
use js_sys::{JsString, Object, Reflect, Uint8Array};
use serde::Serialize;
use wasm_bindgen::prelude::*;
use web_sys::console;

pub use crate::error::{action_error, diagnostic, script_error};

/// Serializes a value to a plain JavaScript object.
pub fn shown<T: Serialize>(value: &T) -> Result<JsValue, JsValue> {
    let serializer = serde_wasm_bindgen::Serializer::json_compatible();
    value.serialize(&serializer).map_err(|error| diagnostic(&Diagnostic::plain(error.to_string())))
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

pub fn unit_of(unit: &str) -> Unit {
    if unit == "key" { Unit::Key } else { Unit::All }
}

pub fn command(command: WorkerCommand) -> Result<JsValue, JsValue> {
    match command {
        WorkerCommand::Post { node, ticket, bytes } => object([
            ("kind", "post".into()),
            ("node", node.0.into()),
            ("ticket", ticket.into()),
            ("bytes", Uint8Array::from(&bytes[..]).into()),
        ]),
        WorkerCommand::Stop { node } => object([("kind", "stop".into()), ("node", node.0.into())]),
    }
}

/// An object with these fields.
pub fn object<const N: usize>(fields: [(&str, JsValue); N]) -> Result<JsValue, JsValue> {
    let object = Object::new();
    for (name, value) in fields {
        Reflect::set(&object, &name.into(), &value)?;
    }
    Ok(object.into())
}

/// An object with one more field.
pub fn with_field(object: JsValue, name: &str, value: JsValue) -> Result<JsValue, JsValue> {
    Reflect::set(&object, &name.into(), &value)?;
    Ok(object)
}

/// The first object, with the fields of the second too.
pub fn merged(object: JsValue, other: JsValue) -> JsValue {
    Object::assign(object.unchecked_ref::<Object>(), other.unchecked_ref::<Object>()).into()
}

/// Lists a registry for a page, which has no list of the protocols of a module that it loads by URL.
pub fn protocols_of(registry: &crate::Registry) -> Result<js_sys::Array, JsValue> {
    let entries = registry.summaries().into_iter().map(|summary| {
        object([
            ("key", summary.module.protocol.into()),
            ("title", summary.title.into()),
            ("summary", summary.summary.into()),
            ("transport", summary.module.transport.word().into()),
        ])
    });
    entries.collect()
}

/// What the module for traces throws when it is given a script.
pub fn only_traces() -> JsValue {
    diagnostic(&Diagnostic::plain("This module reads traces, not scripts."))
}

/// Works on an explanation for about `slice_ms`: `undefined` until it is done, and `null` if none is in progress.
pub fn explained(work: &mut Option<Explainer>, slice_ms: f64) -> Result<JsValue, JsValue> {
    const STEPS: usize = 16;
    let began_ms = now_ms();
    while let Some(explainer) = work {
        if let Some(explanation) = explainer.advance(STEPS) {
            *work = None;
            return shown(&explanation);
        }
        if now_ms() - began_ms >= slice_ms {
            return Ok(JsValue::UNDEFINED);
        }
    }
    Ok(JsValue::NULL)
}
