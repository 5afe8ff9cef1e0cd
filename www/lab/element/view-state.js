/**
 * The element's view state: its initial value, and the notice line.
 */

import { restoredCards } from './cards/kept.js';
import { TOOLS, VIEWS } from './layout.js';
import { choiceFor, freshColumns, restoreComputed } from './table/columns.js';
import { isOffered, showsFrames, showsHistory } from './scene.js';
import { claimOf } from '../text/about.js';
import { NODES_MAX } from '../../viewer/picture/cluster.js';

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('./scene.js').Shown} Shown */

/**
 * The initial view state.
 * @param {Awaited<ReturnType<typeof import('./shell/open-run.js').openRun>>} opened
 * @param {import('./shell/settings.js').Look & Pick<import('./stage.js').StageOptions, 'wanted'>} options
 * @returns {Shown}
 */
export function createShown({ lab, tab, unit, isPlaced, isLinked, isFree, traces, notices, own, cards }, options) {
  const { relations, sheets } = lab.setup;
  const atStart = notices.join(' ');
  const asked = options.tab === 'state' && showsHistory(lab) ? 'clients' : options.tab;
  const first = tabOf(lab, VIEWS.find((one) => one.id === tab)?.id ?? asked ?? usualTab(lab, options));
  const tool = /** @type {(keyof typeof TOOLS)[]} */ (Object.keys(TOOLS)).find((id) => id === options.tool);
  const frame = first === 'over-time' && !lab.realTime ? lab.status().frame : undefined;
  const isExact = options.tab === null && tab === '' && !options.isFramed && first === 'over-time';
  // A stored run has its author's tables, and no other for the shown step.
  const needsTableAtFrame = (isPlaced || isLinked) && !cards?.tables[lab.status().branch];
  return {
    isExact,
    tab: first,
    unit: unit ?? 'key',
    relation: relations[0]?.id ?? '',
    sheet: sheets[0]?.id ?? '',
    sheetNode: '',
    recorded: new Set(),
    seenTables: new Map(),
    strip: { first: 0, last: -1, isAtStart: true, isAtEnd: true },
    isFramed: options.isFramed,
    declared: own?.home ?? null,
    home: own?.isCluster ? own.home.cards : null,
    snapFrom: isPlaced || isLinked || isExact ? undefined : frame,
    placedFrame: needsTableAtFrame ? frame : undefined,
    failure: undefined,
    isExplained: null,
    followed: null,
    isComparing: false,
    isDimmed: false,
    logFrom: null,
    isLogBrief: false,
    logNode: '',
    ...columnState(lab, cards?.computed),
    steps: null,
    comparison: null,
    compared: null,
    menuNode: null,
    isFollowing: !isPlaced,
    isNarrow: false,
    isWide: false,
    isPhone: false,
    heightEm: 0,
    rowsMax: 0,
    canPicture: isOffered(lab, 'picture'),
    tool: tool ?? 'faults',
    isToolWanted: tool !== undefined,
    isCrowd: false,
    isSkimmed: false,
    isSpeedChosen: false,
    hasPlayed: false,
    slides: null,
    hasGoal: false,
    isIsolating: false,
    isUntouched: isPlaced && !isLinked && /^\d/.test(options.wanted.startAt),
    hasActions: isLinked || Boolean(lab.follower?.recording),
    hasKeys: options.hasKeys,
    isFree,
    about: { description: lab.setup.parsed.description, claim: claimOf(lab.setup) },
    controls: options.controls,
    timelineWidth: 600,
    struck: traces?.struck ?? new Map(),
    branched: null,
    removed: traces?.removed ?? new Set(),
    notice: atStart === '' ? null : { id: 0, kind: 'note', words: atStart, atStart },
    found: null,
    calls: null,
    stops: [],
    written: [],
    pauseOn: '',
    pauses: new Set(),
    isWatching: false,
    noticesMade: 0,
    verdicts: new Map(),
    ruleResults: null,
    lessons: {},
    ...(cards && restoredCards(lab, cards)),
  };
}

/** @param {Lab} lab @param {string[] | undefined} computed - the conditions that a stored run has */
function columnState(lab, computed) {
  return {
    ...freshColumns(),
    columnChoice: choiceFor(lab.setup.module),
    computed: restoreComputed(lab, computed),
    columnError: '',
  };
}

/**
 * The view of an element that names none. For frames, and with all controls, that is the cards, except for a crowd of
 * nodes.
 * @param {Lab} lab
 * @param {Pick<import('./shell/settings.js').Look, 'controls'>} look
 * @returns {import('../view/commands.js').Tab}
 */
export function usualTab(lab, { controls }) {
  if (showsHistory(lab)) return 'clients';
  if (showsFrames(lab)) return 'over-time';
  const fitsCards = lab.setup.cast.length <= NODES_MAX;
  return controls === 'full' && fitsCards ? 'over-time' : 'state';
}

/**
 * The requested tab, or the State table if the protocol does not support that view.
 * @param {Lab} lab
 * @param {import('../view/commands.js').Tab} wanted
 */
export function tabOf(lab, wanted) {
  return isOffered(lab, wanted) ? wanted : 'state';
}

/**
 * Shows a notice, replacing the previous one.
 * @param {Shown} shown
 * @param {string} words
 * @param {'error' | 'note'} [kind]
 * @param {import('./scene.js').Notice['next']} [next] - a follow-up action to offer
 */
export function note(shown, words, kind = 'note', next) {
  shown.noticesMade += 1;
  shown.notice = { id: shown.noticesMade, kind, words, ...(next ? { next } : {}) };
}

/**
 * Shows a notice of the engine, such as a failed worker. The user did not cause it, so it is appended to the notice
 * about opening the run instead of replacing it.
 * @param {Shown} shown
 * @param {string} words
 */
export function noteFromEngine(shown, words) {
  const atStart = shown.notice?.atStart ?? '';
  shown.noticesMade += 1;
  shown.notice = { id: shown.noticesMade, kind: 'note', words: `${atStart} ${words}`.trim(), atStart };
}
