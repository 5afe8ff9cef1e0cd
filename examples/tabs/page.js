// A shopping list that all tabs of this page share. Each item is a key.

// With a bundler, import this from 'consensus-lab/runtime'.
import { joinGroup } from '../../runtime/index.js';

/** @typedef {import('consensus-lab/runtime').Group<{count: number}>} List */

const form = /** @type {HTMLFormElement} */ (document.querySelector('form'));

/** @param {string} id @param {(string | Node)[]} content */
const show = (id, ...content) => document.getElementById(id)?.replaceChildren(...content);
/** @param {{message: string}} error */
const showError = ({ message }) => show('status', message);

/** @param {List} group */
function draw(group) {
  const rows = group.entries().map(([item, { count }]) => {
    const remove = document.createElement('button');
    remove.textContent = 'Remove';
    remove.ariaLabel = `Remove ${item}`;
    remove.onclick = () => group.delete(item).catch(showError);
    const row = document.createElement('li');
    row.append(`${count} × ${item} `, remove);
    return row;
  });
  show('list', ...rows);
  show('name', group.name);
  show('host', group.host ?? '–');
  show('peers', group.peers.join(', '));
}

try {
  /** @type {List} */
  const group = await joinGroup('shopping', { onProblem: showError });
  group.subscribe(() => draw(group));
  draw(group);
  form.onsubmit = (event) => {
    event.preventDefault();
    const item = String(new FormData(form).get('item'));
    group.set(item, { count: (group.get(item)?.count ?? 0) + 1 }).then(() => show('status'), showError);
    form.reset();
  };
  form.hidden = false;
  show('status');
} catch (error) {
  showError(/** @type {Error} */ (error));
}
