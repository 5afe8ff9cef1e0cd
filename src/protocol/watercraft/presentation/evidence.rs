//! What a copy of the register shows of a client's set, for the line of requests on a table.

use std::sync::Arc;

use crate::message::Request;
use crate::note::Note;
use crate::state::State;
use crate::versions::history::{ChangeId, Value};
use crate::view::{Evidence, Receipt, RequestInfo};

/// The change that a node has made for a set.
struct Submitted {
    key: String,
    id: ChangeId,
}

/// `state` is that of a node which has accepted the request, and gives versions to its values.
pub fn request_info(request: &Request, state: Option<&State>) -> Option<RequestInfo> {
    Some(match request {
        Request::Set { key, value } => {
            let mut info = RequestInfo::new(format!("{key}={value}"), "stored");
            if let Some(id) = state.and_then(|state| state.client.latest_set(value, state.register.values_of(key))) {
                info.receipt = Some(Arc::new(Submitted { key: key.clone(), id }));
            }
            info
        }
        Request::Send { text } | Request::SendTo { text, .. } => RequestInfo::new(format!("“{text}”"), "sent"),
        Request::Delete { key } => RequestInfo::new(key.clone(), "deleted"),
        _ => return None,
    })
}

/// A value that a host covers by a later set has had its turn. One that is covered when two copies merge is lost.
pub fn evidence(receipt: &Receipt, state: &State, notes: &[&Note]) -> Evidence {
    let Some(Submitted { key, id }) = receipt.downcast_ref() else { return Evidence::Absent };
    let values = state.register.values_of(key);
    let Some((own, top)) = values.iter().find(|value| value.id == *id).zip(values.last()) else {
        return if state.register.includes(id) { Evidence::Settled } else { Evidence::Absent };
    };
    if top.text == own.text {
        return Evidence::Applied;
    }
    if notes.iter().any(|note| matches!(note, Note::SetsKey { key: set, .. } if set == key)) {
        return Evidence::Settled;
    }
    let reason = if top.version > own.version {
        ", which has the higher version"
    } else if writer_name(top) < writer_name(own) {
        ", whose writer’s name comes first"
    } else {
        ""
    };
    Evidence::Displaced(format!("the merge keeps {key}={}{reason}", top.text))
}

fn writer_name(value: &Value) -> Option<&str> {
    value.id.writer.split('.').next()
}
