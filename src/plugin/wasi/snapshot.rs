//! A copy of an instance's memory and globals. It shares unchanged parts with an earlier one, and fits any instance.

use std::sync::Arc;

use super::calls::{GLOBAL_NAMES, GLOBALS_BYTES, GROW, Global};
use crate::failure::Failure;
use crate::guest::WasmGuest;
use crate::meter::{REASON, RESTORE_GLOBALS, SAVE_GLOBALS};

const CHUNK_BYTES: usize = 16 << 10;
const CHUNKS_PER_PAGE: usize = (64 << 10) / CHUNK_BYTES;

#[derive(Default)]
pub struct Snapshot {
    /// `None` for zeros.
    chunks: Vec<Option<Arc<[u8]>>>,
    own_globals: Vec<u8>,
    globals: [i32; GLOBAL_NAMES.len()],
}

impl Snapshot {
    pub fn take(guest: &mut WasmGuest, earlier: &Self) -> Result<Self, Failure> {
        let globals = GLOBAL_NAMES.map(|name| guest.instance.global(name));
        let mut chunk = vec![0; CHUNK_BYTES];
        let zeros = vec![0; CHUNK_BYTES];
        let chunks = (0..globals[Global::Pages as usize] as usize * CHUNKS_PER_PAGE).map(|index| {
            guest.instance.read(index * CHUNK_BYTES, &mut chunk);
            match earlier.chunks.get(index) {
                Some(Some(same)) if is_same(same, &chunk) => Some(Arc::clone(same)),
                _ => (!is_same(&zeros, &chunk)).then(|| chunk[..].into()),
            }
        });
        let mut this = Self { chunks: chunks.collect(), own_globals: vec![0; GLOBALS_BYTES], globals };
        let first = this.chunks.first().ok_or_else(|| Failure::invalid("the memory is empty"))?;
        let unsaved = |_| Failure::invalid("a WASI program has at most 512 mutable globals, all of them numbers");
        guest.invoke(SAVE_GLOBALS, &[]).map_err(unsaved)?;
        guest.instance.read(0, &mut this.own_globals);
        guest.instance.write(0, first.as_deref().unwrap_or(&zeros));
        Ok(this)
    }

    pub fn restore(&self, guest: &mut WasmGuest) -> Result<(), Failure> {
        guest.instance.set_global(REASON, 0);
        guest.instance.write(0, &self.own_globals);
        guest.invoke(RESTORE_GLOBALS, &[])?;
        guest.instance.set_global(GLOBAL_NAMES[Global::Pages as usize], 0);
        guest.instance.set_global(GLOBAL_NAMES[Global::Operand as usize], self.globals[Global::Pages as usize]);
        guest.invoke(GROW, &[])?;
        for (index, chunk) in self.chunks.iter().enumerate() {
            if let Some(chunk) = chunk {
                guest.instance.write(index * CHUNK_BYTES, chunk);
            }
        }
        for (name, value) in GLOBAL_NAMES.iter().zip(self.globals) {
            guest.instance.set_global(name, value);
        }
        Ok(())
    }

    /// Its share of the memory that it holds.
    pub fn bytes(&self) -> usize {
        self.chunks.iter().flatten().map(|chunk| CHUNK_BYTES / Arc::strong_count(chunk)).sum()
    }
}

/// In wasm, `==` compares single bytes.
fn is_same(one: &[u8], other: &[u8]) -> bool {
    let one = one.as_chunks().0;
    let other = other.as_chunks().0;
    let mut index = 0;
    while index < one.len() && u128::from_ne_bytes(one[index]) == u128::from_ne_bytes(other[index]) {
        index += 1;
    }
    index == one.len()
}
