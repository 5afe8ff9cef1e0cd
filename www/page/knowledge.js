/**
 * Who knows what: the frame at which a run stands comes in, a table of facts and nodes goes out. It stands under “Who
 * sees whom”, and is loaded with the checker when somebody unfolds it.
 */

import { startSearch } from '../engine/checker.js';
import { doubtWords, factWords, knowledgeWords } from '../text/hunt.js';
import { h, setText } from '../view/dom.js';

/** A frame is searched once the run has stood there so long. */
const REST_MS = 250;
/** What other runs may have. With few steps the search follows messages further. @type {[string, number][]} */
const STEPS = [
  ['timers', 1],
  ['crashes', 1],
  ['restarts', 1],
];

/**
 * Fills the room, and follows the run for as long as the room is seen.
 * @param {HTMLDetailsElement} room
 * @param {import('../element.js').ConsensusLab} element
 * @param {import('./checker-form.js').Shown['moment']} moment
 */
export function followKnowledge(room, element, moment) {
  const field = h('input', { type: 'text', placeholder: `${element.lab?.setup.columns[0]?.id} some is …` });
  const form = h('form', {}, h('label', {}, 'Your own fact ', field), ' ', h('button', { text: 'Ask' }));
  const [status, table] = [h('p', { role: 'status' }), h('div', { class: 'knowledge-table' })];
  const help = h('p', { text: 'A node knows a fact if it is true whenever the node is in its present state.' });
  const body = h('div', {}, help, table, status, form);
  room.append(body);
  let [isSeen, fact, answered, timer, end] = [false, '', '', 0, () => {}];

  const search = () => {
    const asked = { ...moment(), core: element.lab?.setup.core, steps: STEPS, facts: fact === '' ? [] : [fact] };
    end = startSearch('knowledge', asked, {
      hear: (known) => {
        // Before all frames of the run itself are looked at, “knows” says nothing.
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
    if (!isSeen || !room.open || !element.lab || answered === question()) return;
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
  room.addEventListener('toggle', update);
  element.addEventListener('lab-framechange', update);
  new MutationObserver(update).observe(element, { attributeFilter: ['paused'] });
  // Another view, another run and a run that is discarded all leave it without a size.
  new ResizeObserver(() => {
    const was = isSeen;
    isSeen = room.offsetWidth > 0;
    if (isSeen !== was) setTimeout(update);
  }).observe(room);
}

/** @param {import('../engine/messages.js').KnowledgeTable} known */
function tableOf({ nodes, facts }) {
  const row = (/** @type {import('../engine/messages.js').FactRow} */ fact) => {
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
