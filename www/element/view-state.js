/**
 * The element's view state: its initial value, and the notice line.
 */

import { TABS } from './layout.js';
import { choiceFor, restoreComputed } from './columns.js';
import { isOffered, showsHistory } from './scene.js';
import { claimOf } from '../text/about.js';

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('./scene.js').Shown} Shown */

/**
 * The initial view state.
 * @param {import('../run/open.js').Opened} opened
 * @param {import('./settings.js').Look & Pick<import('./stage.js').StageOptions, 'wanted'>} options
 * @returns {Shown}
 */
export function createShown({ lab, tab, unit, isPlaced, isLinked, isFree, traces, notices }, options) {
  const { relations, sheets, module } = lab.setup;
  const opening = notices.join(' ');
  const usual = options.tab === 'state' && showsHistory(lab) ? 'clients' : options.tab;
  const first = tabOf(lab, TABS.find((one) => one.id === tab)?.id ?? usual);
  const frame = first === 'over-time' && !lab.realTime ? lab.status().frame : undefined;
  return {
    tab: first,
    unit: unit ?? 'key',
    relation: relations[0]?.id ?? '',
    sheet: sheets[0]?.id ?? '',
    sheetNode: '',
    recorded: new Set(),
    seenTables: new Map(),
    snapFrom: isPlaced || isLinked ? undefined : frame,
    placedFrame: isPlaced || isLinked ? frame : undefined,
    failure: undefined,
    isExplained: null,
    followed: null,
    isComparing: false,
    isDimmed: false,
    logFrom: null,
    logNode: '',
    columnChoice: choiceFor(module),
    named: [],
    isNamedByGuide: false,
    steps: null,
    comparison: null,
    computed: restoreComputed(lab),
    columnError: '',
    usedColumns: new Set(),
    nonzeroColumns: new Set(),
    menuNode: null,
    isFollowing: !isPlaced,
    isNarrow: false,
    isWide: false,
    isPhone: false,
    heightEm: 0,
    since: null,
    rowsMax: 0,
    canPicture: isOffered(lab, 'picture'),
    tool: 'faults',
    isToolWanted: false,
    isCrowd: false,
    isSkimmed: false,
    isSpeedChosen: false,
    hasPlayed: false,
    isGuided: false,
    isExplored: false,
    isOpening: isPlaced && !isLinked && /^\d/.test(options.wanted.startAt),
    hasActions: isLinked || Boolean(lab.follower?.recording),
    hasKeys: options.hasKeys,
    isFree,
    about: aboutOf(lab, isFree),
    controls: options.controls,
    timelineWidth: 600,
    struck: traces?.struck ?? new Map(),
    branched: null,
    removed: traces?.removed ?? new Set(),
    notice: opening === '' ? null : { id: 0, kind: 'note', words: opening, opening },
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
    tours: {},
  };
}

/**
 * The requested tab, or the State table if the protocol does not support that view.
 * @param {Lab} lab
 * @param {import('../view/dom.js').Tab} wanted
 */
export function tabOf(lab, wanted) {
  return isOffered(lab, wanted) ? wanted : 'state';
}

/**
 * The description of a run.
 * @param {Lab} lab
 * @param {boolean} isFree
 */
function aboutOf({ setup }, isFree) {
  if (isFree) return { description: setup.protocol.summary, claim: '' };
  return { description: setup.parsed.description, claim: claimOf(setup) };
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
  const opening = shown.notice?.opening ?? '';
  shown.noticesMade += 1;
  shown.notice = { id: shown.noticesMade, kind: 'note', words: `${opening} ${words}`.trim(), opening };
}
