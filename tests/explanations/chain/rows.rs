//! Checks the rows of a failure: each is true of the run, together they violate the property, none can be left out, and
//! the chain mentions no other step of a node. Necessity is not checked for a step that may matter only through the
//! time at which a timer is due.

use consensus_lab::node::{Finding, Importance, NodeId};
use consensus_lab_api::erased::{Erased, Value};
use consensus_lab_api::model::{Model, Presentation};
use consensus_lab_engine::lab::failure_step::{FailureStep, Field, InputKind, StepsKind};
use consensus_lab_engine::lab::words::envelope_text;
use consensus_lab_engine::scenario::showing;
use consensus_lab_sim::network::{Cause, Envelope};
use consensus_lab_sim::timeline::Cursor;
use consensus_lab_sim::world::{Action, Step, World};

use super::Chain;
use crate::history::{Frame, Trigger};
use crate::report::{Check, Report, Verdict};
use crate::run::SEED;
use crate::text::tokens;
use crate::variation::Failure;

/// Of a longer list, only this many rows are left out in turn.
const OMITTED_MAX: usize = 32;

pub fn check(chain: &Chain, report: &mut Report) {
    let explanation = chain.explanation;
    let rows = &explanation.steps;
    report.add(Check::Row, &explanation.headline, list(chain));
    for row in rows {
        report.add(Check::Row, &row.input.text, facts(chain, row).map_err(|why| format!("{why}: {row:?}")));
    }
    let Failure::Property(property) = chain.failure else { return };
    if rows.is_empty() || explanation.steps_kind != StepsKind::Needed {
        return;
    }
    let is_start = |frame: &Frame| matches!(frame.step.action, Action::Spawn { .. });
    let is_played = |frame: &&Frame| is_start(frame) || rows.iter().any(|row| row.frame == frame.number);
    let frames: Vec<&Frame> = chain.after(0).iter().filter(is_played).collect();
    report.add(Check::RowsSuffice, &explanation.headline, violation(chain, &frames, property).map(drop));
    for (place, frame) in frames.iter().enumerate().step_by(frames.len().div_ceil(OMITTED_MAX)) {
        if !is_start(frame) && !explanation.statements.pinned.contains(&frame.number) {
            report.add(Check::RowIsNeeded, &explanation.headline, is_needed(chain, &frames, place, property));
        }
    }
}

fn list(chain: &Chain) -> Verdict {
    let explanation = chain.explanation;
    let rows = &explanation.steps;
    let has_hints =
        Erased::reads_clock(chain.history.world(0).rules()) && chain.run.info().note_kinds.contains(&"Hint");
    ensure!(rows.is_empty() == has_hints, "it has {} rows", rows.len());
    let described = explanation.statements.lines.iter().flat_map(|line| line.steps());
    for step in described.filter(|step| !has_hints && step.node.is_some()) {
        let is_scripted = chain.history.frame(step.frame)?.step.action.intervention(0).is_some();
        ensure!(is_scripted || rows.iter().any(|row| row.frame == step.frame), "frame {} has no row", step.frame);
    }
    ensure!(rows.is_sorted_by(|one, next| one.frame < next.frame), "the rows are out of order");
    let ends_with_failure = rows.last().is_none_or(|row| row.frame == explanation.frame);
    ensure!(ends_with_failure || explanation.steps_kind == StepsKind::Liveness, "the failure has no row");
    Ok(())
}

fn facts(chain: &Chain, row: &FailureStep) -> Verdict {
    let history = chain.history;
    let frame = history.frame(row.frame)?;
    let (step, input) = (&frame.step, &row.input);
    ensure!(step.at_ms as f64 == row.time_ms, "it is at {} ms", step.at_ms);
    let is_its_input = match frame.trigger() {
        Trigger::Message { kind, from } => input.name == kind && input.from == history.name(from),
        Trigger::Timer(timer) => input.name == Erased::timer_word(&timer, frame.world.roster()),
        Trigger::Request(_) => input.kind == InputKind::Request,
        Trigger::None => matches!(input.kind, InputKind::Fault | InputKind::Other),
    };
    ensure!(is_its_input, "it handles {:?}", frame.trigger());
    ensure!(input.sent_frame == frame.received().map(|it| it.sent_frame as usize), "another step sent its message");
    let listed = frame.received().map(|it| envelope_text::<Erased>(it, frame.world.roster())).unwrap_or_default();
    ensure!(input.fields.iter().all(|field| has_field(&listed, field)), "its message is {listed}");
    let Some(node) = step.node else { return Ok(()) };
    ensure!(row.node == history.name(node), "it is a step of {}", history.name(node));
    ensure!(row.replies.len() == step.replies.len(), "it has {} answers", step.replies.len());

    let sent: Vec<_> = frame.sent().into_iter().map(|(kind, to)| (kind, frame.world.roster().name(to))).collect();
    let said: Vec<_> = row.messages.iter().flat_map(|it| it.to.iter().map(|to| (it.kind, to.as_str()))).collect();
    let is_said = |it: &(&str, &str)| it.0 == "accept" || said.contains(it);
    ensure!(said.iter().all(|it| sent.contains(it)) && sent.iter().all(is_said), "it sends {sent:?}");
    for (index, column) in chain.run.info().columns.iter().enumerate() {
        let was = (0..row.frame).rev().find_map(|number| history.cell(number, node, index));
        let texts = was.zip(history.cell(row.frame, node, index)).map(|(was, now)| (was.text, now.text));
        let found = texts.filter(|(was, now)| was != now);
        let said = row.changes.iter().find(|it| it.column == column.id).map(|it| (it.before.clone(), it.after.clone()));
        let is_keyed = said
            .as_ref()
            .zip(found.as_ref())
            .is_some_and(|(said, found)| adds_only_keys(&said.0, &found.0) && adds_only_keys(&said.1, &found.1));
        ensure!(
            said == found || is_keyed || (column.is_detail && said.is_none()),
            "{} has the change {found:?}",
            column.id
        );
    }
    let alike = chain.after(0).iter().filter(|it| it.step.node == step.node && it.trigger() == frame.trigger());
    ensure!(row.repeats == 0 || row.repeats < alike.count(), "it does not repeat so often");
    Ok(())
}

/// Compares with the message as the page lists it, such as `tag: [1, b], value: x`, apart from punctuation.
fn has_field(listed: &str, Field { name, value }: &Field) -> bool {
    let [listed, field] = [listed, &format!("{name} {value}")].map(|text| text.replace("null", "none"));
    let field = tokens(&field);
    field.is_empty() || tokens(&listed).windows(field.len()).any(|part| part == field)
}

fn is_needed(chain: &Chain, frames: &[&Frame], place: usize, property: usize) -> Verdict {
    let omitted = frames[place];
    let Ok(end) = violation(chain, &[&frames[..place], &frames[place + 1..]].concat(), property) else { return Ok(()) };
    let world = end.world();
    let link = |frame: &Frame| frame.received().map(|it| (it.from, it.to));
    let is_ahead = link(omitted).is_some() && frames[place + 1..].iter().any(|later| link(later) == link(omitted));
    if is_ahead && world.system_model().has_ordered_links {
        return Ok(());
    }
    let sets_timer = matches!(omitted.step.action, Action::Clock { .. })
        || !chain.history.world(omitted.number - 1).timers().eq(omitted.world.timers());
    let is_measured =
        frames.iter().flat_map(|it| it.world.timers()).any(|it| Erased::is_measured(world.rules(), &it.3));
    let may_expire = world.timers().any(|(_, _, node, timer)| {
        let mut later = end.clone();
        later.take(world.now_ms(), Action::Fire { node, timer }).is_ok() && !later.statuses()[property].is_broken
    });
    ensure!(
        world.now_ms() > 0 && sets_timer && (is_measured || may_expire),
        "it fails without frame {}",
        omitted.number
    );
    Ok(())
}

/// Takes only these steps. Each has to act as in the run, and the last to violate the property as it does there.
fn violation(chain: &Chain, frames: &[&Frame], property: usize) -> Result<Cursor<Erased>, String> {
    let scenario = &chain.run.scenario;
    let mut here =
        Cursor::<Erased>::begin(scenario.beginning(scenario.seed.unwrap_or(SEED)).expect("the script is valid"));
    let mut sent: Vec<(u64, Envelope<Value>)> = Vec::new();
    for frame in frames {
        let (number, original) = (frame.number, &frame.step);
        let mut world = here.world().clone();
        let mut action = original.action.clone();
        if let Action::Deliver { envelope }
        | Action::Drop { envelope }
        | Action::Duplicate { envelope }
        | Action::Delay { envelope, .. } = &mut action
        {
            let wanted = original.envelope.as_ref().expect("the action has a message");
            let found = sent.iter().find(|(by, it)| {
                *by == wanted.sent_frame && (it.to, it.over, &it.content) == (wanted.to, wanted.over, &wanted.content)
            });
            *envelope = world.put_envelope(&found.ok_or(format!("the message of frame {number} is not sent"))?.1);
        }
        let step = world.apply(original.at_ms, action).map_err(|error| format!("frame {number}: {error}"))?;
        let is_alike =
            (step.node, step.is_cut_short, &step.replies) == (original.node, original.is_cut_short, &original.replies);
        ensure!(is_alike && notes(&step) == notes(original), "frame {number} acts differently");
        if let Some(node) = step.node.filter(|_| step.event.is_some()) {
            let expected = changed(chain, [chain.history.world(number - 1), &frame.world], node, property);
            ensure!(
                changed(chain, [here.world(), &world], node, property) == expected,
                "frame {number} changes other cells"
            );
        }
        let unlucky = step.lost.iter().filter(|(_, cause)| *cause == Cause::Random).map(|(it, _)| it.clone());
        sent.extend(world.take_envelopes().into_iter().chain(unlucky).map(|it| (original.frame, it)));
        here.adopt(world, step);
        let is_early = here.statuses()[property].is_broken && !frame.properties[property].is_broken;
        ensure!(!is_early, "it fails already at frame {number}");
    }
    let reason = |finding: &Finding<Erased>| match finding {
        Finding::Broken { why, cells } => Some(
            Erased::narrate(why, None, here.world().roster())
                .sentence(cells.first().map_or(NodeId(0), |it| it.0), here.world().roster()),
        ),
        _ => None,
    };
    let found = reason(&here.statuses()[property].finding);
    ensure!(found == reason(finding(chain, property)), "the rows lead to {found:?}");
    Ok(here)
}

fn finding<'a>(chain: &Chain<'a>, property: usize) -> &'a Finding<Erased> {
    &chain.history.frame(chain.explanation.frame).expect("a step leads to the failure").properties[property].finding
}

fn notes(step: &Step<Erased>) -> Vec<&Value> {
    step.notes.iter().filter(|note| Erased::importance(note).is_none_or(|it| it > Importance::Routine)).collect()
}

/// The columns in which a node differs between two worlds, apart from hidden ones that the property does not mark.
fn changed(chain: &Chain, worlds: [&World<Erased>; 2], node: NodeId, property: usize) -> Vec<usize> {
    let is_marked =
        |id| matches!(finding(chain, property), Finding::Broken { cells, .. } if cells.iter().any(|it| it.1 == id));
    let differs = |index: &usize| {
        let [was, now] = worlds.map(|world| showing(world, node).map(|view| Erased::cell(&view, *index).text));
        was != now
    };
    let columns = &chain.run.info().columns;
    (0..columns.len())
        .filter(|index| !columns[*index].is_detail || is_marked(columns[*index].id))
        .filter(differs)
        .collect()
}

/// Whether a row has exactly the values of a cell, in their order, with keys before some: `{id:1,ttl:8}` for `(1,8)`.
fn adds_only_keys(row: &str, cell: &str) -> bool {
    let words = |text: &str| -> Vec<String> {
        let spaced = text.replace(':', ": ");
        spaced.split(['(', ')', '{', '}', ',', ' ']).filter(|word| !word.is_empty()).map(str::to_owned).collect()
    };
    let mut wanted = words(cell).into_iter().peekable();
    let is_explained = words(row).iter().all(|word| wanted.next_if_eq(word).is_some() || word.ends_with(':'));
    row == cell || (row.contains('{') && is_explained && wanted.next().is_none())
}
