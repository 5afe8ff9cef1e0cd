// Guided presentations in an embedded element: a tour, or selected frames.
//
// Needs: element, raft

import assert from 'node:assert/strict';
import { assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drawn, focused, press, textOf, textsOf, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/**
 * A page with nothing but the packaged element.
 * @param {import('../../support/browser/harness.mjs').Scene['open']} open
 * @param {Record<string, string>} properties
 * @param {number} width
 */
async function openWith(open, properties, width) {
  const page = await open('/tests/data/pages/blank.html', { width, height: 740 });
  await page.evaluate(
    async (given, code) => {
      await import(code);
      document.body.append(Object.assign(document.createElement('consensus-lab'), { engine: 'in-page', ...given }));
    },
    properties,
    '/pkg/element.js',
  );
  return page;
}

const GO = '.guide-go[aria-disabled="false"]';

/** The text of a part of the tour's card, or null while the card is busy. */
const idleText = (page, selector) =>
  ask(
    page,
    ({ shadowRoot }, go, part) => shadowRoot.querySelector(go) && shadowRoot.querySelector(part)?.textContent,
    GO,
    selector,
  );

eachBrowser.short('an element runs a tour and continues to the next, also on a phone', async ({ open }) => {
  const page = await openWith(open, { tour: '4-one-vote-each/2' }, 360);
  const untilAt = (/** @type {string} */ words) =>
    poll(() => idleText(page, '.guide')).satisfies((text) =>
      assert.ok(text?.includes(words), `the card says “${words}”`),
    );
  await untilAt('Aïcha voted twice');
  await assertAccessible(page, 'consensus-lab');
  const isApart = () =>
    ask(page, ({ shadowRoot }) => {
      const boxes = [...shadowRoot.querySelectorAll('.player > button')]
        .filter((button) => button.checkVisibility())
        .map((button) => button.getBoundingClientRect());
      const overlap = (one, other) =>
        Math.min(one.right, other.right) > Math.max(one.left, other.left) + 1 &&
        Math.min(one.bottom, other.bottom) > Math.max(one.top, other.top) + 1;
      return boxes.length > 1 && boxes.every((one, at) => boxes.slice(0, at).every((other) => !overlap(one, other)));
    });
  await poll(isApart).ok('no button of the player covers another');
  await press(page, GO);
  await untilAt('Aïcha refuses the second');
  await poll(() => ask(page, (element) => element.branch)).equal(1);
  await press(page, GO);
  await untilAt('3 of 7');
  await poll(() => focused(page)).match(/^button: Crash Aïcha/, 'Enter would continue');
  for (const place of ['4 of 7', '5 of 7', '6 of 7', '7 of 7']) {
    await press(page, '.guide-skip');
    await untilAt(place);
  }
  await press(page, GO);
  await untilAt('Next lesson');
  await press(page, GO);
  await untilAt('1 of 8');
  await poll(() => ask(page, (element) => element.getAttribute('tour'))).equal('raft/5-yesterdays-leader');
});

eachBrowser('selected frames are stepped through like slides, and all are printed', async ({ open, browserName }) => {
  // The printable width of A4.
  const page = await openWith(open, { scenario: 'raft/story-first-minute', frames: '5,13,39', speed: 'top' }, 700);
  await ask(page, (element) => element.setAttribute('columns', 'term,role'));
  await drawn(page);
  await poll(async () => (await textsOf(page, '.state thead th')).join().replace(',Election timeout', '')).match(
    /^Node,Term[^,]*,Role$/,
  );
  await ask(page, (element) => element.removeAttribute('columns'));
  await poll(() => textsOf(page, '.place > *')).deepEqual(['0.00 s', 'slide 1 of 3']);
  await press(page, '.play');
  await until(page, (element) => element.frame > 5 && element.hasAttribute('paused'));
  await poll(() => textOf(page, '.state caption')).match(/^step 13 .*\(step 5\)$/);
  await page.keyboard.press('PageDown');
  await until(page, (element) => element.frame !== 13);
  const nextFrame = await ask(page, (element) => element.frame);
  assert.equal(nextFrame, 39);
  // Only Chromium can emulate print media.
  if (browserName !== 'chromium') return;
  await ask(page, async (element) => {
    element.frames = '5,6,12,20,30,39,59,60,66,90,108,130';
    await element.ready;
  });
  const pdf = Buffer.from(await page.pdf({ format: 'A4' })).toString('latin1');
  const pages = pdf.match(/\/Type \/Page\b/g)?.length ?? 0;
  assert.ok(pages > 1 && pages <= 12, `${pages} pages`);
  // The cards exist only while the browser prints.
  await page.evaluate(() => dispatchEvent(new Event('beforeprint')));
  await poll(async () => (await textsOf(page, '.printout tbody tr')).length).equal(12 * 5);
  await page.emulateMediaType('print');
  const cut = await ask(page, ({ shadowRoot }) =>
    [...(shadowRoot?.querySelectorAll('.printout td') ?? [])]
      .filter((cell) => !cell.checkVisibility() || cell.getBoundingClientRect().right > innerWidth)
      .map((cell) => cell.textContent),
  );
  assert.deepEqual(cut, []);
});

/** Waits until the tour's card is idle and has this title. */
const untilTitled = (page, title) => poll(() => idleText(page, '.guide-title')).equal(title);

eachBrowser('a tour’s card follows a reader who moves through the run without its button', async ({ open }) => {
  const page = await openWith(open, { tour: '7-figure-8' });
  await untilTitled(page, 'An entry on two nodes');
  const start = await ask(page, (element) => element.frame);
  await ask(page, async (element) => {
    await element.lab.advance({ untilMs: 7900, eventsMax: 1000 });
    await element.seek(element.lab.frameAt(7900, 'all'));
  });
  await untilTitled(page, 'An old entry on a majority');
  await page.$eval('consensus-lab', (element, frame) => element.seek(frame), start);
  await untilTitled(page, 'An entry on two nodes');
});

eachBrowser('a tour’s card describes a fix only while its branch is shown', async ({ open }) => {
  const page = await openWith(open, { tour: '3-why-more-than-half/4' });
  const [problem, fix] = ['A confirmed write has vanished', 'The client has to wait'];
  await untilTitled(page, problem);
  // The fix is replayed to the chapter's moment, wherever the reader has gone.
  await ask(page, (element) => element.seek('100%'));
  await press(page, GO);
  await untilTitled(page, fix);
  await ask(page, (element) => element.show(0));
  await untilTitled(page, problem);
  await press(page, GO);
  await untilTitled(page, fix);
  await poll(() => ask(page, ({ status }) => [status.branch, status.branches.length, status.timeMs])).deepEqual([
    1, 2, 4020,
  ]);
});
