// Writes pkg/stories: for each story of the library, its script and its finished cards. With those an embed needs only
// the viewer. They come from the built cores and from the element's own code, so they are the cards that the lab shows.

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT, announced, must } from '../shell.mjs';
import { LIST as MODULE_LIST, PKG, WWW, filesUnder, isUpToDate } from './files.mjs';
import { LIST } from './scenarios.mjs';

export const STORIES = path.join(PKG, 'stories');
const WRITER = path.join(ROOT, 'xtask', 'build', 'story-writer.mjs');

/** @param {string} id - of a scenario */
export const storyFileOf = (id) => path.join(STORIES, `${id}.json`);

/** Brings the files up to date. */
export async function buildStoryFiles() {
  const done = path.join(PKG, '.stories-written');
  if (isUpToDate([done, STORIES], [MODULE_LIST, LIST, WRITER, ...filesUnder(path.join(WWW, 'lab'))])) return;
  rmSync(done, { force: true });
  rmSync(STORIES, { recursive: true, force: true });
  mkdirSync(STORIES);
  // In a process of its own, because it replaces `fetch`, and under `npm start` this one serves the page.
  await announced('Writing the cards of the stories', () =>
    must('Writing the cards of the stories', process.execPath, [WRITER, LIST, STORIES], { mode: 'quiet' }),
  );
  writeFileSync(done, '');
}
