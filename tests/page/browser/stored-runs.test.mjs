// The links, saved runs, drafts and lesson progress of every release, in the real page.

import assert from 'node:assert/strict';
import { tablesOf } from '../../../xtask/release/frames.mjs';
import { joinInTab } from '../../../xtask/release/group.mjs';
import { progressShown } from '../../../xtask/release/progress.mjs';
import { releases as fixtures } from '../../../xtask/release/releases.mjs';
import { sampled } from '../../../xtask/test/tier.mjs';
import { assertShows, releases, shownBy } from '../../support/stored-runs.mjs';
import { openRunList } from '../../support/browser/drafts.mjs';
import { LIVE, PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, continueStored, drop, early, textsOf, until, untilHead } from '../../support/browser/lab.mjs';
import { slidesOf } from '../../support/browser/slides.mjs';
import { poll } from '../../support/poll.mjs';

/** The unit tests open all of them, without a browser. */
const isInSample = (_, index) => index % 12 === 0;

/** What the page says about the stored trace, as about any such file. */
const WITHOUT_STATUS =
  'This file does not say whether it is a counterexample: it has no known “status”. Apalache and “quint verify” write none.';

/** One stored branch has played on after its crash, past two lines of its script. Its replay says so again. */
const SKIPPED_LINES =
  'Skipped: Line 14: No timer of s1 is running, so there is no “no_leader”. Skipped: Line 19: crash s1: s1 is not running.';

/** 0.3.0 kept the fingerprint of an earlier frame when `addFrames` added a column, so this link has a wrong one. */
const STALE_FINGERPRINT = { '0.3.0/added-without-times': ['This run differs from the linked one from step 1 on.'] };

/** Ends a notice about a run that another version has stored. */
const VERSIONS = / It was made with version \S+; this is version \S+$/;

/** These tables keep their steps, and their author is told of the words that found them only by their letters. */
const LOOSE_WORDS = {
  'loose-when': ['leader becomes', 'a commit'],
  'loose-when-part-of-a-word': ['elect', 'vot b'],
};

/** A run is drawn with its notices before it is ready. Its cards then play it on, which can add others. */
const NOTING = {
  before: early(() => {
    document.addEventListener('lab-ready', ({ target }) => {
      const notices = [...target.shadowRoot.querySelectorAll('.notice span')];
      window.noticesAtOpening = notices.map(({ textContent }) => textContent.replace(/\s+/g, ' ').trim());
    });
  }),
};

async function assertOpens(page, fixture) {
  await until(page, (element) => element.lab && element.lab !== window.before);
  assertShows(await page.evaluate(`(${shownBy})(window.before = document.querySelector('#lab').lab)`), fixture);
  const notices = /\/trace(-itf)?$/.test(fixture.name) ? [WITHOUT_STATUS] : fixture.notices;
  const shown = await page.evaluate(() => window.noticesAtOpening);
  const abridged = shown.flatMap(
    (notice) => notice.match(/(?<=“)[^“”]+(?=” is not a phrase)/g) ?? [notice.replace(VERSIONS, '')],
  );
  assert.deepEqual(abridged, LOOSE_WORDS[fixture.name.split('/').at(-1)] ?? notices, fixture.name);
}

/** Chooses an entry of the library's “Open runs”. The list is rebuilt once the lessons have loaded. */
async function chooseRun(page, entry) {
  await page.locator('#scenario').click();
  await page.waitForSelector('#scenarios:not([aria-busy])');
  await page.locator('[data-section="runs"]').click();
  await page.locator(`#scenarios ${entry}`).click();
}

/** Opens a blank page in a profile that has what a release left in the browser. */
async function openWithStorage(open, { runs = {}, localStorage: settings }) {
  const page = await open('/tests/data/pages/blank.html', NOTING);
  await page.evaluate(
    async (entries, items) => {
      const { put } = await import('/tests/support/browser/run-database.js');
      await put(entries);
      Object.assign(localStorage, items);
    },
    runs,
    settings,
  );
  return page;
}

/** These builds have no format that 2f2802f5 lacks. */
const isSuperseded = ({ release }) => ['0.2.0', '2d1ef95b'].includes(release);

for (const { release, links, records } of sampled(releases, (one) => !isSuperseded(one))) {
  eachBrowser(`the links and downloaded runs of ${release} open as they were`, async ({ open }) => {
    const [first, ...others] = sampled(links, isInSample);
    const page = await open(PAGE + first.fragment, NOTING);
    await assertOpens(page, first);
    for (const link of others) {
      await page.evaluate((fragment) => void location.assign(fragment), link.fragment);
      await assertOpens(page, link);
    }
    for (const record of sampled(records, isInSample)) {
      await drop(page, record.text);
      await assertOpens(page, record);
    }
  });
}

// These open the same records as above, from the store.
for (const { release, records } of sampled(releases, (one) => ['10e1b73', '605524bd'].includes(one.release))) {
  eachBrowser(`a run that ${release} left in the browser is continued`, async ({ open, url }) => {
    const record = records.find(({ shows }) => shows.branches.length > 1);
    const page = await open('/tests/data/pages/blank.html', NOTING);
    await page.evaluate(async (text) => {
      const { put } = await import('/tests/support/browser/run-database.js');
      await put({ run: text });
      localStorage.setItem('consensus-lab.stored', 'yes');
    }, record.text);
    await page.goto(url + PAGE);
    await continueStored(page);
    await assertOpens(page, record);
    await untilHead(page);
    const isOfferHidden = await page.$eval('#kept', (offer) => offer.hidden);
    assert.equal(isOfferHidden, true);
  });

  eachBrowser(`the runs that ${release} had set aside are offered`, async ({ open, url }) => {
    const [aside, refused] = records.filter(({ name }) => /raft|watercraft/.test(name));
    const page = await open('/tests/data/pages/blank.html', NOTING);
    await page.evaluate(
      async (values) => {
        const { put } = await import('/tests/support/browser/run-database.js');
        await put(values);
        localStorage.setItem('consensus-lab.stored', 'yes');
      },
      { run: null, aside: aside.text, refused: { thing: refused.text, words: 'It was refused.' } },
    );
    await page.goto(url + PAGE);
    await untilHead(page);
    await page.evaluate(() => void (window.before = document.querySelector('#lab').lab));
    await poll(() => page.$eval('#kept-words', (words) => words.textContent)).equal('It was refused.');
    await page.locator('#kept-go-on').click();
    await assertOpens(page, refused);
    await chooseRun(page, '[data-id="stored aside"]');
    await assertOpens(page, aside);
  });
}

for (const release of fixtures().filter((one) => one.has('store.json'))) {
  eachBrowser(`the store of ${release.name} is continued, and lists its other run`, async ({ open, url }) => {
    const { shows, ...stored } = release.json('store.json');
    const [other, last] = shows.map((one) => ({ name: `${release.name}/store`, shows: one, notices: [] }));
    if (['b119abb5', '7db0c379', 'a918ec81', '0.3.0', '7689b741'].includes(release.name))
      last.notices = [SKIPPED_LINES];
    const page = await openWithStorage(open, stored);
    await page.goto(url + PAGE);
    await continueStored(page);
    await assertOpens(page, last);
    await untilHead(page);
    await chooseRun(page, '[data-id^="stored "]');
    await assertOpens(page, other);
  });

  eachBrowser(`a link of ${release.name} to a comparison shows both branches`, async ({ open }) => {
    const link = releases.find((one) => one.release === release.name).links.find((one) => one.comparison);
    assert.match(link.fragment, /^#v4\./);
    const page = await open(PAGE + link.fragment);
    await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.compare .contrasts'));
    await poll(() => textsOf(page, '.compare')).satisfies(([shown]) => {
      for (const side of [link.comparison.a, link.comparison.b])
        assert.ok(shown.includes(link.shows.branches[side].name), shown);
    });
  });
}

for (const release of fixtures().filter((one) => one.has('drafts.json'))) {
  eachBrowser(`the drafts of ${release.name} are listed, and open in their editors`, async ({ open, url }) => {
    const { drafts, ...stored } = release.json('drafts.json');
    const page = await openWithStorage(open, stored);
    await page.goto(url + LIVE);
    for (const { kind, name, text, from } of drafts) {
      await openRunList(page);
      await page.locator(`#scenarios [data-id^="draft "][data-words*="${name}"]`).click();
      const field = kind === 'protocol' ? '#plugin-source' : '#script';
      await poll(() => page.$eval(field, ({ value }) => value)).equal(text);
      if (kind !== 'protocol') continue;
      const running = () => ask(page, ({ lab }) => [lab.setup.core.js, lab.setup.core.from ?? null]);
      await poll(running).deepEqual([text, from ?? null]);
    }
  });
}

for (const release of fixtures().filter((one) => one.has('progress.json'))) {
  eachBrowser(`a reader goes on with the lesson progress of ${release.name}`, async ({ open, url }) => {
    const { contents, answered, attempt, ...stored } = release.json('progress.json');
    const page = await openWithStorage(open, stored);
    await page.goto(`${url}${PAGE}course.html`);
    await poll(() => page.evaluate(progressShown)).deepEqual(contents);

    await page.goto(url + PAGE);
    await continueStored(page);
    await assertOpens(page, { name: `${release.name}/attempt`, shows: attempt, notices: [] });
    await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.goal'));

    await page.evaluate((address) => void location.assign(address), answered.address);
    await poll(async () => (await slidesOf(page))?.verdict).match(new RegExp(RegExp.escape(answered.label)));
  });
}

for (const release of fixtures().filter((one) => one.has('frames.json'))) {
  eachBrowser(`the links of ${release.name} to a program’s frames show the same tables`, async ({ open }) => {
    const page = await open('/tests/data/pages/blank.html', NOTING);
    for (const { name, fragment, title, shows, tables } of release.json('frames.json')) {
      await page.evaluate((address) => void location.assign(address), PAGE + fragment);
      const id = `${release.name}/${name}`;
      await assertOpens(page, { name: id, shows, notices: STALE_FINGERPRINT[id] ?? [] });
      await poll(() => ask(page, tablesOf)).deepEqual(tables);
      if (title) await poll(() => textsOf(page, '.title')).deepEqual([title]);
    }
  });
}

/** Runs in a page: lays out databases as the released `indexedDbStore` did. */
async function fillDatabases(stores) {
  for (const { name, entries } of stores) {
    const opening = indexedDB.open(name, 1);
    opening.onupgradeneeded = () => {
      const list = opening.result.createObjectStore('entries', { autoIncrement: true });
      for (const entry of entries) list.add(entry);
    };
    await new Promise((resolve) => opening.addEventListener('success', resolve));
    opening.result.close();
  }
}

for (const release of fixtures().filter((one) => one.has('runtime'))) {
  eachBrowser(`a cluster continues from what ${release.name} left in IndexedDB`, async ({ open }) => {
    const page = await open('/tests/data/pages/blank.html');
    await page.evaluate(fillDatabases, release.json('runtime/raft.json').stores);
    const value = await page.evaluate(async ({ members }) => {
      const { indexedDbStore, startCluster } = await import('/pkg/runtime/index.js');
      const { insist } = await import('/tests/support/real-time.mjs');
      const cluster = await startCluster({ protocol: 'raft', members, store: indexedDbStore });
      return insist(() => cluster.request('b', 'read x'));
    }, release.json('runtime/raft.json'));
    assert.equal(value, '1');
  });
}

for (const release of fixtures().filter((one) => one.has('group.json'))) {
  eachBrowser.both(`a group continues from what the tabs of ${release.name} left in IndexedDB`, async ({ open }) => {
    const { id, stores, entries } = release.json('group.json').tabs;
    const page = await open('/tests/data/pages/blank.html');
    await page.evaluate(fillDatabases, stores);
    const first = await page.evaluateHandle(joinInTab, id);
    const atFirstJoin = await first.evaluate((group) => group.entries());
    assert.deepEqual(atFirstJoin, entries);
    const [[key], ...others] = entries;
    await first.evaluate((group, changed) => group.set(changed, 'new').then(group.leave), key);
    await page.reload();
    const second = await page.evaluateHandle(joinInTab, id);
    const atSecondJoin = await second.evaluate((group) => group.entries());
    assert.deepEqual(atSecondJoin, [[key, 'new'], ...others]);
  });
}
