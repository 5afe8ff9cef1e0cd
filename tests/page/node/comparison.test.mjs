import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { contrastsOf, listed, unshared } from '../../../www/lab/run/failure/comparison.js';
import { describeCuts } from '../../../www/lab/view/parts/cuts.js';
import { openLab } from '../../support/core.mjs';

test('two branches are compared from their fork, by the events that only one of them has', async () => {
  const script = readFileSync(new URL('../../scenarios/raft/a-s12-late-node-wins.txt', import.meta.url), 'utf8');
  const lab = await openLab(script, { seed: '1' });
  await lab.finish();
  lab.seek(0);
  await lab.act('rule log_length_vote on');
  await lab.finish();
  const { conduct } = await lab.compare(0, 1);
  const before = lab.seek(5);
  const [first, second, ...later] = contrastsOf(lab, [0, 1], conduct);
  assert.deepEqual(lab.status(), before, 'the shown moment stays');
  assert.deepEqual([first?.timeMs, first?.frames], [10_010, conduct]);
  assert.match(first?.sentences.join(' | ') ?? '', /votes for Aïcha.* \| .*refuses to vote for Aïcha/);
  assert.match(second?.sentences[0]?.join() ?? '', /^Aïcha .*lead/);
  assert.equal(second?.isShifted, false);
  assert.equal(later.at(-1)?.timeMs, Math.min(...before.branches.map(({ endMs }) => endMs)));
  const alike = contrastsOf(lab, [0, 0], [1, 1]);
  assert.deepEqual(
    alike.slice(1).map(({ sentences }) => sentences.flat()),
    [[]],
    'events common to both are omitted',
  );
  lab.dispose();
});

test('an event that both branches have a few milliseconds apart belongs to neither alone', () => {
  const events = (...all) => all.map(([timeMs, sentence]) => ({ timeMs, sentence }));
  const own = events([10_041, 'C picks B'], [10_070, 'D picks B'], [10_080, 'D picks B'], [12_000, 'B leads']);
  const others = events([10_038, 'C picks B'], [10_072, 'D picks B'], [19_000, 'B leads']);
  assert.deepEqual(unshared(own, others), [own.slice(2), others.slice(2)]);
});

test('a comparison lists no event twice, and a link still finds its moment', async () => {
  const script = 'protocol watercraft\nnodes A B C D\nnetwork latency=20ms jitter=30ms\nat 5s set x 1 at B\nrun 6s';
  const lab = await openLab(script, { seed: '1' });
  await lab.finish();
  lab.seek(lab.frameAt(4000, 'all'));
  await lab.act('spawn E through A');
  await lab.act('network latency=90ms');
  await lab.finish();
  const all = contrastsOf(lab, [0, 1], (await lab.compare(0, 1)).conduct);
  const writes = (moments) => moments.filter(({ sentences }) => /A sets x to 1/.test(sentences.join()));
  assert.equal(writes(all).length, 2, 'both runs have it, at different times');
  assert.deepEqual(writes(listed(all)), []);
  assert.match(
    listed(all)
      .flatMap(({ sentences }) => sentences[1])
      .join(),
    /\bE\b/,
  );
  const place = all.indexOf(writes(all)[1]);
  assert.deepEqual(writes(listed(all, place)), [{ ...all[place], place }]);
  lab.dispose();
});

test('a comparison with too many key moments says where it is truncated', async () => {
  const faults = Array.from({ length: 120 }, (_, at) => `at ${2 * at + 1}s crash a\nat ${2 * at + 2}s restart a\n`);
  const lab = await openLab(`protocol raft\nnodes a b c\n${faults.join('')}run 250s\n`, {
    seed: '1',
  });
  await lab.advance({ untilMs: 20_000, eventsMax: 100_000 });
  assert.equal(contrastsOf(lab, [0, 0], [1, 1]).at(-1)?.unlistedFromMs, undefined);
  await lab.finish();
  const { unlistedFromMs = 0 } = contrastsOf(lab, [0, 0], [1, 1]).at(-1) ?? {};
  assert.ok(unlistedFromMs > 20_000 && unlistedFromMs <= 200_000, `${unlistedFromMs} ms`);
  lab.dispose();
});

test('a partition is one phrase, and cuts that both runs have are left out', () => {
  const cutsOf = (text) => text.split(' ').map(([from, to]) => ({ from, to }));
  const partition = cutsOf('ac ad ae bc bd be ca cb da db ea eb');
  assert.deepEqual(describeCuts(partition, []), ['a and b are cut off from c, d and e']);
  assert.deepEqual(describeCuts(cutsOf('ac bc ca cb'), []), ['c is cut off from a and b']);
  assert.deepEqual(describeCuts([...partition, ...cutsOf('cd ce')], partition), ['c cannot send to d and e']);
  assert.deepEqual(describeCuts(partition, partition), []);
});

test('a comparison starts at the first difference that can be seen', async () => {
  const script = readFileSync(new URL('../../scenarios/raft/f-one-way-turns.txt', import.meta.url), 'utf8');
  const lab = await openLab(script, { seed: '1' });
  await lab.finish();
  lab.seek(0);
  await lab.act('rule leader_stickiness on');
  await lab.finish();
  const { conduct } = await lab.compare(0, 1);
  const [{ frames, sentences }] = contrastsOf(lab, [0, 1], conduct);
  assert.ok(frames[0] > conduct[0], 'the runs diverge earlier, in a timer');
  assert.notDeepEqual(sentences[0], sentences[1]);
  lab.dispose();
});
