// Reads the figures that the command line has rendered into a chapter: checks that each tells its run in written tables
// and shows what its script declares, and gives the tables' words to the search.

/** A rendered figure. */
const FIGURE = /^<div class="lab-embed">.*?<\/consensus-lab>\n<\/div>/gms;

/** A headline or a text in a figure's script, whose line ends are entities. */
const TABLE_WORDS = /(?<=&#10;)(table|text) +(.*?)(?=&#10;)/g;

/** @param {string} figure @param {string} name */
function attributeOf(figure, name) {
  return new RegExp(`<consensus-lab [^>]*?\\b${name}="(.*?)"`).exec(figure)?.[1] ?? '';
}

/**
 * @param {string} html - of a chapter
 * @returns {string[]} an error message for each figure that has several moments without written tables, and for each
 *   failing run that is shown without a red cell
 */
export function figureErrors(html) {
  return [...html.matchAll(FIGURE)].flatMap(([figure]) => {
    const title = attributeOf(figure, 'label');
    const errors = [];
    if (attributeOf(figure, 'frames'))
      errors.push(`“${title}” has several moments: write a table for each, in place of “frames”`);
    if (/&#10;verdict\s+broken/.test(figure) && !/class="[^"]*\bfailed\b/.test(figure))
      errors.push(`“${title}” fails, but none of its frames has a red cell`);
    return errors;
  });
}

/**
 * Replaces each figure by the headlines and texts of its written tables. Its cells would only mislead a search.
 * @param {string} html - of a chapter
 */
export function withFiguresAsWords(html) {
  return html.replace(FIGURE, (figure) => {
    const lines = [...figure.matchAll(TABLE_WORDS)];
    return lines.map(([, keyword, words]) => (keyword === 'table' ? `${words}. ` : `${words} `)).join('');
  });
}
