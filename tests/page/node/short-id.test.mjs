import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wantedScript } from '../../../www/lab/run/open.js';

const IDS = ['w/w-08-first-implementation', 'w/w-08-take-over', 'w/w-08b-other', 'raft/fig-8', 'raft/fig-8-e'];
const opener = { listScenarios: async () => IDS.map((id) => ({ id, text: id })) };

async function open(scenario) {
  const notices = [];
  return [await wantedScript(opener, { text: null, scenario, opener }, undefined, notices), ...notices];
}

test('a short id opens its scenario, and names any other that has it', async () => {
  assert.deepEqual(await open('w/w-08b'), ['w/w-08b-other']);
  assert.deepEqual(await open('fig-8'), ['raft/fig-8']);
  assert.deepEqual(await open('w-08'), [
    'w/w-08-take-over',
    'This is w/w-08-take-over. “w-08” is also short for w/w-08-first-implementation.',
  ]);
  for (const id of ['w-0', 'raft/w-08']) await assert.rejects(open(id), /There is no scenario/);
});
