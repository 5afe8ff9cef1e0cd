// `npm start`: builds whatever is missing or stale and serves the lab page. Opens nothing.
//
//   npm start -- --port 9000
//
// The page is bundled; where npm's packages cannot be had, it is served as it stands in www/, which loads in twice the
// time.

import { readPort } from '../../pkg/bin/file-server.js';
import { Stop, command, heading, say } from '../shell.mjs';
import { buildPackage, buildWasm } from '../build/index.mjs';
import { buildHandbook, handbookAddress } from '../docs/handbook.mjs';
import { serve } from '../serve.mjs';

await command(async () => {
  const port = readPort(process.argv.slice(2), 'npm start -- --port 9000');
  heading('Building what is missing');
  await buildWasm();
  const isBundled = await bundled();
  const { url } = await serve({ port });
  heading('The lab is open');
  if (port !== 0 && !url.endsWith(`:${port}`)) say(`Port ${port} is taken, so another one was chosen.`);
  const rest = isBundled
    ? `\n${url}/www/ is the same as it stands in www/: there a change needs only a reload. After one in src/ start it again.`
    : 'After a change in src/ start it again; a change in www/ needs only a reload.';
  process.stdout.write(`\n    ${url}${isBundled ? '/pkg/page/' : '/www/'}\n\nCtrl-C ends it. ${rest}\n`);
  await handbook(url);
});

/** Builds the handbook while the lab is open already, and says where it is. @param {string} url */
async function handbook(url) {
  try {
    await buildHandbook();
    say(`The handbook is at ${url}${handbookAddress()}`);
  } catch (error) {
    if (!(error instanceof Stop)) throw error;
    say(`There is no handbook: ${error.message.trimEnd()}`);
  }
}

/** Whether the page could be bundled. */
async function bundled() {
  try {
    await buildPackage({ isQuick: true });
    return true;
  } catch (error) {
    if (!(error instanceof Stop)) throw error;
    say(`The page is served as it stands, because it could not be bundled: ${error.message.trimEnd()}`);
    return false;
  }
}
