// The packaged element keeps the attributes, properties, methods, events, slots, parts and custom properties of every
// release, as tests/released/*/element.json lists them.
//
// Needs: element, raft, checker

import assert from 'node:assert/strict';
import { SAMPLE_SCRIPTS } from '../../../xtask/release/cores.mjs';
import { releases } from '../../../xtask/release/releases.mjs';
import { assertOnlyExceptions, missing } from '../../compat/exceptions.mjs';
import { eachBrowser } from '../../support/browser/harness.mjs';

/** @typedef {import('puppeteer-core').Page} Page */
/** Untyped, because the test probes which members exist. @typedef {any} Element */

const RELEASES = releases().map((release) => ({ release, names: release.json('element.json') }));
const HOLDS = 'protocol raft\nnodes a b c\nrun 10s\nexpect role some is leader\nverdict holds\n';

/**
 * A page with the packaged element and two helpers, `mount(attributes, script)` and `when(condition)`.
 * @param {import('../../support/browser/harness.mjs').Scene['open']} open
 */
async function hostPage(open) {
  const page = await open('/tests/data/pages/blank.html');
  await page.evaluate(async (file) => {
    await import(file);
    const mount = (/** @type {Record<string, string>} */ attributes, /** @type {string} */ script) => {
      /** @type {Element} */
      const element = document.createElement('consensus-lab');
      for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
      if (script) element.script = script;
      document.body.replaceChildren(element);
      return element;
    };
    const when = async (/** @type {() => unknown} */ isSo) => {
      while (!isSo()) await new Promise(requestAnimationFrame);
    };
    Object.assign(window, { mount, when });
  }, '/pkg/element.js');
  return page;
}

/**
 * Uses an element in every way that makes it send an event or set an attribute on itself, and reports what it saw.
 * @param {Page} page
 * @param {string[]} eventNames
 * @param {string[]} propertyNames
 */
function exercise(page, eventNames, propertyNames) {
  return page.evaluate(
    async (script, eventNames, propertyNames) => {
      const { mount, when } = /** @type {any} */ (window);
      /** @type {Record<string, string[]>} */
      const events = {};
      for (const name of eventNames)
        document.addEventListener(name, (/** @type {any} */ event) => (events[name] = Object.keys(event.detail)));
      const [reflected, parts, slots] = [new Set(), new Set(), new Set()];
      const element = mount({ controls: 'full', frame: '0' }, script);
      const look = async () => {
        for (let frames = 0; frames < 3; frames += 1) await new Promise(requestAnimationFrame);
        for (const name of element.getAttributeNames()) reflected.add(name);
        for (const one of element.shadowRoot.querySelectorAll('[part]')) for (const part of one.part) parts.add(part);
        for (const slot of element.shadowRoot.querySelectorAll('slot')) slots.add(slot.name);
      };
      await look();
      await element.ready;
      element.setAttribute('speed', 'top');
      await element.play();
      await when(() => events['lab-ended']);
      await element.pause();
      await element.seek({ marker: 'failure' });
      await look();
      const typeOf = (/** @type {unknown} */ value) => (value instanceof Promise ? 'promise' : typeof value);
      const types = Object.fromEntries(propertyNames.map((name) => [name, typeOf(element[name])]));
      const lab = Object.keys(element.lab);
      await element.act('rule vote_once on');
      element.setAttribute('view', 'picture');
      await when(() => element.shadowRoot.querySelector('.cluster'));
      await look();
      element.script = 'protocol raft\nnoeds a';
      await when(() => events['lab-error']);
      await look();
      return { events, types, lab, reflected: [...reflected], parts: [...parts], slots: [...slots] };
    },
    SAMPLE_SCRIPTS.raft,
    eventNames,
    propertyNames,
  );
}

/** The keys of `lab-open`, which a rule's card sends when it is asked to show a failure. @param {Page} page */
function openEvent(page) {
  return page.evaluate(async (script) => {
    const { mount, when } = /** @type {any} */ (window);
    const element = mount({ controls: 'full' }, script);
    await element.ready;
    /** @type {string[] | undefined} */
    let keys;
    document.addEventListener('lab-open', (/** @type {any} */ event) => {
      event.preventDefault();
      keys = Object.keys(event.detail);
    });
    for (const part of ['.tools-button', '.tool-tabs [data-tool=rules]', '.panel-rules > summary']) {
      const control = element.shadowRoot.querySelector(part);
      await when(() => control.checkVisibility());
      control.click();
    }
    const button = () => element.shadowRoot.querySelector('.rule-result:not([hidden]) button:not([hidden])');
    await when(button);
    button().click();
    await when(() => keys);
    return keys ?? [];
  }, HOLDS);
}

/**
 * Each attribute that the element knows, with the values that its manifest offers.
 * @param {Page} page
 * @returns {Promise<Record<string, string>>}
 */
function attributes(page) {
  return page.evaluate(async () => {
    const manifest = await (await fetch('/pkg/custom-elements.json')).json();
    const known = manifest.modules[0].declarations[0].attributes.filter((/** @type {any} */ { name, fieldName }) => {
      /** @type {Element} */
      const element = document.createElement('consensus-lab');
      element[fieldName] = '1';
      return element.hasAttribute(name);
    });
    return Object.fromEntries(known.map((/** @type {any} */ { name, type }) => [name, type.text]));
  });
}

/** The custom properties that affect rendering. @param {Page} page @param {string[]} names */
function effectiveStyles(page, names) {
  return page.evaluate(
    async (names, scripts) => {
      const { mount, when } = /** @type {any} */ (window);
      const values = ['rgb(1, 2, 3)', '987px', 'Sentinel'];
      const drawn = ['color', 'background-color', 'box-shadow', 'border-top-left-radius', 'font-family', 'font-size'];
      const effective = new Set();
      for (const [script, at] of scripts) {
        const element = mount({ 'start-at': at }, script);
        await element.ready;
        await when(() => element.shadowRoot.querySelector('[part~=outcome]'));
        const shows = (/** @type {string} */ value) =>
          `${element.offsetHeight}px` === value ||
          [...element.shadowRoot.querySelectorAll('*')].some((one) => {
            const style = getComputedStyle(one);
            return [...drawn, 'accent-color'].some((name) => style.getPropertyValue(name).includes(value));
          });
        for (const name of names.filter((one) => !effective.has(one))) {
          for (const value of values) {
            element.style.setProperty(name, value);
            if (shows(value)) effective.add(name);
            element.style.removeProperty(name);
          }
        }
      }
      return [...effective];
    },
    names,
    [
      [SAMPLE_SCRIPTS.raft, 'first-failure'],
      [HOLDS, 'end'],
    ],
  );
}

/** The possible `typeof` results for a TypeScript type. @param {string} type */
function typesOf(type) {
  if (type.startsWith('Promise')) return ['promise'];
  const one = (/** @type {string} */ part) => (/^'/.test(part) ? 'string' : /^[A-Z]|null/.test(part) ? 'object' : part);
  return type.split(' | ').map(one);
}

eachBrowser.short('the element has every released name', async ({ open }) => {
  const all = (/** @type {(names: any) => string[]} */ of) => [...new Set(RELEASES.flatMap(({ names }) => of(names)))];
  const page = await hostPage(open);
  const seen = await exercise(
    page,
    all((names) => Object.keys(names.events)),
    all((names) => [...Object.keys(names.properties), ...names.methods]),
  );
  seen.events['lab-open'] = await openEvent(page);
  const known = await attributes(page);
  const styles = await effectiveStyles(
    page,
    all((names) => names.cssProperties),
  );
  for (const { release, names } of RELEASES) {
    const union = (/** @type {string} */ type = '') => type.split(' | ');
    assert.equal(names.tag, 'consensus-lab');
    assertOnlyExceptions(release, 'element', [
      ...Object.entries(names.attributes).flatMap(([name, type]) =>
        missing(`attribute ${name}`, union(type), union(known[name])),
      ),
      ...Object.entries(names.properties).flatMap(([name, type]) =>
        typesOf(type).includes(seen.types[name] ?? '') ? [] : [`property ${name}`],
      ),
      ...missing(
        'method',
        names.methods,
        Object.keys(seen.types).filter((name) => seen.types[name] === 'function'),
      ),
      ...Object.entries(names.events).flatMap(([name, keys]) => missing(name, keys, seen.events[name] ?? [])),
      ...missing('lab', names.lab, seen.lab),
      ...missing('reflected', names.reflected, seen.reflected),
      ...missing('slot', names.slots, seen.slots),
      ...missing('part', names.parts, seen.parts),
      ...missing('style', names.cssProperties, styles),
    ]);
  }
});

eachBrowser('--lab-min-height holds with all controls, and for the space that embed.css reserves', async ({ open }) => {
  const heights = (/** @type {Page} */ page, /** @type {boolean} */ isLoaded) =>
    page.evaluate(
      async (isLoaded, script) => {
        const found = [];
        for (const controls of isLoaded ? ['mini', 'none', 'full'] : ['mini', 'none']) {
          document.body.replaceChildren(document.createElement('consensus-lab'));
          /** @type {Element} */
          const element = document.body.firstChild;
          element.script = script;
          element.setAttribute('controls', controls);
          element.style.setProperty('--lab-min-height', '3000px');
          if (controls !== 'full') found.push(element.offsetHeight);
          if (isLoaded) await element.ready.then(() => found.push(element.offsetHeight));
        }
        return [...new Set(found)];
      },
      isLoaded,
      HOLDS,
    );
  const loaded = await heights(await hostPage(open), true);
  assert.deepEqual(loaded, [3000]);
  const page = await open('/tests/data/pages/blank.html');
  await page.addStyleTag({ url: '/pkg/embed.css' });
  const reserved = await heights(page, false);
  assert.deepEqual(reserved, [3000]);
});
