// The manual's example of `go` is what the program prints. It leaves out the steps, which depend on the version of Go.

import assert from 'node:assert/strict';
import test from 'node:test';
import { assertPrints, sessionOf } from '../support/readme.mjs';
import { UNORDERED, lab, student } from './student.mjs';

test('go prints what the manual shows', () => {
  const { args, shown } = sessionOf('go');
  // A limit on runs replaces the one on time, which a busy machine could reach.
  const { status, stdout, stderr } = lab([...args, '--runs', '80'], { cwd: student(UNORDERED) });
  assert.equal(status, 1, stderr);
  assertPrints(stderr + stdout, shown);
});
