/**
 * Shows what the address names: when the page loads, after a click on a link, and on Back and Forward. Those return to
 * a run that is still open, and otherwise open its address again.
 */

import { followBranches } from './branches.js';
import { byId } from '../by-id.js';
import { followedFile, readCoreQuery } from './core-query.js';
import { returnTo } from '../editor/keep-place.js';
import { openLessonAt } from '../lessons/lessons.js';
import { routeOf } from './routes.js';
import { entryOf, setScreen } from './screens.js';
import { openBroken } from '../library/stories.js';
import { notFound } from '../../lab/run/open.js';

/** @typedef {import('./routes.js').Route} Route */
/**
 * @typedef {import('../lessons/lessons.js').Page & Pick<import('../lab-page.js').Parts, 'autosave' | 'drawers' | 'redraw' | 'home'>} Page
 */

/** The routes whose script the element finds by itself. */
const DIRECT = ['story', 'scenario', 'live', 'link', 'query', 'unknown'];

/** @param {Page} page */
export async function startRouter(page) {
  const { runs, navigation, catalog } = page;
  // A hidden element does not open.
  runs.shown().element.hidden = true;
  // The element would reopen its own run for a new address.
  document.addEventListener('lab-address', (event) => event.preventDefault());
  // The built page contains the ids, so that it waits for no request.
  const inPage = byId('home-library').textContent;
  const stories = inPage ? JSON.parse(inPage) : (await catalog.listing).flatMap(({ id, story }) => (story ? id : []));
  const showBranchOf = followBranches(runs.shown);

  window.addEventListener('hashchange', ({ newURL }) => {
    if (history.state?.run) return;
    // The event arrives late, and the shown run may have written its own link over the new address meanwhile.
    history.replaceState(entryOf(runs.shown()), '', newURL);
    void open(page, routeOf(location, stories));
  });
  window.addEventListener('popstate', ({ state }) => {
    if (!state?.run) return;
    const route = routeOf(location, stories);
    const run = runs.find(state.run);
    // The cards of a lesson share a run.
    if (run && (route.kind !== 'lesson' || run.element.dataset['address'] === location.hash)) {
      navigation.show(run);
      if (showBranchOf(state)) return;
    }
    const stored = route.kind === 'link' && page.autosave.stored().find((one) => one.record.address === location.hash);
    if (stored) page.autosave.open(stored.key, true);
    else void open(page, route);
  });
  await openFirst(page, routeOf(location, stories));
}

/** A reload continues the tab's own run, whatever its address names. @param {Page} page @param {Route} route */
async function openFirst(page, route) {
  const run = page.runs.shown();
  const { element } = run;
  // Only a reload, Back and Forward arrive with a state.
  const { screen, isLinked = true } = history.state ?? {};
  // Any run has the bare address until it first pauses.
  const isHome = route.kind === 'home' && (location.hash !== '' || (screen ?? 'home') === 'home');
  run.isLinked = route.kind === 'link' && isLinked;
  history.replaceState(entryOf(run), '');
  const parameter = new URLSearchParams(location.search).has('plugin') ? 'plugin' : 'core';
  const { core, refusal } = readCoreQuery(location.href, parameter);
  // Later runs are clones of this element.
  if (core) element.setAttribute(parameter, core);
  page.drawers.begin(!isHome || screen === 'home', refusal || readCoreQuery(location.href, 'src').refusal);
  if (isHome) return open(page, route);
  element.replaceChildren();
  const past = page.autosave.past();
  element.past = past;
  if (DIRECT.includes(route.kind)) aim(page, route);
  else if (!(await past?.record) && run.draft === null) return open(page, route);
  element.hidden = false;
  page.redraw();
}

/** Opens a route in the current entry of the browser's history. @param {Page} page @param {Route} route */
async function open(page, route) {
  const { kind, name } = route;
  if (kind === 'home') return page.home.open(name);
  if (kind === 'lesson') return openLessonAt(page, name);
  if (kind === 'broken') return openBroken(page, name, route.card);
  if (kind === 'unknown' && page.runs.shown().element.lab) {
    // A fragment that names no run must not replace the shown one.
    const ids = (await page.catalog.listing).map(({ id }) => id);
    return page.drawers.showError((await notFound('scenario', name, ids)).message);
  }
  const run = page.navigation.open(null, { isInPlace: true });
  run.isLinked = kind === 'link';
  history.replaceState(entryOf(run), '');
  aim(page, route);
}

/** Points the shown element, which has not opened yet, at a route's script. @param {Page} page @param {Route} route */
function aim({ runs, drawers }, { kind, name, card }) {
  const run = runs.shown();
  const { element } = run;
  const src = kind === 'query' ? readCoreQuery(location.href, 'src').core : '';
  const plugin = kind === 'query' ? readCoreQuery(location.href, 'plugin').core : '';
  element.autoplay = kind !== 'story' && src === '';
  if (src) Object.assign(element, { src, startAt: 'first-failure' });
  element.toggleAttribute('data-followed', src !== '' && src === followedFile());
  if (plugin) element.plugin = plugin;
  // A link with the user's own code is not a stranger's.
  if (kind === 'link' && !element.core && !element.plugin) element.pluginCode = drawers.plugins.forAddress();
  if (['story', 'scenario', 'unknown'].includes(kind)) element.scenario = name;
  if (src && card) element.dataset['card'] = card;
  if (kind !== 'story') return;
  if (card) returnTo(element, Number(card) - 1);
  run.scenario = name;
  setScreen(run, 'story');
  element.dataset['address'] = `#${name}`;
  history.replaceState(entryOf(run), '');
}
