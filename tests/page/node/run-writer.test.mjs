// Saving a run whose core has broken.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BrokenCoreError } from '../../../www/lab/engine/engine-error.js';
import { createRunWriter } from '../../../www/page/storage/run-writer.js';

/** Saves a run whose lab throws at every use, and returns what was written. */
function saveFailing(error) {
  const written = [];
  const write = async (entries) => written.push(entries) > 0;
  const fail = () => {
    throw error;
  };
  const element = { hasAttribute: () => false, lab: new Proxy({}, { get: fail }) };
  createRunWriter({ write, isFirstScreen: () => false, warn: assert.fail }).save({ element, address: '' }, true);
  return written;
}

test('a broken core leaves the stored run as it is, and any other error is thrown', () => {
  assert.deepEqual(saveFailing(new BrokenCoreError('out of memory')), []);
  assert.throws(() => saveFailing(new RangeError('a bug')), RangeError);
});
