//! The script syntax of the network module's commands.

use thiserror::Error;

use crate::adapter::null_sink::Send;
use crate::node::{NodeId, Roster};
use crate::request::{FAULTS, FILL_BYTES_MAX, Order, PACKETS_MAX, RAW_BYTES_MAX, WantedKind, fault_word};
use crate::socket::Fault;
use crate::wire::domain_message::TEXT_CHARS_MAX;

/// Why a command cannot be parsed.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum OrderError {
    #[error(
        "Write “send <text> to c”, “open c”, “hangup c”, “cancel c”, “stop”, “transmit <text> to c”, “fill 4087 to c”, “flood 150 to c”, “ask <text> of c”, “ping c”, \
         “broadcast <text>”, “raw 00ff to c”, “eof c”, “fail write with c”, “stall” or “drain”."
    )]
    Unknown,
    #[error("There is no node “{0}”.")]
    NoSuchNode(String),
    #[error("A text must have 1 to {TEXT_CHARS_MAX} characters.")]
    Text,
    #[error("Invalid byte count “{0}”: expected a number from 0 to {FILL_BYTES_MAX}.")]
    Count(String),
    #[error("Invalid packet count “{0}”: expected a number from 0 to {PACKETS_MAX}.")]
    Packets(String),
    #[error("Invalid bytes: expected at most {RAW_BYTES_MAX} pairs of hex digits, without spaces.")]
    Hex,
    #[error("Unknown fault “{0}”: expected one of {all}.", all = faults())]
    Fault(String),
}

fn faults() -> String {
    FAULTS.map(|(word, _)| word).join(", ")
}

/// The first keyword of each command.
pub const VERBS: [&str; 15] = [
    "open",
    "hangup",
    "cancel",
    "stop",
    "transmit",
    "fill",
    "flood",
    "ask",
    "ping",
    "broadcast",
    "raw",
    "eof",
    "fail",
    "stall",
    "drain",
];

/// Parses a command from a line's tokens, without the trailing `at <node>`.
///
/// # Errors
/// Returns an error that describes the expected syntax.
pub fn read(words: &[&str], roster: &Roster) -> Result<Order, OrderError> {
    let node = |name: &str| roster.find(name).ok_or_else(|| OrderError::NoSuchNode(name.to_owned()));
    Ok(match words {
        ["open", "nothing"] => Order::Open { to: None, kind: WantedKind::Outbound },
        ["open", name] => Order::Open { to: Some(node(name)?), kind: WantedKind::Outbound },
        ["open", name, "as", "undefined"] => Order::Open { to: Some(node(name)?), kind: WantedKind::Undefined },
        ["hangup", name] => Order::HangUp { to: node(name)? },
        ["cancel", name] => Order::Cancel { to: node(name)? },
        ["stop"] => Order::Stop,
        ["transmit", text @ .., "to", name] => Order::Transmit { to: node(name)?, text: text_of(text)? },
        ["fill", bytes, "to", name] => Order::Fill {
            to: node(name)?,
            bytes: count_of(bytes, FILL_BYTES_MAX).ok_or_else(|| OrderError::Count((*bytes).to_owned()))?,
        },
        ["flood", count, "to", name] => Order::Flood {
            to: node(name)?,
            count: count_of(count, PACKETS_MAX).ok_or_else(|| OrderError::Packets((*count).to_owned()))?,
        },
        ["ask", text @ .., "of", name] => Order::Ask { to: node(name)?, text: text_of(text)? },
        ["ping", name] => Order::Ping { to: node(name)? },
        ["broadcast", text @ ..] => Order::Broadcast { text: text_of(text)? },
        ["raw", hex, "to", name] => Order::Raw { to: node(name)?, bytes: bytes_of(hex)? },
        ["eof", name] => Order::EndStream { to: node(name)? },
        ["fail", what, "with", name] => Order::Fail { to: node(name)?, what: fault_of(what)? },
        ["stall"] => Order::Stall,
        ["drain"] => Order::Drain,
        _ => return Err(OrderError::Unknown),
    })
}

/// Parses the null protocol's request, `send <text> to <node>`.
///
/// # Errors
/// Returns an error that describes the expected syntax.
pub fn read_send(words: &[&str], roster: &Roster) -> Result<Send, OrderError> {
    match words {
        ["send", text @ .., "to", name] => {
            let to = roster.find(name).ok_or_else(|| OrderError::NoSuchNode((*name).to_owned()))?;
            Ok(Send { to, text: text_of(text)? })
        }
        _ => Err(OrderError::Unknown),
    }
}

/// Formats a command so that [`read`] parses it back.
pub fn write(order: &Order, roster: &Roster) -> String {
    let name = |node: &NodeId| roster.name(*node);
    match order {
        Order::Open { to: None, .. } => "open nothing".to_owned(),
        Order::Open { to: Some(to), kind: WantedKind::Outbound } => format!("open {}", name(to)),
        Order::Open { to: Some(to), kind: WantedKind::Undefined } => format!("open {} as undefined", name(to)),
        Order::HangUp { to } => format!("hangup {}", name(to)),
        Order::Cancel { to } => format!("cancel {}", name(to)),
        Order::Stop => "stop".to_owned(),
        Order::Transmit { to, text } => format!("transmit {text} to {}", name(to)),
        Order::Fill { to, bytes } => format!("fill {bytes} to {}", name(to)),
        Order::Flood { to, count } => format!("flood {count} to {}", name(to)),
        Order::Ask { to, text } => format!("ask {text} of {}", name(to)),
        Order::Ping { to } => format!("ping {}", name(to)),
        Order::Broadcast { text } => format!("broadcast {text}"),
        Order::Raw { to, bytes } => format!("raw {} to {}", hex(bytes), name(to)),
        Order::EndStream { to } => format!("eof {}", name(to)),
        Order::Fail { to, what } => format!("fail {} with {}", fault_word(*what), name(to)),
        Order::Stall => "stall".to_owned(),
        Order::Drain => "drain".to_owned(),
    }
}

/// Formats bytes as hex, without spaces.
pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn text_of(words: &[&str]) -> Result<String, OrderError> {
    let text = words.join(" ");
    let is_text = (1..=TEXT_CHARS_MAX).contains(&text.chars().count());
    is_text.then_some(text).ok_or(OrderError::Text)
}

fn count_of(word: &str, most: u32) -> Option<u32> {
    let is_plain = word.bytes().all(|byte| byte.is_ascii_digit());
    word.parse().ok().filter(|count| is_plain && *count <= most)
}

fn bytes_of(word: &str) -> Result<Vec<u8>, OrderError> {
    let digit = |byte: &u8| char::from(*byte).to_digit(16).and_then(|digit| u8::try_from(digit).ok());
    let digits: Option<Vec<u8>> = word.as_bytes().iter().map(digit).collect();
    let digits = digits.filter(|digits| digits.len().is_multiple_of(2) && digits.len() <= 2 * RAW_BYTES_MAX);
    let digits = digits.ok_or(OrderError::Hex)?;
    Ok(digits.chunks(2).map(|pair| pair.iter().fold(0, |byte, digit| byte << 4 | digit)).collect())
}

fn fault_of(word: &str) -> Result<Fault, OrderError> {
    let found = FAULTS.iter().find(|(known, _)| *known == word);
    found.map(|(_, fault)| *fault).ok_or_else(|| OrderError::Fault(word.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn roster() -> Roster {
        let mut roster = Roster::default();
        ["b", "c"].iter().for_each(|name| _ = roster.add(name).expect("the name is new"));
        roster
    }

    fn read_line(line: &str) -> Result<Order, OrderError> {
        read(&line.split_whitespace().collect::<Vec<_>>(), &roster())
    }

    #[test]
    fn commands_round_trip() {
        let lines = [
            "open c",
            "open nothing",
            "open c as undefined",
            "hangup c",
            "cancel c",
            "stop",
            "transmit Hello World to c",
            "fill 4088 to c",
            "flood 150 to c",
            "ask what is up of c",
            "ping c",
            "broadcast hello to all",
            "raw e000000000ffffffff to c",
            "eof c",
            "fail write with c",
            "stall",
            "drain",
        ];
        for line in lines {
            assert_eq!(read_line(line).map(|order| write(&order, &roster())), Ok(line.to_owned()));
        }
        assert!(lines.iter().all(|line| VERBS.contains(&line.split(' ').next().unwrap_or_default())));
    }

    #[test]
    fn invalid_command_is_rejected() {
        assert_eq!(read_line("open"), Err(OrderError::Unknown));
        assert_eq!(read_line("open x"), Err(OrderError::NoSuchNode("x".to_owned())));
        assert_eq!(read_line("transmit to c"), Err(OrderError::Text));
        assert_eq!(read_line("raw 0 to c"), Err(OrderError::Hex));
        assert_eq!(read_line("raw 0g to c"), Err(OrderError::Hex));
        assert_eq!(read_line("fill 1048577 to c"), Err(OrderError::Count("1048577".to_owned())));
        assert_eq!(read_line("fill +1 to c"), Err(OrderError::Count("+1".to_owned())));
        assert_eq!(read_line("flood 1001 to c"), Err(OrderError::Packets("1001".to_owned())));
        assert_eq!(read_line("fail luck with c"), Err(OrderError::Fault("luck".to_owned())));
    }
}
