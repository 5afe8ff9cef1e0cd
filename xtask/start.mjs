// `npm start`: serves the lab page as soon as it can run, and then builds the rest of the package.

import { portOf } from '../src/npm/file-server.js';
import { buildPackage, buildWasm } from './build/index.mjs';
import { buildPage } from './build/page.mjs';
import { buildRuntime } from './build/runtime.mjs';
import { handbookAddress } from './docs/handbook.mjs';
import { serve } from './serve.mjs';
import { Stop, heading, say, seconds } from './shell.mjs';

/** @param {import('./main.mjs').Arguments} args */
export async function main({ values: { port: given } }) {
  const began = Date.now();
  const port = portOf(given);
  heading('Building what is missing');
  await buildWasm();
  await Promise.all([buildRuntime(), buildPage()]);

  const { url } = await serve({ port });
  heading(`The lab is open (${seconds(began)})`);
  if (port !== 0 && !url.endsWith(`:${port}`)) say(`Port ${port} is taken, so another one was chosen.`);
  process.stdout.write(`\n    ${url}/pkg/page/\n\n`);
  say(`Ctrl-C stops the server. ${url}/www/ shows a change in www/ after a reload; after one in src/, start again.`);

  try {
    await buildPackage();
    say(`Everything is built (${seconds(began)}). The handbook is at ${url}${handbookAddress()}`);
  } catch (error) {
    if (!(error instanceof Stop)) throw error;
    // The server goes on.
    say(`The package could not be built: ${error.message.trimEnd()}`);
  }
}
