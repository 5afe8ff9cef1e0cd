//! How much is done between two looks at the clock. Who works in slices tells what it did and how long that took; it
//! has no clock itself.

/// So much is done before it is known what an event costs.
const FIRST: usize = 16;
/// More than this is never done without a look at the clock.
const MOST: usize = 256;

/// As much as fits into the time of a slice, however dear an event is: in a cluster of 300 nodes one may cost a
/// thousand times as much as in one of three.
#[derive(Clone, Copy, Debug)]
pub struct Slice {
    size: usize,
}

impl Default for Slice {
    fn default() -> Self {
        Slice { size: FIRST }
    }
}

impl Slice {
    /// How much is to be done next.
    pub fn size(self) -> usize {
        self.size
    }

    /// So much was done, and took so long, of the time that a slice may take.
    pub fn took(&mut self, done: usize, took_ms: f64, slice_ms: f64) {
        if done == 0 {
            return;
        }
        // Casting saturates: clocks that stand still, and slices without an end, allow any size.
        let affordable = (done as f64 * slice_ms / took_ms) as usize;
        self.size = affordable.clamp(1, (self.size * 2).min(MOST));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SLICE_MS: f64 = 8.0;

    /// The longest slice after the first, where each event takes so long.
    fn longest_ms(event_ms: f64) -> f64 {
        let mut slice = Slice::default();
        let mut most_ms = 0.0_f64;
        for turn in 0..50 {
            let took_ms = slice.size() as f64 * event_ms;
            most_ms = if turn > 0 { most_ms.max(took_ms) } else { 0.0 };
            slice.took(slice.size(), took_ms, SLICE_MS);
        }
        most_ms
    }

    #[test]
    fn however_dear_an_event_is_the_clock_is_looked_at_as_often() {
        for event_ms in [0.01, 0.1, 1.0, 5.0, 8.0] {
            assert!(longest_ms(event_ms) <= 2.0 * SLICE_MS, "{event_ms} ms");
        }
        assert_eq!(longest_ms(100.0), 100.0, "less than one event cannot be done");
    }

    #[test]
    fn cheap_events_come_in_large_slices_and_dear_ones_after_them_make_them_small_at_once() {
        let mut slice = Slice::default();
        for took_ms in [0.0, 0.1, 0.1, 0.1, 0.1, 0.1] {
            slice.took(slice.size(), took_ms, SLICE_MS);
        }
        assert_eq!(slice.size(), MOST);
        slice.took(MOST, 800.0, SLICE_MS);
        assert_eq!(slice.size(), 2);
        slice.took(0, 50.0, SLICE_MS);
        assert_eq!(slice.size(), 2, "a turn in which only answers were awaited says nothing");
    }
}
