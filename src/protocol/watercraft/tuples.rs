//! The parts of messages are serialized as tuples. The names of their fields would be much of a node's packets, and of the
//! code that reads them.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::message::List;
use crate::versions::history::{Change, ChangeId};
use crate::versions::proposals::Proposal;

macro_rules! as_tuple {
    ($type:ident { $($field:ident),* }) => {
        impl Serialize for $type {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                ($(&self.$field,)*).serialize(serializer)
            }
        }

        impl<'de> Deserialize<'de> for $type {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let ($($field,)*) = Deserialize::deserialize(deserializer)?;
                Ok(Self { $($field),* })
            }
        }
    };
}

as_tuple!(List { peers, host });
as_tuple!(ChangeId { writer, serial });
as_tuple!(Change { id, replaces, attempt, key, value });
as_tuple!(Proposal { after, seen, change });

/// Serializes a variant with two fields.
pub fn pair<S: Serializer>(one: &impl Serialize, other: &impl Serialize, serializer: S) -> Result<S::Ok, S::Error> {
    (one, other).serialize(serializer)
}

/// Serializes a variant with three fields.
pub fn triple<S: Serializer>(
    first: &impl Serialize,
    second: &impl Serialize,
    third: &impl Serialize,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    (first, second, third).serialize(serializer)
}
