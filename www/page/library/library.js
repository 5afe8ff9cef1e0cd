/**
 * The picker's entries for lessons and scenarios, and the ranked search over them.
 */

import { argumentOf, descriptionOf, fixOf, isDeclaredBroken, tableTextOf } from '../../lab/engine/script-text.js';
import { cardsOf } from '../../lab/run/lessons/address.js';
import { starWords } from '../../lab/text/goals.js';
import { progressIn, progressWords } from '../lessons/progress.js';

/** @typedef {import('../../lab/engine/messages.js').ListedLesson} ListedLesson */
/** @typedef {import('./catalog.js').Scenario} Scenario */
/** @typedef {import('./picker.js').Entry} Entry */

/** The difficulty indicator of each lesson level. */
const LEVELS = { first: '●○○', regular: '●●○', deep: '●●●' };

/** Synonyms: common search terms, and the words that the entries use. @type {[RegExp, string][]} */
const ALSO = [
  [/\b(beginners?|tutorials?|lessons?|start here|introduction)\b/, 'lesson first steps'],
  [/\b(network partitions?|split brain|network split)\b/, 'partition'],
  [/\b(double vot(e|es|ing)|votes? twice|two votes)\b/, 'vote once'],
  [/\b(stale|zombie|former) leaders?\b/, 'old leader'],
  [/\bfigure ?(\d)\b/, 'fig $1'],
  [/\b(lost (write|update)s?|data loss)\b/, 'lost write'],
  [/\b(flaky|asymmetric)\b/, 'one way'],
  [/\b(byzantine|lying|liar)\b/, 'equivocation'],
  [/\blifecycle\b/, 'life cycle'],
  [/\bboot[ -]node\b/, 'bootnode'],
  [/\bleader (node )?(is )?disconnected\b/, 'leader election'],
  [/\b(fourteen|14) rules\b/, 'watercraft rule'],
  [/\b(compaction)\b/, 'snapshot'],
  [/\b(reconfiguration|membership change)\b/, 'membership'],
];

/** Words that a heading has, and that an entry need not have. */
const FILLERS = ['and', 'is', 'of', 'the', 'when'];

/** The kinds of match, best first. */
const RANKS = /** @type {const} */ (['story', 'id', 'start', 'title', 'lesson', 'rule', 'text']);

/** Removes accents, capitals, plurals and punctuation. @param {string} text */
export function plain(text) {
  return text
    .normalize('NFD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, ' ')
    .replace(/(\p{L}{3,})s\b/gu, '$1')
    .trim();
}

/** A cache of `plain`, because each keystroke searches all entries. @type {Map<string, string>} */
const index = new Map();

/** @param {string} text - an entry's text */
function indexed(text) {
  const found = index.get(text) ?? plain(text);
  index.set(text, found);
  return found;
}

/**
 * A query with its synonyms replaced.
 * @param {string} wanted
 */
function wordsOf(wanted) {
  const found = ALSO.reduce((text, [called, word]) => text.replace(called, word), wanted.toLowerCase());
  return plain(found);
}

/**
 * Returns the entries that contain every query word but the fillers, best first; ties keep their order. Lessons that cover the best match
 * come right after it, even if they do not match.
 * @template {Entry} E
 * @param {readonly E[]} entries
 * @param {string} wanted
 * @returns {E[]}
 */
export function search(entries, wanted) {
  const text = wordsOf(wanted);
  const typed = text.split(' ').filter((word) => word !== '');
  const telling = typed.filter((word) => !FILLERS.includes(word));
  const words = telling.length > 0 ? telling : typed;
  // A story is listed again among all scenarios.
  const stories = new Set(entries.filter(({ topic }) => topic).map(({ id }) => id));
  const ranked = entries.flatMap((entry) => {
    if (stories.has(entry.id) && !entry.topic) return [];
    const rank = rankOf(entry, text, words);
    return rank < 0 ? [] : [{ entry, rank }];
  });
  // Prefer a scenario that a lesson explains. Stories keep their order.
  const shows = (/** @type {E} */ entry) => (entry.topic ? 1 : Math.sign(entry.lessons?.length ?? 0));
  const order = (/** @type {{entry: E, rank: number}} */ one, /** @type {{entry: E, rank: number}} */ other) =>
    one.rank - other.rank || shows(other.entry) - shows(one.entry);
  const found = ranked.sort(order).map(({ entry }) => entry);
  const lessons = entries.filter(({ id }) => found[0]?.lessons?.includes(id));
  return [...new Set([...found.slice(0, 1), ...lessons, ...found])];
}

/**
 * @param {Entry} entry
 * @param {string} text - the normalized query
 * @param {string[]} words - the query's words
 * @returns {number} an index into `RANKS`, or -1 for no match
 */
function rankOf({ id, words: shown, search: rest, rules = '', topic }, text, words) {
  const [key, title, rule] = [indexed(id), indexed(shown), indexed(rules)];
  const has = (/** @type {string} */ where) => words.every((word) => ` ${where}`.includes(` ${word}`));
  const name = indexed(id.split('/').at(-1) ?? id);
  const fits = {
    id: key === text || name === text || name.startsWith(`${text} `),
    story: topic !== undefined && words.every((word) => ` ${title} ${indexed(topic)} `.includes(` ${word} `)),
    start: title.startsWith(text),
    title: has(title) || has(id.includes(' ') ? name : key),
    lesson: id.startsWith('lesson ') && has(`${title} ${indexed(rest)} lesson`),
    rule: has(rule),
    text: has(`${key} ${title} ${rule} ${indexed(rest)}`),
  };
  return RANKS.findIndex((rank) => fits[rank]);
}

/** @param {ListedLesson} lesson @returns {Entry} */
export function lessonEntry(lesson) {
  const { id, title, level, minutes, course, about, text } = lesson;
  const entry = { id: `lesson ${id}`, words: title, search: `${level} ${about} ${tableTextOf(text)}` };
  if (level === 'talk') return { ...entry, search: 'slides conference', about, topic: about };
  if (level === 'goal') {
    const search = `puzzle challenge game ${entry.search} ${argumentOf(text, 'question')}`;
    return { ...entry, words: `${starWords(progressIn(id).stars)} ${title}`, search };
  }
  const sign = course ? `${Number.parseInt(id.slice(id.indexOf('/') + 1), 10)}.` : LEVELS[level];
  const words = [`${sign} ${title}`, `${minutes} min`, progressWords(id, cardsOf(lesson)).toLowerCase()];
  return { ...entry, words: words.filter(Boolean).join(' · ') };
}

/**
 * A short id that distinguishes scenarios with the same title: "a-s12" for "raft/a-s12-late-node-wins".
 * @param {string} id
 */
function shortId(id) {
  const name = id.split('/').at(-1) ?? id;
  return /^[a-z]+-[a-z]*\d+[a-z]*(-[a-z]$)?/.exec(name)?.[0] ?? name;
}

/**
 * @param {Scenario} scenario
 * @param {Map<string, string>} ruleTitles - rule titles by id, for the protocols loaded so far
 * @param {ListedLesson[]} lessons
 * @returns {Entry}
 */
export function scenarioEntry({ id, title, verdict, text }, ruleTitles, lessons) {
  const rules = argumentOf(text, 'rules') ?? '';
  const repairs = fixOf(text).flatMap((rule) => [rule, ruleTitles.get(rule) ?? '']);
  return {
    id,
    words: `${isDeclaredBroken(text) ? '✗' : '✓'} ${id.includes('/story-') ? '' : `${shortId(id)} · `}${title}`,
    search: `${descriptionOf(text)} ${tableTextOf(text)} ${verdict} ${rules}`,
    about: descriptionOf(text),
    rules: repairs.join(' '),
    lessons: lessons.filter(({ covers }) => covers?.includes(id)).map((lesson) => `lesson ${lesson.id}`),
  };
}

/**
 * @param {Scenario} scenario - one that is a story
 * @param {Map<string, string>} ruleTitles
 * @param {ListedLesson[]} lessons
 * @returns {Entry}
 */
export function storyEntry(scenario, ruleTitles, lessons) {
  const { summary = '', breaks = [], terms = '' } = scenario.story ?? {};
  const entry = scenarioEntry(scenario, ruleTitles, lessons);
  return {
    ...entry,
    words: breaks.length > 0 ? scenario.title : `✗ ${scenario.title}`,
    search: `${entry.search} ${summary} ${terms} ${breaks.join(' ')}`,
    about: summary,
    topic: `${scenario.protocol} ${summary} ${terms}`,
  };
}
