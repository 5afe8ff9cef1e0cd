// Servers for the pages of users' projects. Each is stopped when its test ends.

import assert from 'node:assert/strict';
import { serveFiles } from '../../../src/npm/file-server.js';
import { eventually } from '../../support/real-time.mjs';
import { start } from './projects.mjs';

export const PAGE_HEAD = '<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,">';

/** Serves a folder while `body` runs, which gets the URL. */
export async function withSite(root, body) {
  const site = await serveFiles({ root, home: '/index.html' });
  try {
    await body(site.url);
  } finally {
    await site.close();
  }
}

/** Runs a command that serves a page. `body` gets the address that it prints, and can wait for further output. */
export async function whileServing(command, options, body) {
  const { child, closed, signalAll } = start(command, options);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (text) => (output += text));
  const printed = (pattern) =>
    eventually(() => {
      assert.equal(child.exitCode, null, output);
      return pattern.exec(output);
    });
  try {
    const [, url] = await printed(/(http:\/\/127\.0\.0\.1:\S+)\s/);
    await body({ url, printed });
  } finally {
    signalAll('SIGINT');
    await closed;
  }
}
