// The one tarball of a test run. Tests either install it, or use the folder pkg/ that has exactly its bytes.

import { copyFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { targetFolder } from '../build/cargo.mjs';
import { PKG, filesUnder } from '../build/files.mjs';
import { writeManifest } from '../build/manifest.mjs';
import { inScratch } from '../scratch.mjs';
import { Stop, announced, must } from '../shell.mjs';

/** Names the tarball for the tests, once the test runner has it. */
export const TARBALL_VARIABLE = 'CONSENSUS_LAB_TESTED_TARBALL';

/** Runs `npm pack ./pkg`, which builds what is stale. @returns {Promise<string>} the tarball's path */
export async function pack() {
  const folder = path.join(await targetFolder(), 'tested');
  mkdirSync(folder, { recursive: true });
  writeManifest();
  const args = ['pack', './pkg', '--silent', '--pack-destination', folder];
  const { output } = await announced('Packing', () => must('Packing', 'npm', args, { mode: 'quiet' }));
  return path.join(folder, output.trim());
}

/** The test runner's tarball. A test file that runs alone packs its own. */
export async function testedTarball() {
  return process.env[TARBALL_VARIABLE] ?? pack();
}

/**
 * Fails unless the folder has every file of the tarball, byte for byte.
 * @param {string} tarball
 * @param {string} [folder]
 */
export async function checkPackedFrom(tarball, folder = PKG) {
  if (!existsSync(tarball)) throw new Stop(`The tarball ${tarball} does not exist. \`npm pack ./pkg\` writes one.`);
  const differing = await inScratch(async (cwd) => {
    // GNU tar would take the drive of a Windows path for a host.
    copyFileSync(tarball, path.join(cwd, 'package.tgz'));
    await must(`Unpacking ${tarball}`, 'tar', ['-xzf', 'package.tgz'], { cwd, mode: 'capture' });
    const unpacked = path.join(cwd, 'package');
    const names = filesUnder(unpacked).map((file) => path.relative(unpacked, file));
    if (names.length === 0) throw new Stop(`${tarball} is not an npm package.`);
    return names.filter((name) => {
      const own = path.join(folder, name);
      return !existsSync(own) || !readFileSync(own).equals(readFileSync(path.join(unpacked, name)));
    });
  });
  if (differing.length === 0) return;
  throw new Stop(
    `${tarball} was not packed from ${folder} as it is now. Files that differ: ${differing.length}, such as ${differing[0]}.`,
  );
}
