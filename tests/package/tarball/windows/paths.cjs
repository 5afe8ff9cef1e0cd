// For `node --require`: gives the command line a file system in which a backslash separates folders.

const fs = require('node:fs');

process.env['CONSENSUS_LAB_SEPARATOR'] = '\\';
const translated = (/** @type {unknown} */ file) =>
  typeof file === 'string' || Buffer.isBuffer(file) ? String(file).replaceAll('\\', '/') : file;
for (const name of ['openSync', 'readdirSync', 'mkdirSync', 'statSync', 'lstatSync', 'rmSync']) {
  const call = fs[name];
  fs[name] = (/** @type {unknown} */ file, /** @type {unknown[]} */ ...rest) => call(translated(file), ...rest);
}
for (const name of ['renameSync', 'linkSync']) {
  const call = fs[name];
  fs[name] = (/** @type {unknown} */ from, /** @type {unknown} */ to) => call(translated(from), translated(to));
}
