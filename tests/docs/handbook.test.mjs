// The handbook's figures, links and generated pages.
//
// Needs: program
// Tier: long

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';
import { commandLine } from '../../xtask/build/cargo.mjs';
import { brokenAnchors, chapters, renderChapter } from '../../xtask/docs/chapters.mjs';
import { commandSection } from '../../xtask/docs/command-reference.mjs';
import { figureErrors } from '../../xtask/docs/figures.mjs';
import { buildHandbook } from '../../xtask/docs/handbook.mjs';
import { withLabPage } from '../../xtask/docs/layout.mjs';
import { messageIn, referencePages, timersIn } from '../../xtask/docs/reference.mjs';
import { typeSections } from '../../xtask/docs/type-reference.mjs';

/** @param {string} words */
const withFigure = (words) => `${words}\n\n<div class="lab-embed">\n<consensus-lab label="Two">\n</consensus-lab>\n`;

const figure = (frames, inside = '') =>
  `<div class="lab-embed">\n<consensus-lab frame="3" label="Two" frames="${frames}">\n${inside}</consensus-lab>\n</div>\n`;

test('a figure with several moments is reported, unless they are written tables', () => {
  const tables = '<pre>nodes a&#10;table One&#10;when at 1s&#10;table Two&#10;when at end&#10;</pre>';
  assert.deepEqual(figureErrors(figure('', tables) + figure('')), []);
  assert.deepEqual(figureErrors(figure('', tables) + figure('3,7', tables)), [
    '“Two” has several moments: write a table for each, in place of “frames”',
  ]);
});

test('a section’s searchable text has the words of its written tables, and nothing else of a figure', async () => {
  const script =
    'title T&#10;table  a &lt; b&#10;when crash a&#10;text One&#10;text two.&#10;table End&#10;when at end&#10;';
  const chapter = { file: 'a.md' };
  const markdown = `# A\n\nBefore.\n\n${figure('', `<p>leader</p><pre>${script}</pre>\n`)}\nAfter.`;
  const { sections } = await renderChapter(chapter, markdown, [chapter]);
  assert.deepEqual(sections, [{ id: 'a', heading: 'A', text: 'Before. a < b. One two. End. After.' }]);
});

test('a failing run that is shown without a red cell is reported', () => {
  const script = '<pre>nodes a&#10;verdict    broken, fixed by x&#10;</pre>';
  assert.deepEqual(figureErrors(figure('', `<td class="failed">1</td>${script}`)), []);
  assert.deepEqual(figureErrors(figure('', script)), ['“Two” fails, but none of its frames has a red cell']);
});

test('each figure names the lab’s page', () => {
  const body = withLabPage(withFigure('One.') + withFigure('Two.'), '../page/');
  assert.equal(body.match(/<consensus-lab lab-page="..\/page\/" label="Two">/g)?.length, 2);
});

test('the chapter “Your own protocol” shows all of the example’s code', () => {
  const root = new URL('../../', import.meta.url);
  const chapter = readFileSync(new URL('docs/handbook/own-protocol.md', root), 'utf8');
  const folder = new URL('examples/own-protocol/src/', root);
  for (const name of readdirSync(folder))
    assert.ok(chapter.includes(readFileSync(new URL(name, folder), 'utf8')), name);
});

const read = (file) => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');

test('a link to a missing heading is reported', async () => {
  const all = [{ file: 'a.md' }, { file: 'deep/b.md' }];
  const pages = [
    await renderChapter(all[0], "# A\n\n## A node's `id`\n\n## A\n\n[here](#a-1) [gone](#b)", all),
    await renderChapter(all[1], '# B\n\n[there](../a.md#a-nodes-id) [gone](../a.md#c)', all),
  ];
  assert.deepEqual(brokenAnchors(pages), [
    'docs/a.md: docs/a.md has no heading #b',
    'docs/deep/b.md: docs/a.md has no heading #c',
  ]);
  assert.match(pages[1].html, /href="..\/a.html#a-nodes-id"/);
});

test('a link to a scenario opens it in the lab page', async () => {
  const all = [{ file: 'deep/b.md' }];
  const { html } = await renderChapter(all[0], '[run](../../tests/scenarios/2pc/a-commit.txt)', all);
  assert.match(html, /<a href="..\/..\/page\/#2pc\/a-commit">run<\/a>/);
});

test('every page in docs/ is in the table of contents', () => {
  const files = readdirSync(new URL('../../docs', import.meta.url), { recursive: true });
  const pages = files.filter((file) => file.endsWith('.md')).map((file) => file.replaceAll('\\', '/'));
  const listed = chapters().map(({ file }) => file);
  assert.deepEqual(['SUMMARY.md', ...listed].sort(), pages.sort());
});

test('the example of an explanation is what `run` prints', async () => {
  const [, shown] = /```text\n(.*?)```/s.exec(read('docs/explanations.md'));
  const input = read('tests/scenarios/raft/r-vote-once.txt');
  const printed = execFileSync(await commandLine(), ['run', '-'], { input, encoding: 'utf8' }).replace(/^ {8}/gm, '');
  assert.ok(printed.includes(shown), `docs/explanations.md should show:\n${printed}`);
});

test('a command’s reference has each option, from either layout of its help', () => {
  const help = `Play runs

Usage: consensus-lab play <FILE>

Arguments:
  <FILE>  A script

Options:
      --faults <PROFILE>
          The profile

          - loss:     drops messages

  -h, --help
          Print help
`;
  assert.deepEqual(commandSection('play', help).match(/^\| `.*/gm), [
    '| `<FILE>` | A script |',
    '| `--faults <PROFILE>` | The profile<br>`loss`: drops messages |',
  ]);
});

test('a type’s reference has each member with its own comment, and refuses what it cannot parse', async () => {
  const [section] = await typeSections(`export interface Options {
  /**
   * How runs
   * end.
   */
  end?: {
    /** The limit. */
    ms: number;
  };
  stop(): void;
}`);
  assert.deepEqual(section.match(/^ *- .*/gm), [
    '- `end?: { ms: number }`<br>How runs end.',
    '  - `ms: number`<br>The limit.',
    '- `stop(): void`',
  ]);
  await assert.rejects(typeSections('export interface Options { end: ? }'), /cannot read the types/);
});

test('the help lists the rarely needed commands apart', async () => {
  const help = execFileSync(await commandLine(), ['--help'], { encoding: 'utf8' });
  assert.match(help, /^Commands:\n.*^ {2}render .*^Rarely needed commands:\n.*^ {2}lint /ms);
  assert.equal(help.match(/^ {2}mdbook /gm).length, 1);
});

test('the generated reference is current', async () => {
  const pages = await referencePages();
  assert.ok(pages.has('docs/reference/raft.md'));
  for (const [file, text] of pages)
    assert.ok(read(file) === text, `${file} is out of date. Run: node xtask/main.mjs docs reference`);
});

test('the reference takes timers and messages from the source, and refuses undocumented ones', () => {
  const source = `
pub enum Timer {
    /// The timeout
    /// for a peer.
    Silent(NodeId),
    /// The tick.
    Tick,
}
pub enum Message {
    /// A vote. Boxed.
    Vote(Box<Vote>),
    Ping,
}
fn timer_word(timer: &Timer) -> String {
    Timer::Silent(peer) => format!("quiet:{peer}"),
}
    // A trial vote.
    Message::Vote(vote) if vote.is_trial => "PreVote",
    Message::Vote(_) => "Vote",
    Message::Ping => "Ping",
`;
  assert.deepEqual(timersIn(source), [
    ['`quiet:…`', 'The timeout for a peer.'],
    ['`tick`', 'The tick.'],
  ]);
  assert.deepEqual([messageIn('PreVote', source), messageIn('Vote', source)], ['A trial vote.', 'A vote.']);
  assert.throws(() => messageIn('Ping', source), /The message Ping needs a comment/);
  assert.throws(() => timersIn(source.replace('    /// The tick.\n', '')), /Timer::Tick needs a doc comment/);
});

test('the build says that it has begun, and every 15 seconds how many chapters are done', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const lines = [];
  const write = process.stdout.write.bind(process.stdout);
  t.mock.method(process.stdout, 'write', (text, ...rest) => {
    // The test runner reports through the same stream.
    if (!String(text).startsWith('· ')) return write(text, ...rest);
    if (lines.push(text) === 1) queueMicrotask(() => t.mock.timers.tick(30_000));
    return true;
  });
  // Without a command line no figure is drawn, and the build stops before it writes a file.
  await assert.rejects(buildHandbook('./no-such-program'), /invalid figures/);
  const progress = `· Building the handbook … \\d+ of ${chapters().length} chapters, .+\n`;
  assert.match(lines.join(''), new RegExp(`^· Building the handbook …\n(${progress}){2}· Building the handbook: done`));
});
