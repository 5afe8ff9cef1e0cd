//! A WASI plug-in that is neither Go nor Raft. It polls every 10 ms, and once a second prints its time and claims a
//! random number for that second. Requests make it exit, or work hard.

use std::sync::Mutex;

#[link(wasm_import_module = "wasi_snapshot_preview1")]
unsafe extern "C" {
    safe fn clock_time_get(clock: u32, precision: u64, time: &mut u64) -> u32;
    safe fn random_get(bytes: &mut u32, len: u32) -> u32;
    safe fn fd_write(descriptor: u32, vector: &[usize; 2], count: u32, written: &mut u32) -> u32;
    safe fn poll_oneoff(subscriptions: &[[u64; 6]; 2], events: &mut [u64; 8], count: u32, ready: &mut u32) -> u32;
    safe fn proc_exit(status: u32) -> !;
}

#[link(wasm_import_module = "lab")]
unsafe extern "C" {
    safe fn output(buffer: *mut u8, len: u32);
}

const DESCRIPTION: &str = r#"{"interface":1,"wasi":true,"name":"poller","requests":[{"line":"quit"},{"line":"work"}],
    "properties":[{"id":"same_draw","claimed":true}]}"#;

/// Enough for the native program to move a module of this size from its interpreter to its compiler.
const WORK_ROUNDS: u32 = 2_000_000;

static BUFFER: Mutex<Vec<u8>> = Mutex::new(Vec::new());
static POLLS: Mutex<u32> = Mutex::new(0);

fn print(line: &str) {
    fd_write(1, &[line.as_ptr().addr(), line.len()], 1, &mut 0);
}

/// Subscribes to the clock and to descriptor 3.
fn wait() {
    poll_oneoff(&[[0, 0, 1, 10_000_000, 0, 0], [1, 1, 3, 0, 0, 0]], &mut [0; 8], 2, &mut 0);
}

fn keep(bytes: Vec<u8>) -> *mut u8 {
    let mut buffer = BUFFER.lock().unwrap();
    *buffer = bytes;
    buffer.as_mut_ptr()
}

fn answer(json: &str) -> *mut u8 {
    keep([&(json.len() as u32).to_le_bytes(), json.as_bytes()].concat())
}

#[unsafe(no_mangle)]
extern "C" fn lab_alloc(len: usize) -> *mut u8 {
    keep(vec![0; len])
}

#[unsafe(no_mangle)]
extern "C" fn lab_call(_: u32, _: u32) -> *mut u8 {
    let request = String::from_utf8(BUFFER.lock().unwrap().clone()).unwrap();
    answer(match request.split('"').nth(3).unwrap() {
        "describe" => DESCRIPTION,
        "show" => r#"{"cells":[]}"#,
        "start" => {
            output(vec![0; 64].leak().as_mut_ptr(), 64);
            wait();
            r#"{"state":0,"effects":[]}"#
        }
        "step" if request.contains("work") => {
            (0..WORK_ROUNDS).for_each(|round| _ = std::hint::black_box(round));
            wait();
            r#"{"state":0,"effects":[]}"#
        }
        "step" => {
            print(&("-".repeat(100) + "last words"));
            proc_exit(1)
        }
        _ => "{}",
    })
}

#[unsafe(no_mangle)]
extern "C" fn lab_wake() -> *mut u8 {
    let (mut polls, mut now_ns, mut drawn) = (POLLS.lock().unwrap(), 0, 0);
    *polls += 1;
    wait();
    if *polls % 100 != 0 {
        return std::ptr::null_mut();
    }
    clock_time_get(0, 0, &mut now_ns);
    random_get(&mut drawn, 4);
    print(&format!("\x1b[31m{} ms\x1b[0m, drew {drawn}\n", now_ns / 1_000_000 % 86_400_000));
    let claim = format!(r#"{{"property":"same_draw","key":"{polls}","value":"{drawn}","text":"drew {drawn}"}}"#);
    answer(&format!(r#"{{"state":{polls},"effects":[],"claims":[{claim}]}}"#))
}
