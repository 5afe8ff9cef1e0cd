//! The `consensus-lab` program.

#[cfg(target_os = "wasi")]
mod hosted;
#[cfg(all(feature = "jit", any(target_arch = "x86_64", target_arch = "aarch64")))]
mod jit;
#[cfg(not(target_os = "unknown"))]
mod plugins;
#[cfg(all(feature = "jit", any(target_arch = "x86_64", target_arch = "aarch64")))]
mod tiered;
#[cfg(target_os = "wasi")]
mod trusted;
#[cfg(not(target_arch = "wasm32"))]
mod watchdog;

#[cfg(not(target_arch = "wasm32"))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    let registry = consensus_lab::protocol::registry();
    #[cfg(not(target_os = "unknown"))]
    return consensus_lab_cli::run_with_plugins(registry, &plugins::Files::default());
    #[cfg(target_os = "unknown")]
    consensus_lab::cli::run(registry)
}
