//! What a search has to reach for a plug-in: the conditions that its properties declare, and those that its
//! [rehearsal](crate::rehearsal) has shown to be needed.

use std::sync::LazyLock;

use consensus_lab_api::info::SometimesInfo;
use consensus_lab_api::node::{ClusterView, Sometimes};

use crate::limits::LIST_LEN_MAX;
use crate::plugin::Plugin;
use crate::protocol::{Plugged, ask_check, failure_in};
use crate::rehearsal::{Need, needs};
use crate::text::plain;
use crate::wire::quoted;

/// All declared conditions, and at least as many inferred ones.
const CONDITIONS_MAX: usize = 2 * LIST_LEN_MAX;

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
}

pub fn conditions(plugin: &Plugin) -> Vec<Condition> {
    let properties = &plugin.description.properties;
    let mut all = Vec::new();
    for (index, property) in properties.iter().enumerate() {
        for title in &property.sometimes {
            let info = SometimesInfo { property: &property.id, title: plain(title), is_declared: true };
            all.push(Condition { info, test: Test::Declared(index, title) });
        }
    }
    for (property, need) in needs(plugin) {
        let (title, json) = match need {
            Need::Field(field) => (format!("the field “{field}” exists"), quoted(&field) + ":"),
            Need::Watched(field) => (format!("watch passes on the field “{field}”"), quoted(&field) + ":"),
            Need::Value { field, json } => {
                (format!("some node's {field} is “{}”", json.trim_matches('"')), format!("{}:{json}", quoted(&field)))
            }
        };
        let info = SometimesInfo { property, title: plain(&title), is_declared: false };
        all.push(Condition { info, test: Test::Occurs(json) });
    }
    all.truncate(CONDITIONS_MAX);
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
    }
}
