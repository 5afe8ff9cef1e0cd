//! Removes the inline source maps from a plug-in that is published. A map has the whole text of each file that was
//! bundled, including the comments and the settings that the code does not use.

const KEY: &str = "sourceMappingURL=data:";
const COMMENT_STARTS: [&str; 4] = ["//#", "//@", "/*#", "/*@"];

/// The code without its maps. Its lines keep their numbers.
pub fn without_source_maps(source: &str) -> String {
    // The loader runs the code without this line, whatever its encoding.
    let is_map = |line: &str| line.strip_prefix("//# ").is_some_and(|comment| comment.starts_with(KEY));
    let mut rest =
        source.trim_end().rsplit_once('\n').filter(|(_, last)| is_map(last)).map_or(source, |(code, _)| code);
    // Bundles that were joined have a map each, and some have theirs in strings that they evaluate.
    let mut code = String::new();
    while let Some((before, after)) = rest.split_once(KEY) {
        let before_key = before.trim_end_matches(' ');
        let is_comment = COMMENT_STARTS.iter().any(|start| before_key.ends_with(start));
        if let Some(after_map) = after_base64(after).filter(|_| is_comment) {
            code.push_str(before_key.trim_end_matches(['#', '@']));
            rest = after_map;
        } else {
            code.push_str(before);
            code.push_str(KEY);
            rest = after;
        }
    }
    code + rest
}

/// What follows the data of a `data:` URL, given without its scheme. `None` if it has no data, as in code that writes maps.
fn after_base64(url: &str) -> Option<&str> {
    let is_of_type = |sign: char| sign.is_ascii_alphanumeric() || "/;=+-".contains(sign);
    let after_type = url.trim_start_matches(is_of_type);
    let data = after_type.strip_prefix(',').filter(|_| url[..url.len() - after_type.len()].ends_with(";base64"))?;
    let rest = data.trim_start_matches(|sign: char| sign.is_ascii_alphanumeric() || "+/=_-".contains(sign));
    (rest.len() < data.len()).then_some(rest)
}
