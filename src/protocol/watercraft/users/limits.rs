//! Length limits on user messages, keys and values.

use crate::message::{KEY_CHARS_MAX, Request, TEXT_CHARS_MAX, VALUE_CHARS_MAX};
use crate::users::answers::RequestError;
use crate::versions::counted::SEPARATOR;
use crate::versions::history::{APPENDED, Change};

/// Whether a peer's change has a key and a value that a request can have.
pub fn is_within_limits(change: &Change) -> bool {
    let value_fits = |value: &str| fits(value.strip_prefix(APPENDED).unwrap_or(value), VALUE_CHARS_MAX);
    fits(&change.key, KEY_CHARS_MAX) && change.value.as_deref().is_none_or(value_fits)
}

/// Validates a request.
///
/// # Errors
/// A text, key or value is empty or too long, or a key contains whitespace.
pub fn check(request: &Request) -> Result<(), RequestError> {
    match request {
        Request::Send { text } | Request::SendTo { text, .. } if !fits(text, TEXT_CHARS_MAX) => Err(RequestError::Text),
        Request::Set { key, .. } | Request::Delete { key } | Request::Append { key, .. }
            if !fits(key, KEY_CHARS_MAX) || key.contains(char::is_whitespace) =>
        {
            Err(RequestError::Key)
        }
        Request::Set { value, .. } if !fits(value, VALUE_CHARS_MAX) => Err(RequestError::Value),
        Request::Append { word, .. } if !fits(word, VALUE_CHARS_MAX) || word.contains(SEPARATOR) => {
            Err(RequestError::Word)
        }
        _ => Ok(()),
    }
}

/// Whether a text is neither empty nor too long.
pub fn fits(text: &str, chars_max: usize) -> bool {
    !text.is_empty() && text.chars().count() <= chars_max
}
