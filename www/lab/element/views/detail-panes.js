/**
 * The menus, and each view besides the table, the picture and Over time. load-parts.js loads this on first use.
 */

import { boxOf } from '../../../viewer/parts/box.js';
import { drawLog } from './events.js';
import { failureAt, failureFor } from '../failure/failures.js';
import { clockOf, isInteractive, showsHistory, showsTrace, nameOf, placeOf, sinceOf } from '../scene.js';
import { insertStyle } from '../style.js';
import { keysUpTo } from '../../run/time/marks.js';
import { count } from '../../text/format.js';
import { renderClients } from '../../view/events/clients.js';
import { fetchCss } from '../../../viewer/css.js';
import { renderMessages } from '../../view/events/messages.js';
import { renderRelations } from '../../view/relations.js';
import { renderSpaceTime } from '../../view/events/space-time.js';
import { renderSheets } from '../../view/sheets.js';

/** @typedef {import('../scene.js').Scene} Scene */

const MESSAGES = 40;
/** During playback, expensive views are redrawn at most once per this interval. */
const COSTLY_EVERY_MS = 200;
/** How many frames and messages the space-time diagram shows. */
const DIAGRAM_FRAMES = 40;
const DIAGRAM_MESSAGES = 160;
/** How many thumbnails of earlier grids are shown beside the current one. */
const SMALL_GRIDS = 5;
const SMALL_GRID_NODES_MAX = 16;

export { drawColumnMenu } from '../table/column-menu.js';
export { drawEventTabs } from './events.js';
export { drawHelp } from '../input/help.js';

export const loadDetailStyle = () =>
  insertStyle(
    'details',
    fetchCss(import.meta.url, '../style/clients.css', '../style/space-time.css', '../style/compare.css'),
  );

/** @type {Partial<Record<import('../../view/commands.js').Tab, (scene: Scene) => void>>} */
export const PANES = {
  relations: (scene) => {
    const { lab, layout, shown, model, send } = scene;
    const relation = lab.setup.relations.find((one) => one.id === shown.relation) ?? lab.setup.relations[0];
    if (!relation) return;
    const grid = lab.grid(relation.id, { since: model.frame.since });
    const hasThumbnails = !model.isPlaying && grid.nodes.length <= SMALL_GRID_NODES_MAX;
    renderRelations(
      layout.panes.relations,
      {
        relations: lab.setup.relations,
        grid,
        before: hasThumbnails ? gridsBefore(scene, relation.id) : [],
        when: (frame) => `step ${frame}`,
      },
      send,
    );
  },
  inside: (scene) => {
    const {
      lab: { setup, sheet: listingOf },
      layout,
      shown,
      model,
      send,
    } = scene;
    const sheet = setup.sheets.find((one) => one.id === shown.sheet) ?? setup.sheets[0];
    if (!sheet || isTooSoon(layout.panes.inside, model.isPlaying)) return;
    const listing = listingOf(sheet.id, {
      since: model.frame.since,
      ...(shown.sheetNode === '' ? {} : { node: Number(shown.sheetNode) }),
    });
    const since = sinceOf(scene);
    const changed = listing.changed === 0 ? 'no row changed' : `${count(listing.changed, 'row')} changed`;
    renderSheets(
      layout.panes.inside,
      {
        sheets: setup.sheets,
        sheet,
        listing,
        nodes: model.frame.rows.map(({ node, name }) => ({ node, name })),
        node: shown.sheetNode,
        caption: `${placeOf(scene)} · ${clockOf(scene.lab)(model.nowMs)} · ${changed}${since === '' ? '' : ` ${since}`}`,
        isNarrow: shown.isNarrow,
      },
      send,
    );
  },
  messages: (scene) => {
    renderMessages(
      scene.layout.panes.messages,
      {
        messages: scene.lab.messages(MESSAGES),
        inFlight: scene.model.frame.inFlight,
        isInteractive: isInteractive(scene),
        clock: clockOf(scene.lab),
      },
      scene.send,
    );
  },
  'space-time': (scene) => {
    const { lab, layout, shown, model, send, storyLog } = scene;
    const { status, frame } = model;
    const pane = layout.panes['space-time'];
    if (isTooSoon(pane, model.isPlaying)) return;
    const from = Math.max(1, status.frame - DIAGRAM_FRAMES + 1);
    const [first, end] = [keysUpTo(model, from - 1), keysUpTo(model, status.frame)];
    const moments = first < end ? lab.overTime(first, end - first) : [];
    const failure = failureFor(scene, status.frame);
    const explanation = shown.isDimmed && failure !== undefined ? failureAt(scene, failure).explanation : null;
    renderSpaceTime(
      pane,
      {
        dimming:
          failure !== undefined && !showsTrace(lab)
            ? { isOn: shown.isDimmed, chain: explanation?.frames ?? null }
            : null,
        story: storyLog(status.branch, from, status.frame + 1),
        messages: lab.messages(DIAGRAM_MESSAGES),
        from,
        frame: status.frame,
        branch: status.branch,
        nodes: frame.rows,
        turns: moments.flatMap((moment) =>
          moment.cells
            .filter((cell) => cell.status !== '')
            .map(({ node, status: turn }) => ({ frame: moment.frame, node, status: turn })),
        ),
        isNarrow: shown.isNarrow,
        clock: clockOf(scene.lab),
      },
      send,
    );
    keepInView(pane, '.is-shown');
  },
  clients: (scene) => {
    const { layout, shown, model, send } = scene;
    const { status, marks, frame } = model;
    const pane = layout.panes.clients;
    if (isTooSoon(pane, model.isPlaying)) return;
    const isFresh = shown.calls?.branch === status.branch && shown.calls.frames === status.frames;
    if (!isFresh && pane.dataset['asked'] !== `${status.branch}.${status.frames}`) {
      pane.dataset['asked'] = `${status.branch}.${status.frames}`;
      send({ do: 'clients' });
    }
    const failure = showsTrace(scene.lab) || model.isPlaying ? undefined : failureFor(scene, frame.frame);
    const hasMisfit = shown.calls?.calls.some(({ fits }) => !fits);
    renderClients(
      pane,
      {
        calls: shown.calls?.branch === status.branch ? shown.calls.calls : null,
        frames: status.frames,
        frame: frame.frame,
        faults: marks.filter(({ kind }) => kind === 'fault'),
        branch: nameOf(status, status.branch),
        witnesses: (hasMisfit && failure !== undefined && failureAt(scene, failure).explanation?.requests) || [],
        isPaged: showsHistory(scene.lab),
        clock: clockOf(scene.lab),
      },
      send,
    );
  },
  logs: (scene) => {
    const { layout, shown, model } = scene;
    const pane = layout.panes.logs;
    if (isTooSoon(pane, model.isPlaying)) return;
    drawLog(scene);
    if (shown.logFrom === null) keepInView(pane, 'tr.is-shown');
  },
};

/**
 * Throttles a pane during playback. If this returns false, the caller is expected to draw it.
 * @param {HTMLElement} pane
 * @param {boolean} isPlaying
 */
function isTooSoon(pane, isPlaying) {
  const now = performance.now();
  if (isPlaying && now - Number(pane.dataset['at'] ?? 0) < COSTLY_EVERY_MS) return true;
  pane.dataset['at'] = String(now);
  return false;
}

/** The height of the cue that covers the end of a pane that scrolls, as in base.css. */
const CUE_PX = 24;

/**
 * Scrolls a row into view without scrolling the pane's ancestors.
 * @param {HTMLElement} pane
 * @param {string} selector
 */
function keepInView(pane, selector) {
  const row = /** @type {HTMLElement | null} */ (pane.querySelector(selector));
  if (!row) return;
  const heads = /** @type {NodeListOf<HTMLElement>} */ (pane.querySelectorAll('thead'));
  const head = [...heads].reduce((sum, { offsetHeight }) => sum + offsetHeight, 0);
  const [bounds, place] = [boxOf(pane), boxOf(row)];
  const above = place.top - bounds.top - head;
  const below = place.bottom - bounds.top - pane.clientHeight + CUE_PX;
  if (above < 0) pane.scrollTop += above;
  else if (below > 0) pane.scrollTop += below;
}

/**
 * @param {Scene} scene
 * @param {string} relation
 */
function gridsBefore({ lab, model }, relation) {
  /** @type {import('../../engine/messages.js').Grid[]} */
  const grids = [];
  for (let back = SMALL_GRIDS; back >= 1; back -= 1) {
    const frame = lab.neighbour(-back, 'key');
    const since = lab.neighbour(-back - 1, 'key');
    if (frame < model.frame.frame && frame !== grids.at(-1)?.frame) grids.push(lab.grid(relation, { frame, since }));
  }
  return grids;
}
