// `consensus-lab serve`: serves the lab page from this package, to this machine only.

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { bundle, mayNeedBundling, withInlineMap } from './bundle.js';
import { portOf, serveFiles } from './file-server.js';
import { RefusedImport } from './import-guard.js';
import { SOURCES_FILE, readSources } from './sources.js';
import { UsageError, requireBuilt } from './usage-error.js';

const PACKAGE = fileURLToPath(new URL('..', import.meta.url));
const HOME = '/page/';
const USAGE = 'Usage: consensus-lab serve [--port N] [--open] [--plugin FILE] [--trust] [FILE]';
/** @type {Record<string, string[]>} */
const OPENERS = { darwin: ['open'], win32: ['rundll32', 'url.dll,FileProtocolHandler'] };

/** @param {unknown} error */
const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/** @param {string[]} args */
function readArguments(args) {
  try {
    const { values, positionals } = parseArgs({
      args,
      options: {
        port: { type: 'string' },
        plugin: { type: 'string' },
        open: { type: 'boolean' },
        trust: { type: 'boolean' },
      },
      allowPositionals: true,
    });
    if (positionals.length > 1) throw new Error('Expected at most one script, trace or file of frames.');
    return { ...values, src: positionals[0] };
  } catch (error) {
    throw new UsageError(`${messageOf(error)}\n${USAGE}`);
  }
}

/**
 * A file's address is random, so that other users of a shared machine cannot guess it.
 * @param {string} parameter  of the page's URL
 * @param {Buffer} body
 */
function served(parameter, body) {
  return { parameter, body, address: `/own/${randomBytes(16).toString('hex')}` };
}

/** @param {string} parameter @param {string} file */
function ownFile(parameter, file) {
  try {
    return served(parameter, readFileSync(file));
  } catch (error) {
    throw new UsageError(`${file} cannot be read: ${messageOf(error)}\n${USAGE}`);
  }
}

/**
 * A file as it is now. A pipe, such as /dev/stdin, can be read only once.
 * @param {string} file
 * @param {Buffer} first - its contents at the start
 * @returns {Buffer | undefined} undefined while it is missing
 */
function latest(file, first) {
  try {
    return statSync(file).isFile() ? readFileSync(file) : first;
  } catch {
    return undefined;
  }
}

/** @param {string} file @param {boolean} isTrusted */
async function pluginFile(file, isTrusted) {
  const own = ownFile('plugin', file);
  if (!mayNeedBundling(file, own.body)) return served('plugin', withInlineMap(file, own.body));
  try {
    return served('plugin', withInlineMap(file, Buffer.from(await bundle(file, isTrusted))));
  } catch (error) {
    if (error instanceof RefusedImport) throw error;
    // What looks like an import may be in a comment.
    process.stderr.write(`${messageOf(error)}\nThe page gets the file as it is.\n`);
    return served('plugin', withInlineMap(file, own.body));
  }
}

/** The sources beside a plug-in, if it has any. Its run opens without them too. @param {string} plugin */
function sourcesOf(plugin) {
  const file = path.join(path.dirname(plugin), SOURCES_FILE);
  try {
    const body = readSources(file);
    return body ? [served('sources', body)] : [];
  } catch (error) {
    process.stderr.write(`The page shows no source, because ${file} cannot be used: ${messageOf(error)}.\n`);
    return [];
  }
}

/** @param {string} url */
function openBrowser(url) {
  const [name = 'xdg-open', ...args] = OPENERS[process.platform] ?? [];
  spawn(name, [...args, url], { stdio: 'ignore', detached: true })
    .on('error', () => process.stdout.write('No browser could be started. Open that address yourself.\n'))
    .unref();
}

/** @param {string[]} args  the arguments after `serve` */
export async function serveLab(args) {
  const { port: given, open, plugin, src, trust = false } = readArguments(args);
  const port = portOf(given);
  const files = plugin ? [await pluginFile(plugin, trust)] : [];
  if (src) {
    const own = ownFile('src', src);
    // Frames and most traces have no title but the name of their file.
    files.push({ ...own, address: `${own.address}/${path.basename(src).replace(/[^\w.-]/g, '_')}` });
  }
  if (plugin) files.push(...sourcesOf(plugin));
  requireBuilt(path.join(PACKAGE, HOME, 'index.html'));
  const home =
    HOME + files.map(({ parameter, address }, index) => `${index ? '&' : '?'}${parameter}=${address}`).join('');
  /** @type {import('./file-server.js').Interceptor} */
  const intercept = (pathname) => {
    const own = files.find(({ address }) => address === pathname);
    // The page follows a script at its first address. A plug-in is loaded once, and a later failure might not fit it.
    const body = src && own && !plugin ? latest(src, own.body) : own?.body;
    return body && { status: 200, contentType: 'application/octet-stream', body };
  };
  const { url } = await serveFiles({ root: PACKAGE, home: HOME }, { port, intercept });
  if (port !== 0 && !url.endsWith(`:${port}`)) process.stdout.write(`Port ${port} is in use.\n`);
  process.stdout.write(`The lab is at ${url}${home}\nPress Ctrl-C to stop.\n`);
  if (open) openBrowser(url + home);
}
