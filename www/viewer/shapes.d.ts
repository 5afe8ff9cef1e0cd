// The types of the core's data that cards are made of. They are generated from Rust, so the viewer refers to them here and
// nowhere else. No code comes with them.

import type { Setup as LabSetup } from '../engine/messages.js';

export type {
  Caption,
  Cell,
  Column,
  Diagram,
  Drawing,
  Frame,
  Grid,
  Health,
  Mark,
  Message,
  Row,
} from '../engine/messages.js';
export type { Badge, ShownRequest, ShownRequests } from '../engine/shapes.js';

/** What all cards of a run have in common. `core` is set if the protocol is a user's own. */
export type Setup = Pick<LabSetup, 'columns' | 'appearance' | 'cast' | 'parts' | 'endMs'> & {
  core?: unknown;
  parsed: Pick<LabSetup['parsed'], 'lines'>;
};
