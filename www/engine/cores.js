/**
 * The core of each protocol over each transport: a script comes in, the compiled module of what it names goes out, with
 * the glue that speaks to it. A page loads those cores that it shows. It knows no protocol: the build has written down
 * which there are.
 */

import { protocols, traces, version } from '../../pkg/wasm/protocols.js';
import { fetchFile } from './files.js';
import { behind, nodesOf, whatRuns, withTransport } from './script-head.js';
import { EngineError, PATIENCE_MS, inTime } from './engine-error.js';

export { version };

/**
 * `url`: of the glue, for a custom core only.
 * @typedef {{glue: typeof import('../../pkg/wasm/core.js'), module: WebAssembly.Module, url?: string}} LoadedCore
 */
/** @typedef {import('./custom-core.js').CustomCore} CustomCore */

/**
 * What one should know to choose a protocol, each once; the first is the one that a page opens with. `transports`: what
 * it can run over, the usual one first.
 */
export const cards = protocols
  .filter(({ card }, place) => protocols.findIndex((other) => other.card.key === card.key) === place)
  .map(({ card }) => ({ ...card, transports: coresOf(card.key).map(({ transport }) => transport) }));

/**
 * Whether a text is a trace and not a script: it starts like JSON, a line that is not a comment has an event of
 * etcd's raft, or it is a history. Rust's `is_trace` has the same rule.
 * @param {string} script
 */
export function isTrace(script) {
  return /^[\ufeff\s]*[{[]/.test(script) || /^[^#{\r\n]*\{(?=.*"event":).*"nid":/m.test(script) || isHistory(script);
}

/** Whether a text is one of Jepsen's histories, like `is_history` in Rust. @param {string} text */
function isHistory(text) {
  return /\s:invoke/.test(text) && !/^[ \t\ufeff]*protocol(?!\S)/m.test(text);
}

/** @type {Map<string, Promise<LoadedCore>>} */
const loaded = new Map();

/** @param {string | undefined} protocol */
function coresOf(protocol) {
  return protocols.filter(({ card }) => card.key === protocol);
}

/**
 * The key of the core that is to read a script: that of the protocol and the transport which it names. Where it names
 * some that are not there, a core of the protocol, or the first of all, has the words for that.
 * @param {string} script
 * @param {string} [over] - of the first protocol, where the script is empty
 */
export function coreOf(script, over) {
  if (isTrace(script)) return traces.key;
  const { protocol, transport = over } = whatRuns(script);
  const [first, ...others] = coresOf([protocol, cards[0]?.key].find((key) => coresOf(key).length > 0));
  return (others.find((core) => core.transport === transport) ?? first)?.key ?? '';
}

/**
 * What is known of a run's table without a core. `heads`: the columns that its protocol usually opens with.
 * @typedef {{title: string, heads: string[], nodes: string[]}} Outline
 */

/** @param {string} script @returns {Outline | null} none of a trace, or of a protocol that is not there */
export function outlineOf(script) {
  const key = coreOf(script);
  const core = protocols.find((one) => one.key === key);
  const { protocol } = whatRuns(script);
  if (!core || (protocol && protocol !== core.card.key)) return null;
  // Those in parentheses start later.
  const nodes = nodesOf(script.replace(/\([^()\n]*\)/g, ''));
  return { title: behind(script, 'title') || core.card.title, heads: core.heads, nodes };
}

/**
 * A script over a transport, whatever it says itself.
 * @param {string} script
 * @param {string} transport
 */
export function overTransport(script, transport) {
  const [usual] = coresOf(whatRuns(script).protocol);
  return withTransport(script, transport === usual?.transport ? '' : transport);
}

/**
 * Fetches and compiles what a script needs; each core once a page.
 * @param {string} script
 * @param {string} [over] - of the first protocol, where the script is empty
 * @returns {Promise<LoadedCore>}
 */
export function loadCore(script, over) {
  const key = coreOf(script, over);
  const found =
    loaded.get(key) ??
    load(key).catch((error) => {
      loaded.delete(key);
      throw error;
    });
  loaded.set(key, found);
  return found;
}

/** @param {string} key @returns {Promise<LoadedCore>} */
async function load(key) {
  const core = [...protocols, traces].find((one) => one.key === key);
  if (!core) throw new Error('The lab was built without a protocol.');
  // `npm start` adds this while the module is still compiling.
  await /** @type {{built?: () => Promise<unknown>}} */ (core).built?.();
  const parts = Promise.all([core.glue(), compile(core.module)]);
  const title = protocols.find((one) => one.key === key)?.card.title ?? 'The reader of traces';
  const [glue, module] = await inTime(parts, `${title} could not be loaded. Check your connection.`);
  await glue.default({ module_or_path: module });
  return { glue, module };
}

/** By absolute URL. @type {Map<string, Promise<CustomCore>>} */
const customCores = new Map();

/**
 * Loads a module that another crate has built; each once a page.
 * @param {string} given - the URL of its glue, which may be relative to the page
 * @returns {Promise<CustomCore>}
 */
export async function loadCustomCore(given) {
  const failure = `The module ${given} could not be loaded.`;
  let url = '';
  try {
    ({ url } = new Request(given));
  } catch {
    throw new Error(`${failure} That is not a URL.`);
  }
  const load = () =>
    import('./custom-core.js')
      .then(({ importCore }) => importCore(url, version, compile))
      .catch((error) => {
        throw new EngineError(`${failure} ${error instanceof Error ? error.message : error}`, url);
      });
  const found =
    customCores.get(url) ??
    inTime(load(), failure).catch((error) => {
      customCores.delete(url);
      throw error;
    });
  customCores.set(url, found);
  return found;
}

/**
 * Whether a custom core reads a script: all but traces and scripts of a built-in protocol that it does not replace.
 * @param {CustomCore} custom
 * @param {string} script
 */
export function isForCustomCore(custom, script) {
  const { protocol } = whatRuns(script);
  return !isTrace(script) && (custom.cards.some(({ key }) => key === protocol) || coresOf(protocol).length === 0);
}

/**
 * The cards of a custom core, then those of the built-in protocols that it does not replace.
 * @param {CustomCore} custom
 */
export function cardsWith(custom) {
  return [...custom.cards, ...cards.filter(({ key }) => custom.cards.every((card) => card.key !== key))];
}

/**
 * What runs in a core that has broken is lost, and so is what else runs in it; who opens a run next gets a fresh one.
 * @param {LoadedCore} core
 */
export function renew({ glue, url }) {
  // The glue that wasm-pack writes cannot reset itself, so it is imported again.
  if (url) return void customCores.delete(url);
  try {
    glue.__wbg_reset_state();
  } catch {
    // Where there is no room for another core, the next run says so.
  }
}

/** @param {URL} url */
async function compile(url) {
  const response = await fetchFile(url, { signal: AbortSignal.timeout(PATIENCE_MS) });
  if (!response.ok) throw new Error(`${url} answered ${response.status}.`);
  if (response.headers.get('content-type')?.startsWith('application/wasm'))
    return WebAssembly.compileStreaming(response);
  const bytes = await response.arrayBuffer();
  if (new Uint32Array(bytes.slice(0, 4))[0] !== 0x6d736100) {
    throw new Error(`${url} is no WebAssembly. A bundler may have moved it.`);
  }
  return WebAssembly.compile(bytes);
}
