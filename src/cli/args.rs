//! Parsers for option values that several commands share.

use clap::builder::{PossibleValuesParser, TypedValueParser};
use consensus_lab_api::module::Transport;
pub use consensus_lab_host::args::{duration_ms, seed};

pub fn transport() -> impl TypedValueParser<Value = Transport> {
    PossibleValuesParser::new(Transport::ALL.map(Transport::word))
        .map(|word| Transport::find(&word).expect("clap accepts only the possible values"))
}
