import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toJsonLines, toMermaid, toShiViz } from '../../../www/lab/text/exports.js';

const nodes = [
  { node: 0, name: 'a' },
  { node: 1, name: 'Aïcha' },
];
const storyLine = (
  /** @type {number} */ frame,
  /** @type {number | null} */ node,
  /** @type {string} */ sentence,
  mark = '',
) => /** @type {any} */ ({ frame, timeMs: frame * 10, node, sentence, reasons: [], mark });
const message = (/** @type {object} */ given) =>
  /** @type {any} */ ({ kind: 'Ask', from: 'a', to: 'Aïcha', fate: 'delivered', fateFrame: null, ...given });
const story = [
  storyLine(1, 0, 'a asks.'),
  storyLine(2, null, 'A link is cut.'),
  storyLine(3, 0, 'a waits;\nand asks #2.', 'leader'),
  storyLine(4, 1, 'Aïcha hears a.'),
];
const messages = [
  message({ sentFrame: 1, fateFrame: 4 }),
  message({ sentFrame: 3, fate: 'lost', fateFrame: 3 }),
  message({ sentFrame: 4, from: 'Aïcha', to: 'a', fate: 'in flight', kind: 'An;swer' }),
];

test('a ShiViz log has two lines per event, and merges the sender’s vector clock', () => {
  assert.equal(
    toShiViz(story, messages, nodes),
    [
      '(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})',
      '',
      'a asks.',
      'a {"a":1}',
      'a waits; and asks #2.',
      'a {"a":2}',
      'Aïcha hears a.',
      'Aïcha {"a":1,"Aïcha":1}',
      '',
    ].join('\n'),
  );
});

test('a sequence diagram places each message where it ended, and escapes Mermaid syntax', () => {
  assert.equal(
    toMermaid(story, messages, nodes),
    [
      'sequenceDiagram',
      '  participant n0 as a',
      '  participant n1 as Aïcha',
      '  n0-xn1: Ask',
      '  Note over n0: a waits#59; and asks #35;2.',
      '  n0->>n1: Ask',
      '  n1--)n0: An#59;swer',
      '',
    ].join('\n'),
  );
});

test('names and sentences are never markup in a sequence diagram', () => {
  const diagram = toMermaid([storyLine(1, 0, 'wrap:<b>%%$$\u001b', 'news')], [], [{ node: 0, name: '' }]);
  assert.deepEqual(diagram.split('\n').slice(1, 3), [
    '  participant n0 as –',
    '  Note over n0: wrap#58;#60;b#62;#37;#37;#36;#36;\uFFFD',
  ]);
});

test('a diagram omits events before the shown frames', () => {
  assert.ok(!toMermaid(story.slice(3), messages, nodes).includes('-x'));
});

test('JSON lines contain every node’s cells at a moment', () => {
  const rows = /** @type {any} */ ([{ name: 'a', status: 'running', cells: [{ text: 'leader' }] }]);
  const lines = toJsonLines([{ frame: 3, timeMs: 30, sentence: 'a leads.', rows }], ['role']);
  assert.deepEqual(JSON.parse(lines), {
    frame: 3,
    timeMs: 30,
    sentence: 'a leads.',
    nodes: { a: { status: 'running', role: 'leader' } },
  });
});
