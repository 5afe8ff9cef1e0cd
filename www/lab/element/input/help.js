/**
 * Feeds the list of shortcuts, which keys.js implements.
 */

import { MARKS } from '../../text/format.js';
import { renderHelp } from '../../view/bar/help.js';

/** What `?` shows, in this order. */
const HELP = [
  { keys: 'Space', words: 'play or pause' },
  { keys: '← →', words: 'previous or next table (or step, see v)' },
  { keys: ', .', words: 'one step back or forward' },
  { keys: 'Shift + ← →', words: 'jump a tenth of the run' },
  { keys: '[ ]', words: 'previous or next mark: leader, fault, failure' },
  { keys: 'Home End', words: 'first or last step' },
  { keys: '0 … 9', words: 'jump to that tenth of the run' },
  { keys: '< >', words: 'slower or faster' },
  { keys: 's', words: 'slow motion for messages, on or off' },
  { keys: '/', words: 'search this run' },
  { keys: 'n N', words: 'next or previous match' },
  { keys: 'x', words: 'the first failure' },
  { keys: 'v', words: 'switch between tables and all steps' },
  { keys: 'f', words: 'full screen' },
  { keys: '?', words: 'this list' },
  { keys: 'Esc', words: 'close a menu' },
];

/** @param {Pick<import('../scene.js').Scene, 'layout' | 'send'>} scene */
export function drawHelp({ layout, send }) {
  renderHelp(
    layout.help,
    { keys: HELP, marks: Object.entries(MARKS).map(([kind, { shape, word }]) => ({ kind, shape, word })) },
    send,
  );
}
