//! The turning point is a step that the failure depends on, and the heading of its table says what is wrong there.

use consensus_lab::Registry;
use consensus_lab::scenario::read_with;
use consensus_lab_engine::lab::Explanation;
use consensus_lab_plugin::{Interpreter, Loader};

use crate::shipped::registry;

/// Each rule switches off one bug of the node that gets the request.
const RELAY: &str = "export default {
  name: 'relay',
  rules: { send_new: 'Send the new value', save_new: 'Save the new value' },
  init: (ctx, disk) => ({ value: disk?.value ?? 'old', copy: 'none' }),
  requests: {
    'put {value}'(ctx, s, { value }) {
      ctx.save({ value: ctx.rules.save_new ? value : s.value });
      ctx.broadcast('Copy', { round: 1, value: ctx.rules.send_new ? value : s.value });
      s.value = value;
    },
  },
  on: { Copy(ctx, s, { value }) { s.copy = value; } },
  invariants: { same: ([a, b]) => !a || !b || b.copy === 'none' || a.value === b.copy },
};";

fn explain(registry: &Registry, script: &str) -> Explanation {
    let scenario = read_with(registry, script, None).expect("the script is valid");
    Explanation::of(&scenario, scenario.seed.unwrap_or(1)).expect("the run fails")
}

fn of_scenario(id: &str) -> Explanation {
    let path = format!("{}/tests/scenarios/{id}.txt", env!("CARGO_MANIFEST_DIR"));
    explain(registry(), &std::fs::read_to_string(path).expect("the scenario exists"))
}

fn heading(explanation: &Explanation) -> Option<&str> {
    explanation.tables.iter().find(|table| !table.instead.is_empty()).map(|table| &*table.headline)
}

#[test]
fn the_contents_of_messages_and_of_the_disk_are_compared() {
    let plugin = Loader::with_linked_engine(Interpreter).load(RELAY.as_bytes());
    let registry = plugin.and_then(|it| it.register(Registry::new())).unwrap_or_else(|failure| panic!("{failure}"));
    for (rule, expected) in [
        ("send_new", "a sends Copy to b with “value: old” instead of “value: new”"),
        ("save_new", "a does not save its “Value” (new)"),
    ] {
        for latency in ["0ms", "50ms"] {
            let script = format!(
                "protocol relay\nnodes a b\nrules -{rule}\nat 500ms disk latency={latency}\n\
                 at 1s put new at a\nat 2s crash a\nat 3s restart a\nrun 4s\n"
            );
            assert_eq!(heading(&explain(&registry, &script)), Some(expected), "{script}");
        }
    }
}

#[test]
fn the_turning_point_concerns_the_nodes_that_show_the_failure() {
    for (id, expected) in [
        ("watercraft/t-merge-register", "b does not resend its register to c"),
        ("watercraft/w-11-two-networks", "b ignores a new connection with m but should connect to m"),
        ("pocket/p-32c-9-without-4-all", "n05 does not set its timer “offer n01#1 to neighbours”"),
    ] {
        assert_eq!(heading(&of_scenario(id)), Some(expected), "{id}");
    }
}

#[test]
fn the_heading_says_what_is_wrong() {
    for (id, expected) in [
        ("raft/r-vote-once", "Aïcha votes for Jean-Pierre in term 1 but should refuse to vote"),
        ("raft/fig-8", "s1 wrongly commits x=2 at index 2"),
        ("raft/f-one-way-leader", "a does not give up leadership"),
        ("paxos/r-adopt-highest", "c proposes y instead of x in ballot 3"),
        // The rule first changes only a count that has no column.
        ("watercraft/w-26-silent-contact", "c does not give up on b as silent"),
    ] {
        assert_eq!(heading(&of_scenario(id)), Some(expected), "{id}");
    }
}

#[test]
fn a_term_that_never_rises_is_named_and_has_a_column() {
    let explanation = explain(registry(), include_str!("../data/explanations/cases/term-that-never-rises.txt"));
    assert_eq!(heading(&explanation), Some("a starts an election for term 0, but its “Term” does not change"));
    assert!(explanation.columns[..2].contains(&"term"), "{:?}", explanation.columns);
}

#[test]
fn a_step_that_only_passes_on_a_hidden_difference_is_not_blamed() {
    let explanation = of_scenario("raft/f-session-retry");
    assert_eq!((heading(&explanation), &explanation.rules[..]), (None, &["client_sessions"][..]));
}

#[test]
fn a_step_is_not_blamed_for_omitting_what_correct_code_never_does() {
    // Switched on in the middle of this run, the rules would have a follower truncate a log that is correct.
    let explanation = of_scenario("raft/a-s17-whole-logs");
    assert_eq!((heading(&explanation), &explanation.rules[..]), (None, &["incremental", "batching"][..]));
}
