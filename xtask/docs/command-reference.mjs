// Generates the reference of the command line from the help that clap prints, so that the two cannot disagree.

import { Cli } from '../cli.mjs';
import { ROOT } from '../shell.mjs';
import { GENERATED, code, plain, table } from './markdown.mjs';

/** An argument or option, and its description, which is on the same line or indented further below it. */
const ENTRY = /^ {2,6}(\S.*?)(?: {2,}|$)(.*(?:\n+ {10}.*)*)/gm;
/** What clap adds to every command. */
const BUILT_IN = ['-h, --help', '-V, --version', 'help'];

/** A description as a table's cell, with a line for each of its values. @param {string} text */
function cellOf(text) {
  const lines = plain(text)
    .trim()
    .split(/\s*\n\s*/);
  return lines.map((line) => line.replace(/^- (\S+): +/, '`$1`: ')).join('<br>');
}

/** @param {string} name @param {string} help - the output of `NAME --help` */
export function commandSection(name, help) {
  const [about = '', usage = '', rest = ''] = help.split(/^Usage: (.*)/m);
  const tables = [...rest.matchAll(/^(\S.*):\n((?: .*\n|\n)*)/gm)].flatMap(([, heading = '', body = '']) => {
    const entries = [...body.matchAll(ENTRY)].filter(([, flag = '']) => !BUILT_IN.includes(flag));
    const rows = entries.map(([, flag = '', text = '']) => [code(flag), cellOf(text)]);
    return rows.length > 0 ? [table([heading, 'Meaning'], rows)] : [];
  });
  // Clap drops the full stop of the first line.
  const summary = plain(about).replace('\n', '.\n').trim();
  return [`## \`${name}\``, summary, `\`\`\`text\n${usage}\n\`\`\``, ...tables].join('\n\n');
}

/** @param {string} program - the native command line */
export function commandsPage(program) {
  const helps = Object.entries(new Cli(program, ROOT).helps());
  const links = helps.map(([name]) => `[\`${name}\`](#${name})`).join(', ');
  const about = 'This is what `COMMAND --help` prints. [The command line](../command-line.md) has examples.';
  const sections = helps.map(([name, help]) => commandSection(name, help));
  return `${['# Commands and options', GENERATED, about, links, ...sections].join('\n\n')}\n`;
}
