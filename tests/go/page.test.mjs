// A failure of `go` in the lab page, opened as the command offers it.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { inflateRawSync } from 'node:zlib';
import { ROOT } from '../../xtask/shell.mjs';
import { BROWSER_NAMES, UNWATCHED, launch } from '../../xtask/test/browsers.mjs';
import { textOf, view } from '../support/browser/lab.mjs';
import { poll } from '../support/poll.mjs';
import { check, inHandler, lab, placeOf, scratch, student } from './student.mjs';

// The loop uses so much fuel that going back needs snapshots.
const heavy = inHandler('for i := 0; i < 4000000; i++ {}; args.Entries[0].Command = 7');
// With this much data, Chromium does not compile the module synchronously.
const large = inHandler(`println("${'x'.repeat(4 << 20)}"[args.Term])`);
const { failure } = check(student(heavy, large));
assert.ok(readFileSync(failure.moduleFile).length > 8 << 20);

/** Runs in the page: a branch with more commands and a crash, from the middle of the run. */
async function branch(frame) {
  const element = document.getElementById('lab');
  await element.seek(frame);
  for (const line of ['submit 5..6 at s0', 'crash s2', 'restart s2']) await element.lab.act(line);
  const { frames, notices } = await element.lab.advance({ untilMs: 3000, eventsMax: 1000 });
  const script = element.lab.script().replace(/^(run|expect|verdict) .*\n/gm, '');
  return {
    frames,
    notices,
    script,
    engine: element.lab.engine,
    rows: element.lab.frame().rows,
    chain: await element.lab.chain(),
  };
}

const chains = new Set();

for (const name of BROWSER_NAMES) {
  test(`${name} shows the failure, goes back, and branches as the native program plays`, async (t) => {
    const args = ['serve', '--port', '0', '--plugin', failure.moduleFile, failure.scriptFile];
    const server = spawn(process.execPath, [path.join(ROOT, 'pkg', 'bin', 'consensus-lab.js'), ...args]);
    t.after(() => server.kill());
    const [url] = /http\S+/.exec(await once(server.stdout, 'data'));
    const defaultViewport = name === 'firefox' ? null : { width: 1440, height: 900 };
    const browser = await launch(name, { ...UNWATCHED[name], networkEnabled: false, defaultViewport });
    t.after(() => browser.close());
    const page = await browser.newPage();
    page.setDefaultTimeout(180_000);
    await page.goto(url);
    const element = await page.waitForSelector('#lab[ready]');
    assert.equal(await element.evaluate((one) => one.frame), failure.frame);
    assert.deepEqual(
      await element.evaluate(async (one) => (await one.lab.explain(one.frame)).chain),
      failure.explanation.chain,
    );

    await view(page, 'state');
    // The failing step applies the entry, and another line has written it.
    assert.equal(`raft.go:${failure.place.line}`, placeOf('rf.log = args.Entries'));
    await poll(() => textOf(page, '.source [aria-current] .source-number')).equal(String(failure.place.line));

    await poll(() =>
      element.evaluate((one) => one.shadowRoot.querySelector('.explanation .diagnosis').textContent),
    ).satisfies((shown) => {
      for (const phrase of [failure.traceHeading, ...failure.trace.map(({ text }) => text)])
        assert.ok(shown.includes(phrase), phrase);
    });
    await poll(() => textOf(page, '.source-step')).match(/^Shows at /);

    const story = await element.evaluate((one) => one.lab.story(1, one.frame));
    const { frame } = story.find((line) => JSON.stringify(line).includes('got 1 entries'));
    for (const [tab, phrase] of [
      ['state', 'currentTerm'],
      ['state', placeOf('rf.log = args.Entries')],
      ['state', 'got 1 entries'],
      ['messages', 'Term: 1, Entries: [{1 101}]'],
    ]) {
      await view(page, tab);
      await element.evaluate((one, at) => one.seek(at), frame);
      await poll(() => element.evaluate((one) => one.shadowRoot.textContent)).satisfies((text) =>
        assert.ok(text.includes(phrase), phrase),
      );
    }

    const link = new URL(await element.evaluate((one) => one.toURL()));
    const payload = JSON.parse(inflateRawSync(Buffer.from(link.hash.slice('#v3.'.length), 'base64url').subarray(8)));
    assert.deepEqual(Object.keys(payload.plugin), ['name', 'crc32']);

    const { frames, notices, script, engine, rows, chain } = await page.evaluate(branch, frame);
    assert.deepEqual([notices, engine, chains.add(chain).size], [[], 'workers', 1]);
    const [file, itf] = ['branch.txt', 'branch.json'].map((one) => path.join(scratch, one));
    writeFileSync(file, `${script}run 3s\n`);
    const { status, stdout, stderr } = lab(['run', '--plugin', failure.moduleFile, '--itf', itf, file]);
    assert.equal(status, 0, script + stdout + stderr);
    const { states } = JSON.parse(readFileSync(itf, 'utf8'));
    assert.equal(states.length, frames + 1);
    for (const last of [states.at(-1), rows]) assert.match(JSON.stringify(last), /6@3.*6@3.*6@3/);
  });
}
