/**
 * What an address opens. That never depends on what was shown before, so a click and a link from outside agree.
 */

import { isLessonAddress } from '../../lab/run/lessons/address.js';
import { isLink } from '../../lab/run/saved/link.js';
import { SHORT_ID } from '../../lab/run/saved/short-id.js';

/**
 * `name` is a protocol's key for `home`, '' for the first one. `query` is the run of `?core=`, `?plugin=` or `?src=`.
 * `card` follows the name of a story, or stands alone for a lesson of `?src=`.
 * @typedef {{kind: 'home' | 'story' | 'broken' | 'lesson' | 'scenario' | 'live' | 'link' | 'query' | 'unknown',
 *   name: string, card?: string}} Route
 */

/** The first lesson of the course. Its scenario's address opens it too. */
export const FIRST_LESSON = { id: 'raft/1-first-steps', scenario: 'raft/story-first-steps' };

/** Follows a story's id in the address of that story without its rules. */
export const BROKEN = '/broken';

/** Scenarios that were once stories, with the rules that the published address of their broken form turns off. */
export const FORMER_STORIES = new Map([
  ['2pc/p-finishes-commit', ['never_alone']],
  ['paxos/a-two-ballots', ['adopt_highest']],
]);

/**
 * index.html repeats the rule for `home`.
 * @param {{hash: string, search: string}} address
 * @param {string[]} stories - their ids
 * @returns {Route}
 */
export function routeOf({ hash, search }, stories) {
  const name = hash.slice(1);
  const [isHome, key = ''] = /^home(?:\/(.*))?$/.exec(name) ?? [];
  if (isHome) return { kind: 'home', name: key };
  if (name === '') return { kind: /[?&](core|plugin|src)=/.test(search) ? 'query' : 'home', name };
  if (/^\d+\.\d+$/.test(name) && /[?&]src=/.test(search)) return { kind: 'query', name: '', card: name };
  if (isLink(hash)) return { kind: 'link', name };
  if (isLessonAddress(hash)) return { kind: 'lesson', name };
  if (name === FIRST_LESSON.scenario) return { kind: 'lesson', name: FIRST_LESSON.id };
  if (name === 'live') return { kind: 'live', name };
  const [, story = name, card] = /^(.+)\/(\d+)$/.exec(name) ?? [];
  if (stories.includes(story)) return { kind: 'story', name: story, ...(card && { card }) };
  const broken = [...stories, ...FORMER_STORIES.keys()].find((id) => id + BROKEN === story);
  if (broken) return { kind: 'broken', name: broken, ...(card && { card }) };
  return { kind: /^[\w-]+\/[\w-]+$/.test(name) || SHORT_ID.test(name) ? 'scenario' : 'unknown', name };
}
