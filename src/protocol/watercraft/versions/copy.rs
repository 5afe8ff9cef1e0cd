//! How a versioned copy of the register is serialized in a message: as its [`texts`]. The receiver checks the writers
//! and values and derives the rest, so a peer cannot make it hold a digest or a size that is wrong.

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::texts;
use crate::message::WholeCopy;
use crate::users::held::Held;

pub fn serialize<S: Serializer>(held: &Held, serializer: S) -> Result<S::Ok, S::Error> {
    texts::write_copy(&WholeCopy::Versioned(held.clone())).serialize(serializer)
}

pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Held, D::Error> {
    match texts::read_copy(Deserialize::deserialize(deserializer)?) {
        WholeCopy::Versioned(held) => Ok(held),
        WholeCopy::Plain(_) => Err(D::Error::custom("the copy has an invalid version")),
    }
}
