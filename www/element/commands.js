/**
 * What each command does. One comes in from a view, a key or a page; it moves the run, changes it, or changes what is
 * shown of it.
 */

import { addColumn, removeColumn } from './columns.js';
import { drawHelp } from './draw.js';
import { aim, aimAtPauses, dropAim } from './goal.js';
import { note } from './parts.js';
import { nameOf } from './scene.js';
import { loadEngine } from '../run/open.js';
import { FOLLOW } from '../run/playback.js';
import { nextStop, stopsOf, withinStops } from '../run/stops.js';
import { toursByRule } from '../run/tour.js';
import { isScriptsRun } from '../run/marks.js';
import { verdictOf } from '../run/verdict.js';
import { withPlainTitle } from '../text/about.js';
import { nextSpeed } from '../text/words.js';
import { show } from '../view/dom.js';

/** @typedef {import('./parts.js').Parts} Parts */
/** @typedef {import('../view/dom.js').PageCommand} PageCommand */

/** @type {{[Name in PageCommand['do']]: (parts: Parts, command: Extract<PageCommand, {do: Name}>) => unknown}} */
export const COMMANDS = {
  // Where one stands in the run.
  seek: ({ walk }, { frame, branch }) => walk.seek(frame, branch),
  'seek-time': ({ walk, drawing }, { timeMs, isFinal }) => {
    drawing.sliderMoved(!isFinal);
    return walk.seekTime(timeMs, isFinal);
  },
  'seek-time-of': ({ walk, lab }, { branch }) => walk.seekTime(lab.status().timeMs, true, branch),
  'seek-share': ({ walk }, { share }) => walk.seekShare(share),
  'seek-by': ({ walk, lab }, { share }) => {
    const { timeMs, endMs } = lab.status();
    return walk.seekTime(Math.max(0, timeMs + endMs * share), true);
  },
  step: ({ walk, shown }, { by, unit }) => walk.step(by, unit ?? shown.unit),
  mark: ({ walk }, { by }) => walk.toMark(by),
  failure: ({ walk }) => walk.toFailure(),

  // How it plays.
  play: playOn,
  pause: ({ playback }) => playback.pause(),
  toggle: (parts) => (parts.playback.isPlaying() ? parts.playback.pause() : playOn(parts)),
  finish: async (parts) => {
    await parts.walk.finish();
    tellEnd(parts);
  },
  'play-until': async (parts, { until }) => {
    await aim(parts, until);
    play(parts);
  },
  'pause-on': async (parts, { pause, isOn }) => {
    if (isOn) parts.shown.pauses.add(pause);
    else parts.shown.pauses.delete(pause);
    if (!parts.playback.isPlaying()) return;
    await aimAtPauses(parts);
    // It may have paused while the run was searched.
    if (!parts.playback.isPlaying()) dropAim(parts);
  },
  speed: (parts, { speed }) => chooseSpeed(parts, speed),
  faster: (parts, { by }) => chooseSpeed(parts, nextSpeed(parts.playback.speed(), by)),
  'switch-follow': (parts) => chooseSpeed(parts, parts.playback.speed() === FOLLOW ? 1 : FOLLOW),

  // What changes it, in a branch of its own.
  replay: async (parts, { line }) => {
    await parts.walk.seek(0);
    await parts.actions.atStart(line);
    play(parts);
  },
  'replay-with': ({ actions }, { lines, name }) => actions.replayWith(lines, name),
  open: ({ host, lab }, { scenario, script: found, tour = null }) => {
    const script = withPlainTitle(found, lab.setup);
    const options = { detail: { scenario, script, tour }, bubbles: true, composed: true, cancelable: true };
    // A page that has room for more runs than one says so.
    if (!host.dispatchEvent(new CustomEvent('lab-open', options))) return;
    if (tour !== null) Object.assign(host, { tour });
    else Object.assign(host, { tour: null, frames: null }, scenario === null ? { script } : { scenario });
  },
  strike: ({ actions }, { frame, line }) => actions.strike(frame, line),
  rename: ({ lab, alone }, { branch, name }) => alone(() => lab.rename(branch, name)),
  compare: async (parts, { a, b }) => (await extras()).compareBranches(parts, a, b),
  'compare-at': async (parts, { at }) => (await extras()).compareAt(parts, at),

  // What is shown of it.
  unit: ({ shown }, { unit }) => set(shown, { unit }),
  'switch-unit': ({ shown }) => set(shown, { unit: shown.unit === 'key' ? 'all' : 'key' }),
  tab: ({ shown, layout }, { tab }) => {
    layout.viewMenu.hidePopover();
    shown.tab = tab;
  },
  relation: ({ shown }, { relation }) => set(shown, { relation }),
  sheet: ({ shown }, { sheet }) => set(shown, { sheet }),
  'sheet-node': ({ shown }, { node }) => set(shown, { sheetNode: node }),
  moments: ({ shown }, { from }) => set(shown, { momentsFrom: from }),
  'moments-show': ({ shown }, { part, isOn }) => set(shown, { momentParts: { ...shown.momentParts, [part]: isOn } }),
  stretch: ({ shown }, { from }) => shown.unfolded.delete(from) || shown.unfolded.add(from),
  'log-from': ({ shown }, { from }) => set(shown, { logFrom: from }),
  'log-node': ({ shown }, { node }) => set(shown, { logNode: node }),
  column: ({ shown }, { column, isOn }) => shown.columnChoice.set(column, isOn),
  'add-column': (parts, { condition }) => addColumn(parts, condition),
  'remove-column': (parts, { condition }) => removeColumn(parts, condition),
  columns: ({ shown, lab }, { isAll }) => {
    shown.columnChoice.clear();
    const own = lab.setup.columns.length - shown.computed.length;
    if (isAll) for (let index = 0; index < own; index += 1) shown.columnChoice.set(index, true);
  },
  dismiss: ({ shown }, { notice }) => {
    if (shown.notice?.id === notice) shown.notice = null;
  },
  'remove-branch': removeBranch,

  // What is looked for in it.
  clients: async ({ lab, alone, shown }) => {
    const { branch, frames } = lab.status();
    shown.calls = { branch, frames, calls: await alone(() => lab.clients()) };
  },
  find: async (parts) => (await extras()).toggleFind(parts),
  hit: async (parts, { by }) => (await extras()).toHit(parts, by),
  shake: async (parts) => (await extras()).fillShake(parts),
  harms: async ({ lab, shown }) => {
    shown.harms = {};
    const { listHarms, listTours } = await loadEngine();
    // Without them the cards say what they always say.
    const [harms, tours] = await Promise.all([listHarms?.().catch(() => null), listTours?.().catch(() => null)]);
    shown.tours = toursByRule(tours ?? [], lab.setup);
    shown.harms = harms?.[lab.setup.protocol.key] ?? {};
  },

  // What opens above it.
  'column-menu': ({ menus }) => menus.openColumnMenu(),
  'pause-menu': ({ menus }) => menus.openPauseMenu(),
  'more-views': ({ menus }) => menus.openViewMenu(),
  panel: ({ layout }, { panel }) => {
    layout.panels[panel].details.open = true;
  },
  'node-menu': ({ menus }, { node }) => menus.openMenu(node),
  ask: ({ menus }, { name }) => menus.ask(name),
  'compare-close': ({ layout }) => show(layout.compare, false),
  help: ({ layout, send }) => {
    drawHelp({ layout, send });
    layout.help.togglePopover();
  },
  escape: ({ layout, menus }) => {
    menus.hideMenu();
    layout.help.hidePopover();
    layout.columnMenu.hidePopover();
    layout.viewMenu.hidePopover();
    layout.pauseMenu.hidePopover();
    layout.find.hidePopover();
    show(layout.compare, false);
  },
  fullscreen: ({ host }) => {
    if (document.fullscreenElement) void document.exitFullscreen();
    else host.requestFullscreen().catch(() => {});
  },
};

/** The search, the comparison and what shakes a run are loaded when somebody first wants them. */
const extras = () => import('./extras.js');

/**
 * A branch that is deleted is shown no more, and can be taken back while that is said.
 * @param {Parts} parts
 * @param {{branch: number, isGone: boolean}} which
 */
function removeBranch({ lab, shown }, { branch, isGone }) {
  if (!isGone) {
    shown.removed.delete(branch);
    shown.notice = null;
    return;
  }
  shown.removed.add(branch);
  const undo = /** @type {const} */ ({ do: 'remove-branch', branch, isGone: false });
  note(shown, `“${nameOf(lab.status(), branch)}” is deleted.`, 'note', { words: 'Undo', command: undo });
}

/**
 * Carries out a command, or a line of a script at the shown frame.
 * @param {Parts} parts
 * @param {import('../view/dom.js').Command} command
 */
export async function carryOut(parts, command) {
  parts.shown.isOpening = false;
  if (typeof command === 'string') {
    parts.menus.hideMenu();
    await parts.actions.act(command);
  } else {
    const status = parts.lab.status();
    const frame = withinStops(command, stopsOf(parts.shown, status), status.frame);
    if (frame === null) await COMMANDS[command.do](parts, /** @type {never} */ (command));
    else await parts.walk.seek(frame);
  }
}

/** @param {Parts} parts @param {number} speed */
function chooseSpeed({ playback, shown }, speed) {
  playback.setSpeed(speed);
  shown.isSpeedChosen = true;
}

/** Plays on, up to where somebody wants it to pause. @param {Parts} parts */
async function playOn(parts) {
  const status = parts.lab.status();
  const stops = stopsOf(parts.shown, status);
  if (parts.shown.pauseOn || parts.shown.pauses.size > 0) {
    await aimAtPauses(parts);
  } else if (stops.length > 0) {
    // Behind the last of them it begins again.
    if (nextStop(stops, status.frame, 1) <= status.frame) return parts.walk.seek(stops[0]?.frame ?? 0);
    parts.playback.aim({ hits: stops, untilMs: Infinity });
  }
  play(parts);
}

/** @param {Parts} parts */
export function play(parts) {
  const { playback, shown, emit } = parts;
  if (playback.isPlaying()) return;
  set(shown, { hasPlayed: true, isFollowing: true, momentsFrom: null, logFrom: null, notice: null });
  playback.play();
  emit('lab-play', { speed: playback.speed() });
}

/** Tells what came of a scenario that has come to its end. @param {Parts} parts */
export function tellEnd({ lab, shown, emit, reflection }) {
  const { outcome, branch } = lab.status();
  const { properties } = lab.frame();
  emit('lab-ended', { outcome });
  const isScript = isScriptsRun({ branch }, shown.hasActions, lab.marks(0));
  const seen = { setup: lab.setup, outcome, now: properties, last: properties, isFree: false, isScript };
  reflection.add(`End of the scenario: ${verdictOf(seen).words}.`);
  shown.isFollowing = true;
}

/**
 * @param {import('./scene.js').Shown} shown
 * @param {Partial<import('./scene.js').Shown>} changed
 */
function set(shown, changed) {
  Object.assign(shown, changed);
}
