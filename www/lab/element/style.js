/**
 * The style sheet of the open lab, shared by all elements of a page.
 */

import { fetchCss, lazySheet } from '../../viewer/css.js';

/** The order matters: at equal specificity a later file overrides an earlier one. */
const loadEarly = () =>
  fetchCss(
    import.meta.url,
    '../../viewer/style/theme.css',
    '../../viewer/style/base.css',
    'style/base.css',
    '../../viewer/style/frame.css',
    'style/frame.css',
    '../../viewer/style/story.css',
    'style/story.css',
    '../../viewer/style/state.css',
    'style/state.css',
    '../../viewer/style/cells.css',
    'style/cells.css',
    '../../viewer/style/table.css',
    'style/table.css',
    '../../viewer/style/cluster.css',
    'style/cluster.css',
  );
const loadLate = () =>
  fetchCss(
    import.meta.url,
    '../../viewer/style/player.css',
    'style/player.css',
    '../../viewer/style/menus.css',
    'style/menus.css',
    '../../viewer/style/embed.css',
    'style/embed.css',
    '../../viewer/style/responsive.css',
    'style/responsive.css',
    '../../viewer/style/accessibility.css',
    'style/accessibility.css',
    '../../viewer/style/print.css',
    'style/print.css',
  );

let [early, late] = ['', ''];
const inserted = { panes: '', details: '' };

export const loadStyle = lazySheet(async () => {
  [early, late] = await Promise.all([loadEarly(), loadLate()]);
  return early + late;
});

/**
 * Adds the style of views that are loaded on demand, before the files that adapt all views to their setting.
 * @param {keyof typeof inserted} part
 * @param {Promise<string>} loading
 */
export async function insertStyle(part, loading) {
  const [sheet, css] = await Promise.all([loadStyle(), loading]);
  inserted[part] = css;
  sheet.replaceSync(early + inserted.panes + inserted.details + late);
}
