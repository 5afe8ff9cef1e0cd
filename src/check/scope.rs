//! The bounds of a search: how many steps of each kind a schedule may have. Deliveries are not limited.

use std::fmt;

use super::CheckError;
use crate::model::Model;
use crate::world::Action;

/// The most steps of one kind that a scope allows.
pub const STEPS_MAX: u8 = 31;
/// The width of each count.
const BITS: u32 = 5;

/// A kind of step that a scope limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Budget {
    /// Timers that fire.
    Timers,
    /// Crashes of nodes.
    Crashes,
    /// Restarts of crashed nodes.
    Restarts,
    /// Requests from clients.
    Requests,
    /// Duplicated messages.
    Duplicates,
    /// Links that are cut or healed.
    Links,
}

impl Budget {
    /// All budgets, in the order in which a scope is printed.
    pub const ALL: [Budget; 6] =
        [Budget::Timers, Budget::Crashes, Budget::Restarts, Budget::Requests, Budget::Duplicates, Budget::Links];

    /// Its name in scripts and on the command line.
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

    /// The budget that an action counts against.
    pub fn of<P: Model>(action: &Action<P>) -> Option<Self> {
        match action {
            Action::Fire { .. } => Some(Budget::Timers),
            Action::Crash { .. } | Action::Wipe { .. } => Some(Budget::Crashes),
            Action::Restart { .. } => Some(Budget::Restarts),
            Action::Request { .. } => Some(Budget::Requests),
            Action::Duplicate { .. } => Some(Budget::Duplicates),
            Action::Cut { .. } | Action::Heal { .. } => Some(Budget::Links),
            _ => None,
        }
    }

    /// The budget with this name.
    pub fn find(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|budget| budget.word() == word)
    }
}

/// A number of steps for each budget: either the limits of a search, or what a schedule has used.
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
    /// The largest scope.
    pub const EVERYTHING: Self = Self((1 << (BITS * Budget::ALL.len() as u32)) - 1);

    /// This scope with another number of steps for one budget.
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

    /// The budgets that these actions use.
    pub fn used_by<P: Model>(actions: &[Action<P>]) -> Self {
        let spend = |used: Self, budget| used.plus((used.of(budget) < STEPS_MAX).then_some(budget));
        actions.iter().filter_map(Budget::of).fold(Self::default(), spend)
    }

    /// The number of steps for one budget.
    #[inline]
    pub fn of(self, budget: Budget) -> u8 {
        (self.0 >> (BITS * budget as u32) & u32::from(STEPS_MAX)) as u8
    }

    /// The total number of steps.
    #[inline]
    pub fn sum(self) -> u32 {
        Budget::ALL.into_iter().map(|budget| u32::from(self.of(budget))).sum()
    }

    /// Whether no kind has more steps than in the other scope.
    pub fn is_within(self, other: Self) -> bool {
        Budget::ALL.into_iter().all(|budget| self.of(budget) <= other.of(budget))
    }

    /// One more step of a kind, whose count must be below [`STEPS_MAX`].
    #[inline]
    pub(super) fn plus(self, budget: Option<Budget>) -> Self {
        match budget {
            Some(budget) => Self(self.0 + (1 << (BITS * budget as u32))),
            None => self,
        }
    }

    pub(super) fn bits(self) -> u32 {
        self.0
    }

    pub(super) fn from_bits(bits: u32) -> Self {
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
    fn budgets_are_independent_and_bounded() {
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
    fn a_step_counts_against_its_own_budget() {
        let scope = Scope::default().with(Budget::Crashes, 1).expect("it is within the bound");
        let used = Scope::default().plus(Some(Budget::Crashes));
        assert_eq!((used, used.plus(None)), (scope, scope));
        assert!(
            !used.plus(Some(Budget::Crashes)).is_within(scope) && !used.plus(Some(Budget::Timers)).is_within(scope)
        );
        assert!(used.is_within(scope) && !scope.is_within(Scope::default()));
    }
}
