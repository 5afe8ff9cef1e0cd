import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCommands } from '../../../www/lab/element/commands.js';
import { createPlayer } from '../../../www/lab/element/playback/player.js';
import { openRaft } from '../../support/core.mjs';

/** The commands, over parts that record their calls. @param {{isPlaying?: boolean}} [how] */
async function parts({ isPlaying = false } = {}) {
  const lab = await openRaft('nodes a b c\nrun 10s');
  /** @type {unknown[][]} */
  const asked = [];
  /** @param {string} part */
  const recorder = (part) =>
    new Proxy(/** @type {any} */ ({}), {
      get:
        (_, name) =>
        async (/** @type {unknown[]} */ ...args) => {
          asked.push([`${part}.${String(name)}`, ...args]);
        },
    });
  const playback = {
    isPlaying: () => isPlaying,
    speed: () => 1,
    play: () => asked.push(['play']),
    pause: () => asked.push(['pause']),
    setSpeed: (/** @type {number} */ speed) => asked.push(['speed', speed]),
  };
  const shown = {
    stops: [],
    pauses: new Set(),
    unit: 'key',
    columnChoice: new Map([[2, false]]),
    computed: [],
    isFollowing: false,
    logFrom: 7,
    notices: [],
  };
  const emit = (/** @type {string} */ name) => asked.push([name]);
  const [walk, actions, menus] = ['walk', 'actions', 'menus'].map(recorder);
  const player = createPlayer({ lab, shown, playback, walk, emit });
  return { asked, shown, lab, carryOut: createCommands({ lab, shown, playback, player, walk, actions, menus }) };
}

test('a relative jump is clamped to the start of the run', async () => {
  const { carryOut, asked, lab } = await parts();
  await lab.advance({ untilMs: 4000, eventsMax: 1000 });
  lab.seek(lab.frameAt(1000, 'all'));
  const { timeMs, endMs } = lab.status();
  await carryOut({ do: 'seek-by', share: 0.1 });
  await carryOut({ do: 'seek-by', share: -0.9 });
  assert.deepEqual(asked, [
    ['walk.seekTime', timeMs + endMs * 0.1, true],
    ['walk.seekTime', 0, true],
  ]);
});

test('one command toggles playback, and playing resumes following the run', async () => {
  const still = await parts();
  await still.carryOut({ do: 'toggle' });
  assert.deepEqual(still.asked, [['play'], ['lab-play']]);
  assert.deepEqual([still.shown.isFollowing, still.shown.logFrom], [true, null]);
  const playing = await parts({ isPlaying: true });
  await playing.carryOut({ do: 'toggle' });
  await playing.carryOut({ do: 'play' });
  assert.deepEqual(playing.asked, [['pause']]);
});

test('a step uses the current frame unit, unless it specifies another', async () => {
  const { carryOut, asked } = await parts();
  await carryOut({ do: 'step', by: 1 });
  await carryOut({ do: 'step', by: -1, unit: 'all' });
  assert.deepEqual(asked, [
    ['walk.step', 1, 'key'],
    ['walk.step', -1, 'all'],
  ]);
});

test('columns can be shown in full and reset', async () => {
  const { carryOut, shown, lab } = await parts();
  await carryOut({ do: 'columns', isAll: true });
  assert.deepEqual(
    [...shown.columnChoice],
    [...lab.setup.columns.keys()].map((index) => [index, true]),
  );
  await carryOut({ do: 'columns', isAll: false });
  assert.equal(shown.columnChoice.size, 0);
});

test('a script line is applied at the shown frame, and closes its menu', async () => {
  const { carryOut, asked } = await parts();
  await carryOut('crash b');
  assert.deepEqual(asked, [['menus.hideMenu'], ['actions.act', 'crash b']]);
});
