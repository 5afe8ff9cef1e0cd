/**
 * Loads a module that another crate built with `export_wasm!`, from the URL of its wasm-bindgen glue.
 *
 * Only pages that name such a module load this file. It imports nothing, so that the bundler does not split the
 * chunks of all other pages for it.
 */

/** `export_wasm!` exports the core, the checker and the editor. @typedef {typeof import('../../../pkg/wasm/core.js')} CustomGlue */

/**
 * @typedef {object} CustomCore
 * @property {string} url - the glue's absolute URL
 * @property {CustomGlue} glue
 * @property {WebAssembly.Module} module
 * @property {import('./messages.js').ProtocolEntry[]} cards
 */

const EXPORTS = ['initSync', 'Core', 'NodeHost', 'Checker', 'toItf', 'diagnose', 'complete', 'protocols'];
const NO_MODULE = 'It is not a Consensus Lab module: expected the .js file that wasm-bindgen writes for export_wasm!.';

/** Browsers cache an import by its URL, a failed one too. A new fragment gives a new instance. */
let imports = 0;

/**
 * @param {string} url - the glue's absolute URL
 * @param {string} version - this lab's version
 * @param {(url: URL) => Promise<WebAssembly.Module>} compile
 * @returns {Promise<CustomCore>} rejects with a message that explains what is wrong with the module
 */
export async function importCore(url, version, compile) {
  // A failed import does not say why. This request also keeps a same-origin URL from redirecting to another origin.
  const mode = new URL(url).origin === location.origin ? 'same-origin' : 'cors';
  const response = await fetch(url, { mode }).catch(() => {
    throw new Error('The request failed, was redirected to another origin, or was not allowed by CORS.');
  });
  if (!response.ok) throw new Error(`The server answered ${response.status}.`);
  // Checked before the import, so that an unrelated script is not run.
  if (!(await response.text()).includes('__wbindgen')) throw new Error(NO_MODULE);

  imports += 1;
  const glue = await import(new URL(`#${imports}`, url).href);
  if (typeof glue.default !== 'function' || typeof glue.Core !== 'function') throw new Error(NO_MODULE);
  const module = await compile(wasmBeside(url));
  await glue.default({ module_or_path: module });
  const built = glue.version?.();
  if (built !== version) {
    const origin = built ? `version ${built}` : 'an unknown version';
    throw new Error(
      `It was built with ${origin} of the lab, and this is version ${version}. Rebuild it with consensus-lab ${version}.`,
    );
  }
  if (EXPORTS.some((name) => typeof glue[name] !== 'function')) throw new Error(NO_MODULE);
  return { url, glue, module, cards: cardsOf(glue) };
}

/** The URL of the wasm file next to a glue file. @param {string} url - the glue's absolute URL */
export function wasmBeside(url) {
  const wasm = new URL(url);
  wasm.pathname = wasm.pathname.replace(/(\.m?js)?$/, '_bg.wasm');
  return wasm;
}

/** @param {CustomGlue} glue */
function cardsOf(glue) {
  const all = glue.protocols();
  if (all.length === 0) throw new Error('Its registry has no protocol.');
  return all
    .filter(({ key }, index) => all.findIndex((other) => other.key === key) === index)
    .map(({ key, title, summary }) => {
      const transports = all.filter((one) => one.key === key).map(({ transport }) => transport);
      return { key, title, summary, live: '', transports };
    });
}
