/** The branches of a run, below its time line. Each forks off where it diverges from the shown one. */

import { stretch } from '../../../viewer/bar/timeline.js';
import { button, h, icon, keep, onPress, once, setAttribute, show } from '../../../viewer/dom.js';

/** @typedef {import('../commands.js').Send} Send */
/** @typedef {import('../../../viewer/bar/timeline.js').Moment} Moment */
/**
 * `fork`: where the branch diverges from the shown one.
 * @typedef {{id: number, name: string, isRoot: boolean, status: 'open' | 'holds' | 'broken', fork: Moment,
 *   end: Moment}} Lane
 */
/**
 * @typedef {object} LanesData
 * @property {Lane[]} branches
 * @property {number} branch - the current one
 * @property {(moment: Moment) => number} place - its position, from 0 to 1
 * @property {boolean} isInteractive
 */

/** @param {HTMLElement} timeline @param {LanesData} data @param {Send} send */
export function renderLanes(timeline, data, send) {
  const look = { class: 'lanes', role: 'group', 'aria-label': 'Branches' };
  const host = /** @type {HTMLElement} */ (timeline.children[1] ?? timeline.appendChild(h('div', look)));
  const isShown = data.branches.length > 1;
  show(host, isShown);
  timeline.classList.toggle('has-lanes', isShown);
  if (!isShown) return;
  keep(
    host,
    data.branches,
    ({ id }) => id,
    () =>
      h(
        'div',
        { class: 'lane' },
        h('button', { type: 'button', class: 'lane-name' }),
        h('span', { class: 'lane-actions' }),
        h('span', { class: 'lane-track', 'aria-hidden': true }, h('i')),
      ),
    (lane, branch) => drawLane(lane, branch, data, send),
  );
}

/** @param {HTMLElement} lane @param {Lane} branch @param {LanesData} data @param {Send} send */
function drawLane(lane, branch, data, send) {
  const [name, actions, track] = /** @type {HTMLElement[]} */ ([...lane.children]);
  if (!name || !track || !actions) return;
  const { id, status } = branch;
  const isCurrent = id === data.branch;
  lane.classList.toggle('is-shown', isCurrent);
  once(name, `${branch.name}${status}`, () => {
    name.replaceChildren(
      icon(status === 'broken' ? 'cross' : status === 'holds' ? 'tick' : 'branch'),
      h('span', { text: branch.name }),
      h('span', { class: 'visually-hidden', text: { open: '', holds: ', passes', broken: ', fails' }[status] }),
    );
    name.title = `Show the branch “${branch.name}”`;
  });
  setAttribute(name, 'aria-pressed', String(isCurrent));
  onPress(name, send, { do: 'seek', branch: id, frame: branch.end.frame, isEnd: true });
  const from = data.place(branch.fork);
  const to = Math.max(from, data.place(branch.end));
  once(track, `${from}.${to}.${status}`, () => track.replaceChildren(stretch(`status-${status}`, from, to)));
  once(actions, `${data.isInteractive}${data.branch}${branch.name}`, () => {
    actions.replaceChildren(...(data.isInteractive ? actionsOf(branch, data.branch, send) : []));
  });
}

/** @param {Lane} branch @param {number} shown @param {Send} send */
function actionsOf({ id, name, isRoot }, shown, send) {
  const look = (/** @type {string} */ title) => ({ type: 'button', 'aria-label': title, title });
  if (id === shown) {
    const start = h('button', look(`Rename “${name}”`), icon('pen'));
    start.addEventListener('click', () => rename(start, id, name, send));
    return [start];
  }
  const compare = look(`Compare “${name}” with the shown branch`);
  return [
    button(send, { do: 'compare', a: id, b: shown }, { ...compare, class: 'to-compare' }, icon('differs')),
    ...(isRoot
      ? []
      : [button(send, { do: 'remove-branch', branch: id, isGone: true }, look(`Delete “${name}”`), icon('bin'))]),
  ];
}

/** Replaces the button by a field for the new name, until Enter or Escape. */
function rename(
  /** @type {HTMLElement} */ start,
  /** @type {number} */ branch,
  /** @type {string} */ value,
  /** @type {Send} */ send,
) {
  const field = h('input', { type: 'text', value, maxlength: 60, 'aria-label': 'Name of the branch' });
  field.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter' && event.key !== 'Escape') return;
    event.stopPropagation();
    event.preventDefault();
    const name = field.value.trim();
    field.replaceWith(start);
    start.focus();
    if (event.key === 'Enter' && name !== '') send({ do: 'rename', branch, name });
  });
  start.replaceWith(field);
  field.select();
}
