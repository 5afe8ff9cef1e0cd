//! The WASI calls of a program, as wasm functions inside its module. They need nothing from an engine, so they are the
//! same on every host, and the lab talks to them through exported globals.
//!
//! The size of the memory is such a global too. An instance can therefore go back to a snapshot with less memory.

use wasmparser::FuncType;
use wasmparser::ValType::{I32, I64};

use crate::binary::{Out, op};
use crate::meter::{Additions, Globals, OUT_OF_MEMORY, RESTORE_GLOBALS, SAVE_GLOBALS};

pub const MEMORY_BYTES_MAX: u64 = 128 << 20;
/// Adds [`Global::Operand`] zeroed pages to the memory, and leaves its previous size there.
pub const GROW: &str = "lab:grow";
/// The module's own globals are saved to the start of the memory, and restored from there.
pub const GLOBALS_BYTES: usize = 4_096;
/// Each reading advances the clock, so that a time is later than the one before it, as real ones are.
const TICK_NS: i32 = 50;
const IDLE_DESCRIPTOR: i32 = 3;

#[derive(Clone, Copy)]
pub enum Global {
    Pages,
    Operand,
    /// The halves of the time in nanoseconds.
    TimeHigh,
    TimeLow,
    /// The timeout of the last wait, in microseconds.
    Wait,
    IsIdle,
    Random,
    /// The ring buffer for the output, and the number of bytes that were written to it.
    OutputAt,
    OutputSize,
    Written,
}

pub const GLOBAL_NAMES: [&str; 10] = [
    "lab:pages",
    "lab:operand",
    "lab:high",
    "lab:low",
    "lab:wait",
    "lab:idle",
    "lab:random",
    "lab:output",
    "lab:size",
    "lab:written",
];

mod errno {
    pub const AGAIN: i32 = 6;
    pub const BADF: i32 = 8;
    pub const NOSYS: i32 = 52;
}

/// An instruction, or a few.
#[derive(Clone, Copy)]
enum Op<'a> {
    Raw(&'a [u8]),
    Int(i32),
    Get(u32),
    Set(u32),
    Read(Global),
    Write(Global),
    /// A load or a store, with its offset.
    At(u8, u8),
    /// Adds to a local.
    Skip(u32, i32),
    If(&'a [Op<'a>]),
    /// Repeats while it counts a local down to zero, and charges fuel.
    Times(u32, &'a [Op<'a>]),
    Now,
    /// Adds the `i64` on the stack to the time.
    Advance,
    OutOfMemory,
}

use Global::{IsIdle, Operand, OutputAt, OutputSize, Pages, Random, TimeHigh, TimeLow, Wait, Written};
use Op::{Advance, At, Get, If, Int, Now, OutOfMemory, Raw, Read, Set, Skip, Times, Write};

macro_rules! instructions {
    ($($name:ident = $($byte:literal)+),* $(,)?) => { $(const $name: Op<'static> = Raw(&[$($byte),+]);)* };
}

instructions! {
    ELSE = 0x05, RETURN = 0x0f, SELECT = 0x1b, MEMORY_SIZE = 0x3f 0, MEMORY_GROW = 0x40 0, FILL = 0xfc 11 0,
    IS_ZERO = 0x45, EQ = 0x46, NE = 0x47, LT_S = 0x48, GT_U = 0x4b,
    ADD = 0x6a, SUB = 0x6b, MUL = 0x6c, REM_U = 0x70, OR = 0x72, XOR = 0x73, SHL = 0x74, SHR_U = 0x76,
    MAX_64 = 0x42 0x7f, IS_ZERO_64 = 0x50, LE_U_64 = 0x58, ADD_64 = 0x7c, SUB_64 = 0x7d, DIV_U_64 = 0x80,
    SHL_64 = 0x86, SHR_U_64 = 0x88, WRAP = 0xa7, WIDEN = 0xad,
}

const LOAD: u8 = 0x28;
const LOAD_64: u8 = 0x29;
const LOAD_8: u8 = 0x2d;
const STORE: u8 = 0x36;
const STORE_64: u8 = 0x37;
const STORE_8: u8 = 0x3a;

// The locals of every function: after the parameters up to 15 they are `i32`, and then come two `i64`.
const FIRST: u32 = 14;
const SECOND: u32 = 15;
const TIMEOUT: u32 = 16;
const TIME: u32 = 17;

fn emit(out: &mut Out, globals: Globals, ops: &[Op<'_>]) {
    for instruction in ops {
        let mut expand = |parts: &[&[Op<'_>]]| parts.iter().for_each(|ops| emit(out, globals, ops));
        match *instruction {
            Raw(bytes) => _ = out.bytes(bytes),
            Int(number) => _ = out.constant(number),
            Get(local) => _ = out.indexed(op::LOCAL_GET, local),
            Set(local) => _ = out.indexed(op::LOCAL_SET, local),
            Read(global) => _ = out.indexed(op::GLOBAL_GET, globals.reason + 1 + global as u32),
            Write(global) => _ = out.indexed(op::GLOBAL_SET, globals.reason + 1 + global as u32),
            At(access, offset) => _ = out.bytes(&[access, 0, offset]),
            Skip(local, by) => expand(&[&[Get(local), Int(by), ADD, Set(local)]]),
            If(then) => expand(&[&[Raw(&op::IF)], then, &[Raw(&[op::END])]]),
            Times(count, body) => {
                expand(&[&[Raw(&op::LOOP), Get(count), Raw(&op::IF)], body, &[Get(count), Int(1), SUB, Set(count)]]);
                globals.charge(out, |out| out.constant(1));
                out.indexed(op::BRANCH, 1).bytes(&[op::END, op::END]);
            }
            Now => expand(&[&[Read(TimeHigh), WIDEN, Int(32), WIDEN, SHL_64, Read(TimeLow), WIDEN, ADD_64]]),
            Advance => expand(&[
                &[Now, ADD_64, Set(TIME), Get(TIME), WRAP, Write(TimeLow)],
                &[Get(TIME), Int(32), WIDEN, SHR_U_64, WRAP, Write(TimeHigh)],
            ]),
            OutOfMemory => _ = globals.trap(out, OUT_OF_MEMORY),
        }
    }
}

fn body(params: usize, globals: Globals, ops: &[Op<'_>]) -> Vec<u8> {
    let mut out = Out(vec![2, (TIMEOUT as usize).saturating_sub(params) as u8, op::TYPE_I32, 2, op::TYPE_I64]);
    emit(&mut out, globals, ops);
    out.bytes(&[op::END]);
    out.0
}

/// A counter, mixed by multiplications and shifts.
#[rustfmt::skip]
const RANDOM_GET: &[Op<'_>] = &[
    Times(1, &[
        Read(Random), Int(0x61c8_8647), ADD, Write(Random),
        Read(Random), Read(Random), Int(16), SHR_U, XOR, Int(0x21f0_aaad), MUL, Set(FIRST),
        Get(0), Get(FIRST), Get(FIRST), Int(15), SHR_U, XOR, Int(0x735a_2d97), MUL, Int(24), SHR_U, At(STORE_8, 0),
        Skip(0, 1),
    ]),
    Int(0),
];

#[rustfmt::skip]
const FD_WRITE: &[Op<'_>] = &[
    Get(0), Int(2), GT_U, If(&[Int(errno::BADF), RETURN]),
    Read(Written), Set(0),
    Times(2, &[
        Get(1), At(LOAD, 0), Set(FIRST), Get(1), At(LOAD, 4), Set(SECOND), Skip(1, 8),
        Times(SECOND, &[
            Read(OutputSize),
            If(&[Read(OutputAt), Read(Written), Read(OutputSize), REM_U, ADD, Get(FIRST), At(LOAD_8, 0), At(STORE_8, 0)]),
            Read(Written), Int(1), ADD, Write(Written), Skip(FIRST, 1),
        ]),
    ]),
    Get(3), Read(Written), Get(0), SUB, At(STORE, 0), Int(0),
];

/// The idle descriptor is at its end once after each wait.
#[rustfmt::skip]
const FD_READ: &[Op<'_>] = &[
    Get(0), Int(IDLE_DESCRIPTOR), NE, If(&[Int(errno::BADF), RETURN]),
    Read(IsIdle), IS_ZERO, If(&[Int(errno::AGAIN), RETURN]),
    Int(0), Write(IsIdle), Get(3), Int(0), At(STORE, 0), Int(0),
];

/// Only the idle descriptor has a flag: it does not block.
#[rustfmt::skip]
const FD_FDSTAT_GET: &[Op<'_>] = &[
    Get(0), Int(IDLE_DESCRIPTOR), GT_U, If(&[Int(errno::BADF), RETURN]),
    Get(1), Int(0), Int(24), FILL,
    Get(1), Get(0), Int(IDLE_DESCRIPTOR), EQ, Int(2), SHL, At(STORE_8, 2), Int(0),
];

#[rustfmt::skip]
const POLL_ONEOFF: &[Op<'_>] = &[
    // FIRST becomes the subscription of the earliest clock, and SECOND that of a descriptor.
    MAX_64, Set(TIMEOUT),
    Times(2, &[
        Get(0), At(LOAD_8, 8),
        If(&[
            Get(0), Set(SECOND),
            ELSE,
            Get(0), At(LOAD_64, 24), Set(TIME),
            Get(0), At(LOAD_8, 40), If(&[Get(TIME), Now, SUB_64, Int(0), WIDEN, Now, Get(TIME), LE_U_64, SELECT, Set(TIME)]),
            Get(TIME), Get(TIMEOUT), LE_U_64, If(&[Get(TIME), Set(TIMEOUT), Get(0), Set(FIRST)]),
        ]),
        Skip(0, 48),
    ]),
    // A plain sleep passes at once. A wait for a descriptor means that the program is idle.
    Get(SECOND), IS_ZERO, Get(TIMEOUT), IS_ZERO_64, OR,
    If(&[
        Get(TIMEOUT), Advance,
        ELSE,
        Get(TIMEOUT), Int(1_000), WIDEN, DIV_U_64, Set(TIME),
        Get(TIME), WRAP, Int(i32::MAX), Get(TIME), Int(i32::MAX), WIDEN, LE_U_64, SELECT, Write(Wait),
        Int(1), Write(IsIdle), Get(SECOND), Set(FIRST),
    ]),
    Get(1), Int(0), Int(32), FILL,
    Get(1), Get(FIRST), At(LOAD_64, 0), At(STORE_64, 0),
    Get(1), Get(FIRST), At(LOAD_8, 8), At(STORE_8, 10),
    Get(3), Int(1), At(STORE, 0), Int(0),
];

#[rustfmt::skip]
const GROW_MEMORY: &[Op<'_>] = &[
    Read(Operand), Int((MEMORY_BYTES_MAX >> 16) as i32), Read(Pages), SUB, GT_U, If(&[OutOfMemory]),
    Read(Pages), Read(Operand), ADD, Set(FIRST),
    // Only the pages that the engine has already can hold anything.
    Read(Pages), Int(16), SHL, Int(0),
    MEMORY_SIZE, Get(FIRST), Get(FIRST), MEMORY_SIZE, GT_U, SELECT, Read(Pages), SUB, Int(16), SHL, FILL,
    Get(FIRST), MEMORY_SIZE, GT_U, If(&[Get(FIRST), MEMORY_SIZE, SUB, MEMORY_GROW, Int(0), LT_S, If(&[OutOfMemory])]),
    Read(Pages), Write(Operand), Get(FIRST), Write(Pages),
];

pub struct Wasi;

impl Additions for Wasi {
    fn memory_bytes_max(&self) -> u64 {
        MEMORY_BYTES_MAX
    }

    fn globals(&self, pages: i32) -> Vec<(&'static str, i32)> {
        let mut all = GLOBAL_NAMES.map(|name| (name, 0));
        all[Pages as usize].1 = pages;
        all.to_vec()
    }

    fn procedure_names(&self) -> &'static [&'static str] {
        &[GROW, SAVE_GLOBALS, RESTORE_GLOBALS]
    }

    fn procedures(&self, mutable: &[(u32, &[u8])], globals: Globals) -> Vec<Vec<u8>> {
        let (mut save, mut restore) = (Out::default(), Out::default());
        for (at, (index, declaration)) in (0..).step_by(8).zip(mutable) {
            // The four number types, their loads and their stores are each numbered in a row.
            let kind = op::TYPE_I32 - declaration[0];
            if kind > 3 || at >= GLOBALS_BYTES as i32 {
                save.bytes(&[op::UNREACHABLE]);
                break;
            }
            save.constant(at).indexed(op::GLOBAL_GET, *index).bytes(&[STORE + kind, 0, 0]);
            restore.constant(at).bytes(&[LOAD + kind, 0, 0]).indexed(op::GLOBAL_SET, *index);
        }
        [GROW_MEMORY, &[Raw(&save.0)], &[Raw(&restore.0)]].map(|ops| body(0, globals, ops)).to_vec()
    }

    fn import(&self, path: &str, ty: &FuncType, globals: Globals) -> Option<Vec<u8>> {
        if (path, ty.params(), ty.results()) == ("lab.output", &[I32, I32], &[]) {
            return Some(body(
                2,
                globals,
                &[Get(0), Write(OutputAt), Get(1), Write(OutputSize), Int(0), Write(Written)],
            ));
        }
        let name = path.strip_prefix("wasi_snapshot_preview1.").filter(|_| ty.results() == [I32])?;
        let ops: &[Op<'_>] = match (name, ty.params()) {
            ("clock_time_get", [I32, I64, I32]) => {
                &[Int(TICK_NS), WIDEN, Advance, Get(2), Get(TIME), At(STORE_64, 0), Int(0)]
            }
            ("args_sizes_get" | "environ_sizes_get", [I32, I32]) => {
                &[Get(0), Int(0), At(STORE, 0), Get(1), Int(0), At(STORE, 0), Int(0)]
            }
            ("random_get", [I32, I32]) => RANDOM_GET,
            ("fd_fdstat_get", [I32, I32]) => FD_FDSTAT_GET,
            ("fd_write", [I32, I32, I32, I32]) => FD_WRITE,
            ("fd_read", [I32, I32, I32, I32]) => FD_READ,
            ("poll_oneoff", [I32, I32, I32, I32]) => POLL_ONEOFF,
            ("args_get" | "environ_get" | "sched_yield" | "fd_fdstat_set_flags" | "fd_close" | "fd_sync", _) => {
                &[Int(0)]
            }
            ("fd_prestat_get", _) => &[Int(errno::BADF)],
            _ => &[Int(errno::NOSYS)],
        };
        Some(body(ty.params().len(), globals, ops))
    }

    fn resize(&self, grows: bool, out: &mut Out, globals: Globals) -> bool {
        if grows {
            emit(out, globals, &[Write(Operand)]);
            out.indexed(op::CALL, globals.procedures);
        }
        emit(out, globals, &[Read(if grows { Operand } else { Pages })]);
        true
    }
}
