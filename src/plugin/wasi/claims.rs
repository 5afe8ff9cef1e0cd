//! Invariants that the lab checks for a program: its nodes claim values for keys, and must never disagree.

use std::sync::Arc;

use consensus_lab_api::collections::SortedMap;
use consensus_lab_api::node::{ClusterView, Finding, NodeId, fingerprint_of};
use serde::{Deserialize, Serialize};

use crate::description::{Description, NOTE_KINDS};
use crate::failure::Failure;
use crate::protocol::{Plugged, unknown};
use crate::text::plain;
use crate::values::{Name, Note, NoteColumn};

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Claim {
    property: Arc<str>,
    /// Without a key, the claim is a violation by itself.
    key: Option<Arc<str>>,
    value: Option<Arc<str>>,
    /// What follows the node's name in a sentence.
    text: Arc<str>,
    column: Option<Arc<str>>,
}

impl Claim {
    pub fn check(&self, description: &Description) -> Result<(), Failure> {
        if !description.properties.iter().any(|it| it.claimed && *it.id == *self.property) {
            return Err(unknown("claimed property", &self.property));
        }
        let missing = self.column.as_deref().filter(|id| description.columns.iter().all(|it| it.id != *id));
        missing.map_or(Ok(()), |id| Err(unknown("column", id)))
    }
}

/// The claims of a run, each with the number of its node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Ledger {
    /// By the fingerprint of the property and the key.
    first: SortedMap<u64, (u16, Claim)>,
    /// For each violated property, the one or two claims that first did it.
    violations: Vec<Vec<(u16, Claim)>>,
}

impl Ledger {
    fn violation(&self, property: &str) -> Option<&Vec<(u16, Claim)>> {
        self.violations.iter().find(|claims| *claims[0].1.property == *property)
    }

    pub fn record(&mut self, node: NodeId, claim: &Claim) {
        let own = || (node.0, claim.clone());
        let claims = match &claim.key {
            _ if self.violation(&claim.property).is_some() => return,
            None => vec![own()],
            Some(key) => match self.first.get_or_insert_with(fingerprint_of(&(&claim.property, key)), own) {
                (_, first) if first.value == claim.value => return,
                first => vec![first.clone(), own()],
            },
        };
        self.violations.push(claims);
    }

    pub fn judge(&self, cluster: &ClusterView<'_, Plugged>, property: &str) -> Finding<Plugged> {
        let Some(claims) = self.violation(property) else { return Finding::Holds };
        let name = |node: &u16| cluster.roster.name(NodeId(*node));
        let text = match &claims[..] {
            [(one, first), (other, second)] if first.text == second.text => {
                format!("{} and {} both {}", name(one), name(other), first.text)
            }
            _ => {
                claims.iter().map(|(node, it)| format!("{} {}", name(node), it.text)).collect::<Vec<_>>().join(", but ")
            }
        };
        let columns = &cluster.rules.code.description().columns;
        let cell = |(node, claim): &(u16, Claim)| {
            let column = columns.iter().find(|it| claim.column.as_deref().is_none_or(|id| it.id == id))?;
            Some((NodeId(*node), column.id.as_str()))
        };
        let why = Note {
            kind: Name(NOTE_KINDS[0]),
            text: plain(&text),
            has_subject: false,
            importance: None,
            column: NoteColumn(None),
        };
        Finding::Broken { why, cells: claims.iter().filter_map(cell).collect() }
    }
}
