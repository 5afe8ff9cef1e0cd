//! Decides which parts of the course's labs a search covers, and says why it leaves out the others.

use serde::{Deserialize, Serialize};

use crate::toolchain::Built;

/// The parts of the course's labs. Each part of Raft includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Part {
    #[value(aliases = ["a", "2a", "3a"])]
    Elections,
    #[value(aliases = ["b", "2b", "3b"])]
    Log,
    #[value(aliases = ["c", "2c", "3c"])]
    Persistence,
    #[value(aliases = ["d", "2d", "3d"])]
    Snapshots,
    #[value(aliases = ["kvraft", "kvraft1"])]
    Kv,
    KvSnapshots,
}

impl Part {
    pub const OF_RAFT: [Self; 4] = [Self::Elections, Self::Log, Self::Persistence, Self::Snapshots];

    pub fn word(self) -> &'static str {
        ["elections", "log", "persistence", "snapshots", "kv", "kv-snapshots"][self as usize]
    }
}

/// What a search may do.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Scope {
    pub part: Part,
    pub has_crashes: bool,
    pub is_harsh: bool,
}

/// Something that was not checked.
#[derive(Serialize)]
pub struct Skipped {
    /// A part's word, or another short name.
    pub what: &'static str,
    pub why: String,
}

impl Skipped {
    pub fn part(part: Part, why: impl Into<String>) -> Self {
        Self { what: part.word(), why: why.into() }
    }
}

impl Scope {
    pub fn has_service(self) -> bool {
        self.part >= Part::Kv
    }

    pub fn has_snapshots(self) -> bool {
        matches!(self.part, Part::Snapshots | Part::KvSnapshots)
    }

    /// The name of the adapter's protocol.
    pub fn protocol(self) -> &'static str {
        if self.has_service() { "go-kv" } else { "go-raft" }
    }

    /// The words of the parts that it covers.
    pub fn words(self) -> Vec<&'static str> {
        let all = if self.has_service() { &[Part::Kv, Part::KvSnapshots][..] } else { &Part::OF_RAFT };
        all.iter().filter(|part| **part <= self.part).map(|part| part.word()).collect()
    }

    /// The scope for Raft alone. Without a part that is asked for, it ends before the first that seems unimplemented.
    ///
    /// # Errors
    /// The lab cannot follow a part that is asked for, or that seems implemented.
    pub fn of_raft(
        built: &Built,
        asked: Option<Part>,
        is_harsh: bool,
        skipped: &mut Vec<Skipped>,
    ) -> Result<Self, String> {
        if let Some(why) = &built.unsupported.persistence
            && asked.map_or(!built.missing.contains_key(&Part::Log), |asked| asked >= Part::Persistence)
        {
            return Err(format!("The lab cannot check persistence: {why}. --part log checks the rest."));
        }
        let mut part = Part::Elections;
        let mut gap: Option<Part> = None;
        for next in Part::OF_RAFT.into_iter().skip(1) {
            let why = match (asked, gap, built.missing.get(&next)) {
                (Some(asked), ..) if next <= asked => None,
                (Some(asked), ..) => Some(format!("left out by --part {}", asked.word())),
                (None, Some(gap), _) => Some(format!("it needs {}", gap.word())),
                (None, None, why) => why.cloned(),
            };
            match why {
                Some(why) => {
                    gap = gap.or(Some(next));
                    skipped.push(Skipped::part(next, why));
                }
                None => part = next,
            }
        }
        if let Some(why) = &built.unsupported.interleavings {
            skipped.push(Skipped { what: "interleavings", why: why.clone() });
        }
        Ok(Self { part, has_crashes: part >= Part::Persistence, is_harsh })
    }

    /// The scope for the key/value service, which takes from Raft as much as seems to be there.
    pub fn of_service(built: &Built, asked: Option<Part>, is_harsh: bool, skipped: &mut Vec<Skipped>) -> Self {
        let no_crashes = built.unsupported.persistence.as_ref().or(built.missing.get(&Part::Persistence));
        if let Some(why) = no_crashes {
            skipped.push(Skipped { what: "crashes in kv", why: why.clone() });
        }
        // Without the later years' interface, Raft's snapshots cannot be recognised.
        let raft_lacks = built.missing.get(&Part::Snapshots).filter(|_| built.unsupported.snapshot_indices.is_none());
        let part = match built.missing.get(&Part::KvSnapshots).or(raft_lacks).or(no_crashes) {
            Some(why) if asked != Some(Part::KvSnapshots) => {
                skipped.push(Skipped::part(Part::KvSnapshots, why));
                Part::Kv
            }
            _ => Part::KvSnapshots,
        };
        if let (Part::KvSnapshots, Some(why)) = (part, &built.unsupported.snapshot_indices) {
            skipped.push(Skipped { what: "Raft's indices after a snapshot", why: why.clone() });
        }
        Self { part, has_crashes: no_crashes.is_none(), is_harsh }
    }
}
