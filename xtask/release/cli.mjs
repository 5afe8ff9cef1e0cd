// Asks the real command line what it accepts and prints. A release's cli.json records the answers; the tests ask again.

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { keysOf } from './json-keys.mjs';
import { jsonLines } from './rustc.mjs';

/**
 * @typedef {object} Sample
 * @property {string[]} args  `FILE` is read and `OUT` is written
 * @property {string} [file]  the text of `FILE`
 * @property {string} [fileIs]  instead of `file`: it is the output of the sample before
 * @property {number} [status]
 * @property {Record<string, import('./json-keys.mjs').Keys>} [keys]  by the `kind` of each JSON line, or `itf`
 */

const OUTPUT_BYTES_MAX = 1 << 28;
const UNKNOWN = 'no-such-word';
const HOLDS = 'protocol raft\nnodes a\nrun 1s\nexpect term a is 0\n';

export class Cli {
  /** @param {string} program @param {string} folder  where it runs and may write */
  constructor(program, folder) {
    this.program = program;
    this.folder = folder;
  }

  /** @param {string[]} args @param {string} [input] */
  call(args, input = '') {
    const options = { cwd: this.folder, input, encoding: /** @type {const} */ ('utf8'), maxBuffer: OUTPUT_BYTES_MAX };
    const { status, stdout, stderr, error } = spawnSync(this.program, args, options);
    if (status === null) throw error ?? new Error(`consensus-lab ${args.join(' ')} was ended by a signal.`);
    return { status, stdout, stderr };
  }

  /** Runs the command without arguments, so it is not for one that then works for long. @param {string} command */
  hasCommand(command) {
    return this.call([command]).stderr !== this.call([UNKNOWN]).stderr.replaceAll(UNKNOWN, command);
  }

  /** The unknown flag behind it keeps the command from running. @param {string} command @param {string} flag */
  hasFlag(command, flag) {
    const complaint = (/** @type {string} */ one) => this.call([command, `${one}=1`, `--${UNKNOWN}`]).stderr;
    return complaint(flag) !== complaint(`--${UNKNOWN}-either`).replaceAll(`--${UNKNOWN}-either`, flag);
  }

  /** The exit status in each situation. @returns {Record<string, number>} */
  statuses() {
    const run = (/** @type {string} */ script) => {
      writeFileSync(path.join(this.folder, 'script.txt'), script);
      return this.call(['run', 'script.txt']).status;
    };
    return {
      passed: run(HOLDS),
      failed: run(HOLDS.replace('is 0', 'is 99')),
      wrongUsage: this.call(['run', `--${UNKNOWN}`]).status,
      unreadableFile: this.call(['run', UNKNOWN]).status,
      mistakeInScript: run(HOLDS.replace('nodes', 'noeds')),
    };
  }

  /** The samples with the status and keys that they have now. @param {Sample[]} samples */
  play(samples) {
    let printed = '';
    return samples.map((sample) => {
      writeFileSync(path.join(this.folder, 'FILE'), sample.fileIs ? printed : (sample.file ?? ''));
      const { status, stdout } = this.call(sample.args);
      printed = stdout;
      const keys = sample.args.includes('--itf') ? this.#itfKeys() : keysByKind(jsonLines(stdout));
      return { ...sample, status, keys };
    });
  }

  /** Without the variables of the states: those are the protocol's columns. */
  #itfKeys() {
    const itf = JSON.parse(readFileSync(path.join(this.folder, 'OUT'), 'utf8'));
    const states = itf.states.map((/** @type {Record<string, unknown>} */ state) => ({ '#meta': state['#meta'] }));
    return { itf: keysOf([{ ...itf, states }]) };
  }
}

/** @param {{kind: string}[]} objects */
function keysByKind(objects) {
  const kinds = [...new Set(objects.map(({ kind }) => kind))];
  return Object.fromEntries(kinds.map((kind) => [kind, keysOf(objects.filter((object) => object.kind === kind))]));
}

/**
 * The commands of a help text, each with the flags that its usage lines and its section mention.
 * @param {string} help
 * @returns {Record<string, string[]>}
 */
export function commandsInHelp(help) {
  const usages = [...help.matchAll(/^ {2}consensus-lab (\w+)(.*)/gm)];
  const flagsOf = (/** @type {string} */ command) => {
    const section = new RegExp(`^${command} .*(\\n .*)*`, 'm').exec(help)?.[0] ?? '';
    const lines = usages.filter(([, name]) => name === command).map(([line]) => line);
    return [...new Set([...lines, section].join('\n').match(/--[a-z][a-z-]*/g))];
  };
  return Object.fromEntries(usages.map(([, command = '']) => [command, flagsOf(command)]));
}
