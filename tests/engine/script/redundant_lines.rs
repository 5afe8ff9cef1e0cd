//! The lint for lines that do not affect the outcome, and the comments that exempt setup lines.

use crate::built_in::redundant_lines;
use expect_test::{Expect, expect};

/// Lints a three-node scenario whose host leaves.
fn check(lines: &str, expect: Expect) {
    let script = format!("protocol watercraft\nnodes b c d\nspacing 0ms\nat 4s leave b\n{lines}");
    let found = match redundant_lines(&script, 42) {
        Ok(diagnostics) => diagnostics.iter().map(|diagnostic| format!("{diagnostic}\n")).collect(),
        Err(diagnostic) => format!("not linted: {diagnostic}\n"),
    };
    expect.assert_eq(&found);
}

#[test]
fn a_redundant_line_is_reported() {
    check("run 15s\nexpect host c d is c\nverdict holds", expect![[r#""#]]);
    check(
        "run 15s\nexpect host c d lacks e\nverdict holds",
        expect![[r#"
        Line 4: Without “at 4s leave b” the outcome is the same.
    "#]],
    );
    check(
        "at 6s send hello at c   # why not\nrun 15s\nexpect host c d is c\nverdict holds",
        expect![[r#"
        Line 5: Without “at 6s send hello at c” the outcome is the same.
    "#]],
    );
    check(
        "at 10s send hello at c\nrun 15s\nexpect host c d is c\nexpect count WC_USER c -> d is 1\nverdict holds",
        expect![[r#""#]],
    );
}

/// Removing a node's start also removes the actions on that node.
#[test]
fn an_action_counts_for_the_effects_of_those_that_depend_on_it() {
    check(
        "at 5s spawn e through c\nat 9s crash e\nrun 15s\nexpect host c d is c\nverdict holds",
        expect![[r#"
        Line 5: Without “at 5s spawn e through c” the outcome is the same.
        Line 6: Without “at 9s crash e” the outcome is the same.
    "#]],
    );
    check(
        "at 5s spawn e through c\nat 9s crash e\nrun 15s\nexpect at 8s knows c has e\nverdict holds",
        expect![[r#"
            Line 4: Without “at 4s leave b” the outcome is the same.
            Line 6: Without “at 9s crash e” the outcome is the same.
        "#]],
    );
}

/// An action is also needed if it matters only with the fixing rules on.
#[test]
fn a_failing_scenario_is_also_linted_with_its_fix() {
    let rules = "rules -settle_crossed_dials -redial -found_alone\n";
    let verdict = "run 15s\nexpect broken host c d is c\nverdict broken, fixed by settle_crossed_dials";
    check(
        &format!("{rules}at 6s crash d\nat 6.1s restart d\n{verdict}"),
        expect![[r#"
        Line 6: Without “at 6s crash d” the outcome is the same.
    "#]],
    );
}

#[test]
fn a_setup_line_is_marked_inline_or_above_its_section() {
    let end = "run 15s\nexpect host c d is c\nverdict holds";
    check(&format!("at 6s send hello at c  # setting\n{end}"), expect![[r#""#]]);
    check(
        &format!("# setting: what they say\nat 6s send hello at c\nat 7s send hello at d\n\n{end}"),
        expect![[r#""#]],
    );
    check(
        &format!("# setting\nat 6s send hello at c\n\nat 7s send hello at d\n{end}"),
        expect![[r#"
        Line 8: Without “at 7s send hello at d” the outcome is the same.
    "#]],
    );
}
