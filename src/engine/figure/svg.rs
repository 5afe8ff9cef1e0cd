//! SVG primitives, and the frames around a finished drawing. All lengths are in em.

use std::fmt::Write as _;

use super::escape_html;
use super::text::Font;

/// The reader's font is unknown, so this is the average width in a wide one.
const CHAR_WIDTH: f64 = 0.66;
pub(super) const LINE: f64 = 1.45;
pub(super) const PADDING: f64 = 0.5;
pub(super) const PX_PER_EM: f64 = 15.0;
const MARGIN: f64 = 1.6;
const TITLE_SIZE: f64 = 1.2;
const SHEET_WIDTH_MIN: f64 = 26.0;

/// The colours for no term and for terms 1 to 5, as on the page. They suit white text, in light and dark themes.
const HUES: [&str; 6] = ["#6b707c", "#2f66e0", "#0b8257", "#8a45b8", "#a36100", "#1c7288"];

pub(super) const ACCENT: &str = HUES[1];
pub(super) const FAILED: &str = "#d62c44";
pub(super) const BOLD: &str = " font-weight=\"600\"";

/// Where a drawing will be shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// In a column of text, light or dark: compact, and in the colour of the surrounding text. Users commit these
    /// figures and compare them with `render --check`, so every change to the output belongs in the changelog.
    Inline,
    /// On a white background, as a file of its own: with a wider picture.
    Standalone,
}

/// SVG elements and their size.
#[derive(Clone, Debug)]
pub struct Drawing {
    pub(super) width: f64,
    pub(super) height: f64,
    pub(super) body: String,
}

#[derive(Clone, Copy)]
pub(super) struct Point {
    pub x: f64,
    pub y: f64,
}

impl Drawing {
    /// An SVG file with a white background, the title above the drawing, and the caption and the run's URL below it.
    pub fn sheet(&self, title: &str, caption: &str, url: &str) -> String {
        let width = self.width.max(TITLE_SIZE * text_width(title)).max(text_width(url)).max(SHEET_WIDTH_MIN);
        let mut body = format!("<title>{}</title>", escape_html(title));
        body +=
            "<rect width=\"100%\" height=\"100%\" fill=\"#fff\" stroke=\"none\"/><g color=\"#111\" stroke=\"#111\">";
        let look = format!(" font-size=\"{TITLE_SIZE}\"{BOLD}");
        text(&mut body, Point { x: MARGIN, y: MARGIN + 0.6 }, "", &look, title);
        let top = 2.0 * MARGIN;
        let _ = write!(body, "<g transform=\"translate({MARGIN} {top})\">{}</g>", self.body);
        let mut bottom = top + self.height + PADDING;
        let rows = wrap(caption, (width / CHAR_WIDTH) as usize);
        for row in rows.iter().map(String::as_str).chain([url]) {
            bottom += LINE;
            text(&mut body, Point { x: MARGIN, y: bottom }, "", " opacity=\".75\"", row);
        }
        body += "</g>";
        let sheet = Self { width: round(width + 2.0 * MARGIN), height: round(bottom + MARGIN), body };
        sheet.svg(&format!("{title}: {caption}")) + "\n"
    }

    /// An `<svg>` element on one line. `label` is its text alternative.
    pub fn svg(&self, label: &str) -> String {
        let Self { width, height, body } = self;
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" aria-label=\"{}\" viewBox=\"0 0 {width} {height}\" \
             width=\"{}\" height=\"{}\" fill=\"none\" stroke=\"currentColor\" stroke-width=\".1\" \
             font-family=\"sans-serif\" font-size=\"1\">{body}</svg>",
            escape_html(label),
            (width * PX_PER_EM).round(),
            (height * PX_PER_EM).round(),
        )
    }
}

/// Two decimals hide the differences between platforms' trigonometry. Adding zero turns -0 into 0.
pub(super) fn round(value: f64) -> f64 {
    (value * 100.0).round() / 100.0 + 0.0
}

/// The direction from one point to another, in whole degrees.
pub(super) fn angle(from: Point, to: Point) -> f64 {
    (to.y - from.y).atan2(to.x - from.x).to_degrees().round() + 0.0
}

pub(super) fn text(out: &mut String, at: Point, anchor: &str, attributes: &str, content: &str) {
    let (x, y) = (round(at.x), round(at.y));
    let anchor = if anchor.is_empty() { String::new() } else { format!(" text-anchor=\"{anchor}\"") };
    let _ = write!(
        out,
        "<text x=\"{x}\" y=\"{y}\"{anchor} stroke=\"none\" fill=\"currentColor\"{attributes}>{}</text>",
        escape_html(content)
    );
}

pub(super) fn line(out: &mut String, from: Point, to: Point, attributes: &str) {
    let [x1, y1, x2, y2] = [from.x, from.y, to.x, to.y].map(round);
    let _ = write!(out, "<path d=\"M{x1} {y1}L{x2} {y2}\"{attributes}/>");
}

/// The colour of a term.
pub(super) fn hue(term: u64) -> &'static str {
    HUES[term.checked_sub(1).map_or(0, |term| 1 + (term % 5) as usize)]
}

/// The most that a text can take, even in bold.
pub(super) fn text_width(text: &str) -> f64 {
    Font::bold(1.0).width(text)
}

/// Wraps text at the width of `chars_max` average characters, and at newlines.
pub(super) fn wrap(text: &str, chars_max: usize) -> Vec<String> {
    Font::bold(1.0).wrap(text, chars_max as f64 * CHAR_WIDTH)
}
