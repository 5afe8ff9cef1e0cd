//! Makes a node's context from names: its members, rules and parameters.

use std::sync::Arc;

use consensus_lab_api::info::ProtocolInfo;
use consensus_lab_api::loaded::FOUNDERS_PARAM;
use consensus_lab_api::node::{Context, NodeId, ParamSet, Protocol, Roster, RuleSet};

use super::wire::Config;

/// The description of a plug-in. A compiled protocol has none here, because it would link the protocol's properties.
pub type PluginInfo<'a> = Option<&'a ProtocolInfo>;

pub fn context<P: Protocol>(config: &Config, plugin: PluginInfo<'_>) -> Result<Context<P>, String> {
    let mut roster = Roster::default();
    for name in config.members.iter().chain(&config.added) {
        roster.add(name).map_err(|error| error.to_string())?;
    }
    let mut ctx = Context::<P>::new(member(&roster, &config.name)?, Arc::new(roster));
    let mut configured = Vec::new();
    for name in config.configured.as_ref().unwrap_or(&config.members) {
        configured.push(member(&ctx.roster, name)?);
    }
    ctx.cluster = configured.into();
    ctx.disk_generation = config.disk_generation;
    ctx.contact = config.contact.as_ref().map(|name| member(&ctx.roster, name)).transpose()?;
    if ctx.contact == Some(ctx.me) {
        return Err(format!("{} cannot be its own contact.", config.name));
    }
    if let Some(loaded) = plugin.and_then(|info| info.loaded.as_ref()) {
        loaded.serve_program();
        (ctx.rules, ctx.params) = *loaded.defaults().downcast().expect("the plug-in is registered with this type");
        ctx.params.set(FOUNDERS_PARAM, &config.members.join(" ")).map_err(|error| error.to_string())?;
        ctx.clock = loaded.system_model().has_local_clock.then_some((config.now_ms, 0));
    }
    let rule_ids: Vec<&str> = rules::<P>(plugin).iter().map(|(id, _)| *id).collect();
    for (id, is_on) in &config.rules {
        ctx.rules.switch(ctx.rules.gap().slot(position("rule", id, &rule_ids)?), *is_on);
    }
    let param_ids: Vec<&str> = ctx.params.infos().iter().map(|param| param.id).collect();
    for (id, value) in &config.params {
        position("parameter", id, &param_ids)?;
        ctx.params.set(id, value).map_err(|error| error.to_string())?;
    }
    Ok(ctx)
}

/// The `rules` and `params` lines that give a script these settings.
pub fn script_lines<P: Protocol>(ctx: &Context<P>, plugin: PluginInfo<'_>) -> String {
    let mut lines = "rules none".to_owned();
    let own_len = plugin.map_or(P::Rules::own_len(), |info| info.own_len);
    for (index, (id, default)) in rules::<P>(plugin).into_iter().enumerate() {
        let is_on = ctx.rules.is_on(ctx.rules.gap().slot(index));
        // `none` leaves the rules of the sockets at their defaults.
        let was_on = index >= own_len && default;
        if is_on != was_on {
            lines += if is_on { " +" } else { " -" };
            lines += id;
        }
    }
    for (index, param) in ctx.params.infos().iter().enumerate() {
        lines += &format!("{} {}={}", if index == 0 { "\nparams" } else { "" }, param.id, param.value);
    }
    lines
}

/// The id and the default of each rule.
fn rules<P: Protocol>(plugin: PluginInfo<'_>) -> Vec<(&'static str, bool)> {
    plugin.map_or_else(P::Rules::defaults, |info| info.rules.iter().map(|rule| (rule.id, rule.default)).collect())
}

pub fn member(roster: &Roster, name: &str) -> Result<NodeId, String> {
    let names = || roster.ids().map(|node| roster.name(node)).collect::<Vec<_>>();
    roster.find(name).ok_or_else(|| unknown("member", name, &names()))
}

/// The position of an id among the known ones, or an error that lists them.
pub fn position(noun: &str, id: &str, known: &[&str]) -> Result<usize, String> {
    known.iter().position(|other| *other == id).ok_or_else(|| unknown(noun, id, known))
}

fn unknown(noun: &str, id: &str, known: &[&str]) -> String {
    if known.is_empty() {
        return format!("There is no {noun} “{id}”: the node has none.");
    }
    format!("There is no {noun} “{id}”: expected one of {}.", known.join(", "))
}
