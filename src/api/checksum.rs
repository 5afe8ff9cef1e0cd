//! What a real-time node reports of a step's result, so that the simulator can verify that it follows the same run.

use std::hash::{Hash, Hasher};

use crate::model::Model;
use crate::node::{Effect, Effects, Fingerprint};

/// Two fingerprints of one step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Checksum {
    /// Covers the whole state and all effects. It may change with any release.
    pub state: u32,
    /// Covers only whom the step contacts and how long its timers run. While that agrees, the recorded events are a
    /// possible schedule. Its definition is part of the recording's format.
    pub schedule: u16,
}

impl Checksum {
    /// The checksum of a step with this result.
    pub fn new<P: Model>(state: &P::State, effects: &Effects<P>) -> Self {
        let mut whole = Fingerprint::default();
        (state, effects).hash(&mut (&mut whole as &mut dyn Hasher));
        let mut schedule = Fingerprint::default();
        for effect in effects.iter() {
            let (tag, number) = match effect {
                Effect::Send { to, .. } => (0, to.0.into()),
                Effect::Connect { to } => (1, to.0.into()),
                Effect::Disconnect { peer, .. } => (2, peer.0.into()),
                Effect::SetTimer { after, .. } => (3, u64::from(after.min_ms) << 32 | u64::from(after.max_ms)),
                Effect::CancelTimer(_) => (4, 0),
                Effect::Save(_) | Effect::Reply { .. } | Effect::Apply(_) | Effect::Note(_) => continue,
            };
            schedule.write_u64(tag);
            schedule.write_u64(number);
        }
        Self { state: whole.finish() as u32, schedule: schedule.finish() as u16 }
    }

    /// Both parts as one number, which a JavaScript number holds exactly.
    pub fn to_bits(self) -> u64 {
        u64::from(self.state) << 16 | u64::from(self.schedule)
    }

    /// The inverse of [`to_bits`](Self::to_bits); `None` for more than 48 bits.
    pub fn from_bits(bits: u64) -> Option<Self> {
        Some(Self { state: u32::try_from(bits >> 16).ok()?, schedule: bits as u16 })
    }
}
