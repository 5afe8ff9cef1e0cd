// Lazy rendering of the rows of a long table.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createInView } from '../../../www/viewer/table/in-view.js';

test('an off-screen row is rendered when it comes into view, or when the table is idle', ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout'] });
  /** @type {(entries: object[]) => void} */
  let tell = () => {};
  class IntersectionObserver {
    /** @param {typeof tell} listener */
    constructor(listener) {
      tell = listener;
    }
    observe() {}
  }
  Object.assign(globalThis, { window: globalThis, IntersectionObserver });
  /** @type {any[]} */
  const rows = [0, 1, 2].map(() => ({ isConnected: true, text: '' }));
  const inView = createInView();
  const shown = () => rows.map(({ text }) => text).join('');
  const draw = (/** @type {string} */ text, count = 50) => {
    const inTime = inView.begin(count);
    for (const row of rows) inTime(row, () => Object.assign(row, { text }));
    return shown();
  };
  tell(rows.map((target, index) => ({ target, isIntersecting: index === 0 })));
  assert.deepEqual([draw('a'), draw('b'), draw('c')], ['aaa', 'baa', 'caa']);
  tell([{ target: rows[1], isIntersecting: true }]);
  assert.equal(shown(), 'cca');
  mock.timers.tick(300);
  assert.equal(shown(), 'ccc');
  assert.deepEqual([draw('d'), draw('e', 5)], ['ddd', 'eee']);
});
