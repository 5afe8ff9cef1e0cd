// Runs the documented commands of wasm-pack, and installs what they need if it is missing.

import { copyFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { toolProgram } from '../build/cargo.mjs';
import { readText } from '../build/files.mjs';
import { inScratch } from '../scratch.mjs';
import { ROOT, Stop, run } from '../shell.mjs';
import { CHROMIUM_FLAGS, ensureWithApt, findBrowser, findOnPath } from './browsers.mjs';
import { ensureProgram } from './conda.mjs';
import { countLibtest, sum } from './results.mjs';

/** @typedef {import('./results.mjs').Count} Count */

/** Only a test that hangs takes this long. The runner's default is too short for a busy machine. */
const HANG_S = 300;

export const NO_WASM_PACK = 'wasm-pack is missing (cargo install wasm-pack)';

/** Puts a program on the PATH, from conda-forge's package of the same name. @param {string} name */
export function ensureOnPath(name) {
  return ensureProgram({ name, spec: name, works: async () => findOnPath([name]) !== undefined });
}

/**
 * Calls `use` with an environment in which wasm-pack downloads no wasm-bindgen, but takes the one of Cargo.lock.
 * @template T
 * @param {(env: Record<string, string>, scratch: string) => Promise<T>} use
 */
export async function withOwnBindgen(use) {
  const runner = await toolProgram('test-runner');
  return inScratch((folder) => {
    // The program acts as the one whose name it has.
    for (const name of ['wasm-bindgen', 'wasm-bindgen-test-runner'])
      copyFileSync(runner, path.join(folder, name + path.extname(runner)));
    return use({ PATH: folder + path.delimiter + process.env['PATH'] }, folder);
  });
}

/** @param {string[]} args - of wasm-pack @returns {Promise<Count>} */
function testWith(args) {
  return withOwnBindgen(async (tools, scratch) => {
    const capabilities = path.join(scratch, 'webdriver.json');
    const options = {
      'goog:chromeOptions': { binary: findBrowser('chromium'), args: CHROMIUM_FLAGS },
      'moz:firefoxOptions': { binary: findBrowser('firefox') },
    };
    writeFileSync(capabilities, JSON.stringify(options));
    const env = {
      ...tools,
      WASM_BINDGEN_TEST_WEBDRIVER_JSON: capabilities,
      WASM_BINDGEN_TEST_TIMEOUT: String(HANG_S),
      // These tests take less time to run than to optimise.
      CARGO_PROFILE_DEV_OPT_LEVEL: '0',
    };
    const { output, status } = await run('wasm-pack', args, { mode: 'tee', env });
    return countLibtest(output, status);
  });
}

/** @returns {Promise<Count>} */
async function inChromium() {
  const isInstalled = () => findOnPath(['chromedriver']) !== undefined;
  if (!(await ensureWithApt({ title: 'ChromeDriver', alternatives: [['chromium-driver']], isInstalled })))
    return {
      passed: 0,
      failed: 0,
      notRun: 'chromedriver is missing (on Debian: sudo apt-get install chromium-driver)',
    };
  const args = /`wasm-pack (test .+?)`/.exec(readText(path.join(ROOT, 'README.md')))?.[1];
  if (!args) throw new Stop('The README has no command `wasm-pack test`.');
  return testWith(args.split(' '));
}

/** @returns {Promise<Count>} */
async function inFirefox() {
  if (!(await ensureOnPath('geckodriver')))
    return { passed: 0, failed: 0, notRun: 'geckodriver is missing (cargo install geckodriver)' };
  return testWith(['test', '--headless', '--firefox', '--test', 'web*']);
}

/** The tests of the bindings: with the README's command in Chromium, and then in Firefox. @returns {Promise<Count>} */
export async function wasmPackTests() {
  if (!(await ensureOnPath('wasm-pack'))) return { passed: 0, failed: 0, notRun: NO_WASM_PACK };
  return sum([await inChromium(), await inFirefox()]);
}
