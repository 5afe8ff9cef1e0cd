/**
 * What a story needs besides the table and the picture: Over time, and the explanation of a failure. load-parts.js loads
 * this on first use.
 */

import { insertStyle } from './style.js';
import { fetchCss } from '../../viewer/css.js';

export { chooseFailure, drawExplanation, explainedColumns } from './failure/explanation.js';
export { readsAt } from './failure/failures.js';
export { drawMode } from './playback/mode.js';
export { drawOverTime } from './cards/over-time.js';
export { settledDeck } from './cards/deck.js';
export { drawPrintout } from './cards/printout.js';
export { nextTable } from '../run/time/tables.js';
export { scrollTables, scrollToNow } from '../../viewer/cards/strip.js';

export const loadPaneStyle = () =>
  insertStyle(
    'panes',
    fetchCss(
      import.meta.url,
      'style/small-parts.css',
      'style/explanation.css',
      '../../viewer/style/over-time.css',
      'style/over-time.css',
      '../../viewer/style/live-card.css',
      '../../viewer/style/request-line.css',
      'style/relations.css',
      'style/lists.css',
      'style/mode.css',
    ),
  );
