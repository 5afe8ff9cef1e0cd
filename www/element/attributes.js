/**
 * What an author can say to the element: every attribute once, with what a change of it does. The element's properties,
 * the types and the tables of the documentation come from here.
 */

/**
 * `property`: its name in a script, where that is not the attribute's own. `isFlag`: it is there or not, whatever
 * stands in it. `changes`: `run` opens the run anew, `look` changes the page only; without it nothing is done by the
 * element itself.
 */
export const ATTRIBUTES = /** @type {const} */ ({
  scenario: { changes: 'run' },
  src: { changes: 'run' },
  core: { changes: 'run' },
  tour: { changes: 'run' },
  rules: { changes: 'run' },
  seed: { changes: 'run' },
  transport: { changes: 'run' },
  engine: { changes: 'run' },
  hash: { changes: 'run' },
  'start-at': { changes: 'run', property: 'startAt' },
  frame: { changes: 'look' },
  frames: { changes: 'run' },
  autoplay: { changes: 'look', isFlag: true },
  speed: { changes: 'look' },
  view: { changes: 'look' },
  columns: { changes: 'look' },
  controls: { changes: 'look' },
  nohotkeys: { changes: 'look', isFlag: true },
  keys: {},
  label: { changes: 'look' },
  'lab-page': { changes: 'look', property: 'labPage' },
  theme: {},
  large: { isFlag: true },
});

/** @typedef {keyof typeof ATTRIBUTES} AttributeName */
/** @typedef {{property?: string, isFlag?: boolean, changes?: 'run' | 'look'}} Attribute */
/**
 * @typedef {{[K in AttributeName as (typeof ATTRIBUTES)[K] extends {property: infer P extends string} ? P : K]:
 * (typeof ATTRIBUTES)[K] extends {isFlag: true} ? boolean : string}} Texts
 */
/** The property of each attribute; `frame` is the element's own to say. @typedef {Omit<Texts, 'frame'>} Properties */

/** @type {[AttributeName, Attribute][]} */
const ENTRIES = /** @type {any} */ (Object.entries(ATTRIBUTES));

/**
 * Writes an attribute; `null` and `undefined` take it away.
 * @param {Element} element
 * @param {string} name
 * @param {unknown} value
 */
export function put(element, name, value) {
  if (value === null || value === undefined) element.removeAttribute(name);
  else element.setAttribute(name, String(value));
}

/** The names of the attributes whose change the element hears of. */
export const observed = ENTRIES.flatMap(([name, { changes }]) => (changes ? [name] : []));

/**
 * Gives a class of elements the properties. A property says the same as its attribute because it is kept there: setting
 * one writes the attribute, with `null` or `undefined` it goes.
 * @param {typeof HTMLElement} Base
 * @returns {{new (): HTMLElement & Properties, prototype: HTMLElement & Properties}}
 */
export function withProperties(Base) {
  class Element extends Base {}
  for (const [name, { property = name, isFlag }] of ENTRIES) {
    Object.defineProperty(Element.prototype, property, {
      configurable: true,
      enumerable: true,
      /** @this {HTMLElement} */
      get() {
        return isFlag ? this.hasAttribute(name) : (this.getAttribute(name) ?? '');
      },
      /** @this {HTMLElement} @param {unknown} value */
      set(value) {
        if (isFlag) this.toggleAttribute(name, value === '' || Boolean(value));
        else put(this, name, value);
      },
    });
  }
  return /** @type {any} */ (Element);
}

/**
 * Properties that were set on an element before its class was known lie over those of the class. They are taken away
 * and set again.
 * @param {HTMLElement} element
 */
export function takeUpProperties(element) {
  const known = /** @type {Record<string, unknown>} */ (/** @type {unknown} */ (element));
  for (const name of Object.keys(element).filter((name) => name in Object.getPrototypeOf(element))) {
    const value = known[name];
    delete known[name];
    known[name] = value;
  }
}

/**
 * What each of them does, for documentation: no part of what a page loads. `values`: as TypeScript has it.
 * @type {Record<AttributeName, {values: string, words: string}>}
 */
export const WORDS = {
  scenario: {
    values: 'string',
    words:
      'The id of a scenario that comes with the lab, like `raft/fig-8`. ' +
      'A child `<script type="text/consensus-lab">` has one that stands in the page. ' +
      'Without any, a cluster runs freely.',
  },
  src: { values: 'string', words: 'The address of a scenario’s text.' },
  core: {
    values: 'string',
    words:
      'The URL of a module with your own protocols: the `.js` file that `wasm-pack build --target web` writes. ' +
      'Its code runs in your page.',
  },
  tour: {
    values: 'string',
    words:
      'A guided tour that comes with the lab, like `1-first-steps` or `raft/4-one-vote-each`. ' +
      'Its chapters choose the scenario, the rules and the moment.',
  },
  rules: { values: 'string', words: 'Switches rules before the first moment: `vote_once:off persist:on`.' },
  seed: {
    values: 'string | number',
    words: 'The dice, where the script names none. A `scenario` has 1, so that all readers see the same.',
  },
  transport: {
    values: "'direct' | 'sockets'",
    words: 'What carries the messages, whatever the scenario says. A link has its own.',
  },
  engine: { values: "'workers' | 'in-page'", words: '`in-page` runs the nodes without workers.' },
  hash: {
    values: "'own' | 'none'",
    words: '`own` keeps the shown moment in the page’s address and opens links to moments.',
  },
  'start-at': {
    values: 'string',
    words:
      'Where to open: `first-failure`, `end`, or a time like `4s`. Without it and without `frame`: ' +
      'where all nodes run and one leads.',
  },
  frame: { values: 'string | number', words: 'The frame to open at. As a property, the shown frame.' },
  frames: {
    values: 'string',
    words:
      'Frames to show like slides: `3,7,9`. Buttons, arrow keys and clickers go from one to the next. ' +
      'Each is compared with the one before it, and all are printed.',
  },
  autoplay: { values: 'boolean', words: 'Plays once it is in view, unless the reader wants reduced motion.' },
  speed: {
    values: "string | number | 'top' | 'follow'",
    words:
      'Times real time, like `0.25` or `64`; ' +
      '`top` is as fast as it goes, `follow` slows down while messages are in flight. Without it: ' +
      '`follow` where the picture is shown, else `1`.',
  },
  view: {
    values:
      "'table' | 'over-time' | 'relations' | 'inside' | 'messages' | 'picture' | 'space-time' | 'clients' | 'logs'",
    words:
      'What is shown. `table` includes the picture if the element is high enough. ' +
      '`inside` is for protocols that have such tables, `clients` for those that answer them.',
  },
  columns: {
    values: 'string',
    words: 'The table’s columns, by their words in scripts: `role,term,log`. Without it: those that hold something.',
  },
  controls: {
    values: "'mini' | 'full' | 'none'",
    words:
      '`mini`, the default, walks and plays; `full` acts on the cluster as well; ' +
      '`none` has the table and its sentence.',
  },
  nohotkeys: { values: 'boolean', words: 'Takes no keys.' },
  keys: {
    values: "'page'",
    words: '`page` takes keys while nothing else in the page has the focus, too. It is read when the lab opens.',
  },
  label: { values: 'string', words: 'The element’s name for screen readers.' },
  'lab-page': {
    values: 'string',
    words: 'The address of the lab’s own page. With it, *Open in the lab* carries the run, branch and frame there.',
  },
  theme: {
    values: "'light' | 'dark' | 'paper'",
    words:
      '`paper` is black on white, for projectors. Without it, the element is as light or dark as the page around it.',
  },
  large: { values: 'boolean', words: 'For a projector.' },
};
