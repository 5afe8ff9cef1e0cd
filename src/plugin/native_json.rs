//! `JSON.stringify` for the prelude in the linked QuickJS. The engine's own allocates a string for each key, index and
//! number.
//!
//! This one writes only plain data, and leaves any other value to the engine, so the text is the same on every host.
//! An audit passes a replacer, and so compares the two.

use rquickjs::atom::PredefinedAtom;
use rquickjs::function::Opt;
use rquickjs::{Array, Atom, Coerced, Function, Object, String as JsString, Value};

use crate::limits::ANSWER_BYTES_MAX;
use crate::wire::needs_escape;

/// A deeper value may be circular.
const DEPTH_MAX: u32 = 32;
/// Enough for most states.
const INITIAL_BYTES: usize = 512;

pub fn stringify<'js>(value: Value<'js>, replacer: Opt<Value<'js>>) -> rquickjs::Result<Option<JsString<'js>>> {
    let ctx = value.ctx();
    if let Some(replacer) = replacer.0.filter(|replacer| !replacer.is_undefined()) {
        return ctx.json_stringify_replacer(&value, replacer);
    }
    let mut writer = Writer {
        json: Vec::with_capacity(INITIAL_BYTES),
        object_prototype: Function::prototype(ctx.clone()).get_prototype(),
    };
    // A lone surrogate is not UTF-8.
    match writer.value(value.clone(), 0).and_then(|()| str::from_utf8(&writer.json).or(Err(Stop::NotPlain))) {
        Ok(json) => JsString::from_str(ctx.clone(), json).map(Some),
        Err(Stop::NotPlain) => ctx.json_stringify(&value),
        Err(Stop::Thrown) => Err(rquickjs::Error::Exception),
    }
}

enum Stop {
    NotPlain,
    /// A getter has thrown, or a limit is exceeded. The engine holds the exception.
    Thrown,
}

impl From<rquickjs::Error> for Stop {
    fn from(_: rquickjs::Error) -> Self {
        Self::Thrown
    }
}

struct Writer<'js> {
    json: Vec<u8>,
    object_prototype: Option<Object<'js>>,
}

impl<'js> Writer<'js> {
    fn value(&mut self, value: Value<'js>, depth: u32) -> Result<(), Stop> {
        // The engine's memory limit does not cover this buffer.
        if depth > DEPTH_MAX || self.json.len() > ANSWER_BYTES_MAX {
            return Err(Stop::NotPlain);
        }
        // The engine may hold a whole number as a float.
        if let Some(number) = value.as_number().filter(|number| f64::from(*number as i32) == *number) {
            self.serialize(&(number as i32))
        } else if value.is_string() {
            self.string(value.into_string().ok_or(Stop::NotPlain)?)
        } else if value.is_null() || value.is_bool() {
            self.serialize(&value.as_bool())
        } else if value.as_float().is_some_and(f64::is_finite) {
            self.json.extend_from_slice(value.get::<Coerced<String>>()?.as_bytes());
            Ok(())
        } else if value.is_array() {
            self.array(value.as_array().ok_or(Stop::NotPlain)?, depth)
        } else {
            self.object(value.as_object().ok_or(Stop::NotPlain)?, depth)
        }
    }

    fn serialize(&mut self, value: &impl serde::Serialize) -> Result<(), Stop> {
        serde_json::to_writer(&mut self.json, value).or(Err(Stop::NotPlain))
    }

    fn string(&mut self, string: JsString<'js>) -> Result<(), Stop> {
        let string = string.to_cstring()?;
        let bytes = string.as_bytes();
        if bytes.len() > ANSWER_BYTES_MAX {
            return Err(Stop::NotPlain);
        }
        if needs_escape(bytes) {
            return self.serialize(&str::from_utf8(bytes).or(Err(Stop::NotPlain))?);
        }
        self.json.push(b'"');
        self.json.extend_from_slice(bytes);
        self.json.push(b'"');
        Ok(())
    }

    fn array(&mut self, array: &Array<'js>, depth: u32) -> Result<(), Stop> {
        if array.as_object().contains_key(PredefinedAtom::ToJSON)? {
            return Err(Stop::NotPlain);
        }
        self.json.push(b'[');
        for index in 0..array.len() {
            if index > 0 {
                self.json.push(b',');
            }
            self.value(array.get(index)?, depth + 1)?;
        }
        self.json.push(b']');
        Ok(())
    }

    fn object(&mut self, object: &Object<'js>, depth: u32) -> Result<(), Stop> {
        // A proxy is ruled out first, because `get_prototype` must not throw.
        if object.is_proxy()
            || object.is_function()
            || object.get_prototype() != self.object_prototype
            || object.contains_key(PredefinedAtom::ToJSON)?
        {
            return Err(Stop::NotPlain);
        }
        self.json.push(b'{');
        let start = self.json.len();
        for key in object.keys::<Atom>() {
            let key = key?;
            let name = key.to_js_string()?;
            let value: Value = object.get(key)?;
            if value.is_undefined() {
                continue;
            }
            if self.json.len() > start {
                self.json.push(b',');
            }
            self.string(name)?;
            self.json.push(b':');
            self.value(value, depth + 1)?;
        }
        self.json.push(b'}');
        Ok(())
    }
}
