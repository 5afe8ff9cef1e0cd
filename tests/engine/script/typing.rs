//! Editor support: all diagnostics at once, and completions that the parser accepts.

use crate::built_in::{complete, diagnose};
use consensus_lab::scenario::{Diagnostic, read};
use consensus_lab_engine::scenario::{Completion, complete_with, diagnose_with};
use expect_test::{Expect, expect};
use proptest::prelude::*;

use super::EVERY_WORD;
use crate::runs::{in_parallel, scripts};
use crate::shipped::registry;
use crate::tier::sampled;

/// All diagnostics, one line each.
fn check(script: &str, expect: Expect) {
    let line = |found: Diagnostic| {
        let sign = if found.is_warning { "warning: " } else { "" };
        let message = found.message.split(": expected").next().unwrap_or_default().to_owned();
        let place = (found.line.unwrap_or_default(), found.column.unwrap_or_default(), found.to.unwrap_or_default());
        format!("{sign}{place:?} {message} → {}\n", found.nearest.as_deref().unwrap_or("–"))
    };
    expect.assert_eq(&diagnose(script, None).into_iter().map(line).collect::<String>());
}

#[test]
fn all_errors_are_reported_at_once_with_their_positions() {
    check(
        "protocol raft\nnodes a b c\nparams hartbeat=1s\nrules +prevote\nat 4 s crash a\nat 5s crahs a\nat 6s crash d\n\
         run 9s\nexpect rol a is leader\nexpect role a is leader\nverdict hold",
        expect![[r#"
            (3, 8, 16) There is no parameter “hartbeat” → heartbeat
            (4, 8, 15) There is no rule “prevote” → pre_vote
            (5, 4, 7) Write the time without a space before its unit. → 4s
            (6, 7, 12) There is no action “crahs”. → crash
            (7, 13, 14) There is no node “d” → –
            (9, 8, 11) There is no column “rol” → role
            (11, 9, 13) Expected holds or broken, found “hold”. → holds
        "#]],
    );
}

#[test]
fn follow_on_errors_are_suppressed() {
    check(
        "protocol raft\nnoeds a b c\nat 1s crash a\nat 2s spwan d\nat 3s crash d\nat x spawn e\nat 4s crash e",
        expect![[r#"
            (2, 1, 6) No line starts with “noeds” → nodes
            (4, 7, 12) There is no action “spwan”. → spawn
            (6, 4, 5) “x” is not a valid time → –
        "#]],
    );
    check(
        "protocol raft\nat 1s crash a\nat 2s crash b\nrun 3s\nexpect role a is leader",
        expect![[r#"
        (5, 0, 0) Which nodes? Add a line such as: nodes a b c → –
    "#]],
    );
    check(
        "protocol rafft\nnodes a b\nat 1s crahs a",
        expect![[r#"
        (1, 10, 15) There is no protocol “rafft” → raft
    "#]],
    );
    check(
        "protocol raft\nnodes a b is\nat 1s crash a\nrun x\nexpect role a is leader",
        expect![[r#"
        (2, 11, 13) “is” cannot be a node's name: it is a reserved word. → –
        (4, 5, 6) “x” is not a valid time → –
    "#]],
    );
}

#[test]
fn likely_typos_are_reported() {
    check(
        "protocol raft\nnodes 5\nspacing 0\nnetwork latency=20\nparams heartbeat=500\nat 7 crash 5\nrun 10s",
        expect![[r#"
            (2, 7, 8) This makes one node called 5. → a b c d e
            (4, 17, 19) A time needs a unit: ms, s, min or h. → 20ms
            (5, 18, 21) A time needs a unit: ms, s, min or h. → 500ms
            (6, 4, 5) A time needs a unit: ms, s, min or h. → 7ms
        "#]],
    );
    check(
        "protocol raft\nnodes a b (c) (d)\nrules +vote_once -pre_vote -pre_vote\nat 1s spawn c",
        expect![[r#"
        warning: (2, 16, 17) d never starts: write a line like: at 4s spawn d → –
        warning: (3, 7, 17) This changes nothing: vote_once is on already. → –
        warning: (3, 28, 37) This changes nothing: pre_vote is off already. → –
    "#]],
    );
    check(
        "protocol raft\nnodes a b\nat 1s vote_once\nat 1s vote_once off",
        expect![[r#"
        (3, 7, 16) “vote_once” is a rule, not an action. → rule vote_once off
        (4, 7, 16) “vote_once” is a rule, not an action. → rule vote_once
    "#]],
    );
}

#[test]
fn the_number_of_errors_is_bounded() {
    let script = format!("protocol raft\nnodes a\n{}", "at 1s crash b\n".repeat(100));
    assert_eq!(diagnose(&script, None).len(), 50);
}

/// The completions at the marker `¦`.
fn offers(script: &str) -> Vec<Completion> {
    let before = &script[..script.find('¦').expect("there is a caret")];
    let line = before.rsplit('\n').next().unwrap_or_default();
    let number = 1 + before.matches('\n').count() as u32;
    complete(&script.replacen('¦', "", 1), number, 1 + line.chars().count() as u32)
}

fn inserts(script: &str) -> Vec<String> {
    offers(script).into_iter().map(|offer| offer.insert).collect()
}

#[test]
fn completions_fit_the_context() {
    let lines =
        |line: &str| inserts(&format!("protocol raft\nnodes Jean Zoé\n{line}\nexpect role Jean is leader")).join(" ");
    for (line, expected) in [
        ("at 4s crash ¦", "Jean Zoé leader follower candidate pre-candidate"),
        ("at 4s crash Je¦", "Jean Zoé leader follower candidate pre-candidate"),
        ("at 4s cut Jean ¦", "- ->"),
        ("at 4s cut Jean - ¦", "Zoé leader follower candidate pre-candidate"),
        ("at 4s crash Jean ¦", "losing tearing after"),
        ("at 4s rule vote_once ¦", "on off"),
        ("at 4s write x=1 ¦", "to at"),
        ("at ¦", "frame"),
        ("verdict ¦", "holds broken"),
        ("expect count note VotesFor ¦", "at"),
        ("title ¦", ""),
        ("at 4s crash # ¦", ""),
    ] {
        assert_eq!(lines(line), expected, "{line}");
    }
}

#[test]
fn a_completion_has_a_description() {
    let found = |line: &str, word: &str| {
        let all = offers(&format!("protocol raft\nnodes Jean Zoé\n{line}"));
        let offer = all.into_iter().find(|offer| offer.word == word);
        offer.map(|offer| format!("{} – {}", offer.insert, offer.help)).unwrap_or_default()
    };
    let described = [
        found("¦", "seed"),
        found("at 4s ¦", "crash"),
        found("at 4s ¦", "write"),
        found("rules ¦", "vote_once"),
        found("rules none ¦", "vote_once"),
        found("params ¦", "heartbeat"),
        found("expect ¦", "role"),
    ];
    expect![[r#"
        seed – The random seed
        crash – Crashes a node; only its disk survives
        write x=1 at Jean – A value, like 7; a key and a value, like x=1; or an increment, like x+=1.
        -vote_once – One vote per term
        +vote_once – One vote per term
        heartbeat=3s – Time between a leader’s heartbeats.
        role – Follower, pre-candidate (asks whether it would be elected), candidate or leader."#]]
    .assert_eq(&described.join("\n"));
}

/// The parser accepts every completion that is offered for a word of a scenario.
#[test]
#[ignore = "slow: parses many scripts"]
fn every_completion_parses() {
    let wrong = in_parallel(&sampled(scripts()), |(name, script)| {
        let mut wrong = Vec::new();
        let lines: Vec<&str> = script.lines().collect();
        for (place, line) in lines.iter().enumerate() {
            // Each scenario tests a different position in every third line.
            if (name.len() + place) % 3 > 0 {
                continue;
            }
            let is_start = |at: usize| line[..at].chars().next_back().is_none_or(char::is_whitespace);
            let signs = line.char_indices().filter(|(_, c)| !c.is_whitespace());
            let starts: Vec<usize> = signs.map(|(at, _)| at).filter(|at| is_start(*at)).collect();
            let Some(start) = starts.get((name.len() + place) % starts.len().max(1)) else { continue };
            let column = 1 + line[..*start].chars().count() as u32;
            for offer in complete_with(registry(), script, place as u32 + 1, column) {
                let written = format!("{}{}", &line[..*start], offer.insert);
                let mut with = lines.clone();
                with[place] = &written;
                let end = column + offer.insert.chars().count() as u32;
                // `broken` needs a mark on another line, or a rule after it.
                let is_here = |found: &Diagnostic| {
                    offer.insert != "broken"
                        && found.line == Some(place as u32 + 1)
                        && found.column.is_some_and(|at| at < end)
                };
                if let Some(found) = diagnose_with(registry(), &with.join("\n"), None).into_iter().find(is_here) {
                    wrong.push(format!("{name}: {written}: {found}"));
                }
            }
        }
        wrong
    })
    .concat();
    assert!(wrong.is_empty(), "{} offers:\n{}", wrong.len(), wrong.join("\n"));
}

#[test]
fn an_incomplete_line_does_not_suggest_the_word_it_already_has() {
    let found = diagnose("protocol watercraft\nparams step =1s\n", None);
    assert_eq!(found.iter().map(|one| (one.line, one.nearest.as_deref())).collect::<Vec<_>>(), [(Some(2), None)]);
}

#[test]
fn no_scenario_has_warnings() {
    let found = in_parallel(&scripts(), |(name, script)| {
        diagnose_with(registry(), script, None).into_iter().map(|found| format!("{name}: {found}")).collect::<Vec<_>>()
    })
    .concat();
    assert!(found.is_empty(), "{}", found.join("\n"));
}

proptest! {
    /// Any text either parses or has a diagnostic, and each suggestion fixes its own error.
    #[test]
    fn no_text_makes_it_panic(
        text in any::<String>(),
        damages in prop::collection::vec((0_usize..4_000, 0_usize..9, any::<char>()), 0..4),
        place in (0_u32..99, 0_u32..99),
    ) {
        let mut damaged: Vec<char> = EVERY_WORD.chars().collect();
        for (at, length, replacement) in damages {
            let from = at % damaged.len();
            damaged.splice(from..(from + length).min(damaged.len()), [replacement]);
        }
        for script in [text.clone(), format!("protocol raft\nnodes b c\n{text}"), damaged.into_iter().collect()] {
            let found = diagnose(&script, None);
            prop_assert_eq!(found.iter().all(|found| found.is_warning), read(&script).is_ok());
            let _ = complete(&script, place.0, place.1);
            for one in found {
                prop_assert!(one.column <= one.to);
                let Some(corrected) = corrected(&script, &one) else { continue };
                prop_assert!(!diagnose(&corrected, None).contains(&one), "{:?} in\n{}", one, corrected);
            }
        }
    }
}

/// The script with the suggestion applied.
fn corrected(script: &str, found: &Diagnostic) -> Option<String> {
    let (number, nearest) = (found.line? as usize, found.nearest.as_ref()?);
    let mut lines: Vec<String> = script.lines().map(str::to_owned).collect();
    let line: Vec<char> = lines[number - 1].chars().collect();
    let part = |from: usize, to: usize| line[from..to].iter().collect::<String>();
    let (from, to) = (found.column? as usize - 1, found.to? as usize - 1);
    lines[number - 1] = format!("{}{nearest}{}", part(0, from), part(to, line.len()));
    Some(lines.join("\n"))
}
