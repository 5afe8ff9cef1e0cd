/**
 * Creates the parts of the lab's page, and lets them follow the shown run. They reach the lab only through the element.
 */

import '../lab/element.js';
import { createAutosave } from './storage/autosave.js';
import { byId } from './by-id.js';
import { emptyCatalog, fetchScenarios } from './library/catalog.js';
import { migrateDrafts } from './storage/drafts.js';
import { loadDraft } from './editor/draft.js';
import { Drawers, createScriptEditor } from './drawers.js';
import { listenToFiles, openServedRun } from './runs/files.js';
import { lessonOfGuide } from './lessons/former-guide.js';
import { followLessons, leaveLesson, resumeLesson, takeFoundLesson, takeLesson } from './lessons/lessons.js';
import { noteProgress } from './lessons/progress.js';
import { createHeader, enableHeader } from './header.js';
import { HomeScreen } from './home/index.js';
import { loadHomes, untilFirstTable } from './home/screen.js';
import { moveInto } from './in-run.js';
import { LibraryMenu, plainScenario, scenarioOf } from './library/library-menu.js';
import { Navigation } from './runs/navigation.js';
import { createNotices } from './notices.js';
import { followServedScript } from './runs/preview.js';
import { startRouter } from './runs/router.js';
import { FIRST_LESSON } from './runs/routes.js';
import { OWN, createRuns } from './runs/runs.js';
import { entryOf, screenOf, setScreen } from './runs/screens.js';
import { createUndo } from './runs/undo.js';
import { drawSettings, listenToSettings } from './settings.js';
import { createSharing } from './share/sharing.js';
import { createSources } from './runs/sources.js';
import { createStoryLinks } from './library/stories.js';
import { provideHomes } from '../lab/run/homes.js';
import { isLink } from '../lab/run/saved/link.js';
import { ownPlugin } from '../lab/run/plugin-code.js';

/**
 * Each part names those that it needs.
 * @typedef {object} Parts
 * @property {import('./runs/runs.js').Runs} runs
 * @property {Navigation} navigation
 * @property {import('./library/catalog.js').Catalog} catalog
 * @property {ReturnType<typeof createScriptEditor>} editor
 * @property {Drawers} drawers
 * @property {ReturnType<typeof createAutosave>} autosave
 * @property {HomeScreen} home
 * @property {ReturnType<typeof createUndo>} undo
 * @property {() => void} redraw - lets all parts follow the shown run
 * @property {(words: string) => void} notify
 * @property {(words: string) => void} warn
 */

const { notify, warn, retract } = createNotices({
  toast: byId('said'),
  warning: byId('warning'),
  words: byId('warning-words'),
  dismiss: byId('warning-dismiss'),
});
provideHomes(loadHomes());
const catalog = emptyCatalog();
// Fetched early, so that the library is complete when the first run opens. It is large, and the home screen needs none of it.
fetchScenarios(catalog, notify, document.documentElement.hasAttribute('data-home') ? untilFirstTable() : undefined);
const runs = createRuns(byId('lab'));
const shown = () => runs.shown().element;
migrateDrafts();
const draft = loadDraft();
const editor = createScriptEditor(runs, draft, warn);
const navigation = new Navigation(runs, editor, () => void showRun());

/** @type {import('./lessons/lessons.js').Page} */
const forLessons = { runs, navigation, catalog, warn, onList: () => void library.fill() };
const scenario = () => plainScenario(catalog, runs.shown());
const sharing = createSharing(
  { more: byId('share-more'), menu: byId('share-menu'), setUp: byId('set-up') },
  { shown, scenario, lesson: () => runs.shown().lesson, notify },
);
const drawers = new Drawers(
  {
    runs,
    navigation,
    editor,
    notify,
    copyLink: sharing.copyLink,
    takeAsLesson: (find) => takeFoundLesson(forLessons, find),
  },
  draft,
);
const autosave = createAutosave({
  parts: {
    box: byId('keep'),
    container: byId('kept'),
    words: byId('kept-words'),
    goOn: byId('kept-go-on'),
    download: byId('kept-download'),
    forget: byId('kept-forget'),
    later: byId('kept-later'),
  },
  runs,
  isFirstScreen: (run) => run.scenario === FIRST_LESSON.scenario && run.element.status?.timeMs === 0,
  open: (script, isInPlace) => navigation.open(script, { isInPlace }),
  onRestore({ scenario = null, isEdited = false, draft = null, lesson = null, guide, isPresented, isStory }, isReload) {
    const run = Object.assign(runs.shown(), { scenario, isEdited, draft: runs.shown().draft ?? draft, lesson: null });
    setScreen(run, isStory ? 'story' : 'tools');
    history.replaceState(entryOf(run), '');
    const former = guide ? lessonOfGuide(guide, run.hasWork) : null;
    if (former?.answers) noteProgress(former.id, { answers: former.answers });
    const place = lesson ?? former;
    if (place) resumeLesson(run, place);
    if (isPresented && isReload) shown().ready.then(sharing.resumePresenting, () => {});
  },
  onList: () => void library.fill(),
  notify,
  warn,
  retract,
});
const undo = createUndo(runs);
const home = new HomeScreen({ runs, navigation, autosave, undo, warn });
const page = { ...forLessons, editor, drawers, autosave, home, undo, notify, redraw: () => void showRun() };
const library = new LibraryMenu(page);
const drawHeader = createHeader(runs);
const drawStories = createStoryLinks(page);
const showSources = createSources(warn);

/** Lets all parts follow the shown run. It is called again once that has opened. */
async function showRun() {
  const run = runs.shown();
  const { lab } = run.element;
  void drawHeader();
  void drawStories();
  home.update();
  undo.draw();
  drawers.follow();
  if (!lab) return;
  moveInto(run.element);
  autosave.changed();
  drawers.plugins.show(lab.setup);
  void showSources(run.element);
  drawers.show(run, lab);
  await library.fill();
  if (lab !== shown().lab) return;
  run.scenario ??= scenarioOf(catalog, run, lab.setup);
  library.showTitle();
  drawSettings(lab);
  enableHeader();
}

document.addEventListener('lab-ready', ({ target }) => target === shown() && void showRun());
document.addEventListener('lab-error', (event) => {
  if (event.target !== shown() || shown().lab) return;
  for (const id of ['scenario', 'set-up']) byId(id).removeAttribute('disabled');
  library.showTitle();
  void library.fill();
  if (screenOf(runs.shown()) === 'home') return;
  // The element explains a bad link itself.
  if (isLink(location.hash)) editor.show('', runs.shown().draft, false);
  else if (shown().src) void openServedRun(page, /** @type {CustomEvent} */ (event).detail);
  else editor.showError(/** @type {CustomEvent} */ (event).detail);
});
document.addEventListener('lab-open', (event) => {
  // The run that is shown stays open, too.
  event.preventDefault();
  const { scenario, script, tour, realTime } = /** @type {CustomEvent} */ (event).detail;
  if (tour) void takeLesson(forLessons, tour);
  else if (realTime) {
    const { element } = navigation.open(script, { scenario: OWN, plugin: ownPlugin(shown().lab?.setup) });
    element.realTime = true;
  } else if (scenario === null) drawers.checking.play(script);
  else void library.choose(scenario);
});
byId('tools').addEventListener('click', () =>
  runs.shown().lesson?.isGoal === false ? leaveLesson(forLessons) : drawers.toggle(),
);
byId('new-protocol').addEventListener('click', () => {
  byId('more-tools').hidePopover();
  void drawers.plugins.create();
});
listenToSettings(page);
listenToFiles(page);
followLessons(forLessons, { present: () => void sharing.present(), onMove: () => autosave.changed() });
void startRouter(page).then(() => followServedScript({ ...page, retract }));
