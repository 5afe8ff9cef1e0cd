/**
 * Pictures to carry away: a moment of a run comes in, a drawing that needs nothing else goes out, as SVG text or as
 * PNG. They are drawn from the frame, not from the screen.
 */

import { cutLinks, isStopping, placeDarts, placeNodes, roleOf } from '../view/cluster.js';
import { placeArrows, placeLines } from '../view/space-time.js';
import { escaped } from '../text/tables.js';

/** @typedef {import('../engine/messages.js').Frame} Frame */
/** @typedef {import('../engine/messages.js').Message} Message */

/** An em of the picture, in px. */
const EM = 16;
const NAMESPACE = 'xmlns="http://www.w3.org/2000/svg"';
const FONT = 'font-family="system-ui, sans-serif" font-size="14"';
const MARGIN = 24;
const LANE = 110;
const ROW = 28;
const CHAR_PX = 9;
const LEFT = 380;
const TITLE_CHAR_PX = 11;
const LINE = 19;
/** A cell with more characters goes on in the next line. */
const CELL_CHARS = 72;
const COLOURS = { leader: '#7a4b00', candidate: '#6a3fa0', joining: '#0d6a6a', lost: '#a81b12', line: '#0b5394' };

/**
 * What stands around a drawing: `title` above it, `words` and the `address` of the run below.
 * @typedef {{title: string, words: string, address: string}} Margins
 */

/** Parts a text at spaces into lines of so many characters. @param {string} text @param {number} room */
function linesOf(text, room) {
  return text.match(new RegExp(`\\S(?:.{0,${room - 2}}\\S)?(?=\\s|$)|\\S{${room}}`, 'gu')) ?? [];
}

/**
 * @param {Margins} margins
 * @param {{width: number, height: number}} size - of what is drawn
 * @param {string} body
 */
function sheet({ title, words, address }, { width, height }, body) {
  const inner = Math.ceil(Math.max(width, TITLE_CHAR_PX * title.length, CHAR_PX * address.length, LEFT));
  const lines = [...linesOf(words, Math.floor(inner / CHAR_PX)), address];
  const top = Math.ceil(height) + 3.5 * MARGIN;
  const [w, h] = [inner + 2 * MARGIN, top + lines.length * LINE];
  const foot = lines.map(
    (line, at) => `<text x="${MARGIN}" y="${top + at * LINE}" fill="#444">${escaped(line)}</text>`,
  );
  return `<svg ${NAMESPACE} width="${w}" height="${h}" viewBox="0 0 ${w} ${h}" ${FONT}>
<title>${escaped(title)}</title>
<rect width="100%" height="100%" fill="#fff"/>
<text x="${MARGIN}" y="${1.4 * MARGIN}" font-size="17" font-weight="600">${escaped(title)}</text>
<g transform="translate(${MARGIN} ${2.2 * MARGIN})">
${body}
</g>
${foot.join('\n')}
</svg>
`;
}

/**
 * The nodes in a ring with the messages between them.
 * @param {Margins & {frame: Frame, messages: Message[], atMs: number}} moment
 */
export function pictureSvg(moment) {
  const { body, ...size } = drawRing(moment);
  return sheet(moment, size, body);
}

/** The same without any words around it, as wide as it is given room. @param {Parameters<typeof drawRing>[0]} moment */
export function pictureAlone(moment) {
  const { width, height, body } = drawRing(moment);
  const view = `viewBox="0 0 ${Math.ceil(width)} ${Math.ceil(height)}" ${FONT}`;
  return `<svg ${NAMESPACE} role="img" aria-label="The nodes and their messages" ${view}>${body}</svg>`;
}

/** @param {{frame: Frame, messages: Message[], atMs: number}} moment */
function drawRing({ frame, messages, atMs }) {
  const ring = placeNodes(frame.rows.length, false);
  const at = (/** @type {number} */ em) => Math.round(em * EM);
  const places = new Map(frame.rows.map(({ name }, index) => [name, ring.places[index] ?? { x: 0, y: 0 }]));
  const cuts = cutLinks(frame.cuts).map((link) => {
    const [a, b] = [places.get(link.from) ?? { x: 0, y: 0 }, places.get(link.to) ?? { x: 0, y: 0 }];
    const stroke = isStopping(link, { messages, frame })
      ? `stroke="${COLOURS.lost}" stroke-width="2"`
      : 'stroke="#888"';
    return `<path d="M${at(a.x)} ${at(a.y)}L${at(b.x)} ${at(b.y)}" ${stroke} stroke-dasharray="7 5"/>`;
  });
  const nodes = frame.rows.map((row, index) => {
    const { x, y } = ring.places[index] ?? { x: 0, y: 0 };
    const { word, tone } = roleOf(row);
    const colour = /** @type {Record<string, string>} */ (COLOURS)[tone] ?? '#333';
    const isDown = row.status === 'crashed' || row.status === 'left';
    const stroke = `stroke="${isDown ? COLOURS.lost : colour}" stroke-width="${tone === 'leader' ? 4 : 2}"`;
    const dashes = isDown ? ' stroke-dasharray="5 4"' : '';
    const disc = `<circle cx="${at(x)}" cy="${at(y)}" r="20" fill="#f4f4ef" ${stroke}${dashes}/>`;
    const name = `<text x="${at(x)}" y="${at(y) + 37}" font-weight="600">${escaped(row.name)}</text>`;
    const role = `<text x="${at(x)}" y="${at(y) + 53}" font-size="12" fill="${colour}">${escaped(word)}</text>`;
    return `<g text-anchor="middle">${disc}\n${name}${role}</g>`;
  });
  const darts = placeDarts({ messages, atMs, frame }, ring.places).map(({ x, y, turn, look, kind }) => {
    const stroke = `stroke="${look === 'lost' ? COLOURS.lost : COLOURS.line}" stroke-width="2"`;
    const arrow = `<path transform="rotate(${turn})" d="M-10 0H8M3 -5L9 0L3 5" fill="none" ${stroke}/>`;
    return `<g transform="translate(${at(x)} ${at(y)})"><title>${escaped(kind)}</title>${arrow}</g>`;
  });
  return { width: at(ring.width), height: at(ring.height) + 20, body: [...cuts, ...nodes, ...darts].join('\n') };
}

/**
 * A table. A character is given more room than most fonts need: the reader's fonts are not known.
 * @param {Margins & {cells: import('../text/tables.js').Cells}} moment
 */
export function tableSvg({ cells: { heads, rows }, ...margins }) {
  const all = [heads, ...rows].map((row) => row.map((text) => linesOf(text, CELL_CHARS)));
  const longest = (/** @type {{length: number}[]} */ some) => Math.max(1, ...some.map(({ length }) => length));
  const widths = heads.map((_, at) => MARGIN + CHAR_PX * longest(all.flatMap((row) => row[at] ?? [])));
  const leftOf = (/** @type {number} */ at) => widths.slice(0, at).reduce((sum, one) => sum + one, 0);
  const width = leftOf(heads.length);
  let height = 0;
  const drawn = all.map((row, index) => {
    const texts = row.flatMap((lines, at) => {
      const weight = index === 0 || at === 0 ? 600 : 400;
      const placeOf = (/** @type {number} */ line) => `x="${leftOf(at)}" y="${height + (line + 1) * LINE}"`;
      return lines.map((text, line) => `<text ${placeOf(line)} font-weight="${weight}">${escaped(text)}</text>`);
    });
    height += ROW + (longest(row) - 1) * LINE;
    return `${texts.join('')}<path d="M0 ${height}H${width}" stroke="${index === 0 ? '#333' : '#ccc'}"/>`;
  });
  return sheet(margins, { width, height }, drawn.join('\n'));
}

/**
 * Time downwards, a line a node, the messages between them.
 * @param {Margins & {frame: Frame, messages: Message[], story: import('../engine/messages.js').StoryLine[]}} moment
 */
export function spaceTimeSvg({ frame, messages, story, ...margins }) {
  const from = story[0]?.frame ?? frame.frame;
  const data = { messages, from, frame: frame.frame, nodes: frame.rows, turns: [] };
  const heads = frame.rows.map(
    ({ name }, index) =>
      `<text x="${LEFT + (index + 0.5) * LANE}" y="0" text-anchor="middle" font-weight="600">${escaped(name)}</text>`,
  );
  const sentences = story.map(({ frame: number, sentence }) => {
    const short = sentence.length > 54 ? `${sentence.slice(0, 53)}…` : sentence;
    const words = `<tspan fill="#666">${number} </tspan>${escaped(short)}`;
    return `<text x="0" y="${(number - from + 0.7) * ROW}" font-size="12">${words}</text>`;
  });
  const lines = placeLines(data, LANE)
    .filter(({ status }) => status === 'running' || status === 'paused')
    .map(({ x, y1, y2 }) => `<path d="M${x} ${y1}V${y2}" stroke="#8f8f88"/>`);
  const arrows = placeArrows(data, LANE).map(({ x1, y1, x2, y2, look, words: said }) => {
    const [angle, colour] = [Math.atan2(y2 - y1, x2 - x1), look === 'lost' ? COLOURS.lost : COLOURS.line];
    const tip = (/** @type {number} */ turn) =>
      `${(x2 - 8 * Math.cos(angle + turn)).toFixed(1)} ${(y2 - 8 * Math.sin(angle + turn)).toFixed(1)}`;
    const way = `M${x1} ${y1}L${x2} ${y2}M${tip(0.4)}L${x2} ${y2}L${tip(-0.4)}`;
    return `<path d="${way}" fill="none" stroke="${colour}"><title>${escaped(said)}</title></path>`;
  });
  const size = { width: LEFT + frame.rows.length * LANE, height: (story.length + 1) * ROW };
  const drawing = `<g transform="translate(${LEFT} 10)">${[...lines, ...arrows].join('\n')}</g>`;
  return sheet(
    margins,
    size,
    [...heads, `<g transform="translate(0 10)">${sentences.join('\n')}</g>`, drawing].join('\n'),
  );
}

/**
 * Twice as large as the drawing, for slides.
 * @param {string} svg
 * @returns {Promise<Blob>}
 */
export async function toPng(svg) {
  const image = new Image();
  const address = URL.createObjectURL(new Blob([svg], { type: 'image/svg+xml' }));
  try {
    image.src = address;
    await image.decode();
    const canvas = document.createElement('canvas');
    Object.assign(canvas, { width: image.naturalWidth * 2, height: image.naturalHeight * 2 });
    canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
    return await new Promise((done, fail) =>
      canvas.toBlob((blob) => (blob ? done(blob) : fail(new Error('The picture could not be made.'))), 'image/png'),
    );
  } finally {
    URL.revokeObjectURL(address);
  }
}
