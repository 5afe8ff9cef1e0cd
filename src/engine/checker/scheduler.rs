//! Shares the work of a search among its [strategies](super::strategy). Each has a weight, and loses up to three quarters
//! of it for as long as it makes no progress.

/// Each time that a strategy has worked this long without progress, its work counts once more.
const STALL_US: u64 = 250_000;
const STALLS_MAX: u64 = 3;

#[derive(Clone, Copy, Default)]
struct Account {
    weight: u64,
    charged: u64,
    stalled_us: u64,
    progress: u64,
}

/// Knows the strategies by the order in which they were added.
#[derive(Default)]
pub(super) struct Scheduler(Vec<Account>);

impl Scheduler {
    pub fn add(&mut self, weight: u64, handicap_us: u64) {
        self.0.push(Account { weight, charged: handicap_us, ..Account::default() });
    }

    /// The strategy that is furthest behind its share, among those that have work.
    pub fn next(&self, has_work: impl Fn(usize) -> bool) -> Option<usize> {
        let open = self.0.iter().enumerate().filter(|(index, _)| has_work(*index));
        open.min_by_key(|(_, account)| account.charged / account.weight).map(|(index, _)| index)
    }

    /// `progress` is any number that changes when the strategy gets further.
    pub fn charge(&mut self, index: usize, work_us: u64, progress: u64) {
        let account = &mut self.0[index];
        let is_stalled = std::mem::replace(&mut account.progress, progress) == progress;
        account.stalled_us = if is_stalled { account.stalled_us + work_us } else { 0 };
        account.charged += work_us * (1 + (account.stalled_us / STALL_US).min(STALLS_MAX));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_strategy_without_progress_gets_less_time_but_never_none() {
        let (mut scheduler, mut turns) = (Scheduler::default(), [0; 3]);
        (0..3).for_each(|_| scheduler.add(1, 0));
        for turn in 0..500 {
            let index = scheduler.next(|index| index != 2).unwrap();
            turns[index] += 1;
            scheduler.charge(index, STALLS_MAX * STALL_US, if index == 1 { turn } else { 0 });
        }
        assert_eq!(turns, [100, 400, 0]);
    }

    #[test]
    fn a_strategy_with_a_handicap_waits_and_then_gets_its_share() {
        let mut scheduler = Scheduler::default();
        scheduler.add(2, 0);
        scheduler.add(1, 20);
        let turn = |progress| {
            let index = scheduler.next(|_| true).unwrap();
            scheduler.charge(index, 10, progress);
            index
        };
        assert_eq!(Vec::from_iter((1..=9).map(turn)), [0, 0, 0, 0, 0, 1, 0, 0, 1]);
    }
}
