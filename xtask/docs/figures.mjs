// What the handbook adds to the figures that the command line renders: it ties the numbered list above a figure to the
// figure's frames, and checks that the figure shows what its script declares.

/** A rendered figure, and the numbered list directly above it, if there is one. */
const LISTED_FIGURE = /(<ol>(?:(?!<ol>|<\/ol>).)*<\/ol>\s*)?^(<div class="lab-embed">.*?<\/consensus-lab>)/gms;

/** @param {string} figure @param {string} name */
function attributeOf(figure, name) {
  return new RegExp(`<consensus-lab [^>]*?\\b${name}="(.*?)"`).exec(figure)?.[1] ?? '';
}

/** The frames of a figure that has several; otherwise none. @param {string} figure */
const framesOf = (figure) => attributeOf(figure, 'frames').match(/\d+/g) ?? [];

/**
 * @param {string} html - of a chapter
 * @returns {string[]} an error message for each figure whose frames and sentences differ in number, and for each
 *   failing run that is shown without a red cell
 */
export function figureErrors(html) {
  return [...html.matchAll(LISTED_FIGURE)].flatMap(([, list = '', figure = '']) => {
    const title = attributeOf(figure, 'label');
    const [frames, sentences] = [framesOf(figure).length, list.split('<li>').length - 1];
    const errors = [];
    if (frames > 0 && sentences !== frames)
      errors.push(`“${title}” has ${frames} frames, but the numbered list directly above it has ${sentences} items`);
    if (/&#10;verdict\s+broken/.test(figure) && !/class="[^"]*\bfailed\b/.test(figure))
      errors.push(`“${title}” fails, but none of its frames has a red cell`);
    return errors;
  });
}

/**
 * Gives each sentence above a figure the number of its frame, for www/handbook/moments.js.
 * @param {string} html - of a chapter without `figureErrors`
 */
export function withMoments(html) {
  return html.replace(LISTED_FIGURE, (whole, /** @type {string | undefined} */ list, /** @type {string} */ figure) => {
    const frames = [...framesOf(figure)];
    if (!list || frames.length === 0) return whole;
    const items = list.replaceAll('<li>', () => `<li data-frame="${frames.shift()}">`);
    return items.replace('<ol>', '<ol class="moments">') + figure;
  });
}
