// Installs wasm-pack and ChromeDriver if they are missing, and runs the README's command with them.

import { copyFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { toolProgram } from '../build/cargo.mjs';
import { readText } from '../build/files.mjs';
import { inScratch } from '../release/scratch.mjs';
import { ROOT, Stop, run } from '../shell.mjs';
import { CHROMIUM_FLAGS, ensureWithApt, findBrowser, findOnPath } from './browsers.mjs';
import { ensureProgram } from './conda.mjs';
import { countLibtest } from './results.mjs';

/** Only a test that hangs takes this long. The runner's default is too short for a busy machine. */
const HANG_S = 300;

/** @returns {Promise<string | undefined>} what is still missing */
async function installTools() {
  const works = async () => findOnPath(['wasm-pack']) !== undefined;
  if (!(await ensureProgram({ name: 'wasm-pack', spec: 'wasm-pack', works })))
    return 'wasm-pack is missing (cargo install wasm-pack)';
  const isInstalled = () => findOnPath(['chromedriver']) !== undefined;
  if (!(await ensureWithApt({ title: 'ChromeDriver', alternatives: [['chromium-driver']], isInstalled })))
    return 'chromedriver is missing (on Debian: sudo apt-get install chromium-driver)';
  return undefined;
}

/** @returns {Promise<import('./results.mjs').Count>} */
export async function wasmPackTests() {
  const notRun = await installTools();
  if (notRun) return { passed: 0, failed: 0, notRun };
  const args = /`wasm-pack (.+?)`/.exec(readText(path.join(ROOT, 'README.md')))?.[1];
  if (!args) throw new Stop('The README has no command of wasm-pack.');
  const runner = await toolProgram('test-runner');
  return inScratch(async (folder) => {
    // wasm-pack downloads the runner, unless it is beside a `wasm-bindgen` that reports the right version.
    for (const name of ['wasm-bindgen', 'wasm-bindgen-test-runner'])
      copyFileSync(runner, path.join(folder, name + path.extname(runner)));
    const capabilities = path.join(folder, 'webdriver.json');
    const chrome = { binary: findBrowser('chromium'), args: CHROMIUM_FLAGS };
    writeFileSync(capabilities, JSON.stringify({ 'goog:chromeOptions': chrome }));
    const env = {
      PATH: folder + path.delimiter + process.env['PATH'],
      WASM_BINDGEN_TEST_WEBDRIVER_JSON: capabilities,
      WASM_BINDGEN_TEST_TIMEOUT: String(HANG_S),
      // These tests take less time to run than to optimise.
      CARGO_PROFILE_DEV_OPT_LEVEL: '0',
    };
    const { output, status } = await run('wasm-pack', args.split(' '), { mode: 'tee', env });
    return countLibtest(output, status);
  });
}
