// The pictures of the cards: a partition is two sides, a cross is one link, and no fault is red.

import { eachBrowser } from '../../support/browser/harness.mjs';
import { ask } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** Opens a script in an element that is wide enough for all its tables. */
async function embed(open, script) {
  const page = await open('/tests/data/pages/blank.html', { width: 1900, height: 900 });
  await page.evaluate(async (given) => {
    await import('/pkg/element.js');
    document.body.append(Object.assign(document.createElement('consensus-lab'), { view: 'over-time', script: given }));
  }, script);
  return page;
}

/** One value of each card's picture. */
const inCards = (page, key) =>
  ask(
    page,
    ({ shadowRoot }, wanted) =>
      [...shadowRoot.querySelectorAll('.moment .cluster')].map((picture) => {
        const all = (selector) => [...picture.querySelectorAll(selector)];
        const isRed = (part) => {
          const [red, green, blue] = getComputedStyle(part).stroke.match(/[\d.]+/g) ?? [];
          return red > 2 * Math.max(green, blue);
        };
        return {
          counts: all('.cluster-region').map(({ textContent }) => textContent),
          words: picture.querySelector('.cluster-cuts').textContent,
          crosses: all('.cut-disc').length,
          clutter: all('.node-role:not(:empty), .timed, .dart.lost').length,
          places: all('.cluster-nodes > li').map(({ style }) => style.translate),
          faulty: all('.connection.is-faulty').map((line) => (isRed(line) ? 'red' : 'grey')),
        }[wanted];
      }),
    key,
  );

const PARTITION = `protocol raft\nnodes A B C D E
at 1s cut A -> C\nat 2s merge\nat 3s partition A B | C D E\nrun 4s
table Cut\nwhen cut A -> C
table Split\nwhen partition A B | C D E`;

const RESTART = `protocol watercraft\nnodes a b c\nnetwork latency=300ms
at 8s crash a\nat 9s restart a\nrun 10s
table Back\nwhen restart a`;

eachBrowser('a partition is two sides of the same ring, and a cut link is a cross', async ({ open }) => {
  const page = await embed(open, PARTITION);
  await poll(() => inCards(page, 'counts')).deepEqual([[], ['2 of 5', '3 of 5']]);
  await poll(() => inCards(page, 'crosses')).deepEqual([1, 0]);
  await poll(() => inCards(page, 'words')).deepEqual([
    'Cut: A → C.',
    'Partitioned into 2 sides: A, B (2 of 5); C, D, E (3 of 5).',
  ]);
  await poll(() => inCards(page, 'clutter')).deepEqual([0, 0]);
  await poll(async () => new Set((await inCards(page, 'places')).map(String)).size).equal(1);
});

eachBrowser('a connection that a node lacks is grey and has no cross', async ({ open }) => {
  const page = await embed(open, RESTART);
  await poll(async () => [...new Set((await inCards(page, 'faulty')).flat())]).deepEqual(['grey']);
  await poll(async () => Math.max(...(await inCards(page, 'crosses')))).equal(0);
});
