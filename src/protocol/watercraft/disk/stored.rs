//! Reads the records of stores up to format 3. There the disk is a list of node ids, and the 32 highest ids, which no node
//! has, are the bits of the number of starts in Gray code.

use std::fmt;
use std::sync::Arc;

use serde::de::value::MapAccessDeserializer;
use serde::de::{MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};

use super::{Durable, Write};
use crate::collections::SortedSet;
use crate::message::Register;
use crate::node::{Disk, NodeId};

/// What a stored write means for a disk with this number of starts.
pub fn translate(write: Write, starts: u32) -> Write {
    let (Write::Remember(id) | Write::Forget(id)) = write else { return write };
    let Some(bit) = 1_u32.checked_shl((u16::MAX - id.0).into()) else { return write };
    let code = if write == Write::Remember(id) { gray_code(starts) | bit } else { gray_code(starts) & !bit };
    Write::Started((0..u32::BITS).fold(0, |number, shift| number ^ (code >> shift)))
}

fn gray_code(number: u32) -> u32 {
    number ^ (number >> 1)
}

impl Durable {
    /// The ids in the column `addresses`. The fingerprints of stored runs cover that cell, with an unnamed id for each
    /// bit of the number of starts.
    pub(crate) fn shown_addresses(&self) -> impl Iterator<Item = NodeId> {
        let unnamed = std::iter::repeat_n(NodeId(u16::MAX), gray_code(self.starts).count_ones() as usize);
        self.addresses.iter().copied().chain(unnamed)
    }
}

#[derive(Deserialize)]
#[serde(remote = "Durable")]
struct Fields {
    addresses: SortedSet<NodeId>,
    starts: u32,
    register: Arc<Register>,
}

impl<'de> Deserialize<'de> for Durable {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        // Only stores are JSON, whose reader accepts a list for a struct. A worker gets the fields as bytes.
        if deserializer.is_human_readable() {
            deserializer.deserialize_struct("Durable", &["addresses", "starts", "register"], FieldsOrIds)
        } else {
            Fields::deserialize(deserializer)
        }
    }
}

struct FieldsOrIds;

impl<'de> Visitor<'de> for FieldsOrIds {
    type Value = Durable;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a disk of WaterCraft")
    }

    fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<Durable, A::Error> {
        Fields::deserialize(MapAccessDeserializer::new(fields))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut ids: A) -> Result<Durable, A::Error> {
        let mut disk = Durable::default();
        // A set is stored as a map without values.
        while let Some((id, ())) = ids.next_element()? {
            disk.apply(translate(Write::Remember(id), disk.starts));
        }
        Ok(disk)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::DiskRecord;

    #[test]
    fn the_bits_of_an_old_store_count_its_starts() {
        let mut disk = Durable::default();
        let (first, second, third) = (NodeId(65_535), NodeId(65_534), NodeId(65_533));
        let writes = [Write::Remember(first), Write::Remember(second), Write::Forget(first), Write::Remember(third)];
        for (write, starts) in writes.into_iter().zip(1..) {
            disk.restore(DiskRecord::Write(write), NodeId(0));
            assert_eq!(disk, Durable { starts, ..Durable::default() });
        }
        disk.restore(DiskRecord::Write(Write::Remember(NodeId(2))), NodeId(0));
        assert_eq!(disk, Durable { addresses: [NodeId(2)].into(), starts: 4, ..Durable::default() });
    }
}
