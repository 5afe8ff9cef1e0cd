//! Reads the source map of a bundle (ECMA-426), as far as it says where each line was written.

use std::sync::Arc;

use consensus_lab_api::inspector::SourceFile;
use percent_encoding::percent_decode_str;
use serde::Deserialize;

use crate::text::plain;

const COMMENT: &str = "//# sourceMappingURL=";
const DIGITS: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
/// A bundler joins the lines of one statement. If the average line has more segments than this, it has joined them all.
const SEGMENTS_PER_LINE_MAX: usize = 50;

/// Returns the text of a map, given its address relative to the bundle, or says why it cannot.
pub type ReadMap<'a> = &'a dyn Fn(&str) -> Result<Vec<u8>, String>;

#[derive(Debug, PartialEq, Eq)]
pub struct SourceMap {
    /// For each line of the bundle, the file and the line of its first token.
    origins: Vec<Option<(Arc<SourceFile>, u32)>>,
    /// False if the plug-in itself is an installed package.
    has_own_files: bool,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Encoded {
    sources: Vec<String>,
    #[serde(default)]
    sources_content: Vec<Option<String>>,
    mappings: String,
}

/// The code of a bundle, and the address of the map that its last line names.
pub fn split(source: &str) -> Option<(&str, &str)> {
    let (code, last) = source.trim_end().rsplit_once('\n')?;
    Some((code, last.strip_prefix(COMMENT)?))
}

impl SourceMap {
    pub fn read(address: &str, read: ReadMap<'_>) -> Result<Self, String> {
        let json = match address.strip_prefix("data:") {
            Some(data) => data.split_once(";base64,").and_then(|(_, text)| bytes(text)).ok_or("it is not in base64")?,
            None => read(address)?,
        };
        let Encoded { sources, sources_content, mappings } =
            serde_json::from_slice(&json).map_err(|it| it.to_string())?;
        if mappings.split(',').count() > SEGMENTS_PER_LINE_MAX * mappings.split_terminator(';').count().max(1) {
            return Err("the bundle is minified".to_owned());
        }
        let mut texts = sources_content.into_iter();
        let file = |url: &String| {
            let name = percent_decode_str(url).decode_utf8().unwrap_or(url.into());
            SourceFile { name: Some(plain(&name)), text: texts.next().flatten().unwrap_or_default() }
        };
        let files = Vec::from_iter(sources.iter().map(file).map(Arc::new));
        Self::decode(&mappings, &files).ok_or_else(|| "its mappings are invalid".to_owned())
    }

    fn decode(mappings: &str, files: &[Arc<SourceFile>]) -> Option<Self> {
        let mut origins = Vec::new();
        let mut file = 0_u32;
        let mut line = 1_u32;
        for segments in mappings.split(';') {
            let mut first = None;
            let mut repeated = None;
            for segment in segments.split(',') {
                let [_, file_change, line_change, column_change, ..] = numbers(segment)?[..] else { continue };
                file = file.checked_add_signed(file_change)?;
                line = line.checked_add_signed(line_change).filter(|line| *line > 0)?;
                // esbuild covers a line's indentation by repeating the previous position.
                let origin =
                    if [file_change, line_change, column_change] == [0; 3] { &mut repeated } else { &mut first };
                origin.get_or_insert((Arc::clone(files.get(file as usize)?), line));
            }
            origins.push(first.or(repeated));
        }
        Some(Self { origins, has_own_files: files.iter().any(|file| !is_installed(file)) })
    }

    /// Lines count from 1. `None` for code that the bundler has added.
    pub fn origin(&self, line: u32) -> Option<(Arc<SourceFile>, u32)> {
        self.origins.get(line.checked_sub(1)? as usize)?.clone()
    }

    /// Whether a line is in a package that the plug-in uses. Its author cannot fix anything there.
    pub fn is_of_package(&self, line: u32) -> bool {
        self.has_own_files && self.origin(line).is_some_and(|(file, _)| is_installed(&file))
    }
}

fn is_installed(file: &SourceFile) -> bool {
    file.name.as_ref().is_some_and(|name| name.split(['/', '\\']).any(|part| part == "node_modules"))
}

/// `mine.ts:7`, or `line 7` without a map.
pub fn place(map: Option<&SourceMap>, line: u32) -> String {
    match map.map(|map| map.origin(line)) {
        Some(Some((file, line))) => format!("{}:{line}", file.name.as_deref().unwrap_or_default()),
        Some(None) => format!("line {line} of the bundle"),
        None => format!("line {line}"),
    }
}

fn digit(sign: u8) -> Option<u32> {
    DIGITS.iter().position(|digit| *digit == sign).map(|index| index as u32)
}

fn bytes(base64: &str) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    for signs in base64.trim_end_matches('=').as_bytes().chunks(4) {
        let bits = signs.iter().try_fold(0, |bits, sign| Some((bits << 6) | digit(*sign)?))?;
        bytes.extend(&u32::to_be_bytes(bits << (6 * (4 - signs.len())))[1..signs.len()]);
    }
    Some(bytes)
}

/// Decodes base64 VLQ: a digit has five bits and one that announces another digit. A number's lowest bit is its sign.
fn numbers(segment: &str) -> Option<Vec<i32>> {
    let mut numbers = Vec::new();
    let mut bits = 0;
    let mut shift = 0;
    for sign in segment.bytes() {
        let digit = digit(sign)?;
        bits |= (digit & 31).checked_shl(shift)?;
        shift += 5;
        if digit < 32 {
            let size = (bits >> 1) as i32;
            numbers.push(if bits & 1 == 1 { -size } else { size });
            bits = 0;
            shift = 0;
        }
    }
    (shift == 0).then_some(numbers)
}
