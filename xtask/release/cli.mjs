// Probes what the command line accepts and prints. A release's cli.json records the results, and tests compare with it.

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

  /** @param {string} command */
  hasCommand(command) {
    return this.call([command, '--help']).status === 0;
  }

  /** A trailing unknown flag keeps the command from running. @param {string} command @param {string} flag */
  hasFlag(command, flag) {
    const { stderr } = this.call([command, `${flag}=1`, `--${UNKNOWN}`]);
    return this.hasCommand(command) && !stderr.includes(`unexpected argument '${flag}'`);
  }

  /** The help text of each command. @returns {Record<string, string>} */
  helps() {
    const list = /^Commands:\n(.*?)^Options:/ms.exec(this.call(['--help']).stdout)?.[1] ?? '';
    const commands = [...list.matchAll(/^ {2}(?!help )(\w+)/gm)].map(([, command = '']) => command);
    return Object.fromEntries(commands.map((command) => [command, this.call([command, '--help']).stdout]));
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

  /** Runs the samples and returns them with their current status and keys. @param {Sample[]} samples */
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

/** The commands that the usage lines in a release's cli-help.txt name. @param {string} help */
export function commandsInHelp(help) {
  return [...new Set([...help.matchAll(/^(?: {2}|Usage: )consensus-lab (\w+)/gm)].map(([, command]) => command))];
}
