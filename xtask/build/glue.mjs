// The glue between JavaScript and a core: what wasm-bindgen wrote comes in; one file for the cores of all protocols
// goes out, and a module of a few lines for each of them.

/** The end of what wasm-bindgen writes. */
const END = /\nexport \{ initSync, __wbg_init as default \};\s*$/;

/**
 * A frame has thousands of words of a few letters, and to start the browser's decoder takes longer than to spell one.
 * This goes to the head of the function that reads a string from the core.
 */
const READS_STRING = 'function getStringFromWasm0(ptr, len) {';
const SHORT_WORDS = `
    if (len <= 12) {
        const bytes = getUint8ArrayMemory0();
        let word = '';
        for (let at = ptr >>> 0; word.length < len && bytes[at] < 128; at += 1) word += String.fromCharCode(bytes[at]);
        if (word.length === len) return word;
    }`;

/** @param {string} glue @returns {string[]} what it exports by name */
function namesOf(glue) {
  return [...glue.matchAll(/^export (?:class|(?:async )?function) (\w+)/gm)].map(([, name]) => name ?? '');
}

/**
 * The glue as a function: each call of it gives the glue of another core, for all that it keeps is inside.
 * @param {string} glue
 */
export function factoryOf(glue) {
  if (!END.test(glue))
    throw new Error('The glue of wasm-bindgen has another end than it had: see xtask/build/glue.mjs.');
  if (!glue.includes(READS_STRING))
    throw new Error('The glue of wasm-bindgen reads strings in another way: see xtask/build/glue.mjs.');
  const body = glue
    .replace(END, '\n')
    .replace(READS_STRING, `$&${SHORT_WORDS}`)
    .replace(/^export (?=class|function|async)/gm, '');
  const names = [...namesOf(glue), 'initSync', 'default: __wbg_init'].join(', ');
  return `// Written by the build: the glue of all cores.\nexport function createGlue() {\n${body}\nreturn { ${names} };\n}\n`;
}

/**
 * One core as a module of its own. Its `default` fetches the core that lies beside it, unless it is given one.
 * @param {string} glue
 * @param {string} [from] - where that lies as a function
 */
export function stubOf(glue, from = '../glue.js') {
  const names = [...namesOf(glue), 'initSync'].join(', ');
  return `// Written by the build.
import { createGlue } from '${from}';

const glue = createGlue();
export const { ${names} } = glue;
export default (given = { module_or_path: new URL('./core_bg.wasm', import.meta.url) }) => glue.default(given);
`;
}

/**
 * Types without what only the newest libraries of TypeScript know. Each core knows where it lies, so `default` can do
 * without an address.
 * @param {string} types
 */
export function plainTypes(types) {
  return types
    .replace(/^ *\[Symbol\.dispose\]\(\): void;\n/gm, '')
    .replace(/(function __wbg_init *\(module_or_path):/, '$1?:');
}
