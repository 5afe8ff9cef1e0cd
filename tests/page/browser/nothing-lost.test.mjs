// The page keeps what the user has typed or done: across a closed tab, a bad file and “Start again”.

import assert from 'node:assert/strict';
import { chooseListed, draftTexts, laterVisit, openRunList } from '../../support/browser/drafts.mjs';
import { LIVE, PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { offered, untilHealth, untilTable } from '../../support/browser/home.mjs';
import {
  ask,
  choose,
  continueStored,
  drop,
  early,
  openEditor,
  press,
  reload,
  resize,
  storedRuns,
  textsOf,
  until,
  untilHead,
  untilStoredRun,
  write,
} from '../../support/browser/lab.mjs';
import { dropFile, edit, untilProtocol, untilText } from '../../support/browser/plugin-editor.mjs';
import { toy } from '../../support/plugins.mjs';
import { poll } from '../../support/poll.mjs';

const MINE = 'title An hour of work\nprotocol raft\nnodes a b c\n';
const textIn = (page, selector) => page.$eval(selector, ({ value }) => value);

/** Whether the page would ask before it is left. */
const asksBeforeLeaving = (page) =>
  page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })));

/** Crashes a node of the home cluster. */
async function changedHome(open) {
  const page = await open(`${PAGE}#home/watercraft`);
  await untilHealth(page, 'working');
  await page.click(await offered(page, 0));
  await untilTable(page, 'Fault: crash');
  return page;
}

eachBrowser.main('a typed script outlasts a reload, other typing and its tab', async ({ open, url }) => {
  const page = await open(PAGE);
  await openEditor(page);
  await write(page, MINE);
  await reload(page);
  await page.waitForSelector('#editor:not([hidden])');
  await poll(() => textIn(page, '#script')).equal(MINE);
  const other = 'protocol watercraft\n';
  await write(page, other);
  const isAsked = await asksBeforeLeaving(page);
  assert.equal(isAsked, false);

  const later = await laterVisit(page, `${url}${PAGE}#raft/1-first-steps`);
  await poll(() => draftTexts(later)).deepEqual([other, MINE]);
  await chooseListed(later, 'Script “An hour of work”');
  await later.waitForSelector('#editor:not([hidden])');
  await poll(() => textIn(later, '#script')).equal(MINE);
  await openRunList(later);
  await assertAccessible(later, '#scenarios');
  await later.locator('#scenarios [data-words^="Script “An hour"] .discard').click();
  await poll(() => draftTexts(later)).deepEqual([other]);
});

eachBrowser('every protocol outlasts the template and files that do not load', async ({ open, url }) => {
  const page = await open();
  await choose(page, 'New protocol');
  await untilProtocol(page, 'mine');
  const template = await textIn(page, '#plugin-source');
  const [first, second] = ['// first\n', '// second\n'].map((line) => line + template);
  for (const text of [first, second]) {
    await edit(page, text);
    await page.locator('#plugin-template').click();
    await poll(() => textIn(page, '#plugin-source')).equal(template);
  }
  await poll(() => draftTexts(page)).deepEqual([template, second, first]);
  await page.locator('#plugin-restore').click();
  await poll(() => ask(page, ({ lab }) => lab.setup.core.js)).equal(second);

  for (const [name, text, cause] of [
    ['cut.js', toy('').slice(0, -9), /^cut\.js was not opened\. .*line \d+: SyntaxError/],
    ['other.js', 'export const answer = 42;', /^other\.js was not opened\./],
    ['empty.js', '', /^empty\.js: The file is empty\.$/],
    ['empty.txt', '\n', /^empty\.txt: The file is empty\.$/],
  ]) {
    await dropFile(page, name, text);
    await untilText(page, '#diagnostic:not([hidden])', cause);
  }
  await drop(page, '}', ['a.js', 'b.js']);
  await untilText(page, '#diagnostic:not([hidden])', /b\.js was not opened.*a\.js was not opened/);
  const kept = [await textIn(page, '#plugin-source'), await ask(page, ({ lab }) => lab.setup.core.js)];
  assert.deepEqual(kept, [second, second]);
  await poll(() => draftTexts(page)).deepEqual([second, template, first]);

  const later = await laterVisit(page, url + LIVE);
  await openRunList(later);
  await later.locator('#scenarios [data-id^="draft "]:last-child').click();
  await poll(() => ask(later, ({ lab }) => lab.setup.core?.js)).equal(first);
});

eachBrowser('the protocol that version 0.2.4 has stored is still the user’s', async ({ open, url }) => {
  const page = await open('/tests/data/pages/blank.html');
  await page.evaluate((js) => localStorage.setItem('consensus-lab.plugin', js), toy(''));
  await page.goto(url + LIVE);
  await choose(page, 'New protocol');
  await untilProtocol(page, 'toy');
});

eachBrowser('a reworded story is there again after Esc, and on a later visit', async ({ open, url }) => {
  const field = '.embed [name="script"]';
  const openDialog = async (tab) => {
    await untilHead(tab);
    await tab.locator('#share-more').click();
    await tab.locator('#share-menu ::-p-text(Embed)').click();
    await poll(() => textIn(tab, '.embed textarea[readonly]')).ok();
    return textIn(tab, field);
  };
  const page = await open(`${PAGE}#raft/story-failover`);
  const generated = await openDialog(page);
  await page.focus(field);
  await page.keyboard.type('# My words');
  const mine = await textIn(page, field);
  await page.keyboard.press('Escape');
  await page.waitForSelector('.embed', { hidden: true });
  const again = await openDialog(page);
  assert.deepEqual([again, again.includes('# My words')], [mine, true]);
  await page.locator('.embed ::-p-text(Use the generated words)').click();
  await poll(() => textIn(page, field)).equal(generated);

  const later = await laterVisit(page, url + LIVE);
  await chooseListed(later, 'Story “');
  await poll(() => textIn(later, '#script')).equal(mine);
});

eachBrowser('“Start again” can be undone, on the home screen and in a story', async ({ open }) => {
  const startAgainAndUndo = async (page, button) => {
    await ask(page, ({ lab }) => void (window.mine = lab));
    await page.locator(button).click();
    await until(page, ({ lab }) => lab && lab !== window.mine);
    await page.locator('#undo-again').click();
    await until(page, ({ lab }) => lab === window.mine);
    await page.waitForSelector('#undo-again', { hidden: true });
  };
  const page = await changedHome(open);
  await startAgainAndUndo(page, '#home-again');
  await page.waitForSelector(':root[data-home] #lab[data-home]');
  await page.locator('#home-again').click();
  await untilStoredRun(page, (text) => text.includes('crash A'));
  await reload(page);
  await continueStored(page);
  await poll(() => ask(page, ({ script }) => script)).match(/crash A/);

  const story = await open(`${PAGE}#raft/story-failover`);
  await story.click(await offered(story, 2));
  await untilTable(story, 'Fault: partition');
  // A run that has just been changed still has the story's address.
  await story.evaluate(() => {
    const keepAddress = () => history.replaceState(history.state, '', '#raft/story-failover');
    document.addEventListener('click', keepAddress, { capture: true, once: true });
  });
  await startAgainAndUndo(story, '#story-other::-p-text(Start again)');
});

eachBrowser('a home cluster outlasts its tab, and its deleted branch stays deleted', async ({ open, url }) => {
  const page = await changedHome(open);
  await ask(page, async (element) => {
    await element.pause();
    for (const name of ['B', 'C']) {
      await element.show(0);
      await element.seek('50%');
      await element.act(`crash ${name}`);
    }
  });
  await press(page, '.lane [aria-label^="Delete “crash B"]');
  const lanes = async (tab) => (await textsOf(tab, '.lane-name')).map((name) => name.split(',')[0]);
  await poll(() => lanes(page)).deepEqual(['main', 'crash C']);
  for (let count = 0; count < 2; count += 1) {
    await reload(page);
    await poll(() => lanes(page)).deepEqual(['main', 'crash C']);
  }
  const later = await laterVisit(page, url + PAGE);
  await later.waitForSelector('#home-continue:not([hidden])');
  const stored = await storedRuns(later);
  assert.equal(stored.length, 1, 'a reload makes no copy');
  await continueStored(later);
  await poll(() => lanes(later)).deepEqual(['main', 'crash C']);
});

eachBrowser('deleting or renaming a branch is stored at once', async ({ open }) => {
  const page = await open(`${PAGE}#raft/fig-8`);
  await ask(page, async (element) => {
    await element.seek(30);
    await element.act(`crash ${element.lab.frame().rows[1].name}`);
    await element.pause();
    await element.show(0, 10);
  });
  await untilStoredRun(page, (text) => text.includes('"branch":0,"frame":10,"columns"'));
  await press(page, '.lane [aria-label^="Rename"]');
  await page.keyboard.type('trunk\n');
  await untilStoredRun(page, (text) => text.includes('"name":"trunk"'));
  await press(page, '.lane [aria-label^="Delete"]');
  await untilStoredRun(page, (text) => text.includes('"removed":[1]'));
});

eachBrowser('an action after 100,000 steps outlasts a reload', async ({ open }) => {
  const page = await open();
  await ask(page, async (element) => {
    await Object.assign(element, { engine: 'in-page', script: 'protocol raft\nnodes a b c\n' }).ready;
    await element.pause();
    await element.lab.advance({ untilMs: Number.MAX_SAFE_INTEGER, eventsMax: 100_500 });
    await element.seek(Number.MAX_SAFE_INTEGER);
    await element.act('crash c');
  });
  await untilStoredRun(page, (text) => text.includes('crash c'));
  await reload(page);
  await poll(() => ask(page, ({ script, frame }) => [/crash c/.test(script), frame > 100_000])).deepEqual([true, true]);
});

eachBrowser('the page asks before it is left with work that the browser has refused', async ({ open }) => {
  const before = early(() => {
    for (const [{ prototype }, name] of [
      [Storage, 'setItem'],
      [IDBObjectStore, 'put'],
    ])
      prototype[name] = () => {
        throw new DOMException('full', 'QuotaExceededError');
      };
  });
  const acted = await open(LIVE, { before });
  await acted.waitForSelector('#warning:not([hidden])');
  await poll(() => asksBeforeLeaving(acted)).equal(false);
  await ask(acted, (element) => element.act(`crash ${element.lab.frame().rows[0].name}`));
  await poll(() => asksBeforeLeaving(acted)).equal(true);

  const typed = await open(LIVE, { before });
  await openEditor(typed);
  await write(typed, MINE);
  await poll(() => asksBeforeLeaving(typed)).equal(true);
});

eachBrowser('the button that continues a stored run is in view, above the live cards', async ({ open, url }) => {
  const page = await changedHome(open);
  const later = await laterVisit(page, url + PAGE);
  await untilHealth(later, 'working');
  const button = await later.waitForSelector('#home-continue:not([hidden])');
  for (const size of [
    { width: 1366, height: 768 },
    { width: 800, height: 600 },
    { width: 390, height: 700 },
  ]) {
    await resize(later, size);
    const { x, y, width, height } = await button.boundingBox();
    const cardTop = await ask(later, ({ shadowRoot }) => shadowRoot.querySelector('.card').getBoundingClientRect().top);
    assert.ok(x >= 0 && x + width <= size.width && y >= 0 && y + height <= cardTop, `at ${size.width} px`);
  }
});
