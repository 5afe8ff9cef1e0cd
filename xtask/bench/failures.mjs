// How well the page tells each failure of the library in a laptop's window: what can be seen without scrolling.

import { readFileSync } from 'node:fs';
import { LIST } from '../build/scenarios.mjs';
import { serve } from '../serve.mjs';
import { say } from '../shell.mjs';
import { launch } from '../test/browsers.mjs';

const LAPTOP = { width: 1366, height: 768 };
const SHARE_MIN = 0.95;
const WORDS_MAX = 75;
/** `--quick` looks at one in so many. */
const QUICK_STRIDE = 8;

/** @param {boolean} quick @returns {Promise<import('./index.mjs').Row[]>} */
export async function failureRows(quick) {
  /** @type {{id: string, text: string}[]} */
  const library = JSON.parse(readFileSync(LIST, 'utf8'));
  const failing = library
    .filter(({ text }) => /^verdict +broken/m.test(text))
    .filter((_, at) => !quick || at % QUICK_STRIDE === 0);
  const [server, browser] = [await serve(), await launch('chromium')];
  /** @type {NonNullable<Awaited<ReturnType<typeof lookAtFailure>>>[]} */
  const looks = [];
  try {
    const page = await browser.newPage();
    await page.setViewport(LAPTOP);
    await page.goto(`${server.url}/pkg/page/#live`);
    await page.waitForSelector('consensus-lab[ready]');
    for (const { id, text } of failing) {
      const look = await page.evaluate(lookAtFailure, { script: text, engine: 'in-page' });
      if (!look) continue;
      const missed = Object.entries(look).flatMap(([name, value]) => (value === false ? [name] : []));
      if (missed.length > 0) say(`${id} misses: ${missed.join(', ')}`);
      looks.push(look);
    }
  } finally {
    await browser.close();
    await server.close();
  }
  /** @param {string} what @param {Exclude<keyof (typeof looks)[number], 'words'>} name @param {boolean} hasBudget */
  const share = (what, name, hasBudget) => {
    const all = looks.filter((look) => look[name] !== null);
    const { length } = all.filter((look) => look[name]);
    const budget = { budget: `${100 * SHARE_MIN} %`, holds: length > 0 && length >= SHARE_MIN * all.length };
    return { what, measured: `${length} of ${all.length}`, ...(hasBudget && budget) };
  };
  const words = looks.map((look) => look.words).sort((one, other) => one - other)[looks.length >> 1] ?? 0;
  return [
    share('a mistake is established', 'established', false),
    share('the mistake’s table shows its changed cell or its message', 'mistake', true),
    share('the whole short chain is in view', 'chain', true),
    share('all tables of the failure are in view', 'tables', false),
    share('so are their captions', 'captions', false),
    {
      what: 'words in the short chain, median',
      measured: `${words}`,
      budget: `${WORDS_MAX}`,
      holds: words <= WORDS_MAX,
    },
  ];
}

/**
 * Runs in the page: opens Over time at a run's failure, and says what is in view.
 * @param {{script: string, engine?: string}} properties - of the element
 */
export async function lookAtFailure(properties) {
  const element = /** @type {any} */ (document.querySelector('consensus-lab'));
  const all = (/** @type {string} */ selector, within = element.shadowRoot) =>
    /** @type {HTMLElement[]} */ ([...within.querySelectorAll(selector)]);
  const until = async (/** @type {() => unknown} */ isTrue) => {
    while (!isTrue()) await new Promise((again) => setTimeout(again, 30));
  };
  Object.assign(element, properties);
  await until(() => element.lab?.setup.script.trim() === properties.script.trim() && element.hasAttribute('ready'));
  await element.pause();
  await element.lab.finish();
  await element.seek(element.lab.mainFailure());
  all('[data-tab="over-time"]')[0]?.click();
  const hasSteps = () => all('.step[aria-current]').length > 0;
  await until(() => hasSteps() || (all('.causes').length > 0 && all('.is-told .is-failing[aria-current]').length > 0));
  // A failure that no rule prevents has neither a chain nor tables of its own.
  if (hasSteps()) return null;
  // The cards adapt to their room in several rounds.
  for (let frame = 0; frame < 8; frame += 1) await new Promise(requestAnimationFrame);

  const isInView = (/** @type {Element | null | undefined} */ part) => {
    if (!part) return false;
    const box = part.getBoundingClientRect();
    for (let outer = part.parentElement; outer; outer = outer.parentElement) {
      if (getComputedStyle(outer).overflow === 'visible') continue;
      const { left, right, top, bottom } = outer.getBoundingClientRect();
      if (box.left < left - 1 || box.right > right + 1 || box.top < top - 1 || box.bottom > bottom + 1) return false;
    }
    return box.height > 0 && box.bottom <= (all('.bar')[0]?.getBoundingClientRect().top ?? 0) + 1;
  };
  /** @type {import('../../www/engine/shapes.js').Explanation} */
  const { tables, chain, rules } = await element.lab.explain(element.lab.mainFailure());
  const cards = tables.map(({ frame }) => all(`.moment[data-table="${frame}"]`)[0]);
  const turn = chain.find(({ instead }) => instead !== '');
  const showsMistake = () => {
    const card = turn && all(`.moment[data-table="${turn.lastFrame}"]`)[0];
    if (!card || !isInView(card.querySelector('table'))) return false;
    /** @type {import('../../www/engine/messages.js').Frame} */
    const { rows } = element.lab.frame({ frame: turn.lastFrame, since: turn.frame - 1 });
    const isOwnChange = (/** @type {any} */ cell) => {
      const title = cell.closest('table').rows[0].cells[cell.cellIndex].firstChild.textContent;
      const column = element.lab.setup.columns.findIndex((/** @type {any} */ one) => one.title === title);
      const row = rows[cell.parentElement.querySelector('[data-node]').dataset.node];
      // What a restart has lost differs from the state before the crash.
      return row?.cells[column]?.isChanged || row?.statusWas === 'crashed';
    };
    return [...all('td.changed', card).filter(isOwnChange), ...all('.step-message', card)].some(isInView);
  };
  const lines = all('.causes .chain-text');
  return {
    established: rules.length > 0 ? turn !== undefined : null,
    mistake: turn ? showsMistake() : null,
    chain: lines.every(isInView),
    tables: cards.every((card) => card && all('table', card).every(isInView)),
    captions: cards.every((card) => isInView(card?.querySelector('.caption'))),
    words: lines.flatMap((line) => line.textContent.trim().split(/\s+/)).length,
  };
}
