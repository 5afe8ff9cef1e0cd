// The ladder control on the real cores: its button advances step by step, and its label describes the change.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ladderData } from '../../../www/lab/element/tools/ladder.js';
import { replayWith } from '../../../www/lab/run/saved/replay.js';
import { openLab } from '../../support/core.mjs';

/** Presses the button up to the last step. @returns the button’s labels, by the step that each led to */
async function climb(protocol, first) {
  const script = `protocol ${protocol}\nnodes a b\nrules ladder ${first}\nrun 1s`;
  const lab = await openLab(script, { seed: '1' });
  await lab.finish();
  const look = () => ladderData({ lab, model: { status: lab.status() }, shown: { verdicts: new Map() } });
  const said = {};
  for (let { next } = look(); next; { next } = look()) {
    await replayWith(lab, next.command.lines, next.command.name);
    assert.equal(look().shown, next.id);
    const on = lab.frame().rules.flatMap((isOn, rule) => (isOn ? [rule] : []));
    assert.deepEqual(new Set(on), new Set(lab.setup.presets.find(({ id }) => id === next.id).rules), next.id);
    said[next.id] = next.help;
  }
  const { cards } = look();
  lab.dispose();
  return { said, led: Object.keys(said).join(' '), cards };
}

test('the button climbs all of ladder A', async () => {
  const { led, said } = await climb('raft', 'A1');
  assert.equal(led, 'A2 A3 A4 A5 A6 A7 A8 A9 A10 A11');
  assert.match(said.A6, /^Replay the same inputs\. Turns on “[^”]*shorter log”\.$/);
  assert.match(said.A7, /Turns on 6 rules\.$/);
});

test('on ladder B a step with the same rules is skipped, and a removed rule is named', async () => {
  const { led, said, cards } = await climb('raft', 'B2');
  assert.equal(led, 'B4 B5 B6 B7 B8 B9 B10 B11 B12 B13 B14 B15 B16 B17 B18 B19');
  assert.deepEqual(
    Object.keys(said).filter((id) => /Turns off “/.test(said[id])),
    ['B6', 'B17'],
  );
  assert.deepEqual(cards[2].command, { do: 'seek-time-of', branch: 0 });
});

test('it-chain goes from the implemented to the documented design, which has more rules', async () => {
  const { led, said, cards } = await climb('itchain', 'built');
  assert.deepEqual([led, cards.map(({ id }) => id)], ['told', ['built', 'told']]);
  assert.match(said.told, /Turns on “[^”]+”, “[^”]+”\.$/);
  assert.equal((await climb('itchain', 'told')).led, '');
});

test('a standalone rule set is not a ladder', async () => {
  assert.deepEqual((await climb('raft', 'paper')).cards, []);
});
