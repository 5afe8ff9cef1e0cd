/**
 * The form for choosing which moments to export as slides.
 */

import { mostImportant } from '../../lab/text/slides.js';
import { clockOf } from '../../lab/element/scene.js';
import { count } from '../../lab/text/format.js';
import { hasNewLeader } from '../../lab/run/time/leaders.js';
import { h, setText } from '../../viewer/dom.js';
import { marksOf } from '../../lab/run/time/marks.js';

/** How many moments are listed, and how many are preselected. */
const [OFFERED_MAX, CHOSEN_MAX] = [60, 20];

/**
 * @param {HTMLElement} container
 * @param {import('../../lab/engine/messages.js').Lab} lab
 * @param {(frames: number[]) => void} onChosen
 */
export function fillSlides(container, lab, onChosen) {
  // Weighing a mark can take a replay.
  const marks = mostImportant(marksOf(lab), 2 * OFFERED_MAX);
  const lesser = minorMarks(lab, marks);
  const offered = mostImportant(marks, OFFERED_MAX, lesser);
  const chosen = new Set(mostImportant(offered, CHOSEN_MAX, lesser).map(({ frame }) => frame));
  const save = h('button', { type: 'submit', class: 'main-button' });
  const updateButton = () => {
    setText(save, `Save ${count(chosen.size, 'slide')} as HTML`);
    save.toggleAttribute('disabled', chosen.size === 0);
  };
  const items = offered.map(({ frame, timeMs }) => {
    const words = lab.story(frame, 1)[0]?.sentence ?? '';
    const box = h('input', { type: 'checkbox' });
    /** @type {HTMLInputElement} */ (box).checked = chosen.has(frame);
    box.addEventListener('change', () => {
      if (!chosen.delete(frame)) chosen.add(frame);
      updateButton();
    });
    return h('li', {}, h('label', {}, box, ` ${clockOf(lab)(timeMs)} ${words}`));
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
  updateButton();
  container.replaceChildren(form);
  (chosen.size > 0 ? save : list).focus();
}

/** How many leader marks are inspected. Each requires building a frame. */
const LOOKED_AT_MAX = 200;

/**
 * The minor marks, which only lead up to another or repeat it: votes, and nodes learning of a new leader or a commit.
 * @param {Pick<import('../../lab/engine/messages.js').Lab, 'frame'>} lab
 * @param {import('../../lab/engine/messages.js').Mark[]} marks
 */
export function minorMarks(lab, marks) {
  const votes = marks
    .filter(({ kind }) => kind === 'leader')
    .filter(({ frame }, index) => index >= LOOKED_AT_MAX || !hasNewLeader(lab.frame({ frame })));
  const echoes = marks.filter(({ kind }, index) => kind === 'commit' && marks[index - 1]?.kind === 'commit');
  return new Set([...votes, ...echoes]);
}
