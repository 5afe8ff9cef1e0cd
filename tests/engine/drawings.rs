//! Typed cells, message styles and diagrams, as the page gets them.

use consensus_lab::lab::{Lab, Limits, Unit, open};
use consensus_lab::protocol::registry;
use consensus_lab::view::{CellKind, Diagram, DiagramBody, Drawing, MessageShape};

use crate::runs::scripts;

fn played(script: &str) -> Box<dyn Lab> {
    let mut lab = open(script, Some("7"), false).expect("the script is valid");
    let until_ms = lab.setup().end_ms.expect("the script has an end") as u64;
    lab.run(Limits { until_ms, events_max: 100_000 }).expect("it runs");
    lab
}

fn scenario(name: &str) -> Box<dyn Lab> {
    played(&scripts().into_iter().find(|(path, _)| path.contains(name)).expect("the scenario exists").1)
}

fn seek_ms(lab: &mut dyn Lab, time_ms: u64) -> usize {
    let frame = lab.frame_at(time_ms, Unit::All);
    lab.seek(frame, None).expect("the branch exists");
    frame
}

/// A node's drawing in a column, and the one at frame `since` if that differs.
fn cell(lab: &mut dyn Lab, since: usize, node: usize, id: &str) -> (Option<Drawing>, Option<Drawing>) {
    let column = lab.setup().columns.iter().position(|column| column.id == id).expect("the column exists");
    let cells = lab.drawings(since).swap_remove(node).cells;
    cells.into_iter().find(|cell| cell.0 == column).map_or((None, None), |(_, now, was)| (now, was))
}

/// `x=1@2!` is a committed entry of term 2.
fn entries(drawing: Option<Drawing>) -> Vec<String> {
    let Some(Drawing::Sequence { entries, .. }) = drawing else { panic!("not a sequence: {drawing:?}") };
    let mark = |is_committed| if is_committed { "!" } else { "" };
    entries
        .iter()
        .map(|entry| format!("{}@{}{}", entry.label, entry.term.unwrap_or(0), mark(entry.is_committed)))
        .collect()
}

const RAFT: &str = "protocol raft\nnodes a b c\nspacing 0ms\nnetwork latency=10ms\nrules ladder paper\n\
    at 100ms force no_leader at a\nat 1s write x=1 to a\nat 2s crash a\nrun 2500ms\n";

#[test]
fn every_style_names_a_column_and_the_link_relation_exists() {
    let registry = registry();
    for module in registry.modules() {
        let info = registry.info(module.key).expect("the module is built in");
        for style in &info.appearance.columns {
            assert!(info.columns.iter().any(|column| column.id == style.id), "{}: {}", module.key, style.id);
        }
        let links = info.appearance.link_relation;
        assert_eq!(links.is_none(), module.key == "raft", "{}", module.key);
        assert!(links.is_none_or(|id| info.relations.iter().any(|relation| relation.id == id)), "{}", module.key);
    }
}

#[test]
fn a_candidate_has_a_tally_and_a_leader_no_timeout() {
    let mut lab = played(RAFT);
    let frame = seek_ms(lab.as_mut(), 100);
    let tally = Drawing::Tally { granted: vec!["a".to_owned()], refused: Vec::new(), voters: 3, quorum: 2 };
    assert_eq!(cell(lab.as_mut(), frame, 0, "votes"), (Some(tally), None));
    let frame = seek_ms(lab.as_mut(), 900);
    let timeouts: Vec<_> = lab.drawings(frame).into_iter().map(|row| row.timeout).collect();
    assert_eq!(timeouts, [None, Some("no_leader".to_owned()), Some("no_leader".to_owned())]);
}

#[test]
fn logs_and_messages_are_typed_over_both_transports() {
    for transport in ["direct", "sockets"] {
        let mut lab = played(&format!("{RAFT}transport {transport}\n"));
        let before = seek_ms(lab.as_mut(), 999);
        seek_ms(lab.as_mut(), 1_000);
        let (now, was) = cell(lab.as_mut(), before, 0, "log");
        assert_eq!(entries(now), ["no-op@1!", "x=1@1"], "{transport}");
        assert_eq!(entries(was), ["no-op@1!"], "{transport}");
        let (message, style) = lab.styled_messages(1).remove(0);
        assert_eq!((&*message.label, style.shape, style.term), ("x=1", MessageShape::Payload, Some(1)), "{transport}");
        assert_eq!(lab.appearance().columns[0].kind, CellKind::Role);
        assert_eq!(lab.diagrams(), []);
    }
}

#[test]
fn a_crash_leaves_the_log_as_it_was() {
    let mut lab = played(RAFT);
    let crash = seek_ms(lab.as_mut(), 2_000);
    let (now, was) = cell(lab.as_mut(), crash - 1, 0, "log");
    assert_eq!((entries(now), was), (vec!["no-op@1!".to_owned(), "x=1@1!".to_owned()], None));
    let log = lab.setup().columns.iter().position(|column| column.id == "log").expect("Raft has a log");
    let row = lab.frame(None).rows.remove(0);
    assert_eq!((row.status, row.cells[log].is_changed, &row.cells[log].was), ("crashed", false, &None));
}

#[test]
fn the_wire_shows_the_chunk_that_is_being_read() {
    let mut lab = scenario("p-08-pieces");
    let at = |lab: &mut dyn Lab, time_ms| {
        seek_ms(lab, time_ms);
        lab.diagrams()
    };
    assert_eq!(at(lab.as_mut(), 900)[0].title, "The chunk that b has read");
    assert_eq!(at(lab.as_mut(), 510)[0].note, "3 of 9 header bytes");
    let [wire, life] = <[Diagram; 2]>::try_from(at(lab.as_mut(), 805)).expect("a wire and a life cycle");
    assert_eq!((&*wire.title, &*wire.note), ("The chunk that b is reading", "14 of 20 bytes"));
    let DiagramBody::Wire { fields, pieces, .. } = wire.body else { panic!("not a wire") };
    let labels: Vec<_> = fields.iter().map(|field| &*field.label).collect();
    assert_eq!(labels, ["flags", "nonce: 0", "body length: 11", "body: 5 of 11 bytes"]);
    assert_eq!(fields[3].bytes, b"Hello World");
    let ranges: Vec<_> = pieces.iter().map(|piece| (piece.start, piece.length)).collect();
    assert_eq!(ranges, [(0, 3), (3, 6), (9, 5), (14, 6)]);
    let DiagramBody::Phases { phases, .. } = life.body else { panic!("not phases") };
    let open = phases.iter().find(|phase| phase.title == "open").expect("a socket can be open");
    assert_eq!((open.here.len(), &open.entered_ms[..]), (2, &[Some(120), Some(130)][..]));
}

#[test]
fn the_tree_shows_which_nodes_forwarded_a_broadcast() {
    let DiagramBody::Tree { nodes } = scenario("p-30-09-nodes").diagrams().remove(0).body else { panic!("not a tree") };
    let children = |name: &str| nodes.iter().filter(|node| node.parent.as_deref() == Some(name)).count();
    assert_eq!(["n01", "n04", "n07"].map(children), [4, 2, 2]);
    assert!(nodes.len() == 9 && nodes.iter().all(|node| node.is_reached));
}

#[test]
fn the_chain_and_its_phases_follow_the_first_peer_that_stores_a_block() {
    let mut lab = scenario("story-first-block");
    lab.seek(106, None).expect("the branch exists");
    let [chain, phases] = <[Diagram; 2]>::try_from(lab.diagrams()).expect("a chain and phases");
    assert_eq!((&*chain.title, &*phases.title), ("Bora’s chain", "Phases of block 2"));
    let DiagramBody::Blocks { blocks } = chain.body else { panic!("not blocks") };
    assert_eq!(blocks[2].fields[0].1, blocks[1].label);
    assert_eq!(blocks[2].fields[2].1, "alice 70, bob 30");
    let DiagramBody::Phases { phases, .. } = phases.body else { panic!("not phases") };
    assert_eq!(phases.iter().map(|phase| phase.here.len()).collect::<Vec<_>>(), [0, 0, 3, 1]);
}

/// Covers malformed streams, tampered chains, crashes and restarts.
#[test]
#[ignore = "slow: plays many runs"]
fn diagrams_do_not_depend_on_the_frames_that_were_shown_before() {
    let all = scripts().into_iter().filter(|(name, _)| name.contains("pocket/") || name.contains("itchain/"));
    for (name, script) in all.step_by(3) {
        let mut lab = played(&script);
        let last = lab.status().frames;
        let mut at = |frame| {
            lab.seek(frame, None).expect("the branch exists");
            (frame, lab.diagrams(), lab.drawings(frame / 2))
        };
        let forwards: Vec<_> = (0..=last).step_by(last / 16 + 1).map(&mut at).collect();
        for seen in forwards.iter().rev().step_by(4) {
            assert_eq!(&at(seen.0), seen, "{name}");
        }
    }
}
