//! Finds names, numbers and times in English text. These checks are loose: they tie a sentence to its statements
//! without fixing its words.

use crate::report::Verdict;

/// A long list of nodes is abridged with one of these words.
const GROUP_WORDS: [&str; 5] = ["others", "all", "All", "everyone", "every"];

/// Whether `word` occurs, and not as a part of a longer word or number.
pub fn has_word(text: &str, word: &str) -> bool {
    text.match_indices(word).any(|(at, _)| {
        !text[..at].ends_with(char::is_alphanumeric) && !text[at + word.len()..].starts_with(char::is_alphanumeric)
    })
}

/// Checks that the text names each node, or abridges the list if there are several.
pub fn names_all(text: &str, names: &[&str]) -> Verdict {
    let is_abridged = names.len() > 1 && GROUP_WORDS.iter().any(|word| has_word(text, word));
    for name in names {
        ensure!(is_abridged || has_word(text, name), "the text does not name {name}");
    }
    Ok(())
}

pub fn has_count(text: &str, count: usize) -> bool {
    let words: &[&str] = match count {
        1 => &["once", "one", "a", "the"],
        2 => &["twice", "two", "both"],
        _ => &[],
    };
    let text = text.to_lowercase().replace(',', "");
    has_word(&text, &count.to_string()) || words.iter().any(|word| has_word(&text, word))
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

/// A time as the page's clock shows it (`clock` in www/text/format.js).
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
