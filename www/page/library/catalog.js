/**
 * Fetches the lists of scenarios and lessons, and groups them for the picker.
 */

import { draftEntry } from './draft-entries.js';
import { lessonEntry, scenarioEntry, storyEntry } from './library.js';
import { loadEngine } from '../../lab/run/open.js';
import { clockOf } from '../../lab/element/scene.js';
import { clock, count, dateAndTime } from '../../lab/text/format.js';

/**
 * A story's place among its protocol's, its line in the library, the rules that “Break it” turns off, and search terms.
 * @typedef {{place: number, summary: string, breaks: string[], terms: string}} Story
 */
/** @typedef {import('../../lab/run/open.js').Scenario & {group?: string, story?: Story}} Scenario */

/**
 * @typedef {object} Catalog
 * @property {Promise<Scenario[]>} listing - the scenarios; empty if loading failed, which the picker reports
 * @property {Scenario[]} listed - the resolved value of `listing`
 * @property {string} whyNoList
 * @property {import('../../lab/engine/messages.js').ListedLesson[]} lessons
 * @property {string[]} homes - the keys of the protocols that have a home screen
 * @property {Map<string, string>} ruleTitles - rule titles by id, for the protocols loaded so far; used for search
 */

const NO_LIST = 'The library could not be loaded.';
/** The picker entry that retries loading the list. */
export const AGAIN = 'again';
/** The menu's entry that opens a file. */
export const FILE = 'file';
/** The entry that opens the editor for a plug-in. */
export const NEW_PROTOCOL = 'new protocol';
/** The prefix of the entry for a protocol's live cluster. */
export const PROTOCOL = 'protocol ';
/** The prefix of the entry for a protocol's home screen, which runs in real time. */
export const REAL_TIME = 'real-time ';
/** The prefix of a stored run's entry. */
export const STORED = 'stored ';
/** The contents page of the courses, and its entry in the picker. */
export const CONTENTS = new URL('../../../pkg/page/course.html', import.meta.url).href;
export const COURSES = 'courses';

/** @returns {Catalog} */
export function emptyCatalog() {
  return {
    listing: Promise.resolve([]),
    listed: [],
    whyNoList: '',
    lessons: [],
    homes: [],
    ruleTitles: new Map(),
  };
}

/** @param {Catalog} catalog @param {(words: string) => void} notify @param {Promise<unknown>} [turn] - it waits for that */
export function fetchScenarios(catalog, notify, turn) {
  catalog.whyNoList = '';
  catalog.listing = Promise.resolve(turn)
    .then(() => loadEngine())
    .then(async ({ listScenarios }) => {
      catalog.listed = (await listScenarios?.()) ?? [];
      return catalog.listed;
    })
    .catch((error) => {
      notify(NO_LIST);
      catalog.whyNoList = error instanceof Error && 'details' in error ? String(error.details) : String(error);
      return [];
    });
}

/**
 * Fetches the lessons. Called only when one is wanted or the picker opens, so other pages do without.
 * @param {Catalog} catalog
 * @returns {Promise<boolean>} whether this call loaded them
 */
export async function fetchLessons(catalog) {
  if (catalog.lessons.length > 0) return false;
  try {
    const lessons = await (await loadEngine()).listLessons();
    if (catalog.lessons.length > 0) return false;
    catalog.lessons = lessons;
    return true;
  } catch {
    // The picker still lists the scenarios.
    return false;
  }
}

/** A protocol's stories, in their order. @param {Scenario[]} scenarios @param {string} [key] */
export function storiesIn(scenarios, key) {
  return scenarios
    .filter(({ protocol, story }) => story && protocol === key)
    .sort((one, other) => (one.story?.place ?? 0) - (other.story?.place ?? 0));
}

/**
 * The picker's groups: open runs, stories, lessons, free play, and the scenarios that only a search finds.
 * @param {Catalog} catalog
 * @param {import('../../lab/engine/messages.js').Setup | undefined} setup - the current run's setup, if it has opened
 * @param {import('../runs/runs.js').Run[]} others
 * @param {import('../storage/stored-runs.js').StoredRun[]} stored - the edited runs that are not open
 * @param {import('../storage/drafts.js').Draft[]} [drafts]
 * @returns {import('./picker.js').Group[]}
 */
export function groupsOf({ listed, whyNoList, lessons, homes, ruleTitles }, setup, others, stored, drafts = []) {
  // The shown protocol comes first, and within a protocol its stories.
  const rankOf = (/** @type {Scenario} */ { id, protocol }) =>
    (protocol === setup?.protocol.key ? 0 : 2) + (id.includes('/story-') ? 0 : 1);
  const scenarios = listed.toSorted((one, other) => rankOf(one) - rankOf(other));
  for (const rule of setup?.rules ?? []) ruleTitles.set(rule.id, rule.title);
  const nameOf = (/** @type {string} */ key) => setup?.protocols.find((one) => one.key === key)?.title ?? key;
  const protocols = setup?.protocols ?? [];
  const keys = [...new Set(scenarios.map(({ protocol }) => protocol))];
  /** @param {string} key - of a protocol, or '' for all @param {string[]} levels */
  const lessonsOf = (key, ...levels) =>
    lessons.filter(({ id, level }) => id.startsWith(key && `${key}/`) && levels.includes(level)).map(lessonEntry);
  const titleOf = (/** @type {Scenario} */ { protocol, group }) => `${nameOf(protocol)}${group ? `: ${group}` : ''}`;
  const open = others.map((run) => ({ id: `run ${run.id}`, words: wordsOf(run), search: '', isOpen: true }));
  const closed = stored.map((run) => ({ id: STORED + run.key, words: storedWords(run), search: '', isOpen: true }));
  /** @param {import('./picker.js').Group['tab']} tab @param {import('./picker.js').Group[]} groups */
  const on = (tab, groups) => groups.flatMap((group) => (group.entries.length === 0 ? [] : [{ ...group, tab }]));
  return [
    ...on('runs', [
      { title: 'Open runs', entries: open },
      { title: 'Stored in this browser', entries: closed },
      { title: 'Drafts', entries: drafts.map(draftEntry) },
    ]),
    ...on(
      'stories',
      keys.map((key) => ({
        title: nameOf(key),
        entries: [
          ...lessonsOf(key, 'talk'),
          ...storiesIn(listed, key).map((one) => storyEntry(one, ruleTitles, lessons)),
        ],
      })),
    ),
    {
      title: '',
      tab: 'protocols',
      entries: [
        { id: '', words: 'Free play', search: 'live cluster simulated' },
        { id: NEW_PROTOCOL, words: 'New protocol', search: 'plugin plug-in javascript' },
        {
          id: FILE,
          words: 'Open a file …',
          search:
            'saved run download frames json trace import itf quint apalache tla tlc etcd log script jepsen maelstrom knossos history edn',
        },
      ],
    },
    ...(whyNoList === ''
      ? []
      : [{ title: NO_LIST, entries: [{ id: AGAIN, words: 'Try again', search: '', hint: whyNoList }] }]),
    ...on('lessons', [
      {
        title: '',
        entries: [{ id: COURSES, words: 'Contents and progress', search: 'course syllabus teach progress' }],
      },
    ]),
    ...on(
      'lessons',
      [...new Set(lessons.map(({ id }) => id.slice(0, id.indexOf('/'))))].map((key) => ({
        title: nameOf(key),
        entries: lessonsOf(key, 'first', 'regular', 'deep'),
      })),
    ),
    ...on('protocols', [
      { title: 'Simulated', entries: protocols.map(protocolEntry) },
      { title: 'Real time', entries: protocols.filter(({ key }) => homes.includes(key)).map(realTimeEntry) },
    ]),
    ...on('lessons', [{ title: 'Cause the failure yourself', entries: lessonsOf('', 'goal') }]),
    ...on(
      'search',
      [...new Set(scenarios.map(titleOf))].map((title) => ({
        title,
        entries: scenarios
          .filter((one) => titleOf(one) === title)
          .map((scenario) => scenarioEntry(scenario, ruleTitles, lessons)),
      })),
    ),
  ];
}

/** @param {import('../../lab/engine/messages.js').ProtocolEntry} protocol */
function protocolEntry({ key, title, summary }) {
  return { id: PROTOCOL + key, words: title, search: key, about: summary };
}

/** @param {import('../../lab/engine/messages.js').ProtocolEntry} protocol */
function realTimeEntry({ key, title }) {
  const about = 'Each node runs in a Web Worker, on real timers';
  return { id: REAL_TIME + key, words: `${title} in real time`, search: `${about} realtime`, about };
}

/** @param {import('../storage/stored-runs.js').StoredRun} run */
function storedWords({ record: { title, branches, actions, removed = [] }, entry: { savedAt, about } }) {
  const [kept, changes] = [branches.length - removed.length, actions.filter((one) => one.do !== 'rename').length];
  const holds = [
    kept > 1 && count(kept, 'branch', 'branches'),
    changes > 0 && count(changes, 'action'),
    about.draft && 'your unsaved script',
    savedAt > 0 && dateAndTime(savedAt),
  ];
  return [title, holds.filter(Boolean).join(', ')].filter(Boolean).join(' · ');
}

/** The label of a hidden open run. @param {import('../runs/runs.js').Run} run */
function wordsOf({ element, draft }) {
  const status = element.lab?.status();
  const holds = [
    `paused at ${(element.lab ? clockOf(element.lab) : clock)(status?.timeMs ?? 0)}`,
    ...((status?.branches.length ?? 1) > 1 ? [count(status?.branches.length ?? 1, 'branch', 'branches')] : []),
    ...(draft === null ? [] : ['your unsaved script']),
  ];
  return `${element.lab?.setup.title ?? 'A run'} · ${holds.join(', ')}`;
}
