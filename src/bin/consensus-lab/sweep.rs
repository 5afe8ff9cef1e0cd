//! Trials of all protocols with many seeds: options come in, what failed goes out, each as a script that the lab plays.

use std::io::Write;

use serde::{Deserialize, Serialize};

use super::report::{JSON_VERSION, to_json};
use super::shard::Shard;
use super::{CallError, Done, seed, transport};
use consensus_lab::node::fingerprint_of;
use consensus_lab::protocol::{self, MODULES, Module, Transport};
use consensus_lab::scenario::{Diagnostic, Measured, Trial, Weather};

/// So many seeds are tried of each protocol in each weather, unless it is said otherwise.
const SEEDS: u64 = 200;

/// What is tried.
pub struct Sweep {
    protocol: Option<String>,
    transport: Option<Transport>,
    weather: Option<Weather>,
    seeds: std::ops::Range<u64>,
    shard: Shard,
    is_json: bool,
}

/// Reads the options behind the command.
pub fn read(parser: &mut lexopt::Parser) -> Result<Sweep, CallError> {
    use lexopt::prelude::*;
    let mut sweep = Sweep {
        protocol: None,
        transport: None,
        weather: None,
        seeds: 0..SEEDS,
        shard: Shard::default(),
        is_json: false,
    };
    let mut shard = None;
    while let Some(arg) = parser.next()? {
        match arg {
            Long("protocol") => sweep.protocol = Some(protocol(&parser.value()?.string()?)?),
            Long("transport") => sweep.transport = Some(transport(&parser.value()?.string()?)?),
            Long("weather") => sweep.weather = Some(weather(&parser.value()?.string()?)?),
            Long("seeds") => sweep.seeds = 0..seed(&parser.value()?.string()?)?,
            Long("seed") => {
                let seed = seed(&parser.value()?.string()?)?;
                sweep.seeds = seed..seed.saturating_add(1);
            }
            Long("shard") => shard = Some(parser.value()?.string()?),
            Long("json") => sweep.is_json = true,
            other => return Err(other.unexpected().into()),
        }
    }
    let variable = |name: &str| std::env::var(name).ok();
    sweep.shard = Shard::read(shard.as_deref(), variable).map_err(CallError::Usage)?;
    Ok(sweep)
}

fn protocol(word: &str) -> Result<String, CallError> {
    let bad =
        || CallError::Usage(format!("There is no protocol “{word}”: expected one of {}.", protocol::KEYS.join(", ")));
    protocol::KEYS.iter().find(|key| **key == word).map(|key| (*key).to_owned()).ok_or_else(bad)
}

fn weather(word: &str) -> Result<Weather, CallError> {
    let words = Weather::ALL.map(Weather::word).join(", ");
    Weather::find(word)
        .ok_or_else(|| CallError::Usage(format!("There is no weather “{word}”: expected one of {words}.")))
}

impl Sweep {
    /// The modules of this build that are tried.
    fn modules(&self) -> Vec<&'static Module> {
        let built: Vec<&Module> = protocol::cards().iter().map(|card| card.module).collect();
        let is_meant = |module: &&Module| {
            built.contains(module)
                && self.protocol.as_ref().is_none_or(|key| key == module.protocol)
                && self.transport.is_none_or(|transport| transport == module.transport)
        };
        MODULES.iter().filter(is_meant).collect()
    }

    /// What is tried, all parts together.
    fn words(&self) -> String {
        let wishes = [
            self.protocol.clone(),
            self.transport.map(|transport| transport.word().to_owned()),
            self.weather.map(|weather| weather.word().to_owned()),
            Some(format!("seeds {} to {}", self.seeds.start, self.seeds.end.saturating_sub(1))),
        ];
        wishes.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }

    /// Tries one after the other. A person reads what failed and the counts, a program a line a trial.
    pub fn carry_out(&self, out: &mut dyn Write) -> Result<Done, CallError> {
        let weathers = Weather::ALL.into_iter().filter(|weather| self.weather.is_none_or(|only| only == *weather));
        let mut rows: Vec<Count> = self
            .modules()
            .into_iter()
            .flat_map(|module| weathers.clone().map(move |it| (module, it, [0; 2])))
            .collect();
        for seed in self.seeds.clone().filter(|seed| self.shard.has(*seed)) {
            for (module, weather, counts) in &mut rows {
                let trial = Trial { module, weather: *weather, seed };
                let measured = trial.measure();
                let has_passed = measured.as_ref().is_ok_and(|measured| measured.is_as_declared);
                counts[usize::from(!has_passed)] += 1;
                if self.is_json {
                    writeln!(out, "{}", json(&trial, &measured))?;
                } else if !has_passed {
                    writeln!(out, "# {}\n{}", words(&measured), trial.script().unwrap_or_default())?;
                }
                out.flush()?;
            }
        }
        let [passed, failed] = [0, 1].map(|place| rows.iter().map(|(.., counts)| counts[place]).sum::<u64>());
        if self.is_json {
            let (kind, program, asked) = ("total".to_owned(), program(), self.words());
            let total =
                Total { version: JSON_VERSION, kind, program, asked, shard: self.shard.to_string(), passed, failed };
            writeln!(out, "{}", to_json(&total))?;
        } else {
            write_counts(&rows, out)?;
        }
        Ok(if failed == 0 { Done::Passed } else { Done::Failed })
    }
}

fn words(measured: &Result<Measured, Diagnostic>) -> String {
    match measured {
        Ok(measured) => measured.words.clone(),
        Err(diagnostic) => diagnostic.to_string(),
    }
}

/// One object a trial.
#[derive(Serialize)]
struct Line {
    version: u32,
    kind: &'static str,
    protocol: &'static str,
    transport: &'static str,
    weather: &'static str,
    /// As text: a seed may be larger than what JavaScript's numbers hold.
    seed: String,
    passed: bool,
    words: String,
    frames: usize,
    /// What plays it again, where it failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    script: Option<String>,
}

/// How many runs of a protocol in a weather passed and failed.
pub type Count = (&'static Module, Weather, [u64; 2]);

/// The end of a report for people.
pub fn write_counts(counts: &[Count], out: &mut dyn Write) -> Result<(), CallError> {
    let mut total = [0, 0];
    for (module, weather, [passed, failed]) in counts {
        writeln!(out, "{:<24} {:<9} {passed} passed, {failed} failed", module.words(), weather.word())?;
        total = [total[0] + passed, total[1] + failed];
    }
    writeln!(out, "{} passed, {} failed", total[0], total[1])?;
    Ok(())
}

/// The end of a report, which says what it is a part of.
#[derive(Clone, Serialize, Deserialize)]
pub struct Total {
    pub version: u32,
    pub kind: String,
    /// Two builds of this program may do otherwise with a seed.
    pub program: String,
    pub asked: String,
    pub shard: String,
    pub passed: u64,
    pub failed: u64,
}

/// The version of this program, and a fingerprint of its very bytes.
fn program() -> String {
    let bytes = super::system::program_path().and_then(std::fs::read);
    let print = bytes.map_or_else(|_| "unknown".to_owned(), |bytes| format!("{:016x}", fingerprint_of(&bytes)));
    format!("{} {print}", env!("CARGO_PKG_VERSION"))
}

fn json(trial: &Trial, measured: &Result<Measured, Diagnostic>) -> String {
    let passed = measured.as_ref().is_ok_and(|measured| measured.is_as_declared);
    to_json(&Line {
        version: JSON_VERSION,
        kind: "trial",
        protocol: trial.module.protocol,
        transport: trial.module.transport.word(),
        weather: trial.weather.word(),
        seed: trial.seed.to_string(),
        passed,
        words: words(measured),
        frames: measured.as_ref().map_or(0, |measured| measured.frames),
        script: trial.script().filter(|_| !passed),
    })
}
