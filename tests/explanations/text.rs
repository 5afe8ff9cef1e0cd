//! Finds names, numbers and times in English text. These checks are loose: they tie a sentence to its statements
//! without fixing its words.

use crate::report::Verdict;

/// A list of more nodes than this is abridged.
const LISTED_MAX: usize = 5;
/// Words that can follow a node's name but not an article, besides the regular forms of verbs.
const AFTER_NAME: &str = "and or as at because but by for from in into of on over to until up with that the a an no not \
    about after again also already both never now only repeatedly still twice without can cannot could were will would \
    became began broke built came caught chose cut did forgot found gave got had heard held hung kept knew led left let \
    lost made met overwrote put ran read resent reset said saw sent set split took told went won wrote";

/// Whether `word` occurs, and not as a part of a longer word or number.
pub fn has_word(text: &str, word: &str) -> bool {
    text.match_indices(word).any(|(at, _)| {
        !text[..at].ends_with(char::is_alphanumeric) && !text[at + word.len()..].starts_with(char::is_alphanumeric)
    })
}

/// Whether the text names a node. The article is not the node a, nor the node A at the start of a sentence.
fn has_name(text: &str, name: &str) -> bool {
    if !name.eq_ignore_ascii_case("a") {
        return has_word(text, name);
    }
    let words: Vec<&str> = text.split_whitespace().collect();
    (0..words.len()).filter(|index| has_word(words[*index], name)).any(|index| {
        let starts_sentence = index == 0 || words[index - 1].ends_with('.');
        let next = words.get(index + 1).map_or("", |next| next.trim_end_matches(['.', ',', ':', '”']));
        let is_verb = next.ends_with("ed") || (next.ends_with('s') && !next.ends_with("ss") && !next.ends_with("us"));
        let may_be_article =
            words[index] == name && starts_sentence == (name == "A") && next.starts_with(char::is_alphabetic);
        let ends_list =
            matches!(words[..index], [.., other, "and"] if other.len() == 1 && other.starts_with(char::is_alphabetic));
        !may_be_article || ends_list || is_verb || AFTER_NAME.split(' ').any(|word| word == next)
    })
}

/// Checks that the text names each node, or abridges a long list.
pub fn names_all(text: &str, names: &[&str]) -> Verdict {
    let is_abridged = names.len() > LISTED_MAX && has_word(text, "others");
    for name in names {
        ensure!(is_abridged || has_name(text, name), "the text does not name {name}");
    }
    Ok(())
}

/// Whether the text has this count, followed by these words.
pub fn has_count(text: &str, count: usize, counted: &str) -> Verdict {
    ensure!(format!(" {text}").contains(&format!(" {count} {counted}")), "the text does not say “{count} {counted}”");
    Ok(())
}

/// The words and numbers of a text, each number with its sign and its decimals.
pub fn tokens(text: &str) -> Vec<&str> {
    text.split(|sign: char| !sign.is_alphanumeric() && !"-.".contains(sign)).filter(|it| !it.is_empty()).collect()
}

/// The numbers in "twice", "3 times" and "3 more times".
pub fn repeat_counts(text: &str) -> Vec<usize> {
    let words: Vec<&str> = text.split(' ').map(|word| word.trim_matches(['(', ')', '.', ',', ':'])).collect();
    let mut counts = Vec::new();
    for (index, word) in words.iter().enumerate() {
        if *word == "twice" {
            counts.push(2);
        } else if let ["times", ..] | ["more", "times", ..] = words[index + 1..] {
            counts.extend(word.replace(',', "").parse::<usize>());
        }
    }
    counts
}

/// A time as the page's clock shows it (`clock` in www/lab/text/format.js).
pub fn clock(time_ms: u64) -> String {
    let minutes = time_ms / 60_000;
    match (minutes / 60, minutes % 60) {
        (0, 0) => format!("{:.2} s", (time_ms as f64 / 10.0).round() / 100.0),
        (0, _) => format!("{minutes} min {:02}.{} s", time_ms / 1000 % 60, time_ms / 100 % 10),
        (hours, 0) => format!("{hours} h"),
        (hours, minutes) => format!("{hours} h {minutes} min"),
    }
}

pub fn has_time(text: &str, time_ms: u64) -> Verdict {
    ensure!(has_word(text, &clock(time_ms)), "the text does not give the time {} ({time_ms} ms)", clock(time_ms));
    Ok(())
}

/// Checks for the marks of a template, the "?" of a missing argument, and the number that stands for "none".
pub fn has_no_placeholder(text: &str) -> Verdict {
    ensure!(!text.contains(&u64::MAX.to_string()), "it shows the largest number");
    if !['$', '~', '^', '*', '@', '?'].iter().any(|mark| text.contains(*mark)) {
        return Ok(());
    }
    for word in text.split(' ').map(|word| word.trim_matches(['“', '”', '(', ')', '.', ',', ':'])) {
        let is_argument = word.split('$').skip(1).any(|rest| rest.starts_with(|it: char| it.is_ascii_digit()));
        let is_verb = word.strip_prefix(['~', '^', '*']).is_some_and(|rest| rest.starts_with(char::is_lowercase));
        ensure!(!is_argument && !is_verb && !word.ends_with("~s") && word != "@" && word != "?", "it shows “{word}”");
    }
    Ok(())
}

#[test]
fn an_article_is_neither_a_node_nor_a_count() {
    assert!(names_all("b gets a vote from c.", &["a"]).is_err());
    assert!(names_all("A client sends x to B.", &["A"]).is_err());
    assert!(names_all("b asks all others.", &["b", "c"]).is_err());
    assert!(names_all("b votes for a in term 1. A crashes.", &["a", "A"]).is_ok());
    assert!(has_count("At 1.00 s, a message and 21 messages were lost.", 1, "message").is_err());
}
