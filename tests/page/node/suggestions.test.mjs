// Follows every suggested action, and sends every form with its defaults, in a live cluster of each protocol.
//
// Needs: raft, watercraft, itchain, pocket, plugin

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { linesOf } from '../../../www/element/requests.js';
import { suggest } from '../../../www/element/suggest.js';
import { cards } from '../../../www/engine/cores.js';
import { piecesOf } from '../../../www/run/request-defaults.js';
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
const suggestionsOf = (lab) => suggest(lab.frame(), lab.setup.requests, linesIn(lab), lab.setup);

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
  test(`every suggestion for ${key} has an effect, at the start and later`, async () => {
    let requests = 0;
    for (const ms of [0, SETTLED_MS]) {
      const first = await cluster(key, live, ms);
      for (const { command, title } of suggestionsOf(first)) {
        const lab = await cluster(key, live, ms);
        if (command.do === 'play') {
          await runFor(lab, SETTLED_MS);
          assert.match(suggestionsOf(lab)[0].title, /^Crash/, title);
        } else if (command.startsWith('partition')) {
          await lab.act(command);
          assert.notDeepEqual(lab.frame().cuts, [], title);
          await lab.act(suggestionsOf(lab).at(-1).command);
          assert.deepEqual(lab.frame().cuts, [], 'the next suggestion heals it');
        } else {
          const { length } = await lab.clients();
          assert.ok(await changesCell(lab, command), title);
          if (command.startsWith('crash')) assert.ok(await changesCell(lab, suggestionsOf(lab)[0].command), 'restart');
          else {
            assert.equal((await lab.clients())[length].standing, 'done', title);
            requests += 1;
          }
        }
        lab.dispose();
      }
      first.dispose();
    }
    assert.ok(requests > 0, 'no request was suggested');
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
      const { standing, answer } = (await lab.clients()).at(-1);
      if (standing !== 'done') faults.push(`${line}: ${standing}, ${answer}`);
      lab.dispose();
    }
    first.dispose();
    assert.deepEqual(faults, []);
  });
}

test('without a leader, a request goes to the node that the script sends it to', async () => {
  const lab = await cluster('paxos', 'at 9s propose y at Cy # late\n', SETTLED_MS);
  assert.equal(suggestionsOf(lab)[0].command, 'propose x at Cy');
});
