//! The health of a cluster in `run --tables`.

use crate::plugins::with_plugin;
use crate::{call_with, out};

#[test]
fn tables_say_when_the_health_changes() {
    let script = "protocol raft\nnodes a b c\nseed 1\nat 20s crash a\nat 21s crash b\nat 30s restart a\nrun 60s";
    let text = out(&call_with(&["run", "--tables", "-"], script));
    let outage =
        "\nUnavailable: No leader can be elected. A majority is 2, and only c is running. Restart a to go on.\n";
    assert_eq!((text.matches(outage).count(), text.matches("\nRecovered in ").count()), (1, 1), "{text}");
}

#[test]
fn a_plug_in_may_assess_its_cluster_and_an_error_in_that_changes_no_verdict() {
    for (body, wanted) in [
        (
            "return { status: running.length < 2 ? 'unavailable' : 'working', headline: 'Pair', why: 'It takes two.' }",
            "Unavailable: Pair. It takes two. Restart b to go on.",
        ),
        ("return { status: 'fine', headline: '', why: '' }", "unknown variant `fine`"),
        ("return true", "health must return { status, headline, why }"),
        ("throw new Error('oops')", "oops"),
    ] {
        let code = format!(
            "export default {{ name: 'toy', init: () => ({{ n: 0 }}), health(_, {{ running }}) {{ {body} }} }}"
        );
        let script = "protocol toy\nnodes a b\nat 1s crash b\nrun 2s\nexpect n a is 0\nverdict holds";
        let output = with_plugin("health", code, &["run", "--tables", "-"], script);
        assert!(output.status.success() && out(&output).contains(wanted), "{output:?}");
    }
}
