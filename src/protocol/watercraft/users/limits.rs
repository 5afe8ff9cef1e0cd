//! Length limits on user messages, keys and values.

use crate::message::{KEY_CHARS_MAX, Request, TEXT_CHARS_MAX, VALUE_CHARS_MAX};
use crate::users::answers::RequestError;
use crate::versions::counted::SEPARATOR;

/// Maximum number of keys of a group. Scripts have lower limits, because a table shows their whole register.
pub const GROUP_KEYS_MAX: usize = 2_000;
/// Maximum size of a group's key, in UTF-8.
pub const GROUP_KEY_BYTES_MAX: usize = 1_000;
/// Maximum size of a group's value.
pub const GROUP_VALUE_BYTES_MAX: usize = 32_000;
/// Maximum size of all keys and values of a group. They have to fit into one packet.
pub const GROUP_BYTES_MAX: usize = 1_200_000;
/// Maximum number of unconfirmed changes at one peer of a group.
pub const GROUP_PENDING_MAX: usize = 4_000;

/// Validates a group's change.
///
/// # Errors
/// The key or the value is too long.
pub fn check_group_change(key: &str, value: Option<&str>) -> Result<(), RequestError> {
    let is_valid = key.len() <= GROUP_KEY_BYTES_MAX && value.is_none_or(|value| value.len() <= GROUP_VALUE_BYTES_MAX);
    if is_valid { Ok(()) } else { Err(RequestError::GroupEntry) }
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
        Request::Change { key, value, .. } | Request::Update { key, value, .. } => {
            check_group_change(key, value.as_deref())
        }
        _ => Ok(()),
    }
}

/// Whether a text is neither empty nor too long.
pub fn fits(text: &str, chars_max: usize) -> bool {
    !text.is_empty() && text.chars().count() <= chars_max
}
