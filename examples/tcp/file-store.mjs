// A store in one file, with one line for each entry.

import { open, readFile, rename } from 'node:fs/promises';
import { dirname } from 'node:path';

/** @param {string} path @param {string} flags @param {string} [text] */
async function writeAndSync(path, flags, text) {
  const file = await open(path, flags);
  try {
    if (text) await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
}

/**
 * @param {string} path
 * @returns {import('consensus-lab/runtime').Store}
 */
export function fileStore(path) {
  return {
    async read() {
      const text = await readFile(path, { encoding: 'utf8', flag: 'a+' });
      // A last line without its end was cut short by a crash, so it was never acknowledged. It does not stay in the
      // way, because a node's first write is always a `replace`.
      const lines = text.split('\n');
      // The first is written whole, so the file has been cut by something else. The node reports that.
      return lines.length > 1 || text === '' ? lines.slice(0, -1) : lines;
    },
    append: (entry) => writeAndSync(path, 'a', `${entry}\n`),
    async replace(entry) {
      await writeAndSync(`${path}.new`, 'w', `${entry}\n`);
      await rename(`${path}.new`, path);
      // The rename is durable once its folder is. Windows cannot sync a folder.
      if (process.platform !== 'win32') await writeAndSync(dirname(path), 'r');
    },
  };
}
