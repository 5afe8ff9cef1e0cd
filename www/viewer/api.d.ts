// The types of `consensus-lab/viewer`.

/**
 * The tables of a run, from the element's `cards()`. They are plain JSON. Fields that are not listed here are the viewer's,
 * which shows only tables of its own version.
 */
export interface Cards {
  /** The version of the lab that made them. */
  readonly version: string;
  readonly title: string;
  /** How many tables the run has. That is more than there are in `cards` if it has more than 100. */
  readonly total: number;
  readonly cards: readonly {
    /** Its place among the tables of the run, from 1. */
    readonly number: number;
    /** Its time or step, such as `12.40 s` or `Step 3`. */
    readonly when: string;
    readonly caption: { readonly headline: string; readonly text: string };
  }[];
}

export interface Viewer {
  /** The number of the selected table. */
  readonly selected: number;
  /** Selects the table with this number, or the nearest one, and scrolls to it. */
  select(number: number): void;
  /** Empties the host. */
  close(): void;
}

/**
 * Shows tables in the shadow root of `host`, in place of any that it shows already. The host gets the event `lab-cardchange`,
 * with the `number` in its `detail`, when another table is selected.
 * @throws {Error} if these are not tables of this version
 */
export function showCards(host: HTMLElement, cards: Cards): Promise<Viewer>;
