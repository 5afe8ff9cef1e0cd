// The tables watching a real-time cluster, in the lab page and in an embed.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import {
  ask,
  drop,
  playbackOption,
  press,
  reload,
  textOf,
  textsOf,
  until,
  untilHead,
  untilStoredRun,
} from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const untilMode = (page, words) => poll(async () => (await textsOf(page, '.run-mode > *')).join(' | ')).equal(words);
const LIVE = 'Real time | Stop';

/** Presses the button beside the kind of the run, which the page has in its View menu. */
const switchMode = (page) => playbackOption(page, '.run-mode button');

/** Runs in the page: keeps the set of real-time workers that have not been terminated. */
function countWorkers() {
  window.nodeWorkers = new Set();
  window.Worker = class extends Worker {
    constructor(url, options) {
      super(url, options);
      if (String(url).includes('node-worker')) window.nodeWorkers.add(this);
    }
    terminate() {
      window.nodeWorkers.delete(this);
      super.terminate();
    }
  };
}
const COUNTING = { before: (page) => page.evaluateOnNewDocument(countWorkers) };
/** A cluster has one worker beside those of its nodes. */
const HUB = 1;
/** In Chromium the hub starts the others, which only the browser can count. */
async function untilWorkers(page, count) {
  if (await page.evaluate(() => navigator.vendor === ''))
    return poll(() => page.evaluate(() => window.nodeWorkers.size)).equal(count);
  // Puppeteer's own list keeps a worker that has ended together with its parent.
  const session = await page.browser().target().createCDPSession();
  await poll(async () => {
    const { targetInfos } = await session.send('Target.getTargets');
    return targetInfos.filter(({ url }) => url.includes('node-worker')).length;
  }).equal(count);
  await session.detach();
}

async function embed(open, script, properties = {}) {
  const page = await open('/tests/data/pages/blank.html', COUNTING);
  await page.evaluate(
    async (given) => {
      await import('/pkg/element.js');
      const element = Object.assign(document.createElement('consensus-lab'), given);
      element.setAttribute('real-time', '');
      document.body.append(element);
    },
    { script, ...properties },
  );
  return page;
}

eachBrowser.main('free play goes to real time, where the past branches and a reload keeps it all', async ({ open }) => {
  const page = await open(undefined, COUNTING);
  await untilHead(page);
  await untilMode(page, 'Simulated | Run in real time');
  await switchMode(page);
  await untilMode(page, LIVE);
  const names = await ask(page, ({ lab }) => lab.setup.cast);
  await untilWorkers(page, HUB + names.length);
  await press(page, '.view-button');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.run-mode').checkVisibility());
  await assertAccessible(page, { include: { fromShadowDom: ['#lab', '.run-mode'] } });
  await page.keyboard.press('Escape');
  const act = (line) => ask(page, (element, one) => element.act(one).then(() => element.branch), line);
  const actOnBranch = async (line, expected) => {
    const branch = await act(line);
    assert.equal(branch, expected, line);
  };
  await actOnBranch(`crash ${names[0]}`, 0);
  await untilWorkers(page, HUB + names.length - 1);
  await actOnBranch(`restart ${names[0]}`, 0);
  await untilWorkers(page, HUB + names.length);
  await actOnBranch(`isolate ${names[1]}`, 0);
  await until(page, ({ lab }) => lab.messages(50).some(({ cause }) => cause === 'the link is cut'));
  await assert.rejects(act(`wipe ${names[1]}`), /Only the simulator can/);
  await press(page, '.live-card button[data-node="2"]');
  await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.menu[data-node]:popover-open .offer'));
  const offers = await textsOf(page, '.menu[data-node] .offer > :first-child');
  assert.deepEqual(
    offers,
    ['Set a value', 'Crash', 'Pause', 'Leave', 'Isolate', 'Another request'],
    'none needs the simulator',
  );
  await page.keyboard.press('Escape');

  await ask(page, (element) => element.step(-1));
  await untilMode(page, 'Real time | Go to the present');
  const { frame, frames } = await ask(page, ({ status }) => status);
  const later = await poll(() => ask(page, ({ status }) => status)).satisfies((now) => assert.ok(now.frames > frames));
  assert.equal(later.frame, frame);
  await ask(page, (element) => element.step(1, { key: false }));
  await actOnBranch(`crash ${names[2]}`, 1);
  await untilMode(page, 'Simulated | Go to the present');
  await untilWorkers(page, HUB + names.length);
  await switchMode(page);
  await untilMode(page, LIVE);

  await switchMode(page);
  await untilMode(page, 'Real time | Run again');
  await untilWorkers(page, 0);
  const summary = async ({ lab, status, shadowRoot }) => ({
    chain: await lab.chain(),
    frames: status.branches.map((branch) => branch.frames),
    notices: [...status.notices, shadowRoot.querySelector('.notices').textContent].filter(Boolean),
  });
  const before = await ask(page, summary);
  assert.deepEqual(before.notices, []);
  await untilStoredRun(page, (text) => text.includes(`"branches":[{"frames":${before.frames[0]},`));
  await reload(page);
  await untilMode(page, 'Real time | Run again');
  const restored = await ask(page, summary);
  assert.deepEqual(restored, before);
});

const CLOCK = `export default { name: 'clock', timing: { clock: true }, init: () => ({ at: 0 }),
  requests: { stamp(ctx, state, _, request) { state.at = ctx.now; ctx.reply(request, 'ok'); } } };`;

for (const [protocol, lines, properties] of [
  ['raft', 'transport sockets\nparams heartbeat=200ms no_leader=1s spread=1s\nevery 300ms write x={n} to a'],
  ['itchain', 'params engine=solo\nevery 1s tx mint alice {n} to b'],
  ['pocket', 'every 500ms ping b at a'],
  ['clock', 'at 100ms stamp at b', { pluginCode: { js: CLOCK } }],
]) {
  eachBrowser(`an embed runs ${protocol} in real time, until it is removed`, async ({ open }) => {
    const page = await embed(open, `protocol ${protocol}\nnodes a b c\n${lines}`, properties);
    await untilMode(page, LIVE);
    await until(page, async ({ lab }) => (await lab.clients()).some(({ status }) => status === 'done'));
    const notices = await ask(page, ({ status }) => status.notices);
    assert.deepEqual(notices, []);
    await untilWorkers(page, HUB + 3);
    await ask(page, (element) => element.remove());
    await untilWorkers(page, 0);
  });
}

eachBrowser(
  'a real-time strip ends in a live card, which stays current while the reader is in the past',
  async ({ open }) => {
    const page = await embed(open, 'protocol watercraft\nnodes a b c', { view: 'over-time' });
    await untilMode(page, LIVE);
    await ask(page, (element) => element.act('crash c'));
    await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment tr.crashed'));
    await ask(page, (element) => element.step(-1));
    await until(page, ({ shadowRoot }) => shadowRoot.querySelector('.moment[aria-current] tr.crashed'));
    await ask(page, (element) => element.seek(3));
    await untilMode(page, 'Real time | Go to the present');
    await poll(() => textOf(page, '.live-card tbody')).match(/crashed/);
    const time = await textOf(page, '.live-time');
    await poll(() => textOf(page, '.live-time')).notEqual(time);
    await ask(page, (element) => element.lab.realTime.stop().then(() => element.seek(4)));
    await until(page, ({ shadowRoot }) => !shadowRoot.querySelector('.live-card').checkVisibility());
  },
);

eachBrowser.slow('a full recording stops the cluster, and the page says so', async ({ open }) => {
  const js = `export default { name: 'sink', init: () => ({}), requests: { 'say {text}'() {} } };`;
  // Missed turns count towards the limit of repeats, which a shorter period would reach first on a busy machine.
  const lines = [...'12345678'].map((digit) => `every 100ms say ${digit.repeat(3900)}{n} at a\n`).join('');
  const page = await embed(open, `protocol sink\nnodes a\n${lines}`, { pluginCode: { js } });
  await untilMode(page, 'Real time | Run again');
  await poll(() => textOf(page, '.notice')).match(/The recording is full.*The cluster has stopped/);
  await untilWorkers(page, 0);
});

eachBrowser('a failure in a recording is explained, with the rule that prevents it', async ({ open }) => {
  const page = await open();
  await drop(page, readFileSync(new URL('../../data/real-time/lost-write.txt', import.meta.url), 'utf8'));
  await untilMode(page, 'Real time | Run again');
  const { rules, chain } = await ask(page, async (element) => {
    await element.seek(element.lab.follower.recording.split('\n').length - 1);
    return element.lab.explain(element.lab.mainFailure());
  });
  assert.deepEqual(rules, ['durable_log']);
  assert.ok(chain.some(({ text }) => text.includes('crash')));
});

eachBrowser('a served recording opens at its failure', async ({ open }) => {
  const page = await open('/pkg/page/?src=/tests/data/real-time/lost-write.txt');
  const { frame, failure } = await ask(page, ({ frame, lab }) => ({ frame, failure: lab.mainFailure() }));
  assert.ok(frame > 0);
  assert.equal(frame, failure);
  await untilHead(page);
  const title = await textOf(page, '.title');
  assert.doesNotMatch(title, /Free play/);
});

eachBrowser('a served saved run opens with its branches', async ({ open }) => {
  const page = await open('/pkg/page/?src=/tests/stored/605524bd/records/raft-branches.txt');
  const outcome = await page.waitForFunction(() => {
    const { hidden, textContent } = document.querySelector('#diagnostic');
    return hidden ? document.querySelector('consensus-lab:not([hidden])').status?.branches.length > 1 : textContent;
  });
  const hasBranches = await outcome.jsonValue();
  assert.equal(hasBranches, true);
});
