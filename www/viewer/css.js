/**
 * Loads .css files for shadow roots and generated documents. Sheets are constructed rather than linked, because a
 * Content-Security-Policy does not restrict constructed sheets.
 */

/**
 * The concatenated text of CSS files. The build replaces each call by that text, so a bundle makes no request. For this
 * the arguments must be `import.meta.url` and string literals.
 * @param {string} base
 * @param {...string} files - relative to `base`
 * @returns {Promise<string>}
 */
export async function fetchCss(base, ...files) {
  const texts = files.map(async (file) => {
    const response = await fetch(new URL(file, base));
    if (!response.ok) throw new Error(`${response.url} answered ${response.status}.`);
    return response.text();
  });
  return (await Promise.all(texts)).join('');
}

/**
 * A loader that builds its sheet on the first call and shares it afterwards. After a failure the next call tries again.
 * @param {() => Promise<string>} loadCss
 * @returns {() => Promise<CSSStyleSheet>}
 */
export function lazySheet(loadCss) {
  /** @type {Promise<CSSStyleSheet> | undefined} */
  let loading;
  const load = async () => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(await loadCss());
    return sheet;
  };
  return () =>
    (loading ??= load().catch((error) => {
      loading = undefined;
      throw error;
    }));
}
