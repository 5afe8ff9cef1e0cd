/**
 * The embed dialog: writes an HTML snippet for the shown run, and previews it. It never changes the shown run; moments
 * that are not recorded yet come from the preview's own lab.
 */

import { VIEWS } from '../../element/layout.js';
import { isOffered } from '../../element/scene.js';
import { messageOf } from '../../run/open.js';
import { ownPlugin } from '../../run/plugin-code.js';
import { readStops } from '../../run/play/stops.js';
import { mostImportant } from '../../text/slides.js';
import { escaped, toEmbed } from '../../text/tables.js';
import { minorMarks } from './slides.js';
import { h, setAttribute, setText } from '../../view/dom.js';

/** @typedef {Parameters<typeof toEmbed>[0]} Embedded */
/** @typedef {Pick<Embedded, 'frame' | 'table' | 'link'>} Figure */

/**
 * @typedef {object} Offer
 * @property {import('../../engine/messages.js').Lab} lab
 * @property {string} tab - the shown view
 * @property {Omit<Embedded, keyof Figure | 'sentence'>} run
 * @property {(lab: Offer['lab'], frame: number) => Promise<Figure>} figureOf
 * @property {(element: import('../../element.js').ConsensusLab) => Promise<Offer['lab']>} recordAhead
 * @property {(text: string) => Promise<boolean>} copy
 */

/** “Use the main tables” fills in at most this many. */
const MOMENTS_MAX = 8;
/** Debounce delay for updating the snippet. */
const TYPING_MS = 400;

/** @param {string} name @param {Record<string, string>} choices - attribute values by label */
function menuOf(name, choices) {
  return h('select', { name }, ...Object.entries(choices).map(([text, value]) => h('option', { value, text })));
}

/** The frames of the most important key moments. @param {Offer['lab']} lab */
function keyFramesOf(lab) {
  // Skip the node starts, which are key moments but make dull slides.
  const { frames } = lab.status();
  const first = Math.min(lab.frame({ frame: frames }).rows.length, frames);
  const marks = lab.marks(0).filter(({ frame }) => frame >= first);
  return mostImportant(marks, MOMENTS_MAX, minorMarks(lab, marks)).map(({ frame }) => frame);
}

/**
 * The choices for the opening frame, by label: the current frame, the previous key frame (which a paused run is still
 * narrating), and the main key frames.
 * @param {Offer['lab']} lab
 */
function openingsOf(lab) {
  const frames = [lab.status().frame, lab.neighbour(-1, 'key'), ...keyFramesOf(lab)];
  return Object.fromEntries(frames.map((frame) => [`Step ${frame}: ${headlineAt(lab, frame)}`, `${frame}`]));
}

/** The headline that an embed shows at a frame. @param {Offer['lab']} lab @param {number} frame */
function headlineAt(lab, frame) {
  const since = lab.marks(0).findLast((mark) => mark.frame < frame)?.frame ?? 0;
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
    'Opens at': menuOf('frame', openingsOf(lab)),
    'Only these steps': h('input', { name: 'frames', placeholder: '3,7,9', autocomplete: 'off', size: 18 }),
  };
  fields.View.value = tab === 'state' ? '' : tab;
  return fields;
}

/**
 * The attributes for the element. Throws if a chosen step is not in the run.
 * @param {ReturnType<typeof fieldsOf>} fields
 * @param {import('../../engine/messages.js').Status} status
 */
function choiceOf({ Width, Height, View, Controls, Theme, 'Opens at': opening, 'Only these steps': chosen }, status) {
  const frames = readStops(chosen.value);
  if (frames.some((frame) => frame > status.frames))
    throw new Error(`Only ${status.frames} steps of this run are recorded.`);
  return {
    frame: frames[0] ?? Number(opening.value),
    style: [Width.value, Height.disabled ? '' : Height.value].filter((part) => part !== '').join('; '),
    look: { frames: frames.join(), view: View.value, controls: Controls.value, theme: Theme.value },
  };
}

/** @param {string} source - the address of element.js */
function hostingNote(source) {
  return h(
    'p',
    { class: 'embed-hosting' },
    'The snippet loads the lab from ',
    h('code', { text: new URL('.', source).href }),
    '. On another site that only works if this server allows cross-origin requests (CORS). Otherwise, host a copy of ',
    'that whole folder (the npm package consensus-lab) on your site, and point the script’s src at its element.js. ',
    h('a', { href: new URL('handbook/embedding.html', source).href, target: '_blank', text: 'Embedding guide' }),
  );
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

/** A mission needs the whole lab page, so its snippet is a frame. @param {string} link @param {Offer['copy']} copy */
export function openMissionEmbed(link, copy) {
  const { snippet, buttons } = snippetParts(copy, () => {});
  snippet.value = `<iframe src="${escaped(link)}" title="A mission in the Consensus Lab" width="100%" height="720"></iframe>\n`;
  showDialog(
    'Embed this lesson',
    h('p', { text: 'This lesson needs the whole lab, so it is embedded in an iframe.' }),
    snippet,
    buttons,
  );
}

/** @param {Offer} offer */
export async function openEmbed(offer) {
  const { lab, run, figureOf, recordAhead, copy } = offer;
  const fields = fieldsOf(offer);
  const frames = fields['Only these steps'];
  const preview = /** @type {import('../../element.js').ConsensusLab} */ (document.createElement('consensus-lab'));
  Object.assign(preview, { label: 'Preview' }, sourceOf(run));
  preview.labPage = location.href;
  const core = typeof lab.setup.core === 'string' ? lab.setup.core : '';
  if (core) preview.core = core;
  const own = ownPlugin(lab.setup);
  preview.pluginCode = own;
  // A wasm plug-in does not fit into a snippet, so its file goes next to the page.
  const plugin = own?.wasm ? `${lab.setup.protocol.key}.wasm` : '';
  // Keep the page from handling the preview's `lab-open` events.
  preview.addEventListener('lab-open', (event) => event.stopPropagation());
  const { snippet, statusLine, take, buttons } = snippetParts(copy, () => drawn);
  const suggest = h('button', { type: 'button', text: 'Use the main tables' });
  // A tour chooses its own moments.
  const offered = Object.entries(fields).filter(([, { name }]) => !(run.tour && name.startsWith('frame')));
  const labels = offered.map(([text, field]) => h('label', {}, h('span', { text }), field));
  const choices = h('div', { class: 'embed-choices' }, ...labels, run.tour ? null : suggest);
  const drawNow = async () => {
    // The full lab sizes itself.
    fields.Height.disabled = fields.Controls.value === 'full';
    // With `frames`, the element opens at the first one.
    fields['Opens at'].disabled = frames.value.trim() !== '';
    let message = '';
    try {
      const isAhead = readStops(frames.value).some((at) => at > lab.status().frames);
      const source = isAhead ? await recordAhead(preview) : lab;
      const { frame, style, look } = choiceOf(fields, source.status());
      snippet.value = toEmbed(
        { ...run, js: own?.js, sentence: headlineAt(source, frame), ...(await figureOf(source, frame)) },
        { core, plugin, ...look, style },
      );
      for (const [name, value] of Object.entries(look)) setAttribute(preview, name, value || null);
      if (!run.tour) setAttribute(preview, 'frame', frame);
      preview.style.cssText = style;
    } catch (error) {
      message = messageOf(error);
    }
    setText(statusLine, message);
    setAttribute(frames, 'aria-invalid', message !== '');
    take.disabled = message !== '';
  };
  let drawn = Promise.resolve();
  const draw = () => {
    drawn = drawn.then(drawNow);
  };
  choices.addEventListener('change', draw);
  let typing = 0;
  choices.addEventListener('input', () => {
    clearTimeout(typing);
    typing = window.setTimeout(draw, TYPING_MS);
  });
  choices.addEventListener('change', () => clearTimeout(typing));
  suggest.addEventListener('click', () => {
    const fill = async () => {
      frames.value = String(keyFramesOf(await recordAhead(preview)));
    };
    drawn = drawn
      .then(fill)
      .then(drawNow)
      .catch((error) => setText(statusLine, messageOf(error)));
  });
  await drawNow();
  showDialog(
    run.tour ? 'Embed this lesson' : 'Embed this run',
    choices,
    snippet,
    hostingNote(run.source),
    buttons,
    preview,
  );
}
