//! The figure renderer for the page's exports. It needs no protocol, so only the editor module has it, which the page
//! loads on demand.

use consensus_lab_engine::lab::card::TableCard;
use consensus_lab_engine::lab::figure::{Cards, Drawing, Section, Snapshot, Table};
use serde::Deserialize;
use serde_wasm_bindgen::from_value;
use wasm_bindgen::JsValue;

/// Exports the functions that render cards, tables, pictures and space-time diagrams.
#[doc(hidden)]
#[macro_export]
macro_rules! export_figures {
    () => {
        /// Renders `{title, cards, notes}` as an SVG file. Each card is a `TableCard`, and each note a line below them.
        #[wasm_bindgen(js_name = cardsSvg, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn cards_svg(given: JsValue) -> Result<String, JsValue> {
            figure::cards(given, |cards| cards.svg())
        }

        /// Renders the same as HTML with inline styles.
        #[wasm_bindgen(js_name = cardsHtml, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn cards_html(given: JsValue) -> Result<String, JsValue> {
            figure::cards(given, |cards| cards.html())
        }

        /// Renders the same as Markdown.
        #[wasm_bindgen(js_name = cardsMarkdown, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn cards_markdown(given: JsValue) -> Result<String, JsValue> {
            figure::cards(given, |cards| cards.markdown())
        }

        /// Renders `{heads, rows}`, both of strings, as an HTML table.
        #[wasm_bindgen(js_name = tableHtml, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn table_html(cells: JsValue) -> Result<String, JsValue> {
            Ok(figure::table(cells)?.html(""))
        }

        /// Renders `{heads, rows}` as a Markdown table.
        #[wasm_bindgen(js_name = tableMarkdown, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn table_markdown(cells: JsValue) -> Result<String, JsValue> {
            Ok(figure::table(cells)?.markdown())
        }

        /// Escapes text for Markdown, and puts it on one line.
        #[wasm_bindgen(js_name = escapeMarkdown, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn escape_markdown(text: &str) -> String {
            lab::figure::escape_markdown(text)
        }

        /// Draws `{heads, rows}`. `sheet` is `{title, caption, url}` for a file, or `null` for a bare element.
        #[wasm_bindgen(js_name = tableSvg, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn table_svg(cells: JsValue, sheet: JsValue) -> Result<String, JsValue> {
            let drawing = figure::table(cells)?.draw(lab::figure::Style::Standalone);
            figure::svg(&drawing, sheet, "The state of the nodes")
        }

        /// Draws the cluster from a frame to which `messages` and `story` were added. `sheet` is as in `tableSvg`.
        #[wasm_bindgen(js_name = pictureSvg, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn picture_svg(snapshot: JsValue, sheet: JsValue) -> Result<String, JsValue> {
            let drawing = figure::snapshot(snapshot)?.picture(lab::figure::Style::Standalone);
            figure::svg(&drawing, sheet, "The nodes and their messages")
        }

        /// Draws the space-time diagram. The arguments are as in `pictureSvg`.
        #[wasm_bindgen(js_name = spaceTimeSvg, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn space_time_svg(snapshot: JsValue, sheet: JsValue) -> Result<String, JsValue> {
            let drawing = figure::snapshot(snapshot)?.space_time(lab::figure::Style::Standalone);
            figure::svg(&drawing, sheet, "The messages over time")
        }
    };
}

/// Reads `{title, cards, notes}`, and writes it in one format.
pub fn cards(given: JsValue, write: fn(&Cards<'_>) -> String) -> Result<String, JsValue> {
    #[derive(Deserialize)]
    struct Figure {
        title: String,
        cards: Vec<TableCard>,
        notes: Vec<String>,
    }
    let Figure { title, cards, notes } = from_value(given)?;
    let items: Vec<_> = notes.into_iter().map(|note| (note, false)).collect();
    let sections = Vec::from_iter((!items.is_empty()).then_some(Section { heading: None, items }));
    Ok(write(&Cards { sections: &sections, ..Cards::new(&title, &cards) }))
}

/// Reads `{heads, rows}`. With `snapshot` and `shown` too, it is the table of those columns with typed cells.
pub fn table(cells: JsValue) -> Result<Table, JsValue> {
    #[derive(Deserialize)]
    struct Cells {
        heads: Vec<String>,
        rows: Vec<Vec<String>>,
        snapshot: Option<Snapshot>,
        shown: Option<Vec<usize>>,
    }
    Ok(match from_value(cells)? {
        Cells { snapshot: Some(snapshot), shown: Some(shown), .. } => Table::of_snapshot(&snapshot, &shown),
        Cells { heads, rows, .. } => Table::plain(heads, rows),
    })
}

/// Reads a frame to which `messages` and `story` were added.
pub fn snapshot(frame: JsValue) -> Result<Snapshot, JsValue> {
    Ok(from_value(frame)?)
}

/// Writes a file if there is a `sheet`, and otherwise a bare element with this label.
pub fn svg(drawing: &Drawing, sheet: JsValue, label: &str) -> Result<String, JsValue> {
    #[derive(Deserialize)]
    struct Sheet {
        title: String,
        caption: String,
        url: String,
    }
    Ok(match from_value(sheet)? {
        Some(Sheet { title, caption, url }) => drawing.sheet(&title, &caption, &url),
        None => drawing.svg(label),
    })
}
