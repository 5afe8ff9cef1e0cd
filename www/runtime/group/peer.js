/** Runs one peer of a group in this thread: a node of `src/protocol/watercraft/group.rs`. */

import { DELAY_MS_MAX } from '../checks.js';
import { openNode } from '../node.js';
import { instantiate } from '../protocol.js';
import { valuesOf } from '../traits.js';

/** @import { Answer, NodeOptions, Problem, Step } from '../../../pkg/runtime.js' */

/** One key, with null if it was deleted, or all keys. Values are JSON text. @typedef {{one: [string, string | null]} | {all: [string, string][]}} Update */
/** `host` is null while the peer is in no group. @typedef {{name: string, host: string | null, peers: string[], updates: Update[]}} News */
/** @typedef {{onNews: (news: News) => void, onProblem: (problem: Problem) => void}} Listeners */
/** @typedef {{change: (key: string, json: string | null) => Promise<Answer>, stop: () => Promise<void>}} Peer */
/** `inherited` has the records of other peers' stores, whose values it starts with too. @typedef {{module: WebAssembly.Module, id: string, name: string, inherited?: string[][]}} Seat */

/** The names of a group without a list of members. */
export const PLACES = [...'abcdefghijklmnop'];
const PROGRAM = 'watercraft-group';
/** A closed peer is replaced at the next tick, and a silent one after 1.5 s. */
const SETTINGS = { rules: { notice_closed: true }, params: { step: '200ms', patience: 75 } };

/** Packets and stores have this name, so those of another group are refused. @param {string} id */
export const protocolNameOf = (id) => `${PROGRAM} ${id}`;

/** @param {Seat} seat @returns {Promise<import('../protocol.js').LoadedProtocol>} */
async function protocolOf({ module, id, name, inherited = [] }) {
  const protocol = await instantiate({ name: PROGRAM, sockets: false, module });
  const writes = inherited.flatMap((disk) => {
    const { node } = protocol.start({ name, members: [name], disk });
    const snapshots = node.disk();
    node.free();
    return snapshots.map((record) => JSON.stringify({ write: JSON.parse(record).snapshot }));
  });
  // The ids of its changes come from this number.
  const diskGeneration = Math.floor(Math.random() * 2 ** 32);
  return {
    ...protocol,
    name: protocolNameOf(id),
    start(options, seat, mode) {
      const disk = options.disk && [...options.disk, ...writes];
      return protocol.start({ ...options, disk, diskGeneration }, seat, mode && { ...mode, hasLongRequests: true });
    },
  };
}

/**
 * @param {Seat} seat
 * @param {Pick<NodeOptions, 'members' | 'transport' | 'store' | 'joinMs'>} options
 * @param {Listeners & {onFarewell?: (packet: string) => void}} listeners
 * @returns {Promise<Peer>} once its store has its first values
 */
export async function startPeer(seat, options, { onNews, onProblem, onFarewell }) {
  const { name } = seat;
  let membership = '';
  let lastId = 0;

  /** @param {Step} step */
  function onStep({ effects, cells }) {
    const updates = effects.flatMap((effect) => (effect.type === 'apply' ? [JSON.parse(effect.value)] : []));
    const [host = null] = valuesOf(cells, 'host');
    const peers = [name, ...valuesOf(cells, 'knows')].sort();
    const before = membership;
    membership = `${host} ${peers}`;
    if (updates.length > 0 || membership !== before) onNews({ name, host, peers, updates });
  }

  /** A starting peer greets every place, and most are empty. @param {Problem} problem */
  function report(problem) {
    if (membership || problem.kind !== 'transport') onProblem(problem);
  }

  const node = await openNode(
    await protocolOf(seat),
    { ...options, ...SETTINGS, name, onStep, onProblem: report },
    // Nothing reads the cells of the last durable step, so a step need not copy all values.
    { isStoreInstant: true, onFarewell },
  );
  return {
    change(key, json) {
      lastId += 1;
      const words = (json === null ? [key] : [key, json]).map((text) => `=${encodeURIComponent(text)}`);
      // The protocol has its own timeout, which does not count the time for which a tab is frozen.
      return node.request(`change ${lastId} ${words.join(' ')}`, { timeoutMs: DELAY_MS_MAX });
    },
    stop: node.stop,
  };
}
