//! Writes a figure as HTML, Markdown or SVG. `lab::figure` draws the cards; this adds the explanation of a failure, the
//! verdict and the element around them. Each document ends with a newline.

use std::fmt::Write as _;

use consensus_lab_engine::lab::card::TableCard;
use consensus_lab_engine::lab::figure::{
    CardBody, Cards, Drawing, Section, Snapshot, Style, escape_html, escape_markdown,
};
use consensus_lab_engine::lab::{ChainEvent, Explanation};

use super::super::explanation::{lines_after_rows, rows};
use super::figure::{Capture, Figure};
use super::{FigureOptions, View};

/// The element with a static figure inside, which is shown until the reader asks for the lab, and always in print.
/// It contains no blank line, so it can be embedded in Markdown. `plugin` is a URL, or empty.
pub fn html(figure: &Figure, options: &FigureOptions, plugin: &str) -> String {
    let mut out = String::new();
    let view = figure.view(options);
    // At a failure, the element finds the same tables by itself.
    let named = &figure.moments[if figure.explains_failure { figure.moments.len() - 1 } else { 0 }..];
    let first = named.first().map_or(0, |capture| capture.frame.frame);
    let seed = escape_html(&figure.setup.seed);
    let title = escape_html(&figure.setup.title);
    // It finds those of the script too, unless it is given a frame.
    let is_written = !figure.written.is_empty();
    let start = match (options.is_real_time, is_written) {
        (true, _) => "real-time ".to_owned(),
        (false, true) => String::new(),
        (false, false) => format!("frame=\"{first}\" "),
    };
    let view_word = if is_written && view == View::Table { "table" } else { view.word() };
    let mut attributes = format!("{start}seed=\"{seed}\" label=\"{title}\"");
    let frames: Vec<String> = named.iter().map(|capture| capture.frame.frame.to_string()).collect();
    let frames = if frames.len() > 1 && !is_written { frames.join(",") } else { String::new() };
    let controls = options.controls.as_deref().unwrap_or_default();
    for (name, value) in [("frames", frames.as_str()), ("view", view_word), ("controls", controls), ("plugin", plugin)]
    {
        if !value.is_empty() {
            let _ = write!(attributes, " {name}=\"{}\"", escape_html(value));
        }
    }
    // Some Markdown parsers only start an HTML block at an element that they know.
    let _ = writeln!(out, "<div class=\"lab-embed\">\n<consensus-lab {attributes}>\n<figure class=\"lab-figure\">");
    let opens_at_once = options.is_real_time || controls == "full";
    out += &with_cards(figure, options, |cards| Cards { has_controls: !opens_at_once, ..*cards }.html());
    let _ = writeln!(out, "<figcaption>{}</figcaption>", escape_html(&figure.verdict));
    // The element reads its script from here.
    let script = escape_html(figure.setup.script.trim_end()).replace('\n', "&#10;");
    let _ = writeln!(out, "<details><summary>Script</summary><pre class=\"lab-script\">{script}&#10;</pre></details>");
    out + "</figure>\n</consensus-lab>\n</div>\n"
}

/// Tables only, for pages that do not allow HTML.
pub fn markdown(figure: &Figure, options: &FigureOptions) -> String {
    format!("{}\n{}\n", with_cards(figure, options, |cards| cards.markdown()), escape_markdown(&figure.verdict))
}

/// One SVG file.
pub fn svg(figure: &Figure, options: &FigureOptions) -> String {
    with_cards(figure, options, |cards| cards.svg())
}

fn with_cards(figure: &Figure, options: &FigureOptions, write: impl Fn(&Cards<'_>) -> String) -> String {
    let cards: Vec<TableCard> = figure.moments.iter().map(|capture| capture.card.clone()).collect();
    let places: Vec<String> = figure.moments.iter().map(|capture| figure.place(&capture.frame)).collect();
    let diagrams: Vec<Drawing>;
    let body = match options.view {
        None | Some(View::OverTime) => CardBody::Whole,
        Some(View::Table) => CardBody::Table,
        Some(View::Picture) => CardBody::Picture,
        Some(View::SpaceTime) => {
            let diagram = |it: &Capture| Snapshot::new(&it.frame, &it.messages, &it.story).space_time(Style::Inline);
            diagrams = figure.moments.iter().map(diagram).collect();
            CardBody::Diagrams(&diagrams)
        }
    };
    write(&Cards { body, places: &places, sections: &sections(figure), ..Cards::new(&figure.setup.title, &cards) })
}

/// The violated properties, and then the chain of each failure.
fn sections(figure: &Figure) -> Vec<Section> {
    let mut violations = Vec::new();
    for reason in figure.moments.iter().flat_map(|capture| &capture.frame.reasons) {
        let item = (reason.text.clone(), false);
        if reason.text.starts_with('✗') && !violations.contains(&item) {
            violations.push(item);
        }
    }
    let mut sections = vec![Section { heading: None, items: violations }];
    for capture in &figure.moments {
        let Some(explanation) = &capture.explanation else { continue };
        let turns = events(figure, explanation).iter().map(|event| !event.instead.is_empty());
        let turns = rows::shown(explanation).iter().map(|_| false).chain(turns);
        sections
            .push(Section { heading: Some(introduction(capture)), items: chain(figure, capture).zip(turns).collect() });
    }
    sections.retain(|section| !section.items.is_empty());
    sections
}

/// What stands above the lines of a failure.
fn introduction(capture: &Capture) -> String {
    let with_rows = capture.explanation.as_ref().filter(|explanation| !rows::shown(explanation).is_empty());
    let summary = with_rows.map_or("", |explanation| &explanation.steps_summary);
    format!("{summary} How it happened:").trim_start().to_owned()
}

/// The events that led to a failure at this moment, a line each.
fn chain(figure: &Figure, capture: &Capture) -> impl Iterator<Item = String> {
    capture.explanation.iter().flat_map(|explanation| {
        let rows = rows::of(explanation).into_iter().map(|row| {
            let parts =
                [&row.heading].into_iter().chain(&row.details).map(|part| part.strip_suffix('.').unwrap_or(part));
            format!("{}: {}.", row.place, Vec::from_iter(parts).join(". "))
        });
        rows.chain(events(figure, explanation).iter().map(|event| {
            format!("{}: {} {}", explanation.place(event), event.text, event.instead).trim_end().to_owned()
        }))
    })
}

/// The captions of an explanation's own tables have all its events, so the short chain is enough there.
fn events<'e>(figure: &Figure, explanation: &'e Explanation) -> &'e [ChainEvent] {
    lines_after_rows(explanation, if figure.explains_failure { &explanation.short_chain } else { &explanation.chain })
}
