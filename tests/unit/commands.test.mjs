import assert from 'node:assert/strict';
import { test } from 'node:test';
import { COMMANDS, carryOut } from '../../www/element/commands.js';
import { openRaft } from '../fixture/core.mjs';

/** Parts that write down what is asked of them. @param {{isPlaying?: boolean}} [how] */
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
    momentsFrom: 7,
    notices: [],
  };
  const emit = (/** @type {string} */ name) => asked.push([name]);
  const made = {
    lab,
    shown,
    playback,
    emit,
    walk: recorder('walk'),
    actions: recorder('actions'),
    menus: recorder('menus'),
  };
  return {
    asked,
    shown,
    lab,
    parts: /** @type {import('../../www/element/parts.js').Parts} */ (/** @type {any} */ (made)),
  };
}

test('a jump by a share of the run ends at its start and no earlier', async () => {
  const { parts: given, asked, lab } = await parts();
  await lab.advance({ untilMs: 4000, eventsMax: 1000 });
  lab.seek(lab.frameAt(1000, 'all'));
  const { timeMs, endMs } = lab.status();
  await carryOut(given, { do: 'seek-by', share: 0.1 });
  await carryOut(given, { do: 'seek-by', share: -0.9 });
  assert.deepEqual(asked, [
    ['walk.seekTime', timeMs + endMs * 0.1, true],
    ['walk.seekTime', 0, true],
  ]);
});

test('one command plays and pauses, and who plays follows the run again', async () => {
  const still = await parts();
  await carryOut(still.parts, { do: 'toggle' });
  assert.deepEqual(still.asked, [['play'], ['lab-play']]);
  assert.deepEqual([still.shown.isFollowing, still.shown.momentsFrom], [true, null]);
  const playing = await parts({ isPlaying: true });
  await carryOut(playing.parts, { do: 'toggle' });
  await carryOut(playing.parts, { do: 'play' });
  assert.deepEqual(playing.asked, [['pause']]);
});

test('a change at the start is made there, and then the run is played', async () => {
  const { parts: given, asked } = await parts();
  await carryOut(given, { do: 'replay', line: 'rule a on' });
  assert.deepEqual(asked, [['walk.seek', 0], ['actions.atStart', 'rule a on'], ['play'], ['lab-play']]);
});

test('a step goes by the frames that are walked, unless it names others', async () => {
  const { parts: given, asked } = await parts();
  await carryOut(given, { do: 'step', by: 1 });
  await carryOut(given, { do: 'step', by: -1, unit: 'all' });
  assert.deepEqual(asked, [
    ['walk.step', 1, 'key'],
    ['walk.step', -1, 'all'],
  ]);
});

test('columns are all shown, or as usual again', async () => {
  const { parts: given, shown, lab } = await parts();
  COMMANDS.columns(given, { do: 'columns', isAll: true });
  assert.deepEqual(
    [...shown.columnChoice],
    [...lab.setup.columns.keys()].map((index) => [index, true]),
  );
  COMMANDS.columns(given, { do: 'columns', isAll: false });
  assert.equal(shown.columnChoice.size, 0);
});

test('a line of a script is an act at the shown frame, and closes the menu that it came from', async () => {
  const { parts: given, asked } = await parts();
  await carryOut(given, 'crash b');
  assert.deepEqual(asked, [['menus.hideMenu'], ['actions.act', 'crash b']]);
});
