/**
 * The choice of moments for slides: a run comes in, the frames that a person wants go out.
 */

import { worthMost } from '../text/slides.js';
import { clock, count } from '../text/words.js';
import { h, setText } from '../view/dom.js';

/** So many moments are offered, and so many of them are chosen already. */
const [OFFERED_MAX, CHOSEN_MAX] = [60, 20];

/**
 * @param {HTMLElement} room
 * @param {import('../engine/messages.js').Lab} lab
 * @param {(frames: number[]) => void} onChosen
 */
export function fillSlides(room, lab, onChosen) {
  const offered = worthMost(lab.marks(0), OFFERED_MAX);
  const chosen = new Set(worthMost(offered, CHOSEN_MAX).map(({ frame }) => frame));
  const save = h('button', { type: 'submit', class: 'main-button' });
  const tell = () => {
    setText(save, `Save ${count(chosen.size, 'slide')} as HTML`);
    save.toggleAttribute('disabled', chosen.size === 0);
  };
  const items = offered.map(({ frame, timeMs }) => {
    const words = lab.story(frame, 1)[0]?.sentence ?? '';
    const box = h('input', { type: 'checkbox' });
    /** @type {HTMLInputElement} */ (box).checked = chosen.has(frame);
    box.addEventListener('change', () => {
      if (!chosen.delete(frame)) chosen.add(frame);
      tell();
    });
    return h('li', {}, h('label', {}, box, ` ${clock(timeMs)} ${words}`));
  });
  const list = h('ul', { class: 'moments', tabindex: '0', 'aria-label': 'Moments' }, ...items);
  const form = h(
    'form',
    { 'aria-label': 'Slides' },
    h('h2', { text: 'A slide for each of these moments' }),
    list,
    save,
  );
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    onChosen([...chosen].sort((one, other) => one - other));
  });
  tell();
  room.replaceChildren(form);
  (chosen.size > 0 ? save : list).focus();
}
