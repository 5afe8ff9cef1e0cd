//! The command's options.

use std::num::{NonZeroU64, NonZeroUsize};
use std::path::PathBuf;

use clap::builder::PossibleValuesParser;
use consensus_lab_host::args::{DEFAULT_SEED, duration_ms, seed};

use crate::pace;
use crate::scope::Part;

const FIELDS: [&str; 7] = ["currentTerm", "votedFor", "role", "log", "commitIndex", "lastIncludedIndex", "matchIndex"];

/// The checks that can be switched off. A run cannot go on after a panic.
pub const RAFT_CHECKS: [&str; 7] =
    ["one_leader", "same_commands", "applied_in_order", "nothing_lost", "snapshots_agree", "no_deadlock", "progress"];
const SERVICE_CHECKS: [&str; 5] = ["linearizable", "answered", "compacted", "service_runs", "no_mutual_wait"];

pub fn checks() -> impl Iterator<Item = &'static str> {
    RAFT_CHECKS.into_iter().chain(SERVICE_CHECKS).chain([pace::RPC_COUNT, pace::SPEED])
}

/// Find bugs in your Go Raft and key/value service for the labs of MIT 6.5840 (6.824), without editing them
///
/// Needs Go 1.24 or newer. Nothing is written into your folder, and nothing leaves this machine.
#[derive(clap::Args)]
pub struct Go {
    /// Your lab repository, or any folder in it
    #[arg(default_value = ".")]
    pub(crate) folder: PathBuf,
    /// Check Raft up to this part (A to D work too), or the key/value lab [default: all that seem implemented]
    #[arg(long, ignore_case = true)]
    pub(crate) part: Option<Part>,
    /// Add faults that the course's tester lacks: slow and duplicated requests, one-way cuts, crashes inside a step
    #[arg(long = "harsh")]
    pub(crate) is_harsh: bool,
    /// Search on after a failure, and report one for each check and line
    #[arg(long = "keep-going")]
    pub(crate) keeps_going: bool,
    /// Switch a check off, to see what fails behind it; may be repeated
    #[arg(long = "skip", value_name = "CHECK", value_parser = PossibleValuesParser::new(checks()), value_delimiter = ',')]
    pub(crate) checks_off: Vec<String>,
    /// Search each lab for this long [default: 60s, or no limit with --runs]
    #[arg(long = "time-limit", value_name = "TIME", value_parser = duration_ms)]
    pub(crate) time_limit_ms: Option<u64>,
    /// Stop the search of each lab once this many runs are done
    #[arg(long, value_name = "N")]
    pub(crate) runs: Option<NonZeroU64>,
    /// Shrink each failure for at most this long
    #[arg(long = "shrink-limit", value_name = "TIME", value_parser = duration_ms, default_value = "45s")]
    pub(crate) shrink_limit_ms: u64,
    /// Another seed gives other runs
    #[arg(long, value_name = "N", value_parser = seed, default_value_t = DEFAULT_SEED, allow_negative_numbers = true)]
    pub(crate) seed: u64,
    /// The most threads; the same failure is found with any number [default: one per CPU]
    #[arg(long, value_name = "N")]
    pub(crate) threads: Option<NonZeroUsize>,
    /// Say which of your fields is one of the paper's, as in currentTerm=epoch; may be repeated
    #[arg(long = "field", value_name = "NAME=FIELD", value_parser = field, value_delimiter = ',')]
    pub(crate) fields: Vec<(String, String)>,
    /// Set an environment variable for your code, as in VERBOSE=1; may be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = pair)]
    pub(crate) env: Vec<(String, String)>,
    /// Do not try the saved failures first
    #[arg(long = "fresh")]
    pub(crate) is_fresh: bool,
    /// Print the result as one line of JSON
    #[arg(long = "json")]
    pub(crate) is_json: bool,
}

fn pair(word: &str) -> Result<(String, String), String> {
    let (name, value) = word.split_once('=').filter(|it| !it.0.is_empty()).ok_or("expected a name, “=” and a value")?;
    Ok((name.to_owned(), value.to_owned()))
}

fn field(word: &str) -> Result<(String, String), String> {
    let known = pair(word).ok().filter(|(name, _)| FIELDS.contains(&name.as_str()));
    known.ok_or_else(|| format!("expected NAME=FIELD, where NAME is one of {}", FIELDS.join(", ")))
}
