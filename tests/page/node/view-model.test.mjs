import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createViewModel } from '../../../www/lab/run/view-model.js';
import { openRaft } from '../../support/core.mjs';

/** @typedef {import('../../../www/lab/run/view-model.js').ViewState} ViewState */

/** @type {ViewState} */
const EYE = {
  unit: 'key',
  isFollowing: true,
  positionMs: 0,
  ranMs: 0,
  isPlaying: true,
  isLive: true,
  speed: 1,
  rate: 1,
};

/** A run with key frames and minor frames, and a function that returns its view model. */
async function scene() {
  const lab = await openRaft('nodes a b c\nat 2s crash b\nat 4s restart b');
  await lab.advance({ untilMs: 6000, eventsMax: 1000 });
  const take = createViewModel();
  return {
    lab,
    look: (/** @type {Partial<ViewState>} */ eye = {}) => take(lab, { ...EYE, ...eye }),
  };
}

test('at every frame the narrated changes are among the highlighted ones', async () => {
  const { lab, look } = await scene();
  const { frames } = lab.status();
  let spans = 0;
  for (const unit of /** @type {const} */ (['key', 'all'])) {
    for (const isFollowing of [true, false]) {
      for (let at = 1; at <= frames; at += 1) {
        lab.seek(at);
        const { frame, narrated, status, id, caption } = look({ unit, isFollowing });
        const where = `${unit} ${isFollowing} ${id}`;
        assert.equal(lab.status().frame, at, 'reading the model changes nothing');
        assert.deepEqual([status.frame, status.timeMs, frame.frame], [at, frame.timeMs, at], where);
        assert.ok(frame.since < narrated.frame && narrated.frame <= frame.frame, where);
        assert.equal(id, `${status.branch}.${at}.${frame.since}.${narrated.frame}`);
        assert.equal(caption.steps, narrated.frame - frame.since, where);
        if (narrated !== frame) spans += 1;
        if (unit === 'all') assert.equal(frame.since, at - 1);
      }
    }
  }
  assert.ok(spans > 0, 'there were minor frames after a narrated one');
});

test('during playback a key frame stays narrated and highlighted until the next one', async () => {
  const { lab, look } = await scene();
  let pairs = 0;
  for (const { frame: key } of lab.marks(0).filter(({ frame }) => frame > 0)) {
    lab.seek(key);
    const before = look();
    lab.seek(key + 1);
    if (lab.status().frame === key || lab.frame().isKey) continue;
    pairs += 1;
    const after = look();
    assert.equal(after.narrated.sentence, before.frame.sentence);
    for (const [at, row] of before.frame.rows.entries()) {
      assert.equal(after.frame.rows[at]?.statusWas, row.statusWas);
      for (const [index, cell] of row.cells.entries()) {
        const now = after.frame.rows[at]?.cells[index];
        if (cell.isChanged && now?.text === cell.text) assert.deepEqual([now.isChanged, now.was], [true, cell.was]);
      }
    }
    assert.equal(look({ isFollowing: false }).narrated.frame, key + 1, 'seeking there shows only that frame');
  }
  assert.ok(pairs > 0);
});

test('the clock passes the frame’s time only while playing, just after a pause, or at the end time', async () => {
  const { lab, look } = await scene();
  const { timeMs } = lab.status();
  assert.equal(look({ positionMs: timeMs + 300 }).nowMs, timeMs + 300);
  assert.equal(look({ positionMs: timeMs - 300 }).nowMs, timeMs);
  assert.equal(look({ positionMs: timeMs + 300, isFollowing: false }).nowMs, timeMs + 300);
  const { timeMs: earlierMs } = lab.seek(3);
  assert.equal(look({ positionMs: timeMs + 300, isFollowing: false }).nowMs, earlierMs);
});

test('a view model is a snapshot that does not change as the run continues', async () => {
  const { lab, look } = await scene();
  const before = look();
  const copy = JSON.stringify(before);
  await lab.advance({ untilMs: 20_000, eventsMax: 1000 });
  await lab.act('crash a');
  assert.notEqual(look().id, before.id);
  assert.equal(JSON.stringify(before), copy);
});

test('the frame of a table has that table’s caption, marks and time, and no other frame names a table', async () => {
  const { lab, look } = await scene();
  const [first, between, second] = lab.marks(0).slice(-3);
  const tables = [
    { frame: first.frame, since: 0, timeMs: first.timeMs + 1, headline: 'Mine', text: 'All mine.' },
    { frame: second.frame, since: first.frame },
  ];
  const at = ({ frame }) => {
    lab.seek(frame);
    return look({ tables, isPlaying: false, isFollowing: false });
  };
  const own = at(first);
  assert.deepEqual([own.caption.headline, own.caption.text, own.nowMs], ['Mine', 'All mine.', first.timeMs + 1]);
  const { caption, frame, isSinceTable } = at(second);
  const card = lab.card(tables[1]);
  assert.deepEqual([caption.headline, caption.text, frame.since], [card.headline, card.text, first.frame]);
  assert.deepEqual([isSinceTable, caption.sinceMs], [true, first.timeMs + 1]);
  assert.equal(at(between).isSinceTable, false);
});
