//! Conversions between Rust and JavaScript values, the clock, and the panic hook.

use std::panic;
use std::sync::Once;

use consensus_lab_engine::lab::{Diagnostic, Unit, WorkerCommand};
use js_sys::{JsString, Object, Reflect, Uint8Array};
use serde::Serialize;
use wasm_bindgen::prelude::*;
use web_sys::console;

/// A value as the page has it.
pub fn shown<T: Serialize>(value: &T) -> Result<JsValue, JsValue> {
    let serializer = serde_wasm_bindgen::Serializer::json_compatible();
    value.serialize(&serializer).map_err(|error| diagnostic(&Diagnostic::plain(error.to_string())))
}

/// What a call throws that was asked for something wrong.
pub fn diagnostic(diagnostic: &Diagnostic) -> JsValue {
    let serializer = serde_wasm_bindgen::Serializer::json_compatible();
    diagnostic.serialize(&serializer).unwrap_or_else(|_| JsValue::from_str(&diagnostic.message))
}

/// A panic reaches the caller as an `Error` with its text, and the console with its stack; without this he sees an
/// instruction that is “unreachable”, as he does where memory has run out. The core is of no use after either.
pub fn tell_of_panics() {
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
    /// The page’s clock, or that of a worker.
    #[wasm_bindgen(thread_local_v2, js_name = performance)]
    static PERFORMANCE: web_sys::Performance;
}

pub fn now_ms() -> f64 {
    PERFORMANCE.with(web_sys::Performance::now)
}

/// Text as people mean it: a letter with its accent is one character, however it was typed.
pub fn composed(text: &str) -> String {
    if text.is_ascii() { text.to_owned() } else { JsString::from(text).normalize("NFC").into() }
}

pub fn whole(number: f64) -> u64 {
    // Casting saturates: what is no number is 0, what is too large the largest.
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

/// Lists a registry for a page, which has no list of the protocols of a module that it loads by URL.
pub fn protocols_of(registry: &crate::Registry) -> Result<js_sys::Array, JsValue> {
    let entries = registry.cards().into_iter().map(|card| {
        object([
            ("key", card.module.protocol.into()),
            ("title", card.title.into()),
            ("summary", card.summary.into()),
            ("transport", card.module.transport.word().into()),
        ])
    });
    entries.collect()
}

/// What the module for traces throws when it is given a script.
pub fn only_traces() -> JsValue {
    diagnostic(&Diagnostic::plain("This module reads traces, not scripts."))
}
