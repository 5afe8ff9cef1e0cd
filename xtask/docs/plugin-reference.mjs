// Describes a shipped plug-in for the protocol reference. Its source is a plain module, so no wasm is needed. A message
// is described by the comment above its handler.

import path from 'node:path';
import { readText } from '../build/files.mjs';
import { createContext, runInContext } from 'node:vm';
import { ROOT, Stop } from '../shell.mjs';

const FOLDER = path.join(ROOT, 'src', 'plugin');
/** The lab adds this invariant for a plug-in that names a model. */
const LINEARIZABLE = {
  id: 'linearizable',
  title: 'Linearizability',
  help: 'Each request appears to take effect at one moment between its start and its answer.',
};

/** @param {string} name */
export const pluginFile = (name) => path.join(FOLDER, 'protocols', `${name}.js`);

/** The description that the lab gets, with the prelude's defaults. @param {string} file */
function descriptionOf(file) {
  const prelude = ['event-loop.js', 'prelude.js'].map((name) => readText(path.join(FOLDER, name))).join('');
  // The prelude recognises only the plain objects of its own context, so the plug-in runs there too.
  const context = createContext();
  const plugin = runInContext(`(() => {${readText(file).replace('export default', 'return')}})()`, context);
  // The global object of Node's contexts cannot be frozen.
  const ask = runInContext(prelude.replace('freeze(globalThis);', ''), context);
  const { error } = JSON.parse(ask('{"op":"load"}', { default: plugin }));
  if (error) throw new Stop(`${file}: ${error.message}`);
  return JSON.parse(ask('{"op":"describe"}'));
}

/** @param {string} name @returns {Promise<import('./reference.mjs').Described>} */
export async function describePlugin(name) {
  const description = descriptionOf(pluginFile(name));
  const source = readText(pluginFile(name));
  /** @param {string} list @returns {any[]} */
  const all = (list) => description[list].map((/** @type {object} */ entry) => ({ help: '', ...entry }));
  const messages = all('messages').map(({ id }) => {
    const comment = new RegExp(`^ *// (.+)\\n *${id}[(:]`, 'm').exec(source)?.[1];
    if (!comment) throw new Stop(`The message ${id} of ${name} needs a comment above its handler for the reference.`);
    return [`\`${id}\``, comment];
  });
  return {
    protocol: { ...description, key: name },
    params: all('params').map((param) => ({ choices: [], ...param, value: `${param.default}${param.unit ?? ''}` })),
    timers: all('timers').map(({ id, title }) => [`\`${id}\``, `${title}.`]),
    messages,
    columns: all('columns').map((column) => ({ ...column, isDurable: column.durable === true })),
    requests: all('requests'),
    properties: [...all('properties'), ...(description.linearizable ? [LINEARIZABLE] : [])],
    rules: all('rules').map((rule) => ({ default: true, group: '', ...rule })),
  };
}
