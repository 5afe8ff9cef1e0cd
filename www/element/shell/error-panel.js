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
  if (details) {
    const folded = document.createElement('details');
    const summary = document.createElement('summary');
    const text = document.createElement('pre');
    summary.textContent = 'Details';
    text.textContent = details;
    folded.append(summary, text);
    panel.append(folded);
  }
  return { panel, words };
}

/** @param {'alert' | 'status'} role @param {string} words @param {PanelAction[]} actions */
export function panelOf(role, words, actions) {
  const panel = document.createElement('div');
  panel.className = 'trouble';
  const sentence = document.createElement('p');
  sentence.setAttribute('role', role);
  sentence.textContent = words;
  panel.append(sentence);
  for (const action of actions) {
    const button = document.createElement('button');
    button.type = 'button';
    button.textContent = action.words;
    button.addEventListener('click', action.go);
    panel.append(button, ' ');
  }
  return panel;
}
