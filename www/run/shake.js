/**
 * Faults at random for a while, and whether a run bears them. A lab and how much is to happen come in; what broke,
 * after how many faults, and the few of them that are enough go out.
 */

import { replay } from './journal.js';
import { stopTimeMs } from './moment.js';

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Mark} Mark */
/** @typedef {import('./record.js').Record} Record */
/** @typedef {keyof typeof AMOUNTS} Amount */
/** @typedef {{seed: number, crashes: Amount, cuts: Amount, losses: Amount, forMs: number}} Storm */
/**
 * A moment of a run. The time may be past that of its frame.
 * @typedef {{branch: number, frame: number, timeMs: number}} Start
 */
/** @typedef {{branch: number, frame: number, timeMs: number, property: string}} Failure */
/**
 * What came of a storm. `from`: its first frame. `failure`: the first frame at which something broke; null: all held.
 * `open`: the properties that had not settled at the end. `passedMs`: until then, or all of the storm.
 * @typedef {{from: number, failure: Failure | null, open: string[], faults: number, elections: number,
 *   passedMs: number, isStopped: boolean}} Shaken
 */
/** Opens a lab that nobody sees. @typedef {(script: string, seed?: string) => Promise<Lab>} Open */

/** How often a kind of fault comes beside the others. */
export const AMOUNTS = /** @type {const} */ ({ none: 0, some: 2, many: 6 });
/** So long the run may take afterwards to mend itself, at most. */
const REST_MS = 60_000;
/** So many events happen at once. */
const EVENTS = 500;
/** What goes on by itself, in words of a script. Whatever else nobody did by hand, the storm did. */
const OWN_EVENTS = /^(deliver|force) /;
/** So many seeds are tried for one that breaks something. */
export const SEEDS = 100;
/** A lab with so many branches makes room for a new one: it has 64 at most. */
const BRANCHES = 60;

/**
 * The line of a storm, as a script has it.
 * @param {Storm} storm
 * @throws {Error} with a sentence, where nothing is to happen
 */
export function lineOfStorm({ seed, crashes, cuts, losses, forMs }) {
  const [crash, cut, drop] = [AMOUNTS[crashes], AMOUNTS[cuts], AMOUNTS[losses]];
  if (crash + cut + drop === 0) throw new Error('Nothing can happen: choose crashes, cuts or lost messages.');
  const kinds = { crash, restart: 2 * crash, cut, heal: cut, merge: cut / 2, drop };
  const words = Object.entries(kinds)
    .filter(([, weight]) => weight > 0)
    .map(([kind, weight]) => `${kind}=${weight}`);
  return `chaos seed=${seed} ${words.join(' ')} for ${forMs}ms`;
}

/** The properties that are broken at a frame. @param {Lab} lab @param {number} frame */
export function brokenAt(lab, frame) {
  return lab
    .frame({ frame })
    .properties.filter(({ standing }) => standing === 'broken')
    .map(({ id }) => id);
}

/** @param {Lab} lab @param {number} from @returns {Failure | null} */
function failureAfter(lab, from) {
  const mark = lab.marks(0).find(({ kind, frame, isAssertion }) => kind === 'failure' && !isAssertion && frame > from);
  if (!mark) return null;
  const before = brokenAt(lab, mark.frame - 1);
  const property = brokenAt(lab, mark.frame).find((id) => !before.includes(id)) ?? '';
  return { branch: lab.status().branch, frame: mark.frame, timeMs: mark.timeMs, property };
}

/**
 * Runs on from the shown frame, for a while and then until everything has come to rest, or until something breaks.
 * @param {Lab} lab
 * @param {number} forMs
 * @param {AbortSignal} signal
 * @param {(timeMs: number) => void} [tell] - how much of the time has passed
 * @returns {Promise<Shaken>}
 */
export async function ride(lab, forMs, signal, tell) {
  const { frame: from, timeMs: startMs } = lab.status();
  const { failure, open } = await runThrough(lab, forMs, signal, tell);
  const marks = lab.marks(0).filter(({ frame }) => frame > from && frame <= (failure?.frame ?? Infinity));
  const ofKind = (/** @type {Mark['kind']} */ kind) => marks.filter((mark) => mark.kind === kind);
  return {
    from,
    failure,
    open,
    faults: ofKind('fault').length,
    elections: ofKind('leader').filter(({ frame }) => crownsSomebody(lab, frame)).length,
    passedMs: failure ? failure.timeMs - startMs : signal.aborted ? lab.status().endMs - startMs : forMs,
    isStopped: failure === null && signal.aborted,
  };
}

/**
 * As `ride`, without counting what happened.
 * @param {Parameters<typeof ride>} given
 */
async function runThrough(...[lab, forMs, signal, tell]) {
  const { frame: from, timeMs: startMs } = lab.status();
  const untilMs = startMs + forMs;
  const standing = () => lab.frame({ frame: lab.status().frames }).properties;
  const openOnes = () => standing().flatMap(({ standing, id }) => (standing === 'open' ? [id] : []));
  let failure = null;
  for (let isOver = false, hasStopped = false; !signal.aborted && !failure; ) {
    if (isOver && (hasStopped || openOnes().length === 0)) break;
    const { frames } = lab.status();
    const after = await lab.advance({ untilMs: isOver ? untilMs + REST_MS : untilMs, eventsMax: EVENTS });
    tell?.(Math.min(after.endMs, untilMs) - startMs);
    failure = failureAfter(lab, from);
    // Nothing more happens until that time. There need be no event at its end.
    hasStopped = isOver && after.frames < frames + EVENTS;
    isOver ||= after.frames < frames + EVENTS;
  }
  return { failure, open: failure ? [] : openOnes() };
}

/**
 * Whether a node begins to lead. A mark of the kind `leader` also stands where one only hears of a leader or a term.
 * @param {Lab} lab
 * @param {number} frame
 */
function crownsSomebody(lab, frame) {
  return lab.frame({ frame }).rows.some(({ cells }) => cells.some(({ tone, was }) => tone === 'leader' && was));
}

/**
 * The first of some seeds whose storm breaks a run. Each comes over the run as it was recorded, so it does the same to
 * the one that is shown.
 * @param {Open} open
 * @param {{record: Record, start: Start}} run
 * @param {Storm} storm - its seed is the first
 * @param {AbortSignal} signal
 * @param {(seed: number) => void} tell - which is being tried
 * @returns {Promise<{seed: number | null, isAnyway: boolean}>} `isAnyway`: it breaks without a storm
 */
export async function findSeed(open, { record, start }, storm, signal, tell) {
  /** @type {Lab | null} */
  let lab = null;
  try {
    for (let { seed } = storm; seed < storm.seed + SEEDS && !signal.aborted; seed += 1) {
      if (!lab || lab.status().branches.length >= BRANCHES) {
        lab?.dispose();
        lab = await open(record.script, record.seed);
        await replay(lab, record, signal);
      }
      if (seed === storm.seed) {
        // A line that changes nothing makes a branch in which there is no storm.
        lab.seek(start.frame, start.branch);
        const { network } = lab.frame();
        await lab.act(`network ${network[0]?.id}=${network[0]?.value}`, { timeMs: start.timeMs });
        if ((await runThrough(lab, storm.forMs, signal)).failure) return { seed: null, isAnyway: true };
      }
      tell(seed);
      lab.seek(start.frame, start.branch);
      await lab.act(lineOfStorm({ ...storm, seed }), { timeMs: start.timeMs });
      if ((await runThrough(lab, storm.forMs, signal)).failure) return { seed, isAnyway: false };
    }
    return { seed: null, isAnyway: false };
  } finally {
    lab?.dispose();
  }
}

/**
 * A shaken run in pieces: what is set and planned, and the faults, each on a line of its own.
 * @typedef {{head: string[], faults: string[], property: string, endMs: number, timeOf: (line: string) => number}}
 *   Pieces
 */

/**
 * @param {Lab} lab
 * @param {{from: number, failure: Failure}} where - the storm's first frame, and what broke
 * @returns {Pieces}
 */
export function spellOut(lab, { from, failure }) {
  const told = lab.script().trimEnd().split('\n');
  const storm = told.findLastIndex((line) => /^at .*\bchaos seed=/.test(line));
  const isKept = (/** @type {string} */ line, /** @type {number} */ at) =>
    !/^(expect|verdict|title|run)\b/.test(line) && at !== storm && !(at > storm && /^at frame /.test(line));
  const head = told.filter(isKept);
  // A storm from before ended where this one began.
  const { timeMs } = lab.frame({ frame: from });
  if (head.some((line) => /^at .*\bchaos /.test(line))) head.push(`at ${timeMs}ms calm`);
  const faults = lab
    .marks(0)
    .filter(({ frame }) => frame > from && frame <= failure.frame)
    .map(({ frame }) => lab.frame({ frame }))
    .filter(({ line, isByHand }) => !isByHand && line !== '' && !OWN_EVENTS.test(line))
    .map(({ line, timeMs }) => `${`at ${timeMs}ms`.padEnd(10)} ${line}`);
  // In a script a number without a unit means milliseconds.
  const timeOf = (/** @type {string} */ line) =>
    stopTimeMs(lab, /^at (\d\S*)/.exec(line)?.[1]?.replace(/\d$/, '$&ms') ?? '') ?? 0;
  return { head, faults, property: failure.property, endMs: failure.timeMs + 1, timeOf };
}

/** The script of the pieces; what was to come later is left out. @param {Pieces} pieces @param {string} title */
export function scriptOf({ head, faults, property, endMs, timeOf }, title) {
  const isThere = (/** @type {string} */ line) => timeOf(line) <= endMs;
  const end = [`run        ${endMs}ms`, `expect     broken property ${property}`, 'verdict    broken'];
  return `${[`title      ${title}`, ...[...head, ...faults].filter(isThere), ...end].join('\n')}\n`;
}

/**
 * As few faults as still break what broke, and no longer than until then.
 * @param {Open} open
 * @param {Pieces} pieces
 * @param {AbortSignal} signal
 * @param {(left: number) => void} tell
 * @returns {Promise<Pieces | null>} null: by themselves the faults do not break it
 */
export async function shrinkStorm(open, pieces, signal, tell) {
  let { endMs } = pieces;
  const breaks = async (/** @type {string[]} */ faults) => {
    const lab = await open(scriptOf({ ...pieces, faults }, ''));
    try {
      const { frames } = await lab.finish();
      if (!brokenAt(lab, frames).includes(pieces.property)) return false;
      endMs = (lab.marks(0).findLast(({ kind }) => kind === 'failure')?.timeMs ?? pieces.endMs) + 1;
      return true;
    } finally {
      lab.dispose();
    }
  };
  if (!(await breaks(pieces.faults))) return null;
  const faults = await shrink(pieces.faults, breaks, signal, tell);
  await breaks(faults);
  return { ...pieces, faults, endMs };
}

/**
 * Leaves lines out, many at first and then few, as long as it still breaks: of what remains each is needed.
 * @param {string[]} lines
 * @param {(lines: string[]) => Promise<boolean>} breaks
 * @param {AbortSignal} signal - ends it with what is reached
 * @param {(left: number) => void} tell
 */
export async function shrink(lines, breaks, signal, tell) {
  let left = lines;
  /** @param {string[]} without */
  const leave = async (without) => {
    if (signal.aborted || !(await breaks(without))) return false;
    left = without;
    tell(left.length);
    return true;
  };
  for (let size = Math.ceil(lines.length / 2); size > 1; size = size === 2 ? 1 : Math.ceil(size / 2))
    for (let at = 0; at < left.length && !signal.aborted; )
      if (!(await leave([...left.slice(0, at), ...left.slice(at + size)]))) at += size;
  // Then each by itself, and with the next that undoes it or needs it: a restart is nothing without its crash.
  for (let before = -1; before !== left.length && !signal.aborted; ) {
    before = left.length;
    for (let at = 0; at < left.length && !signal.aborted; ) {
      const mate = mateOf(left, at);
      const isShorter =
        (await leave(left.toSpliced(at, 1))) ||
        (mate > 0 && (await leave(left.filter((_, place) => place !== at && place !== mate))));
      if (!isShorter) at += 1;
    }
  }
  return left;
}

/**
 * The place of the next line about the same node or link; -1 where there is none.
 * @param {string[]} lines
 * @param {number} at
 */
function mateOf(lines, at) {
  const about = (/** @type {string | undefined} */ line) => /^at \S+ +\S+ (.*)$/.exec(line ?? '')?.[1];
  const wanted = about(lines[at]);
  return wanted === undefined ? -1 : lines.findIndex((line, place) => place > at && about(line) === wanted);
}
