/**
 * Finds the rule that would prevent a failure.
 */

import { isScriptsRun, unscripted } from '../../run/time/marks.js';
import { rulesOff } from '../../text/enabled-rules.js';
import { list } from '../../text/format.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../engine/messages.js').Frame} Frame */

/** More rules than this are counted instead of named. */
const NAMED_MAX = 4;

/** @param {string[]} words */
function some(words) {
  const shown = NAMED_MAX - 1;
  return list(words.length > NAMED_MAX ? [...words.slice(0, shown), `${words.length - shown} others`] : words);
}

/**
 * The rules that prevent the failure. If none is known to, those that the script names or that are off, without a claim.
 * @param {Scene} scene
 * @param {Frame} frame - a frame with a violation
 * @param {readonly string[]} proven - the ids of the rules that prevent it when they are switched
 * @returns {import('../../view/failure/explanation.js').Remedy | null}
 */
export function remedyAt(scene, frame, proven) {
  const { lab, model, shown } = scene;
  const { rules, verdict } = lab.setup;
  if (rules.length === 0) return null;
  const isScript = isScriptsRun(model.status, shown.hasActions, model.marks);
  const declared = rules.flatMap((rule, index) => {
    const isOn = frame.rules[index];
    const named = (isScript && (isOn ? verdict?.fixedWithout : verdict?.fixedBy)) || [];
    return (proven.length > 0 ? proven : named).includes(rule.id) ? [{ ...rule, isOn }] : [];
  });
  const suspects =
    declared.length > 0 ? declared : rulesOff(lab.setup, frame.rules).map((rule) => ({ ...rule, isOn: false }));
  const [first] = suspects;
  if (!first) return null;
  const noun = suspects.length === 1 ? 'rule' : 'rules';
  const state = first.isOn ? 'off' : 'on';
  const isMixed = suspects.some(({ isOn }) => isOn !== first.isOn);
  const isOne = suspects.length === 1;
  const verb = isMixed ? 'decide' : first.isOn ? 'cause' : 'prevent';
  let label = `The ${noun} that ${isOne ? 'is' : 'are'} off`;
  if (declared.length > 0) label = `The ${noun} that the script names`;
  if (declared.length > 0 && proven.length > 0) label = `The ${noun} that ${verb}${isOne ? 's' : ''} it`;
  const lines = suspects.map(({ id, isOn }) => `rule ${id} ${isOn ? 'off' : 'on'}`);
  const command = isScript ? replaying([], lines) : (undoing(scene, lines) ?? replayingAgain(scene, lines));
  const title = `Replay with the ${noun} ${isMixed ? 'switched' : state}`;
  // A script's fix is for its assertions, and a property may be violated for another reason.
  const scripted = rules.filter(({ id }) => isScript && verdict?.fixedBy.includes(id));
  const isOther = scripted.length > 0 && proven.length > 0 && !scripted.some(({ id }) => proven.includes(id));
  const aside = isOther
    ? `The script’s fix, ${some(scripted.map(({ title }) => `“${title}”`))}, is for its assertions.`
    : '';
  return {
    label,
    aside,
    words: isOne ? `${first.title}.` : `${some(suspects.map(({ title }) => `“${title}”`))}.`,
    without: isOne && !first.isOn ? first.breaksWithout : '',
    // Switching a rule would spoil a goal.
    action: command && shown.controls !== 'none' && !shown.hasGoal ? { command, title } : null,
  };
}

/**
 * @param {string[]} kept - script lines that the shown branch has already
 * @param {string[]} lines
 * @returns {import('../../view/commands.js').Command}
 */
function replaying(kept, lines) {
  return { do: 'replay-with', lines: [...kept, ...lines], name: lines.join(', ') };
}

/** The user's switches of rules at time 0, as a replay makes them. @param {Scene['lab']} lab @param {Scene['model']['marks']} marks */
export function initialSwitches(lab, marks) {
  return unscripted(marks).filter(({ timeMs, words }) => timeMs === 0 && lab.parseAction(words).verb === 'rule');
}

/**
 * A branch that only switches rules at the start can be replayed with more of them.
 * @param {Scene} scene
 * @param {string[]} lines
 */
function replayingAgain({ lab, model: { marks } }, lines) {
  const actions = unscripted(marks);
  const kept = initialSwitches(lab, marks).map(({ words }) => words);
  return kept.length > 0 && kept.length === actions.length ? replaying(kept, lines) : null;
}

/**
 * A replay from the start would lose the user's actions. If one of them disabled the rule, replay without that one.
 * @param {Scene} scene
 * @param {string[]} lines - script lines that enable rules
 * @returns {import('../../view/commands.js').Command | null}
 */
function undoing({ lab, model: { marks } }, lines) {
  const line = lines.length === 1 ? `rule ${lab.parseAction(lines[0] ?? '').subject} off` : undefined;
  const mark = marks.findLast(({ words }) => words === line);
  return mark ? { do: 'strike', frame: mark.frame, line: mark.words } : null;
}
