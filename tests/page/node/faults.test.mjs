import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { formsOf, lineOf } from '../../../www/lab/view/tools/faults.js';

const DATA = {
  active: [],
  names: ['b', 'c'],
  up: ['b', 'c'],
  down: ['d'],
  kinds: ['PING'],
  params: ['step'],
};
const form = (/** @type {string} */ title, data = DATA) => formsOf(data).find((one) => one.title === title);
const filled = (/** @type {string} */ title, /** @type {string[]} */ ...values) =>
  lineOf(form(title)?.parts ?? [], values);

test('each form builds a script line from its fields', () => {
  assert.equal(filled('One link', 'b', '->', 'c', 'loss', '20%'), 'link b -> c loss=20%');
  assert.equal(filled('Messages', 'drop', 'every', 'PING', 'any', 'c'), 'drop every PING any -> c');
  assert.equal(filled('Messages', 'drop', 'next', 'PING', 'b', 'c', '3'), 'drop next PING b -> c nth 3');
  assert.equal(filled('Delay messages', 'next', 'PING', 'b', 'any', ' 2s '), 'delay next PING b -> any by 2s');
  assert.equal(filled('Crash', 'b', 'losing 1 flush'), 'crash b losing 1 flush');
  assert.equal(filled('Crash in a step', 'b', '2'), 'crash b after 2 messages');
  assert.equal(filled('Slow disk', '100ms', 'at b'), 'disk latency=100ms at b');
  assert.equal(filled('Slow disk', '100ms', ''), 'disk latency=100ms');
  assert.equal(filled('Corrupt disk', 'c', ''), 'corrupt c');
  assert.equal(filled('Rejoin', 'd', 'b'), 'restart d through b');
  assert.equal(filled('Clock', 'c', '150%'), 'clock c 150%');
  assert.equal(filled('Parameter', 'step', '2s', 'b'), 'param step=2s at b');
  assert.equal(filled('Chaos', '7', 'crash=4  cut=2', '10s'), 'chaos seed=7 crash=4 cut=2 for 10s');
  assert.equal(filled('Chaos', '7', '', '10s'), 'chaos seed=7 for 10s');
});

test('a form with no options is not offered', () => {
  assert.equal(form('Parameter', { ...DATA, params: [] }), undefined);
  assert.ok(form('Clock', { ...DATA, params: [] }));
  assert.equal(form('Clock', { ...DATA, names: [] }), undefined);
  assert.equal(form('Rejoin', { ...DATA, down: [] }), undefined);
});

/**
 * Whether a form can produce a line: fixed words must match, and text fields match anything.
 * @param {import('../../../www/lab/view/tools/faults.js').Form['parts']} parts
 * @param {string} line
 */
function makes(parts, line) {
  const pattern = parts
    .map((part) => {
      if (typeof part === 'string') return part.split(' ').map(RegExp.escape).join(' ?');
      if ('words' in part) return `(?:${part.words.map(RegExp.escape).join('|')})`;
      return part.before === undefined ? '.*' : `(?:${part.before}.+)?`;
    })
    .join('');
  return new RegExp(`^${pattern}$`).test(line);
}

test('every fault that a script can inject has a form', () => {
  const script = readFileSync(new URL('../../scenarios/script/every_word.txt', import.meta.url), 'utf8');
  const lines = [...script.matchAll(/^at (?:frame )?\S+ +(\S.*?)(?: +#.*)?$/gm)].map(([, line = '']) => line);
  // These are in the link, node and network panels; the action that heals a fault is shown beside the fault.
  const isFault = (/** @type {string} */ line) =>
    / (?:every|next|losing|tearing|after|through) /.test(line) ||
    /^(?:link|disk|corrupt|clock|param .* at|chaos) /.test(line);
  const takesBack = (/** @type {string} */ line) => /^pass |default| 100%$| truncated /.test(line);
  const faults = lines.filter((line) => isFault(line) && !takesBack(line) && !line.startsWith('spawn '));
  assert.ok(faults.length > 10, `${faults.length} faults were found`);
  const names = ['a', 'b', 'c', 'd', 'm', 'n'];
  const forms = formsOf({ ...DATA, names, up: names, down: names, kinds: ['WC_PING'] });
  const impossible = faults.filter((line) => !forms.some(({ parts }) => makes(parts, line)));
  assert.deepEqual(impossible, []);
});
