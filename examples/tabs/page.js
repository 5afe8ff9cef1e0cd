// A shopping list that tabs or devices share. Each item is a key, and a peer's presence is what it is typing.

// With a bundler, import these from 'consensus-lab/group'.
import { indexedDbStore, joinGroup } from '../../runtime/group.js';
import { peerjs } from './signalling.js';

/** @typedef {import('consensus-lab/group').Group<{count: number}, string>} List */

/** What each status of the group means for the user. */
const CONNECTION = {
  online: 'Online.',
  'no-server': 'The signalling server is out of reach. The list works, but nobody else can join.',
  offline: 'Offline. Changes wait until this device reaches those that were here last.',
  left: 'This page has left the group. Reload it to join again.',
};
const RETRY_MS = 3000;

const byId = (id) => document.getElementById(id);
const show = (id, ...content) => byId(id).replaceChildren(...content);
const showError = ({ message }) => show('status', message);
const report = (change) => change.then(() => show('status'), showError);

/** The message of the latest problem with the connection. */
let outage = '';

function showProblem({ kind, message, key, value }) {
  if (kind === 'transport') outage = message;
  if (kind === 'discarded') show('status', `“${value.count} × ${key}” was replaced by a change on another device.`);
  else show('status', message);
}

/** Whoever knows the id can join, so it is random. It is in the fragment, which no web server sees. */
function chooseGroup() {
  const known = location.hash.slice(1) || localStorage.getItem('shopping-list');
  return { id: known || crypto.randomUUID(), isNew: !known };
}

/** Call it only once the list exists. After a reload, the page would otherwise wait for a list that nobody has founded. */
function remember(id) {
  localStorage.setItem('shopping-list', id);
  history.replaceState(null, '', `#${id}`);
  byId('invite').href = location.href;
  byId('link').value = location.href;
}

/** A device founds a list only with a new id. With any other, it tries again until a peer that has the list is running. */
async function join(id, isNew) {
  // Without this option, the values would be in databases with the default names.
  const store = (name) => indexedDbStore(`shopping-${id}-${name}`);
  for (;;) {
    try {
      return await joinGroup(id, { peerjs, store, joinOnly: Boolean(peerjs) && !isNew, onProblem: showProblem });
    } catch (error) {
      show('joining', `Still joining … ${error.message}`);
      byId('new-list').hidden = isNew;
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}

/** A device that is back no longer shows why it was away. */
function drawConnection(status) {
  const before = byId('connection').textContent;
  if (before === CONNECTION[status]) return;
  show('connection', CONNECTION[status]);
  byId('take-over').hidden = status !== 'offline';
  const isBack = status === 'online' && before !== '';
  if (isBack && byId('status').textContent === outage) show('status');
}

function row(text, ...buttons) {
  const item = document.createElement('li');
  item.append(Object.assign(document.createElement('span'), { textContent: text }), ...buttons);
  return item;
}

function button(textContent, ariaLabel, change) {
  return Object.assign(document.createElement('button'), { textContent, ariaLabel, onclick: () => report(change()) });
}

/** With `set`, two simultaneous clicks could count as one. @param {List} group @param {string} item */
const addOne = (group, item) => group.update(item, (old) => ({ count: (old?.count ?? 0) + 1 }));

/** A row stays while its item does, so that another peer's change takes away neither a click nor the focus. */
const rows = new Map();

/** @param {List} group */
function draw(group) {
  for (const [item, element] of rows) {
    if (group.get(item)) continue;
    element.remove();
    rows.delete(item);
  }
  for (const [index, [item, { count }]] of group.entries().entries()) {
    if (!rows.has(item)) {
      const more = button('+1', `+1 ${item}`, () => addOne(group, item));
      const remove = button('Remove', `Remove ${item}`, () => group.delete(item));
      rows.set(item, row('', more, remove));
      byId('list').insertBefore(rows.get(item), byId('list').children[index]);
    }
    rows.get(item).firstChild.textContent = `${count} × ${item}`;
  }
  const describe = (name) => (group.presence[name] ? `${name} is typing “${group.presence[name]}”` : `${name} is here`);
  show('peers', ...group.peers.map((name) => row(describe(name))));
  drawConnection(group.status);
  show('name', group.name);
  show('host', group.host ?? '–');
}

try {
  if (!isSecureContext) throw new Error('This page needs HTTPS or localhost to store the list.');
  const { id, isNew } = chooseGroup();
  addEventListener('hashchange', () => location.reload());
  byId('new-list').onclick = () => {
    localStorage.removeItem('shopping-list');
    location.assign(location.pathname);
  };
  byId('link').onfocus = () => byId('link').select();
  byId(peerjs ? 'for-devices' : 'for-tabs').hidden = false;

  /** @type {List} */
  const group = await join(id, isNew);
  remember(id);
  group.subscribe(() => draw(group));
  draw(group);
  byId('take-over').onclick = () => report(group.takeOver());

  const form = document.querySelector('form');
  const input = form.querySelector('input');
  input.oninput = () => group.setPresence(input.value);
  form.onsubmit = (event) => {
    event.preventDefault();
    report(addOne(group, input.value));
    form.reset();
    group.setPresence(undefined);
  };
  byId('group').hidden = false;
  byId('new-list').remove();
  byId('joining').remove();
} catch (error) {
  byId('joining').remove();
  showError(error);
}
