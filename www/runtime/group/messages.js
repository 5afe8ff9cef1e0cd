/** The messages by which peers agree, and the check of one that arrives. `install` and `copies` come with copies as text. */

/** @import { Farewell, Pledge } from './choice.js' */
/** @import { Entry, Mark } from './copy.js' */

/** A set, or a deletion if `json` is null. With `seen`, it applies only to that version of the key. @typedef {{serial: number, key: string, json: string | null, seen?: Mark | null}} Change */
/** A value that a merge has discarded. @typedef {[key: string, mark: Mark]} Loss */
/**
 * `lost`: the sender has no host, and has promised `term` to `host`. `append`: the entries after `index`.
 * `gap`: those after `index` have not arrived, and with 0 none of this term.
 * `request`: `after` is the serial number of the open change before these, and `settled` that of the oldest.
 * @typedef {{kind: 'prepare' | 'blocked' | 'force' | 'fetch' | 'copies', term: number}
 *   | {kind: 'promise', term: number, pledge: Pledge}
 *   | {kind: 'lost', term: number, host: string | null}
 *   | {kind: 'install', term: number, confirmed: number, losses: Loss[]}
 *   | {kind: 'append', term: number, index: number, entries: Entry[], confirmed: number}
 *   | {kind: 'gap', term: number, index: number}
 *   | {kind: 'stored', term: number, index: number, isRepeat: boolean}
 *   | {kind: 'request', by: string, since: number, after: number, settled: number, changes: Change[]}} Message
 */

/** @typedef {(value: any) => boolean} Check */

/** @type {Check} */
const count = (value) => Number.isSafeInteger(value) && value >= 0;
/** @type {Check} */
const text = (value) => typeof value === 'string';
/** @type {(check: Check) => Check} */
const listOf = (check) => (value) => Array.isArray(value) && value.every(check);
/** @type {(check: Check) => Check} */
const orNull = (check) => (value) => value === null || check(value);
/** @type {(check: Check) => Check} */
const optional = (check) => (value) => value === undefined || check(value);
/** @type {(fields: Record<string, Check>) => Check} */
function object(fields) {
  const checks = Object.entries(fields);
  return (value) => typeof value === 'object' && value !== null && checks.every(([name, check]) => check(value[name]));
}
/** @type {(...checks: Check[]) => Check} */
function tuple(...checks) {
  return (value) => Array.isArray(value) && checks.every((check, index) => check(value[index]));
}

const mark = tuple(text, count, count);
const roll = object({ id: text, members: listOf(text), timeoutMs: Number.isFinite, mode: optional(text) });
const view = object({ roll, former: optional(roll) });
const changeEntry = object({
  by: text,
  serial: count,
  settled: count,
  key: optional(text),
  json: optional(orNull(text)),
});
const termEntry = object({ term: count, clients: listOf(text) });
/** @type {Check} */
const entry = (value) => {
  const fields = Object(value);
  if ('by' in fields) return changeEntry(value);
  return 'view' in fields ? view(fields.view) : termEntry(value);
};
const change = object({ serial: count, key: text, json: orNull(text), seen: optional(orNull(mark)) });
const farewell = object({ id: text, term: count, floor: mark });
const pledge = object({
  id: text,
  copies: listOf(object({ mark, marks: listOf(mark), view: orNull(view) })),
  farewells: listOf(farewell),
  formers: listOf(text),
  tie: orNull(text),
  mayFound: (value) => typeof value === 'boolean',
});
const ofTerm = (fields = {}) => object({ term: count, ...fields });

const CHECKS = new Map(
  Object.entries({
    prepare: ofTerm(),
    blocked: ofTerm(),
    force: ofTerm(),
    fetch: ofTerm(),
    copies: ofTerm(),
    promise: ofTerm({ pledge }),
    lost: ofTerm({ host: orNull(text) }),
    install: ofTerm({ confirmed: count, losses: listOf(tuple(text, mark)) }),
    append: ofTerm({ index: count, entries: listOf(entry), confirmed: count }),
    gap: ofTerm({ index: count }),
    stored: ofTerm({ index: count }),
    request: object({ by: text, since: count, after: count, settled: count, changes: listOf(change) }),
  }),
);

/** @param {any} value @returns {value is Message} */
export const isMessage = (value) => CHECKS.get(value?.kind)?.(value) ?? false;

/** @param {unknown} value @returns {value is Farewell} */
export const isFarewell = (value) => farewell(value);
