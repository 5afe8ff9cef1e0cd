/**
 * Shows a plug-in's source files beside the tables, and turns each place that a text names into a button. Only the
 * lab's page loads this, and only for a plug-in that is served with its sources. They are no part of the run, so no
 * link, record or export can have them.
 */

import { drawDiagnosis, isDiagnosis } from './diagnosis.js';
import { mainFailureOf } from '../../run/time/marks.js';
import { stepOf } from '../../run/play/step-number.js';
import { grouped } from '../../text/format.js';
import { filesOf, marksOf, placeFinder } from '../../text/places.js';
import { fetchCss, lazySheet } from '../../../viewer/css.js';
import { h, setAttribute, show } from '../../../viewer/dom.js';
import { placeButton, renderSource } from '../../view/failure/source.js';

/** @typedef {import('../scene.js').Scene} Scene */
/** @typedef {import('../../text/places.js').Files} Files */
/** @typedef {ReturnType<typeof placeFinder>} FindPlaces */

/**
 * What the user has asked to see. It lasts while one of `moments` is shown; the last is where its click leads.
 * @typedef {{file: string, line: number | null, moments: string[], isRevealed: boolean}} Choice
 */

const loadStyle = lazySheet(() => fetchCss(import.meta.url, '../style/source.css'));

/** Each of these leads to the frame in its `data-frame`. */
const LINES = '.chain-go, .step, .diagnosis-step';
/** No button may be put into these. */
const CLOSED = 'button, a, summary, select, svg, code, table.state';

/**
 * Fetches the sources, and returns the function that draws them for any run.
 * @param {string} url
 * @returns {Promise<(scene: Scene) => void>}
 */
export async function loadSource(url) {
  const [response, sheet] = await Promise.all([fetch(url), loadStyle()]);
  if (!response.ok) throw new Error(`The server answered ${response.status}.`);
  const { version, files: texts, failure } = (await response.json().catch(() => null)) ?? {};
  if (version !== 1 || !texts || !Object.values(texts).every((text) => typeof text === 'string'))
    throw new Error('Expected a sources.json of version 1.');
  if (failure !== undefined && !isDiagnosis(failure)) throw new Error('The "failure" in its sources.json is damaged.');
  const files = filesOf(texts);
  /** @type {WeakMap<object, (scene: Scene) => void>} */
  const views = new WeakMap();
  return (scene) => {
    if (files.size === 0) return;
    const draw = views.get(scene.layout) ?? createView(scene, files, sheet, failure);
    views.set(scene.layout, draw);
    draw(scene);
  };
}

/**
 * @param {Scene} first
 * @param {Files} files
 * @param {CSSStyleSheet} sheet
 * @param {import('./diagnosis.js').Diagnosis | undefined} diagnosis
 */
function createView(first, files, sheet, diagnosis) {
  const { layout, redraw, send } = first;
  const findPlaces = placeFinder(files);
  /** The place that the run's title names. */
  const titled = findPlaces(first.lab.setup.title)[0]?.place;
  const host = h('section', { class: 'card source', 'aria-label': 'Source', hidden: true });
  const toggle = h('button', { type: 'button', class: 'link source-toggle', text: 'Source' });
  let { status } = first.model;
  let [file = ''] = files.keys();
  /** Null until the view first opens or is put away. @type {boolean | null} */
  let isOpen = null;
  /** Most other views need their width, so it is beside one only if it was asked for there. */
  let askedTab = '';
  /** @type {Choice | null} */
  let choice = null;
  /** Gets the focus back when the view is closed. @type {HTMLElement} */
  let opener = toggle;
  let visits = 0;

  const momentOf = (frame = status.frame) => `${status.branch}.${frame}`;
  /** @param {string} file @param {number | null} line @param {string[]} moments @param {boolean} isRevealed */
  const choose = (file, line, moments, isRevealed) => {
    choice = { file, line, moments, isRevealed };
    isOpen = true;
    askedTab = first.shown.tab;
    visits += 1;
    redraw();
  };
  const close = () => {
    isOpen = false;
    (opener.isConnected ? opener : toggle).focus();
    redraw();
  };
  const actions = { onFile: (/** @type {string} */ name) => choose(name, null, [momentOf()], true), onClose: close };

  toggle.addEventListener('click', () => {
    opener = toggle;
    if (host.hidden) choose(file, null, [momentOf()], false);
    else close();
  });
  /** @param {Event} event */
  const onClick = ({ target }) => {
    const button = /** @type {Element} */ (target).closest('.source-place');
    if (!(button instanceof HTMLElement)) return;
    if (!host.contains(button)) opener = button;
    // A step or a line of a chain gets the click too, and goes there by itself. A card of Over time does not.
    const table = button.closest('.moment')?.getAttribute('data-table');
    const frame = Number(table ?? button.closest(LINES)?.getAttribute('data-frame') ?? status.frame);
    if (table) send({ do: 'seek', frame });
    choose(button.dataset['file'] ?? '', Number(button.dataset['line']), [momentOf(), momentOf(frame)], false);
  };
  layout.body.addEventListener('click', onClick, { capture: true });

  const root = /** @type {ShadowRoot} */ (layout.body.getRootNode());
  root.adoptedStyleSheets = [...new Set([...root.adoptedStyleSheets, sheet])];
  layout.side.after(host);
  layout.story.querySelector('.story-tools')?.append(toggle);
  for (const part of [layout.story, layout.explanation, layout.panes['over-time'], layout.panes.logs, host])
    keepLinked(part, findPlaces);

  return (/** @type {Scene} */ scene) => {
    const { lab, model, shown } = scene;
    status = model.status;
    const isTraced = diagnosis !== undefined && drawDiagnosis(scene, diagnosis) && diagnosis.isEstablished;
    if (shown.isSkimmed) return;
    const { sentence, reasons, frame } = model.narrated;
    const marks = marksOf([sentence, ...reasons.map(({ text }) => text)], findPlaces);
    // The lines of the failing step itself may be innocent.
    const lead = status.frame === mainFailureOf(lab, model.marks) ? titled : undefined;
    if ((lead || marks.length > 0) && shown.isWide) isOpen ??= true;
    show(host, isOpen === true && (['state', askedTab].includes(shown.tab) || Boolean(shown.series?.steps)));
    setAttribute(toggle, 'aria-expanded', String(!host.hidden));
    setAttribute(layout.body, 'data-source', !host.hidden);
    if (!choice?.moments.includes(momentOf())) choice = null;
    if (host.hidden) return;
    file = choice?.file ?? lead?.file ?? marks[0]?.place.file ?? file;
    const places = [lead, ...marks.map(({ place }) => place)];
    const line = choice?.line ?? places.find((place) => place?.file === file)?.line ?? null;
    const step = `Step ${grouped(stepOf(frame, model.start))}`;
    const visit = `${visits} ${momentOf(frame)}`;
    renderSource(host, { files, file, line, lead, isTraced, marks, step, visit }, actions);
    if (choice?.moments.at(-1) !== momentOf()) return;
    if (!choice.isRevealed) reveal(host, shown.isWide);
    Object.assign(choice, { moments: [momentOf()], isRevealed: true });
  };
}

/**
 * Moves the focus to the code with the next frame, unless the user has moved it by then. In a narrow frame the code may
 * be out of view.
 * @param {HTMLElement} host
 * @param {boolean} isWide
 */
function reveal(host, isWide) {
  const root = /** @type {ShadowRoot} */ (host.getRootNode());
  const before = root.activeElement;
  requestAnimationFrame(() => {
    // A redraw may have removed the element that had the focus.
    if (root.activeElement !== null && root.activeElement !== before) return;
    /** @type {HTMLElement | null} */ (host.querySelector('.source-code'))?.focus({ preventScroll: true });
    if (!isWide) host.scrollIntoView({ block: 'nearest' });
  });
}

/**
 * Links the places in a part, now and whenever its text changes. The cards of Over time are filled between draws.
 * @param {HTMLElement} part
 * @param {FindPlaces} findPlaces
 */
function keepLinked(part, findPlaces) {
  const observer = new MutationObserver((records) => {
    for (const { addedNodes } of records) for (const node of addedNodes) link(node, findPlaces);
    observer.takeRecords();
  });
  link(part, findPlaces);
  observer.observe(part, { childList: true, subtree: true });
}

/** @param {Node} node @param {FindPlaces} findPlaces */
function link(node, findPlaces) {
  const element = node instanceof Element ? node : node.parentElement;
  if (!element || element.closest(CLOSED)) return;
  if (!(node instanceof Text)) {
    for (const child of [...node.childNodes]) link(child, findPlaces);
    return;
  }
  for (const { place, start, end } of findPlaces(node.data).reverse()) {
    // A line may break on either side of a button, even next to a bracket.
    const [before, after] = [node.data[start - 1] === '(' ? '(' : '', /^[),.;]*/.exec(node.data.slice(end))?.[0] ?? ''];
    node.splitText(end + after.length);
    const whole = h('span', { class: 'source-mention' }, before, placeButton(place), after);
    node.splitText(start - before.length).replaceWith(whole);
  }
}
