//! Shares the time of a plug-in's search among its strategies. Each has a weight, and loses up to three quarters of it
//! for as long as it makes no progress.

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Strategy {
    /// The exhaustive search, the walks within its bounds, and fault injection.
    Systematic,
    Wide,
    Timed,
}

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

pub(super) struct Shares([Account; 3]);

impl Shares {
    /// The weights are in the order of [`Strategy`].
    pub fn new(weights: [u64; 3]) -> Self {
        Self(weights.map(|weight| Account { weight, ..Account::default() }))
    }

    /// The strategy that is furthest behind its share, among those that have work.
    pub fn next(&self, has_work: impl Fn(Strategy) -> bool) -> Option<Strategy> {
        let all = [Strategy::Systematic, Strategy::Wide, Strategy::Timed].into_iter().zip(&self.0);
        all.filter(|(it, _)| has_work(*it)).min_by_key(|(_, it)| it.charged / it.weight).map(|(it, _)| it)
    }

    /// `progress` is any number that changes when the strategy gets further.
    pub fn charge(&mut self, strategy: Strategy, work_us: u64, progress: u64) {
        let account = &mut self.0[strategy as usize];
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
        let (mut shares, mut turns) = (Shares::new([1, 1, 1]), [0; 3]);
        for turn in 0..500 {
            let strategy = shares.next(|it| it != Strategy::Timed).unwrap();
            turns[strategy as usize] += 1;
            shares.charge(strategy, STALLS_MAX * STALL_US, if strategy == Strategy::Wide { turn } else { 0 });
        }
        assert_eq!(turns, [100, 400, 0]);
    }
}
