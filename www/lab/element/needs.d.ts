// The types of what stage.js passes to the parts of an open element. No object holds all of these: each part lists the
// ones it uses with `Needs`, and receives only those.

interface Dependencies {
  host: HTMLElement;
  root: ShadowRoot;
  /** Aborted when the run is closed. */
  signal: AbortSignal;
  lab: import('../run/saved/journal.js').JournalledLab;
  /** Runs a task when no other task is using the lab. */
  exclusive: <T>(task: () => T | Promise<T>) => Promise<T>;
  shown: import('./scene.js').Shown;
  /** The time at which each branch forked, by branch id. */
  forks: Map<number, number>;
  layout: import('./layout.js').Layout;
  playback: import('../run/play/playback.js').Playback;
  player: ReturnType<typeof import('./playback/player.js').createPlayer>;
  walk: ReturnType<typeof import('../run/play/navigation.js').createWalk>;
  actions: ReturnType<typeof import('./actions/actions.js').createActions>;
  menus: ReturnType<typeof import('./input/menus.js').createMenus>;
  reflection: ReturnType<typeof import('./shell/reflect.js').createReflection>;
  drawing: import('./redraw.js').Drawing;
  /** Dispatches an event from the element. */
  emit: (name: string, detail?: object) => void;
  /** Runs a command and redraws. Resolves with the error if the command was refused, and never rejects. */
  send: (command: import('../view/commands.js').Command) => Promise<unknown>;
  showError: (error: unknown) => void;
}

export type Needs<Name extends keyof Dependencies> = Readonly<Pick<Dependencies, Name>>;
