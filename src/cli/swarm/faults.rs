//! The fault profiles that `swarm --faults` chooses from.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use consensus_lab_engine::lab::swarm::{ChurnPace, Profile};
use consensus_lab_engine::scenario::NetworkFault;

/// A value of `--faults`.
#[derive(Clone, Copy)]
pub enum Faults {
    Random(Profile),
    Recovery,
    Churn(ChurnPace),
    Network(NetworkFault),
    /// Each [`Faults::Network`], and [`Faults::Recovery`] for a protocol that promises it.
    Fixed,
}

impl Faults {
    fn all() -> impl Iterator<Item = Self> {
        let random = Profile::ALL.map(Self::Random).into_iter().chain([Self::Recovery]);
        random.chain(ChurnPace::ALL.map(Self::Churn)).chain(NetworkFault::ALL.map(Self::Network)).chain([Self::Fixed])
    }

    pub fn parser() -> impl TypedValueParser<Value = Self> {
        PossibleValuesParser::new(Self::all().map(|faults| PossibleValue::new(faults.word()).help(faults.help())))
            .map(|word| Self::all().find(|faults| faults.word() == word).expect("clap has checked the word"))
    }

    pub fn word(self) -> &'static str {
        match self {
            Self::Random(profile) => profile.name,
            Self::Recovery => "recovery",
            Self::Churn(pace) => pace.name(),
            Self::Network(fault) => fault.word(),
            Self::Fixed => "fixed",
        }
    }

    fn help(self) -> &'static str {
        match self {
            Self::Random(profile) => profile.help,
            Self::Recovery => "after partitions, cuts and crashes some nodes stay down, and a request has to succeed",
            Self::Churn(pace) => pace.help(),
            Self::Network(NetworkFault::Loss) => "5% of all messages are lost for 100 s",
            Self::Network(NetworkFault::LinkCut) => "one link is cut for 30 s",
            Self::Network(NetworkFault::AllCut) => "all links are cut for 120 s",
            Self::Network(NetworkFault::Latency) => "a latency between 5 and 900 ms, drawn from the seed",
            Self::Fixed => "each of loss, link-cut, all-cut and latency, and recovery if the protocol promises it",
        }
    }

    /// Whether every seed has the same kind of fault, at about the same time.
    pub fn is_fixed(self) -> bool {
        matches!(self, Self::Network(_) | Self::Fixed)
    }
}
