//! Renders static figures of a run: cards as HTML, Markdown or SVG, and the cluster picture and the
//! space-time diagram as SVG. The CLI's `render` and the page's exports both use it.
//!
//! It works on plain data, such as a [`Table`] or a [`Snapshot`], so it needs no protocol and also draws recorded traces. The
//! output is deterministic and self-contained: it refers to no script, font or other file.
//!
//! ```
//! # use consensus_lab_engine as consensus_lab;
//! use consensus_lab::lab::figure::Table;
//!
//! let table = Table::plain(vec!["Node".into(), "Role".into()], vec![vec!["a".into(), "leader".into()]]);
//! assert_eq!(table.markdown(), "| Node | Role |\n|---|---|\n| a | leader |\n");
//! ```

mod canvas;
mod card;
mod cards;
mod cast;
mod cluster;
mod direction;
mod grid;
mod log;
mod picture;
mod ring;
mod snapshot;
mod space_time;
mod svg;
mod table;
#[cfg(test)]
mod tests;
mod text;
mod words;

pub use cards::{CardBody, Cards, Section};
pub use snapshot::Snapshot;
pub use svg::{Drawing, Style};
pub use table::Table;

/// Escapes text for HTML or XML content and attribute values. Characters that XML cannot represent are replaced.
pub fn escape_html(text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;");
    let is_forbidden =
        |sign: char| matches!(sign, '\u{fffe}' | '\u{ffff}') || (sign.is_control() && !"\t\n\r".contains(sign));
    text.replace(is_forbidden, "\u{fffd}").replace('\r', "")
}

/// Escapes text for Markdown and puts it on one line.
pub fn escape_markdown(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for sign in text.chars() {
        if "\\|*_`<>[]~#&$".contains(sign) {
            out.push('\\');
        }
        out.push(match sign {
            '\n' | '\r' | '\t' => ' ',
            control if control.is_control() => '\u{fffd}',
            other => other,
        });
    }
    out
}
