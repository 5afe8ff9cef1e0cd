//! Writes wasm's binary format.

pub mod op {
    pub const UNREACHABLE: u8 = 0x00;
    pub const IF: [u8; 2] = [0x04, 0x40];
    pub const END: u8 = 0x0b;
    pub const LOOP: [u8; 2] = [0x03, 0x40];
    pub const BRANCH: u8 = 0x0c;
    pub const CALL: u8 = 0x10;
    pub const LOCAL_SET: u8 = 0x21;
    pub const LOCAL_GET: u8 = 0x20;
    pub const LOCAL_TEE: u8 = 0x22;
    pub const GLOBAL_GET: u8 = 0x23;
    pub const GLOBAL_SET: u8 = 0x24;
    pub const I64_STORE: [u8; 3] = [0x37, 0, 0];
    pub const I32_CONST: u8 = 0x41;
    pub const I64_ZERO: [u8; 2] = [0x42, 0];
    pub const LT_S: u8 = 0x48;
    pub const GT_S: u8 = 0x4a;
    pub const ADD: u8 = 0x6a;
    pub const SUB: u8 = 0x6b;
    pub const SHR_U: u8 = 0x76;
    pub const MEMORY_FILL: [u8; 3] = [0xfc, 11, 0];
    pub const TYPE_I32: u8 = 0x7f;
    pub const TYPE_I64: u8 = 0x7e;
    /// A function without parameters and results.
    pub const TYPE_PROCEDURE: [u8; 3] = [0x60, 0, 0];
}

/// Bytes in wasm's binary format.
#[derive(Default)]
pub struct Out(pub Vec<u8>);

impl Out {
    pub fn bytes(&mut self, bytes: &[u8]) -> &mut Self {
        self.0.extend_from_slice(bytes);
        self
    }

    pub fn number(&mut self, mut number: u64) -> &mut Self {
        while number >= 0x80 {
            self.0.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.bytes(&[number as u8])
    }

    pub fn sized(&mut self, bytes: &[u8]) -> &mut Self {
        self.number(bytes.len() as u64).bytes(bytes)
    }

    pub fn indexed(&mut self, op: u8, index: u32) -> &mut Self {
        self.bytes(&[op]).number(index.into())
    }

    /// `i32.const` of a number that is not negative.
    pub fn constant(&mut self, mut number: i32) -> &mut Self {
        self.0.push(op::I32_CONST);
        while number >= 0x40 {
            self.0.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.bytes(&[number as u8])
    }

    /// A section that is a list.
    pub fn list(&mut self, id: u8, len: usize, parts: &[&[u8]]) {
        self.bytes(&[id]).sized(&Self::default().number(len as u64).bytes(&parts.concat()).0);
    }
}
