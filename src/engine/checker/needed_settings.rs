//! The settings that a search's counterexample needs. They are a part of its cause, so its title and its report name them.

use std::cell::RefCell;

use crate::explanation::needed_settings;
use crate::registry::Registry;
use crate::scenario::read_with;

/// Remembers the answer for the last script, because it takes replays and a search is asked for its status often.
#[derive(Default)]
pub(super) struct NeededSettings(RefCell<(String, Vec<String>)>);

impl NeededSettings {
    /// Each as in a script: `spread=0s`.
    pub fn of(&self, registry: &Registry, script: &str) -> Vec<String> {
        let (known, settings) = &mut *self.0.borrow_mut();
        if known != script {
            script.clone_into(known);
            let scenario = read_with(registry, script, None).ok();
            *settings = scenario.and_then(|it| needed_settings(&it, it.seed?)).unwrap_or_default();
        }
        settings.clone()
    }
}

/// The script with these settings at the end of its title.
pub(super) fn with_title(script: &str, settings: &[String]) -> String {
    let line = |line: &str| {
        if line.starts_with("title ") && !settings.is_empty() {
            format!("{line} with {}\n", settings.join(" "))
        } else {
            format!("{line}\n")
        }
    };
    script.lines().map(line).collect()
}
