// Checks the lab on the example log of etcd's raft: tables and invariants with `consensus-lab trace`, and messages and
// search, which the command line does not print, with the wasm module for traces.

import assert from 'node:assert/strict';
import { RAFT_LOG } from './catalog.mjs';

/** @typedef {import('../public-data.mjs').Check} Check */
/** @typedef {import('../public-data.mjs').Context} Context */

/** The log up to here has five nodes, the election and the first commit. */
const HEAD_LINES = 140;
/** The line at which node 2 becomes leader. */
const ELECTED = 102;

const FOLLOWER = /"nid":"5","state":\{"term":2/;

/** Each edits the first line that matches `line` and contains `from`; `violations` must then be reported. */
const ALTERATIONS = [
  {
    line: FOLLOWER,
    from: 'StateFollower',
    to: 'StateLeader',
    violations: [/^Election safety +Two leaders in term 2: 5 at line \d+, and 2 at line 102\./],
  },
  { line: FOLLOWER, from: '"vote":"2"', to: '"vote":"3"', violations: [/^One vote a term /] },
  { line: FOLLOWER, from: '"term":2', to: '"term":9', violations: [/^Terms grow .*from term 9 back to term 2/] },
  { line: FOLLOWER, from: '"term":2', to: '"term":0', violations: [/^Terms grow +5 went from term 1 back to term 0/] },
  {
    line: /BecomeLeader/,
    from: '"log":5',
    to: '"log":4',
    violations: [/^Leader completeness /, /^Commits are stored /],
  },
  { line: /StateLeader.*"MsgApp"/, from: '"logTerm":1', to: '"logTerm":7', violations: [/^State machine safety /] },
];

/**
 * @param {Context} context
 * @returns {Check[]}
 */
export function raftLogChecks({ cli, read, withCore }) {
  const whole = read(RAFT_LOG);
  const lines = whole.trimEnd().split('\n');
  const head = lines.slice(0, HEAD_LINES);
  const altered = ALTERATIONS.map(({ line, from, to, violations }) => ({
    name: `${RAFT_LOG} with ${to} for ${from}`,
    run() {
      const at = head.findIndex((text) => line.test(text) && text.includes(from));
      assert.ok(at >= 0, 'there is no such line');
      const { status, output } = cli('trace', head.with(at, String(head[at]).replace(from, to)).join('\n'));
      const reported = output.match(/(?<=^✗ ).*/gm) ?? [];
      assert.equal(reported.length, violations.length, `reported: ${reported.join(' | ')}`);
      for (const [index, pattern] of violations.entries()) assert.match(reported[index] ?? '', pattern);
      assert.equal(status, 1);
    },
  }));
  return [
    { name: `${RAFT_LOG}: election and invariants`, run: () => checkTables(cli('trace', whole)) },
    {
      name: `${RAFT_LOG}: one state per line`,
      run: () => withCore(whole, (core) => assert.equal(core.status().frames, lines.length)),
    },
    { name: `${RAFT_LOG}: nodes and messages`, run: () => withCore(head.join('\n'), checkMessages) },
    { name: `${RAFT_LOG}: search`, run: () => withCore(head.join('\n'), checkSearch) },
    ...altered,
  ];
}

/** @param {ReturnType<Context['cli']>} result */
function checkTables({ status, output }) {
  const election = output.split('\n\n').find((table) => /^state \d+ +leader\n/.test(table)) ?? '';
  assert.match(
    election,
    new RegExp(`^state ${ELECTED} +leader\nNode 2 leads term 2\\. Line ${ELECTED}: BecomeLeader\\.\n`),
  );
  assert.match(election, /^ +2 +◑ candidate → ♛ leader +2 +2 +5 /m);
  assert.equal(output.match(/^✓ /gm)?.length, 6, 'all six invariants hold');
  assert.equal(status, 0);
}

/** @param {any} core */
function checkMessages(core) {
  core.seek(HEAD_LINES);
  const names = core.frame().rows.map((/** @type {{name: string}} */ row) => row.name);
  assert.deepEqual(names.sort(), ['1', '2', '3', '4', '5']);
  assert.deepEqual(core.setup().kinds.slice(0, 3), ['MsgVote', 'MsgVoteResp', 'MsgAppResp']);
  // All 16 lines that receive a message are matched with the line that sent it.
  const delivered = core
    .view({ of: 'messages', count: 500 })
    .filter((/** @type {{fate: string}} */ { fate }) => fate === 'delivered');
  assert.equal(delivered.length, 16);
}

/** @param {any} core */
function checkSearch(core) {
  /** @param {string} query @returns {number[]} */
  const frames = (query) => {
    core.begin({ kind: 'search', words: query });
    return core.work('search').map((/** @type {{frame: number}} */ hit) => hit.frame);
  };
  for (const query of ['role some is leader', 'role 2 is leader and term some > 1', 'leads term'])
    assert.deepEqual(frames(query), [ELECTED], query);
  assert.deepEqual(frames('role 1 is leader'), []);
}
