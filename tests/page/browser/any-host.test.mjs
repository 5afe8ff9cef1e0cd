// The element shows its author's run, and looks the same, whatever the page around it does.

import assert from 'node:assert/strict';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drawn, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const TIMES = ['Morning', 'Noon', 'Afternoon', 'Evening', 'Night', 'Dawn'];
const STORY = `title A day
protocol raft
nodes p q r
at 1s force no_leader at p
every 2s write x={n} to leader
run 20s
${TIMES.map((name, index) => `table ${name}\nwhen at ${3 * (index + 1)}s`).join('\n')}
`;
const PLUGIN = "export default { name: 'mine', init: () => ({ level: 42 }) };";
const labWith = (script) => `<consensus-lab><script type="text/consensus-lab">${script}</script></consensus-lab>`;
const LAB = labWith(STORY);

/** Opens a page with this body. `change` runs in it before the element is defined. */
async function host(open, body, change = () => {}) {
  const page = await open('/tests/data/pages/blank.html', { width: 1000, height: 900 });
  await page.addStyleTag({ url: '/pkg/embed.css' });
  await show(page, body);
  await page.evaluate(change);
  await page.evaluate(() => import('/pkg/element.js').then(() => {}));
  return page;
}

const show = (page, body) => page.evaluate((html) => document.body.setHTMLUnsafe(html), body);
const titleOf = (page) => page.$eval('consensus-lab', async (element) => (await element.ready).setup.title);

async function untilCards(page) {
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment table'));
  await drawn(page);
}

eachBrowser('a theme that assigns src to itself leaves the author’s run', async ({ open }) => {
  const page = await host(open, `<consensus-lab src="data:,${encodeURIComponent(STORY)}"></consensus-lab>`, () => {
    for (const part of document.querySelectorAll('body [src]')) Object.assign(part, { src: part.src });
  });
  await poll(() => titleOf(page)).equal('A day');
});

eachBrowser('scripts that have lost their type are still the author’s run and protocol', async ({ open }) => {
  // Parsed scripts of this kind do not run. A router's do, and fail, which changes nothing for the element.
  const page = await host(open, `<consensus-lab><script>${STORY}</script></consensus-lab>`);
  await poll(() => titleOf(page)).equal('A day');
  const script = 'title Mine\nprotocol mine\nnodes a b\nrun 1s';
  await show(page, `<consensus-lab><script>${PLUGIN}</script><script>${script}</script></consensus-lab>`);
  await poll(() => titleOf(page)).equal('Mine');
});

eachBrowser('an element that opens while the page is arriving waits for its script', async ({ open, asked }) => {
  const page = await host(open, '');
  await page.evaluate(() => {
    document.open();
    document.write('<!doctype html><body><consensus-lab>');
    document.querySelector('consensus-lab').pause();
  });
  await poll(() => asked.some((path) => path.includes('/stage-'))).ok();
  await page.evaluate((script) => {
    document.write(`<script type="text/consensus-lab">${script}</script></consensus-lab>`);
    document.close();
  }, STORY);
  await poll(() => titleOf(page)).equal('A day');
});

eachBrowser('an element whose script is gone says so, and one that has had none runs freely', async ({ open }) => {
  const page = await host(open, '');
  for (const children of [
    '<figure class="lab-figure">Cards</figure>',
    '<script type="text/consensus-lab"> </script>',
    STORY,
  ]) {
    await show(page, `<consensus-lab>${children}</consensus-lab>`);
    await assert.rejects(titleOf(page), /script is missing/);
  }
  await show(page, '<consensus-lab>A cluster that runs a protocol.</consensus-lab>');
  await titleOf(page);
  await poll(() => ask(page, ({ isFree }) => isFree)).equal(true);
});

eachBrowser('the element fills the room of any parent, and does not widen it', async ({ open }) => {
  const page = await host(open, '');
  for (const [outer, inner] of [
    ['', ''],
    ['display: flex; justify-content: center', 'display: contents'],
    ['display: flex; flex-direction: column; align-items: center', 'display: contents'],
    ['display: grid; place-content: center', 'display: contents'],
    ['display: grid; grid-template-columns: 1fr', ''],
    ['display: flex', ''],
    ['', 'width: fit-content; margin: auto'],
  ]) {
    await show(page, `<main style="${outer}"><div style="${inner}">${LAB}</div></main>`);
    await untilCards(page);
    for (const width of [340, 800]) {
      const found = await ask(
        page,
        (element, px) => {
          element.closest('main').style.width = `${px}px`;
          return element.shadowRoot.querySelector('.lab').offsetWidth;
        },
        width,
      );
      assert.equal(found, width, `${outer} / ${inner}`);
    }
  }
});

/** Runs in the page: where each text is, within the element. */
function layoutOf(element) {
  const walker = document.createTreeWalker(element.shadowRoot, NodeFilter.SHOW_TEXT);
  const origin = element.getBoundingClientRect();
  const texts = [];
  while (walker.nextNode()) {
    const range = new Range();
    range.selectNode(walker.currentNode);
    const { x, y, width } = range.getBoundingClientRect();
    if (width > 1)
      texts.push([walker.currentNode.data, ...[x - origin.x, y - origin.y, width].map(Math.round)].join(' '));
  }
  return { height: element.offsetHeight, texts };
}

eachBrowser('the page’s text styles do not change the element', async ({ open }) => {
  const page = await host(open, `<main style="width: 800px">${LAB}</main>`);
  await untilCards(page);
  const style = `font: italic 40px/3 monospace; text-align: center; text-indent: 2em; text-transform: uppercase;
    letter-spacing: .2em; word-spacing: 1em; white-space: nowrap; word-break: break-all`;
  const [plain, styled] = await page.evaluate(
    (source, css) => {
      const [element, measure] = [document.querySelector('consensus-lab'), new Function(`return ${source}`)()];
      const before = measure(element);
      element.parentElement.style.cssText += css;
      return [before, measure(element)];
    },
    String(layoutOf),
    style,
  );
  assert.ok(plain.texts.some((text) => text.startsWith('Morning')));
  assert.deepEqual(styled, plain);
});

eachBrowser('on a scaled slide, each step brings its whole card into view', async ({ open }) => {
  const page = await host(open, '');
  for (const scale of [1.4, 0.6]) {
    await show(page, `<div style="width: 600px; transform: scale(${scale}); transform-origin: 0 0">${LAB}</div>`);
    await untilCards(page);
    for (const headline of TIMES.slice(1)) {
      await ask(page, (element) => element.step(1));
      const isWhole = (element, words) => {
        const cards = [...element.shadowRoot.querySelectorAll('.moment')];
        const card = cards.find(({ textContent }) => textContent.includes(words))?.getBoundingClientRect();
        const room = element.getBoundingClientRect();
        return card?.left >= room.left && card.right <= room.right;
      };
      await poll(() => ask(page, isWhole, headline)).ok(`${headline}, scaled by ${scale}`);
    }
  }
});

/** Runs in the page: whether the first of two words is to the right of the second, in the first such part with both. */
function isRightOf({ shadowRoot }, { selector, words }) {
  const parts = [...shadowRoot.querySelectorAll(selector)];
  const part = parts.find(({ textContent }) => words.every((word) => textContent.includes(word)));
  const [first, second] = words.map((word) => {
    const walker = document.createTreeWalker(part, NodeFilter.SHOW_TEXT);
    while (walker.nextNode() && !walker.currentNode.data.includes(word));
    const [range, start] = [new Range(), walker.currentNode.data.indexOf(word)];
    range.setStart(walker.currentNode, start);
    range.setEnd(walker.currentNode, start + word.length);
    return range.getBoundingClientRect().left;
  });
  return first > second;
}

eachBrowser('a sentence reads in the direction of its language, whatever the nodes are called', async ({ open }) => {
  const script = `title המארח של WaterCraft קורס
protocol watercraft
nodes Ann אבי בני
at 5s crash Ann
at 15s crash אבי
run 30s
table Ann קורסת עכשיו
when crash Ann
table בני replaces אבי
when host בני is בני`;
  const page = await host(open, labWith(script));
  await untilCards(page);
  const read = (selector, ...words) => poll(() => ask(page, isRightOf, { selector, words }));
  await read('.title', 'המארח', 'קורס').equal(true);
  await read('.moment .sentence', 'Ann', 'עכשיו').equal(true);
  await read('.moment .sentence', 'בני', 'אבי').equal(false);
});
