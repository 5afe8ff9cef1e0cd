/**
 * Short ids of the built-in scenarios, such as `w-08` for `watercraft/w-08-take-over`.
 */

/** A series and a number, with or without the protocol. */
export const SHORT_ID = /^([\w-]+\/)?[a-z]+-[a-z]*\d+[a-z]*(-[a-z])?$/;

/**
 * The ids that a short one stands for. Variants of a scenario have longer names, so the shortest comes first.
 * @param {string} short
 * @param {string[]} ids
 */
export function fullIds(short, ids) {
  if (!SHORT_ID.test(short)) return [];
  const exact = ids.filter((id) => `/${id}`.endsWith(`/${short}`));
  const found = exact.length > 0 ? exact : ids.filter((id) => `/${id}`.includes(`/${short}-`));
  return found.sort((one, other) => one.length - other.length);
}
