/**
 * Publishes the lab's state through the element's attributes and events, the ARIA live region and the URL.
 */

import { setAttribute } from '../../../viewer/dom.js';
import { count } from '../../text/format.js';

/** Debounce delay for screen reader announcements and URL updates. */
const SETTLE_MS = 250;

/**
 * @param {object} options
 * @param {HTMLElement} options.host
 * @param {import('../../engine/messages.js').Lab} options.lab
 * @param {import('../../run/play/playback.js').Playback} options.playback
 * @param {(name: string, detail?: object) => void} options.emit
 * @param {(words: string) => void} options.speak
 * @param {(() => Promise<string>) | null} options.link - returns the current URL fragment; null unless the element
 *   owns the URL
 * @param {boolean} options.isExpected - whether the run has expectations
 * @param {AbortSignal} options.signal
 */
export function createReflection({ host, lab, playback, emit, speak, link, isExpected, signal }) {
  /** @type {Set<string>} */
  const failed = new Set();
  let drawnAt = '';
  let narratedAt = '';
  /** @type {string | null} */
  let words = null;
  let timer = 0;

  /**
   * @param {import('../../run/view-model.js').ViewModel} model
   * @param {boolean} isSkimmed - a render in full follows, so nothing is announced or written to the URL yet
   */
  function reflect({ status, frame, narrated, caption, isPlaying }, isSkimmed) {
    setAttribute(host, 'paused', !isPlaying);
    const broken = frame.properties.filter((property) => property.status === 'broken');
    setAttribute(host, 'failed', (isExpected && status.outcome.status === 'broken') || broken.length > 0);
    for (const property of broken) {
      const id = `${frame.branch}.${property.id}`;
      if (!failed.has(id))
        emit('lab-failure', {
          property: property.id,
          branch: frame.branch,
          frame: property.frame,
          words: property.words,
        });
      failed.add(id);
    }
    const at = `${frame.branch}.${frame.frame}`;
    if (at !== drawnAt) {
      drawnAt = at;
      const { branch, timeMs, isKey, changed } = frame;
      emit('lab-framechange', { frame: frame.frame, branch, timeMs, isKey, changed, sentence: narrated.sentence });
      if (!isPlaying) settle();
    }
    if (isSkimmed) {
      narratedAt = '';
      return clearTimeout(timer);
    }
    // During playback, announce only marked frames.
    const now = `${narrated.branch}.${narrated.frame}`;
    if (now === narratedAt || (isPlaying && narrated.mark === '')) return;
    narratedAt = now;
    const changed = `${frame.changed === 0 ? 'No cell' : count(frame.changed, 'cell')} changed.`;
    words = [`${caption.headline}.`, caption.text, changed].filter(Boolean).join(' ');
    settle();
  }

  /** Schedules the debounced announcement and URL update. */
  function settle() {
    clearTimeout(timer);
    timer = window.setTimeout(() => void settled(), SETTLE_MS);
  }

  async function settled() {
    if (words !== null) speak(words);
    words = null;
    // Only the visible element writes the URL.
    if (!link || host.hidden || playback.isPlaying() || lab.status().frames === 0) return;
    // A lesson or a story has a short address.
    // If the run is too long for a link, clear the fragment so that it does not point to another run.
    const fragment = host.dataset['address'] ?? (await link().catch(() => location.pathname + location.search));
    if (signal.aborted || host.hidden || playback.isPlaying()) return;
    const isNew = fragment !== location.hash;
    history.replaceState(history.state, '', fragment);
    // A page that stores the run finds it again by this address.
    if (isNew) host.dispatchEvent(new CustomEvent('lab-address-written', { bubbles: true }));
  }

  /** Appends text to the next announcement. @param {string} more */
  function add(more) {
    words = words === null ? more : `${words} ${more}`;
    settle();
  }

  signal.addEventListener('abort', () => clearTimeout(timer));
  return { reflect, settle, add };
}
