// Measurements that run inside the page. Puppeteer serializes each function, so none may refer to anything outside
// its own body.

/**
 * Measures how many small messages bare workers echo in a second, each with one message in flight.
 * @param {number} count - the number of workers
 */
export async function echoRate(count) {
  const [WARM_MS, MEASURED_MS] = [500, 2_000];
  const url = URL.createObjectURL(new Blob(['onmessage = (event) => postMessage(event.data);']));
  const wait = (/** @type {number} */ ms) => new Promise((done) => setTimeout(done, ms));
  let echoes = 0;
  const workers = Array.from({ length: count }, () => new Worker(url));
  for (const worker of workers) {
    worker.onmessage = ({ data }) => {
      echoes += 1;
      worker.postMessage(data);
    };
    worker.postMessage(new Uint8Array(200));
  }
  await wait(WARM_MS);
  const [began, before] = [performance.now(), echoes];
  await wait(MEASURED_MS);
  for (const worker of workers) worker.terminate();
  return (1000 * (echoes - before)) / (performance.now() - began);
}

/**
 * Plays a scenario to its end in a visible element at top speed. It is played twice, and only the second run counts,
 * because the browser is still compiling the module during the first.
 * @param {{script: string, engine: string}} run
 * @returns {Promise<number>} frames per second
 */
export async function playAtTop({ script, engine }) {
  const at = '/pkg/element.js';
  await import(at);
  const play = async () => {
    const element = /** @type {any} */ (document.createElement('consensus-lab'));
    Object.assign(element, { engine, speed: 'top', script });
    document.body.append(element);
    const lab = await element.ready;
    const paused = new Promise((done) => element.addEventListener('lab-pause', done, { once: true }));
    const [began, before] = [performance.now(), lab.status().frames];
    await element.play();
    const { cause } = (await paused).detail;
    const [took_ms, { frames, notices }] = [performance.now() - began, lab.status()];
    if (cause !== 'ended' || lab.engine !== engine || notices.length > 0)
      throw new Error(`The run did not end normally (${cause}). ${notices.join(' ')}`);
    element.remove();
    return (1000 * (frames - before)) / took_ms;
  };
  await play();
  return play();
}

/**
 * Runs a script in Raft's bare core, after a run of `warmMs` that lets the browser compile the module.
 * @param {{script: string, untilMs: number, warmMs: number}} run - the times are virtual
 * @returns {Promise<{frames: number, rate: number, bytes: number}>} with frames per second and the module's memory
 */
export async function coreRun({ script, untilMs, warmMs }) {
  const at = '/pkg/wasm/glue.js';
  const { default: init, Core } = (await import(at)).createGlue();
  const { memory } = await init({ module_or_path: '/pkg/wasm/raft/core_bg.wasm' });
  const run = (/** @type {number} */ ms) => {
    const [core, began] = [new Core(script, undefined, false), performance.now()];
    while (core.run(ms, Infinity, 8) === 'events');
    const [took_ms, { frames }] = [performance.now() - began, core.status()];
    core.free();
    return { frames, rate: (1000 * frames) / took_ms, bytes: memory.buffer.byteLength };
  };
  if (warmMs > 0) run(warmMs);
  return run(untilMs);
}

/**
 * Measures the wasm memory that a history of the default protocol's live cluster uses.
 * @param {number} frames
 * @returns {Promise<{frames: number, bytes: number}>}
 */
export async function memoryOf(frames) {
  const EVENTS_A_TURN = 1_000;
  const at = '/pkg/wasm/protocols.js';
  const [first] = (await import(at)).protocols;
  const { default: init, Core } = await first.glue();
  const { memory } = await init({ module_or_path: first.module });
  const before = memory.buffer.byteLength;
  const core = new Core('', '7', false);
  let reached = -1;
  while (core.status().frames < frames && core.status().frames !== reached) {
    reached = core.status().frames;
    core.run(Number.MAX_SAFE_INTEGER, Math.min(EVENTS_A_TURN, frames - reached));
  }
  const found = { frames: core.status().frames, bytes: memory.buffer.byteLength - before };
  core.free();
  return found;
}

/**
 * Seeks back and forth in the history of the page's first element, as when a user drags the slider of One table.
 * @param {number} frames  the minimum length of the history
 * @returns {Promise<{frames: number, median_ms: number, p95_ms: number}>} the time from a seek to the finished layout
 */
export async function scrubbing(frames) {
  const SEEKS = 300;
  const element = /** @type {any} */ (document.querySelector('consensus-lab'));
  const lab = await element.ready;
  element.view = 'table';
  await element.pause();
  let reached = -1;
  while (lab.status().frames < frames && lab.status().frames !== reached) {
    reached = lab.status().frames;
    await lab.advance({ untilMs: Number.MAX_SAFE_INTEGER, eventsMax: frames - reached });
  }
  const last = lab.status().frames;
  const table = element.shadowRoot.querySelector('.pane-state');
  /** @type {number[]} */
  const times_ms = [];
  const nextPicture = () => new Promise((resolve) => requestAnimationFrame(() => resolve(performance.now())));
  for (let seek = 0; seek < SEEKS; seek += 1) {
    // A stride coprime to the checkpoint interval visits every offset from a checkpoint.
    const frame = (seek * 7919) % last;
    // The element renders in the next animation frame. Callbacks registered before and after the seek bracket that
    // work, which excludes the idle wait for the frame.
    const before = nextPicture();
    const began = performance.now();
    await element.seek(frame);
    const sought = performance.now();
    const after = nextPicture().then(() => {
      table.getBoundingClientRect();
      return performance.now();
    });
    const [drawing, drawn] = [await before, await after];
    times_ms.push(sought - began + (drawn - Math.max(drawing, sought)));
    if (element.frame !== frame) throw new Error(`The element shows frame ${element.frame} and not ${frame}.`);
  }
  times_ms.sort((one, other) => one - other);
  return { frames: last, median_ms: times_ms[SEEKS / 2] ?? 0, p95_ms: times_ms[Math.floor(SEEKS * 0.95)] ?? 0 };
}

/**
 * Waits for the page's first table.
 * @returns {Promise<number>} milliseconds from the page's request to the first filled table
 */
export async function firstTable() {
  for (;;) {
    const rows = document.querySelector('consensus-lab')?.shadowRoot?.querySelectorAll('table tbody tr').length ?? 0;
    if (rows > 0) return performance.now();
    await new Promise((drawn) => requestAnimationFrame(drawn));
  }
}

/**
 * One case of a benchmark: its name, the arguments of the module's function, and the number of units of work, which the
 * function must return. Setup time is measured by a call with the arguments `before`, and subtracted.
 * @typedef {{name: string, args: number[], units: number, before?: number[]}} Work
 */

/**
 * Runs a native benchmark in WebAssembly.
 * @param {{base64: string, called: string, works: Work[]}} benchmark  the module, and the name of its function
 * @returns {Promise<{name: string, ns_each: number}[]>} the median time per unit
 */
export async function inWasm({ base64, called, works }) {
  const RUNS = 15;
  // Warm up until the optimizing compiler, which runs in the background, has replaced the baseline code.
  const WARM_MS = 1_500;
  const bytes = Uint8Array.from(atob(base64), (message) => message.charCodeAt(0));
  const module = await WebAssembly.compile(bytes);
  // The module also links the lab's bindings. The benchmarks call none of their imports, so stubs suffice.
  /** @type {WebAssembly.Imports} */
  const imports = {};
  for (const { module: from, name } of WebAssembly.Module.imports(module)) {
    (imports[from] ??= {})[name] = () => {
      throw new Error(`${name} is not expected to be called`);
    };
  }
  const { exports } = await WebAssembly.instantiate(module, imports);
  const work = /** @type {(...args: number[]) => number} */ (exports[called]);
  const timed_ms = (/** @type {number[]} */ args, /** @type {number} */ units) => {
    const began = performance.now();
    if (work(...args) !== units) throw new Error(`${called}(${args}) did not do all of its work`);
    return performance.now() - began;
  };
  return works.map(({ name, args, units, before }) => {
    for (const warmFrom = performance.now(); performance.now() - warmFrom < WARM_MS;) timed_ms(args, units);
    const means_ns = Array.from({ length: RUNS }, () => {
      const before_ms = before ? timed_ms(before, 0) : 0;
      return ((timed_ms(args, units) - before_ms) * 1e6) / units;
    });
    return { name, ns_each: means_ns.sort((one, other) => one - other)[Math.floor(RUNS / 2)] ?? 0 };
  });
}
