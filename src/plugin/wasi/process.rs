//! One instance of a WASI program: its clock, its output, and calls into it.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::calls::{GLOBAL_NAMES, Global, MEMORY_BYTES_MAX};
use super::snapshot::Snapshot;
use crate::failure::{Failure, FailureKind};
use crate::guest::{Guest, WasmGuest};
use crate::meter::{FUEL, Linkage};
use crate::runtime::Compiled;

/// The export that runs the program's timers, and by which the loader knows a WASI program.
pub const WAKE: &str = "lab_wake";
/// A call may include a garbage collection.
const FUEL_MAX: i32 = 1_000_000_000;
const NS_PER_MS: u64 = 1_000_000;
/// A run begins at midnight on 1 January 2026, in UTC.
const EPOCH_MS: u64 = 1_767_225_600_000;
/// Each start gets a clock that is ahead by less than this, so that seeds which are taken from it differ.
const OFFSET_NS_MAX: u32 = 500_000;

pub struct Image {
    module: Arc<dyn Compiled>,
    linkage: Arc<Linkage>,
    /// Of an instance in which nothing has run. Restoring it is faster than a new instance.
    pub fresh: Arc<Snapshot>,
    /// All that its instances have used.
    fuel: AtomicU64,
}

impl Image {
    pub fn new(module: Arc<dyn Compiled>, linkage: Linkage) -> Result<Self, Failure> {
        let linkage = Arc::new(linkage);
        let fresh = Snapshot::take(&mut WasmGuest::new(&*module, &linkage)?, &Snapshot::default())?;
        Ok(Self { module, linkage, fresh: Arc::new(fresh), fuel: AtomicU64::new(0) })
    }
}

/// In nanoseconds since 1970.
#[derive(Clone, Copy, Default)]
pub struct Clock {
    now_ns: u64,
    /// When the program's next timer expires.
    deadline_ns: u64,
    offset_ns: u64,
}

impl Clock {
    /// The millisecond of the run in which the next timer expires.
    pub fn deadline_ms(self) -> u64 {
        (self.deadline_ns.saturating_sub(self.offset_ns) / NS_PER_MS).saturating_sub(EPOCH_MS)
    }
}

pub struct Process {
    image: Arc<Image>,
    guest: WasmGuest,
    pub clock: Clock,
    /// All that its calls have used.
    pub fuel: u64,
    /// Whether it has tried to move to a faster engine.
    has_moved: bool,
}

impl Process {
    pub fn new(image: &Arc<Image>) -> Result<Self, Failure> {
        let guest = WasmGuest::new(&*image.module, &image.linkage)?;
        Ok(Self { image: Arc::clone(image), guest, clock: Clock::default(), fuel: 0, has_moved: false })
    }

    fn get(&self, global: Global) -> u32 {
        self.guest.instance.global(GLOBAL_NAMES[global as usize]) as u32
    }

    fn set(&mut self, global: Global, value: u32) {
        self.guest.instance.set_global(GLOBAL_NAMES[global as usize], value as i32);
    }

    pub fn snapshot(&mut self, earlier: &Snapshot) -> Result<Snapshot, Failure> {
        Snapshot::take(&mut self.guest, earlier)
    }

    pub fn restore(&mut self, snapshot: &Snapshot, clock: Clock) -> Result<(), Failure> {
        self.clock = clock;
        snapshot.restore(&mut self.guest)
    }

    /// Starts the program from its beginning.
    pub fn boot(&mut self, at_ms: u64, seed: u32) -> Result<(), Failure> {
        let clock = Clock { offset_ns: (seed % OFFSET_NS_MAX).into(), ..Clock::default() };
        self.restore(&Arc::clone(&self.image.fresh), clock)?;
        self.set(Global::Random, seed);
        if self.guest.instance.has_function("_initialize") {
            self.run(at_ms, |guest| guest.invoke("_initialize", &[]))?;
        }
        Ok(())
    }

    pub fn request(&mut self, at_ms: u64, request: &str) -> Result<String, Failure> {
        let answer = self.run(at_ms, |guest| {
            let at = guest.put("lab_alloc", request.as_bytes())?;
            guest.invoke("lab_call", &[at, request.len() as i32])
        })?;
        self.guest.sized_text(answer)
    }

    /// Runs the timers that are due. The program may give no answer.
    pub fn wake(&mut self, at_ms: u64) -> Result<Option<String>, Failure> {
        if self.clock.deadline_ms() <= at_ms {
            self.clock.now_ns = self.clock.deadline_ns;
        }
        let answer = self.run(at_ms, |guest| guest.invoke(WAKE, &[]))?;
        (answer != 0).then(|| self.guest.sized_text(answer)).transpose()
    }

    /// Moves to the runtime's faster engine, once it offers one. If the system refuses that an instance, it stays.
    fn move_to_faster_engine(&mut self) -> Result<(), Failure> {
        let Some(module) = self.image.module.faster(self.image.fuel.load(Ordering::Relaxed)) else { return Ok(()) };
        self.has_moved = true;
        let Ok(mut guest) = WasmGuest::new(&*module, &self.image.linkage) else { return Ok(()) };
        Snapshot::take(&mut self.guest, &self.image.fresh)?.restore(&mut guest)?;
        self.guest = guest;
        Ok(())
    }

    fn run(&mut self, at_ms: u64, call: impl FnOnce(&mut WasmGuest) -> Result<i32, Failure>) -> Result<i32, Failure> {
        if !self.has_moved {
            self.move_to_faster_engine()?;
        }
        let now_ns = self.clock.now_ns.max((EPOCH_MS + at_ms) * NS_PER_MS + self.clock.offset_ns);
        self.set(Global::TimeHigh, (now_ns >> 32) as u32);
        self.set(Global::TimeLow, now_ns as u32);
        self.set(Global::Wait, u32::MAX);
        self.guest.instance.set_global(FUEL, FUEL_MAX);
        let result = call(&mut self.guest);
        let fuel = u64::from(FUEL_MAX.abs_diff(self.guest.instance.global(FUEL)));
        self.fuel += fuel;
        self.image.fuel.fetch_add(fuel, Ordering::Relaxed);
        self.clock.now_ns = u64::from(self.get(Global::TimeHigh)) << 32 | u64::from(self.get(Global::TimeLow));
        self.clock.deadline_ns = self.clock.now_ns.saturating_add((u64::from(self.get(Global::Wait)) + 1) * 1_000);
        result.map_err(|failure| match failure.kind {
            FailureKind::Memory => {
                Failure::new(failure.kind, format!("out of memory: the limit is {} MiB", MEMORY_BYTES_MAX >> 20))
            }
            _ if failure.message.contains(".proc_exit”") => Failure::new(failure.kind, "the program has exited"),
            _ => failure,
        })
    }

    /// What it has printed since this was last called.
    pub fn take_output(&mut self) -> String {
        let written = self.get(Global::Written) as usize;
        if written == 0 {
            return String::new();
        }
        self.set(Global::Written, 0);
        let len = written.min(self.get(Global::OutputSize) as usize);
        let at = match self.guest.check_range(self.get(Global::OutputAt) as i32, len) {
            Ok(at) if len > 0 => at,
            _ => return format!("({written} bytes of output are lost: call lab.output with a buffer)"),
        };
        let mut bytes = vec![0; len];
        self.guest.instance.read(at, &mut bytes);
        bytes.rotate_left(written % len);
        let lost =
            if written > len { format!("({} bytes of output are lost)\n", written - len) } else { String::new() };
        lost + &String::from_utf8_lossy(&bytes)
    }

    /// Adds what it has printed, which usually says why it has failed.
    pub fn with_output(&mut self, failure: Failure) -> Failure {
        with_output(failure, &self.take_output())
    }
}

pub fn with_output(failure: Failure, output: &str) -> Failure {
    match output.trim() {
        "" => failure,
        output => Failure::new(failure.kind, format!("{}: {output}", failure.message)),
    }
}

impl Guest for Process {
    fn call(&mut self, request: &str, _: u32) -> Result<String, Failure> {
        self.take_output();
        self.request(0, request).map_err(|failure| self.with_output(failure))
    }
}
