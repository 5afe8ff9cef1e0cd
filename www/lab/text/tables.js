/**
 * The table of a frame as plain text cells, as CSV, and in the snippet that embeds a run. The core renders the cells
 * as HTML.
 */

/** @typedef {import('../engine/messages.js').Frame} Frame */
/** @typedef {import('../engine/messages.js').Setup} Setup */
/** @typedef {{heads: string[], rows: string[][]}} Cells */

/**
 * @param {Pick<Setup, 'columns'>} setup
 * @param {Pick<Frame, 'rows'>} frame
 * @param {number[]} columns - column indexes
 * @returns {Cells} one row per node; cells that a stopped node cannot show are empty
 */
export function cellsOf(setup, frame, columns) {
  return {
    heads: ['Node', ...columns.map((index) => setup.columns[index]?.title ?? '')],
    rows: frame.rows.map(({ name, status, cells }) => [
      status === 'running' ? name : `${name} (${status})`,
      ...columns.map((index) => cells[index]?.text ?? ''),
    ]),
  };
}

/** A spreadsheet evaluates a cell that starts like this, unless it is a plain number. */
const FORMULA = /^(?!-\d+(?:\.\d+)?$)\s*[=+\-@＝＋－＠]/;

/** RFC 4180, with a byte order mark so that Excel reads UTF-8. @param {string[][]} rows */
export function toCsv(rows) {
  return `\uFEFF${rows.map(csvLine).join('')}`;
}

/** One row with its line end. An apostrophe keeps a formula from being evaluated. @param {string[]} row */
export function csvLine(row) {
  const cell = (/** @type {string} */ value) => {
    const text = FORMULA.test(value) ? `'${value}` : value;
    return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  };
  return `${row.map(cell).join(',')}\r\n`;
}

/** For HTML and XML; the latter has no way to write control characters. @param {string} text */
export function escaped(text) {
  return text
    .replace(/(?![\t\n\r])[\p{Cc}\uFFFE\uFFFF]/gu, '\uFFFD')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
}

/**
 * The embed snippet: the element, with a fallback figure for feeds, print and pages whose scripts have not run.
 * @param {object} moment
 * @param {string} moment.table - as HTML
 * @param {string} moment.sentence
 * @param {string} moment.title
 * @param {string} moment.link - a URL that opens this frame in the lab; empty if the run is too long for one
 * @param {boolean} [moment.isLinked] - the element opens that link, in place of the scenario or the script
 * @param {string} moment.source - the address of the element's script
 * @param {string} moment.scenario - the scenario's id, or '' to embed `script` instead
 * @param {string} moment.script - the script of a run that is not a built-in scenario
 * @param {number} [moment.frame] - without it, the script tells its story
 * @param {string} [moment.tour] - a built-in lesson and its card, which take the place of the scenario and the frame
 * @param {string} [moment.js] - the source of the run's plug-in
 * @param {Record<string, string>} [look] - further attributes of the element; an empty one is left out
 */
export function toEmbed(
  { table, sentence, title, link, isLinked, source, scenario, script, frame, tour, js },
  look = {},
) {
  const run = tour ? { tour } : { scenario, frame: look['frames'] ? '' : String(frame ?? '') };
  const links = { 'lab-page': link.replace(/#.*$/, ''), link: isLinked ? link.replace(/^[^#]*/, '') : '' };
  const attributes = Object.entries({ ...run, controls: 'mini', ...look, ...links })
    .filter(([, value]) => value !== '')
    .map(([name, value]) => ` ${name}="${escaped(value)}"`);
  const anchor = link && `<a href="${escaped(link)}">${escaped(title)}, in the lab</a>`;
  return [
    `<script type="module" src="${escaped(source)}"></script>`,
    `<consensus-lab${attributes.join('')}>`,
    ...(scenario === '' && !tour && !isLinked ? [`  ${scriptElement(script.trim())}`] : []),
    ...(js ? [`  ${scriptElement(js.trim(), 'text/consensus-lab-plugin', 'lab-plugin')}`] : []),
    '  <figure>',
    `    ${table}`,
    `    <figcaption>${escaped(sentence)} ${anchor}</figcaption>`,
    '  </figure>',
    '</consensus-lab>',
    '',
  ].join('\n');
}

/**
 * The child from which the element reads its script. Nothing can be escaped inside `<script>`, so a text that could
 * end that element, or keep it from ending, goes into a `<pre>`.
 * @param {string} script
 */
function scriptElement(script, type = 'text/consensus-lab', className = 'lab-script') {
  // biome-ignore lint/plugin: this looks for HTML, whatever the script says.
  if (!/<\/script|<!--/i.test(script)) return `<script type="${type}">\n${script}\n  </script>`;
  return `<pre class="${className}" hidden>${script.replace(/[&<\r\n]/g, (sign) => `&#${sign.charCodeAt(0)};`)}</pre>`;
}
