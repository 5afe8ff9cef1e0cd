// For `node --require`: gives the command line a file system in which a backslash separates folders.

const fs = require('node:fs');

process.env['CONSENSUS_LAB_SEPARATOR'] = '\\';
for (const name of ['openSync', 'readdirSync', 'mkdirSync', 'statSync', 'lstatSync']) {
  const call = fs[name];
  // The program's paths are buffers.
  fs[name] = (/** @type {unknown} */ file, /** @type {unknown[]} */ ...rest) =>
    call(Buffer.isBuffer(file) ? String(file).replaceAll('\\', '/') : file, ...rest);
}
