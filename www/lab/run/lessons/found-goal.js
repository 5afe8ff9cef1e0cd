/**
 * Writes the lesson in which a reader finds a counterexample of the checker again.
 */

import { actionsIn, linesWithout, textOf } from '../../engine/script.js';
import { foundWords } from '../../text/goals.js';

/**
 * A checker result and its search config.
 * @typedef {object} Find
 * @property {import('../../engine/messages.js').Counterexample} found
 * @property {import('../../engine/messages.js').SearchStatus['ending']} ending
 * @property {import('../../engine/messages.js').Setup} setup
 * @property {import('../../engine/messages.js').Parser} parser
 * @property {string[]} rules - the ids of the disabled rules
 */
/**
 * What such a lesson is made of. Runs that were stored before 0.3 have it in this form. `from` is when the reader takes
 * over, `goal` is `broken` and a property, and `show` the solution. After the frame `after`, every event counts.
 * @typedef {{title: string, text: string, from: string, allowed: Record<string, number>, goal: string, proof: string,
 *   because: string, hints: string[], show: string[], script: string, after?: number | undefined}} Challenge
 */

/** @param {Find} find */
export function foundLesson({ found: { property, lines, script }, ending, setup, parser, rules }) {
  const parsed = parser.parseScript(script);
  // The leading comment is about the solution.
  const kept = linesWithout(parsed, ['title', 'expect', 'verdict', 'table']).slice(parsed.commentLines);
  /** @type {typeof kept} */
  const show = [];
  /** @type {Challenge['allowed']} */
  const allowed = {};
  // Search from the end, because the prefix before the search's start state may contain identical lines.
  for (const { words } of lines.toReversed()) {
    const { text } = actionsIn(parser.parseScript(words))[0] ?? parser.parseAction(words);
    const at = kept.findLastIndex(({ action }) => action?.text === text);
    if (at < 0) throw new Error(`The run that was found has no line “${words}”.`);
    show.unshift(...kept.splice(at, 1));
  }
  for (const { verb } of show.flatMap(({ action }) => action ?? []))
    if (verb !== 'deliver') allowed[verb] = (allowed[verb] ?? 0) + 1;
  // In an untimed search the user chooses every event; in a timed one only the user's own actions count.
  const after = lines[0]?.before?.frame;
  const title = setup.properties.find(({ id }) => id === property)?.title ?? '';
  const off = setup.rules.filter(({ id }) => rules.includes(id));
  return challengeLesson({
    ...foundWords({ allowed, after }, title, off),
    from: after === undefined ? (show[0]?.args[0] ?? '0s') : `frame ${after}`,
    after,
    allowed,
    goal: `broken ${property}`,
    proof: ending === 'shortest' || ending === 'fewest' ? ending : 'short',
    show: show.map(({ keyword, args }) => [keyword, ...args].join(' ')),
    script: textOf(kept),
  });
}

/** @param {Challenge} challenge */
export function challengeLesson({ title, text, from, allowed, goal, proof, because, hints, show, script, after }) {
  const limits = Object.entries(allowed).flat();
  return [
    `lesson ${title}`,
    `story ${title}`,
    script.trimEnd(),
    'table Here you take over',
    `when at ${from}`,
    `question ${text}`,
    `goal ${goal.replace('broken ', 'not property ')}`,
    `allow ${limits.length > 0 ? limits.join(' ') : 'deliver 0'}`,
    ...(after === undefined ? [] : ['count events']),
    ...hints.map((hint) => `hint ${hint}`),
    ...show.map((line) => `solution ${line}`),
    `solved ${proof === 'short' ? because : 'The checker has proved that no solution is shorter.'}`,
    '',
  ].join('\n');
}
