//! Trials of all protocols: a module, a weather and a seed come in, a script goes out that any lab plays. It lets a
//! network go bad, mends it, waits as long as the protocol has patience, and then wants everybody to agree and to go
//! on.

use std::fmt::Write;

use super::plan::Scenario;
use super::run::{Measured, measure};
use super::{Diagnostic, read_with};
use crate::info::{PropertyKind, ProtocolInfo};
use crate::module::{Module, Transport};
use crate::network::Dice;
use crate::node::write_duration_ms;
use crate::registry::Registry;

const NAMES: [&str; 5] = ["a", "b", "c", "d", "e"];
/// What befalls a network that was good begins between these times, in tenths of a second: its nodes have found each
/// other.
const BEGINS: (u64, u64) = (200, 250);
/// Between a look at what was agreed on and the next request.
const PAUSE_MS: u64 = 1_000;
const LOSSY_MS: u64 = 100_000;
const LINK_CUT_MS: u64 = 30_000;
const ALL_CUT_MS: u64 = 120_000;
/// A message takes between so long and so long from node to node.
const LATENCY_MS: (u64, u64) = (5, 900);

/// What befalls the network of a trial.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weather {
    /// 5 % of all messages are lost for 100 s, then none.
    Loss,
    /// One link is cut for 30 s.
    LinkCut,
    /// All links are cut for 120 s.
    AllCut,
    /// Each message takes 5 to 900 ms from the first on, a time a trial.
    Latency,
}

impl Weather {
    /// All of them.
    pub const ALL: [Weather; 4] = [Weather::Loss, Weather::LinkCut, Weather::AllCut, Weather::Latency];

    /// The word for it on a command line.
    pub const fn word(self) -> &'static str {
        match self {
            Weather::Loss => "loss",
            Weather::LinkCut => "link-cut",
            Weather::AllCut => "all-cut",
            Weather::Latency => "latency",
        }
    }

    /// The weather with this word.
    pub fn find(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|weather| weather.word() == word)
    }

    const fn title(self) -> &'static str {
        match self {
            Weather::Loss => "after 5 % loss for 100 s",
            Weather::LinkCut => "after one link was cut for 30 s",
            Weather::AllCut => "after all links were cut for 120 s",
            Weather::Latency => "on a slow network",
        }
    }
}

/// One run of a sweep.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Trial {
    /// The protocol and its transport.
    pub module: &'static Module,
    /// What the network does.
    pub weather: Weather,
    /// Of the world's dice, and of all that the script draws.
    pub seed: u64,
}

impl Trial {
    /// The script that plays it; `None` if the registry has no such module.
    pub fn script_with(&self, registry: &Registry) -> Option<String> {
        registry.info(self.module.key).map(|info| write(self, info))
    }

    /// Plays it.
    ///
    /// # Errors
    /// As [`measure`].
    pub fn measure_with(&self, registry: &Registry) -> Result<Measured, Diagnostic> {
        let script = self.script_with(registry).ok_or_else(|| Diagnostic::absent_from(registry, self.module))?;
        let scenario: Scenario = read_with(registry, &script, None)?;
        measure(&scenario, self.seed)
    }
}

fn write(&Trial { module, weather, seed }: &Trial, info: &ProtocolInfo) -> String {
    let mut dice = Dice::new(seed);
    let names =
        &NAMES[..usize::try_from(dice.between(info.proof.nodes_min.into(), NAMES.len() as u64)).unwrap_or(NAMES.len())];
    let mut drawn = names.to_vec();
    for place in 1..drawn.len() {
        drawn.swap(place, usize::try_from(dice.between(0, place as u64)).unwrap_or(place));
    }
    let begins_ms = 100 * dice.between(BEGINS.0, BEGINS.1);
    let everybody = names.join(" | ");
    let link = format!("{} - {}", drawn[0], drawn[1]);
    let latency_ms = dice.between(LATENCY_MS.0, LATENCY_MS.1);
    let (head, planned) = match weather {
        Weather::Loss => ("loss=5%".to_owned(), vec![(LOSSY_MS, "network loss=0%".to_owned())]),
        Weather::LinkCut => {
            (String::new(), vec![(begins_ms, format!("cut {link}")), (begins_ms + LINK_CUT_MS, format!("heal {link}"))])
        }
        Weather::AllCut => (
            String::new(),
            vec![(begins_ms, format!("partition {everybody}")), (begins_ms + ALL_CUT_MS, "merge".to_owned())],
        ),
        Weather::Latency => (format!("latency={latency_ms}ms"), Vec::new()),
    };
    let mended_ms = planned.last().map_or(0, |(at_ms, _)| *at_ms);
    let patience_ms = info.patience_ms;
    let agreed_ms = mended_ms + patience_ms;
    let last_ms = agreed_ms + PAUSE_MS;
    // What is asked later may still be on its way when everybody is to agree.
    let calm_ms = mended_ms.max(patience_ms / 2);
    // Somebody asks while the network is good, somebody meanwhile, and the last once all has been mended for long
    // enough.
    let asks = [begins_ms / 2, begins_ms.midpoint(mended_ms.max(begins_ms)), last_ms];
    let fill = |text: &str, number: usize| text.replace("{n}", &number.to_string()).replace("{node}", drawn[number]);
    let asks = asks.iter().enumerate().filter(|(_, at_ms)| **at_ms <= calm_ms || **at_ms == last_ms);
    let asks =
        asks.filter(|_| !info.proof.ask.is_empty()).map(|(number, at_ms)| (*at_ms, fill(info.proof.ask, number)));
    let mut planned: Vec<(u64, String)> = planned.into_iter().chain(asks).collect();
    planned.sort_by_key(|(at_ms, _)| *at_ms);

    let mut script = String::new();
    // Writing to a string cannot fail.
    let mut line = |head: &str, rest: &str| _ = writeln!(script, "{head:<10} {rest}");
    line("title", &format!("{} agrees {}", module.words(), weather.title()));
    line("protocol", module.protocol);
    if module.transport != Transport::default() {
        line("transport", module.transport.word());
    }
    line("nodes", &names.join(" "));
    if !head.is_empty() {
        line("network", &head);
    }
    line("seed", &seed.to_string());
    for (at_ms, words) in planned {
        line(&format!("at {}", write_duration_ms(at_ms)), &words);
    }
    line("run", &write_duration_ms(last_ms + patience_ms));
    for property in &info.properties {
        let id = property.id;
        match property.kind {
            PropertyKind::Safety => line("expect", &format!("from 0s property {id}")),
            PropertyKind::Liveness | PropertyKind::Availability => {
                line("expect", &format!("at {} property {id}", write_duration_ms(agreed_ms)));
                line("expect", &format!("property {id}"));
            }
        }
    }
    if !info.proof.shows.is_empty() {
        line("expect", &fill(info.proof.shows, 2));
    }
    line("verdict", "holds");
    script
}
