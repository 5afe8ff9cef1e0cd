//! Asks a plug-in how its cluster is. A call that fails is only a warning, because health changes no verdict.

use consensus_lab_api::node::{ClusterView, NodeId, fingerprint_of};
use consensus_lab_api::view::{Assessment, HealthStatus, InFlight};
use serde::Deserialize;

use crate::description::Text;
use crate::protocol::{Plugged, context_field, failure_in, members};
use crate::wire::{ARRAY, OBJECT, joined, quoted};

/// The answer to `health`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Assessed {
    status: HealthStatus,
    headline: Text,
    why: Text,
    lost: Option<Text>,
}

pub fn assess(cluster: &ClusterView<'_, Plugged>, in_flight: InFlight<'_>) -> Option<Assessment> {
    let plugin = cluster.rules.code.0.as_ref().filter(|plugin| plugin.description.has_health)?;
    let clause = |text: &str| text.trim_end_matches('.').to_owned();
    if let Some(note) = failure_in(cluster) {
        return Some(HealthStatus::Unavailable.because("The plug-in has failed", clause(&note.text)));
    }
    let request = request(cluster, in_flight);
    Some(match plugin.ask::<Assessed>(fingerprint_of(&request), || request) {
        Ok(it) => Assessment {
            lost: it.lost.as_ref().map(|lost| clause(&lost.0)),
            ..it.status.because(clause(&it.headline.0), clause(&it.why.0))
        },
        Err(failure) => {
            plugin.warn(format!("health has failed: {failure}"));
            HealthStatus::Unavailable.because("The function health has failed", clause(&failure.to_string()))
        }
    })
}

fn request(cluster: &ClusterView<'_, Plugged>, in_flight: InFlight<'_>) -> String {
    let roster = &*cluster.params.complete(cluster.roster);
    let ctx = context_field("", &members(cluster.params, roster, roster.ids()), cluster.rules, cluster.params);
    let active: Vec<_> = cluster.active().filter(|(node, _)| !cluster.params.is_outsider(roster.name(*node))).collect();
    let nodes = || active.iter().map(|(node, _)| *node);
    let name = |node: NodeId| quoted(roster.name(node));
    let senders = |to| joined(ARRAY, nodes().filter(|from| (cluster.reaches)(*from, to)).map(name));
    let message = |(from, to, kind)| format!(r#"{{"from":{},"to":{},"kind":{}}}"#, name(from), name(to), quoted(kind));
    let scheduled = in_flight();
    format!(
        r#"{{"op":"health",{ctx},"running":{},"states":{},"hears":{},"inFlight":{},"timeouts":{},"history":{}}}"#,
        joined(ARRAY, nodes().map(name)),
        joined(ARRAY, active.iter().map(|(_, state)| state.json.to_string())),
        joined(OBJECT, nodes().map(|node| format!("{}:{}", name(node), senders(node)))),
        joined(ARRAY, scheduled.messages.into_iter().map(message)),
        joined(ARRAY, scheduled.timeouts.into_iter().map(name)),
        cluster.seen.history.as_deref().unwrap_or("null"),
    )
}
