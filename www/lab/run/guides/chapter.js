/**
 * A chapter of a tour, independent of the DOM: builds its script and runs its actions.
 */

import { isDeclaredBroken } from '../../engine/script-text.js';
import { loadEngine } from '../open.js';
import { holdsNow, stopTimeMs, toMoment, seekUntil } from '../time/moment.js';
import { replayWith } from '../saved/replay.js';
import { turnOf } from './tour.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/messages.js').Chapter} Chapter */

/** How long to wait for a condition past the current time, once the scenario has ended. */
const CONDITION_TIMEOUT_MS = 60_000;

/**
 * The script of a chapter. The scenario's expectations stay only if they show the failure that the chapter is about;
 * any others describe a run that the chapter's button is going to change. Where several rules prevent that failure, the
 * verdict names the chapter's, so that the explanation does too.
 * @param {string} text - the scenario's script
 * @param {Pick<Chapter, 'rules' | 'fix'>} chapter
 * @param {string} [title] - replaces the scenario's title, which would give away how the run ends
 */
export async function scriptOf(text, { rules, fix }, title) {
  /** @type {import('../../engine/messages.js').ScriptEdit[]} */
  const edits = [{ do: 'without', keywords: ['table'] }];
  if (title) edits.push({ do: 'line', keyword: 'title', argument: title });
  if (rules !== '' || !isDeclaredBroken(text)) edits.push({ do: 'without', keywords: ['expect', 'verdict'] });
  else if (fix) edits.push({ do: 'fix', ids: fix });
  if (rules !== '') edits.push({ do: 'line', keyword: 'rules', argument: rules });
  return (await loadEngine()).editScript(text, edits);
}

/**
 * Runs a chapter's actions without animation.
 * @param {Lab} lab - positioned at the chapter's start
 * @param {Chapter} chapter
 * @param {AbortSignal} signal
 * @returns {Promise<boolean>} whether the chapter's `see` condition became true
 */
export async function tryOut(lab, chapter, signal) {
  const enabled = lab.frame({ frame: 0 }).rules;
  for (const action of chapter.actions) {
    const turn = turnOf(action, lab.setup, enabled);
    if (turn.do === 'act') await lab.act(turn.line);
    else if (turn.do === 'replay') await replayWith(lab, turn.lines, turn.name);
    else if (turn.do === 'seek') await toMoment(lab, turn.at, signal);
    else if (turn.do === 'play') await playUntil(lab, turn.until, signal);
  }
  return runToCondition(lab, chapter, signal);
}

/** @param {Lab} lab @param {string} until @param {AbortSignal} signal */
async function playUntil(lab, until, signal) {
  if (stopTimeMs(lab, until) !== null) await toMoment(lab, until, signal);
  else await seekUntil(lab, until, latestMs(lab), signal);
}

/**
 * Runs until a `see` condition holds or, for an `end` condition, checks it at the end.
 * @param {Lab} lab
 * @param {Pick<Chapter, 'see' | 'seeAtEnd'>} chapter
 * @param {AbortSignal} signal
 */
export async function runToCondition(lab, { see, seeAtEnd }, signal) {
  if (seeAtEnd === undefined) return seekUntil(lab, see, latestMs(lab), signal);
  await toMoment(lab, 'end', signal);
  return holdsNow(lab, seeAtEnd);
}

/** @param {Lab} lab */
function latestMs(lab) {
  return Math.max(lab.setup.endMs ?? 0, lab.status().timeMs + CONDITION_TIMEOUT_MS);
}
