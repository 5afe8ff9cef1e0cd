// Workers: a failure is shown as a fault, a hundred can run at once, and bad input starts none.

import assert from 'node:assert/strict';
import { eachBrowser } from '../../support/browser/harness.mjs';

const BLANK = '/tests/data/pages/blank.html';

/**
 * Runs three nodes. The first has a faulty worker; in the `stillborn` mode all do.
 * @param {import('../../support/browser/harness.mjs').Page} page
 * @param {string} how
 */
async function runWithBadWorkers(page, how) {
  return page.evaluate(async (how) => {
    const { Worker } = window;
    let made = 0;
    window.Worker = class extends Worker {
      /** @param {string | URL} url @param {WorkerOptions} [options] */
      constructor(url, options) {
        made += 1;
        super(made === 1 || how === 'stillborn' ? url : String(url).replace(/\?.*/, ''), options);
      }
    };
    const { openLab } = await import(/** @type {string} */ ('/www/lab/engine/lab.js'));
    const script = 'protocol watercraft\nnodes b c d\nseed 1\nrun 9s\n';
    const lab = await openLab(script, { workerUrl: `/tests/support/browser/bad-worker.js?${how}` });
    const { endMs, notices } = await lab.finish();
    const statuses = lab
      .frame()
      .rows.map((/** @type {import('../../../www/lab/engine/messages.js').Row} */ row) => row.status);
    const faults = lab
      .marks(0)
      .filter((/** @type {import('../../../www/lab/engine/messages.js').Mark} */ mark) => mark.kind === 'fault').length;
    const alive = lab.alive();
    lab.dispose();
    return { endMs, notices, statuses, faults, alive, left: lab.alive() };
  }, how);
}

eachBrowser.short('a crashed worker is shown as a fault and the run continues', async ({ open }) => {
  const found = await runWithBadWorkers(await open(BLANK), 'dies');
  assert.match(found.notices[0], /^The worker of . has failed: .*out of memory/);
  assert.ok(found.statuses.includes('crashed') && found.faults > 0);
  assert.ok(found.endMs > 8_000, `the run went on to ${found.endMs} ms`);
  assert.deepEqual(found.statuses.filter((/** @type {string} */ status) => status === 'running').length, 2);
  assert.equal(found.alive, found.statuses.filter((/** @type {string} */ status) => status === 'running').length);
  assert.equal(found.left, 0);
});

eachBrowser('workers that fail at their start are shown as faults and nothing hangs', async ({ open }) => {
  const found = await runWithBadWorkers(await open(BLANK), 'stillborn');
  assert.ok(found.notices.length > 0);
  for (const notice of found.notices)
    assert.match(notice, /^The worker of [bcd] has failed: .*out of memory.*restart [bcd] /);
  assert.deepEqual(found.statuses, ['crashed', 'crashed', 'crashed']);
  assert.deepEqual([found.faults, found.left], [3, 0]);
});

eachBrowser('a worker that returns a wrong step result is detected', async ({ open }) => {
  const found = await runWithBadWorkers(await open(BLANK), 'lies');
  assert.match(found.notices[0], /^The worker of . has failed: its result differs from the simulator's/);
  assert.ok(found.faults > 0);
});

eachBrowser('without workers the nodes run in the page, with a notice', async ({ open }) => {
  const page = await open(BLANK);
  const found = await page.evaluate(async () => {
    // @ts-expect-error simulates a browser without workers
    window.Worker = undefined;
    const { openLab } = await import(/** @type {string} */ ('/www/lab/engine/lab.js'));
    const lab = await openLab('protocol watercraft\nnodes b c d\nseed 1\nrun 3s\n');
    const { notices, endMs } = await lab.finish();
    return { engine: lab.engine, notice: notices[0], endMs };
  });
  assert.equal(found.engine, 'in-page');
  assert.match(found.notice, /^The nodes run in the page/);
  assert.ok(found.endMs > 2_000);
});

eachBrowser('workers with a cross-origin script run and leak nothing', async ({ open }) => {
  const page = await open(BLANK);
  const found = await page.evaluate(async () => {
    /** @type {Set<string>} */
    const there = new Set();
    const { createObjectURL, revokeObjectURL } = URL;
    URL.createObjectURL = (blob) => {
      const url = createObjectURL.call(URL, blob);
      there.add(url);
      return url;
    };
    URL.revokeObjectURL = (url) => {
      there.delete(url);
      revokeObjectURL.call(URL, url);
    };
    const { openLab } = await import(/** @type {string} */ ('/www/lab/engine/lab.js'));
    const script = 'protocol watercraft\nnodes b c d\nseed 1\nat 2s crash d\nat 3s restart d\nrun 5s\n';
    const far = `data:text/javascript,import ${JSON.stringify(new URL('/www/lab/engine/worker.js', location.href).href)}`;
    const lab = await openLab(script, { workerUrl: far });
    await lab.finish();
    const running = { engine: lab.engine, alive: lab.alive(), notices: lab.status().notices, addresses: there.size };
    lab.dispose();
    const broken = await openLab(script, { workerUrl: 'data:text/javascript,throw 1' });
    const { engine } = broken;
    broken.dispose();
    return { running, left: there.size, engine };
  });
  assert.deepEqual(found, {
    running: { engine: 'workers', alive: 3, notices: [], addresses: 1 },
    left: 0,
    engine: 'in-page',
  });
});

eachBrowser.slow('a hundred nodes find one host', async ({ open }) => {
  const page = await open(BLANK);
  const found = await page.evaluate(async () => {
    const { openLab } = await import(/** @type {string} */ ('/www/lab/engine/lab.js'));
    const names = Array.from({ length: 100 }, (_, index) => `n${index}`);
    const lab = await openLab(
      `protocol watercraft\nnodes ${names.join(' ')}\nspacing 20ms\nseed 1\nrun 4s\nexpect property one_host\n`,
      { engine: 'workers' },
    );
    const { outcome } = await lab.finish();
    const alive = lab.alive();
    lab.dispose();
    return { outcome: outcome.words, alive };
  });
  assert.deepEqual(found, { outcome: '✅ holds', alive: 100 });
});

eachBrowser('bad input is reported and starts no workers', async ({ open }) => {
  const page = await open(BLANK);
  const found = await page.evaluate(async () => {
    const { openLab, LabError } = await import(/** @type {string} */ ('/www/lab/engine/lab.js'));
    const many = Array.from({ length: 10_000 }, (_, index) => `n${index}`).join(' ');
    const scripts = [
      'protocol nonsense\nnodes a b',
      'protocol watercraft\nnodes',
      `protocol watercraft\nnodes ${many}`,
      'protocol watercraft\nnodes a b\nat -1s crash a\nrun 1s',
    ];
    const sentences = [];
    for (const script of scripts) {
      try {
        await openLab(script);
        sentences.push('it was taken');
      } catch (error) {
        sentences.push(error instanceof LabError ? /** @type {Error} */ (error).message : `no LabError: ${error}`);
      }
    }
    return sentences;
  });
  for (const sentence of found) assert.match(sentence, /^[A-Z“].{15,}/, sentence);
  assert.ok(!found.some((sentence) => sentence.startsWith('no LabError')), found.join('\n'));
});
