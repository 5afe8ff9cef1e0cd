// Takes each of the usual actions, and sends every form with its defaults, in a live cluster of each protocol.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { linesOf } from '../../../www/lab/element/actions/requests.js';
import { cards } from '../../../www/lab/engine/cores.js';
import { nextNumber, offersOf, requestTo } from '../../../www/lab/element/actions/declared-offers.js';
import { piecesOf } from '../../../www/lab/run/request-defaults.js';
import { usualFaults, usualRequest } from '../../../www/lab/element/actions/usual-offers.js';
import { allHomes } from '../../../xtask/build/homes.mjs';
import { openLab } from '../../support/core.mjs';

const SETTLED_MS = 8000;
const EFFECT_MS = 3000;

/** What has to happen before a request makes sense. */
const PREPARED = {
  'raft add': ['spawn Zoe'],
  'raft settle': ['param settles=hand', 'members Ann Bob Cy at leader'],
  'watercraft dial': ['spawn Zoe'],
  'watercraft delete': ['set x 1 at Ann'],
  'itchain dial': ['spawn Zoe'],
  'itchain join': ['spawn Zoe'],
  'itchain remove': ['spawn Zoe through Ann', 'crash Di'],
  'itchain query': ['tx mint alice 100 to leader'],
  'itchain prove': ['tx mint alice 100 to leader'],
  'itchain tamper': ['tx mint alice 100 to leader'],
  'pocket hangup': ['open Di at Ann'],
  'pocket cancel': ['open Di at Ann'],
  'pocket raw': ['open Di at Ann'],
  'pocket eof': ['open Di at Ann'],
  'pocket drain': ['stall at Ann'],
};
/** These only read, or arm a fault. Their answer is all that they show. */
const ANSWER_ONLY = [
  'raft read',
  'itchain query',
  'itchain verify',
  'itchain prove',
  'itchain equivocate',
  'pocket fail',
];

const runFor = (lab, ms) => lab.advance({ untilMs: lab.status().timeMs + ms, eventsMax: Infinity });
const cellsOf = (lab) =>
  JSON.stringify(lab.frame().rows.map(({ status, cells }) => [status, cells.map(({ text }) => text)]));
const linesIn = (lab) => linesOf({ lab, model: { marks: lab.marks(0) } });
const faultsOf = (lab) => offersOf({ actions: usualFaults(lab.setup) }, lab.frame(), 1);
const requestOf = (lab, at) =>
  usualRequest(lab.setup, { rows: lab.frame().rows, lines: linesIn(lab), parts: lab.setup.parts }, at);

async function cluster(key, live, ms) {
  const lab = await openLab(`protocol ${key}\nnodes Ann Bob Cy Di\n${live.replace('{node}', 'Ann')}`, { seed: '1' });
  await runFor(lab, ms);
  return lab;
}

/** Whether a line changes a cell, at once or soon. */
async function changesCell(lab, line) {
  const before = cellsOf(lab);
  await lab.act(line);
  const atOnce = cellsOf(lab);
  await runFor(lab, EFFECT_MS);
  return atOnce !== before || cellsOf(lab) !== before;
}

for (const { key, live } of cards) {
  test(`every usual action for ${key} has an effect, at the start and later`, async () => {
    let requests = 0;
    for (const ms of [0, SETTLED_MS]) {
      const lab = await cluster(key, live, ms);
      const take = (index) => changesCell(lab, faultsOf(lab)[index].lines[0]);
      assert.deepEqual(faultsOf(lab)[1].lines, [], 'nothing is there to restart');
      assert.ok(await take(0), 'crash');
      assert.ok(await take(1), 'restart');
      await take(2);
      assert.notDeepEqual(lab.frame().cuts, [], 'partition');
      await take(2);
      assert.deepEqual(lab.frame().cuts, [], 'the same button heals it');
      lab.dispose();

      const asked = await cluster(key, live, ms);
      const { lines, needs } = requestOf(asked);
      if (needs === '') {
        const { length } = await asked.clients();
        assert.ok(await changesCell(asked, lines[0]), lines[0]);
        assert.equal((await asked.clients())[length].status, 'done', lines[0]);
        requests += 1;
      }
      asked.dispose();
    }
    assert.ok(requests > 0, 'no request was offered');
  });

  test(`every form of ${key} works with its defaults`, async () => {
    const idle = live.replace(/^at .*\n/m, '');
    const first = await cluster(key, idle, 0);
    const faults = [];
    for (const request of first.setup.requests) {
      const name = `${key} ${request.verb}`;
      const lab = await cluster(key, idle, SETTLED_MS);
      for (const line of PREPARED[name] ?? []) await changesCell(lab, line);
      const pieces = piecesOf(request, { rows: lab.frame().rows, lines: linesIn(lab) });
      const line = pieces.map(({ value }) => value).join('');
      if (!(await changesCell(lab, line)) && !ANSWER_ONLY.includes(name)) faults.push(`${line}: no cell changes`);
      const { status, answer } = (await lab.clients()).at(-1);
      if (status !== 'done') faults.push(`${line}: ${status}, ${answer}`);
      lab.dispose();
    }
    first.dispose();
    assert.deepEqual(faults, []);
  });
}

test('without a leader, a request goes to the node that the script sends it to', async () => {
  const lab = await cluster('paxos', 'at 9s propose y at Cy # late\n', SETTLED_MS);
  assert.deepEqual(requestOf(lab).lines, ['propose x at Cy']);
  assert.deepEqual(requestOf(lab, 'Bob').lines, ['propose x at Bob'], 'unless a node’s menu sends it');
});

for (const home of allHomes())
  test(`in ${home.tab}, a node’s menu sends that node a request with a new value`, async () => {
    const lab = await openLab(home.script.join('\n'), { seed: '1' });
    await runFor(lab, 20_000);
    const sent = [];
    for (const node of lab.setup.cast) {
      const [line] = requestTo(home, node, nextNumber(linesIn(lab))).lines;
      await lab.act(line);
      const call = (await lab.clients()).at(-1);
      assert.equal(call.node, node, line);
      sent.push(call.words);
    }
    assert.equal(new Set(sent).size, sent.length, sent.join());
    const ids = lab.setup.rules.map(({ id }) => id);
    for (const id of home.rules) assert.ok(ids.includes(id), id);
    lab.dispose();
  });
