import assert from 'node:assert/strict';
import { test } from 'node:test';
import { labelOf, lanesOf } from '../../../www/lab/view/events/clients.js';
import { pageOf } from '../../../www/lab/view/parts/calls-page.js';

const call = (words, node, client) => ({ words, node, client, status: 'done', answer: 'ok', fits: true });

test('a named client has one lane whichever node it calls, and its bars name the node', () => {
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

test('a page of a long history has the shown frame and the calls that overlap it', () => {
  const calls = Array.from({ length: 500 }, (_, index) => ({
    askedFrame: 2 * index + 2,
    answeredFrame: 2 * index + 3,
  }));
  const data = { calls: [{ askedFrame: 1, answeredFrame: null }, ...calls], faults: [{ frame: 90 }], frames: 1001 };
  const shape = (frame) => {
    const page = pageOf({ ...data, frame });
    return [page.first, page.frames, page.calls.length, page.faults.length];
  };
  assert.deepEqual(shape(0), [0, 40, 21, 0]);
  assert.deepEqual(shape(101), [80, 120, 22, 1]);
  assert.deepEqual(shape(1001), [961, 1001, 21, 0]);
});

test('each outcome has its own label, and an empty value differs from no answer', () => {
  const label = (status, answer, fits = true) => labelOf({ ...call('r', 'a'), status, answer, fits });
  assert.equal(label('open', ''), 'r → no answer yet');
  assert.equal(label('done', 'nothing'), 'r → empty value');
  assert.equal(label('done', ''), 'r → empty value');
  assert.equal(label('unknown', 'timeout'), 'r → outcome unknown: timeout');
  assert.equal(label('refused', 'x is not 1'), 'r → refused: x is not 1');
  assert.equal(label('refused', 'x is not 1', false), 'r → refused: x is not 1, which no order explains');
});
