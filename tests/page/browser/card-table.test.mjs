// The table of a card, as it is seen and as it is read out.

import assert from 'node:assert/strict';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, resize, textOf, textsOf, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

eachBrowser('a card shows both sides of a partition, and where their logs differ', async ({ open }) => {
  const page = await open('/tests/data/pages/blank.html', { width: 340, height: 800 });
  const script = [
    'protocol raft\nnodes A B C D E\nspacing 0ms\nparams heartbeat=500ms no_leader=20s\nrules ladder paper',
    'at 1s force no_leader at B\nat 2s partition B D | A C E\nat 2100ms write x=0 to B\nat 2200ms force no_leader at C',
    ...[1, 2, 3, 4, 5, 6, 7].map((value) => `at ${2 + value}s write x=${value} to C`),
    'run 10s\ntable End\nwhen commit A is 9\ncolumns role term log',
  ].join('\n');
  await page.evaluate(async (text) => {
    await import('/pkg/element.js');
    document.body.append(Object.assign(document.createElement('consensus-lab'), { script: text }));
  }, script);
  await poll(() => textsOf(page, '.moment .node-name')).deepEqual(['A', 'C', 'E', 'B', 'D']);
  await poll(() => textsOf(page, '.moment .starts-side .node-name')).deepEqual(['B']);
  await poll(() => textOf(page, '.moment table caption')).match(/partitioned: A, C, E \| B, D$/);
  await poll(() => textsOf(page, '.moment .entry small')).deepEqual(['2', '2', '2', '1', '1']);
  const spoken = () =>
    ask(page, ({ shadowRoot }) =>
      [...shadowRoot.querySelectorAll('.starts-side .slot[role]')].map((slot) => slot.ariaLabel),
    );
  await poll(spoken).satisfies((labels) =>
    assert.equal(labels.at(-1), '#2: x=0 of term 1, not known to be committed.'),
  );
  await until(page, ({ shadowRoot }) => {
    const all = (selector) => [...shadowRoot.querySelectorAll(selector)];
    const lefts = all('.entry:has(small)').map((entry) => entry.getBoundingClientRect().left);
    const isWhole = all('.moment-table, .entry b').every((part) => part.scrollWidth <= part.clientWidth);
    return new Set(lefts).size === 1 && isWhole;
  });
  await assertAccessible(page, 'consensus-lab');
});

eachBrowser('home has three tables beside the live card on a laptop, and two beside a drawer', async ({ open }) => {
  const page = await open(PAGE, { width: 1366, height: 768 });
  const beside = () =>
    ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.strip-live')?.style.getPropertyValue('--beside'));
  await poll(beside).equal('3');
  await resize(page, { width: 1026, height: 768 });
  await poll(beside).equal('2');
});
