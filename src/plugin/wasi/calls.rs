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
/// The last of the standard descriptors.
const STDERR: i32 = 2;
/// The program waits for this descriptor when it has nothing else to do.
const IDLE_DESCRIPTOR: i32 = 3;
/// A wasm page has 2^16 bytes.
const PAGE_BITS: i32 = 16;
const NS_PER_US: i32 = 1_000;
/// The room for a saved global: that of the widest number type.
const GLOBAL_SLOT_BYTES: usize = 8;
/// `i32`, `i64`, `f32` and `f64`.
const NUMBER_TYPES: u8 = 4;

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
    pub const SUCCESS: i32 = 0;
    pub const AGAIN: i32 = 6;
    pub const BADF: i32 = 8;
    pub const NOSYS: i32 = 52;
}

// The structs of `wasi_snapshot_preview1`: the offsets of the fields that are used here, and the sizes, in bytes.

/// One of the buffers of a write.
mod iovec {
    pub const BUF: u8 = 0;
    pub const BUF_LEN: u8 = 4;
    pub const SIZE: i32 = 8;
}

/// The attributes of a descriptor.
mod fdstat {
    pub const FLAGS: u8 = 2;
    pub const SIZE: i32 = 24;
    /// The position of `nonblock` among the flags.
    pub const NONBLOCK_BIT: i32 = 2;
}

/// Something that a program waits for.
mod subscription {
    pub const USERDATA: u8 = 0;
    /// 0 for a clock, and otherwise a descriptor.
    pub const TYPE: u8 = 8;
    pub const CLOCK_TIMEOUT: u8 = 24;
    /// The only flag says that the timeout is an absolute time.
    pub const CLOCK_FLAGS: u8 = 40;
    pub const SIZE: i32 = 48;
}

/// What has ended a wait.
mod event {
    pub const USERDATA: u8 = 0;
    pub const TYPE: u8 = 10;
    pub const SIZE: i32 = 32;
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
    /// Pushes the time, as an `i64`.
    Now,
    /// Adds the `i64` on the stack to the time, and leaves the new time in the local [`TIME`].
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
/// The alignment hint of a load or a store that promises nothing.
const UNALIGNED: u8 = 0;

// Every function has the same locals: its parameters, then `i32`s up to this count, and then the `i64`s.
const LOCALS_32: u32 = 16;
const LOCALS_64: u8 = 2;
/// Two `i32`s that no call has as parameters. Each function gives them its own names.
const SCRATCH: [u32; 2] = [LOCALS_32 - 2, LOCALS_32 - 1];
const TIMEOUT: u32 = LOCALS_32;
const TIME: u32 = LOCALS_32 + 1;

/// The index of one of our globals. They follow those of the meter.
fn index_of(global: Global, globals: Globals) -> u32 {
    globals.reason + 1 + global as u32
}

/// Appends the code of these instructions.
fn emit(out: &mut Out, globals: Globals, ops: &[Op<'_>]) {
    for instruction in ops {
        let mut expand = |parts: &[&[Op<'_>]]| {
            for ops in parts {
                emit(out, globals, ops);
            }
        };
        match *instruction {
            Raw(bytes) => _ = out.bytes(bytes),
            Int(number) => _ = out.constant(number),
            Get(local) => _ = out.indexed(op::LOCAL_GET, local),
            Set(local) => _ = out.indexed(op::LOCAL_SET, local),
            Read(global) => _ = out.indexed(op::GLOBAL_GET, index_of(global, globals)),
            Write(global) => _ = out.indexed(op::GLOBAL_SET, index_of(global, globals)),
            At(access, offset) => _ = out.bytes(&[access, UNALIGNED, offset]),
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

/// A whole function: the declaration of its locals, and its code.
fn body(params: usize, globals: Globals, ops: &[Op<'_>]) -> Vec<u8> {
    const LOCAL_GROUPS: u8 = 2;
    let locals_32 = (LOCALS_32 as usize).saturating_sub(params) as u8;
    let mut out = Out(vec![LOCAL_GROUPS, locals_32, op::TYPE_I32, LOCALS_64, op::TYPE_I64]);
    emit(&mut out, globals, ops);
    out.bytes(&[op::END]);
    out.0
}

// Each function below first names its parameters and its other locals.

/// `lab.output`: takes a ring buffer for what the program prints.
const LAB_OUTPUT: &[Op<'_>] = {
    const BUF: u32 = 0;
    const BUF_LEN: u32 = 1;
    &[Get(BUF), Write(OutputAt), Get(BUF_LEN), Write(OutputSize), Int(0), Write(Written)]
};

/// Advances the virtual time by a tick, and returns it for every clock.
const CLOCK_TIME_GET: &[Op<'_>] = {
    const TIME_OUT: u32 = 2;
    &[Int(TICK_NS), WIDEN, Advance, Get(TIME_OUT), Get(TIME), At(STORE_64, 0), Int(errno::SUCCESS)]
};

/// Reports that there are no arguments, or no environment variables.
const SIZES_GET: &[Op<'_>] = {
    const COUNT_OUT: u32 = 0;
    const BYTES_OUT: u32 = 1;
    &[Get(COUNT_OUT), Int(0), At(STORE, 0), Get(BYTES_OUT), Int(0), At(STORE, 0), Int(errno::SUCCESS)]
};

/// Fills a buffer. Each byte is the top of a counter that is mixed by multiplications and shifts.
#[rustfmt::skip]
const RANDOM_GET: &[Op<'_>] = {
    const BUF: u32 = 0;
    const BUF_LEN: u32 = 1;
    const MIXED: u32 = SCRATCH[0];
    // From the golden ratio. It is odd, so the counter takes every value.
    const INCREMENT: i32 = 0x61c8_8647;
    // The two rounds of a 32-bit SplitMix.
    const SHIFTS: [i32; 2] = [16, 15];
    const FACTORS: [i32; 2] = [0x21f0_aaad, 0x735a_2d97];
    const TOP_BYTE_SHIFT: i32 = 24;
    &[
        Times(BUF_LEN, &[
            Read(Random), Int(INCREMENT), ADD, Write(Random),
            Read(Random), Read(Random), Int(SHIFTS[0]), SHR_U, XOR, Int(FACTORS[0]), MUL, Set(MIXED),
            Get(BUF),
            Get(MIXED), Get(MIXED), Int(SHIFTS[1]), SHR_U, XOR, Int(FACTORS[1]), MUL,
            Int(TOP_BYTE_SHIFT), SHR_U, At(STORE_8, 0),
            Skip(BUF, 1),
        ]),
        Int(errno::SUCCESS),
    ]
};

/// Copies what is written to a standard descriptor into the ring buffer. Without one, it only counts the bytes.
#[rustfmt::skip]
const FD_WRITE: &[Op<'_>] = {
    const FD: u32 = 0;
    const IOVEC: u32 = 1;
    const IOVEC_COUNT: u32 = 2;
    const WRITTEN_OUT: u32 = 3;
    // The descriptor is not needed after its check.
    const WRITTEN_BEFORE: u32 = FD;
    const BUF: u32 = SCRATCH[0];
    const BUF_LEN: u32 = SCRATCH[1];
    &[
        Get(FD), Int(STDERR), GT_U, If(&[Int(errno::BADF), RETURN]),
        Read(Written), Set(WRITTEN_BEFORE),
        Times(IOVEC_COUNT, &[
            Get(IOVEC), At(LOAD, iovec::BUF), Set(BUF),
            Get(IOVEC), At(LOAD, iovec::BUF_LEN), Set(BUF_LEN),
            Skip(IOVEC, iovec::SIZE),
            Times(BUF_LEN, &[
                Read(OutputSize),
                If(&[
                    Read(OutputAt), Read(Written), Read(OutputSize), REM_U, ADD,
                    Get(BUF), At(LOAD_8, 0), At(STORE_8, 0),
                ]),
                Read(Written), Int(1), ADD, Write(Written),
                Skip(BUF, 1),
            ]),
        ]),
        Get(WRITTEN_OUT), Read(Written), Get(WRITTEN_BEFORE), SUB, At(STORE, 0),
        Int(errno::SUCCESS),
    ]
};

/// Only the idle descriptor can be read. It is at its end once after each wait, and otherwise not ready.
#[rustfmt::skip]
const FD_READ: &[Op<'_>] = {
    const FD: u32 = 0;
    const READ_OUT: u32 = 3;
    &[
        Get(FD), Int(IDLE_DESCRIPTOR), NE, If(&[Int(errno::BADF), RETURN]),
        Read(IsIdle), IS_ZERO, If(&[Int(errno::AGAIN), RETURN]),
        Int(0), Write(IsIdle),
        Get(READ_OUT), Int(0), At(STORE, 0),
        Int(errno::SUCCESS),
    ]
};

/// Describes a descriptor. Only the idle one has a flag: it does not block.
#[rustfmt::skip]
const FD_FDSTAT_GET: &[Op<'_>] = {
    const FD: u32 = 0;
    const FDSTAT_OUT: u32 = 1;
    &[
        Get(FD), Int(IDLE_DESCRIPTOR), GT_U, If(&[Int(errno::BADF), RETURN]),
        Get(FDSTAT_OUT), Int(0), Int(fdstat::SIZE), FILL,
        Get(FDSTAT_OUT), Get(FD), Int(IDLE_DESCRIPTOR), EQ, Int(fdstat::NONBLOCK_BIT), SHL, At(STORE_8, fdstat::FLAGS),
        Int(errno::SUCCESS),
    ]
};

/// Waits for clocks and descriptors. It never blocks, and always reports one event.
#[rustfmt::skip]
const POLL_ONEOFF: &[Op<'_>] = {
    const SUBSCRIPTION: u32 = 0;
    const EVENT_OUT: u32 = 1;
    const SUBSCRIPTION_COUNT: u32 = 2;
    const EVENT_COUNT_OUT: u32 = 3;
    // The subscription that gets the event.
    const CHOSEN: u32 = SCRATCH[0];
    // The subscription of a descriptor; 0 if there is none.
    const DESCRIPTOR: u32 = SCRATCH[1];
    &[
        // Chooses the earliest clock.
        MAX_64, Set(TIMEOUT),
        Times(SUBSCRIPTION_COUNT, &[
            Get(SUBSCRIPTION), At(LOAD_8, subscription::TYPE),
            If(&[
                Get(SUBSCRIPTION), Set(DESCRIPTOR),
                ELSE,
                Get(SUBSCRIPTION), At(LOAD_64, subscription::CLOCK_TIMEOUT), Set(TIME),
                // An absolute time becomes the time from now, or 0 if it is past.
                Get(SUBSCRIPTION), At(LOAD_8, subscription::CLOCK_FLAGS),
                If(&[Get(TIME), Now, SUB_64, Int(0), WIDEN, Now, Get(TIME), LE_U_64, SELECT, Set(TIME)]),
                Get(TIME), Get(TIMEOUT), LE_U_64, If(&[Get(TIME), Set(TIMEOUT), Get(SUBSCRIPTION), Set(CHOSEN)]),
            ]),
            Skip(SUBSCRIPTION, subscription::SIZE),
        ]),
        // A plain sleep passes at once. A wait for a descriptor means that the program is idle.
        Get(DESCRIPTOR), IS_ZERO, Get(TIMEOUT), IS_ZERO_64, OR,
        If(&[
            Get(TIMEOUT), Advance,
            ELSE,
            Get(TIMEOUT), Int(NS_PER_US), WIDEN, DIV_U_64, Set(TIME),
            Get(TIME), WRAP, Int(i32::MAX), Get(TIME), Int(i32::MAX), WIDEN, LE_U_64, SELECT, Write(Wait),
            Int(1), Write(IsIdle),
            Get(DESCRIPTOR), Set(CHOSEN),
        ]),
        Get(EVENT_OUT), Int(0), Int(event::SIZE), FILL,
        Get(EVENT_OUT), Get(CHOSEN), At(LOAD_64, subscription::USERDATA), At(STORE_64, event::USERDATA),
        Get(EVENT_OUT), Get(CHOSEN), At(LOAD_8, subscription::TYPE), At(STORE_8, event::TYPE),
        Get(EVENT_COUNT_OUT), Int(1), At(STORE, 0),
        Int(errno::SUCCESS),
    ]
};

/// The procedure [`GROW`]. The engine's memory grows only if it is smaller than the program's new size.
#[rustfmt::skip]
const GROW_MEMORY: &[Op<'_>] = {
    const NEW_PAGES: u32 = SCRATCH[0];
    const PAGES_MAX: i32 = (MEMORY_BYTES_MAX >> PAGE_BITS) as i32;
    &[
        Read(Operand), Int(PAGES_MAX), Read(Pages), SUB, GT_U, If(&[OutOfMemory]),
        Read(Pages), Read(Operand), ADD, Set(NEW_PAGES),
        // Zeroes the added pages. Only those that the engine has already can hold anything.
        Read(Pages), Int(PAGE_BITS), SHL, Int(0),
        MEMORY_SIZE, Get(NEW_PAGES), Get(NEW_PAGES), MEMORY_SIZE, GT_U, SELECT,
        Read(Pages), SUB, Int(PAGE_BITS), SHL, FILL,
        Get(NEW_PAGES), MEMORY_SIZE, GT_U,
        If(&[Get(NEW_PAGES), MEMORY_SIZE, SUB, MEMORY_GROW, Int(0), LT_S, If(&[OutOfMemory])]),
        Read(Pages), Write(Operand),
        Get(NEW_PAGES), Write(Pages),
    ]
};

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
        let mut save = Out::default();
        let mut restore = Out::default();
        for (at, (index, declaration)) in (0..).step_by(GLOBAL_SLOT_BYTES).zip(mutable) {
            // The four number types, their loads and their stores are each numbered in a row.
            let kind = op::TYPE_I32 - declaration[0];
            if kind >= NUMBER_TYPES || at >= GLOBALS_BYTES as i32 {
                save.bytes(&[op::UNREACHABLE]);
                break;
            }
            save.constant(at).indexed(op::GLOBAL_GET, *index).bytes(&[STORE + kind, UNALIGNED, 0]);
            restore.constant(at).bytes(&[LOAD + kind, UNALIGNED, 0]).indexed(op::GLOBAL_SET, *index);
        }
        [GROW_MEMORY, &[Raw(&save.0)], &[Raw(&restore.0)]].map(|ops| body(0, globals, ops)).to_vec()
    }

    fn import(&self, path: &str, ty: &FuncType, globals: Globals) -> Option<Vec<u8>> {
        if (path, ty.params(), ty.results()) == ("lab.output", &[I32, I32], &[]) {
            return Some(body(ty.params().len(), globals, LAB_OUTPUT));
        }
        let name = path.strip_prefix("wasi_snapshot_preview1.")?;
        // Only a call that returns an errno can be answered with one.
        if ty.results() != [I32] {
            return None;
        }
        let ops: &[Op<'_>] = match (name, ty.params()) {
            ("clock_time_get", [I32, I64, I32]) => CLOCK_TIME_GET,
            ("args_sizes_get" | "environ_sizes_get", [I32, I32]) => SIZES_GET,
            ("random_get", [I32, I32]) => RANDOM_GET,
            ("fd_fdstat_get", [I32, I32]) => FD_FDSTAT_GET,
            ("fd_write", [I32, I32, I32, I32]) => FD_WRITE,
            ("fd_read", [I32, I32, I32, I32]) => FD_READ,
            ("poll_oneoff", [I32, I32, I32, I32]) => POLL_ONEOFF,
            ("args_get" | "environ_get" | "sched_yield" | "fd_fdstat_set_flags" | "fd_close" | "fd_sync", _) => {
                &[Int(errno::SUCCESS)]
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
