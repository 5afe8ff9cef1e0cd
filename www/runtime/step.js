/** The entry point `consensus-lab/step`: finds and compiles a protocol's code. */

import { checkObject, checkText, invalid } from './checks.js';
import { glueOf, instantiate } from './protocol.js';
import { compiled, stepModule } from './step-module.js';

const BUILT_IN = ['raft', 'watercraft', 'itchain', 'pocket'];
const SHIPPED = ['paxos', '2pc', 'vr'];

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
    return instantiate({ name: source, sockets, module: await stepModule(sockets ? `${source}-sockets` : source) });
  }
  if (typeof source === 'string' ? !SHIPPED.includes(source) : source?.js === undefined)
    throw invalid(
      'protocol',
      `one of ${[...BUILT_IN, ...SHIPPED].join(', ')}, or {js} with a plug-in’s source`,
      source,
    );
  const module = await stepModule('plugin');
  const glue = await glueOf(module, 'plugin');
  const js = typeof source === 'string' ? glue.shippedSource(source) : checkText('js', source.js);
  const quickjs = new URL('../../pkg/plugin/quickjs.wasm', import.meta.url);
  const engine = await compiled(quickjs, glue.meterEngine);
  return instantiate({ name: '', sockets, module, plugin: { engine, code: new TextEncoder().encode(js) } });
}
