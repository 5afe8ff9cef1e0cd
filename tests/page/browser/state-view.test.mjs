// One table by itself, and the protocols' diagrams in the page.

import assert from 'node:assert/strict';
import { assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drawn, oneTable, textOf, textsOf, untilHead } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {typeof import('../../support/browser/state-view.js').stage} Stage */

/**
 * Runs a function in a blank page, with the fixture's `stage`.
 * @template T
 * @param {(path: string) => Promise<import('puppeteer-core').Page>} open
 * @param {(stage: Stage) => Promise<T>} work
 * @returns {Promise<T>}
 */
async function staged(open, work) {
  const page = await open('/tests/data/pages/blank.html');
  return /** @type {T} */ (
    await page.evaluate(`import('/tests/support/browser/state-view.js').then(({ stage }) => (${work})(stage))`)
  );
}

eachBrowser.main(
  'an overwrite and its violation are drawn at their index, and a crash changes no log',
  async ({ open }) => {
    const found = await staged(open, async (stage) => {
      const { draw, all, texts } = await stage('raft/fig-8');
      draw(123, 120, 'role,log', { caption: 'step 123' });
      const lefts = all('.sequence .slot:nth-child(3)').map((slot) => slot.getBoundingClientRect().left);
      const overwrite = [
        ...texts('caption'),
        ...texts('tbody tr:nth-child(2) .slot.changed'),
        ...texts('.slot.violated'),
      ];
      const parts = all('tbody tr:last-child td').map((td) => td.getAttribute('part'));
      draw(55, 54, 'role,log,commit');
      const crash = all('tr.crashed td').map((td) => td.className);
      return {
        overwrite,
        parts,
        isAligned: Math.max(...lefts) - Math.min(...lefts) < 0.5,
        crash,
        kept: texts('tr.crashed .entry.committed'),
      };
    });
    assert.deepEqual(found, {
      overwrite: [
        'step 123',
        '#2: x=3 of term 3, not known to be committed, overwrites x=2 of term 2.',
        '#2: x=3 of term 3, not known to be committed, should be x=2 of term 2.',
      ],
      parts: ['cell cell-failed', 'cell cell-failed'],
      isAligned: true,
      crash: ['kind-role changed', 'kind-sequence', 'kind-text lost'],
      kept: ['x=11'],
    });
  },
);

eachBrowser('cells say what changed, are updated in place, and send commands', async ({ open }) => {
  const found = await staged(open, async (stage) => {
    const { lab, draw, all, texts, sent } = await stage(
      'protocol raft\nnodes Ann Bob Cy\nspacing 0ms\nnetwork latency=10ms\nrules ladder paper\n' +
        'at 100ms force no_leader at Ann\nat 1s pause Bob\nat 1s partition Bob | Ann Cy\nrun 2s',
    );
    const named = 'role,term,voted_for,votes';
    const shown = lab.frameAt(100, 'all');
    draw(shown, shown - 1, named, { isInteractive: true, hasColumnMenu: true, different: { row: 1, column: 1 } });
    const candidate = texts('tbody tr:first-child > :not(.kind-timer)');
    const differs = texts('.differs');
    for (const button of [all('.node-name')[1], all('.more-columns button')[0]]) button?.click();
    const untouched = () => all('tbody tr:last-child td')[0]?.firstChild;
    const before = untouched();
    draw(shown, shown - 1, named, { aheadMs: 500 });
    const isKept = untouched() === before;
    const buttons = all('button').filter((one) => one.checkVisibility()).length;
    draw(lab.frameAt(120, 'all'), shown, named);
    const won = texts('tbody tr:first-child .kind-tally');
    draw(lab.status().frames, shown, named);
    return { candidate, differs, sent, isKept, buttons, won, rows: texts('tbody tr > :first-child') };
  });
  assert.deepEqual(found, {
    candidate: ['Ann', 'follower is now candidate', '0 is now 1', 'Ann', '1 of 3 voters, 2 needed. For: Ann.'],
    differs: ['0 (differs)'],
    sent: [{ do: 'node-menu', node: 1 }, { do: 'column-menu' }],
    isKept: true,
    buttons: 0,
    won: ['won'],
    rows: ['Ann', 'Cy', 'Bobpaused'],
  });
});

eachBrowser(
  'a long log shows its end and where a node has fallen behind, and a long list can be unfolded',
  async ({ open }) => {
    const found = await staged(open, async (stage) => {
      const writes = Array.from({ length: 30 }, (_, count) => `at ${1000 + 50 * count}ms write k${count}=1 to a`);
      const { lab, draw, all, texts } = await stage(
        `protocol raft\nnodes a b c\nspacing 0ms\nrules ladder paper\nat 0ms force no_leader at a\nat 900ms crash c\n${writes.join('\n')}\nrun 6s`,
        700,
      );
      const last = lab.status().frames;
      draw(last, last, 'log,store');
      const behind = texts('tr.crashed .sequence > .note');
      const heads = all('thead .slot').map((slot) => slot.textContent);
      const isWhole = () => texts('tbody .kind-text')[0]?.includes('k15=1');
      const unfolded = [isWhole()];
      all('.fold')[0]?.click();
      unfolded.push(isWhole());
      draw(last - 1, last - 1, 'log,store');
      return { end: heads.at(-1), behind, unfolded: [...unfolded, isWhole()] };
    });
    assert.deepEqual(found, { end: '#31', behind: ['ends at #1'], unfolded: [false, true, true] });
  },
);

eachBrowser('nothing overflows its cell, in a compact table, on a phone or on a laptop', async ({ open }) => {
  const found = await staged(open, async (stage) => {
    const crowd = `protocol raft\nnodes ${Array.from({ length: 9 }, (_, n) => `node${n + 1}`).join(' ')}\nspacing 0ms\nrun 9s`;
    const scripts = [
      'raft/fig-8',
      'itchain/story-first-block',
      'pocket/p-08-pieces',
      'watercraft/w-03-crossed-dials',
      crowd,
    ];
    const wrong = [];
    for (const script of scripts) {
      for (const width of [324, 362, 730]) {
        const { lab, draw, overflowing } = await stage(script, width);
        for (let at = 7; at <= Math.min(130, lab.status().frames); at += 9) {
          draw(at, at - 7, '', { isCompact: width === 324, isNarrow: width === 362 });
          // The font is measured after the first drawing.
          for (let frames = 0; at === 7 && frames < 3; frames += 1) await new Promise(requestAnimationFrame);
          wrong.push(...overflowing().map((text) => `${script.slice(0, 20)}, ${width} px, frame ${at}: ${text}`));
        }
      }
    }
    return wrong;
  });
  assert.deepEqual(found, []);
});

eachBrowser.slow('it-chain and the sockets have diagrams, and Raft does not load their code', async ({ open }) => {
  /** @param {string} scenario @param {number} frame */
  const at = async (scenario, frame) => {
    const page = await open(`/pkg/page/#${scenario}`, { width: 1440, height: 900 });
    await untilHead(page);
    await oneTable(page);
    await ask(
      page,
      async (element, wanted) => {
        await element.pause();
        await element.lab?.finish();
        await element.seek(wanted);
      },
      frame,
    );
    await drawn(page);
    return page;
  };
  const chain = await at('itchain/story-first-block', 106);
  await poll(() => textsOf(chain, '.diagram figcaption b')).deepEqual(['Bora’s chain', 'Phases of block 2']);
  await poll(() => textOf(chain, '.block.changed')).match(/^Block 2 .*alice 70, bob 30$/);
  await poll(() => textsOf(chain, '.phases .here td')).deepEqual(['ACD', 'B']);
  await assertAccessible(chain);

  const wire = await at('pocket/p-08-pieces', 16);
  await poll(async () => (await textsOf(wire, '.record .byte.read b')).join('')).equal('Hello');
  await poll(async () => (await textsOf(wire, '.pipe .byte b')).join('')).equal('␣World');
  await poll(async () => (await textsOf(wire, '.record .byte.awaited')).length).equal(6);
  await assertAccessible(wire);

  const tree = await at('pocket/p-30-09-nodes', Number.MAX_SAFE_INTEGER);
  await poll(async () => (await textsOf(tree, '.tree .reached')).length).equal(8);

  const raft = await at('raft/fig-8', 9);
  const loaded = await raft.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => name));
  assert.deepEqual(
    loaded.filter((name) => name.includes('diagrams')),
    [],
  );
  const diagrams = await textsOf(raft, '.diagram');
  assert.deepEqual(diagrams, []);
});
