/**
 * The text of the checker panel. The result of a search, with what it proves, is the core's `summary`; this adds the
 * progress line, the heading, and the text for alternatives and knowledge, which only the page has.
 */

import { count } from './words.js';

/** @typedef {import('../engine/messages.js').HuntKnown} HuntKnown */
/** @typedef {import('../engine/messages.js').RoadMap} RoadMap */
/** @typedef {import('../engine/messages.js').KnowledgeTable} KnowledgeTable */

/** A length is one step more or less. @param {number} lines */
const lengths = (lines) => count(lines, 'line');
/** @param {number} number */
const whole = (number) => number.toLocaleString('en');
/** @param {string} scope */
const scopeWords = (scope) => scope.replace(/(\d) /g, '$1, ');

/**
 * How the search stands, while it goes on.
 * @param {HuntKnown} known
 */
export function progressWords({ provedLines, provedSteps, states, statesByLine, bytes, runs, found, isPart }) {
  const [before = 0, last = 0] = statesByLine.slice(-2);
  const growth = before > 0 ? last / before : 0;
  const next = growth > 1.05 ? ` The next line costs about ${growth.toFixed(1)} times as much.` : '';
  const soFar = found ? `A way of ${lengths(found.lines.length)} is known. Looking for a shorter one. ` : '';
  const disturbed = runs > 0 ? ` ${whole(runs)} disturbed runs,` : '';
  const tried = `${whole(states)} states,${disturbed} ${Math.ceil(bytes / 2 ** 20)} MB.`;
  if (isPart) return `${soFar}Trying the whole scope: ${tried}${next}`;
  const steps = provedSteps === null ? '' : ', nor with more deliveries';
  return `${soFar}Nothing found with up to ${lengths(provedLines)}${steps}: ${tried}${next}`;
}

/**
 * The heading of a result, and the core's summary with the property's title in place of its id.
 * @param {HuntKnown} known
 * @param {(property: string) => string} titleOf - of a property, by its id
 * @returns {{sign: '✕' | '✓' | '…', title: string, words: string}}
 */
export function endingWords({ ending, provedLines, states, interventions, found, summary }, titleOf) {
  const id = found?.property;
  const titled = id ? summary.replace(id, () => `“${titleOf(id)}”`) : summary;
  const words = titled.replace(/^./, (first) => first.toUpperCase()).replace(/\.?$/, '.');
  if (ending === 'fault') return { sign: '…', title: 'The checker has a fault', words };
  if (found) {
    const when = found.lines.length === 0 ? 'without any help' : `after ${lengths(found.lines.length)}`;
    const title = `${ending === 'shortest' ? 'Shortest' : 'Short'}: it ${id ? 'fails' : 'happens'} ${when}`;
    return { sign: id ? '✕' : '✓', title, words };
  }
  if (ending === 'none') return { sign: '✓', title: 'None in this scope', words };
  if (ending === 'nothing to see') return { sign: '…', title: 'Nothing to see', words };
  // Liveness properties are only checked by runs with injected faults.
  return { sign: '…', title: `None up to ${lengths(states === 0 ? interventions : provedLines)}`, words };
}

/**
 * Notes on where the search began and why it ended.
 * @param {HuntKnown} known
 */
export function effortWords({ opening, isFull, isPart, requests = [], found }) {
  const sentences = [
    isPart && 'With other kinds of steps there may be a shorter way.',
    requests.length > 0 && !found && `Clients ask: ${requests.join(', then ')}.`,
    opening !== '' && `It begins with ${opening}.`,
    isFull && 'The search has used all its memory. A smaller scope goes deeper.',
  ];
  return sentences.filter(Boolean).join(' ');
}

/**
 * What fails with the rule on as well.
 * @param {number} others
 * @param {string} title - of the property that the first of them breaks
 */
export function othersWords(others, title) {
  if (others === 1) return `One run fails with the rule on, too. It breaks “${title}”.`;
  return `${whole(others)} runs fail with the rule on, too. The first breaks “${title}”.`;
}

/**
 * How many roads still lead to a failure.
 * @param {RoadMap} map
 */
export function roadsWords({ roads, scope }) {
  const within = `Left to use: ${scopeWords(scope)}.`;
  if (roads.length === 0) return `Nothing could happen here. ${within}`;
  const failing = roads.filter((road) => road.found).length;
  const open = roads.filter((road) => roadWords(road).sign === '…').length;
  const fail = failing === 0 ? 'none is known to fail' : `${failing} still ${failing === 1 ? 'fails' : 'fail'}`;
  const undecided = open > 0 ? ` Not decided: ${open}.` : '';
  return `Of ${count(roads.length, 'thing')} that could happen here, ${fail}.${undecided} ${within}`;
}

/**
 * Where one road leads.
 * @param {import('../engine/messages.js').Road} road
 * @returns {{sign: '✕' | '✓' | '…', words: string}}
 */
export function roadWords({ ending, provedLines, found }) {
  if (found) {
    const more = found.lines.length - 1;
    return { sign: '✕', words: more === 0 ? 'Fails at once.' : `Can fail ${lengths(more)} later.` };
  }
  if (ending === 'none' || ending === 'nothing to see') return { sign: '✓', words: 'No failure in this scope.' };
  return { sign: '…', words: ending === null ? 'Not searched yet.' : `No failure up to ${lengths(provedLines)}.` };
}

/**
 * Who knows a fact, in a sentence.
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
  if (lines === 0) return `At frame ${frame} it was not true, and ${node} was in the same state.`;
  return `${lengths(lines)} after frame ${frame} it can be untrue, with ${node} in the same state.`;
}

/**
 * How far “knows” goes.
 * @param {KnowledgeTable} table
 */
export function knowledgeWords({ frame, fromFrame, lines, scope, states }) {
  const length = lines === null ? '' : ` for up to ${lengths(lines)}`;
  const runs = `runs that leave this one${length} since frame ${fromFrame}`;
  return `At frame ${frame}, judged by ${runs}. Scope: ${scopeWords(scope)}; ${whole(states)} states.`;
}
