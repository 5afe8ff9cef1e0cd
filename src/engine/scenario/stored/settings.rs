//! Every rule and parameter with which a run starts, whether the script names it or leaves it at its default.

use std::fmt;

use crate::erased::Erased;
use crate::model::Model;
use crate::node::{ParamInfo, ParamSet, write_duration_ms};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::plan::Scenario;

/// Sections of settings, each headed by the protocols and transports to which it applies. The section `deeds`
/// lists the rules that a saved run with `deeds` lacks. (`answer_with_list` is not among them: there it is part of
/// `answer_pings`.)
const FORMAT_1_DEFAULTS: &str = include_str!("format-1-defaults.txt");

/// The settings of a run. As text they are the script lines `rules`, `params`, `network` and `spacing`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Settings {
    pub rules: Vec<(String, bool)>,
    pub params: Vec<(String, String)>,
    pub network: Vec<(String, String)>,
    pub spacing: Option<String>,
}

impl Settings {
    /// The settings with which this build starts a scenario.
    pub fn of(scenario: &Scenario) -> Result<Self, Diagnostic> {
        let start = scenario.beginning::<Erased>(0)?;
        let rules = scenario.info()?.rules.iter().enumerate();
        Ok(Self {
            rules: rules.map(|(index, info)| (info.id.to_owned(), Erased::is_on(&start.rules, index))).collect(),
            params: values(Erased::param_infos(&start.params)),
            network: values(start.network.infos()),
            spacing: Some(write_duration_ms(scenario.spacing_ms)),
        })
    }

    /// The settings that format 1 implies, from the sections that have one of these keys.
    pub fn format_1(wanted: &[&str]) -> Self {
        let mut settings = Self::default();
        for (keys, lines) in FORMAT_1_DEFAULTS.split('[').filter_map(|section| section.split_once(']')) {
            if keys.split(' ').any(|key| wanted.contains(&key)) {
                settings.add(lines).expect("the table of defaults is well-formed");
            }
        }
        settings
    }

    /// Parses what [`Display`](fmt::Display) writes.
    pub fn parse(text: &str) -> Result<Self, Diagnostic> {
        let mut settings = Self::default();
        settings.add(text).ok_or_else(|| Diagnostic::plain("The recorded rules and parameters are malformed."))?;
        Ok(settings)
    }

    fn add(&mut self, text: &str) -> Option<()> {
        let pair = |word: &str| word.split_once('=').map(|(id, value)| (id.to_owned(), value.to_owned()));
        for line in text.lines() {
            let mut words = line.split_whitespace();
            let Some(head) = words.next() else { continue };
            for word in words {
                match head {
                    "rules" => self.rules.push((word.strip_prefix(['+', '-'])?.to_owned(), word.starts_with('+'))),
                    "params" => self.params.push(pair(word)?),
                    "network" => self.network.push(pair(word)?),
                    "spacing" => self.spacing = Some(word.to_owned()),
                    _ => return None,
                }
            }
        }
        Some(())
    }
}

impl fmt::Display for Settings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("rules")?;
        for (id, is_on) in &self.rules {
            write!(f, " {}", rule_word(id, *is_on))?;
        }
        for (head, pairs) in [("params", &self.params), ("network", &self.network)] {
            write!(f, "\n{head}")?;
            for (id, value) in pairs {
                write!(f, " {id}={value}")?;
            }
        }
        write!(f, "\nspacing {}", self.spacing.as_deref().unwrap_or_default())
    }
}

/// `+id` or `-id`.
pub(super) fn rule_word(id: &str, is_on: bool) -> String {
    format!("{}{id}", if is_on { '+' } else { '-' })
}

fn values(params: Vec<ParamInfo>) -> Vec<(String, String)> {
    params.into_iter().map(|info| (info.id.to_owned(), info.value)).collect()
}
