// What a page can ask of the element, hear from it and style of it, beside its attributes: the tables that its README,
// its types and its custom-elements.json are written from.

/** @typedef {{name: string, type: string, words: string, isWritable?: boolean}} Property */
/** @typedef {{name: string, takes: string, gives: string, words: string}} Method */

/** @type {Property[]} */
export const PROPERTIES = [
  { name: 'ready', type: 'Promise<Lab>', words: 'The lab, once it is open.' },
  { name: 'lab', type: 'Lab | null', words: 'The open lab.' },
  { name: 'status', type: 'Status | null', words: 'Where the run stands: frame, time, branches, outcome.' },
  { name: 'branch', type: 'number', words: 'The shown branch.' },
  { name: 'outcome', type: 'Outcome | null', words: 'How the shown branch did so far.' },
  { name: 'rulesNow', type: 'Record<string, boolean>', words: 'The rules as they stand at the shown frame.' },
  { name: 'paused', type: 'boolean', words: 'Whether it stands still.' },
  {
    name: 'script',
    type: 'string',
    words: 'The shown branch as a script that plays it again. Setting it opens another run.',
    isWritable: true,
  },
];

/** @type {Method[]} */
export const METHODS = [
  { name: 'play', takes: '', gives: 'Promise<void>', words: 'Plays.' },
  { name: 'pause', takes: '', gives: 'Promise<void>', words: 'Stands still.' },
  {
    name: 'seek',
    takes: "target: number | string | { marker: 'next' | 'prev' | 'failure' }",
    gives: 'Promise<void>',
    words: 'Shows a frame, a share like `50%`, or the frame of a mark.',
  },
  {
    name: 'step',
    takes: 'by: number, options?: { key?: boolean }',
    gives: 'Promise<void>',
    words: 'Goes on or back by key frames; with `key: false` by every frame.',
  },
  {
    name: 'act',
    takes: 'line: string',
    gives: 'Promise<void>',
    words:
      'Does one line of a script at the shown frame, like `crash Michel`. In the past that makes a branch. It rejects with a sentence where the line cannot be done.',
  },
  {
    name: 'strike',
    takes: 'frame: number',
    gives: 'Promise<void>',
    words: 'Plays the run again without the action that made a frame.',
  },
  { name: 'show', takes: 'branch: number, frame?: number', gives: 'Promise<void>', words: 'Shows another branch.' },
  {
    name: 'compare',
    takes: 'a: number, b: number',
    gives: 'Promise<Difference | null>',
    words: 'Finds the first frame in which two branches differ.',
  },
  {
    name: 'toURL',
    takes: 'base?: string',
    gives: 'Promise<string>',
    words: 'An address of the shown moment, in a page with an element that has `hash="own"`.',
  },
];

/** All of them bubble. `detail`: its type. */
export const EVENTS = [
  { name: 'lab-ready', detail: '{ lab: Lab }', words: 'The lab is open.' },
  {
    name: 'lab-framechange',
    detail: '{ frame: number; branch: number; timeMs: number; isKey: boolean; changed: number; sentence: string }',
    words: 'Another frame is shown.',
  },
  { name: 'lab-play', detail: '{ speed: number }', words: 'It plays.' },
  {
    name: 'lab-pause',
    detail: "{ cause: 'asked' | 'ended' | 'quiet' | 'hidden' | 'unseen' | 'failed' | 'found' }",
    words: 'It stands still. `unseen`: the element has long been out of sight.',
  },
  { name: 'lab-ended', detail: '{ outcome: Outcome }', words: 'The scenario has come to its end.' },
  {
    name: 'lab-failure',
    detail: '{ property: string; branch: number; frame: number | null; words: string }',
    words: 'A property is broken.',
  },
  {
    name: 'lab-branch',
    detail: '{ branch: number; parent: number; name: string; line: string }',
    words: 'An action in the past has made a branch.',
  },
  { name: 'lab-ruleschange', detail: '{ line: string }', words: 'A rule was switched.' },
  {
    name: 'lab-open',
    detail: '{ scenario: string | null; script: string; tour: string | null }',
    words: 'Another run is to take the place of this one. `preventDefault()` keeps it.',
  },
  { name: 'lab-error', detail: '{ message: string; detail: Diagnostic | null }', words: 'Something was refused.' },
];

/** Custom properties of CSS. */
export const STYLES = [
  { name: '--lab-bg', words: 'The background.' },
  { name: '--lab-fg', words: 'The text.' },
  { name: '--lab-muted', words: 'Text that matters less.' },
  { name: '--lab-accent', words: 'Links and what one may press.' },
  { name: '--lab-changed', words: 'What has changed.' },
  { name: '--lab-failed', words: 'What is broken.' },
  { name: '--lab-ok', words: 'What holds.' },
  { name: '--lab-font', words: 'The font of sentences and titles.' },
  { name: '--lab-mono', words: 'The font of tables and buttons.' },
  { name: '--lab-size', words: 'The size of the text, 15px.' },
  { name: '--lab-radius', words: 'How round corners are, 4px.' },
  {
    name: '--lab-height',
    words:
      'The height, whatever is shown: 40em, or 28em with `controls="none"`. What is longer scrolls inside; with `auto` the element grows.',
  },
  { name: '--lab-min-height', words: 'The minimum height. It takes precedence over `--lab-height`.' },
];

/** For `::part()`. */
export const PARTS = [
  'title',
  'caption',
  'table',
  'row',
  'cell',
  'cell-changed',
  'cell-failed',
  'text',
  'button',
  'timeline',
  'marker',
  'picture',
  'outcome',
];
