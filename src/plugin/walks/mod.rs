//! The [`Walker`] of a JavaScript plug-in: `walker.js` in a guest of its own, or in an engine that the user trusts.
//!
//! When that engine fails, the walks go on in a sandbox, and when they fail there too often, the simulator walks instead.
//! Each such change gets a warning.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock};

use consensus_lab_api::node::{ParamSet, RuleSet};
use consensus_lab_api::system_model::FaultKind;
use consensus_lab_api::walker::{
    FRESH_VALUE, Lack, ProgressCheck, WalkCluster, WalkFrame, WalkNode, WalkStep, Walked, Walker,
};
use serde::Serialize;

use crate::description::PLUGIN_RUNS;
use crate::failure::{Failure, FailureKind};
use crate::guest::{Guest, PRELUDE, Program};
use crate::linearizability::{model_json, operation_json};
use crate::plugin::Plugin;
use crate::protocol::{Plugged, context_field, request_json};
use crate::text::plain;
use crate::values::{Code, Observer, Params, Rules, State};
use crate::wire::{self, ARRAY, joined, quoted};

/// The modules of the walker, each after those that it imports.
const MODULES: &[&str] = &[
    include_str!("rng.js"),
    include_str!("clients.js"),
    include_str!("context.js"),
    include_str!("world.js"),
    include_str!("steps.js"),
    include_str!("schedule.js"),
    include_str!("effects.js"),
    include_str!("progress.js"),
    include_str!("snapshot.js"),
    include_str!("corpus.js"),
    include_str!("strategies/final-reads.js"),
    include_str!("strategies/majority.js"),
    include_str!("strategies/rounds.js"),
    include_str!("walker.js"),
];

/// They as one script, since a guest cannot import.
static EXTENSION: LazyLock<String> = LazyLock::new(|| {
    let lines = MODULES.iter().flat_map(|module| module.lines()).filter(|line| !line.starts_with("import "));
    let code = String::from_iter(lines.flat_map(|line| [line.strip_prefix("export ").unwrap_or(line), "\n"]));
    format!("(() => {{ 'use strict';\n{code}}})();")
});

/// The moves of one call, which then takes some tens of milliseconds.
const SANDBOX_MOVES: u32 = 200;
const TRUSTED_MOVES: u32 = 4_000;
/// The most moves of each half of a progress check. Only a cluster that is stuck and keeps sending needs them all.
const SANDBOX_CHECK_MOVES: u32 = 800;
const TRUSTED_CHECK_MOVES: u32 = 3_000;
/// What a move takes in the sandbox, on the scale of [`Plugin::work_us`]. In a trusted engine it is negligible.
const MOVE_US: u64 = 14;
/// A call takes many steps, each of which may use up the usual fuel in the simulator.
const FUEL_PERCENT: u32 = 400;
/// An engine is given up after this many calls have exceeded its limits, or this many walks have differed.
const TROUBLES_MAX: u32 = 3;
/// The size of the states in one comparison.
const COMPARED_BYTES_MAX: usize = 1 << 20;

const NO_PROGRESS_CHECKS: &str =
    "a fast random walk has exceeded its limits while time passed, so only the simulator's runs check progress";

/// Sends a line of JSON to the process of `src/npm/trusted.js`, and returns its answer or the reason why there is none.
pub type TrustedEngine = fn(&str) -> Result<String, String>;

pub fn walker(plugin: &Arc<Plugin>) -> Option<Box<dyn Walker>> {
    let program = plugin.program();
    program.source.as_ref()?;
    Some(Box::new(ScriptWalker {
        plugin: Arc::clone(plugin),
        trusted: program.trusted.and_then(Claim::of),
        guest: None,
        clusters: Vec::new(),
        exhaustions: 0,
        differences: 0,
        may_check_progress: true,
        has_given_up: false,
    }))
}

struct ScriptWalker {
    plugin: Arc<Plugin>,
    /// `None` in the sandbox.
    trusted: Option<Claim>,
    /// `None` before the first call and after one that has failed.
    guest: Option<Box<dyn Guest>>,
    /// The JSON of each.
    clusters: Vec<String>,
    exhaustions: u32,
    differences: u32,
    /// False once a progress check has exceeded a limit.
    may_check_progress: bool,
    has_given_up: bool,
}

/// The trusted engine holds one guest. The short searches that `test` starts beside its own therefore use the sandbox.
struct Claim(TrustedEngine);

static IS_CLAIMED: AtomicBool = AtomicBool::new(false);

impl Claim {
    fn of(engine: TrustedEngine) -> Option<Self> {
        if IS_CLAIMED.swap(true, Ordering::Relaxed) { None } else { Some(Self(engine)) }
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        IS_CLAIMED.store(false, Ordering::Relaxed);
    }
}

struct TrustedGuest(TrustedEngine);

impl Guest for TrustedGuest {
    fn call(&mut self, request: &str, _: u32) -> Result<String, Failure> {
        self.send(&format!(r#"{{"call":{}}}"#, quoted(request)))
    }
}

impl TrustedGuest {
    fn send(&self, message: &str) -> Result<String, Failure> {
        self.0(message).map_err(|why| Failure::new(FailureKind::Engine, why))
    }
}

impl ScriptWalker {
    fn start(&self) -> Result<Box<dyn Guest>, Failure> {
        let program = Program { extension: &EXTENSION, ..Program::clone(&self.plugin.program()) };
        let mut guest = match self.trusted.as_ref().map(|claim| TrustedGuest(claim.0)) {
            None => program.start()?,
            Some(guest) => {
                let texts = [program.extension, PRELUDE, program.source.as_deref().unwrap_or_default()];
                let loaded = guest.send(&format!(r#"{{"load":{}}}"#, joined(ARRAY, texts.into_iter().map(quoted))))?;
                wire::parse::<wire::Loaded>(&loaded)?;
                Box::new(guest)
            }
        };
        let clusters = joined(ARRAY, self.clusters.iter().cloned());
        let is_copying = self.differences > 0;
        let moves = if self.trusted.is_some() { TRUSTED_CHECK_MOVES } else { SANDBOX_CHECK_MOVES };
        let begin = format!(r#"begin {{"clusters":{clusters},"isCopying":{is_copying},"checkMovesMax":{moves}}}"#);
        wire::parse::<Walked>(&guest.call(&begin, FUEL_PERCENT)?)?;
        Ok(guest)
    }

    /// If the call exceeds a limit, the result has the steps up to there.
    fn call(&mut self, request: &str) -> Option<Walked> {
        if self.has_given_up {
            return None;
        }
        let mut guest = match self.guest.take().map_or_else(|| self.start(), Ok) {
            Ok(guest) => guest,
            Err(failure) => {
                self.leave_engine(&format!("cannot start ({})", failure.message));
                return None;
            }
        };
        let mut ask = |request| guest.call(request, FUEL_PERCENT).and_then(|answer| wire::parse::<Walked>(&answer));
        let walked = match ask(request) {
            Ok(walked) => Ok(walked),
            // The guest was stopped halfway, and may answer anything. The simulator decides what its steps are worth.
            Err(failure) => ask("rescue").map_err(|_| failure),
        };
        match walked {
            Ok(walked) if walked.is_past_walk => {
                self.may_check_progress = false;
                self.plugin.warn(NO_PROGRESS_CHECKS.to_owned());
                Some(walked)
            }
            Ok(walked) if walked.is_exhausted => {
                self.exhaustions += 1;
                if self.exhaustions >= TROUBLES_MAX {
                    self.leave_engine("keep exceeding their limits");
                }
                Some(walked)
            }
            Ok(walked) => {
                self.guest = Some(guest);
                let moves = if self.trusted.is_some() { 0 } else { walked.moves };
                self.plugin.add_work_us(MOVE_US.saturating_mul(moves.min(u32::MAX.into())));
                Some(walked)
            }
            Err(failure) => {
                // No later search can show that this was harmless.
                self.plugin.fail(failure, "a random walk is taken");
                self.leave_engine("have failed");
                None
            }
        }
    }

    fn leave_engine(&mut self, why: &str) {
        self.has_given_up = self.trusted.take().is_none();
        self.guest = None;
        self.exhaustions = 0;
        self.plugin.warn(match self.has_given_up {
            true => format!("the fast random walks {why}, so the simulator takes slower ones"),
            false => format!("the random walks of --trust {why}, so they go on in the sandbox"),
        });
    }

    fn cluster_json(&self, cluster: &WalkCluster) -> String {
        let description = self.plugin.description;
        let code = Code(Some(Arc::clone(&self.plugin)));
        let mut rules = Rules::new(code.clone());
        cluster.rules.iter().enumerate().for_each(|(index, is_on)| rules.switch(index, *is_on));
        let mut params = Params::new(code.clone());
        params.founders = cluster.nodes.iter().map(|node| node.name.clone()).collect();
        for (id, value) in &cluster.params {
            // A value that cannot be read back shows when a walk is compared.
            _ = params.set(id, value);
        }
        let ctx = context_field("", &joined(ARRAY, params.founders.iter().map(|name| quoted(name))), &rules, &params);

        let words = |node: &WalkNode| joined(ARRAY, node.faults.iter().map(FaultKind::word).map(quoted));
        let node = |node: &WalkNode| format!(r#"{{"faults":{},"requests":{:?}}}"#, words(node), node.requests);
        let request = |words: &String| {
            let event = request_json(description, words).unwrap_or_else(|| "null".to_owned());
            format!(r#"{{"event":{event},"operation":{}}}"#, operation_json(&code, words))
        };
        let linearizable = description.linearizable.as_ref().and(description.properties.last()).map(|it| &*it.id);
        let is_own = |id: &&&str| **id != PLUGIN_RUNS && Some(**id) != linearizable;
        let is_checked = linearizable.is_some_and(|id| cluster.properties.contains(&id));
        format!(
            r#"{{{ctx},"nodes":{},"requests":{},"freshValue":"{FRESH_VALUE}","invariants":{},"model":{},"isOrdered":{},"lostDisksMax":{},"nowMs":{},"hasClock":{},"seed":"{}","progress":{}}}"#,
            joined(ARRAY, cluster.nodes.iter().map(node)),
            joined(ARRAY, cluster.requests.iter().map(request)),
            joined(ARRAY, cluster.properties.iter().filter(is_own).map(|id| quoted(id))),
            if is_checked { model_json(description) } else { "null".to_owned() },
            description.model.has_ordered_links,
            description.model.lost_disks_max,
            cluster.now_ms,
            description.model.has_local_clock,
            cluster.seed,
            json(&cluster.progress),
        )
    }
}

fn json(value: &(impl Serialize + ?Sized)) -> String {
    serde_json::to_string(value).expect("it is plain data")
}

fn frame_json(frame: &WalkFrame) -> String {
    let state = frame.state.as_ref().and_then(|state| state.typed::<Plugged, State>()).map_or("null", |it| &it.json);
    let seen = frame.seen.typed::<Plugged, Observer>();
    let history = seen.and_then(|seen| seen.history.as_deref().filter(|_| !seen.is_outgrown)).unwrap_or("null");
    format!(r#"{{"state":{state},"history":{history},"sent":{}}}"#, frame.sent)
}

impl Walker for ScriptWalker {
    fn add_cluster(&mut self, cluster: &WalkCluster) -> usize {
        self.guest = None;
        self.clusters.push(self.cluster_json(cluster));
        self.clusters.len() - 1
    }

    fn walk(&mut self, cluster: usize, seed: u64, wants_steps: bool, lacks: &[Lack]) -> Option<Walked> {
        let moves = if self.trusted.is_some() { TRUSTED_MOVES } else { SANDBOX_MOVES };
        let seed = [seed as u32, (seed >> 32) as u32];
        let lacks = json(if self.may_check_progress { lacks } else { &[] });
        self.call(&format!(
            r#"walk {{"cluster":{cluster},"seed":{seed:?},"moves":{moves},"wantsSteps":{wants_steps},"lacks":{lacks}}}"#
        ))
    }

    fn replay(&mut self, cluster: usize, steps: &[WalkStep], check: Option<&ProgressCheck>) -> Option<Walked> {
        self.call(&format!(r#"replay {{"cluster":{cluster},"steps":{},"check":{}}}"#, json(steps), json(&check)))
    }

    fn first_difference(&mut self, cluster: usize, steps: &[WalkStep], frames: &[WalkFrame]) -> Option<usize> {
        let mut bytes = 0;
        let frames = Vec::from_iter(frames.iter().map(frame_json).take_while(|json| {
            bytes += json.len();
            bytes <= COMPARED_BYTES_MAX
        }));
        let count = frames.len().min(steps.len());
        let (steps, frames) = (json(&steps[..count]), joined(ARRAY, frames.into_iter()));
        let equal = self.call(&format!(r#"compare {{"cluster":{cluster},"steps":{steps},"frames":{frames}}}"#))?;
        usize::try_from(equal.moves).ok().filter(|index| *index < count && !equal.is_exhausted)
    }

    fn report_difference(&mut self, place: &str) {
        self.differences += 1;
        self.guest = None;
        if self.differences == 1 {
            self.plugin.warn(format!(
                "a fast random walk differs from the simulator {place}. The walks now copy each state, which is slower. \
                 Look for an object that is in two places of a state, or also outside it"
            ));
        } else if self.differences >= TROUBLES_MAX {
            self.trusted = None;
            self.leave_engine("keep differing from the simulator");
        }
    }

    fn report_exception(&mut self, exception: &str, place: &str) {
        if self.trusted.is_none() {
            return self.report_difference(place);
        }
        self.leave_engine(&plain(&format!("throw an exception in Node.js that the sandbox does not ({exception})")));
    }

    fn is_trusted(&self) -> bool {
        self.trusted.is_some()
    }

    fn has_given_up(&self) -> bool {
        self.has_given_up
    }
}
