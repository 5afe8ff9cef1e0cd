// The page's exports of a run are the cards that `consensus-lab render` writes.
//
// Needs: program

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { commandLine } from '../../../xtask/build/index.mjs';
import { runsLong } from '../../../xtask/test/tier.mjs';
import { PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, openExports, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const PROGRAM = runsLong() ? await commandLine() : '';
const STORY = 'raft/story-majority';

const rendered = (format) =>
  execFileSync(PROGRAM, ['render', `../../scenarios/${STORY}.txt`, '--as', format], {
    cwd: new URL('.', import.meta.url),
    encoding: 'utf8',
  });

/** Presses a button of a group under Export, and returns what it copies or saves. */
async function exported(page, group, label) {
  await page.evaluate(() => {
    window.exported = null;
    const keep = (text) => void Object.assign(window, { exported: text });
    Object.defineProperty(navigator, 'clipboard', { value: { writeText: keep }, configurable: true });
    HTMLAnchorElement.prototype.click = async function () {
      keep(await (await fetch(this.href)).text());
    };
  });
  await openExports(page);
  await page.locator(`#share-menu [aria-label="${group}"] ::-p-text(${label})`).click();
  return poll(() => page.evaluate(() => window.exported)).match(/./);
}

/** The groups that are the cards of an SVG file, without what follows them. */
const cardsIn = (svg) => svg.slice(svg.indexOf('<rect', svg.indexOf('<rect') + 1), svg.lastIndexOf('</g>'));

eachBrowser('a story is exported in its author’s words, as the command line draws it', async ({ open }) => {
  const page = await open(`${PAGE}#${STORY}`);
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment table'));
  const expected = cardsIn(rendered('svg'));
  assert.match(expected, /Two copies are not enough/);
  const svg = await exported(page, 'Save the tables', 'SVG');
  assert.equal(cardsIn(svg), expected);
  const html = await exported(page, 'Copy the tables', 'HTML');
  assert.match(html, /class="lab-card".*Two copies are not enough/s);
  await ask(page, (element) => element.setAttribute('view', 'table'));
  const markdown = await exported(page, 'Copy the tables', 'Markdown');
  assert.match(markdown, /Two copies are not enough.*Recovering.*\| Node \|.*Partition: .*\(http.*#/s);
});

eachBrowser('any run is exported with its faults, and so is a single table', async ({ open }) => {
  const page = await open(`${PAGE}#${STORY}`);
  await until(page, (element) => element.hasAttribute('ready'));
  await ask(page, async (element) => {
    element.script = 'protocol raft\nseed 1\nnodes a b c\nat 9s cut a -> b\nrun 10s\nexpect at 9500ms term a is 70';
    await element.ready;
  });
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.all-tables'));
  const cards = await exported(page, 'Copy the tables', 'Markdown');
  assert.match(cards, /Assertion fails.*Link cut: a → b/s);
  await ask(page, async (element) => {
    element.setAttribute('view', 'table');
    await element.seek('100%');
  });
  const table = await exported(page, 'Copy this table', 'Markdown');
  assert.equal(table.match(/\| Node \|/g).length, 1);
  assert.match(table, /Link cut: a → b/);
});
