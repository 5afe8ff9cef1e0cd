// External traces: dropped on the page, viewed and shared as links.

import assert from 'node:assert/strict';
import { toEmbed } from '../../../www/lab/text/tables.js';
import { LESSON_ONE, PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drop, oneTable, openTools, textOf, textsOf, until, untilToast } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/** Drops a sample trace on the page. @param {Page} page @param {string} name */
function sample(page, name) {
  return page.evaluate(async (file) => (await fetch(`/tests/data/traces/${file}`)).text(), name);
}

eachBrowser.short('a trace that is dropped on the page is a run that nobody can change', async ({ open }) => {
  const page = await open(LESSON_ONE);
  await drop(page, await sample(page, 'token-lock.itf.json'));
  await until(page, (element) => element.lab?.setup.module === 'trace');
  await poll(() => textOf(page, '.title')).equal('Trace of TokenLock.tla');
  await ask(page, async (element) => {
    await element.pause();
    await element.seek(1);
  });
  await poll(() => textOf(page, '.moment[aria-current] table')).match(/world.*free.*held/, 'it has cards');
  await oneTable(page);
  await until(page, (element) => element.shadowRoot?.querySelector('.pane-state .changed'));
  await poll(() => textOf(page, '.pane-state table')).match(/world.*free.*held/, 'old and new values are shown');
  for (const id of ['nodes-tool', 'seed-tool', 'protocol-tool'])
    await poll(() => page.$eval(`#${id}`, (tool) => /** @type {HTMLElement} */ (tool).hidden)).equal(true, id);
  await openTools(page);
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.properties[open]')?.checkVisibility());
  const pageTools = await page.$$eval('#editor, #checker', (all) => all.map((tool) => tool.checkVisibility()));
  assert.deepEqual(pageTools, [false, false]);
  const tools = await ask(page, ({ shadowRoot }) =>
    [...(shadowRoot?.querySelectorAll('.panel, .tool-tabs') ?? [])].map((panel) => panel.checkVisibility()),
  );
  assert.ok(tools.length > 0 && !tools.includes(true), 'no tool is offered');
  const refused = await ask(page, (element) => element.act('crash worker').catch((error) => error.message));
  assert.match(String(refused), /imported trace, so it is read-only/);
  await assertAccessible(page);
  const url = await ask(page, (element) => element.toURL());
  const other = await open(PAGE + new URL(url).hash);
  await until(other, (element) => element.lab?.setup.module === 'trace' && element.frame === 1);
});

eachBrowser('Raft’s invariants are checked on a log of etcd’s raft', async ({ open }) => {
  const page = await open(LESSON_ONE);
  const log = await sample(page, 'raft-election.ndjson');
  // Make the first follower of the second term also claim to be its leader.
  await drop(page, log.replace(/("nid":"1","state":{"term":2.*?)StateFollower/, '$1StateLeader'));
  await until(page, (element) => element.lab?.setup.module === 'trace');
  await ask(page, async (element) => {
    await element.pause();
    await element.seek({ marker: 'failure' });
  });
  await until(page, (element) => element.hasAttribute('failed'));
  await poll(() => textOf(page, '.moment.is-failing[aria-current]')).match(/Two leaders in term 2/);
  await oneTable(page);
  await poll(() => textOf(page, '.story')).match(/Two leaders in term 2: 1 at line \d+, and 3 at line 20\./);
  await poll(async () => [...new Set(await textsOf(page, '.pane-state .role'))].sort()).deepEqual([
    'follower',
    'leader',
  ]);
});

eachBrowser('an invalid file is reported with the error’s position, and the run is kept', async ({ open }) => {
  const page = await open(LESSON_ONE);
  await drop(page, '{"vars": ["x"],\n "states": [{"y": 1}]}');
  await poll(() => page.$eval('#diagnostic:not([hidden])', (said) => said.textContent)).equal(
    'Line 2, column 13: State 0 has no “x”, which “vars” names.',
  );
  const module = await ask(page, (element) => element.lab?.setup.module);
  assert.notEqual(module, 'trace');
});

eachBrowser('an embed snippet keeps a script that contains an end tag', async ({ open }) => {
  const page = await open(LESSON_ONE);
  const script = `${await sample(page, 'cases/script-embed.txt')}# </scr</scriptipt> <!-- <script> &lt;`;
  const moment = { table: '', sentence: '', title: '', link: '', source: '', scenario: '', script, frame: 1 };
  const snippet = toEmbed(moment).replace(/^.*\n/, '');
  const [title, text] = await page.evaluate(async (html) => {
    document.body.prepend(document.createRange().createContextualFragment(html));
    const element = /** @type {import('../../../www/lab/element.js').ConsensusLab} */ (document.body.firstElementChild);
    return [(await element.ready).setup.title, element.firstElementChild?.textContent];
  }, snippet);
  assert.deepEqual([title, text], ['A </script> in a title', script]);
});

eachBrowser('an untitled trace has its file’s name, steps for times, and no verdict', async ({ open }) => {
  const page = await open(LESSON_ONE);
  const looping = (await sample(page, 'cases/itf-two-change.itf.json')).replace('{', '{"loop": 0, ');
  await drop(page, looping, ['second.json', 'third.json']);
  await untilToast(page, /^Opened 3 files\./);
  const titles = await page.$$eval('consensus-lab', (all) => all.slice(0, 3).map(({ lab }) => lab.setup.title));
  assert.deepEqual(titles, ['dropped.txt', 'second.json', 'third.json']);
  await poll(() => textOf(page, '.title')).equal('dropped.txt');
  await poll(() => textOf(page, '.notices')).match(/repeats from state 0.*whether it is a counterexample/);
  await oneTable(page);
  await ask(page, (element) => element.seek(2));
  await until(page, (element) => element.shadowRoot?.querySelector('.pane-state .changed'));
  await poll(() => textOf(page, '.story')).match(/^Since step 1/);
  for (const part of ['.story', '.pane-state']) {
    const text = await textOf(page, part);
    assert.doesNotMatch(text, /\d\.\d\d s/, part);
  }
  await poll(() => textOf(page, '.outcome:not(.holds)')).match(/nothing to check/i);
});

eachBrowser('a file that is dropped while the lab is out of view opens', async ({ open }) => {
  const page = await open(LESSON_ONE);
  await until(page, (element) => element.hasAttribute('ready'));
  await page.evaluate(() => {
    document.body.style.paddingBottom = '900vh';
    scrollTo(0, 8 * innerHeight);
  });
  await drop(page, 'title Dropped\nprotocol raft\nnodes a b c\nrun 1s\n');
  await until(page, (element) => element.lab?.setup.title === 'Dropped');
});
