import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keep, setAttribute } from '../../../www/viewer/dom.js';

/** A minimal fake element. */
function element() {
  /** @type {Map<string, string>} */
  const attributes = new Map();
  return {
    attributes,
    /** @param {string} name */ hasAttribute: (name) => attributes.has(name),
    /** @param {string} name */ getAttribute: (name) => attributes.get(name) ?? null,
    /** @param {string} name */ removeAttribute: (name) => attributes.delete(name),
    /** @param {string} name @param {string} value */ setAttribute: (name, value) => attributes.set(name, value),
  };
}

test('a true attribute is empty, but a true ARIA attribute is "true"', () => {
  const made = element();
  const target = /** @type {Element} */ (/** @type {unknown} */ (made));
  setAttribute(target, 'hidden', true);
  setAttribute(target, 'aria-hidden', true);
  setAttribute(target, 'aria-expanded', 'false');
  setAttribute(target, 'title', null);
  assert.deepEqual(
    [...made.attributes],
    [
      ['hidden', ''],
      ['aria-hidden', 'true'],
      ['aria-expanded', 'false'],
    ],
  );
  setAttribute(target, 'aria-hidden', false);
  assert.equal(made.attributes.has('aria-hidden'), false);
});

/** A fake host that records insertions. @param {string[]} names - its initial children */
function host(names) {
  /** @type {any[]} */
  const children = [];
  /** @type {string[]} */
  const moves = [];
  const made = {
    children,
    moves,
    /** @param {any} child @param {any} next */
    insertBefore(child, next) {
      child.remove();
      children.splice(next ? children.indexOf(next) : children.length, 0, child);
      child.parentNode = made;
      moves.push(child.name);
    },
  };
  for (const name of names) made.insertBefore(item(name), null);
  moves.length = 0;
  return made;
}

/** @param {string} name */
function item(name) {
  /** @type {any} */
  const made = {
    name,
    shows: '',
    parentNode: null,
    get nextElementSibling() {
      return made.parentNode?.children[made.parentNode.children.indexOf(made) + 1] ?? null;
    },
    remove() {
      made.parentNode?.children.splice(made.parentNode.children.indexOf(made), 1);
      made.parentNode = null;
    },
  };
  return made;
}

test('a retained list item keeps its element and position, and is updated', () => {
  const made = host(['head']);
  const draw = (/** @type {string} */ names, shows = names) => {
    made.moves.length = 0;
    const update = (/** @type {any} */ element, /** @type {string} */ _, /** @type {number} */ index) => {
      element.shows = shows[index];
    };
    const target = /** @type {Element} */ (/** @type {unknown} */ (made));
    keep(target, [...names], (name) => name, item, update);
    return made.children.map(({ name }) => name).join(' ');
  };
  assert.equal(draw('abcd'), 'head a b c d');
  const [, a, , c] = made.children;
  assert.equal(draw('abcd', 'ABCD'), 'head a b c d');
  assert.deepEqual([made.moves, made.children[3].shows], [[], 'C']);
  assert.equal(draw('acde'), 'head a c d e');
  assert.deepEqual(made.moves, ['e'], 'a removal does not move the other items');
  assert.equal(draw('xca'), 'head x c a');
  assert.ok(made.children[2] === c && made.children[3] === a);
  c.remove();
  assert.equal(draw('xca'), 'head x c a', 'an externally removed item is recreated');
  assert.notEqual(made.children[2], c);
  assert.equal(draw(''), 'head');
});
