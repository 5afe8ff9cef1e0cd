//! Parses and formats it-chain's requests in script syntax.

use crate::node::{NodeId, Roster};

use super::explain::format_call;
use crate::answers::{format_transaction_id, transaction_error};
use crate::ledger::transaction::{Call, TransactionId};
use crate::message::{Forgery, Request, Tampering};

const EXPECTED: &str = "Write “tx mint alice 100”, “query get alice”, “dial b”, “join b”, “close b”, “remove b”, “verify”, \
     “prove b#1”, “tamper 2 transaction”, “equivocate” or “forge proposal to b”.";

const FORGERIES: [(&str, Forgery); 10] = [
    ("empty-table", Forgery::EmptyTable),
    ("empty-id", Forgery::EmptyId),
    ("twice", Forgery::Twice),
    ("unknown-leader", Forgery::UnknownLeader),
    ("proposal", Forgery::Proposal),
    ("wrong-link", Forgery::WrongLink),
    ("wrong-seal", Forgery::WrongSeal),
    ("wrong-transactions", Forgery::WrongTransactions),
    ("vote-again", Forgery::VoteAgain),
    ("empty-vote", Forgery::EmptyVote),
];

const TAMPERINGS: [(&str, Tampering); 6] = [
    ("height", Tampering::Height),
    ("transaction", Tampering::Transaction),
    ("link", Tampering::Link),
    ("seal", Tampering::Seal),
    ("creator", Tampering::Creator),
    ("resealed", Tampering::Resealed),
];

/// Parses a request from a line's tokens, without the trailing `at <node>` or `to <node>`.
///
/// # Errors
/// Returns a message that describes the expected syntax.
pub fn read(words: &[&str], roster: &Roster) -> Result<Request, String> {
    let node = |name: &str| roster.find(name).ok_or_else(|| format!("There is no node “{name}”."));
    Ok(match words {
        ["tx", function, arguments @ ..] => Request::Invoke(call(function, arguments)?),
        ["query", function, arguments @ ..] => Request::Query(call(function, arguments)?),
        ["dial", name] => Request::Dial(node(name)?),
        ["join", name] => Request::Join(node(name)?),
        ["close", name] => Request::Close(node(name)?),
        ["remove", name] => Request::Remove(node(name)?),
        ["verify"] => Request::Verify,
        ["prove", word] => Request::Prove(transaction(word, roster)?),
        ["tamper", height, what] => {
            let height = height.parse().map_err(|_| format!("Invalid height “{height}”: expected a whole number."))?;
            Request::Tamper { height, what: known(what, &TAMPERINGS)? }
        }
        ["equivocate"] => Request::Equivocate,
        ["forge", what, "to", name] => Request::Forge { what: known(what, &FORGERIES)?, to: node(name)? },
        _ => return Err(EXPECTED.to_owned()),
    })
}

/// Formats a request so that [`read`] parses it back.
pub fn write(request: &Request, roster: &Roster) -> String {
    let name = |node: &NodeId| roster.name(*node);
    match request {
        Request::Invoke(call) => format!("tx {}", format_call(call)),
        Request::Query(call) => format!("query {}", format_call(call)),
        Request::Dial(node) => format!("dial {}", name(node)),
        Request::Join(node) => format!("join {}", name(node)),
        Request::Close(node) => format!("close {}", name(node)),
        Request::Remove(node) => format!("remove {}", name(node)),
        Request::Verify => "verify".to_owned(),
        Request::Prove(id) => format!("prove {}", format_transaction_id(*id, roster)),
        Request::Tamper { height, what } => format!("tamper {height} {}", word_of(what, &TAMPERINGS)),
        Request::Equivocate => "equivocate".to_owned(),
        Request::Forge { what, to } => format!("forge {} to {}", word_of(what, &FORGERIES), name(to)),
    }
}

fn call(function: &str, arguments: &[&str]) -> Result<Call, String> {
    let call = Call::new(function, arguments);
    call.check().map(|()| call).map_err(transaction_error)
}

fn transaction(word: &str, roster: &Roster) -> Result<TransactionId, String> {
    let read = || {
        let (publisher, serial) = word.split_once('#')?;
        Some(TransactionId { publisher: roster.find(publisher)?, serial: serial.parse().ok()? })
    };
    read().ok_or_else(|| format!("Invalid transaction id “{word}”: expected a node and a number, such as b#1."))
}

fn known<T: Copy>(word: &str, words: &[(&str, T)]) -> Result<T, String> {
    let found = words.iter().find(|(known, _)| *known == word).map(|(_, value)| *value);
    found.ok_or_else(|| {
        let words: Vec<&str> = words.iter().map(|(known, _)| *known).collect();
        format!("Unknown value “{word}”: expected one of {}.", words.join(", "))
    })
}

fn word_of<T: Copy + PartialEq>(value: &T, words: &[(&'static str, T)]) -> &'static str {
    words.iter().find(|(_, known)| known == value).map_or("?", |(word, _)| word)
}

#[cfg(test)]
mod tests {
    use super::*;
    use consensus_lab_testing::bench::roster_of;

    #[test]
    fn requests_round_trip() {
        let roster = roster_of(&["a", "b"]);
        let mut lines: Vec<String> =
            ["tx mint alice 100", "tx initA", "query get alice", "dial a", "join b", "close a"]
                .into_iter()
                .chain(["remove b", "verify", "prove b#12", "equivocate"])
                .map(str::to_owned)
                .collect();
        lines.extend(FORGERIES.iter().map(|(word, _)| format!("forge {word} to b")));
        lines.extend(TAMPERINGS.iter().map(|(word, _)| format!("tamper 2 {word}")));
        for line in lines {
            let words: Vec<&str> = line.split(' ').collect();
            let request = read(&words, &roster).expect(&line);
            assert_eq!(write(&request, &roster), line);
        }
        let long = format!("tx mint {}", "x".repeat(2_000));
        for line in
            ["tx", "dial c", "prove b", "prove c#1", "tamper x seal", "tamper 2 all", "forge it to b", "vote a", &long]
        {
            assert!(read(&line.split(' ').collect::<Vec<_>>(), &roster).is_err(), "{line}");
        }
    }
}
