// The types of the core's data that cards are made of. They are generated from Rust, so the viewer refers to them here and
// nowhere else. No code comes with them.

export type { Mark } from '../lab/engine/messages.js';
export type {
  BrokenLink,
  CardArrow as Arrow,
  CardCell as Cell,
  CardColumn as Column,
  CardConnection as Connection,
  CardDrawing as Drawing,
  CardEntry as Entry,
  CardMessage as Message,
  CardNode as Row,
  Health,
  LogFocus,
  Prompt,
  Ring,
  ShownRequest,
  ShownRequests,
  TableCard as Card,
} from '../lab/engine/shapes.js';

/** Nodes that play one part in a protocol. */
export type Part = { id: string; nodes: string[] };
