// Whether the Rust protocols keep working while peers come and go, and what that costs a cluster where none does. It
// plays the churn test of `swarm` on fresh seeds, a tenth of them over sockets. CONSENSUS_LAB_SEED repeats a measurement.

import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { commandLine } from '../build/cargo.mjs';
import { ROOT, Stop, say } from '../shell.mjs';

/** @typedef {import('./index.mjs').Row} Row */
/** @typedef {(args: string, input?: string) => string} Lab - calls the command line, and returns its output */

/** Each protocol's request, and its messages in `steadyScript` before it had rules for churn: idle, and under load. */
const PROTOCOLS = {
  raft: { request: 'write x={n} to b', baselines: [328, 728] },
  watercraft: { request: 'set x {n} at b', baselines: [988, 1238] },
  itchain: { request: 'tx mint x {n} to b', baselines: [50, 2300] },
  pocket: { request: 'broadcast k{n} at b', baselines: [0, 2037] },
};
const MESSAGES_RATIO_MAX = 1.1;
const CHECKED = [
  { protocol: 'pocket', property: 'all_hear', percentMin: 90 },
  { protocol: 'itchain', property: 'progress', percentMin: 100 },
];

/** @param {string} text */
function jsonLines(text) {
  return text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
}

/** @param {Lab} lab @param {string} protocol @param {string} faults @param {number} from @param {number} runs */
function play(lab, protocol, faults, from, runs) {
  say(`${protocol}, ${faults} …`);
  const overSockets = runs / 10;
  const batches =
    protocol === 'pocket'
      ? [`--from ${from} --seeds ${runs}`]
      : [
          `--transport sockets --from ${from} --seeds ${overSockets}`,
          `--transport direct --from ${from + overSockets} --seeds ${runs - overSockets}`,
        ];
  const counts = { unsafe: 0, stalled: 0, undecided: 0 };
  for (const batch of batches) {
    for (const line of jsonLines(lab(`swarm --json --no-shrink --protocol ${protocol} --faults ${faults} ${batch}`))) {
      if (line.kind === 'total') {
        counts.undecided += line.undecided;
      } else {
        say(`${line.source} fails with seed ${line.seed}`);
        counts[/^expect +from 0s property/m.test(line.script) ? 'unsafe' : 'stalled'] += 1;
      }
    }
  }
  return counts;
}

/** @param {Lab} lab @param {string} protocol @param {number} from @param {number} runs @returns {Row[]} */
function runRows(lab, protocol, from, runs) {
  const steady = play(lab, protocol, 'churn-10s', from, runs);
  const brisk = play(lab, protocol, 'churn-3s', from, runs);
  const wild = play(lab, protocol, 'churn', from, runs);
  /** At a fixed pace, a stall counts even if a lost quorum excuses it. @param {typeof steady} it */
  const unserved = (it) => it.unsafe + it.stalled + it.undecided;
  return [
    {
      what: `${protocol}: stalls with one change every 10 s; every 3 s`,
      measured: `${unserved(steady)}; ${unserved(brisk)} of ${runs}`,
      budget: '0; none with a quorum',
      holds: unserved(steady) + brisk.unsafe + brisk.stalled === 0,
    },
    {
      what: `${protocol}, any pace: safety violations; stalls with a quorum; undecided`,
      measured: `${wild.unsafe}; ${wild.stalled}; ${wild.undecided} of ${runs}`,
      budget: '0; 0',
      holds: wild.unsafe + wild.stalled === 0,
    },
  ];
}

/** @param {string} protocol @param {string} load */
function steadyScript(protocol, load) {
  return `protocol ${protocol}\nnodes a b c d e\n${load}\nrun 120s\n`;
}

/** Counts each kind of message with an expectation that fails. @param {Lab} lab @param {string} protocol @param {string} load */
function messages(lab, protocol, load) {
  const reference = readFileSync(path.join(ROOT, 'docs', 'reference', `${protocol}.md`), 'utf8');
  const table = reference.split('\n## ').find((section) => section.startsWith('Messages')) ?? '';
  const counts = [...table.matchAll(/^\| `(.+?)`/gm)].map(
    ([, kind]) => `expect count ${kind} any -> any is at least 1000000\n`,
  );
  const [result] = jsonLines(lab('run --json -', steadyScript(protocol, load) + counts.join('')));
  if (!result.given?.expectations.length) throw new Stop(`${protocol}: no messages were counted: ${result.words}`);
  let sum = 0;
  for (const { words } of result.given.expectations) sum += Number.parseInt(words.replaceAll(',', ''), 10);
  return sum;
}

/** @param {boolean} quick @returns {Promise<Row[]>} */
export async function churnRows(quick) {
  const program = await commandLine();
  /** @type {Lab} */
  const lab = (args, input = '') => {
    const { stdout, stderr, status } = spawnSync(program, args.split(' '), {
      input,
      encoding: 'utf8',
      maxBuffer: 1 << 28,
    });
    if (status !== 0 && status !== 1) throw new Stop(`${args}: ${stderr}`);
    return stdout;
  };
  const runs = quick ? 50 : 2_000;
  const from = Number(process.env['CONSENSUS_LAB_SEED'] ?? randomInt(2 ** 31));
  /** @type {Row[]} */
  const rows = [{ what: 'first seed of the churn test', measured: String(from) }];
  for (const [protocol, { request, baselines }] of Object.entries(PROTOCOLS)) {
    const sent = ['', `at 10s every 2s ${request} for 100s`].map((load) => messages(lab, protocol, load));
    rows.push(...runRows(lab, protocol, from, runs), {
      what: `${protocol}: messages without churn, idle; under load`,
      measured: sent.join('; '),
      budget: `${MESSAGES_RATIO_MAX} × (${baselines.join('; ')})`,
      holds: sent.every((count, index) => count <= MESSAGES_RATIO_MAX * (baselines[index] ?? 0)),
    });
  }
  for (const { protocol, property, percentMin } of CHECKED) {
    const scripts = lab(`swarm --show --protocol ${protocol} --from ${from} --seeds 1000`)
      .split(/^title/m)
      .slice(1);
    const percent = (100 * scripts.filter((it) => it.includes(`property ${property}`)).length) / scripts.length;
    rows.push({
      what: `${protocol}: scripts of swarm that check ${property}`,
      measured: `${percent.toFixed(1)} %`,
      budget: `${percentMin} %`,
      holds: percent >= percentMin,
    });
  }
  return rows;
}
