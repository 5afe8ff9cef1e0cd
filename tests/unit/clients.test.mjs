import assert from 'node:assert/strict';
import { test } from 'node:test';
import { labelOf, lanesOf } from '../../www/view/clients.js';

const call = (words, node, client) => ({ words, node, client, standing: 'done', answer: 'ok', fits: true });

test('a client with a name has one lane whichever node it asks, and its bars name the node', () => {
  const calls = [call('w1', 'a', 'alice'), call('w2', 'a', null), call('w3', 'b', 'alice'), call('w4', 'a', 'a')];
  assert.deepEqual(
    lanesOf([...calls, call('w5', 'a'), call('w6', 'b')]).map(({ title, own }) => [title, ...own.map(labelOf)]),
    [
      ['alice', 'w1 at a → ok', 'w3 at b → ok'],
      ['asked a', 'w2 → ok', 'w5 → ok'],
      ['a', 'w4 at a → ok'],
      ['asked b', 'w6 → ok'],
    ],
  );
});
