/** What scripts add to a page of the handbook: the search dialog, and contents that show the current chapter. */

// Without an import, this marks the file as a module for the type checker.
export {};

/** @template {Element} T @param {string} selector @param {new () => T} type @returns {T} */
function find(selector, type) {
  const element = document.querySelector(selector);
  if (!(element instanceof type)) throw new Error(`The page has no ${selector}.`);
  return element;
}

const opener = find('#open-search', HTMLButtonElement);
const dialog = find('#search', HTMLDialogElement);
const field = find('#search input', HTMLInputElement);
const status = find('#search [role=status]', HTMLElement);
const list = find('#search ol', HTMLOListElement);

/** @type {ReturnType<typeof import('./search.js').loadSearch> | undefined} */
let loading;

/** @param {string} tag @param {string} textContent */
const labelled = (tag, textContent) => Object.assign(document.createElement(tag), { textContent });

/** @param {import('./search.js').Result} result */
function itemOf({ url, chapter, heading, excerpt }) {
  const link = Object.assign(document.createElement('a'), { href: url.href });
  link.append(labelled('b', heading === chapter ? chapter : `${chapter} › ${heading}`), labelled('span', excerpt));
  const item = document.createElement('li');
  item.append(link);
  return item;
}

async function showResults() {
  if (!loading) status.textContent = 'Loading …';
  try {
    const search = await (loading ??= import('./search.js').then(({ loadSearch }) => loadSearch()));
    const query = field.value.trim();
    const results = search(query);
    list.replaceChildren(...results.map(itemOf));
    const count = results.length === 1 ? '1 result' : `${results.length} results`;
    status.textContent = query === '' ? '' : results.length > 0 ? count : `Nothing found for “${query}”.`;
  } catch {
    loading = undefined;
    status.textContent = 'The search could not be loaded. Check the connection and reload the page.';
  }
}

opener.hidden = false;
opener.addEventListener('click', () => {
  dialog.showModal();
  showResults();
});
field.addEventListener('input', showResults);
find('#search form', HTMLFormElement).addEventListener('submit', async (event) => {
  event.preventDefault();
  await showResults();
  list.querySelector('a')?.click();
});
// A result may lie in this chapter, so no navigation would close the dialog. Clicks on the backdrop target the dialog.
dialog.addEventListener('click', ({ target }) => {
  if (target === dialog || (target instanceof Element && target.closest('a, button'))) dialog.close();
});
dialog.addEventListener('keydown', (event) => {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!step) return;
  event.preventDefault();
  const stops = [field, ...list.querySelectorAll('a')];
  stops[stops.findIndex((stop) => stop.matches(':focus')) + step]?.focus();
});

const contents = find('#contents', HTMLElement);
const showCurrent = () => {
  contents.scrollTop = find('[aria-current=page]', HTMLElement).offsetTop - contents.clientHeight / 2;
};
contents.addEventListener('toggle', showCurrent);
showCurrent();
