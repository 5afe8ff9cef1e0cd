// Probes what the core and the command line make of a script's written tables. A release's tables.json records the
// results, and a test compares with them.

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { commandLine } from '../build/cargo.mjs';
import { ROOT } from '../shell.mjs';
import { Cli } from './cli.mjs';
import { loadCore } from './cores.mjs';

/** @import { Message, WrittenTable } from '../../www/engine/shapes.js' */

/** With the ladder, a new default rule does not change this run. */
const RUN = `protocol raft
nodes a b c
seed 1
spacing 0ms
rules ladder paper
params heartbeat=500ms no_leader=10s
network latency=10ms
at 1s force no_leader at a
at 2s write x=1 to a
at 3s crash c
at 4s crash b
at 5s restart c
run 6s
`;

/** `when` has every kind of term but the words of a description, which may be reworded. */
const SCRIPTS = {
  written: `${RUN}
table #1: a stands
when role a is candidate
columns term role
show RequestVote
text Line #1,
text and <b>line 2</b>.

table a leads
when role a is leader and voted_for b c is a
show RequestVote a -> b
show RequestVoteResponse any -> a

table A follower has the value
when store b is x=1 or store c is x=1
columns log role store
show AppendEntries a -> any

table The first fault
when mark fault

table The next fault
when mark fault
columns role

table c returns
when restart c
`,
  'usual columns': `${RUN}table a leads\nwhen role a is leader\n`,
  'moment that never comes': `${RUN}table T\nwhen crash b\ntable U\nwhen crash c\n`,
  'message that was not sent': `${RUN}table T\nwhen crash c\nshow RequestVote b -> any\n`,
};
/** More than these runs send. */
const MESSAGES_MAX = 1000;

/** Without the ids, and in any order. @param {Message[]} messages */
const described = (messages) =>
  messages.map(({ kind, from, to, sentMs }) => `${kind} ${from} -> ${to} at ${sentMs}ms`).sort();

/** @param {string} script @returns {Promise<object[] | null>} null if the core refuses the tables */
async function coreTables(script) {
  const { Core } = await loadCore('raft');
  const run = new Core(script, '1', false);
  try {
    /** @type {WrittenTable[]} */
    let tables;
    try {
      tables = run.writtenTables();
    } catch (thrown) {
      // The core throws plain values, so an `Error` is a panic or a missing method.
      if (thrown instanceof Error) throw thrown;
      return null;
    }
    run.run(run.setup().endMs, Infinity);
    return tables.map(({ frame, since, headline, text, columns, messages }) => {
      run.seek(frame);
      /** @type {Message[]} */
      const sent = run.messages(MESSAGES_MAX);
      const shown = described(sent.filter(({ id }) => messages.includes(id)));
      return { frame, timeMs: run.frame().timeMs, since, headline, text, columns, shown };
    });
  } finally {
    run.free();
  }
}

/** @param {Cli} cli @param {string} script @returns {object[] | null} null if `render` refuses the tables */
function renderedTables(cli, script) {
  const { status, stdout } = cli.call(['render', '--as', 'json', '-'], script);
  if (status !== 0) return null;
  /** @type {{columns: {id: string, title: string}[], moments: any[]}} */
  const { columns, moments } = JSON.parse(stdout);
  // The JSON has every column, so the chosen ones are read from the heads of the tables.
  const markdown = cli.call(['render', '--as', 'markdown', '-'], script).stdout;
  const heads = [...markdown.matchAll(/^\|(.*)\|\n\|[-:| ]+$/gm)].map(([, head = '']) =>
    head.split('|').flatMap((cell) => columns.find(({ title }) => title === cell.trim())?.id ?? []),
  );
  return moments.map(({ frame: { frame, timeMs }, caption: { headline, text }, shown }, at) => ({
    frame,
    timeMs,
    headline,
    text,
    // The usual columns may change.
    columns: /^columns /m.test(script) ? heads[at] : [],
    shown: described(shown),
  }));
}

/** @param {string} script */
export async function tablesOf(script) {
  const cli = new Cli(await commandLine(), ROOT);
  const statusOf = (/** @type {string} */ command) => cli.call([command, '-'], script).status;
  return {
    core: await coreTables(script),
    render: renderedTables(cli, script),
    status: { run: statusOf('run'), render: statusOf('render') },
  };
}

/** @param {string} folder - of the release; gets `tables.json` */
export async function writeTables(folder) {
  const samples = [];
  for (const [name, script] of Object.entries(SCRIPTS)) samples.push({ name, script, gives: await tablesOf(script) });
  writeFileSync(path.join(folder, 'tables.json'), `${JSON.stringify(samples, null, 1)}\n`);
}
