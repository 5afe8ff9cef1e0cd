/**
 * Shows cards that were computed at build time, so that a reader downloads no engine and starts no worker until Try it.
 * A built figure has them as HTML. A story of the library has them in a file, for the viewer.
 */

import { FOLDERS } from '../../engine/bundled.js';
import { fetchFile } from '../../engine/files.js';
import { fetchCss } from '../../../viewer/css.js';
import { addFigureControls } from '../../../viewer/figure/controls.js';
import { tryItButton } from '../../../viewer/figure/try-it.js';

/** @typedef {import('../../element.js').ConsensusLab} ConsensusLab */
/** @typedef {import('../../../viewer/figure/try-it.js').TryIt} TryIt */
/**
 * A story's file. The key of a deck is the value of the attribute `rules` that chooses it, with its words sorted.
 * @typedef {{script: string, decks: Record<string, import('../../../viewer/index.js').Deck>}} StoryFile
 */

/** With any of these attributes, the element needs the lab. */
const OF_LAB = 'src link core tour transport engine real-time hash start-at autoplay speed columns keys'.split(' ');
const BEYOND_FIGURES = [...OF_LAB, 'scenario', 'rules'];
const BEYOND_STORIES = [...OF_LAB, 'frame', 'frames', 'seed', 'plugin', 'lab-page', 'nohotkeys'];

/** @param {ConsensusLab} host @param {string[]} names */
const hasAny = (host, names) => names.some((name) => host.hasAttribute(name));

/**
 * @param {ConsensusLab} host
 * @param {AbortSignal} signal - ends what this adds
 * @returns {Promise<boolean>} whether the element has such cards
 */
export async function showFinishedCards(host, signal) {
  if (host.pluginCode || host.past || host.opener) return false;
  const offered = host.controls === 'none' ? null : (/** @type {number} */ frame) => openLab(host, frame);
  const place = host.querySelector('.lab-controls');
  if (!(place instanceof HTMLElement)) return !hasAny(host, BEYOND_STORIES) && showStory(host, signal, offered);
  if (hasAny(host, BEYOND_FIGURES)) return false;
  await ensureEmbedStyle(place);
  await addFigureControls(place, { tryIt: offered, hasKeys: !host.nohotkeys, isSlides: host.frames !== '', signal });
  return true;
}

/** @param {ConsensusLab} host @param {number} frame */
async function openLab(host, frame) {
  host.toggleAttribute('data-tried', true);
  host.controls = 'full';
  await host.seek(frame);
  // The button that had the focus is gone.
  const body = host.shadowRoot?.querySelector('.lab');
  if (body instanceof HTMLElement && host.ownerDocument.activeElement === host.ownerDocument.body)
    body.focus({ preventScroll: true });
}

/** Adds embed.css to a page that has not linked it. @param {HTMLElement} place - of a figure's controls */
async function ensureEmbedStyle(place) {
  if (getComputedStyle(place).getPropertyValue('--lab-bar') !== '') return;
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(await fetchCss(import.meta.url, '../../../embed.css'));
  /** @type {Document | ShadowRoot} */ (place.getRootNode()).adoptedStyleSheets?.push(sheet);
}

/** @param {ConsensusLab} host @param {AbortSignal} signal @param {TryIt | null} tryIt */
async function showStory(host, signal, tryIt) {
  // An inline script takes precedence over `scenario`.
  if (host.querySelector('script, .lab-script')) return false;
  const [folder = '', name = ''] = host.scenario.split('/');
  const url = (await FOLDERS[folder]?.())?.default[name];
  if (!url) return false;
  const [response, { showCards }] = await Promise.all([fetchFile(url, signal), import('../../../viewer/index.js')]);
  /** @type {StoryFile} */
  const { decks } = await response.json();
  const deck = decks[host.rules.trim().split(/\s+/).sort().join(' ')];
  if (!deck || signal.aborted) return false;
  const viewer = await showCards(host, deck);
  signal.addEventListener('abort', viewer.close);
  const root = /** @type {ShadowRoot} */ (host.shadowRoot);
  if (host.label) root.querySelector('.lab')?.setAttribute('aria-label', host.label);
  if (!tryIt) return true;
  const button = tryItButton(tryIt, () => deck.cards[viewer.selected - 1]?.frame ?? 0);
  button.classList.add('button', 'quiet');
  button.part.add('button');
  Object.assign(button.style, { flex: 'none', minHeight: '2em', margin: '0 -.6em 0 auto' });
  root.querySelector('.head')?.append(button);
  return true;
}
