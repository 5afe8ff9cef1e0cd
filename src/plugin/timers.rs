//! Reads the timers that a step names. A colon after the id gives a timer a key, as in `lease:b`, so that a node can
//! have one for each lease or instance.

use std::fmt;

use consensus_lab_api::collections::SortedSet;
use consensus_lab_api::node::Effect;
use serde::{Deserialize, Serialize};

use crate::description::Description;
use crate::failure::{Failure, FailureKind};
use crate::limits::KEYED_TIMERS_MAX;
use crate::protocol::{Plugged, unknown};
use crate::values::{Extra, Name, Timer};

type Keyed = Extra<SortedSet<Timer>>;

const KEY_BYTES_MAX: usize = 64;

/// UTF-8, filled up with zeros. A timer has to be `Copy`, and serde takes no longer arrays.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct TimerKey([[u8; KEY_BYTES_MAX / 2]; 2]);

impl TimerKey {
    /// A key has to be part of one word of a script, and must need no escapes in JSON.
    fn new(text: &str) -> Option<Self> {
        if text.is_empty() || !text.chars().all(|it| it.is_alphanumeric() || "_-.:'".contains(it)) {
            return None;
        }
        let mut key = Self([[0; KEY_BYTES_MAX / 2]; 2]);
        key.0.as_flattened_mut().get_mut(..text.len())?.copy_from_slice(text.as_bytes());
        Some(key)
    }
}

impl fmt::Display for TimerKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(String::from_utf8_lossy(self.0.as_flattened()).trim_end_matches('\0'))
    }
}

pub fn read(description: &'static Description, word: &str) -> Result<Timer, Failure> {
    let (id, key) = word.split_once(':').map_or((word, None), |(id, key)| (id, Some(key)));
    let timer = description.timers.iter().find(|timer| timer.id == id).ok_or_else(|| unknown("timer", id))?;
    let invalid = || {
        let expected = format!("1 to {KEY_BYTES_MAX} bytes of letters, digits, “_”, “-”, “.”, “:” and “'”");
        Failure::malformed(format!("the timer “{word}” has an invalid key: expected {expected}"))
    };
    Ok(Timer {
        id: Name(&timer.id),
        key: Extra(key.map(|key| TimerKey::new(key).ok_or_else(invalid)).transpose()?),
        title: Name(timer.title.or(&timer.id)),
        is_routine: timer.routine,
    })
}

/// The timers with a key that run after these effects.
pub fn keyed_after(before: &Keyed, effects: &[Effect<Plugged>]) -> Result<Keyed, Failure> {
    let mut keyed = before.clone();
    for effect in effects {
        match effect {
            Effect::SetTimer { timer, .. } if timer.key.0.is_some() => {
                keyed.0.get_or_insert_default().insert(*timer);
            }
            Effect::CancelTimer(timer) => forget(&mut keyed, timer),
            _ => {}
        }
    }
    if keyed.0.as_ref().is_some_and(|timers| timers.len() > KEYED_TIMERS_MAX) {
        let message = format!("a node has at most {KEYED_TIMERS_MAX} running timers with a key");
        return Err(Failure::new(FailureKind::Oversized, message));
    }
    Ok(keyed)
}

/// Removes a timer that has fired or was cancelled.
pub fn forget(keyed: &mut Keyed, timer: &Timer) {
    if let Some(timers) = &mut keyed.0 {
        timers.remove(timer);
    }
    keyed.0.take_if(|timers| timers.is_empty());
}
