//! What frames say beyond their cells: times, which nodes are up, partitions and failures.

use super::time::Clock;

/// The history of a network, by the states of its trace.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Network {
    pub(super) clock: Clock,
    /// The time of each frame, in milliseconds.
    pub(super) times_ms: Vec<u64>,
    /// The name of each column as the frames have it.
    pub(super) keys: Vec<String>,
    /// For each row: the states at which its node appears, goes down or comes back, and whether it is up then.
    pub(super) ups: Vec<Vec<(usize, bool)>>,
    /// The states at which the partition changes, with the rows of each side.
    pub(super) partitions: Vec<(usize, Vec<Vec<usize>>)>,
    /// The states that fail, with their marked cells as pairs of row and column.
    pub(super) failures: Vec<(usize, Vec<(usize, usize)>)>,
}

/// The last entry up to a state.
fn latest<T>(history: &[(usize, T)], state: usize) -> Option<&(usize, T)> {
    history[..history.partition_point(|(at, _)| *at <= state)].last()
}

fn truncate<T>(history: &mut Vec<(usize, T)>, states: usize) {
    history.truncate(history.partition_point(|(at, _)| *at < states));
}

impl Network {
    /// The time of each frame in milliseconds, from the first frame on; `None` if no frame has a time.
    pub fn times_ms(&self) -> Option<&[u64]> {
        self.clock.has_started().then_some(&self.times_ms)
    }

    /// Whether a row's node is up at a state; `None` before a frame has named it.
    pub fn is_up(&self, state: usize, row: usize) -> Option<bool> {
        latest(self.ups.get(row)?, state).map(|(_, is_up)| *is_up)
    }

    /// The rows of the sides that the latest partition names; none after it has healed.
    pub fn sides(&self, state: usize) -> &[Vec<usize>] {
        latest(&self.partitions, state).map_or(&[], |(_, sides)| sides)
    }

    /// The marked cells of a state that fails, as pairs of row and column.
    pub fn failure(&self, state: usize) -> Option<&[(usize, usize)]> {
        latest(&self.failures, state).filter(|(at, _)| *at == state).map(|(_, cells)| &cells[..])
    }

    /// The first state that fails.
    pub fn first_failure(&self) -> Option<usize> {
        self.failures.first().map(|(at, _)| *at)
    }

    pub(super) fn truncate(&mut self, states: usize, rows: usize, columns: usize) {
        self.times_ms.truncate(states - 1);
        self.keys.truncate(columns);
        self.ups.truncate(rows);
        self.ups.iter_mut().for_each(|ups| truncate(ups, states));
        truncate(&mut self.partitions, states);
        truncate(&mut self.failures, states);
    }
}
