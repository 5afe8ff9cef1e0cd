/**
 * The commands that views, keys and the page send to the element. They include the viewer's.
 */

/**
 * @typedef {Exclude<import('../../viewer/dom.js').ViewerCommand, {do: 'compare'}>
 *   | {do: 'seek-share', share: number}
 *   | {do: 'seek-by', share: number}
 *   | {do: 'switch-unit'}
 *   | {do: 'step', by: number, unit?: 'key' | 'all'}
 *   | {do: 'mark', by: -1 | 1}
 *   | {do: 'failure'}
 *   | {do: 'follow-chain', failure: number, frame: number, tab?: Tab}
 *   | {do: 'dim', isOn: boolean, failure?: number} | {do: 'show-steps', failure: number}
 *   | {do: 'play'} | {do: 'toggle'}
 *   | {do: 'finish'}
 *   | {do: 'replay-with', lines: string[], name: string}
 *   | {do: 'present', isOn: boolean}
 *   | {do: 'view-menu'} | {do: 'now'} | {do: 'offer', index: number}
 *   | {do: 'pause-on', pause: Pause, isOn: boolean}
 *   | {do: 'seek-time-of', branch: number}
 *   | {do: 'find'}
 *   | {do: 'clients'}
 *   | {do: 'hit', by: -1 | 1}
 *   | {do: 'ruleResults'}
 *   | {do: 'random-faults'}
 *   | {do: 'real-time', what: 'start' | 'watch' | 'present' | 'stop'}
 *   | {do: 'open', scenario: string | null, script: string, tour?: string}
 *   | {do: 'speed', speed: number}
 *   | {do: 'switch-follow'}
 *   | {do: 'faster', by: -1 | 1}
 *   | {do: 'unit', unit: 'key' | 'all'}
 *   | {do: 'tab', tab: Tab, isBrief?: boolean}
 *   | {do: 'relation', relation: string}
 *   | {do: 'sheet', sheet: string}
 *   | {do: 'sheet-node', node: string}
 *   | {do: 'scroll', by: -1 | 1} | {do: 'all-tables'}
 *   | {do: 'record'}
 *   | {do: 'log-from', from: number}
 *   | {do: 'log-node', node: string}
 *   | {do: 'column', column: number, isOn: boolean}
 *   | {do: 'columns', isAll: boolean}
 *   | {do: 'add-column', condition: string}
 *   | {do: 'remove-column', condition: string}
 *   | {do: 'panel', panel: 'node' | 'partition' | 'choices' | 'links' | 'requests' | 'rules'}
 *   | {do: 'tool', tool: 'faults' | 'clients' | 'rules' | 'script'} | {do: 'tools', isOpen?: boolean}
 *   | {do: 'ask', name: string}
 *   | {do: 'strike', frame: number, line: string}
 *   | {do: 'compare', a: number, b: number, at?: number, search?: import('./failure/compare.js').Search}
 *   | {do: 'compare-at', at: number}
 *   | {do: 'compare-close'} | {do: 'try-it'}
 *   | {do: 'dismiss', notice?: number}
 *   | {do: 'redraw'} | {do: 'add-frames', text: string}
 *   | {do: 'source', draw: (scene: any) => void}
 *   | {do: 'observe', onDraw: () => void, onTools: () => void}
 *   | {do: 'fullscreen'}
 *   | {do: 'help'}} PageCommand
 */

/** An event that playback can pause on. @typedef {'leader' | 'commit' | 'failure'} Pause */
/**
 * A frame number, a percentage such as "50%", or a marker.
 * @typedef {number | string | {marker: 'next' | 'prev' | 'failure'}} SeekTarget
 */
/** A script line, or a UI command. @typedef {string | PageCommand | {do: 'seek-target', target: SeekTarget}} Command */
/** The callback through which a view sends commands. @typedef {(command: Command) => void} Send */
/**
 * @typedef {'state' | 'over-time' | 'relations' | 'inside' | 'messages' | 'picture' | 'space-time' | 'clients' |
 *   'logs'} Tab
 */

export {};
