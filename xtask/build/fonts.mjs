// Subsets fonts from npm packages to the glyphs that the lab page uses, and writes them to pkg/fonts/. The page then
// looks the same whichever fonts are installed.

import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ROOT, announced } from '../shell.mjs';

const FOLDER = path.join(ROOT, 'pkg', 'fonts');
const MODULES = path.join(ROOT, 'node_modules');

/** Latin with accents, punctuation, arrows, and the symbols used in running text. */
const TEXT = [
  range(0x20, 0x7e),
  range(0xa0, 0x17f),
  '‐‑–—‘’‚“”„†•…‹›←↑→↓↔−≤≥≠≈∅∞○●◇◆▲▼▶◀■□✓✗₀₁₂₃₄₅₆₇₈₉⁰¹²³⁴⁵⁶⁷⁸⁹',
].join('');
/** Symbols that the text fonts lack. */
const SIGNS = '♛✕◑◔⇄┃│';

/** The weights that the page uses. */
const WEIGHTS = { wght: { min: 400, max: 700 } };

/**
 * @typedef {object} Font
 * @property {string} name
 * @property {string} source
 * @property {string} text
 * @property {Record<string, number | {min: number, max: number}>} [axes]
 * @property {string[]} [features] - the OpenType features to keep; by default all
 */

/** @type {Font[]} */
const FONTS = [
  { name: 'lab-sans', source: 'inter-ui/variable/InterVariable.woff2', text: TEXT, axes: { ...WEIGHTS, opsz: 14 } },
  {
    name: 'lab-serif',
    source: '@fontsource-variable/source-serif-4/files/source-serif-4-latin-wght-normal.woff2',
    text: TEXT,
    axes: WEIGHTS,
    // The page has no old-style figures, which would add 2 kB.
    features: ['ccmp', 'dnom', 'frac', 'kern', 'liga', 'locl', 'mark', 'mkmk', 'numr', 'pnum', 'tnum'],
  },
  {
    name: 'lab-signs',
    source: '@fontsource/noto-sans-symbols-2/files/noto-sans-symbols-2-symbols-400-normal.woff2',
    text: SIGNS,
  },
];

/** The licences must be distributed with the fonts. */
const LICENCES = [
  ['inter-ui/LICENSE.txt', 'LICENCE-lab-sans'],
  ['@fontsource-variable/source-serif-4/LICENSE', 'LICENCE-lab-serif'],
  ['@fontsource/noto-sans-symbols-2/LICENSE', 'LICENCE-lab-signs'],
];

/** Builds the fonts unless they are up to date. */
export async function buildFonts() {
  const made = FONTS.map(({ name }) => path.join(FOLDER, `${name}.woff2`));
  const from = [
    ...FONTS.map(({ source }) => path.join(MODULES, source)),
    path.join(ROOT, 'xtask', 'build', 'fonts.mjs'),
  ];
  if (made.every(existsSync) && Math.min(...made.map(changed)) > Math.max(...from.map(changed))) return;
  await announced('Making the fonts', async () => {
    /**
     * subset-font ships no type declarations.
     * @type {{default: (font: Buffer, text: string, options: object) => Promise<Buffer>}}
     */
    const { default: subset } = await import(/** @type {string} */ ('subset-font'));
    mkdirSync(FOLDER, { recursive: true });
    for (const [from = '', to = ''] of LICENCES) {
      writeFileSync(path.join(FOLDER, to), readFileSync(path.join(MODULES, from)));
    }
    for (const { name, source, text, axes, features } of FONTS) {
      const font = readFileSync(path.join(MODULES, source));
      const options = { targetFormat: 'woff2', keepFeatures: features, ...(axes ? { variationAxes: axes } : {}) };
      writeFileSync(path.join(FOLDER, `${name}.woff2`), await subset(font, text, options));
    }
  });
}

/** @param {number} first @param {number} last */
function range(first, last) {
  return Array.from({ length: last - first + 1 }, (_, index) => String.fromCodePoint(first + index)).join('');
}

/** @param {string} file */
function changed(file) {
  return statSync(file).mtimeMs;
}
