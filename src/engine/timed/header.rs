//! The lines of a generated script that set up its cluster, as data. A run is often played again with one of them changed.

use std::fmt;

use super::schedule::{first_word, head, line};
use crate::module::Module;

#[derive(Clone)]
pub struct Header {
    pub title: String,
    pub module: Module,
    /// The nodes that start together. Most scripts have one such network.
    pub networks: Vec<Vec<String>>,
    /// The time between two starts; `None` for the default.
    pub spacing_ms: Option<u64>,
    /// The texts of those lines. An empty one is left out.
    pub params: String,
    pub rules: String,
    pub network: String,
    pub seed: u64,
    /// Further lines that a user has given.
    pub more: Vec<String>,
}

impl Header {
    /// Nodes that start at once, with the default settings.
    pub fn new(title: String, module: &Module, names: &[String], seed: u64) -> Self {
        Self {
            title,
            module: *module,
            networks: vec![names.to_vec()],
            spacing_ms: Some(0),
            params: String::new(),
            rules: String::new(),
            network: String::new(),
            seed,
            more: Vec::new(),
        }
    }

    pub fn size(&self) -> usize {
        self.networks.iter().map(Vec::len).sum()
    }

    /// The same with another latency, if it sets one.
    pub fn with_latency(&self, latency_ms: u64) -> Self {
        let latency = format!("latency={latency_ms}ms");
        let options = self.network.split(' ').map(|it| if it.starts_with("latency=") { &latency } else { it });
        Self { network: Vec::from_iter(options).join(" "), ..self.clone() }
    }

    /// The same nodes, parameters and rules, on a network that has only a latency.
    pub fn without_faults(&self, latency_ms: u64, seed: u64) -> Self {
        let is_setting = |text: &&String| ["params", "rules"].contains(&first_word(text).0);
        Self {
            title: format!("{} without faults", self.module.words()),
            spacing_ms: Some(0),
            network: format!("latency={latency_ms}ms"),
            seed,
            more: self.more.iter().filter(is_setting).cloned().collect(),
            ..self.clone()
        }
    }
}

impl fmt::Display for Header {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let nodes = Vec::from_iter(self.networks.iter().map(|names| names.join(" "))).join(" | ");
        let spacing = self.spacing_ms.map(|ms| format!("{ms}ms")).unwrap_or_default();
        let settings = [("params", &*self.params), ("rules", &self.rules), ("network", &self.network)];
        f.write_str(&head(&self.title, &self.module, &[("nodes", &nodes), ("spacing", &spacing)]))?;
        settings.iter().try_for_each(|(keyword, rest)| f.write_str(&line(keyword, rest)))?;
        f.write_str(&line("seed", &self.seed.to_string()))?;
        self.more.iter().try_for_each(|text| writeln!(f, "{text}"))
    }
}
