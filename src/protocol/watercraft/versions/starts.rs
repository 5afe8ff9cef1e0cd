//! A counter on disk that tells a node's starts apart, so that the ids of its changes never repeat.
//!
//! The released disk is a set of node ids and cannot get a field. So each bit of the counter is an id that no node can
//! have. It counts in Gray code: an increment is then a single write, which a crash cannot tear.

use serde::{Deserialize, Serialize};

use crate::WaterCraft;
use crate::message::{Addresses, Write};
use crate::node::{Effects, NodeId};

/// The counter as one start sees it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Starts {
    pub count: u32,
    /// Whether the disk was written before this start. If not, no peer has a change from an earlier one.
    pub is_restart: bool,
    is_counted: bool,
}

impl Starts {
    pub fn read(disk: &Addresses) -> Self {
        let mut count = 0;
        for bit in (0..u32::BITS).filter(|bit| disk.0.contains(&id_of(*bit))) {
            count ^= u32::MAX >> (u32::BITS - 1 - bit);
        }
        Self { count, is_restart: !disk.0.is_empty(), is_counted: false }
    }

    /// The number of this start. The first call saves it.
    pub fn number(&mut self, out: &mut Effects<WaterCraft>) -> u32 {
        if !self.is_counted {
            self.is_counted = true;
            let before = gray_code(self.count);
            self.count = self.count.wrapping_add(1);
            let after = gray_code(self.count);
            let id = id_of((before ^ after).trailing_zeros());
            out.save(if after > before { Write::Remember(id) } else { Write::Forget(id) });
        }
        self.count
    }
}

fn gray_code(count: u32) -> u32 {
    count ^ (count >> 1)
}

fn id_of(bit: u32) -> NodeId {
    NodeId(u16::MAX - bit as u16)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::{Disk, Effect};

    #[test]
    fn each_start_saves_the_next_number_in_one_write() {
        let mut disk = Addresses::default();
        for number in 1..300 {
            let (mut starts, mut out) = (Starts::read(&disk), Effects::new());
            assert_eq!(starts.is_restart, number > 1);
            assert_eq!([starts.number(&mut out), starts.number(&mut out)], [number; 2]);
            let [Effect::Save(write)] = Vec::from_iter(out)[..] else { panic!("expected one write") };
            disk.apply(write);
        }
    }
}
