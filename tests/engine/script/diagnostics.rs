//! Invalid scripts and lines, each with its full error message, and property tests on arbitrary input.

use consensus_lab::protocol::watercraft::WaterCraft;
use consensus_lab::scenario::{Diagnostic, read};
use consensus_lab_engine::scenario::{play, read_line};
use expect_test::{Expect, expect};
use proptest::prelude::*;

use super::EVERY_WORD;

/// A diagnostic with long lists cut off, so that adding a keyword to a protocol does not change these tests.
fn shortened(diagnostic: &Diagnostic) -> String {
    let text = diagnostic.to_string();
    let Some((before, list)) = text.split_once(": expected ") else { return format!("{text}\n") };
    let (list, after) = list.split_once('.').unwrap_or((list, ""));
    let list = match list.split_once(", ") {
        Some((first, rest)) if rest.contains(", ") => format!("{first}, …"),
        _ => list.to_owned(),
    };
    format!("{before}: expected {list}.{after}\n")
}

/// Parses a script that begins with a protocol, nodes and an end.
fn check(lines: &str, expect: Expect) {
    check_script(&format!("protocol watercraft\nnodes b c d\nrun 9s\n{lines}"), expect);
}

fn check_script(script: &str, expect: Expect) {
    expect.assert_eq(&match read(script) {
        Ok(_) => "fine\n".to_owned(),
        Err(diagnostic) => shortened(&diagnostic),
    });
}

/// Plays a script that begins with a protocol, nodes and an end.
fn check_played(lines: &str, expect: Expect) {
    let scenario = read(&format!("protocol watercraft\nnodes b c d\nrun 3s\n{lines}")).expect("it reads");
    expect.assert_eq(&match play::<WaterCraft>(&scenario, 1) {
        Ok(_) => "fine\n".to_owned(),
        Err(diagnostic) => shortened(&diagnostic),
    });
}

/// Parses a line against a three-node cluster after three seconds.
fn check_line(line: &str, expect: Expect) {
    let scenario = read("protocol watercraft\nnodes b c d\nrun 3s").expect("it reads");
    let played = play::<WaterCraft>(&scenario, 1).expect("the script runs");
    expect.assert_eq(&match read_line(played.timeline.world(), line) {
        Ok(action) => format!("{action:?}\n"),
        Err(diagnostic) => shortened(&diagnostic),
    });
}

#[test]
fn a_script_with_every_keyword_is_valid() {
    check_script(
        EVERY_WORD,
        expect![[r#"
        fine
    "#]],
    );
}

#[test]
fn a_script_needs_a_protocol_that_exists() {
    check_script(
        "",
        expect![[r#"
            Line 1: The script names no protocol: add a “protocol” line with watercraft, raft, itchain or pocket.
        "#]],
    );
    check_script(
        "nodes b c",
        expect![[r#"
            Line 1: The script names no protocol: add a “protocol” line with watercraft, raft, itchain or pocket.
        "#]],
    );
    check_script(
        "protocol watercaft\nnodes b",
        expect![[r#"
            Line 1, column 10: There is no protocol “watercaft”: expected watercraft, …. Did you mean “watercraft”?
        "#]],
    );
    check_script(
        "protocol\nnodes b",
        expect![[r#"
        Line 1, column 9: Unexpected end of line after “protocol”: expected the key of a protocol.
    "#]],
    );
    check_script(
        "protocol watercraft raft\nnodes b",
        expect![[r#"
        Line 1, column 21: Remove “raft”: nothing may follow here.
    "#]],
    );
}

#[test]
fn a_script_needs_nodes_but_not_too_many() {
    check_script(
        "protocol watercraft",
        expect![[r#"
        Line 1: Which nodes? Add a line such as: nodes a b c
    "#]],
    );
    check_script(
        "protocol watercraft\nnodes",
        expect![[r#"
        Line 2, column 6: Unexpected end of line after “nodes”: expected the names of nodes.
    "#]],
    );
    check_script(
        "protocol watercraft\nnodes b |",
        expect![[r#"
        Line 2, column 9: Name at least one node: nodes a b c
    "#]],
    );
    check_script(
        "protocol watercraft\nat 1s spawn b",
        expect![[r#"
        fine
    "#]],
    );
    let many: Vec<String> = (0..1_001).map(|number| format!("n{number}")).collect();
    check_script(
        &format!("protocol watercraft\nnodes {}", many.join(" ")),
        expect![[r#"
        Line 2, column 4897: A cluster has at most 1000 nodes.
    "#]],
    );
    check_script(
        &format!("protocol watercraft\nnodes {}", many[..1_000].join(" ")),
        expect![[r#"
        fine
    "#]],
    );
}

#[test]
fn names_are_unique_and_are_not_keywords() {
    check_script(
        "protocol watercraft\nnodes b c b",
        expect![[r#"
        Line 2, column 11: There is already a node called “b”. Give the new node another name.
    "#]],
    );
    check_script(
        "protocol watercraft\nnodes b c!",
        expect![[r#"
        Line 2, column 9: “c!” cannot be a node's name: use 1 to 24 letters, digits, “-”, “_” or “'”, starting with a letter or digit.
    "#]],
    );
    check_script(
        "protocol watercraft\nnodes b everyone",
        expect![[r#"
        Line 2, column 9: “everyone” cannot be a node's name: it is a reserved word.
    "#]],
    );
    check_script(
        "protocol watercraft\nnodes Aïcha 明 Ωμέγα",
        expect![[r#"
        fine
    "#]],
    );
    check(
        "at 1s spawn c",
        expect![[r#"
        Line 4, column 13: There is already a node called “c”. Give the new node another name.
    "#]],
    );
    check(
        "at 1s spawn e through e",
        expect![[r#"
        Line 4, column 13: A node cannot join through itself.
    "#]],
    );
}

#[test]
fn a_line_starts_with_a_keyword() {
    check(
        "tilte  Hello",
        expect![[r#"
            Line 4, column 1: No line starts with “tilte”: expected title, …. Did you mean “title”?
        "#]],
    );
    check(
        "leave d",
        expect![[r#"
        Line 4, column 1: “leave” is an action: say when, like: at 4s leave d
    "#]],
    );
    check(
        "run 5s",
        expect![[r#"
        Line 4, column 1: Line 3 already sets the run.
    "#]],
    );
    check(
        "banana",
        expect![[r#"
            Line 4, column 1: No line starts with “banana”: expected title, ….
        "#]],
    );
}

#[test]
fn times_are_not_negative_and_not_too_long() {
    check(
        "at -1s leave d",
        expect![[r#"
        Line 4, column 4: “-1s” is negative: expected a time, like 4.2s, or frame and a number.
    "#]],
    );
    check(
        "at noon leave d",
        expect![[r#"
        Line 4, column 4: “noon” is not a valid time: expected a time, like 4.2s, or frame and a number.
    "#]],
    );
    check(
        "at 25h leave d",
        expect![[r#"
        Line 4: The run ends at 9s, before 90000s.
    "#]],
    );
    check(
        "at 600000min leave d",
        expect![[r#"
        Line 4, column 4: “600000min” is too long: a run lasts at most a year.
    "#]],
    );
    check(
        "spacing -5ms",
        expect![[r#"
        Line 4, column 9: “-5ms” is negative: expected a length of time, like 100ms.
    "#]],
    );
    check(
        "at 10s leave d",
        expect![[r#"
        Line 4: The run ends at 9s, before 10s.
    "#]],
    );
    check(
        "expect at 10s role b is host",
        expect![[r#"
        Line 4: The run ends at 9s, before 10s.
    "#]],
    );
    check(
        "expect from 5s until 4s role b is host",
        expect![[r#"
        Line 4, column 22: The “until” time is before the “from” time.
    "#]],
    );
    check(
        "spacing 5s",
        expect![[r#"
        Line 2: The run ends at 9s, before 10s.
    "#]],
    );
}

#[test]
fn frames_are_counted_from_one_and_named_once() {
    check(
        "at frame 0 leave d",
        expect![[r#"
        Line 4, column 10: “0” is not a frame number: expected a whole number of at least 1.
    "#]],
    );
    check(
        "at frame x leave d",
        expect![[r#"
        Line 4, column 10: “x” is not a frame number: expected a whole number of at least 1.
    "#]],
    );
    check(
        "at frame 7 leave d\nat frame 7 leave c",
        expect![[r#"
        Line 5, column 4: Another action is already scheduled at frame 7.
    "#]],
    );
}

#[test]
fn a_fault_needs_a_kind_and_a_target() {
    let mut wrong = Vec::new();
    for (line, expected) in [
        (
            "at 1s crash d loosing 2 writes",
            "Line 4, column 15: Expected losing, tearing or after, found “loosing”. Did you mean “losing”?",
        ),
        ("at 1s crash d losing 17 writes", "Line 4, column 22: “17” is not a whole number from 1 to 16."),
        ("at 1s crash d losing 0 writes", "Line 4, column 22: “0” is not a whole number from 1 to 16."),
        (
            "at 1s crash d losing 2 write's",
            "Line 4, column 24: Expected writes or flushes, found “write's”. Did you mean “writes”?",
        ),
        ("at 1s crash d tearing flush", "Line 4, column 23: Expected “a”, found “flush”."),
        ("at 1s crash d after two messages", "Line 4, column 21: “two” is not a whole number from 0 to 1000000."),
        ("at 1s restart d trough b", "Line 4, column 17: Expected “through”, found “trough”. Did you mean “through”?"),
        ("at 1s restart d through d", "Line 4, column 25: A node cannot join through itself."),
        ("at 1s corrupt d nth 0", "Line 4, column 21: “0” is not a whole number from 1 to 16."),
        (
            "at 1s disk latncy=5ms",
            "Line 4, column 12: Expected latency=TIME or default, found “latncy=5ms”. Did you mean “latency=50ms”?",
        ),
        (
            "at 1s disk latency=11min at d",
            "Line 4, column 12: “11min” is not a valid disk latency: expected up to 10min, like 50ms.",
        ),
        ("at 1s disk default on d", "Line 4, column 20: Expected “at”, found “on”."),
        ("at 1s clock d 110", "Line 4, column 15: “110” is not a valid clock speed: expected 10% to 1000%, like 110%."),
        ("at 1s clock d 5%", "Line 4, column 15: “5%” is not a valid clock speed: expected 10% to 1000%, like 110%."),
        (
            "at 1s link b -> c",
            "Line 4, column 18: Unexpected end of line after “c”: expected a network option, like id=value.",
        ),
        (
            "at 1s link b -> c losses=5%",
            "Line 4, column 19: There is no network option “losses”: expected latency, …. Did you mean “loss”?",
        ),
        (
            "at 1s link b -> c default now",
            "Line 4, column 19: There is no node “default”: expected b, c or d. The roles are: host, member, joining.",
        ),
        (
            "at 1s param step=2s by d",
            "Line 4, column 21: Expected id=value, found “by”. The id can be step, patience or host.",
        ),
        (
            "at 1s drop every WC_PONG b -> any",
            "Line 4, column 18: There is no message “WC_PONG”: expected WC_NEW, …. Did you mean “WC_PING”?",
        ),
        ("at 1s drop every WC_PING b - any", "Line 4, column 28: Expected “->”, found “-”. Did you mean “->”?"),
        ("at 1s drop WC_PING b -> any", "Line 4, column 25: There is no node “any”: expected b, c or d."),
        (
            "at 1s deliver next WC_PING b -> c",
            "Line 4, column 15: “every” and “next” work with drop, duplicate and delay, but not with deliver.",
        ),
        (
            "at 1s drop every WC_PING b -> c nth 2",
            "Line 4, column 12: “nth” cannot be combined with “every”: use “next” instead.",
        ),
        ("at 1s pass WC_PING b -> c", "Line 4, column 12: Expected “every”, found “WC_PING”."),
        (
            "at 1s chaos seed=7 crsh=4 for 2s",
            "Line 4, column 20: There is no fault “crsh”: expected crash, …. Did you mean “crash”?",
        ),
        (
            "at 1s chaos seed=x for 2s",
            "Line 4, column 13: Invalid value “x” for seed: expected a whole number, like 7.",
        ),
        (
            "at 1s chaos aim=40 for 2s",
            "Line 4, column 13: Invalid value “40” for aim: expected a whole percentage from 0% to 100%, like 40%.",
        ),
        ("at 1s chaos seed=7", "Line 4, column 19: Unexpected end of line after “seed=7”: expected “for”."),
    ] {
        let diagnostic =
            read(&format!("protocol watercraft\nnodes b c d\nrun 9s\n{line}")).expect_err("the line is invalid");
        if shortened(&diagnostic).trim_end() != expected {
            wrong.push(format!("{line}: {diagnostic}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn an_action_needs_a_kind_and_a_target() {
    check(
        "at 1s",
        expect![[r#"
        Line 4, column 6: Unexpected end of line after “1s”: expected an action, like: crash NODE.
    "#]],
    );
    check(
        "at 1s laeve d",
        expect![[r#"
            Line 4, column 7: There is no action “laeve”. Did you mean “leave”?
        "#]],
    );
    let far = read("protocol watercraft\nnodes b\nat 1s xylophone b").expect_err("there is no such action");
    assert!(far.message.starts_with("There is no action “xylophone”. All actions: spawn, leave, "), "{far}");
    check(
        "at 1s leave",
        expect![[r#"
        Line 4, column 12: Unexpected end of line after “leave”: expected a node's name.
    "#]],
    );
    check(
        "at 1s leave x",
        expect![[r#"
        Line 4, column 13: There is no node “x”: expected b, c or d.
    "#]],
    );
    check(
        "at 1s leave d c",
        expect![[r#"
        Line 4, column 15: Remove “c”: nothing may follow here.
    "#]],
    );
    check(
        "at 1s spawn e thru b",
        expect![[r#"
        Line 4, column 15: Expected “through”, found “thru”.
    "#]],
    );
    check(
        "at 1s cut b = c",
        expect![[r#"
        Line 4, column 13: Expected - (both ways) or -> (one way), found “=”.
    "#]],
    );
    check(
        "at 1s cut b - b",
        expect![[r#"
        Line 4, column 15: A link needs two different nodes.
    "#]],
    );
    check(
        "at 1s cut b -",
        expect![[r#"
        Line 4, column 14: Unexpected end of line after “-”: expected a node's name.
    "#]],
    );
    check(
        "at 1s partition b | | c",
        expect![[r#"
        Line 4, column 17: Expected groups of nodes with | between them, like: partition b c | d e
    "#]],
    );
    check(
        "at 1s partition b c | c d",
        expect![[r#"
        Line 4, column 23: c is in two groups.
    "#]],
    );
    check(
        "at 1s merge b",
        expect![[r#"
        Line 4, column 13: Remove “b”: nothing may follow here.
    "#]],
    );
}

#[test]
fn envelopes_and_timers_are_named_with_their_nodes() {
    check(
        "at 1s drop WC_PNIG b -> c",
        expect![[r#"
            Line 4, column 12: There is no message “WC_PNIG”: expected WC_NEW, …. Did you mean “WC_PING”?
        "#]],
    );
    check(
        "at 1s drop WC_PING b - c",
        expect![[r#"
        Line 4, column 22: Expected “->”, found “-”. Did you mean “->”?
    "#]],
    );
    check(
        "at 1s drop dail b -> c",
        expect![[r#"
            Line 4, column 12: There is no message “dail”: expected WC_NEW, …. Did you mean “dial”?
        "#]],
    );
    check(
        "at 1s delay WC_PING b -> c",
        expect![[r#"
        Line 4, column 27: Unexpected end of line after “c”: expected “by”.
    "#]],
    );
    check(
        "at 1s delay WC_PING b -> c by soon",
        expect![[r#"
        Line 4, column 31: “soon” is not a valid time: expected a length of time, like 2s.
    "#]],
    );
    check(
        "at 1s drop WC_PING b -> c nth 0",
        expect![[r#"
        Line 4, column 31: “0” is not a whole number of at least 1.
    "#]],
    );
    check(
        "at 1s force tick",
        expect![[r#"
        Line 4, column 17: Unexpected end of line after “tick”: expected “at”.
    "#]],
    );
    check(
        "at 1s force tick at q",
        expect![[r#"
        Line 4, column 21: There is no node “q”: expected b, c or d.
    "#]],
    );
}

#[test]
fn rules_parameters_and_options_exist() {
    check(
        "rules redial",
        expect![[r#"
            Line 4, column 7: Expected none, all, default, ladder NAME, +rule or -rule, found “redial”. Did you mean “+redial”?
        "#]],
    );
    check(
        "rules -redail",
        expect![[r#"
            Line 4, column 8: There is no rule “redail”: expected remove_silent, …. Did you mean “redial”?
        "#]],
    );
    check(
        "rules",
        expect![[r#"
            Line 4, column 6: Unexpected end of line after “rules”: expected none, ….
        "#]],
    );
    check(
        "params stepp=1s",
        expect![[r#"
        Line 4, column 8: There is no parameter “stepp”: expected step, patience or host. Did you mean “step”?
    "#]],
    );
    check(
        "params step",
        expect![[r#"
        Line 4, column 8: Expected id=value, found “step”. The id can be step, patience or host.
    "#]],
    );
    check(
        "params step=",
        expect![[r#"
            Line 4, column 13: Invalid value “” for step: expected a duration from 10ms to 60s.
        "#]],
    );
    check(
        "params host=oldst",
        expect![[r#"
            Line 4, column 13: Invalid value “oldst” for host: expected one of smallest, …. Did you mean “oldest”?
        "#]],
    );
    check(
        "network latncy=1s",
        expect![[r#"
            Line 4, column 9: There is no network option “latncy”: expected latency, …. Did you mean “latency”?
        "#]],
    );
    check(
        "network loss=200%",
        expect![[r#"
            Line 4, column 14: Invalid value “200%” for loss: expected a percentage from 0% to 100%, like 2% or 0.5%.
        "#]],
    );
    check(
        "at 1s rule redail on",
        expect![[r#"
            Line 4, column 12: There is no rule “redail”: expected remove_silent, …. Did you mean “redial”?
        "#]],
    );
    check(
        "at 1s rule redial maybe",
        expect![[r#"
        Line 4, column 19: Expected on or off, found “maybe”.
    "#]],
    );
    check(
        "at 1s param step=never",
        expect![[r#"
            Line 4, column 18: Invalid value “never” for step: expected a duration from 10ms to 60s.
        "#]],
    );
    check(
        "at 1s network latency",
        expect![[r#"
        Line 4, column 15: Expected id=value, found “latency”. The id can be latency, jitter, connect, dial-timeout, loss, duplication or reordering.
    "#]],
    );
}

#[test]
fn requests_end_with_a_node_and_follow_the_protocol_syntax() {
    check(
        "at 1s send hello",
        expect![[r#"
            Line 4, column 17: Unexpected end of line after “hello”: expected “at” and a node's name.
        "#]],
    );
    check(
        "at 1s send hello at x",
        expect![[r#"
        Line 4, column 21: There is no node “x”: expected b, c or d.
    "#]],
    );
    check(
        "at 1s send at b",
        expect![[r#"
        Line 4, column 7: Expected “send {text}” or “send {text} to {node}”.
    "#]],
    );
    check(
        "at 1s dial q at b",
        expect![[r#"
        Line 4, column 7: There is no node “q”.
    "#]],
    );
}

#[test]
fn a_seed_is_a_whole_number() {
    check(
        "seed 18446744073709551616",
        expect![[r#"
        Line 4, column 6: “18446744073709551616” is not a valid seed: expected a whole number from 0 to 18446744073709551615.
    "#]],
    );
    check(
        "seed -1",
        expect![[r#"
        Line 4, column 6: “-1” is not a valid seed: expected a whole number from 0 to 18446744073709551615.
    "#]],
    );
    check(
        "seed +1",
        expect![[r#"
        Line 4, column 6: “+1” is not a valid seed: expected a whole number from 0 to 18446744073709551615.
    "#]],
    );
    check(
        "seed 18446744073709551615",
        expect![[r#"
        fine
    "#]],
    );
}

#[test]
fn expectations_refer_to_columns_properties_and_messages() {
    check(
        "expect",
        expect![[r#"
        Line 4, column 7: Unexpected end of line after “expect”: expected a column, property or count.
    "#]],
    );
    check(
        "expect rôle b is host",
        expect![[r#"
            Line 4, column 8: There is no column “rôle”: expected role, …. Did you mean “role”?
        "#]],
    );
    check(
        "expect role b si host",
        expect![[r#"
        Line 4, column 15: Expected is, has, lacks or starts, found “si”. Did you mean “is”?
    "#]],
    );
    check(
        "expect role q is host",
        expect![[r#"
        Line 4, column 13: There is no node “q”: expected b, c or d.
    "#]],
    );
    check(
        "expect role b",
        expect![[r#"
            Line 4, column 14: Unexpected end of line after “b”: expected is, ….
        "#]],
    );
    check(
        "expect role b is",
        expect![[r#"
        Line 4, column 17: Unexpected end of line after “is”: expected at least one value.
    "#]],
    );
    check(
        "expect role b c d is host",
        expect![[r#"
        fine
    "#]],
    );
    check(
        "expect property one_hots",
        expect![[r#"
            Line 4, column 17: There is no property “one_hots”: expected one_host, …. Did you mean “one_host”?
        "#]],
    );
    check(
        "expect property one_host b",
        expect![[r#"
        Line 4, column 26: Remove “b”: nothing may follow here.
    "#]],
    );
    check(
        "expect count WC_PIN b -> c is 1",
        expect![[r#"
            Line 4, column 14: There is no message “WC_PIN” to count: expected WC_NEW, …. Did you mean “WC_PING”?
        "#]],
    );
    check(
        "expect count WC_PING b -> c is at leat 1",
        expect![[r#"
        Line 4, column 35: Expected “at least” or “at most”, found “leat”. Did you mean “least”?
    "#]],
    );
    check(
        "expect count WC_PING b -> c is many",
        expect![[r#"
        Line 4, column 32: “many” is not a whole number.
    "#]],
    );
    check(
        "expect at 2s count WC_PING b -> c is 1",
        expect![[r#"
        Line 4, column 8: A count needs a time range: write from 2s until 5s or from 2s, or omit it for the whole run.
    "#]],
    );
    check(
        "expect count note TakeForHost at b is 1",
        expect![[r#"
            Line 4, column 19: There is no note “TakeForHost” to count: expected Founds, …. Did you mean “TakesForHost”?
        "#]],
    );
    check(
        "expect count note Founds b is 1",
        expect![[r#"
            Line 4, column 26: Expected “at”, found “b”.
        "#]],
    );
    check(
        "expect at 2s count note Founds at b is 1",
        expect![[r#"
            Line 4, column 8: A count needs a time range: write from 2s until 5s or from 2s, or omit it for the whole run.
        "#]],
    );
    check(
        "expect answer send hello at b",
        expect![[r#"
            Line 4, column 15: Expected a request, its node and its result, like: answer REQUEST at NODE is RESULT
        "#]],
    );
    check(
        "expect answer sned hello at b is refused",
        expect![[r#"
            Line 4, column 15: There is no request “sned”: expected send, …. Did you mean “send”?
        "#]],
    );
    check(
        "expect answer dial z at b is refused",
        expect![[r#"
            Line 4, column 15: There is no node “z”.
        "#]],
    );
    check(
        "expect answer dial c at z is refused",
        expect![[r#"
            Line 4, column 25: There is no node “z”: expected b, c or d.
        "#]],
    );
    check(
        "expect answer dial c at b is",
        expect![[r#"
            Line 4, column 29: Unexpected end of line after “is”: expected at least one value.
        "#]],
    );
    check_script(
        "protocol watercraft\nnodes b\nexpect role b is host",
        expect![[r#"
        Line 3, column 1: A script with “expect” lines needs an end time: add a line like: run 12s
    "#]],
    );
}

#[test]
fn a_verdict_needs_an_expectation_and_its_rules_must_be_off() {
    check(
        "verdict holds",
        expect![[r#"
        Line 4, column 9: A verdict needs at least one “expect” line.
    "#]],
    );
    check(
        "expect role b is host\nverdict hold",
        expect![[r#"
        Line 5, column 9: Expected holds or broken, found “hold”. Did you mean “holds”?
    "#]],
    );
    check(
        "expect role b is host\nverdict broken fixed redial",
        expect![[r#"
        Line 5, column 22: Expected “by” or “without”, found “redial”.
    "#]],
    );
    check(
        "rules -redial\nexpect role b is host\nverdict broken, fixed bye redial",
        expect![[r#"
        Line 6, column 23: Expected “by” or “without”, found “bye”. Did you mean “by”?
    "#]],
    );
    check(
        "rules -redial\nexpect role b is host\nverdict broken, fixed",
        expect![[r#"
        Line 6, column 22: Unexpected end of line after “fixed”: expected by or without, and the id of a rule.
    "#]],
    );
    check(
        "rules -redial\nexpect role b is host\nverdict broken, fixed by redial without",
        expect![[r#"
        Line 6, column 40: Unexpected end of line after “without”: expected the id of a rule.
    "#]],
    );
    check(
        "rules -redial\nexpect role b is host\nverdict broken, fixed without redial",
        expect![[r#"
        Line 6, column 31: “redial” is off already, so it cannot be the fix: write +redial in “rules”.
    "#]],
    );
    check(
        "rules -redial\nexpect role b is host\nverdict broken, fixed by redial without take_over",
        expect![[r#"
        fine
    "#]],
    );
    check(
        "expect role b is host\nverdict broken, fixed without redial, take_over",
        expect![[r#"
        fine
    "#]],
    );
    check(
        "expect role b is host\nverdict broken, fixed by",
        expect![[r#"
        Line 5, column 25: Unexpected end of line after “by”: expected the id of a rule.
    "#]],
    );
    check(
        "expect role b is host\nverdict broken, fixed by redail",
        expect![[r#"
            Line 5, column 26: There is no rule “redail”: expected remove_silent, …. Did you mean “redial”?
        "#]],
    );
    check(
        "expect role b is host\nverdict broken, fixed by redial",
        expect![[r#"
        Line 5, column 26: “redial” is on already, so it cannot be the fix: write -redial in “rules”.
    "#]],
    );
    check(
        "rules -redial -take_over\nexpect role b is host\nverdict broken, fixed by redial, take_over",
        expect![[r#"
        fine
    "#]],
    );
}

#[test]
fn failing_expectations_are_marked_only_under_a_broken_verdict() {
    check(
        "expect role b is host\nverdict broken",
        expect![[r#"
        fine
    "#]],
    );
    check(
        "expect broken role b is host\nverdict broken",
        expect![[r#"
        fine
    "#]],
    );
    check(
        "rules -redial\nexpect broken by 2s not role b is host\nverdict broken, fixed by redial",
        expect![[r#"
        fine
    "#]],
    );
    check(
        "expect role b is host\nexpect broken role b is host\nverdict holds",
        expect![[r#"
        Line 5, column 8: “expect broken” needs a line: verdict broken
    "#]],
    );
    check(
        "expect broken role b is host",
        expect![[r#"
        Line 4, column 8: “expect broken” needs a line: verdict broken
    "#]],
    );
    check(
        "expect brocken role b is host\nverdict broken",
        expect![[r#"
        Line 4, column 8: There is no column “brocken”: expected role, …. Did you mean “broken”?
    "#]],
    );
}

#[test]
fn script_size_is_bounded() {
    check_script(
        &"#\n".repeat(40_000),
        expect![[r#"
        The script is too long: the limit is 64 KiB.
    "#]],
    );
    check_script(
        &"\n".repeat(5_000),
        expect![[r#"
        Line 4097: A script has at most 4096 lines.
    "#]],
    );
}

#[test]
fn runtime_errors_are_reported_with_their_line() {
    check_played(
        "at 1s crash b\nat 2s crash b",
        expect![[r#"
        Line 5: crash b: b is not running.
    "#]],
    );
    check_played(
        "at 1s drop WC_NEW b -> c",
        expect![[r#"
        Line 4: No WC_NEW is in flight from b to c.
    "#]],
    );
    check_played(
        "at 1s force silent:x at b",
        expect![[r#"
        Line 4: No timer “silent:x” of b is running: expected tick, silent:c or silent:d. Did you mean “silent:c”?
    "#]],
    );
    check_played(
        "at 1s leave d\nat 2s force tick at d",
        expect![[r#"
        Line 5: No timer of d is running, so there is no “tick”.
    "#]],
    );
    check_played(
        "at 1s leave e\nat 2s spawn e",
        expect![[r#"
        Line 4: There is no node “e”: expected b, c or d.
    "#]],
    );
}

#[test]
fn a_frame_that_is_never_reached_is_reported_at_the_end() {
    let scenario = read("protocol watercraft\nnodes b\nrun 3s\nat frame 9999 leave b").expect("it reads");
    let diagnostic = play::<WaterCraft>(&scenario, 1).map(drop).expect_err("the frame never comes").to_string();
    assert!(diagnostic.starts_with("Line 4: Frame 9999 was never reached: the run ended at frame "), "{diagnostic}");
}

#[test]
fn a_single_line_has_a_column_but_no_line_number() {
    check_line(
        "crash c",
        expect![[r#"
        Crash { node: NodeId(1), cause: Ordered }
    "#]],
    );
    check_line(
        "  cut b -> x",
        expect![[r#"
        Column 12: There is no node “x”: expected b, c or d.
    "#]],
    );
    check_line(
        "spawn c",
        expect![[r#"
        Column 7: There is already a node called “c”. Give the new node another name.
    "#]],
    );
    check_line(
        "force tikc at c",
        expect![[r#"
        Column 7: No timer “tikc” of c is running: expected tick or silent:b. Did you mean “tick”?
    "#]],
    );
    check_line(
        "at 4s crash c",
        expect![[r#"
        Column 1: This action runs immediately: remove “at …”.
    "#]],
    );
    check_line(
        "",
        expect![[r#"
            The line is empty: expected an action, like: crash NODE.
        "#]],
    );
    check_line(
        "crash b\nrun 9s",
        expect![[r#"
        Expected a single line: enter the actions one at a time.
    "#]],
    );
    check_line(
        "# only a comment",
        expect![[r#"
            The line is empty: expected an action, like: crash NODE.
        "#]],
    );
    check_line(
        &"x".repeat(5_000),
        expect![[r#"
        A line has at most 4096 bytes.
    "#]],
    );
}

proptest! {
    #[test]
    fn no_text_makes_it_panic(text in any::<String>()) {
        let _ = read(&text);
        let _ = read(&format!("protocol watercraft\nnodes b c\n{text}"));
    }

    /// Keywords in random order reach deeper into the parser than random text does.
    #[test]
    fn no_lines_of_known_words_make_it_panic(
        lines in prop::collection::vec(prop::collection::vec(0_usize..1_000, 0..9), 0..12),
    ) {
        let words: Vec<&str> = EVERY_WORD.split_whitespace().collect();
        let line = |places: &Vec<usize>| {
            places.iter().map(|place| words[place % words.len()]).collect::<Vec<_>>().join(" ")
        };
        let lines: Vec<String> = lines.iter().map(line).collect();
        let _ = read(&format!("protocol watercraft\nnodes b c d m n\nrun 20s\n{}", lines.join("\n")));
        let at: Vec<String> = lines.iter().map(|line| format!("at 1s {line}")).collect();
        let _ = read(&format!("protocol watercraft\nnodes b c d m n\nrun 20s\n{}", at.join("\n")));
        let expected: Vec<String> = lines.iter().map(|line| format!("expect {line}")).collect();
        let _ = read(&format!("protocol watercraft\nnodes b c d m n\nrun 20s\n{}", expected.join("\n")));
    }

    /// A valid script with a few characters deleted, duplicated or replaced.
    #[test]
    fn no_damaged_script_makes_it_panic(
        damages in prop::collection::vec((0_usize..2_000, 0_usize..20, any::<char>(), 0_u8..3), 1..6),
    ) {
        let mut script: Vec<char> = EVERY_WORD.chars().collect();
        for (place, length, replacement, kind) in damages {
            let from = place % script.len().max(1);
            let to = (from + length).min(script.len());
            let piece: Vec<char> = script[from..to].to_vec();
            match kind {
                0 => drop(script.drain(from..to)),
                1 => drop(script.splice(from..from, piece)),
                _ => drop(script.splice(from..to, [replacement])),
            }
        }
        let _ = read(&script.into_iter().collect::<String>());
    }
}

#[test]
fn a_request_with_a_word_too_many_is_answered_with_its_own_form() {
    let error = |line: &str| {
        let script = format!("protocol raft\nnodes a b c\n{line}\n");
        consensus_lab::scenario::read(&script).expect_err(line).message
    };
    let surplus = "Unexpected “world” after “write x=hello”: expected “write {command}”, with one word for each value.";
    assert_eq!(error("at 1s write x=hello world at a"), surplus);
    assert_eq!(error("expect answer write x=hello world at a is done"), surplus);
    assert_eq!(error("at 1s transfer b at a"), "Expected “transfer to {node}”.");
    // What the protocol says about these very words stays.
    assert!(error("at 1s cas x 1 2 3 at a").ends_with("like: cas x 1 2"));
}
