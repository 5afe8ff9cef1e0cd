/** The title of a failing run's replay with other rules. Its own title may say that it is broken. */

import { unscripted } from '../time/marks.js';
import { quoted } from '../../text/about.js';
import { count, list } from '../../text/format.js';

/** More rules than this are counted instead of named. */
const NAMED_MAX = 2;

/**
 * @param {Pick<import('../../engine/messages.js').Lab, 'setup' | 'parseAction'>} lab
 * @param {Pick<import('../view-model.js').ViewModel, 'status' | 'marks'>} model - of a branch without a failure
 * @returns {string | undefined} undefined unless the branch has ended, and only switches rules of one that fails
 */
export function fixedTitle(lab, { status, marks }) {
  if (status.outcome.status !== 'holds' || status.branches[0]?.outcome.status !== 'broken') return undefined;
  const actions = unscripted(marks).map(({ words }) => lab.parseAction(words));
  if (actions.length === 0 || actions.some(({ verb }) => verb !== 'rule')) return undefined;
  const switches = [...new Map(actions.flatMap((action) => action.switches))];
  const named = switches.map(
    ([id, state]) => `${quoted(lab.setup.rules.find((rule) => rule.id === id)?.title ?? id)} ${state}`,
  );
  return `This run holds with ${named.length > NAMED_MAX ? `${count(named.length, 'rule')} switched` : list(named)}`;
}
