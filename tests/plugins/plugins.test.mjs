// Plug-ins on the real module: shipped ones, failures, and their code in links and saved runs.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { plugins } from '../../pkg/wasm/protocols.js';
import { complete, diagnose } from '../../www/lab/engine/editor.js';
import { customGlueFor, pluginSource } from '../../www/lab/engine/lab.js';
import { captureLink } from '../../www/lab/run/saved/capture-link.js';
import { captureRun } from '../../www/lab/run/saved/capture.js';
import { withJournal } from '../../www/lab/run/saved/journal.js';
import { readLink, writeLink } from '../../www/lab/run/saved/link.js';
import { restorePlugin } from '../../www/lab/run/plugin-code.js';
import { readRecord } from '../../www/lab/run/saved/record.js';
import { toEmbed } from '../../www/lab/text/tables.js';
import { openLab } from '../support/core.mjs';
import { toy, wasmToy } from '../support/plugins.mjs';

const POKE = 'protocol toy\nnodes a b\nseed 1\nat 1s poke at a\nrun 3s\n';
const VIEW = { unit: 'key', isFree: false, tab: '', hasActions: false, address: '' };

/** A finished run, its link and its saved run. */
async function stored(script, core) {
  const lab = withJournal(await openLab(script, { core, seed: '1' }));
  await lab.finish();
  return { lab, link: await captureLink(lab, VIEW), record: captureRun(lab, VIEW).text };
}

test('a shipped plug-in runs over each of its transports, and its links carry no code', async () => {
  assert.ok(plugins.some(({ key }) => key === 'paxos'));
  for (const { key, live, transports } of plugins) {
    for (const transport of transports) {
      const script = `protocol ${key}\ntransport ${transport}\nnodes a b c\n${live.replace('{node}', 'a')}run 5s\n`;
      const { lab, link, record } = await stored(script);
      assert.deepEqual([lab.setup.protocol.key, lab.setup.transport, lab.pluginFailure()], [key, transport, null]);
      assert.ok(lab.status().frames > 5, script);
      assert.match(link + record, /^#v2\.[\w-]+consensus-lab run 2 /);
    }
  }
});

test('the editor diagnoses and completes the scripts of a plug-in', async () => {
  const own = { js: toy('') };
  assert.deepEqual(await diagnose(POKE, own), []);
  assert.equal((await diagnose(POKE.replace('poke', 'pole'), own))[0].line, 4);
  const offers = async (...place) => (await complete(...place)).map(({ insert }) => insert).join(' ');
  assert.match(await offers('protocol paxos\nnodes a\nrules -ad', 3, 10), /adopt_highest/);
  assert.match(await offers('protocol ', 1, 10), /raft.* paxos/);
  assert.equal(await customGlueFor('protocol raft', { js: 'not even loaded' }), null);
});

test('a plug-in cannot take the name of a protocol of the lab', async () => {
  for (const name of ['raft', 'Raft', 'raft-sockets', 'paxos', 'paxos-sockets']) {
    const js = (await pluginSource()).replace("'mine'", `'${name}'`);
    await assert.rejects(openLab('', { core: { js } }), /there is already a protocol/, name);
  }
});

test('a failure belongs to the run that met it', async () => {
  const core = { js: toy('for (;;);') };
  assert.match((await stored(POKE, core)).lab.pluginFailure().message, /^out of fuel/);
  assert.equal((await stored('protocol toy\nnodes a\nrun 1s', core)).lab.pluginFailure(), null);
});

test('format 3 carries the source, and nothing else passes for it', async () => {
  const js = toy('s.n += 1');
  const { link, record } = await stored(POKE, { js });
  assert.match(link + record, /^#v3\.[\w-]+consensus-lab run 3 /);
  const { kept } = await readLink(link);
  for (const { plugin } of [kept, readRecord(record).record]) assert.deepEqual(plugin, { name: 'toy', js });
  assert.ok('error' in (await readLink(link.replace('v3', 'v2'))));
  assert.ok('error' in readRecord(record.replace('run 3', 'run 2')));
  for (const plugin of [
    { name: 'toy' },
    { name: 'toy', js: 1 },
    { name: '<b>', js },
    { js },
    { name: 'toy', js, from: 'us' },
  ])
    assert.ok('error' in (await readLink(await writeLink({ ...kept, plugin }))), JSON.stringify(plugin));
  await assert.rejects(openLab(POKE, { core: { js: js.padEnd(1_600_000) } }), /larger than 1536 KiB/);
});

test('a link without the source opens only with the same code, also if it compares branches', async () => {
  const js = toy('s.n += 1 /* homework */');
  const { lab } = await stored(POKE, { js });
  for (const comparison of [null, { a: 0, b: 0, at: 0 }]) {
    const { kept } = await readLink(await captureLink(lab, VIEW, comparison, { hasSource: false }));
    assert.doesNotMatch(JSON.stringify(kept), /homework/);
    const same = { js };
    assert.equal(restorePlugin(kept.plugin, same), same);
    for (const other of [undefined, { js: `${js} ` }, { wasm: new TextEncoder().encode(js) }])
      assert.throws(() => restorePlugin(kept.plugin, other), /does not contain the source of “toy”/);
  }
});

test('links and saved runs have the positions of a source map, and none of its files', async () => {
  const positions = { version: 3, sources: ['配置.json'], mappings: 'AAAA' };
  const json = JSON.stringify({ ...positions, sourcesContent: ['{"token": "secret"}'], names: ['secret'] });
  const base64 = (text) => Buffer.from(text).toString('base64');
  const comment = (text) => `sourceMappingURL=data:application/json;base64,${base64(text)}`;
  const [full, bare] = [comment(json), comment(JSON.stringify(positions))];
  const quoted = 'const mark = "//# sourceMappingURL=data:text/plain,x";';
  for (const [end, expected] of [
    [`//# ${full}\n`, `//# ${bare}\n`],
    [`//# ${bare}\n`, `//# ${bare}\n`],
    [`/*# ${full} */\n// typed later\n; //@ ${full}`, `/*# ${bare} */\n// typed later\n; //@ ${bare}`],
    [`//# sourceMappingURL=data:application/json;charset=utf-8,${encodeURIComponent(json)}`, `//# ${bare}`],
    [`//# ${full.slice(0, -12)}\n// damaged`, '\n// damaged'],
    [quoted, quoted],
  ]) {
    const own = { js: `${toy('')}\n${end}` };
    const { link, record } = await stored(POKE, own);
    for (const { plugin } of [(await readLink(link)).kept, readRecord(record).record]) {
      assert.equal(plugin.js, `${toy('')}\n${expected}`);
      assert.equal(restorePlugin(plugin, own), own, 'it is still the user’s own code');
    }
  }
});

test('a link names a wasm plug-in by its checksum', async () => {
  const { plugin } = (await readLink((await stored('protocol still\nnodes a\nrun 1s', { wasm: wasmToy() })).link)).kept;
  const same = { wasm: wasmToy() };
  assert.equal(restorePlugin(plugin, same), same);
  for (const other of [undefined, { js: '' }, { wasm: wasmToy().reverse() }])
    assert.throws(() => restorePlugin(plugin, other), /needs the wasm plug-in “still”/);
});

test('an embed’s snippet has the source, which cannot end its element', () => {
  const moment = { table: '', sentence: '', title: '', link: '', source: '', scenario: '', script: POKE, frame: 0 };
  assert.ok(toEmbed({ ...moment, js: toy('') }).includes(`<script type="text/consensus-lab-plugin">\n${toy('')}`));
  assert.match(toEmbed({ ...moment, js: '</script><b>' }), /<pre class="lab-plugin" hidden>&#60;\/script>&#60;b>/);
});
