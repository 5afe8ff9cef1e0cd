//! Plug-ins that are WASI programs (`docs/wasm-plugins.md`): each node is an instance with a virtual clock and a seed.
//!
//! A node's state is still a value, the list of its inputs. The instances are a cache, which `nodes` brings to any such
//! state. All of it is behind [`Host`], so that a page's module links it only if it loads such programs.

mod answer;
mod calls;
mod claims;
mod nodes;
mod process;
mod snapshot;

use std::panic::RefUnwindSafe;
use std::sync::{Arc, Mutex};

use consensus_lab_api::node::{ClusterView, Context, Effects, Finding, NodeId, fingerprint_of};
use serde::{Deserialize, Serialize};
use wasmparser::{Parser, Payload};

use crate::description::WAKE_TIMER;
use crate::failure::Failure;
use crate::guest::{Guest, Program};
use crate::loader::Loader;
use crate::meter::meter;
use crate::plugin::{Plugin, THREADS_MAX, of_this_thread};
use crate::protocol::{Plugged, effects, node_context};
use crate::values::{Observer, State};
use claims::Claim;
pub use claims::Ledger;
use nodes::{Call, Nodes};
use process::{Image, Process, WAKE};

/// What the state of a node has besides its inputs and its view.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ProgramState {
    /// How far its clock is ahead, because its timer has fired early.
    ahead_ms: u64,
    /// The fingerprint of the rules and parameters that it was last sent.
    settings: u64,
    /// Those of its last step, and a fingerprint of all so far.
    claims: Vec<Claim>,
    pub claims_hash: u64,
    has_exited: bool,
}

/// The parts of [`Plugged`] that differ for a WASI program.
pub trait Host: Send + Sync + RefUnwindSafe {
    /// An instance that is no node, for the requests that change nothing.
    fn guest(&self) -> Result<Box<dyn Guest>, Failure>;

    fn step(
        &self,
        plugin: &Plugin,
        ctx: &Context<Plugged>,
        state: &mut State,
        request: (&str, &str),
        out: &mut Effects<Plugged>,
    ) -> Result<(), Failure>;

    fn quiet_ms(&self, plugin: &Plugin, state: &State, extensions: u32) -> Option<u32>;
    fn observe(&self, seen: &mut Observer, node: NodeId, state: &State);
    fn judge(&self, cluster: &ClusterView<'_, Plugged>, property: &str) -> Finding<Plugged>;
    fn work_us(&self) -> u64;
}

struct Programs {
    image: Arc<Image>,
    /// For each thread.
    nodes: Vec<Mutex<Nodes>>,
}

// The image never changes.
impl RefUnwindSafe for Programs {}

/// `None` if the module is an ordinary plug-in.
pub fn load(loader: &Loader, code: &[u8]) -> Result<Option<Program>, Failure> {
    let exports = Parser::new(0).parse_all(code).map_while(Result::ok).find_map(|payload| match payload {
        Payload::ExportSection(exports) => Some(exports),
        _ => None,
    });
    let names: Vec<&str> = exports.into_iter().flatten().map_while(Result::ok).map(|export| export.name).collect();
    if !names.contains(&WAKE) {
        return Ok(None);
    }
    if let Some(name) = ["lab_alloc", "lab_call"].iter().find(|name| !names.contains(name)) {
        return Err(Failure::invalid(format!("the wasm module does not export {name}")));
    }
    let (module, linkage) = meter(code, &calls::Wasi)?;
    if linkage.has_other_state {
        return Err(Failure::invalid(
            "a WASI program cannot change a table or drop a segment: snapshots would miss it",
        ));
    }
    let image = Arc::new(Image::new(loader.compile(&module)?, linkage)?);
    let nodes = (0..THREADS_MAX).map(|_| Mutex::new(Nodes::new(&image))).collect();
    Ok(Some(Program { wasi: Some(Arc::new(Programs { image, nodes })), ..Program::default() }))
}

impl Host for Programs {
    fn guest(&self) -> Result<Box<dyn Guest>, Failure> {
        let mut process = Process::new(&self.image)?;
        process.boot(0, 0).map_err(|failure| process.with_output(failure))?;
        Ok(Box::new(process))
    }

    fn step(
        &self,
        plugin: &Plugin,
        ctx: &Context<Plugged>,
        state: &mut State,
        (op, rest): (&str, &str),
        out: &mut Effects<Plugged>,
    ) -> Result<(), Failure> {
        let program = state.program.0.get_or_insert_default();
        if program.has_exited {
            return Ok(());
        }
        let (now_ms, run_seed) = ctx.clock.unwrap_or_default();
        let mut request = String::new();
        let mut seed = 0;
        if op != WAKE_TIMER {
            request = format!(r#"{{"op":"{op}","#);
            let settings = fingerprint_of(&(ctx.rules.bits, &ctx.params.values));
            if std::mem::replace(&mut program.settings, settings) != settings {
                request.extend([&*node_context(plugin, ctx), ","]);
            }
            if op == "start" {
                request += &format!(r#""seed":{},"#, fingerprint_of(&run_seed) as u32);
                seed = fingerprint_of(&(run_seed, &state.name, now_ms)) as u32;
            }
            request.extend([rest, "}"]);
        }
        let inputs = state.inputs.then(Call { at_ms: now_ms + program.ahead_ms, seed, request: &request }.write());
        let step = of_this_thread(&self.nodes).step(plugin, &state.name, &inputs)?;
        for claim in &step.claims {
            claim.check(plugin.description)?;
        }
        for effect in effects(plugin, ctx, &step.effects)? {
            out.push(effect);
        }
        if let Some((json, watched)) = &step.view {
            state.json = Arc::clone(json);
            state.watched = Arc::clone(watched);
        } else if state.watched.is_empty() {
            state.watched = "null".into();
        }
        if !step.claims.is_empty() {
            program.claims_hash = fingerprint_of(&(program.claims_hash, &step.claims));
        }
        program.claims.clone_from(&step.claims);
        state.inputs = inputs;
        program.ahead_ms = step.at_ms - now_ms;
        program.has_exited = step.has_exited;
        Ok(())
    }

    fn quiet_ms(&self, plugin: &Plugin, state: &State, extensions: u32) -> Option<u32> {
        state.program.0.as_ref().filter(|program| !program.has_exited && state.failure.is_none())?;
        of_this_thread(&self.nodes).quiet_ms(plugin, &state.name, &state.inputs, extensions as usize)
    }

    fn observe(&self, seen: &mut Observer, node: NodeId, state: &State) {
        for claim in state.program.0.iter().flat_map(|program| &program.claims) {
            seen.claims.0.get_or_insert_default().record(node, claim);
        }
    }

    fn judge(&self, cluster: &ClusterView<'_, Plugged>, property: &str) -> Finding<Plugged> {
        cluster.seen.claims.0.as_ref().map_or(Finding::Holds, |ledger| ledger.judge(cluster, property))
    }

    fn work_us(&self) -> u64 {
        of_this_thread(&self.nodes).work_us()
    }
}
