/** Adds frames to a run that shows a program's own. */

import { namedColumns } from '../table/columns.js';

/**
 * A reader who is at the last card, or has not moved yet and is at no failure, is taken to the new last one.
 * @param {import('../needs.js').Needs<'host' | 'lab' | 'exclusive' | 'shown' | 'walk'>} needs
 * @param {string} text
 */
export async function addFrames({ host, lab, exclusive, shown, walk }, text) {
  const isFollowed = await exclusive(() => {
    const { frame, frames, outcome } = lab.status();
    const columns = lab.setup.columns.length;
    lab.addFrames(text);
    // The run has a later end now, but there is nothing to compute up to it.
    shown.recorded.add(0);
    if (lab.setup.columns.length > columns) nameColumnsAgain({ host, lab, shown });
    return frame >= (shown.series?.tables.at(-1)?.frame ?? frames) || (shown.isFollowing && frame !== outcome.frame);
  });
  if (!isFollowed) return;
  shown.snapFrom = undefined;
  await walk.seek(Number.MAX_SAFE_INTEGER);
}

/** The attribute `columns` may name one that has just appeared. @param {import('../needs.js').Needs<'host' | 'lab' | 'shown'>} needs */
function nameColumnsAgain({ host, lab, shown }) {
  const { places, errorMessage } = namedColumns(lab.setup, host.getAttribute('columns') ?? '');
  shown.named = places;
  if (errorMessage === '' && shown.notice?.id === shown.columnNotice) shown.notice = null;
}
