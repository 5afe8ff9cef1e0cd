import assert from 'node:assert/strict';
import { test } from 'node:test';
import { branchName } from '../../../www/lab/element/actions/actions.js';
import { loadParser } from '../../support/core.mjs';

const parser = await loadParser();

test('a branch is named after its action, and its time is not truncated', () => {
  assert.equal(
    branchName({ prefix: 'without ', line: 'set colour red at Michel' }, '4.30 s', parser),
    'without set colour red at Michel, 4.30 s',
  );
  assert.equal(
    branchName({ prefix: 'without ', line: 'rule log_length_vote on' }, '0.00 s', parser),
    'without log length vote on',
  );
  assert.equal(
    branchName({ line: 'chaos seed=7 crash=2 for 60000ms' }, '5.00 s', parser),
    'faults from seed 7, 5.00 s',
  );
  const name = branchName({ line: `partition ${'node '.repeat(20)}` }, '2 min 03.4 s', parser);
  assert.match(name, /^partition (node )+node?…, 2 min 03\.4 s$/);
  assert.ok(name.length <= 60, name);
});
