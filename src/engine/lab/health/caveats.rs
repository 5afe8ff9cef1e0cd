//! What a protocol's assessment leaves out, because only the lab knows it: a violated invariant, lossy links, filters
//! on messages, and nodes that have left. None changes the status, but a cluster with a violation, with loss or with a
//! filter is not plainly called working.

use crate::info::PropertyKind;
use crate::lab::actions::on_link;
use crate::model::Presentation;
use crate::network::{Options, Trap, Treatment};
use crate::node::{NodeId, ParamSet};
use crate::timeline::Cursor;
use crate::view::{Assessment, HealthStatus, list_of};
use crate::world::{Status, World};

/// More nodes than this are counted, not named.
const NAMED_MAX: usize = 5;

/// The title of the first invariant that is violated.
pub(super) fn violated<P: Presentation>(here: &Cursor<P>) -> Option<&'static str> {
    here.properties().find(|(it, status)| it.kind == PropertyKind::Safety && status.is_broken).map(|(it, _)| it.title)
}

/// Adds the caveats to an assessment, and returns its label.
pub(super) fn add<P: Presentation>(assessment: &mut Assessment, here: &Cursor<P>) -> &'static str {
    let is_working = assessment.status == HealthStatus::Working;
    let mut label = assessment.status.title();
    let mut sentences = vec![std::mem::take(&mut assessment.why)];
    if assessment.status.needs_repair() {
        sentences.extend(departures(here.world()));
    }
    if let Some(loss) = loss(here.world()) {
        sentences.push(loss);
        if is_working {
            label = "Working, with loss";
        }
    }
    match filtering(here.world()) {
        Some(filtering) if assessment.status.needs_repair() => sentences.push(filtering),
        // The protocol has assumed that messages arrive, and only it knows whether it can do without these.
        Some(filtering) => {
            label = "Uncertain";
            "Requests may not get through".clone_into(&mut assessment.headline);
            sentences[0] = filtering;
        }
        None => {}
    }
    if let Some(title) = violated(here) {
        let violation = format!("“{title}” is violated");
        if is_working {
            label = "Unsafe";
            let headline = std::mem::replace(&mut assessment.headline, violation);
            if is_filtered(here.world()) {
                sentences.push("A request may fail or get a wrong result".to_owned());
            } else {
                sentences[0] = format!("{headline}, but a request may fail or get a wrong result");
            }
        } else {
            sentences.push(violation);
        }
    }
    assessment.why = sentences.join(". ");
    label
}

/// The traps that keep every message of a kind from arriving, or from arriving in time.
fn filters<P: Presentation>(world: &World<P>) -> impl Iterator<Item = &Trap<P::Message>> {
    world.network().traps().iter().filter(|trap| trap.nth.is_none() && trap.what != Treatment::Duplicate)
}

/// Whether a filter stands. Nothing can then be promised, not even after a repair.
pub(super) fn is_filtered<P: Presentation>(world: &World<P>) -> bool {
    filters(world).next().is_some()
}

fn filtering<P: Presentation>(world: &World<P>) -> Option<String> {
    let clause = |trap: &Trap<P::Message>| {
        let verb = if trap.what == Treatment::Drop { "drops" } else { "delays" };
        format!("{verb} every {}{}", trap.kind.word, on_link((trap.from, trap.to), world.roster()))
    };
    let clauses: Vec<String> = filters(world).map(clause).collect();
    (!clauses.is_empty()).then(|| format!("The network {}", list_of(&clauses)))
}

fn departures<P: Presentation>(world: &World<P>) -> Option<String> {
    let left = world.machines().filter(|(_, machine)| machine.status() == Status::Left);
    let names = world.roster().sorted_names(left.map(|(node, _)| node));
    match names.len() {
        0 => None,
        1 => Some(format!("{} has left", list_of(&names))),
        2..=NAMED_MAX => Some(format!("{} have left", list_of(&names))),
        count => Some(format!("{count} nodes have left")),
    }
}

/// The loss of the whole network, or else that of the worst link between running nodes.
fn loss<P: Presentation>(world: &World<P>) -> Option<String> {
    let network = world.network();
    let runs = |node: NodeId| world.machine(node).is_some_and(|machine| machine.status() == Status::Running);
    let mut links: Vec<(NodeId, NodeId)> = network.own_options().map(|(link, _)| link).collect();
    links.retain(|&(from, to)| {
        runs(from) && runs(to) && network.is_up(from, to) && network.options_on((from, to)).loss > network.options.loss
    });
    let common = (network.options.loss > 0).then(|| share(&network.options));
    let Some(&(from, to)) = links.iter().max_by_key(|link| network.options_on(**link).loss) else {
        return Some(format!("The network loses {} of all messages", common?));
    };
    let worst = share(&network.options_on((from, to)));
    let roster = world.roster();
    Some(match (common, links.len()) {
        (Some(common), _) => format!("The network loses {common} of all messages, and up to {worst} on some links"),
        (None, 1) => {
            format!("The link from {} to {} loses {worst} of its messages", roster.name(from), roster.name(to))
        }
        (None, _) => format!("Some links lose up to {worst} of their messages"),
    })
}

/// The loss as a script writes it: `2%`.
fn share(options: &Options) -> String {
    options.infos().into_iter().find(|info| info.id == "loss").map(|info| info.value).unwrap_or_default()
}
