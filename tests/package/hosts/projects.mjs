// Creates user projects under built/ with the package as npm would publish it, and measures their download size.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { ROOT } from '../../../xtask/shell.mjs';
import { testedTarball } from '../../../xtask/test/tarball.mjs';
import { ask } from '../../support/browser/lab.mjs';
import { kilobytes } from './costs.mjs';

export const BUILT = fileURLToPath(new URL('built', import.meta.url));
const TARBALL = await testedTarball();

/** @param {string} line - for a shell, without which Windows cannot start npm @param {string} cwd */
export function attempt(line, cwd) {
  const { status, stdout, stderr } = spawnSync(line, { cwd, encoding: 'utf8', shell: true });
  return { status, stdout, words: `${stdout}${stderr}` };
}

/** @param {string} line - for a shell; it must succeed @param {string} cwd */
export function succeed(line, cwd) {
  const done = attempt(line, cwd);
  assert.equal(done.status, 0, done.words);
  return done;
}

/** @param {string} folder - is recreated @param {Record<string, string>} files */
export function writeProject(folder, files) {
  rmSync(folder, { recursive: true, force: true });
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), text);
  }
  return folder;
}

/**
 * Installs the tarball with npm, where the projects below a folder find it.
 * @param {string} folder
 * @param {Record<string, string>} [tools] - other packages and their versions
 * @returns {string} the package's folder
 */
export function installPackage(folder, tools = {}) {
  const place = path.join(folder, 'node_modules', 'consensus-lab');
  // npm would keep an earlier build with the same version.
  rmSync(place, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, 'package.json'), JSON.stringify({ private: true, dependencies: tools }));
  succeed(`npm install --no-save --no-audit --no-fund "${TARBALL}"`, folder);
  return place;
}

/** Checks that the page's lab can step with its nodes in workers. @param {import('puppeteer-core').Page} page */
export async function assertLive(page, protocol = 'raft') {
  const found = await ask(page, async (element) => {
    await element.seek(1);
    return [element.lab?.engine, element.lab?.setup.protocol.key, element.frame];
  });
  assert.deepEqual(found, ['workers', protocol, 1]);
}

/**
 * The gzipped size of a page’s downloads, in kB.
 * @param {import('puppeteer-core').Page} page
 * @param {string} folder - the URL prefix of the files to count
 */
export async function fetched(page, folder) {
  const files = await page.evaluate(() =>
    performance.getEntriesByType('resource').map(({ name }) => new URL(name).pathname),
  );
  const own = [...new Set(files)].filter((file) => file.startsWith(folder));
  return own.reduce((sum, file) => sum + kilobytes(readFileSync(path.join(ROOT, file))), 0);
}
