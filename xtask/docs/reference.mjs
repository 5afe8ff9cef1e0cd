// Generates a reference page for each protocol in docs/reference, and their index. Names, defaults and help texts come
// from the protocol's wasm module. A module does not describe its timers and message kinds, so those descriptions are
// the comments in its Rust source. A shipped plug-in is read from its JavaScript source.

import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { commandLine } from '../build/cargo.mjs';
import { readText } from '../build/files.mjs';
import { buildWasm, filesUnder } from '../build/index.mjs';
import { SCENARIOS, protocolFolders } from '../build/scenario-folders.mjs';
import { ROOT, Stop, say } from '../shell.mjs';
import { commandsPage } from './command-reference.mjs';
import { GENERATED, code, plain, table } from './markdown.mjs';
import { describePlugin, pluginFile } from './plugin-reference.mjs';
import { VOCABULARIES, vocabularyTypes } from './vocabulary-types.mjs';
import { typePages } from './type-reference.mjs';

/** @typedef {import('../../www/lab/engine/shapes.js').Setup} Setup */
/** @typedef {import('../../www/lab/engine/shapes.js').Param} Param */
/**
 * @typedef {Pick<Setup, 'protocol' | 'columns' | 'requests' | 'properties' | 'rules'> &
 *   {params: Param[], timers: string[][], messages: string[][]}} Described
 */
/** @typedef {{type: string, name: string, fields: string, doc: string}} Variant */

/** The index keeps the name of the page that it replaced, so that links to that page still work. */
const INDEX = 'docs/requests.md';

/** The variants of all public enums, each with its doc comment. @param {string} source @returns {Variant[]} */
function variantsIn(source) {
  const withoutAttributes = source.replace(/^ {4}#\[.*\]\n/gm, '');
  return [...withoutAttributes.matchAll(/^pub enum (\w+).*\{\n([\s\S]*?)^\}/gm)].flatMap(([, type = '', body = '']) =>
    [...body.matchAll(/((?:^ {4}\/\/\/.*\n)*)^ {4}([A-Z]\w*)(.*)/gm)].map(([, lines = '', name = '', fields = '']) => {
      const doc = lines.replace(/\s*\/\/\/\s*/g, ' ').replace(/\[(`.+?`)\]/g, '$1');
      return { type, name, fields, doc: doc.trim() };
    }),
  );
}

/**
 * Each timer's word in scripts and its description.
 * @param {string} source - of a protocol
 */
export function timersIn(source) {
  const naming = source.match(/^( *)(?:pub )?fn timer(?:_word)?\(.*\{\n[\s\S]*?^\1\}/gm)?.join('\n') ?? '';
  // A variant that holds another timer only wraps it.
  const timers = variantsIn(source).filter(({ type, fields }) => type.endsWith('Timer') && !fields.includes('Timer'));
  return timers.map(({ type, name, doc }) => {
    if (doc === '') throw new Stop(`The timer ${type}::${name} needs a doc comment for the reference.`);
    // Without an arm in `timer_word`, the word is the variant's name.
    const word = new RegExp(`\\b${type}::${name}\\b[^"]*"([^"]+)"`).exec(naming)?.[1] ?? name.toLowerCase();
    return [code(word.replace(/\{.*?\}/g, '…')), doc];
  });
}

/**
 * The description of a message kind: the comment above the line that returns it, or else the doc comment of the
 * variant that it names.
 * @param {string} kind
 * @param {string} source - of a protocol
 */
export function messageIn(kind, source) {
  const comment = new RegExp(`^ *// (.+)\\n(?:.*\\n *\\|)*(?:.*=>)? *"${kind}",?$`, 'm').exec(source)?.[1];
  const [, type, name] = new RegExp(`^ *(\\w+)::(\\w+).*=> "${kind}",$`, 'm').exec(source) ?? [];
  const doc = comment ?? variantsIn(source).find((one) => one.type === type && one.name === name)?.doc;
  if (!doc) throw new Stop(`The message ${kind} needs a comment for the reference, on its variant or its match arm.`);
  // Later sentences are about the Rust type.
  return doc.replace(/(?<=\.) .*/, '');
}

/** @param {string} title @param {string} usage @param {string[]} heads @param {string[][]} rows */
const section = (title, usage, heads, rows) =>
  `## ${title}\n\n${rows.length > 0 ? `${usage}\n\n${table(heads, rows)}` : 'None.'}\n`;

/** A protocol's scenarios, each with the words of its verdict's fix. @param {string} key */
function scenariosOf(key) {
  const files = readdirSync(path.join(SCENARIOS, key)).filter((name) => name.endsWith('.txt'));
  return files.sort().map((file) => {
    const script = readText(path.join(SCENARIOS, key, file));
    const link = `[${path.basename(file, '.txt')}](../../tests/scenarios/${key}/${file})`;
    return { link, fix: /^verdict +broken, fixed (.*)$/m.exec(script)?.[1]?.split(/[\s,]+/) ?? [] };
  });
}

/** @param {Setup['rules'][number]} rule @param {ReturnType<typeof scenariosOf>} scenarios */
function ruleItem({ id, title, source, breaksWithout, default: isOn }, scenarios) {
  const name = `${code(id)} **${plain(title)}**${isOn ? '' : ' (off by default)'}`;
  const links = scenarios.filter(({ fix }) => fix.includes(id)).map(({ link }) => link);
  return `- ${name}. *Without it:* ${plain(breaksWithout)} *Source:* ${plain(source)}. *Scripts:* ${links.join(', ')}.\n`;
}

/** @param {Described} described */
function pageOf({ protocol, params, timers, messages, columns, requests, properties, rules }) {
  const scenarios = scenariosOf(protocol.key);
  return [
    `# ${protocol.title} reference\n\n${GENERATED}\n\n${protocol.summary} In a script: \`protocol ${protocol.key}\`.\n`,
    section(
      'Parameters',
      'Set them with `params ID=VALUE`, or during a run with `at TIME param ID=VALUE`.',
      ['id', 'default', 'meaning'],
      params.map(({ id, value, title, help, choices }) => {
        const allowed = choices.length > 0 ? ` One of ${choices.map(code).join(', ')}.` : '';
        return [code(id), code(value), `**${plain(title)}.** ${plain(help)}${allowed}`];
      }),
    ),
    section(
      'Timers',
      'The actions `force`, `hold` and `release` take these words. “…” stands for a node, number or other detail.',
      ['timer', 'meaning'],
      timers,
    ),
    section(
      'Messages',
      'Actions such as `drop` and `delay`, and `expect count`, take these kinds.',
      ['kind', 'meaning'],
      messages,
    ),
    section(
      'Columns',
      'Expectations name a column by its id. A durable column survives a crash.',
      ['id', 'durable', 'meaning'],
      columns.map(({ id, title, help, isDurable }) => [
        code(id),
        isDurable ? 'yes' : 'no',
        `**${plain(title)}.** ${plain(help)}`,
      ]),
    ),
    section(
      'Requests',
      'Write a request after `at` and a time. Unless it has `{at}`, end it with `at NODE`, the node that receives it.',
      ['request', 'meaning'],
      requests.map(({ line, title, help }) => [code(line), `**${plain(title)}.** ${plain(help)}`]),
    ),
    section(
      'Properties',
      'Assert one with `expect property ID`.',
      ['id', 'meaning'],
      properties.map(({ id, title, help }) => [code(id), `**${plain(title)}.** ${plain(help)}`]),
    ),
    '## Rules\n\nRules are on unless marked otherwise. Switch them with `rules +ID -ID`, or during a run with `at TIME rule ID off`.\n',
    ...[...new Set(rules.map(({ group }) => group))].map((group) => {
      const items = rules.filter((rule) => rule.group === group).map((rule) => ruleItem(rule, scenarios));
      return `${group ? `### ${group}\n\n` : ''}${items.join('')}`;
    }),
  ].join('\n');
}

/** @param {string} key @returns {Promise<Described>} */
async function describeBuiltIn(key) {
  const { openLab } = await import('../../tests/support/core.mjs');
  const lab = await openLab(`protocol ${key}\nnodes a b c\n`);
  const [{ setup }, { params }] = [lab, await lab.frame({ frame: 0 })];
  lab.dispose();
  const files = filesUnder(path.join(ROOT, 'src', 'protocol', key)).filter((file) => file.endsWith('.rs'));
  const source = files
    .sort()
    .map((file) => readText(file))
    .join('\n');
  const messages = setup.kinds.map((kind) => [code(kind), messageIn(kind, source)]);
  return { ...setup, params, timers: timersIn(source), messages };
}

/**
 * All generated files, with those of the commands and the types. The wasm modules must be built.
 * @returns {Promise<Map<string, string>>} by path from the repository's root
 */
export async function referencePages() {
  const pages = await typePages();
  pages.set('docs/reference/commands.md', commandsPage(await commandLine()));
  const index = [];
  const all = [];
  for (const key of protocolFolders()) {
    const described = await (existsSync(pluginFile(key)) ? describePlugin(key) : describeBuiltIn(key));
    pages.set(`docs/reference/${key}.md`, pageOf(described));
    all.push(described);
    const { title, summary } = described.protocol;
    index.push(
      `## ${title}\n\n${summary} See its [reference](reference/${key}.md), or go to its [requests](reference/${key}.md#requests).\n`,
    );
  }
  pages.set(VOCABULARIES, vocabularyTypes(all));
  const about = `Each protocol has a page with the names that [scripts](scenarios.md) use: its parameters, timers, messages, columns, requests, properties and rules.
With \`transport sockets\`, those of the sockets apply as well.\n`;
  return pages.set(INDEX, [`# Protocol reference\n\n${GENERATED}\n\n${about}`, ...index].join('\n'));
}

export async function main() {
  await buildWasm();
  mkdirSync(path.join(ROOT, 'docs', 'reference'), { recursive: true });
  for (const [file, text] of await referencePages()) {
    writeFileSync(path.join(ROOT, file), text);
    say(`Wrote ${file}.`);
  }
}
