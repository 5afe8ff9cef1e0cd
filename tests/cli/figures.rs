//! `render`: the lines of its errors, figures of plug-ins, and `--output`.

use std::fs;
use std::process::Output;

use base64::prelude::{BASE64_STANDARD, Engine};

use super::plugins::{POKE, assert_fails_with, assert_passes, toy, with_plugin};
use super::{GOOD, call, call_with, errors, folder, out};

fn block(options: &str, script: &str) -> String {
    format!("```consensus-lab {options}\n{script}```\n")
}

fn render_page(test: &str, page: &str, files: &[(&str, &str)]) -> Output {
    let folder = folder(test, &[files, &[("page.md", page)]].concat());
    call(&["render", "--blocks", &folder.join("page.md").to_string_lossy()])
}

/// The first three bytes of each element's plug-in, in base64.
fn carried(output: &Output) -> Vec<String> {
    assert_passes(output);
    let html = out(output);
    html.split(" plugin=\"data:application/octet-stream;base64,").skip(1).map(|code| code[..4].to_owned()).collect()
}

#[test]
fn a_failed_expectation_has_the_line_of_the_file_that_it_is_in() {
    let wrong = GOOD.replace("is b", "is c");
    let page = format!("Text\n\n{}{}", block("", &wrong), block("src=wrong.txt", ""));
    let errors = errors(&render_page("figure-lines", &page, &[("wrong.txt", &wrong)]));
    assert!(errors.contains("page.md:3: declared to hold, but broken: line 9, "), "{errors}");
    assert!(errors.contains("wrong.txt: declared to hold, but broken: line 6, "), "{errors}");
}

#[test]
fn a_story_is_its_own_tables_until_a_rule_is_switched() {
    let docs = include_str!("../../docs/embedding.md").replace('\r', "");
    let story = docs.split("```").nth(1).and_then(|code| code.strip_prefix("text\n")).expect("the chapter's story");
    let story = format!("{story}text <b>#1</b>\n");
    let render = |options: &[&str]| {
        let output = call_with(&[&["render", "-"], options].concat(), &story);
        assert_passes(&output);
        out(&output)
    };
    let markdown = render(&["--as", "markdown"]);
    assert_eq!(markdown.matches("| Node | Role | Host |\n").count(), 2);
    assert_eq!(markdown.lines().filter(|line| line.starts_with("*frame ")).count(), 2, "{markdown}");
    for form in ["html", "svg"] {
        let figure = render(&["--as", form]);
        assert!(
            [">Bob is the new host<", ">Ann’s pings", "&lt;b&gt;#1"].iter().all(|it| figure.contains(it)),
            "{figure}"
        );
    }
    assert!(render(&[]).contains("<consensus-lab seed=\"1\" label=\"Bob takes over\" view=\"over-time\">"));
    assert!(!render(&["--rules", "-take_over"]).contains("new host"));

    let wrong = story.replace("everyone is Bob", "everyone is Cy");
    let errors = errors(&render_page("figure-story", &format!("Text\n\n{}", block("", &wrong)), &[]));
    assert!(errors.contains("page.md:12: The moment of this table never comes"), "{errors}");
    assert!(out(&call_with(&["run", "-"], &wrong)).contains("Line 9: The moment of this table never comes"));
}

#[test]
fn a_story_lists_or_draws_the_messages_that_it_shows() {
    let render = |story: &str, options: &[&str]| out(&call_with(&[&["render", "-"], options].concat(), story));
    let requests = include_str!("../scenarios/pocket/story-requests.txt");
    for (story, messages) in [
        (requests, "Messages: request #1 (a → b, b → a)."),
        (include_str!("../scenarios/pocket/story-large-payload.txt"), "Messages: 3 chunks (a → b)."),
        (include_str!("../scenarios/pocket/story-corrupt-chunk.txt"), "Messages: bad flags 0xe0 (a → b)."),
    ] {
        for form in ["html", "markdown", "svg"] {
            let figure = render(story, &["--as", form]).replace("\\#", "#");
            assert!(figure.contains(messages), "{figure}");
        }
    }
    // The responses are in flight at the third table, which does not show them, and have arrived at the fourth.
    let pictures = render(requests, &["--view", "picture"]);
    let responses = pictures.split("<svg").skip(1).map(|picture| picture.matches(">response #1<").count());
    assert_eq!(Vec::from_iter(responses), [0, 0, 0, 2]);
}

#[test]
fn each_block_runs_and_carries_its_own_plugin() {
    let figure = |file, n| block(&format!("plugin={file}"), &format!("{POKE}expect n b is {n}\n"));
    let page = [figure("1.js", 1), figure("2.js", 2), block("", GOOD), figure("1.js", 1)].concat();
    let files = [("1.js", &*toy("//1", "s.n = 1", "")), ("2.js", &toy("//2", "s.n = 2", ""))];
    assert_eq!(carried(&render_page("figure-plugins", &page, &files)), ["Ly8x", "Ly8y", "Ly8x"]);
}

#[test]
fn a_figure_carries_no_source_map() {
    let json = r#"{"sources":["a.ts"],"sourcesContent":["made-up-secret"],"mappings":"AAAA"}"#;
    let payload = BASE64_STANDARD.encode(json);
    let map = format!("sourceMappingURL=data:application/json;charset=utf-8;base64,{payload}");
    let writer = "const start = '//# sourceMappingURL=data:application/json;base64,' + 'AAAA';";
    for (before, after) in [
        (String::new(), format!("\n//# {map}\n")),
        (String::new(), format!("\r\n//# {map}\r\n// The end.\r\n")),
        (String::new(), format!("\n//# sourceMappingURL=data:application/json,{json}")),
        (format!("/*# {map} */\n//@ {map}\n"), String::new()),
        (format!("const module = \"1;\\n//# {map}\\n\";"), String::new()),
    ] {
        let code = toy(&format!("{before}{writer}"), "s.n = 1", "") + &after;
        let html = out(&with_plugin("figure-map", &code, &["render", "-"], POKE));
        let (_, url) = html.split_once("octet-stream;base64,").expect("the figure has the plug-in");
        let carried = BASE64_STANDARD.decode(&url[..url.find('"').unwrap()]).unwrap();
        let text = String::from_utf8_lossy(&carried);
        assert!(text.contains(writer) && !text.contains(&payload) && !text.contains("made-up-secret"), "{text}");
        assert_passes(&with_plugin("figure-map", &carried, &["run", "-"], &format!("{POKE}expect n b is 1\n")));
    }
}

#[test]
fn of_several_plugins_a_figure_carries_the_one_that_it_runs() {
    let files = [("1.js", &*toy("//1", "", "").replace("'toy'", "'paxos'")), ("2.js", &toy("//2", "", ""))];
    let folder = folder("figure-plugin-option", &files);
    let [one, two] = ["1.js", "2.js"].map(|name| folder.join(name).display().to_string());
    let render = |script: &str| carried(&call_with(&["render", "--plugin", &one, "--plugin", &two, "-"], script));
    assert_eq!(render(&POKE.replace("toy", "paxos")), ["Ly8x"]);
    assert_eq!(render(&format!("{POKE}transport sockets\n")), ["Ly8y"]);
    assert!(render("protocol 2pc\nnodes a b\nrun 1s\n").is_empty());
}

#[test]
fn a_bad_plugin_is_reported_at_its_block() {
    let files = [("throws.js", &*toy("", "throw new Error('oops')", "")), ("syntax.js", "export default {")];
    for (options, line, message) in [
        ("", 3, "plugin=FILE"),
        ("plugin=", 2, "expected a file"),
        ("plugin=missing.js", 2, "missing.js cannot be read"),
        ("plugin=syntax.js", 2, "syntax.js: "),
        ("plugin=throws.js", 2, "oops"),
    ] {
        let output = render_page("figure-bad-plugins", &format!("\n{}", block(options, POKE)), &files);
        assert_fails_with(&output, &format!("page.md:{line}: "));
        assert_fails_with(&output, message);
        assert_eq!(out(&output), "");
    }
}

#[test]
fn only_a_correct_figure_replaces_the_output_file() {
    let folder = folder("figure-output", &[("good.txt", GOOD), ("out.html", "")]);
    let [script, file, lost] = ["good.txt", "out.html", "no/out"].map(|name| folder.join(name).display().to_string());
    let written = || fs::read_to_string(&file).expect("the file exists");
    assert_eq!(call(&["render", "--at", "9999", "--output", &file, &script]).status.code(), Some(1));
    assert_eq!(written(), "");
    assert_eq!(out(&call(&["render", "--output", &file, &script])), "");
    assert_eq!(written(), out(&call(&["render", "--output", "-", &script])));
    assert_passes(&call(&["render", "--check", &file, &script]));
    assert_fails_with(&call(&["render", "--output", &script, &script]), "is also an input");
    assert_fails_with(&call(&["render", "--output", &lost, &script]), "cannot be written");
    assert_fails_with(&call(&["render", "--output", &file, "--check", &file, &script]), "cannot be used with");
}

/// Ten lines. Its own table is replaced by those of a block.
const PARTITION: &str = "protocol raft\nnodes a b c\nrules -pre_vote\nat 1s force no_leader at a\nat 5s isolate c\n\
    table Of the file\nwhen isolate c\nat 6s write x=1 to a\nat 7s read x at b\nrun 30s\n";

fn render_story(test: &str, options: &str, body: &str) -> Output {
    let page = format!("Text\n\n{}", block(&format!("src=run.txt {options}"), body));
    render_page(test, &page, &[("run.txt", PARTITION)])
}

/// The frames of a figure in JSON, which follows the text of `render_story`.
fn frames_of(output: &Output) -> Vec<u64> {
    assert_passes(output);
    let figure: serde_json::Value = serde_json::from_str(out(output).trim_start_matches("Text")).expect("it is JSON");
    let moments = figure["moments"].as_array().expect("it has moments");
    moments.iter().filter_map(|moment| moment["frame"]["frame"].as_u64()).collect()
}

#[test]
fn the_body_of_a_block_has_the_tables_of_its_file() {
    let body = "table Early\nwhen at 4.5s\n\n# The last one.\ntable Late\nwhen at end\ntext Mine.\n";
    for rules in ["", "rules=+pre_vote"] {
        let output = render_story("body-tables", rules, body);
        let html = out(&output);
        assert!(html.contains("Mine.") && html.contains("4.50 s") && !html.contains("Of the file"), "{html}");
        assert_eq!(errors(&output), "");
        assert_eq!(
            frames_of(&render_story("body-tables", &format!("as=json {rules}"), body)),
            frames_of(&render_story("body-tables", &format!("as=json at=4.5s,end {rules}"), ""))
        );
    }
    let said = errors(&render_story("body-tables", "", "table T\nwhen at 40s\n"));
    assert!(said.contains("page.md:5: The run ends at 30s, before 40s."), "{said}");
    let said = errors(&render_story("body-tables", "", "table T\nwhen not role a is leadr\n"));
    assert!(said.contains("page.md:5: The column role never shows “leadr”"), "{said}");
}

#[test]
fn any_other_body_beside_a_file_is_refused() {
    for (body, line) in [("text about it\n", 4), ("table T\nwen at end\n", 5)] {
        let output = render_story("body-ignored", "", body);
        let said = errors(&output);
        assert_eq!(output.status.code(), Some(2), "{said}");
        assert!(
            said.contains(&format!("page.md:{line}: Beside “src”, the body of a block can only have tables")),
            "{said}"
        );
    }
}

#[test]
fn a_block_with_other_rules_shows_the_end() {
    let frames = |options| frames_of(&render_story("rules-end", options, ""));
    assert_eq!(frames("as=json rules=+pre_vote"), frames("as=json rules=+pre_vote at=end"));
}

#[test]
fn every_command_refuses_a_table_whose_words_are_no_phrase() {
    let story = "protocol raft\nnodes a b c\nat 1s crash c\nrun 2s\ntable T\nwhen crashes c\n";
    for command in ["run", "render", "lint"] {
        let output = call_with(&[command, "-"], story);
        assert_eq!(output.status.code(), Some(2), "{command}");
        let said = out(&output) + &errors(&output);
        assert_eq!(said.matches("“crashes c” is not a phrase").count(), 1, "{command}: {said}");
    }
}

#[test]
fn lint_spares_the_lines_that_a_table_needs() {
    let listed = out(&call_with(&["lint", "-"], PARTITION));
    assert!(!listed.contains("isolate c") && listed.contains("Without “at 6s write x=1 to a”"), "{listed}");
    let listed = out(&call_with(&["lint", "-"], &format!("{PARTITION}table Stored\nwhen at end\ncolumns store\n")));
    assert!(!listed.contains("write x=1") && listed.contains("Without “at 7s read x at b”"), "{listed}");
}

const SPLIT: &str = "protocol raft\nnodes east west north\nat 1s force no_leader at east\nat 3s write x=1 to east\n\
    at 4s disk latency=9ms\nat 5s partition east north | west\nat 5.2s cut north -> east\nrun 6s\n\
    table The network splits\nwhen cut north -> east\ncolumns term role\ntext 1. West is alone.\n";

#[test]
fn every_form_has_the_same_table_with_its_faults_and_the_words_of_its_author() {
    for args in [&["render", "--as", "markdown"][..], &["render"], &["render", "--as", "svg"], &["run", "--tables"]] {
        let output = call_with(&[args, &["-"]].concat(), SPLIT);
        assert_passes(&output);
        let text = out(&output).replace('\\', "");
        let faults = ["Partition: east, north | west.", "Link cut: north → east.", "In effect: disk latency=9ms."];
        for words in faults.iter().chain(&["The network splits", "1. West is alone.", "x=1 ✓ stored"]) {
            assert!(text.contains(words), "{words}: {text}");
        }
        assert!(text.find("Term") < text.find("Role") && !text.contains("Log"), "{text}");
    }
}

#[test]
fn a_run_that_is_not_as_written_has_key_frames_with_their_faults() {
    let text = out(&call_with(&["run", "--tables", "--rules=-pre_vote", "-"], SPLIT));
    assert!(text.contains("\nPartition: east, north | west.\n") && !text.contains("West is alone"), "{text}");
}

#[test]
fn a_partition_is_drawn_as_sides() {
    for view in [&[][..], &["--view", "picture"]] {
        let svg = out(&call_with(&[&["render", "--as", "svg", "-"], view].concat(), SPLIT));
        assert!(svg.contains(">2 of 3</text>") && svg.contains(">1 of 3</text>"), "{svg}");
        assert!(!svg.contains("<script") && !svg.contains("foreignObject") && !svg.contains("var("), "{svg}");
    }
}

const FORWARDED: &str = "protocol raft\nnodes a b c\nat 1s force no_leader at a\nat 3s write k=1 to b\nrun 5s\n\
    expect store everyone is k=1\nverdict holds\n";
const BOTH_STORIES: &str = "table Elected\nwhen role a is leader\ntable Stored\nwhen store everyone is k=1\n\
    without forward\ntable Dropped\nwhen at end\n";

#[test]
fn the_rules_of_a_without_line_choose_its_story_in_every_form() {
    let script = format!("{FORWARDED}{BOTH_STORIES}");
    let files = [("story.txt", script.as_str()), ("run.txt", FORWARDED)];
    let of_block = |options: &str, body: &str| {
        render_page("broken-story", &block(&format!("as=markdown rules=-forward {options}"), body), &files)
    };
    let figures = [
        call_with(&["render", "--as", "markdown", "--rules=-forward", "-"], &script),
        call_with(&["render", "--as", "svg", "--rules=-forward", "-"], &script),
        of_block("", &script),
        of_block("src=story.txt", ""),
        of_block("src=run.txt", BOTH_STORIES),
    ];
    figures.iter().for_each(assert_passes);
    for output in figures.iter().chain([&call_with(&["run", "--tables", "--rules=-forward", "-"], &script)]) {
        let text = out(output);
        assert!(text.contains("Elected") && text.contains("Dropped") && !text.contains("Stored"), "{text}");
        assert!(!text.contains("Assertion"), "{text}");
    }
    // With other rules, all expectations have to pass.
    assert!(!call_with(&["render", "--rules=-forward,-pre_vote", "-"], &script).status.success());
}

#[test]
fn run_checks_the_tables_of_a_broken_story() {
    let script = format!("{FORWARDED}{}", BOTH_STORIES.replace("at end", "store a is k=1"));
    let output = call_with(&["run", "-"], &script);
    assert!(!output.status.success() && out(&output).contains("Line 14: The moment"), "{}", out(&output));
}

#[test]
fn a_stream_answers_each_document_until_one_has_an_error() {
    let folder = folder("figure-stream", &[("good.txt", GOOD)]);
    let request = |text: &str, marker: Option<&str>| {
        format!("{}\n", serde_json::json!({ "file": folder.join("page.md"), "text": text, "marker": marker }))
    };
    let page = format!("Text\n\n{}\n{}", block("src=good.txt", ""), block("as=markdown", GOOD));
    let wrong = format!("Text\n\n{}", block("", &GOOD.replace("is b", "is c")));
    let requests = [request(&page, None), request(&page, Some("HERE")), request(&wrong, None), request(&page, None)];
    let output = call_with(&["render", "--blocks", "--stream", "-"], &requests.concat());
    let replies: Vec<serde_json::Value> =
        out(&output).lines().map(|line| serde_json::from_str(line).expect("a reply is JSON")).collect();
    let [plain, marked] = &replies[..] else { panic!("expected two replies: {replies:?}") };
    let whole = out(&render_page("figure-stream-whole", &page, &[("good.txt", GOOD)]));
    assert_eq!(plain["text"], whole);
    assert_eq!(marked["figures"].as_array().map(Vec::len), Some(1), "Markdown stays in the text");
    let (text, figure) = (marked["text"].as_str().expect("a text"), marked["figures"][0].as_str().expect("a figure"));
    assert_eq!(text.replace("HERE\n", figure), whole);
    assert!(errors(&output).contains("-:3: declared to hold, but broken"), "{}", errors(&output));
    assert_eq!(output.status.code(), Some(1));
}
