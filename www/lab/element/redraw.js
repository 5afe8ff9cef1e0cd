/**
 * Schedules rendering. Redraw requests are coalesced per animation frame, and playback ticks are throttled.
 *
 * Nothing is drawn while a pointer holds a control down. A browser drops the click if the control is replaced, or
 * moves away, before it is released.
 */

import { drawScene } from './draw.js';
import { keepFocus } from './input/focus.js';
import { noteFromEngine } from './view-state.js';
import { hasTools, isPictured, isStill, knownTables } from './scene.js';
import { FOLLOW } from '../run/play/playback.js';
import { createSkim } from '../run/time/skim.js';
import { createThrottle } from '../run/play/throttle.js';
import { createViewModel } from '../run/view-model.js';
import { createStoryLog } from '../run/time/story-log.js';
import { NODES_MAX, moveMessages } from '../../viewer/picture/cluster.js';
import { setAttribute } from '../../viewer/dom.js';

/** @import { Needs } from './needs.js' */

/** With more nodes, a run at top speed is drawn in outline only. */
const RUSH_NODES = 24;

/**
 * @typedef {object} Drawing
 * @property {() => void} draw - draws immediately, or once a pressed control is released
 * @property {() => import('./scene.js').Scene} scene - the one that was drawn last
 * @property {() => void} request - draws on the next animation frame
 * @property {() => void} onTick - handles a playback tick, drawing unless throttled; a later tick or the pause
 *   catches up
 * @property {import('../run/time/skim.js').Skim['moved']} sliderMoved
 * @property {() => void} dispose
 */

/**
 * @param {Needs<'root' | 'signal' | 'lab' | 'exclusive' | 'shown' | 'layout' | 'send' | 'forks' | 'playback' |
 *   'player' | 'reflection' | 'showError'>} needs
 * @returns {Drawing}
 */
export function createDrawing(needs) {
  const { root, signal, lab, exclusive, shown, layout, send, forks, playback, player, reflection, showError } = needs;
  const takeModel = createViewModel();
  const storyLog = createStoryLog(lab);
  const throttle = createThrottle(() => performance.now());
  const skim = createSkim(request);
  let requested = 0;
  let drawnAt = '';
  let drawnCards = '';
  const opened = lab.status();
  /** How many of the lab's notices have been shown. The list of a fixed failure's steps stands for the skipped ones. */
  let noticesSeen = shown.seenTables.get(opened.branch)?.steps ? opened.notices.length : 0;
  let isPressed = false;
  /** @type {import('./scene.js').Scene} */
  let scene;

  /** @param {Event} event */
  function onPointer(event) {
    if (event.type === 'pointerdown')
      isPressed = /** @type {Element} */ (event.target).closest('button, a, summary') !== null;
    isPressed &&= /** @type {PointerEvent} */ (event).buttons === 1;
  }
  root.addEventListener('pointerdown', onPointer, { signal });
  // A context menu swallows the release, which the next move then makes up for.
  for (const type of ['pointerup', 'pointercancel', 'pointermove'])
    window.addEventListener(type, onPointer, { signal, capture: true });

  function draw() {
    if (signal.aborted) return;
    if (isPressed) return request();
    shown.isStory = root.host.hasAttribute('data-story');
    if (shown.tab !== 'over-time') root.host.removeAttribute('data-tall');
    if (!shown.isSpeedChosen) playback.setSpeed(isPictured(shown) && !isStill() ? FOLLOW : 1);
    const isSkimmed = skim.arrive(lab.neighbour(0, 'all'));
    const model = takeModel(lab, { ...viewStateOf({ lab, shown, playback }), isSkimmed });
    const { length: nodes } = model.frame.rows;
    shown.isCrowd ||= nodes > NODES_MAX;
    shown.rowsMax = Math.max(shown.rowsMax, nodes);
    const { status } = model;
    // One notice is shown at a time, and a trace may open with several.
    const fresh = new Set(status.notices.slice(noticesSeen));
    if (fresh.size > 0) noteFromEngine(shown, [...fresh].join(' '));
    noticesSeen = status.notices.length;
    const isRushing = nodes > RUSH_NODES && model.isPlaying && model.speed === Infinity;
    shown.isSkimmed = isSkimmed || isRushing;
    scene = { lab, layout, shown, send, model, storyLog, forks, redraw: request };
    keepFocus(root, layout.body, () => drawScene(scene));
    reflection.reflect(model, isSkimmed);
    const cards = cardsKey(shown);
    if (cards !== drawnCards && !model.isPlaying && !isSkimmed) reflection.settle();
    drawnCards = cards;
    if (shown.isFramed) reflectTool(root.host, shown);
    drawnAt = momentOf(status);
    throttle.drew(drawnAt);
    player.restIfEnded(model).catch(showError);
  }

  function request() {
    if (requested !== 0) return;
    requested = requestAnimationFrame(() => {
      requested = 0;
      exclusive(draw).catch(showError);
    });
  }

  return {
    draw,
    scene: () => scene,
    request,
    onTick: () => {
      if (signal.aborted) return;
      const status = lab.status();
      // At top speed through recorded frames, every tick reaches a new key frame.
      const isAtTop = playback.speed() === Infinity;
      const isNew = isAtTop && status.frame < status.frames;
      // The live card keeps its own time, so only a menu's timers need a tick.
      if (shown.series?.isAtLiveCard && shown.menuNode === null && momentOf(status) === drawnAt) return;
      // In Over time, most steps move only the clock.
      const moment = shown.tab === 'over-time' ? drawnAt : momentOf(status);
      if (throttle.isDue({ moment, isNew, isAtTop })) draw();
      else if (!isAtTop && isPictured(shown) && !isStill()) moveMessages(layout.panes.picture, playback.position());
    },
    sliderMoved: skim.moved,
    dispose: () => {
      cancelAnimationFrame(requested);
      skim.dispose();
    },
  };
}

/** @param {Needs<'lab' | 'shown' | 'playback'>} needs @returns {import('../run/view-model.js').ViewState} */
function viewStateOf({ lab, shown, playback }) {
  return {
    unit: shown.unit,
    stops: shown.stops,
    tables: shown.unit === 'key' || shown.tab === 'over-time' ? knownTables({ lab, shown }) : [],
    isFollowing: shown.isFollowing,
    positionMs: playback.position(),
    ranMs: playback.ranMs(),
    isPlaying: playback.isPlaying(),
    isLive: playback.isLive(),
    speed: playback.speed(),
    rate: playback.rate(),
    isUntouched: shown.isUntouched,
  };
}

/** Tells the lab's page which tab of the drawer is open. @param {Element} host @param {import('./scene.js').Shown} shown */
function reflectTool(host, shown) {
  const isExplained = shown.failure !== undefined && shown.isExplained && !shown.series?.steps;
  const tool = hasTools(shown) ? (isExplained ? 'why' : shown.tool) : null;
  if (tool === host.getAttribute('data-tool')) return;
  setAttribute(host, 'data-tool', tool);
  host.dispatchEvent(new CustomEvent('lab-tool', { bubbles: true }));
}

/** A key that identifies the rendered state. @param {import('../engine/messages.js').Status} status */
function momentOf({ branch, frame, frames }) {
  return `${branch}.${frame}.${frames}`;
}

/** Changes with the tables and columns that the address has. @param {import('./scene.js').Shown} shown */
function cardsKey({ columnChoice, computed, series }) {
  return [...columnChoice, ...computed, series?.tables.length, series?.mainCount].join();
}
