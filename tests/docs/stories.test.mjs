// The stories that the library opens on: they work, “Break it” breaks them, and a search finds each topic.
//
// Tier: long

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cards } from '../../www/lab/engine/cores.js';
import { emptyCatalog, groupsOf, storiesIn } from '../../www/page/library/catalog.js';
import { filterGroups } from '../../www/page/library/picker.js';
import { brokenScript } from '../../www/page/library/broken-script.js';
import { FORMER_STORIES } from '../../www/page/runs/routes.js';
import { replayWith } from '../../www/lab/run/saved/replay.js';
import { allScenarios } from '../../xtask/build/scenarios.mjs';
import { allLessons } from '../../xtask/build/lessons.mjs';
import { openLab } from '../support/core.mjs';

const listed = allScenarios();
const lessons = allLessons();
const { editScript } = await openLab('protocol raft\nnodes a');

async function play(script) {
  const lab = await openLab(script, { seed: '1' });
  const { status } = (await lab.finish()).outcome;
  const played = { setup: lab.setup, result: { status, isMarked: lab.mainFailure() !== undefined } };
  lab.dispose();
  return played;
}

for (const { key } of cards) {
  test(`each story of ${key} works until it is broken, or is marked as a failure`, async () => {
    const own = storiesIn(listed, key);
    assert.ok(own.length >= 2 && own.length <= 14, `${own.length} stories`);
    for (const scenario of own) {
      let script = scenario.text;
      if (scenario.story.breaks.length > 0) {
        const { result, setup } = await play(script);
        assert.deepEqual(result, { status: 'holds', isMarked: false }, scenario.id);
        script = brokenScript(scenario, { setup, editScript });
      }
      assert.deepEqual((await play(script)).result, { status: 'broken', isMarked: true }, scenario.id);
    }
  });
}

const stories = listed.filter(({ story }) => story);

/** The tables of a script, which must be complete and at the moments that their author has meant. */
async function writtenIn(script, id) {
  const lab = await openLab(script, { seed: '1' });
  await lab.finish();
  const [tables, { setup }, marks] = [lab.writtenTables(), lab, lab.marks(0)];
  lab.dispose();
  for (const { headline, text, columns, warnings } of tables) {
    assert.ok(text !== '' && columns.length > 0, `${id}: ${headline}`);
    assert.deepEqual(warnings, [], id);
  }
  return { tables, setup, marks };
}

test('each story writes four to eight tables', async () => {
  for (const { id, text } of stories) {
    const { tables } = await writtenIn(text, id);
    assert.ok(tables.length >= 4 && tables.length <= 8, id);
  }
});

test('each broken story writes its mistake, and then the consequence', async () => {
  for (const scenario of stories.filter(({ story }) => story.breaks.length > 0)) {
    const { id, text } = scenario;
    const working = await writtenIn(text, id);
    const { tables, marks } = await writtenIn(brokenScript(scenario, { setup: working.setup, editScript }), id);
    const mistake = tables.findIndex(({ headline }) => headline.startsWith('The mistake: '));
    assert.ok(mistake >= 0 && mistake < tables.length - 1 && tables.length <= 8, id);
    assert.ok(!working.tables.some(({ headline }) => headline === tables.at(-1).headline), id);
    const failures = marks.filter(({ kind }) => kind === 'failure').map(({ frame }) => frame);
    // A card is red for a failure since the previous one.
    const isRed = ({ since, frame }) => failures.some((at) => since < at && at <= frame);
    assert.ok(tables.some(isRed), `${id}: no table shows a failure`);
    // A time checks nothing, so an expectation has to fail there.
    for (const { frame, headline } of tables.filter(({ timeMs }) => timeMs !== null))
      assert.ok(failures.includes(frame), `${id}: ${headline}`);
  }
});

test('a former story is an ordinary scenario, and its broken form still fails', async () => {
  for (const id of FORMER_STORIES.keys()) {
    const scenario = listed.find((one) => one.id === id);
    assert.equal(scenario.story, undefined, id);
    const { setup } = await play(scenario.text);
    assert.deepEqual(
      (await play(brokenScript(scenario, { setup, editScript }))).result,
      { status: 'broken', isMarked: true },
      id,
    );
  }
});

test('the link of a broken story has its tables, and other rules have none', async () => {
  const scenario = listed.find(({ id }) => id === 'raft/story-election');
  const { setup } = await writtenIn(scenario.text, scenario.id);
  const lab = await openLab(brokenScript(scenario, { setup, editScript }));
  await lab.finish();
  assert.deepEqual((await writtenIn(lab.script(), scenario.id)).tables, lab.writtenTables());
  lab.dispose();
  const other = editScript(scenario.text, [{ do: 'rules-off', ids: ['vote_once', 'no_op'] }]);
  assert.deepEqual((await writtenIn(other, scenario.id)).tables, []);
});

test('the tabs list stories and lessons, and only a search finds another scenario', () => {
  const setup = { protocol: cards[0], protocols: cards, rules: [] };
  const groups = groupsOf({ ...emptyCatalog(), listed, lessons }, setup, [], []);
  const ids = (query, tab) => filterGroups(groups, query, tab).flatMap(({ entries }) => entries.map(({ id }) => id));
  const onTabs = ['stories', 'lessons', 'protocols', 'runs'].flatMap((tab) => ids('', tab));
  for (const { id, story } of listed) assert.equal(onTabs.includes(id), story !== undefined, id);
  assert.ok(ids('2pc ask peers').includes('2pc/r-ask-peers'));
});

test('the script of a link keeps the tables only while the run is the author’s', async () => {
  const tablesOf = async (script, options) => {
    const opened = await openLab(script, options);
    const tables = opened.writtenTables();
    opened.dispose();
    return tables;
  };
  const { text } = listed.find(({ id }) => id === 'raft/story-crash');
  const lab = await openLab(text);
  await lab.finish();
  assert.equal(lab.writtenTables().length, 3);
  assert.deepEqual(await tablesOf(lab.script(), { transport: 'direct' }), lab.writtenTables());
  assert.deepEqual(await tablesOf(text, { transport: 'sockets' }), []);
  await lab.act('crash Bob');
  assert.deepEqual(await tablesOf(lab.script()), []);
  lab.dispose();
});

test('each of WaterCraft’s fourteen rules is named by a story that fails without it', async () => {
  const rules = `remove_silent ping_peers leave_silent_host hear_pings answer_pings learn_lists drop_unlisted take_over
    yield_to_newcomer greet_with_list keep_one_network announce_take_over yield_to_ping spread_contacts`.split(/\s+/);
  for (const [at, rule] of rules.entries()) {
    const { text } = storiesIn(listed, 'watercraft').find(({ story }) =>
      story.summary.match(/\d+/g)?.includes(`${at + 1}`),
    );
    const lab = await openLab(text, { seed: '1' });
    await lab.finish();
    await replayWith(lab, [`rule ${rule} off`], rule);
    assert.equal((await lab.finish()).outcome.status, 'broken', rule);
    lab.dispose();
  }
});

test('a search for a topic finds its story first, and once', () => {
  const setup = { protocol: cards[0], protocols: cards, rules: [] };
  const groups = groupsOf({ ...emptyCatalog(), listed, lessons, homes: ['raft'] }, setup, [], []);
  const wanted = {
    'peer table': 'itchain/story-peer-tables',
    'real time': 'real-time raft',
    talk: 'lesson raft/10-the-talk',
    'joining networks': 'watercraft/story-networks-join',
    'fourteen rules': 'watercraft/story-group',
    'rule 11': 'watercraft/story-keep-first',
    'it-chain start': 'itchain/story-start',
    'it-chain election': 'itchain/story-election',
    disconnection: 'itchain/story-disconnection',
    blocks: 'itchain/story-block',
    lifecycle: 'pocket/story-life-cycle',
    'corrupt chunk': 'pocket/story-corrupt-chunk',
    PLTable: 'itchain/story-peer-tables',
    'Synchronization of peer table and leader': 'itchain/story-peer-tables',
    'Leader election when leader node is disconnected': 'itchain/story-election',
    'boot node': 'itchain/story-boot-node',
    'two existing networks': 'watercraft/story-keep-first',
    VoteLeaderProtocol: 'itchain/story-election',
    NodeDeletedEvent: 'itchain/story-disconnection',
    AMQP: 'itchain/story-transaction',
    WC_PING: 'watercraft/story-group',
    '11 routines': 'pocket/story-routines',
    readChunk: 'pocket/story-corrupt-chunk',
    broadcast: 'pocket/story-broadcast',
  };
  const firstHit = (query) => {
    const ids = filterGroups(groups, query)[0].entries.map(({ id }) => id);
    assert.equal(new Set(ids).size, ids.length, query);
    return [query, ids[0]];
  };
  assert.deepEqual(Object.fromEntries(Object.keys(wanted).map(firstHit)), wanted);
});

test('the talk has a scene for each of its scenarios', () => {
  const { cards } = lessons.find(({ level }) => level === 'talk');
  assert.equal(cards.length, listed.filter(({ id }) => id.startsWith('raft/a-')).length);
});
