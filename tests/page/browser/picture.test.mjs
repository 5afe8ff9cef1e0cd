// The cluster picture agrees with the tables on names, roles, stopped nodes, cut links and messages in flight.

import assert from 'node:assert/strict';
import { eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  choose,
  drawn,
  focused,
  oneTable,
  pauseLed,
  press,
  resize,
  settle,
  textOf,
  until,
  untilHead,
  view,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */
/** @typedef {import('../../../www/lab/engine/messages.js').Lab} Lab */

/** Opens a scenario and runs it to its end. @param {Page} page @param {string} id @param {string} protocol */
async function play(page, id, protocol) {
  await choose(page, id);
  // The live cluster before it has no end.
  await poll(() =>
    ask(page, ({ lab }) => [lab?.setup.protocol.key, lab?.setup.script !== '' && lab?.setup.endMs !== null]),
  ).deepEqual([protocol, true]);
  await ask(page, (element) => element.pause());
  // A paused run moves to the nearest table when it is next drawn, and that would cancel `finish`.
  await drawn(page);
  await ask(page, ({ lab }) => lab.finish());
}

/** Shows a tab at a frame. @param {Page} page @param {string} tab @param {number} frame */
async function showAt(page, tab, frame) {
  await ask(page, (element, at) => element.seek(at), frame);
  await view(page, tab);
  const caption = `.pane-${tab} :is(caption, .cluster-caption)`;
  await poll(() => textOf(page, caption)).match(new RegExp(`^step ${frame.toLocaleString('en')} of`));
  await drawn(page);
}

/** Each node's name, status and role according to the table. @param {Page} page */
function tableOf(page) {
  return ask(page, (element) =>
    [...(element.shadowRoot?.querySelectorAll('.pane-state .state tbody tr') ?? [])].map((row) => {
      const role = row.querySelector('.tone-leader, .tone-follower, .tone-candidate, .tone-joining');
      const status = ['crashed', 'paused', 'left'].find((one) => row.classList.contains(one)) ?? '';
      const word =
        status === 'crashed' || status === 'left' ? '' : (role?.textContent ?? '').replace(/^[^\p{L}]+/u, '');
      return {
        name: row.querySelector('.node-name')?.textContent ?? '',
        role: [status, word].filter(Boolean).join(', '),
      };
    }),
  );
}

/** The same for each node according to the picture. @param {Page} page */
function pictureOf(page) {
  return ask(page, (element) =>
    [...(element.shadowRoot?.querySelectorAll('.pane-picture .cluster-node') ?? [])].map((node) => ({
      name: node.getAttribute('aria-label')?.split(',')[0],
      role: node.querySelector('.node-role')?.textContent ?? '',
    })),
  );
}

/** Moves the focus to a part of the picture. @param {Page} page @param {string} part */
const focusOn = (page, part) => page.focus(`consensus-lab >>> .pane-picture ${part}`);

for (const [protocol, id] of /** @type {const} */ ([
  ['watercraft', 'w-20-restart'],
  ['raft', 'f-transfer-fails'],
  ['itchain', 'i-20-leader-dies'],
])) {
  eachBrowser(`the picture of a ${protocol} cluster agrees with the table on each node`, async ({ open }) => {
    const page = await open();
    await play(page, `${protocol}/${id}`, protocol);
    const frames = await ask(page, (element) => {
      const lab = /** @type {Lab} */ (element.lab);
      const { frames } = lab.status();
      const crash = lab.marks(0).find((mark) => mark.kind === 'fault')?.frame ?? 0;
      return [1, Math.floor(frames / 3), crash, crash + 9, frames];
    });
    const roles = new Set();
    for (const frame of frames) {
      await showAt(page, 'state', frame);
      const wanted = await tableOf(page);
      await showAt(page, 'picture', frame);
      await poll(() => pictureOf(page)).deepEqual(wanted, `frame ${frame}`);
      for (const { role } of wanted) roles.add(role);
    }
    assert.ok(roles.has('crashed') && roles.size >= 3, [...roles].join());
  });
}

eachBrowser(
  'the picture shows messages in flight and cut links, and links to a message’s send frame and a node’s menu',
  async ({ open }) => {
    const page = await open();
    await play(page, 'raft/x-partition-two-three', 'raft');
    const frame = await ask(page, (element) => {
      const lab = /** @type {Lab} */ (element.lab);
      let at = lab.status().frames;
      while (at > 0 && (lab.frame({ frame: at }).inFlight < 2 || lab.frame({ frame: at }).cuts.length === 0)) at -= 1;
      return at;
    });
    assert.ok(frame > 0);
    await showAt(page, 'picture', frame);
    const found = await ask(page, (element) => {
      const root = /** @type {ShadowRoot} */ (element.shadowRoot);
      const lab = /** @type {Lab} */ (element.lab);
      const underWay = lab
        .messages(80)
        .filter((message) => message.fate === 'in flight' && message.from !== message.to);
      return {
        darts: [...root.querySelectorAll('.pane-picture .dart.under-way')].map(
          (dart) => dart.getAttribute('aria-label')?.split(':')[0],
        ),
        wanted: underWay.map(({ kind, from, to }) => `${kind} ${from} → ${to}`),
        regions: [...root.querySelectorAll('.pane-picture .cluster-region')].map((region) => region.textContent),
        cuts: lab.frame().cuts.length,
        words: root.querySelector('.pane-picture .cluster-cuts')?.textContent ?? '',
        sentFrame: underWay[0]?.sentFrame ?? -1,
      };
    });
    assert.deepEqual(found.darts, found.wanted);
    assert.ok(found.darts.length >= 2, 'something is in flight');
    assert.deepEqual([found.regions, found.cuts], [['Minority 2 of 5', 'Majority 3 of 5'], 12]);
    assert.equal(found.words, 'Partitioned into 2 sides: Michel, Jean-Pierre (2 of 5); Aïcha, Inès, Tom (3 of 5).');
    // With the keyboard: a node's menu opens beside it and restores the focus when it closes.
    await focusOn(page, '.cluster-node');
    await page.keyboard.press('Enter');
    await until(page, (element) => element.shadowRoot?.querySelector('.menu:popover-open'));
    await page.keyboard.press('Escape');
    await until(page, (element) => element.shadowRoot?.activeElement?.matches('.cluster-node'));
    await poll(() => focused(page)).match(/^button: Michel, /);
    const shownFrame = () => ask(page, (element) => element.frame);
    // Tab moves from the last node to each arrow, which is described in the line below.
    await focusOn(page, 'li:last-child > .cluster-node');
    for (const name of found.wanted) {
      do await page.keyboard.press('Tab');
      while (await ask(page, ({ shadowRoot }) => shadowRoot.activeElement.matches('.dart.lost')));
      await poll(() => textOf(page, '.pane-picture .cluster-said:not([hidden])')).match(
        new RegExp(`^${name}: arrives in `),
      );
    }
    // A tap shows the description without seeking; its button seeks to where the message was sent.
    await resize(page, { width: 360, height: 660 });
    const { x, y } = await ask(page, ({ shadowRoot }) => {
      const { left, top, width, height } =
        shadowRoot?.querySelector('.pane-picture .dart.under-way')?.getBoundingClientRect() ?? new DOMRect();
      return { x: left + width / 2, y: top + height / 2 };
    });
    await page.touchscreen.tap(x, y);
    await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.pane-picture .is-chosen > .under-way'));
    await settle(page);
    await poll(() => textOf(page, '.pane-picture .cluster-said:not([hidden])')).match(
      new RegExp(`^${found.wanted[0]}: `),
    );
    const frameAfterTap = await shownFrame();
    assert.equal(frameAfterTap, frame);
    const edges = () =>
      ask(page, ({ shadowRoot }) => [
        shadowRoot?.querySelector('.pane-picture .cluster-said')?.getBoundingClientRect().bottom,
        shadowRoot?.querySelector('.bar')?.getBoundingClientRect().top,
      ]);
    await poll(edges).satisfies(([said = 0, bar = 0]) =>
      assert.ok(said <= bar + 2, `the text ends at ${said} px, the player starts at ${bar}`),
    );
    assert.notEqual(frame, found.sentFrame);
    await press(page, '.pane-picture .cluster-said button');
    await poll(shownFrame).equal(found.sentFrame);
    await ask(page, (element, at) => element.seek(at), frame);
    await focusOn(page, '.dart.under-way');
    await page.keyboard.press('Enter');
    await poll(shownFrame).equal(found.sentFrame);
  },
);

eachBrowser('an embedded picture offers no actions, but its nodes are focusable', async ({ open }) => {
  const page = await open('/tests/data/pages/embed.html', { height: 500 });
  await ask(page, async (element) => {
    element.setAttribute('view', 'picture');
    await element.pause();
    await element.seek(0);
  });
  await until(page, (element) =>
    element.shadowRoot?.querySelector('.cluster-notice')?.textContent?.endsWith('No node has started yet.'),
  );
  await ask(page, async (element) => {
    await element.lab?.finish();
    await element.seek(20);
  });
  const nodes = () =>
    ask(page, (element) =>
      [...(element.shadowRoot?.querySelectorAll('.cluster-node') ?? [])].map((node) => [
        node.localName,
        node.getAttribute('tabindex'),
        (node.getAttribute('aria-label') ?? '').split(',')[0],
      ]),
    );
  await poll(nodes).deepEqual([
    ['span', '0', 'a'],
    ['span', '0', 'b'],
    ['span', '0', 'c'],
  ]);
});

eachBrowser('a cluster too large for the picture falls back to the table, with a notice', async ({ open }) => {
  const page = await open();
  await untilHead(page);
  await page.$eval('#nodes', (field) => {
    /** @type {HTMLInputElement} */ (field).value = '51';
    field.dispatchEvent(new Event('change'));
  });
  await until(page, (element) => element.lab?.frame().rows.length === 51);
  await settle(page);
  await view(page, 'picture');
  await until(page, (element) =>
    element.shadowRoot
      ?.querySelector('.pane-picture .cluster-notice')
      ?.textContent?.includes('up to 50 nodes. The table has all 51'),
  );
  const hasNodes = await ask(page, (element) =>
    element.shadowRoot?.querySelector('.pane-picture .cluster-nodes')?.checkVisibility(),
  );
  assert.equal(hasNodes, false);
});

eachBrowser('animating a message matches a full redraw, and its label covers no node', async ({ open }) => {
  const page = await open('/tests/data/pages/blank.html');
  const places = await page.evaluate(async () => {
    const at = '/tests/support/browser/cluster-view.js';
    return (await import(at)).movedAndDrawn();
  });
  assert.equal(places.moved.length, 2);
  assert.deepEqual(places.moved, places.drawn);
  assert.ok(
    places.before.every((place, index) => place !== places.moved[index]),
    JSON.stringify(places),
  );
  const { named, covered } = await page.evaluate(async () => {
    const at = '/tests/support/browser/cluster-view.js';
    return (await import(at)).namesOnTheirWays();
  });
  assert.deepEqual(covered, []);
  assert.ok(named > 200, `names were shown in ${named} places`);
});

eachBrowser.short('a message that a partition stops is left to the divide', async ({ open }) => {
  const page = await open();
  await play(page, 'raft/x-partition-two-three', 'raft');
  const lostFrame = await ask(page, ({ lab }) => lab.messages(200).findLast(({ fate }) => fate === 'lost').fateFrame);
  await showAt(page, 'picture', lostFrame);
  const counts = () =>
    ask(page, ({ shadowRoot }) =>
      ['.cluster-region', '.dart.lost'].map((part) => shadowRoot.querySelectorAll(`.pane-picture ${part}`).length),
    );
  await poll(counts).deepEqual([2, 0]);
});

eachBrowser('a legend that is wider than the picture wraps', async ({ open }) => {
  const page = await oneTable(await open());
  await pauseLed(page);
  await drawn(page);
  const clipped = await ask(page, ({ shadowRoot }) => {
    const legend = shadowRoot.querySelector('.pane-picture .cluster-legend');
    const box = legend.getBoundingClientRect();
    return [...legend.children].map((key) => {
      const { left, right } = key.getBoundingClientRect();
      return left < box.left || right > box.right;
    });
  });
  assert.deepEqual(clipped, [false, false, false, false]);
});
