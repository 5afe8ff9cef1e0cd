/**
 * The home screen. Its cluster is an ordinary run of the page, whose element has `data-home`: it shows only the tables
 * over time, is not stored, and is closed when another run is shown. *All tools* turns it into a run like any other.
 */

import { homeInAddress } from './address.js';
import { HomeCluster } from './cluster.js';
import { drawCluster, drawHome, homePart } from './screen.js';
import { isHome } from '../runs.js';
import { setText, show } from '../../view/dom.js';
import { sendCommand } from '../../view/guide.js';

/**
 * @typedef {object} Page
 * @property {() => import('../runs.js').Run} shownRun
 * @property {(script: string) => void} open - opens a run without adding to the browser's history
 * @property {() => void} onLeave - the shown run has become an ordinary one
 * @property {() => Promise<void>} browse - opens the library
 * @property {Pick<ReturnType<typeof import('../autosave.js').createAutosave>, 'latest' | 'open'>} autosave
 * @property {(words: string) => void} notify
 * @property {(words: string) => void} warn
 */

const DRAW_EVERY_MS = 200;
/** What the element has only on the home screen. With an empty `data-address`, it leaves the address alone. */
const MARKS = ['data-home', 'data-address', 'nohotkeys'];
/** @type {Record<string, -1 | 1>} */
const TABLE_KEYS = { ArrowLeft: -1, ArrowRight: 1 };

/** @returns {Promise<import('./actions.js').Home[]>} */
export async function loadHomes() {
  // The built page contains them, so that it waits for no request.
  const inPage = homePart('data').textContent;
  return inPage ? JSON.parse(inPage) : (await fetch(new URL('../../../pkg/home.json', import.meta.url))).json();
}

/** @param {Page} page */
export function createHome(page) {
  /** Null while another run is shown. @type {HomeCluster | null} */
  let cluster = null;
  let timer = 0;

  /** @param {string} key - the protocol's; '' for the first */
  async function open(key) {
    const homes = await loadHomes().catch(() => []);
    const home = homes.find((one) => one.key === key) ?? homes[0];
    if (!home) return page.warn('The home screen could not be loaded. Reload the page to try again.');
    if (key !== '' && key !== home.key)
      page.warn(`The home screen has no “${key}”: expected one of ${homes.map((one) => one.key).join(', ')}.`);
    const opening = home === homes[0] && page.shownRun().element.querySelector('.opening');
    page.open(`${home.script.join('\n')}\n`);
    const { id, element } = page.shownRun();
    history.replaceState({ run: id, isHome: true }, '');
    for (const name of MARKS) element.setAttribute(name, '');
    element.setAttribute('data-home', JSON.stringify(home.cards));
    element.setAttribute('view', 'over-time');
    element.setAttribute('speed', '1');
    if (opening) element.append(opening);
    cluster = new HomeCluster(element, home);
    drawHome(homes, home, (index) => void act(index));
    update();
    await offerStoredRun(page);
  }

  /** @param {number} index */
  async function act(index) {
    const refusal = await cluster?.act(index);
    if (refusal) page.notify(refusal);
    update();
  }

  function update() {
    clearTimeout(timer);
    if (!isHome(page.shownRun())) cluster = null;
    document.documentElement.toggleAttribute('data-home', cluster !== null);
    if (!cluster) return;
    timer = window.setTimeout(update, DRAW_EVERY_MS);
    if (!document.hidden && cluster.isToReplace()) return void open(cluster.home.key);
    if (cluster.isOver()) void cluster.stop();
    if (document.hidden) return;
    if (!cluster.isOver()) cluster.resume();
    drawCluster(cluster);
  }

  /** Continues the cluster in the workbench. */
  function leave() {
    if (!cluster) return;
    const { id, element } = page.shownRun();
    for (const name of MARKS) element.removeAttribute(name);
    element.querySelector('.opening')?.remove();
    element.removeAttribute('view');
    history.pushState({ run: id }, '', location.pathname + location.search);
    update();
    page.onLeave();
  }

  // Showing another run puts its element first.
  new MutationObserver(update).observe(/** @type {Node} */ (page.shownRun().element.parentNode), { childList: true });
  homePart('tools').addEventListener('click', leave);
  homePart('again').addEventListener('click', () => cluster && void open(cluster.home.key));
  listenToMore(page);
  document.addEventListener('keydown', (event) => {
    const { key, target, altKey, ctrlKey, metaKey } = event;
    const by = TABLE_KEYS[key];
    const isTaken = altKey || ctrlKey || metaKey || /** @type {Element} */ (target).closest('input, select, dialog');
    if (!by || isTaken || !cluster || cluster.element.shadowRoot?.querySelector(':popover-open')) return;
    // The browser would scroll a focused strip as well.
    event.preventDefault();
    void sendCommand(cluster.element, { do: 'table', by });
  });
  return {
    open,
    leave,
    /** Opens the home screen that the address names. @returns {boolean} whether it names one */
    follow() {
      const key = homeInAddress();
      if (key !== null) void open(key);
      return key !== null;
    },
  };
}

/** The library's field takes the place of the tabs for as long as it has the focus. @param {Page} page */
function listenToMore({ browse }) {
  const starts = /** @type {HTMLElement} */ (homePart('more').closest('.starts'));
  homePart('more').addEventListener('click', () => {
    starts.classList.add('is-browsing');
    void browse();
  });
  const field = /** @type {HTMLElement} */ (starts.querySelector('input'));
  field.addEventListener('blur', () => starts.classList.remove('is-browsing'));
  field.addEventListener('keydown', ({ key }) => {
    if (key !== 'Escape') return;
    starts.classList.remove('is-browsing');
    homePart('more').focus();
  });
}

/** @param {Page} page */
async function offerStoredRun({ autosave }) {
  const stored = await autosave.latest();
  const button = homePart('continue');
  show(button, stored !== undefined);
  if (!stored) return;
  setText(button, stored.record.title ? `Continue “${stored.record.title}”` : 'Continue your last run');
  button.onclick = () => autosave.open(stored.key);
}
