// The page's ITF export conforms to the format's schema, and the schema rejects invalid traces.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import Ajv from 'ajv/dist/2020.js';
import { toItf } from '../../support/checker.mjs';
import { openLab } from '../../support/core.mjs';

/** The limit per run. One run is taken from each scenario group. */
const FRAMES = 200;

const read = (/** @type {string} */ file) => readFileSync(new URL(file, import.meta.url));
const isValid = new Ajv({ strictTypes: false }).compile(JSON.parse(read('itf.schema.json')));

test('the schema accepts traces in the styles of Quint and Apalache', () => {
  // The fixtures use plain numbers too, as older versions of the format allowed.
  const renew = (_, value) => (typeof value === 'number' ? { '#bigint': String(value) } : value);
  for (const name of ['acceptor', 'lease', 'token-lock']) {
    assert.ok(
      isValid(JSON.parse(read(`../../data/traces/${name}.itf.json`), renew)),
      `${name}: ${JSON.stringify(isValid.errors)}`,
    );
  }
});

test('the schema rejects invalid values at any depth', () => {
  const around = (value) => ({ vars: ['x'], states: [{ x: { '#map': [['a', { field: [value] }]] } }] });
  assert.ok(isValid(around({ '#bigint': '-1' })));
  const wrong = [1, null, { '#bigint': '1.5' }, { '#map': [['a']] }, { '#set': ['a', 'a'] }, { '#bag': [] }];
  for (const value of [...wrong, { '#tup': [], field: 'a' }]) assert.ok(!isValid(around(value)), JSON.stringify(value));
});

const scenarios = JSON.parse(read('../../../pkg/scenarios.json')).filter(({ text }) => !/^transport/m.test(text));
const groups = new Map(scenarios.map((one) => [`${one.protocol}: ${one.group}`, one]));

for (const { id, text } of groups.values()) {
  test(`the ITF export of ${id} conforms to the schema`, async () => {
    const { core } = (await openLab(text)).setup;
    const trace = JSON.parse(await toItf(text, FRAMES, core));
    assert.ok(trace.states.length > 1);
    assert.ok(isValid(trace), JSON.stringify(isValid.errors));
    // A schema cannot express that each state has the trace's declared variables.
    for (const state of trace.states) assert.deepEqual(Object.keys(state).sort(), ['#meta', ...trace.vars].sort());
  });
}
