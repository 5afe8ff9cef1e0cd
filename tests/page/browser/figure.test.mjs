// A figure from `consensus-lab render` gets its controls without the engine, and its lab shows the same run.
//
// Needs: program

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { commandLine } from '../../../xtask/build/index.mjs';
import { runsLong } from '../../../xtask/test/tier.mjs';
import { ROOT } from '../../../xtask/shell.mjs';
import { assertLight, headlinesInView, pressInFigure } from '../../support/browser/figure.mjs';
import { assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drawn, pageOverflow, textsOf, until, untilInShadow } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const PROGRAM = runsLong() ? await commandLine() : '';
const PAGE = '/tests/data/pages/blank.html';
const BLOCKS = [
  'src=raft/fig-8.txt at=first-failure',
  // Not frame 3, where all nodes start: the view Table marks every cell there, and a card marks none.
  'src=raft/r-vote-once.txt frames=4,9,13',
  'src=raft/a-s20-same-length.txt rules=+log_term_vote',
  'src=pocket/p-06-hello-world.txt at=end',
];

const TIMES = ['Morning', 'Noon', 'Evening', 'Night', 'Dawn'];
const DAY = `title A day\nprotocol raft\nnodes p q r\nat 1s force no_leader at p\nevery 2s write x={n} to leader\nrun 20s
${TIMES.map((name, index) => `table ${name}\nwhen at ${3 * (index + 1)}s`).join('\n')}\n`;
const STYLED = '<link rel="stylesheet" href="/pkg/embed.css">';

const rendered = (markdown) =>
  execFileSync(PROGRAM, ['render', '--blocks', '-'], {
    input: markdown,
    cwd: path.join(ROOT, 'tests', 'scenarios'),
    encoding: 'utf8',
  });
const dayFigure = (options = '') => rendered(`~~~consensus-lab ${options}\n${DAY}~~~\n`);

/** Opens a page with this HTML, and without the element's script. */
function openStatic({ open, intercept }, html, size = { width: 720, height: 900 }) {
  const body = `<!doctype html><html lang="en"><meta charset="utf-8"><link rel="icon" href="data:,">${html}`;
  intercept((asked) => (asked === PAGE ? { status: 200, contentType: 'text/html', body } : undefined));
  return open(PAGE, size);
}

async function addScript(page) {
  await page.evaluate(() => import('/pkg/element.js').then(() => {}));
  await untilInShadow(page, '.lab-controls >>> .bar');
  await drawn(page);
  return page;
}

const openFigure = async (...args) => addScript(await openStatic(...args));
const selectedIn = (page) => page.$eval('.lab-controls >>> .pin[aria-current]', (pin) => pin.textContent);

eachBrowser.both('a figure gets its controls without the engine, and nothing moves', async (scene) => {
  const page = await openStatic(scene, `${STYLED}${dayFigure()}<p>Words behind it.</p>`);
  const layout = () =>
    page.$$eval('body *', (all) =>
      all.map((one) => JSON.stringify([one.getBoundingClientRect(), getComputedStyle(one).font])),
    );
  const before = await layout();
  await addScript(page);
  const after = await layout();
  assert.deepEqual(after, before);
  await poll(() => headlinesInView(page)).deepEqual(['Morning', 'Noon']);
  await pressInFigure(page, '.forward');
  await poll(() => headlinesInView(page)).deepEqual(['Noon', 'Evening']);
  await pressInFigure(page, '.pin:last-child');
  await poll(() => headlinesInView(page)).deepEqual(['Night', 'Dawn']);
  await poll(() => page.$eval('.lab-controls >>> .forward', ({ ariaDisabled }) => ariaDisabled)).equal('true');
  await pressInFigure(page, '.back');
  await poll(() => headlinesInView(page)).deepEqual(['Evening', 'Night']);
  await page.keyboard.press('ArrowLeft');
  await poll(() => selectedIn(page)).equal('3');
  // As a swipe does.
  await page.$eval('.lab-cards', (strip) => strip.scrollTo({ left: 0, behavior: 'instant' }));
  await poll(() => page.$eval('.lab-controls >>> .back', ({ ariaDisabled }) => ariaDisabled)).equal('true');
  await assertAccessible(page, '.lab-embed');
  await assertLight(page);
});

eachBrowser('a scroll that stalls on its way keeps the card that was pressed', async (scene) => {
  const page = await openFigure(scene, STYLED + dayFigure());
  await page.$eval(
    '.lab-cards',
    (strip) => void Object.defineProperty(strip, 'scrollLeft', { get: () => 9, set() {} }),
  );
  await pressInFigure(page, '.pin:nth-of-type(4)');
  await page.$eval('.lab-cards', (strip) => void strip.dispatchEvent(new Event('scroll')));
  await poll(() => selectedIn(page)).equal('4');
  await page.$eval('.lab-cards', (strip) => {
    for (const type of ['wheel', 'scroll']) strip.dispatchEvent(new Event(type));
  });
  await poll(() => selectedIn(page)).equal('2', 'the reader takes over');
});

eachBrowser.both('Try it opens the lab at the selected card, and the reader can act there', async (scene) => {
  const page = await openFigure(scene, STYLED + dayFigure());
  await pressInFigure(page, '.pin:nth-of-type(4)');
  await pressInFigure(page, '.try-it');
  await until(page, (element) => element.hasAttribute('ready'));
  await poll(() => textsOf(page, '.moment[aria-current] h3')).deepEqual(['Night']);
  await poll(() => ask(page, ({ offsetHeight }) => offsetHeight <= 700)).ok('the lab fits a slide');
  await ask(page, (element) => element.act('crash p'));
  await poll(async () => (await textsOf(page, '.moment.is-fault .status')).join()).match(/crash/i);
  await poll(() => page.$eval('.lab-figure', (figure) => figure.checkVisibility())).equal(false);
});

eachBrowser(
  'if the engine cannot be loaded, the figure says so and keeps its controls',
  async (scene) => {
    const page = await openFigure(scene, STYLED + dayFigure());
    scene.intercept((asked) => (asked.endsWith('.wasm') ? { status: 404 } : undefined));
    await pressInFigure(page, '.try-it');
    await until(page, ({ shadowRoot }) =>
      shadowRoot.querySelector('[role=alert]')?.textContent.includes('Raft could not'),
    );
    await pressInFigure(page, '.forward');
    await poll(() => headlinesInView(page)).deepEqual(['Noon', 'Evening']);
    scene.intercept(() => undefined);
    await pressInFigure(page, '.try-it');
    await until(page, (element) => element.hasAttribute('ready'));
    await poll(() => textsOf(page, '.moment[aria-current] h3')).deepEqual(['Noon']);
  },
  { allowed: [/404/] },
);

eachBrowser('a script that changes the run of a figure gets the lab', async (scene) => {
  const page = await openFigure(scene, STYLED + dayFigure());
  await page.$eval(
    'consensus-lab',
    (element) => void (element.script = 'title Other\nprotocol raft\nnodes a b\nrun 1s'),
  );
  await until(page, ({ lab }) => lab?.setup.title === 'Other');
});

eachBrowser('a figure that is changed before it has its controls gets the lab too', async (scene) => {
  const page = await openStatic(scene, STYLED + dayFigure());
  await page.evaluate(async () => {
    await import('/pkg/element.js');
    document.querySelector('consensus-lab').seed = '7';
  });
  await until(page, ({ lab }) => lab?.setup.seed === '7');
});

eachBrowser('controls=none has no Try it, and controls=full opens by itself', async (scene) => {
  const page = await openFigure(scene, STYLED + dayFigure('controls=none'));
  const buttons = await page.$$eval('.lab-controls >>> button:not(.pin)', (all) => all.map((one) => one.textContent));
  assert.deepEqual(buttons, ['Back', 'Forward']);
  await page.evaluate((html) => document.body.setHTMLUnsafe(html), dayFigure('controls=full'));
  await until(page, (element) => element.hasAttribute('ready'));
});

eachBrowser.both('Forward brings each card into view in any parent, also without embed.css', async (scene) => {
  const page = await openFigure(scene, dayFigure(), { width: 1000, height: 900 });
  for (const outer of [
    'width: 320px',
    'width: 500px; display: flex',
    'width: 500px; display: grid; place-content: center',
    'width: 500px; display: flex; flex-direction: column; align-items: center',
    'width: 500px; transform: scale(1.4); transform-origin: 0 0',
    'width: 500px; direction: rtl; white-space: nowrap',
  ]) {
    await page.evaluate((html) => document.body.setHTMLUnsafe(html), `<main style="${outer}">${dayFigure()}</main>`);
    for (const headline of TIMES.slice(1)) {
      await pressInFigure(page, '.forward');
      await poll(() => headlinesInView(page)).deepEqual([headline], outer);
    }
    const widths = await page.$eval('main', (main) => [main.offsetWidth, main.querySelector('.lab-cards').offsetWidth]);
    const overflow = await pageOverflow(page);
    assert.deepEqual([widths[1], overflow], [widths[0], 0], outer);
  }
});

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
  const shared = (rows[0] ?? []).flatMap((head, at) => (at === 0 || ['Role', 'Term'].includes(head) ? [at] : []));
  // A card has no heading above its names.
  rows[0][0] = 'Node';
  return {
    rows: rows.map((row) => shared.map((at) => row[at]).join(' | ')).sort(),
    // A card's headline is a paragraph of its own, without a full stop.
    sentence: caption.map((part) => part?.textContent.replace(/\s/g, ' ').replace(/(?<![.?!])$/, '.')).join(' '),
  };
}

eachBrowser('the lab that a script asks for has the figure’s headers, cells and captions', async (scene) => {
  const figures = rendered(BLOCKS.map((options) => `~~~consensus-lab ${options}\n~~~\n\n`).join(''));
  const page = await openFigure(scene, STYLED + figures, { height: 2600 });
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

  await page.$$eval('consensus-lab', (labs) => Promise.all(labs.map((lab) => lab.seek(lab.frame))));

  for (const [place, moments] of written.entries()) {
    for (const [at, moment] of moments.entries()) {
      if (at > 0) {
        await page.click(`.lab-embed:nth-of-type(${place + 1}) consensus-lab >>> .slides .title`);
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
            const slide = part('.slides .moment[aria-current]');
            if (slide)
              return shownIn(slide.querySelector('table'), [...slide.querySelectorAll('.caption > :is(h3, p)')]);
            return shownIn(/** @type {Element} */ (part('table.state')), [part('.story .caption > p')]);
          },
          place,
        );
      // The first slide has no card before it, so it marks no change.
      const isFirstSlide = moments.length > 1 && at === 0;
      const rows = moment.rows.map((row) => (isFirstSlide ? row.replaceAll(' (changed)', '') : row));
      await poll(live).deepEqual({ ...moment, rows }, BLOCKS[place]);
    }
  }
});
