// What an element puts on paper: its static figure if it has one, and otherwise all its cards.

import assert from 'node:assert/strict';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { ask, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** Only Chromium can emulate print media. */
const CHROMIUM = { browsers: ['chromium'] };

const STORY = `protocol raft
nodes a b c d e
at 1s force no_leader at b
at 3s partition a b | c d e
at 4s write x=2 to b
at 30s merge
run 40s
table Elected
when role b is leader
table Split
when partition a b | c d e
table Stuck
when write x=2 to b
table Merged
when merge`;

async function embed(open, html) {
  const page = await open('/tests/data/pages/blank.html', { width: 700, height: 800 });
  await page.evaluate(async (text) => {
    document.body.innerHTML = text;
    await import('/pkg/element.js');
  }, html);
  await until(page, (element) => element.hasAttribute('ready'));
  return page;
}

/** Runs in the page. No frame is rendered between the event and the measurement, as in a real printout. */
function printedCards({ shadowRoot }) {
  dispatchEvent(new Event('beforeprint'));
  return [...shadowRoot.querySelectorAll('.moment')]
    .filter((card) => card.checkVisibility())
    .map((card) => {
      const picture = card.querySelector('.moment-picture').getBoundingClientRect();
      const discs = [...card.querySelectorAll('.node-disc')].map((disc) => disc.getBoundingClientRect());
      return {
        headline: card.querySelector('h3').textContent,
        nodes: discs.filter(({ right, bottom }) => right <= picture.right && bottom <= picture.bottom).length,
        rows: card.querySelectorAll('tbody tr').length,
        isParted: card.querySelector('.cluster').hasAttribute('data-parted'),
        isWhole: getComputedStyle(card).breakInside === 'avoid' && picture.right <= innerWidth,
        left: picture.left,
      };
    });
}

for (const view of ['over-time', 'table'])
  eachBrowser(
    `a story in the view ${view} prints all its cards with their pictures, two in a row`,
    async ({ open }) => {
      const script = `<script type="text/consensus-lab">${STORY}</script>`;
      const attributes = view === 'table' ? 'view="table" frames="30,60,90,120"' : '';
      const page = await embed(open, `<consensus-lab engine="in-page" ${attributes}>${script}</consensus-lab>`);
      await page.emulateMediaType('print');
      const cards = await ask(page, printedCards);
      assert.deepEqual(
        cards.map(({ nodes, rows, isWhole, left }) => [nodes, rows, isWhole, left === cards[0].left]),
        [true, false, true, false].map((isFirst) => [5, 5, true, isFirst]),
      );
      if (view === 'over-time')
        assert.deepEqual(
          cards.map(({ headline, isParted }) => `${headline} ${isParted}`),
          ['Elected false', 'Split true', 'Stuck true', 'Merged false'],
        );
      await page.evaluate(() => dispatchEvent(new Event('afterprint')));
      await poll(() => ask(page, ({ shadowRoot }) => shadowRoot.querySelectorAll('.printout').length)).equal(0);
    },
    CHROMIUM,
  );

eachBrowser(
  'a static figure is printed whole, whether or not its element has loaded',
  async ({ open }) => {
    const figure = '<figure class="lab-figure" style="height: 900px; margin: 0">Static</figure>';
    const lab = `<consensus-lab engine="in-page">${figure}<pre class="lab-script" hidden>${STORY}</pre></consensus-lab>`;
    const page = await embed(open, `${lab}<div style="height: 9000px"></div>${lab}`);
    const shown = () =>
      page.$$eval('consensus-lab', (labs) =>
        labs.map((one) => ({
          isLive: one.shadowRoot.querySelector('.lab')?.checkVisibility(),
          isWhole: one.querySelector('figure').checkVisibility() && one.offsetHeight === 900,
        })),
      );
    await poll(shown).deepEqual([{ isLive: true, isWhole: false }, { isWhole: false }]);
    await page.emulateMediaType('print');
    await page.evaluate(() => dispatchEvent(new Event('beforeprint')));
    await poll(shown).deepEqual([{ isLive: false, isWhole: true }, { isWhole: true }]);
  },
  CHROMIUM,
);
