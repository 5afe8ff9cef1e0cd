//! Parsing and formatting of Raft's requests in scripts.

use std::sync::Arc;

use crate::node::{NodeId, Roster};

use crate::clients::client;
use crate::message::{Change, Request};
use crate::storage::entry::{ClientSession, Command};

const EXPECTED: &str = "Write “write 1”, “write x=1”, “write x+=1”, “cas x 1 2”, each with an optional \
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
    client::check(&request).map_err(str::to_owned)?;
    Ok(request)
}

fn compare_and_set([key, expected, value]: [&str; 3], session: Option<ClientSession>) -> Request {
    Request::CompareAndSet { key: key.into(), expected: expected.into(), value: value.into(), session }
}

fn parse_command(word: &str) -> Result<Command, String> {
    // The first “=” ends the key, so a value may contain “+=”.
    if let Some((key, by)) = word.split_once('=').and_then(|(left, by)| Some((left.strip_suffix('+')?, by))) {
        let by = by.parse().map_err(|_| format!("“{by}” is not a valid increment: write a whole number."))?;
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
        Request::Write { command, session: None } => format!("write {}", format_command(command)),
        Request::Write { command, session: Some(session) } => {
            format!("write {} as {}#{}", format_command(command), session.client, session.serial)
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
    fn a_read_without_a_key_uses_the_default_key() {
        let roster = roster_of(&["a", "b"]);
        assert_eq!(read(&["read"], &roster), read(&["read", Command::PLAIN_KEY], &roster));
        assert_eq!(read(&["members"], &roster), Err(EXPECTED.to_owned()), "no members are listed");
    }
}
