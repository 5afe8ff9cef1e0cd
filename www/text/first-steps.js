/**
 * What the page says to whoever comes for the first time: no code, one part a moment of the story that it opens with.
 * `fromMs`: from when on a part is shown; `untilMs`: how far its button plays; `watch`: what is said meanwhile.
 */

/** The scenario that the page opens with. */
export const STORY = 'raft/story-first-minute';

/** @typedef {{fromMs: number, untilMs: number, text: string, button: string, watch: string}} Step */

/** @type {Step[]} */
export const STEPS = [
  {
    fromMs: 0,
    untilMs: 2000,
    text: 'Five computers keep copies of one list. To stay in step, one of them has to lead – and nobody does yet.',
    button: 'Watch an election',
    watch:
      'We let Aïcha’s timer end early, so Aïcha asks for votes. Each computer has one vote. ' +
      'Elections are numbered: this is term 1.',
  },
  {
    fromMs: 2000,
    untilMs: 6000,
    text:
      'Aïcha asked everyone for a vote and got three of five. ' +
      'Three is more than half, so nobody else can have three as well.',
    button: 'Next: store something',
    watch: 'The list is called the log. A new leader begins with an empty entry, ∅. Watch x=1 arrive behind it.',
  },
  {
    fromMs: 6000,
    untilMs: 14_613,
    text:
      'Aïcha wrote x=1 into its log and sent it to everyone. ' +
      'More than half have it now, so it can no longer be lost.',
    button: 'Next: crash Aïcha',
    watch: 'Aïcha crashes at 9.2 s. Watch the timers of the others: the first to run out asks for votes.',
  },
  {
    fromMs: 14_613,
    untilMs: 14_613,
    text:
      'Aïcha crashed, and nobody said so: the others only noticed the silence. ' +
      'Noé leads now, and x=1 is still there.',
    button: 'Go back and crash Jean too',
    watch: 'We are back just before the crash. This time Jean goes down too. Can three still elect a leader?',
  },
];

/** What the last button does, and when: just before Aïcha crashes. */
export const CHANGE = { atMs: 9190, line: 'crash Jean' };

/** Shown on the branch that the last button makes. */
export const END =
  'You changed the past: the first story is still there, below the slider. ' +
  'Two of five are down now, and three are still more than half.';

/** Shown where the reader has done something else: the steps would no longer be true. */
export const OWN =
  'This is your own story now. The script still writes x=1 and crashes Aïcha. ' +
  'For a run without a script, choose “Live cluster” in the library.';
