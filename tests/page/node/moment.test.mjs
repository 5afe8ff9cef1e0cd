import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { toLine } from '../../../www/lab/run/time/moment.js';

// Read the lab's files from the local folder.
Object.assign(globalThis, {
  location: new URL('file:///page'),
  fetch: async (/** @type {URL} */ url) =>
    new Response(readFileSync(fileURLToPath(url)), { headers: { 'content-type': 'application/wasm' } }),
});
const { openLab } = await import('../../../www/lab/engine/lab.js');
const SCRIPT = `protocol raft
nodes    Jean Michel Zoé
seed     1
at 2s    crash Jean
at frame 5 crash Michel
at 4s    restart Jean
`;

test('a script line maps to a frame, or to none', async () => {
  for (const end of ['', 'run 6s\n']) {
    const lab = await openLab(SCRIPT + end, { engine: 'in-page' });
    const alive = new AbortController().signal;
    for (const [line, sentence] of /** @type {const} */ ([
      [6, /^Jean restarts/],
      [4, /^Jean crashes/],
      [5, /^Michel crashes/],
      [2, /^Jean comes online/],
    ])) {
      assert.ok(await toLine(lab, line, alive), `line ${line}`);
      assert.match(lab.frame().sentence, sentence);
    }
    assert.equal(await toLine(lab, 3, alive), false, 'a seed line maps to no frame');
    lab.dispose();
  }
});
