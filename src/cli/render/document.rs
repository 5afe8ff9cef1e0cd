//! Writes a figure as HTML, Markdown or SVG. `lab::figure` draws the cards; this adds the explanation of a failure, the
//! verdict and the element around them. Each document ends with a newline.

use std::fmt::Write as _;

use consensus_lab_engine::lab::ChainEvent;
use consensus_lab_engine::lab::card::TableCard;
use consensus_lab_engine::lab::figure::{
    CardBody, Cards, Drawing, Section, Snapshot, Style, escape_html, escape_markdown,
};

use super::super::explanation::rows;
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
    let is_written = !figure.written.is_empty() || (figure.trace.is_some() && options.moments.is_none());
    let start = match (options.is_real_time, is_written) {
        (true, _) => "real-time ".to_owned(),
        (false, true) => String::new(),
        (false, false) => format!("frame=\"{first}\" "),
    };
    let view_word = if is_written && view == View::Table { "table" } else { view.word() };
    let mut attributes = match figure.trace {
        Some(_) if title.is_empty() => format!("{start}label=\"{}\"", figure.setup.protocol.title),
        Some(_) => format!("{start}label=\"{title}\""),
        None => format!("{start}seed=\"{seed}\" label=\"{title}\""),
    };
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
    let what = if figure.trace.is_some() { figure.setup.protocol.title } else { "Script" };
    let _ = writeln!(out, "<details><summary>{what}</summary><pre class=\"lab-script\">{script}&#10;</pre></details>");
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
        None | Some(View::OverTime) if figure.trace.is_some_and(|trace| !trace.has_picture) => CardBody::Table,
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
    if let Some(omitted) = figure.trace.map(|trace| trace.omitted).filter(|omitted| *omitted > 0) {
        let shown = figure.moments.len();
        violations.push((format!("These are {shown} of {} tables.", shown + omitted), false));
    }
    let mut sections = vec![Section { heading: None, items: violations }];
    // The steps of the user's own code, with their fields and lines, are for the terminal and the page's debugger.
    let explanations = figure.moments.iter().filter_map(|capture| capture.explanation.as_ref());
    for explanation in explanations.filter(|explanation| rows::shown(explanation).is_empty()) {
        // The captions of an explanation's own tables have all its events, so the short chain is enough there.
        let events = if figure.explains_failure { &explanation.short_chain } else { &explanation.chain };
        let item = |event: &ChainEvent| {
            let text = format!("{}: {} {}", explanation.place(event), event.text, event.instead);
            (text.trim_end().to_owned(), !event.instead.is_empty())
        };
        sections
            .push(Section { heading: Some("How it happened:".to_owned()), items: events.iter().map(item).collect() });
    }
    sections.retain(|section| !section.items.is_empty());
    sections
}
