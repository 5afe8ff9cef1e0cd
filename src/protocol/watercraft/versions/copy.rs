//! How a versioned copy of the register is serialized in a message: only its writers and values. The receiver checks
//! those and derives the rest, so a peer cannot make it hold a digest or a size that is wrong.

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::history::{COUNT_MAX, ChangeId, Latest, Value, Writer};
use crate::collections::SortedMap;
use crate::users::held::Held;

type Writers = SortedMap<Writer, Latest>;
type Values = SortedMap<String, Vec<Value>>;

pub fn serialize<S: Serializer>(held: &Held, serializer: S) -> Result<S::Ok, S::Error> {
    (&held.history.writers, &held.history.values).serialize(serializer)
}

pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Held, D::Error> {
    let (writers, values) = Deserialize::deserialize(deserializer)?;
    checked(&writers, &values).ok_or_else(|| D::Error::custom("the copy has an invalid version"))
}

/// The copy with these writers and values; `None` if no node can have made it.
fn checked(writers: &Writers, values: &Values) -> Option<Held> {
    let mut held = Held::default();
    for (writer, latest) in writers {
        let id = ChangeId { writer: writer.clone(), serial: latest.serial };
        if !id.is_valid() || latest.time > COUNT_MAX {
            return None;
        }
        held.include(writer, *latest);
    }
    for (key, values) in values {
        let is_valid = |value: &Value| {
            value.id.is_valid() && held.includes(&value.id) && value.version.max(value.attempt) <= COUNT_MAX
        };
        if !values.iter().all(is_valid) {
            return None;
        }
        held.put(key, values.clone());
    }
    Some(held)
}
