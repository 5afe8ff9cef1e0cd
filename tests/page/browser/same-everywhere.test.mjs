// Determinism: a run is identical in workers, in the page and natively. The native results come from
// tests/engine/same_everywhere.rs.
//
// Needs: frames

import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { targetFolder } from '../../../xtask/build/index.mjs';
import { ROOT } from '../../../xtask/shell.mjs';
import { BROWSER_NAMES } from '../../../xtask/test/browsers.mjs';
import { sampled } from '../../../xtask/test/tier.mjs';
import { whatRuns } from '../../../www/lab/engine/script-text.js';
import { eachBrowser } from '../../support/browser/harness.mjs';

/** @typedef {{name: string, script: string, line: string}} Run */

const left = path.join(await targetFolder(), 'tmp');
const found = path.join(left, 'fingerprints.txt');
const scenarios = path.join(ROOT, 'tests', 'scenarios');
/** Variants with the fixing rules turned on, written by the native test. */
const FIXED_PREFIX = 'fixed/';

/** @type {Run[]} */
const runs = (existsSync(found) ? readFileSync(found, 'utf8') : '')
  .trimEnd()
  .split('\n')
  .map((entry) => {
    const [name = '', line = ''] = entry.split(': ');
    const script =
      name === 'welcome' || name === ''
        ? ''
        : readFileSync(path.join(name.startsWith(FIXED_PREFIX) ? left : scenarios, name), 'utf8');
    return { name, line, script };
  });

/**
 * @param {import('../../support/browser/harness.mjs').Scene} scene
 * @param {Run[]} wanted
 * @param {'in-page' | 'workers'} engine
 */
async function assertSame({ open }, wanted, engine) {
  // A file that throws while loading aborts the others, whose browsers would then never be closed.
  assert.ok(wanted.length > 1, `${found} is missing or empty. Run first: cargo test --test engine same_everywhere::`);
  const page = await open('/tests/data/pages/blank.html');
  const traced = await page.evaluate(traces, wanted, engine);
  assert.deepEqual(
    traced,
    wanted.map(({ name, line }) => `${name}: ${line}`),
  );
}

eachBrowser.both('scenarios run as natively, nodes in-page', (scene) =>
  assertSame(
    scene,
    sampled(runs, (_, index) => index % (scene.browserName === 'chromium' ? 3 : 10) === 0),
    'in-page',
  ),
);

const isOverSockets = ({ script }) => whatRuns(script).transport === 'sockets';
const files = runs.filter(({ name }) => !name.startsWith(FIXED_PREFIX));
// Each transport has its own sample, so that neither depends on where the other's scenarios stand in the list.
const direct = sampled(
  files.filter((run) => !isOverSockets(run)),
  (_, index) => index % 20 === 0,
);
const overSockets = sampled(files.filter(isOverSockets), (_, index) => index % 8 === 0);

// Workers add only a protocol-independent round trip, so each scenario uses them in just one browser.
eachBrowser.both('scenarios run as natively, nodes workers', (scene) => {
  const turn = BROWSER_NAMES.indexOf(scene.browserName);
  const own = direct.filter((_, index) => index % BROWSER_NAMES.length === turn);
  return assertSame(scene, own, 'workers');
});

eachBrowser.both('scenarios over sockets run as natively, nodes workers', (scene) =>
  assertSame(scene, overSockets, 'workers'),
);

/**
 * Runs in the page: plays each script to its end and summarizes it, as tests/support/trace.rs does.
 * @param {Run[]} runs
 * @param {'in-page' | 'workers'} engine
 * @returns {Promise<string[]>}
 */
async function traces(runs, engine) {
  const SEED = '7';
  const WITHOUT_END_MS = 20_000;
  // While one run waits for a worker, the others can proceed.
  const AT_ONCE = 4;
  const at = '/www/lab/engine/lab.js';
  const { openLab } = await import(at);
  // Fetch once rather than for each of a thousand workers.
  const workerUrl = URL.createObjectURL(await (await fetch('/pkg/worker.js')).blob());
  /** @type {string[]} */
  const lines = [];
  const trace = async (/** @type {Run} */ { name, script }) => {
    const lab = await openLab(script, { engine, seed: SEED, workerUrl });
    if (lab.engine !== engine) throw new Error(`Unexpected engine: ${lab.engine}.`);
    await lab.advance({ untilMs: lab.setup.endMs ?? WITHOUT_END_MS, eventsMax: 1_000_000 });
    const { frames, endMs, outcome, notices } = lab.status();
    const chain = await lab.chain();
    lab.dispose();
    const said = notices.length > 0 ? ` (${notices.join(' ')})` : '';
    return `${name}: ${frames} frames, ${endMs} ms, ${outcome.status}, ${chain}${said}`;
  };
  const left = [...runs.entries()];
  await Promise.all(
    Array.from({ length: AT_ONCE }, async () => {
      for (let next = left.shift(); next; next = left.shift()) lines[next[0]] = await trace(next[1]);
    }),
  );
  return lines;
}
