/** Finds the step from which a run differs after an edit of its plug-in. */

import { nextTask } from '../../lab/engine/drive.js';
import { stepOf } from '../../lab/run/play/step-number.js';

/** @typedef {import('../../lab/engine/messages.js').Lab} Lab */
/** @typedef {import('../../lab/engine/messages.js').Frame} Frame */
/** `frame` is null if the runs are the same. @typedef {{frame: number | null, text: string}} Difference */

/** The page gets a turn after this many frames. */
const SLICE_FRAMES = 50;
/** This many of a step's messages can be named. The fingerprint covers all. */
const MESSAGES_MAX = 64;
/** A step of the old run is looked for among this many frames from its time on. */
const MATCH_FRAMES_MAX = 50;

/** @param {Lab} lab @param {number} frame */
function frameOf(lab, frame) {
  return lab.seek(frame).frame === frame ? lab.frame() : null;
}

/** @param {Lab} lab @param {number} frame */
function sentIn(lab, frame) {
  const sent = lab.messages(MESSAGES_MAX).filter(({ sentFrame }) => sentFrame === frame);
  return sent.map(({ kind, words, to }) => `${words.startsWith(kind) ? words : `${kind} ${words}`.trim()} to ${to}`);
}

/** @param {Frame} old @param {Frame} now */
function describeTimers(old, now) {
  const textOf = (/** @type {{leftMs: number} | undefined} */ timer) => (timer ? `due in ${timer.leftMs} ms` : 'off');
  for (const { name, timers } of now.rows) {
    const before = old.rows.find((row) => row.name === name)?.timers ?? [];
    for (const { word } of [...timers, ...before]) {
      const [was, is] = [before, timers].map((all) => textOf(all.find((timer) => timer.word === word)));
      if (was !== is) return `the timer “${word}” at ${name} is ${is}, not ${was}`;
    }
  }
  return '';
}

/** The replies to clients, which no fingerprint covers, by frame. @param {Lab} lab */
async function repliesOf(lab) {
  /** @type {Map<number | null, string>} */
  const replies = new Map();
  for (const { answeredFrame, answer, words } of await lab.clients()) {
    const earlier = replies.has(answeredFrame) ? `${replies.get(answeredFrame)} and ` : '';
    replies.set(answeredFrame, `${earlier}“${answer}” to “${words}”`);
  }
  return replies;
}

/** @param {string | undefined} was @param {string | undefined} is */
function describeReplies(was, is) {
  if (was === is) return '';
  return is ? `it replies ${is}${was ? `, not ${was}` : ''}` : `it no longer replies ${was}`;
}

/**
 * What a reader can see to differ in a frame, as a clause; empty for nothing. Both labs are at that frame.
 * @param {{lab: Lab, frame: Frame}} old
 * @param {{lab: Lab, frame: Frame}} now
 */
function describe(old, now) {
  if (old.frame.line !== now.frame.line) return `“${now.frame.line}” happens instead of “${old.frame.line}”`;
  if (old.frame.timeMs !== now.frame.timeMs) return `it happens at ${now.frame.timeMs} ms, not ${old.frame.timeMs} ms`;
  // The fingerprint leaves out times.
  if (old.frame.fingerprint === now.frame.fingerprint) return describeTimers(old.frame, now.frame);
  for (const [index, { id, title }] of now.lab.setup.columns.entries()) {
    const oldIndex = old.lab.setup.columns.findIndex((column) => column.id === id);
    for (const { name, cells } of now.frame.rows) {
      const was = old.frame.rows.find((row) => row.name === name)?.cells[oldIndex]?.text;
      const is = cells[index]?.text;
      if (was !== undefined && was !== is) return `“${title}” at ${name} is ${is || 'empty'}, not ${was || 'empty'}`;
    }
  }
  const before = sentIn(old.lab, old.frame.frame);
  const after = sentIn(now.lab, now.frame.frame);
  const added = after.find((message) => !before.includes(message));
  const removed = before.find((message) => !after.includes(message));
  if (added) return `it sends ${added}${removed ? `, not ${removed}` : ''}`;
  return removed ? `it no longer sends ${removed}` : describeTimers(old.frame, now.frame);
}

/**
 * Compares the inputs, states, disks, timers, messages and replies of two recorded runs. This moves both labs.
 * @param {Lab} before
 * @param {Lab} after
 * @param {number} lastFrame - that of the failure in `before`
 * @param {AbortSignal} signal
 * @returns {Promise<Difference>}
 */
export async function findDifference(before, after, lastFrame, signal) {
  const oldReplies = await repliesOf(before);
  const replies = await repliesOf(after);
  const start = before.startFrame();
  const place = (/** @type {number} */ frame) => (stepOf(frame, start) ? `step ${stepOf(frame, start)}` : 'the start');
  /** A difference that no cell or message shows. @type {Difference | null} */
  let hidden = null;
  for (let frame = 0; frame <= lastFrame; frame += 1) {
    if (frame % SLICE_FRAMES === 0) await nextTask();
    signal.throwIfAborted();
    const old = frameOf(before, frame);
    const now = frameOf(after, frame);
    if (!old) break;
    const clause = now
      ? describe({ lab: before, frame: old }, { lab: after, frame: now }) ||
        describeReplies(oldReplies.get(frame), replies.get(frame))
      : `“${old.line}” no longer happens`;
    if (clause && hidden) return { frame, text: `${hidden.text} At ${place(frame)}, ${clause}.` };
    if (clause) return { frame, text: `It now differs at ${place(frame)}: ${clause}.` };
    if (old.fingerprint !== now?.fingerprint)
      hidden ??= {
        frame,
        text: `It now differs at ${place(frame)}, in what the node saves or in a value that the tables do not show.`,
      };
  }
  return hidden ?? { frame: null, text: `Nothing differs up to ${place(lastFrame)}.` };
}

/**
 * The frames of the new run at which some steps of the old one still happen, and the frame of the difference.
 * @param {Lab} before
 * @param {Lab} after
 * @param {number[]} frames - in `before`, sorted
 * @param {Difference} difference
 * @param {AbortSignal} signal
 */
export async function matchingFrames(before, after, frames, difference, signal) {
  if (frames.length === 0 || difference.frame === null) return frames;
  const last = after.status().frames;
  const parting = Math.min(difference.frame, last);
  const found = [...frames.filter((frame) => frame < parting), parting];
  let next = parting;
  for (const frame of frames.filter((one) => one >= parting)) {
    await nextTask();
    signal.throwIfAborted();
    const { line, timeMs } = before.frame({ frame });
    const first = Math.max(next, timeMs > 0 ? after.frameAt(timeMs - 1, 'all') + 1 : 0);
    for (let at = first; at <= Math.min(last, first + MATCH_FRAMES_MAX); at += 1) {
      if (after.frame({ frame: at }).line !== line) continue;
      found.push(at);
      next = at + 1;
      break;
    }
  }
  return [...new Set(found)].filter((frame) => frame > 0);
}
