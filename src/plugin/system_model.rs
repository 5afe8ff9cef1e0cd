//! Turns what a plug-in declares about faults, links, clocks and parts into its [`SystemModel`].

use consensus_lab_api::system_model::{FaultKind, FaultSet, Part, SystemModel};

use crate::description::{self, Description, Links};
use crate::failure::Failure;
use crate::wire::{ARRAY, joined, quoted};

/// The largest cluster that searches generate.
pub const NODES_MAX: u8 = 16;
/// Parts without declared sizes get a larger cluster only if they need it.
const DEFAULT_NODES_MAX: u8 = 7;
/// The size of a cluster, or of the part without a count, unless `workload.nodes` says otherwise.
const USUAL_NODES: u8 = 3;
/// The faults that happen to one node, which a part can exclude.
const NODE_FAULTS: [FaultKind; 4] = [FaultKind::Crash, FaultKind::Pause, FaultKind::Force, FaultKind::Wipe];

pub fn of(description: &Description) -> Result<SystemModel, Failure> {
    let workload = &description.workload;
    let mut excluded: Vec<FaultKind> =
        workload.excluded_faults.iter().filter_map(|it| FaultKind::find(&it.0)).collect();
    let has_ordered_links = description.links == Links::Ordered;
    if has_ordered_links {
        excluded.push(FaultKind::Duplicate);
    }
    if description.timing.is_some() {
        // A paused node's clock would stand still.
        excluded.push(FaultKind::Pause);
    }
    if workload.lost_disks > 0 && excluded.contains(&FaultKind::Wipe) {
        return Err(Failure::invalid("workload.lostDisks asks for the fault “wipe”, which excludedFaults rules out"));
    }
    let declares_clock = description.timing.as_ref().is_some_and(|timing| timing.clock);
    if declares_clock && description.wasi {
        return Err(Failure::invalid("timing.clock is not for a WASI program, which reads the clock of WASI"));
    }
    if description.parts.iter().filter(|part| part.count.is_none()).count() > 1 {
        return Err(Failure::invalid("parts: only one part may leave out its count, and takes the other nodes"));
    }
    Ok(SystemModel {
        excluded: FaultSet::of(&excluded),
        lost_disks_max: workload.lost_disks,
        has_ordered_links,
        has_timing: description.timing.is_some(),
        has_local_clock: declares_clock || description.has_event_loop,
        // An event loop sets its own clock forward.
        rounds_timers_up: declares_clock,
        parts: description.parts.iter().map(|it| part(description, it)).collect::<Result<_, _>>()?,
    })
}

fn part(description: &Description, declared: &description::Part) -> Result<Part, Failure> {
    let invalid = |message: String| Failure::invalid(format!("parts.{}: {message}", declared.id));
    if declared.count == Some(0) {
        return Err(invalid("count must be at least 1".to_owned()));
    }
    let verbs = || description.requests.iter().map(description::Request::verb);
    if let Some(verb) = declared.requests.iter().find(|verb| verbs().all(|known| known != verb.0)) {
        return Err(invalid(format!("there is no request with the verb “{}”", verb.0)));
    }
    let mut excluded = Vec::new();
    for word in &declared.excluded_faults {
        let kind = FaultKind::find(&word.0).filter(|kind| NODE_FAULTS.contains(kind));
        let expected = || invalid(format!("a part cannot exclude “{}”: expected crash, pause, force or wipe", word.0));
        excluded.push(kind.ok_or_else(expected)?);
    }
    if excluded.contains(&FaultKind::Crash) {
        // Losing its disk stops a node.
        excluded.push(FaultKind::Wipe);
    }
    let lists = |part: &description::Part, verb: &str| part.requests.iter().any(|listed| listed.0 == verb);
    let is_refused = |verb: &&str| !lists(declared, verb) && description.parts.iter().any(|other| lists(other, verb));
    Ok(Part {
        id: declared.id.clone(),
        count: declared.count,
        refused_verbs: verbs().filter(is_refused).map(str::to_owned).collect(),
        excluded: FaultSet::of(&excluded),
    })
}

/// A warning if a cluster of this size is too small for the parts.
pub fn missing_part(description: &Description, size: usize) -> Option<String> {
    let model = &description.model;
    let needed = |part: &Part| usize::from(part.count.unwrap_or(1));
    let short = model.parts.iter().find(|part| size > 0 && positions(model, part, size).len() < needed(part))?;
    let total: usize = model.parts.iter().map(needed).sum();
    Some(format!(
        "Too few nodes play the part “{}”: the parts need {total} nodes, and the cluster has {size}.",
        short.id
    ))
}

/// The positions of a part's nodes in a cluster of this size.
fn positions(model: &SystemModel, part: &Part, size: usize) -> Vec<usize> {
    (0..size).filter(|position| model.part_at(*position, size).is_some_and(|its| its.id == part.id)).collect()
}

/// For a page, as JSON: whether the members are fixed, and the parts of a cluster with these nodes.
pub fn members_json(description: &Description, nodes: &[String]) -> String {
    let model = &description.model;
    let part = |part: &Part| {
        let own =
            joined(ARRAY, positions(model, part, nodes.len()).into_iter().map(|position| quoted(&nodes[position])));
        let verbs = joined(ARRAY, part.refused_verbs.iter().map(|verb| quoted(verb)));
        format!(r#"{{"id":{},"nodes":{own},"refusedVerbs":{verbs}}}"#, quoted(&part.id))
    };
    let is_fixed = description.members == description::Members::Fixed;
    format!(r#"{{"hasFixedMembers":{is_fixed},"parts":{}}}"#, joined(ARRAY, model.parts.iter().map(part)))
}

/// The smallest and the largest cluster, if the workload or the parts decide them.
pub fn cluster_sizes(description: &Description) -> Result<Option<(u8, u8)>, Failure> {
    let declared = description.workload.nodes;
    if description.parts.is_empty() {
        return Ok(declared);
    }
    let counted = description.parts.iter().filter_map(|part| part.count).fold(0, u8::saturating_add);
    let has_rest = description.parts.iter().any(|part| part.count.is_none());
    let needed = counted.saturating_add(has_rest.into());
    match declared {
        _ if needed > NODES_MAX => {
            Err(Failure::invalid(format!("parts: they need {needed} nodes, and a search has at most {NODES_MAX}")))
        }
        Some((min, _)) if min < needed => {
            Err(Failure::invalid(format!("workload.nodes begins at {min}, but the parts need {needed} nodes")))
        }
        Some((_, max)) if max > needed && !has_rest => {
            Err(Failure::invalid(format!("workload.nodes ends at {max}, but the parts have only {needed} nodes")))
        }
        Some(sizes) => Ok(Some(sizes)),
        None => {
            let size = if has_rest { DEFAULT_NODES_MAX.min(counted + USUAL_NODES).max(needed) } else { counted };
            Ok(Some((size, size)))
        }
    }
}

/// The declared size that is nearest to the one that is wanted, by default three.
pub fn nearest_size(description: &Description, wanted: Option<u8>) -> u8 {
    let wanted = wanted.unwrap_or(USUAL_NODES);
    description.workload.nodes.map_or(wanted, |(min, max)| wanted.clamp(min, max))
}

/// A warning for each excluded fault that does not exist.
pub fn warnings(description: &Description) -> impl Iterator<Item = String> {
    let words = description.workload.excluded_faults.iter().map(|word| word.0.as_str());
    // A workload may exclude what a `chaos` line draws, too.
    let can_be_excluded = |kind: FaultKind| FaultSet::ALL.contains(kind) || kind.info().is_random;
    words.filter(move |word| !FaultKind::of_word(word).is_some_and(can_be_excluded)).map(|word| {
        let known: Vec<&str> = FaultSet::ALL.iter().map(FaultKind::word).collect();
        format!("workload.excludedFaults has “{word}”, which excludes nothing: expected {}", known.join(", "))
    })
}
