// What an author has written is refused at the line that is wrong. What the lab has stored opens anyway.

import assert from 'node:assert/strict';
import { PAGE, eachBrowser } from '../../support/browser/harness.mjs';
import { drop, until } from '../../support/browser/lab.mjs';
import { poll } from '../../support/poll.mjs';

const HEAD = 'protocol raft\nnodes a b c\nat 1s crash c\n';
/** Each script, with the start of its error. @type {[string, RegExp][]} */
const MISREAD = [
  [`${HEAD}run 3000`, /^Line 4, column 5: A time needs a unit/],
  [`${HEAD}run 3s\nexpect role nobody is Leader`, /^Line 5, column 23: The column role never shows “Leader”/],
  [`${HEAD}run 3s\ntable T\nwhen crashes c`, /^Line 6: “crashes c” is not a phrase/],
  [`${HEAD}run 3s\ntable T\nwhen role nobody is Leader`, /^Line 6.*never shows “Leader”/],
];

/**
 * Adds an element to the page, and returns its error, or '' once it has opened.
 * @param {import('puppeteer-core').Page} page
 * @param {string} text
 * @param {'child' | 'src' | 'property'} way - how the element gets the text
 * @returns {Promise<string>}
 */
function errorOf(page, text, way) {
  return page.evaluate(
    async (script, how) => {
      await import('/www/lab/element.js');
      const element = document.createElement('consensus-lab');
      const child = { type: 'text/consensus-lab', text: `\n${script}\n` };
      if (how === 'child') element.append(Object.assign(document.createElement('script'), child));
      else if (how === 'src') element.setAttribute('src', URL.createObjectURL(new Blob([script])));
      else element.script = script;
      document.body.replaceChildren(element);
      await element.ready.catch(() => {});
      return element.shadowRoot.querySelector('.trouble [role="alert"]')?.textContent ?? '';
    },
    text,
    way,
  );
}

eachBrowser.main('the element refuses a line that cannot mean what it says, unless it is stored', async ({ open }) => {
  const page = await open('/tests/data/pages/blank.html');
  for (const [script, error] of MISREAD) {
    for (const way of ['child', 'src', 'property']) {
      const written = await errorOf(page, script, way);
      assert.match(written, error, way);
    }
    const stored = await errorOf(page, `# origin: search\n${script}`, 'src');
    assert.equal(stored, '');
  }
  const corrected = await errorOf(page, `${HEAD}run 3s\ntable T\nwhen c crashes`, 'child');
  assert.equal(corrected, '');
});

eachBrowser('the lines of an inline text are counted from the one after its tag', async ({ open }) => {
  const page = await open('/tests/data/pages/blank.html');
  const error = await errorOf(page, '0 :invoke :read nil\n1 :ok :read 1', 'child');
  assert.match(error, /^Line 2\b/);
});

eachBrowser('an impossible action is blamed, and not the table after it', async ({ open }) => {
  const page = await open('/tests/data/pages/blank.html');
  const script = `${HEAD}at 1.1s force nolader at a\nrun 1.2s\ntable T\nwhen term a is 7`;
  const error = await errorOf(page, script, 'property');
  assert.match(error, /^Line 4\b.*“nolader”/);
});

eachBrowser('the page refuses such a line in a dropped script', async ({ open }) => {
  const page = await open(`${PAGE}#raft/r-vote-once`);
  await until(page, ({ lab }) => lab);
  for (const [script, error] of MISREAD) {
    await drop(page, script);
    await poll(() => page.$eval('#diagnostic', ({ hidden, textContent }) => (hidden ? '' : textContent))).match(error);
  }
});
