/**
 * Plays a lab in virtual time. On each tick it seeks through recorded frames or, at the end of the branch, advances the
 * simulation. It never blocks within a tick, so the page stays responsive at every speed.
 */

/** @typedef {import('../../engine/messages.js').Lab} Lab */
/** @typedef {import('../../engine/messages.js').Status} Status */

/** The speed value for following messages. The actual rate comes from pace.js. */
export const FOLLOW = 0;

/** A longer gap between ticks, as after a hidden tab or system sleep, does not advance time. */
const GAP_MAX_MS = 500;
/** The target duration of one advance. The lab yields to the event loop during it. */
const ADVANCE_TARGET_MS = 32;
const EVENTS_MIN = 32;
const EVENTS_MAX = 20_000;
const EVENTS_FIRST = 200;

/**
 * The source of ticks: the browser's animation frames, or a fake in tests.
 * @typedef {object} Ticker
 * @property {() => number} now - milliseconds
 * @property {(tick: () => void) => number} request - schedules one tick for the next animation frame
 * @property {(id: number) => void} cancel
 * @property {() => boolean} isHidden
 */

/** @typedef {'asked' | 'ended' | 'quiet' | 'hidden' | 'unseen' | 'failed' | 'found'} PauseCause
 * `ended`: the scenario is over; `quiet`: no events are pending; `found`: the goal was reached;
 *  `hidden`: the page is hidden; `unseen`: the element has been out of view for a while. */

/**
 * Where playback stops: at the next of `hits`, at a match of the watched query, or at `untilMs`. `isMeant` filters
 * matches that a query cannot express exactly; playback continues if it returns false.
 * @typedef {{hits: import('../../engine/messages.js').Hit[], untilMs: number, isMeant?: () => Promise<boolean>}} Goal
 */

/**
 * @typedef {object} Playback
 * @property {() => void} play
 * @property {(cause?: PauseCause) => void} pause
 * @property {() => boolean} isPlaying
 * @property {() => boolean} isLive - whether it is playing at the end of the branch, not through recorded frames
 * @property {() => number} position - the displayed virtual time in ms, which also advances between frames
 * @property {(speed: number) => void} setSpeed - a multiple of real time; Infinity is as fast as possible, and FOLLOW
 *   adapts to the messages in flight
 * @property {() => number} speed
 * @property {() => number} rate - the rate at the last tick; equal to the speed unless that is FOLLOW
 * @property {(goal: Goal | null) => void} aim - sets the goal, which is cleared on pause
 * @property {(toMs?: number) => void} jumped - continues from the current frame after an external seek, or from
 *   `toMs` if it is the last frame
 * @property {() => number} ranMs - the time up to which the branch has run, which may be after its last event
 * @property {() => void} finished - notes that the branch has run to the scenario's end, without moving there
 * @property {() => void} dispose
 */

/**
 * `working`: the lab is processing a tick, and time waits for it. `stopping`: playback was paused while working.
 * @typedef {'paused' | 'playing' | 'working' | 'stopping'} State
 */
/** `done`: the lab finished a tick, successfully or not. @typedef {'play' | 'pause' | 'tick' | 'done'} Event */

/**
 * The state transitions. Events that are not listed for a state are ignored.
 * @type {Record<State, Partial<Record<Event, State>>>}
 */
const NEXT = {
  paused: { play: 'playing' },
  playing: { pause: 'paused', tick: 'working' },
  working: { pause: 'stopping', done: 'playing' },
  stopping: { play: 'working', done: 'paused' },
};

/**
 * The part of a lab that playback uses.
 * @typedef {Pick<Lab, 'status' | 'seek' | 'frameAt' | 'neighbour' | 'advance' | 'finish'>
 *   & {setup: {endMs: number | null}, realTime?: import('./real-time.js').Watch}} PlayedLab
 */

/**
 * @typedef {object} Options
 * @property {PlayedLab} lab
 * @property {<T>(task: () => T | Promise<T>) => Promise<T>} exclusive - runs a task with exclusive access to the lab
 * @property {boolean} [isEndless] - playback continues past the scenario's end
 * @property {() => 'key' | 'all'} unit - the step unit at top speed
 * @property {() => void} onShow - called after each tick
 * @property {(cause: PauseCause) => void} onPause
 * @property {(error: unknown) => void} onError
 * @property {Ticker} ticker
 * @property {(status: Status, passedMs: number) => number} pace - returns the rate for the FOLLOW speed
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
 *   isLate: boolean,
 *   eventsMax: number,
 *   goal: Goal | null,
 * }} Player
 * `endMs` is where playback stops, or Infinity. `ran` maps each branch to the time it has run to. `eventsMax` is the
 * event budget of the next advance. `isLate` is true if a tick came while the lab was working.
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
    isLate: false,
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
    finished: () => {
      const { branch } = lab.status();
      player.ran.set(branch, Math.max(player.ran.get(branch) ?? 0, lab.setup.endMs ?? 0));
    },
    dispose: () => {
      transition(player, 'pause');
      ticker.cancel(player.tickId);
    },
  };
}

/**
 * Applies an event to the state machine.
 * @param {Player} player
 * @param {Event} event
 * @returns {boolean} whether it caused a transition
 */
function transition(player, event) {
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
  if (!transition(player, 'play')) return;
  const { lab, ticker, isEndless } = player;
  const { frame, frames, timeMs } = lab.status();
  const endMs = (isEndless ? null : lab.setup.endMs) ?? Infinity;
  player.positionMs = Math.max(player.positionMs, timeMs);
  // Pressing Play at the scenario's end continues past it.
  player.endMs = frame === frames && player.positionMs >= endMs ? Infinity : endMs;
  player.tickedAt = ticker.now();
  player.tickId = ticker.request(() => tick(player));
}

/** @param {Player} player @param {PauseCause} cause */
function pause(player, cause) {
  if (!transition(player, 'pause')) return;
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
  work(player, gapMs > GAP_MAX_MS ? 0 : gapMs);
}

/** @param {Player} player @param {number} passedMs */
function work(player, passedMs) {
  player.isLate = !transition(player, 'tick');
  if (player.isLate) return;
  player
    .exclusive(() => (isPlaying(player) ? go(player, passedMs) : undefined))
    .catch((error) => {
      pause(player, 'failed');
      player.onError(error);
    })
    .finally(() => {
      transition(player, 'done');
      // At top speed, make up for a missed tick instead of idling until the next one.
      if (player.isLate && player.speed === Infinity) work(player, 0);
    });
}

/** @param {Player} player @param {number} passedMs */
async function go(player, passedMs) {
  const status = player.lab.status();
  // The present of a real-time cluster has only one speed.
  const presentMs = status.frame < status.frames ? undefined : player.lab.realTime?.presentMs(status);
  let speed = 1;
  if (presentMs !== undefined) player.positionMs = presentMs - passedMs;
  else speed = player.speed === FOLLOW ? player.pace(status, passedMs) : player.speed;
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
 * @returns {boolean} whether it reached a goal frame
 */
function walk(player, passedMs, status, speed) {
  const { lab, unit, goal } = player;
  const stop = goal?.hits.find(({ frame }) => frame > status.frame);
  let target = status.frames;
  // At top speed, advance one step per tick. Otherwise show each frame at its recorded time.
  if (speed === Infinity) {
    const next = lab.neighbour(1, unit());
    if (next > status.frame) target = next;
  } else {
    player.positionMs = Math.min(player.positionMs + passedMs * speed, goal?.untilMs ?? Infinity);
    target = lab.frameAt(player.positionMs, 'all');
    // When following messages, stop at the first event: the rest of the tick could contain a whole flight.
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
 * One tick at the end of the branch: runs the cluster for the elapsed time.
 * @param {Player} player
 * @param {number} passedMs
 * @param {Status} status
 * @param {number} speed
 * @returns {Promise<boolean>} whether it reached a goal frame
 */
async function runOn(player, passedMs, status, speed) {
  const { lab, ticker, eventsMax, endMs, goal } = player;
  // The position may already be past the end, if the user played beyond it earlier.
  const limitMs = Math.max(player.positionMs, Math.min(endMs, goal?.untilMs ?? Infinity, Number.MAX_SAFE_INTEGER));
  let wantedMs = Math.min(speed === Infinity ? limitMs : player.positionMs + passedMs * speed, limitMs);
  const began = ticker.now();
  // As in recorded playback, stop at the first event, so that a message is seen before it arrives.
  const isPaced = player.speed === FOLLOW && lab.realTime?.presentMs(status) === undefined;
  const first = isPaced ? await lab.advance({ untilMs: Math.floor(wantedMs), eventsMax: 1 }) : null;
  if (first && first.frames > status.frames) wantedMs = Math.max(player.positionMs, first.timeMs);
  const untilMs = Math.floor(wantedMs);
  const after = first?.isFound ? first : await lab.advance({ untilMs, eventsMax });
  const happened = after.frames - status.frames;
  const isCut = happened >= eventsMax || after.isFound;
  player.eventsMax = eventsAfter(eventsMax, ticker.now() - began, isCut);
  // If the event budget ran out, the clock stops at the lab's time.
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
 * Adapts the event budget, so that an advance takes about `ADVANCE_TARGET_MS`.
 * @param {number} eventsMax - the budget of the last advance
 * @param {number} tookMs
 * @param {boolean | undefined} isCut - whether the budget ran out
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
