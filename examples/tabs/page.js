// Shows this tab's node. The node runs in a worker, because a browser slows down the timers of a hidden tab.

const name = new URLSearchParams(location.search).get('name');
const form = /** @type {HTMLFormElement} */ (document.querySelector('form'));

if (name) {
  document.title = `${name} – ${document.title}`;
  const node = new Worker('node.js', { type: 'module', name });
  node.onmessage = ({ data }) => {
    for (const [id, text] of Object.entries(data)) document.getElementById(id)?.replaceChildren(text);
    if (data.name) document.querySelector('section')?.removeAttribute('hidden');
  };
  node.onerror = ({ message }) => {
    document.getElementById('status')?.replaceChildren(`The node has failed: ${message || 'its code did not load'}`);
  };
  form.onsubmit = (event) => {
    event.preventDefault();
    const fields = new FormData(form);
    node.postMessage(`set ${fields.get('key')} ${fields.get('value')}`.trim());
  };
}
