// Starts WebKitGTK on a virtual display, and sends it WebDriver commands. Puppeteer cannot drive WebKit.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import http from 'node:http';
import os from 'node:os';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { xwdToPng } from './screenshot.mjs';

/** @typedef {(command: string, parameters?: object) => Promise<any>} Send  a GET if there are no parameters */

/** Even on a busy machine, this expires only for something that never happens. */
const HANG_MS = 300_000;
const POLL_MS = 100;
export const SCREEN = { width: 1366, height: 860 };

const BROWSER_ENV = {
  // Otherwise a Wayland desktop would show the window.
  GDK_BACKEND: 'x11',
  NO_AT_BRIDGE: '1',
  // Emulating a GPU costs more than drawing without one.
  WEBKIT_DISABLE_COMPOSITING_MODE: '1',
  WEBKIT_SKIA_ENABLE_CPU_RENDERING: '1',
  // Limits that are reported for Apple's systems: the stack of a worker, and the wasm memories with guard pages.
  JSC_maxPerThreadStackUsage: String(512 << 10),
  JSC_maxNumWasmFastMemories: '3',
};

/**
 * Returns the first truthy result of `check`.
 * @template T
 * @param {() => Promise<T>} check
 * @param {string} what  for the error message
 */
export async function poll(check, what) {
  const endMs = Date.now() + HANG_MS;
  while (Date.now() < endMs) {
    const result = await check();
    if (result) return result;
    await sleep(POLL_MS);
  }
  throw new Error(`Timed out waiting for ${what}`);
}

/** @param {string} url @param {string} method @param {object} [parameters] */
async function request(url, method, parameters) {
  // Not `fetch`, which tests/support/core.mjs replaces. A new connection cannot be closed as idle under a request.
  const sent = http.request(url, { method, agent: false, signal: AbortSignal.timeout(HANG_MS) });
  const [response] = await once(sent.end(JSON.stringify(parameters)), 'response');
  const { value } = await json(response);
  if (response.statusCode !== 200)
    throw Object.assign(new Error(`${value.error}: ${value.message}`), { code: value.error });
  return value;
}

/** @returns {Promise<number>} */
async function freePort() {
  const server = http.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
}

/** @returns {Promise<{send: Send, screenshot: () => Buffer, close: () => Promise<void>}>} */
export async function launchWebkit() {
  const home = mkdtempSync(path.join(os.tmpdir(), 'consensus-lab-webkit-'));
  /** @type {ReturnType<typeof start>[]} */
  const programs = [];
  // The browser ends with its display, even if it no longer answers.
  const close = async () => {
    await Promise.all(programs.map((program) => program.stop()));
    rmSync(home, { recursive: true, force: true, maxRetries: 5 });
  };
  try {
    const frameBuffer = ['-screen', '0', `${SCREEN.width}x${SCREEN.height}x24`, '-fbdir', home];
    const screen = start('Xvfb', ['-displayfd', '1', ...frameBuffer, '-nocursor', '-nolisten', 'tcp', '-noreset']);
    programs.push(screen);
    const display = await screen.until(async (output) => /^(\d+)\n/m.exec(output)?.[1]);
    const port = await freePort();
    const env = { ...BROWSER_ENV, DISPLAY: `:${display}`, XDG_CACHE_HOME: home, XDG_DATA_HOME: home };
    const driver = start('WebKitWebDriver', ['--host=127.0.0.1', `--port=${port}`], env);
    programs.push(driver);
    const url = `http://127.0.0.1:${port}`;
    await driver.until(() => request(`${url}/status`, 'GET').catch(() => null));
    const alwaysMatch = { timeouts: { script: HANG_MS, pageLoad: HANG_MS } };
    const { sessionId } = await request(`${url}/session`, 'POST', { capabilities: { alwaysMatch } });
    /** @type {Send} */
    const send = (command, parameters) =>
      request(`${url}/session/${sessionId}/${command}`, parameters ? 'POST' : 'GET', parameters);
    return { send, close, screenshot: () => xwdToPng(readFileSync(path.join(home, 'Xvfb_screen0'))) };
  } catch (error) {
    await close();
    throw error;
  }
}

/**
 * Starts a program in the background.
 * @param {string} program
 * @param {string[]} args
 * @param {Record<string, string>} [env]
 */
function start(program, args, env = {}) {
  const child = spawn(program, args, { env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'pipe'] });
  const streams = [child.stdout, child.stderr];
  let output = '';
  let isRunning = true;
  for (const stream of streams) stream.on('data', (text) => (output += text));
  const ended = once(child, 'exit')
    .catch((error) => (output += `${error.message}. \`npm test -- webkit\` installs it.`))
    .then(() => (isRunning = false));
  return {
    /** Polls until it is ready, and fails if it ends first. @template T @param {(output: string) => Promise<T>} check */
    until: (check) =>
      poll(() => {
        if (!isRunning) throw new Error(`${program} failed to start: ${output}`);
        return check(output);
      }, program),
    async stop() {
      child.kill();
      await ended;
      // Its own children may still hold the pipes.
      for (const stream of streams) stream.destroy();
    },
  };
}
