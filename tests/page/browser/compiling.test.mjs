// The page under `npm start`, while one of its modules is still compiling.
//
// Needs: page, raft, watercraft, checker, editor, step-raft

import assert from 'node:assert/strict';
import { workQueue } from '../../../xtask/build/queue.mjs';
import { Stop } from '../../../xtask/shell.mjs';
import { whileCompiling } from '../../../xtask/start/compiling.mjs';
import { LESSON_ONE, PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, leaveLesson, openEditor, until, untilHead } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

/** The harness reports the build status response as a missing file. */
const STATUS = /404: \/compiling\.json/;

/**
 * Opens the page while a module is compiling. The build lasts until the test ends it.
 * @param {import('../../support/browser/harness.mjs').Scene} scene
 * @param {string} key
 */
async function openWhileCompiling({ open, intercept, asked }, key, address = LESSON_ONE) {
  const build = { finish() {}, fail() {} };
  const compile = () =>
    new Promise((finish, reject) => Object.assign(build, { finish, fail: () => reject(new Stop('no')) }));
  intercept(whileCompiling(workQueue([key], compile, async () => {})));
  const page = await open(address);
  await untilHead(page);
  if (address === LESSON_ONE) {
    // The page asks for the status again only after it has shown the previous answer.
    const requests = () => asked.filter((file) => file === '/compiling.json').length;
    const before = requests();
    await poll(requests).satisfies((count) => assert.ok(count >= before + 2));
    const notice = await page.$('#compiling');
    assert.equal(notice, null);
  }
  return { page, build };
}

/** @param {import('puppeteer-core').Page} page */
const noticeOf = (page) => page.$eval('#compiling', (notice) => notice.textContent);

eachBrowser.short(
  'a protocol that is still compiling is announced, and opens when it is built',
  async (scene) => {
    const { page, build } = await openWhileCompiling(scene, 'watercraft');
    await page.evaluate(() => location.assign('#live'));
    await poll(() => noticeOf(page)).match(/“watercraft” is still compiling/);
    // The wait must not count towards the timeout of the download, so that has not started.
    assert.equal(scene.asked.filter((file) => file.includes('/watercraft/')).length, 1);
    build.finish();
    await until(page, (element) => element.lab?.setup.protocol.key === 'watercraft');
    await page.waitForSelector('#compiling', { hidden: true });
  },
  { allowed: [STATUS] },
);

eachBrowser(
  'the home screen is simulated until its real-time module is built',
  async (scene) => {
    const { page, build } = await openWhileCompiling(scene, 'step-raft', PAGE);
    await poll(() => page.$eval('#home-lead', (lead) => lead.textContent)).match(/simulated until/);
    await page.waitForSelector('#compiling');
    build.finish();
    await until(page, (element) => element.lab?.realTime?.isRunning);
  },
  { allowed: [STATUS] },
);

eachBrowser(
  'the checker answers a question that was asked while it compiled',
  async (scene) => {
    const { page, build } = await openWhileCompiling(scene, 'checker');
    const known = ask(page, async () => {
      const { startSearch } = await import(/** @type {string} */ ('/www/lab/engine/checker.js'));
      const asked = { protocol: 'raft', off: ['vote_once'] };
      return new Promise((hear, fail) => startSearch('search', asked, { hear, fail }));
    });
    await poll(() => noticeOf(page)).match(/The checker is still compiling/);
    build.finish();
    const answer = await known;
    assert.ok('isOver' in answer);
  },
  { allowed: [STATUS] },
);

eachBrowser(
  'a module that fails to compile is reported',
  async (scene) => {
    const { page, build } = await openWhileCompiling(scene, 'editor');
    await leaveLesson(page);
    await openEditor(page);
    await poll(() => noticeOf(page)).match(/still compiling/);
    build.fail();
    await poll(() => noticeOf(page)).match(/could not be built/);
  },
  // Firefox reports the error page as a module of the wrong type.
  { allowed: [STATUS, /500/, /editor\/core\.js” was blocked because of a disallowed MIME type/] },
);
