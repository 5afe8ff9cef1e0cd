//! How far a search goes: how many steps of each kind a schedule may have. Deliveries are free.

use std::fmt;

use super::CheckError;
use crate::model::Model;
use crate::world::Action;

/// The most steps of one kind that a scope allows.
pub const STEPS_MAX: u8 = 31;
/// How many bits a count takes.
const BITS: u32 = 5;

/// A kind of step of which a schedule has only so many.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Budget {
    /// How often a timer may end.
    Timers,
    /// How often a node may crash.
    Crashes,
    /// How often a crashed node may come back.
    Restarts,
    /// How many requests of clients there may be.
    Requests,
    /// How often a message may arrive twice.
    Duplicates,
    /// How often a link may be cut or mended.
    Links,
}

impl Budget {
    /// All budgets, in the order in which a scope names them.
    pub const ALL: [Budget; 6] =
        [Budget::Timers, Budget::Crashes, Budget::Restarts, Budget::Requests, Budget::Duplicates, Budget::Links];

    /// The word for it in a script and in a terminal.
    pub const fn word(self) -> &'static str {
        match self {
            Budget::Timers => "timers",
            Budget::Crashes => "crashes",
            Budget::Restarts => "restarts",
            Budget::Requests => "requests",
            Budget::Duplicates => "duplicates",
            Budget::Links => "links",
        }
    }

    /// What an action of a schedule takes of the scope.
    pub fn of<P: Model>(action: &Action<P>) -> Option<Self> {
        match action {
            Action::Fire { .. } => Some(Budget::Timers),
            Action::Crash { .. } => Some(Budget::Crashes),
            Action::Restart { .. } => Some(Budget::Restarts),
            Action::Request { .. } => Some(Budget::Requests),
            Action::Duplicate { .. } => Some(Budget::Duplicates),
            Action::Cut { .. } | Action::Heal { .. } => Some(Budget::Links),
            _ => None,
        }
    }

    /// The kind with this word.
    pub fn find(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|budget| budget.word() == word)
    }
}

/// How many steps of each kind a schedule may have, or has.
///
/// ```
/// # mod consensus_lab { pub use consensus_lab_check as check; }
/// use consensus_lab::check::{Budget, Scope};
///
/// let scope = Scope::default().with(Budget::Timers, 3)?.with(Budget::Crashes, 1)?;
/// assert_eq!(scope.to_string(), "timers 3 crashes 1");
/// assert_eq!(scope.sum(), 4);
/// # Ok::<(), consensus_lab::check::CheckError>(())
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Scope(u32);

impl Scope {
    /// As many steps of each kind as can be counted.
    pub const EVERYTHING: Self = Self((1 << (BITS * Budget::ALL.len() as u32)) - 1);

    /// The same with so many steps of a kind.
    ///
    /// # Errors
    /// More than [`STEPS_MAX`].
    pub fn with(self, budget: Budget, steps: u8) -> Result<Self, CheckError> {
        if steps > STEPS_MAX {
            return Err(CheckError::ScopeTooLarge(budget.word()));
        }
        let at = BITS * budget as u32;
        Ok(Self(self.0 & !(u32::from(STEPS_MAX) << at) | u32::from(steps) << at))
    }

    /// What these actions take.
    pub fn used_by<P: Model>(actions: &[Action<P>]) -> Self {
        let spend = |used, budget| Self::EVERYTHING.spend(used, budget).unwrap_or(used);
        actions.iter().filter_map(Budget::of).fold(Self::default(), spend)
    }

    /// How many steps of a kind.
    pub fn of(self, budget: Budget) -> u8 {
        (self.0 >> (BITS * budget as u32) & u32::from(STEPS_MAX)) as u8
    }

    /// How many steps of all kinds together.
    pub fn sum(self) -> u32 {
        Budget::ALL.into_iter().map(|budget| u32::from(self.of(budget))).sum()
    }

    /// Whether no kind has more steps than in the other scope.
    pub fn is_within(self, other: Self) -> bool {
        Budget::ALL.into_iter().all(|budget| self.of(budget) <= other.of(budget))
    }

    /// One step more of a kind; `None` if this scope has no more.
    pub(super) fn spend(self, used: Self, budget: Budget) -> Option<Self> {
        (used.of(budget) < self.of(budget)).then(|| Self(used.0 + (1 << (BITS * budget as u32))))
    }

    pub(super) fn bits(self) -> u32 {
        self.0
    }

    pub(super) fn of_bits(bits: u32) -> Self {
        Self(bits)
    }
}

impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let used = Budget::ALL.into_iter().filter(|budget| self.of(*budget) > 0);
        let words: Vec<String> = used.map(|budget| format!("{} {}", budget.word(), self.of(budget))).collect();
        f.write_str(if words.is_empty() { "deliveries alone" } else { "" })?;
        f.write_str(&words.join(" "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_is_counted_alone_up_to_its_bound() {
        let mut scope = Scope::default();
        for (steps, budget) in (1..).zip(Budget::ALL) {
            scope = scope.with(budget, steps).expect("it is within the bound");
        }
        assert_eq!(Budget::ALL.map(|budget| scope.of(budget)), [1, 2, 3, 4, 5, 6]);
        let most = scope.with(Budget::Links, STEPS_MAX).and_then(|scope| scope.with(Budget::Timers, STEPS_MAX));
        assert_eq!(most.map(|scope| (scope.of(Budget::Links), scope.of(Budget::Duplicates))), Ok((STEPS_MAX, 5)));
        assert_eq!(scope.with(Budget::Timers, STEPS_MAX + 1), Err(CheckError::ScopeTooLarge("timers")));
    }

    #[test]
    fn what_is_spent_is_gone() {
        let scope = Scope::default().with(Budget::Crashes, 1).expect("it is within the bound");
        let used = scope.spend(Scope::default(), Budget::Crashes).expect("there is one");
        assert_eq!((used, scope.spend(used, Budget::Crashes)), (scope, None));
        assert_eq!(scope.spend(Scope::default(), Budget::Timers), None);
        assert!(used.is_within(scope) && !scope.is_within(Scope::default()));
    }
}
