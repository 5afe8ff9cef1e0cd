//! A program's own frames, and other traces, in `render` and `trace`.

use super::*;

const SAMPLE: &str = include_str!("../data/own/frames.json");

#[track_caller]
fn rendered(options: &str, frames: &str) -> String {
    let output = call_with(&Vec::from_iter(format!("render {options} -").split(' ')), frames);
    assert_eq!(output.status.code(), Some(0), "{}", errors(&output));
    out(&output)
}

fn headlines(markdown: &str) -> Vec<&str> {
    markdown
        .lines()
        .filter_map(|line| line.strip_prefix("**")?.strip_suffix("**")?.split_once(". ").map(|it| it.1))
        .collect()
}

#[test]
fn each_frame_is_a_card_in_its_authors_words_or_in_plain_ones() {
    let text = rendered("--as markdown", SAMPLE);
    let last = "The network heals, but two hosts remain";
    let expected = ["Ann is the host", "Ann leaves", "Bob becomes host", "The network splits", "Cy becomes host", last];
    assert_eq!(headlines(&text), expected);
    for part in [
        "*frame 2 of 6 · 3.50 s* · *Fault: crash*\n\nThe others have not noticed yet.",
        "Cy now follows Bob. Bob and Cy remove Ann from Peers.",
        "| Bob | peer → **host** | Ann → **Bob** | Ann Cy → **Cy** |",
        "- Messages: ping (Bob → Cy).",
        "- Partition: Ann, Bob \\| Cy.",
        "*Property violated*\n\nNeither dials the other again.",
        "| Bob | host | ✗ Bob | – |\n| Cy | host | ✗ Cy | – |",
    ] {
        assert!(text.contains(part), "{part} is not in {text}");
    }
    assert_eq!(headlines(&rendered("--as markdown --at 7s,first-failure", SAMPLE)), ["Bob becomes host", last]);
}

#[test]
fn captions_name_what_has_changed() {
    let first = r#"{"nodes": {"a": {"n": 1, "log": ["x"], "leader": "a"}, "b": {"n": 1, "leader": "a"}}}"#;
    for (frame, headline) in [
        (r#"{"nodes": {"a": {"n": 2}, "b": {"n": 2}}}"#, "a and b set N to 2"),
        (r#"{"nodes": {"a": {"log": ["x", "y", "y"]}}}"#, "a adds y and y to Log"),
        (r#"{"nodes": {"a": {"log": []}}}"#, "a clears Log"),
        (r#"{"nodes": {"a": {"n": "one word or two"}}}"#, "a sets N to one word or two"),
        (r#"{"nodes": {"a": {"n": 5}, "b": {"leader": null}}}"#, "b has no leader"),
        (r#"{"nodes": {"c": {}}}"#, "c joins"),
        (r#"{"nodes": {"b": null}}"#, "b goes down"),
        (r#"{"messages": [{"from": "a", "to": ["b", "b"], "label": "hi"}]}"#, "a sends hi to b"),
        (r#"{"nodes": {"a": {"n": 2}}, "messages": [{"from": "client", "to": "a"}]}"#, "a sets N to 2"),
        (r#"{"failed": true}"#, "The program marks this frame as failed"),
        (r#"{"text": "Version 1.5 is out, e.g. at a. b waits."}"#, "Version 1.5 is out, e.g. at a"),
    ] {
        let text = rendered("--as markdown", &format!("{first}\n{{}}\n{frame}"));
        assert_eq!(headlines(&text), ["a and b start", headline]);
        assert!(text.contains("*frame 3 of 3*"), "{text}");
    }
}

#[test]
fn only_the_frames_that_fail_are_red() {
    let frames = r#"{"nodes": {"a": {"n": 1}}} {"failed": true} {"nodes": {"a": {"n": 2}}} {"failed": {"a": "n"}}"#;
    let html = rendered("--as html", frames);
    let is_red = html.split("<div class=\"lab-card").skip(2).map(|card| card.starts_with(" failed"));
    assert_eq!(Vec::from_iter(is_red), [false, true, false, true]);
    assert_eq!(call_with(&["trace", "-"], frames).status.code(), Some(1));
    assert_eq!(call_with(&["trace", "-"], r#"{"nodes": {"a": {"n": 1}}}"#).status.code(), Some(0));
}

#[test]
fn values_stay_text_in_every_format() {
    let evil = r#"<img src=x>|\u001b[2J"#;
    let frames = format!(
        r#"{{"text": "{evil}. {evil}", "nodes": {{"{evil}": {{"{evil}": "{evil}"}}}}, "messages": [{{"from": "{evil}", "to": "b", "label": "{evil}"}}]}}"#
    );
    for format in ["html", "svg", "markdown"] {
        let text = rendered(&format!("--as {format}"), &frames).replace("\\<", "");
        assert!(text.contains("img src") && !text.contains("<img") && !text.contains('\u{1b}'), "{text}");
    }
}

#[test]
fn a_figure_of_many_frames_has_the_failure_and_says_what_it_leaves_out() {
    let frame = |n: usize| format!("{{\"nodes\": {{\"a\": {{\"n\": {n}}}}}, \"failed\": {}}}\n", n == 777);
    let text = rendered("--as markdown", &String::from_iter((1..=3_000).map(frame)));
    let shown = headlines(&text);
    assert!(
        ["a sets N to 776", "a sets N to 777", "a sets N to 3000"].iter().all(|it| shown.contains(it)),
        "{shown:?}"
    );
    assert!(text.contains(&format!("These are {} of 3000 tables.", shown.len())), "{text}");
}

#[test]
fn a_block_takes_frames_or_their_file_and_an_error_has_the_documents_line() {
    let document = |body: &str| format!("# Run\n\n```consensus-lab\n{body}\n```\n\n```consensus-lab src=f.json\n```\n");
    let files =
        [("f.json", SAMPLE), ("good.md", &document("{\"text\": \"Hi\"}")), ("bad.md", &document("{}\n{\"txet\": 1}"))];
    let folder = folder("frames-in-blocks", &files);
    assert_eq!(out(&call_in(&folder, "render --blocks good.md")).matches("class=\"lab-headline\"").count(), 7);
    let error = errors(&call_in(&folder, "render --blocks bad.md"));
    assert!(error.contains("bad.md:5: ") && error.contains("Did you mean “text”?"), "{error}");
}

#[test]
fn other_traces_get_figures_too() {
    let text = rendered("--as markdown", include_str!("../data/traces/token-lock.itf.json"));
    assert!(text.contains("Trace of TokenLock.tla") && text.contains("free → **held**"), "{text}");
    assert!(rendered("--as svg", include_str!("../data/traces/raft-election.ndjson")).contains("leader"));
}

#[test]
fn a_card_has_exact_times_the_line_to_a_named_leader_and_the_columns_that_change() {
    let constant = Vec::from_iter((0..9).map(|n| format!(r#""fixed_{n}": "constant""#))).join(", ");
    let frames = format!(
        r#"{{"time": 0, "nodes": {{"a": {{"host": "10.0.0.1", {constant}, "n": 1}}, "b": {{"host": "10.0.0.2", "leader": "a"}}}}}}
           {{"time": 18, "nodes": {{"a": {{"n": 777}}}}}}
           {{"time": 21, "text": "Nothing happens"}}"#
    );
    let svg = rendered("--as svg --at end", &frames);
    assert!(svg.contains(">0.021 s<") && svg.contains(">777<") && !svg.contains("Fixed 8"), "{svg}");
    let lines = |svg: &str| svg.matches("<line").count() + svg.matches("<path").count();
    assert!(
        lines(&svg) > lines(&rendered("--as svg --at end", &frames.replace(r#""leader": "a""#, r#""leader": "x""#)))
    );
}

#[test]
fn a_partition_that_follows_another_is_a_change() {
    let frames = r#"{"nodes": {"a": {}, "b": {}, "c": {}}} {"sides": [["a"]]} {"sides": [["b"]]} {"sides": []}"#;
    let text = rendered("--as markdown", frames);
    assert_eq!(headlines(&text)[1..], ["The network splits", "The partition changes", "The network heals"]);
}
