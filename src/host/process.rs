//! Runs other programs. WASI cannot, so there `src/npm/processes.js` does.

use serde::Serialize;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Program<'a> {
    pub name: &'a str,
    pub args: &'a [&'a str],
    /// Added to this program's environment.
    pub env: &'a [(&'a str, &'a str)],
    /// Whether it gets the terminal. Only a failure to start it is an error then.
    pub is_interactive: bool,
}

/// Returns the standard output, or why the program has failed.
#[cfg(not(target_os = "wasi"))]
pub fn run(program: &Program<'_>) -> Result<String, String> {
    let mut command = std::process::Command::new(program.name);
    command.args(program.args).envs(program.env.iter().copied());
    let reason = |error: std::io::Error| match error.kind() {
        std::io::ErrorKind::NotFound => "it was not found".to_owned(),
        _ => crate::system::reason(&error),
    };
    if program.is_interactive {
        return command.status().map(|_| String::new()).map_err(reason);
    }
    let output = command.output().map_err(reason)?;
    match String::from_utf8_lossy(&output.stderr).trim() {
        _ if output.status.success() => Ok(String::from_utf8_lossy(&output.stdout).into_owned()),
        "" => Err("it was stopped".to_owned()),
        why => Err(why.to_owned()),
    }
}

#[cfg(target_os = "wasi")]
#[link(wasm_import_module = "consensus_lab_processes")]
#[expect(unsafe_code, reason = "importing a function needs the keyword; the host keeps within the given buffers")]
unsafe extern "C" {
    /// Takes a [`Program`] as JSON, and returns the length of the result's JSON.
    safe fn run_program(program: *const u8, len: usize) -> usize;
    safe fn copy_result(buffer: *mut u8, len: usize);
}

#[cfg(target_os = "wasi")]
pub fn run(program: &Program<'_>) -> Result<String, String> {
    let program = crate::to_json(program);
    let mut result = vec![0; run_program(program.as_ptr(), program.len())];
    copy_result(result.as_mut_ptr(), result.len());
    serde_json::from_slice(&result).map_err(|error| error.to_string())?
}
