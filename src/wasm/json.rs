//! Writes a value as JSON, for the page to parse in one call.
//!
//! A general serializer can fail at each field, and the code for that is a large part of a protocol's module. This one
//! cannot fail, and leaves the printing of fractions to JavaScript. An infinite number stays one, and NaN becomes `null`.

use std::fmt::{self, Display, Write};

use js_sys::Number;
use serde::Serialize;
use serde::ser::{self, Serializer};

pub fn to_json<T: Serialize + ?Sized>(value: &T) -> String {
    let mut json = Json(String::new());
    json.write(value);
    json.0
}

/// Each item of a list or an object is followed by a comma, until `close` removes the last one.
struct Json(String);

#[derive(Debug)]
enum Never {}

impl Display for Never {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {}
    }
}

impl std::error::Error for Never {}

impl ser::Error for Never {
    fn custom<T: Display>(message: T) -> Self {
        unreachable!("no type of the page refuses to be serialized: {message}")
    }
}

impl Json {
    fn write<T: Serialize + ?Sized>(&mut self, value: &T) {
        let Ok(()) = value.serialize(self);
    }

    #[inline(never)]
    fn push(&mut self, text: &str) {
        self.0.push_str(text);
    }

    fn item<T: Serialize + ?Sized>(&mut self, value: &T) {
        self.write(value);
        self.push(",");
    }

    #[inline(never)]
    fn key(&mut self, name: &str) {
        self.text(name);
        self.push(":");
    }

    #[inline(never)]
    fn open_variant(&mut self, name: &str, bracket: &str) {
        self.push("{");
        self.key(name);
        self.push(bracket);
    }

    #[inline(never)]
    fn close(&mut self, brackets: &str) {
        if self.0.ends_with(',') {
            self.0.pop();
        }
        self.push(brackets);
    }

    #[inline(never)]
    fn text(&mut self, text: &str) {
        self.push("\"");
        let mut start = 0;
        for (index, byte) in text.bytes().enumerate() {
            if byte < b' ' || byte == b'"' || byte == b'\\' {
                self.push(&text[start..index]);
                // Writing to a string cannot fail.
                _ = write!(self.0, "\\u{byte:04x}");
                start = index + 1;
            }
        }
        self.push(&text[start..]);
        self.push("\"");
    }

    #[inline(never)]
    fn number(&mut self, number: f64) {
        let whole = number as i64;
        if whole as f64 == number {
            _ = write!(self.0, "{whole}");
        } else if number.is_nan() {
            self.push("null");
        } else if number.is_infinite() {
            self.push(if number > 0.0 { "1e999" } else { "-1e999" });
        } else {
            let printed = Number::from(number).to_string_with_radix(10).expect("10 is a radix");
            self.push(&String::from(printed));
        }
    }
}

macro_rules! numbers {
    ($($method:ident: $kind:ty),*) => {$(
        fn $method(self, number: $kind) -> Result<(), Never> {
            self.number(number as f64);
            Ok(())
        }
    )*};
}

impl Serializer for &mut Json {
    type Ok = ();
    type Error = Never;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    numbers!(serialize_i8: i8, serialize_i16: i16, serialize_i32: i32, serialize_i64: i64);
    numbers!(serialize_u8: u8, serialize_u16: u16, serialize_u32: u32, serialize_u64: u64);
    numbers!(serialize_f32: f32, serialize_f64: f64);

    fn serialize_bool(self, value: bool) -> Result<(), Never> {
        self.push(if value { "true" } else { "false" });
        Ok(())
    }

    fn serialize_char(self, value: char) -> Result<(), Never> {
        self.serialize_str(value.encode_utf8(&mut [0; 4]))
    }

    fn serialize_str(self, value: &str) -> Result<(), Never> {
        self.text(value);
        Ok(())
    }

    fn serialize_bytes(self, bytes: &[u8]) -> Result<(), Never> {
        self.collect_seq(bytes)
    }

    fn serialize_none(self) -> Result<(), Never> {
        self.serialize_unit()
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<(), Never> {
        value.serialize(self)
    }

    fn serialize_unit(self) -> Result<(), Never> {
        self.push("null");
        Ok(())
    }

    fn serialize_unit_struct(self, _: &'static str) -> Result<(), Never> {
        self.serialize_unit()
    }

    fn serialize_unit_variant(self, _: &'static str, _: u32, variant: &'static str) -> Result<(), Never> {
        self.serialize_str(variant)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &'static str, value: &T) -> Result<(), Never> {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        value: &T,
    ) -> Result<(), Never> {
        self.open_variant(variant, "");
        self.write(value);
        self.push("}");
        Ok(())
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Self, Never> {
        self.push("[");
        Ok(self)
    }

    fn serialize_tuple(self, _: usize) -> Result<Self, Never> {
        self.serialize_seq(None)
    }

    fn serialize_tuple_struct(self, _: &'static str, _: usize) -> Result<Self, Never> {
        self.serialize_seq(None)
    }

    fn serialize_tuple_variant(self, _: &'static str, _: u32, variant: &'static str, _: usize) -> Result<Self, Never> {
        self.open_variant(variant, "[");
        Ok(self)
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Self, Never> {
        self.push("{");
        Ok(self)
    }

    fn serialize_struct(self, _: &'static str, _: usize) -> Result<Self, Never> {
        self.serialize_map(None)
    }

    fn serialize_struct_variant(self, _: &'static str, _: u32, variant: &'static str, _: usize) -> Result<Self, Never> {
        self.open_variant(variant, "{");
        Ok(self)
    }

    /// The default goes through an iterator adapter for each type.
    fn collect_seq<I: IntoIterator<Item: Serialize>>(self, items: I) -> Result<(), Never> {
        self.push("[");
        for item in items {
            self.item(&item);
        }
        self.close("]");
        Ok(())
    }
}

/// Implements one of serde's traits for the items of a list, or with `$name` for the fields of an object.
macro_rules! compound {
    ($kind:ident, $method:ident($($name:ident)?), $brackets:literal) => {
        impl ser::$kind for &mut Json {
            type Ok = ();
            type Error = Never;

            fn $method<T: Serialize + ?Sized>(&mut self, $($name: &'static str,)? value: &T) -> Result<(), Never> {
                $(self.key($name);)?
                self.item(value);
                Ok(())
            }

            fn end(self) -> Result<(), Never> {
                self.close($brackets);
                Ok(())
            }
        }
    };
}

compound!(SerializeSeq, serialize_element(), "]");
compound!(SerializeTuple, serialize_element(), "]");
compound!(SerializeTupleStruct, serialize_field(), "]");
compound!(SerializeTupleVariant, serialize_field(), "]}");
compound!(SerializeStruct, serialize_field(name), "}");
compound!(SerializeStructVariant, serialize_field(name), "}}");

/// The keys have to be strings.
impl ser::SerializeMap for &mut Json {
    type Ok = ();
    type Error = Never;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), Never> {
        self.write(key);
        self.push(":");
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Never> {
        self.item(value);
        Ok(())
    }

    fn end(self) -> Result<(), Never> {
        self.close("}");
        Ok(())
    }
}
