/**
 * Makes the cards of a lesson's part. Each of its runs is played in a lab of its own, which is closed afterwards.
 */

import { recordStops } from '../play/stops.js';
import { withoutUnseenColumns } from '../seen-columns.js';
import { writtenRequest } from '../time/written-tables.js';

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/shapes.js').WrittenTable} WrittenTable */
/**
 * `run` is the index of its run within the part, and `columnIds` are the columns that its author has named.
 * @typedef {import('../../../viewer/slides/model.js').Slide & {run: number, columnIds: string[]}} LessonCard
 */
/** @typedef {Omit<import('../../../viewer/slides/model.js').Part, 'cards'> & {cards: LessonCard[]}} LessonPart */

/** An animation has at most so many states, the last ones before its table, and looks back over so many steps. */
const STATES_MAX = 60;
const STEPS_MAX = 1000;

/**
 * @param {import('../../engine/shapes.js').LessonRun[]} runs
 * @param {(script: string) => Promise<Lab>} open
 * @returns {Promise<LessonPart>}
 * @throws {Error} if a script is invalid, or the moment of a table never comes
 */
export async function partOf(runs, open) {
  const look = { hasPictures: true, hasRequestLines: false, hasOwnColumns: true, isWritten: true, mainCount: 0 };
  /** @type {LessonPart} */
  const part = { title: '', cards: [], strip: { ...look, parts: undefined, nodes: 0 } };
  // The rings that run down in one card stand still in its neighbours.
  const hasRings = runs.some(({ prompts }) => prompts.some(({ isAnimated }) => isAnimated));
  for (const [run, { script, prompts }] of runs.entries()) {
    const lab = await open(script);
    try {
      const tables = lab.writtenTables();
      const storyFrames = tables.map(({ frame }) => frame);
      await recordStops(lab, storyFrames, new AbortController().signal);
      for (const [index, table] of tables.entries()) {
        const prompt = prompts[index];
        const card = withoutUnseenColumns(lab.card(writtenRequest(table, storyFrames)));
        const motion = prompt?.isAnimated ? motionOf(lab, table) : undefined;
        const number = part.cards.length + 1;
        const startsReplay = run > 0 && index === 0;
        const ringsAtMs = hasRings ? (table.timeMs ?? card.timeMs) : undefined;
        const plain = withoutDistractions(card, startsReplay);
        part.cards.push({ ...plain, number, run, columnIds: table.columns, prompt, motion, startsReplay, ringsAtMs });
        part.strip.nodes = Math.max(part.strip.nodes, card.rows.length);
      }
      part.title ||= lab.setup.parsed.title.length > 0 ? lab.setup.title : '';
      part.strip.parts = lab.setup.parts;
    } finally {
      lab.dispose();
    }
  }
  return part;
}

/** @param {Lab} lab @param {WrittenTable} table @returns {import('../../../viewer/slides/model.js').Motion} */
function motionOf(lab, { since, frame, timeMs }) {
  const first = Math.max(1, since, frame - STEPS_MAX + 1);
  const steps = lab.story(first, frame - first + 1);
  const states = steps.filter((step, index) => steps[index + 1]?.timeMs !== step.timeMs).slice(-STATES_MAX);
  return states.map((state, index) => ({
    card: withoutUnseenColumns({ ...lab.card({ kind: 'live', since: state.frame, frame: state.frame }), shown: [] }),
    untilMs: states[index + 1]?.timeMs ?? timeMs ?? state.timeMs,
  }));
}

/**
 * A recovery of the cluster would read as the end of what a lesson is about. The faults and requests before a replay's
 * first card are those that the reader has just seen.
 * @template {import('../../../viewer/shapes.js').Card} Card
 * @param {Card} card @param {boolean} startsReplay
 * @returns {Card}
 */
function withoutDistractions(card, startsReplay) {
  const { badge, requests } = card;
  const isDistracting = badge?.kind === 'recovery' || (startsReplay && badge?.kind === 'fault');
  const listed = requests?.listed.map((one) => ({ ...one, isChanged: one.isChanged && !startsReplay })) ?? [];
  return { ...card, badge: isDistracting ? null : badge, requests: requests && { ...requests, listed } };
}
