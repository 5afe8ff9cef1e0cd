//! The user's own rules, and how those of a start state differ from them.
//!
//! A protocol may declare start states with other rules, and the random search switches some too. A counterexample from
//! there says nothing about the user's cluster, so it is only a fallback, and its report begins with those rules.

use super::query::Query;
use crate::erased::Erased;
use crate::model::Model;
use crate::scenario::Scenario;
use crate::view::count_of;

/// The first sentence of a report counts more rules than this, instead of naming them.
const NAMED_MAX: usize = 3;

/// The switches, such as `-redial`, that lead from the rules that a query asks about to those of a scenario.
pub(super) fn other_rules(query: &Query, scenario: &Scenario) -> Vec<String> {
    let differences = || {
        let mut own = scenario.clone();
        own.switch_rules(&format!("default {} {}", query.own_rules.join(" "), query.switches_under_test())).ok()?;
        let own = own.beginning::<Erased>(0).ok()?.rules;
        let actual = scenario.beginning::<Erased>(0).ok()?.rules;
        let rules = scenario.info().ok()?.rules.iter().enumerate();
        let differing = rules.filter(|(index, _)| Erased::is_on(&own, *index) != Erased::is_on(&actual, *index));
        let sign = |index| if Erased::is_on(&actual, index) { '+' } else { '-' };
        Some(differing.map(|(index, rule)| format!("{}{}", sign(index), rule.id)).collect())
    };
    differences().unwrap_or_default()
}

/// The clause that precedes a result with these switches, such as `With redial also off`.
pub(super) fn describe_switches(switches: &[String]) -> String {
    let clause = |(sign, state): (char, &str)| {
        let ids = Vec::from_iter(switches.iter().filter_map(|switch| switch.strip_prefix(sign)));
        match ids.len() {
            0 => None,
            _ if switches.len() <= NAMED_MAX => Some(format!("{} also {state}", ids.join(" and "))),
            count => Some(format!("{} {state}", count_of(count as u64, "other rule"))),
        }
    };
    format!("With {}", Vec::from_iter([('-', "off"), ('+', "on")].into_iter().filter_map(clause)).join(" and "))
}
