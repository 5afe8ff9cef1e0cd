//! A preprocessor of mdBook: the book comes in as JSON, and goes out with the figures of its chapters drawn.

use std::io::Write;
use std::path::Path;

use serde_json::Value;

use super::super::files::{read_text, refused, without_lone_cr};
use super::figure::FigureError;
use super::{CallError, Context, Done, FigureOptions, blocks, complain};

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
    /// Prints the book, or says on the error output what is wrong with its chapters.
    pub fn execute(&self, cx: &Context, out: &mut dyn Write) -> Result<Done, CallError> {
        if let Some(Query::Supports { renderer }) = &self.query {
            return Ok(if renderer == "html" { Done::Passed } else { Done::Failed });
        }
        let stdin = Path::new("-");
        let text = read_text(stdin).map_err(|error| refused(stdin, &error))?;
        let no_book = || CallError::Usage("Expected a book from mdBook on the standard input.".to_owned());
        let (context, mut book): (Value, Value) = serde_json::from_str(&text).map_err(|_| no_book())?;
        // mdBook names the folder of the chapters only where it is not the usual one.
        let chapters = context["config"]["book"]["src"].as_str().unwrap_or("src");
        let folder = Path::new(context["root"].as_str().unwrap_or_default()).join(chapters);
        let mut refused = Vec::new();
        draw_chapters(cx, &mut book, &folder, &mut refused);
        if refused.is_empty() {
            writeln!(out, "{book}")?;
            return Ok(Done::Passed);
        }
        let all = refused.iter().map(|(chapter, refusals)| complain(chapter, refusals));
        Ok(all.max().unwrap_or(Done::Failed))
    }
}

/// The chapters, wherever a version of mdBook keeps them.
fn draw_chapters(
    cx: &Context,
    value: &mut Value,
    folder: &Path,
    refused: &mut Vec<(String, Vec<(usize, FigureError)>)>,
) {
    match value {
        Value::Array(values) => values.iter_mut().for_each(|value| draw_chapters(cx, value, folder, refused)),
        Value::Object(fields) => {
            let path = fields.get("path").and_then(Value::as_str).unwrap_or_default().to_owned();
            if let Some(Value::String(content)) = fields.get_mut("content") {
                let file = folder.join(&path);
                let text = without_lone_cr(content.clone());
                match blocks::weave(cx, &path, &text, &FigureOptions::default(), file.parent().unwrap_or(folder)) {
                    Ok(woven) => *content = woven,
                    Err(refusals) => refused.push((path, refusals)),
                }
            }
            fields.values_mut().for_each(|value| draw_chapters(cx, value, folder, refused));
        }
        _ => {}
    }
}
