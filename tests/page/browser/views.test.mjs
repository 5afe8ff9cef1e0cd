// The table, the space-time diagram, the logs and the list of messages.

import assert from 'node:assert/strict';
import { LIVE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  choose,
  drawn,
  oneTable,
  pageOverflow,
  pauseLed,
  press,
  resize,
  runOn,
  settle,
  textOf,
  until,
  untilLed,
  view,
  yieldsAtTop,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

eachBrowser.slow('no column disappears or moves during playback', async ({ open }) => {
  const page = await oneTable(await open());
  await pauseLed(page);
  const found = await ask(page, async (element) => {
    const root = /** @type {ShadowRoot} */ (element.shadowRoot);
    element.setAttribute('speed', '8');
    await element.play();
    /** @type {Map<string, number>} */
    const lefts = new Map();
    const wrong = [];
    for (let at = 0; at < 150; at += 1) {
      await new Promise(requestAnimationFrame);
      const heads = [...root.querySelectorAll('.pane-state thead th')];
      const now = new Map(heads.map((head) => [head.firstChild?.textContent ?? '', head.getBoundingClientRect().left]));
      for (const [title, left] of lefts) {
        if (!now.has(title)) wrong.push(`${title} is gone`);
        else if (Math.abs((now.get(title) ?? 0) - left) > 1) wrong.push(`${title}: ${left} → ${now.get(title)}`);
      }
      for (const [title, left] of now) lefts.set(title, left);
      if (at === 70) await element.act(`crash ${element.lab?.frame().rows[0]?.name}`);
    }
    return { wrong, columns: lefts.size };
  });
  assert.deepEqual(found.wrong, []);
  assert.ok(found.columns >= 5);
});

eachBrowser(
  'a wide table fits the page by hiding minor columns until they are requested or show a violation',
  async ({ open }) => {
    const page = await open(LIVE, { width: 1400 });
    await ask(page, async (element) => {
      element.script = 'title Five\nprotocol raft\nnodes Aïcha Jean Michel Noé Zoé\nseed 5\n';
      await element.ready;
    });
    await oneTable(page);
    await runOn(page, 15_000);
    await untilLed(page);
    const look = () =>
      ask(page, (element) => {
        const pane = /** @type {HTMLElement} */ (element.shadowRoot?.querySelector('.pane-state'));
        return {
          heads: [...pane.querySelectorAll('thead th')].map((head) => head.firstChild?.textContent ?? ''),
          over: pane.scrollWidth - pane.clientWidth,
          caption: pane.querySelector('caption')?.textContent ?? '',
        };
      });
    await drawn(page);
    await poll(look).satisfies((usual) => {
      assert.equal(usual.over, 0, 'five nodes of the wider protocol');
      assert.ok(usual.heads.includes('Log') && !usual.heads.includes('Last index'), usual.heads.join());
    });
    await press(page, '.more-columns button');
    await until(page, (element) => element.shadowRoot?.querySelector('.column-menu')?.matches(':popover-open'));
    await poll(() => textOf(page, '.column-choices')).match(
      /Log ?on disk ?The entries and their terms/,
      'each column’s symbols are explained',
    );
    await assertAccessible(page);
    await press(page, '.column-choices li:nth-child(9) input');
    await until(page, (element) =>
      [...(element.shadowRoot?.querySelectorAll('.pane-state thead th') ?? [])].some((head) =>
        head.textContent?.startsWith('Last index'),
      ),
    );
    await page.keyboard.press('Escape');
    await until(page, (element) => !element.shadowRoot?.querySelector('.column-menu')?.matches(':popover-open'));
    // The selection carries over to another run of the protocol. That script requests a column, which is shown as well.
    await choose(page, 'raft/a-s17-whole-logs');
    await until(page, (element) => element.lab?.setup.endMs);
    await oneTable(page);
    await ask(page, async (element) => {
      await element.pause();
      await element.lab?.finish();
      await element.seek(Number.MAX_SAFE_INTEGER);
    });
    await poll(look).satisfies(({ heads }) =>
      assert.ok(
        heads.includes('Last index') && heads.includes('Entries sent') && !heads.includes('Last applied'),
        heads.join(),
      ),
    );
    // When the table overflows, the node names stay visible.
    await press(page, '.more-columns button');
    await press(page, '.column-menu .buttons button');
    await page.keyboard.press('Escape');
    await resize(page, { width: 600, height: 800 });
    await settle(page);
    await poll(look).satisfies(({ over }) => assert.ok(over >= 150));
    const moved = await ask(page, async (element) => {
      const pane = /** @type {HTMLElement} */ (element.shadowRoot?.querySelector('.pane-state'));
      const left = () => pane.querySelector('tbody th')?.getBoundingClientRect().left;
      const before = left();
      pane.scrollLeft = 150;
      await new Promise(requestAnimationFrame);
      return { by: pane.scrollLeft, isSame: left() === before };
    });
    assert.deepEqual(moved, { by: 150, isSame: true });
  },
);

eachBrowser(
  'the space-time diagram draws every message with its outcome, and seeks by key and by click',
  async ({ open }) => {
    const page = await open();
    await pauseLed(page);
    await ask(page, async (element) => {
      await element.pause();
      const lab = /** @type {import('../../../www/lab/engine/messages.js').Lab} */ (element.lab);
      const [one, two] = lab.frame().rows.map((row) => row.name);
      await element.act(`crash ${two}`);
      await element.act(`cut ${one}`);
      await lab.advance({ untilMs: lab.status().endMs + 1500, eventsMax: 10_000 });
      await element.seek(lab.status().frames - 5);
    });
    await view(page, 'space-time');
    await until(page, (element) => element.shadowRoot?.querySelector('.space-time svg'));
    await settle(page);
    const found = await ask(page, (element) => {
      const root = /** @type {ShadowRoot} */ (element.shadowRoot);
      const from = Number(root.querySelector('.space-time-frames .number')?.textContent);
      const wanted = (element.lab?.messages(160) ?? []).filter(
        (message) => message.from !== message.to && (message.fateFrame ?? element.frame) >= from,
      );
      const count = (/** @type {string} */ look) => root.querySelectorAll(`.space-time .arrow.${look}`).length;
      return {
        drawn: [count('delivered'), count('lost'), count('under-way')],
        wanted: ['delivered', 'lost', 'in flight'].map(
          (fate) => wanted.filter((message) => message.fate === fate).length,
        ),
        frames: root.querySelectorAll('.space-time-frames li').length,
        shown: root.querySelector('.space-time-frames .is-shown .number')?.textContent,
        frame: String(element.frame),
        ends: root.querySelectorAll('.turn.end').length,
      };
    });
    assert.deepEqual(found.drawn, found.wanted);
    assert.ok((found.drawn[0] ?? 0) > 0 && (found.drawn[1] ?? 0) > 0, JSON.stringify(found));
    assert.deepEqual([found.frames, found.shown, found.ends], [40, found.frame, 1]);
    // With the keyboard: the frames are buttons.
    await ask(page, (element) =>
      /** @type {HTMLElement | null} */ (
        element.shadowRoot?.querySelector('.space-time-frames li:nth-child(30) button')
      )?.focus(),
    );
    const wanted = Number(found.frame) - 10;
    await page.keyboard.press('Enter');
    await poll(() => ask(page, ({ frame }) => frame)).equal(wanted);
    await settle(page);
    // With the pointer: a message seeks to the frame where it was delivered or lost.
    const [, fateFrame] = await ask(page, (element) => {
      const arrow = /** @type {Element} */ (element.shadowRoot?.querySelector('.space-time .arrow.delivered'));
      arrow.dispatchEvent(new MouseEvent('click', { bubbles: true }));
      return [
        arrow.textContent,
        element.lab
          ?.messages(160)
          .find(
            (message) =>
              message.from !== message.to &&
              message.fate === 'delivered' &&
              (message.fateFrame ?? 0) >=
                Number(element.shadowRoot?.querySelector('.space-time-frames .number')?.textContent),
          )?.fateFrame ?? -1,
      ];
    });
    await poll(() => ask(page, ({ frame }) => frame)).equal(fateFrame);
  },
);

eachBrowser.short('the logs list every step of each node in order, and link to its frame', async ({ open }) => {
  const page = await open();
  await pauseLed(page);
  await runOn(page, 5000);
  await view(page, 'logs');
  const read = () =>
    ask(page, (element) =>
      [...(element.shadowRoot?.querySelectorAll('.logs tbody tr') ?? [])].map((row) => ({
        frame: Number(row.children[1]?.textContent),
        node: row.children[2]?.textContent ?? '',
        sentence: row.children[3]?.firstChild?.textContent ?? '',
        isShown: row.classList.contains('is-shown'),
      })),
    );
  const { frames } = /** @type {{frames: number}} */ (await ask(page, (element) => element.status));
  const lines = await poll(read).satisfies((all) => {
    assert.deepEqual(
      all.map((line) => line.frame),
      Array.from({ length: 60 }, (_, index) => frames - 59 + index),
    );
    assert.deepEqual(
      all.filter((line) => line.isShown).map((line) => line.frame),
      [frames],
    );
  });
  // Filter by one node.
  const name = lines.find((line) => line.node !== '')?.node ?? '';
  await ask(
    page,
    (element, name) => {
      const select = /** @type {HTMLSelectElement} */ (element.shadowRoot?.querySelector('.log-filter select'));
      select.value = [...select.options].find((option) => option.text === name)?.value ?? '';
      select.dispatchEvent(new Event('change'));
    },
    name,
  );
  const filtered = await poll(read).deepEqual(lines.filter((line) => line.node === name));
  assert.ok(filtered.length < 60);
  const [first] = filtered;
  await press(page, '.logs tbody .go');
  await until(page, (element) => element.frame !== element.status?.frames);
  await poll(() =>
    ask(page, (element) => ({ frame: element.frame, sentence: element.lab?.frame().sentence })),
  ).deepEqual({ frame: first?.frame, sentence: first?.sentence });
  // At full speed the page stays responsive, and the last lines appear in the end.
  await ask(page, (element) => element.seek(Number.MAX_SAFE_INTEGER));
  const hasYielded = await yieldsAtTop(page);
  assert.ok(hasYielded);
  const shownView = await textOf(page, '.event-tabs:not([hidden]) [aria-pressed="true"]');
  assert.equal(shownView, 'All steps', 'changing the speed keeps the view');
  await until(
    page,
    (element) =>
      element.shadowRoot?.querySelector('.logs tr.is-shown td')?.textContent === String(element.frame) ||
      element.shadowRoot?.querySelector('.logs caption')?.textContent?.includes(`of ${element.status?.frames}`),
  );
});

eachBrowser('a long message is truncated in the list and can be expanded, also on a phone', async ({ open }) => {
  const text = 'x'.repeat(190);
  const page = await open(LIVE, { width: 360, height: 740 });
  await pauseLed(page);
  await ask(
    page,
    async (element, words) => {
      await element.pause();
      await element.act(`send ${words} at ${element.lab?.frame().rows[1]?.name}`);
    },
    text,
  );
  await view(page, 'messages');
  const message = () => textOf(page, '.messages tr:has(.fold) .words');
  await poll(message).satisfies((words) => assert.ok(words.endsWith('x…') && words.length < 130, words));
  await press(page, '.messages .fold');
  await poll(message).match(new RegExp(text));
  await poll(() =>
    ask(page, (element) => element.shadowRoot?.querySelector('.messages .fold')?.getAttribute('aria-expanded')),
  ).equal('true');
  // While it is in flight, it fits in every part of the page.
  for (let at = 0; at < 8; at += 1) {
    const [overflow, story] = [await pageOverflow(page), await textOf(page, '.story')];
    assert.equal(overflow, 0, story);
    await runOn(page, 15);
  }
  // It stays unfolded when the message arrives.
  await runOn(page, 500);
  const arrived = await textOf(page, '.messages tr:has(.fold[aria-expanded="true"]) .words');
  assert.ok(arrived.includes(text), arrived);
});
