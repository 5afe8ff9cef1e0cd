/**
 * The single definition of the element's attributes. Its properties, TypeScript types and documentation tables are
 * derived from it.
 */

/**
 * `property` is the property name, if it differs from the attribute name. `isFlag` marks a boolean attribute. `changes`
 * is the effect of a change: `run` reopens the run and `look` only updates the display; attributes without it are not
 * observed.
 */
export const ATTRIBUTES = /** @type {const} */ ({
  scenario: { changes: 'run' },
  src: { changes: 'run' },
  link: { changes: 'run' },
  core: { changes: 'run' },
  plugin: { changes: 'run' },
  'link-code': { changes: 'run', property: 'linkCode', isFlag: true },
  tour: { changes: 'run' },
  rules: { changes: 'run' },
  seed: { changes: 'run' },
  transport: { changes: 'run' },
  engine: { changes: 'run' },
  'real-time': { changes: 'run', property: 'realTime', isFlag: true },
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
/** The reflected properties. The element defines `frame` itself. @typedef {Omit<Texts, 'frame'>} Properties */

/** @type {[AttributeName, Attribute][]} */
const ENTRIES = /** @type {any} */ (Object.entries(ATTRIBUTES));

/**
 * Sets an attribute, or removes it if the value is `null` or `undefined`.
 * @param {Element} element
 * @param {string} name
 * @param {unknown} value
 */
export function put(element, name, value) {
  if (value === null || value === undefined) element.removeAttribute(name);
  else element.setAttribute(name, String(value));
}

/** The names of the observed attributes. */
export const observed = ENTRIES.flatMap(([name, { changes }]) => (changes ? [name] : []));

/**
 * Extends an element class with properties that reflect the attributes. Setting one to `null` or `undefined` removes
 * the attribute.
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
 * Properties that were set before the element was upgraded shadow the class's accessors. Deletes them and sets them
 * again through the accessors.
 * @param {HTMLElement} element
 */
export function upgradeProperties(element) {
  const known = /** @type {Record<string, unknown>} */ (/** @type {unknown} */ (element));
  for (const name of Object.keys(element).filter((name) => name in Object.getPrototypeOf(element))) {
    const value = known[name];
    delete known[name];
    // A theme that assigns `src` to itself has read `undefined`, and does not mean to remove the attribute.
    if (value !== undefined) known[name] = value;
  }
}

/**
 * Documentation for each attribute; not included in the bundle. `values` is a TypeScript type.
 * @type {Record<AttributeName, {values: string, words: string}>}
 */
export const WORDS = {
  scenario: {
    values: 'string',
    words:
      'The id of a script of the library, such as `raft/fig-8`. ' +
      'Alternatively, a child `<script type="text/consensus-lab">` holds an inline script. ' +
      'With neither, the cluster runs freely.',
  },
  src: { values: 'string', words: 'The URL of a script, of frames or of a trace.' },
  link: {
    values: 'string',
    words:
      'A link as *Copy link* gives it. Unless the element has a script, `src` or `scenario`, it shows that run with the tables of the link’s author.',
  },
  core: {
    values: 'string',
    words:
      'The URL of a module with your own protocols: the `.js` file that `wasm-pack build --target web` writes. ' +
      'Its code runs in your page.',
  },
  plugin: {
    values: 'string',
    words:
      'The URL of a protocol as a JavaScript or wasm plug-in, which runs in a sandbox. ' +
      'Alternatively, a child `<script type="text/consensus-lab-plugin">` holds its source.',
  },
  'link-code': {
    values: 'boolean',
    words:
      'With `hash="own"` or `link`, also opens links that carry a plug-in. Such a run is marked “code from this link”.',
  },
  tour: {
    values: 'string',
    words:
      'The id of a built-in lesson, such as `1-first-steps` or `raft/4-one-vote-each`; `/2.3` after it opens the third table of its second part. ' +
      'The lesson selects the scripts and the frames. A lesson of your own goes where a script does.',
  },
  rules: {
    values: 'string',
    words:
      'Enables or disables rules at the start: `vote_once:off persist:on`. If a `without` line of the script has just the rules that it disables, that broken story is shown.',
  },
  seed: {
    values: 'string | number',
    words:
      'The random seed, unless the script sets one. Defaults to 1, as in the command line, so every reader sees the same run.',
  },
  transport: {
    values: "'direct' | 'sockets'",
    words: 'The message transport. Overrides the script’s, but not a link’s.',
  },
  engine: {
    values: "'workers' | 'in-page'",
    words:
      '`in-page` runs the nodes without workers, and `workers` takes every step in them. By default they take part in all but long jumps.',
  },
  'real-time': {
    values: 'boolean',
    words:
      'Runs the script’s nodes on real timers, each in a Web Worker that hears the others over the in-page bus. ' +
      'The tables follow them from the moment that the element opens.',
  },
  hash: {
    values: "'own' | 'none'",
    words: '`own` stores the current run and frame in the page’s URL fragment, and opens such links.',
  },
  'start-at': {
    values: 'string',
    words:
      'Where to open: `first-failure`, `end`, or a time such as `4s`. Unless `frame` is set, the default is ' +
      'the first frame in which all nodes are up and there is a leader.',
  },
  frame: { values: 'string | number', words: 'The frame to open at. As a property, the current frame.' },
  frames: {
    values: 'string',
    words:
      'Frames to show as slides: `3,7,9`. Buttons, arrow keys and presentation remotes reveal one table after the other. ' +
      'Each is compared with the one before it, and all are printed. With a `view` or all controls, they are the stops of that view.',
  },
  autoplay: {
    values: 'boolean',
    words: 'Starts playing when scrolled into view, unless the user prefers reduced motion.',
  },
  speed: {
    values: "string | number | 'top' | 'follow'",
    words:
      'The playback speed as a multiple of real time, such as `0.25` or `64`; ' +
      '`top` is as fast as possible, and `follow` slows down while messages are in flight. The default is ' +
      '`follow` if the picture is shown, otherwise `1`.',
  },
  view: {
    values:
      "'table' | 'over-time' | 'relations' | 'inside' | 'messages' | 'picture' | 'space-time' | 'clients' | 'logs'",
    words:
      'The view to show: by default `table`, or `over-time` for frames and for a script that writes its own tables. With `controls="full"` it is `over-time`, except for a history or more than 50 nodes. `table` includes the picture if the element is tall enough. ' +
      '`inside` requires a protocol with per-node tables, and `clients` one that serves client requests.',
  },
  columns: {
    values: 'string',
    words: 'The table’s columns, by id: `role,term,log`. By default, all non-empty columns.',
  },
  controls: {
    values: "'mini' | 'full' | 'none'",
    words:
      '`mini`, the default, has playback controls; `full` is the screen of the lab page, with its actions and its tools; ' +
      '`none` shows only the table and its caption, and with several the way from one to the next.',
  },
  nohotkeys: { values: 'boolean', words: 'Disables keyboard shortcuts.' },
  keys: {
    values: "'page'",
    words: '`page` also handles shortcuts while nothing on the page has focus. Read when the lab opens.',
  },
  label: { values: 'string', words: 'The element’s accessible name.' },
  'lab-page': {
    values: 'string',
    words: 'The URL of the full lab page. Adds an *Open in the lab* link to the current run, branch and frame.',
  },
  theme: {
    values: "'light' | 'dark' | 'paper'",
    words: '`paper` is black on white, for projectors. By default, the element matches the surrounding page.',
  },
  large: { values: 'boolean', words: 'Larger text, for projectors.' },
};
