//! A counter on disk that tells a node's starts apart, so that the ids of its changes never repeat.

use serde::{Deserialize, Serialize};

use crate::WaterCraft;
use crate::disk::{Durable, Write};
use crate::node::Effects;

/// The counter as one start sees it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Starts {
    pub count: u32,
    /// Whether the disk was written before this start. If not, no peer has a change from an earlier one.
    pub is_restart: bool,
    is_counted: bool,
}

impl Starts {
    pub fn read(disk: &Durable) -> Self {
        Self { count: disk.starts, is_restart: !disk.is_empty(), is_counted: false }
    }

    /// The number of this start. The first call saves it.
    pub fn number(&mut self, out: &mut Effects<WaterCraft>) -> u32 {
        if !self.is_counted {
            self.is_counted = true;
            self.count = self.count.wrapping_add(1);
            out.save(Write::Started(self.count));
        }
        self.count
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::{Disk, Effect};

    #[test]
    fn each_start_saves_the_next_number_in_one_write() {
        let mut disk = Durable::default();
        for number in 1..300 {
            let (mut starts, mut out) = (Starts::read(&disk), Effects::new());
            assert_eq!(starts.is_restart, number > 1);
            assert_eq!([starts.number(&mut out), starts.number(&mut out)], [number; 2]);
            let [Effect::Save(write)] = &Vec::from_iter(out)[..] else { panic!("expected one write") };
            disk.apply(write.clone());
        }
    }
}
