// Calls the native command line, and reads what it prints.

import { spawnSync } from 'node:child_process';

const OUTPUT_BYTES_MAX = 1 << 28;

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

  /** The help text of each command. @returns {Record<string, string>} */
  helps() {
    const list = /^Commands:\n(.*?)^Options:/ms.exec(this.call(['--help']).stdout)?.[1] ?? '';
    const commands = [...list.matchAll(/^ {2}(?!help )(\w+)/gm)].map(([, command = '']) => command);
    return Object.fromEntries(commands.map((command) => [command, this.call([command, '--help']).stdout]));
  }
}

/** @param {string} text - one JSON value in each line @returns {any[]} */
export function jsonLines(text) {
  return text
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line));
}
