// The calls whose JSON a release's cli.json records. Add one when a command learns to print JSON.

const WRITE = 'title t\nprotocol raft\nnodes a b c\nseed 1\nat 10s write x=1 to a\nrun 15s\n';
const HOLDS = `${WRITE}expect store everyone is x=1\nverdict holds\n`;
const FAILS = `${WRITE}expect store everyone is x=2\nverdict holds\n`;
const FIXED = `protocol raft
nodes a b c
spacing 0ms
network latency=10ms
rules ladder paper -random_timers -vote_once
at 100ms force no_leader at a
at 100ms force no_leader at b
run 3s
expect broken from 0s not role a b is leader
verdict broken, fixed by vote_once
`;
const CHECK = `protocol raft
nodes a b c
spacing 0ms
rules ladder paper -vote_once
run 0ms
check property election_safety timers 2
expect shortest 6
`;
const PLUGIN = `export default {
  name: 'toy',
  init: () => ({ n: 0 }),
  requests: { poke(ctx, s) { s.n += 1; } },
  invariants: { calm: (states) => states.every((s) => s.n === 0) },
};
`;

/** @param {string} line */
const words = (line) => line.split(' ');

/** @type {import('./cli.mjs').Sample[]} */
export const SAMPLES = [
  { args: words('run --json FILE'), file: HOLDS },
  { args: words('run --json FILE'), file: FIXED },
  { args: words('run --json FILE'), file: 'protocol raft\nnoeds a\n' },
  { args: words('run --json FILE'), file: FAILS },
  { args: words('find --json --protocol raft --off vote_once --timers 2 --events 0') },
  { args: words('check --json FILE'), file: CHECK },
  { args: words('render --at 11s --as json FILE'), file: HOLDS },
  { args: words('sweep --json --protocol watercraft --transport direct --weather link-cut --seeds 1') },
  { args: words('merge --json FILE'), fileIs: 'what the sample before has printed' },
  // The first call saves a failure, and the second replays it.
  { args: words('test --json FILE'), file: PLUGIN },
  { args: words('test --json FILE'), file: PLUGIN },
  { args: words('run --itf OUT FILE'), file: HOLDS },
];

/** The script of a release's run.itf.json: a short run with a fault, and no seed of its own. */
export const ITF_SCRIPT = 'protocol raft\nnodes a b c\nat 200ms force no_leader at a\nat 400ms crash c\nrun 500ms\n';
