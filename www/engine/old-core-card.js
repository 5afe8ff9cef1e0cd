/** A plain card for a custom core that was built before cores decided what a card shows. */

/** @typedef {import('./shapes.js').Badge} Badge */

/** The most messages that a core lists. */
const MESSAGES_MAX = 1000;

/**
 * @param {import('./messages.js').Lab} lab
 * @param {import('./messages.js').CardRequest} request
 * @param {import('./messages.js').Frame} frame
 * @returns {import('./messages.js').CardPlan}
 */
export function oldCoreCard(lab, request, frame) {
  const { headline = '', text, messageIds, ownColumns, sharedColumns } = request;
  const { columns, appearance } = lab.setup;
  const caption = lab.caption(request);
  const sent = messageIds.length > 0 ? lab.messages(MESSAGES_MAX, request) : [];
  const named = sent.filter(({ id }) => messageIds.includes(id));
  const others = appearance.tableColumns.length > 0 ? [] : columns.filter(({ isDetail }) => !isDetail);
  const ids = [...caption.columns, ...appearance.tableColumns, ...others.map(({ id }) => id)];
  const ranked = ids.map((id) => columns.findIndex((column) => column.id === id)).filter((index) => index >= 0);
  return {
    since: frame.rows.every(({ statusWas }) => statusWas === 'absent') ? frame.frame : frame.since,
    badge: badgeOf(frame, caption),
    cuts: frame.cuts,
    columns: [...ownColumns, ...sharedColumns, ...ranked],
    required: 1,
    caption:
      text === undefined ? caption : { ...caption, headline, text, events: [], messages: named.map((it) => [it, it]) },
    messages: [],
    requests: lab.requests?.(request) ?? null,
    health: null,
  };
}

/** @param {import('./messages.js').Frame} frame @param {import('./messages.js').Caption} caption @returns {Badge | null} */
function badgeOf({ mark, properties }, { highlight }) {
  const isViolated = properties.some(({ standing }) => standing === 'broken');
  if (mark === 'failure') return { kind: 'violation', text: isViolated ? 'Invariant violated' : 'Assertion fails' };
  if (isViolated) return { kind: 'violated', text: 'Still violated' };
  if (!highlight) return null;
  const { kind, text } = highlight;
  return { kind: kind === 'unavailable' || kind === 'split' ? 'outage' : kind, text };
}
