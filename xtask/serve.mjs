// A server for the page on this machine: a request comes in, a file of www/, pkg/ or tests/ goes out.
// It sends no COOP/COEP headers on purpose: the lab must work where a documentation site embeds it.

import { readFileSync, realpathSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { ROOT, Stop } from './shell.mjs';

/** The folders that a page may ask for; everything else does not exist for it. */
const OPEN = ['www', 'pkg', 'tests'];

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
 * @param {string} root
 * @param {string} url  the request's path and query
 * @returns {{file: string} | {redirect: string} | {status: number}}
 */
export function resolve(root, url) {
  let pathname;
  try {
    pathname = decodeURIComponent(new URL(url, 'http://localhost').pathname);
  } catch {
    return { status: 400 };
  }
  if (pathname === '/' || pathname === '/www') return { redirect: '/www/' };
  // `new URL` has taken out plain `..`; an encoded one is still there.
  const parts = pathname.split(/[/\\]/).filter((part) => part !== '');
  if (parts.some((part) => part.startsWith('.') || part.includes('\0'))) return { status: 404 };
  if (!OPEN.includes(parts[0] ?? '')) return { status: 404 };
  const wanted = path.join(root, ...parts, ...(pathname.endsWith('/') ? ['index.html'] : []));
  try {
    const file = realpathSync(wanted);
    // A link that leads out of the folder is refused like a path that does.
    if (!file.startsWith(realpathSync(root) + path.sep)) return { status: 404 };
    return statSync(file).isFile() ? { file } : { redirect: `${pathname}/` };
  } catch {
    return { status: 404 };
  }
}

/**
 * Whether a request means this server by one of its own names. Another name that leads to this machine is somebody
 * else's page, which could read along (DNS rebinding).
 * @param {string | undefined} host  the header
 * @param {number | undefined} port
 */
export function isOwnHost(host, port) {
  return ['127.0.0.1', 'localhost'].some((name) => host?.toLowerCase() === (port === 80 ? name : `${name}:${port}`));
}

/**
 * Whole and at once: a page asks for some sixty small files, and as streams they cost twice as much.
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
 * What the build has compressed is sent so, as a site's server would: then a slow line can be tried here.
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
 * Sees each request before it is answered. It may take its time, and give another answer.
 * @typedef {(pathname: string) => Reply | undefined | Promise<Reply | undefined>} Interceptor
 * @typedef {{status: number, contentType?: string, body?: string}} Reply
 */

/**
 * Serves the repository to this machine only.
 * @param {{root?: string, port?: number, cache?: string, intercept?: Interceptor}} [options]  port 0 takes any free
 *   one; `cache`: what browsers may keep
 * @returns {Promise<{url: string, close: () => Promise<void>}>}
 */
export async function serve({ root = ROOT, port = 0, cache = 'no-store', intercept } = {}) {
  const server = createServer(async (request, response) => {
    if (!isOwnHost(request.headers.host, request.socket.localPort)) {
      response
        .writeHead(421, { 'Content-Type': 'text/plain; charset=utf-8' })
        .end('This server answers to 127.0.0.1 and localhost alone.\n');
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
    const answer = resolve(root, request.url ?? '/');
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
 * @returns {Promise<number>} the port that it got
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
    if (error?.code === 'EACCES')
      throw new Stop(`Port ${candidate} is not for ordinary users. Choose one above 1023: npm start -- --port 8080`);
    if (error?.code !== 'EADDRINUSE') throw error;
  }
  throw new Stop(
    `Ports ${port} to ${last} are all taken. Choose another: npm start -- --port ${Math.max(1024, port - 1000)}`,
  );
}
