// Messages are visible while a live cluster plays. The clock is fake, so the machine's speed does not matter.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPace } from '../../../www/lab/run/play/pace.js';
import { FOLLOW, createPlayback } from '../../../www/lab/run/play/playback.js';
import { createQueue } from '../../../www/lab/run/play/queue.js';
import { placeFlights } from '../../../www/viewer/picture/flights.js';
import { layOut } from '../../../www/lab/view/picture/layout.js';
import { cards } from '../../../www/lab/engine/cores.js';
import { toMoment } from '../../../www/lab/run/time/moment.js';
import { openLab } from '../../support/core.mjs';
import { createTicker } from '../../support/fake-playback.js';

const TICK_MS = 20;

test('the arrows of an election label its requests and responses', async () => {
  const script = 'protocol raft\nnodes a b\nspacing 0ms\nrules ladder paper\nat 100ms force no_leader at a\n';
  const lab = await openLab(script, { seed: '1' });
  await lab.advance({ untilMs: 1000, eventsMax: 100 });
  const labels = lab.messages(80).map(({ label }) => label);
  assert.deepEqual(labels.slice(0, 4), ['vote?', '✓ yes', 'no-op', '✓ ok']);
  lab.dispose();
});

for (const { key: protocol, live } of cards) {
  test(`six of twenty samples of a live ${protocol} cluster over ten seconds show a message`, async (context) => {
    const script = `protocol ${protocol}\nnodes Aïcha Jean Michel Noé Zoé\n${live.replace('{node}', 'Aïcha')}`;
    const lab = await openLab(script, { seed: '1' });
    await toMoment(lab, 'opening', new AbortController().signal);
    const ticker = createTicker();
    let seen = 0;
    const exclusive = createQueue();
    const hearers = { onShow: () => {}, onPause: () => {}, onError: assert.ifError };
    const playback = createPlayback({ lab, exclusive, ticker, unit: () => 'key', pace: createPace(lab), ...hearers });
    playback.setSpeed(FOLLOW);
    playback.play();
    while (ticker.now() < 10_000) {
      await ticker.pass(TICK_MS);
      await exclusive(() => new Promise(setImmediate));
      if (ticker.now() % 500 !== 0) continue;
      const { frame } = lab.status();
      const card = lab.card({ kind: 'large', frame, since: frame - 1, isPlaying: true });
      const layout = layOut(card.ring, { width: 30, height: 30 });
      if (placeFlights({ card, atMs: playback.position() }, layout).length > 0) seen += 1;
    }
    lab.dispose();
    context.diagnostic(`${seen} of 20`);
    assert.ok(seen >= 6, `${seen} of 20`);
  });
}
