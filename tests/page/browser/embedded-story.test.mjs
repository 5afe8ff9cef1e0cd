// A story in a host page: its title, its cards and one time line.

import assert from 'node:assert/strict';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { ask, press, textsOf, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const STALE_READ = `title An old value
protocol raft
nodes a b c
rules default -read_index -check_quorum
at 1s force no_leader at a
at 2s write k=1 to a
at 5s isolate a
at 20s write k=2 to b
at 22s read k at a
run 23s
table One leader
when role a is leader
table Cut off
when isolate a
table The end
when read k at a`;

const WIDE = `title Long names
protocol raft
nodes northernmostdatacentre b c
at 1s force no_leader at b
at 3s write k=1 to b
at 5s crash b
run 20s
table Elected
when role b is leader
columns role term leader store log
table Stored
when store b has k=1
columns role term leader store log
table Crashed
when crash b
columns role term leader store log`;

async function embed(open, script, width = 700, attributes = {}) {
  const page = await open('/tests/data/pages/blank.html', { width, height: 800 });
  await page.evaluate(
    async (text, own) => {
      await import('/www/lab/element.js');
      const element = document.createElement('consensus-lab');
      for (const [name, value] of Object.entries(own)) element.setAttribute(name, value);
      element.append(Object.assign(document.createElement('script'), { type: 'text/consensus-lab', text }));
      document.body.append(element);
    },
    script,
    attributes,
  );
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment table'));
  return page;
}

async function forwardToEnd(page) {
  const isAtEnd = () => ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.forward').ariaDisabled === 'true');
  while (!(await isAtEnd())) await press(page, '.forward');
}

eachBrowser('a story that violates an invariant has no status line, and loads no checker', async ({ open, asked }) => {
  const page = await embed(open, STALE_READ);
  await forwardToEnd(page);
  await poll(() => textsOf(page, '.moment.is-failing h3')).deepEqual(['The end']);
  await poll(() =>
    ask(page, ({ shadowRoot }) =>
      [...shadowRoot.querySelectorAll('.head :is(h2, button, .outcome), .bar button')]
        .filter((part) => part.checkVisibility() && !part.closest('.timeline'))
        .map(({ textContent }) => textContent),
    ),
  ).deepEqual(['An old value', 'Try it', 'Back', 'Forward']);
  const checker = asked.filter((name) => name === '/pkg/wasm/lab/core_bg.wasm');
  assert.deepEqual(checker, []);
});

eachBrowser('Forward goes on until the last card is whole', async ({ open }) => {
  const page = await embed(open, WIDE);
  const pitch = await ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.strip-ruler').offsetWidth);
  // So that the last press has only a third of a card to scroll.
  await page.setViewport({ width: Math.round(pitch * 1.7) + 30, height: 800 });
  await forwardToEnd(page);
  await poll(() =>
    ask(page, ({ shadowRoot }) => {
      const [strip, card] = ['.strip-view', '.moment:last-child'].map((part) =>
        shadowRoot.querySelector(part).getBoundingClientRect(),
      );
      return {
        isWide: card.width > 0.53 * strip.width && card.width < 0.64 * strip.width,
        isWhole: card.right <= strip.right,
      };
    }),
  ).deepEqual({ isWide: true, isWhole: true });
});

eachBrowser('a story keeps its height from the first card to the last', async ({ open }) => {
  const late = ['4s', '6s', '8s'].map((at, index) => `at ${at} write k=${index} to a`).join('\n');
  const tables = [0, 1, 2].map((index) => `table Write ${index}\nwhen write k=${index} to a`).join('\n');
  const text = 'text This sentence makes the last card much higher than the others.\n'.repeat(8);
  const script = `protocol raft\nnodes a b c\nat 1s force no_leader at a\n${late}\nrun 9s
table Elected\nwhen role a is leader\n${tables}\n${text}`;
  const page = await embed(open, script, 390);
  const height = () => ask(page, (element) => element.offsetHeight);
  await until(page, (element) => element.hasAttribute('data-tall'));
  const first = await height();
  await forwardToEnd(page);
  await poll(() => textsOf(page, '.moment:last-child h3')).deepEqual(['Write 2']);
  await poll(height).equal(first);
});

eachBrowser('on a phone, the changed column of a wide table is in view beside the names', async ({ open }) => {
  const page = await embed(open, WIDE, 390);
  await press(page, '.forward');
  await poll(() =>
    ask(page, ({ shadowRoot }) => {
      const host = shadowRoot.querySelector('.moment:nth-child(2) .moment-table');
      const box = host.getBoundingClientRect();
      const name = host.querySelector('tbody th').getBoundingClientRect();
      const cells = [...host.querySelectorAll('td.changed')].map((cell) => cell.getBoundingClientRect());
      const last = cells.sort((one, other) => other.right - one.right)[0];
      return {
        isWide: host.scrollWidth > host.clientWidth,
        hasNames: name.left >= box.left - 1,
        hasChange: last.left >= name.right - 1 && last.right <= box.right + 1,
      };
    }),
  ).deepEqual({ isWide: true, hasNames: true, hasChange: true });
});

eachBrowser('Try it brings the actions, which go on from the story’s cards', async ({ open }) => {
  const page = await embed(open, WIDE);
  await press(page, '.try-it');
  await poll(async () => (await textsOf(page, '.head-offers button')).join()).match(/Crash/);
  await poll(async () => (await textsOf(page, '.moment h3'))[0]).equal('Elected');
  await press(page, '.head-offers button');
  await poll(async () => (await textsOf(page, '.moment.is-fault .status')).join()).match(/crash/i);
});

eachBrowser('the attribute rules chooses a broken story, which quotes no assertion', async ({ open }) => {
  const script = `protocol raft
nodes a b c
at 1s force no_leader at a
at 3s write k=1 to b
run 5s
expect store everyone is k=1
verdict holds
table Elected
when role a is leader
table Stored
when store everyone is k=1
without forward
table Never stored
when at end`;
  const page = await embed(open, script, 900, { rules: 'forward:off' });
  await forwardToEnd(page);
  const cards = async () => (await textsOf(page, '.moment')).join(' ');
  const told = await poll(cards).match(/Elected.*Never stored/s);
  assert.doesNotMatch(told, /assert/i);
});

eachBrowser('a story that has ended keeps no workers, until the reader acts', async ({ open }) => {
  const page = await embed(open, WIDE);
  await poll(() => ask(page, ({ lab }) => [lab.engine, lab.alive()])).deepEqual(['workers', 0]);
  await forwardToEnd(page);
  await poll(() => page.workers().length).equal(0);
  await ask(page, (element) => element.act('restart b'));
  await poll(() => ask(page, ({ lab }) => lab.alive())).ok();
});
