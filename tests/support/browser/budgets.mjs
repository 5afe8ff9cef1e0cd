// The viewport sizes at which the page is tested, and the layout budget for each.

/**
 * `above`: maximum height of the page's header and the run's title, actions and description, in px;
 * `player`: height of the player row; `rows`: how many of five nodes are visible together with the caption.
 * @typedef {{name: string, width: number, height: number, above: number, player: number, rows: number, isLarge?:
 *   boolean, scrolls?: boolean}} Budget
 */
/** @type {Budget[]} */
export const BUDGETS = [
  { name: '1440 × 900', width: 1440, height: 900, above: 144, player: 72, rows: 5 },
  { name: '1366 × 650', width: 1366, height: 650, above: 144, player: 72, rows: 5 },
  { name: '1024 × 768', width: 1024, height: 768, above: 170, player: 72, rows: 5 },
  // A window of 1400 × 800 at a zoom of 200 %: the header and the picture scroll away.
  { name: 'a zoom of 200 %', width: 700, height: 400, above: 44, player: 72, rows: 3, scrolls: true },
  { name: 'a hall, 1280 × 720', width: 1280, height: 720, above: 160, player: 100, rows: 5, isLarge: true },
  // The picture is above the table.
  { name: '360 × 740', width: 360, height: 740, above: 370, player: 112, rows: 5 },
];

/** The viewport around a small element, which is 640 px wide. */
export const SMALL = { width: 660, height: 700 };
