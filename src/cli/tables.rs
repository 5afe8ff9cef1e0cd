//! Text tables: the tables that a script writes, and the key frames and the notes of a run.

use std::io::{self, Write};

use consensus_lab_api::info::ProtocolInfo;
use consensus_lab_api::node::write_duration_ms;
use consensus_lab_api::view::Row;
use consensus_lab_engine::lab::card::{CardSource, TableCard, table_card};
use consensus_lab_engine::lab::figure::Cards;
use consensus_lab_engine::lab::transcript::{self, Difference, SheetChange, Transcript};
use consensus_lab_engine::lab::{Lab, Limits, Progress};
use consensus_lab_engine::scenario::{Diagnostic, Scenario};
use unicode_width::UnicodeWidthStr;

use super::explanation::frame_label;
use super::output::write_styled;
use super::table_layout::{Candidate, Layout, Screen, TextCell};

/// The most key frames that are printed of one run.
pub const TABLES_MAX: usize = 2_000;
/// The most notes and answers that are printed of one run.
const NOTES_MAX: usize = 20_000;
/// A column that a headline is about comes after the protocol's fourth; see [`rank`].
const HEADLINE_RANK: u32 = 45;

/// The tables that a script writes, with the columns and the text of their cards.
pub fn written(lab: &mut dyn Lab, end_ms: u64, start_frame: usize, layout: &Layout) -> Result<String, Diagnostic> {
    while lab.run(Limits { until_ms: end_ms, events_max: usize::MAX })? == Progress::Behind {}
    let (tables, columns) = (lab.written_tables()?, lab.setup().columns);
    let card = |index| table_card(lab, CardSource::Written(&tables, index), &[], None);
    let cards: Vec<TableCard> = (0..tables.len()).map(card).collect();
    let chosen = layout.chosen(&Vec::from_iter(columns.iter().map(|column| column.id)))?;
    let screen = layout.screen();
    let mut text = String::new();
    for (card, own) in cards.iter().zip(Cards::new("", &cards).columns()) {
        lab.seek(card.frame, None)?;
        // The first table would mark every cell.
        let rows = lab.frame(Some(if card.since == 0 { card.frame } else { card.since })).rows;
        let rows: Vec<Row> = card.sides.concat().into_iter().filter_map(|row| rows.get(row).cloned()).collect();
        let candidate = |index: &usize| {
            let column = &columns[*index];
            Candidate { index: *index, id: column.id, title: column.title, rank: 0, width: 0 }
        };
        let shown: Vec<Candidate<'_>> = chosen.as_ref().unwrap_or(&own).iter().map(candidate).collect();
        let badge = card.badge.as_ref().map(|badge| format!("  {}", badge.text)).unwrap_or_default();
        text += &screen.paragraph(&format!("{}  {}{badge}", frame_label(card.frame, start_frame), card.when));
        text.extend(
            [card.headline.as_str()].into_iter().chain(card.paragraphs_and_notes()).map(|line| screen.paragraph(line)),
        );
        text.extend(card.faults().iter().map(|fault| screen.paragraph(&format!("{fault}."))));
        text += &state_table(&rows, &Vec::from_iter(&shown), screen);
        let lines = [card.messages_line(), card.requests_line()];
        text.extend(lines.iter().filter(|line| !line.is_empty()).map(|line| screen.paragraph(line)));
        text.push('\n');
    }
    Ok(text)
}

/// Writes the state table of each key frame, followed by the changed rows of the protocol's sheets. The inner error is
/// that of a scenario that cannot be shown.
pub fn write_key_frames(
    scenario: &Scenario,
    seed: u64,
    start_frame: usize,
    layout: &Layout,
    out: &mut dyn Write,
) -> io::Result<Result<(), Diagnostic>> {
    let prepared = Transcript::new(scenario, seed, TABLES_MAX, true).and_then(|mut transcript| {
        let columns = choose_columns(scenario, &mut transcript, layout)?;
        Ok((transcript, columns))
    });
    let (transcript, (columns, left_out)) = match prepared {
        Ok(prepared) => prepared,
        Err(error) => return Ok(Err(error)),
    };
    let (columns, screen, omitted) = (Vec::from_iter(&columns), layout.screen(), transcript.omitted);
    for (key, emphasis) in transcript {
        let (place, time) = (frame_label(key.frame, start_frame), write_duration_ms(key.at_ms));
        let mut text = format!("{place}  {time}  {}\n{}", key.mark, screen.paragraph(&key.sentence));
        text.extend(emphasis.health.iter().map(|health| screen.paragraph(health)));
        text.extend(emphasis.faults.iter().map(|fault| screen.paragraph(&format!("{fault}."))));
        text += &table_with_excerpts(&key.rows, &columns, screen, &emphasis.differences);
        text.push('\n');
        text.extend(key.sheets.iter().map(|sheet| changed_rows(sheet, screen) + "\n"));
        write_styled(out, &text)?;
    }
    if omitted > 0 {
        writeln!(out, "… and {omitted} more tables\n")?;
    }
    write_styled(out, &left_out).map(Ok)
}

/// What the cells of a column hold, over all key frames.
#[derive(Clone, Copy, Default)]
struct Usage {
    width: usize,
    has_failed: bool,
    /// A column that is always empty would only make the table wider.
    has_text: bool,
}

/// The columns of all tables, and a line about those that are left out. Unless they are named, that takes a pass over the run.
fn choose_columns(
    scenario: &Scenario,
    transcript: &mut Transcript<'_>,
    layout: &Layout,
) -> Result<(Vec<Candidate<'static>>, String), Diagnostic> {
    let info = scenario.info()?;
    let mut usages = vec![Usage::default(); info.columns.len()];
    let mut names_width = 0;
    if layout.named(&Vec::from_iter(info.columns.iter().map(|column| column.id)))?.is_none() {
        transcript.preview_rows(&mut |rows| {
            names_width = names_width.max(name_width(&Vec::from_iter(rows)));
            for row in rows {
                for (usage, cell) in usages.iter_mut().zip(&row.cells) {
                    usage.width = usage.width.max(cell.text.width());
                    usage.has_failed |= cell.is_failed;
                    usage.has_text |= !["", "–"].contains(&cell.text.as_str());
                }
            }
        });
    }
    // Ranks matter only where the columns have to fit.
    let in_headlines = if layout.screen().width.is_some() { transcript.headline_columns() } else { Vec::new() };
    let is_expected = |id: &str| scenario.expectations.iter().any(|line| line.text.split(' ').any(|word| word == id));
    let candidates = info.columns.iter().zip(&usages).enumerate().map(|(index, (column, usage))| {
        let rank = rank(info, index, usage.has_failed, is_expected(column.id));
        let rank = if in_headlines.contains(&column.id) { rank.min(HEADLINE_RANK) } else { rank };
        Candidate { index, id: column.id, title: column.title, rank, width: usage.width }
    });
    let candidates: Vec<Candidate<'static>> = candidates.collect();
    let (chosen, left_out) = layout.choose(&candidates, |column| usages[column.index].has_text, names_width)?;
    Ok((chosen.iter().map(|column| candidates[column.index]).collect(), left_out))
}

/// The importance of a column, in tenths of the protocol's ranks. As in the page, a column with a failed cell comes
/// after the first, and one that the script asserts after the second. Unranked columns follow, and details come last.
fn rank(info: &ProtocolInfo, index: usize, has_failed: bool, is_expected: bool) -> u32 {
    let column = &info.columns[index];
    let style = info.appearance.columns.iter().find(|style| style.id == column.id && style.rank > 0);
    let own = style.map_or(if column.is_detail { 4_000 } else { 3_000 }, |style| 10 * u32::from(style.rank));
    own.min(if has_failed {
        15
    } else if is_expected {
        25
    } else {
        u32::MAX
    })
}

/// The width of the longest text in a column.
pub fn text_width(rows: &[&Row], index: usize) -> usize {
    rows.iter().filter_map(|row| row.cells.get(index)).map(|cell| cell.text.width()).max().unwrap_or(0)
}

/// The width of the longest name with its status.
pub fn name_width(rows: &[&Row]) -> usize {
    let status = |row: &Row| if row.status == "running" { 0 } else { row.status.len() + " ()".len() };
    rows.iter().map(|row| row.name.width() + status(row)).max().unwrap_or(0)
}

/// One line for each note and each answer.
pub fn notes(scenario: &Scenario, seed: u64) -> Result<String, Diagnostic> {
    let notes = transcript::notes(scenario, seed, NOTES_MAX + 1)?.into_iter();
    let lines =
        notes.map(|note| [note.frame.to_string(), write_duration_ms(note.at_ms), note.node, note.kind, note.text]);
    let mut lines: Vec<Vec<TextCell>> = lines.map(|line| line.map(TextCell::from).to_vec()).collect();
    if let Some(line) = lines.get_mut(NOTES_MAX) {
        *line = vec!["… and so on".into()];
    }
    Ok(Screen::default().aligned(&lines, &[]))
}

/// One row per node.
pub fn state_table(rows: &[Row], columns: &[&Candidate<'_>], screen: Screen) -> String {
    table_with_excerpts(rows, columns, screen, &[])
}

/// A sequence that is too long to be shown whole begins where the rows differ.
fn table_with_excerpts(rows: &[Row], columns: &[&Candidate<'_>], screen: Screen, differences: &[Difference]) -> String {
    let heading = std::iter::once("").chain(columns.iter().map(|column| column.title)).map(TextCell::from);
    let mut table: Vec<Vec<TextCell>> = rows.iter().map(|row| row_of(row, columns, screen)).collect();
    for difference in differences {
        let Some(place) = columns.iter().position(|column| column.index == difference.column) else { continue };
        for (cells, excerpt) in table.iter_mut().zip(&difference.excerpts) {
            cells[place + 1].set_excerpt(excerpt.as_deref());
        }
    }
    table.insert(0, heading.collect());
    screen.headed(&table, 1)
}

/// The rows of a sheet that are new (+), gone (-) or changed, below the sheet's title.
fn changed_rows(SheetChange { title, columns, listing }: &SheetChange, screen: Screen) -> String {
    /// The node, the sign and the sheet's first column identify a row.
    const KEYS: usize = 3;
    // In a terminal the title has its own line, so that it takes no room from the columns.
    let title = format!("{title}:");
    let (above, corner) =
        if screen.width.is_some() { (screen.paragraph(&title), String::new()) } else { (String::new(), title) };
    let heading = [corner, String::new()].into_iter().chain(columns.iter().cloned());
    let mut table = vec![heading.map(TextCell::from).collect::<Vec<_>>()];
    for (node, row) in listing.nodes.iter().flat_map(|node| node.rows.iter().map(move |row| (node, row))) {
        let sign = match row.turn {
            "new" => "+",
            "gone" => "-",
            _ if row.cells.iter().any(|cell| cell.is_changed) => "",
            _ => continue,
        };
        table.push([(&node.name).into(), sign.into()].into_iter().chain(row.cells.iter().map(TextCell::of)).collect());
    }
    above + &screen.headed(&table, KEYS)
}

/// A node's row: its name, its status unless it is running, and its cells.
fn row_of(row: &Row, columns: &[&Candidate<'_>], screen: Screen) -> Vec<TextCell> {
    let name = match (row.status, row.status_was) {
        ("running", "" | "absent") => row.name.clone(),
        ("running", _) if screen.width.is_some() => row.name.clone(),
        (status, was) if was.is_empty() || screen.width.is_some() => format!("{} ({status})", row.name),
        (status, was) => format!("{} ({was} → {status})", row.name),
    };
    let cell = |column: &&Candidate<'_>| row.cells.get(column.index).map(TextCell::of).unwrap_or_default();
    std::iter::once(name.into()).chain(columns.iter().map(cell)).collect()
}
