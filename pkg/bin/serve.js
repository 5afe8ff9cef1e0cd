// `consensus-lab serve`: serves the lab page from this package, to this machine only.

import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { readPort, serveFiles } from './file-server.js';
import { requireBuilt } from './usage-error.js';

const PACKAGE = fileURLToPath(new URL('..', import.meta.url));
const HOME = '/page/';

/** @param {string[]} args  the arguments after `serve` */
export async function serveLab(args) {
  const port = readPort(args, 'consensus-lab serve [--port N]');
  requireBuilt(path.join(PACKAGE, HOME, 'index.html'));
  const { url } = await serveFiles({ root: PACKAGE, home: HOME }, { port });
  if (port !== 0 && !url.endsWith(`:${port}`)) process.stdout.write(`Port ${port} is in use.\n`);
  process.stdout.write(`The lab is at ${url}${HOME}\nPress Ctrl-C to stop.\n`);
}
