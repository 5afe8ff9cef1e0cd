// Writing a story: `consensus-lab serve` follows its file, and the page's editor keeps the place too.

import { PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { ask, drop, openEditor, press, reload, textOf, textsOf, until, write } from '../../support/browser/lab.mjs';
import { answer, slidesOf, untilCards } from '../../support/browser/slides.mjs';
import { EXAMPLE } from '../../support/example-lesson.mjs';
import { poll } from '../../support/poll.mjs';
import { withServed, withServedScript } from '../../support/served.mjs';

const LAPTOP = { width: 1366, height: 768 };

const story = (headline, { crashAt = '4s', when = 'crash kiwi' } = {}) => `title A short story
protocol watercraft
nodes kiwi lime plum
at ${crashAt} crash kiwi
run 20s
table The group forms
when host everyone is kiwi
table ${headline}
when ${when}
table A new host
when role lime is host
`;

const selected = (page) => textOf(page, '.moment[aria-current] h3');
const warning = (page) => page.$eval('#warning', ({ hidden, textContent }) => (hidden ? '' : textContent));
const runsOf = (page) => page.$$eval('consensus-lab', (all) => all.length);

async function visit(open, url) {
  const page = await open('/tests/data/pages/blank.html', LAPTOP);
  await page.goto(url);
  return page;
}

/** The page polls its server, and would log an error once that has stopped. */
const leave = (page) => page.goto('about:blank');

async function toSecondTable(page, headline) {
  await until(page, ({ shadowRoot }) => shadowRoot.querySelectorAll('.moment table').length === 3);
  await press(page, '.moment:nth-child(2) .moment-head');
  await poll(() => selected(page)).equal(headline);
}

eachBrowser.main('a served story follows each save, and an error leaves the last run', async ({ open }) => {
  await withServedScript(story('First draft'), async (url, save) => {
    const page = await visit(open, url);
    await poll(() => selected(page)).equal('The group forms');
    await toSecondTable(page, 'First draft');

    save(story('Second draft', { crashAt: '9s' }));
    await poll(() => selected(page)).equal('Second draft');
    await poll(() => runsOf(page)).equal(1);

    save(story('Third draft', { when: 'crash plum' }));
    await poll(() => warning(page)).match(/cannot be run\. Line 9\b/);
    await poll(() => selected(page)).equal('Second draft');

    save(story('Third draft', { crashAt: '9' }));
    await poll(() => warning(page)).match(/cannot be run\. .*needs a unit/);

    save(story('Fourth draft'));
    await poll(() => selected(page)).equal('Fourth draft');
    await poll(() => warning(page)).equal('');

    await reload(page);
    save(story('Fifth draft'));
    await poll(() => selected(page)).equal('Fifth draft');

    // The place stays at the fork, however far the user's branch has run.
    await ask(page, async (element) => {
      await element.act('crash plum');
      await element.seek('100%');
    });
    save(story('Sixth draft'));
    await poll(() => selected(page)).equal('Sixth draft');
    await poll(() => runsOf(page)).equal(2);
    await leave(page);
  });
});

eachBrowser('a served story that begins with an error opens once that is fixed', async ({ open }) => {
  await withServedScript(story('First draft').replace('run 20s', 'rnu 20s'), async (url, save) => {
    const page = await visit(open, url);
    await page.waitForSelector('#diagnostic:not([hidden])');
    save(story('Second draft'));
    await toSecondTable(page, 'Second draft');
    await page.waitForSelector('#diagnostic[hidden]');
    await leave(page);
  });
});

eachBrowser('the editor keeps the place in a story, and the run if a table never comes', async ({ open }) => {
  const page = await open(`${PAGE}#watercraft/story-group`, LAPTOP);
  await drop(page, story('First draft'));
  await until(page, ({ lab }) => lab?.setup.title === 'A short story');
  await toSecondTable(page, 'First draft');
  await openEditor(page);
  await write(page, story('Second draft', { crashAt: '9s' }));
  await page.click('#run');
  await poll(() => selected(page)).equal('Second draft');

  await write(page, story('Third draft', { when: 'crash plum' }));
  await page.click('#run');
  await poll(() => page.$eval('#diagnostic', ({ hidden, textContent }) => !hidden && textContent)).match(/^Line 9\b/);
  await poll(() => selected(page)).equal('Second draft');

  const broken = `${story('Fourth draft').trimEnd()}\nwithout take_over\ntable Broken\nwhen crash plum`;
  await write(page, broken);
  await page.click('#run');
  await poll(() => page.$eval('#diagnostic', ({ hidden, textContent }) => !hidden && textContent)).match(
    new RegExp(`^Line ${broken.split('\n').length}\\b`),
  );
});

eachBrowser.main('a served lesson follows each save, and keeps its card', async ({ open }) => {
  await withServedScript(EXAMPLE, async (url, save) => {
    const page = await visit(open, url);
    await untilCards(page, 1);
    await answer(page, 'Both');
    await untilCards(page, 2);
    const cards = async () => (await slidesOf(page))?.cards;

    save(EXAMPLE.replace('Term 1 has two leaders', 'Both have won'));
    await poll(cards).deepEqual(['Two nodes ask for votes', 'Both have won']);

    save(EXAMPLE.replace('animate', 'animated'));
    await poll(() => warning(page)).match(/cannot be run\. Line \d+\b.*animated/);
    await poll(cards).deepEqual(['Two nodes ask for votes', 'Both have won']);

    save(EXAMPLE.replace('Aïcha is 1', 'Aïcha is 2'));
    await poll(() => warning(page)).match(/cannot be run\. Line \d+: The claim “term Michel Aïcha is 2” is false/);
    await page.goto('about:blank');
    await page.goto(url);
    await poll(() => page.$eval('#diagnostic', (one) => one.textContent)).match(/The claim .* is false/);
    await leave(page);
  });
});

/** Presses *Copy link*, and returns what it copied. */
async function copiedLink(page) {
  await page.evaluate(() => {
    const writeText = async (copied) => Object.assign(window, { copied });
    Object.defineProperty(navigator, 'clipboard', { value: { writeText } });
  });
  await page.locator('#share-more').click();
  await page.locator('#share-menu:popover-open #share').click();
  return poll(() => page.evaluate(() => window.copied)).ok();
}

eachBrowser('a link to a served lesson shows its table after the file has changed', async ({ open }) => {
  await withServedScript(EXAMPLE, async (url, save) => {
    const page = await visit(open, url);
    await untilCards(page, 1);
    await answer(page, 'Both');
    await untilCards(page, 2);
    const link = await copiedLink(page);
    await poll(() => page.url()).equal(link);
    await reload(page);
    await untilCards(page, 2);
    await leave(page);

    save(EXAMPLE.replace('Term 1 has two leaders', 'Both have won'));
    const reader = await page.browser().createBrowserContext();
    const other = await reader.newPage();
    await other.goto(link);
    await poll(() => selected(other)).equal('Term 1 has two leaders');
    await reader.close();
  });
});

eachBrowser(
  'a link to the run of a served plug-in opens after the server has started again',
  async ({ open }) => {
    const shownBy = async (page) => {
      await until(page, ({ lab, shadowRoot }) => lab && shadowRoot.querySelector('.moment[aria-current] table'));
      return [await ask(page, ({ frame }) => frame), await textsOf(page, '.moment[aria-current] table')];
    };
    let link;
    let authors;
    await withServed('clerks', undefined, async (url) => {
      const page = await visit(open, url);
      authors = await shownBy(page);
      link = new URL(await copiedLink(page));
      await leave(page);
    });
    await withServed('clerks', undefined, async (url) => {
      link.port = new URL(url).port;
      const reader = await visit(open, link.href);
      await poll(() => shownBy(reader)).deepEqual(authors);
    });
  },
  { allowed: [/404/] },
);
