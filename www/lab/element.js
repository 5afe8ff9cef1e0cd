/**
 * The shell of `<consensus-lab>`. It handles attributes, and loads the rest of the lab once the element is near the
 * viewport. If it has finished cards, it shows those until the lab is asked for. Disconnecting the element stops
 * everything that connecting it started.
 */

import { ATTRIBUTES, observed, put, upgradeProperties, withProperties } from './element/shell/attributes.js';
import { watchCspViolations } from './element/shell/csp.js';
import { panelOf, errorPanel } from './element/shell/error-panel.js';
import { inlinePlugin, inlineScript } from './element/shell/inline.js';
import { prefetchCore } from './engine/prefetch.js';
import { EngineError, withTimeout } from './engine/engine-error.js';

/** @typedef {import('./element/stage.js').Stage} Stage */
/** @typedef {import('./view/commands.js').Command} Command */
/** @typedef {import('./engine/messages.js').Lab} Lab */

/** Attributes that select the script. Setting one overrides the `script` property. */
const SOURCES = ['scenario', 'src', 'link'];

/**
 * Reserves the lab's height before it loads. Not a .css file, because it must apply as soon as the element is defined:
 * without a height, every lab of a page would count as near the viewport and open. It is a grid like the open lab:
 * Chromium would count a later change of `display` as a layout shift.
 */
const SHELL_STYLE =
  ':host{display:grid;grid-template:auto/100%;align-content:start;overflow:auto}slot{display:block}' +
  ':host(:not([controls=full])){height:var(--lab-height,640px);min-height:var(--lab-min-height,auto)}' +
  ':host([controls=none]:not([view=over-time])){height:var(--lab-height,448px)}:host([hidden]){display:none}' +
  '@media print{:host{display:block;height:auto!important}}' +
  '.trouble{margin:1em 0;padding:.6em .9em;border-left:3px solid #b3261e;font:inherit}' +
  '.trouble pre{overflow:auto;margin:.5em 0 0}';

/** A lab opens when it is this close to the viewport. */
const OPEN_MARGIN = '300px';
/** Within two screens of the viewport, its files are prefetched. */
const PREFETCH_MARGIN = '200%';
/** A lab releases its workers after this long away from the viewport. */
const IDLE_MS = 20_000;

/** @type {CSSStyleSheet | undefined} */
let shellSheet;

/**
 * Renders the placeholder that is shown while no lab is open. Unlike a `<style>`, a constructed style sheet is allowed
 * under any Content Security Policy.
 * @param {ShadowRoot} root
 * @param {...Node} parts
 */
function showShell(root, ...parts) {
  if (!shellSheet) {
    shellSheet = new CSSStyleSheet();
    shellSheet.replaceSync(SHELL_STYLE);
  }
  root.adoptedStyleSheets = [shellSheet];
  root.replaceChildren(...parts, document.createElement('slot'));
}

/** Lets the module be imported where there is no DOM, such as on a server. */
const Base = globalThis.HTMLElement ?? /** @type {typeof HTMLElement} */ (/** @type {unknown} */ (class {}));

/** @template T @param {Promise<T>} code */
const loaded = (code) => withTimeout(code, 'The lab could not be loaded.');

/** Until the page has been parsed, an element may have only some of its children. */
const untilParsed = () =>
  document.readyState === 'loading' && new Promise((go) => document.addEventListener('readystatechange', go));

async function loadStage() {
  const { createStage, loadStyle } = await import('./element/stage.js');
  return { createStage, sheet: await loadStyle() };
}

/** @returns {PromiseWithResolvers<Lab> & {isSettled?: boolean}} */
function deferred() {
  const made = Promise.withResolvers();
  // Avoids an unhandled rejection if the promise is never awaited.
  made.promise.catch(() => {});
  return made;
}

export class ConsensusLab extends withProperties(Base) {
  static observedAttributes = observed;

  /** Aborted when the element is disconnected. @type {AbortController | null} */
  #connection = null;
  /** The run that is open or being opened. @type {AbortController | null} */
  #run = null;
  /** Whether a run was requested since the element was connected, by scrolling into view or by a method call. */
  #isRequested = false;
  /**
   * Whether finished cards stand in for the lab. It is decided once for each connection, and is `false` as soon as a script
   * waits for the lab.
   * @type {Promise<boolean> | false | null}
   */
  #hasCards = null;
  /** Removes those cards or their controls. @type {AbortController | null} */
  #cards = null;
  #isStale = false;
  /** @type {Stage | null} */
  #stage = null;
  #ready = deferred();
  /** @type {string | null} */
  #script = null;
  /** @type {import('./run/open.js').Engine | null} */
  #opener = null;
  /** @type {import('./run/open.js').Past | null} */
  #past = null;
  /** @type {import('./engine/plugins.js').Plugin | undefined} */
  #pluginCode;
  /** Runs while the element is far from the viewport. @type {ReturnType<typeof setTimeout> | undefined} */
  #idleTimer;

  constructor() {
    super();
    showShell(this.attachShadow({ mode: 'open' }));
    upgradeProperties(this);
  }

  connectedCallback() {
    if (this.#connection) return;
    this.#connection = new AbortController();
    const { signal } = this.#connection;
    /** @param {string} rootMargin @param {(isWithin: boolean) => unknown} report */
    const watch = (rootMargin, report) => {
      const observer = new IntersectionObserver((entries) => report(entries.at(-1)?.isIntersecting ?? false), {
        rootMargin,
      });
      observer.observe(this);
      signal.addEventListener('abort', () => observer.disconnect());
    };
    watch(OPEN_MARGIN, (isNear) => this.#onProximity(isNear));
    // A built figure gets its controls wherever it is, so that the keyboard can reach them.
    watch(PREFETCH_MARGIN, (isNear) => {
      if (isNear || this.querySelector('.lab-controls')) void this.#unlessCards(() => this.#run ?? this.#load());
    });
    const onHash = (/** @type {HashChangeEvent} */ { newURL }) => {
      if (this.hash !== 'own' || this.hidden) return;
      // The event arrives late, and the shown run may have written its own link over the new address meanwhile.
      if (newURL && newURL !== location.href) history.replaceState(history.state, '', newURL);
      // A page that manages its own runs cancels the event, which leaves this run unchanged.
      const isFree = this.dispatchEvent(new CustomEvent('lab-address', { bubbles: true, cancelable: true }));
      if (!isFree) return;
      // A link replaces a script that was set. This is `isLink` of run/saved/link.js, which the shell does not load.
      if (/^#v\d*(\.|$)/.test(location.hash)) this.#script = null;
      this.#reopen();
    };
    window.addEventListener('hashchange', onHash, { signal });
  }

  /** @param {boolean} isNear - whether the element is near the viewport */
  #onProximity(isNear) {
    clearTimeout(this.#idleTimer);
    if (isNear) {
      void this.#unlessCards(() => this.#open());
      this.#stage?.wake();
    } else if (this.#run) {
      this.#idleTimer = setTimeout(() => void this.#stage?.rest(), IDLE_MS);
    }
  }

  /** @param {() => unknown} go - called unless the element shows finished cards */
  async #unlessCards(go) {
    // If the cards cannot be loaded, the lab is tried, which reports its errors.
    this.#hasCards ??= this.controls !== 'full' && this.#showCards().catch(() => false);
    const connection = this.#connection;
    if (!(await this.#hasCards) && connection === this.#connection) go();
  }

  /** Shows a built figure with its controls, or the cards of a story. Resolves with whether there are any. */
  async #showCards() {
    await untilParsed();
    const mayHaveCards = this.querySelector('.lab-controls') || (this.scenario && this.view === 'over-time');
    if (!mayHaveCards || !this.#hasCards || this.#run || this.#script !== null) return false;
    this.#cards = new AbortController();
    const { signal } = this.#cards;
    const { showFinishedCards } = await import('./element/shell/finished-cards.js');
    return showFinishedCards(this, signal);
  }

  /** A script has asked for something that finished cards cannot do. */
  #leaveCards() {
    // A story's cards are chosen by the attributes as they are by then, but a figure's were built for the first ones.
    if (this.#connection && this.querySelector('.lab-controls')) this.#hasCards = false;
    if (this.#cards && !this.#isRequested) void this.#open();
  }

  disconnectedCallback() {
    // An element that is only moved is connected again before this runs, and keeps its run.
    queueMicrotask(() => {
      if (this.isConnected) return;
      this.#connection?.abort();
      this.#connection = null;
      clearTimeout(this.#idleTimer);
      this.#isRequested = false;
      this.#hasCards = null;
      this.#cards?.abort();
      this.#cards = null;
      const reason = new DOMException('The element was removed.', 'AbortError');
      this.#end(reason);
      this.#ready.reject(reason);
      this.#ready = deferred();
      this.#showShell();
    });
  }

  /**
   * @param {import('./element/shell/attributes.js').AttributeName} name
   * @param {string | null} before
   * @param {string | null} after
   */
  attributeChangedCallback(name, before, after) {
    if (name === 'frame') {
      // Setting the same value again still seeks to that frame.
      const frame = readFrame(after);
      // The run may be replaced meanwhile. Any other error is reported as an event.
      if (frame !== null && this.#stage && !this.#isStale) this.seek(frame).catch(() => {});
    } else if (before === after) {
      return;
    } else if (/** @type {import('./element/shell/attributes.js').Attribute} */ (ATTRIBUTES[name]).changes === 'run') {
      if (SOURCES.includes(name)) this.#script = null;
      this.#reopen();
    } else if (name === 'autoplay') {
      if (after !== null && this.#stage && !prefersReducedMotion()) void this.play();
    } else {
      this.#stage?.configure(name);
    }
    if (before !== after) this.#leaveCards();
  }

  /** Reopens the run in a microtask, which batches properties that a framework sets one at a time. */
  #reopen() {
    if (this.#cards && !this.#stage) {
      // They are another run's.
      this.#cards.abort();
      this.#showShell();
    }
    if (!this.#isRequested) return this.#leaveCards();
    if (this.#isStale) return;
    this.#isStale = true;
    this.#resetReady();
    queueMicrotask(() => {
      this.#isStale = false;
      if (!this.#isRequested) return;
      this.#end();
      void this.#open();
    });
  }

  /** Makes `ready` wait for the next lab. A promise that is still pending is kept. */
  #resetReady() {
    if (this.#ready.isSettled) this.#ready = deferred();
  }

  #end(reason = new DOMException('The run was replaced by another one.', 'AbortError')) {
    this.#run?.abort(reason);
    this.#run = null;
    this.#stage = null;
    this.removeAttribute('ready');
  }

  async #open() {
    if (!this.#connection || this.#run) return;
    this.#isRequested = true;
    this.#resetReady();
    const run = new AbortController();
    this.#run = run;
    const violations = watchCspViolations(run.signal);
    try {
      const stage = await this.#build(run.signal);
      run.signal.throwIfAborted();
      this.#stage = stage;
      this.setAttribute('ready', '');
      this.#ready.resolve(stage.lab);
      this.#ready.isSettled = true;
      this.#emit('lab-ready', { lab: stage.lab });
    } catch (thrown) {
      const error = await violations.explain(thrown);
      if (run.signal.aborted) return;
      run.abort();
      this.#run = null;
      this.#ready.reject(error);
      this.#ready.isSettled = true;
      this.#showError(error);
    }
  }

  /** @param {AbortSignal} signal */
  async #build(signal) {
    const { openRun, wantedBy } = await loaded(this.#load());
    await untilParsed();
    signal.throwIfAborted();
    const options = this.#options(wantedBy);
    const opened = await openRun(this, options, (stop) => this.#showProgress(stop), signal);
    const { createStage, sheet } = await loaded(loadStage());
    signal.throwIfAborted();
    this.#cards?.abort();
    // Attributes may have changed during loading.
    const root = /** @type {ShadowRoot} */ (this.shadowRoot);
    root.adoptedStyleSheets = [sheet];
    const stage = createStage(this, root, options, opened, signal);
    const frame = readFrame(this.getAttribute('frame'));
    if (frame !== null && frame !== options.wanted.frame) await stage.send({ do: 'seek', frame });
    // The cards run a scenario to its end and come back. A host's script gets the lab after that.
    const isEmbed = !this.hasAttribute('data-framed');
    if (isEmbed && stage.shownView().tab === 'over-time') await stage.send({ do: 'redraw' });
    return stage;
  }

  /** Prefetches what the run needs. The rendering code comes last, so that it arrives while the run is opening. */
  #load() {
    const core = this.#isPlain() && prefetchCore(this.#text(), this);
    const opening = import('./element/shell/open-run.js');
    const staging = Promise.allSettled([core]).then(loadStage);
    // Errors are reported where these promises are awaited.
    void Promise.allSettled([opening, staging]);
    return opening;
  }

  /** Whether the attributes alone determine the run. Links, saved runs, lessons and custom cores are resolved later. */
  #isPlain() {
    return this.hash !== 'own' && !(this.link || this.#past || this.#opener || this.tour || this.core || this.plugin);
  }

  /** The `pluginCode` property, or else the inline plug-in. */
  #plugin() {
    const js = inlinePlugin(this);
    return this.#pluginCode ?? (js ? { js } : undefined);
  }

  /** The `script` property, or else the inline script. */
  #text() {
    return this.#script ?? inlineScript(this) ?? null;
  }

  /**
   * @param {unknown} error
   * @param {import('./element/shell/error-panel.js').PanelAction[]} [actions]
   */
  #showError(error, actions = error instanceof EngineError ? [{ words: 'Try again', go: () => this.#restart() }] : []) {
    const { panel, words } = errorPanel(error, actions);
    this.#showShell(panel);
    this.#emit('lab-error', { message: words, detail: /** @type {any} */ (error)?.detail ?? null });
  }

  /** @param {string} type @param {object} detail */
  #emit(type, detail) {
    this.dispatchEvent(new CustomEvent(type, { detail, bubbles: true, composed: true }));
  }

  /** Replaces the lab by the element's children. @param {...HTMLElement} panels - shown above them */
  #showShell(...panels) {
    showShell(/** @type {ShadowRoot} */ (this.shadowRoot), ...panels);
  }

  #restart() {
    this.#end();
    this.#showShell();
    void this.#open();
  }

  /**
   * Reports a crashed core, and offers to resume from the last known frame in a new one.
   * @param {EngineError} broken
   * @param {import('./run/open.js').Past} past
   * @param {number} frame
   */
  #offerRecovery(broken, past, frame) {
    const resume = () => {
      this.#past = past;
      this.#restart();
    };
    this.#end(new DOMException('The core crashed.', 'AbortError'));
    this.#resetReady();
    this.#showError(broken, [
      { words: `Resume from step ${frame}`, go: resume },
      { words: 'Start over', go: () => this.#restart() },
    ]);
  }

  /** @param {import('./element/shell/error-panel.js').PanelAction} stop */
  #showProgress(stop) {
    const panel = panelOf('status', '', [stop]);
    this.#showShell(panel);
    return panel;
  }

  /**
   * @param {typeof import('./element/shell/wanted.js').wantedBy} wantedBy
   * @returns {import('./element/stage.js').StageOptions}
   */
  #options(wantedBy) {
    const frame = readFrame(this.getAttribute('frame'));
    const held = { text: this.#text(), plugin: this.#plugin(), frame, past: this.#past };
    this.#past = null;
    return {
      wanted: wantedBy(this, held, this.#script !== null),
      onBroken: (...crash) => this.#offerRecovery(...crash),
      tour: this.tour,
      frames: this.frames,
      reopen: () => this.#reopen(),
      ownsHash: this.hash === 'own',
    };
  }

  /**
   * Opens the lab if necessary, then runs a command. Rejects if the command is refused.
   * @param {Command} command
   */
  async #send(command) {
    void this.#open();
    await this.#ready.promise;
    const refused = await this.#stage?.send(command);
    if (refused) throw refused;
  }

  /** A replacement for the built-in engine, `{openLab, listScenarios}`. For tests and alternative engines. */
  get opener() {
    return this.#opener;
  }

  set opener(opener) {
    this.#opener = opener;
  }

  /** A saved run to restore the next time the element opens. For pages that store runs. */
  get past() {
    return this.#past;
  }

  set past(past) {
    this.#past = past;
  }

  /** A plug-in as `{js}` or `{wasm}`, in place of the `plugin` attribute. Setting it opens a new run. */
  get pluginCode() {
    return this.#pluginCode;
  }

  set pluginCode(code) {
    this.#pluginCode = code;
    this.#reopen();
  }

  /** Resolves with the lab once it is open. Reading this asks for the lab in place of finished cards. */
  get ready() {
    this.#hasCards = false;
    this.#leaveCards();
    return this.#ready.promise;
  }

  /** The open lab, or null. */
  get lab() {
    return this.#stage?.lab ?? null;
  }

  /** Whether the cluster is running freely, without a scenario. */
  get isFree() {
    return this.#stage?.isFree ?? false;
  }

  /** The current view and the step unit (key frames or all frames), or null before the lab opens. */
  get shownView() {
    return this.#stage?.shownView() ?? null;
  }

  /** What a saved run keeps of the cards. For pages that store runs. */
  get keptCards() {
    return this.#stage?.keptCards();
  }

  /** Whether the user has changed the run, so that the scenario and seed alone do not reproduce it. */
  get hasActions() {
    return this.#stage?.hasActions() ?? false;
  }

  get status() {
    return this.lab?.status() ?? null;
  }

  /**
   * The current frame, or the requested one before the lab opens. Setting it seeks, immediately or on opening.
   */
  get frame() {
    return this.status?.frame ?? readFrame(this.getAttribute('frame')) ?? 0;
  }

  set frame(frame) {
    put(this, 'frame', frame);
  }

  get branch() {
    return this.status?.branch ?? 0;
  }

  get outcome() {
    return this.status?.outcome ?? null;
  }

  get paused() {
    return !(this.#stage?.isPlaying() ?? false);
  }

  /** Whether each rule is enabled at the current frame, by rule id. @returns {Record<string, boolean>} */
  get rulesNow() {
    return this.#stage?.rulesNow() ?? {};
  }

  /** A script that reproduces the current branch. Setting it opens a new run. */
  get script() {
    return this.lab?.script() ?? this.#script ?? '';
  }

  set script(text) {
    this.#script = text;
    this.#reopen();
  }

  play() {
    return this.#send({ do: 'play' });
  }

  pause() {
    return this.#send({ do: 'pause' });
  }

  /** @param {import('./view/commands.js').SeekTarget} target */
  seek(target) {
    return this.#send({ do: 'seek-target', target });
  }

  /**
   * @param {number} by
   * @param {{key?: boolean}} [options]
   */
  step(by, { key = true } = {}) {
    return this.#send({ do: 'step', by, unit: key ? 'key' : 'all' });
  }

  /** Runs one script line at the current frame. Rejects if the line is refused. @param {string} line */
  act(line) {
    return this.#send(line);
  }

  /**
   * Adds one of a program's own frames, or several. An element that shows none, and has no other run, starts with these.
   * @param {object | object[] | string} frames - as objects or as JSON
   */
  addFrames(frames) {
    const hasRun = this.#text() || this.src || this.scenario || this.link || this.lab?.setup.module === 'trace';
    if (!hasRun) this.script = '[]';
    return this.#send({ do: 'add-frames', text: typeof frames === 'string' ? frames : `\n${JSON.stringify(frames)}` });
  }

  /** Replays the run, on a new branch, without the action that produced `frame`. @param {number} frame */
  strike(frame) {
    return this.#send({ do: 'strike', frame, line: `frame ${frame}` });
  }

  /** Switches to a branch, by default at its last frame. @param {number} id @param {number} [frame] */
  show(id, frame = Number.MAX_SAFE_INTEGER) {
    return this.#send({ do: 'seek', branch: id, frame });
  }

  /** Compares two branches and resolves with their first difference. @param {number} a @param {number} b */
  async compare(a, b) {
    await this.#send({ do: 'compare', a, b });
    return this.lab?.compare(a, b) ?? null;
  }

  /**
   * Returns a URL that opens the run at the current frame.
   * @param {string} [base] - the URL of a page whose element has `hash="own"`
   * @param {{source?: boolean}} [options] - whether it contains the source of a JavaScript plug-in
   */
  async toURL(base = location.href, { source = true } = {}) {
    await this.ready;
    return base.replace(/#.*$/, '') + ((await this.#stage?.link(source)) ?? '');
  }

  /** The cards of the shown branch as plain data, for `consensus-lab/viewer`. */
  async cards() {
    await this.#send({ do: 'redraw' });
    return /** @type {Stage} */ (this.#stage).cards();
  }

  /** The URL fragment that the element writes to the address bar for the current frame. For pages that store runs. */
  async toAddress() {
    await this.#ready.promise;
    return (await this.#stage?.address()) ?? '';
  }
}

/** @param {string | null} text */
function readFrame(text) {
  return text !== null && /^\d+$/.test(text) ? Number(text) : null;
}

function prefersReducedMotion() {
  return matchMedia('(prefers-reduced-motion: reduce)').matches;
}

if (globalThis.customElements && !customElements.get('consensus-lab')) {
  customElements.define('consensus-lab', ConsensusLab);
}
