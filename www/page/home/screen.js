/** Draws what the home screen has around the element: its tabs, sentence, actions and stories. */

import { h, setAttribute, setText } from '../../view/dom.js';

/** @typedef {import('./actions.js').Home} Home */

const PACKAGE = new URL('../../../pkg/', import.meta.url);

const LEADS = {
  real: 'Each node runs in a Web Worker of its own.',
  'no-workers': 'Web Workers did not start, so the nodes are simulated.',
  compiling: 'The nodes are simulated until their module is compiled.',
  over: 'This cluster has stopped. Its tables remain.',
};

/** @param {string} name */
export const homePart = (name) => /** @type {HTMLElement} */ (document.getElementById(`home-${name}`));

/** @param {Home[]} homes @param {Home} home - the shown one @param {(index: number) => void} onAct */
export function drawHome(homes, home, onAct) {
  const tabs = homePart('tabs');
  // The tabs are made once, so that the chosen one keeps the focus.
  if (tabs.childElementCount === 0)
    tabs.append(...homes.map(({ key, tab }) => h('a', { href: `#home/${key}`, text: tab })));
  for (const [index, tab] of [...tabs.children].entries())
    setAttribute(tab, 'aria-current', homes[index] === home && 'page');
  setText(homePart('sentence'), home.sentence);
  const buttons = home.actions.map(({ title }, index) => {
    const button = h('button', { type: 'button', 'data-title': title, text: title });
    button.addEventListener('click', () => onAct(index));
    return button;
  });
  homePart('actions').replaceChildren(...buttons);
  const links = home.stories.map(({ title, about, href }) => {
    const address = href.startsWith('#') ? href : new URL(href, PACKAGE).href;
    return h('a', { href: address }, h('b', { text: title }), ' ', h('span', { text: about }));
  });
  homePart('stories').replaceChildren(...links);
  document.title = `${home.tab} – Consensus Lab`;
}

/** @param {import('./cluster.js').HomeCluster} cluster */
export function drawCluster(cluster) {
  const isOver = cluster.isOver();
  setText(homePart('lead'), LEADS[isOver ? 'over' : cluster.mode]);
  homePart('again').classList.toggle('is-main', isOver);
  for (const [index, { title, needs, isMain }] of cluster.offers().entries()) {
    const button = /** @type {HTMLElement} */ (homePart('actions').children[index]);
    setText(button, title);
    button.classList.toggle('is-main', isMain);
    // Unlike `disabled`, this keeps the focus, and a press can say why.
    setAttribute(button, 'aria-disabled', String(needs !== ''));
    setAttribute(button, 'title', needs || false);
  }
}
