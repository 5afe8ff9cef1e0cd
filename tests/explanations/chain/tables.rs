//! Checks the tables of an explanation: their order and times, and that the turning point has one at its own step.

use super::Chain;
use crate::report::{Check, Report, Verdict};
use crate::text::{has_no_placeholder, names_all};

pub fn check(chain: &Chain, report: &mut Report) {
    report.add(Check::Tables, &chain.explanation.headline, order(chain).and_then(|()| turning_point(chain)));
    for table in &chain.explanation.tables {
        let caption = format!("{}. {}", table.headline, table.text);
        let world = chain.history.world(table.frame);
        let described = chain.steps().filter(|step| table.since < step.frame && step.frame <= table.frame);
        let names: Vec<&str> = described.filter_map(|step| Some(world.roster().name(step.node?))).collect();
        report.add(Check::Tables, &caption, names_all(&caption, &names));
        report.add(Check::Placeholders, &caption, has_no_placeholder(&caption));
    }
}

fn order(chain: &Chain) -> Verdict {
    let explanation = chain.explanation;
    let tables = &explanation.tables;
    let last = tables.last().map(|table| (table.frame, table.time_ms));
    ensure!(tables.len() <= 3 && last == Some((explanation.frame, explanation.time_ms)), "the last table is {last:?}");
    for pair in tables.windows(2) {
        let (table, next) = (&pair[0], &pair[1]);
        ensure!(table.frame == next.since && table.frame < next.frame, "{next:?} does not follow {table:?}");
        let lasts = chain.history.time_ms(table.frame)..=chain.history.time_ms(table.frame + 1);
        ensure!(lasts.contains(&(table.time_ms as u64)), "frame {} lasts {lasts:?} ms: {table:?}", table.frame);
    }
    Ok(())
}

fn turning_point(chain: &Chain) -> Verdict {
    let explanation = chain.explanation;
    let lines = explanation.chain.iter().filter(|event| event.instead.starts_with("With "));
    let lines: Vec<_> = lines.map(|event| (event.last_frame, &event.instead)).collect();
    let tables = explanation.tables.iter().filter(|table| !table.instead.is_empty());
    let tables: Vec<_> = tables.map(|table| (table.frame, &table.instead)).collect();
    ensure!(lines == tables, "the chain has the turning point {lines:?}, and the tables {tables:?}");
    for (frame, _) in lines {
        ensure!(
            explanation.short_chain.iter().any(|it| it.last_frame == frame),
            "the short chain lacks the turning point"
        );
    }
    Ok(())
}
