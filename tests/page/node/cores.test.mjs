// Tier: long

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { cards, coreOf, version } from '../../../www/lab/engine/cores.js';
import { plugins, protocols } from '../../../pkg/wasm/protocols.js';
import { openModule } from '../../../xtask/build/module-list.mjs';
import { openLab } from '../../support/core.mjs';

const ROOT = new URL('../../../', import.meta.url);
const read = (/** @type {string} */ file) => readFile(new URL(file, ROOT), 'utf8');
/** The protocols that are written in Rust. */
const keys = cards.filter((card) => !plugins.includes(card)).map(({ key }) => key);

/** @param {() => unknown} call @returns {{message: string, line: number, column: number, nearest: string | null}} */
function thrownBy(call) {
  try {
    call();
  } catch (thrown) {
    return /** @type {any} */ (thrown);
  }
  throw new Error('Nothing was thrown.');
}

test('the module list matches the registry, in order', async () => {
  const registry = await read('src/protocol/lib.rs');
  const lines = [...registry.matchAll(/^ {4}"([\w-]+)" \[.*\]: "(\w+)" (?:Direct|Sockets) /gm)];
  assert.ok(lines.length > 1);
  assert.deepEqual(keys, [...new Set(lines.map(([, , protocol]) => protocol))]);
  const modules = lines.map(([, key]) => key);
  assert.deepEqual(
    protocols.map(({ key }) => key),
    modules,
  );
  assert.equal(version, /^version = "(.*)"$/m.exec(await read('Cargo.toml'))?.[1]);
});

for (const { key, transport, card, glue, module } of protocols) {
  const load = async () => {
    const core = await glue();
    core.initSync({ module: await readFile(fileURLToPath(module)) });
    return core;
  };
  const [usual] = cards.find((one) => one.key === card.key)?.transports ?? [];
  const head = `protocol ${card.key}\n${transport === usual ? '' : `transport ${transport}\n`}`;

  test(`the module ${key} has its protocol over its transport`, async () => {
    const { Core, NodeHost } = await load();
    const { protocol, transport: carrier, module: made } = new Core(`${head}nodes a b\n`, '1', false).setup();
    assert.deepEqual(
      [{ key: protocol.key, title: protocol.title, summary: protocol.summary, live: card.live }, carrier, made],
      [card, transport, key],
    );
    new NodeHost(key).free();
  });

  test(`the module ${key} knows the names of all protocols and transports`, async () => {
    const { Core } = await load();
    for (const known of keys) {
      const { message, line, column, nearest } = thrownBy(
        () => new Core(`protocol ${known}x\nnodes a b\n`, '1', false),
      );
      assert.match(message, new RegExp(`^There is no protocol “${known}x”: expected ${keys.join('( or |, )')}\\.`));
      assert.deepEqual([line, column, nearest], [1, 10, known]);
    }
    const { message, line, column, nearest } = thrownBy(
      () => new Core(`protocol ${card.key}\ntransport ${transport}x\nnodes a b\n`, '1', false),
    );
    assert.match(message, new RegExp(`^There is no transport “${transport}x”: expected `));
    assert.deepEqual([line, column, nearest], [2, 11, transport]);
  });

  test(`a script of ${key} is read by its module`, async () => {
    const overTransport = async (script, word) => (await openLab(script, { transport: word })).setup.script;
    assert.equal(coreOf(head), key);
    for (const script of [
      `${head}nodes a`,
      `\ufefftitle protocol x\r\n\t protocol \t${card.key}  # another\r\n transport ${transport}\r\nnodes a`,
    ]) {
      assert.equal(coreOf(script), key);
      assert.equal(coreOf(await overTransport(script, transport)), key);
    }
    assert.equal(
      await overTransport(`protocol ${card.key}\nnodes a`, transport),
      `${head.replace('transport ', 'transport  ')}nodes a`,
    );
  });
}

test('Raft’s small module has no other protocol, and says so', async () => {
  const { Core, NodeHost } = await openModule('raft');
  const others = protocols.filter((one) => one.key !== 'raft');
  assert.ok(others.length > 0);
  for (const {
    key: other,
    card: { key: named },
    transport: over,
  } of others) {
    const [first] = cards.find((one) => one.key === named)?.transports ?? [];
    const [words, line] = over === first ? [named, ''] : [`${named} over ${over}`, `transport ${over}\n`];
    const thrown = thrownBy(() => new Core(`\nprotocol ${named}\n${line}nodes a b\n`, '1', false));
    assert.deepEqual(
      [thrown.message, thrown.line, thrown.column],
      [`The protocol “${words}” is not in this build, which has raft.`, 2, 10],
    );
    assert.throws(() => new NodeHost(other));
  }
});

test('an empty script opens the default one, over the transport that is asked for', async () => {
  for (const { key, transport } of protocols.filter(({ card }) => card.key === keys[0]))
    assert.equal((await openLab('', { transport })).setup.module, key);
});

test('a script with no protocol or an unknown one is parsed by the first module', () => {
  for (const script of [
    '',
    `# protocol ${keys[1]}\nnodes a b`,
    'protocol',
    'protocol nonsense',
    `protocol #${keys[1]}`,
    `title protocol ${keys[1]}`,
  ]) {
    assert.equal(coreOf(script), keys[0]);
  }
});

test('a script with an unsupported transport is parsed by a module of its protocol', () => {
  for (const key of keys) assert.equal(coreOf(`protocol ${key}\ntransport nonsense`), key);
  for (const { key, transport } of protocols.filter(({ card }) => card.key === keys[0]))
    assert.equal(coreOf('', transport), key);
});

test('names are Unicode-normalized', async () => {
  const [first] = protocols;
  assert.ok(first);
  const { Core, initSync } = await first.glue();
  initSync({ module: await readFile(fileURLToPath(first.module)) });
  const [whole, inParts] = ['Aïcha'.normalize('NFC'), 'Aïcha'.normalize('NFD')];
  assert.notEqual(whole, inParts);
  const core = new Core(`protocol ${first.card.key}\nnodes ${inParts} b\n`, '1', false);
  core.run(1e4, 50);
  assert.equal(core.frame(undefined).rows[0].name, whole);
  core.enqueue(`crash ${inParts}`, undefined);
  core.run(0, 0);
  assert.equal(core.frame(undefined).rows[0].status, 'crashed');
});
