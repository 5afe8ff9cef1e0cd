/**
 * The handlers of the commands that views, keys and the page send, grouped by what they act on.
 */

import { addFrames } from './actions/add-frames.js';
import { addColumn, removeColumn } from './table/columns.js';
import { loadDetails, loadPanes, loadTools, loadView, loadedDetails, loadedPanes, loadedTools } from './load-parts.js';
import { hasTools, nameOf, showsTrace } from './scene.js';
import { note } from './view-state.js';
import { loadEngine } from '../run/open.js';
import { FOLLOW } from '../run/play/playback.js';
import { stopsOf, withinStops } from '../run/play/stops.js';
import { left, nextSpeed } from '../text/format.js';
import { show } from '../../viewer/dom.js';

/** @import { Needs } from './needs.js' */
/** @typedef {import('../view/commands.js').PageCommand} PageCommand */
/** @typedef {{[Name in PageCommand['do']]: (command: Extract<PageCommand, {do: Name}>) => unknown}} Handlers */

/** The cards wait for at most so many steps, which every built-in scenario fits. A longer script goes on when asked. */
const RECORDED_MAX = 50_000;

/**
 * @param {Needs<'host' | 'root' | 'signal' | 'lab' | 'exclusive' | 'shown' | 'layout' | 'playback' | 'player' | 'walk' |
 *   'actions' | 'menus' | 'drawing' | 'send' | 'showError'>} needs
 * @returns {(command: import('../view/commands.js').Command) => Promise<void>} runs a command, or a script line at the shown
 *   frame
 */
export function createCommands(needs) {
  const { host, root, signal, lab, exclusive, shown, layout, playback, player, walk, actions, menus, drawing, send } =
    needs;
  /** @type {Handlers} */
  const handlers = {
    ...seeking({ host, lab, exclusive, shown, layout, playback, walk, drawing, send }),
    ...stepping({ lab, exclusive, shown, layout, playback, player, walk, menus, send }),
    ...playing({ shown, playback, player }),
    ...branching({ host, lab, exclusive, shown, actions }),
    ...viewing({ lab, exclusive, shown, layout, walk }),
    ...realTime({ host, signal, lab, exclusive, shown, playback, player, drawing, showError: needs.showError }),
    ...drawer({ root, lab, shown, layout, drawing }),
    ...offering({ lab, exclusive, shown, playback, player, actions }),
    'add-frames': ({ text }) => addFrames({ host, lab, exclusive, shown, walk }, text),
    present: ({ isOn }) => present({ host, root, signal, lab, exclusive, shown, layout, drawing, send }, isOn),
    ...popups({ host, layout, menus, send }),
    ...tools({ root, signal, lab, exclusive, shown, layout, playback, walk, actions, drawing, send }),
  };
  return async (given) => {
    const command = typeof given !== 'string' && given.do === 'seek-target' ? seekTo(given.target) : given;
    shown.isUntouched = false;
    if (typeof command === 'string') {
      menus.hideMenu();
      await actions.act(command);
      return player.afterAction();
    }
    if (shown.slides && command.do === 'step' && command.unit !== 'all')
      return void (await shown.slides.move(command.by));
    if (command.do === 'step' && shown.compared && !layout.compare.hidden)
      return void (await handlers['compare-at']({ do: 'compare-at', at: shown.compared.index + command.by }));
    // A move to the nearest table that is still due would cancel this one.
    if (command.do.startsWith('seek')) shown.snapFrom = undefined;
    const status = lab.status();
    const wasPlaying = playback.isPlaying();
    const frame = withinStops(command, stopsOf(shown, status), status.frame);
    if (frame === null) await handlers[command.do](/** @type {never} */ (command));
    else await walk.seek(frame);
    if (shown.tab === 'over-time' && !shown.isExact && endsAtTable(command, wasPlaying))
      shown.snapFrom = await exclusive(() => lab.status().frame);
  };
}

/** A lesson has its slides already, which only change their size. @param {Parameters<typeof import('./extras.js').presentRun>[0]} needs @param {boolean} isOn */
async function present(needs, isOn) {
  const { slides, hasGoal } = needs.shown;
  if (slides?.close && !isOn) slides.close();
  else if (slides) slides.setLarge(isOn);
  else if (isOn && !hasGoal) await (await import('./extras.js')).presentRun(needs);
}

/** @param {import('../view/commands.js').SeekTarget} target @returns {PageCommand} */
function seekTo(target) {
  if (typeof target === 'object') {
    return target.marker === 'failure' ? { do: 'failure' } : { do: 'mark', by: target.marker === 'next' ? 1 : -1 };
  }
  const share = typeof target === 'string' ? /^([\d.]+)%$/.exec(target)?.[1] : undefined;
  if (share !== undefined) return { do: 'seek-share', share: Number(share) / 100 };
  const frame = Number(target);
  return { do: 'seek', frame: Number.isFinite(frame) ? frame : 0 };
}

/**
 * Whether a command names no exact step, so that Over time goes on to a table.
 * @param {PageCommand} command
 * @param {boolean} wasPlaying
 */
function endsAtTable(command, wasPlaying) {
  if (command.do === 'seek-time') return command.isFinal;
  if (command.do === 'seek') return command.frame === 0 && command.branch === undefined;
  if (command.do === 'pause' || command.do === 'toggle') return wasPlaying;
  return ['tab', 'all-tables', 'replay-with'].includes(command.do);
}

/** @param {Needs<'lab' | 'exclusive' | 'shown' | 'layout' | 'playback' | 'player' | 'walk' | 'menus' | 'send'>} needs */
function stepping({ lab, exclusive, shown, layout, playback, player, walk, menus, send }) {
  const isRealTime = () => lab.realTime?.presentMs(lab.status()) !== undefined;
  const toPresent = () => send({ do: 'real-time', what: 'present' });
  const tables = () => shown.series?.tables.map(({ frame }) => frame) ?? [];
  /** The frame of the selected table, or else the shown one. */
  const selected = () => {
    const { frame } = lab.status();
    const hasSelection = playback.isPlaying() || shown.series?.selected !== undefined;
    return (hasSelection ? tables().findLast((table) => table <= frame) : undefined) ?? frame;
  };
  /** Selects the live card. */
  const toNow = async () => {
    loadedPanes()?.scrollToNow(layout.panes['over-time']);
    if (isRealTime()) return toPresent();
    if (shown.series?.isAtLiveCard) return;
    await walk.seek(Number.MAX_SAFE_INTEGER);
    player.play();
  };
  /** After the last table comes the live card. Any other unfinished run advances past it. @param {number} by */
  const toTable = async (by) => {
    const status = await exclusive(() => lab.status());
    const from = shown.series?.isAtLiveCard ? Infinity : selected();
    const frame = loadedPanes()?.nextTable(tables(), from, by);
    if (shown.series?.steps) return walk.seek(frame ?? status.frame);
    if (by > 0 && frame === undefined && shown.series?.hasLiveCard) return toNow();
    if (frame !== undefined) return walk.seek(frame);
    const isOver = shown.recorded.has(status.branch) && !shown.hasActions && !shown.series?.canGoOn;
    if (by < 0 || shown.series?.isPending || isOver || stopsOf(shown, status).length > 0) return;
    if (shown.recorded.has(status.branch) && playback.ranMs() < (lab.setup.endMs ?? 0))
      return walk.runToTable(Math.max(from, tables().at(-1) ?? 0));
    await walk.seek(status.frames);
    await walk.step(1, 'key');
  };
  return /** @satisfies {Partial<Handlers>} */ ({
    // The element's method names its unit.
    step: ({ by, unit }) => {
      const isByTable = shown.tab === 'over-time' && (unit ?? shown.unit) === 'key' && !(shown.isExact && unit);
      return isByTable ? toTable(by) : walk.step(by, unit ?? shown.unit);
    },
    now: toNow,
    // A selected table stays at its place on the screen. The live card stays selected, so that the cluster runs on.
    scroll: async ({ by }) => {
      const { isAtLiveCard, hasLiveCard, canGoOn, offset = 0 } = shown.series ?? {};
      const inView = loadedPanes()?.scrollTables(layout.panes['over-time'], by);
      if (isAtLiveCard) return;
      const all = tables();
      if (inView && inView.first <= inView.last) {
        const current = all.findLastIndex((frame) => frame <= lab.status().frame);
        return walk.seek(all[Math.max(offset + inView.first, Math.min(offset + inView.last, current + by))] ?? 0);
      }
      const beyond = by < 0 ? shown.strip.first - 1 : shown.strip.last + 1;
      const isCutOff = !inView && (by < 0 ? offset > 0 : !shown.strip.isAtEnd);
      if (isCutOff && all[beyond] !== undefined) return walk.seek(all[beyond]);
      if (by < 0 || !canGoOn) return;
      if (hasLiveCard) return toNow();
      await walk.seek(all.at(-1) ?? 0);
      await toTable(1);
    },
    'all-tables': () => {
      layout.viewMenu.hidePopover();
      const seen = shown.seenTables.get(lab.status().branch);
      if (seen) Object.assign(seen, { showsMain: !seen.showsMain, added: [] });
    },
    // A card's node is acted on at that card.
    'table-node': async ({ node, frame }) => {
      if (frame === Number.MAX_SAFE_INTEGER) await toNow();
      else if (shown.series?.isAtLiveCard || playback.isPlaying() || frame !== selected()) await walk.seek(frame);
      menus.openMenu(node);
    },
  });
}

/** @param {Needs<'host' | 'lab' | 'exclusive' | 'shown' | 'layout' | 'playback' | 'walk' | 'drawing' | 'send'>} needs */
function seeking({ host, lab, exclusive, shown, layout, playback, walk, drawing, send }) {
  /** Where the explanation is below the view, scrolls to one of them. An embed has room for both without its picture. */
  const reveal = (/** @type {HTMLElement} */ part) => {
    if (shown.controls !== 'full') layout.main.scrollTop = layout.side.offsetHeight;
    else if (!shown.isWide && part === layout.main) part.scrollIntoView({ block: 'start' });
  };
  return /** @satisfies {Partial<Handlers>} */ ({
    seek: async ({ frame, branch, isEnd = frame === Number.MAX_SAFE_INTEGER && branch === undefined }) => {
      await walk.seek(frame, branch);
      // The end of a real-time cluster's branch has moved on since it was drawn.
      const isPresent = isEnd && lab.status().branch === 0 && lab.realTime?.isRunning;
      if (isPresent) await send({ do: 'real-time', what: 'present' });
    },
    'seek-time': ({ timeMs, frame, isFinal }) => {
      drawing.sliderMoved(!isFinal);
      // The time line of the cards ends with the live card.
      const isNow = isFinal && shown.series?.hasLiveCard && (frame ?? 0) > (shown.series.tables.at(-1)?.frame ?? 0);
      if (isNow && lab.realTime?.isRunning) return send({ do: 'now' });
      return frame === undefined ? walk.seekTime(timeMs, isFinal) : walk.seek(frame);
    },
    'seek-time-of': ({ branch }) => walk.seekTime(lab.status().timeMs, true, branch),
    'seek-share': ({ share }) => walk.seekShare(share),
    'seek-by': ({ share }) => {
      const { timeMs, endMs } = lab.status();
      return walk.seekTime(Math.max(0, timeMs + endMs * share), true);
    },
    record: () =>
      exclusive(async () => {
        const { branch } = lab.status();
        // Each drawing asks, until the recording has begun.
        if (shown.recorded.has(branch)) return lab.status();
        shown.recorded.add(branch);
        const endMs = lab.setup.endMs ?? 0;
        const after = await lab.advance({ untilMs: endMs, eventsMax: RECORDED_MAX, returns: true });
        // The host's script may have moved in the run meanwhile, which cancels the recording.
        if (after.isCancelled) shown.recorded.delete(branch);
        else if (after.frames < RECORDED_MAX) playback.finished();
        else
          note(shown, `This run goes on until ${left(endMs)}. At the last table, Forward plays it up to the next one.`);
        return after;
      }),
    mark: ({ by }) => walk.toMark(by),
    failure: async () => {
      await walk.toFailure();
      // The explanation opens again, even if it was put away, and takes the place of an open tool.
      shown.isExplained ||= shown.isToolWanted || null;
      shown.followed = null;
      // A long table makes the page scroll, which only the lab's own page may do unasked.
      if (!host.hasAttribute('data-framed') || !shown.isWide) return;
      await exclusive(drawing.draw);
      layout.panes.state.querySelector('td.failed')?.scrollIntoView({ block: 'nearest' });
    },
    explain: async ({ isOpen, frame }) => {
      if (isOpen) await loadPanes();
      if (frame !== undefined) await walk.seek(frame);
      Object.assign(shown, { isExplained: isOpen, followed: null });
      if (!isOpen) return;
      await exclusive(drawing.draw);
      reveal(layout.toolPanel);
    },
    'follow-chain': async ({ failure, frame, tab = shown.tab }) => {
      await loadView(tab);
      shown.tab = tab;
      shown.followed = { branch: lab.status().branch, frame: failure };
      await walk.seek(frame);
      reveal(layout.main);
    },
    'show-steps': async ({ failure }) => {
      const { branch } = lab.status();
      const seen = shown.seenTables.get(branch) ?? { usual: [], extent: '', added: [] };
      shown.seenTables.set(branch, { ...seen, showsMain: true, failure });
      Object.assign(shown, { tab: 'over-time', isToolWanted: false, followed: null });
      // Otherwise the sheet would come back over the cards when the steps are left.
      if (!shown.isWide) shown.isExplained = false;
      await walk.seek(failure);
      reveal(layout.main);
    },
    dim: async ({ isOn, failure }) => {
      await loadView('space-time');
      Object.assign(shown, { isDimmed: isOn, tab: 'space-time' });
      if (failure !== undefined) await walk.seek(failure);
    },
  });
}

/** @param {Needs<'shown' | 'playback' | 'player'>} needs */
function playing({ shown, playback, player }) {
  const chooseSpeed = (/** @type {number} */ speed) => {
    playback.setSpeed(speed);
    shown.isSpeedChosen = true;
  };
  return /** @satisfies {Partial<Handlers>} */ ({
    play: player.playOn,
    pause: () => playback.pause(),
    toggle: () => (playback.isPlaying() ? playback.pause() : player.playOn()),
    finish: player.finish,
    'pause-on': ({ pause, isOn }) => player.pauseOn(pause, isOn),
    speed: ({ speed }) => chooseSpeed(speed),
    faster: ({ by }) => chooseSpeed(nextSpeed(playback.speed(), by)),
    'switch-follow': () => chooseSpeed(playback.speed() === FOLLOW ? 1 : FOLLOW),
  });
}

/** @param {Needs<'host' | 'lab' | 'exclusive' | 'shown' | 'actions'>} needs */
function branching({ host, lab, exclusive, shown, actions }) {
  // No frame changes, so a page that stores the run would not notice.
  const announce = () => host.dispatchEvent(new CustomEvent('lab-branch-edit', { bubbles: true }));
  return /** @satisfies {Partial<Handlers>} */ ({
    'replay-with': ({ lines, name }) => actions.replayWith(lines, name),
    open: ({ scenario, script, tour = null }) => {
      const options = { detail: { scenario, script, tour }, bubbles: true, composed: true, cancelable: true };
      // A page that keeps several runs cancels the event and opens the run itself.
      if (!host.dispatchEvent(new CustomEvent('lab-open', options))) return;
      if (tour !== null) Object.assign(host, { tour });
      else Object.assign(host, { tour: null, frames: null }, scenario === null ? { script } : { scenario });
    },
    strike: ({ frame, line }) => actions.strike(frame, line),
    rename: ({ branch, name }) => exclusive(() => lab.rename(branch, name)).then(announce),
    // The lab keeps a deleted branch, so the notice can offer to undo.
    'remove-branch': ({ branch, isGone }) => {
      if (!isGone) {
        shown.removed.delete(branch);
        shown.notice = null;
        announce();
        return;
      }
      shown.removed.add(branch);
      announce();
      const undo = /** @type {const} */ ({ do: 'remove-branch', branch, isGone: false });
      note(shown, `“${nameOf(lab.status(), branch)}” is deleted.`, 'note', { words: 'Undo', command: undo });
    },
  });
}

/** @param {Needs<'lab' | 'exclusive' | 'shown' | 'layout' | 'walk'>} needs */
function viewing({ lab, exclusive, shown, layout, walk }) {
  const set = (/** @type {Partial<typeof shown>} */ changed) => Object.assign(shown, changed);
  return /** @satisfies {Partial<Handlers>} */ ({
    // Most single steps have no card.
    unit: ({ unit }) => set({ unit, tab: unit === 'all' && shown.tab === 'over-time' ? 'state' : shown.tab }),
    'switch-unit': () => set({ unit: shown.unit === 'key' ? 'all' : 'key' }),
    tab: async ({ tab, isBrief = false }) => {
      layout.viewMenu.hidePopover();
      const loading = loadView(tab);
      if (loading) await loading;
      // The run may have been paused, or have ended, some time after the selected table.
      const { selected, isAtLiveCard } = shown.series ?? {};
      if (selected && !isAtLiveCard && tab !== 'over-time') await walk.seek(selected.frame);
      set({ tab, isLogBrief: isBrief, logFrom: null });
    },
    // Every command is followed by a draw.
    redraw: () => {},
    observe: ({ onDraw, onTools }) => set({ onDraw, onTools }),
    source: ({ draw }) => set({ drawSource: draw }),
    relation: ({ relation }) => set({ relation }),
    sheet: ({ sheet }) => set({ sheet }),
    'sheet-node': ({ node }) => set({ sheetNode: node }),
    'log-from': ({ from }) => set({ logFrom: from }),
    'log-node': ({ node }) => set({ logNode: node }),
    column: ({ column, isOn }) => shown.columnChoice.set(column, isOn),
    'add-column': ({ condition }) => addColumn({ lab, shown }, condition),
    'remove-column': ({ condition }) => removeColumn({ lab, shown }, condition),
    columns: ({ isAll }) => {
      shown.columnChoice.clear();
      shown.preferred = [];
      const own = lab.setup.columns.length - shown.computed.length;
      if (isAll) for (let index = 0; index < own; index += 1) shown.columnChoice.set(index, true);
    },
    dismiss: ({ notice = shown.notice?.id }) => {
      if (shown.notice?.id === notice) shown.notice = null;
    },
    clients: async () => {
      const { branch, frames } = lab.status();
      shown.calls = { branch, frames, calls: await exclusive(() => lab.clients()) };
    },
    ruleResults: async () => {
      shown.ruleResults = {};
      const { listRuleResults, listLessons } = await loadEngine();
      // If these lists fail to load, the rules show their static descriptions.
      const [ruleResults, lessons] = await Promise.all([
        listRuleResults?.().catch(() => null),
        listLessons().catch(() => null),
      ]);
      shown.lessons = loadedTools()?.lessonsByRule(lessons ?? [], lab.setup) ?? {};
      shown.ruleResults = ruleResults?.[lab.setup.protocol.key] ?? {};
    },
  });
}

/** @param {Needs<'root' | 'lab' | 'shown' | 'layout' | 'drawing'>} needs */
function drawer({ root, lab, shown, layout, drawing }) {
  return /** @satisfies {Partial<Handlers>} */ ({
    tool: ({ tool }) => {
      if (tool !== shown.tool) layout.toolBody.scrollTop = 0;
      Object.assign(shown, { tool, isToolWanted: true });
      if (shown.failure !== undefined) shown.isExplained = false;
      shown.onTools?.();
    },
    tools: ({ isOpen = !hasTools(shown) }) => {
      const hadFocus = layout.toolPanel.contains(root.activeElement);
      shown.isToolWanted = isOpen;
      // A trace has no tools besides its explanation.
      if (shown.failure !== undefined) shown.isExplained = isOpen && showsTrace(lab);
      if (isOpen) shown.onTools?.();
      drawing.draw();
      const tab = /** @type {HTMLElement | null} */ (layout.toolTabs.querySelector('[aria-pressed="true"]'));
      if (isOpen && shown.tool !== 'script') tab?.focus({ preventScroll: true });
      else if (hadFocus && shown.isFramed)
        root.host.dispatchEvent(new CustomEvent('lab-focus-tools', { bubbles: true }));
      else if (hadFocus) layout.toolsButton.focus();
    },
  });
}

/** @param {Parameters<typeof import('./actions/offers.js').createOffers>[0]} needs */
function offering(needs) {
  /** @type {((index: number) => Promise<void>) | undefined} */
  let take;
  return /** @satisfies {Partial<Handlers>} */ ({
    offer: async ({ index }) => {
      const { createOffers } = await loadTools();
      take ??= createOffers(needs);
      await take(index);
    },
  });
}

/** @param {Needs<'host' | 'layout' | 'menus' | 'send'>} needs */
function popups({ host, layout, menus, send }) {
  return /** @satisfies {Partial<Handlers>} */ ({
    'column-menu': () => loadDetails().then(menus.openColumnMenu),
    'view-menu': menus.openViewMenu,
    panel: ({ panel }) => menus.openPanel(panel),
    'node-menu': ({ node }) => menus.openMenu(node),
    ask: ({ name }) => menus.ask(name),
    'try-it': () => {
      // The button is about to go.
      layout.body.focus({ preventScroll: true });
      host.toggleAttribute('data-tried', true);
      host.setAttribute('controls', 'full');
    },
    'compare-close': () => show(layout.compare, false),
    help: async () => {
      await loadDetails();
      loadedDetails()?.drawHelp({ layout, send });
      layout.viewMenu.hidePopover();
      layout.help.togglePopover();
    },
    escape: () => {
      menus.hideMenu();
      for (const menu of [layout.help, layout.columnMenu, layout.viewMenu, layout.find]) menu.hidePopover();
      show(layout.compare, false);
    },
    fullscreen: () => {
      if (document.fullscreenElement) void document.exitFullscreen();
      else host.requestFullscreen().catch(() => {});
    },
  });
}

/**
 * Search, comparison and random faults. Their code is loaded on first use.
 * @param {Needs<'root' | 'signal' | 'lab' | 'exclusive' | 'shown' | 'layout' | 'playback' | 'walk' | 'actions' |
 *   'drawing' | 'send'>} needs
 */
function tools({ root, signal, lab, exclusive, shown, layout, playback, walk, actions, drawing, send }) {
  const run = { lab, exclusive, shown, layout, playback, walk };
  const search = lazily(({ createSearch }) => createSearch({ ...run, drawing, signal }));
  const comparison = lazily(({ createComparison }) => createComparison({ ...run, root, signal, send }));
  return /** @satisfies {Partial<Handlers>} */ ({
    find: async () => (await search()).toggle(),
    hit: async ({ by }) => (await search()).toHit(by),
    compare: async ({ a, b, search, at }) => (await comparison()).compare(a, b, search, at),
    'compare-at': async ({ at }) => (await comparison()).goTo(at),
    'random-faults': lazily(({ buildRandomFaults }) => buildRandomFaults({ ...run, actions, drawing, send, signal })),
  });
}

/** Its code is loaded on first use. @param {Parameters<typeof import('./playback/real-time.js').createRealTime>[0]} needs */
function realTime(needs) {
  /** @type {ReturnType<typeof import('./playback/real-time.js').createRealTime> | undefined} */
  let created;
  return /** @satisfies {Partial<Handlers>} */ ({
    'real-time': async ({ what }) => {
      const { createRealTime } = await import('./playback/real-time.js');
      created ??= createRealTime(needs);
      await created[what]();
    },
  });
}

/** @template T @param {(extras: typeof import('./extras.js')) => T} create @returns {() => Promise<T>} */
function lazily(create) {
  /** @type {T | undefined} */
  let created;
  return async () => {
    // The comparison's style comes with the other views.
    const [extras] = await Promise.all([import('./extras.js'), loadDetails()]);
    return (created ??= create(extras));
  };
}
