//! The core in a Web Worker, where nodes run: frames match those of other hosts, and unusual numbers from JavaScript
//! are handled.
#![cfg(target_arch = "wasm32")]

#[path = "../support/trace.rs"]
mod trace;

use consensus_lab::wasm::Core;
use js_sys::Reflect;
use trace::{Nodes, trace_with};
use wasm_bindgen::JsValue;
use wasm_bindgen_test::{wasm_bindgen_test, wasm_bindgen_test_configure};

wasm_bindgen_test_configure!(run_in_dedicated_worker);

fn field(object: &JsValue, name: &str) -> JsValue {
    Reflect::get(object, &name.into()).expect("an object has fields")
}

fn text(object: &JsValue, name: &str) -> String {
    field(object, name).as_string().unwrap_or_else(|| panic!("{name} is not a string"))
}

fn number(object: &JsValue, name: &str) -> f64 {
    field(object, name).as_f64().unwrap_or_else(|| panic!("{name} is not a number"))
}

fn core(script: &str, seed: Option<&str>) -> Core {
    Core::new(script, seed.map(str::to_owned), false).unwrap_or_else(|error| panic!("{error:?}"))
}

#[wasm_bindgen_test]
fn remote_nodes_give_the_same_frames() {
    let trace = |nodes| trace_with(consensus_lab::protocol::registry(), "", nodes);
    assert_eq!(trace(Nodes::Behind), trace(Nodes::Here));
}

#[wasm_bindgen_test]
fn going_back_shows_what_was_shown_before() {
    let mut core = core("", Some("7"));
    core.run(3_000.0, 10_000.0, None).expect("the run opens");
    let last = number(&core.status(), "frames");
    assert!(last > 10.0, "only {last} frames");
    let prints: Vec<String> = [0.0, 1.0, (last / 2.0).floor(), last]
        .into_iter()
        .chain([last, (last / 2.0).floor(), 1.0, 0.0])
        .map(|frame| {
            core.seek(frame, None).expect("the frame exists");
            text(&core.frame(None, None), "fingerprint")
        })
        .collect();
    let back: Vec<&String> = prints[4..].iter().rev().collect();
    assert_eq!(prints[..4].iter().collect::<Vec<_>>(), back);
}

#[wasm_bindgen_test]
fn invalid_numbers_do_not_crash_the_core() {
    let mut core = core("", Some("7"));
    core.run(2_000.0, 1_000.0, None).expect("the run opens");
    for odd in [f64::NAN, f64::INFINITY, -1.0, 1e300] {
        core.seek(odd, None).expect("clamped to the branch");
        core.frame(Some(odd), Some(odd));
        let with_numbers = |key: &str, kind: &str| {
            let request = JsValue::from(js_sys::Object::new());
            Reflect::set(&request, &key.into(), &kind.into()).expect("an object");
            for name in ["frame", "since", "from", "count", "by", "timeMs"] {
                Reflect::set(&request, &name.into(), &odd.into()).expect("an object");
            }
            request
        };
        for view in ["over-time", "story", "messages", "marks", "caption", "health", "failure", "diagrams"] {
            core.view(with_numbers("of", view)).expect("it can be shown");
        }
        for place in ["neighbour", "time"] {
            assert!(core.locate(with_numbers("at", place)).expect("any number is clamped").is_some());
        }
    }
    assert!(core.seek(0.0, Some(99.0)).is_err(), "there is no branch 99");
}
