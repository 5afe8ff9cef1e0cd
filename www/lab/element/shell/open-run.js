/**
 * Opens the element's run without loading the rendering code.
 */

import { hasStaticFigure } from './static-figure.js';
import { isLesson, isUntitledTrace } from '../../engine/script-text.js';
import { loadDiagrams, loadPanes, loadTools, loadView } from '../load-parts.js';
import { withTimeout } from '../../engine/engine-error.js';
import { homeOf } from '../../run/homes.js';
import { openWanted } from '../../run/open.js';
import { ownPlugin } from '../../run/plugin-code.js';
import { readStops, recordStops } from '../../run/play/stops.js';
import { readWritten } from '../../run/time/written-tables.js';
import { plainTitle } from '../../text/about.js';

export { wantedBy } from './wanted.js';

/**
 * Replaces the lab with a status panel that has the given button.
 * @typedef {(stop: import('./error-panel.js').PanelAction) => HTMLElement} ShowProgress
 */

/** Progress is shown if reaching the requested frame takes longer than this. */
const PROGRESS_AFTER_MS = 1000;
/** A run that opens sooner than this needs no notice: it would only flash. */
const NOTICE_AFTER_MS = 300;

/** The lesson that each element shows. @type {WeakMap<HTMLElement, import('../lesson/lesson.js').OpenLesson>} */
const lessons = new WeakMap();

/**
 * @param {HTMLElement} host
 * @param {import('../stage.js').StageOptions} given
 * @param {ShowProgress} show
 * @param {AbortSignal} signal
 */
export async function openRun(host, given, show, signal) {
  setTimeout(() => signal.aborted || showLoading(host), NOTICE_AFTER_MS);
  const isFull = host.getAttribute('controls') === 'full';
  const parts = isFull ? loadTools() : loadView(host.getAttribute('view') ?? '');
  // A failure is reported below, where it is awaited.
  parts?.catch(() => {});
  /** @type {import('../lesson/lesson.js').OpenLesson | undefined} */
  let lesson = lessons.get(host);
  /** @param {string} text - of a lesson that is not built in */
  const runOfLesson = async (text) => {
    if (!lesson?.isTurning) {
      const { openLesson } = await withTimeout(import('../extras.js'), 'The lesson could not be loaded.');
      lesson = await openLesson(/** @type {import('../../element.js').ConsensusLab} */ (host), given, text);
      signal.throwIfAborted();
      lessons.set(host, lesson);
    }
    lesson.isTurning = false;
    return lesson.wanted(given.wanted);
  };
  const isKnownLesson = lesson?.isTurning || given.tour !== '' || isLesson(given.wanted.text ?? '');
  if (!lesson?.isTurning) {
    lesson?.close();
    lessons.delete(host);
    lesson = undefined;
  }
  // A file shows only when it has been read that it is a lesson.
  const wanted = isKnownLesson ? await runOfLesson(given.wanted.text ?? '') : { ...given.wanted, runOfLesson };
  const frames = lesson ? [] : readStops(given.frames);
  const frame = wanted.frame ?? frames[0] ?? null;
  const watcher = watcherOf(show);
  // A built-in scenario tells its story only in the cards.
  const allowsBrokenStory = wanted.text !== null || Boolean(wanted.src) || host.getAttribute('view') === 'over-time';
  // The lab's page checks what its user types. Any other text that it sets may come from a stored run.
  const isChecked = !lesson && (wanted.text === null ? Boolean(wanted.src) : !host.hasAttribute('data-framed'));
  const asked = { ...wanted, frame, allowsBrokenStory, isChecked, watcher };
  const opened = await openWanted(asked, signal);
  if (signal.aborted) opened.lab.dispose();
  signal.throwIfAborted();
  opened.lab.setup.title = plainTitle(opened.lab.setup);
  dropStaleClaims(opened.lab);
  nameTrace(
    opened.lab.setup,
    host.dataset['file'] ??
      (await wanted.past?.record)?.title ??
      wanted.src
        ?.replace(/[?#].*/, '')
        .split('/')
        .pop(),
  );
  if (isFull) await loadDiagrams(opened.lab.setup).catch(({ message }) => opened.notices.push(message));
  const isOtherRun = !lesson && (frames.length > 0 || (wanted.rules && !opened.isBrokenStory));
  const written = isOtherRun ? [] : readWritten(opened, isFull);
  const slides = lesson ? [] : await beginStory(host, wanted, opened, written, signal);
  const isPresented = frames.length > 0 && !lesson && !isFull && !host.getAttribute('view');
  if (lesson || isPresented) opened.tab = 'over-time';
  const stops = slides.length > 0 && !isFull ? slides : await recordStops(opened.lab, frames, signal, watcher);
  signal.throwIfAborted();
  // A link names its own view, and a history of client requests opens in theirs.
  const isHistory = opened.lab.setup.protocol.key === 'history';
  // Even a plain embed says that its run is a real-time one, and groups its rows by part.
  const needsPanes = opened.lab.follower?.recording || opened.lab.setup.parts?.length;
  // The author's frames are printed as cards, and nothing can be loaded once the browser prints.
  const panes = (needsPanes || (stops.length > 0 && !hasStaticFigure(host))) && loadPanes();
  await Promise.all([parts, panes, loadView(isHistory ? 'clients' : opened.tab)]).catch((error) => {
    opened.lab.dispose();
    throw error;
  });
  if (stops.length < frames.length && !watcher.isCancelled())
    opened.notices.push(`This run ends before step ${frames[stops.length]}.`);
  const own = host.hasAttribute('data-framed') ? await homeOf(opened) : null;
  return { ...opened, wanted, stops, written, lesson, isPresented, own };
}

/**
 * Moves to the script's first table, unless another moment was asked for. A script also serves as a plain run, so
 * with all controls, and as a built-in scenario, it tells its story only in the cards.
 * @param {HTMLElement} host
 * @param {import('../../run/open.js').Wanted} wanted
 * @param {import('../../run/open.js').Opened} opened
 * @param {import('../../engine/shapes.js').WrittenTable[]} written
 * @param {AbortSignal} signal
 * @returns {Promise<import('../../run/play/stops.js').Stop[]>} one for each table, if the story is shown
 */
async function beginStory(host, { text, src }, opened, written, signal) {
  const view = host.getAttribute('view');
  const isFull = host.getAttribute('controls') === 'full';
  const hasCards = view ? view === 'over-time' : host.hasAttribute('data-framed');
  const isPlain = isFull || (text === null && !src);
  // The lab's page opens a file at its failure, unless the file tells a story.
  const isPreview = host.hasAttribute('data-framed') && Boolean(src) && !opened.isLinked;
  if (!written[0] || (opened.isPlaced && !isPreview) || (isPlain && !hasCards)) return [];
  if (!view) opened.tab = 'over-time';
  const frames = written.map(({ frame }) => frame);
  const stops = await recordStops(opened.lab, frames, signal);
  opened.lab.seek(written[0].frame);
  return stops.map((stop, index) => ({ ...stop, table: written[index] }));
}

/**
 * The script of a counterexample says that it fails. Once the user has fixed the code, that is no longer shown.
 * @param {import('../../engine/messages.js').Lab} lab
 */
function dropStaleClaims({ setup, status }) {
  if (!ownPlugin(setup) || !(setup.parsed.finding || setup.parsed.steps)) return;
  if (status().branches[0]?.outcome.status !== 'holds') return;
  const summary = 'These steps led to a failure with other code.';
  setup.title = 'Replay of an earlier failure';
  setup.verdict = null;
  // Some of the steps may have been skipped.
  const steps = setup.parsed.steps && { ...setup.parsed.steps, count: 0 };
  setup.parsed = { ...setup.parsed, title: [], steps, description: summary, finding: { summary, bounds: '' } };
}

/**
 * A trace that does not name its source takes its file's name as its title.
 * @param {import('../../engine/messages.js').Setup} setup
 * @param {string | undefined} file
 */
function nameTrace(setup, file) {
  if (file && isUntitledTrace(setup)) setup.title = file;
}

/**
 * Says that the lab is on its way, unless the element shows more than its fallback text. The lab's page says so itself.
 * @param {HTMLElement} host
 */
function showLoading(host) {
  const root = /** @type {ShadowRoot} */ (host.shadowRoot);
  if (host.hasAttribute('data-framed') || hasStaticFigure(host) || !root.firstElementChild?.matches('slot')) return;
  root.prepend(Object.assign(document.createElement('p'), { textContent: 'Loading the lab …' }));
}

/**
 * Shows progress and a stop button during a long replay to the requested frame.
 * @param {ShowProgress} show
 * @returns {import('../../run/saved/journal.js').Watcher}
 */
function watcherOf(show) {
  let isCancelled = false;
  /** When the replay began. Excludes the time spent loading the core. @type {number | undefined} */
  let began;
  /** @type {ReturnType<ShowProgress> | null} */
  let panel = null;
  return {
    isCancelled: () => isCancelled,
    onProgress: (frames, target) => {
      began ??= performance.now();
      if (performance.now() - began < PROGRESS_AFTER_MS) return;
      const go = () => {
        isCancelled = true;
      };
      panel ??= show({ words: 'Stop here', go });
      panel.firstElementChild?.replaceChildren(`Replaying: step ${frames} of ${target}.`);
    },
  };
}
