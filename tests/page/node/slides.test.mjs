import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toSlides, mostImportant } from '../../../www/lab/text/slides.js';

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

test('a run’s text is escaped in slides', () => {
  const slide = {
    time: '1.00 s',
    headline: 'a <b> & c',
    text: 'd <e>',
    card: '<table></table>',
    notes: ['</aside>'],
  };
  const text = toSlides({ title: '</title><script>', link: 'https://a.example/#"x"', slides: [slide] }, '');
  assert.match(text, /<h1>a &lt;b&gt; &amp; c<\/h1><p>d &lt;e&gt;<\/p>/);
  assert.match(text, /<table><\/table>/);
  assert.match(text, /<p>&lt;\/aside&gt;<\/p>/);
  assert.match(text, /href="https:\/\/a\.example\/#&quot;x&quot;"/);
  assert.equal(text.match(/<script>/g)?.length, 1);
  assert.match(text, /1 of 2/);
});

test('a failure’s slide is followed by its chain, as text', () => {
  const chain = [
    { frame: 3, timeMs: 100, text: 'a <votes>.', detail: '', instead: 'With the rule on, <it> refuses.' },
    { frame: 4, timeMs: 200, text: 'b wins.', detail: '', instead: '' },
  ].map((event) => ({ ...event, lastFrame: event.frame, lastTimeMs: event.timeMs }));
  const explanation = { headline: 'Two <leaders>', chain, shortChain: chain, steps: [], rules: [] };
  const slide = { time: '0.20 s', headline: 'b wins', text: '', card: '', notes: [], explanation };
  const text = toSlides({ title: 'Votes', link: '', slides: [slide] }, '');
  assert.match(
    text,
    /1 of 3.*Two &lt;leaders&gt;.*2 of 3.*0\.10 s.*a &lt;votes&gt;\. <em>With the rule on, &lt;it&gt;/s,
  );
});
