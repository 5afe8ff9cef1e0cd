// Tools for teachers and engineers: search, ladders, link settings and exports.

import assert from 'node:assert/strict';
import { readLink } from '../../../www/lab/run/saved/link.js';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  chooseRequest,
  drawn,
  oneTable,
  openExports,
  press,
  pressDuring,
  runOn,
  settle,
  textOf,
  textsOf,
  tool,
  unfold,
  until,
  untilHead,
  untilInShadow,
  view,
} from '../../support/browser/lab.mjs';
import { untilCards } from '../../support/browser/slides.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

/** Opens a scenario, played to its end and shown at a frame. @param {Page} page @param {number} frame */
async function standAt(page, frame) {
  await untilHead(page);
  await ask(
    page,
    async (element, at) => {
      await element.pause();
      await element.lab?.finish();
      await element.seek(at);
    },
    frame,
  );
}

eachBrowser('a condition becomes a column with each node’s previous and current value', async ({ open }) => {
  const page = await open(`${PAGE}#raft/story-first-minute`);
  await untilHead(page);
  await oneTable(page);
  await press(page, '.more-columns button');
  await press(page, '.own-column input');
  await page.keyboard.type('rol is leader');
  await page.keyboard.press('Enter');
  await poll(() => textOf(page, '#column-error')).match(/Did you mean “role”\?$/);
  await assertAccessible(page);
  await ask(page, (element) => {
    const field = element.shadowRoot?.querySelector('.own-column input');
    /** @type {HTMLInputElement} */ (field).value = 'role is leader';
  });
  await page.keyboard.press('Enter');
  const firstColumn = () => textOf(page, '.pane-state thead th:nth-child(2)');
  await poll(firstColumn).equal('role is leader');
  await page.keyboard.press('Escape');
  const answers = () => textsOf(page, '.pane-state tbody td:nth-child(2)');
  // Aïcha becomes leader with one frame, Noé with the other.
  await ask(page, (element) => element.seek(12));
  await poll(answers).deepEqual(['✗ → is now ✓', '✗', '✗', '✗', '✗']);
  await ask(page, (element) => element.seek(66));
  // A crashed node matches no condition.
  await poll(answers).deepEqual(['(lost)', '✗', '✗', '✗ → is now ✓', '✗']);
  await ask(page, (element) => element.seek(12));
  await poll(answers).deepEqual(['✗ → is now ✓', '✗', '✗', '✗', '✗']);
  await press(page, '.more-columns button');
  await press(page, '.own-columns li button');
  await poll(firstColumn).notEqual('role is leader');
});

eachBrowser('any expectation can be searched for, run to, and paused at', async ({ open }) => {
  const page = await open(`${PAGE}#raft/story-first-minute`);
  await oneTable(page);
  await standAt(page, 0);
  await page.keyboard.press('/');
  await until(page, (element) => element.shadowRoot?.querySelector('.find:popover-open'));
  await page.keyboard.type('role some is leader');
  await until(page, (element) => element.shadowRoot?.querySelector('.find-words')?.textContent === '2 matches');
  await until(page, (element) => element.shadowRoot?.querySelectorAll('.hit-line').length === 2);
  await page.keyboard.press('Enter');
  await until(page, (element) => element.status?.timeMs === 2000);
  await press(page, '.find-row .quiet:not([aria-label])');
  await until(page, (element) => element.status?.timeMs === 14_613);
  await until(page, (element) => element.shadowRoot?.querySelector('.notice')?.textContent?.startsWith('Found at'));
  await assertAccessible(page);
  // A second press stops the running search.
  await ask(page, ({ shadowRoot }) => {
    const run = /** @type {HTMLElement} */ (shadowRoot?.querySelector('.find-row .quiet:not([aria-label])'));
    run.click();
    run.click();
  });
  await until(page, (element) => element.shadowRoot?.querySelector('.notice')?.textContent === 'Stopped.');
  // A run that is not yet recorded, such as a branch from the start, also stops at the match.
  await ask(page, async (element) => {
    await element.seek(0);
    await element.act('network latency=500ms');
  });
  // The box may be ticked before there is a query.
  const field = await page.waitForSelector('consensus-lab >>> .find input[type="search"]', { visible: true });
  await field?.click({ count: 3 });
  await page.keyboard.press('Backspace');
  await until(page, (element) => element.shadowRoot?.querySelector('.find-words')?.textContent === '');
  await press(page, '.find input[type="checkbox"]');
  await field?.type('store some has x=1');
  // Playing immediately uses the query currently in the field.
  await ask(page, async (element) => {
    element.setAttribute('speed', 'top');
    await element.play();
  });
  await until(page, (element) => element.paused && element.status?.timeMs === 6000);
  // The View menu has the most common options.
  await press(page, '.find input[type="checkbox"]');
  await press(page, '.view-button');
  await press(page, '.view-menu [name="leader"]');
  await assertAccessible(page);
  await page.keyboard.press('Escape');
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.view-button.is-set'));
  await ask(page, (element) => element.play());
  await until(page, (element) => element.paused);
  // `paused` turns true before the last frame is drawn.
  await settle(page);
  await poll(() => textOf(page, '.story .sentence')).match(/becomes leader of term 2/);
});

eachBrowser('client responses are listed in order, with the non-linearizable one and its cause', async ({ open }) => {
  const page = await open(`${PAGE}#raft/f-read-index`);
  await standAt(page, 1);
  await view(page, 'clients');
  await poll(() => textsOf(page, '.call b')).deepEqual(['1', '2']);
  await poll(() => textsOf(page, '.call.misfit')).deepEqual(['read x → 1, which no order explains']);
  // The explanation may move the list, and a further step replaces its buttons.
  await until(page, (element) => element.shadowRoot?.querySelector('.call.conflict'));
  await pressDuring(page, '.client-fault-list button', async () => {
    await ask(page, (element) => element.seek(element.status.frames).then(() => element.act('merge')));
    await drawn(page);
  });
  // The new step is the last one, and the button leads to an earlier fault.
  await until(page, ({ lab, status }) => status.frame < status.frames && lab.frame().mark === 'fault');
});

eachBrowser('playback follows messages beside the picture, and on request in Over time', async ({ open }) => {
  const page = await open(`${PAGE}#raft/story-first-minute`);
  const untilSpeed = async (/** @type {string} */ words) => {
    await press(page, '.view-button');
    await poll(() => textOf(page, '.view-menu:popover-open .speed :checked')).equal(words);
    await page.keyboard.press('Escape');
  };
  await oneTable(page);
  await standAt(page, 6);
  await untilSpeed('follow messages');
  await poll(() => textOf(page, '.pane-picture .cluster-flights')).equal('4 × RequestVote');
  await view(page, 'over-time');
  await untilSpeed('1×');
  await page.keyboard.press('s');
  await untilSpeed('follow messages');
});

eachBrowser('a large cluster starts at once and runs in the page', async ({ open }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`);
  await page.waitForSelector('#nodes:not([disabled])');
  await page.$eval('input#nodes', (field) => {
    field.value = '101';
    field.dispatchEvent(new Event('change'));
  });
  await until(page, (element) => element.shadowRoot?.querySelectorAll('.state tbody tr').length === 101);
  await poll(() => ask(page, (element) => element.lab?.engine)).equal('in-page');
});

eachBrowser('the next step of a ladder replays the same inputs', async ({ open }) => {
  const page = await open(`${PAGE}#raft/a-s12-late-node-wins`);
  await standAt(page, 20);
  await tool(page, 'rules');
  await poll(() => textOf(page, '.ladder-next')).equal('Next rule set: “No vote for a candidate with a shorter log”');
  await press(page, '.ladder-next');
  await until(
    page,
    (element) => element.branch === 1 && /First difference/.test(element.shadowRoot?.textContent ?? ''),
  );
  await poll(async () => (await textsOf(page, '.rung')).slice(4, 6)).deepEqual(['A5, fails', 'A6, passes']);
});

eachBrowser('each direction of a link has its own latency and loss', async ({ open }) => {
  const page = await open(`${PAGE}#raft/story-first-minute`);
  await standAt(page, 39);
  await tool(page, 'faults');
  await unfold(page, '.panel-delays');
  await unfold(page, '.panel-links');
  await until(page, (element) => element.shadowRoot?.querySelector('[data-way="Aïcha -> Jean"]'));
  await press(page, '[data-way="Aïcha -> Jean"]');
  await until(page, ({ shadowRoot }) => shadowRoot?.querySelector('.link-form')?.checkVisibility());
  await ask(page, (element) => {
    const form = /** @type {HTMLFormElement} */ (element.shadowRoot?.querySelector('.link-form'));
    /** @type {HTMLInputElement} */ (form.elements.namedItem('latency')).value = '2s';
    /** @type {HTMLInputElement} */ (form.elements.namedItem('loss')).value = '10%';
    form.requestSubmit();
  });
  await poll(() => textOf(page, '.way.own')).equal('2s 10%');
  const wayBack = await textOf(page, '[data-way="Jean -> Aïcha"]');
  assert.equal(wayBack, '500ms');
});

eachBrowser.slow('a snippet shows the same cells before and after scripts', async ({ open }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`);
  await oneTable(page);
  await standAt(page, 13);
  await page.evaluate(() => {
    /** @type {string[]} */
    const copied = [];
    Object.assign(window, { copied });
    // Not every browser lets a test read its clipboard.
    Object.defineProperty(navigator, 'clipboard', {
      value: { writeText: async (/** @type {string} */ text) => copied.push(text) },
    });
  });
  await page.locator('#share-more').click();
  await page.waitForSelector('#share-menu button');
  await assertAccessible(page);
  await page.locator('#share-menu button:nth-of-type(2)').click();
  const chooseFrames = async (/** @type {string} */ frames) => {
    await page.locator('.embed input').fill(frames);
    await page.keyboard.press('Tab');
  };
  await page.waitForSelector('.embed consensus-lab[frame="13"]');
  const [frame = '', sentence = ''] = await page.$eval('.embed [name="frame"] :nth-child(2)', ({ textContent }) =>
    (/^Step (\d+): (.*)/.exec(textContent ?? '') ?? []).slice(1),
  );
  await page.select('.embed [name="frame"]', frame);
  await page.waitForSelector(`.embed consensus-lab[frame="${frame}"]`);
  const earlier = await poll(() => page.$eval('.embed textarea[readonly]', ({ value }) => value)).satisfies((text) =>
    assert.ok(Number(frame) < 13 && text.includes(` frame="${frame}"`) && text.includes(sentence), text),
  );
  const linked = await readLink(/#v2[^"]*/.exec(earlier)?.[0] ?? '');
  assert.equal(linked && 'kept' in linked && linked.kept.frame, Number(frame));
  await chooseFrames('9,9999');
  await page.waitForSelector('.embed .main-button:disabled');
  await chooseFrames('11, 13');
  await page.select('.embed [name="theme"]', 'dark');
  await page.waitForSelector('.embed consensus-lab[ready][theme="dark"][frames="11,13"]');
  await assertAccessible(page, '.embed');
  await page.locator('.embed .main-button').click();
  await page.waitForFunction(() => /** @type {any} */ (window).copied.length === 1);
  const snippet = await page.evaluate(() => /** @type {string} */ (/** @type {any} */ (window).copied[0]));
  assert.match(
    snippet,
    /<consensus-lab scenario="raft\/r-vote-once" controls="mini" frames="11,13" theme="dark" lab-page="http[^"#]*\/pkg\/page\/">/,
  );
  await page.keyboard.press('Escape');
  await page.waitForFunction(() => document.querySelector('.embed') === null);
  await settle(page);
  const position = await ask(page, (element) => element.frame);
  assert.equal(position, 13, 'the position is unchanged');
  const other = await open('/tests/data/pages/blank.html');
  const before = await other.evaluate((text) => {
    const parsed = new DOMParser().parseFromString(text, 'text/html');
    const cells = [...parsed.querySelectorAll('tr')].map((row) => [...row.children].map((cell) => cell.textContent));
    const element = /** @type {Element} */ (parsed.querySelector('consensus-lab'));
    document.body.append(document.importNode(element, true));
    const script = document.createElement('script');
    Object.assign(script, { type: 'module', src: parsed.querySelector('script')?.src });
    document.body.append(script);
    return cells;
  }, snippet);
  await until(other, (element) => element.shadowRoot?.querySelectorAll('.state tbody tr').length === 3);
  const after = await ask(other, (element) =>
    element.lab?.frame().rows.map((row) => row.cells.map((cell) => cell.text)),
  );
  for (const [index, [, ...cells]] of before.slice(1).entries())
    for (const cell of cells) assert.ok(after?.[index]?.includes(cell ?? ''), `${cell}`);
  // Its link opens the lab, including later actions.
  const moment = await ask(other, async (element) => {
    window.open = (url) => Object.assign(window, { opened: url });
    await element.act('crash Aïcha');
    return [element.frame, element.lab.fingerprint(1, element.frame), element.status?.branches[1]?.name];
  });
  await press(other, '.lab-link');
  await until(other, () => 'opened' in window);
  const [address, fragment = ''] = (await other.evaluate(() => `${/** @type {any} */ (window).opened}`)).split('#');
  const reading = await readLink(fragment);
  assert.ok(reading && 'kept' in reading && address?.endsWith(PAGE), address);
  assert.deepEqual([reading.kept.frame, reading.kept.fingerprint, reading.kept.seen.branch], moment);
});

eachBrowser('random faults find a violation, which is shrunk to a few faults', async ({ open }) => {
  const page = await open(`${PAGE}#raft/story-first-minute`);
  await standAt(page, 20);
  await ask(page, (element) => element.act('rule vote_once off'));
  await tool(page, 'faults');
  await unfold(page, '.panel-random-faults');
  await until(page, (element) => element.shadowRoot?.querySelector('.panel-random-faults form'));
  await assertAccessible(page);
  const go = async (/** @type {string} */ words) => {
    // The panel ignores its buttons until the previous task has ended.
    const button = await untilInShadow(
      page,
      `consensus-lab >>> .panel-random-faults button:not([hidden], [aria-disabled])::-p-text(${words})`,
    );
    await button.evaluate((one) => one.click());
  };
  const result = () => textOf(page, '.panel-random-faults [role="status"]');
  await go('Find a failing seed');
  await poll(result).match(/^✕ Violated after/);
  // The cards have run the branch without the rule to its end, so the faults begin another.
  await poll(() => ask(page, ({ branch, status }) => [branch, status.branches.map(({ parent }) => parent)])).deepEqual(
    [2, [null, 0, 1]],
    'the earlier runs are kept as branches',
  );
  await go('Minimise');
  await poll(result).match(/Each is needed\.$/);
  await assertAccessible(page);
  await go('Open the minimal run');
  await poll(() => ask(page, ({ lab }) => lab.setup.title)).match(/violated by/);
  await settle(page);
  const { outcome } = await ask(page, (element) => element.lab?.finish());
  assert.equal(outcome.status, 'broken');
});

eachBrowser.slow('the cards are exported as offline slides with the keys of Present', async ({ open }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`);
  await standAt(page, 13);
  await page.evaluate(() => {
    // Capture downloads for the test.
    const make = URL.createObjectURL.bind(URL);
    URL.createObjectURL = (blob) => {
      Object.assign(window, { saved: /** @type {Blob} */ (blob).text() });
      return make(blob);
    };
  });
  const inMenu = async (/** @type {string} */ words) => {
    const labels = () => page.$$eval('#share-menu button', (all) => all.map((one) => one.textContent));
    await poll(labels).satisfies((all) =>
      assert.ok(
        all.some((label) => label.startsWith(words)),
        words,
      ),
    );
    await page.$$eval(
      '#share-menu button',
      (all, text) => all.find((one) => one.textContent?.startsWith(text))?.click(),
      words,
    );
  };
  await openExports(page);
  await inMenu('Slides');
  await page.waitForFunction(() => 'saved' in window);
  const text = await page.evaluate(() => /** @type {Promise<string>} */ (/** @type {any} */ (window).saved));
  await settle(page);
  const position = await ask(page, (element) => element.frame);
  assert.equal(position, 13, 'the position is unchanged');
  assert.doesNotMatch(text, /\ssrc=|@import|url\(|fetch\(/, 'nothing is fetched');
  await openExports(page);
  await page.locator('#share-menu ::-p-text(PNG)').click();
  await until(page, async () => /^.PNG/.test(await /** @type {any} */ (window).saved));
  const exported = async (/** @type {string} */ part) => {
    await page.evaluate(() => {
      const writeText = async (/** @type {string} */ saved) => Object.assign(window, { saved });
      Object.defineProperty(navigator, 'clipboard', { value: { writeText }, configurable: true });
      Object.assign(window, { saved: null });
    });
    await openExports(page);
    await page.locator(`#share-menu:popover-open ${part}`).click();
    await until(page, () => /** @type {any} */ (window).saved);
    return page.evaluate(() => /** @type {string} */ (/** @type {any} */ (window).saved));
  };
  const markdown = await exported('::-p-text(Markdown table)');
  assert.match(markdown, /\| Node \| Role \|.*\| Michel \| ✗ ◑ candidate → \*\*♛ leader\*\* \|.*\(http.*#v5\./s);
  const csv = await exported('::-p-text(CSV)');
  assert.match(csv, /^frame,time_ms,what happened,node,status,role,.*,Michel,running,♛ leader,/s);
  for (const drawing of ['picture', 'space-time diagram', 'Save the tables']) {
    const svg = await exported(`[aria-label$="${drawing}"] button`);
    assert.match(svg, /^<svg.*<title>.*>Jean-Pierre</s, drawing);
  }
  const history = await page.evaluate(async () => {
    const svg = new DOMParser().parseFromString(await /** @type {any} */ (window).saved, 'image/svg+xml');
    return [...svg.querySelectorAll('text')].map((one) => one.textContent).join('|');
  });
  assert.match(history, /\|✗ Property violated\|.*\|Jean-Pierre\|.*#raft\/r-vote-once$/);

  const slides = await open('/tests/data/pages/blank.html');
  await slides.setContent(text);
  await untilCards(slides, 1, '#1.1');
  await slides.keyboard.press('PageDown');
  await untilCards(slides, 2, '#1.2');
  await slides.keyboard.press('End');
  await untilInShadow(slides, 'main >>> .is-failing:not([data-cover])');
  await slides.evaluate(() => location.assign('#1.2'));
  await untilCards(slides, 2, '#1.2');
  await poll(() => slides.$eval('main >>> .slides-actions a', ({ href }) => href)).match(/#v5\./);
  await assertAccessible(slides);
});

eachBrowser(
  'a wide table is printed in landscape, and the Share menu starts a presentation',
  async ({ open, browserName }) => {
    const page = await open(`${PAGE}#raft/story-first-minute`);
    await oneTable(page);
    await standAt(page, 13);
    // Only Chromium can emulate print media.
    for (const columns of browserName === 'chromium' ? ['role,term', 'role,term,log,commit,leader,votes,store'] : []) {
      await ask(page, (element, words) => element.setAttribute('columns', words), columns);
      await settle(page);
      await drawn(page);
      const pdf = Buffer.from(await page.pdf({ preferCSSPageSize: true })).toString('latin1');
      const [, width, height] = /\/MediaBox \[0 0 ([\d.]+) ([\d.]+)/.exec(pdf) ?? [];
      assert.equal(Number(width) > Number(height), columns !== 'role,term', `${width} × ${height}`);
    }
    await page.locator('#share-more').click();
    await page.locator('#share-menu ::-p-text(Present)').click();
    await page.waitForSelector('html[data-present] #lab[data-card]');
    await drawn(page);
    await page.keyboard.press(' ');
    await until(page, (element) => element.frame > 13 && element.hasAttribute('data-present'));
    await page.keyboard.press('Escape');
    await page.waitForFunction(() => document.activeElement?.id === 'share-more');
  },
);

eachBrowser('the presenter’s notes open in a separate window', async ({ open }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`);
  await standAt(page, 13);
  await page.evaluate(async () => {
    // Substitute a window that the test can reach in every browser.
    const frame = document.createElement('iframe');
    await new Promise((done) => {
      frame.addEventListener('load', done, { once: true });
      document.body.append(frame);
    });
    window.open = () => frame.contentWindow;
    Object.assign(/** @type {Window} */ (frame.contentWindow), { close: () => frame.remove() });
    // Keep the outcome of the request for full screen, which a browser grants some time later or refuses.
    const root = document.documentElement;
    root.requestFullscreen = () => (window.entering = Element.prototype.requestFullscreen.call(root));
  });
  const notes = () => page.$eval('iframe', (frame) => frame.contentDocument?.body.textContent ?? '');
  await page.evaluate(() => document.body.focus());
  await page.keyboard.press('p');
  await page.waitForSelector('#lab[data-card]');
  await page.keyboard.press('Home');
  await untilCards(page, 1);
  await page.evaluate(() => window.entering.catch(() => {}));
  await page.keyboard.press('n');
  await settle(page);
  const sentence = await textOf(page, '.slides [aria-current] h3');
  const text = await poll(notes).satisfies((shown) => {
    assert.ok(shown.includes(sentence), sentence);
    assert.match(shown, /^\d:\d\d/);
  });
  const next = /Next: (.*)$/.exec(text)?.[1];
  await page.$eval('iframe', (frame) => {
    frame.contentDocument?.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight' }));
  });
  await poll(async () => (await untilCards(page, 2)).cards[1]).equal(next.replace(/\s/g, ' '));
  // Browsers leave full screen when a second window opens; the presentation must continue.
  await page.evaluate(async () => {
    if (!document.fullscreenElement) return;
    const left = new Promise((done) =>
      document.addEventListener('fullscreenchange', () => document.fullscreenElement || done()),
    );
    await Promise.all([document.exitFullscreen(), left]);
  });
  const presented = await page.$(':root[data-present]');
  assert.ok(presented);
  await page.keyboard.press('Escape');
  await page.waitForFunction(() => document.querySelector('iframe') === null);
});

eachBrowser('a manual compare-and-set shows distinct outcomes in the Clients view', async ({ open }) => {
  const page = await open(`${PAGE}#raft/f-read-empty`);
  await standAt(page, 21);
  await chooseRequest(page, 'Compare and set');
  await ask(page, ({ shadowRoot }) => {
    const fields = shadowRoot?.querySelectorAll('input[aria-label^="Compare and set"]') ?? [];
    for (const [index, field] of [...fields].entries()) Object.assign(field, { value: ['x', '1', '2'][index] });
  });
  await press(page, '[aria-label="Send: Compare and set"]');
  await poll(() => ask(page, ({ script }) => script)).match(/cas x 1 2/);
  await runOn(page, 1000);
  await view(page, 'clients');
  await until(page, (element) => element.shadowRoot?.querySelector('.call.refused'));
  await poll(() => textsOf(page, '.call-words')).deepEqual(['read x → empty value', 'cas x 1 2 → refused: x is not 1']);
});
