// Slides in an embedded element: a lesson, or selected frames.

import assert from 'node:assert/strict';
import { assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drawn, focused, press, textOf, textsOf, until } from '../../support/browser/lab.mjs';
import { answer, slidesOf, untilCards } from '../../support/browser/slides.mjs';
import { EXAMPLE } from '../../support/example-lesson.mjs';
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

eachBrowser.short('an element runs a lesson and continues to the next, also on a phone', async ({ open }) => {
  const page = await openWith(open, { tour: '4-one-vote-each/2' }, 360);
  await poll(async () => (await untilCards(page, 3)).verdict).equal('The answer: Both.');
  await assertAccessible(page, 'consensus-lab');
  await press(page, '.slides .forward');
  await answer(page, 'Replay');
  await untilCards(page, 4);
  await poll(() => ask(page, ({ rulesNow }) => rulesNow.vote_once)).equal(true);
  await poll(() => focused(page)).equal('button: Forward', 'Enter would continue');
  await ask(page, (element) => element.step(40));
  await answer(page, 'Next lesson');
  await untilCards(page, 1);
  await poll(() => ask(page, (element) => element.getAttribute('tour'))).equal('raft/5-yesterdays-leader');
});

eachBrowser('a lesson of one’s own is embedded as a script, and its goal opens the lab', async ({ open }) => {
  const page = await openWith(open, { script: EXAMPLE }, 1100);
  const { title, prompt } = await untilCards(page, 1);
  assert.deepEqual([title, prompt[0]], ['Who leads?', 'Who will win?']);
  await ask(page, (element) => element.step(1));
  await untilCards(page, 2);
  await ask(page, (element) => element.step(2));
  await poll(() => textOf(page, '.goal p')).match(/^Goal · 0 actions · par 2 Leave the cluster/);
  await ask(page, (element) => {
    element.script = 'protocol raft\nnodes a b\nrun 1s';
  });
  await poll(() => textsOf(page, '.goal, .slides')).deepEqual([]);
});

eachBrowser('`frames` reveals one card for each press, and the run follows', async ({ open }) => {
  const page = await openWith(open, { scenario: 'raft/story-first-minute', frames: '5,13,39' }, 1100);
  await untilCards(page, 1);
  await press(page, '.slides .forward');
  await page.keyboard.press('PageDown');
  await untilCards(page, 3);
  await until(page, ({ frame }) => frame === 39);
  await page.keyboard.press('PageUp');
  await untilCards(page, 2);
  await until(page, ({ frame }) => frame === 13);
  await assertAccessible(page, 'consensus-lab');
  await ask(page, (element) => element.seek(5));
  await untilCards(page, 1);
  await ask(page, (element) => element.step(1));
  await untilCards(page, 2);
  await page.evaluate(() => dispatchEvent(new Event('beforeprint')));
  await poll(async () => (await textsOf(page, '.printout .moment')).length).equal(3);
  await ask(page, (element) => element.setAttribute('controls', 'full'));
  await poll(() => slidesOf(page)).equal(null);
});

eachBrowser('with a view, selected frames are its stops, and all are printed', async ({ open, browserName }) => {
  // The printable width of A4.
  const page = await openWith(
    open,
    { scenario: 'raft/story-first-minute', frames: '5,13,39', view: 'table', speed: 'top' },
    700,
  );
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
