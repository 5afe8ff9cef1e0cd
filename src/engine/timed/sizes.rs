//! How the size of a generated cluster is drawn. A run's cost grows with the square of its size, and most bugs need few
//! nodes, so only some runs get a large cluster.

use crate::network::SimRng;

/// A cluster with more nodes is large.
pub const USUAL_NODES_MAX: u8 = 7;
/// The largest cluster of a protocol that declares no sizes.
pub const UNDECLARED_NODES_MAX: u8 = 5;
/// One generated script in this many has a large cluster, if the workload has both kinds.
const LARGE_PERIOD: u64 = 16;

/// A size from `min` to `max`.
pub fn draw_size(rng: &mut SimRng, min: u8, max: u8) -> usize {
    let large = large_size(rng, min, max, if min > USUAL_NODES_MAX { 1 } else { LARGE_PERIOD });
    let usual = rng.between(min.into(), max.min(USUAL_NODES_MAX).into()) as usize;
    large.unwrap_or(usual)
}

/// A large size from `min` to `max`, once in `period` times. It takes nothing from `rng`, so a higher `max` leaves all
/// other runs as they are.
pub fn large_size(rng: &SimRng, min: u8, max: u8, period: u64) -> Option<usize> {
    let own = &mut SimRng::new(rng.clone().between(0, u32::MAX.into()));
    let is_large = max > USUAL_NODES_MAX && own.between(1, period) == 1;
    is_large.then(|| own.between(min.max(USUAL_NODES_MAX + 1).into(), max.into()) as usize)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sizes(min: u8, max: u8) -> Vec<usize> {
        (0..2_000).map(|seed| draw_size(&mut SimRng::new(seed), min, max)).collect()
    }

    #[test]
    fn every_declared_size_is_drawn_and_no_other() {
        for (min, max) in [(1, 1), (3, 7), (2, 16), (7, 8), (9, 12), (16, 16)] {
            let mut drawn = sizes(min, max);
            drawn.sort_unstable();
            drawn.dedup();
            assert_eq!(drawn, Vec::from_iter(usize::from(min)..=usize::from(max)));
        }
    }

    #[test]
    fn large_clusters_replace_only_a_few_runs() {
        let replaced = sizes(3, 7).into_iter().zip(sizes(3, 16)).filter(|(usual, wide)| usual != wide).count();
        assert!((80..200).contains(&replaced), "{replaced}");
    }
}
