// Playback: which frame is shown when, where it pauses, and how much work it requests from the lab.

import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { FOLLOW, createPlayback } from '../../../www/lab/run/play/playback.js';
import { createQueue } from '../../../www/lab/run/play/queue.js';
import { openRaft } from '../../support/core.mjs';
import { createTicker, every, createFakePlayback } from '../../support/fake-playback.js';

// The engine yields after a few real milliseconds, which on a busy machine would cost the hand-driven clock a tick.
mock.method(performance, 'now', () => 0);

/** @param {string} script @param {{unit?: 'key' | 'all'}} [options] */
async function stage(script, { unit = 'all' } = {}) {
  const lab = await openRaft(script);
  const ticker = createTicker();
  /** @type {string[]} */
  const pauses = [];
  let shows = 0;
  const playback = createPlayback({
    lab,
    exclusive: createQueue(),
    unit: () => unit,
    ticker,
    onShow: () => {
      shows += 1;
    },
    onPause: (cause) => pauses.push(cause),
    onError: (error) => {
      throw error;
    },
    pace: () => 1,
  });
  return { lab, ticker, playback, pauses, shows: () => shows };
}

test('at 1× a second of real time is a second of the run', async () => {
  const { lab, ticker, playback } = await stage('nodes a b c');
  playback.play();
  for (let at = 0; at < 100; at += 1) await ticker.pass(20);
  assert.equal(playback.position(), 2000);
  assert.ok(lab.status().timeMs <= 2000 && lab.status().timeMs > 1400, `${lab.status().timeMs}`);
});

test('Play starts at the shown frame, even while the run is being recorded ahead of it', async (context) => {
  const { lab, ticker, playback } = await stage('nodes a b c');
  let nowMs = 0;
  const hurried = context.mock.method(performance, 'now', () => (nowMs += 5));
  const recording = lab.advance({ untilMs: 600_000, eventsMax: Infinity, returns: true });
  while (lab.status().endMs < 5000) await new Promise(setImmediate);
  const { frame, timeMs, endMs } = lab.status();
  playback.play();
  hurried.mock.restore();
  assert.ok(endMs < (await recording).endMs, 'the recording was still going on');
  assert.deepEqual([frame, timeMs], [0, 0]);
  await ticker.pass(100);
  assert.equal(playback.position(), 100);
});

test('a speed multiplies the time', async () => {
  const { ticker, playback } = await stage('nodes a b c');
  playback.setSpeed(4);
  playback.play();
  for (let at = 0; at < 50; at += 1) await ticker.pass(10);
  assert.equal(playback.position(), 2000);
});

test('a long gap between animation frames does not cause a jump', async () => {
  const { ticker, playback } = await stage('nodes a b c');
  playback.play();
  await ticker.pass(100);
  await ticker.pass(5000);
  assert.equal(playback.position(), 100);
});

test('a hidden tab pauses', async () => {
  const { ticker, playback, pauses } = await stage('nodes a b c');
  playback.play();
  await ticker.pass(100);
  ticker.isTabHidden = true;
  await ticker.pass(100);
  assert.deepEqual(pauses, ['hidden']);
  assert.ok(ticker.isIdle());
});

test('playback stops at the scenario’s end, and continues on another press', async () => {
  const { lab, ticker, playback, pauses } = await stage('nodes a b c\nrun 2s');
  playback.play();
  for (let at = 0; at < 30; at += 1) await ticker.pass(100);
  assert.deepEqual(pauses, ['ended']);
  assert.ok(lab.status().timeMs <= 2000);
  assert.equal(lab.status().outcome.status, lab.status().endMs >= 2000 ? 'holds' : 'open');
  playback.play();
  for (let at = 0; at < 30; at += 1) await ticker.pass(100);
  assert.ok(lab.status().timeMs > 4000, `${lab.status().timeMs}`);
  assert.deepEqual(pauses, ['ended']);
});

test('recorded frames play at their times, then the run continues', async () => {
  const { lab, ticker, playback } = await stage('nodes a b c');
  await lab.advance({ untilMs: 3000, eventsMax: 1000 });
  const { frames } = lab.status();
  lab.seek(0);
  playback.jumped();
  playback.play();
  for (let at = 0; at < 15; at += 1) await ticker.pass(100);
  const half = lab.status();
  assert.equal(half.frames, frames, 'no new events run while recorded frames play');
  assert.ok(half.timeMs <= 1500 && lab.frame({ frame: half.frame + 1 }).timeMs > 1500, `${half.timeMs}`);
  for (let at = 0; at < 30; at += 1) await ticker.pass(100);
  assert.ok(lab.status().frames > frames);
  assert.ok(lab.status().frame === lab.status().frames);
});

test('playback stops at its target: a recorded frame or a future time', async () => {
  const { lab, ticker, playback, pauses } = await stage('nodes a b c');
  await lab.advance({ untilMs: 3000, eventsMax: 1000 });
  const { timeMs } = lab.seek(4);
  lab.seek(0);
  playback.jumped();
  playback.aim({ hits: [{ frame: 4, timeMs }], untilMs: Infinity });
  playback.play();
  for (let at = 0; at < 200; at += 1) await ticker.pass(50);
  assert.deepEqual([lab.status().frame, playback.position(), pauses], [4, timeMs, ['found']]);
  playback.aim({ hits: [], untilMs: 4200 });
  playback.play();
  for (let at = 0; at < 200; at += 1) await ticker.pass(50);
  assert.deepEqual([playback.position(), pauses], [4200, ['found', 'found']]);
  playback.play();
  await ticker.pass(100);
  assert.ok(playback.position() > 4200, 'the target is cleared');
});

test('the end time can be after the last frame, and can be sought', async () => {
  const { lab, ticker, playback } = await stage(
    'nodes a b c\nat 100ms crash a\nat 100ms crash b\nat 100ms crash c\nrun 5s',
  );
  playback.play();
  for (let at = 0; at < 60; at += 1) await ticker.pass(100);
  assert.equal(playback.position(), 5000);
  const { endMs, frames } = lab.status();
  assert.ok(endMs < 5000, 'the last frame is before the end time');
  lab.seek(0);
  playback.jumped();
  assert.deepEqual([playback.position(), playback.ranMs()], [0, 5000]);
  lab.seek(frames);
  playback.jumped(playback.ranMs());
  assert.equal(playback.position(), 5000);
  playback.jumped();
  assert.equal(playback.position(), endMs, 'stepping to the last frame shows that frame’s time');
});

test('at top speed only key frames are shown if they are the selected unit', async () => {
  const { lab, ticker, playback } = await stage('nodes a b c\nat 1500ms crash b\nat 3500ms restart b', { unit: 'key' });
  await lab.advance({ untilMs: 4000, eventsMax: 1000 });
  lab.seek(0);
  playback.jumped();
  playback.setSpeed(Infinity);
  playback.play();
  const keys = lab.marks(0).flatMap(({ frame }) => frame || []);
  assert.ok(keys.length < keys.at(-1), 'there are other frames between them');
  for (const key of keys) {
    await ticker.pass(100);
    assert.deepEqual([lab.status().frame, lab.frame().isKey], [key, true]);
  }
});

test('a slow lab gets one call at a time, and the clock waits for it', async () => {
  const { lab, ticker, playback } = await stage('nodes a b c');
  let running = 0;
  let most = 0;
  const { advance } = lab;
  lab.advance = async (limits) => {
    running += 1;
    most = Math.max(most, running);
    await new Promise((done) => setTimeout(done, 5));
    running -= 1;
    return advance(limits);
  };
  playback.play();
  for (let at = 0; at < 20; at += 1) await ticker.pass(16);
  await new Promise((done) => setTimeout(done, 20));
  assert.equal(most, 1);
  assert.ok(playback.position() <= 320);
});

test('at top speed, a tick that the lab was too busy for is made up without waiting for the next', async () => {
  for (const [speed, expected] of [
    [Infinity, 2],
    [1, 1],
  ]) {
    const { lab, ticker, playback } = await stage('nodes a b c');
    const { advance } = lab;
    /** @type {(() => void)[]} */
    const releases = [];
    lab.advance = (limits) => new Promise((release) => releases.push(release)).then(() => advance(limits));
    playback.setSpeed(speed);
    playback.play();
    await ticker.pass(16);
    await ticker.pass(16);
    for (const turn of [0, 1]) {
      releases[turn]?.();
      await new Promise((done) => setImmediate(done));
    }
    assert.equal(releases.length, expected, `at speed ${speed}`);
  }
});

test('top speed advances in small batches', async () => {
  const { lab, ticker, playback } = await stage('nodes a b c');
  playback.setSpeed(Infinity);
  playback.play();
  for (let at = 0; at < 5; at += 1) await ticker.pass(16);
  assert.ok(lab.status().timeMs > 10_000, 'much more than real time');
  assert.ok(playback.isPlaying());
  playback.dispose();
  assert.ok(ticker.isIdle());
});

test('a gap of half a second between animation frames is played, a longer one is not', async () => {
  const { playback, pass } = createFakePlayback(every(100));
  playback.play();
  assert.deepEqual(await pass(500, 501, 20), [
    [5, 500],
    [5, 500],
    [5, 520],
  ]);
});

test('when following messages, the run sets the pace', async () => {
  const { playback, pass } = createFakePlayback(every(100));
  assert.equal(playback.speed(), 1);
  playback.setSpeed(FOLLOW);
  assert.equal(playback.speed(), FOLLOW);
  playback.play();
  assert.deepEqual(await pass(100, 50, 20), [
    [1, 100],
    [1, 150],
    [1, 158],
  ]);
  assert.equal(playback.rate(), 0.4);
});

test('when following messages, no tick skips a short flight, live or recorded', async () => {
  for (const recorded of [0, 4]) {
    const { playback, pass, playFrom } = createFakePlayback([0, 50, 50, 70, 5000], { recorded });
    playback.setSpeed(FOLLOW);
    playFrom(0);
    assert.deepEqual(await pass(200, 200), [
      [2, 50],
      [3, 70],
    ]);
  }
});

test('playback is live at the end of the recording', async () => {
  const { playback, pass, playFrom } = createFakePlayback(every(100), { recorded: 2 });
  assert.equal(playback.isLive(), false);
  playFrom(0);
  assert.equal(playback.isLive(), false);
  await pass(200);
  assert.equal(playback.isLive(), true);
});

test('recorded frames play at the selected speed, each once and at its time', async () => {
  const { asked, playback, pass, playFrom } = createFakePlayback(every(100), { recorded: 4 });
  playback.setSpeed(2);
  playFrom(0);
  assert.deepEqual(await pass(30, 30, 10, 100, 30, 30), [
    [0, 60],
    [1, 120],
    [1, 140],
    [3, 340],
    [4, 400],
    [4, 460],
  ]);
  assert.deepEqual(asked.seeks, [1, 3, 4]);
});

test('playback never passes a target frame, and ignores one that is behind it', async () => {
  const { playback, pauses, pass, playFrom } = createFakePlayback(every(100), { recorded: 9 });
  playback.aim({
    hits: [
      { frame: 2, timeMs: 200 },
      { frame: 4, timeMs: 400 },
    ],
    untilMs: Infinity,
  });
  playFrom(2);
  assert.deepEqual(await pass(50), [[2, 250]]);
  assert.deepEqual(pauses, []);
  assert.deepEqual(await pass(450), [[4, 400]]);
  assert.deepEqual(pauses, ['found']);
});

test('playback stops at a recorded target time', async () => {
  const { playback, pauses, pass, playFrom } = createFakePlayback(every(100), { recorded: 9 });
  playback.aim({ hits: [], untilMs: 350 });
  playFrom(2);
  assert.deepEqual(await pass(100, 100), [
    [3, 300],
    [3, 350],
  ]);
  assert.deepEqual(pauses, ['found']);
});

test('playback stops at a frame that the lab finds while advancing', async () => {
  const { playback, pauses, pass } = createFakePlayback(every(100), { found: 3 });
  playback.play();
  assert.deepEqual(await pass(450), [[3, 300]]);
  assert.deepEqual(pauses, ['found']);
});

test('top speed jumps between key frames, then to the end, and continues', async () => {
  const { playback, pass, playFrom } = createFakePlayback(every(100), { recorded: 5, keys: [0, 3], unit: 'key' });
  playback.setSpeed(Infinity);
  playFrom(0);
  assert.deepEqual(await pass(16, 16, 16), [
    [3, 300],
    [5, 500],
    [9, 900],
  ]);
});

test('an advance runs as many events as fit in an animation frame', async () => {
  const costs_ms = [31, 32, 48, 49, ...Array(6).fill(1000), ...Array(30).fill(0)];
  const { asked, playback, pass } = createFakePlayback(every(1, 200_000), { costs_ms });
  playback.setSpeed(Infinity);
  playback.play();
  await pass(...costs_ms.map(() => 16));
  assert.deepEqual(asked.eventsMax.slice(0, 13), [200, 260, 260, 260, 182, 127, 88, 61, 42, 32, 32, 42, 55]);
  assert.deepEqual(asked.eventsMax.slice(-2), [20_000, 20_000]);
});

test('an advance that reaches its target time does not change the event budget', async () => {
  const { asked, playback, pass } = createFakePlayback(every(100));
  playback.play();
  await pass(100, 100, 100);
  assert.deepEqual(asked.eventsMax, [200, 200, 200]);
});

test('the clock waits when events exceed the budget', async () => {
  const { playback, pass } = createFakePlayback(every(1, 1000));
  playback.setSpeed(1000);
  playback.play();
  assert.deepEqual(await pass(16), [[200, 200]]);
});

test('playback stops exactly at the scenario’s end, and never returns there after continuing', async () => {
  const { asked, playback, pauses, pass, playFrom } = createFakePlayback(every(100, 100), { endMs: 450 });
  playback.play();
  assert.deepEqual(await pass(300), [[3, 300]]);
  assert.deepEqual([pauses, asked.finishes], [[], 0]);
  assert.deepEqual(await pass(300), [[4, 450]]);
  assert.deepEqual([pauses, asked.finishes], [['ended'], 1]);
  playback.play();
  assert.deepEqual(await pass(400, 20), [
    [8, 850],
    [8, 870],
  ]);
  playback.pause();
  for (const frame of [2, 6]) {
    pauses.length = 0;
    playFrom(frame);
    await pass(400, 400, 400);
    assert.deepEqual([pauses, playback.position() >= 870], [['ended'], true], `from frame ${frame}`);
    assert.equal(playback.ranMs(), playback.position());
  }
});

test('top speed also stops at the scenario’s end, even if the run ends idle', async () => {
  const { playback, pauses, pass } = createFakePlayback(every(100), { endMs: 450 });
  playback.setSpeed(Infinity);
  playback.play();
  assert.deepEqual(await pass(16), [[4, 450]]);
  assert.deepEqual([pauses, playback.ranMs()], [['ended'], 450]);
});

test('a live cluster does not stop at a scenario’s end', async () => {
  const { playback, pauses, pass } = createFakePlayback(every(100), { endMs: 200, isEndless: true });
  playback.play();
  assert.deepEqual(await pass(400), [[4, 400]]);
  assert.deepEqual(pauses, []);
});

test('an idle run stops at its last event, or at the scenario’s end', async () => {
  const free = createFakePlayback(every(100, 3));
  free.playback.play();
  assert.deepEqual(await free.pass(250), [[2, 250]]);
  assert.deepEqual(free.pauses, [], 'the last event is shown first');
  assert.deepEqual(await free.pass(100), [[2, 200]]);
  assert.deepEqual(free.pauses, ['quiet']);
  const ending = createFakePlayback(every(100, 3), { endMs: 500 });
  ending.playback.play();
  assert.deepEqual(await ending.pass(250, 100, 400), [
    [2, 250],
    [2, 350],
    [2, 500],
  ]);
  assert.deepEqual(ending.pauses, ['ended']);
});

test('only the last frame can be shown at a later time, and the time reached is remembered', () => {
  const { playback } = createFakePlayback(every(100), { recorded: 4 });
  playback.jumped(700);
  assert.deepEqual([playback.position(), playback.ranMs()], [700, 700]);
  playback.jumped();
  assert.deepEqual([playback.position(), playback.ranMs()], [400, 700]);
  const past = createFakePlayback(every(100), { recorded: 4 });
  past.playFrom(2);
  past.playback.jumped(700);
  assert.deepEqual([past.playback.position(), past.playback.ranMs()], [200, 400]);
});
