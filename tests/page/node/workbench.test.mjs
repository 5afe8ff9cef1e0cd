// Needs: raft

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { windowStart } from '../../../www/element/history.js';
import { suggest } from '../../../www/element/suggest.js';
import { actionsIn } from '../../../www/engine/script.js';
import { rulesOff } from '../../../www/text/enabled-rules.js';
import { secondSideOf } from '../../../www/view/partition.js';
import { loadParser } from '../../support/core.mjs';

const { parseScript } = await loadParser();

test('only rules that are off in addition to the named rule set count as off', () => {
  const rules = ['a', 'b', 'c'].map((id) => ({ id, default: true }));
  const off = (/** @type {string} */ script, /** @type {boolean[]} */ standing) =>
    rulesOff(
      /** @type {any} */ ({ rules, presets: [{ id: 'paper', rules: [0, 1] }], parsed: parseScript(script) }),
      standing,
    ).map(({ id }) => id);
  assert.deepEqual(off('rules ladder paper', [true, true, false]), []);
  assert.deepEqual(off('rules ladder paper -a', [false, true, false]), ['a']);
  assert.deepEqual(off('', [true, true, false]), ['c']);
});

test('the suggested write uses a value that the run has not used', () => {
  const frame = /** @type {any} */ ({ rows: [{ name: 'a', status: 'running', cells: [] }], cuts: [] });
  const write = (/** @type {string[]} */ lines, example = 'write x=1') =>
    suggest(
      frame,
      /** @type {any} */ ([{ example, line: example.replace(/ .*/, ' {text}'), help: '' }]),
      actionsIn(parseScript(lines.join('\n'))),
    )[0]?.command;
  assert.equal(write(['params max=70']), 'write x=1 at a');
  assert.equal(write(['at 5s write x=1 to a', 'at 6s write x=2 to b']), 'write x=3 at a');
  assert.equal(write(['at 1s send hello at a'], 'send hello'), 'send hello at a');
});

test('cuts are shown as two sides only if they are exactly a partition', () => {
  const sideOf = (/** @type {string} */ cuts) => {
    const links = cuts.split(' ').map(([from = '', to = '']) => ({ from, to }));
    return [...(secondSideOf({ names: ['a', 'b', 'c'], cuts: links }) ?? ['none'])].join();
  };
  assert.equal(sideOf('ab ba ac ca'), 'b,c');
  assert.equal(sideOf('ac ca bc cb'), 'c');
  assert.equal(sideOf('ab ba'), 'none');
  assert.equal(sideOf('ab ba ac bc'), 'none');
});

test('the history’s window holds the current moment, and does not move while it can stay', () => {
  for (const current of [0, 31, 32, 500, 999]) {
    const from = windowStart(100, current, 1000);
    assert.ok(from <= current && current < from + 32 && from + 32 <= 1000, `${current} from ${from}`);
  }
  assert.equal(windowStart(100, 110, 1000), 100);
  assert.equal(windowStart(100, 3, 5), 0);
});
