// Writes a release's links and saved runs, each with what it shows, as fixtures that every later version must open.
// It runs the page's own modules on the built cores.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../shell.mjs';

/** A minimal ITF trace. */
const TRACE = JSON.stringify({ vars: ['phase'], states: [{ phase: 'idle' }, { phase: 'ready' }, { phase: 'done' }] });

/** A plug-in whose state has each kind of value that gets a default cell. */
const PLUGIN = `export default {
  name: 'gossip',
  init: (ctx) => ({ count: 0, last: [0, ctx.me], heard: {}, log: [], latest: { value: null, by: [] } }),
  requests: { tell: (ctx, s) => ctx.broadcast('Told', { count: (s.count += 1) }) },
  on: {
    Told(ctx, s, { count }, from) {
      s.log.push({ from, count });
      Object.assign(s, { last: [count, from], latest: { value: count, by: [from, ctx.me] } }).heard[from] = count;
    },
  },
};`;

/** @param {string} protocol @param {string} [lines] */
const live = (protocol, lines = '') => `title A live cluster\nprotocol ${protocol}\nnodes Aïcha b c d e\n${lines}`;
/** @param {string} id */
const scenario = (id) => readFileSync(path.join(ROOT, 'tests', 'scenarios', `${id}.txt`), 'utf8');

/** A node joins, one leaves and one restarts, each before a request. @param {string} protocol @param {string} request */
function churn(protocol, request, lines = '') {
  return `${live(protocol, lines)}at 2s spawn f through b
at 4s ${request}
at 6s leave Aïcha
at 8s ${request}
at 10s crash c
at 11s restart c through d
at 14s ${request}
run 20s
`;
}

const TWO_NETWORKS = `protocol itchain
nodes a b c d | e
at 2s tx mint alice 5 to b
at 5s dial a at e
at 8s tx mint bob 5 to e
run 15s
`;

/** Two branches from user actions, and a third that replays without the first action. */
const BRANCHES = ['go 60', 'crash b', 'go 40', 'show 70', 'cut Aïcha - c', 'go 40', 'strike 61', 'go 30', 'show 90'];

/**
 * Each run is a script and what is done in it: `go N` plays N frames, `finish` plays to the end, `show N` and
 * `strike N` take a frame, and anything else is an action. A third item is the source of its plug-in.
 * @param {Record<string, string>} recordings - of real-time clusters, by protocol
 * @returns {Record<string, [string, string[], string?]>}
 */
const runs = ({ raft = '', watercraft = '', ...recordings }) => ({
  'raft-fig-8': [scenario('raft/fig-8'), ['finish', 'show 144']],
  'raft-branches': [live('raft'), BRANCHES],
  'raft-rules-and-disks': [
    live('raft'),
    ['go 40', 'rule pre_vote off', 'disk latency=20ms', 'write x=1 to b', 'go 60'],
  ],
  'raft-long': [live('raft', 'params heartbeat=500ms\nnetwork jitter=30ms loss=2%\n'), ['go 3000', 'show 2001']],
  'raft-sockets-chaos': [live('raft', 'transport sockets\n'), ['go 120', 'chaos seed=4 for 8s', 'go 150']],
  'watercraft-take-over': [scenario('watercraft/w-08-take-over'), ['finish']],
  'watercraft-branches': [live('watercraft'), BRANCHES],
  'watercraft-sockets': [live('watercraft', 'transport sockets\n'), ['go 150', 'leave Aïcha', 'go 150']],
  'itchain-first-block': [scenario('itchain/story-first-block'), ['finish']],
  'itchain-branches': [live('itchain'), ['go 50', 'tx mint alice 5 to b', 'go 40', 'show 60', 'crash c', 'go 40']],
  'itchain-sockets': [scenario('itchain/t-block-over-sockets'), ['finish', 'show 120']],
  'pocket-broadcast': [live('pocket'), ['go 5', 'broadcast hello at b', 'go 60']],
  trace: [TRACE, ['show 2']],
  'paxos-one-value': [scenario('paxos/a-one-value'), ['finish']],
  '2pc-takes-over': [scenario('2pc/p-takes-over'), ['finish']],
  'vr-view-change': [scenario('vr/a-view-change'), ['finish']],
  'own-plugin': [live('gossip'), ['go 5', 'tell at b', 'go 4', 'tell at c', 'go 4'], PLUGIN],
  'raft-own-tables': [live('raft'), ['go 80', 'write x=1 to b', 'go 60']],
  'plugin-steps': [live('gossip'), ['go 5', 'tell at b', 'go 4', 'tell at c', 'go 4'], PLUGIN],
  'recording-raft': [raft, ['go 60', 'show 40', 'pause c', 'go 20']],
  'recording-watercraft': [watercraft, ['go 120']],
  'itchain-churn': [churn('itchain', 'tx mint alice 5 to c'), ['finish']],
  'itchain-two-networks': [TWO_NETWORKS, ['finish']],
  'pocket-churn': [churn('pocket', 'broadcast hello at c'), ['finish']],
  'watercraft-sockets-churn': [churn('watercraft', 'set colour red at c', 'transport sockets\n'), ['finish']],
  'recording-itchain': [recordings['grown-itchain-from-one'] ?? '', ['go 400']],
  'recording-pocket': [recordings['grown-pocket'] ?? '', ['go 150']],
  'recording-watercraft-sockets': [recordings['grown-watercraft-sockets'] ?? '', ['go 300']],
});

/** The runs that also get a link that compares the shown branch with another. @type {Record<string, object>} */
const COMPARISONS = {
  'raft-branches': { a: 0, b: 2, at: 1 },
  'itchain-branches': { a: 1, b: 0, at: 0, search: { title: 'Counterexample', facts: [['Searched', '9 states']] } },
};

/**
 * The runs that also keep their cards, each with a column that its author has turned on, and any details of its tables.
 * @type {Record<string, [column: string, details?: (lab: any, frames: number[]) => object]>}
 */
const KEPT_CARDS = {
  'raft-rules-and-disks': ['commit'],
  'itchain-churn': ['peers'],
  'own-plugin': ['heard'],
  'raft-own-tables': ['commit', (lab, frames) => ({ own: frames.map((frame) => ownTable(lab, frame)) })],
  'plugin-steps': ['heard', (_, frames) => ({ steps: frames.map((frame) => frame - 1), showsMain: true })],
};

/** A table that has another time and other columns than its frame would give it. @param {any} lab @param {number} frame */
function ownTable(lab, frame) {
  const timeMs = 1000 * Math.ceil((lab.frame({ frame }).timeMs + 1) / 1000);
  return { frame, since: frame - 1, timeMs, columns: ['voted_for'], shared: ['voted_for', 'store'] };
}

/** Every other table of a run with one branch, which no replay would choose. @param {any} lab @param {(typeof KEPT_CARDS)[string]} kept */
function keptCards(lab, [column, details]) {
  const frames = [...lab.tables()].filter((_, index) => index % 2 === 0);
  const plain = { frames, covered: lab.status().frames, added: [], showsMain: false, hasTimes: true };
  const tables = [{ ...plain, ...details?.(lab, frames) }];
  return { tables, columns: [[column, true]], computed: [], preferred: [] };
}

/**
 * The lab's visible state, in the fixtures' format. Self-contained, so that it can be serialized and run in a browser.
 * @param {any} lab
 */
export function shownBy(lab) {
  const { frame, timeMs, rows } = lab.frame();
  const { branch, branches } = lab.status();
  return {
    protocol: lab.setup.protocol.key,
    frame,
    timeMs,
    branch,
    branches: branches.map((/** @type {any} */ { name, frames }) => ({ name, frames })),
    columns: lab.setup.columns.map((/** @type {any} */ { id }) => id),
    rows: rows.map((/** @type {any} */ { name, status, cells }) => ({
      node: name,
      status,
      cells: cells.map((/** @type {any} */ { text }) => text),
    })),
  };
}

/** The result of each expectation, and the frame of each written table. @param {any} lab */
export function checkedBy(lab) {
  return {
    expectations: lab.status().outcome.expectations.map((/** @type {any} */ { status }) => status),
    tables: lab.writtenTables().map((/** @type {any} */ { frame }) => frame),
  };
}

/** @param {any} lab @param {string} step */
function take(lab, step) {
  const [verb, number] = step.split(' ');
  if (verb === 'go') return lab.advance({ untilMs: Number.MAX_SAFE_INTEGER, eventsMax: Number(number) });
  if (verb === 'finish') return lab.finish();
  if (verb === 'show') return lab.seek(Number(number));
  if (verb === 'strike') return lab.strike(Number(number));
  return lab.act(step);
}

/**
 * @param {string} folder - of the release; gets `links.json` and `records/`
 * @param {Record<string, string>} recordings - of real-time clusters, by protocol
 */
export async function writeStoredRuns(folder, recordings) {
  const load = (/** @type {string} */ file) => import(pathToFileURL(path.join(ROOT, 'www', file)).href);
  // The page fetches its cores, and Node's fetch does not read files.
  const { fetch } = globalThis;
  globalThis.fetch = async (url) => new Response(readFileSync(new URL(String(url))));
  const [{ openLab }, { withJournal }, { captureLink }, { captureRun }] = await Promise.all(
    ['lab/engine/lab.js', 'lab/run/saved/journal.js', 'lab/run/saved/capture-link.js', 'lab/run/saved/capture.js'].map(
      load,
    ),
  );
  mkdirSync(path.join(folder, 'records'), { recursive: true });
  const links = [];
  for (const [name, [script, made, js]] of Object.entries(runs(recordings))) {
    const lab = withJournal(await openLab(script, { engine: 'in-page', seed: '7', core: js && { js } }));
    for (const step of made) await take(lab, step);
    const kept = KEPT_CARDS[name];
    const cards = kept && keptCards(lab, kept);
    const view = { unit: 'key', tab: cards ? 'over-time' : 'state', isFree: lab.setup.endMs === null, cards };
    const linkView = { ...view, hasActions: lab.actions().length > 0 };
    const fragment = await captureLink(lab, linkView);
    const shows = { ...shownBy(lab), ...checkedBy(lab) };
    links.push(JSON.stringify({ name, made, fragment, shows, cards }));
    const comparison = COMPARISONS[name];
    if (comparison) {
      const compared = await captureLink(lab, linkView, comparison);
      links.push(JSON.stringify({ name: `${name}-compared`, made, fragment: compared, shows, comparison }));
    }
    writeFileSync(path.join(folder, 'records', `${name}.txt`), captureRun(lab, { ...view, address: fragment }).text);
    writeFileSync(path.join(folder, 'records', `${name}.json`), `${JSON.stringify({ name, made, shows, cards })}\n`);
    lab.dispose();
  }
  writeFileSync(path.join(folder, 'links.json'), `[\n${links.join(',\n')}\n]\n`);
  globalThis.fetch = fetch;
}
