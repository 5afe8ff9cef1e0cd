// The element's properties, methods, events and styling hooks. docs/element.md, the type declarations and
// custom-elements.json are generated from these tables.

/** @typedef {{name: string, type: string, words: string, isWritable?: boolean}} Property */
/** @typedef {{name: string, takes: string, gives: string, words: string}} Method */

/** @type {Property[]} */
export const PROPERTIES = [
  { name: 'ready', type: 'Promise<Lab>', words: 'The lab, once it is open.' },
  { name: 'lab', type: 'Lab | null', words: 'The open lab. Its members are internal, and may change in any release.' },
  { name: 'status', type: 'Status | null', words: 'The current frame, time, branches and outcome.' },
  { name: 'branch', type: 'number', words: 'The shown branch.' },
  { name: 'outcome', type: 'Outcome | null', words: 'The outcome of the shown branch so far.' },
  { name: 'rulesNow', type: 'Record<string, boolean>', words: 'Whether each rule is on at the shown frame.' },
  { name: 'paused', type: 'boolean', words: 'Whether playback is paused.' },
  {
    name: 'script',
    type: 'string',
    words: 'The shown branch as a script that replays it. Setting it opens another run.',
    isWritable: true,
  },
  {
    name: 'pluginCode',
    type: '{ js: string } | { wasm: Uint8Array } | undefined',
    words: 'The code of a plug-in, in place of the `plugin` attribute. Setting it opens another run.',
    isWritable: true,
  },
];

/** @type {Method[]} */
export const METHODS = [
  { name: 'play', takes: '', gives: 'Promise<void>', words: 'Starts playback.' },
  { name: 'pause', takes: '', gives: 'Promise<void>', words: 'Pauses playback.' },
  {
    name: 'seek',
    takes: "target: number | string | { marker: 'next' | 'prev' | 'failure' }",
    gives: 'Promise<void>',
    words: 'Seeks to a frame, a percentage like `50%`, or a marker.',
  },
  {
    name: 'step',
    takes: 'by: number, options?: { key?: boolean }',
    gives: 'Promise<void>',
    words: 'Steps forward or back by key frames, or by single frames with `key: false`.',
  },
  {
    name: 'act',
    takes: 'line: string',
    gives: 'Promise<void>',
    words:
      'Applies a script action, like `crash Michel`, at the shown frame. At an earlier frame this creates a branch. Rejects with an error if the action is invalid.',
  },
  {
    name: 'addFrames',
    takes: 'frames: object | object[] | string',
    gives: 'Promise<void>',
    words:
      'Adds [frames](handbook/own-network.md#record-frames), as objects or as JSON, to those that it shows. An element that shows none, and has no script, `src`, `link` or `scenario`, starts with them. They are drawn in the next animation frame. Rejects if one is invalid.',
  },
  {
    name: 'strike',
    takes: 'frame: number',
    gives: 'Promise<void>',
    words: 'Replays the run without the action at the given frame.',
  },
  { name: 'show', takes: 'branch: number, frame?: number', gives: 'Promise<void>', words: 'Shows another branch.' },
  {
    name: 'compare',
    takes: 'a: number, b: number',
    gives: 'Promise<Difference | null>',
    words: 'Finds the first frame in which two branches differ.',
  },
  {
    name: 'cards',
    takes: '',
    gives: 'Promise<Cards>',
    words:
      'Returns the tables of the shown branch as plain JSON, for [the viewer](#the-viewer). Of more than 100, it has those up to the shown one.',
  },
  {
    name: 'toURL',
    takes: 'base?: string, options?: { source?: boolean }',
    gives: 'Promise<string>',
    words:
      'Returns a link to the shown moment, for a page whose element has `hash="own"`. It contains the source of a JavaScript plug-in, unless `source` is false.',
  },
];

/** All events bubble. `detail` is the TypeScript type of the event's detail. */
export const EVENTS = [
  { name: 'lab-ready', detail: '{ lab: Lab }', words: 'The lab is open.' },
  {
    name: 'lab-framechange',
    detail: '{ frame: number; branch: number; timeMs: number; isKey: boolean; changed: number; sentence: string }',
    words: 'The shown frame changed.',
  },
  { name: 'lab-play', detail: '{ speed: number }', words: 'Playback started.' },
  {
    name: 'lab-pause',
    detail: "{ cause: 'asked' | 'ended' | 'quiet' | 'hidden' | 'unseen' | 'failed' | 'found' }",
    words: 'Playback paused. `unseen` means that the element has been out of view for a long time.',
  },
  { name: 'lab-ended', detail: '{ outcome: Outcome }', words: 'The script has reached its end.' },
  {
    name: 'lab-failure',
    detail: '{ property: string; branch: number; frame: number | null; words: string }',
    words: 'A property was violated.',
  },
  {
    name: 'lab-branch',
    detail: '{ branch: number; parent: number; name: string; line: string }',
    words: 'An action at an earlier frame created a branch.',
  },
  { name: 'lab-ruleschange', detail: '{ line: string }', words: 'A rule was switched.' },
  {
    name: 'lab-open',
    detail: '{ scenario: string | null; script: string; tour: string | null; realTime?: true }',
    words: 'Another run is about to replace this one. `preventDefault()` cancels that.',
  },
  {
    name: 'lab-error',
    detail: '{ message: string; detail: Diagnostic | null }',
    words:
      'An input or an action was rejected. If the core rejected it, `detail.kind` is `script`, `unknown-protocol`, `action` or `input`.',
  },
];

/** CSS custom properties. */
export const STYLES = [
  { name: '--lab-bg', words: 'The background colour.' },
  { name: '--lab-fg', words: 'The text colour.' },
  { name: '--lab-muted', words: 'The colour of secondary text.' },
  { name: '--lab-accent', words: 'The colour of links and controls.' },
  { name: '--lab-changed', words: 'The colour of changed values.' },
  { name: '--lab-failed', words: 'The colour of violations.' },
  { name: '--lab-ok', words: 'The colour of properties that hold.' },
  { name: '--lab-font', words: 'The font of captions and titles.' },
  { name: '--lab-mono', words: 'The font of tables and buttons.' },
  { name: '--lab-size', words: 'The font size; 15px by default.' },
  { name: '--lab-radius', words: 'The corner radius; 4px by default.' },
  {
    name: '--lab-height',
    words:
      'The fixed height: 640px by default, or 448px with `controls="none"` and no `view="over-time"`. Longer content scrolls; with `auto` the element grows to fit.',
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
