/**
 * Maps key presses inside the element to commands. A focused control keeps the keys that it handles itself.
 */

/** @typedef {import('../../view/commands.js').PageCommand} PageCommand */

/**
 * @typedef {object} Press
 * @property {string} key
 * @property {boolean} shift
 * @property {boolean} isModified - Ctrl, Alt or Meta is down; such presses are never shortcuts
 * @property {'text' | 'select' | 'range' | 'button' | 'checkbox' | 'link' | 'summary' | 'none'} on - the kind of
 *   control that has focus
 */

/** Keys that each kind of control needs for itself. */
/** @type {Record<Press['on'], RegExp | null>} */
const OWN = {
  text: /./,
  select: /^( |Enter|Arrow.*|Home|End|Page.*|.)$/,
  range: /^(Page.*)$/,
  button: /^( |Enter)$/,
  checkbox: /^( |Enter)$/,
  link: /^Enter$/,
  summary: /^( |Enter)$/,
  none: null,
};

/**
 * Whether the focused control handles this key press.
 * @param {Press} press
 */
function isItsOwn({ key, isModified, on }) {
  return !isModified && !/^(Tab|Escape|F\d+)$/.test(key) && OWN[on]?.test(key) === true;
}

/**
 * Stops the propagation of keys that the lab handles, because the host page may use them too (to change slides, for
 * example). Must be called after the lab's own listener is added.
 * @param {ShadowRoot} root
 * @param {AbortSignal} signal
 */
export function keepKeys(root, signal) {
  /** Handled keys that are still down. Their `keyup` is stopped too. @type {Set<string>} */
  const held = new Set();
  let isOpen = false;
  const look = () => {
    isOpen = root.querySelector(':popover-open, .compare:not([hidden])') !== null;
  };
  /** @param {KeyboardEvent} event */
  const keep = (event) => {
    const { key, ctrlKey, altKey, metaKey, shiftKey: shift, defaultPrevented } = event;
    const on = controlOf(/** @type {Element | null} */ (event.target));
    const isTaken =
      defaultPrevented ||
      isItsOwn({ key, shift, isModified: ctrlKey || altKey || metaKey, on }) ||
      (key === 'Escape' && isOpen) ||
      scrolls(/** @type {Element | null} */ (event.target), key);
    if (!isTaken) return;
    held.add(event.code);
    event.stopPropagation();
  };
  /** @param {Event} event */
  const release = (event) => {
    const { code } = /** @type {KeyboardEvent} */ (event);
    // `keypress` has no `code` in some browsers, but it always fires while its key is down.
    if (event.type === 'keypress' ? held.size > 0 : held.delete(code)) event.stopPropagation();
  };
  root.addEventListener('keydown', look, { capture: true, signal });
  root.addEventListener('keydown', (event) => keep(/** @type {KeyboardEvent} */ (event)), { signal });
  for (const type of ['keypress', 'keyup']) root.addEventListener(type, release, { signal });
}

/**
 * Whether the key scrolls the focused element.
 * @param {Element | null} part
 * @param {string} key
 */
function scrolls(part, key) {
  return (
    part?.getAttribute('tabindex') === '0' &&
    part.scrollHeight > part.clientHeight &&
    /^(ArrowUp|ArrowDown|PageUp|PageDown)$/.test(key)
  );
}

/**
 * @param {Press} press
 * @returns {PageCommand | null}
 */
export function commandFor(press) {
  if (press.isModified) return null;
  if (press.key === 'Escape') return { do: 'escape' };
  if (OWN[press.on]?.test(press.key)) return null;
  if (press.shift && press.key === 'ArrowLeft') return { do: 'seek-by', share: -0.1 };
  if (press.shift && press.key === 'ArrowRight') return { do: 'seek-by', share: 0.1 };
  switch (press.key) {
    case ' ':
    case 'k':
      return { do: 'toggle' };
    case 'ArrowLeft':
    case 'ArrowDown':
      return press.key === 'ArrowDown' && press.on !== 'range' ? null : { do: 'step', by: -1 };
    case 'ArrowRight':
    case 'ArrowUp':
      return press.key === 'ArrowUp' && press.on !== 'range' ? null : { do: 'step', by: 1 };
    case ',':
      return { do: 'step', by: -1, unit: 'all' };
    case '.':
      return { do: 'step', by: 1, unit: 'all' };
    case '[':
      return { do: 'mark', by: -1 };
    case ']':
      return { do: 'mark', by: 1 };
    case 'Home':
      return { do: 'seek', frame: 0 };
    case 'End':
      return { do: 'seek', frame: Number.MAX_SAFE_INTEGER };
    case '<':
      return { do: 'faster', by: -1 };
    case '>':
      return { do: 'faster', by: 1 };
    case 's':
      return { do: 'switch-follow' };
    case '/':
      return { do: 'find' };
    case 'n':
      return { do: 'hit', by: 1 };
    case 'N':
      return { do: 'hit', by: -1 };
    case 'x':
      return { do: 'failure' };
    case 'v':
      return { do: 'switch-unit' };
    case 'f':
      return { do: 'fullscreen' };
    case '?':
      return { do: 'help' };
    default:
      return /^[0-9]$/.test(press.key) ? { do: 'seek-share', share: Number(press.key) / 10 } : null;
  }
}

/**
 * Classifies the focused element, to decide which keys it handles itself.
 * @param {Element | null} element
 * @returns {Press['on']}
 */
export function controlOf(element) {
  if (!element) return 'none';
  const tag = element.localName;
  if (tag === 'input') {
    const type = element.getAttribute('type') ?? 'text';
    return type === 'range' ? 'range' : type === 'checkbox' || type === 'radio' ? 'checkbox' : 'text';
  }
  if (tag === 'textarea' || element.getAttribute('contenteditable') === 'true') return 'text';
  if (tag === 'select') return 'select';
  if (tag === 'button') return 'button';
  if (tag === 'summary') return 'summary';
  if (tag === 'a') return 'link';
  return 'none';
}
