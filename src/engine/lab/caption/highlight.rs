//! The label that heads a table with a fault, a change of health or a violation.

use serde::Serialize;

use super::clock;
use crate::erased::Erased;
use crate::view::HealthStatus;
use crate::world::{Action, Intervention};

/// What sets a table apart from ordinary ones.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Highlight {
    /// Its kind.
    #[cfg_attr(
        feature = "typescript",
        ts(type = "'fault' | 'recovery' | 'loss' | 'violation' | 'unavailable' | 'split'")
    )]
    pub kind: &'static str,
    /// The label, such as `Fault: crash`.
    pub text: String,
    /// How long a recovery took, in milliseconds.
    pub took_ms: Option<f64>,
    /// Whether confirmed data is lost.
    pub is_data_lost: bool,
}

impl Highlight {
    pub(crate) fn fault(name: &str) -> Self {
        Self { kind: "fault", text: format!("Fault: {name}"), took_ms: None, is_data_lost: false }
    }

    pub(crate) fn violation(text: &str) -> Self {
        Self { kind: "violation", text: text.to_owned(), took_ms: None, is_data_lost: false }
    }

    /// The label of a table in which an acknowledged write is lost, given the one that it would have otherwise.
    pub(crate) fn of_loss(other: Option<Self>) -> Self {
        match other {
            Some(violation) if violation.kind == "violation" => violation,
            Some(Self { took_ms: Some(took_ms), .. }) => Self::recovery(took_ms as u64, true),
            _ => Self { kind: "loss", text: "Acknowledged write lost".to_owned(), took_ms: None, is_data_lost: true },
        }
    }

    /// `None` unless the status needs a repair.
    pub(crate) fn of_status(status: HealthStatus) -> Option<Self> {
        let kind = match status {
            HealthStatus::Unavailable => "unavailable",
            HealthStatus::Split => "split",
            HealthStatus::Working | HealthStatus::Recovering => return None,
        };
        Some(Self { kind, text: status.title().to_owned(), took_ms: None, is_data_lost: false })
    }

    pub(crate) fn recovery(took_ms: u64, is_data_lost: bool) -> Self {
        let time = match took_ms {
            0..1_000 => format!("{took_ms} ms"),
            1_000..60_000 => format!("{}.{} s", (took_ms + 50) / 1_000, (took_ms + 50) % 1_000 / 100),
            _ => clock(took_ms),
        };
        let loss = if is_data_lost { ", data lost" } else { "" };
        Self {
            kind: "recovery",
            text: format!("Recovered in {time}{loss}"),
            took_ms: Some(took_ms as f64),
            is_data_lost,
        }
    }

    /// `None` if the action is no fault. `disk_ms` is the latency of the disks that have none of their own.
    pub(super) fn of_action(action: &Action<Erased>, disk_ms: u64) -> Option<Self> {
        let name = action.fault_kind()?.info().heading;
        (action.intervention(disk_ms) == Some(Intervention::Fault)).then(|| Self::fault(name))
    }
}
