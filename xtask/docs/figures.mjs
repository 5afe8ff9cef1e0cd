// What a command measured last, in docs/reliability.md: a table comes in, and stands where the page has a place for it.

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { machine } from '../test/browsers.mjs';
import { ROOT, Stop } from '../shell.mjs';

const PAPER = path.join(ROOT, 'docs', 'reliability.md');

/** @param {number} count */
export const grouped = (count) => count.toLocaleString('en-US');

/**
 * A table in Markdown.
 * @param {string[]} heads
 * @param {(string | number)[][]} rows
 */
export function table(heads, rows) {
  const line = (/** @type {(string | number)[]} */ cells) =>
    `| ${cells.map((cell) => (typeof cell === 'number' ? grouped(cell) : cell)).join(' | ')} |`;
  return [line(heads), `|${'---|'.repeat(heads.length)}`, ...rows.map(line)].join('\n');
}

/**
 * Puts figures into the page, with the day and the machine.
 * @param {string} place  the page has `<!-- place -->` and `<!-- end of place -->`
 * @param {string} figures
 * @param {string} [paper]
 */
export function record(place, figures, paper = PAPER) {
  const text = readFileSync(paper, 'utf8');
  const [from, to] = [`<!-- ${place} -->`, `<!-- end of ${place} -->`];
  const [start, end] = [text.indexOf(from), text.indexOf(to)];
  if (start < 0 || end < start) throw new Stop(`${path.relative(ROOT, paper)} has no place for ${place}.`);
  const day = new Date().toISOString().slice(0, 10);
  const body = `\n\n${figures}\n\nMeasured on ${day}, on ${machine()}.\n\n`;
  writeFileSync(paper, text.slice(0, start + from.length) + body + text.slice(end));
}
