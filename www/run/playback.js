/**
 * Plays a lab in virtual time: the clock's ticks come in, seeks and small advances of the lab go out. It walks the
 * recorded past by the recorded times and runs on live from the end. It never waits inside a tick, so the page stays
 * responsive at every speed.
 */

/** @typedef {import('../engine/messages.js').Lab} Lab */
/** @typedef {import('../engine/messages.js').Status} Status */

/** The speed at which messages can be followed: how fast that is, the pace says. */
export const FOLLOW = 0;

/** A gap between two ticks longer than this was no playing: a hidden tab, a sleeping machine. */
const GAP_MAX_MS = 500;
/** How long one advance should take at most. The lab lets other tasks in meanwhile, so the page answers. */
const ADVANCE_TARGET_MS = 32;
const EVENTS_MIN = 32;
const EVENTS_MAX = 20_000;
const EVENTS_FIRST = 200;

/**
 * Where ticks come from; the browser's own in the page, a hand-made one in tests.
 * @typedef {object} Ticker
 * @property {() => number} now - milliseconds
 * @property {(tick: () => void) => number} request - once, at the next picture
 * @property {(id: number) => void} cancel
 * @property {() => boolean} isHidden
 */

/** @typedef {'asked' | 'ended' | 'quiet' | 'hidden' | 'unseen' | 'failed' | 'found'} PauseCause
 *  `ended`: the scenario's end is reached; `quiet`: nothing can happen by itself any more; `found`: the goal is;
 *  `hidden`: the whole page is; `unseen`: the element has long been out of sight. */

/**
 * Where playing stops by itself: at the next of these frames, at one that the lab finds while it runs on, or at a time.
 * `isMeant`: asked at each such frame, where a search cannot tell all; if not, it plays on.
 * @typedef {{hits: import('../engine/messages.js').Hit[], untilMs: number, isMeant?: () => Promise<boolean>}} Goal
 */

/**
 * @typedef {object} Playback
 * @property {() => void} play
 * @property {(cause?: PauseCause) => void} pause
 * @property {() => boolean} isPlaying
 * @property {() => boolean} isLive - plays at the end of the branch, not in the recorded past
 * @property {() => number} position - the virtual time that is shown, in ms; between two frames it runs on
 * @property {(speed: number) => void} setSpeed - times real time; Infinity is as fast as it goes, FOLLOW so slow that
 *   one can follow the messages
 * @property {() => number} speed
 * @property {() => number} rate - times real time at the last tick, which is the speed unless that is FOLLOW
 * @property {(goal: Goal | null) => void} aim - where it stops by itself, until it has paused
 * @property {(toMs?: number) => void} jumped - the shown frame was changed by someone else: go on from there, or, at
 *   the last frame, from this later time
 * @property {() => number} ranMs - up to which time the shown branch has been run, be it that nothing happened at last
 * @property {() => void} dispose
 */

/**
 * `working`: the lab carries out the last tick, and time waits for it; `stopping`: it still does, though nobody plays
 * any more.
 * @typedef {'paused' | 'playing' | 'working' | 'stopping'} State
 */
/** `done`: the lab has carried out a tick, or failed to. @typedef {'play' | 'pause' | 'tick' | 'done'} Event */

/**
 * The state that follows an event. An event that a state does not name changes nothing.
 * @type {Record<State, Partial<Record<Event, State>>>}
 */
const NEXT = {
  paused: { play: 'playing' },
  playing: { pause: 'paused', tick: 'working' },
  working: { pause: 'stopping', done: 'playing' },
  stopping: { play: 'working', done: 'paused' },
};

/**
 * What playing needs of a lab.
 * @typedef {Pick<Lab, 'status' | 'seek' | 'frameAt' | 'neighbour' | 'advance' | 'finish'>
 *   & {setup: {endMs: number | null}}} PlayedLab
 */

/**
 * @typedef {object} Options
 * @property {PlayedLab} lab
 * @property {<T>(task: () => T | Promise<T>) => Promise<T>} alone - runs a task of the lab when no other runs
 * @property {boolean} [isEndless] - the scenario's end does not stop it
 * @property {() => 'key' | 'all'} unit - which frames are walked at top speed
 * @property {() => void} onShow - something new to show
 * @property {(cause: PauseCause) => void} onPause
 * @property {(error: unknown) => void} onError
 * @property {Ticker} ticker
 * @property {(status: Status, passedMs: number) => number} pace - times real time, where messages are followed
 */

/**
 * @typedef {Options & {
 *   state: State,
 *   speed: number,
 *   rate: number,
 *   endMs: number,
 *   positionMs: number,
 *   ran: Map<number, number>,
 *   tickId: number,
 *   tickedAt: number,
 *   eventsMax: number,
 *   goal: Goal | null,
 * }} Player
 * `endMs`: where it stops by itself, be it nowhere; `ran`: branch → up to which time it has been run; `eventsMax`: of
 * the next advance
 */

/**
 * @param {Options} options
 * @returns {Playback}
 */
export function createPlayback(options) {
  const { lab, ticker } = options;
  /** @type {Player} */
  const player = {
    ...options,
    state: 'paused',
    speed: 1,
    rate: 1,
    endMs: Infinity,
    positionMs: lab.status().timeMs,
    ran: new Map(),
    tickId: 0,
    tickedAt: 0,
    eventsMax: EVENTS_FIRST,
    goal: null,
  };
  return {
    play: () => play(player),
    pause: (cause = 'asked') => pause(player, cause),
    isPlaying: () => isPlaying(player),
    isLive: () => isPlaying(player) && lab.status().frame === lab.status().frames,
    position: () => player.positionMs,
    setSpeed: (speed) => {
      player.speed = speed;
    },
    speed: () => player.speed,
    rate: () => player.rate,
    aim: (goal) => {
      player.goal = goal;
    },
    jumped: (toMs = 0) => jumped(player, toMs),
    ranMs: () => Math.max(lab.status().endMs, player.ran.get(lab.status().branch) ?? 0),
    dispose: () => {
      happen(player, 'pause');
      ticker.cancel(player.tickId);
    },
  };
}

/**
 * Takes an event in.
 * @param {Player} player
 * @param {Event} event
 * @returns {boolean} whether it means anything in this state
 */
function happen(player, event) {
  const next = NEXT[player.state][event];
  if (next) player.state = next;
  return next !== undefined;
}

/** @param {Player} player */
function isPlaying({ state }) {
  return state === 'playing' || state === 'working';
}

/** @param {Player} player */
function play(player) {
  if (!happen(player, 'play')) return;
  const { lab, ticker, isEndless } = player;
  const { frame, frames, timeMs } = lab.status();
  const endMs = (isEndless ? null : lab.setup.endMs) ?? Infinity;
  player.positionMs = Math.max(player.positionMs, timeMs);
  // Pressed again at the scenario's end: go on beyond it.
  player.endMs = frame === frames && player.positionMs >= endMs ? Infinity : endMs;
  player.tickedAt = ticker.now();
  player.tickId = ticker.request(() => tick(player));
}

/** @param {Player} player @param {PauseCause} cause */
function pause(player, cause) {
  if (!happen(player, 'pause')) return;
  player.ticker.cancel(player.tickId);
  player.goal = null;
  player.onPause(cause);
}

/** @param {Player} player */
function tick(player) {
  const { ticker } = player;
  if (ticker.isHidden()) {
    pause(player, 'hidden');
    return;
  }
  player.tickId = ticker.request(() => tick(player));
  const now = ticker.now();
  const gapMs = now - player.tickedAt;
  player.tickedAt = now;
  if (!happen(player, 'tick')) return;
  const passedMs = gapMs > GAP_MAX_MS ? 0 : gapMs;
  player
    .alone(() => (isPlaying(player) ? go(player, passedMs) : undefined))
    .catch((error) => {
      pause(player, 'failed');
      player.onError(error);
    })
    .finally(() => happen(player, 'done'));
}

/** @param {Player} player @param {number} passedMs */
async function go(player, passedMs) {
  const status = player.lab.status();
  const speed = player.speed === FOLLOW ? player.pace(status, passedMs) : player.speed;
  player.rate = speed;
  const isAtHit =
    status.frame < status.frames ? walk(player, passedMs, status, speed) : await runOn(player, passedMs, status, speed);
  if (isAtHit && (!player.goal?.isMeant || (await player.goal.isMeant()))) pause(player, 'found');
  player.onShow();
}

/**
 * One tick in the recorded past.
 * @param {Player} player
 * @param {number} passedMs
 * @param {Status} status
 * @param {number} speed
 * @returns {boolean} whether it has come to a frame of its goal
 */
function walk(player, passedMs, status, speed) {
  const { lab, unit, goal } = player;
  const stop = goal?.hits.find(({ frame }) => frame > status.frame);
  let target = status.frames;
  // At top speed there is no time for every frame; else each is shown at its time, as it is when it happens.
  if (speed === Infinity) {
    const next = lab.neighbour(1, unit());
    if (next > status.frame) target = next;
  } else {
    player.positionMs = Math.min(player.positionMs + passedMs * speed, goal?.untilMs ?? Infinity);
    target = lab.frameAt(player.positionMs, 'all');
    // Where messages are followed a tick ends with the first thing that happens: a whole flight may fit into its rest.
    if (player.speed === FOLLOW && target > status.frame) {
      player.positionMs = lab.seek(status.frame + 1).timeMs;
      target = lab.frameAt(player.positionMs, 'all');
    }
  }
  const isThere = stop !== undefined && target >= stop.frame;
  if (isThere) target = stop.frame;
  if (target > status.frame) {
    const { timeMs } = lab.seek(target);
    if (speed === Infinity || isThere) player.positionMs = timeMs;
  }
  if (player.positionMs >= (goal?.untilMs ?? Infinity)) pause(player, 'found');
  return isThere;
}

/**
 * One tick at the end of the branch: lets the cluster run for as long as has passed.
 * @param {Player} player
 * @param {number} passedMs
 * @param {Status} status
 * @param {number} speed
 * @returns {Promise<boolean>} whether the lab has found a frame of the goal
 */
async function runOn(player, passedMs, status, speed) {
  const { lab, ticker, eventsMax, endMs, goal } = player;
  // Who went on beyond the end, looked back and plays again is past it already.
  const limitMs = Math.max(player.positionMs, Math.min(endMs, goal?.untilMs ?? Infinity, Number.MAX_SAFE_INTEGER));
  let wantedMs = Math.min(speed === Infinity ? limitMs : player.positionMs + passedMs * speed, limitMs);
  const began = ticker.now();
  // As in the past: what is sent must be seen before it arrives.
  const first = player.speed === FOLLOW ? await lab.advance({ untilMs: Math.floor(wantedMs), eventsMax: 1 }) : null;
  if (first && first.frames > status.frames) wantedMs = Math.max(player.positionMs, first.timeMs);
  const untilMs = Math.floor(wantedMs);
  const after = first?.isFound ? first : await lab.advance({ untilMs, eventsMax });
  const happened = after.frames - status.frames;
  const isCut = happened >= eventsMax || after.isFound;
  player.eventsMax = eventsAfter(eventsMax, ticker.now() - began, isCut);
  // Stopped by the number of events: the clock stands where the lab stands.
  player.positionMs = isCut || speed === Infinity ? after.timeMs : wantedMs;
  player.ran.set(after.branch, player.positionMs);
  if (after.isFound) return true;
  if (!isCut && wantedMs >= (goal?.untilMs ?? Infinity)) {
    pause(player, 'found');
  } else if (!isCut && untilMs >= endMs) {
    await lab.finish();
    player.positionMs = wantedMs;
    player.ran.set(after.branch, wantedMs);
    pause(player, 'ended');
  } else if (after.isQuiet && happened === 0 && endMs === Infinity) {
    player.positionMs = after.timeMs;
    pause(player, 'quiet');
  }
  return false;
}

/**
 * How many events the next advance may take, so that it lasts about as long as it should.
 * @param {number} eventsMax - of this one
 * @param {number} tookMs
 * @param {boolean | undefined} isCut - it stopped because of them
 */
function eventsAfter(eventsMax, tookMs, isCut) {
  if (tookMs > ADVANCE_TARGET_MS * 1.5) return Math.max(EVENTS_MIN, Math.floor(eventsMax * 0.7));
  if (isCut && tookMs < ADVANCE_TARGET_MS) return Math.min(EVENTS_MAX, Math.ceil(eventsMax * 1.3));
  return eventsMax;
}

/** @param {Player} player @param {number} toMs */
function jumped(player, toMs) {
  const { branch, frame, frames, timeMs } = player.lab.status();
  player.positionMs = frame === frames ? Math.max(timeMs, toMs) : timeMs;
  player.ran.set(branch, Math.max(player.ran.get(branch) ?? 0, player.positionMs));
}
