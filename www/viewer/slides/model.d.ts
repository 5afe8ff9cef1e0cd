// What the slides show. It is plain data, which is made without a page.

import type { Card, Part as SetupPart, Prompt } from '../shapes.js';

/** The cluster at each time at which something happens, and until when it stays so. */
export type Motion = { card: Card; untilMs: number }[];

export type Slide = Card & {
  /** From 1. */
  number: number;
  prompt?: Prompt | undefined;
  /** It is the first card of another run of the same script. */
  startsReplay?: boolean;
  /** Its picture has the timeout rings of this time. */
  ringsAtMs?: number | undefined;
  motion?: Motion | undefined;
};

/** One row of cards. `strip` has the options of `renderOverTime`. */
export interface Part {
  title: string;
  cards: Slide[];
  strip: Record<'hasPictures' | 'hasRequestLines' | 'hasOwnColumns' | 'isWritten', boolean> & {
    parts: SetupPart[] | undefined;
    mainCount: number;
    nodes: number;
  };
}
