use super::*;
use crate::testing::{read, restore_script, settings_of};

const RAFT: &str = "protocol raft\nnodes a b c\n";

/// The settings of a script as a build with other defaults would have recorded them.
fn recorded(script: &str, changes: &[(&str, &str)]) -> String {
    changes.iter().fold(settings_of(script).expect("the script is valid"), |settings, (from, to)| {
        assert!(settings.contains(from), "{from}");
        settings.replace(from, to)
    })
}

fn restored(script: &str, settings: &str) -> RestoredScript {
    restore_script(script, Some(settings)).expect("the script can be restored")
}

#[test]
fn settings_list_defaults_and_what_the_script_sets() {
    let settings = recorded(&format!("{RAFT}rules -pre_vote\nparams heartbeat=1000ms\nnetwork loss=2%"), &[]);
    let words: Vec<&str> = settings.split_whitespace().collect();
    for word in
        ["-pre_vote", "+vote_once", "-lease_read", "heartbeat=1s", "batch=64", "loss=2%", "latency=20ms", "100ms"]
    {
        assert!(words.contains(&word), "{word} in {settings}");
    }
}

#[test]
fn recorded_settings_win_over_changed_defaults() {
    let changes = [
        ("-lease_read", "+lease_read"),
        ("heartbeat=3s", "heartbeat=2s"),
        ("latency=20ms", "latency=5ms"),
        ("spacing 100ms", "spacing 1s"),
    ];
    for script in
        [RAFT.to_owned(), format!("{RAFT}rules ladder paper # a comment\r\nparams batch=2\r\nnetwork loss=1%")]
    {
        let settings = recorded(&script, &changes);
        let RestoredScript { script, warnings } = restored(&script, &settings);
        assert_eq!((settings_of(&script), warnings), (Ok(settings), Vec::new()), "{script}");
    }
}

#[test]
fn a_rule_that_is_newer_than_the_link_is_off() {
    for (rules, expected) in [("", "rules      -pre_vote\n"), ("rules all\n", "rules all -pre_vote\n")] {
        let script = format!("{RAFT}{rules}");
        let settings = recorded(&script, &[(" +pre_vote", "")]);
        assert_eq!(restored(&script, &settings).script, format!("{RAFT}{expected}"));
    }
}

#[test]
fn settings_of_a_newer_version_are_named_in_a_warning() {
    let settings = recorded(RAFT, &[("rules", "rules +new -unused"), ("params", "params depth=3")]);
    let warning = "The run was made with settings that this version does not have: “new, depth”.";
    assert_eq!(restored(RAFT, &settings), RestoredScript { script: RAFT.into(), warnings: vec![warning.into()] });
}

#[test]
fn format_1_gets_its_own_defaults_and_no_later_rule() {
    let scenario = read(&format!("{RAFT}rules all -vote_once\nparams batch=2")).expect("the script is valid");
    let mut current = Settings::of(&scenario).expect("Raft is in this build");
    let last = current.rules.len() - 1;
    current.rules[last] = ("added_later".to_owned(), true);
    let settings = format_1_settings(&scenario, &current);
    let rule = |id| lookup(&settings.rules, id).copied();
    assert_eq!([rule("vote_once"), rule("lease_read"), rule("added_later")], [Some(false), Some(true), None]);
    let param = |id| lookup(&settings.params, id).map(String::as_str);
    assert_eq!([param("heartbeat"), param("batch")], [Some("3s"), None]);
}

#[test]
fn format_1_over_sockets_has_the_defaults_of_both_layers() {
    let scenario = read(&format!("{RAFT}transport sockets")).expect("the script is valid");
    let settings = format_1_settings(&scenario, &Settings::default());
    assert_eq!([lookup(&settings.rules, "vote_once"), lookup(&settings.rules, "keep_open")], [Some(&true); 2]);
    assert_eq!((settings.rules.len(), settings.params.len(), settings.network.len()), (79, 25, 7));
}

#[test]
fn a_saved_run_with_deeds_plays_without_the_later_rules() {
    let script = format!("{RAFT}rules ladder B16\n");
    assert_eq!(restored(&script, DEEDS).script, format!("{RAFT}rules ladder B16 -follow_any_leader\n"));
    assert_eq!(restore_script(&script, None).map(|restored| restored.script), Ok(script));
}

#[test]
fn an_expectation_that_is_rejected_is_ignored_with_its_verdict() {
    let script = format!("{RAFT}run 9s\nexpect mood a is good\nexpect broken term a is 9\nverdict broken\n");
    let RestoredScript { script, warnings } = restore_script(&script, None).expect("the run can be played");
    assert!(
        script.starts_with(&format!("{RAFT}run 9s\n# expect mood a is good\nexpect  term a is 9\n# verdict broken"))
    );
    assert!(matches!(&warnings[..], [only] if only.starts_with("The line “expect mood a is good” is ignored. ")));
}

#[test]
fn what_would_change_the_run_is_an_error() {
    let line_of = |script: &str, settings: Option<&str>| restore_script(script, settings).map_err(|error| error.line);
    assert_eq!(line_of(&format!("{RAFT}at 1s dance a"), None), Err(Some(3)));
    assert_eq!(line_of(RAFT, Some(&recorded(RAFT, &[("heartbeat=3s", "heartbeat=never")]))), Err(Some(3)));
    for malformed in ["rules vote_once", "params heartbeat", "colour blue"] {
        assert_eq!(line_of(RAFT, Some(malformed)), Err(None), "{malformed}");
    }
}

/// The stored form of a script, which must be played as `current` is.
#[track_caller]
fn assert_translated(old: &str, current: &str) {
    assert_eq!(restored(old, &recorded(current, &[])), RestoredScript { script: current.into(), warnings: Vec::new() });
}

#[test]
fn a_renamed_column_is_translated_and_only_suggested_in_a_plain_script() {
    let start = "protocol itchain\nnodes flaws\nrun 2s\n".to_owned();
    for claim in ["expect  @ flaws is nothing # why", "expect broken from 1s until 2s not @ flaws is x\nverdict broken"]
    {
        let old = start.clone() + &claim.replace('@', "flaws");
        assert_translated(&old, &(start.clone() + &claim.replace('@', "errors")));
        assert_eq!(read(&old).expect_err("the column is unknown").nearest.as_deref(), Some("errors"));
    }
}

#[test]
fn a_reworded_answer_and_a_renamed_timer_are_translated() {
    let script = |answer: &str, timer: &str| {
        format!(
            "{RAFT}at 1s force {timer} at a\nrun 2s\nexpect answer read x at a is refused: {answer}\n\
             expect answer read x at a lacks it is no member\ntable T\nwhen force {timer} at a\n"
        )
    };
    assert_translated(
        &script("too many reads wait already", "answer:0"),
        &script("too many reads are pending", "answer:pending"),
    );
}

#[test]
fn a_part_of_an_old_answer_is_translated_only_if_the_run_gives_that_answer() {
    let script = |claim: &str| {
        format!(
            "{RAFT}seed 1\nat 1s force no_leader at a\nat 2s transfer to a at a\nrun 3s\n\
             expect answer transfer to a at a {claim} else \"No\" # why\n"
        )
    };
    let current = "the target must be another voting member";
    assert_translated(&script("has go"), &script(&format!("has {current}")));
    assert_translated(&script("starts refused: it must go"), &script(&format!("starts refused: {current}")));
    for unchanged in ["has must", "has wait", "starts refused: the", "lacks go"] {
        assert_translated(&script(unchanged), &script(unchanged));
    }
}

const REDIALLING: &str = "protocol itchain\nnodes A\nat 1s crash A\nat 2s spawn B through A\nat 4s restart A\nrun 5s\n";

#[test]
fn a_per_peer_timer_gets_the_peer_that_the_run_shows() {
    let script = |timer: &str| format!("{REDIALLING}at 4.5s force {timer} at B\ntable T\nwhen force {timer} at B\n");
    let settings = recorded(REDIALLING, &[]);
    let restored = restore_script_with(&crate::testing::registry(), &script("redial"), Some(&settings), Some(42));
    assert_eq!(restored.map(|restored| restored.script), Ok(script("redial:A")));

    let plain = read(&script("redial")).expect("only a run knows the timers");
    let error = crate::scenario::measure(&plain, 42).expect_err("the timer is unknown");
    assert_eq!(error.nearest.as_deref(), Some("redial:A"));
}

#[test]
fn a_per_peer_timer_is_translated_beyond_the_end_of_the_script() {
    let start = "protocol itchain\nnodes a b c d e\nat 1s crash b\nrun 2s\n";
    let script = |timer: &str| format!("{start}at frame 151 force {timer} at a\n");
    let restored =
        restore_script_with(&crate::testing::registry(), &script("redial"), Some(&recorded(start, &[])), Some(7));
    assert_eq!(restored.map(|restored| restored.script), Ok(script("redial:b")));
}

#[test]
fn a_counterexample_without_a_mark_gets_one() {
    let body = format!("{RAFT}run 1s\nat 1s crash a\nexpect property election_safety\n");
    for (start, mark) in [
        (
            "# It is violated after 1 step. The script reaches it with 2 actions.\ntitle election_safety breaks\n",
            "# origin: search property=election_safety steps=1 start=2\n",
        ),
        ("title Without vote_once: x breaks\n", "# origin: search property=x steps=unknown\n"),
        ("title One leader, violated by 2 faults\n", "# origin: search\n"),
        ("# Expected “property election_safety”: no.\n", "# origin: search\n"),
        ("title Loss: nothing breaks\n", ""),
        ("# origin: search\ntitle election_safety breaks\n", ""),
    ] {
        let script = format!("{start}{body}");
        assert_translated(&script, &format!("{mark}{script}"));
        assert_eq!(restore_failure(&script), format!("{script}{mark}"));
    }
}
