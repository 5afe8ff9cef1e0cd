// A plug-in that overflows the engine's own stack before it reaches the lab's limit, as it can in WebKit.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openPlugin, startProgram } from '../../www/lab/engine/plugin-host.js';
import { pluginFiles } from '../../www/lab/engine/plugin-files.js';
import '../support/core.mjs';
import { wasmToy } from '../support/plugins.mjs';

test('the engine’s stack overflow is reported as one, and a node’s worker tells the page', async (t) => {
  const { program } = await openPlugin(pluginFiles(), { wasm: wasmToy() });
  const posted = [];
  globalThis.self = { postMessage: (message) => posted.push(message) };
  const { Instance } = WebAssembly;
  t.after(() => Object.assign(WebAssembly, { Instance }));
  /** Starts the plug-in with an entry point that the meter does not count. @param {() => number} call */
  const startWith = (call) => {
    const construct = (_, args) => ({ exports: { ...new Instance(...args).exports, lab_call: call } });
    WebAssembly.Instance = new Proxy(Instance, { construct });
    return startProgram(program);
  };

  const trap = () => {
    throw new WebAssembly.RuntimeError('unreachable');
  };
  await assert.rejects(startWith(trap), { message: /the wasm module trapped/ });
  assert.deepEqual(posted, []);

  const recurse = () => recurse() + 1;
  await assert.rejects(startWith(recurse), { message: /stack overflow/ });
  assert.deepEqual(posted, [
    { type: 'failed', message: 'stack overflow: calls are nested too deeply for this browser' },
  ]);
});
