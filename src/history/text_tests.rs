//! History files: their syntax, the meaning of their entries, and what is refused.

use super::Judgement::{Broken, Linearizable};
use super::*;

fn verdict(text: &str) -> Result<Judgement, FormError> {
    judge_text(text).map(|(verdict, _)| verdict)
}

/// Judges columns that are separated by ` | ` instead of line ends.
fn log(entries: &str) -> Result<Judgement, FormError> {
    verdict(&entries.split(" | ").map(|entry| format!("INFO  jepsen.util - {entry}\n")).collect::<String>())
}

fn refusal(text: &str) -> String {
    verdict(text).expect_err(text).to_string()
}

/// A write, a fault, a compare-and-set, and a read that returns `last`.
fn formatted(layout: &str, last: &str) -> Vec<String> {
    let entries = [
        ["0", ":invoke", ":write", "1"],
        ["0", ":ok", ":write", "1"],
        [":nemesis", ":info", ":start", "[:isolated {\"n1\" #{\"n2\"}}]"],
        ["1", ":invoke", ":cas", "[1 2]"],
        ["1", ":ok", ":cas", "[1 2]"],
        ["0", ":invoke", ":read", "nil"],
        ["0", ":ok", ":read", last],
    ];
    let line = |[p, t, f, v]: [&str; 4]| layout.replace("$p", p).replace("$t", t).replace("$f", f).replace("$v", v);
    entries.map(line).into()
}

#[test]
fn every_layout_gives_the_same_verdict_with_every_line_ending() {
    let map = "{:index 0, :time 12N, :type $t, :process $p, :f $f, :value $v}";
    let odd = r#"{:process $p :type $t :f $f :value $v :x ["}\b\u00e9\"" \} 1.5 ##Inf #object[a.B 0x1f "c"]]} ; }"#;
    for (before, layout, after) in [
        ("", map, ""),
        ("[", map, "]"),
        ("(", map, ")"),
        ("#_{:process 9 :type :ok :f :read} ", map, "\nDone."),
        ("", "#jepsen.history.Op{:process $p, :type $t, :f $f, :value $v}", ""),
        ("[", "#jepsen.history.Op {:process $p, :type $t, :f $f, :value $v}", "]"),
        ("", odd, ""),
        ("", "$p\t$t\t$f\t$v", ""),
        ("", "$p\t$t\t$f\t$v\tsome \"error", ""),
        ("", "\u{1b}[1;32m$p\t$t\t$f\t$v\u{1b}[0m", ""),
        ("", "INFO  jepsen.util - $p   $t $f   $v", ""),
        ("", "2026-01-05 10:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.print: $p\t$t\t$f\t$v", ""),
        ("", "[x] INFO [10:00] jepsen worker 0 - jepsen.util $p\t$t\t$f\t$v", "\n{:process 0, :type :ok, :f :read}"),
    ] {
        for ending in ["\n", "\r\n", "\r"] {
            let text = |last| format!("{before}{}{after}", formatted(layout, last).join(ending));
            assert!(has_operations(&text("2")), "{layout}");
            assert_eq!(judge_text(&text("2")), Ok((Linearizable, 3)), "{layout}");
            assert_eq!(judge_text(&text("1")), Ok((Broken(7), 3)), "{layout}");
        }
    }
    assert_eq!(verdict(&formatted(map, "1").join(" ")), Ok(Broken(1)));
    assert_eq!(verdict(&formatted("{:process $p,\n :type $t, :f $f, :value $v}", "1").join("\n")), Ok(Broken(13)));
}

#[test]
fn scripts_and_other_json_are_not_histories() {
    assert!(!has_operations("# like :invoke\n protocol raft") && !has_operations("[{\"a\": \" :invoke\"}]"));
}

#[test]
fn a_read_returns_the_last_write() {
    let with = |end: &str| log(&format!("0 :invoke :write 1 | 0 :ok :write 1 | 1 :invoke :read nil | {end}"));
    assert_eq!(with("1 :ok :read 1"), Ok(Linearizable));
    assert_eq!(with("1 :fail :read :timed-out"), Ok(Linearizable));
    for other in ["2", "nil", "\"1\"", ":one"] {
        assert_eq!(with(&format!("1 :ok :read {other}")), Ok(Broken(4)), "{other}");
    }
    assert_eq!(
        log("0 :invoke :cas [nil :a] | 0 :ok :cas [nil :a] | 0 :invoke :read nil | 0 :ok :read :a"),
        Ok(Linearizable)
    );
}

#[test]
fn an_unknown_outcome_takes_effect_once_or_never_and_a_failure_never() {
    let begin = "0 :invoke :write 1 | 0 :info :write :timed-out | 1 :invoke :read nil";
    for value in ["1", "nil"] {
        assert_eq!(log(&format!("{begin} | 1 :ok :read {value}")), Ok(Linearizable));
    }
    let late = "1 :ok :read nil | 1 :invoke :read nil | 1 :ok :read 1 | 1 :invoke :read nil | 1 :ok :read nil";
    assert_eq!(log(&format!("{begin} | {late}")), Ok(Broken(8)));
    assert_eq!(log("0 :invoke :write 1 | 0 :fail :write 1 | 1 :invoke :read nil | 1 :ok :read 1"), Ok(Broken(4)));
    let failed_cas = "0 :invoke :write 1 | 0 :ok :write 1 | 0 :invoke :cas [1 2] | 0 :fail :cas [1 2]";
    assert_eq!(log(failed_cas), Ok(Linearizable));
    assert_eq!(log(&format!("{failed_cas} | 0 :invoke :read nil | 0 :ok :read 2")), Ok(Broken(6)));
}

#[test]
fn a_verdict_that_depends_on_a_missing_value_is_not_given() {
    // The operations follow each other. `?` is a missing value, and `!` a timeout.
    let judged = |operations: &str| {
        let mut text = String::new();
        for (process, operation) in operations.split(", ").enumerate() {
            let (f, value) = operation.trim_end_matches('!').split_once(' ').expect("it has a value");
            let value = if value == "?" { String::new() } else { format!(":value {value}") };
            let (argument, result) = if ["read", "get"].contains(&f) { ("", &*value) } else { (&*value, "") };
            let end = if operation.ends_with('!') { "info" } else { "ok" };
            text += &format!("{{:process {process} :type :invoke :f :{f} {argument}}}\n");
            text += &format!("{{:process {process} :type :{end} :f :{f} {result}}}\n");
        }
        let history = History::read(&text).expect("it is valid");
        let judgement = history.linearize().judgement;
        history.doubt(judgement).map_or(Ok(judgement), |doubt| Err(doubt[..doubt.find(" has").unwrap_or(0)].to_owned()))
    };
    for (operations, line) in [
        ("write 0, read ?", 4),
        ("read ?, write 1, read 1", 2),
        ("write 1, write ?, read 0", 3),
        ("write 1, write ?, read nil", 3),
        ("write 1, write ?, cas [0 2], read 2", 3),
        ("write ?!, write 1, read 0", 1),
        (r#"put "a", append ?, append "c", get "abc""#, 3),
    ] {
        assert_eq!(judged(operations), Err(format!("Line {line}")), "{operations}");
    }
    for (operations, judgement) in [
        ("write 1, read ?, write 2, read 1", Broken(7)),
        ("write 1, read 2, write ?", Broken(3)),
        ("write ?, write 1, write 2, read 1", Broken(7)),
        ("write ?, write 1, read 1, write ?", Linearizable),
    ] {
        assert_eq!(judged(operations), Ok(judgement), "{operations}");
    }
}

#[test]
fn independent_keys_are_judged_one_by_one() {
    let with = |end: &str| log(&format!("0 :invoke :write [7 1] | 0 :ok :write [7 1] | {end}"));
    assert_eq!(with("1 :invoke :read [8 nil] | 1 :ok :read [8 nil]"), Ok(Linearizable));
    assert_eq!(with("1 :invoke :read [8 nil] | 1 :ok :read [8 1]"), Ok(Broken(4)));
    assert_eq!(with("1 :invoke :cas [7 [1 2]] | 1 :ok :cas [7 [1 2]]"), Ok(Linearizable));
    assert_eq!(with("1 :invoke :cas [8 [1 2]] | 1 :ok :cas [8 [1 2]]"), Ok(Broken(4)));
    let other_key = FormError::invalid(4, "process 1 completes :read [7 1], but it invoked :read [8 nil] in line 3");
    assert_eq!(with("1 :invoke :read [8 nil] | 1 :ok :read [7 1]"), Err(other_key));
    // One register that holds a vector.
    assert_eq!(with("1 :invoke :read nil | 1 :ok :read [7 1]"), Ok(Linearizable));
}

#[test]
fn a_string_store_starts_empty() {
    let text = |update: &str, end: &str| {
        format!(
            r#"{{:process 0, :type :invoke, :f :{update}, :key "4", :value "x"}}
               {{:process 1, :type :invoke, :f :put, :key "5", :value "a\"}}, b"}}
               {{:process 0, :type :ok, :f :{update}, :key "4", :value "x"}}
               {{:process 0, :type :invoke, :f :get, :key "4", :value nil}}
               {{:process 1, :type :ok, :f :put, :key "5", :value "a\"}}, b"}}
               {{:process 0, :type :ok, :f :get, :key "4", :value {end}}}
               {{:process 0, :type :invoke, :f :get, :key "6", :value nil}}
               {{:process 0, :type :ok, :f :get, :key "6", :value ""}}"#
        )
    };
    for update in ["append", "put"] {
        assert_eq!(judge_text(&text(update, "\"x\"")), Ok((Linearizable, 4)));
        assert_eq!(verdict(&text(update, "\"\"")), Ok(Broken(6)));
        assert_eq!(verdict(&text(update, "nil")), Ok(Broken(6)));
    }
}

#[test]
fn other_models_are_refused_by_name() {
    for (entry, name) in [
        (":txn [[:r 1 nil]]", ":txn"),
        (":add 1", ":add"),
        (":acquire nil", ":acquire"),
        (":read [[:r 1 nil] [:r 2 nil] [:r 3 nil]]", ":read [[:r 1 nil] [:r 2 nil] [:r 3 nil]]"),
        (":read [7 [nil nil]]", ":read [7 [nil nil]]"),
        (":cas 1", ":cas 1"),
    ] {
        assert_eq!(log(&format!("0 :invoke {entry}")), Err(FormError::Unsupported(1, name.to_owned())));
    }
    assert!(refusal("0 :invoke :append 3").contains("can only get, put and append strings"));
}

#[test]
fn a_malformed_history_is_refused_with_its_line_and_cause() {
    assert_eq!(judge_text("hello\n"), Err(FormError::Empty));
    assert_eq!(judge_text(&" ".repeat(HISTORY_BYTES_MAX + 1)), Err(FormError::TooLong));
    assert_eq!(log("0 :invoke :read nil | 0 :invoke :read nil"), Err(FormError::CalledTwice(2, 0)));
    assert_eq!(log("0 :ok :read nil"), Err(FormError::NotCalled(1, 0)));
    let other_value = FormError::invalid(2, "process 0 completes :write 2, but it invoked :write 1 in line 1");
    assert_eq!(log("0 :invoke :write 1 | 0 :ok :write 2"), Err(other_value));
    assert_eq!(verdict("{:process 0, :type :invoke}"), Err(FormError::NoOperation(1)));
    let first = "{:process 0, :type :invoke, :f :read}\n";
    for (text, cause) in [
        (format!("{first}{{:process 0, :type :ok"), "ends in the middle"),
        (format!("[{first}"), "ends before the “]” that closes line 1"),
        (format!("{first}:process 0, :type :ok, :f :read, :value 1}}"), "outside a map"),
        (format!("{first}{{:process 0, :type :okay, :f :read}}"), "unknown type :okay"),
        (format!("{first}{{:value [1}}]"), "brackets do not match"),
        (format!("{first}{{:value {}", "[".repeat(1_000_000)), "nested too deeply"),
        (format!("{first}{{:value {} 1}}", "#a ".repeat(100_000)), "nested too deeply"),
        ("Title\n0,:invoke,:read,nil".to_owned(), "tabs or spaces"),
        ("0\t:invoke\t:read\tnil\n0\t:ok\t:read".to_owned(), "cut off"),
        ("0\t:invoke\t:read\tnil\nINFO jepsen.core: Running test:".to_owned(), "a second test"),
    ] {
        let message = refusal(&text);
        assert!(message.starts_with("Line 2: ") && message.contains(cause), "{message}");
    }
    assert!(refusal("[{\"process\": 0}]").contains("an object with “process”, “type” and “f”"));
    assert!(!refusal("0 :invoke :\u{1b}c nil").contains('\u{1b}'));
}

#[test]
fn a_damaged_line_is_named_in_place_of_the_next_entry_of_its_process() {
    let error = |entries: &str| log(entries).expect_err(entries).to_string();
    let rest = "1 :invoke :read nil | 0 :invoke :read nil";
    assert_eq!(
        error(&format!("0 :invoke :write 1 | garbled | {rest}")),
        "Line 2: this is not a valid operation, and process 0 lacks a completion before line 4."
    );
    assert!(error("starting | 0 :invok :write 1 | waiting | 0 :ok :write 1").starts_with("Line 2: "));
    let unclear = error(&format!("0 :invoke :write 1 | waiting | garbled | {rest}"));
    assert!(unclear.starts_with("Line 5: ") && unclear.contains("2 skipped lines from 2 to 3"), "{unclear}");
    let map = "{:process 0, :type :invoke, :f :read}\n";
    assert!(refusal(&format!("{map}garbled\n{map}")).starts_with("Line 2: "));
}

#[test]
fn a_damaged_last_completion_does_not_hide_a_stale_read() {
    let start = "0 :invoke :write 1 | 0 :ok :write 1 | 0 :invoke :read nil | 0 :ok :read 1 | 1 :invoke :read nil";
    assert!(matches!(log(&format!("{start} | 1 :ok :read nil")), Ok(Broken(_))));
    for damaged in ["1 :o :read nil", "1 ok :read nil", "1 :ok:read :read"] {
        assert_eq!(log(&format!("{start} | {damaged}")).map_err(|error| error.line()), Err(Some(6)), "{damaged}");
    }
    assert_eq!(log(&format!("{start} | Process 1 indeterminate")), Ok(Linearizable));
}

/// This would take hours if an operation that failed or timed out made the later ones slower.
#[test]
fn a_long_sequential_history_with_failures_and_timeouts_is_judged() {
    let operation = |n: usize| {
        let (outcome, seen) =
            [(":ok", n), (":fail", n.wrapping_sub(1)), (":info", n), (":info", n.wrapping_sub(1))][n % 4];
        format!("{n} :invoke :write {n}\n{n} {outcome} :write {n}\n-1 :invoke :read nil\n-1 :ok :read {seen}\n")
    };
    assert_eq!(judge_text(&(0..10_000).map(operation).collect::<String>()), Ok((Linearizable, 17_500)));
}

/// Jepsen's register tests use five values, so hundreds of timed-out updates allow more orders than can be listed.
#[test]
fn many_concurrent_writes_are_judged() {
    let writes = |kind| String::from_iter((0..100).map(|n| format!("{n} {kind} :write {n}\n")));
    let read = |value| format!("0 :invoke :read nil\n0 :ok :read {value}\n");
    let text = writes(":invoke") + &writes(":ok") + &read(1);
    let Linearization { judgement, order } = History::read(&text).expect("it is valid").linearize();
    assert_eq!((judgement, &order[99..]), (Linearizable, &[1, 100][..]));
    assert_eq!(verdict(&(text + &read(2))), Ok(Broken(204)));
}

#[test]
fn a_long_history_with_many_timeouts_on_few_values_is_judged() {
    let mut state = 1_u64;
    let mut draw = |bound: u64| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (state >> 33) % bound
    };
    let (mut text, mut held) = ("0 :invoke :write 0\n0 :ok :write 0\n".to_owned(), 0);
    for _ in 0..5_000 {
        let (from, to, is_write) = (draw(5), draw(5), draw(2) == 0);
        let update = if is_write { format!(":write {to}") } else { format!(":cas [{from} {to}]") };
        let (applies, times_out) = (is_write || from == held, draw(20) == 0);
        if applies && (!times_out || draw(2) == 0) {
            held = to;
        }
        let outcome = [":fail", ":ok", ":info"][if times_out { 2 } else { usize::from(applies) }];
        text += &format!("0 :invoke {update}\n0 {outcome} {update}\n1 :invoke :read nil\n1 :ok :read {held}\n");
    }
    assert_eq!(verdict(&text), Ok(Linearizable));
}

proptest::proptest! {
    #[test]
    fn no_text_causes_a_panic(text in r#"(\{:process 0 :type :invoke :f :write :value |0 :invoke :cas )?[\[\]{}()#_"\\u;:é1N \r\n]{0,16}"#) {
        if let Err(error) = judge_text(&text) {
            proptest::prop_assert!(error.to_string().ends_with('.'));
        }
    }
}
