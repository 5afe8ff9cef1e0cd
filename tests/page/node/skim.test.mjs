// Which frames of a drag are rendered without details.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createSkim } from '../../../www/lab/run/time/skim.js';

test('a fast drag skims until it stops or ends; a slow drag and a jump never do', ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout'] });
  const onRest = mock.fn();
  const skim = createSkim(onRest);
  const drag = (/** @type {number} */ frame) => {
    skim.moved(true);
    return skim.arrive(frame);
  };
  assert.equal(skim.arrive(5000), false, 'a jump');
  assert.deepEqual([5080, 5160, 5240].map(drag), [false, false, false]);
  mock.timers.tick(1000);
  assert.equal(onRest.mock.callCount(), 0, 'nothing was left out');

  assert.deepEqual([900, 901].map(drag), [true, true]);
  mock.timers.tick(1000);
  assert.deepEqual([onRest.mock.callCount(), skim.arrive(901)], [1, false]);

  assert.equal(drag(9000), true);
  skim.moved(false);
  assert.equal(skim.arrive(100), false, 'the drag has ended');
});
