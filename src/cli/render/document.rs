//! Writes a figure as HTML, Markdown or SVG. Tables and drawings come from `lab::figure`; this adds the title, the
//! sentences and the verdict around them. Each document ends with a newline.

use std::fmt::Write as _;

use consensus_lab_engine::lab::figure::{Drawing, Snapshot, Style, Table, escape_html, escape_markdown};
use consensus_lab_engine::lab::{ChainEvent, Explanation};

use super::super::explanation::{lines_after_rows, rows};
use super::figure::{Capture, Figure};
use super::{FigureOptions, View};

/// The element with a static figure inside, which shows in print, without JavaScript, and until the element has loaded.
/// It contains no blank line, so it can be embedded in Markdown. `plugin` is a URL, or empty.
pub fn html(figure: &Figure, options: &FigureOptions, plugin: &str) -> String {
    let mut out = String::new();
    let view = figure.view(options);
    // At a failure, the element finds the same tables by itself.
    let named = &figure.moments[if figure.tells_failure { figure.moments.len() - 1 } else { 0 }..];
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
    let _ = writeln!(out, "<p class=\"lab-title\">{title}</p>");
    for capture in &figure.moments {
        let content = match view {
            View::Table | View::OverTime => table(figure, capture).html(&figure.place(&capture.frame)),
            _ => draw(figure, capture, view).svg(&label(figure, std::slice::from_ref(capture))),
        };
        let _ = writeln!(out, "<div class=\"lab-scroll\">{content}</div>");
        let _ = writeln!(out, "<p class=\"lab-sentence\">{}</p>", escape_html(&paragraph(capture, view)));
        let reasons: String = violations(capture).map(|text| format!("<li>{}</li>", escape_html(text))).collect();
        if !reasons.is_empty() {
            let _ = writeln!(out, "<ul class=\"lab-reasons\">{reasons}</ul>");
        }
        let chain: String = chain(figure, capture).map(|text| format!("<li>{}</li>", escape_html(&text))).collect();
        if !chain.is_empty() {
            let how = escape_html(&introduction(capture));
            let _ = writeln!(out, "<p class=\"lab-sentence\">{how}</p>\n<ol class=\"lab-reasons\">{chain}</ol>");
        }
    }
    let _ = writeln!(out, "<figcaption>{}</figcaption>", escape_html(&figure.verdict));
    // The element reads its script from here.
    let script = escape_html(figure.setup.script.trim_end()).replace('\n', "&#10;");
    let _ = writeln!(out, "<details><summary>Script</summary><pre class=\"lab-script\">{script}&#10;</pre></details>");
    out + "</figure>\n</consensus-lab>\n</div>\n"
}

/// Tables only, for pages that do not allow HTML.
pub fn markdown(figure: &Figure) -> String {
    let mut out = format!("**{}**\n", escape_markdown(&figure.setup.title));
    for capture in &figure.moments {
        let _ = writeln!(
            out,
            "\n{}\n{}\n",
            table(figure, capture).markdown(),
            escape_markdown(&paragraph(capture, View::Table))
        );
        for text in violations(capture) {
            let _ = writeln!(out, "- {}", escape_markdown(text));
        }
        let gap = if violations(capture).next().is_none() { "" } else { "\n" };
        out += gap;
        if capture.explanation.is_some() {
            let lines: String = chain(figure, capture).map(|text| format!("1. {}\n", escape_markdown(&text))).collect();
            let _ = writeln!(out, "{}\n\n{lines}", escape_markdown(&introduction(capture)));
        }
        let _ = writeln!(out, "*{}*", escape_markdown(&figure.place(&capture.frame)));
    }
    format!("{out}\n{}\n", escape_markdown(&figure.verdict))
}

/// One SVG file. Tables, and several moments of any view, are stacked with their sentences. The chain of each failure
/// follows them.
pub fn svg(figure: &Figure, view: View) -> String {
    let is_written = !figure.written.is_empty();
    let caption_of = |it: &Capture| if is_written { paragraph(it, view) } else { it.caption.headline.clone() };
    let captions: Vec<String> = figure.moments.iter().map(caption_of).collect();
    let mut drawing =
        match (figure.moments.as_slice(), view) {
            ([capture], View::Picture | View::SpaceTime) if !is_written => draw(figure, capture, view),
            (all, _) => Drawing::stack(all.iter().zip(&captions).map(|(capture, caption)| {
                (draw(figure, capture, view), caption.as_str(), figure.place(&capture.frame))
            })),
        };
    let mut label = label(figure, &figure.moments);
    for capture in &figure.moments {
        let Some(explanation) = &capture.explanation else { continue };
        let turns = events(figure, explanation).iter().map(|event| !event.instead.is_empty());
        let turns = rows::shown(explanation).iter().map(|_| false).chain(turns);
        let how = introduction(capture);
        drawing = drawing.with_list(&format!("{}.\n{how}", explanation.headline), chain(figure, capture).zip(turns));
        // A screen reader gets only the label of an image.
        let _ = write!(label, " {how} {}", chain(figure, capture).collect::<Vec<_>>().join(" "));
    }
    drawing.svg(&label) + "\n"
}

/// A moment's caption. A view that draws no messages lists those of the `show` lines: `Messages: ping (a → b, a → c).`
fn paragraph(capture: &Capture, view: View) -> String {
    let mut text = capture.caption.paragraph();
    let shown = capture.shown.as_deref().unwrap_or_default();
    if shown.is_empty() || matches!(view, View::Picture | View::SpaceTime) {
        return text;
    }
    let groups = shown.chunk_by(|one, next| one.label == next.label).map(|group| {
        let links = group.iter().map(|message| {
            format!("{} → {}{}", message.from, message.to, if message.fate == "lost" { " lost" } else { "" })
        });
        format!("{} ({})", group[0].label, Vec::from_iter(links).join(", "))
    });
    let _ = write!(text, " Messages: {}.", Vec::from_iter(groups).join("; "));
    text
}

/// The properties that are violated at a moment, a sentence each.
fn violations(capture: &Capture) -> impl Iterator<Item = &str> {
    capture.frame.reasons.iter().map(|reason| reason.text.as_str()).filter(|text| text.starts_with('✗'))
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
    lines_after_rows(explanation, if figure.tells_failure { &explanation.short_chain } else { &explanation.chain })
}

fn table(figure: &Figure, capture: &Capture) -> Table {
    Table::of_snapshot(&snapshot(figure, capture, View::Table), &figure.columns(&capture.frame))
}

fn snapshot(figure: &Figure, capture: &Capture, view: View) -> Snapshot {
    let snapshot = match &capture.shown {
        Some(shown) if view == View::Picture => Snapshot::showing(&capture.frame, shown),
        _ => Snapshot::new(&capture.frame, &capture.messages, &capture.story),
    };
    snapshot.with_columns(&figure.setup.columns, &figure.appearance, &capture.drawings)
}

fn draw(figure: &Figure, capture: &Capture, view: View) -> Drawing {
    let snapshot = snapshot(figure, capture, view);
    match view {
        View::Table | View::OverTime => table(figure, capture).draw(Style::Inline),
        View::Picture => snapshot.picture(Style::Inline),
        View::SpaceTime => snapshot.space_time(Style::Inline),
    }
}

fn label(figure: &Figure, moments: &[Capture]) -> String {
    let parts =
        moments.iter().map(|capture| format!(" {}. {}", figure.place(&capture.frame), paragraph(capture, View::Table)));
    format!("{}:{}", figure.setup.title, parts.collect::<String>())
}
