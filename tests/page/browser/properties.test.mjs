// Every attribute of the element has an equivalent property, and frameworks may set either at any time.

import assert from 'node:assert/strict';
import { ATTRIBUTES } from '../../../www/lab/element/shell/attributes.js';
import { eachBrowser } from '../../support/browser/harness.mjs';

const BLANK = '/tests/data/pages/blank.html';

/** @typedef {import('../../../www/lab/element/shell/attributes.js').Attribute} Attribute */
/** @typedef {{attribute: string, property: string, isFlag: boolean}} Pair */

/** @type {Pair[]} */
const PAIRS = Object.entries(ATTRIBUTES).map(([attribute, row]) => {
  const { property = attribute, isFlag = false } = /** @type {Attribute} */ (row);
  return { attribute, property, isFlag };
});

eachBrowser.short('a property set before or after the element is defined matches its attribute', async ({ open }) => {
  const page = await open(BLANK);
  const found = await page.evaluate(async (/** @type {Pair[]} */ pairs) => {
    const make = () => /** @type {any} */ (document.createElement('consensus-lab'));
    /** @param {any} element @param {unknown} text @param {unknown} flag */
    const set = (element, text, flag) => {
      for (const { property, isFlag } of pairs) element[property] = isFlag ? flag : text;
      return element;
    };
    /** @param {any} element */
    const read = (element) => pairs.map(({ attribute }) => element.getAttribute(attribute));
    const early = set(make(), 7, true);
    early.opener = 'mine';
    document.body.append(early);
    const path = '/www/lab/element.js';
    await import(path);
    const late = set(make(), 7, true);
    const result = {
      early: read(early),
      opener: early.opener,
      late: read(late),
      properties: pairs.map(({ property }) => late[property]),
      flagsAsText: read(set(make(), 'x', '')),
      taken: read(set(late, null, false)),
      undefined: read(set(set(make(), 7, true), undefined, undefined)),
    };
    early.remove();
    return result;
  }, PAIRS);
  const all = PAIRS.map(({ isFlag }) => (isFlag ? '' : '7'));
  const none = PAIRS.map(() => null);
  assert.deepEqual(found, {
    early: all,
    opener: 'mine',
    late: all,
    properties: PAIRS.map(({ property, isFlag }) => (property === 'frame' ? 7 : isFlag || '7')),
    flagsAsText: PAIRS.map(({ isFlag }) => (isFlag ? '' : 'x')),
    taken: none,
    undefined: none,
  });
});

/** Values that are visibly different from the defaults, each with its expected effect. */
const SEEN = {
  scenario: ['raft/a-s12-late-node-wins', 'A node with an outdated log wins the election'],
  seed: ['7', '7'],
  rules: ['vote_once:off', 'false'],
  transport: ['sockets', 'sockets'],
  engine: ['in-page', 'in-page'],
  frame: ['7', '7'],
  view: ['messages', 'messages'],
  controls: ['full', 'full'],
  label: ['A chapter’s cluster', 'A chapter’s cluster'],
  nohotkeys: [true, 'false'],
  speed: ['4', '4'],
};

/** Reads the visible effect of each value. @param {any} element */
function look(element) {
  const { lab } = element;
  const { setup } = lab;
  const body = element.shadowRoot.querySelector('.lab');
  const rule = setup.rules.findIndex((/** @type {{id: string}} */ one) => one.id === 'vote_once');
  return {
    scenario: setup.title,
    seed: setup.seed,
    rules: String(lab.frame().rules[rule]),
    transport: setup.transport,
    engine: lab.engine,
    frame: String(element.frame),
    view: element.shownView.tab,
    controls: body.dataset.controls,
    label: body.getAttribute('aria-label'),
    nohotkeys: body.dataset.keys,
    speed: element.shadowRoot.querySelector('.speed select').value,
  };
}

for (const moment of ['before upgrade', 'after upgrade', 'after ready']) {
  eachBrowser(`values set ${moment} take effect`, async ({ open }) => {
    const page = await open(BLANK);
    const found = await page.evaluate(
      async (moment, seen, looking) => {
        const element = /** @type {any} */ (document.createElement('consensus-lab'));
        const set = () => {
          for (const [property, [value]] of Object.entries(seen)) element[property] = value;
        };
        const path = '/www/lab/element.js';
        if (moment === 'before upgrade') set();
        document.body.append(element);
        await import(path);
        if (moment === 'after upgrade') set();
        if (moment === 'after ready') {
          await element.ready;
          set();
        }
        await element.ready;
        // Visual changes appear on the next animation frame.
        await new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)));
        // The View menu shows the speed.
        element.shadowRoot.querySelector('.view-button').click();
        await element.pause();
        return new Function('element', `return (${looking})(element)`)(element);
      },
      moment,
      SEEN,
      look.toString(),
    );
    assert.deepEqual(found, Object.fromEntries(Object.entries(SEEN).map(([name, [, shown]]) => [name, shown])));
  });
}

eachBrowser(
  'the last of several changes wins, and superseded runs are closed',
  async ({ open }) => {
    const page = await open(BLANK);
    const found = await page.evaluate(async () => {
      const path = '/www/lab/element.js';
      await import(path);
      const element = /** @type {any} */ (document.createElement('consensus-lab'));
      element.scenario = 'raft/a-s12-late-node-wins';
      document.body.append(element);
      const labs = [await element.ready];
      element.seed = 8;
      element.rules = 'vote_once:off';
      labs.push(await element.ready);
      element.scenario = 'raft/no-such-one';
      const refusal = await element.ready.catch((/** @type {Error} */ error) => error.message);
      element.scenario = 'raft/fig-8';
      element.frame = 12;
      labs.push(await element.ready);
      const frames = [element.frame];
      await element.step(1, { key: false });
      // Setting it again seeks back.
      element.frame = 12;
      await element.pause();
      frames.push(element.frame);
      return {
        seeds: labs.map((lab) => lab.setup.seed),
        alive: labs.map((lab) => lab.alive() > 0),
        refusal,
        frames,
      };
    });
    assert.match(found.refusal, /no scenario “raft\/no-such-one”/);
    assert.deepEqual(found.frames, [12, 12]);
    // The last script specifies its own.
    assert.deepEqual(found.seeds, ['1', '8', '1']);
    assert.deepEqual(found.alive, [false, false, true]);
  },
  { allowed: [/404.*no-such-one/] },
);
