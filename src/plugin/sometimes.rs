//! What a search has to reach for a plug-in: the conditions that its properties declare, and those that follow from
//! their JavaScript. There, reading a misspelled field is no error, and leaves a check that is always true.

use std::sync::LazyLock;

use consensus_lab_api::info::SometimesInfo;
use consensus_lab_api::node::{ClusterView, Sometimes, fingerprint_of};
use serde::Deserialize;

use crate::limits::LIST_LEN_MAX;
use crate::plugin::Plugin;
use crate::protocol::{Plugged, ask_check, failure_in};
use crate::source_scan::{Names, Tokens};
use crate::text::plain;
use crate::wire::quoted;

/// All declared conditions, and at least as many inferred ones.
const CONDITIONS_MAX: usize = 2 * LIST_LEN_MAX;
/// A check that looks for one of these roles is about the node that has it. Any other may be one that must never occur.
const LEADING_ROLES: [&str; 2] = ["leader", "primary"];

pub static SLOTS: LazyLock<Vec<Sometimes<Plugged>>> = LazyLock::new(|| {
    let check = |index| Box::leak(Box::new(move |cluster: &ClusterView<'_, Plugged>| is_reached(cluster, index)));
    (0..CONDITIONS_MAX).map(|index| Sometimes::new("", "", check(index))).collect()
});

pub struct Condition {
    pub info: SometimesInfo,
    test: Test,
}

enum Test {
    /// The plug-in decides, given the index of the property and the condition's key.
    Declared(usize, &'static str),
    /// This piece of JSON occurs in what the properties see.
    Occurs(String),
    /// The same, or no state has it either.
    NotHidden(String),
}

/// The answer to `sources`, which only the prelude gives.
#[derive(Deserialize)]
struct Sources {
    check: String,
    filters: Option<String>,
}

/// `source` is that of a JavaScript module.
pub fn conditions(plugin: &Plugin, source: Option<&str>) -> Vec<Condition> {
    let properties = &plugin.description.properties;
    let mut all = Vec::new();
    for (index, property) in properties.iter().enumerate() {
        for title in &property.sometimes {
            let info = SometimesInfo { property: &property.id, title: plain(title), is_declared: true };
            all.push(Condition { info, test: Test::Declared(index, title) });
        }
    }
    let Some(module) = source.map(Tokens::of) else { return all };
    let everywhere = module.names();
    for property in properties {
        let request = format!(r#"{{"op":"sources","property":"{}"}}"#, property.id);
        let Ok(sources) = plugin.ask::<Sources>(fingerprint_of(&request), || request) else { continue };
        for (title, test) in inferred(&module, &everywhere, &sources, property.sometimes.is_empty()) {
            let info = SometimesInfo { property: &property.id, title: plain(&title), is_declared: false };
            all.push(Condition { info, test });
        }
    }
    all.truncate(CONDITIONS_MAX);
    all
}

fn inferred(
    module: &Tokens<'_>,
    everywhere: &Names<'_>,
    sources: &Sources,
    needs_default: bool,
) -> Vec<(String, Test)> {
    let own = Tokens::of(&sources.check).with_helpers(module).names();
    let filters = sources.filters.as_deref().map(|source| Tokens::of(source).with_helpers(module));
    let mut all = Vec::new();
    for field in own.read.iter().filter(|field| !own.written.contains(*field)) {
        let key = format!("{}:", quoted(field));
        if !everywhere.written.contains(field) {
            all.push((format!("the field “{field}” exists"), Test::Occurs(key)));
        } else if filters.as_ref().is_some_and(|tokens| !tokens.mentions(field)) {
            all.push((format!("watch passes on the field “{field}”"), Test::NotHidden(key)));
        }
    }
    for role in own.compared_roles.iter() {
        if !everywhere.values.contains(role) || (needs_default && LEADING_ROLES.contains(role)) {
            all.push((format!("some node's role is “{role}”"), Test::Occurs(format!(":{}", quoted(role)))));
        }
    }
    all
}

fn is_reached(cluster: &ClusterView<'_, Plugged>, index: usize) -> bool {
    let Some(plugin) = &cluster.rules.code.0 else { return false };
    let Some(Condition { info, test }) = plugin.conditions().get(index) else { return false };
    let states = || cluster.running.iter().map(|(_, state)| state);
    let is_seen = |json: &str| states().map(|it| &it.watched).chain(&cluster.seen.history).any(|it| it.contains(json));
    match test {
        // “Every node has decided” is true of no nodes at all.
        _ if cluster.running.is_empty() || cluster.seen.is_outgrown || failure_in(cluster).is_some() => false,
        Test::Declared(property, title) => ask_check(plugin, cluster, *property, Some(title))
            .map_err(|failure| plugin.fail(failure, &format!("“{}” is checked", info.title)))
            .is_ok_and(|judged| judged.holds),
        Test::Occurs(json) => is_seen(json),
        Test::NotHidden(json) => is_seen(json) || !states().any(|state| state.json.contains(json.as_str())),
    }
}
