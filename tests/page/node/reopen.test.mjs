// Links and saved runs on the real cores: those of every release open as they were, and one that plays differently
// says from which frame on.
//
// Tier: long

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { captureLink } from '../../../www/lab/run/saved/capture-link.js';
import { captureRun } from '../../../www/lab/run/saved/capture.js';
import { stepsOf } from '../../../www/lab/run/failure/comparison.js';
import { runTo, withJournal } from '../../../www/lab/run/saved/journal.js';
import { readLink, writeLink } from '../../../www/lab/run/saved/link.js';
import { isChanged } from '../../../www/lab/run/time/marks.js';
import { openWanted } from '../../../www/lab/run/open.js';
import { readRecord } from '../../../www/lab/run/saved/record.js';
import { rulesOff } from '../../../www/lab/text/enabled-rules.js';
import { openLab } from '../../support/core.mjs';
import { assertShows, checkedBy, releases, shownBy } from '../../support/stored-runs.mjs';

const alive = () => new AbortController().signal;
const VIEW = { unit: 'key', tab: 'state', isFree: true, hasActions: false };
const RAFT = 'protocol raft\nnodes a b c\nseed 1\n';

function open(given) {
  const nothing = { text: null, scenario: null, src: null, seed: null, transport: null, frame: null, opener: null };
  return openWanted(
    { ...nothing, engine: 'in-page', rules: '', startAt: '', fragment: '', past: null, allowsLinkCode: true, ...given },
    alive(),
  );
}

const openRecord = (record, onDiffer) =>
  open({ past: { record: Promise.resolve(record), refuse: assert.fail, onDiffer } });

async function played(script, frames, shown = frames) {
  const lab = withJournal(await openLab(script));
  await runTo(lab, frames, alive());
  lab.seek(shown);
  return lab;
}

/** Opens a link after modifying it to simulate a different version. */
async function reopened(lab, change) {
  const { kept } = await readLink(await captureLink(lab, VIEW));
  return open({ fragment: await writeLink({ ...kept, ...change(kept) }) });
}

for (const { release, links, records } of releases) {
  test(`the links and saved runs of ${release} open as they were`, async () => {
    assert.ok(links.length > 0 && records.length > 0);
    for (const fixture of [...links, ...records]) {
      const { fragment, text } = fixture;
      const opened = await (text ? openRecord(readRecord(text).record) : open({ fragment }));
      const { lab, notices, comparison, cards } = opened;
      assertShows(shownBy(lab), fixture);
      assert.deepEqual(notices, fixture.notices, fixture.name);
      const { expectations, tables } = fixture.shows;
      if (expectations) assert.deepEqual(checkedBy(lab), { expectations, tables }, fixture.name);
      if (fixture.cards && notices.length === 0) assert.deepEqual(cards, fixture.cards, fixture.name);
      if (fixture.comparison) assert.deepEqual(comparison, { ...fixture.comparison, run: comparison.run });
      lab.dispose();
    }
  });
}

test('a link of any version opens without a notice if it shows the same', async () => {
  const lab = await played(RAFT, 80, 50);
  for (const version of ['0.0.1', '99.0.0']) {
    const opened = await reopened(lab, () => ({ version }));
    assert.deepEqual([shownBy(opened.lab), opened.notices], [shownBy(lab), []]);
  }
});

test('a link plays with the settings that it recorded, whatever the defaults have become', async () => {
  const lab = await played(`${RAFT}rules -pre_vote\nparams heartbeat=1s\nnetwork latency=7ms\nspacing 1s\n`, 80);
  const opened = await reopened(lab, ({ settings }) => ({
    script: RAFT,
    settings: settings.replace(' -pre_vote', ''),
  }));
  assert.deepEqual([shownBy(opened.lab), opened.notices], [shownBy(lab), []]);
});

test('columns added by the user or a later version do not count as differences', async () => {
  const lab = await played(RAFT, 80);
  lab.compute(['term is 1']);
  assert.deepEqual((await reopened(lab, () => ({}))).notices, []);
  const columns = ['log', 'role'];
  // Version 0.2.4 gives this for those two columns.
  const fingerprint = 'e90e1141';
  assert.deepEqual((await reopened(lab, () => ({ columns, fingerprint, trail: null }))).notices, []);
  assert.deepEqual((await reopened(lab, () => ({ columns: ['mood'] }))).notices, [
    'This run cannot be compared with the linked one. This version has no column “mood”.',
  ]);
});

test('a link whose run differs opens and names the first frame that does, before or behind the shown one', async () => {
  for (const shown of [10, 37, 70]) {
    const lab = await played(RAFT, 80, shown);
    const opened = await reopened(lab, ({ script }) => ({
      version: '0.0.1',
      script: `${script}at frame 37 pause b\n`,
    }));
    const versions = `It was made with version 0.0.1; this is version ${lab.setup.version}.`;
    assert.deepEqual(opened.notices, [`This run differs from the linked one from step 37 on. ${versions}`]);
    assert.equal(opened.lab.status().frame, shown);
  }
});

test('in a long run the difference is narrowed down, and the link stays short', async () => {
  const lab = await played(RAFT, 5000);
  assert.ok((await captureLink(lab, VIEW)).length < 2000);
  const { notices } = await reopened(lab, ({ script }) => ({ script: `${script}at frame 1000 crash b\n` }));
  assert.deepEqual(notices, ['This run differs from the linked one from a step between 993 and 1008 on.']);
});

test('a run that now ends before the linked frame says so', async () => {
  const lab = await played(RAFT, 80);
  const crashes = 'at frame 30 crash a\nat frame 31 crash b\nat frame 32 crash c\n';
  const { notices } = await reopened(lab, ({ script }) => ({ script: script + crashes }));
  assert.match(notices[0], /^This run differs .* from step 30 on\. The link leads to step 80, but this run ends at/);
});

test('an expectation that this version rejects is a warning, and an action that it rejects is an error', async () => {
  const lab = await played(RAFT, 40);
  const opened = await reopened(lab, ({ script }) => ({ script: `${script}run 99s\nexpect mood a is good\n` }));
  assert.deepEqual(shownBy(opened.lab), shownBy(lab));
  assert.match(opened.notices.join(), /^The line “expect mood a is good” is ignored\./);
  await assert.rejects(
    reopened(lab, ({ script }) => ({ script: `${script}at 1s dance a\n` })),
    { message: /^The run of this link cannot be played here\. .*dance/, details: /at 1s dance a/ },
  );
});

test('an unreadable link does not fall back to another run', async () => {
  const link = await captureLink(await played(RAFT, 40), VIEW);
  await assert.rejects(open({ fragment: link.slice(0, 200), text: RAFT }), /This link is incomplete/);
});

test('a run whose script has outgrown the limits gets no link that could not be opened', async () => {
  const lab = await played(RAFT, 5);
  const long = { ...lab, script: () => RAFT + 'at 1s merge\n'.repeat(5000) };
  await assert.rejects(captureLink(long, VIEW), /^Error: This run does not fit into a link\. .* Download it/);
});

test('a saved run that differs opens with all branches, and names the one that does', async () => {
  const lab = await played(RAFT, 60, 20);
  await lab.act('crash b');
  lab.rename(1, 'without b');
  await runTo(lab, 50, alive());
  lab.seek(30, 0);
  const { record } = readRecord(captureRun(lab, { isFree: true, address: '' }).text);
  assert.deepEqual((await openRecord(record, assert.fail)).notices, []);

  let calls = 0;
  const [crash, rename] = record.actions;
  const other = await openRecord({ ...record, actions: [{ ...crash, line: 'crash c' }, rename] }, () => calls++);
  assert.deepEqual(other.notices, ['The branch “without b” differs from the saved one from step 21 on.']);
  assert.deepEqual([shownBy(other.lab), calls], [shownBy(lab), 1]);

  const cut = await openRecord({ ...record, actions: [{ ...crash, line: 'restart b' }, rename] });
  assert.match(cut.notices.join(), /^The last 2 of its 2 actions could not be repeated\. /);
  assert.deepEqual(shownBy(cut.lab).rows, shownBy(lab).rows);
});

const built = (name) => JSON.parse(readFileSync(new URL(`../../../pkg/${name}.json`, import.meta.url), 'utf8'));
const counterexamples = Object.values(built('rule-results').raft).filter(({ script }) => script);
const offIn = (lab) => rulesOff(lab.setup, lab.frame().rules).map(({ id }) => id);

test('a link has the same rules off as its run, also one that lists every rule as version 0.1.0 did', async () => {
  const scenarios = built('scenarios').filter(({ id }) => /^raft\/(fig-|r-|a-s0)|^watercraft\/w-0/.test(id));
  assert.ok(scenarios.length > 20 && counterexamples.length > 20);
  for (const { text, script = text } of [...scenarios, ...counterexamples]) {
    const lab = await played(script, 3);
    // The old form of this line fits a rule set better than the defaults.
    // Its titles named no settings.
    const old = { script: lab.script().replace(/^(title .* breaks) with .*/, '$1') };
    const forms = /^rules +none/m.test(script) ? [{}] : [{}, old];
    for (const form of forms) {
      const linked = await reopened(lab, () => form);
      assert.deepEqual([offIn(linked.lab), linked.notices], [offIn(lab), []], lab.setup.title);
      linked.lab.dispose();
    }
    lab.dispose();
  }
});

test('a counterexample has the checker’s number of steps in its run, its comparison and its links', async () => {
  const stepsIn = (lab) => lab.status().frames - lab.startFrame();
  for (const rule of ['vote_once', 'own_term_commit', 'entry_term', 'incremental']) {
    const { script, lines } = built('rule-results').raft[rule];
    const lab = withJournal(await openLab(script));
    const inLink = async () => stepsIn((await open({ fragment: await captureLink(lab, VIEW) })).lab);
    await lab.finish();
    assert.deepEqual([stepsIn(lab), await inLink()], [lines, lines], rule);
    lab.seek(0);
    await lab.act(`rule ${rule} on`);
    await lab.finish();
    assert.equal(await inLink(), stepsIn(lab), `${rule} on`);
    assert.equal(stepsOf(lab, [0, 1], (await lab.compare(0, 1)).conduct).length, lines, rule);
  }
});

test('the link of a counterexample without comments, as version 0.1.0 made it, does not count the nodes’ starts', async () => {
  const { script, lines } = built('rule-results').raft.vote_once;
  const lab = withJournal(await openLab(script));
  await lab.finish();
  const { lab: linked } = await reopened(lab, () => ({ script: lab.script() }));
  assert.equal(linked.frame().frame - linked.startFrame(), lines);
});

test('a link to a comparison has both branches, and a malformed one is refused', async () => {
  const lab = await played(RAFT, 30, 20);
  await lab.act('crash a');
  const comparison = { a: 0, b: 1, at: 0, search: { title: 'Counterexample', facts: [['Searched', '9 states']] } };
  const fragment = await captureLink(lab, VIEW, comparison);
  assert.match(fragment, /^#v4\./);
  const opened = await open({ fragment });
  assert.deepEqual([shownBy(opened.lab), opened.notices], [shownBy(lab), []]);
  assert.deepEqual({ ...opened.comparison, run: '' }, { ...comparison, run: '' });
  const { kept } = await readLink(fragment);
  for (const wrong of [{ a: -1 }, { run: 'x' }, { search: { title: 'x', facts: [[{}, 1]] } }, { search: 1 }]) {
    const damaged = await writeLink({ ...kept, comparison: { ...kept.comparison, ...wrong } });
    await assert.rejects(open({ fragment: damaged }), /link/);
  }
});

test('a run counts as changed for the reader of a link if it did for the sender, also when passed on', async () => {
  const script = `${RAFT}at 0s chaos seed=1 drop=6 every=100ms for 9s\nrun 10s\nexpect role a is leader\n`;
  for (const line of ['', 'rule vote_once off', 'crash a']) {
    let lab = await played(script, 60);
    if (line) await lab.act(line);
    for (const who of ['sender', 'reader', 'next reader']) {
      assert.equal(isChanged(lab, lab.marks(0)), line === 'crash a', `${who} of “${line}”`);
      ({ lab } = await reopened(lab, () => ({})));
    }
  }
});

test('the link of a changed run marks the failures that its sender saw', async () => {
  const script = `${RAFT}run 60s\nexpect at 1s term a is 9\nexpect term a is 9 else "a is behind"\n`;
  const marksOf = (lab) => lab.marks(0).map(({ frame, kind }) => `${frame} ${kind}`);
  for (const shown of [20, 10]) {
    const lab = await played(script, 20, shown);
    await lab.act('crash b');
    await lab.finish();
    assert.deepEqual(marksOf((await reopened(lab, () => ({}))).lab), marksOf(lab));
  }
});

test('a run that plays differently keeps its author’s columns, but not the tables', async () => {
  const lab = await played(RAFT, 40);
  const tables = [{ frames: [3, 20], covered: 40, added: [] }];
  const cards = { tables, columns: [['term', false]], computed: [], preferred: [], first: 1 };
  assert.deepEqual((await reopened(lab, () => ({ cards }))).cards, cards);
  const other = await reopened(lab, ({ script }) => ({ cards, script: script.replace(/seed +1/, 'seed 2') }));
  assert.deepEqual(other.cards, { ...cards, tables: [], first: undefined });
});
