// The playback state machine: each event in each state has one next state, and a reason if it pauses.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPlayback } from '../../../www/lab/run/play/playback.js';
import { createTicker } from '../../support/fake-playback.js';

/** A fake core whose advances stay pending until the test settles them. */
function createCore() {
  const at = { branch: 0, frame: 0, frames: 0, timeMs: 0, endMs: 0, isQuiet: false };
  /** @type {{resolve: (status: any) => void, reject: (error: Error) => void}[]} */
  const asked = [];
  const lab = {
    setup: { endMs: /** @type {number | null} */ (null) },
    status: () => ({ ...at }),
    seek: () => ({ ...at }),
    frameAt: () => 0,
    neighbour: () => 0,
    advance: () => new Promise((resolve, reject) => asked.push({ resolve, reject })),
    finish: async () => ({ ...at }),
  };
  return {
    at,
    asked,
    lab: /** @type {import('../../../www/lab/run/play/playback.js').PlayedLab} */ (/** @type {unknown} */ (lab)),
  };
}

/**
 * Playback events. `done`, `quiet` and `failed` are the core's replies, and have no effect without a pending call.
 */
const EVENTS = /** @type {const} */ (['play', 'pause', 'tick', 'hidden', 'done', 'quiet', 'failed', 'dispose']);
/** The events that lead to each state. @type {Record<string, (typeof EVENTS)[number][]>} */
const WAYS = { paused: [], playing: ['play'], working: ['play', 'tick'], stopping: ['play', 'tick', 'pause'] };

/**
 * Applies events to a new playback and returns its observable state: whether it plays and whether the core is busy.
 * @param {(typeof EVENTS)[number][]} events
 */
async function after(events) {
  const { at, asked, lab } = createCore();
  const ticker = createTicker();
  /** @type {string[]} */
  const reports = [];
  let tasks = 0;
  const playback = createPlayback({
    lab,
    exclusive: (task) => {
      tasks += 1;
      return Promise.resolve(task()).finally(() => {
        tasks -= 1;
      });
    },
    unit: () => 'all',
    ticker,
    onShow: () => {},
    onPause: (cause) => reports.push(cause),
    onError: (error) => reports.push(String(error)),
    pace: () => 1,
  });
  const answers = { done: { isQuiet: false }, quiet: { isQuiet: true } };
  for (const event of events) {
    reports.length = 0;
    if (event === 'tick' || event === 'hidden') {
      ticker.isTabHidden = event === 'hidden';
      await ticker.pass();
    } else if (event === 'failed') asked.shift()?.reject(new Error('the core is gone'));
    else if (event === 'done' || event === 'quiet') asked.shift()?.resolve({ ...at, ...answers[event] });
    else playback[event]();
    await new Promise((done) => setImmediate(done));
  }
  assert.equal(ticker.isIdle(), !playback.isPlaying(), 'the clock ticks only while playing');
  const isBusy = tasks > 0;
  const state = playback.isPlaying() ? (isBusy ? 'working' : 'playing') : isBusy ? 'stopping' : 'paused';
  const words = [state, ...reports].join(', ');
  ticker.isTabHidden = false;
  await ticker.pass();
  assert.ok(tasks <= 1, 'a busy core gets no further calls');
  return words;
}

test('each event in each state leads to the expected state and pause reason', async () => {
  /** @type {Record<string, Record<string, string>>} */
  const found = {};
  for (const [state, way] of Object.entries(WAYS)) {
    assert.equal((await after(way)).split(',')[0], state);
    const cells = EVENTS.map(async (event) => /** @type {const} */ ([event, await after([...way, event])]));
    found[state] = Object.fromEntries(await Promise.all(cells));
  }
  assert.deepEqual(found, {
    paused: {
      play: 'playing',
      pause: 'paused',
      tick: 'paused',
      hidden: 'paused',
      done: 'paused',
      quiet: 'paused',
      failed: 'paused',
      dispose: 'paused',
    },
    playing: {
      play: 'playing',
      pause: 'paused, asked',
      tick: 'working',
      hidden: 'paused, hidden',
      done: 'playing',
      quiet: 'playing',
      failed: 'playing',
      dispose: 'paused',
    },
    working: {
      play: 'working',
      pause: 'stopping, asked',
      tick: 'working',
      hidden: 'stopping, hidden',
      done: 'playing',
      quiet: 'paused, quiet',
      failed: 'paused, failed, Error: the core is gone',
      dispose: 'stopping',
    },
    stopping: {
      play: 'working',
      pause: 'stopping',
      tick: 'stopping',
      hidden: 'stopping',
      done: 'paused',
      quiet: 'paused',
      failed: 'paused, Error: the core is gone',
      dispose: 'stopping',
    },
  });
});
