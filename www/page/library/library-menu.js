/** Fills the library in the header, and opens the entry that is chosen there. */

import { byId } from '../by-id.js';
import {
  AGAIN,
  CONTENTS,
  COURSES,
  FILE,
  NEW_PROTOCOL,
  PROTOCOL,
  REAL_TIME,
  STORED,
  fetchScenarios,
  fetchLessons,
  groupsOf,
} from './catalog.js';
import { DRAFT } from './draft-entries.js';
import { takeLesson } from '../lessons/lessons.js';
import { loadHomes } from '../home/screen.js';
import { createPicker } from './picker.js';
import { FIRST_LESSON } from '../runs/routes.js';
import { OWN } from '../runs/runs.js';
import { entryOf, screenOf } from '../runs/screens.js';
import { freePlayScript, openCluster } from '../settings.js';
import { discardDraft, listDrafts } from '../storage/drafts.js';
import { hasScriptsSeed } from '../../lab/engine/script.js';

/** @typedef {import('../runs/runs.js').Run} Run */
/**
 * @typedef {import('../lessons/lessons.js').Page & Pick<import('../lab-page.js').Parts, 'autosave' | 'drawers' | 'redraw' | 'editor' | 'notify'>} Page
 */

/** The id of an open run in the picker. No scenario's id has this form. */
const RUN = /^run (\d+)$/;
const runOf = (/** @type {string} */ id) => Number(RUN.exec(id)?.[1]);

export class LibraryMenu {
  #page;
  #picker = createPicker({
    field: byId('scenario'),
    container: byId('scenarios'),
    onChoose: (id) => void this.choose(id),
    onDiscard: (id) => {
      if (id.startsWith(STORED)) this.#page.autosave.discard(id.slice(STORED.length));
      else if (id.startsWith(DRAFT)) discardDraft(id.slice(DRAFT.length));
      else this.#page.runs.discard(runOf(id));
      void this.fill();
    },
  });
  open = this.#picker.open;

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
    byId('protocol-name').addEventListener('click', () => byId('scenario').click());
    byId('scenario').addEventListener('focus', async () => {
      page.autosave.refresh();
      byId('scenarios').setAttribute('aria-busy', 'true');
      // Typing changes the drafts without notice.
      void this.fill();
      if (await fetchLessons(page.catalog)) await this.fill();
      byId('scenarios').removeAttribute('aria-busy');
    });
  }

  async fill() {
    const { catalog, runs, autosave } = this.#page;
    await catalog.listing;
    catalog.homes = (await loadHomes()).map(({ key }) => key);
    const others = runs.others().filter((run) => screenOf(run) !== 'home');
    this.#picker.fill(groupsOf(catalog, runs.shown().element.lab?.setup, others, autosave.stored(), listDrafts()));
  }

  /** Selects the shown run in the list. */
  showTitle() {
    const run = this.#page.runs.shown();
    this.#picker.show(run.scenario ?? OWN, '', run.lesson ? 'lessons' : 'stories');
  }

  /** @param {string} id - of an entry; '' for a live cluster */
  async choose(id) {
    const page = this.#page;
    const { runs, navigation, catalog } = page;
    // Not every entry leads to another run.
    this.showTitle();
    const run = runs.find(runOf(id));
    if (run) {
      const address = run.element.dataset['address'] ?? (await run.element.toAddress());
      history.pushState(entryOf(run), '', address);
      return navigation.show(run);
    }
    if (id === AGAIN) {
      fetchScenarios(catalog, page.notify);
      page.redraw();
      await this.fill();
      return this.open('stories');
    }
    if (id === FILE) return byId('file').click();
    if (id === NEW_PROTOCOL) return page.drawers.plugins.create();
    if (id === COURSES) return location.assign(CONTENTS);
    if (id.startsWith(STORED)) return page.autosave.open(id.slice(STORED.length));
    if (id.startsWith(DRAFT)) {
      const draft = listDrafts().find(({ key }) => DRAFT + key === id);
      return draft ? page.drawers.openDraft(draft) : page.notify('That draft was discarded in another tab.');
    }
    if (id.startsWith(PROTOCOL)) return openCluster(page, id.slice(PROTOCOL.length));
    if (id.startsWith(REAL_TIME)) return location.assign(`#home/${id.slice(REAL_TIME.length)}`);
    if (id.startsWith('lesson ')) return takeLesson(page, id.slice('lesson '.length));
    const found = (await catalog.listing).find((one) => one.id === id);
    if (found?.story || id === FIRST_LESSON.scenario) return location.assign(`#${id}`);
    const script = found?.text ?? freePlayScript(runs.shown().element.lab);
    navigation.open(script, { scenario: id });
  }
}

/**
 * The library's id for a run that was opened without one.
 * @param {import('./catalog.js').Catalog} catalog
 * @param {Run} run
 * @param {import('../../lab/engine/messages.js').Setup} setup
 */
export function scenarioOf({ listed: scenarios }, { isEdited, element }, setup) {
  const found =
    scenarios.find((one) => one.text === setup.script) ??
    scenarios.find((one) => one.title === setup.title && one.protocol === setup.protocol.key);
  if (found && !isEdited) return found.id;
  return element.isFree && !isEdited && !element.src ? '' : OWN;
}

/** The id of a run's scenario if it is unmodified, or ''. @param {import('./catalog.js').Catalog} catalog @param {Run} run */
export function plainScenario(catalog, { scenario, isEdited, element }) {
  // A different seed or transport counts as a modification.
  const setup = element.lab?.setup;
  const isListed =
    setup && hasScriptsSeed(setup) && catalog.listed.some(({ id, text }) => id === scenario && text === setup.script);
  const isPlain = isListed && !isEdited && !element.hasActions && element.branch === 0;
  return isPlain ? (scenario ?? '') : '';
}
