//! Portable 64-bit hashes, identical in native builds and in every browser.

use std::hash::{Hash, Hasher};

/// A hasher whose output does not depend on the platform's word size: SipHash-1-3 with a key of zeros.
///
/// Every step hashes dozens of small integers. A general implementation is fast at that only if it is inlined
/// everywhere, which a wasm module that is optimised for size does not do.
#[derive(Clone, Debug)]
pub struct Fingerprint {
    state: [u64; 4],
    /// The last `len % 8` bytes, which are not in `state` yet.
    tail: u64,
    /// The number of bytes so far, modulo 2³².
    len: u32,
}

impl Default for Fingerprint {
    fn default() -> Self {
        let state = [0x736f_6d65_7073_6575, 0x646f_7261_6e64_6f6d, 0x6c79_6765_6e65_7261, 0x7465_6462_7974_6573];
        Self { state, tail: 0, len: 0 }
    }
}

impl Fingerprint {
    /// Appends the low `count` bytes of `value`, from 1 to 8. Its other bytes must be zero.
    #[inline]
    fn push(&mut self, value: u64, count: u32) {
        let used = self.len % 8;
        self.len = self.len.wrapping_add(count);
        self.tail |= value << (8 * used);
        if used + count >= 8 {
            self.state = round(self.state, self.tail);
            self.tail = value >> 1 >> (63 - 8 * used);
        }
    }
}

/// One SipRound, which also absorbs a word.
#[inline(always)]
fn round([mut a, mut b, mut c, mut d]: [u64; 4], word: u64) -> [u64; 4] {
    d ^= word;
    (a, c) = (a.wrapping_add(b), c.wrapping_add(d));
    (b, d) = (b.rotate_left(13) ^ a, d.rotate_left(16) ^ c);
    (a, c) = (a.rotate_left(32).wrapping_add(d), c.wrapping_add(b));
    [a ^ word, b.rotate_left(17) ^ c, c.rotate_left(32), d.rotate_left(21) ^ a]
}

impl Hasher for Fingerprint {
    fn finish(&self) -> u64 {
        let [a, b, c, d] = round(self.state, self.tail | u64::from(self.len) << 56);
        let [a, b, c, d] = round(round(round([a, b, c ^ 0xff, d], 0), 0), 0);
        a ^ b ^ c ^ d
    }

    fn write(&mut self, bytes: &[u8]) {
        let (words, rest) = bytes.as_chunks();
        // Whole words leave the length of the tail as it is.
        let tail_bits = 8 * (self.len % 8);
        for word in words {
            let word = u64::from_le_bytes(*word);
            self.state = round(self.state, self.tail | word << tail_bits);
            self.tail = word >> 1 >> (63 - tail_bits);
        }
        self.len = self.len.wrapping_add(size_of_val(words) as u32);
        if !rest.is_empty() {
            self.push(rest.iter().rfold(0, |word, byte| word << 8 | u64::from(*byte)), rest.len() as u32);
        }
    }

    #[inline]
    fn write_u8(&mut self, value: u8) {
        self.push(value.into(), 1);
    }

    #[inline]
    fn write_u16(&mut self, value: u16) {
        self.push(value.into(), 2);
    }

    #[inline]
    fn write_u32(&mut self, value: u32) {
        self.push(value.into(), 4);
    }

    #[inline]
    fn write_u64(&mut self, value: u64) {
        self.push(value, 8);
    }

    // Lengths and enum tags are hashed as machine words, which are 4 bytes long in WebAssembly.
    #[inline]
    fn write_usize(&mut self, value: usize) {
        self.push(value as u64, 8);
    }

    #[inline]
    fn write_isize(&mut self, value: isize) {
        self.push(value as i64 as u64, 8);
    }
}

/// The fingerprint of one value.
pub fn fingerprint_of<T: Hash + ?Sized>(value: &T) -> u64 {
    let mut hasher = Fingerprint::default();
    value.hash(&mut hasher);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_mix_of_writes_hashes_like_the_reference_implementation() {
        let (mut own, mut reference) = (Fingerprint::default(), siphasher::sip::SipHasher13::new());
        for turn in 0..2_000 {
            let value = reference.finish();
            for hasher in [&mut own as &mut dyn Hasher, &mut reference] {
                match value % 6 {
                    0 => hasher.write_u8((value >> 8) as u8),
                    1 => hasher.write_u16(value as u16),
                    2 => hasher.write_u32(value as u32),
                    3 => hasher.write_u64(value),
                    4 => hasher.write_i64(-turn),
                    _ => hasher.write(&value.to_le_bytes().repeat(3)[..turn as usize % 25]),
                }
            }
            assert_eq!(own.finish(), reference.finish(), "turn {turn}");
        }
    }

    #[test]
    fn a_fingerprint_is_a_fixed_number_on_every_platform() {
        // tests/bindings/web.rs asserts the same value in a browser.
        let value = (Some(3_u16), vec!["b", "c"], [1_u64, 2]);
        assert_eq!(fingerprint_of(&value), 0x1cb9_d543_ebde_0089);
    }
}
