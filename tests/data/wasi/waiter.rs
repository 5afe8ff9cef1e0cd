//! A WASI plug-in with a liveness property, for the explanation of a long wait. A node takes a step every 10 ms. It is
//! ready unless its disk says that it has started before, so a restart leaves it stuck. So does a request.

use std::sync::Mutex;

#[link(wasm_import_module = "wasi_snapshot_preview1")]
unsafe extern "C" {
    safe fn poll_oneoff(subscriptions: &[[u64; 6]; 2], events: &mut [u64; 8], count: u32, ready: &mut u32) -> u32;
}

const DESCRIPTION: &str = r#"{"interface":1,"wasi":true,"name":"waiter","requests":[{"line":"jam"}],
    "properties":[{"id":"ready","withinMs":90000}]}"#;

static BUFFER: Mutex<Vec<u8>> = Mutex::new(Vec::new());
static IS_STUCK: Mutex<bool> = Mutex::new(false);

fn keep(bytes: Vec<u8>) -> *mut u8 {
    let mut buffer = BUFFER.lock().unwrap();
    *buffer = bytes;
    buffer.as_mut_ptr()
}

fn answer(json: &str) -> *mut u8 {
    keep([&(json.len() as u32).to_le_bytes(), json.as_bytes()].concat())
}

fn step(gets_stuck: bool, effects: &str) -> *mut u8 {
    let mut is_stuck = IS_STUCK.lock().unwrap();
    *is_stuck |= gets_stuck;
    poll_oneoff(&[[0, 0, 1, 10_000_000, 0, 0], [1, 1, 3, 0, 0, 0]], &mut [0; 8], 2, &mut 0);
    answer(&format!(r#"{{"state":"{}","effects":[{effects}]}}"#, if *is_stuck { "stuck" } else { "fine" }))
}

#[unsafe(no_mangle)]
extern "C" fn lab_alloc(len: usize) -> *mut u8 {
    keep(vec![0; len])
}

#[unsafe(no_mangle)]
extern "C" fn lab_call(_: u32, _: u32) -> *mut u8 {
    let request = String::from_utf8(BUFFER.lock().unwrap().clone()).unwrap();
    match request.split('"').nth(3).unwrap() {
        "describe" => answer(DESCRIPTION),
        "show" => answer(r#"{"cells":[]}"#),
        "judge" => answer(&format!(r#"{{"holds":{}}}"#, !request.contains("stuck"))),
        "start" => step(request.contains("has_started"), r#"{"save":{"has_started":true}}"#),
        _ => step(true, ""),
    }
}

#[unsafe(no_mangle)]
extern "C" fn lab_wake() -> *mut u8 {
    step(false, "")
}
