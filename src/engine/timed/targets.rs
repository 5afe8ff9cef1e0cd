//! Chooses the nodes for the requests and faults of a random run, if the protocol's nodes play different parts.

use super::template::pick;
use crate::info::ProtocolInfo;
use crate::network::SimRng;
use crate::system_model::{FaultKind, Part};

/// Those of a cluster's nodes whose part is accepted; all of them if the protocol has no parts.
pub fn playing<'a, N>(info: &ProtocolInfo, names: &'a [N], accepts: impl Fn(&Part) -> bool) -> Vec<&'a N> {
    let is_accepted = |position| info.system_model().part_at(position, names.len()).is_none_or(&accepts);
    names.iter().enumerate().filter(|(position, _)| is_accepted(*position)).map(|(_, name)| name).collect()
}

/// The nodes that take a request.
pub fn receivers<'a, N>(info: &ProtocolInfo, names: &'a [N], request: &str) -> Vec<&'a N> {
    playing(info, names, |part| part.takes(request))
}

/// The nodes to which a kind of fault can happen.
pub fn victims<'a, N>(info: &ProtocolInfo, names: &'a [N], kind: FaultKind) -> Vec<&'a N> {
    playing(info, names, |part| !part.excluded.contains(kind))
}

/// A line of a workload. If it is a request to a node that does not take it, it goes to one that does.
pub fn redirected<N: AsRef<str>>(info: &ProtocolInfo, names: &[N], line: &str, rng: &mut SimRng) -> String {
    let receivers = receivers(info, names, line);
    if let Some((request, target)) = line.rsplit_once(' ')
        && names.iter().any(|name| name.as_ref() == target)
        && receivers.iter().all(|name| name.as_ref() != target)
        && let Some(receiver) = pick(rng, &receivers)
    {
        return format!("{request} {}", receiver.as_ref());
    }
    line.to_owned()
}
