//! The engine of `--trust` in the WASI build: Node.js itself, through the imports of `src/npm/trusted.js`.

#[allow(unsafe_code, reason = "declares the imports, which touch only the bytes that a call names")]
#[link(wasm_import_module = "consensus_lab_trusted")]
unsafe extern "C" {
    /// Returns the length of the reply: `+` and the answer, or `-` and the reason why there is none.
    safe fn ask(message: *const u8, len: usize) -> usize;
    safe fn copy_reply(bytes: *mut u8, len: usize);
}

/// See `TrustedEngine`.
pub fn call(message: &str) -> Result<String, String> {
    let mut reply = vec![0; ask(message.as_ptr(), message.len())];
    copy_reply(reply.as_mut_ptr(), reply.len());
    let text = String::from_utf8_lossy(reply.get(1..).unwrap_or_default()).into_owned();
    if reply.starts_with(b"+") { Ok(text) } else { Err(text) }
}
