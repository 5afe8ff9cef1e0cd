/**
 * The style sheet of the open lab, shared by all elements of a page.
 */

import { fetchCss, lazySheet } from '../view/css.js';

/** The order matters: at equal specificity a later file overrides an earlier one. */
export const loadStyle = lazySheet(() =>
  fetchCss(
    import.meta.url,
    'style/theme.css',
    'style/base.css',
    'style/frame.css',
    'style/story.css',
    'style/state.css',
    'style/cells.css',
    'style/over-time.css',
    'style/relations.css',
    'style/lists.css',
    'style/cluster.css',
    'style/clients.css',
    'style/space-time.css',
    'style/player.css',
    'style/menus.css',
    'style/compare.css',
    'style/embed.css',
    'style/responsive.css',
    'style/accessibility.css',
    'style/present.css',
    'style/print.css',
  ),
);
