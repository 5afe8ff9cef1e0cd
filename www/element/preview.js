/**
 * The table of a run before the lab has come: its cells come in, and stand in the element until the lab takes their
 * place.
 */

/** @typedef {import('../text/tables.js').Cells & {title: string, sentence: string}} Preview */

/** No core has looked at the script of an outline: it may name any number of nodes. */
const OUTLINE_ROWS_MAX = 25;

const STYLE = `
.preview {
  box-sizing: border-box; min-height: 100%; padding: 0 .8em; direction: ltr;
  font: var(--lab-size, 15px)/1.45 var(--lab-mono, Inter, "Segoe UI", Roboto, Arial, sans-serif);
  color: var(--lab-fg, light-dark(#1b1b19, #e8e7e1)); background: var(--lab-bg, light-dark(#fdfdfb, #16171a));
}
:host(:is([theme="light"], [theme="paper"])) { color-scheme: light; }
:host([theme="dark"]) { color-scheme: dark; }
.preview > :is(strong, p) {
  display: block; margin: 0; padding: .4em 0; font-size: 1.13em;
  font-family: var(--lab-font, Charter, "Bitstream Charter", Palatino, Georgia, serif);
}
table { width: 100%; margin-bottom: .5em; border-collapse: collapse; }
caption { caption-side: bottom; padding: .6em 0; font-size: .87em; text-align: left; }
thead { font-size: .82em; }
strong, th, td { border-bottom: 1px solid light-dark(#dbdbd4, #34363b); }
th, td { padding: .42em 1em .42em .2em; text-align: left; vertical-align: top; }
`;

/** @param {string} tag @param {...(Node | string)} children */
function make(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

/**
 * Whether an element will open with a table, and nothing better stands there: a figure of its author's, a message, or
 * the lab.
 * @param {HTMLElement} host
 */
export function wantsPreview(host) {
  const isTable = ['', 'table', 'state'].includes(host.getAttribute('view') ?? '');
  const isFree = host.shadowRoot?.firstElementChild?.matches('slot, .outline') ?? false;
  return isTable && isFree && !host.querySelector('table, svg, img, video, :focus');
}

/**
 * Shows the heads and the nodes of a table whose cells nobody knows yet.
 * @param {HTMLElement} host
 * @param {import('../engine/cores.js').Outline} outline
 */
export function showOutline(host, { title, heads, nodes }) {
  const rows = nodes.slice(0, OUTLINE_ROWS_MAX).map((name) => [name, ...heads.slice(1).map(() => '…')]);
  show(host, { title, heads, rows, sentence: '' }, 'preview outline', 'The cluster is starting …');
}

/** @param {HTMLElement} host @param {Preview} preview */
export function showPreview(host, preview) {
  show(host, preview, 'preview', 'The buttons are still loading …');
}

/** @param {HTMLElement} host @param {Preview} preview @param {string} className @param {string} caption */
function show(host, preview, className, caption) {
  if (!wantsPreview(host)) return;
  const root = /** @type {ShadowRoot} */ (host.shadowRoot);
  const head = (/** @type {string} */ text, scope = 'col') => Object.assign(make('th', text), { scope });
  const rows = preview.rows.map(([name = '', ...cells]) =>
    make('tr', head(name, 'row'), ...cells.map((text) => make('td', text || '–'))),
  );
  const table = make(
    'table',
    make('caption', caption),
    make('thead', make('tr', ...preview.heads.map((text) => head(text)))),
    make('tbody', ...rows),
  );
  const body = make('div', make('strong', preview.title), table, make('p', preview.sentence));
  body.className = className;
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(STYLE);
  root.adoptedStyleSheets = [...root.adoptedStyleSheets, sheet];
  root.replaceChildren(body);
}
