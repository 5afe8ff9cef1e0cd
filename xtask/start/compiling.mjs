// Lets the page run while some of its modules still compile. The server holds a request for such a module until it is
// built, and appends a script to the list of modules that tells the user what the page is waiting for.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { LIST, PKG, RUNTIME } from '../build/files.mjs';
import { recordedCards } from '../build/module-list.mjs';
import { FIRST_MODULE, STEP, folderOf, moduleOf } from '../build/modules.mjs';
import { PLUGIN } from '../build/plugins.mjs';
import { buildRuntime } from '../build/runtime.mjs';
import { ROOT } from '../shell.mjs';

const STATUS = '/compiling.json';

/** @type {Record<string, string>} */
const TITLES = {
  checker: 'The checker',
  editor: 'The script editor’s help',
  trace: 'The trace reader',
  plugin: 'The engine for plug-ins',
  'plugin-tools': 'The module with the tools for plug-ins',
};

/** @param {string} file */
const urlOf = (file) => `/${path.relative(ROOT, file).replaceAll(path.sep, '/')}`;

/**
 * @param {import('../build/queue.mjs').Queue} queue
 * @returns {import('../serve.mjs').Interceptor}
 */
export function whileCompiling({ pending, request }) {
  /** The notice for each pending module that the page has requested. @type {Map<string, string>} */
  const notices = new Map();
  /** @type {Promise<void> | undefined} */
  let runtime;
  /** @param {string} key @returns {Promise<import('../serve.mjs').Reply | undefined>} a reply if it cannot be built */
  const waitFor = async (key) => {
    if (!pending.has(key)) return undefined;
    const title = TITLES[key] ?? `The module “${key}”`;
    if (!notices.has(key)) notices.set(key, `${title} is still compiling. The page will continue when it is ready.`);
    try {
      await request(key);
      notices.delete(key);
      return undefined;
    } catch {
      const body = `${title} could not be built. The terminal that runs npm start shows why.`;
      notices.set(key, body);
      return { status: 500, body };
    }
  };
  return async (pathname) => {
    if (pathname === STATUS) {
      const body = JSON.stringify({ isDone: pending.size === 0, notice: [...notices.values()].join(' ') });
      return { status: 200, contentType: 'application/json', body };
    }
    if (pathname === urlOf(LIST) && pending.size > 0) {
      const keys = Object.keys(recordedCards());
      const late = keys.filter((key) => [key, FIRST_MODULE, PLUGIN].some((one) => pending.has(STEP + one)));
      const steps = JSON.stringify(Object.fromEntries(late.map((key) => [key, urlOf(moduleOf(STEP + key))])));
      const body = `${readFileSync(LIST, 'utf8')}(${inPage})([...protocols, traces], ${steps}, '${STATUS}');\n`;
      return { status: 200, contentType: 'text/javascript; charset=utf-8', body };
    }
    const key = [...pending].find((one) => pathname.startsWith(`${urlOf(folderOf(one))}/`));
    if ([RUNTIME, path.join(PKG, 'examples')].some((one) => pathname.startsWith(`${urlOf(one)}/`))) {
      const failure = (await waitFor(STEP + FIRST_MODULE)) ?? (await waitFor(STEP + PLUGIN));
      if (failure) return failure;
      await (runtime ??= buildRuntime());
    }
    return key === undefined ? undefined : waitFor(key);
  };
}

/**
 * Runs in the browser, from its source text.
 * @param {{key: string, module: URL, built?: () => Promise<unknown>, stepBuilt?: () => Promise<unknown>}[]} modules
 * @param {Record<string, string>} steps - the URL of each real-time module that cannot run yet, by its core's key
 * @param {string} statusUrl
 */
async function inPage(modules, steps, statusUrl) {
  // The page waits for this before it starts the timeout of a download.
  for (const one of modules) one.built = () => fetch(one.module, { method: 'HEAD' }).catch(() => {});
  // The home screen simulates its cluster meanwhile, so the core comes first.
  for (const one of modules) {
    const url = steps[one.key];
    if (!url) continue;
    /** @type {Promise<unknown> | undefined} */
    let waiting;
    const wait = async () => {
      await one.built?.();
      await fetch(url, { method: 'HEAD' }).catch(() => {});
      delete one.stepBuilt;
    };
    one.stepBuilt = () => (waiting ??= wait());
  }
  if (typeof document === 'undefined') return;
  const banner = Object.assign(document.createElement('p'), { id: 'compiling', role: 'status' });
  banner.style.cssText = `position: fixed; inset: auto 0 0; z-index: 1000; margin: 0; padding: 0.75em;
    text-align: center; font: 1rem system-ui; color: #000; background: #ffe9a8`;
  for (let isDone = false; !isDone;) {
    await new Promise((resolve) => setTimeout(resolve, 300));
    const status = await fetch(statusUrl).then(
      (response) => response.json(),
      () => ({ isDone: true, notice: '' }),
    );
    isDone = status.isDone;
    if (!status.notice) banner.remove();
    else if (!banner.isConnected) document.body.append(banner);
    if (banner.textContent !== status.notice) banner.textContent = status.notice;
  }
  banner.remove();
  for (const one of modules) delete one.stepBuilt;
}
