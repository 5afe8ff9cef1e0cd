// A reporter for Node's test runner that prints each failure as soon as its test ends. The built-in ones keep the order
// in which tests were declared, and the runner holds their output back.

import { setMaxListeners } from 'node:events';
import path from 'node:path';
import { inspect } from 'node:util';
import { ROOT } from '../shell.mjs';

// Each reporter adds listeners to the runner's stream. With three, Node would warn of a leak in every process.
setMaxListeners(15);

/** @param {AsyncIterable<import('node:test/reporters').TestEvent>} events */
export default async function* reportFailures(events) {
  const reported = new WeakSet();
  for await (const { type, data } of events) {
    // `test:fail` waits for the files before this one.
    if (type !== 'test:complete') continue;
    /** @type {(Error & {failureType?: string}) | undefined} */
    const error = data.details.error;
    if (!error || error.failureType === 'subtestsFailed' || reported.has(error)) continue;
    reported.add(error);
    const place = data.file ? ` (${path.relative(ROOT, data.file)}:${data.line})` : '';
    yield `\n✖ ${data.name}${place}\n${inspect(error.cause ?? error)}\n`;
  }
}
