// Finds Chromium and Firefox for the tests, installs them with apt if permitted, and launches them with puppeteer.

import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
} from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { Stop, announced, run } from '../shell.mjs';

/** @typedef {'chromium' | 'firefox'} BrowserName */
/** @typedef {import('puppeteer-core').Browser} Browser */

/** @type {BrowserName[]} */
export const BROWSER_NAMES = ['chromium', 'firefox'];

const MAC = '/Applications';
const WINDOWS = [process.env['PROGRAMFILES'], process.env['PROGRAMFILES(X86)'], process.env['LOCALAPPDATA']].filter(
  (folder) => folder !== undefined,
);

/** How to find each browser: its environment variable, executable names, usual paths and apt packages. */
const PLACES = {
  chromium: {
    title: 'Chrome or Chromium',
    variable: 'CHROME_BIN',
    programs: ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable', 'chrome'],
    files: [
      `${MAC}/Google Chrome.app/Contents/MacOS/Google Chrome`,
      `${MAC}/Chromium.app/Contents/MacOS/Chromium`,
      ...WINDOWS.map((folder) => path.join(folder, 'Google', 'Chrome', 'Application', 'chrome.exe')),
      ...WINDOWS.map((folder) => path.join(folder, 'Chromium', 'Application', 'chrome.exe')),
    ],
    packages: ['chromium'],
  },
  firefox: {
    title: 'Firefox',
    variable: 'FIREFOX_BIN',
    programs: ['firefox', 'firefox-esr'],
    files: [
      `${MAC}/Firefox.app/Contents/MacOS/firefox`,
      ...WINDOWS.map((folder) => path.join(folder, 'Mozilla Firefox', 'firefox.exe')),
    ],
    packages: ['firefox-esr', 'firefox'],
  },
};

/** Among other things, these turn off Chromium's background connections, which the tests do not need. */
export const CHROMIUM_FLAGS = [
  '--no-sandbox', // root and most containers cannot have the sandbox; only pages of our own are opened
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--disable-dev-shm-usage',
  // The omnibox popup is a web page that every window loads, which doubles the cost of opening the lab.
  '--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup',
];

/** Frames per second of a page that is not timed. Without a GPU, a playing page at 60 keeps a core busy. */
export const FRAME_RATE = 10;

/**
 * Options that save CPU time when rendering is neither inspected nor timed.
 * @type {Record<BrowserName, import('puppeteer-core').LaunchOptions>}
 */
export const UNWATCHED = {
  chromium: {
    // Skip GPU emulation, and the spare renderer process that a fresh profile cannot use.
    args: ['--disable-gpu', '--disable-software-rasterizer', '--disable-features=SpareRendererForSitePerProcess'],
  },
  firefox: { extraPrefsFirefox: { 'layout.frame_rate': FRAME_RATE } },
};

/**
 * @param {BrowserName} name
 * @returns {string | undefined} the path of its executable
 */
export function findBrowser(name) {
  const { variable, programs, files } = PLACES[name];
  const named = process.env[variable];
  if (named) {
    if (isProgram(named)) return named;
    throw new Stop(
      `${variable} is ${named}, which is not an executable file. Correct it, or unset it to search the usual places.`,
    );
  }
  return findOnPath(programs) ?? files.find(isProgram);
}

/** The path of the first of these programs that is on the PATH. @param {string[]} programs */
export function findOnPath(programs) {
  const folders = (process.env['PATH'] ?? '').split(path.delimiter).filter((folder) => folder !== '');
  const endings = process.platform === 'win32' ? ['.exe'] : [''];
  const onPath = programs.flatMap((program) =>
    folders.flatMap((folder) => endings.map((ending) => path.join(folder, program + ending))),
  );
  return onPath.find(isProgram);
}

/** @param {string} file */
function isProgram(file) {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/**
 * Finds browsers, and installs missing ones if apt can run without a password. Calls may overlap.
 * @template {BrowserName} [Name=BrowserName]
 * @param {readonly Name[]} [names]
 * @returns {Promise<Record<Name, string>>} the executable of each
 */
export async function ensureBrowsers(names = /** @type {Name[]} */ (BROWSER_NAMES)) {
  const paths = /** @type {Record<Name, string>} */ ({});
  for (const name of names) {
    const { title, packages } = PLACES[name];
    const alternatives = packages.map((one) => [one]);
    await ensureWithApt({ title, alternatives, isInstalled: () => findBrowser(name) !== undefined });
    paths[name] = found(name);
  }
  return paths;
}

/** Chromium without windows, in which a test takes about 30 % less CPU time. Debian has a package. */
const HEADLESS_SHELL = 'chromium-headless-shell';

/** The path of the headless shell, unless the user has chosen a Chromium. */
export function findHeadlessShell() {
  return process.env[PLACES.chromium.variable] ? undefined : findOnPath([HEADLESS_SHELL]);
}

/** Installs the headless shell if apt has it. Otherwise its tests run in the full browser. */
export async function tryInstallingHeadlessShell() {
  const { status } = await run('apt-cache', ['show', HEADLESS_SHELL], { mode: 'capture' });
  if (status !== 0 || process.env[PLACES.chromium.variable]) return;
  const isInstalled = () => findHeadlessShell() !== undefined;
  await ensureWithApt({ title: 'Chromium’s headless shell', alternatives: [[HEADLESS_SHELL]], isInstalled });
}

/**
 * @param {BrowserName} name
 * @returns {string}
 */
function found(name) {
  const program = findBrowser(name);
  if (program) return program;
  const { title, variable, packages } = PLACES[name];
  const debian = os.platform() === 'linux' ? ` On Debian or Ubuntu: sudo apt-get install ${packages[0]}.` : '';
  throw new Stop(
    `${title} is missing. Install it, or set ${variable} to its program, and run this command again.${debian}`,
  );
}

/** The command that runs apt-get as root, or `undefined` if that needs a password. */
async function aptGet() {
  if (!existsSync('/usr/bin/apt-get')) return undefined;
  if (process.getuid?.() === 0) return ['apt-get'];
  const sudo = await run('sudo', ['-n', 'true'], { mode: 'capture' });
  return sudo.status === 0 ? ['sudo', '-n', 'apt-get'] : undefined;
}

/**
 * @typedef {object} AptSoftware
 * @property {string} title
 * @property {string[][]} alternatives  sets of packages, tried in order, because distributions name them differently
 * @property {() => boolean} isInstalled
 */

/** Installations take turns, because apt-get waits for only one of its locks. @type {Promise<unknown>} */
let lastInstallation = Promise.resolve();
let isAptUpdated = false;

/**
 * Installs software if it is missing. Throws a `Stop` if apt-get runs and fails.
 * @param {AptSoftware} software
 * @returns {Promise<boolean>} false if it is missing and apt-get cannot run without a password
 */
export async function ensureWithApt(software) {
  // While apt-get runs, a program may be there before its libraries are, so the check waits for its turn too.
  const installation = lastInstallation.then(() => software.isInstalled() || installWithApt(software));
  lastInstallation = installation.catch(() => {});
  return installation;
}

/** @param {AptSoftware} software */
async function installWithApt({ title, alternatives, isInstalled }) {
  const [program, ...prefix] = (await aptGet()) ?? [];
  if (!program) return false;
  /** @param {string[]} args */
  const apt = (...args) =>
    run(program, [...prefix, '-o', 'DPkg::Lock::Timeout=600', ...args], {
      mode: 'capture',
      env: { DEBIAN_FRONTEND: 'noninteractive' },
    });
  return announced(`Installing ${title} with apt-get (about 100 MB)`, async () => {
    let log = '';
    if (!isAptUpdated) {
      const { status, output } = await apt('update');
      isAptUpdated = status === 0;
      log += output;
    }
    for (const packages of alternatives) {
      log += (await apt('install', '--yes', '--no-install-recommends', ...packages)).output;
      if (isInstalled()) return true;
    }
    throw new Stop(`apt-get could not install ${title}. Its output:\n${log.slice(-3000)}`);
  });
}

/** A larger program is not a shell script, and is not read. */
const WRAPPER_BYTES_MAX = 1 << 16;

/**
 * The name of the snap that a program starts, if any. Ubuntu's /usr/bin/firefox is a script that runs
 * /snap/bin/firefox, which is a link to the program `snap`.
 * @param {string} program
 */
function snapOf(program) {
  if (path.basename(realpathSync(program)) === 'snap') return path.basename(program);
  if (statSync(program).size > WRAPPER_BYTES_MAX) return undefined;
  return /\bexec \/snap\/bin\/([\w-]+)/.exec(readFileSync(program, 'utf8'))?.[1];
}

/**
 * Creates a temporary folder that a browser can read and write; a snap has a /tmp of its own. The caller removes it.
 * @param {BrowserName} name
 */
export function temporaryFolderFor(name) {
  const snap = snapOf(found(name));
  const parent = snap ? path.join(os.homedir(), 'snap', snap, 'common') : os.tmpdir();
  mkdirSync(parent, { recursive: true });
  return mkdtempSync(path.join(parent, 'consensus-lab-'));
}

/**
 * Launches a headless browser.
 * @param {BrowserName} name
 * @param {import('puppeteer-core').LaunchOptions} [options]
 * @returns {Promise<Browser>}
 */
export async function launch(name, options = {}) {
  const { default: puppeteer } = await import('puppeteer-core');
  const executablePath = options.executablePath ?? found(name);
  // Puppeteer would create the profile in /tmp, and removes only a profile that it has created.
  const userDataDir = snapOf(executablePath) && temporaryFolderFor(name);
  if (userDataDir) process.once('exit', () => rmSync(userDataDir, { recursive: true, force: true, maxRetries: 5 }));
  try {
    return await puppeteer.launch({
      browser: name === 'firefox' ? 'firefox' : 'chrome',
      executablePath,
      headless: true,
      userDataDir,
      ...options,
      // A copy, because puppeteer mutates the array.
      args: name === 'firefox' ? [] : [...CHROMIUM_FLAGS, ...(options.args ?? [])],
      // A long wasm test can keep a page busy for minutes, so leave timeouts to the tests.
      protocolTimeout: 600_000,
      timeout: 120_000,
    });
  } catch (error) {
    throw new Stop(
      `${executablePath} failed to start in headless mode: ${error instanceof Error ? error.message : error}`,
    );
  }
}

/** The processor's model and the number of its cores, for the reports. */
export function machine() {
  const cpus = os.cpus();
  let model = cpus[0]?.model.trim() ?? '';
  if (model === '' && existsSync('/proc/cpuinfo')) {
    model = /model name\s*: (.*)/.exec(readFileSync('/proc/cpuinfo', 'utf8'))?.[1] ?? '';
  }
  return `${cpus.length} × ${model || 'unknown processor'}, ${Math.round(os.totalmem() / 2 ** 30)} GB, ${os.platform()} ${os.arch()}`;
}
