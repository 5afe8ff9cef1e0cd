// Records the links that the lab page makes to a program's own frames, each with the tables that it shows.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shell.mjs';
import { PAGE, inChromium } from './page.mjs';
import { load } from './runtime.mjs';
import { shownBy } from './stored-runs.mjs';

/** @import { TableCard } from '../../www/lab/engine/shapes.js' */

/** @param {object[]} frames */
const jsonLines = (...frames) => frames.map((frame) => `${JSON.stringify(frame)}\n`).join('');

/**
 * Between them they have every field of a frame, and each way to give a time. `added` come through `addFrames`, and
 * `frame` is the one that the link leads to.
 * @returns {{name: string, text: string, added?: object[], frame: number}[]}
 */
const files = () => [
  { name: 'array', text: readFileSync(path.join(ROOT, 'tests', 'data', 'own', 'frames.json'), 'utf8'), frame: 3 },
  {
    name: 'lines-with-dates',
    text: jsonLines(
      { time: '2026-03-01T12:00:00Z', nodes: { Aïcha: { role: 'leader', log: [1, 2] }, b: { leader: 'Aïcha' } } },
      { time: '2026-03-01T12:00:01.5Z', messages: [{ from: 'client', to: ['Aïcha', 'b'], label: 'put 😀' }] },
      { nodes: { Aïcha: { log: null }, b: { vote: { term: 2.5, isCast: true } } }, failed: true },
    ),
    frame: 2,
  },
  {
    name: 'added-without-times',
    text: jsonLines({ nodes: { a: { count: 1 } } }),
    added: [{ nodes: { a: { count: 2 }, b: { role: 'primary' } } }, { nodes: { a: null } }],
    frame: 2,
  },
];

/**
 * Runs in the page: what an element's tables show of the frames, without the lab's own wording.
 * @param {{script: string, cards: () => Promise<{cards: TableCard[]}>}} element
 */
export async function tablesOf(element) {
  const { cards } = await element.cards();
  return cards.map(({ frame, timeMs, headline, badge, rows, columns, sides, arrows }) => {
    const nameOf = (/** @type {number} */ node) => rows.find((row) => row.node === node)?.name;
    return {
      frame,
      timeMs,
      caption: element.script.includes(headline) ? headline : '',
      isFailed: badge?.kind === 'violation',
      rows: rows.map(({ name, status, cells }) => {
        const texts = cells.map(({ text, isFailed }, at) => `${columns[at]?.id}=${text}${isFailed ? ' (failed)' : ''}`);
        return [name, status, ...texts].join(' | ');
      }),
      sides: sides.map((side) => side.map(nameOf).join(' ')),
      arrows: arrows.map(({ from, to, label }) => `${nameOf(from)} -> ${nameOf(to)} ${label}`),
    };
  });
}

/** The content of `frames.json`. */
export async function recordFrameLinks() {
  const { ask, drop, until } = await load('tests/support/browser/lab.mjs');
  return inChromium(async (open) => {
    const links = [];
    for (const { name, text, added, frame } of files()) {
      const page = await open(`${PAGE}#raft/fig-8`);
      await drop(page, text);
      await until(page, (/** @type {any} */ { lab }) => lab?.setup.module === 'trace');
      if (added)
        await ask(page, (/** @type {any} */ element, /** @type {object[]} */ more) => element.addFrames(more), added);
      await ask(page, (/** @type {any} */ element, /** @type {number} */ shown) => element.seek(shown), frame);
      const tables = await ask(page, tablesOf);
      const fragment = new URL(await ask(page, (/** @type {any} */ element) => element.toURL())).hash;
      const shows = await page.evaluate(`(${shownBy})(document.querySelector('#lab').lab)`);
      const title = await ask(page, (/** @type {any} */ { lab }) => lab.setup.title);
      links.push({ name, fragment, title, shows, tables });
      await page.close();
    }
    return links;
  });
}
