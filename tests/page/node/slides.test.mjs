import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mostImportant } from '../../../www/page/share/main-marks.js';
import { slidesHtml } from '../../../www/page/share/slides.js';

/** @typedef {import('../../../www/lab/engine/messages.js').Mark} Mark */

test('failures and elections outrank other events, and order is preserved', () => {
  const kinds = /** @type {const} */ (['news', 'leader', 'action', 'failure', 'news', 'leader']);
  const marks = kinds.map((kind, frame) => ({ frame, timeMs: 0, kind, words: '', scriptLine: null }));
  const frames = (/** @type {number} */ max) => mostImportant(marks, max).map(({ frame }) => frame);
  assert.deepEqual(frames(1), [3]);
  assert.deepEqual(frames(3), [1, 3, 5]);
  assert.deepEqual(frames(4), [1, 2, 3, 5]);
  assert.deepEqual(frames(99), [0, 1, 2, 3, 4, 5]);
});

test('a run’s text stays text in a file of slides', () => {
  const slides = { title: '</title><script>', link: '', parts: [{ cards: [{ text: '</script><!-- <b>' }] }] };
  const html = slidesHtml(slides, 'play()');
  assert.deepEqual(html.match(/<\/?script|<!--|<b>/g), ['<script', '</script', '<script', '</script']);
  assert.deepEqual(JSON.parse(/id="cards">(.*)<\/script>/.exec(html)[1]), slides);
});
