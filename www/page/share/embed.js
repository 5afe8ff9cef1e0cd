/**
 * The embed dialog: writes an HTML snippet for the shown run, and previews it. It never changes the shown run; moments
 * that are not recorded yet come from the preview's own lab.
 *
 * The cards are embedded as a link, which has the very tables of their author. They become a story once the user rewords
 * its script here, or if they have no link. Any other view is embedded at its steps.
 */

import { VIEWS } from '../../lab/element/layout.js';
import { isOffered, showsTrace } from '../../lab/element/scene.js';
import { diagnosticOf, messageOf } from '../../lab/run/open.js';
import { ownPlugin, sharedSource, sourceWords } from '../../lab/run/plugin-code.js';
import { readStops } from '../../lab/run/play/stops.js';
import { toEmbed } from '../../lab/text/tables.js';
import { exportedLink } from './cards.js';
import { minorMarks, mostImportant } from './main-marks.js';
import { createStoryField } from './story-field.js';
import { h, setAttribute, setText } from '../../viewer/dom.js';
import { marksOf } from '../../lab/run/time/marks.js';

/** @typedef {Parameters<typeof toEmbed>[0]} Embedded */
/** @typedef {Pick<Embedded, 'frame' | 'table' | 'link'>} Figure */

/**
 * @typedef {object} Offer
 * @property {import('../../lab/engine/messages.js').Lab} lab
 * @property {string} tab - the shown view
 * @property {import('../../lab/element/cards/table-series.js').Series | undefined} series - its tables, if it has cards
 * @property {string[]} columns - the ids of those that all its cards have; empty if each has its own
 * @property {{link: string, columns: string}} linked - the attributes that show its cards; without a link if they are
 *   not in view, are those that the script writes, or do not fit into one
 * @property {(lab: Offer['lab'] | null, tables: import('../../lab/element/cards/request.js').Tables) =>
 *   Promise<import('../../viewer/cards/card.js').Card[]>} cardsIn - the author's cards, from the shown lab or one with the same run
 * @property {Omit<Embedded, keyof Figure | 'sentence'> & {isLesson: boolean}} run
 * @property {(lab: Offer['lab'], frame: number) => Promise<Figure>} figureOf
 * @property {(element: import('../../lab/element.js').ConsensusLab) => Promise<Offer['lab']>} recordAhead
 * @property {(element: import('../../lab/element.js').ConsensusLab) => Promise<string>} cardsOf - as static HTML
 * @property {(text: string) => Promise<boolean>} copy
 * @property {(ending: string, blob: Blob) => void} save
 */

/** “Use the main tables” fills in at most this many. */
const MOMENTS_MAX = 8;
/** They are chosen among so many marks, because weighing one can take a replay. */
const CANDIDATES_MAX = 40;
/** Debounce delay for updating the snippet. */
const TYPING_MS = 400;

/** @param {string} name @param {Record<string, string>} choices - attribute values by label */
function menuOf(name, choices) {
  return h('select', { name }, ...Object.entries(choices).map(([text, value]) => h('option', { value, text })));
}

/** The frames of the most important key moments. @param {Offer['lab']} lab */
function keyFramesOf(lab, all = marksOf(lab)) {
  // Skip the node starts, which are key moments but make dull slides.
  const { frames } = lab.status();
  const first = Math.min(lab.frame({ frame: frames }).rows.length, frames);
  const marks = mostImportant(
    all.filter(({ frame }) => frame >= first),
    CANDIDATES_MAX,
  );
  return mostImportant(marks, MOMENTS_MAX, minorMarks(lab, marks)).map(({ frame }) => frame);
}

/**
 * The choices for the opening frame, by label: the current frame, the previous key frame (which a paused run is still
 * narrating), and the main key frames.
 * @param {Offer['lab']} lab
 */
function startFramesOf(lab) {
  const marks = marksOf(lab);
  const frames = [lab.status().frame, lab.neighbour(-1, 'key'), ...keyFramesOf(lab, marks)];
  return Object.fromEntries(frames.map((frame) => [`Step ${frame}: ${headlineAt(lab, frame, marks)}`, `${frame}`]));
}

/** The headline that an embed shows at a frame. @param {Offer['lab']} lab @param {number} frame */
function headlineAt(lab, frame, marks = marksOf(lab)) {
  const since = marks.findLast((mark) => mark.frame < frame)?.frame ?? 0;
  return `${lab.caption({ since, frame }).headline}.`;
}

/** The form's fields, by label. @param {Offer} offer */
function fieldsOf({ lab, tab }) {
  const views = VIEWS.filter(({ id }) => isOffered(lab, id)).map(({ id, title }) => [title, id === 'state' ? '' : id]);
  const fields = {
    Width: menuOf('width', { 'full width': '', '640 px': 'max-width: 640px', '360 px': 'max-width: 360px' }),
    Height: menuOf('height', { default: '', compact: '--lab-height: 24em', tall: '--lab-height: 50em' }),
    View: menuOf('view', Object.fromEntries(views)),
    Controls: menuOf('controls', { 'play and step': 'mini', 'the whole lab': 'full', none: 'none' }),
    Theme: menuOf('theme', { 'match the page': '', light: 'light', dark: 'dark', 'black on white': 'paper' }),
    'Opens at': menuOf('frame', startFramesOf(lab)),
    'Only these steps': h('input', { name: 'frames', placeholder: '3,7,9', autocomplete: 'off', size: 18 }),
  };
  fields.View.value = tab === 'state' ? '' : tab;
  return fields;
}

/** The element's style, and the attributes that name no step. @param {ReturnType<typeof fieldsOf>} fields */
function lookOf({ Width, Height, View, Controls, Theme }) {
  return {
    style: [Width.value, Height.disabled ? '' : Height.value].filter((part) => part !== '').join('; '),
    view: View.value,
    controls: Controls.value,
    theme: Theme.value,
  };
}

/**
 * The chosen steps. Throws if one is not in the run.
 * @param {ReturnType<typeof fieldsOf>} fields
 * @param {import('../../lab/engine/messages.js').Status} status
 */
function stepsOf({ 'Opens at': start, 'Only these steps': chosen }, status) {
  const frames = readStops(chosen.value);
  if (frames.some((frame) => frame > status.frames))
    throw new Error(`Only ${status.frames} steps of this run are recorded.`);
  return { frame: frames[0] ?? Number(start.value), frames: frames.join() };
}

/** Says where the snippet goes live, which depends on this server's CORS header. @param {string} source - the address of element.js */
function hostingNote(source) {
  const reach = h('span');
  fetch(source, { method: 'HEAD' })
    .then(({ headers }) => headers.get('access-control-allow-origin') === '*')
    .catch(() => false)
    .then((isOpen) => {
      const closed = `This server allows no cross-origin requests, so it goes live only in pages of ${location.origin}. `;
      setText(reach, isOpen ? '' : closed);
    });
  return h(
    'p',
    { class: 'embed-hosting' },
    'The snippet loads the lab from ',
    h('code', { text: new URL('.', source).href }),
    '. ',
    reach,
    'To host it yourself, copy that whole folder (the npm package consensus-lab) to your site, and point the script’s ',
    'src at its element.js. ',
    h('a', { href: new URL('handbook/embedding.html', source).href, target: '_blank', text: 'Embedding guide' }),
  );
}

/** @param {Offer['lab']['setup']} setup */
function sourceNote(setup) {
  const source = sourceWords(setup);
  return source ? [h('p', { class: 'embed-source', text: `The snippet contains ${source}.` })] : [];
}

/** The property that selects the run. @param {Offer['run']} run */
function sourceOf({ tour, scenario, script }) {
  if (tour) return { tour };
  return scenario ? { scenario } : { script };
}

/** The snippet's field, and the buttons below it. @param {Offer['copy']} copy @param {() => unknown} untilWritten */
function snippetParts(copy, untilWritten) {
  const snippet = h('textarea', { readonly: true, rows: 3, wrap: 'off', 'aria-label': 'Snippet' });
  const statusLine = h('span', { role: 'status' });
  const take = h('button', { type: 'button', class: 'main-button', text: 'Copy the snippet' });
  const close = h('button', { type: 'button', text: 'Close' });
  take.addEventListener('click', async () => {
    await untilWritten();
    const isCopied = await copy(snippet.value);
    if (!isCopied) snippet.select();
    setText(statusLine, isCopied ? 'Copied. Paste it into your page.' : 'Not copied. Copy the selected text yourself.');
  });
  close.addEventListener('click', () => close.closest('dialog')?.close());
  return { snippet, statusLine, take, buttons: h('p', { class: 'embed-buttons' }, take, close, statusLine) };
}

/** @param {string} title @param {...HTMLElement} parts */
function showDialog(title, ...parts) {
  const dialog = h('dialog', { class: 'embed', 'aria-label': title }, h('h2', { text: title }), ...parts);
  dialog.addEventListener('close', () => dialog.remove());
  document.body.append(dialog);
  dialog.showModal();
}

/** An element for the run, which has yet to be given its script. @param {Offer['lab']} lab */
function previewOf({ setup }) {
  const preview = /** @type {import('../../lab/element.js').ConsensusLab} */ (document.createElement('consensus-lab'));
  Object.assign(preview, { hidden: true, label: 'Preview', labPage: location.href, pluginCode: ownPlugin(setup) });
  if (typeof setup.core === 'string' && setup.core) preview.core = setup.core;
  // Keep the page from handling the preview's `lab-open` events.
  preview.addEventListener('lab-open', (event) => event.stopPropagation());
  return preview;
}

/** Calls `draw` after a change, and in a pause of typing. @param {HTMLElement[]} parts @param {() => void} draw */
function onEdit(parts, draw) {
  let typing = 0;
  for (const part of parts) {
    part.addEventListener('input', () => {
      clearTimeout(typing);
      typing = window.setTimeout(draw, TYPING_MS);
    });
    part.addEventListener('change', () => {
      clearTimeout(typing);
      draw();
    });
  }
}

/**
 * The preview, with the functions that give it a run and return what the snippet needs of that.
 * @param {Offer} offer
 * @param {ReturnType<typeof fieldsOf>} fields
 */
function createPreview({ lab, run, linked, figureOf, cardsOf, recordAhead }, fields) {
  const preview = previewOf(lab);
  let shown = '';
  /** @param {object} source - the properties that select its run */
  const show = (source) => {
    const key = JSON.stringify(source);
    if (key !== shown) Object.assign(preview, { link: null, columns: null, scenario: null, script: null, ...source });
    shown = key;
    preview.hidden = false;
  };
  async function showSteps() {
    show(sourceOf(run));
    const isAhead = readStops(fields['Only these steps'].value).some((at) => at > lab.status().frames);
    const source = isAhead ? await recordAhead(preview) : lab;
    const { frame, frames } = stepsOf(fields, source.status());
    const figure = await figureOf(source, frame);
    setAttribute(preview, 'frames', frames || null);
    if (!run.isLesson) setAttribute(preview, 'frame', frame);
    return { ...figure, frames, columns: '', sentence: headlineAt(source, frame) };
  }
  /** @param {string} script - that of a story; empty for the author's own cards */
  async function showCards(script) {
    for (const name of ['frame', 'frames']) preview.removeAttribute(name);
    const isLinked = script === '';
    show(isLinked ? linked : { script });
    // This opens it even if it is scrolled out of view.
    await preview.pause();
    const { title } = (await preview.ready).setup;
    const attributes = isLinked ? linked : { link: await exportedLink(preview), columns: '' };
    const table = await cardsOf(preview);
    return { ...attributes, isLinked, script, scenario: '', frames: '', title, sentence: '', table };
  }
  return { preview, showSteps, showCards };
}

/** @param {Offer} offer */
export async function openEmbed(offer) {
  const { lab, run, linked, recordAhead, copy } = offer;
  const fields = fieldsOf(offer);
  const frames = fields['Only these steps'];
  const { preview, showSteps, showCards } = createPreview(offer, fields);
  const core = typeof lab.setup.core === 'string' ? lab.setup.core : '';
  const own = ownPlugin(lab.setup);
  // A wasm plug-in does not fit into a snippet, so its file goes next to the page.
  const plugin = own?.wasm ? `${lab.setup.protocol.key}.wasm` : '';
  const { snippet, statusLine, take, buttons } = snippetParts(copy, () => drawn);
  const suggest = h('button', { type: 'button', text: 'Use the main tables' });
  // A lesson chooses its own view and moments.
  const offered = Object.entries(fields).filter(([, { name }]) => !(run.isLesson && /^(frame|view)/.test(name)));
  if (run.isLesson) fields.View.value = '';
  const labels = offered.map(([text, field]) => h('label', {}, h('span', { text }), field));
  const choices = h('div', { class: 'embed-choices' }, ...labels, run.isLesson ? null : suggest);
  const untilPreviewed = async () => {
    await drawn;
    if (take.disabled) throw new Error('Correct the script first.');
    return preview;
  };
  const story = run.isLesson || showsTrace(lab) ? null : createStoryField(offer, untilPreviewed);
  const hasCards = () => fields.View.value === 'over-time' && Boolean(story || linked.link);
  const scriptOfCards = async () => {
    const script = (await story?.read()) ?? '';
    return linked.link && !story?.isReworded() ? '' : script;
  };
  const drawNow = async () => {
    // The full lab sizes itself.
    fields.Height.disabled = fields.Controls.value === 'full';
    // With `frames`, the element opens at the first one.
    fields['Opens at'].disabled = frames.value.trim() !== '';
    for (const part of [fields['Opens at'].parentElement, frames.parentElement, suggest])
      part?.toggleAttribute('hidden', hasCards());
    story?.part.toggleAttribute('hidden', !hasCards());
    const { style, ...look } = lookOf(fields);
    for (const [name, value] of Object.entries(look)) setAttribute(preview, name, value || null);
    preview.style.cssText = style;
    let message = '';
    try {
      const { frames: steps, columns, ...figure } = await (hasCards() ? showCards(await scriptOfCards()) : showSteps());
      snippet.value = toEmbed(
        { ...run, js: sharedSource(own), ...figure },
        { core, plugin, frames: steps, columns, ...look, style },
      );
    } catch (error) {
      const line = diagnosticOf(error)?.line;
      message = `${line ? `Line ${line}: ` : ''}${messageOf(error)}`;
    }
    setText(statusLine, message);
    setAttribute(story && hasCards() ? story.field : frames, 'aria-invalid', message !== '');
    take.disabled = message !== '';
  };
  let drawn = Promise.resolve();
  const draw = () => {
    drawn = drawn.then(drawNow);
  };
  onEdit(story ? [choices, story.field] : [choices], draw);
  suggest.addEventListener('click', () => {
    const fill = async () => {
      frames.value = String(keyFramesOf(await recordAhead(preview)));
    };
    drawn = drawn
      .then(fill)
      .then(drawNow)
      .catch((error) => setText(statusLine, messageOf(error)));
  });
  // The snippet has the cards of the preview, which opens only in the document.
  if (hasCards()) draw();
  else await drawNow();
  showDialog(
    run.isLesson ? 'Embed this lesson' : 'Embed this run',
    choices,
    ...(story ? [story.part] : []),
    snippet,
    ...sourceNote(lab.setup),
    hostingNote(run.source),
    buttons,
    preview,
  );
}
