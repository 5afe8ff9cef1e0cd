// A figure from `consensus-lab render` and the element that replaces it show the same content at the same size.
//
// Needs: element, raft, pocket, program

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { commandLine } from '../../../xtask/build/index.mjs';
import { ROOT } from '../../../xtask/shell.mjs';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { drawn } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const PROGRAM = await commandLine();
const PAGE = '/tests/data/pages/blank.html';
const BLOCKS = [
  'src=raft/fig-8.txt at=first-failure',
  // Not frame 3, where all nodes start: the view Table marks every cell there, and a card marks none.
  'src=raft/r-vote-once.txt frames=4,9,13',
  'src=raft/a-s20-same-length.txt rules=+log_term_vote',
  'src=pocket/p-06-hello-world.txt at=end',
];

/**
 * Runs in the page: reads the caption and each node's name, role, term and violations, which must match between a
 * figure and the element. The other columns depend on the width.
 * @param {Element} table
 * @param {(Element | null | undefined)[]} caption - its paragraphs
 */
function shownIn(table, caption) {
  const wordsOf = (/** @type {Element} */ cell) => {
    const now = /** @type {Element} */ (cell.cloneNode(true));
    for (const other of now.querySelectorAll('del, small, .visually-hidden')) other.remove();
    const words = (now.textContent ?? '').replace(/[✗→]/g, '').trim();
    const mark = ['failed', 'changed'].find((one) => cell.matches(`td.${one}`));
    return mark ? `${words} (${mark})` : words;
  };
  const rows = [...table.querySelectorAll('tr')].map((row) => [...row.children].map(wordsOf));
  const shared = (rows[0] ?? []).flatMap((head, at) => (['Node', 'Role', 'Term'].includes(head) ? [at] : []));
  return {
    rows: rows.map((row) => shared.map((at) => row[at]).join(' | ')).sort(),
    // A card's headline is a paragraph of its own, without a full stop.
    sentence: caption.map((part) => part?.textContent.replace(/\s/g, ' ').replace(/(?<![.?!])$/, '.')).join(' '),
  };
}

eachBrowser.short(
  'a figure becomes live with the same headers, cells and captions, and no layout shift',
  async ({ open, intercept }) => {
    const figures = execFileSync(PROGRAM, ['render', '--blocks', '-'], {
      input: BLOCKS.map((options) => `~~~consensus-lab ${options}\n~~~\n<p>Words behind it.</p>\n`).join(''),
      cwd: path.join(ROOT, 'tests', 'scenarios'),
      encoding: 'utf8',
    });
    const body = `<!doctype html><meta charset="utf-8"><link rel="stylesheet" href="/pkg/embed.css">${figures}`;
    intercept((asked) => (asked === PAGE ? { status: 200, contentType: 'text/html', body } : undefined));
    const page = await open(PAGE, { height: 2600 });
    await page.evaluate(`window.shownIn = ${shownIn}`);
    const written = await page.$$eval('consensus-lab', (labs) =>
      labs.map((lab) =>
        [...lab.querySelectorAll('.lab-card')].map((card) =>
          shownIn(/** @type {Element} */ (card.querySelector('table')), [
            ...card.querySelectorAll('.lab-headline, .lab-sentence'),
          ]),
        ),
      ),
    );
    assert.deepEqual(
      written.map((moments) => moments.length),
      [1, 3, 1, 1],
    );

    await drawn(page);
    const shift = await page.evaluate(async (script) => {
      let sum = 0;
      const add = (/** @type {any} */ entry) => (sum += entry.value);
      const seen = new PerformanceObserver((list) => list.getEntries().forEach(add));
      seen.observe({ type: 'layout-shift', buffered: true });
      await import(script);
      while (document.querySelector('consensus-lab:not([ready])')) await new Promise(requestAnimationFrame);
      for (let picture = 0; picture < 3; picture += 1) await new Promise(requestAnimationFrame);
      seen.takeRecords().forEach(add);
      return sum;
    }, '/pkg/element.js');
    assert.ok(shift <= 0.05, `a layout shift of ${shift}`);

    for (const [place, moments] of written.entries()) {
      for (const [at, moment] of moments.entries()) {
        if (at > 0) {
          await page.click(`.lab-embed:nth-of-type(${place + 1}) consensus-lab >>> .clock`);
          const frame = () => page.$$eval('consensus-lab', (labs, one) => /** @type {any} */ (labs[one]).frame, place);
          const before = await frame();
          await page.keyboard.press('ArrowRight');
          await poll(frame).notEqual(before);
        }
        const live = () =>
          page.$$eval(
            'consensus-lab',
            (labs, one) => {
              const part = (/** @type {string} */ selector) => labs[one]?.shadowRoot?.querySelector(selector);
              return shownIn(/** @type {Element} */ (part('table.state')), [part('.story .caption > p')]);
            },
            place,
          );
        await poll(live).deepEqual(moment, BLOCKS[place]);
      }
    }
  },
  // Firefox does not report layout shifts.
  { browsers: ['chromium'] },
);
