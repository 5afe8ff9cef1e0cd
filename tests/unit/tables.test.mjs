// What people carry away has the cells of the moment, whole, in every form.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pictureSvg, spaceTimeSvg, tableSvg } from '../../www/page/drawings.js';
import { cellsOf, toCsv, toEmbed, toHtml, toMarkdown } from '../../www/text/tables.js';
import { rowsOf } from '../../www/view/clients.js';
import { openRaft } from '../fixture/core.mjs';

const CELLS = {
  heads: ['Node', 'Log'],
  rows: [
    ['a', 'x|y, "z"'],
    ['<b>', 'two\nlines'],
  ],
};

/** As a spreadsheet reads it. @param {string} text */
function readCsv(text) {
  /** @type {string[][]} */
  const rows = [[]];
  for (const [whole, quoted, plain, end] of text.matchAll(/(?:"((?:[^"]|"")*)"|([^",\r\n]*))(,|\r\n)/g)) {
    assert.ok(whole);
    rows.at(-1)?.push(quoted?.replaceAll('""', '"') ?? plain ?? '');
    if (end === '\r\n') rows.push([]);
  }
  return rows.slice(0, -1);
}

test('a CSV reads back equal, whatever stands in a cell', () => {
  const rows = [CELLS.heads, ...CELLS.rows, ['', ',']];
  assert.deepEqual(readCsv(toCsv(rows)), rows);
});

test('Markdown and HTML keep what would end a cell', () => {
  assert.match(toMarkdown(CELLS), /^\| Node \| Log \|\n\| --- \| --- \|\n\| a \| x\\\|y, "z" \|/);
  assert.match(toHtml(CELLS), /<th scope="row">&lt;b&gt;<\/th>/);
});

test('a snippet has the element, and inside it the same table for whoever runs no script', async () => {
  const lab = await openRaft('title A & B\nnodes a b c');
  await lab.advance({ untilMs: 3000, eventsMax: 100 });
  const frame = lab.frame();
  const cells = cellsOf(lab.setup, frame, [0]);
  const moment = {
    cells,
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
  assert.ok(plain.includes(toHtml(cells, '    ')) && plain.includes('#a&quot;b') && plain.includes('A &amp; B'));
  const own = toEmbed({ ...moment, scenario: '', script: 'nodes a </script><b>' });
  assert.equal(own.match(/<\/script>/g)?.length, 2, 'a script’s text does not end its tag');
});

test('a picture needs nothing else: no script, no font, and it has a title', async () => {
  const lab = await openRaft('nodes a b c\nat 1s crash b');
  await lab.advance({ untilMs: 3000, eventsMax: 100 });
  const frame = lab.frame();
  const moment = { title: 'A <run>', address: '', words: 'b crashes', frame, messages: lab.messages(50) };
  for (const svg of [
    pictureSvg({ ...moment, atMs: frame.timeMs }),
    spaceTimeSvg({ ...moment, story: lab.story(1, frame.frame) }),
  ]) {
    assert.match(svg, /^<svg xmlns="http:\/\/www\.w3\.org\/2000\/svg"[^>]*>\n<title>A &lt;run&gt;<\/title>/);
    assert.doesNotMatch(svg, /<script|url\(|@font-face|href=|NaN|undefined/);
    for (const { name } of frame.rows) assert.ok(svg.includes(`>${name}</text>`), name);
  }
});

test('bars of clients that overlap stand in rows of their own', () => {
  const bar = (/** @type {number} */ left, /** @type {number} */ width) => ({ left, width });
  assert.deepEqual(rowsOf([bar(0, 10), bar(5, 10), bar(10, 5), bar(12, 5)]), [0, 1, 0, 2]);
});

test('the table as a picture has every cell in its column, a title, and no script', () => {
  const cells = { heads: ['Node', 'Log'], rows: [['Jean-Pierre', '<script>']] };
  const svg = tableSvg({ title: 'A & B\u0001', words: '', address: '', cells });
  const found = [...svg.matchAll(/<text x="(\d+)" y="\d+" font-weight="\d+">([^<]*)/g)].map(
    ([, x, text]) => `${x} ${text}`,
  );
  assert.deepEqual(found, ['0 Node', '123 Log', '0 Jean-Pierre', '123 &lt;script&gt;']);
  assert.match(svg, /<title>A &amp; B\uFFFD<\/title>/);
});

test('a picture loses no character of a long cell or sentence, and no line lies on another or outside', () => {
  const long = `${'a word, '.repeat(30)}${'x'.repeat(200)} z`;
  const cells = { heads: ['Log'], rows: [[long], ['end']] };
  const svg = tableSvg({ title: '', words: long, address: 'https://example.org/', cells });
  const linesOf = (/** @type {string} */ look) => [...svg.matchAll(new RegExp(`y="(\\d+)" ${look}>([^<]*)`, 'g'))];
  const parts = { 'font-weight="600"': `Log${long}end`, 'fill="#444"': `${long}https://example.org/` };
  for (const [look, whole] of Object.entries(parts)) {
    const lines = linesOf(look);
    assert.equal(
      lines
        .map(([, , text]) => text)
        .join('')
        .replaceAll(' ', ''),
      whole.replaceAll(' ', ''),
    );
    assert.ok(
      lines.every(([, y, text = ''], at) => text.length < 80 && Number(y) > Number(lines[at - 1]?.[1] ?? 0) + 14),
    );
    assert.ok(Number(lines.at(-1)?.[1]) < Number(/height="(\d+)"/.exec(svg)?.[1]));
  }
});
