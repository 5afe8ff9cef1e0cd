//! `rules`: lists the rules that a script can switch.

use std::io::Write;

use consensus_lab_api::module::Transport;

use super::output::fitted;
use super::{CallError, Context, Status};

/// List the rules that can be switched on and off, of one protocol or of all
#[derive(clap::Args)]
pub struct Rules {
    /// The protocol [default: all]
    protocol: Option<String>,
}

impl Rules {
    pub fn execute(&self, cx: &Context, out: &mut dyn Write) -> Result<Status, CallError> {
        for module in cx.select(self.protocol.as_deref(), Some(Transport::Direct))? {
            let setup = cx.setup(module)?;
            let dash = if setup.protocol.summary.is_empty() { "" } else { " – " };
            let mut text = format!("{}{dash}{}\n", module.protocol, setup.protocol.summary);
            for rule in &setup.rules {
                let state = if rule.default { "on" } else { "off" };
                text += &format!("\n  {} ({state})  {}\n", rule.id, rule.title);
                text += &format!("    {}\n    Without it: {}\n", rule.source, rule.breaks_without);
            }
            writeln!(out, "{}", fitted(&text))?;
        }
        Ok(Status::Passed)
    }
}
