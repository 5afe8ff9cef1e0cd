//! Protocols behind the type-erased engine behave like the typed ones, can run side by side, and leak nothing.

use std::cell::Cell;

use consensus_lab::lab::{Lab, Limits, open, open_with};
use consensus_lab::node::{Context, Delay, Effects, Event, Protocol};
use consensus_lab::protocol::raft::Raft;
use consensus_lab::protocol::watercraft::WaterCraft;
use consensus_lab::scenario::{Scenario, measure, read, read_with};
use consensus_lab::view::{Describe, Description};
use consensus_lab::{Registry, protocol};
use consensus_lab_api::erased::Erased;
use consensus_lab_api::model::Presentation;
use consensus_lab_engine::scenario::play;
use serde::{Deserialize, Serialize};

use crate::runs::scripts;

#[test]
fn typed_and_erased_runs_end_alike() {
    fn end<P: Presentation>(scenario: &Scenario) -> impl PartialEq + std::fmt::Debug + use<P> {
        let played = play::<P>(scenario, 1).unwrap();
        (played.timeline.world().fingerprint(), played.timeline.branch().keys().to_vec(), played.outcome)
    }
    let mut compared = 0;
    for (name, script) in scripts().into_iter().step_by(5) {
        let scenario = crate::shipped::read(&script).unwrap();
        let typed = match scenario.module.key {
            "raft" => format!("{:?}", end::<Raft>(&scenario)),
            "watercraft" => format!("{:?}", end::<WaterCraft>(&scenario)),
            _ => continue,
        };
        assert_eq!(format!("{:?}", end::<Erased>(&scenario)), typed, "{name}");
        compared += 1;
    }
    assert!(compared > 20, "{compared}");
}

#[test]
fn every_module_is_found_by_its_key_and_has_its_protocol() {
    let registry = protocol::registry();
    assert_eq!(registry.summaries().iter().map(|summary| *summary.module).collect::<Vec<_>>(), protocol::MODULES);
    for module in protocol::MODULES {
        assert_eq!(registry.info(module.key).map(|info| info.key), Some(module.protocol), "{}", module.key);
    }
    assert!(registry.info("").is_none());
}

#[test]
fn every_default_script_meets_its_verdict() {
    use consensus_lab::scenario::{measure, read};
    for summary in protocol::registry().summaries() {
        let scenario = read(&summary.script()).unwrap();
        let measured = measure(&scenario, scenario.seed.unwrap_or_default()).unwrap();
        assert!(measured.is_as_declared, "{measured:#?}");
    }
}

#[test]
fn all_protocols_run_interleaved_on_one_thread() {
    let step = |lab: &mut Box<dyn Lab>| {
        lab.run(Limits { until_ms: u64::MAX, events_max: 1 }).unwrap();
        lab.frame(None)
    };
    let open_all = || {
        crate::built_in::summaries().iter().map(|summary| open(&summary.script(), Some("1"), false).unwrap()).collect()
    };
    let (mut alone, mut together): (Vec<_>, Vec<_>) = (open_all(), open_all());
    let expected: Vec<Vec<_>> = alone.iter_mut().map(|lab| (0..60).map(|_| step(lab)).collect()).collect();
    assert_eq!(expected.len(), protocol::MODULES.len());
    for frame in 0..60 {
        for (lab, expected) in together.iter_mut().zip(&expected) {
            assert_eq!(step(lab), expected[frame]);
        }
    }
}

thread_local!(static ALIVE: Cell<isize> = const { Cell::new(0) });

/// Counts its instances.
#[derive(Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Counted(u32);

impl Counted {
    fn new(number: u32) -> Self {
        ALIVE.set(ALIVE.get() + 1);
        Self(number)
    }
}

impl Clone for Counted {
    fn clone(&self) -> Self {
        Self::new(self.0)
    }
}

impl Drop for Counted {
    fn drop(&mut self) {
        ALIVE.set(ALIVE.get() - 1);
    }
}

/// Each node sends its count to all others every 100 ms. It uses every default of `Describe`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Gossip;

impl Protocol for Gossip {
    type State = Counted;
    type Durable = ();
    type Message = Counted;
    type Timer = ();
    type Request = ();
    type Applied = ();
    type Rules = ();
    type Params = ();
    type Note = Counted;
    type Observer = ();

    fn start(_: &Context<Self>, (): &(), out: &mut Effects<Self>) -> Counted {
        out.set_timer((), Delay::exactly(100));
        Counted::new(0)
    }

    fn on_event(ctx: &Context<Self>, count: &mut Counted, event: Event<Self>, out: &mut Effects<Self>) {
        if let Event::Timer(()) = event {
            count.0 += 1;
            ctx.roster.ids().filter(|node| *node != ctx.me).for_each(|node| out.send(node, count.clone()));
            out.note(count.clone());
            out.set_timer((), Delay::exactly(100));
        }
    }
}

impl Describe for Gossip {
    const DESCRIPTION: Description<Self> = Description::new("gossip");
}

#[test]
fn a_closed_run_frees_every_value_of_its_protocol() {
    let mut lab = open_with(&Registry::new().with::<Gossip>(), "", Some("1"), false).unwrap();
    lab.run(Limits { until_ms: 60_000, events_max: usize::MAX }).unwrap();
    lab.seek(20, None).unwrap();
    lab.enqueue("crash a", None).unwrap();
    lab.run(Limits { until_ms: 1_000, events_max: usize::MAX }).unwrap();
    assert!(ALIVE.get() > 3, "checkpoints hold states");
    drop(lab);
    assert_eq!(ALIVE.get(), 0);
}

#[test]
fn a_protocol_with_only_a_key_has_a_scenario_language() {
    let script = "protocol gossip\nnodes a b\nspacing 0ms\nat 250ms force timer at a\nrun 260ms\n\
        expect state a is Counted(3)\nexpect count MESSAGE b -> a is 2\nexpect count note Note at b is 2\nverdict holds";
    let registry = protocol::registry().clone().with::<Gossip>();
    let measured = measure(&read_with(&registry, script, None).unwrap(), 1).unwrap();
    assert!(measured.is_as_declared, "{}", measured.message);
    let unknown = read(script).unwrap_err().message;
    assert_eq!(unknown, "There is no protocol “gossip”: expected watercraft, raft, itchain or pocket.");
}
