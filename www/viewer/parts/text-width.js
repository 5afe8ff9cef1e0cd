/** Estimates how wide a text is, in em. */

/** An estimate of a text's width in the semibold sans face, which needs no layout. @param {string} text */
export function textWidth(text) {
  let width = 0;
  for (const sign of text) {
    if (" .,:;'|!ijlI()[]{}ïí".includes(sign)) width += 0.31;
    else if ('ftr-"'.includes(sign)) width += 0.43;
    else if ('mwMW@%'.includes(sign)) width += 0.92;
    else if (sign >= '\u2e80') width += 1.05;
    else width += sign === sign.toLowerCase() ? 0.62 : 0.72;
  }
  return width;
}
