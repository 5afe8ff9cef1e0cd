//! A preprocessor of mdBook: the book comes in as JSON, and goes out with the figures of its chapters drawn.

use std::io::{self, Read, Write};
use std::path::Path;

use serde_json::Value;

use super::figure::FigureError;
use super::{CallError, Done, FigureOptions, blocks, complain};

/// A book longer than this is not read.
const BYTES_MAX: u64 = 256 << 20;

/// What mdBook asks for.
pub enum Book {
    /// Whether it works for this renderer.
    Supports(String),
    Draw,
}

/// Reads the arguments behind `mdbook`.
pub fn read_book(parser: &mut lexopt::Parser) -> Result<Book, CallError> {
    use lexopt::prelude::*;
    match parser.next()? {
        None => Ok(Book::Draw),
        Some(Value(word)) if word == "supports" => Ok(Book::Supports(parser.value()?.string()?)),
        Some(other) => Err(other.unexpected().into()),
    }
}

impl Book {
    /// Prints the book, or says on the error output what is wrong with its chapters.
    pub fn carry_out(&self, out: &mut dyn Write) -> Result<Done, CallError> {
        if let Book::Supports(renderer) = self {
            return Ok(if renderer == "html" { Done::Passed } else { Done::Failed });
        }
        let mut text = String::new();
        io::stdin().lock().take(BYTES_MAX).read_to_string(&mut text)?;
        let no_book = || CallError::Usage("Expected a book from mdBook on the standard input.".to_owned());
        let (context, mut book): (Value, Value) = serde_json::from_str(&text).map_err(|_| no_book())?;
        // mdBook names the folder of the chapters only where it is not the usual one.
        let chapters = context["config"]["book"]["src"].as_str().unwrap_or("src");
        let folder = Path::new(context["root"].as_str().unwrap_or_default()).join(chapters);
        let mut refused = Vec::new();
        draw_chapters(&mut book, &folder, &mut refused);
        if refused.is_empty() {
            writeln!(out, "{book}")?;
            return Ok(Done::Passed);
        }
        let all = refused.iter().map(|(chapter, refusals)| complain(chapter, refusals));
        Ok(all.max().unwrap_or(Done::Failed))
    }
}

/// The chapters, wherever a version of mdBook keeps them.
fn draw_chapters(value: &mut Value, folder: &Path, refused: &mut Vec<(String, Vec<(usize, FigureError)>)>) {
    match value {
        Value::Array(values) => values.iter_mut().for_each(|value| draw_chapters(value, folder, refused)),
        Value::Object(fields) => {
            let path = fields.get("path").and_then(Value::as_str).unwrap_or_default().to_owned();
            if let Some(Value::String(content)) = fields.get_mut("content") {
                let file = folder.join(&path);
                match blocks::weave(content, &FigureOptions::default(), file.parent().unwrap_or(folder)) {
                    Ok(woven) => *content = woven,
                    Err(refusals) => refused.push((path, refusals)),
                }
            }
            fields.values_mut().for_each(|value| draw_chapters(value, folder, refused));
        }
        _ => {}
    }
}
