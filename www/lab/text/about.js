/**
 * Describes a scenario in sentences, from its script.
 */

import { list } from './format.js';

/** @typedef {import('../engine/messages.js').Setup} Setup */

/** Precedes the description of a run that has been changed. */
const ORIGINAL = 'In the original run:';

/**
 * Puts the leading comment of one script before another, which the core has written and so has none.
 * @param {string} script
 * @param {Setup['parsed']} from
 * @param {boolean} [isChanged] - the run was modified, so the comment may no longer be accurate
 */
export function withDescription(script, { lines, commentLines, describesOriginal }, isChanged = false) {
  if (commentLines === 0) return script;
  const lead = isChanged && !describesOriginal ? [`# ${ORIGINAL}`] : [];
  return [...lead, ...lines.slice(0, commentLines).map(({ text }) => text), script].join('\n');
}

/** Marks a script's description as referring to the original run. @param {string} description @param {Setup['parsed']} script */
export function ofOriginal(description, { describesOriginal }) {
  return description === '' || describesOriginal ? description : `${ORIGINAL} ${description}`;
}

/**
 * A run's title for display. In one that the checker wrote, rules and properties get their titles in place of their ids.
 * @param {Pick<Setup, 'title' | 'parsed' | 'rules' | 'properties'>} setup
 */
export function plainTitle({ title, parsed, rules, properties }) {
  const named = (/** @type {{id: string, title: string}[]} */ cards, /** @type {(string | null)[]} */ ids) => {
    const titles = ids.map((id) => cards.find((one) => one.id === id)?.title ?? '');
    return titles.includes('') ? '' : list(titles.map(quoted));
  };
  const clauses = parsed.title.map(({ text, without, property }) => {
    if (named(rules, without)) return `Without ${named(rules, without)}`;
    const violated = named(properties, [property]);
    // The settings that the failure needs may follow. Its explanation describes them.
    return violated ? `${violated} is violated` : text;
  });
  return parsed.title.every(({ text }, at) => text === clauses[at]) ? title : clauses.join(': ');
}

/**
 * Describes the scenario's declared verdict.
 * @param {Pick<Setup, 'verdict' | 'rules' | 'parsed'>} setup
 */
export function claimOf({ verdict, rules, parsed }) {
  if (!verdict) return '';
  if (verdict.declared === 'holds') return 'Should work.';
  const { fixedBy, fixedWithout } = verdict;
  if (fixedBy.length + fixedWithout.length === 0)
    return parsed.finding ? 'A search found this failure.' : 'Should fail.';
  const names = (/** @type {string[]} */ ids) =>
    list(ids.map((id) => quoted(rules.find((rule) => rule.id === id)?.title ?? id)));
  const them = (/** @type {string[]} */ ids) => (ids.length === 1 ? 'it' : 'them');
  if (fixedWithout.length === 0) return `Fails without ${names(fixedBy)}, works with ${them(fixedBy)}.`;
  if (fixedBy.length === 0) return `Fails with ${names(fixedWithout)}, works without ${them(fixedWithout)}.`;
  return `Should fail; works with ${names(fixedBy)} and without ${names(fixedWithout)}.`;
}

/** @param {string} text */
export function quoted(text) {
  return `“${text}”`;
}
