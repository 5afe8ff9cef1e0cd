// A user's own network in the page: frames from a file, from `serve` and from a script, and a wrapped class.
//
// Needs: program

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { commandLine } from '../../../xtask/build/index.mjs';
import { pressInFigure } from '../../support/browser/figure.mjs';
import { PAGE, assertAccessible, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drawn, drop, openExports, press, reload, textOf, textsOf, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';
import { withServedScript } from '../../support/served.mjs';

const read = (file) => readFileSync(new URL(file, import.meta.url), 'utf8');
const FRAMES = read('../../data/own/frames.json');
const CHAPTER = read('../../../docs/handbook/own-network.md');
const blockOf = (language) => CHAPTER.split(`\`\`\`${language}\n`)[1].split('```')[0];
const ADAPTER = blockOf('js').replace("import { Peer } from './peer.js';", () => read('../../data/own/peer.js'));
const BLANK = '/tests/data/pages/blank.html';
const LAPTOP = { width: 1366, height: 768 };
const LAST = 'The network heals, but two hosts remain';

const selected = (page) => textOf(page, '.moment[aria-current] h3');
const line = (n) => `${JSON.stringify({ time: 1000 * n, nodes: { a: { n } } })}\n`;

async function withElement(open, html) {
  const page = await open(BLANK, LAPTOP);
  await page.evaluate(async (markup) => {
    document.body.setHTMLUnsafe(markup);
    await import('/pkg/element.js');
  }, html);
  return page;
}

eachBrowser.short('dropped frames open on their red card, and a link has the same cards', async ({ open }) => {
  const page = await open(PAGE, LAPTOP);
  await drop(page, FRAMES);
  await poll(() => textsOf(page, '.moment.is-failing[aria-current] h3')).deepEqual([LAST]);
  await poll(() => textsOf(page, '.moment.is-failing td.failed')).deepEqual(['Bob (violation)', 'Cy (violation)']);
  await poll(() => textsOf(page, '.request-line')).deepEqual([]);
  await assertAccessible(page);
  const { cards } = await ask(page, (element) => element.cards());
  const lines = (card) => card.connections.map(({ a, b, look }) => `${a}-${b} ${look}`).join();
  assert.deepEqual(
    cards.map(({ when }) => when),
    ['0.00 s', '3.50 s', '7.00 s', '10.50 s', '14.00 s', '16.50 s'],
  );
  assert.deepEqual(cards.slice(0, 3).map(lines), ['1-0 open,2-0 open', '1-0 lost,2-0 lost', '2-1 open']);
  assert.deepEqual(
    cards.map(({ sides }) => sides.length),
    [1, 1, 1, 2, 2, 1],
  );
  assert.deepEqual(
    cards[2].arrows.map(({ label }) => label),
    ['ping'],
  );
  const other = await open(PAGE + new URL(await ask(page, (element) => element.toURL())).hash, LAPTOP);
  await poll(() => selected(other)).equal(LAST);
  const linked = await ask(other, (element) => element.cards());
  assert.deepEqual(linked.cards, cards);
  await ask(other, (element) => element.addFrames({ text: 'Later' }));
  await poll(() => ask(other, ({ status }) => status.frames)).equal(cards.length + 1);
});

eachBrowser.main('a page adds frames as they happen, and a reader who has gone back stays there', async ({ open }) => {
  const page = await withElement(open, '<consensus-lab></consensus-lab>');
  await ask(page, async (element) => {
    const frame = { nodes: { a: { n: 0 } } };
    for (frame.nodes.a.n = 1; frame.nodes.a.n <= 3; frame.nodes.a.n++) element.addFrames(frame);
    await element.addFrames([{ nodes: { b: { role: 'leader' } } }]);
  });
  await poll(() => selected(page)).equal('b joins');
  await poll(() => textOf(page, '.moment[aria-current] table')).match(/Role.*leader/);
  const refusal = await ask(page, (element) => element.addFrames([{}, { txt: 'x' }]).catch(({ message }) => message));
  assert.match(refusal, /Did you mean “text”/);
  await ask(page, async (element) => {
    await element.seek(2);
    await element.addFrames({ text: 'It fails', failed: true });
  });
  await until(page, (element) => element.hasAttribute('failed') && element.status.frames === 5);
  await poll(() => selected(page)).equal('a sets N to 2');
});

eachBrowser('every card of a long run can be reached', async ({ open }) => {
  const page = await withElement(open, '<consensus-lab></consensus-lab>');
  await ask(page, (element) =>
    element.addFrames(Array.from({ length: 120_000 }, (_, n) => ({ nodes: { a: { n: n + 1 } } }))),
  );
  await poll(() => selected(page)).equal('a sets N to 120000');
  // At this card, the strip takes other tables.
  await ask(page, (element) => element.seek(60_249));
  for (const n of [60_249, 60_250, 60_251, 60_252]) {
    await poll(() => textOf(page, '.moment[aria-current] .moment-number')).equal(String(n));
    await poll(() => selected(page)).equal(`a sets N to ${n}`);
    await drawn(page);
    await press(page, '.forward');
  }
});

eachBrowser.main('serve follows frames that grow, are cut off for a while, or start again', async ({ open }) => {
  await withServedScript(line(1), async (url, save) => {
    const page = await open(BLANK, LAPTOP);
    const warning = () => page.$eval('#warning', ({ hidden, textContent }) => (hidden ? '' : textContent));
    await page.goto(url);
    await poll(() => selected(page)).equal('a starts');
    await poll(() => textOf(page, '.title')).equal('story.txt');
    await ask(page, (element) => element.toggleAttribute('data-first'));
    save(line(1) + line(2) + line(3).slice(0, 20));
    await poll(() => selected(page)).equal('a sets N to 2');
    await poll(warning).match(/Line 3: This line is cut off/);
    save(line(1) + line(2) + line(3));
    await poll(() => selected(page)).equal('a sets N to 3');
    await poll(warning).equal('');
    await until(page, (element) => element.hasAttribute('data-first'));
    save('{"text": "Again"}\n');
    await poll(() => selected(page)).equal('Again');
    await page.goto('about:blank');
  });
});

eachBrowser('a link to followed frames grows with their file, and outlasts another run in it', async ({ open }) => {
  const lines = (count) => Array.from({ length: count }, (_, index) => line(index + 1)).join('');
  const untilFrames = (page, count) => poll(() => ask(page, ({ status }) => status.frames)).equal(count);
  await withServedScript(lines(2), async (url, save) => {
    const [author, reader] = [await open(BLANK, LAPTOP), await open(BLANK, LAPTOP)];
    await author.goto(url);
    await untilFrames(author, 2);
    save(`${lines(2)}{"nodes": {"a": {"new": 1}}}\n`);
    await untilFrames(author, 3);
    const [first, withColumn] = [await selected(author), await ask(author, (element) => element.toURL())];
    await poll(() => author.url()).match(/#v/);
    await reload(author);
    await untilFrames(author, 3);
    save(`${lines(2)}{"nodes": {"a": {"new": 1}}}\n${line(4)}`);
    await untilFrames(author, 4);
    await reader.goto(withColumn);
    await untilFrames(reader, 4);
    await poll(() => selected(reader)).equal(first);
    await poll(() => textsOf(reader, '.title, .notice')).deepEqual(['story.txt']);

    await reader.goto('about:blank');
    save('{"text": "Again"}\n');
    await poll(() => selected(author)).equal('Again');
    const staysLinked = async (page) => {
      await poll(() => page.$eval('#warning:not([hidden])', (part) => part.textContent)).match(/file has changed/);
      await poll(() => selected(page)).equal(first);
    };
    await reader.goto(withColumn);
    await staysLinked(reader);
    await reload(reader);
    await staysLinked(reader);
    await author.goto(withColumn);
    save('{"text": "Once more"}\n');
    await staysLinked(author);
    for (const page of [author, reader]) await page.goto('about:blank');
  });
});

eachBrowser('followed frames after a comment grow in place, also in a link, which lacks it', async ({ open }) => {
  const start = `// SECRET 🔑\n${line(1)}`;
  await withServedScript(start, async (url, save) => {
    const [author, reader] = [await open(BLANK, LAPTOP), await open(BLANK, LAPTOP)];
    await author.goto(url);
    await poll(() => selected(author)).equal('a starts');
    const link = await ask(author, (element) => element.toURL());
    await reader.goto(link);
    for (const page of [author, reader]) {
      await page.bringToFront();
      await poll(() => selected(page)).equal('a starts');
      await ask(page, (element) => element.toggleAttribute('data-first'));
    }
    save(start + line(2));
    for (const page of [author, reader]) {
      await page.bringToFront();
      await poll(() => ask(page, ({ status }) => status.frames)).equal(2);
      const seen = await ask(page, ({ dataset, script }) => ['first' in dataset, script.includes('SECRET')]);
      const hasWarning = await page.$eval('#warning', ({ hidden }) => !hidden);
      assert.deepEqual([...seen, hasWarning], [true, false, false]);
      await page.goto('about:blank');
    }
  });
});

eachBrowser('an exported figure does not show the secret address of a served file', async ({ open }) => {
  await withServedScript(line(1), async (url) => {
    const page = await open(BLANK, LAPTOP);
    await page.goto(url);
    await poll(() => selected(page)).equal('a starts');
    await page.evaluate(() => {
      URL.createObjectURL = (blob) => void blob.text().then((exported) => Object.assign(window, { exported }));
      HTMLAnchorElement.prototype.click = () => {};
    });
    await openExports(page);
    await page.locator('#share-menu button::-p-text("SVG")').click();
    const figure = await poll(() => page.evaluate(() => window.exported)).ok();
    assert.ok(figure.includes('a starts') && !figure.includes('/own/'), figure);
    await page.goto('about:blank');
  });
});

eachBrowser('frames that are too long for a link are exported and embedded without one', async ({ open }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`, LAPTOP);
  await drop(page, line(1) + ' '.repeat(2_000_000) + line(2));
  await poll(() => textsOf(page, '.moment h3')).deepEqual(['a starts', 'a sets N to 2']);
  await page.evaluate(() => {
    const keep = (text) => void Object.assign(window, { exported: text });
    Object.defineProperty(navigator, 'clipboard', { value: { writeText: keep } });
    URL.createObjectURL = (blob) => void blob.text().then(keep);
    HTMLAnchorElement.prototype.click = () => {};
  });
  for (const [label, start] of [
    ['Markdown', '**dropped'],
    ['Slides (HTML)', '<!doctype'],
  ]) {
    await openExports(page);
    await page.locator(`#share-menu button::-p-text("${label}")`).click();
    await poll(() => page.evaluate(() => window.exported)).satisfies((text) =>
      assert.ok(text?.startsWith(start) && text.includes('a sets N to 2') && !text.includes(PAGE), label),
    );
  }
  await page.locator('#share-more').click();
  await page.locator('#share-menu ::-p-text(Embed)').click();
  await poll(() => page.$eval('.embed textarea[readonly]', ({ value }) => value.includes('"n":2'))).ok();
});

eachBrowser('the element takes frames as its src, and a built figure of them can be tried', async ({ open }) => {
  const page = await withElement(open, '<consensus-lab src="/tests/data/own/frames.json"></consensus-lab>');
  await poll(() => selected(page)).equal(LAST);
  const html = execFileSync(await commandLine(), ['render', '-'], { input: FRAMES, encoding: 'utf8' });
  const figure = await withElement(open, html);
  await pressInFigure(figure, '.pin:nth-of-type(3)');
  await pressInFigure(figure, '.try-it');
  await poll(() => selected(figure)).equal('Bob becomes host');
});

eachBrowser.main('the chapter’s class runs in workers, with a crown, lines and a text for Now', async ({ open }) => {
  const page = await withElement(open, '<consensus-lab controls="full" autoplay></consensus-lab>');
  const start = (js, script) =>
    ask(page, (element, given) => void Object.assign(element, given), { pluginCode: { js }, script });
  await start(ADAPTER, 'protocol hosts\nnodes Ann Bob Cy\n');
  await poll(() => textOf(page, '.live-card h3')).equal('Ann is host');
  await poll(() => textsOf(page, '.request-line')).deepEqual([]);
  await start(ADAPTER, blockOf('text'));
  await until(page, (element) => element.lab?.setup.cast.length === 4 && element.lab.engine === 'workers');
  const { cards } = await ask(page, (element) => element.cards());
  assert.deepEqual([cards.at(-1).badge.kind, cards.at(-1).headline], ['violation', 'Two hosts remain']);
  const { rows, connections } = cards.find(({ headline }) => headline === 'Bob becomes host');
  assert.equal(rows[1].cells[0].tone, 'leader');
  assert.ok(connections.length > 0);
  await poll(() => ask(page, ({ status }) => status.notices)).deepEqual([]);
});
