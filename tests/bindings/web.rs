//! The wasm boundary in a real browser: values have the types that the page expects, and runs match the native ones.

#![cfg(target_arch = "wasm32")]

use consensus_lab::node::fingerprint_of;
use consensus_lab::wasm::{Core, NodeHost, edit_script, version};
use js_sys::Reflect;
use wasm_bindgen::JsValue;
use wasm_bindgen_test::{wasm_bindgen_test, wasm_bindgen_test_configure};

wasm_bindgen_test_configure!(run_in_browser);

const SCRIPT: &str = "protocol watercraft\nnodes b c d\nseed 7\nat 2s crash b\nrun 6s\nexpect property one_host\n";

fn get(object: &JsValue, path: &str) -> JsValue {
    path.split('.').fold(object.clone(), |value, name| Reflect::get(&value, &name.into()).expect("an object"))
}

fn number(object: &JsValue, path: &str) -> f64 {
    get(object, path).as_f64().unwrap_or(f64::NAN)
}

fn word(object: &JsValue, path: &str) -> String {
    get(object, path).as_string().unwrap_or_default()
}

fn request(json: &str) -> JsValue {
    js_sys::JSON::parse(json).expect("the request is JSON")
}

/// Plays a run to its end; without workers every node is in the core.
fn played(script: &str) -> Core {
    let mut core = Core::new(script, None, false).expect("the script is valid");
    let progress = core.run(6_000.0, 1e6, None).expect("the run advances");
    assert_eq!(progress, "time");
    core
}

/// The same with every node remote, behind the byte interface.
fn played_remotely(script: &str) -> Core {
    let mut core = Core::new(script, None, true).expect("the script is valid");
    let mut hosts: Vec<Option<NodeHost>> = Vec::new();
    loop {
        let progress = core.run(6_000.0, 1e6, None).expect("the run advances");
        for command in core.commands().iter() {
            let node = number(&command, "node") as usize;
            hosts.resize_with(hosts.len().max(node + 1), || None);
            if word(&command, "kind") == "stop" {
                hosts[node] = None;
                continue;
            }
            let host = hosts[node].get_or_insert_with(|| NodeHost::new("watercraft").expect("the protocol exists"));
            let bytes = js_sys::Uint8Array::from(get(&command, "bytes")).to_vec();
            let answer = host.handle(&bytes).expect("the call is valid");
            let change =
                request(&format!(r#"{{"do": "answer", "node": {node}, "ticket": {}}}"#, number(&command, "ticket")));
            Reflect::set(&change, &"bytes".into(), &js_sys::Uint8Array::from(&answer[..])).expect("an object");
            core.change(change).expect("an answer is a change");
        }
        if progress != "waiting" {
            return core;
        }
    }
}

#[wasm_bindgen_test]
fn a_fingerprint_is_the_same_number_as_natively() {
    // The same line is in src/api/node/fingerprint.rs.
    let value = (Some(3_u16), vec!["b", "c"], [1_u64, 2]);
    assert_eq!(fingerprint_of(&value), 0x1cb9_d543_ebde_0089);
}

#[wasm_bindgen_test]
fn a_frame_has_the_shape_that_the_page_expects() {
    let mut core = played(SCRIPT);
    let setup = core.setup();
    assert_eq!(word(&setup, "version"), version());
    assert_eq!(number(&setup, "endMs"), 6_000.0);
    assert_eq!(word(&setup, "seed"), "7");
    let status = core.status();
    assert!(number(&status, "frames") > 20.0);
    core.seek(number(&status, "frames"), None).expect("the branch exists");
    let frame = core.frame(None, None);
    assert_eq!(get(&frame, "rows.length").as_f64(), Some(3.0));
    assert_eq!(word(&frame, "rows.0.status"), "crashed");
    assert_eq!(word(&frame, "rows.1.name"), "c");
    assert_eq!(word(&frame, "fingerprint").len(), 16);
    assert!(get(&frame, "rows.1.cells.0.was").is_null() || get(&frame, "rows.1.cells.0.was").is_string());
    let grid = core.view(request(&format!(r#"{{"of": "grid", "id": "{}"}}"#, word(&setup, "relations.0.id"))));
    let grid = grid.expect("the relation exists");
    assert!(get(&grid, "pairs.1.2.words").is_string(), "a pair is a plain object");
}

#[wasm_bindgen_test]
fn remote_nodes_give_the_same_run() {
    let (mut here, mut there) = (played(SCRIPT), played_remotely(SCRIPT));
    let last = number(&here.status(), "frames");
    assert_eq!(number(&there.status(), "frames"), last);
    for frame in 0..=last as u32 {
        here.seek(frame.into(), None).expect("the branch exists");
        there.seek(frame.into(), None).expect("the branch exists");
        let shown = |core: &mut Core| {
            let frame = core.frame(None, None);
            js_sys::JSON::stringify(&frame).ok().and_then(|text| text.as_string())
        };
        assert_eq!(shown(&mut here), shown(&mut there), "frame {frame}");
    }
    let notices = get(&there.status(), "notices.length").as_f64();
    assert_eq!(notices, Some(0.0));
}

#[wasm_bindgen_test]
fn bad_input_throws_an_error_and_changes_nothing() {
    for script in ["protocol nonsense\nnodes a b\n", "protocol watercraft\nnodes\n", "at -1s crash b", "\0\0"] {
        let thrown = Core::new(script, None, true).err().expect("the script is invalid");
        assert!(word(&thrown, "message").ends_with(['.', '?', '!']), "{script:?}: {}", word(&thrown, "message"));
    }
    assert!(Core::new(SCRIPT.replace("seed 7\n", "").as_str(), Some("-3".to_owned()), true).is_err());
    let mut core = played(SCRIPT);
    let before = number(&core.status(), "frames");
    for line in ["crash nobody", "cut b", "", "rule nonsense off", "crash b"] {
        core.enqueue(line, None).err().filter(|thrown| !word(thrown, "message").is_empty()).unwrap_or_else(|| {
            assert_eq!(line, "cut b", "{line:?} was taken");
            JsValue::NULL
        });
    }
    assert_eq!(number(&core.status(), "frames"), before);
    let mut host = NodeHost::new("watercraft").expect("the protocol exists");
    for bytes in [&b""[..], b"\xff\xff\xff\xff\xff", &[0; 64]] {
        _ = host.handle(bytes);
    }
    assert!(NodeHost::new("nonsense").is_err());
    assert!(core.seek(0.0, Some(9.0)).is_err());
    for view in [r#"{"of": "grid", "id": "nonsense"}"#, r#"{"of": "sheet", "id": "nonsense"}"#, r#"{"of": "nonsense"}"#]
    {
        assert!(core.view(request(view)).is_err(), "{view}");
    }
}

#[wasm_bindgen_test]
fn a_malformed_request_throws_an_input_error() {
    let mut core = played(SCRIPT);
    let malformed = r#"{"of": "marks", "at": "time", "do": "notice", "kind": "strike", "frame": "x", "last": "x"}"#;
    for json in ["null", "7", r#""text""#, malformed] {
        let errors = [
            core.view(request(json)).err(),
            core.locate(request(json)).err(),
            core.change(request(json)).err(),
            core.begin(request(json)).err(),
            core.card(request(json)).err(),
            core.tables(request(json)).err(),
            core.work(json, None, false).err(),
            edit_script(SCRIPT, vec![request(json)]).err(),
        ];
        for error in errors {
            assert_eq!(word(&error.expect(json), "kind"), "input", "{json}");
        }
    }
    let error = core.view(request(r#"{"of": "marks"}"#)).expect_err("it lacks a field");
    assert_eq!(word(&error, "message"), "Invalid request: missing field `from`.");
}

#[wasm_bindgen_test]
fn a_missing_seed_is_generated_and_reported() {
    let script = SCRIPT.replace("seed 7\n", "");
    let seed = || {
        let core = Core::new(&script, None, false).expect("the script is valid");
        let setup = core.setup();
        assert_eq!(get(&setup, "seedWasDrawn").as_bool(), Some(true));
        word(&setup, "seed")
    };
    assert_ne!((seed(), seed()), (seed(), seed()), "the random numbers must not repeat in pairs");
}

#[wasm_bindgen_test]
fn any_text_and_a_fraction_cross_the_boundary() {
    let mut core = played(SCRIPT);
    let text = "a \"b\" \\ \u{1}\n\u{2028} é 🦀";
    let change = request(r#"{"do": "notice"}"#);
    Reflect::set(&change, &"text".into(), &text.into()).expect("an object");
    core.change(change).expect("a notice is a change");
    assert_eq!(word(&core.status(), "notices.0"), text);
    let card = core.card(request(r#"{"frame": 9}"#)).expect("the other fields have defaults");
    let seat = number(&card, "ring.seats.1.x");
    assert!(seat.is_finite() && seat.fract() != 0.0, "{seat}");
}
