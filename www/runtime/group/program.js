/** The code of a peer, `src/protocol/watercraft/group.rs`, and what it can do without running. */

import { readWasm } from '../platform.js';
import { instantiate } from '../protocol.js';

/** @typedef {Awaited<ReturnType<typeof loadProgram>>} Program */

const NAME = 'watercraft-group';
/** The names of a group without a list of members. */
export const PLACES = [...'abcdefghijklmnop'];

/** @type {Promise<WebAssembly.Module> | undefined} */
let compiling;

/** @param {string} id - the group's */
export async function loadProgram(id) {
  // Through step-files.js, a bundler would copy the modules of all protocols.
  const url = new URL('../../../pkg/runtime/watercraft/core_bg.wasm', import.meta.url);
  compiling ??= readWasm(url).then((bytes) => WebAssembly.compile(bytes));
  compiling.catch(() => {
    compiling = undefined;
  });
  const { start, version } = await instantiate({ name: NAME, sockets: false, module: await compiling });

  /** The one record that stands for these. Throws if they are damaged. @param {string[]} disk */
  function snapshotOf(disk) {
    const { node } = start(
      { name: 'a', members: ['a'], disk },
      {},
      { hasChecksums: false, hasNotes: false, isInPlace: true },
    );
    const [snapshot = ''] = node.disk();
    node.free();
    return snapshot;
  }

  return {
    /** Packets and stores have it, so those of another group are refused. */
    name: `${NAME} ${id}`,
    version,
    start,
    snapshotOf,
    /** @param {string[]} snapshots */
    merge: (snapshots) =>
      snapshotOf([...new Set(snapshots)].map((record) => JSON.stringify({ write: JSON.parse(record).snapshot }))),
  };
}
