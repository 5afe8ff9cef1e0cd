// Failures of the lab itself: the page shows an error, does not hang, and offers a way to recover.

import assert from 'node:assert/strict';
import { eachBrowser } from '../../support/browser/harness.mjs';
import { ask, until } from '../../support/browser/lab.mjs';
import { writeLink } from '../../../www/lab/run/saved/link.js';
import { poll } from '../../support/poll.mjs';

/** @typedef {import('puppeteer-core').Page} Page */

const PLAIN = '/www/';

/** Presses a button in the error panel. @param {Page} page @param {string} words */
async function choose(page, words) {
  await page.waitForFunction(
    (wanted) => {
      const panel = document.querySelector('consensus-lab')?.shadowRoot?.querySelector('.trouble');
      const button = [...(panel?.querySelectorAll('button') ?? [])].find((one) => one.textContent?.startsWith(wanted));
      button?.click();
      return button !== undefined;
    },
    { polling: 50 },
    words,
  );
}

/** The error panel's text, if it is visible. @param {Page} page */
function panelOf(page) {
  return page.$eval('consensus-lab >>> .trouble', (panel) =>
    panel.checkVisibility() ? panel.textContent.replace(/\s+/g, ' ') : '',
  );
}

/**
 * Makes the server send a bad response for a file.
 * @param {import('../../support/browser/harness.mjs').Scene['intercept']} intercept
 * @param {string} ending  the suffix of its URL
 * @param {import('../../../xtask/serve.mjs').Reply} reply
 * @returns {() => void} restores the normal response
 */
function failResponse(intercept, ending, reply) {
  intercept((pathname) => (pathname.endsWith(ending) ? reply : undefined));
  return () => intercept(() => undefined);
}

for (const [what, response] of /** @type {[string, {status: number, contentType: string, body: string}][]} */ ([
  ['that is not there', { status: 404, contentType: 'text/plain', body: 'Not found.' }],
  ['of which a part arrives', { status: 200, contentType: 'application/wasm', body: '\0asm\u0001\0\0\0\u0001\u0007' }],
  ['that is something else', { status: 200, contentType: 'text/html', body: '<p>Sign in to go on.</p>' }],
])) {
  eachBrowser(
    `a core ${what} is reported, and can be reloaded`,
    async ({ open, intercept }) => {
      const restore = failResponse(intercept, '.wasm', response);
      const page = await open(PLAIN);
      const isCutOff = response.contentType === 'application/wasm';
      const cause = isCutOff ? 'Check your connection' : 'The site did not send its module';
      await poll(() => panelOf(page)).match(new RegExp(`^Raft could not be loaded\\. ${cause}\\. ?Try again Details`));
      restore();
      await choose(page, 'Try again');
      await until(page, (element) => (element.status?.frames ?? 0) > 0);
    },
    { allowed: [/404/, /wasm/i] },
  );
}

eachBrowser(
  'a truncated page script is reported',
  async ({ open, intercept }) => {
    const restore = failResponse(intercept, 'page/runs/runs.js', { status: 404 });
    const page = await open(PLAIN);
    await poll(() => page.$eval('#diagnostic', (panel) => panel.checkVisibility() && panel.textContent)).equal(
      'A part of this page could not be loaded. Try again',
    );
    restore();
    await page.click('#diagnostic button');
    await until(page, (element) => (element.status?.frames ?? 0) > 0);
  },
  { allowed: [/404/, /module/i] },
);

eachBrowser(
  'a style sheet that fails to load is reported, and loaded again on request',
  async ({ open, intercept }) => {
    const restore = failResponse(intercept, 'style/player.css', { status: 404 });
    const page = await open(PLAIN);
    await poll(() => panelOf(page)).match(/^The lab could not be loaded\..*player\.css answered 404/);
    restore();
    await choose(page, 'Try again');
    await poll(() =>
      ask(page, ({ shadowRoot }) => getComputedStyle(shadowRoot.querySelector('.player')).display),
    ).equal('contents');
  },
  { allowed: [/404/] },
);

eachBrowser(
  'a missing scenario list can be reloaded',
  async ({ open, intercept }) => {
    const restore = failResponse(intercept, 'scenarios.json', { status: 404 });
    const page = await open(`${PLAIN}#live`);
    await page.waitForSelector('#scenario:not([disabled])');
    await page.click('#scenario');
    const again = '#scenarios [role=option][data-id=again]';
    await poll(() => page.$eval(again, (option) => [option.textContent, option.title])).satisfies(([words, why]) => {
      assert.equal(words, 'Try again');
      assert.match(why, /answered 404/);
    });
    restore();
    await page.locator(again).click();
    await page.waitForSelector('#scenarios [role=option][data-id="raft/story-election"]');
    await poll(() => page.$(again)).equal(null);
  },
  { allowed: [/404/] },
);

eachBrowser.short('a link to a distant frame shows progress, and can be stopped', async ({ open }) => {
  const script = 'protocol raft\nnodes a b c d e\nseed 1\n';
  const seen = { frames: 1_000_000, isEnded: false, branch: '', tab: 'state' };
  const link = await writeLink({
    version: '0.2.0',
    script,
    frame: 1_000_000,
    settings: '',
    columns: [],
    fingerprint: '',
    trail: null,
    unit: 'all',
    isFree: true,
    seen,
  });
  const page = await open(`${PLAIN}${link}`);
  await poll(() => panelOf(page)).match(/^Replaying: step \d+ of 1000000\. ?Stop here/);
  await choose(page, 'Stop here');
  const { frame, frames } = await ask(page, (element) => element.lab?.status() ?? { frame: 0, frames: 0 });
  assert.ok(frame > 0 && frames < 1_000_000, `frame ${frame} of ${frames}`);
  const display = await page.$eval('consensus-lab >>> .lab', (body) => getComputedStyle(body).display);
  assert.notEqual(display, 'block', 'the lab has its style');
});

eachBrowser('after running out of memory a fresh core resumes the run where it was', async ({ open }) => {
  const page = await open(`${PLAIN}#live`, {
    before: async (page) => {
      await page.evaluateOnNewDocument(() => {
        const { instantiate } = WebAssembly;
        /** @param {WebAssembly.Module} module @param {WebAssembly.Imports} imports */
        const watched = async (module, imports) => {
          const core = await instantiate(module, imports);
          Object.assign(window, { memory: core.exports['memory'] });
          return core;
        };
        Object.assign(WebAssembly, { instantiate: watched });
      });
    },
  });
  await until(page, (element) => (element.status?.frames ?? 0) > 20);
  const before = await ask(page, async (element) => {
    await element.pause();
    await element.seek(12);
    await element.act('network latency=30ms');
    const { protocol } = /** @type {import('../../../www/lab/engine/messages.js').Lab} */ (element.lab).setup;
    const { memory } = /** @type {any} */ (window);
    for (let pages = 1 << 15; pages >= 1; pages >>= 1) {
      try {
        while (true) memory.grow(pages);
      } catch {
        // More than can be allocated.
      }
    }
    return { protocol: protocol.key, frame: element.frame, fingerprint: element.lab?.frame().fingerprint };
  });
  await ask(page, (element) => {
    element.setAttribute('speed', 'top');
    void element.play();
  });
  await poll(() => panelOf(page)).match(
    /^The lab has run out of memory and cannot continue\. The run so far is not lost\./,
  );
  await choose(page, 'Resume from step');
  const after = await ask(
    page,
    (element, frame) => {
      const lab = /** @type {import('../../../www/lab/engine/messages.js').Lab} */ (element.lab);
      lab.seek(frame, 1);
      return { protocol: lab.setup.protocol.key, frame: element.frame, fingerprint: lab.frame().fingerprint };
    },
    before.frame,
  );
  assert.deepEqual(after, before);
});
