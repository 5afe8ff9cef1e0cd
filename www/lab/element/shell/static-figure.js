/**
 * Whether an element contains a figure from `consensus-lab render`. It then prints that figure, so that a document's
 * printout does not depend on which of its labs have loaded.
 * @param {Element} host
 */
export function hasStaticFigure(host) {
  return host.querySelector(':scope > .lab-figure') !== null;
}
