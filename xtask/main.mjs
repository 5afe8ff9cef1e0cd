// The entry point of all project tasks: `node xtask/main.mjs --help`. The npm scripts are shortcuts for it.
// A command's module is imported only when it runs, so this file works before `npm ci`.

import { parseArgs } from 'node:util';
import { Stop, command } from './shell.mjs';

/** @typedef {{values: Record<string, any>, positionals: string[]}} Arguments */

/**
 * @typedef {object} Command
 * @property {string} about
 * @property {string} [operands]  the positional arguments, as the help shows them
 * @property {Record<string, string>} [options]  `name` or `name VALUE`, and its description
 * @property {() => Promise<{main: (args: Arguments) => unknown, help?: string}>} load  a number that `main` returns is
 *   the exit status
 */

const RUN_OPTIONS = {
  'tarball FILE': 'test this tarball and the pkg/ that it was packed from, and build neither',
};

/** @type {Record<string, Command>} */
const COMMANDS = {
  start: {
    about: 'Serve the lab page, and build what is stale',
    options: { 'port N': 'default 8080; 0 takes any free port' },
    load: () => import('./start.mjs'),
  },
  build: {
    about: 'Build the npm package in pkg/',
    options: { page: 'only what a browser loads, without the command line and the handbook' },
    load: () => import('./build/index.mjs'),
  },
  site: {
    about: 'Write the lab page and the handbook as a static site',
    operands: 'FOLDER',
    load: () => import('./site.mjs'),
  },
  libraries: {
    about: 'Build the plug-ins that wrap real libraries, for `npm start` to serve',
    load: () => import('./build/libraries.mjs'),
  },
  test: {
    about: 'Run the tests, or the named parts, files or folders of them',
    operands: '[PART… | PATH…]',
    options: {
      quick: 'the edit loop: unit tests and scenarios; the operands are crates, like raft',
      long: 'the second tier',
      ci: 'both tiers, in one queue',
      'public FOLDER': 'also the checks on public data',
      ...RUN_OPTIONS,
    },
    load: () => import('./test/index.mjs'),
  },
  'release-job': {
    about: 'Run the tests that a release needs beyond CI',
    operands: 'JOB…',
    options: { 'seed N': 'of the random tests; the default is a fresh one', ...RUN_OPTIONS },
    load: () => import('./test/release-jobs.mjs'),
  },
  fuzz: {
    about: 'Fuzz all targets, starting from fuzz/corpus (default: 60 s)',
    operands: '[SECONDS]',
    options: {
      'plain N': 'N random inputs per target instead, without cargo-fuzz',
    },
    load: () => import('./test/fuzz.mjs'),
  },
  'public-data': {
    about: 'Check published histories and traces against their known verdicts',
    operands: 'FOLDER',
    options: { 'cli PROGRAM': 'use this program instead of a debug build' },
    load: () => import('./test/public-data.mjs'),
  },
  itf: { about: 'Check that itf-py reads the ITF files that the lab writes', load: () => import('./test/itf.mjs') },
  fixtures: { about: 'Regenerate the test histories and traces', load: () => import('./test/fixtures.mjs') },
  bench: {
    about: 'Measure sizes and speeds against their budgets',
    options: {
      'only GROUPS': 'only these groups of rows, separated by commas',
      all: 'also the extra groups',
      quick: 'shorter, less exact',
      built: 'measure the package as it was last built',
    },
    load: () => import('./bench/index.mjs'),
  },
  'bench proof': {
    about: 'Time the native checker’s longest proof, and compare it with Stateright',
    operands: '[PROGRAM [BASELINE]]',
    options: { quick: 'one pair each, and a smaller model', 'no-stateright': 'only the proof' },
    load: () => import('./bench/proof.mjs'),
  },
  'bench embeds': {
    about: 'Time each kind of embed on a slow connection, after a build',
    operands: '[KIND…]',
    options: {
      files: 'show when each file arrives',
      scroll: 'scroll to the embed instead of jumping',
      'loads N': 'page loads per kind',
      'page PATH': 'the host page',
    },
    load: () => import('./bench/slow-line.mjs'),
  },
  docs: {
    about: 'Build the handbook in pkg/handbook, and check its figures and links',
    options: { 'program PATH': 'use this program instead of a debug build' },
    load: () => import('./docs/handbook.mjs'),
  },
  'docs reference': {
    about: 'Regenerate the pages of the protocols, commands and types in docs/reference',
    load: () => import('./docs/reference.mjs'),
  },
  release: {
    about: 'Record what users store with this version in tests/stored/VERSION',
    operands: 'VERSION',
    load: () => import('./release/fixtures.mjs'),
  },
  prepack: {
    about: 'Run by npm before it packs',
    load: async () => ({ main: (await import('./build/npm-hooks.mjs')).prepack }),
  },
  prepare: {
    about: 'Run by npm when it installs from git',
    load: async () => ({ main: (await import('./build/npm-hooks.mjs')).prepare }),
  },
};

/** @param {string} name @param {string} text */
const row = (name, text) => `  ${name.padEnd(16)}${text}\n`;

function overview() {
  const rows = Object.entries(COMMANDS).map(([name, { about }]) => row(name, about));
  return `Usage: node xtask/main.mjs COMMAND [--help]\n\n${rows.join('')}`;
}

/** @param {string} name @param {Command} command */
function usage(name, { about, operands, options = {} }) {
  const rows = Object.entries(options).map(([option, text]) => row(`--${option}`, text));
  const words = [name, rows.length > 0 && '[OPTIONS]', operands].filter(Boolean).join(' ');
  return `Usage: node xtask/main.mjs ${words}\n\n${about}.\n${rows.join('')}`;
}

/** @param {string} name @param {Command} chosen @param {string[]} args @returns {Arguments} */
function parse(name, chosen, args) {
  /** @type {Record<string, {type: 'string' | 'boolean', short?: string}>} */
  const options = { help: { type: 'boolean', short: 'h' } };
  const accepted = Object.keys(chosen.options ?? {});
  for (const [option = '', value] of accepted.map((one) => one.split(' '))) {
    options[option] = { type: value ? 'string' : 'boolean' };
  }
  try {
    return parseArgs({ args, options, allowPositionals: chosen.operands !== undefined });
  } catch (error) {
    throw new Stop(`${error instanceof Error ? error.message : error}\n${usage(name, chosen)}`);
  }
}

await command(async () => {
  const words = process.argv.slice(2);
  const [first = 'help'] = words;
  if (['help', '--help', '-h'].includes(first)) return void process.stdout.write(overview());
  const name = [words.slice(0, 2).join(' '), first].find((one) => Object.hasOwn(COMMANDS, one)) ?? '';
  const chosen = COMMANDS[name];
  if (!chosen) throw new Stop(`Unknown command "${first}".\n${overview()}`);
  const args = parse(name, chosen, words.slice(name.split(' ').length));
  const { main, help = '' } = await chosen.load();
  if (args.values['help']) return void process.stdout.write(usage(name, chosen) + help);
  const status = await main(args);
  return typeof status === 'number' ? status : 0;
});
