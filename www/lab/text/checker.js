/**
 * The text of the checker panel. The result of a search and what it depends on come from the core's report; this adds
 * the progress line, the heading, and the text for alternatives and knowledge, which only the page has.
 */

import { count } from './format.js';

/** @typedef {import('../engine/messages.js').SearchStatus} SearchStatus */
/** @typedef {import('../engine/messages.js').AlternativeList} AlternativeList */
/** @typedef {import('../engine/messages.js').KnowledgeTable} KnowledgeTable */

/** @param {number} steps */
const lengths = (steps) => count(steps, 'step');
/** @param {number} number */
const whole = (number) => number.toLocaleString('en');
/** @param {string} scope */
const scopeWords = (scope) => scope.replace(/(\d) /g, '$1, ');

/**
 * The progress of a running search.
 * @param {SearchStatus} known
 */
export function progressWords({ states, bytes, runs, found, report }) {
  const best = found
    ? `Found one with ${lengths(found.lines.length)}; looking for a shorter one.`
    : 'Nothing found yet.';
  const timed = runs + (report.sampling?.runs ?? 0);
  return `${best} ${whole(states)} states, ${whole(timed)} timed runs, ${Math.ceil(bytes / 2 ** 20)} MB.`;
}

/**
 * The heading of a result, and the core's summary with the property's title in place of its id.
 * @param {SearchStatus} known
 * @param {(property: string) => string} titleOf - returns a property's title by id
 * @returns {{sign: '✕' | '✓' | '…', title: string, words: string}}
 */
export function endingWords({ ending, found, summary, report, conclusion }, titleOf) {
  const id = found?.property;
  const words = id ? summary.replace(`${id} is violated`, () => `“${titleOf(id)}” is violated`) : summary;
  if (ending === 'fault') return { sign: '…', title: 'The checker has a bug', words };
  if (found) {
    const noun = id ? 'counterexample' : 'run';
    const kind = ending === 'shortest' ? `Shortest ${noun}` : `Found a ${noun}`;
    // The start state may have faults of its own.
    const title = found.lines.length === 0 ? kind : `${kind}: ${lengths(found.lines.length)}`;
    return { sign: id ? '✕' : '✓', title, words };
  }
  const size = report.bounds?.nodes ? `, with ${count(report.bounds.nodes, 'node')}` : '';
  const holds = conclusion.verdict === 'held';
  if (ending === 'none') return { sign: holds ? '✓' : '…', title: `None within these bounds${size}`, words };
  if (ending === 'nothing to see') return { sign: '…', title: 'None found, but nothing is proved', words };
  return { sign: '…', title: 'None found', words };
}

/**
 * Everything that the result depends on, a line each: start state, bounds, requests and properties.
 * @param {SearchStatus} known
 */
export function effortWords({ report }) {
  // The panel shows that detail separately, with its own button.
  return report.details.filter((_, index) => index !== report.unrelatedDetail).join('\n');
}

/**
 * Describes the violations that also occur with the rule enabled.
 * @param {number} others
 * @param {string} title - the title of the property that the first one violates
 */
export function othersWords(others, title) {
  if (others === 1) return `One run fails with the rule on, too. It breaks “${title}”.`;
  return `${whole(others)} runs fail with the rule on, too. The first breaks “${title}”.`;
}

/**
 * Summarises how many alternatives still lead to a failure.
 * @param {AlternativeList} map
 */
export function describeAlternatives({ alternatives, scope, requests = [] }) {
  const asked = requests.length > 0 ? ` Requests: only ${requests.map((words) => `“${words}”`).join(', then ')}.` : '';
  const within = `Remaining bounds: ${scopeWords(scope)}.${asked}`;
  if (alternatives.length === 0) return `Nothing could happen here. ${within}`;
  const failing = alternatives.filter((alternative) => alternative.found).length;
  const open = alternatives.filter((alternative) => describeAlternative(alternative).sign === '…').length;
  const fail = failing === 0 ? 'none is known to fail' : `${failing} still ${failing === 1 ? 'fails' : 'fail'}`;
  const undecided = open > 0 ? ` Not decided: ${open}.` : '';
  return `Of ${count(alternatives.length, 'thing')} that could happen here, ${fail}.${undecided} ${within}`;
}

/**
 * Describes the outcome of one alternative.
 * @param {import('../engine/messages.js').Alternative} alternative
 * @returns {{sign: '✕' | '✓' | '…', words: string}}
 */
export function describeAlternative({ ending, provedLines, found }) {
  if (found) {
    const more = found.lines.length - 1;
    return { sign: '✕', words: more === 0 ? 'Fails at once.' : `Can fail ${lengths(more)} later.` };
  }
  if (ending === 'none' || ending === 'nothing to see') return { sign: '✓', words: 'No failure in this scope.' };
  return { sign: '…', words: ending === null ? 'Not searched yet.' : `No failure up to ${lengths(provedLines)}.` };
}

/**
 * Says which nodes know a fact.
 * @param {import('../engine/messages.js').FactRow} fact
 * @param {string[]} nodes
 */
export function factWords({ title, isTrue, doubts }, nodes) {
  if (!isTrue) return `It is not true that ${title}, so nobody knows it.`;
  const [sure, unsure] = [nodes.filter((_, at) => !doubts[at]), nodes.filter((_, at) => doubts[at])];
  if (unsure.length === 0) return `Every node knows that ${title}.`;
  if (sure.length === 0) return `No node knows that ${title}.`;
  const list = new Intl.ListFormat('en-GB');
  const others = `${list.format(unsure)} ${unsure.length === 1 ? 'does' : 'do'} not`;
  return `${list.format(sure)} ${sure.length === 1 ? 'knows' : 'know'} that ${title}; ${others}.`;
}

/**
 * Why a node does not know a fact.
 * @param {string} node
 * @param {import('../engine/messages.js').Doubt} doubt
 */
export function doubtWords(node, { frame, lines }) {
  if (lines === 0) return `At step ${frame} it was not true, and ${node} was in the same state.`;
  return `${lengths(lines)} after step ${frame} it can be untrue, with ${node} in the same state.`;
}

/**
 * Describes the bounds within which “knows” was checked.
 * @param {KnowledgeTable} table
 */
export function knowledgeWords({ frame, fromFrame, lines, scope, states }) {
  const length = lines === null ? '' : ` for up to ${lengths(lines)}`;
  const runs = `runs that leave this one${length} since step ${fromFrame}`;
  return `At step ${frame}, judged by ${runs}. Scope: ${scopeWords(scope)}; ${whole(states)} states.`;
}

/**
 * What a comparison says about the search that found its run.
 * @param {SearchStatus} known
 * @returns {{title: string, facts: [string, string][]}}
 */
export function searchFacts({ ending, states, runs, report: { bounds } }) {
  const limits = (bounds?.budgets ?? []).filter(([, most]) => most > 0).map(([kind, most]) => `${kind}: ${most}`);
  const efforts = [states > 0 && `${whole(states)} states`, runs > 0 && `${whole(runs)} timed runs`];
  /** @type {[string, string][]} */
  const facts = [
    ['Searched', efforts.filter(Boolean).join(', ')],
    ['Search limits', limits.join(', ')],
    ['Shortest', ending === 'shortest' ? 'proved within these limits' : 'not proved'],
  ];
  return { title: 'Counterexample', facts: facts.filter(([, text]) => text !== '') };
}
