//! Finds the recoveries of a run. An outage begins with a fault or a repair after which a liveness or availability
//! property does not hold, and ends when it holds again. A fault that no property notices has no recovery.

use crate::info::PropertyKind;
use crate::model::Model;
use crate::node::Finding;
use crate::timeline::Cursor;
use crate::world::{Action, Intervention};

#[derive(Clone)]
struct Outage {
    frame: usize,
    start_ms: u64,
    /// The indices of the properties that stopped holding.
    properties: Vec<usize>,
    end_frame: Option<usize>,
    /// `None` if it has not ended in a recovery.
    took_ms: Option<u64>,
}

/// The outages of one branch, in order. They do not overlap.
#[derive(Default)]
pub struct Outages(Vec<Outage>);

impl Outages {
    /// What was known at `frame`.
    pub fn up_to(&self, frame: usize) -> Self {
        let mut outages = self.0[..self.0.partition_point(|outage| outage.frame <= frame)].to_vec();
        if let Some(last) = outages.last_mut().filter(|last| last.end_frame > Some(frame)) {
            last.end_frame = None;
            last.took_ms = None;
        }
        Self(outages)
    }

    /// The length of the last outage, if the cluster has recovered from it after frame `since` and by `frame`.
    pub fn recovery_ms(&self, since: usize, frame: usize) -> Option<u64> {
        let last = self.0[..self.0.partition_point(|outage| outage.frame <= frame)].last()?;
        last.took_ms.filter(|_| last.end_frame.is_some_and(|end| since < end && end <= frame))
    }

    /// Sees the next frame, and returns whether the cluster recovers at it.
    pub fn see<P: Model>(&mut self, here: &Cursor<P>) -> bool {
        let Some(step) = here.step() else { return false };
        let frame = here.position().frame;
        let intervention = step.action.intervention(0).filter(|it| *it != Intervention::Setting);
        let is_failing = |finding: &Finding<P>| matches!(finding, Finding::Broken { .. });
        if let Some(outage) = self.0.last_mut().filter(|outage| outage.end_frame.is_none()) {
            if !outage.properties.iter().all(|index| matches!(here.standings()[*index].finding, Finding::Holds))
                || here
                    .properties()
                    .any(|(it, status)| it.kind == PropertyKind::Liveness && is_failing(&status.finding))
            {
                return false;
            }
            outage.end_frame = Some(frame);
            // A property also holds once the nodes that it was about are down.
            let is_fault = step.is_cut_short || intervention == Some(Intervention::Fault);
            if !is_fault && step.at_ms > outage.start_ms && here.standings().iter().all(|it| !it.is_broken) {
                outage.took_ms = Some(step.at_ms - outage.start_ms);
            }
            return outage.took_ms.is_some();
        }
        if intervention.is_none() && !step.is_cut_short {
            return false;
        }
        // These also interrupt what is under way, such as a broadcast.
        let interrupts = step.is_cut_short
            || matches!(
                step.action,
                Action::Crash { .. } | Action::Leave { .. } | Action::Cut { .. } | Action::Partition { .. }
            );
        let mut properties = Vec::new();
        for (index, (property, status)) in here.properties().enumerate() {
            let is_hit = status.since_frame == step.frame || (interrupts && property.kind == PropertyKind::Liveness);
            if is_hit && property.kind != PropertyKind::Safety && is_failing(&status.finding) {
                properties.push(index);
            }
        }
        if !properties.is_empty() {
            self.0.push(Outage { frame, start_ms: step.at_ms, properties, end_frame: None, took_ms: None });
        }
        false
    }
}
