// What the page shows of a plug-in that declares little: its client history, and the shapes of its messages.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openLab } from '../support/core.mjs';

const js = `export default {
  name: 'copies', linearizable: 'register', init: () => ({ value: null }),
  requests: {
    'write {value}'(ctx, s, body, request) { ctx.tellAll('Copy', body); ctx.reply(request); },
    read: (ctx, s, _, request) => ctx.reply(request, s.value),
  },
  on: { Copy(ctx, s, { value }, from) { s.value = value; ctx.tell(from, 'Copied'); }, Copied() {} },
};`;

async function played(lines) {
  const lab = await openLab(`protocol copies\nnodes a b\nnetwork latency=1s\n${lines}`, { core: { js }, seed: '1' });
  await lab.finish();
  return lab;
}

test('the client history orders the requests of a declared register, and marks a stale read', async () => {
  const lab = await played('at 1s write 1 at a\nat 1.1s read at a\nat 1.2s read at b\nrun 3s');
  const calls = (await lab.clients()).map(({ place, fits }) => `${place ?? '-'} ${fits}`);
  assert.deepEqual(calls, ['1 true', '2 true', '- false']);
});

test('a message that a handler sends back is drawn as a reply', async () => {
  const lab = await played('at 1s write 1 at a\nat 2.1s write 2 at a\nrun 2.2s');
  const shapes = lab.messages(9).map(({ kind, shape }) => `${kind} ${shape}`);
  assert.deepEqual([...new Set(shapes)].sort(), ['Copied reply', 'Copy request']);
});
