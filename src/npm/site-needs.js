// Reads the `<consensus-lab>` elements of a built page, and says which of the package's files they can load.
// Where the HTML does not tell which run an element will open, it gets all files.

import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

export const PACKAGE = fileURLToPath(new URL('..', import.meta.url));

/**
 * @typedef {object} Needs
 * @property {string[]} patterns  of files in the package
 * @property {string} [protocol]  that of its lab, if that can open and runs no other
 */
/**
 * What wasm/protocols.js exports.
 * @typedef {{protocols: {card: {key: string}}[], plugins: {key: string}[]}} Modules
 */

const START_TAG = /<consensus-lab(?=[\s/>])/i;
const END_TAG = /<\/consensus-lab/i;
/** Each match begins where the one before has ended, so the last one ends with its tag. */
const ATTRIBUTE = /[\s/]*([^\s=/>]+)(?:\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s>]*)))?/gy;
const INLINE_PLUGIN = /lab-plugin\b/;
const INLINE_SCRIPT =
  /<(?:pre\s[^>]*\blab-script\b|script\s[^>]*text\/consensus-lab(?!-))[^>]*>(.*?)<\/(?:pre|script)>/s;

/** A built figure with only these attributes never opens its lab by itself. */
const OF_FIGURES = ['frame', 'frames', 'seed', 'label', 'view', 'controls', 'plugin'];
/** These let an element open a run that its page does not name. */
const OPEN_ENDED = ['tour', 'hash', 'core'];

/** The files of every lab that opens, without the other ways to load the element. */
const LAB = ['!(only-*|consensus-lab|consensus_lab*|viewer|plugin-host).js', 'runtime/node-worker.js', '*.txt'];
/** It explains failures, and runs every protocol that has no smaller module. */
const LAB_MODULE = 'wasm/lab/*.wasm';
const RAFT = '{wasm,runtime}/raft/*.wasm';
const PLUGINS = ['plugin-host.js', 'wasm/lab/glue.js', LAB_MODULE, 'plugin/{quickjs.wasm,LICENSE-*}'];
/** The lists that lead from a lab's rules to the library. */
export const LISTS = { results: 'rule-results.json', lessons: 'lessons.json' };
export const SCENARIO_LIST = 'scenarios.json';
const LIBRARY = ['viewer.js', SCENARIO_LIST, ...Object.values(LISTS), 'scenarios/*/*.txt', 'stories/*/*.json'];
/** @type {Needs} */
const EVERYTHING = { patterns: [...LAB, ...PLUGINS, ...LIBRARY, '{wasm,runtime}/*/*.wasm'] };

/** What shows a built figure with its controls. @returns {string[]} */
export function figureFiles() {
  const scripts = JSON.parse(readFileSync(path.join(PACKAGE, 'figure-scripts.json'), 'utf8'));
  return ['embed.css', ...scripts, 'LICENSE-APACHE', 'LICENSE-MIT'];
}

/**
 * @param {{file: string, html: string}} page
 * @param {string} site  the folder that has it
 * @param {Modules} modules
 * @returns {Needs[]} those of each start tag, even in a comment
 */
export function needsOfPage(page, site, modules) {
  const [, ...elements] = page.html.split(START_TAG);
  return elements.map((rest) => {
    const pairs = [...rest.matchAll(ATTRIBUTE)].map(([, name = '', ...values]) => [
      name.toLowerCase(),
      values.join(''),
    ]);
    /** @type {Record<string, string>} */
    const attributes = Object.fromEntries(pairs);
    const [content = ''] = rest.split(END_TAG, 1);
    const isPlainFigure = content.includes('lab-controls') && pairs.every(([name = '']) => OF_FIGURES.includes(name));
    if (isPlainFigure && attributes['controls'] === 'none') return { patterns: [] };
    if (OPEN_ENDED.some((name) => name in attributes)) return EVERYTHING;
    const { src, scenario } = attributes;
    const hasPlugin = 'plugin' in attributes || INLINE_PLUGIN.test(content);
    const inline = INLINE_SCRIPT.exec(content)?.[1]?.replace(/&#(10|xa);/gi, '\n');
    if (inline !== undefined) return needsOfScript(inline, hasPlugin, modules);
    if (src) return needsOfScript(textOf(filesAt(src, page.file, site)), hasPlugin, modules);
    if (!scenario || !/^[\w-]+\/[\w-]+$/.test(scenario)) return EVERYTHING;
    const file = `scenarios/${scenario}.txt`;
    const needs = needsOfScript(textOf([path.join(PACKAGE, file)]), hasPlugin, modules);
    return { ...needs, patterns: [...needs.patterns, file, `stories/${scenario}.json`, 'viewer.js'] };
  });
}

/**
 * @param {string} script
 * @param {boolean} hasPlugin  its element has one
 * @param {Modules} modules
 * @returns {Needs}
 */
function needsOfScript(script, hasPlugin, { protocols, plugins }) {
  const protocol = /^[ \t]*protocol[ \t]+([\w-]+)/m.exec(script)?.[1];
  if (/^\s*[[{]/.test(script)) return { patterns: [...LAB, 'wasm/trace/*.wasm'] };
  // Each story of a lesson may have another protocol.
  if (protocol === undefined || /^[ \t]*story\b/m.test(script)) return EVERYTHING;
  if (protocols.every(({ card }) => card.key !== protocol)) {
    const isPlugin = hasPlugin || plugins.some(({ key }) => key === protocol);
    return isPlugin ? { protocol, patterns: [...LAB, ...PLUGINS] } : EVERYTHING;
  }
  return { protocol, patterns: [...LAB, LAB_MODULE, ...(protocol === 'raft' ? [RAFT] : [])] };
}

/**
 * The files that an address may mean. One from the server's root may begin with the path under which the site is served.
 * @param {string} address @param {string} page @param {string} site
 */
function filesAt(address, page, site) {
  const parts = address.replace(/[?#].*/, '').split('/');
  if (address.includes(':') || address.startsWith('//')) return [];
  if (parts[0] !== '') return [path.join(path.dirname(page), ...parts)];
  return parts.map((_, start) => path.join(site, ...parts.slice(start)));
}

/** The text of the first file that exists, or else none. @param {string[]} files */
function textOf(files) {
  const file = files.find((one) => existsSync(one) && statSync(one).isFile());
  return file ? readFileSync(file, 'utf8') : '';
}
