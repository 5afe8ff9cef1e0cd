/**
 * Collects what the *Share* menu's text files need from a lab. `text/exports.js` and `text/tables.js` have the formats.
 */

import { showsFrames, showsTrace } from '../../lab/element/scene.js';
import { nextTask } from '../../lab/engine/drive.js';
import { toJsonLines, toMermaid, toShiViz } from '../../lab/text/exports.js';
import { csvLine, toCsv } from '../../lab/text/tables.js';
import { marksOf } from '../../lab/run/time/marks.js';

/** @typedef {import('../../lab/engine/messages.js').Lab} Lab */
/** A file that covers the frames `from` to `to`. @typedef {{text: string, from: number, to: number}} Excerpt */

/** The most frames and messages in a diagram. */
export const DIAGRAM = { frames: 40, messages: 160 };
/** The most frames and messages in a ShiViz log. The lab does not look further back for messages. */
const LOG = { frames: 2_000, messages: 1_000 };
/** The most story lines that the lab returns per call. */
const PAGE_LINES = 1_000;
/** So many key moments are read in one task. */
const PAGE_MOMENTS = 100;
/** So much of a file is encoded at once. */
const PART_CHARS = 1_000_000;

/** All key moments of the shown branch. @param {Lab} lab */
export async function keyMomentsOf(lab) {
  /** @type {import('../../lab/engine/messages.js').Moment[]} */
  const moments = [];
  const { keys } = lab.status();
  while (moments.length < keys) {
    const more = lab.overTime(moments.length, Math.min(PAGE_MOMENTS, keys - moments.length));
    if (more.length === 0) break;
    moments.push(...more);
    await nextTask();
  }
  return moments;
}

/**
 * A text for the table at each key moment. A trace may have no times, and its first state is part of its data. With long logs
 * the whole has hundreds of megabytes, so it is encoded in parts.
 * @param {Lab} lab
 * @param {(table: Parameters<typeof toJsonLines>[0][number]) => string} write
 */
async function writeTables(lab, write) {
  const keys = marksOf(lab).slice(0, lab.status().keys);
  const frames = [...(showsTrace(lab) && !showsFrames(lab) ? [0] : []), ...keys.map(({ frame }) => frame)];
  /** @type {Blob[]} */
  const parts = [];
  let text = '';
  await lab.mapFrames(frames, ({ frame, timeMs, sentence, rows }) => {
    text += write({ frame, timeMs: lab.setup.hasTimes ? timeMs : null, sentence, rows });
    if (text.length < PART_CHARS) return;
    parts.push(new Blob([text]));
    text = '';
  });
  return [...parts, text];
}

/** One row per node and key moment. @param {Lab} lab */
export async function csvOf(lab) {
  const heads = toCsv([['frame', 'time_ms', 'what happened', 'node', 'status', ...columnNamesOf(lab)]]);
  const lines = await writeTables(lab, ({ frame, timeMs, sentence, rows }) => {
    const start = [`${frame}`, `${timeMs ?? ''}`, sentence];
    return rows
      .map(({ name, status, cells }) => csvLine([...start, name, status, ...cells.map(({ text }) => text)]))
      .join('');
  });
  return new Blob([heads, ...lines], { type: 'text/csv' });
}

/** @param {Lab} lab */
export async function jsonLinesOf(lab) {
  const columns = columnNamesOf(lab);
  return new Blob(await writeTables(lab, (table) => toJsonLines([table], columns)), { type: 'text/plain' });
}

/** The columns' ids, numbered where one is taken: a protocol and its transport may share an id. @param {Lab} lab */
function columnNamesOf(lab) {
  const taken = new Set(['frame', 'time_ms', 'node', 'status']);
  return lab.setup.columns.map(({ id }) => {
    let name = id;
    for (let number = 2; taken.has(name); number += 1) name = `${id}_${number}`;
    taken.add(name);
    return name;
  });
}

/**
 * Exports the run up to the current frame, as far back as all messages are known. A trace without messages is exported
 * whole.
 * @param {Lab} lab
 * @returns {Promise<Excerpt>}
 */
export async function shiVizOf(lab) {
  const { frame, rows } = lab.frame();
  if (showsTrace(lab) && lab.setup.kinds.length === 0) {
    // Such a trace does not record which node acted, so every changed row gets an event.
    const events = (await keyMomentsOf(lab)).flatMap(({ frame, sentence, cells }) =>
      cells.map(({ node }) => ({ frame, node, sentence })),
    );
    return { text: toShiViz(events, [], rows), from: 1, to: lab.status().frames };
  }
  const messages = lab.messages(LOG.messages);
  const known = messages.length < LOG.messages ? 1 : (messages[0]?.sentFrame ?? 0) + 1;
  const from = Math.max(1, frame - LOG.frames + 1, known);
  return { text: toShiViz(storyOf(lab, from, frame), messages, rows), from, to: frame };
}

/**
 * Exports the last frames up to the current one.
 * @param {Lab} lab
 * @returns {Excerpt}
 */
export function mermaidOf(lab) {
  const { frame, rows } = lab.frame();
  const from = Math.max(1, frame - DIAGRAM.frames + 1);
  return { text: toMermaid(storyOf(lab, from, frame), lab.messages(DIAGRAM.messages), rows), from, to: frame };
}

/** @param {Lab} lab @param {number} from @param {number} to - inclusive */
function storyOf(lab, from, to) {
  /** @type {import('../../lab/engine/messages.js').StoryLine[]} */
  const story = [];
  for (let next = from; next <= to; next += PAGE_LINES)
    story.push(...lab.story(next, Math.min(PAGE_LINES, to + 1 - next)));
  return story;
}
