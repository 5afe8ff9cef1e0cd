// Converts the tables that `consensus-lab counterexamples` writes into pkg/harms.json, from which the page shows what
// fails without each rule.

import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shell.mjs';
import { readText, writeList } from './files.mjs';

const TABLES = path.join(ROOT, 'docs', 'counterexamples');
const LIST = path.join(ROOT, 'pkg', 'harms.json');

/**
 * Parses one table of docs/counterexamples.
 * @param {string} table - in Markdown
 * @param {(file: string) => string} textOf - reads a script that the table links to
 * @returns {Record<string, import('../../www/engine/messages.js').RuleResult>} by rule id
 */
export function readRuleResults(table, textOf) {
  /** @type {Record<string, import('../../www/engine/messages.js').RuleResult>} */
  const ruleResults = {};
  for (const line of table.split('\n')) {
    const [name = '', , first = '', lines = '', proof] = line.replace(/^\| | \|$/g, '').split(' | ');
    const [, linked, file = '', plain] = /^(?:\[`(\w+)`\]\(([^)]+)\)|`(\w+)`)$/.exec(name) ?? [];
    const id = linked ?? plain;
    if (id === undefined) continue;
    ruleResults[id] =
      proof === undefined
        ? {
            reason: first,
            measured: lines,
            scenario: /([^/]+\/[^/]+)\.txt$/.exec(file)?.[1] ?? null,
            ...measuredIn(lines),
          }
        : {
            property: first.replaceAll('`', ''),
            lines: Number(lines),
            proof,
            isMinimal: /^(shortest|fewest)/.test(proof),
            script: textOf(file),
          };
  }
  return ruleResults;
}

/** What the row of a rule without a counterexample says about its scenario. @param {string} text */
function measuredIn(text) {
  const missed = /Missed by the search.*`(\w+)`/.exec(text)?.[1];
  const messages = /The run sends (\d+) messages instead of (\d+)/.exec(text)?.slice(1).map(Number);
  return { ...(missed && { missed }), ...(messages && { messages }) };
}

/** The results of each protocol's rules. */
export function allRuleResults() {
  const tables = existsSync(TABLES) ? readdirSync(TABLES).filter((file) => file.endsWith('.md')) : [];
  const textOf = (/** @type {string} */ file) => readText(path.join(TABLES, file));
  const ruleResults = tables.map((file) => [file.slice(0, -'.md'.length), readRuleResults(textOf(file), textOf)]);
  return Object.fromEntries(ruleResults);
}

/** Writes pkg/harms.json if it has changed. */
export const listRuleResults = () => writeList(LIST, allRuleResults());
