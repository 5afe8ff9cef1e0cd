//! Refuses to search a plug-in if some of what its workload asks for would silently go untested.
//!
//! A random run leaves out a line that is impossible at its moment, such as a request to a crashed node. A misspelled line
//! would be left out in the same way, every time. And a sequential model holds whatever a request does that it does not know.

use super::schedule::first_word;
use super::sizes::USUAL_NODES_MAX;
use super::template::expand;
use super::workload::{actions_of, draw_nodes, node_names, request_values};
use crate::info::ProtocolInfo;
use crate::network::SimRng;
use crate::node::Roster;
use crate::scenario::{Diagnostic, check_line};

/// How often each template is expanded, to reach its alternatives.
const EXPANSIONS: usize = 16;

/// # Errors
/// A template of the workload or the proof has a line that is invalid even in the largest cluster, or a search would send
/// a request that the plug-in's `linearizable` cannot judge.
pub fn check_workload(info: &ProtocolInfo) -> Result<(), Diagnostic> {
    let Some(plugin) = &info.loaded else { return Ok(()) };
    let mut templates = actions_of(&info.workload, info);
    templates.extend(info.workload.recovery.iter().chain([&info.proof.ask]).map(|it| (*it).to_owned()));
    templates.sort();
    templates.dedup();

    let size = info.workload.nodes.map_or(USUAL_NODES_MAX, |(_, max)| max.max(2));
    let names = node_names(usize::from(size) + usize::from(info.workload.spares));
    let mut roster = Roster::of_names(names.iter().map(String::as_str)).expect("generated names are valid");
    let lines = Vec::from_iter(templates.iter().map(|template| lines_of(template, &names)));
    for name in lines.iter().flatten().filter_map(|line| line.strip_prefix("spawn ")?.split(' ').next()) {
        // A name may be spawned more than once.
        roster.add(name).ok();
    }

    for (template, lines) in templates.iter().zip(&lines) {
        if let Some(error) = lines.iter().find_map(|line| check_line(info, &roster, line).err()) {
            return Err(Diagnostic::plain(format!("Random runs cannot play “{template}”. {}", error.message)));
        }
    }

    let asks = info.search_starts.iter().flat_map(|start| start.asks).copied();
    let sent = Vec::from_iter(lines.iter().flatten().map(String::as_str).chain(asks).map(|line| first_word(line).0));
    match plugin.unjudged_verbs().into_iter().find(|verb| sent.contains(verb)) {
        Some(verb) => Err(Diagnostic::plain(format!(
            "The model of “linearizable” cannot judge “{verb}”. Give it a model of your own, with “apply”. If that request \
             neither changes nor shows a value, add to the model: ignore: ['{verb}']"
        ))),
        None => Ok(()),
    }
}

fn lines_of(template: &str, names: &[String]) -> Vec<String> {
    let rng = &mut SimRng::new(1);
    let values = [request_values(1), draw_nodes(rng, names)].concat();
    let mut lines = Vec::new();
    for _ in 0..EXPANSIONS {
        lines.extend(expand(template, &values, rng).split("; ").map(str::to_owned));
    }
    lines.sort();
    lines.dedup();
    lines
}
