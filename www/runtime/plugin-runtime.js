/**
 * Runs a plug-in's wasm module for `src/wasm/plugin.rs`. The module has no imports and enforces its own limits, which
 * bound each call. This file also bounds their sum on a page's main thread.
 */

/** The global in which a module counts down the fuel of a request. */
const FUEL = 'lab:fuel';
/** The global that says why a module trapped, and its value for a stack overflow (`src/plugin/meter.rs`). */
const REASON = 'lab:reason';
const OUT_OF_STACK = 1;
const WAKE = 'lab_wake';
/** A call is heavy if it burns this much fuel, which an ordinary step does not. */
const HEAVY_FUEL = 2_000_000;
/** After heavy calls have blocked the page for this long, further ones are out of fuel. */
const BLOCKED_MS_MAX = 3000;
const SYNCHRONOUS_BYTES_MAX = 8 << 20;
/** A WASI program has an instance for each of up to 16 nodes, and two more. */
const STOCK = 18;

/** The time that heavy calls have taken since the page last had its turn. */
let blockedMs = 0;

/** @param {number} ms */
function noteBlocked(ms) {
  if (!('document' in globalThis)) return;
  if (blockedMs === 0) setTimeout(() => (blockedMs = 0));
  blockedMs += ms + Number.EPSILON;
}

/** An instance whose exports are addressed by index. */
class Instance {
  #exports;
  #memory;
  #fuel;
  #onOverflow;
  /** @type {any[]} */
  #found = [];

  /** @param {WebAssembly.Instance} instance @param {() => void} [onOverflow] - of the engine's own stack */
  constructor({ exports }, onOverflow) {
    this.#onOverflow = onOverflow;
    this.#exports = exports;
    const { memory, [FUEL]: fuel } = this.#exports;
    if (!(memory instanceof WebAssembly.Memory)) throw new Error('the module exports no memory');
    this.#memory = memory;
    this.#fuel = /** @type {WebAssembly.Global} */ (fuel);
  }

  /** @param {string} name */
  find(name) {
    const found = this.#exports[name];
    return typeof found === 'function' || found instanceof WebAssembly.Global ? this.#found.push(found) - 1 : -1;
  }

  /** @param {number} index @param {number} a @param {number} b @param {number} c @param {number} d */
  call(index, a, b, c, d) {
    // A WASI program's ordinary calls are heavy, and no link can bring one.
    if (WAKE in this.#exports) return this.#invoke(index, a, b, c, d);
    if (blockedMs > BLOCKED_MS_MAX) this.#fuel.value = Math.min(this.#fuel.value, HEAVY_FUEL);
    const [fuel, beganMs] = [this.#fuel.value, performance.now()];
    try {
      return this.#invoke(index, a, b, c, d);
    } finally {
      if (fuel - this.#fuel.value >= HEAVY_FUEL) noteBlocked(performance.now() - beganMs);
    }
  }

  /** @param {number} index @param {number} a @param {number} b @param {number} c @param {number} d */
  #invoke(index, a, b, c, d) {
    try {
      // Throws here, where the caller catches it, if a module returns something else than a number.
      return this.#found[index](a, b, c, d) | 0;
    } catch (error) {
      // The engine's stack may end before the module's own limit does. Firefox has its own name for that error.
      if (error instanceof Error && ['RangeError', 'InternalError'].includes(error.name)) {
        this.set(this.find(REASON), OUT_OF_STACK);
        this.#onOverflow?.();
      }
      throw error;
    }
  }

  /** @param {number} index */
  get(index) {
    return this.#found[index].value;
  }

  /** @param {number} index @param {number} value */
  set(index, value) {
    this.#found[index].value = value;
  }

  size() {
    return this.#memory.buffer.byteLength;
  }

  /** @param {number} at @param {Uint8Array} bytes */
  read(at, bytes) {
    bytes.set(new Uint8Array(this.#memory.buffer, at, bytes.length));
  }

  /** @param {number} at @param {Uint8Array} bytes */
  write(at, bytes) {
    new Uint8Array(this.#memory.buffer).set(bytes, at);
  }
}

export const runtime = {
  compile: (/** @type {Uint8Array<ArrayBuffer>} */ bytes) => new WebAssembly.Module(bytes),
  /** @param {WebAssembly.Module} module @param {() => void} [onOverflow] */
  instantiate: (module, onOverflow) => new Instance(new WebAssembly.Instance(module, {}), onOverflow),
};

/**
 * Calls `load` with a runtime that can run its module. On a page's thread, Chromium refuses to compile or instantiate a
 * large one synchronously. So the first call only reveals such a module, and a second gets instances from a stock.
 * @param {(given: typeof runtime) => unknown} load
 */
export async function withRuntime(load) {
  /** @type {Uint8Array<ArrayBuffer> | undefined} */
  let large;
  /** @type {typeof runtime.compile} */
  const compile = (bytes) => {
    if (bytes.length <= SYNCHRONOUS_BYTES_MAX || !('document' in globalThis)) return runtime.compile(bytes);
    large = bytes.slice();
    throw new RangeError('the module is too large to compile synchronously');
  };
  try {
    load({ ...runtime, compile });
  } catch (error) {
    if (!large) throw error;
    const module = await WebAssembly.compile(large);
    /** @type {WebAssembly.Instance[]} */
    const stock = [];
    const refill = async () => stock.push(await WebAssembly.instantiate(module, {}));
    await Promise.all(Array.from({ length: STOCK }, refill));
    const instantiate = () => {
      // If that fails, the stock runs out and the browser's own error is shown.
      if (stock.length <= STOCK / 2) refill().catch(() => {});
      return new Instance(stock.pop() ?? new WebAssembly.Instance(module, {}));
    };
    load({ compile: () => module, instantiate });
  }
}
