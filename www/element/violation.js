/**
 * Finds what is violated at a frame, and which rule would prevent it.
 */

import { clockOf, isTimeless, showsTrace } from './scene.js';
import { isScriptsRun } from '../run/marks.js';
import { stepOf } from '../run/steps.js';
import { rulesOff } from '../text/about.js';
import { grouped, list } from '../text/format.js';

/** @typedef {import('./scene.js').Scene} Scene */
/** @typedef {import('../engine/messages.js').Frame} Frame */
/** @typedef {import('../view/violation.js').Violation} Violation */

/** More nodes or rules than this are counted instead of named. */
const NAMED_MAX = 4;

/**
 * The invariants that are violated at a frame, the latest first.
 * @param {Scene['lab']['setup']} setup
 * @param {Frame} frame
 */
export function violatedAt({ properties: cards }, { properties }) {
  return properties
    .filter(({ standing }) => standing === 'broken')
    .map((violated) => {
      const { title = violated.id, help = '' } = cards.find(({ id }) => id === violated.id) ?? {};
      return { ...violated, title, help };
    })
    .sort((one, other) => (other.frame ?? 0) - (one.frame ?? 0));
}

/**
 * A caption without what is said about its violation next to it.
 * @param {import('../engine/messages.js').Caption} caption
 * @param {Violation} violation
 * @param {boolean} isExplained - what went wrong is said there too, and not only which invariant is violated
 */
export function withoutRepeats(caption, { title, words, line }, isExplained) {
  const lead = `${caption.headline}. `;
  const remark = isExplained && words.startsWith(lead) ? words.slice(lead.length) : '';
  const repeats = [remark, `This violates “${title}”.`, `The script expects “${line}”.`, `Found: ${words}`];
  const text = repeats.reduce((rest, repeat) => rest.replace(repeat, ''), caption.text);
  return { ...caption, text: text.replace('  ', ' ').trim() };
}

/**
 * The latest violation that is active at a frame. A failed assertion counts only at its own frame.
 * @param {Scene} scene
 * @param {Frame} frame - a frame of the current branch
 * @param {typeof import('../text/expectations.js').plainly} [plainly] - rewords an assertion; an embed need not load it
 * @returns {Violation | null} without a remedy
 */
export function violationAt(scene, frame, plainly) {
  const { lab, model } = scene;
  const broken = violatedAt(lab.setup, frame);
  const [latest, ...others] = broken;
  if (!latest && frame.mark !== 'failure') return null;
  const marks = model.marks.filter((mark) => mark.kind === 'failure' && mark.frame <= frame.frame);
  const assertion = model.status.outcome.expectations.find(
    (one) => one.standing === 'broken' && one.frame === frame.frame && marks.at(-1)?.frame === frame.frame,
  );
  const isAssertion = assertion && marks.at(-1)?.isAssertion && latest?.frame !== frame.frame;
  // A property that has time to recover stops holding before it counts as violated.
  const since = latest?.frame ?? 0;
  const start = isAssertion || !latest ? frame : (marks.find((mark) => mark.frame >= since) ?? frame);
  const step = `step ${grouped(stepOf(start.frame, model.start))}`;
  const common = {
    cells: failedCells(lab.setup, frame),
    frame: start.frame,
    when: isTimeless(scene) || showsTrace(lab) ? step : `${clockOf(lab)(start.timeMs)} · ${step}`,
    remedy: null,
  };
  const titles = (/** @type {{title: string}[]} */ all) => all.map(({ title }) => title);
  if (isAssertion) {
    const help = `Line ${assertion.line} of the script expects this.`;
    return {
      ...common,
      kind: 'assertion',
      title: plainly?.(assertion.text, lab.setup) ?? assertion.text,
      line: assertion.text,
      help,
      words: assertion.words,
      others: titles(broken),
    };
  }
  if (!latest) {
    const help = 'The tool that recorded this trace reports a violation in this state.';
    return { ...common, kind: 'invariant', title: 'The checked invariant', help, words: frame.sentence, others: [] };
  }
  const { title, help } = latest;
  const overdue =
    start !== frame && start.frame > since ? `It stopped holding at step ${since} and did not recover in time.` : '';
  return { ...common, kind: 'invariant', title, help, words: latest.words, overdue, others: titles(others) };
}

/** @param {Scene['lab']['setup']} setup @param {Frame} frame */
function failedCells({ columns }, { rows }) {
  return columns.flatMap(({ title }, index) => {
    const names = rows.filter(({ cells }) => cells[index]?.isFailed).map(({ name }) => name);
    return names.length === 0 ? [] : [`“${title}” of ${some(names)}`];
  });
}

/** @param {string[]} words */
function some(words) {
  const shown = NAMED_MAX - 1;
  return list(words.length > NAMED_MAX ? [...words.slice(0, shown), `${words.length - shown} others`] : words);
}

/**
 * The rules that the script names as the fix, or else the rules that are off.
 * @param {Scene} scene
 * @param {Frame} frame - a frame with a violation
 * @returns {import('../view/violation.js').Remedy | null}
 */
export function remedyAt(scene, frame) {
  const { lab, model, shown } = scene;
  const { rules, verdict } = lab.setup;
  if (rules.length === 0) return null;
  const isScript = isScriptsRun(model.status, shown.hasActions, model.marks);
  const declared = rules.flatMap((rule, index) => {
    const isOn = frame.rules[index];
    return isScript && (isOn ? verdict?.fixedWithout : verdict?.fixedBy)?.includes(rule.id) ? [{ ...rule, isOn }] : [];
  });
  const suspects =
    declared.length > 0 ? declared : rulesOff(lab.setup, frame.rules).map((rule) => ({ ...rule, isOn: false }));
  const [first] = suspects;
  if (!first) return { label: 'Rules', words: 'No rule is turned off, so none would prevent it.', action: null };
  const noun = suspects.length === 1 ? 'rule' : 'rules';
  const state = first.isOn ? 'off' : 'on';
  const isMixed = suspects.some(({ isOn }) => isOn !== first.isOn);
  const verb = first.isOn ? 'cause' : 'prevent';
  const label =
    declared.length > 0
      ? `The ${noun} that ${isMixed ? 'decide' : verb}${suspects.length === 1 ? 's' : ''} it`
      : `The ${noun} that ${suspects.length === 1 ? 'is' : 'are'} off`;
  const lines = suspects.map(({ id, isOn }) => `rule ${id} ${isOn ? 'off' : 'on'}`);
  const command = isScript
    ? { do: /** @type {const} */ ('replay-with'), lines, name: lines.join(', ') }
    : undoing(scene, lines);
  const title = `Replay with the ${noun} ${isMixed ? 'switched' : state}`;
  return {
    label,
    words: suspects.length === 1 ? `${first.title}.` : `${some(suspects.map(({ title }) => `“${title}”`))}.`,
    action:
      command && shown.controls !== 'none' ? { command, title, help: first.isOn ? '' : first.breaksWithout } : null,
  };
}

/**
 * A replay from the start would lose the user's actions. If one of them disabled the rule, replay without that one.
 * @param {Scene} scene
 * @param {string[]} lines - script lines that enable rules
 * @returns {import('../view/dom.js').Command | null}
 */
function undoing({ model: { marks } }, lines) {
  const line = lines.length === 1 ? lines[0]?.replace(/on$/, 'off') : undefined;
  const mark = marks.findLast(({ words }) => words === line);
  return mark ? { do: 'strike', frame: mark.frame, line: mark.words } : null;
}
