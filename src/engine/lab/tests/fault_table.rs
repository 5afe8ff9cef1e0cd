//! Checks each row of the table of faults against the parser, the simulator and the phrases.

use crate::erased::Erased;
use crate::lab::actions::describe_action;
use crate::scenario::{play, read_line, write_action};
use crate::system_model::FaultKind;
use crate::testing::read;
use crate::world::{Action, Intervention};

/// A line for each kind of fault. Their repairs are the remaining kinds.
const LINES: [&str; 21] = [
    "crash a",
    "crash a losing 1 write",
    "crash a tearing a flush",
    "crash a after 2 messages",
    "pause a",
    "leave a",
    "wipe a",
    "corrupt a",
    "disk latency=50ms at a",
    "clock a 150%",
    "force no_leader at b",
    "hold no_leader at b",
    "cut a - b",
    "partition a | b c",
    "link a -> b loss=5%",
    "drop RequestVote a -> b",
    "duplicate RequestVote a -> b",
    "delay RequestVote a -> b by 1s",
    "drop every RequestVote a -> any",
    "rule check_quorum on",
    "chaos seed=1 for 1s",
];

#[test]
fn every_kind_has_its_line_its_phrase_and_its_repair() {
    let script = "protocol raft\nnodes a b c\nspacing 0ms\nrules ladder paper\nat 1ms force no_leader at a\nrun 1ms\n";
    let played = play::<Erased>(&read(script).expect("the script is valid"), 1).expect("it runs");
    let world = played.timeline.world();
    // No script can stall a machine.
    let mut actions = vec![Action::Stall { length_ms: 100 }];
    for line in LINES {
        let fault = read_line(world, line).expect(line);
        assert_eq!(write_action(world, &fault), line);
        let repair = fault.repair();
        assert_eq!(
            repair.as_ref().and_then(Action::fault_kind),
            fault.fault_kind().expect(line).info().repair,
            "{line}"
        );
        if let Some(repair) = &repair {
            assert_eq!(
                (fault.intervention(0), repair.intervention(0)),
                (Some(Intervention::Fault), Some(Intervention::Repair)),
                "{line}"
            );
            assert_eq!(read_line(world, &write_action(world, repair)).as_ref(), Ok(repair));
        }
        actions.extend([fault].into_iter().chain(repair));
    }
    for kind in FaultKind::ALL {
        let action = actions.iter().find(|action| action.fault_kind() == Some(*kind));
        let action = action.unwrap_or_else(|| panic!("LINES lacks {kind:?}"));
        let (_, phrase) = describe_action(action, world, world.roster());
        assert!(!phrase.template.is_empty() && !phrase.label.is_empty(), "{kind:?} has no phrase");
        assert_eq!(!kind.info().heading.is_empty(), action.intervention(0) == Some(Intervention::Fault), "{kind:?}");
    }
}
