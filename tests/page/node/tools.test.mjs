import assert from 'node:assert/strict';
import { test } from 'node:test';
import { actionsIn } from '../../../www/lab/engine/script.js';
import { suspectedRules } from '../../../www/page/checker/checker-form.js';
import { usualRequest } from '../../../www/lab/element/actions/usual-offers.js';
import { rulesOff } from '../../../www/lab/text/enabled-rules.js';
import { secondSideOf } from '../../../www/lab/view/tools/partition.js';
import { loadParser } from '../../support/core.mjs';

const { parseScript } = await loadParser();

test('only rules that are off in addition to the named rule set count as off', () => {
  const rules = ['a', 'b', 'c'].map((id) => ({ id, default: true }));
  const off = (/** @type {string} */ script, /** @type {boolean[]} */ enabled) =>
    rulesOff(
      /** @type {any} */ ({ rules, presets: [{ id: 'paper', rules: [0, 1] }], parsed: parseScript(script) }),
      enabled,
    ).map(({ id }) => id);
  assert.deepEqual(off('rules ladder paper', [true, true, false]), []);
  assert.deepEqual(off('rules ladder paper -a', [false, true, false]), ['a']);
  assert.deepEqual(off('', [true, true, false]), ['c']);
});

test('the usual write uses a value that the run has not used', () => {
  const rows = [{ name: 'a', status: 'running', cells: [] }];
  const write = (lines, example = 'write x=1') =>
    usualRequest(
      { requests: [{ example, line: example.replace(/ .*/, ' {text}'), help: '' }] },
      { rows, lines: actionsIn(parseScript(lines.join('\n'))) },
    ).lines[0];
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

test('a search does without the rules that the user has turned off, and not those of the home screen', () => {
  const setup = { rules: ['pre_vote', 'vote_once', 'commit'].map((id) => ({ id, default: true })) };
  const home = { rules: ['vote_once'] };
  const suspected = (enabled, isCluster) =>
    suspectedRules({ setup, enabled, atStart: [false, true, true], own: { home, isCluster } });
  assert.deepEqual(suspected([false, true, false], true), ['commit']);
  assert.deepEqual(suspected([false, true, true], true), ['vote_once']);
  assert.deepEqual(suspected([false, true, true], false), ['vote_once']);
  const broken = { ...setup, verdict: { fixedBy: ['pre_vote'] } };
  const enabled = [false, true, true];
  assert.deepEqual(suspectedRules({ setup: broken, enabled, atStart: enabled, own: { home } }), ['pre_vote']);
});
