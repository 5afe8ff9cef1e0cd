// A static file server on 127.0.0.1, used by `consensus-lab serve`, `npm start` and the tests.
// It sends no COOP/COEP headers on purpose: the lab must work where a documentation site embeds it.

import { readFileSync, realpathSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { UsageError } from './usage-error.js';

/**
 * @typedef {object} Site
 * @property {string} root  the folder that is served
 * @property {string} home  the path that `/` redirects to
 * @property {string[]} [folders]  if given, only these folders of `root` are served
 */

/**
 * @typedef {object} ServerOptions
 * @property {number} [port]  0, the default, takes any free port
 * @property {string} [cache]  the Cache-Control header
 * @property {Interceptor} [intercept]
 */

const DEFAULT_PORT = 8080;
const PRIVILEGED_PORT_MAX = 1023;

/** How many ports after the wanted one are tried. */
const PORTS_MAX = 20;

/** @type {Record<string, string>} */
const TYPES = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.mjs': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json; charset=utf-8',
  '.map': 'application/json; charset=utf-8',
  '.txt': 'text/plain; charset=utf-8',
  '.md': 'text/plain; charset=utf-8',
  '.wasm': 'application/wasm',
  '.woff2': 'font/woff2',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.ico': 'image/x-icon',
};

/**
 * @param {Site} site
 * @param {string} url  the request's path and query
 * @returns {{file: string} | {redirect: string} | {status: number}}
 */
export function resolveRequest({ root, home, folders }, url) {
  let pathname;
  try {
    pathname = decodeURIComponent(new URL(url, 'http://localhost').pathname);
  } catch {
    return { status: 400 };
  }
  if (pathname === '/') return { redirect: home };
  // `new URL` resolves a plain `..`, but one with an encoded slash survives.
  const parts = pathname.split(/[/\\]/).filter((part) => part !== '');
  if (parts.some((part) => part.startsWith('.') || part.includes('\0'))) return { status: 404 };
  if (folders && !folders.includes(parts[0] ?? '')) return { status: 404 };
  const wanted = path.join(root, ...parts, ...(pathname.endsWith('/') ? ['index.html'] : []));
  try {
    const file = realpathSync(wanted);
    // A link that leads out of the folder is refused like a path that does.
    if (!file.startsWith(realpathSync(root) + path.sep)) return { status: 404 };
    return statSync(file).isFile() ? { file } : { redirect: `/${parts.map(encodeURIComponent).join('/')}/` };
  } catch {
    return { status: 404 };
  }
}

/**
 * Whether the Host header names this server. Any other name that resolves to this machine belongs to a foreign page,
 * which could read the responses (DNS rebinding).
 * @param {string | undefined} host  the header
 * @param {number | undefined} port
 */
function isOwnHost(host, port) {
  return ['127.0.0.1', 'localhost'].some((name) => host?.toLowerCase() === (port === 80 ? name : `${name}:${port}`));
}

/**
 * Reads the file synchronously and whole: the page requests about sixty small files, and streams take twice as long.
 * @param {string} file
 */
function contentsOf(file) {
  try {
    return readFileSync(file);
  } catch {
    return null;
  }
}

/**
 * Picks a precompressed variant if there is one, as a production server would, so slow connections can be tested here.
 * @param {string} file
 * @param {string} accepted  the request's header
 * @returns {{file: string, encoding?: string}}
 */
function smallest(file, accepted) {
  const changed = (/** @type {string} */ name) => statSync(name, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const found = [
    { file: `${file}.br`, encoding: 'br' },
    { file: `${file}.gz`, encoding: 'gzip' },
  ].find((one) => accepted.split(/\s*,\s*/).includes(one.encoding) && changed(one.file) >= changed(file));
  return found ?? { file };
}

/**
 * Called before each request is answered. It may delay the response or replace it.
 * @typedef {(pathname: string) => Reply | undefined | Promise<Reply | undefined>} Interceptor
 * @typedef {{status: number, contentType?: string, body?: string | Uint8Array}} Reply
 */

/**
 * Serves a folder to this machine only.
 * @param {Site} site
 * @param {ServerOptions} [options]
 * @returns {Promise<{url: string, close: () => Promise<void>}>}
 */
export async function serveFiles(site, { port = 0, cache = 'no-store', intercept } = {}) {
  const server = createServer(async (request, response) => {
    if (!isOwnHost(request.headers.host, request.socket.localPort)) {
      response
        .writeHead(421, { 'Content-Type': 'text/plain; charset=utf-8' })
        .end('Invalid Host header: expected 127.0.0.1 or localhost.\n');
      return;
    }
    if (request.method !== 'GET' && request.method !== 'HEAD') {
      response.writeHead(405, { Allow: 'GET, HEAD' }).end();
      return;
    }
    const other = await intercept?.((request.url ?? '/').replace(/\?.*/, ''));
    if (other) {
      const headers = { 'Content-Type': other.contentType ?? 'text/plain', 'Cache-Control': cache };
      response.writeHead(other.status, headers).end(other.body);
      return;
    }
    const answer = resolveRequest(site, request.url ?? '/');
    const sent = 'file' in answer ? smallest(answer.file, String(request.headers['accept-encoding'])) : null;
    const bytes = sent && contentsOf(sent.file);
    if ('redirect' in answer) {
      response.writeHead(302, { Location: answer.redirect }).end();
    } else if ('status' in answer || bytes === null) {
      response
        .writeHead('status' in answer ? answer.status : 404, { 'Content-Type': 'text/plain; charset=utf-8' })
        .end('Not found.\n');
    } else {
      response.writeHead(200, {
        'Content-Type': TYPES[path.extname(answer.file)] ?? 'application/octet-stream',
        'Content-Length': bytes.length,
        ...(sent?.encoding ? { 'Content-Encoding': sent.encoding } : {}),
        'Cache-Control': cache,
        'X-Content-Type-Options': 'nosniff',
      });
      response.end(request.method === 'HEAD' ? undefined : bytes);
    }
  });
  const taken = await listen(server, port);
  return {
    url: `http://127.0.0.1:${taken}`,
    close: () =>
      new Promise((done) => {
        server.close(() => done());
        server.closeAllConnections();
      }),
  };
}

/**
 * @param {import('node:http').Server} server
 * @param {number} port
 * @returns {Promise<number>} the port that was bound
 */
async function listen(server, port) {
  const last = port === 0 ? 0 : Math.min(port + PORTS_MAX, 65_535);
  for (let candidate = port; candidate <= last; candidate += 1) {
    /** @type {NodeJS.ErrnoException | undefined} */
    const error = await new Promise((done) => {
      server.once('error', done);
      server.listen(candidate, '127.0.0.1', () => {
        server.off('error', done);
        done(undefined);
      });
    });
    const address = server.address();
    if (!error && address && typeof address === 'object') return address.port;
    if (error?.code === 'EACCES' && candidate <= PRIVILEGED_PORT_MAX)
      throw new UsageError(`Port ${candidate} needs administrator rights. Choose one above 1023 with --port.`);
    // Windows reserves ranges of higher ports, and reports EACCES for those.
    if (error?.code !== 'EADDRINUSE' && error?.code !== 'EACCES') throw error;
  }
  throw new UsageError(`Ports ${port} to ${last} are all in use. Choose another with --port.`);
}

/** @param {string | undefined} given  the value of `--port` */
export function portOf(given) {
  if (given === undefined) return DEFAULT_PORT;
  if (!/^\d+$/.test(given) || Number(given) > 65_535) {
    throw new UsageError(`Invalid port ${JSON.stringify(given)}: expected a number from 0 (any free port) to 65535.`);
  }
  return Number(given);
}
