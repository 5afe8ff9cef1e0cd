// The State table by itself in real browsers: frames made by hand come in, and no core is there.

import assert from 'node:assert/strict';
import { eachBrowser } from './harness.mjs';

eachBrowser('the State table shows a frame, and changes what changed alone', async ({ open }) => {
  const page = await open('/tests/fixture/blank.html');
  const told = (/** @type {string} */ name) =>
    page.evaluate(async (wanted) => {
      const at = '/tests/fixture/state-view.js';
      const views = await import(at);
      return views[wanted]();
    }, name);
  assert.deepEqual(await told('whole'), {
    caption: ['frame 2 of 9'],
    heads: ['Node', 'Role', 'Timers', 'Termdisk'],
    hidden: ['Hidden: Log.'],
    rows: [
      ['a(just acted)', 'follower → is now leader', '1'],
      ['bcrashed', '', '7'],
      ['cnew', 'failure: follower', '2'],
      ['dwas paused', 'a +b', '–'],
    ],
    classes: [
      ['running acted', 'changed', 'durable'],
      ['crashed', 'gone', 'durable'],
      ['running', 'failed', 'durable'],
      ['running', 'changed', 'changed durable'],
    ],
  });
  const menu = { do: 'node-menu', node: 0 };
  assert.deepEqual(await told('presses'), {
    timers: ['1.25 s', 'held', '+1'],
    sent: [menu, 'force tick at a', 'release vote at a', menu, { do: 'column-menu' }],
    left: 0,
  });
  assert.deepEqual(await told('next'), { isKept: true, isValueKept: true, term: '2', gone: [true, true] });
  assert.deepEqual(await told('unfolding'), [false, true, true]);
  assert.deepEqual(await told('dropped'), {
    votes: ['no longer needed', '✓a → is now –'],
    shades: ['1', '2', '1', '2'],
  });
  const heads = ['Node', 'Role', 'Termdisk', 'Timers'];
  assert.deepEqual(await told('narrow'), { wide: false, narrow: true, heads });
});
