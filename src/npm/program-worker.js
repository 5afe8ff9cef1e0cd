// The worker thread of program.js: instantiates the module, runs it, and exits with its status.

import { once } from 'node:events';
import { writeSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { isatty } from 'node:tty';
import { fileURLToPath } from 'node:url';
import { parentPort, workerData } from 'node:worker_threads';
import { laneImports, send } from './lanes.js';
import { pluginImports } from './plugin-imports.js';
import { processImports } from './processes.js';
import { trustedImports } from './trusted.js';
import { Exit, WasiHost } from './wasi.js';

/** The exit status of a native Rust program after a panic. In WebAssembly a panic ends in a trap. */
const PANIC_STATUS = 101;
const QUICKJS = fileURLToPath(new URL('../plugin/quickjs.wasm', import.meta.url));

const data = /** @type {import('./program.js').ProgramData} */ (workerData);
const { file, args, columns, isDone, isInterrupted, lane } = data;
/** @type {WebAssembly.Module} */
const module =
  data.module ?? (await once(/** @type {import('node:worker_threads').MessagePort} */ (parentPort), 'message'))[0];
const environment = {
  CONSENSUS_LAB_QUICKJS: QUICKJS,
  CONSENSUS_LAB_SEPARATOR: path.sep,
  CONSENSUS_LAB_CPUS: String(availableParallelism()),
  CONSENSUS_LAB_NODE: process.execPath,
  CONSENSUS_LAB_LAUNCHER: fileURLToPath(new URL('consensus-lab.js', import.meta.url)),
  ...(lane && { CONSENSUS_LAB_IS_LANE: '1' }),
  COLUMNS: columns,
};

/**
 * Returns when the main thread has carried out the request. Otherwise the program could read from the console, or start
 * another program on it, before its own output has appeared there.
 * @param {import('./program.js').Request} request
 */
function ask(request) {
  // Signals and the console belong to the first instance.
  if (lane) return;
  Atomics.store(isDone, 0, 0);
  parentPort?.postMessage(request);
  // The notification for the previous request may arrive late.
  while (Atomics.load(isDone, 0) === 0) Atomics.wait(isDone, 0, 0);
}

const host = new WasiHost([file, ...args], { ...environment, ...process.env });
// A Windows console reads bytes in its own code page. Only the main thread's streams convert UTF-8 for it.
if (process.platform === 'win32' && !lane) {
  for (const fd of [1, 2].filter(isatty)) host.writers.set(fd, (bytes) => ask({ fd, bytes }));
}
const memory = () => /** @type {WebAssembly.Memory} */ (instance.exports['memory']);
/** @type {WebAssembly.Instance} */
const instance = new WebAssembly.Instance(module, {
  wasi_snapshot_preview1: host.importsFor(module),
  // Declared in src/host/system.rs and whole_file.rs.
  consensus_lab: {
    catch_interrupt: () => ask('catch-interrupt'),
    release_interrupt: () => ask('release-interrupt'),
    is_interrupted: () => Atomics.load(isInterrupted, 0),
    same_file: host.isSameFile.bind(host),
    write_whole: host.writeWhole.bind(host),
  },
  consensus_lab_plugins: pluginImports(memory),
  consensus_lab_processes: processImports(memory),
  consensus_lab_trusted: trustedImports(memory),
  consensus_lab_lanes: laneImports({ ...data, module }, memory, () => !host.hasReadStream),
});

try {
  host.start(instance);
} catch (error) {
  if (!(error instanceof Exit))
    writeSync(2, `consensus-lab crashed: ${error instanceof Error ? error.stack : error}\n`);
  process.exitCode = error instanceof Exit ? error.status : PANIC_STATUS;
}
if (lane) send(lane, null);
// This ends the thread, and with it the lanes that it has started.
process.exit();
