// Which files the development server serves, and which it refuses.

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import os from 'node:os';
import path from 'node:path';
import { after, test } from 'node:test';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { serve } from '../../xtask/serve.mjs';

const root = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-serve-'));
for (const folder of ['www', 'pkg/wasm', '.git']) mkdirSync(path.join(root, folder), { recursive: true });
for (const file of ['www/index.html', 'www/a.js', 'pkg/wasm/core.wasm', 'secret.txt', '.git/config', 'www/.hidden']) {
  writeFileSync(path.join(root, file), file);
}
// On Windows, a junction needs no privilege. Other systems ignore the type.
symlinkSync(os.tmpdir(), path.join(root, 'www', 'way-out'), 'junction');

const server = await serve({ root });
after(async () => {
  await server.close();
  rmSync(root, { recursive: true });
});

/** @param {string} url */
const ask = (url) => fetch(server.url + url, { redirect: 'manual' });

test('the root redirects to the lab page', async () => {
  const answer = await ask('/');
  assert.equal(answer.status, 302);
  assert.equal(answer.headers.get('location'), '/www/');
  assert.equal(await (await ask('/www/')).text(), 'www/index.html');
});

test('scripts and modules have the MIME types that browsers require, and nothing is cached', async () => {
  const script = await ask('/www/a.js?v=1');
  assert.match(script.headers.get('content-type') ?? '', /^text\/javascript/);
  assert.equal((await ask('/pkg/wasm/core.wasm')).headers.get('content-type'), 'application/wasm');
  assert.equal(script.headers.get('cache-control'), 'no-store');
});

test('no cross-origin isolation headers are sent, as on an embedding site', async () => {
  const { headers } = await ask('/www/');
  assert.equal(headers.get('cross-origin-opener-policy'), null);
  assert.equal(headers.get('cross-origin-embedder-policy'), null);
});

test('files outside the page are not found', async () => {
  const outside = ['/secret.txt', '/.git/config', '/www/.hidden', '/www/none.js', '/www/way-out/', '/www/way-out'];
  const encoded = ['/www/%2e%2e/secret.txt', '/www/..%2fsecret.txt', '/www/..%5csecret.txt', '/www/a.js%00'];
  for (const url of [...outside, ...encoded]) assert.equal((await ask(url)).status, 404, url);
  assert.equal((await ask('/www/%ff')).status, 400);
});

test('a precompressed file is sent to clients that accept it, unless it is stale', async () => {
  const file = path.join(root, 'pkg', 'b.js');
  writeFileSync(file, 'plain');
  writeFileSync(`${file}.br`, brotliCompressSync('brotli'));
  writeFileSync(`${file}.gz`, gzipSync('gzip'));
  const sentFor = async (/** @type {string} */ accepted) =>
    (await fetch(`${server.url}/pkg/b.js`, { headers: { 'Accept-Encoding': accepted } })).text();
  assert.deepEqual(await Promise.all(['gzip, br', 'gzip', 'identity'].map(sentFor)), ['brotli', 'gzip', 'plain']);
  utimesSync(`${file}.br`, 1, 1);
  assert.equal(await sentFor('br'), 'plain');
});

test('nothing can be written', async () => {
  assert.equal((await fetch(`${server.url}/www/`, { method: 'POST' })).status, 405);
});

test('a request with a foreign Host header is refused', async () => {
  const { port } = new URL(server.url);
  /** @param {string} host @returns {Promise<number | undefined>} */
  const statusFor = (host) =>
    new Promise((done, fail) => {
      const asked = request({ host: '127.0.0.1', port, path: '/www/', headers: { Host: host } }, (answer) => {
        answer.resume();
        done(answer.statusCode);
      });
      asked.on('error', fail).end();
    });
  for (const host of [`127.0.0.1:${port}`, `localhost:${port}`, `LocalHost:${port}`])
    assert.equal(await statusFor(host), 200, host);
  for (const host of [
    `lab.example:${port}`,
    'localhost',
    `localhost:${Number(port) + 1}`,
    `localhost.example:${port}`,
    `127.0.0.1.example:${port}`,
  ]) {
    assert.equal(await statusFor(host), 421, host);
  }
});

test('if the port is taken, the next one is used', async () => {
  const taken = Number(new URL(server.url).port);
  const second = await serve({ root, port: taken });
  try {
    assert.notEqual(Number(new URL(second.url).port), taken);
  } finally {
    await second.close();
  }
});
