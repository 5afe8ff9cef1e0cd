/**
 * DOM helpers, which the lab's views use too. Strings are always inserted as text, never as markup.
 */

/**
 * What the reader asks for. The viewer changes nothing itself: its owner handles these, and draws it again.
 * @typedef {{do: 'seek', frame: number, branch?: number, isEnd?: boolean}
 *   | {do: 'seek-time', timeMs: number, frame?: number, isFinal: boolean}
 *   | {do: 'explain', isOpen: boolean, frame?: number}
 *   | {do: 'node-menu', node: number} | {do: 'table-node', node: number, frame: number}
 *   | {do: 'column-menu'}
 *   | {do: 'rename', branch: number, name: string}
 *   | {do: 'remove-branch', branch: number, isGone: boolean}
 *   | {do: 'escape'}
 *   | {do: 'pause'}
 *   | {do: 'compare', a: number, b: number}} ViewerCommand
 */
/** @typedef {(command: ViewerCommand) => void} Send */

/** @typedef {Record<string, string | number | boolean | null | undefined>} Attributes */
/** @typedef {Node | string | null | undefined | false} Child */

/**
 * Creates an element. `text` sets its text content and all other keys are attributes: `true` sets an empty attribute,
 * and `false`, null and undefined omit it.
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {Attributes} [attributes]
 * @param {...Child} children
 * @returns {HTMLElementTagNameMap[T]}
 */
export function h(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name === 'text') element.textContent = String(value ?? '');
    else setAttribute(element, name, value);
  }
  for (const child of children) if (child) element.append(child);
  return element;
}

/**
 * @param {Element} element
 * @param {string} name
 * @param {string | number | boolean | null | undefined} value
 */
export function setAttribute(element, name, value) {
  if (value === false || value === null || value === undefined) {
    if (element.hasAttribute(name)) element.removeAttribute(name);
    return;
  }
  // An empty ARIA attribute counts as unset, so write "true".
  const isSet = name.startsWith('aria-') ? 'true' : '';
  const text = value === true ? isSet : String(value);
  if (element.getAttribute(name) !== text) element.setAttribute(name, text);
}

/**
 * @param {Node} node
 * @param {string} text
 */
export function setText(node, text) {
  if (node.textContent === text) return;
  const only = node.firstChild;
  // Reusing the text node avoids a new layout box and a style recalculation.
  if (text !== '' && only?.nodeName === '#text' && only === node.lastChild) only.nodeValue = text;
  else node.textContent = text;
}

/**
 * @param {HTMLElement} element
 * @param {boolean} isShown
 */
export function show(element, isShown) {
  if (element.hidden === isShown) element.hidden = !isShown;
}

/** @type {WeakMap<Element, {send: (command: any) => void, command: unknown}>} */
const commands = new WeakMap();

/** What a click on an element sends. @param {Element} element */
export const commandOf = (element) => commands.get(element)?.command;

/** @param {Event} event */
function sendCommand(event) {
  const bound = commands.get(/** @type {Element} */ (event.currentTarget));
  if (bound) bound.send(bound.command);
}

/**
 * Binds a command to an element's click. Calling it again replaces the command, so elements can be reused.
 * @template {HTMLElement} E
 * @template C
 * @param {E} element
 * @param {(command: C) => void} send
 * @param {NoInfer<C>} command
 * @returns {E}
 */
export function onPress(element, send, command) {
  const bound = commands.get(element);
  if (bound) {
    bound.send = send;
    bound.command = command;
  } else {
    commands.set(element, { send, command });
    element.addEventListener('click', sendCommand);
  }
  return element;
}

/**
 * A button that sends a command.
 * @template C
 * @param {(command: C) => void} send
 * @param {NoInfer<C>} command
 * @param {Attributes} attributes
 * @param {...Child} children
 */
export function button(send, command, attributes, ...children) {
  return onPress(h('button', { type: 'button', ...attributes }, ...children), send, command);
}

/**
 * A labelled checkbox that sends a command when it changes.
 * @template C
 * @param {(command: C) => void} send
 * @param {(isOn: boolean) => C} commandOf
 * @param {Attributes} attributes - the input's attributes
 * @param {string} words
 */
export function checkbox(send, commandOf, attributes, words) {
  const box = h('input', { type: 'checkbox', ...attributes });
  box.addEventListener('change', () => send(commandOf(box.checked)));
  return h('label', { class: 'checkbox' }, box, words);
}

/**
 * A button that expands and collapses its host. The style sheet decides what collapses, and hides the button if
 * everything fits.
 * @param {HTMLElement} host - has `data-unfolded` while it is expanded
 * @param {string} words
 */
export function unfolds(host, words) {
  const fold = h('button', { type: 'button', class: 'link unfold', 'aria-expanded': 'false' });
  fold.addEventListener('click', () => {
    setAttribute(fold, 'aria-expanded', String(host.toggleAttribute('data-unfolded')));
    nameFold(fold);
  });
  nameFold(fold, words);
  return fold;
}

/**
 * Sets the label that an expand button has while collapsed.
 * @param {HTMLElement} fold
 * @param {string} [words] - defaults to the previous label
 */
export function nameFold(fold, words = fold.dataset['words'] ?? '') {
  fold.dataset['words'] = words;
  setText(fold, fold.getAttribute('aria-expanded') === 'true' ? 'Less' : words);
}

/**
 * A host's managed children in order, and their keys.
 * @typedef {{keys: string[], elements: HTMLElement[]}} Kept
 */
/** @type {WeakMap<Element, Kept>} */
const kept = new WeakMap();

/**
 * Keyed list reconciliation: children whose key persists are reused and updated, which preserves focus and scroll
 * position. Unmanaged children, such as a table's head, stay in front.
 * @template T
 * @param {Element} host
 * @param {readonly T[]} items
 * @param {(item: T, index: number) => string | number} keyOf
 * @param {(item: T) => HTMLElement} make
 * @param {(element: HTMLElement, item: T, index: number) => void} [update]
 */
export function keep(host, items, keyOf, make, update) {
  const keys = items.map((item, index) => String(keyOf(item, index)));
  let now = kept.get(host);
  // Fast path: usually the keys are unchanged.
  if (!now || !isAsBefore(host, now, keys)) {
    now = { keys, elements: arrange(host, now, keys, (index) => make(/** @type {T} */ (items[index]))) };
    kept.set(host, now);
  }
  if (update)
    for (const [index, item] of items.entries()) update(/** @type {HTMLElement} */ (now.elements[index]), item, index);
}

/** @param {Element} host @param {Kept} before @param {string[]} keys */
function isAsBefore(host, before, keys) {
  if (keys.length !== before.keys.length) return false;
  return keys.every((key, index) => key === before.keys[index] && before.elements[index]?.parentNode === host);
}

/**
 * Removes, creates and reorders children to match the keys.
 * @param {Element} host
 * @param {Kept | undefined} before
 * @param {string[]} keys
 * @param {(index: number) => HTMLElement} make
 * @returns {HTMLElement[]}
 */
function arrange(host, before, keys, make) {
  /** @type {Map<string, HTMLElement>} */
  const old = new Map();
  for (const [index, element] of before?.elements.entries() ?? []) {
    if (element.parentNode === host) old.set(before?.keys[index] ?? '', element);
  }
  // Remove first, so that the remaining children need not move and keep their focus.
  const staying = new Set(keys);
  for (const [key, element] of old) if (!staying.has(key)) element.remove();
  /** @type {Element | null} */
  let next = [...old.values()].find((element) => element.parentNode === host) ?? null;
  return keys.map((key, index) => {
    const element = old.get(key) ?? make(index);
    old.set(key, element);
    if (element === next) next = next.nextElementSibling;
    else host.insertBefore(element, next);
    return element;
  });
}

/**
 * Calls `draw` only if the signature differs from that of the previous call.
 * @param {HTMLElement} host
 * @param {string} signature
 * @param {() => void} draw
 */
export function once(host, signature, draw) {
  if (host.dataset['drawn'] === signature) return;
  host.dataset['drawn'] = signature;
  draw();
}

// Icons.

/** Paths in a 16 × 16 view box. A leading "!" means filled instead of stroked. */
const PATHS = {
  play: '!M4 2.5v11l9-5.5z',
  pause: '!M3.5 2.5h3v11h-3zM9.5 2.5h3v11h-3z',
  back: '!M12 2.5v11L4 8z',
  forward: '!M4 2.5v11L12 8z',
  first: '!M3 2.5h2v11H3zM13.5 2.5v11L6 8z',
  last: '!M11 2.5h2v11h-2zM2.5 2.5v11L10 8z',
  crown: '!M2 12.5h12v1.6H2zM2 4.2l3.2 3 2.8-4.7 2.8 4.7 3.2-3-1 7.1H3z',
  dot: '!M8 5.2a2.8 2.8 0 1 1 0 5.6 2.8 2.8 0 0 1 0-5.6z',
  hand: 'M8 14.2V1.8M4.5 5.2 8 1.8l3.5 3.4',
  flag: '!M3.6 2h1.5v12.5H3.6zM5 2.5h8.5l-2.2 3 2.2 3H5z',
  hourglass: 'M4 2h8M4 14h8M4.8 2c0 4 6.4 8 6.4 12M11.2 2c0 4-6.4 8-6.4 12',
  down: 'M3.5 6 8 10.5 12.5 6',
  cross: 'M3.2 3.2l9.6 9.6M12.8 3.2l-9.6 9.6',
  tick: 'M2.5 8.5l3.6 3.7 7.4-8.4',
  exit: 'M9.5 8H2M5 5 2 8l3 3M7.5 2.5h6v11h-6',
  triangle: '!M8 2.5 14 13H2z',
  diamond: '!M8 1.8 14.2 8 8 14.2 1.8 8z',
  square: '!M3.5 3.5h9v9h-9z',
  ring: 'M8 3a5 5 0 1 1 0 10A5 5 0 0 1 8 3z',
  bolt: '!M9.4 1 3 9.2h4.2L6.4 15 13 6.6H8.6z',
  bar: '!M6.8 3h2.4v10H6.8z',
  lens: 'M6.8 2.6a4.2 4.2 0 1 1 0 8.4 4.2 4.2 0 0 1 0-8.4zM10 10l4 4',
  more: '!M2 6.7h2.6v2.6H2zM6.7 6.7h2.6v2.6H6.7zM11.4 6.7H14v2.6h-2.6z',
  arrow: 'M2 8h11M9 4l4 4-4 4',
  out: 'M6.5 3.5h-4v10h10v-4M9.5 2.5h4v4M13.5 2.5l-6 6',
  alert: 'M8 2.4 14.4 13.5H1.6zM8 6.6v3M8 11.6v.1',
  split: 'm9 1.5-2.5 4 3 2.5-3 2.5L8 14.5',
  heal: 'M2 8h12M5 5 2 8l3 3m6-6 3 3-3 3',
  off: 'M5 4h6a4 4 0 0 1 0 8H5a4 4 0 0 1 0-8zm0 3a1 1 0 1 0 0 2 1 1 0 0 0 0-2z',
  tune: 'M2 5h12M2 11h12M10.5 3v4M5.5 9v4',
  pen: 'm3 13 .7-3.2L11 2.5 13.5 5l-7.3 7.3z',
  bin: 'M3 4.5h10M6.5 2.5h3M4.5 4.5l.5 9h6l.5-9',
  differs: 'M3 6h10M3 10h10M10.5 2.5l-5 11',
  plus: 'M8 3.5v9M3.5 8h9',
  branch: 'M4.5 2v12M4.5 8.5c0-3 6.5-1.5 6.5-5M9 5l2-2.2L13 5',
};

/** @typedef {keyof typeof PATHS} IconName */

const SVG = 'http://www.w3.org/2000/svg';

/**
 * Creates an SVG element.
 * @param {string} tag
 * @param {Record<string, string | number>} attributes
 * @returns {SVGElement}
 */
export function svg(tag, attributes) {
  const element = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  return element;
}

/**
 * @param {IconName} name
 * @returns {SVGSVGElement} hidden from screen readers, because the adjacent label says the same
 */
export function icon(name) {
  const svg = document.createElementNS(SVG, 'svg');
  svg.setAttribute('viewBox', '0 0 16 16');
  svg.setAttribute('class', `icon icon-${name}`);
  svg.setAttribute('aria-hidden', 'true');
  svg.append(iconPath(name));
  return svg;
}

/**
 * An icon's bare path, for use inside another SVG.
 * @param {IconName} name
 */
export function iconPath(name) {
  const path = document.createElementNS(SVG, 'path');
  const data = PATHS[name];
  const isFilled = data.startsWith('!');
  path.setAttribute('d', isFilled ? data.slice(1) : data);
  path.setAttribute('class', isFilled ? 'fill' : 'stroke');
  return path;
}

/**
 * The icon for a cell's tone.
 * @param {string} tone
 * @returns {IconName | null}
 */
export function toneIcon(tone) {
  switch (tone) {
    case 'leader':
      return 'crown';
    case 'candidate':
      return 'hand';
    case 'joining':
      return 'hourglass';
    case 'good':
      return 'tick';
    case 'bad':
      return 'alert';
    case 'follower':
      return 'dot';
    default:
      return null;
  }
}

/**
 * The icon for a node's status, or null if it is running.
 * @param {string} status
 * @returns {IconName | null}
 */
export function statusIcon(status) {
  switch (status) {
    case 'crashed':
      return 'cross';
    case 'paused':
      return 'pause';
    case 'left':
      return 'exit';
    default:
      return null;
  }
}

/**
 * The title row of a popover, with its close button.
 * @param {Send} send
 * @param {string} [title]
 */
export function menuHead(send, title = '') {
  const close = button(send, { do: 'escape' }, { class: 'quiet', 'aria-label': 'Close' }, icon('cross'));
  return h('div', { class: 'menu-head' }, h('h3', { text: title }), close);
}
