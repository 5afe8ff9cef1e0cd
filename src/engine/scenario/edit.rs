//! Edits a script as text. Whatever an edit is not about stays as it was written, comments included. Nothing is validated.

use super::syntax::{ScriptLine, lines_of};
use super::tables::is_table_line;

/// A change of a script.
#[derive(Clone, Debug, serde::Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "ScriptEdit"))]
#[serde(tag = "do", rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the docs of each variant describe its fields")]
pub enum Edit {
    /// Replaces the line with this keyword, or adds one after the `protocol` line.
    Line { keyword: String, argument: String },
    /// Removes the lines with these keywords. `table` stands for all lines of a table.
    Without { keywords: Vec<String> },
    /// Sets the transport, or with an empty word the default one. The tables describe one run, so they go if it changes.
    Transport { word: String },
    /// Replaces the leading comment.
    Comment { text: String },
    /// Switches these rules off. The tables stay only if the script tells the story without just those.
    RulesOff { ids: Vec<String> },
    /// The same, but only if it has that story. The verdict, which is about the working one, goes, and the lines keep
    /// their numbers.
    BrokenStory { ids: Vec<String> },
}

/// The script after an edit.
pub fn edit_script(script: &str, edit: &Edit) -> String {
    let lines = lines_of(script);
    let args_of = |keyword: &str| lines.iter().find(|line| line.keyword == keyword).map(|line| &line.args[..]);
    match edit {
        Edit::Line { keyword, argument } => with_line(&lines, keyword, argument),
        Edit::Without { keywords } => {
            let rest = without(&lines, &|keyword| keyword != "table" && keywords.iter().any(|it| it == keyword));
            if keywords.iter().any(|it| it == "table") { without_tables(&rest) } else { rest }
        }
        Edit::Transport { word } => {
            let own = args_of("transport").and_then(<[String]>::first).map_or("direct", String::as_str);
            let is_same = own == if word.is_empty() { "direct" } else { word };
            let kept = if is_same { lines } else { lines_of(&without_tables(script)) };
            if word.is_empty() { without(&kept, &|it| it == "transport") } else { with_line(&kept, "transport", word) }
        }
        Edit::Comment { text } => {
            let rest = lines.iter().skip_while(|line| line.text.starts_with('#'));
            rest.fold(format!("# {text}"), |script, line| script + "\n" + &line.text)
        }
        Edit::RulesOff { ids } => {
            let mut words = args_of("rules").map_or_else(|| vec!["default".to_owned()], <[String]>::to_vec);
            words.retain(|word| word.strip_prefix('+').is_none_or(|own| ids.iter().all(|id| id != own)));
            words.extend(ids.iter().map(|id| format!("-{id}")));
            let kept = if has_story(&lines, ids) { lines } else { lines_of(&without_tables(script)) };
            with_line(&kept, "rules", &words.join(" "))
        }
        Edit::BrokenStory { ids } if has_story(&lines, ids) => {
            let unjudged = |line: &ScriptLine| match (line.keyword.as_str(), line.args.first().map(String::as_str)) {
                ("verdict", _) => String::new(),
                ("expect", Some("broken")) => line.text.replacen("broken", "", 1),
                _ => line.text.clone(),
            };
            let rules = if args_of("rules").is_some() { "" } else { "\nrules default\n" };
            let script = Vec::from_iter(lines.iter().map(unjudged)).join("\n") + rules;
            edit_script(&script, &Edit::RulesOff { ids: ids.clone() })
        }
        Edit::BrokenStory { .. } => script.to_owned(),
    }
}

fn has_story(lines: &[ScriptLine], ids: &[String]) -> bool {
    let is_same = |own: &[String]| own.iter().all(|id| ids.contains(id)) && ids.iter().all(|id| own.contains(id));
    lines.iter().any(|line| line.keyword == "without" && is_same(&line.args))
}

fn with_line(lines: &[ScriptLine], keyword: &str, argument: &str) -> String {
    let line = format!("{keyword:<10} {argument}");
    let place_of = |keyword: &str| lines.iter().position(|line| line.keyword == keyword);
    let mut texts: Vec<&str> = lines.iter().map(|line| line.text.as_str()).collect();
    match place_of(keyword) {
        Some(place) => texts[place] = &line,
        None => texts.insert(place_of("protocol").map_or(0, |place| place + 1), &line),
    }
    texts.join("\n")
}

fn without(lines: &[ScriptLine], is_removed: &dyn Fn(&str) -> bool) -> String {
    let mut script = String::new();
    for (index, line) in lines.iter().enumerate().filter(|(_, line)| !is_removed(&line.keyword)) {
        script += &line.text;
        script += if index + 1 < lines.len() { "\n" } else { "" };
    }
    script
}

fn without_tables(script: &str) -> String {
    let rest = without(&lines_of(script), &is_table_line);
    if rest == script { rest } else { format!("{}\n", rest.trim_end()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STORY: &str =
        "# Why.\nprotocol raft\nrules default +persist # all\nverdict holds\ntable One\nwithout persist\ntable Two\n";

    fn ids(words: &str) -> Vec<String> {
        words.split(' ').map(str::to_owned).collect()
    }

    #[test]
    fn a_transport_follows_the_protocol_and_takes_the_tables_of_another_run_away() {
        let over = |script: &str, word: &str| edit_script(script, &Edit::Transport { word: word.to_owned() });
        assert_eq!(
            over("# why\nprotocol raft\nnodes b\n", "sockets"),
            "# why\nprotocol raft\ntransport  sockets\nnodes b\n"
        );
        assert_eq!(over("nodes b\n  transport direct # x\nrun 2s", "sockets"), "nodes b\ntransport  sockets\nrun 2s");
        assert_eq!(over("nodes b", "sockets"), "transport  sockets\nnodes b");
        assert_eq!(over("protocol raft\n\ttransport\tsockets", ""), "protocol raft\n");
        assert_eq!(over("transports x\n# transport sockets\n", ""), "transports x\n# transport sockets\n");
        assert_eq!(over(STORY, ""), STORY);
        assert!(!over(STORY, "sockets").contains("table"));
    }

    #[test]
    fn only_the_rules_of_a_broken_story_keep_the_tables() {
        let broken = edit_script(STORY, &Edit::BrokenStory { ids: ids("persist") });
        assert_eq!(
            broken,
            "# Why.\nprotocol raft\nrules      default -persist\n\ntable One\nwithout persist\ntable Two\n"
        );
        assert_eq!(edit_script(STORY, &Edit::BrokenStory { ids: ids("persist pre_vote") }), STORY);
        let other = edit_script(STORY, &Edit::RulesOff { ids: ids("pre_vote") });
        assert_eq!(other, "# Why.\nprotocol raft\nrules      default +persist -pre_vote\nverdict holds\n");
    }
}
