//! Adds what only a plug-in's source can tell: the lines of each step, and the fields that the violated property reads.

use super::Fuel;
use super::failure::Failure;
use super::record::Past;
use super::step::{ColumnRead, FailureStep, FieldValue, SourceLine, StepChange};
use super::witness;
use crate::erased::Erased;
use crate::model::{Model, Presentation};
use crate::node::{NodeId, Observation};
use crate::scenario::showing;
use crate::timeline::{Position, Timeline};
use crate::view::{ColumnInfo, NodeView};
use crate::world::World;
use consensus_lab_api::inspector::{FieldRead, Inspector, TracedLine};

/// A traced step takes about as long as this many plain ones.
const TRACE_COST: usize = 20;

/// A field that the property reads.
struct Field<'a> {
    read: FieldRead,
    column: Option<&'a ColumnInfo>,
    /// Its text at each running node after each step, unless the table shows it.
    values: Vec<FieldValue>,
}

impl Field<'_> {
    fn id(&self) -> String {
        self.column.map_or_else(|| format!("state.{}", self.read.field), |column| column.id.to_owned())
    }

    fn title(&self) -> String {
        self.column.map_or(self.read.title.as_str(), |column| column.title).to_owned()
    }

    fn is_hidden(&self) -> bool {
        self.column.is_none_or(|column| column.is_detail)
    }

    fn text(&self, inspector: &mut dyn Inspector, world: &World<Erased>, node: NodeId) -> Option<String> {
        let view = showing(world, node)?;
        match self.read.column {
            Some(column) => Some(Erased::cell(&view, column).text),
            None => field_text(inspector, &view, &self.read.field),
        }
    }

    fn add_values(&mut self, inspector: &mut dyn Inspector, world: &World<Erased>, frame: usize) {
        for node in world.roster().ids() {
            if let Some(text) = self.text(inspector, world, node) {
                self.values.push(FieldValue { frame, node: world.roster().name(node).to_owned(), text });
            }
        }
    }

    /// How a step has changed it, given its text before that step.
    fn change(&self, step: &FailureStep, before: String) -> Option<StepChange> {
        let after = self.values.iter().rfind(|it| it.node == step.node).filter(|it| it.frame == step.frame)?;
        let (column, title, after) = (self.id(), self.title(), after.text.clone());
        let is_new = before != after && step.changes.iter().all(|change| change.column != column);
        is_new.then_some(StepChange { column, title, before, after, is_violating: false, cell: None })
    }
}

fn field_text(inspector: &mut dyn Inspector, view: &NodeView<'_, Erased>, field: &str) -> Option<String> {
    let mut seen = Erased::new_observer(view.rules);
    let mut observe = || Erased::observe(&mut seen, Observation::State { node: view.me, state: view.state });
    inspector.field_text(field, &mut observe)
}

/// A cell writes a nested object without its keys. This adds them to a step's changes, and adds the changes that only
/// they show, given the node before and after the step.
fn add_keys(step: &mut FailureStep, inspector: &mut dyn Inspector, views: [NodeView<'_, Erased>; 2]) {
    for (index, column) in Erased::info(views[0].rules).columns.iter().enumerate() {
        let change = step.changes.iter_mut().find(|change| change.column == column.id);
        if change.is_none() && (column.is_detail || !Erased::cell(&views[1], index).text.contains(['(', ':'])) {
            continue;
        }
        let [before, after] =
            views.each_ref().map(|view| inspector.keyed_text(index, &mut || _ = Erased::cell(view, index)));
        if let Some(change) = change {
            if let Some(before) = before {
                change.before = before;
            }
            change.cell = after.map(|after| std::mem::replace(&mut change.after, after));
        } else if let Some((before, after)) = before.zip(after).filter(|(before, after)| before != after) {
            let (column, title) = (format!("state.{}", column.id), column.title.to_owned());
            step.changes.push(StepChange { column, title, before, after, is_violating: false, cell: None });
        }
    }
}

/// Fills the lines of these steps, and adds their changes of fields that the property reads and the table hides. Returns
/// all that it reads; nothing unless it is a function in JavaScript.
pub(super) async fn annotate(
    steps: &mut [FailureStep],
    timeline: &Timeline<Erased>,
    past: &Past,
    failure: &Failure,
    fuel: &Fuel,
) -> Vec<ColumnRead> {
    let Some(mut inspector) = failure.info.loaded.as_ref().and_then(|loaded| loaded.inspector()) else {
        return Vec::new();
    };
    let inspector = &mut *inspector;
    let mut fields = read_fields(inspector, past, failure);
    let mut here = timeline.cursor(Position { frame: 0, ..timeline.position() }).expect("the current branch exists");
    // The latest world in which each node ran before one of its steps. A restart is compared with that of its crash.
    let mut worlds_before = vec![None; failure.world.roster().len()];
    for step in steps.iter_mut() {
        for _ in 0..TRACE_COST {
            fuel.spend().await;
        }
        timeline.move_cursor(&mut here, step.frame.saturating_sub(1));
        let node = failure.world.roster().find(&step.node);
        if let Some(node) = node.filter(|node| showing(here.world(), *node).is_some()) {
            worlds_before[node.index()] = Some(here.world().clone());
        }
        for TracedLine { line: traced, kind, text } in
            inspector.lines(&mut || timeline.move_cursor(&mut here, step.frame))
        {
            let Some((code, line)) = inspector.origin(traced) else { continue };
            if !step.lines.contains(&line) {
                step.lines.push(line);
            }
            let bundle_line = code.name.is_some().then_some(traced);
            step.source.push(SourceLine { line, kind, text, file: code.name.clone(), bundle_line, code });
        }
        let views =
            |node: NodeId| Some([showing(worlds_before[node.index()].as_ref()?, node)?, showing(here.world(), node)?]);
        if let Some(views) = node.and_then(views) {
            add_keys(step, inspector, views);
        }
        for field in fields.iter_mut().filter(|field| field.is_hidden()) {
            field.add_values(inspector, here.world(), step.frame);
            let before = node.and_then(|node| field.text(inspector, worlds_before[node.index()].as_ref()?, node));
            let change = before.and_then(|before| field.change(step, before));
            step.changes.extend(change);
        }
    }
    let mut reads = Vec::new();
    for mut field in fields {
        if field.column.is_some() {
            field.values.clear();
        } else if steps.iter().all(|step| step.frame != failure.frame) {
            field.add_values(inspector, &failure.world, failure.frame);
        }
        reads.push(ColumnRead {
            column: field.id(),
            title: field.title(),
            nodes: field.read.nodes,
            values: field.values,
        });
    }
    reads
}

fn read_fields<'a>(inspector: &mut dyn Inspector, past: &Past, failure: &'a Failure) -> Vec<Field<'a>> {
    let Some(property) = failure.found.property else { return Vec::new() };
    let world = &failure.world;
    let running: Vec<_> = world.machines().filter_map(|(node, machine)| Some((node, machine.state()?))).collect();
    let reads = inspector.reads(&mut || _ = witness::finding(world, property, &past.observations.replay(), &running));
    let field = |mut read: FieldRead| {
        read.column = read.column.filter(|index| *index < failure.info.columns.len());
        Field { column: read.column.map(|index| &failure.info.columns[index]), read, values: Vec::new() }
    };
    reads.into_iter().map(field).collect()
}
