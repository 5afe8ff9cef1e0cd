//! Parsing and formatting of Raft's requests in scripts.

use std::sync::Arc;

use crate::node::{NodeId, Roster};

use crate::clients::limits::{Limits, check};
use crate::message::{Change, Request};
use crate::storage::entry::{ClientSession, Command};

const EXPECTED: &str = "Write “write 1”, “write x=1”, “write x+=1”, “cas x 1 2”, “delete x”, each with an optional \
    client session like “as alice#1”, “read x”, “transfer to <node>”, “add <node>”, “learn <node>”, \
    “remove <node>”, “members <node>…”, “members <node>… | <learner>…”, “settle”, “compact” or \
    “compact up to <index>”.";

/// Separates voters from learners in a `members` request. It is not a valid node name.
const LEARNERS_SEPARATOR: &str = "|";

/// Parses a request from the tokens of a line, without the trailing `at <node>` or `to <node>`.
///
/// # Errors
/// A message that describes the expected syntax.
pub fn read(words: &[&str], roster: &Roster) -> Result<Request, String> {
    read_within(words, roster, Limits::Simulated)
}

/// Parses a program's request. A write's value is all up to its session, and one of `cas` may have spaces within quotes.
///
/// # Errors
/// As [`read`].
pub fn read_text(text: &str, roster: &Roster) -> Result<Request, String> {
    let words = match text.trim_start().split_once(char::is_whitespace) {
        Some(("write", rest)) => words_of_write(rest.trim_start()),
        Some(("cas", _)) => Some(split_outside_quotes(text))
            .filter(|words| matches!(words[..], [_, _, _, _] | [_, _, _, _, "as", _]))
            .unwrap_or_else(|| text.split_whitespace().collect()),
        _ => text.split_whitespace().collect(),
    };
    read_within(&words, roster, Limits::RealTime)
}

fn words_of_write(rest: &str) -> Vec<&str> {
    let is_session = |word: &str| !word.contains(char::is_whitespace) && parse_session(word).is_ok();
    match rest.rsplit_once(" as ") {
        Some((command, session)) if is_session(session) => vec!["write", command, "as", session],
        _ if rest.is_empty() => vec!["write"],
        _ => vec!["write", rest],
    }
}

/// Splits at white space, except within the strings of JSON.
fn split_outside_quotes(text: &str) -> Vec<&str> {
    let mut is_quoted = false;
    let mut is_escaped = false;
    let is_separator = |character: char| {
        is_quoted ^= character == '"' && !is_escaped;
        is_escaped = character == '\\' && is_quoted && !is_escaped;
        character.is_whitespace() && !is_quoted
    };
    text.split(is_separator).filter(|word| !word.is_empty()).collect()
}

fn read_within(words: &[&str], roster: &Roster, limits: Limits) -> Result<Request, String> {
    let node = |name: &str| roster.find(name).ok_or_else(|| format!("There is no node “{name}”."));
    let request = match words {
        ["write", command] => Request::Write { command: parse_command(command)?, session: None },
        ["write", command, "as", client] => {
            Request::Write { command: parse_command(command)?, session: Some(parse_session(client)?) }
        }
        ["cas", key, expected, value] => compare_and_set([key, expected, value], None),
        ["cas", key, expected, value, "as", client] => {
            compare_and_set([key, expected, value], Some(parse_session(client)?))
        }
        ["cas", ..] => {
            return Err("Write a key, the expected value and the new value, like: cas x 1 2".to_owned());
        }
        ["delete", key] => Request::Write { command: Command::Delete { key: Arc::from(*key) }, session: None },
        ["delete", key, "as", client] => {
            Request::Write { command: Command::Delete { key: Arc::from(*key) }, session: Some(parse_session(client)?) }
        }
        ["read"] => Request::Read { key: Arc::from(Command::PLAIN_KEY), session: None },
        ["read", key] => Request::Read { key: Arc::from(*key), session: None },
        ["read", key, "as", client] => Request::Read { key: Arc::from(*key), session: Some(parse_session(client)?) },
        ["transfer", "to", name] => Request::Transfer { to: node(name)? },
        ["add", name] => Request::Change(Change::Add(node(name)?)),
        ["learn", name] => Request::Change(Change::Learn(node(name)?)),
        ["remove", name] => Request::Change(Change::Remove(node(name)?)),
        ["members", names @ ..] if !names.is_empty() => {
            let mut groups = names.split(|name| *name == LEARNERS_SEPARATOR);
            let mut group = || -> Result<Vec<NodeId>, String> {
                groups.next().unwrap_or_default().iter().map(|name| node(name)).collect()
            };
            let (voters, learners) = (group()?, group()?);
            if groups.next().is_some() {
                return Err(EXPECTED.to_owned());
            }
            Request::Change(Change::Replace { voters, learners })
        }
        ["settle"] => Request::Change(Change::Settle),
        ["compact"] => Request::Compact { up_to: None },
        ["compact", "up", "to", index] => match index.parse() {
            Ok(index) => Request::Compact { up_to: Some(index) },
            Err(_) => {
                return Err(format!("“{index}” is not a log index: write a whole number, like compact up to 7."));
            }
        },
        _ => return Err(EXPECTED.to_owned()),
    };
    check(&request, limits).map_err(str::to_owned)?;
    Ok(request)
}

fn compare_and_set([key, expected, value]: [&str; 3], session: Option<ClientSession>) -> Request {
    Request::CompareAndSet { key: key.into(), expected: expected.into(), value: value.into(), session }
}

fn parse_command(word: &str) -> Result<Command, String> {
    if word.split('=').next().is_some_and(|key| key.len() < word.len() && key.contains(char::is_whitespace)) {
        return Err("A key is one word, and “=” follows it directly.".to_owned());
    }
    // The first “=” ends the key, so a value may contain “+=”.
    if let Some((key, by)) = word.split_once('=').and_then(|(left, by)| Some((left.strip_suffix('+')?, by))) {
        let by =
            by.trim_end().parse().map_err(|_| format!("“{by}” is not a valid increment: write a whole number."))?;
        return Ok(Command::Increase { key: Arc::from(key), by });
    }
    Ok(match word.split_once('=') {
        Some((key, value)) => Command::write(Some(key), value),
        None => Command::write(None, word),
    })
}

fn parse_session(word: &str) -> Result<ClientSession, String> {
    let session = word
        .split_once('#')
        .and_then(|(client, serial)| Some(ClientSession { client: Arc::from(client), serial: serial.parse().ok()? }));
    session.ok_or_else(|| {
        format!("“{word}” is not a client session: write a client name and a serial number, like alice#1.")
    })
}

/// Formats a request; the inverse of [`read`].
pub fn write(request: &Request, roster: &Roster) -> String {
    match request {
        Request::Write { command, session } => {
            let verb = if matches!(command, Command::Delete { .. }) { "" } else { "write " };
            let session = session.as_ref().map(|it| format!(" as {}#{}", it.client, it.serial));
            format!("{verb}{}{}", format_command(command), session.unwrap_or_default())
        }
        Request::CompareAndSet { key, expected, value, session: None } => format!("cas {key} {expected} {value}"),
        Request::CompareAndSet { key, expected, value, session: Some(session) } => {
            format!("cas {key} {expected} {value} as {}#{}", session.client, session.serial)
        }
        Request::Read { key, session: None } => format!("read {key}"),
        Request::Read { key, session: Some(session) } => format!("read {key} as {}#{}", session.client, session.serial),
        Request::Transfer { to } => format!("transfer to {}", roster.name(*to)),
        Request::Change(Change::Add(node)) => format!("add {}", roster.name(*node)),
        Request::Change(Change::Learn(node)) => format!("learn {}", roster.name(*node)),
        Request::Change(Change::Remove(node)) => format!("remove {}", roster.name(*node)),
        Request::Change(Change::Replace { voters, learners }) => {
            let bar = [LEARNERS_SEPARATOR].into_iter().filter(|_| !learners.is_empty());
            let names = |nodes: &'_ [NodeId]| nodes.iter().map(|node| roster.name(*node)).collect::<Vec<_>>();
            let words: Vec<&str> = names(voters).into_iter().chain(bar).chain(names(learners)).collect();
            format!("members {}", words.join(" "))
        }
        Request::Change(Change::Settle) => "settle".to_owned(),
        Request::Compact { up_to: None } => "compact".to_owned(),
        Request::Compact { up_to: Some(index) } => format!("compact up to {index}"),
    }
}

/// Formats a command as the log column shows it. A compare-and-set of `x` from 1 to 2 is `x=1->2`.
pub fn format_command(command: &Command) -> String {
    match command {
        Command::Noop => "∅".to_owned(),
        Command::Write { key: Some(key), value } => format!("{key}={value}"),
        Command::Write { key: None, value } => value.to_string(),
        Command::Increase { key, by } => format!("{key}+={by}"),
        Command::CompareAndSet { key, expected, value } => format!("{key}={expected}->{value}"),
        Command::Change(_) => "members".to_owned(),
        Command::Delete { key } => format!("delete {key}"),
        Command::Extend => "limits".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use consensus_lab_testing::bench::roster_of;

    #[test]
    fn requests_round_trip_and_invalid_ones_are_rejected() {
        let roster = roster_of(&["a", "b"]);
        for line in [
            "write 1",
            "write x=1",
            "write x+=3 as alice#7",
            "cas x 1 2",
            "cas x nothing 2 as alice#7",
            "read x",
            "delete x",
            "delete x as alice#2",
            "transfer to b",
            "add a",
            "learn b",
            "remove b",
            "members a b",
            "members a | b",
            "read x as alice#8",
            "settle",
            "compact",
            "compact up to 7",
        ] {
            let words: Vec<&str> = line.split(' ').collect();
            let request = read(&words, &roster).expect(line);
            assert_eq!(write(&request, &roster), line);
        }
        for line in [
            "write",
            "write =1",
            "cas x 1",
            "cas x 1 2 3",
            "cas x 1 2 as alice#0",
            "cas x=1 2 3",
            "write x=",
            "write x+=y",
            "write 1 as alice",
            "add c",
            "members",
            "members | a",
            "members a | b | a",
            "vote a",
            "read x as alice",
            "compact up to now",
            "compact up to -1",
        ] {
            assert!(read(&line.split(' ').collect::<Vec<_>>(), &roster).is_err(), "{line}");
        }
    }

    #[test]
    fn a_program_writes_any_text() {
        let roster = roster_of(&["a"]);
        let long = "é".repeat(16_000);
        for value in ["", " a  b\n", "a=b+=c as d", "x as y#1 ", r#"{"title":"Buy \" milk"}"#, &long] {
            for suffix in ["", " as alice#1"] {
                let text = format!("write k={value}{suffix}");
                let request = read_text(&text, &roster).expect(&text);
                assert!(
                    matches!(&request, Request::Write { command, .. } if *command == Command::write(Some("k"), value))
                );
                assert_eq!(write(&request, &roster), text);
            }
        }
        let compared = read_text(r#"cas k "a \" b" {"c":"d as e#1"}"#, &roster);
        assert_eq!(compared, Ok(compare_and_set(["k", r#""a \" b""#, r#"{"c":"d as e#1"}"#], None)));
        assert_eq!(read_text(r#"cas k 5" 6""#, &roster), Ok(compare_and_set(["k", "5\"", "6\""], None)));
        for text in ["write ", "write k=nothing", "cas k 1 nothing", "write a b=1", &format!("write k={long}x")] {
            assert!(read_text(text, &roster).is_err(), "{text}");
        }
    }

    #[test]
    fn a_read_without_a_key_uses_the_default_key() {
        let roster = roster_of(&["a", "b"]);
        assert_eq!(read(&["read"], &roster), read(&["read", Command::PLAIN_KEY], &roster));
        assert_eq!(read(&["members"], &roster), Err(EXPECTED.to_owned()), "no members are listed");
    }
}
