// `consensus-lab serve` on files in a temporary folder.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { ROOT } from '../../xtask/shell.mjs';

/**
 * Serves copies of two fixtures while `use` runs.
 * @param {string} name - of the fixtures NAME.js and NAME.txt
 * @param {string | Uint8Array | undefined} sources - the contents of sources.json
 * @param {(url: string) => Promise<void>} use
 * @returns {Promise<string>} what the server has printed to its standard error
 */
export async function withServed(name, sources, use) {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-served-'));
  const [plugin, script] = ['js', 'txt'].map((ending) => {
    copyFileSync(new URL(`../data/plugins/${name}.${ending}`, import.meta.url), path.join(folder, `${name}.${ending}`));
    return path.join(folder, `${name}.${ending}`);
  });
  if (sources !== undefined) writeFileSync(path.join(folder, 'sources.json'), sources);
  return serving(folder, ['--plugin', plugin, script], use);
}

/** Serves a script, which `use` can save again. */
export async function withServedScript(text, use) {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-served-'));
  const save = (changed) => writeFileSync(path.join(folder, 'story.txt'), changed);
  save(text);
  return serving(folder, [path.join(folder, 'story.txt')], (url) => use(url, save));
}

async function serving(folder, args, use) {
  const launcher = path.join(ROOT, 'pkg', 'bin', 'consensus-lab.js');
  const server = spawn(process.execPath, [launcher, 'serve', '--port', '0', ...args]);
  let errors = '';
  server.stderr.on('data', (text) => (errors += text));
  const closed = once(server, 'close');
  try {
    const [printed] = await Promise.race([once(server.stdout, 'data'), closed]);
    const [url] = /http\S+/.exec(String(printed)) ?? [];
    if (!url) throw new Error(`The server has not started: ${errors}`);
    await use(url);
  } finally {
    server.kill();
    await closed;
    rmSync(folder, { recursive: true });
  }
  return errors;
}
