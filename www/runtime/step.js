/** The entry point `consensus-lab/step`: finds and compiles a protocol's code. */

import { checkObject, checkText, invalid } from './checks.js';
import { readWasm } from './platform.js';
import { instantiate, pluginGlue } from './protocol.js';
import { stepFile } from './step-files.js';

const BUILT_IN = ['raft', 'watercraft', 'itchain', 'pocket'];
const SHIPPED = ['paxos', '2pc', 'vr'];

/** @type {Map<string, Promise<WebAssembly.Module>>} */
const modules = new Map();

/** Compiles a module once. @param {string} key @param {() => Promise<Uint8Array>} [read] */
function compiled(key, read = () => readWasm(stepFile(key))) {
  const found = modules.get(key) ?? read().then((bytes) => WebAssembly.compile(/** @type {BufferSource} */ (bytes)));
  modules.set(key, found);
  found.catch(() => modules.delete(key));
  return found;
}

/**
 * @param {import('./types/step.js').ProtocolSource} source
 * @param {{sockets?: boolean}} [options]
 */
export async function loadProtocol(source, options = {}) {
  checkObject('options', options, ['sockets']);
  const { sockets = false } = options;
  if (typeof sockets !== 'boolean') throw invalid('sockets', 'true or false', sockets);
  if (typeof source === 'string' && BUILT_IN.includes(source)) {
    if (sockets && source === 'pocket') throw new Error('pocket is the socket layer itself: leave out “sockets”.');
    return instantiate({ name: source, sockets, module: await compiled(sockets ? `${source}-sockets` : source) });
  }
  if (typeof source === 'string' ? !SHIPPED.includes(source) : source?.js === undefined)
    throw invalid(
      'protocol',
      `one of ${[...BUILT_IN, ...SHIPPED].join(', ')}, or {js} with a plug-in’s source`,
      source,
    );
  const module = await compiled('plugin');
  const glue = await pluginGlue(module);
  const js = typeof source === 'string' ? glue.shippedSource(source) : checkText('js', source.js);
  const quickjs = new URL('../../pkg/plugin/quickjs.wasm', import.meta.url);
  const engine = await compiled('engine', async () => glue.meterEngine(await readWasm(quickjs)));
  return instantiate({ name: '', sockets, module, plugin: { engine, code: new TextEncoder().encode(js) } });
}
