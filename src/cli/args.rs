//! Parsers for option values that several commands share.

use clap::builder::{PossibleValuesParser, TypedValueParser};
use consensus_lab_api::module::Transport;

pub fn transport() -> impl TypedValueParser<Value = Transport> {
    PossibleValuesParser::new(Transport::ALL.map(Transport::word))
        .map(|word| Transport::find(&word).expect("clap accepts only the possible values"))
}

pub fn seed(word: &str) -> Result<u64, String> {
    word.parse().map_err(|_| format!("expected a whole number from 0 to {}", u64::MAX))
}
