// A violation is red for as long as the table shows it, and is told as past once the nodes have moved on.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { openLab } from '../../support/core.mjs';

/** What the page shows at each frame at which a property is violated. */
async function violationsOf(scenario, id, edit = (script) => script) {
  const script = readFileSync(new URL(`../../scenarios/${scenario}.txt`, import.meta.url), 'utf8');
  const lab = await openLab(edit(script), { seed: '1' });
  const { frames } = await lab.finish();
  const redIn = ({ rows }) =>
    rows.filter(({ cells }) => cells.some(({ isFailed }) => isFailed)).map(({ name }) => name);
  const all = Array.from({ length: frames + 1 }, (_, frame) => lab.frame({ frame })).flatMap((frame) => {
    const violated = frame.properties.find((one) => one.status === 'broken' && (id ?? one.id) === one.id);
    if (!violated) return [];
    return {
      isPast: frame.past.includes(violated.id),
      red: redIn(lab.card({ frame: frame.frame, since: frame.since })),
    };
  });
  lab.dispose();
  return all;
}

test('once two logs agree again, the one that was right is no longer red', async () => {
  const all = await violationsOf('raft/a-s16-stale', 'log_matching');
  const both = ['Michel', 'Jean-Pierre'];
  assert.deepEqual(all[1], { isPast: false, red: both });
  assert.deepEqual(all.at(-1), { isPast: true, red: [] });
  assert.ok(all.every((one) => one.isPast === (one.red.length === 0)));
});

test('a fork that lasts stays red, and so does a property that has failed to recover', async () => {
  for (const [scenario, id] of [['itchain/i-27-equivocation', 'same_blocks'], ['pocket/p-31a-eight-who']]) {
    const all = await violationsOf(scenario, id);
    assert.ok(all.length > 1, scenario);
    for (const { isPast, red } of all) {
      assert.equal(isPast, false, scenario);
      assert.notDeepEqual(red, [], scenario);
    }
  }
});

test('a node that stays marked after its value has changed is told as past', async () => {
  const all = await violationsOf('raft/r-vote-once', 'election_safety', (script) =>
    script.replace(/^run .*/m, 'at 1s force no_leader at Aïcha\nrun 5s'),
  );
  assert.deepEqual([all[0].isPast, all[0].red.length, all.at(-1).isPast], [false, 2, true]);
});
