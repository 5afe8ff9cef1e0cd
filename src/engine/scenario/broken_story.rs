//! Which of a script's tables describe which run.
//!
//! That depends only on the rules with which the run starts. So a broken story is the same script with another `rules`
//! line, and needs nothing more to be linked, embedded or saved.

use super::diagnostic::Diagnostic;
use super::plan::Scenario;
use super::switches::is_on;

impl Scenario {
    fn starts_with_rule(&self, rule: usize) -> bool {
        self.info()
            .ok()
            .and_then(|info| info.rules.get(rule))
            .is_some_and(|rule_info| is_on(rule_info, rule, &self.switches))
    }

    /// The rules of the `without` line that applies: of those whose rules are all off, the first with the most.
    /// Empty if none applies.
    pub(crate) fn story_without(&self) -> &[usize] {
        let mut chosen: &[usize] = &[];
        for table in &self.tables {
            if table.without.len() > chosen.len() && !table.without.iter().any(|rule| self.starts_with_rule(*rule)) {
                chosen = &table.without;
            }
        }
        chosen
    }

    /// The same script, with its tables, and with these rules switched.
    pub(crate) fn with_rules(&self, rules: &[usize], are_on: bool) -> Self {
        let mut switched = self.clone();
        switched.switches.extend(rules.iter().map(|rule| (*rule, are_on)));
        switched
    }

    /// The script for each run that its tables describe: the working one, and then one for each `without` line.
    pub(crate) fn stories(&self) -> Vec<Self> {
        let working = self.with_rules(self.story_without(), true);
        let mut lines: Vec<&[usize]> = self.tables.iter().map(|table| &table.without[..]).collect();
        lines.dedup();
        lines.into_iter().map(|rules| working.with_rules(rules, false)).collect()
    }

    /// As [`switch_rules`](Self::switch_rules), but keeps the tables if all that changes is that the rules of a
    /// `without` line are turned off. Returns the ids of those rules, and otherwise none.
    ///
    /// # Errors
    /// A rule is unknown. The scenario is then left unchanged.
    pub fn switch_story(&mut self, text: &str) -> Result<Vec<&'static str>, Diagnostic> {
        let given = self.clone();
        self.switch_rules(text)?;
        let rules = given.info()?.rules;
        let changed: Vec<usize> =
            (0..rules.len()).filter(|rule| self.starts_with_rule(*rule) != given.starts_with_rule(*rule)).collect();
        self.tables.clone_from(&given.tables);
        if !changed.is_empty() && self.story_without() == changed {
            return Ok(changed.iter().map(|rule| rules[*rule].id).collect());
        }
        self.tables.clear();
        Ok(Vec::new())
    }
}
