//! The figure renderer for the page's exports.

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

        /// Draws the cluster from a frame to which `messages` and `story` were added. `sheet` is `{title, caption, url}`.
        #[wasm_bindgen(js_name = pictureSvg, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn picture_svg(snapshot: JsValue, sheet: JsValue) -> Result<String, JsValue> {
            let drawing = figure::snapshot(snapshot)?.picture(lab::figure::Style::Standalone);
            figure::svg(&drawing, sheet)
        }

        /// Draws the space-time diagram. The arguments are as in `pictureSvg`.
        #[wasm_bindgen(js_name = spaceTimeSvg, wasm_bindgen = $crate::support::wasm_bindgen)]
        pub fn space_time_svg(snapshot: JsValue, sheet: JsValue) -> Result<String, JsValue> {
            let drawing = figure::snapshot(snapshot)?.space_time(lab::figure::Style::Standalone);
            figure::svg(&drawing, sheet)
        }
    };
}

/// Reads `{title, cards, notes}` with an optional `firstNumber`, and writes it in one format.
pub fn cards(given: JsValue, write: fn(&Cards<'_>) -> String) -> Result<String, JsValue> {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Figure {
        title: String,
        first_number: Option<usize>,
        cards: Vec<TableCard>,
        notes: Vec<String>,
    }
    let Figure { title, first_number, cards, notes } = from_value(given)?;
    let items: Vec<_> = notes.into_iter().map(|note| (note, false)).collect();
    let sections = Vec::from_iter((!items.is_empty()).then_some(Section { heading: None, items }));
    Ok(write(&Cards { first_number: first_number.unwrap_or(1), sections: &sections, ..Cards::new(&title, &cards) }))
}

/// Reads `{heads, rows}`.
pub fn table(cells: JsValue) -> Result<Table, JsValue> {
    #[derive(Deserialize)]
    struct Cells {
        heads: Vec<String>,
        rows: Vec<Vec<String>>,
    }
    let Cells { heads, rows } = from_value(cells)?;
    Ok(Table::plain(heads, rows))
}

/// Reads a frame to which `messages` and `story` were added.
pub fn snapshot(frame: JsValue) -> Result<Snapshot, JsValue> {
    Ok(from_value(frame)?)
}

/// Writes a drawing as a file.
pub fn svg(drawing: &Drawing, sheet: JsValue) -> Result<String, JsValue> {
    #[derive(Deserialize)]
    struct Sheet {
        title: String,
        caption: String,
        url: String,
    }
    let Sheet { title, caption, url } = from_value(sheet)?;
    Ok(drawing.sheet(&title, &caption, &url))
}
