//! Parsing and formatting of WaterCraft's requests in scripts.

use crate::node::{NodeId, Roster};

use crate::message::Request;
use crate::users::answers::refusal;
use crate::users::limits;

const EXPECTED: &str = "Write “send <text>”, “send <text> to <node>”, “dial <node>”, “set <key> <value>”, “append <key> <word>” or “delete <key>”.";

/// Parses a request from the tokens of a line, without the trailing `at <node>`.
///
/// A text that appears to end in a recipient must be quoted: `send "go to b"`.
///
/// # Errors
/// A message that describes the expected syntax.
pub fn read(words: &[&str], roster: &Roster) -> Result<Request, String> {
    let node = |name: &str| roster.find(name).ok_or_else(|| format!("There is no node “{name}”."));
    let request = match words {
        ["send", text @ .., "to", name] if !text.is_empty() && !is_quoted(&words[1..]) => {
            Request::SendTo { to: node(name)?, text: unquoted(text) }
        }
        ["send", text @ ..] if !text.is_empty() => Request::Send { text: unquoted(text) },
        ["dial", name] | ["join", "through", name] => Request::Dial { to: node(name)? },
        ["set", key, value @ ..] if !value.is_empty() => {
            Request::Set { key: (*key).to_owned(), value: value.join(" ") }
        }
        ["append", key, word] => Request::Append { key: (*key).to_owned(), word: (*word).to_owned() },
        ["delete", key] => Request::Delete { key: (*key).to_owned() },
        _ => return Err(EXPECTED.to_owned()),
    };
    limits::check(&request).map_err(|why| refusal(why, NodeId(0), roster))?;
    Ok(request)
}

/// Formats a request; the inverse of [`read`].
pub fn write(request: &Request, roster: &Roster) -> String {
    match request {
        Request::Send { text } => format!("send {}", quoted_if_needed(text)),
        Request::SendTo { to, text } => format!("send {} to {}", quoted_if_needed(text), roster.name(*to)),
        Request::Dial { to } => format!("dial {}", roster.name(*to)),
        Request::Set { key, value } => format!("set {key} {value}"),
        Request::Delete { key } => format!("delete {key}"),
        Request::Append { key, word } => format!("append {key} {word}"),
    }
}

fn quoted_if_needed(text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    let reads_otherwise = matches!(words.as_slice(), [.., "to", _]) || is_quoted(&words);
    if reads_otherwise { format!("\"{text}\"") } else { text.to_owned() }
}

fn is_quoted(words: &[&str]) -> bool {
    let text = words.join(" ");
    text.len() >= 2 && text.starts_with('"') && text.ends_with('"')
}

fn unquoted(words: &[&str]) -> String {
    let text = words.join(" ");
    if is_quoted(words) { text[1..text.len() - 1].to_owned() } else { text }
}

#[cfg(test)]
mod tests {
    use super::*;
    use consensus_lab_testing::bench::roster_of;

    fn roster() -> Roster {
        roster_of(&["b", "c"])
    }

    fn read_line(line: &str) -> Result<Request, String> {
        read(&line.split_whitespace().collect::<Vec<_>>(), &roster())
    }

    #[test]
    fn requests_round_trip() {
        let c = NodeId(1);
        let texts = ["hello", "hello to all", "go to c", "\"go to c\"", "to", "\"", "\"\"", "\" a"];
        let sends = texts.map(|text| Request::Send { text: text.into() });
        let directs = texts.map(|text| Request::SendTo { to: c, text: text.into() });
        let others = [Request::Dial { to: c }, Request::Set { key: "colour".into(), value: "dark red".into() }];
        for request in sends.into_iter().chain(directs).chain(others) {
            let line = write(&request, &roster());
            assert_eq!(read_line(&line), Ok(request), "{line}");
        }
        assert_eq!(read_line("join through c"), Ok(Request::Dial { to: c }));
    }

    #[test]
    fn an_invalid_request_is_rejected_with_a_message() {
        for line in ["", "send", "dial", "dial b c", "set colour", "leave"] {
            assert_eq!(read_line(line), Err(EXPECTED.to_owned()), "{line}");
        }
        assert_eq!(read_line("dial x"), Err("There is no node “x”.".to_owned()));
        let long = format!("send {}", "x".repeat(201));
        assert_eq!(read_line(&long), Err("A message has 1 to 200 characters.".to_owned()));
    }
}
