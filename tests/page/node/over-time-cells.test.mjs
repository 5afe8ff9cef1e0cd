// The Over time image export agrees with the view.
//
// Needs: raft

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { overTimeCells } from '../../../www/page/share/over-time-cells.js';
import { openLab } from '../../support/core.mjs';

/** The final rows of a Raft run, one line each. @param {string} script */
async function rowsOf(script) {
  const lab = await openLab(`protocol raft\nspacing 0ms\n${script}`, { seed: '1' });
  assert.throws(() => overTimeCells(lab), /Nothing has happened yet/);
  await lab.finish();
  const { rows } = overTimeCells(lab).cells;
  lab.dispose();
  return rows.map((row) => row.join('|')).join('\n');
}

test('a missed expectation is marked', async () => {
  const rows = await rowsOf('nodes a b c\nat 1s crash b\nrun 2s\nexpect at 1.5s role a is leader');
  assert.match(rows, /^1.00\ss ✗\|At a, “Role” is “○ follower” instead of “leader”\.\|follower\|crashed\|follower$/m);
});

test('a commit that fifty nodes learn leaves room for their election', async () => {
  const rows = await rowsOf(`nodes ${Array.from({ length: 50 }, (_, at) => `n${at}`).join(' ')}\nrun 12s`);
  assert.match(rows, /becomes leader of term \d+\. .* voted for .* has \d\d votes/);
});
