// The kinds of clusters that walks have reached, each with the shortest walk to it. Most walks continue from a rare kind,
// so a bug that needs three unlikely events does not need them in one walk.
//
// A kind says for each field whether a node is behind another, level with it, ahead or in conflict. It ignores absolute
// numbers, of which there is no end. A coarse corpus looks at what the properties see, and gets deep quickly. A fine one
// looks at whole states, and also tells apart words such as roles, and the nodes that owe an answer.

import { Snapshot } from './snapshot.js';

/** @typedef {import('./world.js').World} World */
/** @typedef {import('./world.js').Node} Node */
/** @typedef {{snapshot: Snapshot, node: Node, visits: number}} Entry */
/** @typedef {{version: number, sizes: number[], texts: string[], words: number}} Outline */

/** A longer walk is not continued: it would shrink slowly. */
const STEPS_PER_NODE_MAX = 25;
/** A snapshot costs as much as several steps, so only a walk of at most this share of its length replaces it. */
const SHORTER = 0.85;
/** The rarest and shortest of this many random entries is continued. */
const CANDIDATES = [2, 4, 8];
/** Not a node's name, and not a value of a request. */
const WORD = /^[a-z_-]{3,24}$/i;

/** @param {number} hash @param {number} value */
function mix(hash, value) {
  const mixed = Math.imul(hash ^ value, 0x2c1b3c6d);
  return mixed ^ (mixed >>> 15);
}

/** A number for each word, and 0 for other texts. @type {Map<string, number>} */
const wordNumbers = new Map();
const WORDS_MAX = 4096;

/** @param {string} text */
function wordNumber(text) {
  let number = wordNumbers.get(text);
  if (number === undefined) {
    number = WORD.test(text) && wordNumbers.size < WORDS_MAX ? wordNumbers.size + 1 : 0;
    if (wordNumbers.size < WORDS_MAX && text.length < 64) wordNumbers.set(text, number);
  }
  return number;
}

export class Corpus {
  /** @type {Entry[]} */
  entries = [];
  /** @type {Map<number, Entry>} */
  byKind = new Map();
  /** The last one of each node. @type {Outline[]} */
  outlines = [];
  bytes = 0;
  /** With those that it has forgotten. */
  kinds = 0;

  /** @param {World} world @param {boolean} isFine */
  constructor(world, isFine) {
    this.world = world;
    this.isFine = isFine;
  }

  clear() {
    this.entries = [];
    this.byKind.clear();
    this.bytes = 0;
  }

  /** Records the world's present state, as seen from this node. @param {Node} node */
  offer(node) {
    const { world } = this;
    if (node.state === undefined || world.steps.length > STEPS_PER_NODE_MAX * world.nodes.length) return;
    const kind = this.kindAt(node);
    const known = this.byKind.get(kind);
    if (!known) {
      const entry = { snapshot: new Snapshot(world), node, visits: 1 };
      this.entries.push(entry);
      this.byKind.set(kind, entry);
      this.bytes += entry.snapshot.bytes;
      this.kinds++;
      return;
    }
    known.visits++;
    if (world.steps.length < SHORTER * known.snapshot.steps.length) {
      known.snapshot = new Snapshot(world);
      known.node = node;
    }
  }

  /** @param {import('./rng.js').Rng} rng @returns {Entry | undefined} */
  draw(rng) {
    const cost = (/** @type {Entry} */ entry) => entry.visits * (entry.snapshot.steps.length + 1);
    if (this.entries.length === 0) return undefined;
    let best = rng.pick(this.entries);
    for (let count = rng.pick(CANDIDATES); count > 1; count--) {
      const other = rng.pick(this.entries);
      if (cost(other) < cost(best)) best = other;
    }
    best.visits++;
    return best;
  }

  /** A sum over the nodes, so that their names do not matter. @param {Node} node */
  kindAt(node) {
    const { nodes } = this.world;
    const own = this.outline(node);
    let kind = own.words;
    for (let index = 0; index < nodes.length; index++) {
      if (nodes[index] === node || nodes[index].state === undefined) continue;
      const { sizes, texts, words } = this.outline(nodes[index]);
      let hash = words + 1;
      for (let field = Math.min(sizes.length, own.sizes.length) - 1; field >= 0; field--) {
        const mine = own.texts[field];
        const theirs = texts[field];
        const agree = mine === theirs || mine.startsWith(theirs) || theirs.startsWith(mine);
        hash =
          (hash * 7 + (own.sizes[field] < sizes[field] ? 0 : own.sizes[field] > sizes[field] ? 2 : 4) + +agree) | 0;
      }
      kind = (kind + mix(hash, 1)) | 0;
    }
    return kind;
  }

  /** The size of each field, and a text that begins with that of an earlier value. @param {Node} node */
  outline(node) {
    const known = this.outlines[node.index];
    if (known?.version === node.version) return known;
    const { world, isFine } = this;
    const watched = isFine ? undefined : world.watch(node);
    const fields = Object.values(
      typeof watched === 'object' && watched !== null ? watched : world.prelude.view(node.state),
    );
    const sizes = [];
    const texts = [];
    let words = isFine && node.owed > 0 ? 1 : 0;
    for (let index = 0; index < fields.length; index++) {
      const value = fields[index];
      if (typeof value === 'number') {
        sizes.push(value);
        texts.push('');
      } else if (typeof value === 'object' && value !== null) {
        const size = Array.isArray(value) ? value.length : Object.keys(value).length;
        sizes.push(size);
        texts.push(size > 0 ? world.stringify(value).slice(0, -1) : '');
      } else {
        const text = String(value);
        sizes.push(value ? 1 : 0);
        texts.push(text);
        if (isFine) words = mix(words, wordNumber(text) + index);
      }
    }
    this.outlines[node.index] = { version: node.version, sizes, texts, words };
    return this.outlines[node.index];
  }
}
