// Every export format contains the complete cells of the shown moment.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { render } from '../../../www/lab/engine/editor.js';
import { cellsOf, toCsv, toEmbed } from '../../../www/lab/text/tables.js';
import { rowsOf } from '../../../www/lab/view/events/clients.js';
import { readCsv } from '../../support/csv.mjs';
import { openRaft } from '../../support/core.mjs';

const CELLS = {
  heads: ['Node', 'Log'],
  rows: [
    ['a', 'x|y, "z"'],
    ['<b>', 'two\nlines'],
  ],
};

test('a CSV round-trips any cell content', () => {
  const rows = [CELLS.heads, ...CELLS.rows, ['', ',']];
  assert.deepEqual(readCsv(toCsv(rows)), rows);
});

test('a CSV has no formula, and keeps negative numbers', () => {
  const cells = ['=1+1', '+1', '-2+3', '@SUM(1,2)', '\t=1', '-1', '-0.5', 'a=b'];
  assert.deepEqual(readCsv(toCsv([cells])), [["'=1+1", "'+1", "'-2+3", "'@SUM(1,2)", "'\t=1", '-1', '-0.5', 'a=b']]);
});

test('tables reach the renderer, and malformed input is an error', async () => {
  assert.match(await render(({ tableHtml }) => tableHtml(CELLS)), /<th scope="row">&lt;b&gt;<\/th>/);
  await assert.rejects(render(({ tableHtml }) => tableHtml({ heads: 1 })));
});

test('a snippet contains the element, with the same table as a no-script fallback', async () => {
  const lab = await openRaft('title A & B\nnodes a b c');
  await lab.advance({ untilMs: 3000, eventsMax: 100 });
  const frame = lab.frame();
  const table = await render(({ tableHtml }) => tableHtml(cellsOf(lab.setup, frame, [0])));
  const moment = {
    table,
    sentence: frame.sentence,
    title: 'A & B\u0001',
    link: 'https://x/#a"b',
    source: 'e.js',
    frame: 9,
  };
  const plain = toEmbed({ ...moment, scenario: 'toy/a', script: '' });
  assert.match(
    plain,
    /<consensus-lab scenario="toy\/a" frame="9" controls="mini" lab-page="https:\/\/x\/">\n {2}<figure>/,
  );
  assert.ok(plain.includes(table) && plain.includes('#a&quot;b') && plain.includes('A &amp; B'));
  const own = toEmbed({ ...moment, scenario: '', script: 'nodes a </script><b>' });
  assert.ok(own.includes('<pre class="lab-script" hidden>nodes a &#60;/script>&#60;b></pre>'), own);
});

test('an image is self-contained, without scripts or fonts, and has a title', async () => {
  const lab = await openRaft('nodes a b c\nat 1s crash b');
  await lab.advance({ untilMs: 3000, eventsMax: 100 });
  const frame = lab.frame();
  const snapshot = { ...frame, messages: lab.messages(50), story: lab.story(1, frame.frame) };
  const sheet = { title: 'A <run>', caption: 'b crashes', url: '' };
  for (const svg of await render((draw) => [draw.pictureSvg(snapshot, sheet), draw.spaceTimeSvg(snapshot, sheet)])) {
    assert.match(svg, /^<svg xmlns="http:\/\/www\.w3\.org\/2000\/svg"[^>]*><title>A &lt;run&gt;<\/title>/);
    assert.doesNotMatch(svg, /<script|url\(|@font-face|href=|NaN|undefined/);
    for (const { name } of frame.rows) assert.ok(svg.includes(`>${name}</text>`), name);
  }
});

test('overlapping client bars get separate rows', () => {
  const bar = (/** @type {number} */ left, /** @type {number} */ width) => ({ left, width });
  assert.deepEqual(rowsOf([bar(0, 10), bar(5, 10), bar(10, 5), bar(12, 5)]), [0, 1, 0, 2]);
});
