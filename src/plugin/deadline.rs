//! The timeout of a plug-in's liveness property, which may depend on the parameters and the size of the cluster.

use consensus_lab_api::node::fingerprint_of;
use serde::Deserialize;

use crate::values::Params;
use crate::wire::{ARRAY, joined, quoted};

/// The answer to `deadline`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct Deadline {
    within_ms: u32,
}

/// The timeout of the property with this index; 0 for an invariant.
pub fn within_ms(params: &Params, index: usize) -> u64 {
    let Some(property) = params.code.description().properties.get(index) else { return 0 };
    let declared_ms = property.within_ms.unwrap_or(0);
    let Some(plugin) = params.code.0.as_ref().filter(|_| property.computes_deadline) else { return declared_ms.into() };
    let computed = plugin.ask::<Deadline>(fingerprint_of(&("deadline", index, params, &params.founders)), || {
        let nodes = joined(ARRAY, params.founders.iter().map(|name| quoted(name)));
        format!(r#"{{"op":"deadline","property":"{}","nodes":{nodes},"params":{}}}"#, property.id, params.json())
    });
    match computed {
        Ok(deadline) => deadline.within_ms.into(),
        Err(failure) => {
            plugin.fail(failure, &format!("the deadline of {} is computed", property.id));
            declared_ms.into()
        }
    }
}
