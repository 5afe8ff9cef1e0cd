//! JavaScript in the QuickJS that is linked into the native program: the same version as the wasm build, with the same
//! prelude and no access to the host.
//!
//! It cannot be metered like a wasm module, so it uses QuickJS's own limits. Each is set so that whatever stays within
//! the limits of the wasm build stays within these.

use std::sync::atomic::{AtomicBool, AtomicI32, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError, Weak};

use rquickjs::allocator::RustAllocator;
use rquickjs::context::EvalOptions;
use rquickjs::{Context, Ctx, Function, Module, Object, Runtime, Value};

use crate::failure::{Failure, FailureKind};
use crate::guest::{Guest, PRELUDE};
use crate::limits::{ANSWER_BYTES_MAX, MEMORY_BYTES_MAX};
use crate::{native_json, wire};

/// QuickJS polls once in 10,000 calls and jumps.
const POLLS_MAX: i32 = 300;
/// Values and pointers are twice as large as in wasm.
const HEAP_BYTES_MAX: usize = 2 * MEMORY_BYTES_MAX as usize;
/// A call that fills the heap with small values takes more polls than this, unless built-in functions do nearly all of it.
const SHORT_CALL_POLLS: i32 = 2;
const STACK_BYTES_MAX: usize = 512 << 10;
/// Removes what the wasm build lacks, and lets the methods that never poll run out of fuel on a huge sparse array.
const ADAPTER: &str = "
    delete globalThis.Atomics;
    // Named arguments are faster, but only these methods treat a missing one like `undefined`.
    for (const name of ['copyWithin', 'flat', 'join', 'reverse', 'shift', 'slice', 'sort']) {
      const method = Array.prototype[name];
      Array.prototype[name] = function (first, second, third) {
        while (this?.length > 0x200_0000);
        return method.call(this, first, second, third);
      };
    }
    for (const name of ['concat', 'splice', 'unshift']) {
      const method = Array.prototype[name];
      Array.prototype[name] = function (...args) {
        while (this?.length > 0x200_0000);
        return method.apply(this, args);
      };
    }";

type Unary = fn(f64) -> f64;

/// The functions of `Math` whose last bit differs between C libraries.
const MATH: [(&str, Unary); 11] = {
    use libm::{acos, asin, atan, cbrt, cos, expm1, log1p, log10, sin, tan, tanh};
    [
        ("acos", acos),
        ("asin", asin),
        ("atan", atan),
        ("cbrt", cbrt),
        ("cos", cos),
        ("expm1", expm1),
        ("log1p", log1p),
        ("log10", log10),
        ("sin", sin),
        ("tan", tan),
        ("tanh", tanh),
    ]
};

#[derive(Default)]
struct Meter {
    /// A call with more than the usual fuel starts below 0.
    polls: AtomicI32,
    /// The number of the running call, unique in the process; 0 between calls.
    call: AtomicU64,
    /// Whether the running call has rejected a promise.
    has_rejected: AtomicBool,
}

static METERS: Mutex<Vec<Weak<Meter>>> = Mutex::new(Vec::new());
static NEXT_CALL: AtomicU64 = AtomicU64::new(1);

/// A number for each call that is running now. Time in a built-in function costs no fuel, so a host that has a clock
/// watches for a number that stays.
pub fn running_calls() -> Vec<u64> {
    let meters = METERS.lock().unwrap_or_else(PoisonError::into_inner);
    meters.iter().filter_map(Weak::upgrade).map(|meter| meter.call.load(Relaxed)).filter(|call| *call != 0).collect()
}

pub struct NativeScript {
    /// Its user data is the prelude's function.
    context: Context,
    meter: Arc<Meter>,
    /// Whether the source may throw something other than a new object.
    may_throw_null: bool,
}

impl NativeScript {
    pub fn start(source: &str, extension: &str) -> Result<Self, Failure> {
        let engine_failure = |error: rquickjs::Error| Failure::new(FailureKind::Engine, error.to_string());
        let runtime = Runtime::new_with_alloc(RustAllocator).map_err(engine_failure)?;
        let meter = Arc::new(Meter::default());
        runtime.set_memory_limit(HEAP_BYTES_MAX);
        runtime.set_max_stack_size(STACK_BYTES_MAX);
        let polled = Arc::clone(&meter);
        runtime.set_interrupt_handler(Some(Box::new(move || polled.polls.fetch_add(1, Relaxed) >= POLLS_MAX)));
        let mut meters = METERS.lock().unwrap_or_else(PoisonError::into_inner);
        meters.retain(|other| other.strong_count() > 0);
        meters.push(Arc::downgrade(&meter));
        drop(meters);

        if source.contains('\0') {
            return Err(Failure::invalid(r"the source has a NUL character: write it as \0"));
        }
        let may_throw_null =
            source.contains("reject") || source.split("throw").skip(1).any(|rest| !rest.starts_with(" new "));
        let script = Self { context: Context::full(&runtime).map_err(engine_failure)?, meter, may_throw_null };
        wire::parse::<wire::Loaded>(&script.metered(|ctx| Self::load(ctx, source, extension))?)?;
        let meter = Arc::clone(&script.meter);
        runtime.set_host_promise_rejection_tracker(Some(Box::new(move |_, _, _, _| {
            meter.has_rejected.store(true, Relaxed)
        })));
        Ok(script)
    }

    fn load(ctx: &Ctx<'_>, source: &str, extension: &str) -> rquickjs::Result<String> {
        let math: Object = ctx.globals().get("Math")?;
        let coercing: Function = ctx.eval("(f) => (x, y) => f(+x, +y)")?;
        for (name, function) in MATH {
            math.set(name, coercing.call::<_, Function>((Function::new(ctx.clone(), function)?,))?)?;
        }
        math.set("atan2", coercing.call::<_, Function>((Function::new(ctx.clone(), libm::atan2)?,))?)?;
        ctx.eval::<(), _>(ADAPTER)?;
        ctx.globals().set("hostStringify", Function::new(ctx.clone(), native_json::stringify)?)?;
        if !extension.is_empty() {
            ctx.eval::<(), _>(extension)?;
        }
        let mut options = EvalOptions::default();
        options.strict = false;
        let answer: Function = ctx.eval_with_options(PRELUDE, options)?;
        ctx.store_userdata(answer.clone()).map_err(|_| rquickjs::Error::Unknown)?;

        let started = Module::declare(ctx.clone(), "plugin", source).and_then(Module::eval);
        match started.and_then(|(module, done)| done.finish::<Value>().and_then(|_| module.namespace())) {
            Ok(module) => {
                // As in the wasm build, so that no step is blamed for a job that loading has queued.
                _ = ctx.drain_jobs();
                answer.call((r#"{"op":"load"}"#, module))
            }
            Err(rquickjs::Error::WouldBlock) => answer.call((r#"{"op":"throw"}"#,)),
            Err(_) => answer.call((r#"{"op":"throw"}"#, ctx.catch())),
        }
    }

    /// Makes a call, and reports an exceeded limit as the wasm build does.
    fn metered(&self, call: impl FnOnce(&Ctx<'_>) -> rquickjs::Result<String>) -> Result<String, Failure> {
        self.meter.call.store(NEXT_CALL.fetch_add(1, Relaxed), Relaxed);
        let polls_before = self.meter.polls.load(Relaxed);
        // The prelude catches everything, unless it has no memory left to describe it with.
        let answer = self.context.with(|ctx| call(&ctx).map_err(|_| failure_of(&ctx.catch())));
        self.meter.call.store(0, Relaxed);
        let polls = self.meter.polls.load(Relaxed);
        let has_rejected = self.meter.has_rejected.swap(false, Relaxed);
        if polls > POLLS_MAX {
            return Err(Failure::out_of_fuel());
        }
        if has_rejected {
            return Err(Failure::rejected_promise());
        }
        let null_failure = || self.null_failure(polls - polls_before);
        let answer = answer.map_err(|failure| failure.or_else(null_failure).unwrap_or_else(Failure::unshowable))?;
        match answer.strip_prefix(r#"{"error":{"message":""#).unwrap_or_default() {
            error if error.starts_with("InternalError: out of memory") => Err(Failure::out_of_memory()),
            error if error.starts_with("null\"") || error.starts_with("null, after logging") => {
                null_failure().map_or(Ok(answer), Err)
            }
            error if error.starts_with("RangeError: Maximum call stack size") => Err(Failure::out_of_stack()),
            _ if answer.len() > ANSWER_BYTES_MAX => Err(Failure::oversized(answer.len())),
            _ => Ok(answer),
        }
    }

    /// QuickJS throws `null` if it has no memory for an error, and keeps no record of that. Returns `None` if the `null`
    /// of a call that took so many polls is the plug-in's own.
    fn null_failure(&self, polls: i32) -> Option<Failure> {
        let is_heap_full = self.context.runtime().memory_usage().malloc_size > (HEAP_BYTES_MAX / 2) as i64;
        if is_heap_full || !self.may_throw_null {
            return Some(Failure::out_of_memory());
        }
        let message = format!("threw null, or ran {}", Failure::out_of_memory().message);
        (polls > SHORT_CALL_POLLS).then(|| Failure::new(FailureKind::Memory, message))
    }
}

/// The failure for what the prelude itself has thrown; `None` for `null`.
fn failure_of(thrown: &Value<'_>) -> Option<Failure> {
    let is_full = thrown.as_exception().and_then(|error| error.message()).is_some_and(|it| it == "out of memory");
    (!thrown.is_null()).then(|| if is_full { Failure::out_of_memory() } else { Failure::unshowable() })
}

impl Guest for NativeScript {
    fn call(&mut self, request: &str, fuel_percent: u32) -> Result<String, Failure> {
        self.meter.polls.store(POLLS_MAX / 100 * (100 - fuel_percent as i32), Relaxed);
        self.metered(|ctx| ctx.userdata::<Function>().expect("the prelude is loaded").call((request,)))
    }

    fn has_pending_job(&mut self) -> bool {
        self.context.runtime().is_job_pending()
    }
}
