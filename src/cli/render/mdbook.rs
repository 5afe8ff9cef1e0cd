//! `mdbook`: an mdBook preprocessor. Reads the book as JSON and prints it with the figures of all chapters rendered.

use std::io::Write;
use std::path::Path;

use serde_json::Value;

use super::super::files::{read_text, refused, without_lone_cr};
use super::figure::FigureError;
use super::{CallError, Context, FigureOptions, Plugins, Protocols, Status, blocks, report_errors, shown};

/// Render the consensus-lab blocks of all chapters, as an mdBook preprocessor
#[derive(clap::Args)]
pub struct Book {
    #[command(subcommand)]
    query: Option<Query>,
}

#[derive(clap::Subcommand)]
enum Query {
    /// Exit with 0 if the preprocessor works with this renderer
    Supports {
        /// The name of an mdBook renderer
        renderer: String,
    },
}

impl Book {
    /// Prints the processed book, or its chapters' errors on standard error.
    pub fn execute(&self, cx: &Context, plugins: &dyn Plugins, out: &mut dyn Write) -> Result<Status, CallError> {
        if let Some(Query::Supports { renderer }) = &self.query {
            return Ok(if renderer == "html" { Status::Passed } else { Status::Failed });
        }
        let stdin = Path::new("-");
        let text = read_text(stdin).map_err(|error| refused(stdin, &error))?;
        let no_book = || CallError::Usage("Expected a book from mdBook on the standard input.".to_owned());
        let (context, mut book): (Value, Value) = serde_json::from_str(&text).map_err(|_| no_book())?;
        // mdBook includes the source folder only if it is not the default.
        let chapters = context["config"]["book"]["src"].as_str().unwrap_or("src");
        let folder = Path::new(context["root"].as_str().unwrap_or_default()).join(chapters);
        let mut refused = Vec::new();
        draw_chapters(&mut Protocols::new(cx, plugins), &mut book, &folder, &mut refused);
        if refused.is_empty() {
            writeln!(out, "{book}")?;
            return Ok(Status::Passed);
        }
        let all = refused.iter().map(|(chapter, errors)| report_errors(chapter, errors));
        Ok(all.max().unwrap_or(Status::Failed))
    }
}

/// Renders every chapter. Walks the whole JSON tree, because its layout differs between mdBook versions.
fn draw_chapters(
    protocols: &mut Protocols,
    value: &mut Value,
    folder: &Path,
    refused: &mut Vec<(String, Vec<(usize, FigureError)>)>,
) {
    match value {
        Value::Array(values) => values.iter_mut().for_each(|value| draw_chapters(protocols, value, folder, refused)),
        Value::Object(fields) => {
            // In `path`, mdBook renames README.md to index.md.
            let path = ["source_path", "path"].iter().find_map(|key| fields.get(*key)?.as_str());
            let path = path.unwrap_or_default().to_owned();
            if let Some(Value::String(content)) = fields.get_mut("content") {
                let file = crate::system::portable(&folder.join(&path));
                let name = shown(&file);
                let text = without_lone_cr(content.clone());
                let folder = file.parent().unwrap_or(folder);
                let document = blocks::Document { name: &name, text: &text, folder, marker: None };
                match blocks::render_blocks(protocols, &document, &FigureOptions::default()).into_text() {
                    Ok(rendered) => *content = rendered,
                    Err(errors) => refused.push((name, errors)),
                }
            }
            for value in fields.values_mut() {
                draw_chapters(protocols, value, folder, refused);
            }
        }
        _ => {}
    }
}
