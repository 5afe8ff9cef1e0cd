// Installs a program that the tests need from conda-forge into the target folder, if the machine lacks it.

import path from 'node:path';
import { targetFolder } from '../build/cargo.mjs';
import { announced, run } from '../shell.mjs';

const INSTALLERS = ['micromamba', 'mamba', 'conda'];

/**
 * @typedef {object} Program
 * @property {string} name  in lower case, also the name of its folder
 * @property {string} spec  the conda package, with its version if that matters
 * @property {() => Promise<boolean>} works  whether the one on the PATH will do
 */

/**
 * Puts a program on this process's PATH.
 * @param {Program} program
 * @returns {Promise<boolean>} whether that has worked
 */
export async function ensureProgram({ name, spec, works }) {
  if (await works()) return true;
  const prefix = path.join(await targetFolder(), name.toLowerCase());
  process.env['PATH'] = path.join(prefix, 'bin') + path.delimiter + process.env['PATH'];
  const args = ['create', '--yes', '--prefix', prefix, '--override-channels', '--channel', 'conda-forge', spec];
  for (const installer of INSTALLERS) {
    if (await works()) return true;
    const { status } = await run(installer, ['--version'], { mode: 'capture' });
    if (status !== 0) continue;
    await announced(`Installing ${name} with ${installer}`, () => run(installer, args, { mode: 'quiet' }));
  }
  return works();
}
