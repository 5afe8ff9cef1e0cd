// `npm start`: serves the lab page as soon as it can run, then builds the rest of the package.

import { portOf } from '../../src/npm/file-server.js';
import { moduleKeys } from '../build/cargo.mjs';
import { buildFonts } from '../build/fonts.mjs';
import { buildPackage } from '../build/index.mjs';
import { recordedCards } from '../build/module-list.mjs';
import { FIRST_MODULE, startModules } from '../build/modules.mjs';
import { buildPage } from '../build/page.mjs';
import { handbookAddress } from '../docs/handbook.mjs';
import { serve } from '../serve.mjs';
import { ensureNodeModules } from '../setup.mjs';
import { Stop, heading, say, seconds } from '../shell.mjs';
import { whileCompiling } from './compiling.mjs';

/** @param {import('../main.mjs').Arguments} args */
export async function main({ values: { port: given } }) {
  const began = Date.now();
  const port = portOf(given);
  heading('Building what is missing');
  const assets = ensureNodeModules().then(buildFonts);
  assets.catch(() => {});
  const { queue, writeList } = await startModules();
  const recorded = recordedCards();
  const unknown = (await moduleKeys()).filter((key) => !recorded[key]);
  for (const key of [FIRST_MODULE, ...unknown]) await queue.request(key);
  await writeList();
  // Without npm's packages the page is served unbundled, which takes twice as long to load.
  const isBundled = await attempt('The page could not be bundled', () => assets.then(buildPage));

  const { url } = await serve({ port, intercept: whileCompiling(queue) });
  heading(`The lab is open (${seconds(began)})`);
  if (port !== 0 && !url.endsWith(`:${port}`)) say(`Port ${port} is taken, so another one was chosen.`);
  process.stdout.write(`\n    ${url}${isBundled ? '/pkg/page/' : '/www/'}\n\n`);
  say(`Ctrl-C stops the server. ${url}/www/ shows a change in www/ after a reload; after one in src/, start again.`);

  if (!(await attempt('Some modules could not be built', () => queue.done.then(writeList)))) return;
  if (!isBundled || !(await attempt('The package could not be built', buildPackage))) return;
  say(`Everything is built (${seconds(began)}). The handbook is at ${url}${handbookAddress()}`);
}

/**
 * Runs a step whose failure does not stop the server.
 * @param {string} failure
 * @param {() => Promise<unknown>} step
 * @returns {Promise<boolean>} whether it succeeded
 */
async function attempt(failure, step) {
  try {
    await step();
    return true;
  } catch (error) {
    if (!(error instanceof Stop)) throw error;
    say(`${failure}: ${error.message.trimEnd()}`);
    return false;
  }
}
