/** The viewer's style sheet. */

import { fetchCss, lazySheet } from './css.js';

/** The order is that of the lab's sheet. */
export const loadStyle = lazySheet(() =>
  fetchCss(
    import.meta.url,
    'style/theme.css',
    'style/base.css',
    'style/frame.css',
    'style/story.css',
    'style/state.css',
    'style/cells.css',
    'style/table.css',
    'style/cluster.css',
    'style/over-time.css',
    'style/request-line.css',
    'style/player.css',
    'style/menus.css',
    'style/embed.css',
    'style/responsive.css',
    'style/accessibility.css',
    'style/print.css',
  ),
);
