/**
 * Runs a plug-in's wasm module for `src/wasm/plugin.rs`. The module has no imports and enforces its own limits, which
 * bound each call. This file also bounds their sum on a page's main thread.
 */

/** The global in which a module counts down the fuel of a request. */
const FUEL = 'lab:fuel';
const WAKE = 'lab_wake';
/** A call is heavy if it burns this much fuel, which an ordinary step does not. */
const HEAVY_FUEL = 2_000_000;
/** After heavy calls have blocked the page for this long, further ones are out of fuel. */
const BLOCKED_MS_MAX = 3000;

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
  /** @type {any[]} */
  #found = [];

  /** @param {WebAssembly.Module} module */
  constructor(module) {
    this.#exports = new WebAssembly.Instance(module, {}).exports;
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
    if (WAKE in this.#exports) return this.#found[index](a, b, c, d) | 0;
    if (blockedMs > BLOCKED_MS_MAX) this.#fuel.value = Math.min(this.#fuel.value, HEAVY_FUEL);
    const [fuel, beganMs] = [this.#fuel.value, performance.now()];
    try {
      // Throws here, where the caller catches it, if a module returns something else than a number.
      return this.#found[index](a, b, c, d) | 0;
    } finally {
      if (fuel - this.#fuel.value >= HEAVY_FUEL) noteBlocked(performance.now() - beganMs);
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
  instantiate: (/** @type {WebAssembly.Module} */ module) => new Instance(module),
};
