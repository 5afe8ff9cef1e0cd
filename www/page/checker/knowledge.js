/**
 * The “Who knows what” table: which nodes know which facts at the current frame. It appears under “Who sees whom”, and
 * is loaded with the checker when first expanded.
 */

import { startSearch } from '../../lab/engine/checker.js';
import { doubtWords, factWords, knowledgeWords } from '../../lab/text/checker.js';
import { h, setText } from '../../viewer/dom.js';

/** Debounce delay before a frame is searched. */
const REST_MS = 250;
/** The scope for alternative runs. A small scope lets the search follow messages further. @type {[string, number][]} */
const STEPS = [
  ['timers', 1],
  ['crashes', 1],
  ['restarts', 1],
];

/**
 * Builds the table, and keeps it in sync with the run while it is visible.
 * @param {HTMLDetailsElement} container
 * @param {import('../../lab/element.js').ConsensusLab} element
 * @param {import('./checker-form.js').Shown['moment']} moment
 */
export function followKnowledge(container, element, moment) {
  const field = h('input', { type: 'text', placeholder: `${element.lab?.setup.columns[0]?.id} some is …` });
  const form = h('form', {}, h('label', {}, 'Your own fact ', field), ' ', h('button', { text: 'Ask' }));
  const [status, table] = [h('p', { role: 'status' }), h('div', { class: 'knowledge-table' })];
  const help = h('p', { text: 'A node knows a fact if it is true whenever the node is in its present state.' });
  const body = h('div', {}, help, table, status, form);
  container.append(body);
  let [isSeen, fact, answered, timer, end] = [false, '', '', 0, () => {}];

  const search = () => {
    const asked = { ...moment(), core: element.lab?.setup.core, steps: STEPS, facts: fact === '' ? [] : [fact] };
    end = startSearch('knowledge', asked, {
      hear: (known) => {
        // “Knows” is meaningless until all frames of the run itself have been searched.
        if (known.lines === 0 && !known.isOver) return;
        const isEmpty = known.facts.length === 0;
        table.replaceChildren(isEmpty ? '' : tableOf(known));
        table.ariaBusy = String(!known.isOver);
        setText(status, isEmpty ? 'Nothing to know yet. Step forward, or ask about a fact.' : knowledgeWords(known));
        if (known.isOver) answered = question();
      },
      fail: (message) => {
        table.replaceChildren();
        setText(status, message);
      },
    });
  };
  const question = () => `${element.status?.branch} ${element.frame} ${fact}`;
  const update = () => {
    end();
    clearTimeout(timer);
    if (!isSeen || !container.open || !element.lab || answered === question()) return;
    answered = '';
    table.ariaBusy = 'true';
    const isPaused = element.hasAttribute('paused');
    setText(status, isPaused ? 'Searching …' : 'Pause the run to see what the nodes know.');
    if (isPaused) timer = window.setTimeout(search, REST_MS);
    else table.replaceChildren();
  };
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    fact = field.value.trim();
    update();
  });
  container.addEventListener('toggle', update);
  element.addEventListener('lab-framechange', update);
  new MutationObserver(update).observe(element, { attributeFilter: ['paused'] });
  // The size is zero when another view or run is shown, or the run was discarded.
  new ResizeObserver(() => {
    const was = isSeen;
    isSeen = container.offsetWidth > 0;
    if (isSeen !== was) setTimeout(update);
  }).observe(container);
}

/** @param {import('../../lab/engine/messages.js').KnowledgeTable} known */
function tableOf({ nodes, facts }) {
  const row = (/** @type {import('../../lab/engine/messages.js').FactRow} */ fact) => {
    const first = fact.doubts.findIndex(Boolean);
    const why = fact.doubts.map((doubt, at) => (doubt && fact.isTrue ? doubtWords(nodes[at] ?? '', doubt) : ''));
    const cells = fact.doubts.map((doubt, at) => h('td', { title: why[at], text: doubt ? '–' : '✓ knows' }));
    return h(
      'tr',
      {},
      h('th', { scope: 'row' }, factWords(fact, nodes), h('small', { text: why[first] ?? '' })),
      ...cells,
    );
  };
  const head = h('tr', {}, ...['Fact', ...nodes].map((text) => h('th', { scope: 'col', text })));
  return h('table', {}, h('thead', {}, head), h('tbody', {}, ...facts.map(row)));
}
