/**
 * The panel that replaces the lab to show an error or progress: a message and action buttons.
 */

/** @typedef {{words: string, go: () => void}} PanelAction */

/**
 * @param {unknown} error
 * @param {PanelAction[]} actions
 */
export function errorPanel(error, actions) {
  const { message, detail, details } =
    /** @type {{message?: string, detail?: import('../../engine/messages.js').Diagnostic, details?: string}} */ (
      Object(error)
    );
  const where = detail?.line ? `Line ${detail.line}${detail.column ? `, column ${detail.column}` : ''}: ` : '';
  const nearest = detail?.nearest && !message?.includes(detail.nearest) ? ` Did you mean “${detail.nearest}”?` : '';
  const words = `${where}${message ?? String(error)}${nearest}`;
  const panel = panelOf('alert', words, actions);
  if (details) panel.append(elementOf('details', elementOf('summary', 'Details'), elementOf('pre', details)));
  return { panel, words };
}

/** @param {'alert' | 'status'} role @param {string} words @param {PanelAction[]} actions */
export function panelOf(role, words, actions) {
  const sentence = elementOf('p', words);
  sentence.setAttribute('role', role);
  const panel = elementOf('div', sentence);
  panel.className = 'trouble';
  for (const action of actions) {
    const button = elementOf('button', action.words);
    button.type = 'button';
    button.addEventListener('click', action.go);
    panel.append(button, ' ');
  }
  return panel;
}

/** @template {keyof HTMLElementTagNameMap} K @param {K} tag @param {...(Node | string)} children */
function elementOf(tag, ...children) {
  const element = document.createElement(tag);
  element.append(...children);
  return element;
}
