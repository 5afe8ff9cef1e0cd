//! The options of `find` that say what to search, and for how long.

use std::num::NonZeroUsize;

use consensus_lab_api::module::Transport;
use consensus_lab_check::{Budget, Reduction, Tuning};
use consensus_lab_engine::lab::checker::Query;
use consensus_lab_host::args::duration_ms;

use super::{args, lanes};

const SCOPE: &str = "Bounds of the exhaustive search (naming one sets the others to 0; deliveries are not limited)";
const LIMITS: &str = "Limits";
const SPEED: &str = "Speed";

#[derive(clap::Args)]
pub struct SearchOptions {
    /// The protocol; `rules` lists them
    #[arg(long, value_name = "NAME")]
    pub protocol: Option<String>,
    /// The transport [default: direct]
    #[arg(long, value_parser = args::transport())]
    transport: Option<Transport>,
    /// Switch these rules off (separated by commas)
    #[arg(long, value_name = "RULES")]
    off: Vec<String>,
    /// Switch these rules on (separated by commas)
    #[arg(long, value_name = "RULES")]
    on: Vec<String>,
    /// Look only for violations of these properties (separated by commas) [default: all]
    #[arg(long, value_name = "IDS")]
    property: Vec<String>,
    /// The start state: the id of one of the protocol's, `first`, or `any` to include generated ones
    #[arg(long, value_name = "START")]
    from: Option<String>,
    /// Search for a run that meets this expectation, written as after `expect`, instead of a violation
    #[arg(long, value_name = "CONDITION")]
    reach: Vec<String>,
    /// A request that clients may send, without its target node; several are sent in this order [default: the start
    /// state's requests, in any order]
    #[arg(long, value_name = "REQUEST")]
    request: Vec<String>,

    /// How many timers may fire. Time stands still in this search, so no other timer fires
    #[arg(long, value_name = "N", help_heading = SCOPE)]
    timers: Option<u8>,
    /// How many crashes may happen
    #[arg(long, value_name = "N", help_heading = SCOPE)]
    crashes: Option<u8>,
    /// How many restarts may happen
    #[arg(long, value_name = "N", help_heading = SCOPE)]
    restarts: Option<u8>,
    /// How many requests clients may send
    #[arg(long, value_name = "N", help_heading = SCOPE)]
    requests: Option<u8>,
    /// How many messages may arrive twice
    #[arg(long, value_name = "N", help_heading = SCOPE)]
    duplicates: Option<u8>,
    /// How many times a link may be cut or healed
    #[arg(long, value_name = "N", help_heading = SCOPE)]
    links: Option<u8>,

    /// Maximum number of steps in a schedule
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    steps: Option<u32>,
    /// Maximum number of states to explore
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    states: Option<u64>,
    /// Maximum memory for states, in MiB
    #[arg(long, value_name = "MIB", help_heading = LIMITS)]
    memory: Option<u32>,
    /// Maximum number of random-walk moves per start state
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    moves: Option<u64>,
    /// Maximum number of events in timed runs with injected faults, per start state; random timed runs get five times
    /// as many. 0 turns both off
    #[arg(long, value_name = "N", help_heading = LIMITS)]
    events: Option<u64>,
    /// The span of virtual time in which faults are injected systematically into a timed run
    #[arg(long, value_name = "TIME", value_parser = duration_ms, help_heading = LIMITS)]
    window: Option<u64>,
    /// Stop a search after this much real time, such as 30s, and report what is known. A plug-in's random search then
    /// has no other limit
    #[arg(long = "time-limit", value_name = "TIME", value_parser = duration_ms, help_heading = LIMITS)]
    pub time_limit_ms: Option<u64>,

    #[command(flatten)]
    pub tuning: TuningOptions,
}

#[derive(clap::Args)]
pub struct TuningOptions {
    /// The most threads. Only a long random search of a plug-in has a result that depends on them [default: one per CPU]
    #[arg(long, value_name = "N", help_heading = SPEED)]
    threads: Option<NonZeroUsize>,
    /// Visit and count every reachable state, without symmetry reduction or pruning
    #[arg(long = "no-reduction", help_heading = SPEED)]
    is_unreduced: bool,
}

impl TuningOptions {
    pub fn get(&self) -> Tuning {
        let threads = self.threads.map_or_else(lanes::available, NonZeroUsize::get);
        Tuning::new(threads, if self.is_unreduced { Reduction::Off } else { Reduction::Full })
    }
}

impl SearchOptions {
    /// The ids of the options that [`config`](Self::config) reads.
    pub const OF_QUERY: [&str; 20] = [
        "protocol",
        "transport",
        "off",
        "on",
        "property",
        "from",
        "reach",
        "request",
        "timers",
        "crashes",
        "restarts",
        "requests",
        "duplicates",
        "links",
        "steps",
        "states",
        "memory",
        "moves",
        "events",
        "window",
    ];

    pub fn config(&self) -> Query {
        let budgets = [
            (Budget::Timers, self.timers),
            (Budget::Crashes, self.crashes),
            (Budget::Restarts, self.restarts),
            (Budget::Requests, self.requests),
            (Budget::Duplicates, self.duplicates),
            (Budget::Links, self.links),
        ];
        Query {
            protocol: self.protocol.clone().unwrap_or_default(),
            transport: self.transport.map_or("", Transport::word).to_owned(),
            start_state: self.from.clone().unwrap_or_default(),
            off: split(&self.off),
            on: split(&self.on),
            properties: split(&self.property),
            reach: self.reach.clone(),
            requests: self.request.clone(),
            steps: budgets.iter().filter_map(|(budget, steps)| Some((budget.word().to_owned(), (*steps)?))).collect(),
            lines: self.steps,
            megabytes: self.memory,
            states: self.states,
            moves: self.moves,
            events: self.events,
            window_ms: self.window,
            ..Query::default()
        }
    }
}

/// The items of lists that are separated by commas or spaces.
fn split(lists: &[String]) -> Vec<String> {
    lists.iter().flat_map(|list| list.split([',', ' '])).filter(|item| !item.is_empty()).map(str::to_owned).collect()
}
