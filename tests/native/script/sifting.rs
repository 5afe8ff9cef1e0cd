//! Lines that make no difference, and how a script calls them settings.

use consensus_lab::scenario::sift;
use expect_test::{Expect, expect};

/// Sifts a story of three whose host leaves.
fn check(lines: &str, expect: Expect) {
    let script = format!("protocol watercraft\nnodes b c d\nspacing 0ms\nat 4s leave b\n{lines}");
    let found = match sift(&script, 42) {
        Ok(diagnostics) => diagnostics.iter().map(|diagnostic| format!("{diagnostic}\n")).collect(),
        Err(diagnostic) => format!("not sifted: {diagnostic}\n"),
    };
    expect.assert_eq(&found);
}

#[test]
fn a_line_that_nobody_would_miss_is_named() {
    check("run 15s\nexpect host c d is c\nverdict holds", expect![[r#""#]]);
    check(
        "run 15s\nexpect host c d lacks e\nverdict holds",
        expect![[r#"
        Line 4: Without “at 4s leave b” nothing is different.
    "#]],
    );
    check(
        "at 6s send hello at c   # why not\nrun 15s\nexpect host c d is c\nverdict holds",
        expect![[r#"
        Line 5: Without “at 6s send hello at c” nothing is different.
    "#]],
    );
    check(
        "at 10s send hello at c\nrun 15s\nexpect host c d is c\nexpect count WC_USER c -> d is 1\nverdict holds",
        expect![[r#""#]],
    );
}

/// What was to happen to a node that never came is left out with it.
#[test]
fn an_action_on_which_others_hang_counts_for_what_they_do() {
    check(
        "at 5s spawn e through c\nat 9s crash e\nrun 15s\nexpect host c d is c\nverdict holds",
        expect![[r#"
        Line 5: Without “at 5s spawn e through c” nothing is different.
        Line 6: Without “at 9s crash e” nothing is different.
    "#]],
    );
    check(
        "at 5s spawn e through c\nat 9s crash e\nrun 15s\nexpect at 8s knows c has e\nverdict holds",
        expect![[r#"
            Line 4: Without “at 4s leave b” nothing is different.
            Line 6: Without “at 9s crash e” nothing is different.
        "#]],
    );
}

/// The planned action has to be missed where the mending rules are on, too.
#[test]
fn a_broken_scenario_is_sifted_with_what_mends_it() {
    let rules = "rules -settle_crossed_dials -redial -found_alone\n";
    let verdict = "run 15s\nexpect broken host c d is c\nverdict broken, fixed by settle_crossed_dials";
    check(
        &format!("{rules}at 6s crash d\nat 6.1s restart d\n{verdict}"),
        expect![[r#"
        Line 6: Without “at 6s crash d” nothing is different.
    "#]],
    );
}

#[test]
fn a_setting_is_called_so_in_its_line_or_above_its_part() {
    let end = "run 15s\nexpect host c d is c\nverdict holds";
    check(&format!("at 6s send hello at c  # setting\n{end}"), expect![[r#""#]]);
    check(
        &format!("# setting: what they say\nat 6s send hello at c\nat 7s send hello at d\n\n{end}"),
        expect![[r#""#]],
    );
    check(
        &format!("# setting\nat 6s send hello at c\n\nat 7s send hello at d\n{end}"),
        expect![[r#"
        Line 8: Without “at 7s send hello at d” nothing is different.
    "#]],
    );
}
