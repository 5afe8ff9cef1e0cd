// A violation is red for as long as the table shows it, and is told as past once the nodes have moved on.
//
// Needs: raft, itchain, pocket

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { isPast, withoutPastMarks } from '../../../www/run/failure/past-violation.js';
import { openLab } from '../../support/core.mjs';

/** What the page shows at each frame at which a property is violated, and what the core has marked there. */
async function violationsOf(scenario, id) {
  const script = readFileSync(new URL(`../../scenarios/${scenario}.txt`, import.meta.url), 'utf8');
  const lab = await openLab(script, { seed: '1' });
  const { frames } = await lab.finish();
  const redIn = ({ rows }) =>
    rows.filter(({ cells }) => cells.some(({ isFailed }) => isFailed)).map(({ name }) => name);
  const all = Array.from({ length: frames + 1 }, (_, frame) => lab.frame({ frame })).flatMap((frame) => {
    const violated = frame.properties.find((one) => one.status === 'broken' && (id ?? one.id) === one.id);
    if (!violated) return [];
    return { isPast: isPast(lab, frame, violated), red: redIn(withoutPastMarks(lab, frame)), marked: redIn(frame) };
  });
  lab.dispose();
  return all;
}

test('once two logs agree again, the one that was right is no longer red', async () => {
  const all = await violationsOf('raft/a-s16-stale', 'log_matching');
  const both = ['Michel', 'Jean-Pierre'];
  assert.deepEqual(all[1], { isPast: false, red: both, marked: both });
  assert.deepEqual(all.at(-1), { isPast: true, red: [], marked: ['Jean-Pierre'] });
  assert.ok(all.every((one) => one.isPast === (one.red.length === 0)));
});

test('a fork that lasts stays red, and so does a property that has failed to recover', async () => {
  for (const [scenario, id] of [['itchain/i-27-equivocation', 'same_blocks'], ['pocket/p-31a-eight-who']]) {
    const all = await violationsOf(scenario, id);
    assert.ok(all.length > 1, scenario);
    for (const { isPast, red, marked } of all) {
      assert.deepEqual({ isPast, red }, { isPast: false, red: marked }, scenario);
      assert.notDeepEqual(red, [], scenario);
    }
  }
});

test('a node that stays marked after its value has changed is told as past', () => {
  const frameWith = (frame, role) => ({
    branch: 0,
    frame,
    properties: [{ id: 'one_leader', status: 'broken', words: 'A and B have both led.', frame: 3 }],
    rows: ['leader', role].map((value, node) => ({ node, cells: [{ values: [value], isFailed: true }] })),
  });
  const lab = { frame: () => frameWith(3, 'leader') };
  const isPastWith = (role) => isPast(lab, frameWith(9, role), lab.frame().properties[0]);
  assert.deepEqual(['leader', 'peer'].map(isPastWith), [false, true]);
});
