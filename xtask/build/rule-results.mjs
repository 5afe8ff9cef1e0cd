// Collects the results that `find --each-rule` writes in pkg/rule-results.json, from which the page shows what
// fails without each rule.

import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shell.mjs';
import { readText, writeList } from './files.mjs';

const TABLES = path.join(ROOT, 'docs', 'counterexamples');
const LIST = path.join(ROOT, 'pkg', 'rule-results.json');

/**
 * @typedef {{file: string, property: string, steps: number, ending: string, result: string, needs?: string[]}
 *   | {file?: string, reason: string, measured: string, missed?: string, messages?: number[]}} Row
 */

const textOf = (/** @type {string} */ file) => readText(path.join(TABLES, file));

/** @param {Row} row @returns {import('../../www/lab/engine/messages.js').RuleResult} */
function resultOf(row) {
  if ('steps' in row) {
    const { property, steps, result, ending, file, needs } = row;
    return {
      property,
      lines: steps,
      proof: result,
      isMinimal: ending !== 'short',
      script: textOf(file),
      ...(needs && { needs }),
    };
  }
  const { file = '', ...measurement } = row;
  return { ...measurement, scenario: /([^/]+\/[^/]+)\.txt$/.exec(file)?.[1] ?? null };
}

/** @param {string} table - its file */
function resultsIn(table) {
  const rows = Object.entries(JSON.parse(textOf(table)));
  return Object.fromEntries(rows.map(([rule, row]) => [rule, resultOf(row)]));
}

/** The results of each protocol's rules. */
export function allRuleResults() {
  const tables = existsSync(TABLES) ? readdirSync(TABLES).filter((file) => file.endsWith('.json')) : [];
  return Object.fromEntries(tables.map((file) => [path.basename(file, '.json'), resultsIn(file)]));
}

/** Writes pkg/rule-results.json if it has changed. */
export const listRuleResults = () => writeList(LIST, allRuleResults());
