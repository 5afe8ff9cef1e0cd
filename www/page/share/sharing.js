/**
 * The Share button and the key that presents. The share menu and the presenter are loaded on first use.
 */

import { controlOf } from '../../lab/element/input/keys.js';
import { placeSheet } from '../appearance.js';
import { sourceWords } from '../../lab/run/plugin-code.js';

/** A table with more columns beside the names is printed in landscape. */
const PORTRAIT_COLUMNS_MAX = 6;

/**
 * @param {Record<'more' | 'menu' | 'setUp', HTMLElement>} parts - the menu opens below `more`, or below
 *   `setUp` where the header has no space for `more`
 * @param {Pick<import('./share.js').Page, 'shown' | 'scenario' | 'lesson' | 'notify'>} page
 */
export function createSharing({ more, menu, setUp }, { shown, scenario, lesson, notify }) {
  async function copyLink() {
    const short = shown().dataset['address'];
    const url = short ? new URL(short, location.href).href : await shown().toURL();
    const others = short ? 0 : (shown().status?.branches.length ?? 1) - 1;
    const branches = others > 0 && (url.includes('#v4.') ? 'all branches' : 'only the shown branch');
    const contents = [branches, sourceWords(shown().lab?.setup)].filter(Boolean).join(', and ');
    const rest = contents && ` It contains ${contents}.`;
    if (await copy(url)) {
      const opens = shown().hasAttribute('data-story') ? 'this story' : 'with this table';
      notify(short ? `Copied the link. It opens ${opens}.` : `Copied the link to this moment.${rest}`);
    } else {
      history.replaceState(history.state, '', url);
      notify(`Not copied: the browser denied access to the clipboard. The link is in the address bar.${rest}`);
    }
  }

  async function shareMore() {
    if (menu.matches(':popover-open')) return menu.hidePopover();
    const { fillShare } = await import('./share.js');
    fillShare(menu, { shown, scenario, lesson, address, copy, copyLink, notify, present: () => void presentRun() });
    menu.showPopover();
    placeSheet(menu, more.checkVisibility() ? more : setUp);
    menu.querySelector('button')?.focus();
  }

  /** The URL for printouts. It names only the lesson or the scenario, because a link to a frame is too long to type. */
  function address() {
    const id = shown().dataset['address']?.slice(1) ?? scenario();
    // The addresses that `serve` gives to a user's files are secret, and end with that server.
    const isServed = [...new URLSearchParams(location.search).values()].some((value) => value.startsWith('/own/'));
    const query = !isServed && (id === '' || shown().src) ? location.search : '';
    return `${location.origin}${location.pathname}${query}${id && `#${id}`}`;
  }

  async function presentRun() {
    const { present } = await import('../lessons/present.js');
    if (present(shown, notify)) notify('Page Down advances, Esc exits, b blanks the screen, n opens the notes.');
  }

  more.addEventListener('click', () => void shareMore());
  document.addEventListener('keydown', (event) => {
    const [target] = event.composedPath();
    const isFree =
      target instanceof Element && !['text', 'select'].includes(controlOf(target)) && !target.closest('dialog');
    if (event.key === 'p' && isFree && !event.ctrlKey && !event.metaKey && !event.altKey) void presentRun();
  });
  window.addEventListener('beforeprint', () => {
    document.documentElement.style.setProperty('--address', JSON.stringify(address()));
    const table = shown().shadowRoot?.querySelector('.pane:not([hidden]) :is(.state, .sheet)');
    const columns = (table?.querySelectorAll('thead th').length ?? 0) - 1;
    document.documentElement.toggleAttribute('data-landscape', columns > PORTRAIT_COLUMNS_MAX);
  });
  const resumePresenting = () => import('../lessons/present.js').then(({ present }) => present(shown, notify));
  return { copyLink, present: presentRun, resumePresenting };
}

/**
 * @param {string} text
 * @returns {Promise<boolean>} whether it was copied
 */
async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // The Clipboard API needs a secure context, so fall back to `execCommand`.
    const field = document.createElement('textarea');
    field.value = text;
    field.style.cssText = 'position: fixed; opacity: 0';
    const focused = /** @type {HTMLElement | null} */ (document.activeElement);
    // Content outside an open modal dialog cannot be selected.
    (document.querySelector('dialog[open]') ?? document.body).append(field);
    field.select();
    const isCopied = document.execCommand('copy');
    field.remove();
    focused?.focus();
    return isCopied;
  }
}
