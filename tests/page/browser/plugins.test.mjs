// Protocol plug-ins in the page: shipped ones, the editor, links that carry code, and code that misbehaves.
//
// Needs: program

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { readLink, writeLink } from '../../../www/lab/run/saved/link.js';
import { commandLine, targetFolder } from '../../../xtask/build/index.mjs';
import { ROOT } from '../../../xtask/shell.mjs';
import { FAILURES, toy, wasmToy } from '../../support/plugins.mjs';
import { HANG_MS, PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  choose,
  drawn,
  oneTable,
  openChecker,
  reload,
  textOf,
  textsOf,
  tool,
  unfold,
  until,
  untilHead,
  untilStoredRun,
} from '../../support/browser/lab.mjs';
import { draftsIn } from '../../support/browser/drafts.mjs';
import { dropFile, edit, untilProtocol, untilText } from '../../support/browser/plugin-editor.mjs';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

const STARTER = readFileSync(new URL('../../../src/plugin/starter.js', import.meta.url), 'utf8');
const POKE = 'protocol toy\nnodes a b\nseed 1\nat 1s poke at a\nrun 3s\n';

/** Starts the open checker, and waits for its last counterexample: a shorter one replaces the buttons. @param {Page} page */
async function findCounterexample(page) {
  await page.locator('#find').click();
  await page.waitForSelector('#checker:has(button[type=submit]:enabled) .checker-buttons');
}

/** Pauses at the last frame of the first ten seconds. @param {Page} page */
const runOut = (page) =>
  ask(page, async (element) => {
    await element.pause();
    await element.lab.advance({ untilMs: 10_000, eventsMax: 1000 });
    await element.seek(Number.MAX_SAFE_INTEGER);
    return element.frame;
  });

/** A link to the end of `POKE`. @param {string} js */
function linkWith(js, script = POKE) {
  const seen = { frames: 3, isEnded: true, branch: '', tab: '' };
  const unverified = { settings: '', columns: [], fingerprint: '', trail: null };
  return writeLink({
    version: '0',
    script,
    frame: 3,
    unit: 'key',
    isFree: false,
    seen,
    ...unverified,
    plugin: { name: 'toy', js },
  });
}

eachBrowser.main('a shipped plug-in is loaded when it is chosen, and runs in workers', async ({ open, asked }) => {
  const page = await open();
  await untilHead(page);
  assert.deepEqual(
    asked.filter((file) => /plugin|quickjs/.test(file)),
    [],
  );
  await page.select('#protocol', 'paxos');
  await untilProtocol(page, 'paxos');
  await runOut(page);
  await poll(() => textOf(page, '.live-card .state')).match(/Chosen.*x/);
  const run = await ask(page, async (element) => [element.lab.engine, element.lab.alive() > 1, await element.toURL()]);
  assert.deepEqual(run.slice(0, 2), ['workers', true]);
  assert.match(run[2], /#v5\./);
});

eachBrowser('a misspelled name of a shipped plug-in gets a suggestion', async ({ open }) => {
  const page = await open('/tests/data/pages/blank.html');
  const diagnostics = await page.evaluate(async (script) => {
    const [{ openLab }, { diagnose }] = await Promise.all([
      import('/www/lab/engine/lab.js'),
      import('/www/lab/engine/editor.js'),
    ]);
    return [await openLab(script, { engine: 'in-page' }).catch(({ detail }) => detail), (await diagnose(script))[0]];
  }, 'protocol paxso\nnodes a b c\n');
  for (const { message, nearest } of diagnostics) {
    assert.match(message, /expected watercraft, raft, itchain, pocket, paxos, 2pc or vr\.$/);
    assert.equal(nearest, 'paxos');
  }
});

eachBrowser('a new protocol is edited, replayed, kept on an error, and saved', async ({ open }) => {
  const page = await open();
  await choose(page, 'New protocol');
  await untilProtocol(page, 'mine');
  await poll(() => page.$eval('#plugin-source', (field) => field.value)).equal(STARTER);
  await runOut(page);
  await ask(page, (element) => element.act('crash a'));
  const frame = await ask(page, (element) => element.frame);
  await assertAccessible(page, '#plugin-editor');

  const good = STARTER.replace("s.role = 'leader'", "s.role = 'chief'");
  await edit(page, good);
  await until(page, (element) => element.hasAttribute('ready') && element.lab.setup.core.js.includes('chief'));
  const shown = () => ask(page, ({ lab }) => [lab.status().frame, lab.frame().rows[0].status, lab.setup.core.js]);
  await poll(shown).deepEqual([frame, 'crashed', good]);

  const bad = good.replace('if (s.vote &&', 'if (s.votes.length &&');
  const line = bad.split('\n').findIndex((one) => one.includes('s.votes')) + 1;
  await edit(page, bad);
  await untilText(
    page,
    '#plugin-status',
    new RegExp(`^line ${line}: TypeError.*when . handles RequestVote from .*kept`),
  );
  await page.locator('#plugin-line').click();
  await poll(() => page.$eval('#plugin-code >>> .cm-line .error', (marked) => marked.textContent)).equal(
    bad.split('\n')[line - 1].trim(),
  );
  await edit(page, `${good}\n}`);
  await untilText(page, '#plugin-status', /line \d+: SyntaxError/);
  const kept = await shown();
  assert.deepEqual(kept, [frame, 'crashed', good]);

  await untilStoredRun(page, (text) => text.includes('chief'));
  await reload(page);
  await untilHead(page);
  await poll(shown).deepEqual([frame, 'crashed', good]);
  const mark = await textOf(page, '.foreign-code');
  assert.equal(mark, '');
  await choose(page, 'New protocol');
  await untilText(page, '#plugin-status', /SyntaxError/);
});

eachBrowser('a counterexample’s link carries the code, which is marked and replaces nothing', async (scene) => {
  const author = await scene.open();
  await dropFile(author, 'mine.js', STARTER);
  await untilProtocol(author, 'mine');
  await ask(author, (element) => element.act('rule vote_once off'));
  await author.locator('#plugin-close').click();
  await openChecker(author);
  await findCounterexample(author);
  await author.evaluate(() => {
    navigator.clipboard.writeText = async (text) => void Object.assign(window, { copied: text });
  });
  await author.locator('#checker .checker-buttons ::-p-text(Copy its link)').click();
  const { hash } = new URL(await poll(() => author.evaluate(() => window.copied)).ok());
  assert.match(hash, /^#v5\./);
  const { kept } = await readLink(hash);
  assert.equal(kept.plugin.js, STARTER);
  // Its later requests would count as the reader's.
  await author.close();

  const reader = await scene.open();
  const own = toy('s.n += 1');
  await dropFile(reader, 'toy.js', own);
  await untilProtocol(reader, 'toy');
  await untilStoredRun(reader, (text) => text.includes('"name":"toy"'));
  scene.asked.length = 0;
  await reader.evaluate((fragment) => location.assign(fragment), hash);
  await untilProtocol(reader, 'mine');
  await until(reader, (element) => element.hasAttribute('failed'));
  await poll(() => ask(reader, (element) => element.lab.frame().mark)).equal(
    'failure',
    'the link opens at the violation',
  );
  await poll(() => textOf(reader, '.foreign-code')).equal('code from this link');
  await reader.waitForSelector('#plugin-editor:not([hidden])');
  await untilText(reader, '#plugin-editor label', /^Code from this link$/);
  await edit(reader, `${STARTER}// edited`);
  await until(reader, (element) => element.hasAttribute('ready') && element.lab.setup.core.js.endsWith('edited'));
  const markAfterEdit = await textOf(reader, '.foreign-code');
  assert.equal(markAfterEdit, 'code from this link');
  const drafts = await draftsIn(reader);
  assert.deepEqual(
    drafts.map(({ text, from }) => [text, from]),
    [
      [`${STARTER}// edited`, 'link'],
      [own, undefined],
    ],
  );
  assert.deepEqual(
    scene.asked.filter((file) => file.includes('checker')),
    [],
  );
  await reload(reader);
  await untilHead(reader);
  await poll(() => textOf(reader, '.foreign-code')).equal('code from this link');
  await untilStoredRun(reader, (text) => text.includes('"name":"toy"'));
  await reader.goto(`${scene.url}/tests/data/pages/blank.html`);
  await reader.goto(scene.url + PAGE);
  const markOnNextVisit = await textOf(reader, '.foreign-code');
  assert.equal(markOnNextVisit, '', 'the next visit does not run the link’s code');
});

eachBrowser('a long name of a protocol stays inside the header’s picker', async ({ open }) => {
  const page = await open(PAGE + (await linkWith(toy('s.n = 1'))));
  await untilText(page, '#protocol-name', /^toy \(code from this link\)$/);
  for (const width of [320, 760, 800, 900, 1100]) {
    await page.setViewport({ width, height: 600 });
    const overflow = await page.$eval('.picker-field', (field) => field.scrollWidth - field.clientWidth);
    assert.equal(overflow, 0, `at ${width} px`);
  }
});

eachBrowser(
  'a link’s code is text, cannot pose as a shipped protocol, and needs a page’s consent',
  async ({ open }) => {
    const markup = '<img src=x onerror=alert(1)>';
    const js = toy(`s.n = '${markup}'; ctx.note(s.n)`).replace("'toy',", `'toy', title: 'Raft', summary: '${markup}',`);
    const page = await open(PAGE + (await linkWith(js)));
    await untilHead(page);
    await poll(() => textsOf(page, '.state')).satisfies((tables) => assert.ok(tables.join().includes(markup)));
    const image = await page.$('>>> img');
    assert.equal(image, null);
    await untilText(page, '#protocol-name', /^toy \(code from this link\)$/);

    /** Opens a fragment in an element of its own, and returns the error or the mark. */
    const embedded = (/** @type {string} */ fragment, /** @type {boolean} */ linkCode) =>
      page.evaluate(
        async (hash, properties) => {
          history.replaceState(null, '', hash);
          const element = Object.assign(document.createElement('consensus-lab'), properties);
          document.body.replaceChildren(element);
          const mark = () => element.shadowRoot.querySelector('.foreign-code').textContent;
          return element.ready.then(mark, ({ message }) => message);
        },
        fragment,
        { hash: 'own', linkCode },
      );
    await page.goto(page.url().replace(/\/pkg.*/, '/tests/data/pages/blank.html'));
    await page.evaluate(() => import('/pkg/element.js').then(() => {}));
    const withoutConsent = await embedded(await linkWith(js), false);
    assert.match(withoutConsent, /does not run code from links/);
    const withConsent = await embedded(await linkWith(js), true);
    assert.equal(withConsent, 'code from this link');
    const posing = await linkWith(js.replace("'toy'", "'Paxos'"), POKE.replace('toy', 'Paxos'));
    const refusal = await embedded(posing, true);
    assert.match(refusal, /already a protocol “Paxos”/);
  },
);

eachBrowser.both('code that misbehaves ends in a message, and its run is kept', async ({ open }) => {
  const page = await open();
  await dropFile(page, 'toy.js', toy('s.n += 1'));
  await untilProtocol(page, 'toy');
  await runOut(page);
  await ask(page, (element) => element.act('poke at a'));
  for (const [body, cause] of FAILURES) {
    await edit(page, toy(body));
    await untilText(page, '#plugin-status', new RegExp(`${cause.source}.*when a handles “poke”.*kept`));
    await page.$eval('#plugin-status', (status) => status.replaceChildren());
  }
  const kept = await ask(page, ({ lab }) => [lab.setup.core.js, lab.frame().rows[0].status]);
  assert.deepEqual(kept, [toy('s.n += 1'), 'running']);

  // A link has no earlier run to keep, so it shows the failure, which a worker meets as well.
  const [[endless, cause]] = FAILURES;
  await page.evaluate((hash) => location.assign(hash), await linkWith(toy(endless)));
  await until(page, (element) => element.hasAttribute('failed'));
  const words = await ask(page, ({ lab }) => [lab.engine, lab.frame().properties.at(-1).words]);
  assert.equal(words[0], 'workers');
  assert.match(words[1], cause);
});

eachBrowser('code that is slow in every call cannot block the page', async ({ open }) => {
  const page = await open('/tests/data/pages/blank.html');
  const js = toy('s.n += 1; for (let i = 0; i < 1e5; i += 1);');
  const failure = await page.evaluate(
    async (core) => {
      const { openLab } = await import('/www/lab/engine/lab.js');
      const { pluginFor } = await import('/www/lab/engine/plugins.js');
      const script = 'protocol toy\nnodes a\nevery 1ms poke at a\n';
      const lab = await openLab(script, { engine: 'in-page', core });
      // One call into the core, without time slices.
      new (await pluginFor(script, core)).glue.Core(script, '1', false).run(1e9, 1e4);
      return lab.pluginFailure();
    },
    { js },
  );
  assert.match(failure.message, /^out of fuel/);
});

eachBrowser(
  'the element takes a plug-in by URL or as a child, and the page a wasm file',
  async (scene) => {
    scene.intercept(async (file) =>
      file === '/tests/toy.js' ? { status: 200, contentType: 'text/javascript', body: toy('s.n += 41') } : undefined,
    );
    const page = await scene.open('/tests/data/pages/blank.html');
    const script = `<script type="text/consensus-lab">${POKE}</script>`;
    const cells = await page.evaluate(
      async (html) => {
        document.body.innerHTML = html;
        await import('/pkg/element.js');
        const labs = await Promise.all([...document.body.children].map((one) => one.seek('100%').then(() => one.lab)));
        return labs.map((lab) => lab.frame({ frame: 3 }).rows[0].cells[0].text);
      },
      `<consensus-lab plugin="/tests/toy.js" frame="3">${script}</consensus-lab>
     <consensus-lab frame="3">${script}<script type="text/consensus-lab-plugin">${toy('s.n += 42')}</script></consensus-lab>`,
    );
    assert.deepEqual(cells, ['41', '42']);

    await page.goto(`${scene.url}${PAGE}?plugin=/tests/toy.js`);
    await untilProtocol(page, 'toy');
    await dropFile(page, 'still.wasm', [...wasmToy()]);
    await untilProtocol(page, 'still');
    const lastFrame = await runOut(page);
    assert.ok(lastFrame > 0);
    const failure = await ask(page, ({ lab }) => lab.pluginFailure());
    assert.equal(failure, null);
  },
  { allowed: [/404: \/tests\/toy\.js/] },
);

eachBrowser.both('the terminal replays the page’s run of a plug-in with the same frames', async (scene) => {
  // JavaScript engines differ in the last digits of these functions.
  const js = STARTER.replace('voters: [] }', 'voters: [], sum: 1 }').replace(
    's.voters.push(from);',
    '$& s.sum = Math.sin(s.sum * 1e22) + Math.pow(1.1, 30.3) + Math.expm1(s.sum);',
  );
  const script = 'protocol mine\nnodes a b c d e\ntransport sockets\nnetwork jitter=20ms\nrun 5s\n';
  const page = await scene.open('/tests/data/pages/blank.html');
  const saved = await page.evaluate(
    async (text, core) => {
      const files = ['engine/lab', 'run/saved/journal', 'run/saved/capture'].map(
        (name) => import(`/www/lab/${name}.js`),
      );
      const [{ openLab }, { withJournal }, { captureRun }] = await Promise.all(files);
      const lab = withJournal(await openLab(text, { core, seed: '7' }));
      await lab.finish();
      return { ...captureRun(lab, { isFree: false, address: '' }), shown: JSON.stringify(lab.frame().rows) };
    },
    script,
    { js },
  );
  assert.match(saved.shown, /\d\.\d{6}/);

  // The program compares the fingerprint of every frame.
  const program = await commandLine();
  const target = await targetFolder();
  const folder = path.join(target, 'tmp', `plugin-${scene.browserName}`);
  mkdirSync(folder, { recursive: true });
  const replay = (/** @type {string} */ source) => {
    const [run, plugin] = ['run.txt', 'mine.js'].map((name) => path.join(folder, name));
    writeFileSync(run, saved.text);
    writeFileSync(plugin, source);
    const args = ['run', ...(source ? ['--plugin', plugin] : []), run];
    const { status, stdout, stderr } = spawnSync(program, args, {
      cwd: ROOT,
      timeout: HANG_MS,
    });
    return `${status} ${stdout}${stderr}`;
  };
  assert.match(replay(js), /^0 passed/);
  assert.match(replay(js.replace('30.3', '30.3000001')), /^1 .*differs/s);
  assert.match(replay(''), /^2 .*needs the plug-in “mine”: add --plugin FILE/s);
});

eachBrowser.slow('random faults, the embed dialog and a saved run’s file keep the plug-in', async ({ open }) => {
  const page = await open();
  // Without the disk, a restarted node votes again.
  const js = STARTER.replaceAll(/ctx\.save\(.*\);/g, '');
  await dropFile(page, 'mine.js', js);
  await untilProtocol(page, 'mine');
  await page.locator('#plugin-close').click();
  await runOut(page);
  await tool(page, 'faults');
  await unfold(page, '.panel-random-faults');
  const go = (/** @type {string} */ words) =>
    page.waitForFunction(
      (text) => {
        const buttons = document
          .querySelector('consensus-lab')
          .shadowRoot.querySelectorAll('.panel-random-faults button');
        const button = [...buttons].find((one) => one.textContent === text && one.checkVisibility() && !one.disabled);
        button?.click();
        return Boolean(button);
      },
      { polling: 50 },
      words,
    );
  await go('Find a failing seed');
  await until(page, ({ shadowRoot }) =>
    shadowRoot.querySelector('.panel-random-faults').textContent.includes('Violated after'),
  );
  await drawn(page);
  const shownTool = await textOf(page, '.tool-tabs [aria-pressed="true"]');
  assert.equal(shownTool, 'Faults', 'Minimise stays in view');
  await go('Minimise');
  await go('Open the minimal run');
  await until(page, (element) => element.hasAttribute('ready') && element.lab.setup.title.includes('violated by'));
  await poll(() => ask(page, ({ outcome }) => outcome.status)).equal('broken');

  await page.locator('#share-more').click();
  await page.locator('#share-menu button::-p-text(Embed)').click();
  await poll(() => page.$eval('dialog.embed textarea[readonly]', (field) => field.value)).satisfies((snippet) =>
    assert.ok(snippet.includes(js.trim())),
  );
  await poll(() => page.$eval('dialog consensus-lab', async (one) => (await one.ready).setup.protocol.key)).equal(
    'mine',
  );

  const saved = await ask(page, async ({ lab }) => {
    const { captureRun } = await import('/www/lab/run/saved/capture.js');
    return captureRun(lab, { isFree: false, address: '' }).text;
  });
  const other = await open();
  await dropFile(other, 'run.txt', saved);
  await untilProtocol(other, 'mine');
  await poll(() => textOf(other, '.foreign-code')).equal('code from this file');
});

eachBrowser.slow('a plug-in without styles is legible, and is searched as it is', async ({ open, url, intercept }) => {
  const page = await open(undefined, { width: 1440 });
  await dropFile(
    page,
    'plain.js',
    `export default {
      name: 'plain',
      rules: { spare: { title: 'A spare rule' } },
      init: () => ({ ready: true, n: 0, op: { request: 'write', phase: 'query', heard: 'nobody', value: 'none' } }),
      requests: { poke(ctx, s) { s.n += 1; } },
      invariants: { untouched: (states) => states.every(({ n }) => n === 0) },
    };`,
  );
  await untilProtocol(page, 'plain');
  await page.locator('#plugin-close').click();
  await oneTable(page);
  await poll(() => textOf(page, '.pane-picture .node-role')).match(/^ready, n \d$/);
  // Closing the editor resizes the table.
  await drawn(page);
  await poll(() =>
    ask(page, ({ shadowRoot }) => shadowRoot.querySelector('.pane-state tbody tr').offsetHeight),
  ).satisfies((height) => assert.ok(height < 45, `the object makes its row ${height} px high`));
  await openChecker(page);
  await page.waitForSelector('#checker-rule option[value=spare]');
  const rule = await page.$eval('#checker-rule', ({ value }) => value);
  assert.equal(rule, '');
  await findCounterexample(page);
  await page.locator('#checker .checker-buttons .main-button').click();
  await poll(() => textOf(page, '.outcome-room .outcome.broken')).match(
    /^(an assertion|a property) fails at step \d+$/,
  );
  await poll(() => page.title()).match(/^“Untouched” is violated/);

  await untilStoredRun(page, (text) => text.includes('"name":"plain"'));
  intercept((file) => (file.endsWith('plugins.mjs') ? { status: 200, body: STARTER } : undefined));
  // In Firefox, `goto` returns in the old document if that updates its address meanwhile.
  await page.goto('about:blank');
  await page.goto(`${url}${PAGE}?plugin=/tests/support/plugins.mjs`);
  const protocol = await ask(page, ({ lab }) => lab.setup.protocol.key);
  assert.equal(protocol, 'mine', 'the address outranks the last run');
});

eachBrowser('a plug-in logs with its step, and is searched on all cores without fixed bounds', async ({ open }) => {
  const page = await open();
  await dropFile(page, 'mine.js', STARTER.replace('init(ctx, disk) {', "$& console.log('hello', { from: ctx.me });"));
  await untilProtocol(page, 'mine');
  await page.locator('#plugin-close').click();
  await oneTable(page);
  await ask(page, async (element) => {
    await element.pause();
    await element.seek(1);
  });
  await until(page, ({ shadowRoot }) => /hello {"from":"a"}/.test(shadowRoot.querySelector('.story').textContent));
  await page.evaluate(() => {
    Object.defineProperty(navigator, 'hardwareConcurrency', { value: 2 });
    const { postMessage } = Worker.prototype;
    window.posted = [];
    Worker.prototype.postMessage = function (message, ...rest) {
      window.posted.push(message);
      postMessage.call(this, message, ...rest);
    };
  });
  await openChecker(page);
  await page.locator('#find').click();
  await page.waitForFunction(() => window.posted.filter(({ report }) => report).length > 2);
  const { asked } = await poll(() => page.evaluate(() => window.posted.find(({ lane }) => lane === 1))).ok();
  assert.deepEqual([asked.steps, asked.requests], [[], undefined]);
  await page.locator('#checker ::-p-text(Stop and keep)').click();
  await untilText(page, '.checker-result', /^. None.*\nBounds: /);
});

eachBrowser('the defaults of Random faults leave out what a plug-in excludes', async ({ open }) => {
  const page = await open();
  await dropFile(page, 'nocrash.js', readFileSync(path.join(ROOT, 'tests/data/planted/outcomes/nocrash.js'), 'utf8'));
  await untilProtocol(page, 'nocrash');
  await page.locator('#plugin-close').click();
  await runOut(page);
  await tool(page, 'faults');
  await unfold(page, '.panel-random-faults');
  const amounts = () =>
    ask(page, ({ shadowRoot }) =>
      [...shadowRoot.querySelectorAll('.panel-random-faults select')].map(({ value }) => value),
    );
  await poll(amounts).deepEqual(['none', 'some', 'none']);
});
