/**
 * The dialog that makes a snippet for somebody's page: a run and a few choices come in, the snippet goes out, with the
 * element as it will look.
 */

import { TABS } from '../element/layout.js';
import { isOffered } from '../element/scene.js';
import { sentenceOf } from '../run/open.js';
import { readStops } from '../run/stops.js';
import { worthMost } from '../text/slides.js';
import { toEmbed } from '../text/tables.js';
import { lesserOf } from './slides.js';
import { h, setAttribute, setText } from '../view/dom.js';

/** @typedef {Parameters<typeof toEmbed>[0]} Embedded */
/** @typedef {Pick<Embedded, 'frame' | 'sentence' | 'table' | 'link'>} Figure */

/**
 * @typedef {object} Offer
 * @property {import('../engine/messages.js').Lab} lab
 * @property {string} tab - the shown view
 * @property {Omit<Embedded, keyof Figure>} run
 * @property {(frame: number) => Promise<Figure>} figureOf
 * @property {(text: string) => Promise<boolean>} copy
 */

/** So many key moments are filled in for whoever asks for them. */
const MOMENTS_MAX = 8;
/** The snippet follows what is typed after a pause of this length. */
const TYPING_MS = 400;

/** @param {string} name @param {Record<string, string>} choices - their words, and what they write into the snippet */
function menuOf(name, choices) {
  return h('select', { name }, ...Object.entries(choices).map(([text, value]) => h('option', { value, text })));
}

/** The key moments that are worth the most. @param {Offer['lab']} lab */
function keyFramesOf(lab) {
  // The start of each node is a key moment, and makes a dull slide.
  const { frames } = lab.status();
  const first = Math.min(lab.frame({ frame: frames }).rows.length, frames);
  const marks = lab.marks(0).filter(({ frame }) => frame >= first);
  return worthMost(marks, MOMENTS_MAX, lesserOf(lab, marks)).map(({ frame }) => frame);
}

/**
 * The frames to open at, by their sentences: the shown one first, then the key frame before it, of which a run that
 * was paused still tells.
 * @param {Offer['lab']} lab
 */
function openingsOf(lab) {
  const frames = [lab.status().frame, lab.neighbour(-1, 'key'), ...keyFramesOf(lab)];
  return Object.fromEntries(frames.map((frame) => [`Frame ${frame}: ${lab.frame({ frame }).sentence}`, `${frame}`]));
}

/** What can be chosen, by its label. @param {Offer} offer */
function fieldsOf({ lab, tab }) {
  const views = TABS.filter(({ id }) => isOffered(lab, id)).map(({ id, title }) => [title, id === 'state' ? '' : id]);
  const fields = {
    Width: menuOf('width', { 'as the page': '', '640 px': 'max-width: 640px', '360 px': 'max-width: 360px' }),
    Height: menuOf('height', { default: '', low: '--lab-height: 24em', high: '--lab-height: 44em' }),
    View: menuOf('view', Object.fromEntries(views)),
    Controls: menuOf('controls', { 'play and step': 'mini', 'the whole lab': 'full', none: 'none' }),
    Theme: menuOf('theme', { 'as the page': '', light: 'light', dark: 'dark', 'black on white': 'paper' }),
    'Opens at': menuOf('frame', openingsOf(lab)),
    'Only these frames': h('input', { name: 'frames', placeholder: '3,7,9', autocomplete: 'off', size: 18 }),
  };
  fields.View.value = tab === 'state' ? '' : tab;
  return fields;
}

/**
 * What the element is told; throws where a frame is none of the run.
 * @param {ReturnType<typeof fieldsOf>} fields
 * @param {import('../engine/messages.js').Status} status
 */
function choiceOf({ Width, Height, View, Controls, Theme, 'Opens at': opening, 'Only these frames': chosen }, status) {
  const frames = readStops(chosen.value);
  if (frames.some((frame) => frame > status.frames)) throw new Error(`This run has ${status.frames} frames so far.`);
  return {
    frame: frames[0] ?? Number(opening.value),
    style: [Width.value, Height.disabled ? '' : Height.value].filter((part) => part !== '').join('; '),
    look: { frames: frames.join(), view: View.value, controls: Controls.value, theme: Theme.value },
  };
}

/** @param {Offer} offer */
export async function openEmbed(offer) {
  const { lab, run, figureOf, copy } = offer;
  const fields = fieldsOf(offer);
  const frames = fields['Only these frames'];
  const preview = /** @type {import('../element.js').ConsensusLab} */ (document.createElement('consensus-lab'));
  Object.assign(preview, { label: 'Preview' }, run.scenario ? { scenario: run.scenario } : { script: run.script });
  preview.labPage = location.href;
  const core = lab.setup.core ?? '';
  if (core) preview.core = core;
  // What is opened in the preview stays in it.
  preview.addEventListener('lab-open', (event) => event.stopPropagation());
  const snippet = h('textarea', { readonly: true, rows: 3, wrap: 'off', 'aria-label': 'Snippet' });
  const said = h('span', { role: 'status' });
  const take = h('button', { type: 'button', class: 'main-button', text: 'Copy the snippet' });
  const suggest = h('button', { type: 'button', text: 'Use key moments' });
  const close = h('button', { type: 'button', text: 'Close' });
  const labels = Object.entries(fields).map(([text, field]) => h('label', {}, h('span', { text }), field));
  const choices = h('div', { class: 'embed-choices' }, ...labels, suggest);
  const dialog = h(
    'dialog',
    { class: 'embed', 'aria-label': 'Embed this run' },
    h('h2', { text: 'Embed this run' }),
    choices,
    snippet,
    h('p', { class: 'embed-buttons' }, take, close, said),
    preview,
  );
  const drawNow = async () => {
    // The whole lab is as high as it needs to be.
    fields.Height.disabled = fields.Controls.value === 'full';
    // Chosen frames open at the first of them.
    fields['Opens at'].disabled = frames.value.trim() !== '';
    let mistake = '';
    try {
      const { frame, style, look } = choiceOf(fields, lab.status());
      snippet.value = toEmbed({ ...run, ...(await figureOf(frame)) }, { core, ...look, style });
      for (const [name, value] of Object.entries(look)) setAttribute(preview, name, value || null);
      setAttribute(preview, 'frame', frame);
      preview.style.cssText = style;
    } catch (error) {
      mistake = sentenceOf(error);
    }
    setText(said, mistake);
    setAttribute(frames, 'aria-invalid', mistake !== '');
    take.disabled = mistake !== '';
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
    frames.value = String(keyFramesOf(lab));
    draw();
  });
  take.addEventListener('click', async () => {
    await drawn;
    const isCopied = await copy(snippet.value);
    if (!isCopied) snippet.select();
    setText(said, isCopied ? 'Copied. Paste it into your page.' : 'Not copied. Copy the selected text yourself.');
  });
  close.addEventListener('click', () => dialog.close());
  dialog.addEventListener('close', () => dialog.remove());
  await drawNow();
  document.body.append(dialog);
  dialog.showModal();
}
